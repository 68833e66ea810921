/** `<hongyan-chat>` as a part of a site: logins, several pages, subjects, and the site's own entries. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { jwt } from '../support/signing.js';
import { until } from '../support/wait.js';
import { act, connect, say, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person } from './support/person.js';
import { Visitor } from './support/site.js';
import { watchToasts } from './support/watch.js';

useChatPage();

/**
 * Opens a page that records its `warnings`, the types of the frames that it has `sent`, and its reports of
 * `visibility`.
 */
async function visit(t, body, options) {
  const head = `<script>
    Object.assign(window, { warnings: [], sent: [], visibility: [] });
    console.warn = (line) => warnings.push(line);
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (data) {
      for (const { t, visible } of [JSON.parse(data)].flat()) {
        sent.push(t);
        if (t === 'visibility') visibility.push(visible);
      }
      send.call(this, data);
    };
  </script>`;
  const visitor = await Visitor.of(t, body, { head, ...options });
  visitor.warnings = () => visitor.page.evaluate('warnings');
  return visitor;
}

describe('the element in a site', () => {
  it('warns if nothing logs it in, and ends the session of `getToken` when the token is set to null', async (t) => {
    const [ann, cy] = await Promise.all(['ann', 'cy'].map(token));
    await say('bo', 'ann', 'only for Ann');
    const visitor = await visit(t, '<hongyan-chat subject="[object Object]"></hongyan-chat>');
    const { page } = visitor;
    await page.clock.install();
    await page.reload();
    await page.getByText('You are not logged in.').waitFor();
    await page.clock.runFor(5000);
    assert.deepEqual(await visitor.warnings(), [
      'hongyan-chat: bad_value: subject is a property, not an attribute. In React, set it through a ref',
      'hongyan-chat: no_token: neither token nor getToken is set. If React hydrates the page, set them through a ref',
    ]);

    await visitor.run((chat) => void (chat.getToken = async () => new Response('Bad Gateway', { status: 502 })));
    await visitor.event('error', { code: 'token_failed' });
    await visitor.run((chat, first) => void (chat.getToken = async () => new Response(first)), ann);
    await page.getByText('only for Ann').waitFor();
    const isShown = await visitor.run((chat, second) => {
      Object.assign(chat, { token: null, getToken: () => second });
      return chat.shadowRoot.textContent.includes('only for Ann');
    }, cy);
    assert.equal(isShown, false);
    await visitor.event('ready', { user: 'cy' });
    await page.getByText('No chats yet').waitFor();
    await visitor.event('unread', { total: 0 });

    await page.evaluate("document.documentElement.lang = 'zh'");
    await page.getByRole('region', { name: '聊天', exact: true }).waitFor();
    await visitor.leave();
  });

  it('opens a group with a long backlog at its first message, without showing the last ones before', async (t) => {
    const [uma, val] = [await token('uma'), await connect(t, 'val')];
    const { kind, target } = await val.createGroup('Trip', ['uma']);
    await Promise.all(Array.from({ length: 120 }, (_, n) => val.send(text(`unread ${n}.`, target, { kind }))));
    // The element draws between two pages of the history.
    const head = `<script>
      const { send } = WebSocket.prototype;
      WebSocket.prototype.send = function (data) {
        setTimeout(() => send.call(this, data), 100);
      };
      requestAnimationFrame(function look() {
        window.first ??= document.querySelector('hongyan-chat')?.shadowRoot?.querySelector('#rows .text')?.textContent;
        requestAnimationFrame(look);
      });
    </script>`;
    const visitor = await visit(t, `<hongyan-chat token="${uma}" discussion="${target}"></hongyan-chat>`, { head });

    await visitor.page.waitForFunction('window.first');
    assert.equal(await visitor.page.evaluate('window.first'), 'unread 0.');
    await visitor.leave();
  });

  it('stays open with its conversation on the next page, and holds back push notifications only with its list', async (t) => {
    await Promise.all([token('shop'), say('shop', 'di', 'It has shipped')]);
    const di = await visit(t, `<hongyan-chat token="${await token('di')}" floating remember></hongyan-chat>`);
    const { page } = di;
    const visibility = () => page.evaluate('visibility.join()');
    await di.event('ready');
    await di.run((chat) => chat.setAttribute('with', 'shop'));
    await until(async () => (await visibility()) === 'false', 'the element does not count as seeing all messages');
    await page.getByRole('button', { name: /^Chat/ }).click();
    await di.message('It has shipped').waitFor();

    await page.goto(`${page.url()}next`);
    await di.message('It has shipped').waitFor();
    assert.equal(await page.evaluate('document.activeElement.localName'), 'body', 'it does not take the focus');
    assert.equal(await visibility(), '');
    await di.event('unread', { total: 0 });

    await di.run((chat) => chat.close());
    await page.reload();
    await di.event('ready');
    assert.equal(await page.locator('.shell-button').getAttribute('aria-expanded'), 'false');

    await Person.server.api('group/create', { userId: 'di', groupId: 'ticket', groupName: 'Ticket' });
    const question = {
      fromUserId: 'shop',
      toGroupId: 'ticket',
      objectName: 'RC:TxtMsg',
      content: '{"content":"Help"}',
    };
    await Person.server.api('message/group/publish', question);
    await di.event('unread', { total: 1 });
    await Person.server.api('group/quit', { userId: 'di', groupId: 'ticket' });
    await di.event('unread', { total: 0 });
    await di.leave();
  });

  it("shows a subject before its group exists, prepares it for the first message, and has the site's actions", async (t) => {
    const seller = await connect(t, 'seller');
    const ed = await visit(
      t,
      `<hongyan-chat token="${await token('ed')}" group="bike" greeting="Ask <b>me</b>" layout="tiny"></hongyan-chat>`,
      { expected: [/^Error/] },
    );
    const { page } = ed;
    const prepared = [];
    await page.exposeFunction('backEnd', async ({ group }) => {
      if (prepared.push(group) === 1) return 503;
      await Person.server.api('group/prepare', [
        ['groupId', group],
        ['title', 'Red road bike'],
        ['userId', 'ed'],
        ['userId', 'seller'],
      ]);
      return 200;
    });
    await ed.run((chat) => {
      const fail = () => {
        throw new Error('It is <i>sold</i>');
      };
      chat.subject = { title: 'Road <i>bike</i>', text: 120, link: '/bikes/7', picture: 'javascript:alert(1)' };
      chat.prepare = async (conversation) => new Response('', { status: await window.backEnd(conversation) });
      chat.actions = {
        message: [
          { label: '<u>Save</u>', run: ({ content }, conversation) => (window.saved = [content, conversation]) },
          { label: 'Not mine', run() {}, shows: ({ mine }) => !mine },
          { label: 'Broken', run() {}, shows: fail },
          { label: 'Without run' },
        ],
        conversation: [
          { label: 'Buy', run: async () => fail(), shows: ({ group }) => group === 'bike' },
          { label: 'Reserve', run: async () => new Response('It is reserved', { status: 409 }) },
          {
            label: 'Offer',
            run: () => new Response('<h1>Down</h1>', { status: 502, headers: { 'content-type': 'text/html' } }),
          },
        ],
      };
    });
    const card = page.getByRole('link', { name: 'Road <i>bike</i>' });
    assert.equal(await card.getAttribute('href'), `${page.url()}bikes/7`);
    await page.getByText('Ask <b>me</b>').waitFor();
    await page.locator('#input').waitFor();
    await ed.inspect('element-subject');
    assert.deepEqual(prepared, []);

    assert.equal(await ed.run((chat) => chat.send('Is it sold?').catch((e) => e.code)), 'prepare_failed');
    await ed.message('Is it sold?').getByRole('button', { name: 'Try again' }).click();
    await until(() => seller.texts().includes('Is it sold?'), 'the message arrives');
    await ed.run((chat) => chat.send('Hello?'));
    assert.deepEqual(prepared, ['bike', 'bike']);
    await page.locator('#about', { hasText: 'Red road bike' }).waitFor();
    const [{ subject, peer }] = await seller.groups();
    assert.deepEqual([subject, peer], [{ title: 'Red road bike' }, 'ed']);

    await act(ed.message('Is it sold?'), '<u>Save</u>');
    assert.deepEqual(await page.evaluate('saved'), [{ content: 'Is it sold?' }, { group: 'bike' }]);
    await ed.message('Is it sold?').locator('.bubble').click({ button: 'right' });
    await page.getByRole('menuitem', { name: 'Save' }).waitFor();
    assert.equal(await page.getByRole('menuitem', { name: /Not mine|Broken|Without run/ }).count(), 0);
    await page.keyboard.press('Escape');
    const toast = await watchToasts(page);
    for (const [name, words] of Object.entries({
      Buy: 'It is <i>sold</i>',
      Reserve: 'It is reserved',
      Offer: 'HTTP 502',
    })) {
      await page.locator('#options').click();
      await page.getByRole('menuitem', { name }).click();
      await toast(words);
    }

    assert.deepEqual((await ed.warnings()).map((line) => line.replace('hongyan-chat: ', '')).sort(), [
      'bad_value: actions.message[3] must be an object with a text as label, and functions as run and shows',
      'bad_value: layout is "tiny", but must be one of compact, default',
      'bad_value: subject.picture must be an HTTP or HTTPS address',
      'bad_value: subject.text must be a string of at most 1000 characters',
      'prepare_failed: prepare has failed: the response has the status 503',
    ]);
    await ed.leave();
  });

  it("leaves unread what arrives below the window's edge, and what a bot streams while the chat is closed", async (t) => {
    const [bot, phone] = [await connect(t, 'bot'), await connect(t, 'gil')];
    const unread = async () => (await phone.conversation(1, 'bot'))?.unread;
    const above = '<div style="height: 45vh"></div>';
    const gil = await visit(t, `${above}<hongyan-chat token="${await token('gil')}" with="bot"></hongyan-chat>`);
    await gil.page.locator('#input').waitFor();
    await bot.send(text('below the edge', 'gil'));
    await gil.page.locator('.divider + .message', { hasText: 'below the edge' }).waitFor();
    assert.equal(await unread(), 1);
    await gil.page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await until(async () => (await unread()) === 0, 'the message is read');

    await gil.run((chat) => chat.toggleAttribute('floating'));
    await gil.run((chat) => chat.open());
    const answer = bot.stream({ kind: 1, target: 'gil' });
    answer.append('First');
    await gil.message('First').waitFor();
    await gil.run((chat) => chat.close());
    answer.append('\n\nA further line.'.repeat(60));
    await gil.page.locator('.unfinished', { hasText: 'A further line.' }).waitFor({ state: 'attached' });
    await gil.run((chat) => chat.open());
    await gil.page.locator('#pill').waitFor();
    await answer.finish();
    await gil.page.getByRole('button', { name: '1 new message' }).waitFor();
    assert.equal(await unread(), 1);
    await gil.leave();
  });

  it('shows what the site sends, streams and recalls with the client of the element', async (t) => {
    await say('bo', 'ivy', 'Hello');
    const ivy = await visit(t, `<hongyan-chat token="${jwt(Person.server, 'ivy')}" with="bo"></hongyan-chat>`);
    await ivy.message('Hello').waitFor();
    const sent = await ivy.run(async (chat) => {
      const client = await chat.getClient();
      const first = await client.send({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: { content: 'Sent' } });
      await client.stream({ kind: 1, target: 'bo' }).writeAll(['Stre', 'amed']);
      return first;
    });
    const texts = () => ivy.page.locator('.message .text').allTextContents();
    await until(async () => (await texts()).join() === 'Hello,Sent,Streamed', 'each message is shown once');

    await ivy.run(async (chat, message) => (await chat.getClient()).recall(message), sent);
    await until(async () => (await texts()).join() === 'Hello,Streamed', 'the recall is shown');
    await ivy.leave();
  });

  it('goes on with a new JWT when its session ends, and loads the chats when the token begins to read them', async (t) => {
    await say('bo', 'gil', 'before');
    const sign = (claims) => jwt(Person.server, 'gil', claims);
    const [narrow, first, second] = [sign({ scope: { rooms: { show: 'read' } } }), sign(), sign()];
    const gil = await visit(t, `<hongyan-chat token="${narrow}"></hongyan-chat>`);
    await gil.page.getByText('No chats yet').waitFor();

    await gil.run((chat, token) => (chat.token = token), first);
    await gil.page.locator('.chat-item', { hasText: 'before' }).waitFor();

    await gil.run((chat, token) => void (chat.getToken = () => token), second);
    await fetch(`${Person.server.origin}/v1/sign-out`, { method: 'POST', body: JSON.stringify({ token: first }) });
    await say('bo', 'gil', 'afterwards');
    await gil.page.locator('.chat-item', { hasText: 'afterwards' }).waitFor();
    await gil.leave();
  });

  it('enters a room that has refused it, when the session goes on with a token that names the room', async (t) => {
    await Person.server.api('chatroom/create', { 'chatroom[stage]': 'stage' });
    const tokenFor = (room) => jwt(Person.server, 'hal', { scope: { rooms: { [room]: 'write' } } });
    const hal = await visit(t, `<hongyan-chat token="${tokenFor('lobby')}" room="stage"></hongyan-chat>`);
    await hal.event('error', { code: 'room_failed' });

    await hal.run((chat, token) => void (chat.getToken = () => token), tokenFor('stage'));
    assert.equal(await hal.run(async (chat) => (await chat.getClient()).renewToken()), true);
    await hal.page.locator('#input').waitFor();
    await hal.context.close();
  });

  it("shows a room in compact rows, and the site's child in place of the text field while it may only read", async (t) => {
    const host = await connect(t, 'host');
    await host.joinRoom('show');
    await host.send(text('Welcome', 'show', { kind: 4 }));
    const withRight = (right) => jwt(Person.server, 'flo', { name: 'Flo', scope: { rooms: { show: right } } });
    const flo = await visit(
      t,
      `<hongyan-chat token="${withRight('read')}" room="show" layout="compact">
        <a slot="read-only" href="/login">Log in to write</a>
      </hongyan-chat>`,
    );
    const login = flo.page.getByRole('link', { name: 'Log in to write' });
    await login.waitFor();
    await flo.page.locator('.compact .message', { hasText: 'Welcome' }).waitFor();
    await flo.inspect('element-compact');

    await flo.run((chat, writer) => (chat.token = writer), withRight('write'));
    await flo.say('Hello');
    await until(() => host.texts().includes('Hello'), 'the message arrives');
    assert.equal(await login.isVisible(), false);

    await flo.run((chat) => (chat.token = null));
    assert.equal(await flo.page.evaluate("sent.includes('room_leave')"), true);
    await until(async () => (await host.roomInfo('show')).total === 1, 'only the host is in the room');
    await flo.leave();
  });
});
