/** Cursor deltas, and partial cursors in `read`. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { applyDelta, changesSince, mergeCursors } from '../cursor.js';
import { cursorText } from './support/cursors.js';
import { forSeeds } from '../../../tests/support/random.js';
import { SessionHarness, entry, transmitted } from './support/session-harness.js';

const EMPTY = Buffer.alloc(22).toString('base64url');

/** A cursor of 100 nodes. `changed`: node → number of its newest message. */
const large = (changed = {}) =>
  cursorText({ ...Object.fromEntries(Array.from({ length: 100 }, (_, i) => [i + 1, 5])), ...changed });

test('a delta replaces and inserts records, and `changesSince` finds them again', async () => {
  await forSeeds(50, (random) => {
    const some = () =>
      Object.fromEntries(
        Array.from({ length: random() * 6 }, () => [
          1 + Math.floor(random() * 8) * 0x1fff_ffff,
          1 + Math.floor(random() * 2 ** 50),
        ]),
      );
    const [before, changes] = [some(), some()];
    const after = cursorText({ ...before, ...changes });
    assert.equal(applyDelta(cursorText(before), cursorText(changes)), after);
    assert.equal(changesSince(cursorText(before), after), cursorText(changes));
    const larger = Object.fromEntries(
      Object.keys({ ...before, ...changes }).map((node) => [node, Math.max(before[node] ?? 0, changes[node] ?? 0)]),
    );
    assert.equal(mergeCursors(cursorText(before), cursorText(changes)), cursorText(larger));
  });
});

test('texts that are not cursors are recognised', () => {
  for (const text of ['C1', 'a', 'ann~3', `${EMPTY}AAAA`, `${EMPTY}==`, '鸿雁']) {
    assert.deepEqual(
      [applyDelta(EMPTY, text), mergeCursors(text, EMPTY), changesSince(EMPTY, text)],
      [null, null, null],
      text,
    );
  }
});

describe('in a session', () => {
  const connected = () => {
    const harness = SessionHarness.connected();
    harness.push(large());
    return harness;
  };

  /** Requests a read mark, and returns its `upto` as transmitted. */
  const read = (harness, { t = 'read', target = 'bo', answer = 'ok' } = {}) => {
    const [{ r, upto }] = transmitted(harness.input('request', { key: 1, frame: { t, kind: 1, target, id: 'M1' } }), t);
    harness.frames({ t: answer, r, code: 'busy' });
    return upto;
  };

  test('the stored cursor and that of the next `hello` are complete', () => {
    const harness = connected();
    assert.equal(transmitted(harness.effects, 'hello')[0].cursor_deltas, true);
    harness.frames(entry(1), { t: 'cursor', n: 1, delta: cursorText({ 7: 6, 200: 1 }) });
    const effects = harness.frames({ t: 'cursor', n: 1, delta: '' });
    assert.deepEqual(effects, [{ do: 'storeCursor', cursor: large({ 7: 6, 200: 1 }) }]);
    harness.lose();
    harness.pass(500);
    assert.equal(transmitted(harness.opened(), 'hello')[0].cursor, large({ 7: 6, 200: 1 }));
  });

  test('an invalid delta ends the connection and keeps the cursor', () => {
    const harness = connected();
    harness.frames({ t: 'cursor', n: 0, delta: 'AAAA' });
    assert.deepEqual([harness.state, harness.session.cursor], ['waiting', large()]);
  });

  test('a repeated `read` contains only what has changed since a confirmed one', () => {
    const harness = connected();
    assert.equal(read(harness, { answer: 'err' }), large());
    assert.equal(read(harness), large());
    harness.push(large({ 7: 6 }));
    assert.equal(read(harness, { answer: 'err' }), cursorText({ 7: 6 }));
    harness.push(large({ 7: 6, 8: 6 }));
    assert.equal(read(harness), cursorText({ 7: 6, 8: 6 }));
    assert.equal(read(harness), EMPTY);
    assert.equal(read(harness, { target: 'cy' }), large({ 7: 6, 8: 6 }));
    assert.equal(read(harness, { t: 'remove' }), large({ 7: 6, 8: 6 }));
  });

  test('`read` is complete again in a new session, and every ten minutes', () => {
    const harness = connected();
    read(harness);
    harness.lose();
    harness.pass(500);
    harness.opened();
    harness.welcome();
    assert.equal(read(harness), large());
    harness.now += 599_000;
    assert.equal(read(harness), EMPTY);
    harness.now += 1000;
    assert.equal(read(harness), large());
  });
});
