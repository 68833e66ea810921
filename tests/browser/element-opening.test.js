/** What `<hongyan-chat>` does at the same time while it opens. scripts/bench/page-load.js measures the times. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { until } from '../support/wait.js';
import { say, useChatPage } from './support/chat-page.js';
import { withStoppedClock } from './support/clock.js';
import { it } from './support/it.js';
import { Person } from './support/person.js';
import { Visitor } from './support/site.js';

useChatPage();

/** Runs in the page: records its `sockets`, and the frames that they have `sent` and `received`. */
function recordSockets() {
  Object.assign(window, { sockets: [], sent: [], received: [] });
  window.WebSocket = class extends WebSocket {
    constructor(address) {
      super(address);
      window.sockets.push(this);
      this.addEventListener('message', ({ data }) => window.received.push(...[JSON.parse(data)].flat()));
    }

    send(text) {
      window.sent.push(...[JSON.parse(text)].flat());
      super.send(text);
    }
  };
}

const visit = (t, element) => Visitor.of(t, element, { head: `<script>(${recordSockets})()</script>` });

/** Returns a function that tells which panes have views in the scripts that have arrived since this call. */
function recordModules(page) {
  const scripts = [];
  page.on('response', (response) => response.url().includes('/sdk/chat') && scripts.push(response.text()));
  return async () => {
    const code = (await Promise.all(scripts)).join('');
    return {
      list: /^modules\['web\/view\/list\/(index|row)\.js'\] /m.test(code),
      conversation: /^modules\['web\/view\/(thread|composer|thread\/bubble)\.js'\] /m.test(code),
    };
  };
}

function untilMessage(visitor, words) {
  return until(async () => JSON.stringify(await visitor.events('message')).includes(words), `the message "${words}"`);
}

/** Connects a user who has one unread message. The catch-up and the answers arrive, and the chat's code is held back. */
async function connectWithoutCode(t, user, attribute) {
  const token = await Person.server.token(user);
  await say('bo', user, 'before hello');
  const visitor = await visit(t, `<hongyan-chat ${attribute} hidden></hongyan-chat>`);
  const { page } = visitor;
  let releaseCode;
  const isReleased = new Promise((resolve) => (releaseCode = resolve));
  await page.route('**/lean/element.js', (route) => isReleased.then(() => route.continue()));
  await visitor.run((chat, token) => Object.assign(chat, { token, hidden: false }), token);

  const hello = await until(() => page.evaluate('sent[0]'), 'hello');
  const hasAnswer = ({ r }) => window.received.some((frame) => frame.r === r);
  for (const frame of hello.requests) await until(() => page.evaluate(hasAnswer, frame), frame.t);
  await untilMessage(visitor, 'before hello');
  await until(() => page.evaluate('received.some((frame) => frame.t === "live")'), 'live');
  return { visitor, hello, releaseCode };
}

describe('the opening of the element', () => {
  it('opens the socket before getToken has returned, and uses it', async (t) => {
    const token = await Person.server.token('ann');
    const visitor = await visit(t, '<hongyan-chat></hongyan-chat>');
    await visitor.page.clock.install();

    // An unused socket is closed after some seconds.
    await withStoppedClock(visitor.page, async () => {
      await visitor.run((chat) => {
        chat.getToken = () => new Promise((resolve) => (window.giveToken = resolve));
      });
      await until(() => visitor.page.evaluate('sockets[0]?.readyState === WebSocket.OPEN'), 'the socket is open');
      await visitor.run((_, token) => window.giveToken(token), token);
    });
    await visitor.event('ready', { user: 'ann' });
    assert.equal(await visitor.page.evaluate('sockets[0].onmessage !== null'), true);
    await visitor.leave();
  });

  for (const [user, attribute, row, requests] of [
    ['cy', '', '.chat-item', ['blocks', 'conversations']],
    ['di', 'with="bo"', '.message', ['blocks', 'conversation', 'history']],
  ]) {
    it(`draws the answers to ${requests} in hello, which have the message of the catch-up`, async (t) => {
      const { visitor, hello, releaseCode } = await connectWithoutCode(t, user, attribute);
      assert.deepEqual(
        hello.requests.map((frame) => frame.t),
        requests,
      );

      // These requests do not leave again, so the chat can show only the first answers. Pings keep the connection.
      await visitor.page.evaluate((types) => {
        const [socket] = window.sockets;
        const send = socket.send.bind(socket);
        socket.send = (text) => {
          for (const frame of [JSON.parse(text)].flat()) if (!types.includes(frame.t)) send(JSON.stringify(frame));
        };
      }, requests);
      releaseCode();
      await visitor.page.locator(row, { hasText: 'before hello' }).waitFor();
      await visitor.leave();
    });
  }

  it('draws the list without the code of a conversation, and tries that until a click can use it', async (t) => {
    const token = await Person.server.token('fay');
    await say('bo', 'fay', 'in the list');
    const visitor = await Visitor.of(t, '<hongyan-chat hidden></hongyan-chat>', { expected: [/ERR_FAILED/] });
    const { page } = visitor;
    const modules = recordModules(page);
    let isReachable = false;
    await page.route(/\/conversation\.js/, (route) => (isReachable ? route.continue() : route.abort()));
    const background = page.waitForRequest(/\/conversation\.js/);
    await visitor.run((chat, token) => Object.assign(chat, { token, hidden: false }), token);

    const row = page.locator('.chat-item', { hasText: 'in the list' });
    await Promise.all([row.waitFor(), background]);
    assert.deepEqual(await modules(), { list: true, conversation: false });

    // The notice disappears after some seconds.
    await visitor.run((chat) => {
      const toast = chat.shadowRoot.querySelector('.toast');
      new MutationObserver(() => (window.notice ||= toast.textContent)).observe(toast, { childList: true });
    });
    await row.click();
    assert.equal(await until(() => page.evaluate('window.notice'), 'the notice'), 'Could not load the chat.');
    isReachable = true;
    await visitor.message('in the list').waitFor();
    await page.locator('#input:focus').waitFor();
    await visitor.leave();
  });

  it('requests the code of its only conversation with the chat, and that of the list when it shows one', async (t) => {
    const token = await Person.server.token('gil');
    await say('bo', 'gil', 'alone');
    const visitor = await visit(t, '<hongyan-chat with="bo" hidden></hongyan-chat>');
    const { page } = visitor;
    const modules = recordModules(page);
    const pane = page.waitForRequest(/\/conversation\.js/);
    await page.route('**/lean/element.js', (route) => pane.then(() => route.continue()));
    await visitor.run((chat, token) => Object.assign(chat, { token, hidden: false }), token);

    await visitor.message('alone').waitFor();
    assert.deepEqual(await modules(), { list: false, conversation: true });

    await visitor.run((chat) => chat.removeAttribute('with'));
    await page.locator('.chat-item', { hasText: 'alone' }).waitFor();
    await visitor.leave();
  });

  it('shows a message that has arrived after the answers before it marks it as read', async (t) => {
    const { visitor, releaseCode } = await connectWithoutCode(t, 'ed', 'with="bo"');
    await say('bo', 'ed', 'after the answers');
    await untilMessage(visitor, 'after the answers');

    // The first read mark covers both messages, so both have to be shown by then.
    await visitor.run((chat) => {
      const [socket] = window.sockets;
      const send = socket.send.bind(socket);
      socket.send = (text) => {
        if (text.includes('"t":"read"')) window.shownWhenRead ??= chat.shadowRoot.querySelectorAll('.message').length;
        send(text);
      };
    });
    releaseCode();
    await until(() => visitor.page.evaluate('"shownWhenRead" in window'), 'the read mark');
    assert.equal(await visitor.page.evaluate('shownWhenRead'), 2);
    await visitor.leave();
  });
});
