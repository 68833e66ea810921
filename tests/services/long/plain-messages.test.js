/** The keys of `messages/send` over crashes and days. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { job, positionsSaved, withToken } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { KEY, SECRET, callPlain } from '../../support/server-api.js';
import { proofHeaders } from '../../support/signing.js';
import { WITH_CLOCK, asMachine, ownClock } from '../support/clock.js';

const CHAT = { from: 'tom', to: 'ann' };
const DAY = 86_400;

function start(t, count, settings, prepare) {
  const nodes = new Nodes();
  t.after(() => nodes.remove());
  return nodes.start(count, {}, settings, prepare);
}

const send = (node, key) => callPlain(node, 'messages/send', { ...CHAT, text: key, key });

async function texts(node) {
  const { messages, next } = await callPlain(node, 'messages/list', { ...CHAT, limit: 100 });
  assert.equal(next, null);
  return messages.map(({ text }) => text).sort();
}

test('calls that a crash interrupts send each message once when they are repeated', async (t) => {
  const [node] = await start(t, 1);
  const all = [];

  for (let round = 0; round < 4; round += 1) {
    const keys = Array.from({ length: 24 }, (_, index) => `${round}-${index}`);
    const calls = keys.map((key) => send(node, key).catch(() => undefined));
    await Promise.race(calls);
    await node.stop();
    const answered = await Promise.all(calls);
    await node.start();

    for (const [index, key] of keys.entries()) {
      const repeated = await send(node, key);
      assert.deepEqual(repeated, answered[index] ?? repeated);
    }
    all.push(...keys);
  }

  assert.deepEqual(await texts(node), all.sort());
});

test('a key holds for seven days, and its record is removed after eight', WITH_CLOCK, async (t) => {
  let setAhead;
  const [node] = await start(t, 1, {}, ([one]) => (setAhead = ownClock(asMachine(one))));
  async function position() {
    await positionsSaved(node);
    return (await (await withToken(node, 'GET', '/progress')).json()).vector;
  }
  /** Restarts the node, and runs the expiry. Returns whether that has written something. */
  async function expireAfter(days) {
    await node.stop('SIGTERM');
    setAhead(Math.round(days * DAY));
    await node.start();
    const before = await position();
    assert.equal((await job(node, 'key_expiry').run()).error, null);
    return before !== (await position());
  }
  async function sendAfter(days) {
    const request = { route: '/api/messages/send', body: JSON.stringify({ ...CHAT, text: 'x', key: 'k' }) };
    const headers = proofHeaders({ key: KEY, secret: SECRET }, { ...request, time: Date.now() + days * DAY * 1000 });
    const response = await fetch(node.url + request.route, { method: 'POST', headers, body: request.body });
    assert.equal(response.status, 200);
    return (await response.json()).id;
  }
  const first = await sendAfter(0);

  assert.equal(await expireAfter(6.75), false);
  assert.equal(await sendAfter(6.75), first);

  assert.equal(await expireAfter(8), true);
  assert.notEqual(await sendAfter(8), first);
});

test('a repeated rooms/put writes only the settings that it names', async (t) => {
  const [node] = await start(t, 1);
  async function put(fields) {
    await callPlain(node, 'rooms/put', { id: 'live', ...fields });
    await positionsSaved(node);
    return (await (await withToken(node, 'GET', '/progress')).json()).vector;
  }

  const first = await put({ slowMode: 10, readOnly: true });
  assert.deepEqual(await put({}), first);
  assert.notDeepEqual(await put({ readOnly: false }), first);
});
