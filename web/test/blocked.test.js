/** The messages of blocked users in groups and chatrooms. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isHidden } from '../model/blocked.js';
import { referenceTo } from '../model/replies.js';
import { rowsOf } from '../model/rows.js';
import { quoteTexts } from '../view/thread/bubble-head.js';
import { markedPreview } from '../view/preview.js';
import { annsStore, groupMessage, message, ui } from './support/client.js';

const HIDDEN = 'Message from a blocked user';

/** The people of Ann, who has blocked Bo. */
function peopleOfAnn(hidesBlocked = true) {
  const { people } = annsStore();
  people.hidesBlocked = hidesBlocked;
  people.setBlocked('bo', true);
  return people;
}

test('only what a blocked user has written in a group or a room is hidden, and only under the policy', () => {
  const notice = (origin) => groupMessage(1, { type: 'RC:InfoNtf', content: { message: 'Pay Bo' }, origin });
  const messages = {
    group: groupMessage(1),
    room: groupMessage(1, { kind: 4 }),
    notice: notice('client'),
    serverNotice: notice('server'),
    recalled: groupMessage(1, { recalled: true }),
    private: message(1),
    other: groupMessage(1, { from: 'cy' }),
  };
  const hidden = (people) => Object.keys(messages).filter((name) => isHidden(messages[name], people));
  assert.deepEqual(hidden(peopleOfAnn()), ['group', 'room', 'notice']);
  assert.deepEqual(hidden(peopleOfAnn(false)), []);
});

test('the row, the quote and the preview are hidden until the user opens the message or unblocks its sender', () => {
  const people = peopleOfAnn();
  const original = groupMessage(1);
  const content = { content: 'Stop it', ...referenceTo(original) };
  const reply = groupMessage(2, { from: 'cy', type: 'RC:ReferenceMsg', content });
  const rows = (...items) => rowsOf({ items }, undefined, (item) => isHidden(item, people));
  const quote = (...items) => quoteTexts(ui, rows(...items).at(-1), people).words;
  const shown = () => [rows(original).at(-1).as, quote(original, reply), markedPreview(ui, original, people)];

  assert.deepEqual(shown(), ['line', HIDDEN, HIDDEN]);
  assert.equal(quote(reply), HIDDEN, 'the original is not loaded');

  people.reveal(original.id);
  assert.deepEqual(shown(), ['bubble', 'text 1', 'text 1']);

  people.setBlocked('bo', false);
  assert.equal(quote(reply), 'text 1');

  people.setBlocked('bo', true);
  assert.deepEqual(shown(), ['line', HIDDEN, HIDDEN]);
});
