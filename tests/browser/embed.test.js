/** `/embed` and its bridge, with the test as the phone app. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request as httpRequest } from 'node:http';
import { describe } from 'node:test';
import { say as sayAt, startNodes } from '../services/support/push.js';
import { call } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { newPage } from './support/browser.js';
import { act, connect, holds, publish, say, useChatPage } from './support/chat-page.js';
import { App, Phone, TRANSPORTS } from './support/embed.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';

useChatPage();

const UNPARSABLE = { contentType: 'text/javascript', body: 'a syntax of the future' };

const token = (user) => Person.server.token(user);

async function serve(t, handler) {
  const server = createServer(handler).on('upgrade', (_, socket) => socket.destroy());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

/** A proxy without WebSockets that has the node below `/im`. `rewrite` changes the text of the page and the worker. */
async function startProxy(t) {
  const proxy = { rewrite: (text) => text };
  const origin = await serve(t, (request, response) => {
    if (!request.url.startsWith('/im/')) return response.writeHead(404).end();
    const path = request.url.slice('/im'.length);
    const headers = { ...request.headers, 'accept-encoding': 'identity', 'if-none-match': '' };
    const forwarded = httpRequest(Person.server.origin + path, { method: request.method, headers }, async (answer) => {
      response.writeHead(answer.statusCode, answer.headers);
      if (path !== '/embed' && path !== '/sw.js') return answer.pipe(response);
      response.end(proxy.rewrite(String(Buffer.concat(await answer.toArray())), path));
    });
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  return Object.assign(proxy, { url: `${origin}/im` });
}

describe('the bridge', () => {
  for (const [index, transport] of Object.keys(TRANSPORTS).entries()) {
    it(`carries values, calls and events for ${transport}`, async () => {
      const user = `carrier${index}`;
      const text = `"quoted" \\ </script> \u2028 雁`;
      const app = await App.open({ transport });
      app.functions.getToken = () => token(user);

      const early = app.call('send', text, { with: 'bo' });
      await app.set({ functions: ['getToken'] });
      assert.equal((await early).content.content, text);
      assert.deepEqual(app.events('ready'), [{ user }]);

      await say('bo', user, text);
      assert.equal((await app.event('message', { from: 'bo' })).content.content, text);
      assert.deepEqual(app.events('error'), []);
      await app.leave();
    });
  }

  it('opens an early notification, goes back, changes the user and logs out', async () => {
    await say('bo', 'ann', 'for Ann');
    const app = await App.open();
    const opened = app.call('openNotification', { user: 'ann', kind: '1', target: 'bo' });
    await app.set({ token: null, offlineUser: 'ann' });
    await app.set({ token: await token('ann') });
    assert.equal(await opened, true);
    await app.message('for Ann').waitFor();

    await app.set({ lang: 'ar' });
    await app.page.locator('html[lang=ar] .frame[dir=rtl]').waitFor();
    await app.set({ lang: null });
    await app.page.locator('html[lang|=en] .frame[dir=ltr]').waitFor();

    await app.event('navigation', { canGoBack: true });
    assert.equal(await app.call('back'), true);
    await app.event('navigation', { canGoBack: false });

    await app.call('open', { with: 'bo' });
    await app.event('conversation', { with: 'bo' });
    await app.set({ token: await token('cy'), offlineUser: 'cy' });
    await app.event('ready', { user: 'cy' });
    assert.deepEqual(app.events('conversation').at(-1), {});
    assert.equal(await app.page.getByText('for Ann').count(), 0);

    await app.call('logout');
    await assert.rejects(app.call('send', 'late', { with: 'bo' }), { code: 'no_token' });
    await app.leave();
  });

  it('registers the device, and holds no notification back while it is hidden', async (t) => {
    const notified = [];
    const gateway = await serve(t, async (request, response) => {
      notified.push(JSON.parse(Buffer.concat(await request.toArray())).notification);
      response.end('{}');
    });
    const cluster = await startNodes(['one'], { gateway_url: gateway });
    t.after(() => cluster.stop());
    const node = cluster.nodes.get('one');
    const login = await call(node, 'user/getToken', { userId: 'ann', name: 'Ann' });

    const app = await App.open({ origin: node.url });
    await app.set({ token: login.token, visible: true, push: { service: 'gateway', token: 'phone', appId: 'shop' } });
    await app.call('open', { with: 'bo' });
    await app.stored('phone');
    await sayAt(node, 'bo', 'ann', 'seen');
    await app.message('seen').waitFor();

    await app.set({ visible: false });
    // The node has the visibility before it answers a later request.
    await app.call('send', 'away', { with: 'cy' });
    await sayAt(node, 'bo', 'ann', 'missed');
    await app.event('unread', { total: 1 });
    await until(() => notified.length > 0, 'the gateway has a notification');
    assert.deepEqual([notified[0].content.body, notified[0].devices[0].pushkey], ['missed', 'phone']);
    await app.leave();
  });

  it('removes the stored chats when the host no longer names their user', async () => {
    await say('bo', 'gus', 'for Gus');
    const app = await App.open();
    await app.set({ token: await token('gus'), offlineUser: 'gus' });
    await app.stored('for Gus');

    await app.load(Person.server.origin);
    await app.set({ token: await token('gus') });
    await holds(app.page, `!Object.values(localStorage).join().includes('for Gus')`);
  });

  it('names a bad value, applies the others, and ignores the address and other windows', async () => {
    const app = await App.open({ transport: 'React Native on iOS' });
    const secret = await token('ann');
    await app.load(Person.server.origin, `?token=${secret}#token=${secret}`);

    const bad = { theme: 'light', insets: { top: '1' } };
    await assert.rejects(app.set(bad), { code: 'bad_message', message: /^values\.insets\.top must be a number/ });
    await app.post({ type: 'call', method: 'back' });
    assert.match((await app.event('error', { code: 'bad_message' })).message, /^id must be/);

    const delivered = (text) =>
      new Promise((resolve) => {
        addEventListener('message', () => resolve());
        postMessage(text, '*');
      });
    await app.page.evaluate(delivered, JSON.stringify({ v: 1, type: 'set', values: { theme: 'dark' } }));
    const state = await app.page.locator('hongyan-chat').evaluate((chat) => [chat.getAttribute('theme'), chat.state]);
    assert.deepEqual(state, ['light', 'idle']);
    await app.leave();
  });

  it('gives nothing to a page that frames or opens /embed', async (t) => {
    const embed = `${Person.server.origin}/embed`;
    const site = await serve(t, (_, response) =>
      response.writeHead(200, { 'content-type': 'text/html' }).end(`<iframe src="${embed}"></iframe>`),
    );
    const app = await App.around(await newPage(Person.browser, {}), 'React Native on iOS');
    await app.page.goto(site);
    await until(() => app.faults.some((fault) => fault.includes('frame-ancestors')), 'the frame is refused');

    const opening = app.context.waitForEvent('page');
    await app.page.evaluate((url) => void (window.opened = open(url)), embed);
    const popup = await opening;
    await popup.getByText('inside a phone app').waitFor();
    assert.equal(await popup.evaluate('opener'), null);
    await holds(app.page, 'opened.closed');
    assert.deepEqual(app.messages, []);
  });

  it('reports links, downloads, menu entries and people, and stays on its page', async (t) => {
    const bo = await connect(t, 'bo');
    const { url } = await bo.upload(new Blob(['plan']), { name: 'plan.txt' });
    await publish('bo', 'di', 'RC:FileMsg', { name: '../plan.txt', size: 4, fileUrl: url });
    await say('bo', 'di', `${Person.server.origin}/#join=club&code=abc`);
    await say('bo', 'di', 'see http://127.0.0.1:1/offer');
    const app = await App.open();
    const actions = { message: [{ id: 'note', label: 'Save as note' }] };
    await app.set({ token: await token('di'), actions, handlesPerson: true });
    await app.call('open', { with: 'bo' });

    await app.message('see').getByRole('link').click();
    await app.event('link', { url: 'http://127.0.0.1:1/offer' });
    await app.page.locator('a.attachment').click();
    const download = await app.event('download', { name: '_plan.txt' });
    assert.equal(await (await fetch(download.url)).text(), 'plan');

    await act(app.message('see'), 'Save as note');
    assert.deepEqual((await app.event('action', { id: 'note' })).conversation, { with: 'bo' });
    await app.page.locator('#peer-name').click();
    await app.event('person', { user: 'bo' });

    await app.message('join').getByRole('link').click();
    await app.page.getByRole('dialog').waitFor();
    await app.call('back');
    assert.equal(app.events('link').length, 1);

    const addresses = app.context.pages().map((page) => page.url());
    assert.deepEqual(addresses, [`${Person.server.origin}/embed`]);
    await app.leave();
  });
});

describe('the page', () => {
  it('keeps the insets and the keyboard free', async () => {
    await say('bo', 'eve', 'Shall we meet at six?');
    const app = await App.open();
    await app.set({ token: await token('eve'), accent: '#d6336c', insets: { top: 47, bottom: 34 } });
    await app.page.locator('.chat-item').waitFor();
    await app.shot('embed-list');
    await app.call('send', 'Yes, at the station.', { with: 'bo' });
    await app.call('open', { with: 'bo' });
    await app.shot('embed-light');
    await app.set({ theme: 'dark' });
    await app.shot('embed-dark');

    const edges = () =>
      app.page.locator('.frame').evaluate((frame) => {
        const { top, bottom } = frame.getBoundingClientRect();
        return [top, bottom];
      });
    assert.deepEqual(await edges(), [47, PHONE.viewport.height - 34]);
    assert.equal(await app.page.locator('#input').evaluate((input) => getComputedStyle(input).fontSize), '16px');

    // Chromium has no keyboard, so this is what iOS reports for one.
    await app.page.evaluate(() => {
      Object.defineProperties(visualViewport, { height: { value: 500 }, offsetTop: { value: 100 } });
      visualViewport.dispatchEvent(new Event('resize'));
    });
    assert.deepEqual(await edges(), [100 + 47, 100 + 500]);
    await app.leave();
  });

  it('tells the user and the host why it does not start', async () => {
    const causes = [
      ['old_browser', (page) => page.addInitScript('CSS.supports = () => false')],
      ['old_browser', (page) => page.route('**/embed.js', (route) => route.fulfill(UNPARSABLE))],
      ['load_failed', (page) => page.route('**/embed.js', (route) => route.abort())],
    ];
    for (const [code, cause] of causes) {
      const app = await App.around(await newPage(Person.browser, PHONE));
      await cause(app.page);
      await app.page.goto(`${Person.server.origin}/embed`);
      await app.event('error', { code });
      assert.ok(await app.page.locator(`#${code}`).isVisible());
      assert.deepEqual(app.events('loaded'), []);
    }
  });

  it('works below a path, and gets a new version only when that is complete', async (t) => {
    const proxy = await startProxy(t);
    const app = await App.open({ origin: proxy.url, serviceWorkers: 'allow' });
    await app.set({ token: await token('ann') });
    await app.event('ready');
    await app.installed();

    const [second, third] = ['2', '3'].map((digit) => `assets/${digit.repeat(16)}`);
    const upgraded = (text, version) => text.replaceAll(/assets\/[\da-f]{16}/g, version);
    const versionAtStart = async () => {
      await app.load(proxy.url);
      return /assets\/\w+/.exec(await app.page.content())[0];
    };
    /** Runs in the page. Resolves with the last state of the new worker, if there is one. */
    const update = async () => {
      const { installing } = await (await navigator.serviceWorker.getRegistration()).update();
      while (installing && !['activated', 'redundant'].includes(installing.state))
        await new Promise((resolve) => installing.addEventListener('statechange', resolve));
      return installing?.state;
    };
    await app.page.evaluate(update);

    proxy.rewrite = (text) => upgraded(text, second);
    assert.notEqual(await versionAtStart(), second);
    const isInstalled = async () => (await app.page.evaluate('caches.keys()')).every((name) => name.includes(second));
    await until(isInstalled, 'the start has installed the new version');
    assert.equal(await versionAtStart(), second);

    proxy.rewrite = (text, path) => upgraded(text, path === '/sw.js' ? third : second);
    await until(async () => (await app.page.evaluate(update)) === 'redundant', 'the mixed version is refused');
    assert.equal(await versionAtStart(), second);
  });

  it('has a worker for the chat page that keeps its files if one of a new version is missing', async (t) => {
    const proxy = await startProxy(t);
    const { page } = await App.open({ origin: proxy.url, serviceWorkers: 'allow' });
    /** Runs in the page. Resolves with the last state of the new worker. */
    const install = async () => {
      const registration = await navigator.serviceWorker.register('sw.js');
      const { installing } = registration.active ? await registration.update() : registration;
      while (!['activated', 'redundant'].includes(installing.state))
        await new Promise((resolve) => installing.addEventListener('statechange', resolve));
      return installing.state;
    };
    assert.equal(await page.evaluate(install), 'activated');

    const broken = (text) =>
      text.replaceAll(/assets\/[\da-f]{16}/g, `assets/${'2'.repeat(16)}`).replace('logo.svg', 'lost.svg');
    proxy.rewrite = (text, path) => (path === '/sw.js' ? broken(text) : text);
    assert.equal(await page.evaluate(install), 'redundant');
  });

  it('starts with the node stopped, beside the chat page', async (t) => {
    const { server } = Person;
    const phone = new Phone();
    t.after(() => phone.remove());
    await say('bo', 'fay', 'kept on the phone');

    const first = await phone.restart();
    await first.page.goto(server.origin);
    await first.page.evaluate('navigator.serviceWorker.ready.then(() => {})');
    await first.load(server.origin);
    await first.set({ token: await token('fay'), offlineUser: 'fay' });
    await first.installed();
    await first.stored('kept on the phone');

    await server.kill();
    t.after(() => server.up());
    const app = await phone.restart();
    await app.load(server.origin);
    await app.set({ offlineUser: 'fay' });
    await app.page.locator('.chat-item', { hasText: 'kept on the phone' }).waitFor();
    await app.event('unread', { total: 1 });

    await app.page.goto(server.origin);
    assert.equal(await app.page.locator('#login').count(), 1);
  });
});
