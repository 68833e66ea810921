/** `<hongyan-chat>` as the chat of an app: visibility, the back button, logouts, and a start without a network. */

import assert from 'node:assert/strict';
import { createECDH, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { connect, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { Visitor } from './support/site.js';

/** What the push gateway has received. */
const notifications = [];
const gateway = createServer(async (request, response) => {
  notifications.push((await json(request)).notification);
  response.end('{"rejected":[]}');
});
await once(gateway.listen(0, '127.0.0.1'), 'listening');
after(() => gateway.close().closeAllConnections());
const gatewayUrl = `http://127.0.0.1:${gateway.address().port}`;

const settings = ['allow_hosts=127.0.0.1', `gateway_url=${gatewayUrl}`, 'delay=0'];
useChatPage(settings.flatMap((setting) => ['--set', `push.${setting}`]));

const set = (app, values) => app.run((chat, all) => void Object.assign(chat, all), values);
const stored = (app) => app.page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));

/** The rows in IndexedDB that have a file or the content of a message, by the name of their database. */
const storedRows = (app) =>
  app.page.evaluate(async () => {
    const resultOf = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const found = [];
    for (const { name } of await indexedDB.databases()) {
      const database = await resultOf(indexedDB.open(name));
      const [table] = database.objectStoreNames;
      const rows = await resultOf(database.transaction(table).objectStore(table).getAll());
      found.push(...rows.filter((row) => row.blob || row.content).map(() => name));
      database.close();
    }
    return found.sort();
  });

/** The push registration that the SDK remembers. */
const registration = (app) =>
  app.page.evaluate((key) => JSON.parse(localStorage.getItem(key)), `hongyan:push:127.0.0.1:${Person.server.port}`);

/** Returns a function that says whether the node has answered a `push_register` of the app. */
function watchRegistration(app) {
  const [sent, received] = [[], []];
  app.page.on('websocket', (socket) => {
    socket.on('framesent', ({ payload }) => sent.push(...[JSON.parse(payload)].flat()));
    socket.on('framereceived', ({ payload }) => received.push(...[JSON.parse(payload)].flat()));
  });
  const isAnswered = ({ r }) => received.some((frame) => frame.t === 'ok' && frame.r === r);
  return () => sent.filter((frame) => frame.t === 'push_register').some(isAnswered);
}

/** Runs in the page. Chromium has no push service here. */
function fakeWorker(json) {
  const subscription = { options: {}, toJSON: () => json, unsubscribe: async () => (window.isUnsubscribed = true) };
  const pushManager = { getSubscription: async () => (window.hasSubscribed ? subscription : null) };
  pushManager.subscribe = async () => (window.hasSubscribed = subscription);
  const worker = { scope: '/', active: {}, pushManager, getNotifications: async () => [] };
  navigator.serviceWorker.register = navigator.serviceWorker.getRegistration = async () => worker;
}

/** Opens an app. Like a real one, it has the element's scripts while the node is stopped. */
async function openApp(t, html = '<hongyan-chat></hongyan-chat>', device = PHONE) {
  const app = await Visitor.of(t, html, { device, expected: [/Failed to load resource/] });
  const scripts = new Map();
  await app.context.route('**/sdk/**', async (route) => {
    const url = route.request().url();
    if (!scripts.has(url))
      scripts.set(
        url,
        fetch(url).then((response) => response.text()),
      );
    const body = await scripts.get(url).catch(() => null);
    const headers = { 'content-type': 'text/javascript', 'access-control-allow-origin': '*' };
    await (body === null ? route.abort() : route.fulfill({ body, headers })).catch(() => {}); // the page has ended
  });
  await app.context.addInitScript(() => {
    // A killed app gets no events, and loses its `sessionStorage`.
    for (const name of ['pagehide', 'beforeunload', 'visibilitychange'])
      addEventListener(name, (e) => e.stopImmediatePropagation(), true);
    sessionStorage.clear();
    addEventListener('navigation', (e) => window.events.push(['navigation', e.detail]), true);
  });
  await app.page.reload();
  return app;
}

/** Opens the app's page in another tab of its browser. */
async function openTab(app) {
  const tab = Object.assign(new Visitor(), { page: await app.context.newPage() });
  await tab.page.goto(app.page.url());
  return tab;
}

/** Kills the app, and starts it with a `getToken` that fails. */
async function coldStart(app, offlineUser) {
  await app.page.reload();
  await app.run((chat, user) => {
    chat.offlineUser = user;
    chat.getToken = () => window.nextToken ?? Promise.reject(new Error('offline'));
  }, offlineUser);
}

describe('the element in an app', () => {
  it('reads only while the app shows it, goes back layer by layer, and stays logged out', async (t) => {
    const [bo, app] = [await connect(t, 'bo'), await openApp(t)];
    await app.run((chat, own) => void (chat.getToken = () => own), await token('ann'));
    await app.run((chat) => chat.open({ with: 'bo' }));
    await app.event('navigation', { canGoBack: true });

    await set(app, { visible: false });
    await bo.send(text('Are you there?', 'ann'));
    await app.message('Are you there?').waitFor();
    await app.event('unread', { total: 1 });
    await set(app, { visible: true });
    await app.event('unread', { total: 0 });
    assert.doesNotMatch(await stored(app), /Are you there/, 'without offlineUser, no message is stored');

    await app.page.locator('#options').click();
    assert.deepEqual(await app.run((chat) => [chat.back(), chat.back(), chat.back()]), [true, true, false]);
    await app.event('navigation', { canGoBack: false });

    await app.run((chat) => chat.logout());
    await set(app, { lang: 'de' });
    assert.deepEqual(await app.run((chat) => [chat.state, chat.user]), ['idle', null]);
    await set(app, { token: await token('ann') });
    await app.event('state', { state: 'connected' });
    await app.leave();
  });

  it('starts without a node, sends what has waited, and drops what was recalled', async (t) => {
    const [di, ed, cyToken] = [await connect(t, 'di'), await connect(t, 'ed'), await token('cy')];
    await di.send(text('Lunch?', 'cy'));
    const secret = await ed.send(text('The secret', 'cy'));
    await ed.send(text('Keep it', 'cy'));
    const app = await openApp(t);
    await set(app, { offlineUser: 'cy', token: cyToken });
    await app.run((chat) => chat.open({ with: 'ed' }));
    await app.message('The secret').waitFor();
    await app.run((chat) => chat.open({ with: 'di' }));
    await app.message('Lunch?').waitFor();
    await set(app, { visible: false });

    // A page without a chat receives the recall, so the next one does not.
    await app.page.reload();
    await app.run((chat, own) => void Object.assign(chat, { hidden: true, token: own }), cyToken);
    await app.run(async (chat) => {
      (await chat.getClient()).addEventListener('recall', () => (window.isRecalled = true));
    });
    await ed.recall(secret);
    await ed.send(text('Forget it', 'cy'));
    await app.event('message', { from: 'ed' });
    await until(() => app.page.evaluate('window.isRecalled'), 'the recall has arrived');

    await Person.server.kill();
    for (const words of ['First', 'Second']) {
      await coldStart(app, 'cy');
      await app.event('error', { code: 'token_failed' });
      await app.open('Di');
      await app.message('Lunch?').waitFor();
      await app.say(words);
      await app.message('First').waitFor();
      await until(async () => (await stored(app)).includes(words), 'the message is stored');
    }
    assert.equal(await app.page.locator('#log-head .spinner').count(), 0);
    for (const theme of ['dark', 'light']) await set(app, { token: null, getToken: null, offlineUser: 'cy', theme });
    await app.run((chat) => chat.open({ with: 'di' }));
    assert.match(await stored(app), /The secret/);

    await Person.server.up();
    await set(app, { token: cyToken });
    await app
      .message('Second')
      .getByRole('img', { name: /^(Sent|Delivered)$/ })
      .waitFor();
    const { messages } = await (await connect(t, 'di')).history(1, 'cy');
    assert.deepEqual(
      messages.map((m) => `${m.from}: ${m.content.content}`),
      ['di: Lunch?', 'cy: First', 'cy: Second'],
    );
    await until(async () => !(await stored(app)).includes('The secret'), 'the recalled message is gone');
    assert.match(await stored(app), /Keep it/);
    await app.leave();
  });

  it('clears the store when its user leaves, and sends nothing as the next user', async (t) => {
    const [flo, gus, hal] = [await connect(t, 'flo'), await token('gus'), await token('hal')];
    await flo.send(text('For Gus', 'gus'));
    const app = await openApp(t);
    const ends = {
      'a logout': () => app.run((chat) => chat.logout()),
      'another offlineUser': () => set(app, { offlineUser: 'hal' }),
      'the end of the option': () => set(app, { offlineUser: null }),
      'a token of another user': async () => {
        await app.item('Flo').waitFor();
        await set(app, { visible: false });
        await coldStart(app, 'gus');
        await app.open('Flo');
        await app.say('From Gus');
        await until(async () => (await stored(app)).includes('From Gus'), 'the message is stored');
        await app.page.evaluate((next) => (window.nextToken = next), hal);
        await app.event('ready', { user: 'hal' });
        await app.run((chat) => chat.send('From Hal', { with: 'flo' }));
        const { messages } = await flo.history(1, 'hal');
        assert.deepEqual(
          messages.map((m) => m.content.content),
          ['From Hal'],
        );
      },
      'a ban': () => Person.server.api('user/block', { userId: 'gus', minute: '5' }),
    };
    for (const [name, end] of Object.entries(ends)) {
      await set(app, { offlineUser: 'gus', token: gus });
      await until(async () => (await stored(app)).includes('For Gus'), `the snapshot before ${name}`);
      await end();
      await until(async () => !/(For|From) Gus/.test(await stored(app)), `${name} clears the store`);
    }
    await app.leave();
  });

  it('hides the stored messages when the node refuses their user at a start', async (t) => {
    const [ned, oz] = [await connect(t, 'ned'), await token('oz')];
    await ned.send(text('For Oz', 'oz'));
    const app = await openApp(t);
    await set(app, { offlineUser: 'oz', token: oz });
    await app.run((chat) => chat.open({ with: 'ned' }));
    await app.message('For Oz').waitFor();
    await set(app, { visible: false });

    await app.page.reload();
    await set(app, { offlineUser: 'oz' });
    await app.run((chat) => chat.open({ with: 'ned' }));
    await app.message('For Oz').waitFor();
    await Person.server.api('user/block', { userId: 'oz', minute: '5' });
    await set(app, { token: oz });
    await app.event('error', { code: 'banned' });
    await app.message('For Oz').waitFor({ state: 'hidden' });

    await app.page.reload();
    await set(app, { token: 'garbage' });
    const opening = (chat) => chat.openNotification({ user: 'oz', kind: 1, target: 'ned' }).catch((e) => e.code);
    assert.equal(await app.run(opening), 'bad_token');
    await app.leave();
  });

  it('shows the message of a notification, wherever the open chat was', async (t) => {
    const [pat, ray] = [await connect(t, 'pat'), await token('ray')];
    const sent = await Promise.all(Array.from({ length: 40 }, (_, n) => pat.send(text(`line ${n}.`, 'ray'))));
    const app = await openApp(t);
    await set(app, { token: ray });
    await app.run((chat) => chat.open({ with: 'pat' }));
    await app.message('line 39.').waitFor();
    const isOnScreen = (li) => {
      const log = li.closest('#log');
      return li.offsetTop >= log.scrollTop && li.offsetTop < log.scrollTop + log.clientHeight;
    };

    for (const [line, id] of [[39, sent[39].id], [2, sent[2].id], [39]]) {
      await app.run((chat, data) => chat.openNotification(data), { user: 'ray', kind: 1, target: 'pat', id });
      await until(() => app.message(`line ${line}.`).evaluate(isOnScreen), `line ${line} is on the screen`);
    }
    await app.leave();
  });

  it('registers a native device in a closed button, opens its notification, and ends with its user', async (t) => {
    const [ida, jo, kim] = [await connect(t, 'ida'), await token('jo'), await token('kim')];
    const app = await openApp(t, '<hongyan-chat floating></hongyan-chat>');
    const push = { service: 'gateway', token: 'device-1', appId: 'com.example.app' };
    const isRegistered = watchRegistration(app);
    await set(app, { token: jo, push });
    await until(isRegistered, 'the node has confirmed the registration');
    await set(app, { visible: false });
    await app.run(async (chat) => (await chat.getClient()).unread()); // the node knows that the app is hidden
    await ida.send(text('Wake up', 'jo'));
    await until(() => notifications.length > 0, 'the gateway has a notification');

    await app.page.reload();
    const opened = app.run((chat, notification) => chat.openNotification({ notification }), notifications[0]);
    await set(app, { token: jo, push });
    assert.equal(await opened, true);
    await app.message('Wake up').waitFor();
    assert.equal(await app.run((chat) => chat.openNotification({ user: 'kim', kind: 1, target: 'ida' })), false);

    await app.page.reload();
    await set(app, { token: kim });
    await app.event('ready', { user: 'kim' });
    assert.equal((await registration(app)).user, 'jo', 'without `push`, it is no change of user');

    await set(app, { push });
    await until(async () => (await registration(app))?.user === 'kim', 'the device is registered again');
    await app.context.route('**/v1/request', (route) => route.abort(), { times: 1 });
    await assert.rejects(app.run((chat) => chat.logout()));
    await app.page.reload();
    await until(async () => (await registration(app)) === null, 'the next start has ended it, without a login');

    // An element without `push` leaves the site's own registration alone.
    await app.page.evaluate(() => localStorage.clear());
    await set(app, { token: kim });
    await app.run(async (chat, own) => (await chat.getClient()).enablePush(own), push);
    await set(app, { token: null });
    await app.run((chat) => chat.logout());
    assert.equal((await registration(app)).user, 'kim');

    await app.page.reload();
    await set(app, { push });
    await app.run((chat) => chat.logout());
    assert.equal(await registration(app), null, 'a logout needs no token');
    await app.leave();
  });

  it('ends the push of the last user when it learns of another one, without a session', async (t) => {
    const [pia, rex] = [await token('pia'), await token('rex')];
    await Person.server.api('user/block', { userId: 'rex', minute: '5' });
    const app = await openApp(t);
    const push = { service: 'gateway', token: 'device-2', appId: 'com.example.app' };
    const changes = {
      'a token at a start': async () => {
        await app.page.reload();
        await set(app, { token: rex, push });
      },
      'a token from getToken': async () => {
        await app.page.reload();
        await set(app, { push });
        await app.run((chat, next) => void (chat.getToken = () => next), rex);
      },
      'push after the token': async () => {
        await app.page.reload();
        await set(app, { token: rex });
        await set(app, { push });
      },
      'offlineUser at a start': () => coldStart(app, 'rex'),
      'offlineUser in a session': () => set(app, { token: null, offlineUser: 'rex' }),
    };
    for (const [name, change] of Object.entries(changes)) {
      const isRegistered = watchRegistration(app);
      await app.page.reload();
      await set(app, { token: pia, push });
      await until(isRegistered, `the registration before ${name}`);
      await change();
      await until(async () => (await registration(app)) === null, `${name} ends the registration`);
    }
    await app.leave();
  });

  it("takes a back end's error text for no other user", async (t) => {
    const xia = await token('xia');
    const app = await openApp(t);
    const isRegistered = watchRegistration(app);
    const push = { service: 'gateway', token: 'device-4', appId: 'com.example.app' };
    await set(app, { offlineUser: 'xia', token: xia, push });
    await until(isRegistered, 'the node has confirmed the registration');
    await app.run((chat) => chat.open({ with: 'yan' }));
    await app.page.locator('textarea').fill('Draft words');
    await until(async () => /Draft words/.test(await stored(app)), 'the draft is stored');

    for (const source of ['token', 'getToken']) {
      await coldStart(app, 'xia');
      await app.run((chat, name) => {
        chat[name] = name === 'token' ? 'Unauthorized' : () => 'Unauthorized';
      }, source);
      // After a refused `token`, the element waits for the failing `getToken`.
      const state = source === 'token' ? 'waiting' : 'failed';
      await until(async () => (await app.run((chat) => chat.state)) === state, 'the node has refused the text');
      assert.match(await stored(app), /Draft words/);
      assert.notEqual(await registration(app), null);
    }
    await app.leave();
  });

  it('removes what was written at a logout without a session, and ends push when the node returns', async (t) => {
    const [sam, tia] = [await token('sam'), await token('tia')];
    const app = await openApp(t);
    const isRegistered = watchRegistration(app);
    await set(app, { token: sam, push: { service: 'gateway', token: 'device-3', appId: 'com.example.app' } });
    await until(isRegistered, 'the node has confirmed the registration');

    async function writeWithoutNode() {
      await app.run((chat) => chat.open({ with: 'uma' }));
      await Person.server.kill();
      await app.say('Unsent words');
      await app.page.locator('textarea').fill('Draft words');
      await until(async () => /Unsent words.*Draft words/.test(await stored(app)), 'both texts are stored');
    }

    await writeWithoutNode();
    await set(app, { token: null });
    await assert.rejects(app.run((chat) => chat.logout()));
    const afterLogout = await stored(app);
    await Person.server.up();
    assert.doesNotMatch(afterLogout, /(Unsent|Draft) words/);
    await until(async () => (await registration(app)) === null, 'the open page has ended the registration');

    // Without `push` and `offlineUser`, only a logout removes something.
    await app.page.reload();
    await set(app, { token: sam });
    await writeWithoutNode();
    await app.page.reload();
    await set(app, { token: tia });
    const afterChange = await stored(app);
    await app.page.reload();
    await app.run((chat) => chat.logout());
    await Person.server.up();
    assert.match(afterChange, /Unsent words/);
    assert.doesNotMatch(await stored(app), /Unsent words/);
    await app.leave();
  });

  it('removes files, long messages and the drafts of other tabs, with or without a chat', async (t) => {
    const [abe, bea] = [await token('abe'), await token('bea')];
    const app = await openApp(t, '<hongyan-chat></hongyan-chat><hongyan-chat hidden></hongyan-chat>');
    const other = await openTab(app);
    const ends = {
      'a logout in the chat': () => app.run((chat) => chat.logout()),
      'a logout on a page without a session': async () => {
        await app.page.reload();
        await app.run((chat) => chat.logout());
      },
      'another offlineUser': async () => {
        await coldStart(app, 'bea');
        await until(async () => (await storedRows(app)).length === 0, 'the databases are empty');
      },
    };
    // Neither uploads nor messages reach the node.
    await app.context.route('**/v1/uploads', () => {});
    await app.context.addInitScript(() => {
      const { send } = WebSocket.prototype;
      WebSocket.prototype.send = function (data) {
        if (!String(data).includes('"t":"send"')) send.call(this, data);
      };
    });

    for (const [name, end] of Object.entries(ends)) {
      for (const tab of [app, other]) {
        await tab.page.reload();
        await set(tab, { token: abe });
        await tab.run((chat) => chat.open({ with: 'bea' }));
      }
      await app.page.evaluate((own) => void (document.querySelector('hongyan-chat[hidden]').token = own), abe);
      await other.page.locator('textarea').fill('Draft words');
      await app.run(async (chat) => {
        // Together, they are more than the SDK puts into `localStorage`.
        const message = { type: 'RC:TxtMsg', content: { content: 'Unsent words'.padEnd(100_000, '.') } };
        const client = await chat.getClient();
        for (let n = 0; n < 10; n++) client.send({ ...message, kind: 1, target: 'cal' }).catch(() => {});
      });
      await app.page.setInputFiles('#file', { name: 'words.txt', mimeType: 'text/plain', buffer: Buffer.from('Hi') });
      await app.page.locator('dialog').getByRole('button', { name: 'Send' }).click();
      await until(async () => `${await storedRows(app)}` === 'hongyan,hongyan-uploads', `the rows before ${name}`);
      assert.match(await stored(app), /Unsent words/);
      assert.match(await stored(other), /Draft words/);

      await end();
      assert.deepEqual(await storedRows(app), [], name);
      assert.doesNotMatch(await stored(app), /words/, name);
      assert.equal(await app.page.evaluate(() => document.querySelector('hongyan-chat[hidden]').state), 'idle');
      await other.event('state', { state: 'idle' });
      assert.doesNotMatch(await stored(other), /words/, name);
    }

    // The other tab can log in again.
    await set(other, { token: bea });
    await other.event('ready', { user: 'bea' });
    await app.leave();
  });

  it("follows another tab's change of user or logout, and never acts on old values", async (t) => {
    const [dan, eli] = [await token('dan'), await token('eli')];
    const app = await openApp(t, '<hongyan-chat floating></hongyan-chat>');
    const other = await openTab(app);
    const status = (tab) => tab.run((chat) => `${chat.state} ${chat.user}`);
    const reaches = (tab, wanted) => until(async () => (await status(tab)) === wanted, wanted);
    async function answer(call, value) {
      await until(() => other.run((_, n) => window.asked.length > n, call), `call ${call} of getToken`);
      await other.run((_, [n, own]) => window.asked[n](own), [call, value]);
    }

    await set(app, { offlineUser: 'dan', token: dan });
    await reaches(app, 'connected dan');
    const logIn = () =>
      other.run((chat) => {
        window.asked ??= [];
        chat.getToken = () => new Promise((resolve) => window.asked.push(resolve));
      });
    await logIn();

    // A logout discards the pending answer.
    await app.run((chat) => chat.logout());
    await reaches(other, 'idle null');
    await answer(0, dan);
    await set(other, { token: null });
    assert.equal(await other.run(() => window.asked.length), 1, '`token = null` does not undo a logout');
    await logIn();
    await answer(1, eli);
    await reaches(other, 'connected eli');

    await set(app, { offlineUser: 'dan', lang: 'de' });
    assert.match(await stored(app), /element-user[^}]*eli/, 'an update does not remove the next user');

    await set(app, { token: dan });
    await answer(2, dan);
    await reaches(other, 'connected dan');

    // After a change of user, the one who has left does not return by `getToken`.
    await set(app, { offlineUser: 'eli', token: eli });
    await answer(3, dan);
    await reaches(other, 'idle null');
    await reaches(app, 'connected eli');
    await app.leave();
  });

  it('shows a block in the stored chat', async (t) => {
    const [val, wes] = [await connect(t, 'val'), await connect(t, 'wes')];
    await val.send(text('For Wes', 'wes'));
    await wes.block('val');
    const app = await openApp(t);
    await set(app, { offlineUser: 'wes', token: await token('wes') });
    await app.run((chat) => chat.open({ with: 'val' }));
    await app.page.getByText('You have blocked').waitFor();
    await set(app, { visible: false });

    await coldStart(app, 'wes');
    await app.run((chat) => chat.open({ with: 'val' }));
    await app.page.getByText('You have blocked').waitFor();
    await app.leave();
  });

  it('gives the switch Web Push, opens a click in a closed button, and ends it with a logout', async (t) => {
    const lu = await token('lu');
    const app = await openApp(t, '<hongyan-chat floating></hongyan-chat>', { permissions: ['notifications'] });
    const keys = {
      p256dh: createECDH('prime256v1').generateKeys('base64url'),
      auth: randomBytes(16).toString('base64url'),
    };
    await app.context.addInitScript(fakeWorker, { endpoint: `${gatewayUrl}/unused`, keys });
    const values = { token: lu, push: { serviceWorker: '/worker.js' } };
    await app.page.reload();
    await set(app, values);
    await app.run((chat) => chat.open());
    await app.page.locator('#settings').click();
    await app.page.getByRole('menuitem', { name: /notifications/ }).click();
    await until(async () => (await registration(app))?.user === 'lu', 'the browser is registered');

    await app.page.goto(`${app.page.url()}?hongyan_open=1:mo`);
    await set(app, values);
    await app.page.locator('#peer-name', { hasText: 'mo' }).waitFor();

    await app.page.evaluate('window.isUnsubscribed = false');
    await set(app, { token: null });
    assert.equal((await registration(app)).user, 'lu');
    await app.run((chat) => chat.logout());
    await until(() => app.page.evaluate('window.isUnsubscribed'), 'the subscription has ended');
    assert.equal(await registration(app), null);
    await app.leave();
  });
});
