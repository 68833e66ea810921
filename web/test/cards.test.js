/** The words of cards, and what the user has done with one. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { responseTo } from '../model/cards.js';
import { forwarded, referenceTo, textOf } from '../model/replies.js';

/** @type {(id: string, fields?: object) => any} */
const item = (id, fields) => ({
  id,
  type: 'RC:TxtMsg',
  from: 'bot',
  state: 'sent',
  time: 1000,
  content: {},
  ...fields,
});
const content = {
  content: 'A table?\n\n[Book]',
  'hy:card': { text: 'A table?', buttons: [{ id: 'yes', label: 'Book' }] },
};
const card = item('B', { origin: 'server', content });
/** @type {(id: string, choice: object, fields?: object) => any} */
const answer = (id, choice, fields) =>
  item(id, { mine: true, content: { content: 'Book', 'hy:answer': { card: 'B', ...choice } }, ...fields });

describe('the words of a card', () => {
  it('are all that is forwarded and quoted', () => {
    assert.deepEqual(forwarded(card, 'ann').content, { content: 'A table?', forwardedFrom: 'bot' });
    assert.deepEqual(referenceTo(card).referMsg, { content: 'A table?' });
    assert.deepEqual(forwarded(answer('C', { button: 'yes' }), 'bot').content, { content: 'Book' });
  });

  it('do not replace the text of a user, which the node has checked', () => {
    assert.equal(textOf({ ...card, origin: 'client' }), content.content);
  });
});

describe('the response to a card', () => {
  const yes = answer('C', { button: 'yes' });

  it('waits for a reaction until another message follows, or the card changes', () => {
    assert.equal(responseTo(card, [card, yes]).awaitsReaction, true);
    assert.equal(responseTo(card, [card, yes, item('D')]).awaitsReaction, false);
    assert.equal(responseTo(card, [card, yes, item('D')]).chosen, 'yes');
    assert.equal(responseTo({ ...card, edited: 2_000_000 }, [card, yes]).awaitsReaction, false);
  });

  it('has an answer that is being sent, but none that has failed', () => {
    const pending = answer('', { values: {} }, { state: 'sending', local: '1' });
    assert.equal(responseTo(card, [card, pending]).isSending, true);
    assert.equal(responseTo(card, [card, pending]).submitted, '1');
    assert.equal(responseTo(card, [card, { ...pending, state: 'failed' }]).submitted, '');
  });

  it('ignores older messages, answers of others, and what the back end sends for the user', () => {
    const items = [
      item('A', { mine: true }),
      card,
      { ...yes, mine: false },
      item('D', { mine: true, origin: 'server' }),
    ];
    assert.equal(responseTo(card, items).hasWritten, false);
    assert.equal(responseTo(card, items).chosen, '');
    assert.equal(responseTo(card, [...items, item('E', { mine: true })]).hasWritten, true);
  });
});
