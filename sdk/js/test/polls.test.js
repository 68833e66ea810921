/** The rules of polls. The node passes the same vectors. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { otherReactions, pollContent, pollOf, voteChanges } from '../polls.js';

const VECTORS = JSON.parse(readFileSync(new URL('../../poll-vectors.json', import.meta.url), 'utf8'));
const LUNCH = { question: 'Lunch?', options: ['Pizza', 'Sushi'] };

/** @returns {any} */
const lunch = (more = {}, poll = {}) => ({
  type: 'RC:TxtMsg',
  content: pollContent({ ...LUNCH, ...poll }, 0),
  ...more,
});

test('the shared vectors pass', () => {
  assert.ok(VECTORS.length > 20);
  for (const { name, type = 'RC:TxtMsg', json, reactions = [], poll } of VECTORS) {
    const listed = reactions.map(([emoji, users]) => ({ emoji, users }));
    const found = pollOf(lunch({ type, content: JSON.parse(json), reactions: listed }));
    const comparable = found && {
      question: found.question,
      options: found.options.map(({ text }) => text),
      multiple: found.multiple,
      ends: found.ends,
      voters: found.options.map(({ voters }) => voters),
    };
    assert.deepEqual(comparable, poll, name);
  }
});

test('an edited or shortened message is no poll', () => {
  assert.equal(pollOf(lunch())?.question, 'Lunch?');
  assert.equal(pollOf(lunch({ edited: 1 })), null);
  assert.equal(pollOf(lunch({ preview: true })), null);
});

test('a poll has ended from its end on', () => {
  const message = lunch({}, { ends: 5 });
  assert.equal(pollOf(message, 4)?.ended, false);
  assert.equal(pollOf(message, 5)?.ended, true);
});

test('an invalid poll is refused, and the error names its field', () => {
  for (const [poll, message] of [
    [{ question: ' ' }, /question must be one line/],
    [{ question: '😀'.repeat(301) }, /question .* 300/],
    [{ options: ['one'] }, /2 to 10/],
    [{ options: Array(11).fill('x') }, /2 to 10/],
    [{ options: ['a', 'b\n3️⃣ c'] }, /options\[1\]/],
    [{ options: ['a', 7] }, /options\[1\]/],
    [{ ends: 1000 }, /ends must be in the future/],
    [{ ends: new Date(2000) }, /milliseconds/],
  ]) {
    assert.throws(() => pollContent({ ...LUNCH, ...poll }, 1000), { code: 'bad_frame', message });
  }
  assert.ok(pollOf(lunch({}, { question: '😀'.repeat(300), options: Array(10).fill('x') })));
});

test('votes are no other reactions', () => {
  const reactions = ['1\u20e3', '👍', '2️⃣', '3️⃣'].map((emoji) => ({ emoji, users: ['ann'] }));
  assert.deepEqual(otherReactions(lunch({ reactions })), [reactions[1], reactions[3]]);
  assert.deepEqual(otherReactions(lunch({ reactions, content: { content: 'Lunch?' } })), reactions);
});

test('a new vote is added before the old one is withdrawn', () => {
  assert.deepEqual(voteChanges([0, 1], [1, 9]), [
    { emoji: '🔟', isOn: true },
    { emoji: '1️⃣', isOn: false },
  ]);
});
