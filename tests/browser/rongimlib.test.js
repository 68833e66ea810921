/**
 * Pages written for RongIMLib 2.0.6, in a real browser. Only the address of the script has been changed.
 * Their origin differs from that of the node. They use WebSocket or long polling.
 */

import assert from 'node:assert/strict';
import { after, before, describe } from 'node:test';
import { TIMING } from '../../sdk/js/timing.js';
import { CONNECTION_ERRORS, collectErrors, launch } from './support/browser.js';
import { Host } from './support/host.js';
import { it } from './support/it.js';
import { Server } from './support/server.js';
import { isRecent } from '../support/time.js';
import { until } from '../support/wait.js';

/** @type {import('playwright-core').Browser} */
let browser;
/** @type {Server} */
let server;
/** @type {Host} */
let host;

before(async () => {
  server = await Server.start();
  host = await Host.start(server.origin);
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await host?.stop();
  await server?.remove();
});

/** Runs in the page: counts its WebSockets and the requests that begin a polling session. */
function countConnections() {
  const { fetch, WebSocket } = window;
  window.connections = 0;
  window.WebSocket = new Proxy(WebSocket, { construct: (_, values) => ++window.connections && new WebSocket(...values) });
  window.fetch = (url, options) => {
    if (String(url).endsWith('/v1/poll')) window.connections += 1;
    return fetch(url, options);
  };
}

/** A browser for `staysAway`. */
async function contextWithClock() {
  const context = await browser.newContext();
  await context.clock.install();
  await context.addInitScript(countConnections);
  return context;
}

/** A user with an open page. */
class Visitor {
  /** @type {string[]} errors of the page */
  faults = [];

  /**
   * @param {string} id
   * @param {{polling?: boolean, token?: string, context?: import('playwright-core').BrowserContext}} [options]
   */
  static async open(id, options = {}) {
    const visitor = new Visitor();
    visitor.id = id;
    visitor.context = options.context ?? (await browser.newContext());
    visitor.page = await visitor.context.newPage();
    visitor.faults = collectErrors(visitor.page, CONNECTION_ERRORS);
    const query = new URLSearchParams({ appkey: server.key, token: options.token ?? (await server.token(id)) });
    if (options.polling) query.set('polling', '1');
    await visitor.page.goto(`${host.origin}/rongimlib.html?${query}`);
    return visitor;
  }

  /** Opens a page and waits until it is connected. @param {string} id @param {{polling?: boolean}} [options] */
  static async connect(id, options) {
    const visitor = await Visitor.open(id, options);
    assert.equal(await visitor.sees('connected'), id);
    return visitor;
  }

  /** @returns {Promise<{what: string, value: any}[]>} */
  events() {
    return this.page.evaluate('events');
  }

  /** The values of all events of this kind so far. @param {string} what */
  async all(what) {
    return (await this.events()).filter((event) => event.what === what).map((event) => event.value);
  }

  /** Waits for the `n`-th event of this kind. @param {string} what @param {number} [n] from 1 @returns {Promise<any>} */
  async sees(what, n = 1) {
    const found = await until(async () => {
      const list = await this.all(what);
      return list.length >= n && list;
    }, `${this.id} sees ${what} ${n}`).catch(async (late) => assert.fail(`${late.message}; ${JSON.stringify(await this.events())}; ${this.faults}`));
    return found[n - 1];
  }

  /** @param {string} to @param {'send' | 'image' | 'command'} button @param {string} [text] */
  async press(to, button, text = '') {
    await this.page.fill('#target', to);
    await this.page.fill('#text', text);
    await this.page.click(`#${button}`);
  }

  /**
   * Calls a method of the 2.x client and returns what its callbacks receive.
   *
   * @param {string} method
   * @param {...any} args `'CALLBACK'` is replaced by the callbacks
   * @returns {Promise<{ok?: any[], error?: number}>}
   */
  call(method, ...args) {
    return this.page.evaluate(
      ([name, list]) => new Promise((done) => {
        const callbacks = { onSuccess: (/** @type {any[]} */ ...ok) => done({ ok }), onError: (/** @type {number} */ error) => done({ error }) };
        const given = list.map((/** @type {any} */ one) => (one === 'CALLBACK' ? callbacks : one));
        /** @type {any} */ (window).RongIMClient.getInstance()[name](...given);
      }),
      /** @type {[string, any[]]} */ ([method, args]),
    );
  }

  /** Lets the longest delay of a retry pass, and checks that the page does not connect again. */
  async staysAway() {
    const connections = await this.page.evaluate('connections');
    assert.ok(connections > 0);
    await this.page.clock.runFor(TIMING.maxRetryDelay);
    assert.equal(await this.page.evaluate('connections'), connections);
  }

  async leave() {
    await this.context.close();
  }
}

/** extended/rongimlib.test.js runs the tests with long polling, and those of several pages. */
const isExtended = import.meta.url.endsWith('?extended');

{
  const polling = isExtended;
  const way = polling ? 'long polling' : 'WebSocket';
  const n = polling ? 2 : 1; // separate users for each transport

  describe(`a 2.x page over ${way}`, () => {
    const [ann, bo] = [`ann${n}`, `bo${n}`];

    it('exchanges text, image and command messages', async () => {
      const a = await Visitor.connect(ann, { polling });
      const b = await Visitor.connect(bo, { polling });
      assert.deepEqual(await a.all('status'), [1, 0]);
      assert.equal(await a.page.evaluate('RongIMClient.getInstance().getConnectionChannel()'), polling ? 0 : 1);

      await a.press(bo, 'send', '你好 <b>&');
      const sent = await a.sees('sent');
      assert.ok(sent.uid && isRecent(sent.time), JSON.stringify(sent));
      const text = await b.sees('text');
      assert.deepEqual([text.from, text.target, text.text, text.uid], [ann, ann, '你好 <b>&', sent.uid]);

      await b.press(ann, 'image');
      assert.equal((await a.sees('image')).uri, 'https://files.example/dot.gif');
      await a.press(bo, 'command');
      assert.deepEqual((await b.sees('command')).data, { door: 'open' });
      assert.deepEqual([...a.faults, ...b.faults], []);
      await a.leave();
      await b.leave();
    });

    it('reports code 405 if the receiver has blocked the sender', async () => {
      const a = await Visitor.connect(ann, { polling });
      await server.api('user/blacklist/add', { userId: bo, blackUserId: ann });
      await a.press(bo, 'send', 'are you there?');
      assert.deepEqual(await a.sees('send error'), { code: 405, why: 'in the blacklist', text: 'are you there?' });
      await server.api('user/blacklist/remove', { userId: bo, blackUserId: ann });
      await a.press(bo, 'send', 'and now?');
      await a.sees('sent');
      await a.leave();
    });

    it('reports an invalid token once and does not reconnect', async () => {
      const token = await server.token(ann);
      for (const forged of [`${token.slice(0, -4)}AAAA`, 'nonsense', '']) {
        const a = await Visitor.open(ann, { polling, token: forged, context: await contextWithClock() });
        await a.sees('token incorrect');
        await a.staysAway();
        const events = (await a.events()).map((event) => event.what);
        assert.deepEqual(events.filter((what) => what !== 'status'), ['token incorrect']);
        assert.notEqual((await a.all('status')).at(-1), 0);
        await a.leave();
      }
    });

    it('delivers messages that were sent while the node was down, once and in order', async () => {
      // New users, because a new page also receives the unread messages of earlier tests.
      const [gus, hal] = [`gus${n}`, `hal${n}`];
      const a = await Visitor.connect(gus, { polling });
      const b = await Visitor.connect(hal, { polling });
      await server.kill();
      for (const visitor of [a, b]) {
        await until(async () => (await visitor.all('status')).some((status) => status !== 0 && status !== 1), `${visitor.id} is offline`);
      }
      for (const word of ['one', 'two', 'three']) await a.press(hal, 'send', word);
      await server.up();
      await a.sees('sent', 3);
      await b.sees('text', 3);
      await a.press(hal, 'send', 'four');
      await b.sees('text', 4);
      assert.deepEqual((await b.all('text')).map((text) => text.text), ['one', 'two', 'three', 'four']);
      for (const visitor of [a, b]) assert.equal((await visitor.all('status')).at(-1), 0);
      assert.deepEqual([...a.faults, ...b.faults], []);
      await a.leave();
      await b.leave();
    });

    it('marks messages that were sent while no page was open as offline messages', async () => {
      const [c, d] = [`cy${n}`, `di${n}`];
      const context = await browser.newContext();
      const d1 = await Visitor.open(d, { polling, context });
      await d1.sees('connected');
      await d1.page.close();
      const a = await Visitor.connect(c, { polling });
      await a.press(d, 'send', 'while you were out');
      await a.sees('sent');
      const d2 = await Visitor.open(d, { polling, context });
      const text = await d2.sees('text');
      assert.deepEqual([text.text, text.offline], ['while you were out', true]);
      await a.press(d, 'send', 'marker');
      assert.equal((await d2.sees('text', 2)).text, 'marker', 'the message arrives once');
      await a.leave();
      await d2.leave();
    });

    it('supports history, unread counts and recalls', async () => {
      const [e, f] = [`ed${n}`, `flo${n}`];
      const a = await Visitor.connect(e, { polling });
      for (const word of ['1', '2', '3', '4', '5']) await a.press(f, 'send', word);
      await a.sees('sent', 5);
      const b = await Visitor.connect(f, { polling });
      await until(async () => (await b.call('getUnreadCount', 1, e, 'CALLBACK')).ok?.[0] === 5, 'unread');
      assert.deepEqual((await b.call('getTotalUnreadCount', 'CALLBACK')).ok, [5]);

      const { ok: [newest, more] } = await b.call('getRemoteHistoryMessages', 1, e, null, 3, 'CALLBACK');
      assert.deepEqual([newest.map((/** @type {any} */ m) => m.content.content), more], [['3', '4', '5'], true]);
      const { ok: [older, rest] } = await b.call('getRemoteHistoryMessages', 1, e, null, 3, 'CALLBACK');
      assert.deepEqual([older.map((/** @type {any} */ m) => m.content.content), rest], [['1', '2'], false]);

      const { ok: [list] } = await b.call('getConversationList', 'CALLBACK', null);
      assert.equal(list.length, 1);
      assert.deepEqual([list[0].targetId, list[0].unreadMessageCount, list[0].latestMessage.content.content], [e, 5, '5']);
      assert.ok((await b.call('clearUnreadCount', 1, e, 'CALLBACK')).ok);
      assert.deepEqual((await b.call('getUnreadCount', 1, e, 'CALLBACK')).ok, [0]);

      const mine = await a.call('getRemoteHistoryMessages', 1, f, null, 1, 'CALLBACK');
      const [last] = /** @type {any[]} */ (mine.ok)[0];
      assert.ok((await a.call('sendRecallMessage', last, 'CALLBACK')).ok);
      const recall = await b.sees('other');
      assert.equal(recall.name, 'RC:RcCmd');
      assert.equal(recall.content.messageUId, last.messageUId);
      assert.deepEqual(await b.call('sendRecallMessage', { ...last }, 'CALLBACK'), { error: 25101 });
      await a.leave();
      await b.leave();
    });

    it('blocks and unblocks users, and lists them', async () => {
      const a = await Visitor.connect(ann, { polling });
      assert.ok((await a.call('addToBlacklist', bo, 'CALLBACK')).ok);
      assert.deepEqual((await a.call('getBlacklist', 'CALLBACK')).ok, [[bo]]);
      const b = await Visitor.connect(bo, { polling });
      await b.press(ann, 'send', 'let me in');
      assert.equal((await b.sees('send error')).code, 405);
      assert.ok((await a.call('removeFromBlacklist', bo, 'CALLBACK')).ok);
      assert.deepEqual((await a.call('getBlacklist', 'CALLBACK')).ok, [[]]);
      await a.leave();
      await b.leave();
    });
  });
}

if (isExtended) describe('several 2.x pages', () => {
  it('exchange messages between WebSocket and long polling', async () => {
    const a = await Visitor.connect('gus');
    const b = await Visitor.connect('hal', { polling: true });
    await a.press('hal', 'send', 'from a socket');
    assert.equal((await b.sees('text')).text, 'from a socket');
    await b.press('gus', 'send', 'from a poll');
    assert.equal((await a.sees('text')).text, 'from a poll');
    await a.leave();
    await b.leave();
  });

  it('get status 6 when another session of the same device replaces theirs', async () => {
    const a = await Visitor.open('ida', { context: await contextWithClock() });
    await a.sees('connected');
    const device = await a.page.evaluate(() => sessionStorage.getItem('hongyan:device'));
    const hello = JSON.stringify({ t: 'hello', v: 1, token: await server.token('ida'), device });
    const other = await fetch(`${server.origin}/v1/poll`, { method: 'POST', body: hello });
    assert.equal(other.status, 200);
    const { sid } = await other.json();
    await until(async () => (await a.all('status')).at(-1) === 6, 'kicked');
    assert.equal(await a.page.textContent('#status'), 'kicked');
    await a.staysAway();
    assert.equal((await a.all('status')).at(-1), 6, 'it does not replace the other session in turn');
    const deleted = await fetch(`${server.origin}/v1/poll/${sid}`, { method: 'DELETE' });
    assert.ok(deleted.ok, `the other session has ended: ${deleted.status}`);
    await a.leave();
  });

  it('receive the same messages if they belong to one user', async () => {
    const context = await browser.newContext();
    const j1 = await Visitor.open('jo', { context });
    await j1.sees('connected');
    const j2 = await Visitor.open('jo', { context });
    await j2.sees('connected');
    const a = await Visitor.connect('kim');
    await a.press('jo', 'send', 'to both');
    assert.equal((await j1.sees('text')).text, 'to both');
    assert.equal((await j2.sees('text')).text, 'to both');
    assert.equal((await j1.all('status')).at(-1), 0);
    await context.close();
    await a.leave();
  });
});

if (!isExtended) describe('2.x pages', () => {
  it('show emoji without interpreting HTML in messages', async () => {
    const page = await browser.newPage();
    const faults = collectErrors(page);
    await page.goto(`${host.origin}/emoji.html`);
    assert.equal(await page.locator('#panel > span').count(), 128);
    await page.locator('#panel > span').first().click();
    assert.deepEqual(await page.evaluate('picked'), ['[狞笑]']);
    assert.equal(await page.evaluate(() => /** @type {any} */ (window).show('hi [微笑] <img src=x onerror=document.title=1>')), 'hi 😃 <img src=x onerror=document.title=1>');
    assert.equal(await page.locator('#shown img').count(), 0);
    assert.equal(await page.textContent('#shown'), 'hi 😃 <img src=x onerror=document.title=1>');
    assert.equal(await page.evaluate(() => /** @type {any} */ (window).RongIMLib.RongIMEmoji.emojiToSymbol('😃!')), '[微笑]!');
    assert.equal(await page.title(), 'Emoji demo');
    assert.deepEqual(faults, []);
    await page.close();
  });
});
