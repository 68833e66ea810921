/** When the chat gets an answer that the element has requested in advance. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prefetch } from '../element/prefetch.js';

const BO = { kind: 1, target: 'bo' };
const CY = { kind: 1, target: 'cy' };
const ENTRY = { ...BO, last: { id: 'M4' }, peer_read: 'M1' };
/** The chat's requests. Their fields have another order than those of `Prefetch`. */
const FRAMES = {
  blocks: { t: 'blocks' },
  conversations: { preview: true, limit: 200, t: 'conversations' },
  conversation: { ...BO, preview: true, t: 'conversation' },
  history: { ...BO, limit: 30, t: 'history' },
};
const ANSWERS = {
  blocks: { users: [] },
  conversations: { conversations: [ENTRY] },
  conversation: { conversation: ENTRY },
  history: { messages: [{ id: 'M1' }, { id: 'M3' }, { id: 'M4' }] },
};
const ALL = Object.keys(FRAMES);

/** A session that has begun after a failed attempt, with all requests in its `hello`. */
function begin() {
  let answer;
  const answered = new Promise((resolve) => (answer = resolve));
  const request = async (frame) => (frame.inHello ? answered.then(() => ANSWERS[frame.t]) : 'asked again');
  const link = Object.assign(new EventTarget(), { request });
  const emit = (type, detail = {}) => link.dispatchEvent(new CustomEvent(type, { detail }));
  const prefetch = new Prefetch(link);
  prefetch.request('');
  prefetch.request('1:bo');
  for (const state of ['waiting', 'connecting', 'connected']) emit('state', { state });

  /** The chat asks, and the answers arrive. Returns the requests that have got their prefetched answers. */
  async function used() {
    const taken = ALL.map((name) => prefetch.take(FRAMES[name]));
    answer();
    const results = await Promise.all(taken);
    return ALL.filter((name, i) => results[i] === ANSWERS[name]);
  }
  return { prefetch, emit, answer, used };
}

const message = (id, conversation = BO) => ['message', { ...conversation, id }];
const receipt = (what, id) => ['receipt', { ...BO, what, id }];
const CHANGES = ['sent', 'read', 'recall', 'amended', 'gap', 'setting', 'group_changed'];

for (const [name, events, expected] of [
  ['a catch-up that the answers show', [receipt('read', 'M1'), message('M3'), message('M4'), ['live']], ALL],
  ['typing and a delivery', [['message', { ...BO, status: true }], receipt('delivered', 'M4')], ALL],
  ['a newer message in the catch-up', [message('M4'), message('M5'), ['live']], ['blocks']],
  ['a newer message after the catch-up', [['live'], message('M5')], ['blocks']],
  ['a late message', [message('M4'), message('M2')], ['blocks']],
  ['a newer receipt', [receipt('read', 'M3')], ['blocks']],
  ['a message that only the history has', [message('M3')], ['blocks']],
  ['a message in another conversation', [message('M5', CY)], ['blocks', 'conversation', 'history']],
  ...CHANGES.map((type) => [`the event ${type}`, [[type, { ...BO, id: 'M4' }]], ['blocks']]),
  ['a lost connection', [['state', { state: 'waiting' }]], []],
  ['a second catch-up', [['live'], ['live']], []],
  ['too many events', Array(101).fill(message('M4')), []],
]) {
  test(`after ${name}, the chat gets the answers to [${expected}], whichever has arrived first`, async () => {
    for (const areAnswersFirst of [true, false]) {
      const { emit, answer, used } = begin();
      if (areAnswersFirst) await new Promise((resolve) => setImmediate(resolve, answer()));
      for (const [type, detail] of events) emit(type, detail);
      assert.deepEqual(await used(), expected);
    }
  });
}

test('an outdated answer is replaced with a new one', async () => {
  const { prefetch, emit, answer } = begin();
  emit(...message('M5'));
  answer();
  assert.equal(await prefetch.take(FRAMES.history), 'asked again');
});

test('an event after the chat has asked is left to the chat, and an answer serves once', async () => {
  const { emit, used } = begin();
  const first = used();
  emit(...message('M5'));
  assert.deepEqual(await first, ALL);
  assert.deepEqual(await used(), []);
});

test('the answers end a minute after the session has begun', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const [early, late] = [begin(), begin()];
  t.mock.timers.tick(60_000);
  assert.deepEqual(await early.used(), ALL);
  t.mock.timers.tick(1);
  assert.deepEqual(await late.used(), []);
});
