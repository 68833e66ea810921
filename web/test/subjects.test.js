/** Groups about a thing: their names, the other person, typing, and the first message. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { Store } from '../model/store.js';
import { Connection } from '../service/connection.js';
import { annsStore, error, FakeClient, groupMessage, settle } from './support/client.js';
import { newBrowser, queueOf } from './support/queue.js';
import { logIn, pass, servicesOf } from './support/services.js';

const CLUB = { kind: 3, target: 'club' };
const KEY = '3:club';
const BIKE = { title: 'Road bike', text: '300 €' };

/** Ann has the group open. `node.group` is what her node says about it; null: she is no member. */
async function opened(t, group, proposal = null) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1_000_000 });
  const page = servicesOf(new FakeClient(), annsStore());
  const { client, store, chat, names } = page;
  const node = { group };
  const forMembers = (answer) => (node.group ? answer : error('not_member'));
  client.answers.groups = () => (node.group ? [{ ...CLUB, ...node.group }] : []);
  client.answers.members = () => forMembers({ users: ['ann', 'bo'], more: false, total: 2, ...node.group });
  client.answers.history = () => forMembers({ messages: [], more: false });
  store.people.propose(proposal && { key: KEY, ...proposal });
  await logIn(chat, 'token');
  await names.loadGroups();
  const c = store.conversation(CLUB.kind, CLUB.target);
  chat.open(KEY);
  await pass(t, 200);

  async function change(changed) {
    node.group = changed;
    client.emit('group_changed', CLUB);
    await pass(t, 1000);
  }
  const sent = () => client.requests('send').map(([{ content }]) => content.content ?? content.fileUrl);
  return { ...page, people: store.people, c, node, change, sent };
}

const typing = (from) => groupMessage(9, { from, type: 'RC:TypSts', status: true, content: {} });

test('a group of two with a subject shows the other person, and the subject besides', async (t) => {
  const { client, people, change } = await opened(t, { name: 'Road bike', subject: BIKE, peer: 'bo' });
  assert.deepEqual(people.peer(CLUB), { id: 'bo', name: 'BO', portrait: '', about: 'Road bike' });
  assert.deepEqual([client.requests('watch').at(-1), people.isOnline(people.partner(CLUB))], [[['bo']], true]);

  await change({ name: 'Road bike', subject: BIKE, remark: 'Buyer one' });
  const { name, about } = people.peer(CLUB);
  assert.deepEqual([name, about, people.partner(CLUB)], ['Buyer one', 'Road bike', '']);

  await change(null);
  assert.deepEqual([people.peer(CLUB).name, people.subject(KEY)], ['Road bike', undefined]);
});

test('the remark names a group without an owner, also in an app without contacts', async (t) => {
  const { people, change } = await opened(t, { name: 'Bike', remark: 'Buyer one' });
  people.forgetHosted();
  assert.equal(people.peer(CLUB).name, 'Buyer one');
  await change({ name: 'Bike' });
  assert.equal(people.peer(CLUB).name, 'Bike');
});

test('a snapshot has the person and the title', async (t) => {
  const { store } = await opened(t, { name: 'Road bike', subject: BIKE, peer: 'cy' });
  store.addMessage(groupMessage(1, { mine: true, from: 'ann' }), true);
  const restored = new Store();
  restoreSnapshot(restored, JSON.parse(JSON.stringify(takeSnapshot(store))));
  assert.deepEqual(restored.people.peer(CLUB), { id: 'cy', name: 'CY', portrait: '', about: 'Road bike' });
});

test('typing is sent and shown in groups of up to 20 members', async (t) => {
  const { client, store, chat, change } = await opened(t, { name: 'Club', total: 20 });
  chat.typing.send();
  for (const user of ['bo', 'cy']) client.emit('message', typing(user));
  assert.deepEqual([client.requests('send').length, store.typists(KEY)], [1, ['bo', 'cy']]);
  client.emit('message', groupMessage(1));
  assert.deepEqual([store.typing.get(KEY), store.typists(KEY)], ['text', ['cy']]);
  await pass(t, 7000);
  assert.equal(store.typing.size, 0);

  await change({ name: 'Club', total: 21 });
  chat.typing.send();
  client.emit('message', typing('bo'));
  assert.deepEqual([client.requests('send').length, store.typists(KEY)], [1, []]);
});

test('no typing is sent to a blocked person, or shown of one', async (t) => {
  const { client, store, chat, people } = await opened(t, { name: 'Road bike', subject: BIKE, peer: 'bo' });
  people.setBlocked('bo', true);
  chat.typing.send();
  client.emit('message', typing('bo'));
  assert.deepEqual([client.requests('send'), store.typists(KEY)], [[], []]);
});

test('looking at a proposed group shows its subject, and stores nothing', async (t) => {
  const prepare = t.mock.fn();
  const { chat, people, c, sent } = await opened(t, null, { subject: BIKE, prepare });
  chat.typing.send();
  await pass(t, 5000);
  assert.deepEqual([people.peer(c).name, people.subject(KEY), people.isFormer(c)], ['Road bike', BIKE, false]);
  assert.deepEqual([prepare.mock.callCount(), sent()], [0, []]);
});

test('the first messages wait for one call of prepare and for the membership, and keep their order', async (t) => {
  const prepare = t.mock.fn(async () => {});
  const { chat, people, node, sent } = await opened(t, null, { subject: BIKE, prepare });
  for (const content of ['one', 'two']) chat.sending.send('RC:TxtMsg', { content });
  await pass(t, 1000);
  assert.deepEqual(sent(), []);

  node.group = { name: 'Sold', subject: { title: 'Sold' }, peer: 'bo' };
  await pass(t, 1000);
  chat.sending.send('RC:TxtMsg', { content: 'three' });
  assert.deepEqual([prepare.mock.callCount(), sent()], [1, ['one', 'two', 'three']]);
  assert.deepEqual(people.subject(KEY), { title: 'Sold' });
});

test('a first message that is written offline waits for the connection before it calls prepare', async (t) => {
  const prepare = t.mock.fn(async () => (node.group = { name: 'Bike' }));
  const { client, chat, node, sent } = await opened(t, null, { prepare });
  const become = (state) => client.emit('state', { state: (client.state = state) });
  become('waiting');
  chat.sending.send('RC:TxtMsg', { content: 'Of an ended session' });
  become('closed');
  await settle();

  become('waiting');
  chat.sending.send('RC:TxtMsg', { content: 'Hello' });
  become('connecting');
  await pass(t, 1000);
  assert.equal(prepare.mock.callCount(), 0);

  become('connected');
  await pass(t, 1000);
  assert.deepEqual(sent(), ['Hello']);
});

test('the first message outlasts a tab that is closed during prepare', async (t) => {
  const browser = newBrowser();
  const queueIn = ({ client, store, chat }) =>
    queueOf({ client, store, sending: chat.sending, connection: new Connection(client), browser });
  const first = await opened(t, null, { prepare: () => new Promise(() => {}) });
  const closed = queueIn(first);
  first.chat.sending.send('RC:TxtMsg', { content: 'Hello' });
  assert.equal(closed.uploads.busy, true);
  closed.stop();
  await pass(t, 100);

  t.mock.timers.reset();
  const next = await opened(t, null, { prepare: async () => (next.node.group = { name: 'Bike' }) });
  await queueIn(next).start();
  await pass(t, 2000);
  assert.deepEqual([first.sent(), next.sent(), browser.storage.keys()], [[], ['Hello'], []]);
});

test('the first file is uploaded after prepare', async (t) => {
  const { client, store, chat, node, sent } = await opened(t, null, { prepare: async () => {} });
  client.upload = t.mock.fn(async () => ({ url: 'https://files.example/1' }));
  const file = { blob: new Blob(['a']), name: 'a.txt', type: 'RC:FileMsg', content: {}, field: 'fileUrl' };
  queueOf({ client, store, sending: chat.sending, connection: new Connection(client) }).uploads.send(KEY, file);
  await pass(t, 1000);
  assert.equal(client.upload.mock.callCount(), 0);

  node.group = { name: 'Bike' };
  await pass(t, 1000);
  assert.deepEqual(sent(), ['https://files.example/1']);
});

test('a message fails if prepare fails or the membership does not arrive, and can be sent again', async (t) => {
  let prepared = () => Promise.reject(error('prepare_failed'));
  const onNotAdmitted = t.mock.fn();
  const { store, chat, node, sent } = await opened(t, null, { prepare: () => prepared(), onNotAdmitted });
  chat.sending.send('RC:TxtMsg', { content: 'Hello' });
  await settle();
  const [item] = store.thread(KEY).items;
  assert.deepEqual([item.state, item.error], ['failed', 'prepare_failed']);

  prepared = () => {};
  chat.sending.retry(item);
  await pass(t, 11_000);
  assert.deepEqual([item.state, item.error, sent()], ['failed', 'not_member', []]);
  assert.equal(onNotAdmitted.mock.callCount(), 1);

  prepared = () => (node.group = { name: 'Bike' });
  chat.sending.retry(item);
  await settle();
  assert.deepEqual([item.state, sent()], ['sent', ['Hello']]);
});

test('a member does not call prepare, and a former member cannot write', async (t) => {
  const prepare = t.mock.fn();
  const { client, chat, people, c, change, sent } = await opened(t, { name: 'Bike' }, { prepare });
  chat.sending.send('RC:TxtMsg', { content: 'Hello' });
  await settle();
  client.answers.history = { messages: [c.last], more: false };
  await change(null);
  assert.deepEqual([prepare.mock.callCount(), sent(), people.isFormer(c)], [0, ['Hello'], true]);
});
