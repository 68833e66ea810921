/** Reading cards and answers, and the message that answers a card. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerOf, answerTo, cardOf } from '../cards.js';

const card = {
  text: 'A table?',
  buttons: [
    { label: 'Menu', link: 'https://example.com/' },
    { id: 'yes', label: 'Book' },
  ],
  quickReplies: [{ id: 'later', label: 'Later' }],
  form: {
    fields: [
      { id: 'name', label: 'Name' },
      { id: 'wish', label: 'Wish' },
    ],
  },
};
const content = { content: 'A table?', 'hy:card': card };
const message = { id: 'C', kind: 1, target: 'bot', from: 'bot', type: 'RC:TxtMsg', origin: 'server', content };

test('only a text of the back end has a card', () => {
  assert.equal(cardOf(message), card);
  const changes = [{ origin: 'client' }, { origin: undefined }, { type: 'RC:ImgMsg' }, { recalled: true }];
  for (const change of changes) assert.equal(cardOf({ ...message, ...change }), null, JSON.stringify(change));
  for (const odd of [null, 'text', [], { 'hy:card': 'text' }, { 'hy:card': [] }])
    assert.equal(cardOf({ ...message, content: odd }), null);
});

test('an answer has the words of its button or its values, and only a user sends one', () => {
  const wordsOf = (choice) => answerTo(message, choice).content.content;
  assert.equal(wordsOf({ button: 'yes' }), 'Book');
  assert.equal(wordsOf({ button: 'later' }), 'Later');
  assert.equal(wordsOf({ values: { name: 'Ann', wish: '' } }), 'Name: Ann');

  const answer = { ...answerTo(message, { button: 'yes' }), origin: 'client' };
  assert.equal(answerOf(answer).card, 'C');
  assert.equal(answerOf(answer).button, 'yes');
  assert.equal(answerOf({ ...answer, origin: 'server' }), null);
});

test("an answer names the card's data as the user saw it", () => {
  const seen = (changes) => answerOf(answerTo({ ...message, ...changes }, { button: 'yes' })).data;
  assert.equal(seen({ content: { 'hy:card': { ...card, data: '7' } } }), '7');
  assert.equal(seen({}), '');
  assert.equal(seen({ content: undefined }), undefined);
});

test('an answer names the members to whom the node directs it', () => {
  const inGroup = { ...message, kind: 3, target: 'club' };
  assert.equal(answerTo(message, { values: {} }).to, undefined);
  assert.equal(answerTo(inGroup, { button: 'yes' }).to, undefined);
  assert.deepEqual(answerTo(inGroup, { values: {} }).to, ['bot']);
  assert.deepEqual(answerTo({ ...inGroup, to_users: ['ann', 'bo'] }, { button: 'yes' }).to, ['ann', 'bo', 'bot']);
});
