/** The usage of an app, at two nodes. Each test continues with the figures of the previous one. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { job, settled } from '../support/admin.js';
import { Nodes } from '../support/configured-nodes.js';
import { Device } from '../support/frame-client.js';
import { SECRET, callPlain } from '../support/server-api.js';
import { RawCall, TURN } from './support/calls.js';
import { apiUpload } from './support/files.js';
import { file, line, migrate } from './support/migrate.js';
import { NOTHING, recentUsage } from './support/usage.js';
import { newId, say, to } from './support/wire.js';

const nodes = new Nodes();
const expected = { ...NOTHING };
const devices = [];
let east, west, ann, bo;

before(async () => {
  nodes.app = { calls: { enabled: true } };
  [east, west] = await nodes.start(2, {}, TURN);
});
after(() => nodes.remove());

async function connect(node, id, name) {
  const one = await Device.connect(node, id, { device: name, hello: { amendments: true } });
  devices.push(one);
  return Object.assign(one, { id, name });
}

async function assertUsage(changes, ...at) {
  Object.assign(expected, changes);
  for (const node of at) assert.deepEqual(await recentUsage(node), expected, node.name);
}

const vector = async (node) => (await (await fetch(`${node.admin}/progress`)).json()).vector;

test('a user at two nodes counts once, and so does one who only reads', async () => {
  await assertUsage({}, east, west);

  [ann, bo] = await Promise.all([
    connect(east, 'ann', 'web'),
    connect(west, 'bo', 'phone'),
    connect(west, 'ann', 'phone'),
  ]);
  await assertUsage({ activeUsers: 2, newUsers: 2 }, east, west);
});

test('a banned user who tries to connect is new, but not active', async () => {
  const token = await east.token('cy');
  await east.api('user/block', { userId: 'cy', minute: '10' });
  await assert.rejects(Device.connect(east, 'cy', { token }), /banned/);
  await assertUsage({ newUsers: 3 }, east, west);
});

test('messages count, but repeats, edits, notices and imports do not', async () => {
  const first = say(to('bo'), 'Hello', { id: newId() });
  const { id } = await ann.ok(first);
  await ann.ok({ ...first, again: true });
  await ann.ok({ t: 'edit', ...to('bo'), id, content: { content: 'Hello!' } });
  await bo.ok(say(to('ann'), 'Hi'));
  await west.publish('shop', 'ann', 'Your order has shipped');
  const notice = { fromUserId: 'shop', toUserId: 'ann', objectName: 'RC:InfoNtf', content: '{"message":"Note"}' };
  assert.equal((await east.api('message/private/publish', notice)).code, 200);

  await migrate(east, 'messages', file(east, [line('Imported', Date.now() - 60_000)]));
  await assertUsage({ messages: 3 }, east, west);
});

test('an upload counts with its size, also after its deletion', async () => {
  const { url } = await apiUpload(west, { name: 'notes.txt' }, 'x'.repeat(1234));
  assert.equal((await west.api('file/delete', { url })).code, 200);
  await assertUsage({ fileBytes: 1234 }, east, west);
});

test('a call that both users end counts once, and one without an answer does not', async () => {
  const site = { settled: () => settled(east, west) };
  const answered = await RawCall.connect(site, ann, bo);
  await Promise.all([ann, bo].map((user) => user.ok(answered.frame(user, 'end'))));
  const missed = await RawCall.dial(site, ann, to('bo'));
  await missed.take(ann, 'end', { reason: 'cancelled' });
  await assertUsage({ callMinutes: 1 }, east, west);
});

test('another app has its own figures', async () => {
  assert.deepEqual(await recentUsage(east, { app: { key: 'other', secret: SECRET } }), NOTHING);
});

test('a month has all its days, and a wrong period is refused with the name of its field', async () => {
  const { days } = await callPlain(east, 'usage/get', { month: '2024-02' });
  assert.deepEqual([days.length, days[0].day, days[28]], [29, '2024-02-01', { day: '2024-02-29', ...NOTHING }]);

  for (const [period, message] of [
    [{}, /month/],
    [{ month: '2027-13' }, /month.*2027-01/],
    [{ month: '2027-01', to: '2027-01-31' }, /month.*from/],
    [{ from: '2027-01-01' }, /\bto\b/],
    [{ from: '2027-02-30', to: '2027-03-01' }, /from.*2027-01-31/],
    [{ from: '2027-01-02', to: '2027-01-01' }, /to.*before/],
    [{ from: '2027-01-01', to: '2028-01-02' }, /367 days.*366/],
  ]) {
    await assert.rejects(callPlain(east, 'usage/get', period), { status: 400, error: 'invalid', message });
  }
});

test('a node writes its figures only if they have changed', async () => {
  await settled(east, west);
  await job(east, 'usage').run();
  await connect(east, 'ann', 'tablet');
  await settled(east, west);
  const saved = await vector(east);
  await job(east, 'usage').run();
  assert.equal(await vector(east), saved);
  await assertUsage({}, east, west);
});

test('the figures survive the stop of one node, and the crash of the other after a save', async () => {
  for (const one of devices) one.close();
  await west.stop('SIGTERM');
  await assertUsage({}, east);

  await east.stop();
  await Promise.all([east.start(), west.start()]);
  await settled(east, west);
  await assertUsage({}, east, west);

  await connect(east, 'ann', 'web');
  await east.publish('shop', 'ann', 'After the restart');
  await assertUsage({ messages: 4 }, east, west);
});
