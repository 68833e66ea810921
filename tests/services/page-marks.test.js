/** The services of the chat page with a real node: read marks, readers, a later member, and a chatroom after an outage. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { progress } from '../../web/model/conversation.js';
import { isReadByAll } from '../../web/model/readers.js';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { deviceOf, loadPage, openIn } from './support/page-state.js';

const node = new RealNode(binary);
before(() => node.start());
after(() => node.remove());

async function pageOf(t, userId, device = 'page') {
  const { token } = await node.api('user/getToken', { userId, name: userId });
  const page = await loadPage(deviceOf(node, device), token);
  t.after(() => page.close());
  return page;
}

/** Opens a conversation, and reads it to its end. */
async function read(page, key) {
  openIn(page, key);
  await until(() => page.store.thread(key).loaded);
  page.chat.marks.markRead();
}

test('a mark reaches all devices, stays in a chat that is open there, and ends when a chat is opened', async (t) => {
  const [desk, phone, bo] = [await pageOf(t, 'ann'), await pageOf(t, 'ann', 'phone'), await pageOf(t, 'bo')];
  const isMarked = ({ store }) => store.conversations.get('1:bo').isMarkedUnread;
  await bo.client.send(text('Hello', 'ann'));
  await until(() => phone.store.unread === 1);
  await read(phone, '1:bo');
  await until(() => desk.store.conversations.has('1:bo') && desk.store.unread === 0);

  await desk.chat.settings.markUnread('1:bo');
  // A slow answer from before the read can bring the count back for a moment.
  await until(() => isMarked(phone) && phone.store.conversations.get('1:bo').unread === 0);
  phone.chat.marks.markRead();
  assert.equal(isMarked(phone), true);
  assert.equal(isMarked(await pageOf(t, 'ann', 'tablet')), true);

  await read(desk, '1:bo');
  await until(() => !isMarked(phone));
});

test('a mark stays in an open chat if an answer has it before its event arrives', async (t) => {
  const [gil, hal] = [await pageOf(t, 'gil'), await pageOf(t, 'hal')];
  await hal.client.send(text('Hello', 'gil'));
  await until(() => gil.store.unread === 1);
  await read(gil, '1:hal');
  await until(async () => (await gil.client.conversation(1, 'hal')).unread === 0);

  const entry = { ...(await gil.client.conversation(1, 'hal', { preview: true })), marked_unread: true };
  t.mock.method(gil.client, 'conversation', async () => entry);
  await until(async () => {
    await gil.chat.list.loadOne('1:hal');
    return gil.store.conversations.get('1:hal').isMarkedUnread;
  });
  assert.equal(gil.chat.marks.hasUnread, false);
});

for (const [method, load] of [
  ['conversation', (page, key) => page.chat.list.loadOne(key)],
  ['conversations', (page) => page.chat.list.load()],
]) {
  test(`an answer of ${method} that is older than a confirmed read mark is requested again`, async (t) => {
    const [reader, writer] = [await pageOf(t, `${method}-reader`), await pageOf(t, `${method}-writer`)];
    const key = `1:${method}-writer`;
    const loadOne = t.mock.method(reader.chat.list, 'loadOne');
    const { id } = await writer.client.send(text('Hello', `${method}-reader`));
    // The page loads a new conversation by itself. Wait for that request, or it would race with the one below.
    await until(() => loadOne.mock.callCount() > 0);
    await Promise.all(loadOne.mock.calls.map(({ result }) => result));
    assert.equal(reader.store.unread, 1);
    const entry = await reader.client.conversation(1, `${method}-writer`, { preview: true });

    const answer = Promise.withResolvers();
    t.mock.method(reader.client, method, () => answer.promise, { times: 1 });
    reader.chat.marks.markReadTo(key, id);
    const loaded = load(reader, key);
    await until(() => !reader.chat.marks.isUnreported(key));
    const outdate = t.mock.method(reader.store, 'outdate');
    answer.resolve(method === 'conversation' ? entry : { conversations: [entry], more: false });
    await loaded;
    assert.deepEqual(outdate.mock.calls[0]?.arguments, ['conversation', key]);
    await until(() => reader.store.unread === 0);
  });
}

test('the count of a message that the chat does not show ends when the user opens the chat', async (t) => {
  const eve = await pageOf(t, 'eve');
  await node.api('user/getToken', { userId: 'cy', name: 'cy' });
  await eve.client.send({ ...text('Hidden', 'cy'), type: 'RC:RcNtf', counted: true, stored: true });

  const cy = await pageOf(t, 'cy');
  assert.deepEqual([cy.store.unread, cy.store.list().length], [1, 1]);
  await read(cy, '1:eve');
  await until(async () => (await node.api('user/unread/query', { userId: 'cy' })).total === 0);
});

test('a question that a bot has read is not read by everyone after the handover to an agent', async (t) => {
  const [visitor, bot] = [await pageOf(t, 'visitor'), await pageOf(t, 'bot')];
  await node.api('group/prepare', new URLSearchParams('groupId=ticket&title=Ticket&userId=visitor&userId=bot'));
  await read(visitor, '3:ticket');
  await visitor.chat.sending.send('RC:TxtMsg', { content: 'Where is my parcel?' });
  await until(() => bot.store.unread === 1);
  await read(bot, '3:ticket');
  const question = visitor.store.thread('3:ticket').items.find((item) => item.mine);
  await until(() =>
    visitor.chat.marks.loadNewestReaders('3:ticket').then(() => isReadByAll(question, visitor.store.people)),
  );

  await node.api('group/join', { groupId: 'ticket', userId: 'agent' });
  await until(() => !isReadByAll(question, visitor.store.people));
  await node.api('group/quit', { groupId: 'ticket', userId: 'bot' });
  await until(() => question.readers.users.length === 0);
});

test('a pair shows how far the other one has read, in an open page and after a reload', async (t) => {
  const [ida, jo] = [await pageOf(t, 'ida'), await pageOf(t, 'jo')];
  const key = '3:bike';
  const marksIn = ({ store }) =>
    store
      .thread(key)
      .items.filter((item) => item.mine)
      .map((item) => progress(store.conversations.get(key), item));
  await node.api('group/prepare', new URLSearchParams('groupId=bike&title=Bike&userId=ida&userId=jo'));
  await read(ida, key);
  await ida.chat.sending.send('RC:TxtMsg', { content: 'Is it sold?' });
  await until(() => jo.store.unread === 1);
  await jo.client.read(3, 'bike');
  await ida.chat.sending.send('RC:TxtMsg', { content: 'I could come today' });

  await until(() => ida.chat.marks.loadNewestReaders(key).then(() => marksIn(ida)[0] === 'read'));
  assert.deepEqual(marksIn(ida), ['read', 'sent']);

  const reloaded = await pageOf(t, 'ida', 'tablet');
  await read(reloaded, key);
  assert.deepEqual(marksIn(reloaded), ['read', 'sent']);
});

test('a page lists a ticket for a new agent with its name', async (t) => {
  const [kai, lu] = [await pageOf(t, 'kai'), await pageOf(t, 'lu')];
  const listed = ({ store }) => String(store.list().map((c) => store.people.peer(c).name));
  await node.api('group/prepare', new URLSearchParams('groupId=t7&title=Refund&userId=kai&userId=x&userId=y'));
  await kai.client.send(text('Where is my money?', 't7', { kind: 3 }));

  await node.api('group/join', { groupId: 't7', userId: 'lu' });
  await until(() => listed(lu) === 'Refund');
});

test('an old message of a chatroom that was recalled during an outage disappears', async (t) => {
  const [viewer, writer] = [await pageOf(t, 'viewer'), await pageOf(t, 'writer')];
  const key = await writer.rooms.join('show');
  await viewer.rooms.join('show');
  const insult = await writer.client.send(text('An insult', 'show', { kind: 4 }));
  // A chatroom drops what exceeds its rate.
  const ifDropped = ({ code }) => assert.equal(code, 'dropped');
  const isAccepted = (words) => writer.client.send(text(words, 'show', { kind: 4 })).catch(ifDropped);
  for (let i = 0; i < 55; i++) await until(() => isAccepted(`Chat ${i}`));
  await until(() => viewer.store.thread(key).items.length === 56);

  viewer.client.cut(true);
  await writer.client.recall(insult);
  viewer.client.cut(false);
  await until(() => viewer.store.thread(key).items[0].recalled);
  assert.deepEqual(viewer.store.thread(key).items[0].content, {});
  assert.equal(viewer.store.thread(key).items.length, 56);
});
