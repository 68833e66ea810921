import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { REMEMBERED_IDS, ReceivedIds, hash53 } from '../received-ids.js';
import { INVALID_VALUES } from './support/invalid-values.js';

describe('ReceivedIds', () => {
  test('remembers at least 4,096 messages, and forgets older ones', () => {
    const received = new ReceivedIds();
    for (let i = 0; i < 10_000; i += 1) assert.equal(received.add(`id-${i}`), true);
    for (let i = 10_000 - REMEMBERED_IDS; i < 10_000; i += 1) assert.equal(received.add(`id-${i}`), false);
    assert.equal(received.add('id-0'), true);
  });

  test('restore keeps the ids of the current page', () => {
    const stored = new ReceivedIds();
    stored.add('old');
    const received = new ReceivedIds();
    received.add('new');
    received.restore(stored.changes().map(([, text]) => text));
    assert.deepEqual([received.add('old'), received.add('new')], [false, false]);
    assert.equal(received.changes().length, 1);
  });

  test('restore ignores invalid values', () => {
    const received = new ReceivedIds();
    received.restore([...INVALID_VALUES, '5:', '7:abc', '-1:00000000000', `3:${'0'.repeat(100_000)}`, '999999999999999:0123456789a']);
    assert.equal(received.add('x'), true);
    assert.equal(received.add('x'), false);
  });

  test('hashes have a fixed length and no collisions', () => {
    const hashes = new Set(Array.from({ length: 100_000 }, (_, i) => hash53(`01KB000000000000000000${i}`)));
    assert.equal(hashes.size, 100_000);
    for (const hash of hashes) assert.equal(hash.length, 11);
  });
});
