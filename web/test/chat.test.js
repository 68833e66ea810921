import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messaging } from '../service/messaging.js';
import { annsStore, error, FakeClient, groupMessage, message, settle } from './support/client.js';
import { logIn, servicesOf } from './support/services.js';

const BO = '1:bo';

/** A connected chat with two unread messages from Bo. Time stands still until the test moves it. */
async function started(t, attention = () => 'reading') {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1_000_000 });
  const client = new FakeClient();
  const store = annsStore();
  const { chat } = servicesOf(client, store, { attention });
  client.conversationsOnServer = [{ kind: 1, target: 'bo', unread: 2, last: message(3) }];
  await logIn(chat, 'token');
  return { client, store, chat };
}

test('the start loads conversations and blocked users', async (t) => {
  const client = new FakeClient();
  client.answers.blocks = ['cy'];
  client.answers.conversations = () => {
    const n = client.requests('conversations').length;
    return { conversations: [{ kind: 1, target: `u${n}`, unread: 1, last: message(10 - n) }], more: n < 3, next: message(10 - n).id };
  };
  const store = annsStore();
  await logIn(messaging(client, store, () => 'away'), 'token');
  assert.deepEqual(client.requests('conversations').map(([options]) => options.before), [undefined, 'm009', 'm008']);
  assert.equal(store.unread, 3);
  assert.ok(store.people.blocked.has('cy'));
});

test('an opened conversation loads one page. After an error, the user can try again', async (t) => {
  const { client, store, chat } = await started(t);
  chat.open(BO);
  await settle();
  assert.equal(store.thread(BO).loading, 'failed');
  client.pages.push({ messages: [message(2), message(3)], more: true });
  await chat.history.loadOlder();
  assert.equal(store.thread(BO).items.length, 2);
  assert.equal(store.thread(BO).divider, 'm002');
  client.pages.push({ messages: [message(1)], more: false });
  await chat.history.loadOlder();
  assert.equal(client.requests('history').at(-1)[2].before, 'm002');
  await chat.history.loadOlder();
  assert.equal(client.requests('history').length, 3, 'there are no older messages');
});

test('a message is read if the user sees it in the focused window', async (t) => {
  let attention = 'reading';
  const { client, store, chat } = await started(t, () => attention);
  client.pages.push({ messages: [message(2), message(3)], more: false });
  chat.open(BO);
  await settle();
  chat.marks.markRead();
  client.emit('message', message(4));
  assert.equal(store.unread, 1, 'it is not drawn yet');
  chat.marks.markRead();
  await settle();
  assert.deepEqual(client.requests('read').at(-1), [1, 'bo', 'm004']);
  assert.equal(store.unread, 0);
  attention = 'visible';
  client.emit('message', message(5));
  assert.equal(store.unread, 1);
  assert.equal(store.thread(BO).divider, '', 'the user sees the message');
  attention = 'away';
  client.emit('message', message(6));
  assert.equal(store.thread(BO).divider, 'm005');
});

test('read messages stay read if the server cannot be told at once', async (t) => {
  const { client, store, chat } = await started(t);
  client.pages.push({ messages: [message(2), message(3)], more: false });
  chat.open(BO);
  await settle();
  client.answers.read = error('network');
  chat.marks.markRead();
  await settle();
  store.setOpen('');
  chat.open(BO);
  assert.equal(store.thread(BO).divider, '');
  client.emit('read', { kind: 1, target: 'bo', id: 'm001' });
  t.mock.timers.tick(100);
  await settle();
  assert.equal(store.unread, 0, 'the count of the server is older');
  client.answers.read = undefined;
  client.emit('state', { state: 'connected' });
  await settle();
  assert.deepEqual(client.requests('read'), [[1, 'bo', 'm003'], [1, 'bo', 'm003']]);
  client.emit('state', { state: 'connected' });
  assert.equal(client.requests('read').length, 2);
});

test('a refused message is marked and can be sent again', async (t) => {
  const { client, store, chat } = await started(t);
  client.pages.push({ messages: [], more: false });
  chat.open(BO);
  await settle();
  const { send } = client.answers;
  client.answers.send = error('blocked');
  chat.sending.send('RC:TxtMsg', { content: 'hi' });
  await settle();
  const [item] = store.thread(BO).items;
  assert.deepEqual([item.state, item.error], ['failed', 'blocked']);
  client.answers.send = send;
  chat.sending.retry(item);
  await settle();
  assert.deepEqual(store.thread(BO).items.map((i) => [i.id, i.state]), [['m901', 'sent']]);
  await chat.sending.recall(store.thread(BO).items[0]);
  assert.equal(client.requests('recall')[0][0].cid, 'c902', 'the server needs the id from the SDK');
});

test('a message that a busy chatroom has discarded is marked as not sent', async (t) => {
  const { client, store, chat } = await started(t);
  const { key } = store.conversation(4, 'live');
  client.pages.push({ messages: [], more: false });
  chat.open(key);
  await settle();
  client.answers.send = error('dropped');
  chat.sending.send('RC:TxtMsg', { content: 'hi' });
  await settle();
  assert.equal(store.thread(key).items[0].error, 'dropped');
});

test('mentions are sent as such', async (t) => {
  const { client, store, chat } = await started(t);
  client.pages.push({ messages: [], more: false });
  chat.open(store.conversation(3, 'club').key);
  chat.sending.send('RC:TxtMsg', { content: '@Bo', mentionedInfo: { type: 2, userIdList: ['bo'] } });
  chat.sending.send('RC:TxtMsg', { content: 'hi' });
  assert.deepEqual(client.requests('send').map(([m]) => m.mentioned), [true, undefined]);
});

test('typing indicators are limited, and end with the message', async (t) => {
  const { client, store, chat } = await started(t);
  client.pages.push({ messages: [], more: false });
  chat.open(BO);
  chat.typing.send();
  t.mock.timers.tick(3999);
  chat.typing.send();
  assert.equal(client.requests('send').length, 1);
  t.mock.timers.tick(1);
  chat.typing.send();
  assert.equal(client.requests('send').length, 2);
  const typing = (typingContentType) => client.emit('message', message(9, { type: 'RC:TypSts', status: true, content: { typingContentType } }));
  typing('RC:VcMsg');
  assert.equal(store.typing.get(BO), 'voice');
  client.emit('message', message(5));
  assert.equal(store.typing.size, 0);
  typing('RC:TxtMsg');
  t.mock.timers.tick(7000);
  assert.equal(store.typing.size, 0);
  typing('RC:TxtMsg');
  client.emit('state', { state: 'waiting' });
  assert.equal(store.typing.size, 0);
});

test('the server counts again after a read mark of another device and after late messages', async (t) => {
  const { client, store } = await started(t);
  client.conversationsOnServer = [{ kind: 1, target: 'bo', unread: 1, last: message(3) }];
  client.emit('read', { kind: 1, target: 'bo', id: 'm002' });
  client.emit('message', message(2));
  t.mock.timers.tick(100);
  await settle();
  assert.equal(client.requests('conversation').length, 1, 'one request for both');
  assert.equal(store.unread, 1);
  client.conversationsOnServer = [];
  client.emit('read', { kind: 1, target: 'bo', id: 'm003', removed: true });
  t.mock.timers.tick(100);
  await settle();
  assert.equal(store.unread, 0);
});

test('after a gap, the open conversation is loaded again', async (t) => {
  const { client, store, chat } = await started(t);
  client.pages.push({ messages: [message(2), message(3)], more: false });
  chat.open(BO);
  await settle();
  client.pages.push({ messages: [message(8), message(9)], more: true });
  client.emit('gap', { kind: 1, target: 'bo', missed: 5, since: 'm004' });
  await settle();
  assert.deepEqual(store.thread(BO).items.map((i) => i.id), ['m008', 'm009']);
  assert.equal(store.thread(BO).more, true);
});

for (const [event, detail] of [['gap', { kind: 1, target: 'bo', missed: 5, since: 'm004' }], ['reset', {}]]) {
  test(`after a ${event}, the thread reaches back to the first message that the server counts as unread`, async (t) => {
    const { client, store, chat } = await started(t);
    client.pages.push({ messages: [message(2), message(3)], more: false });
    chat.open(BO);
    await settle();
    chat.marks.markRead();
    await settle();

    // The count arrives after the first page.
    let count;
    const counted = new Promise((resolve) => (count = resolve));
    const entry = { kind: 1, target: 'bo', unread: 4, first_unread: 'm006', last: message(9) };
    client.answers.conversation = () => counted.then(() => entry);
    client.answers.conversations = () => counted.then(() => ({ conversations: [entry], more: false }));
    client.pages.push({ messages: [message(8), message(9)], more: true }, { messages: [message(6), message(7)], more: true });
    client.emit(event, detail);
    await settle();
    count();
    await settle();

    assert.equal(store.thread(BO).divider, 'm006');
  });
}

test('the divider moves past the messages that another device has read', async (t) => {
  const { client, store, chat } = await started(t);
  client.pages.push({ messages: [message(2), message(3)], more: false });
  chat.open(BO);
  await settle();
  assert.equal(store.thread(BO).divider, 'm002');

  store.mergeConversation({ kind: 1, target: 'bo', unread: 1, first_unread: 'm003', last: message(3) });
  assert.equal(store.thread(BO).divider, 'm003');
  store.mergeConversation({ kind: 1, target: 'bo', unread: 0, last: message(3) });
  assert.equal(store.thread(BO).divider, '');
});

test('after a gap, an older part of the history stays open', async (t) => {
  const { client, store, chat } = await started(t);
  const old = message(1, { id: '0'.repeat(25) + '1' });
  const around = () => [{ messages: [], more: false }, { messages: [old], more: true }];
  client.pages.push({ messages: [message(2), message(3)], more: true }, ...around());
  chat.open(BO);
  await settle();
  await chat.history.reach(old.id);
  store.heldId = () => old.id;

  client.pages.push(...around());
  client.emit('gap', { kind: 1, target: 'bo', missed: 5, since: 'm004' });
  await settle();
  assert.deepEqual([store.thread(BO).items.map((i) => i.id), store.thread(BO).detached], [[old.id], old.id]);
});

test('new messages are announced once, and not those of the start', async (t) => {
  const { client, chat } = await started(t);
  const heard = [];
  chat.receiving.addEventListener('arrived', (e) => heard.push(e.detail.message.id));
  client.emit('message', message(3));
  client.emit('message', message(4));
  client.emit('message', message(4));
  assert.deepEqual(heard, ['m004']);
});

test('settings are changed here and on other devices', async (t) => {
  const { client, store, chat } = await started(t);
  await chat.settings.setSettings(BO, { pinned: true });
  assert.deepEqual(client.requests('setConversation'), [[1, 'bo', { pinned: true }]]);
  client.emit('setting', { kind: 1, target: 'bo', dnd: true });
  const { pinned, dnd } = store.conversations.get(BO);
  assert.deepEqual([pinned, dnd], [true, true]);
});

test('messages of a chatroom that the user has left are ignored', async (t) => {
  const { client, store } = await started(t);
  client.emit('message', groupMessage(1, { kind: 4, target: 'live' }));
  assert.ok(!store.conversations.has('4:live'));
});

test('a second attempt has the options of the first', async (t) => {
  const { client, store, chat } = await started(t);
  const first = { kind: 3, target: 'club', type: 'RC:TxtMsg', content: { content: 'hi' }, to: ['bo'], counted: false, push: { disabled: true } };
  chat.sending.follow({ ...first, result: Promise.reject(error('muted')) });
  await settle();
  chat.sending.retry(store.thread('3:club').items[0]);
  await settle();
  assert.deepEqual(client.requests('send'), [[first]]);
});
