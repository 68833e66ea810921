/** The component for React Native, with the real /embed of a real node. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, describe } from 'node:test';
import { ulid } from '../../sdk/js/ulid.js';
import { open } from '../support/frame-client.js';
import { until } from '../support/wait.js';
import { say, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person } from './support/person.js';
import { App } from './support/react-native.js';

/** What the push gateway has got. */
const notifications = [];
const gateway = createServer(async (request, response) => {
  notifications.push(await json(request));
  response.end('{"rejected":[]}');
});
await once(gateway.listen(0, '127.0.0.1'), 'listening');
after(() => gateway.close());

useChatPage(['--set', `push.gateway_url=http://127.0.0.1:${gateway.address().port}`, '--set', 'push.delay=0']);

const token = (user) => Person.server.token(user, user);
const shown = (app, words) => app.page.locator('.message', { hasText: words }).last().waitFor();
const errorCodes = (app) => app.events.Error.map(({ code }) => code);
const property = (app, name) => app.page.evaluate((key) => document.querySelector('hongyan-chat')?.[key], name);

describe('the chat for React Native', () => {
  it('logs in, counts, sends, goes back and opens links outside', async (t) => {
    await token('bo');
    const app = await App.start(t, 'android', { getToken: async () => Response.json({ token: await token('ann') }) });
    await app.event('Ready', { user: 'ann' });
    assert.equal(app.pressBack(), false, 'the list leaves the button to the app');

    await say('bo', 'ann', 'see https://example.com/bike');
    await app.event('Unread', { total: 1 });
    await app.event('Badge', { total: 1 });
    await app.chat.open({ with: 'bo' });
    await app.event('Unread', { total: 0 });

    const words = `'"); alert(1); // \u2028 </script>`;
    assert.equal((await app.chat.send(words)).content.content, words);
    await app.page.getByRole('link', { name: 'example.com/bike' }).click();
    await until(() => app.openedOutside.length > 0, 'the link is opened');
    assert.deepEqual(app.openedOutside, ['https://example.com/bike']);

    await app.event('Navigation', { canGoBack: true });
    assert.equal(app.pressBack(), true);
    await app.event('Conversation', {});
    assert.deepEqual(app.events.Error, []);
  });

  it('gets push in the background, and opens the notification from a cold start, once', async (t) => {
    await token('di');
    const login = { getToken: () => token('cy'), push: { service: 'gateway', token: 'phone-of-cy', appId: 'chat' } };
    const first = await App.start(t, 'ios', login);
    await first.event('Ready', { user: 'cy' });
    await first.chat.open({ with: 'di' });
    first.setAppState('background');
    await until(async () => (await property(first, 'visible')) === false, 'the page is hidden');
    // No event says when the device is registered, and earlier messages cause no notification.
    await until(async () => {
      await say('di', 'cy', 'are you there?');
      return notifications.length > 0;
    }, 'the gateway has a notification');
    first.root.unmount();

    const payload = { hongyan: notifications[0].notification.content.hongyan };
    const notification = { notification: { request: { content: { data: null }, trigger: { payload } } } };
    const app = await App.start(t, 'ios', { ...login, notification });
    await app.event('Conversation', { with: 'di' });
    await shown(app, 'are you there?');

    await app.chat.open({ with: 'cy' });
    app.render({ notification: structuredClone(notification), visible: false });
    await until(async () => (await property(app, 'visible')) === false, 'the page has the new props');
    await app.chat.send('a note');
    assert.deepEqual(app.events.Conversation.at(-1), { with: 'cy' });
    assert.equal(app.pressBack(), false, 'a hidden screen leaves the button to the app');
  });

  it('survives the end of its process, and stays logged out until login()', async (t) => {
    let tokens = 0;
    const getToken = () => {
      tokens += 1;
      return token('eve');
    };
    const app = await App.start(t, 'ios', { getToken, offlineUser: 'eve' });
    await app.event('Ready', { user: 'eve' });
    app.webViewProps.onContentProcessDidTerminate();
    await until(() => app.events.Ready.length === 2, 'a new page has logged in');
    assert.equal(await property(app, 'offlineUser'), 'eve');

    await app.chat.logout();
    const tokensAtLogout = tokens;
    app.chat.reload();
    await app.chat.logout(); // waits for the new page
    assert.equal(await property(app, 'offlineUser'), null);
    assert.equal(await property(app, 'getToken'), null);
    assert.equal(tokens, tokensAtLogout);

    app.chat.login();
    await until(() => app.events.Ready.length === 3, 'the user is logged in again');
  });

  it('allows the media of calls, and rings behind another screen and after a cold start', async (t) => {
    const login = { token: await token('ida') };
    const app = await App.start(t, 'ios', { ...login, visible: false });
    await app.event('Ready', { user: 'ida' });
    assert.equal(app.webViewProps.allowsInlineMediaPlayback, true);
    assert.equal(app.webViewProps.mediaPlaybackRequiresUserAction, false);
    assert.equal(app.webViewProps.mediaCapturePermissionGrantType, 'grantIfSameHostElsePrompt');

    const jo = await open(Person.server.origin.replace('http', 'ws'), { token: await token('jo') });
    t.after(jo.close);
    const dialled = await jo.ask({ t: 'call', id: ulid(Date.now(), Math.random), kind: 1, target: 'ida', video: true });
    assert.equal(dialled.t, 'ok', JSON.stringify(dialled));
    await app.event('Call', { state: 'ringing', video: true, with: 'jo' });

    const started = await App.start(t, 'android', login);
    await started.event('Call', { state: 'ringing', video: true, with: 'jo' });
    await started.page.getByRole('button', { name: 'Decline' }).click();
    await started.event('Call', { state: 'ended', video: true, with: 'jo' });
    await app.event('Call', { state: 'ended', video: true, with: 'jo' });
  });

  it('names a bad prop, and starts when that is mended', async (t) => {
    const app = await App.start(t, 'android', { token: await token('fay'), theme: 'black' });
    await until(() => app.events.Error.length > 0, 'the error');
    assert.match(app.events.Error[0].message, /theme/);

    app.render({ theme: 'dark' });
    await app.event('Ready', { user: 'fay' });
  });

  it('lets no other page load or use the bridge', async (t) => {
    const app = await App.start(t, 'android', { getToken: () => token('gus') });
    await app.event('Ready', { user: 'gus' });
    const { origin } = Person.server;
    const { onShouldStartLoadWithRequest: mayLoad, onLoadStart, onMessage } = app.webViewProps;
    const post = (url, total) => {
      const data = JSON.stringify({ v: 1, type: 'event', name: 'unread', detail: { total } });
      onMessage({ nativeEvent: { url, data } });
    };

    assert.equal(mayLoad({ url: `${origin}/embed` }), true);
    assert.equal(mayLoad({ url: `${origin}/embed/../files/a.html` }), false);
    assert.equal(mayLoad({ url: 'intent://scan' }), false);
    assert.equal(mayLoad({ url: 'https://example.com/', isTopFrame: false }), false);
    assert.deepEqual(app.openedOutside, [`${origin}/embed/../files/a.html`]);

    post(origin, 101);
    post('https://example.com', 102);
    post(`${origin}/files/a.html`, 103);
    onLoadStart({ nativeEvent: { url: `${origin}/files/a.html` } });
    post(origin, 104);
    const accepted = app.events.Unread.filter(({ total }) => total > 100);
    assert.deepEqual(accepted, [{ total: 101 }]);
    assert.deepEqual(errorCodes(app), ['link_failed', 'load_failed']);
  });

  it('shows its fallback while the node is down, and tries again', async (t) => {
    const login = { token: await token('hal'), fallback: 'No network' };
    await Person.server.kill();
    const app = await App.start(t, 'android', login);
    await until(() => JSON.stringify(app.root.toJSON()).includes('No network'), 'the fallback');
    await assert.rejects(app.chat.send('hello', { with: 'hal' }), { code: 'load_failed' });

    await Person.server.up();
    await app.event('Ready', { user: 'hal' });
    assert.equal(app.root.toJSON().children, null);
  });
});
