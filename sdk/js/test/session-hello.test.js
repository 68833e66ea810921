/** Session: requests that leave with `hello`. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SessionHarness, transmitted } from './support/session-harness.js';

const CURSOR = { t: 'cursor', n: 0, cursor: 'C0' };
const types = (frames) => frames.map(({ t }) => t);
const answers = ({ effects }) => effects.filter((effect) => effect.do === 'settleRequest').map(({ key }) => key);

/** A session whose `hello` has left, with one request that may be in it and one that may not. */
function afterHello() {
  const harness = new SessionHarness();
  harness.input('connect', { token: 'T', device: 'web-1' });
  harness.input('request', { key: 1, frame: { t: 'blocks', inHello: true } });
  harness.input('request', { key: 2, frame: { t: 'block', user: 'bo' } });
  const [hello] = transmitted(harness.opened());
  return { harness, hello };
}

test('a request that the node takes from hello is not sent again', () => {
  const { harness, hello } = afterHello();
  assert.deepEqual(hello.requests, [{ t: 'blocks', r: 1 }]);

  harness.welcome({ requests: true }, { t: 'ok', r: 1, users: [] }, CURSOR);
  assert.deepEqual(types(transmitted(harness.restored())), ['block']);
  assert.deepEqual(answers(harness), [1]);
});

test('a request that the node does not take from hello follows its welcome', () => {
  const { harness } = afterHello();
  harness.welcome({}, CURSOR);
  assert.deepEqual(transmitted(harness.restored()), [
    { t: 'blocks', r: 2 },
    { t: 'block', user: 'bo', r: 3 },
  ]);
});

test('a request that is made after hello follows the welcome', () => {
  const { harness } = afterHello();
  harness.input('request', { key: 3, frame: { t: 'groups', inHello: true } });
  harness.welcome({ requests: true }, CURSOR);
  assert.deepEqual(types(transmitted(harness.restored())), ['block', 'groups']);
});

test('the next hello repeats a request whose answer was dropped with its connection', () => {
  const { harness } = afterHello();
  harness.welcome({ requests: true }, { t: 'ok', r: 1, users: [] }, CURSOR);
  harness.restored({ cursor: 'C7' }); // the first hello has lacked this cursor
  assert.deepEqual(answers(harness), []);

  const [{ requests }] = transmitted(harness.opened());
  harness.welcome({ requests: true }, { t: 'ok', r: requests[0].r, users: [] });
  assert.deepEqual(answers(harness), [1]);
});
