/** Clients choose the ids of their messages. Every reader and every check means the same item. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { start, succeeds } from './support/features.js';
import { eventually } from './support/users.js';
import { device, messages, newId, received, refused, say, texts, to } from './support/wire.js';

/** The hourly logs of the last minute. */
async function hourlyLog(backend) {
  const hour = (ago) => new Date(Date.now() + 8 * 3_600_000 - ago).toISOString().replace(/\D/g, '').slice(0, 10);
  const unzip = 'import io,sys,zipfile; z=zipfile.ZipFile(io.BytesIO(sys.stdin.buffer.read())); sys.stdout.buffer.write(z.read(z.namelist()[0]))';
  let log = '';
  for (const date of new Set([hour(60_000), hour(0)])) {
    const { url } = await backend.call('message/history', { date });
    if (url) log += execFileSync('python3', ['-c', unzip], { input: Buffer.from(await (await fetch(url)).arrayBuffer()) });
  }
  return log;
}

describe('a repeated id', { concurrency: true }, () => {
  test('does not get a text past before_send', async (t) => {
    const { node, receiver } = await start(t, { hooks: ['before_send'] });
    receiver.answer = ({ text }) => ({ pass: Number(text !== 'casino') });
    const [ann, bo] = [await device(t, node, 'ann'), await device(t, node, 'bo')];
    const first = say(to('bo'), 'hi', { content: { interrupted: true, content: 'hi' } });
    await ann.ok(first);
    assert.equal((await ann.ask(say(to('bo'), 'casino', { id: first.id, again: true }))).dup, true);
    await refused(ann, say(to('cy'), 'casino', { id: first.id, again: true }), 'not_allowed');
    assert.deepEqual((await messages(bo, to('ann'))).map(({ content }) => content), [first.content]);
    assert.doesNotMatch(await received(bo), /casino/);
    assert.equal(new Set(receiver.requests.map(({ headers }) => headers['webhook-id'])).size, 3);
  });

  test('is a duplicate in the same conversation, on any node and without again', async (t) => {
    const { nodes: [east, west] } = await start(t, { count: 2 });
    const [here, there, bo] = [await device(t, east, 'ann'), await device(t, west, 'ann'), await device(t, east, 'bo')];
    const id = newId();
    await there.ok(say(to('bo'), 'first', { id }));
    await eventually(async () => (await texts(bo, to('ann'))).length === 1);
    for (let later = 0; later < 20; later++) await here.ok(say(to('cy'), 'other', { id: newId(Date.now() + 1_000) }));
    for (const ann of [here, there]) assert.equal((await ann.ok(say(to('bo'), 'second', { id }))).dup, true);
    assert.deepEqual(await texts(bo, to('ann')), ['first']);
    assert.doesNotMatch(await received(bo), /second/);
  });

  test('is another message in another conversation, for logs, webhooks, catch-up and why', async (t) => {
    const { node, node: { backend }, receiver } = await start(t, { hooks: ['messages'] });
    await backend.call('group/create', { userId: ['ann', 'bo'], groupId: 'club', groupName: 'Club' });
    const [ann, cid] = [await device(t, node, 'ann'), newId()];
    const { id } = await ann.ok(say(to('ann'), 'a-note', { id: cid }));
    await ann.ok(say(to('bo'), 'a-threat', { id: cid }));
    await ann.ok(say(to('club', 3), 'an-insult', { id: cid }));
    await eventually(() => receiver.accepted.length === 3);
    assert.equal(new Set(receiver.accepted.map(({ headers }) => headers['webhook-id'])).size, 3);
    assert.deepEqual((await hourlyLog(backend)).match(/an?-[a-z]+(?=")/g), ['a-note', 'a-threat', 'an-insult']);
    assert.deepEqual((await received(await device(t, node, 'bo'))).match(/an?-[a-z]+(?=")/g), ['a-threat', 'an-insult']);
    assert.match(await succeeds(node, 'why', id), /3 conversations.*to the user ann.*to the user bo.*to the group club/s);
  });

  test('gives the complete text of an interrupted stream an event and a line of its own', async (t) => {
    const { node, node: { backend }, receiver } = await start(t, { hooks: ['messages'] });
    const [stream, writer] = [say(to('bo'), ''), await device(t, node, 'ann')];
    await writer.ok({ ...stream, t: 'piece', seq: 1, text: 'a-fragment' });
    writer.close();
    await node.stop('SIGTERM');
    await node.start();
    await (await device(t, node, 'ann')).ok({ ...stream, content: { content: 'the-whole' }, again: true });
    await eventually(() => receiver.texts().includes('the-whole'));
    const byId = new Map(receiver.accepted.toReversed().map(({ headers, text }) => [headers['webhook-id'], text]));
    assert.deepEqual([...byId.values()].sort(), ['a-fragment', 'the-whole']);
    assert.match(await hourlyLog(backend), /the-whole/);
  });
});
