/** Text as people type it: folding, mentions, reactions, and what a forwarded message and a reply carry. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { applyAmendment } from '../../sdk/js/amendments.js';
import { describe, preview } from '../model/content.js';
import { fold } from '../model/fold.js';
import { afterChange, findMentions, matching, mentionQuery, typedMention } from '../model/mentions.js';
import { forwarded, referenceTo } from '../model/replies.js';
import { Changes } from '../service/changes.js';
import { Memory } from '../service/memory.js';
import { SafeStorage } from '../base/storage.js';
import { excerpt } from '../view/search.js';
import { annsStore, FakeClient, message, ui } from './support/client.js';

test('texts are folded as by the server', () => {
  for (const [text, folded] of JSON.parse(
    readFileSync(new URL('../../tests/fixtures/folding.json', import.meta.url), 'utf8'),
  ))
    assert.equal(fold(text), folded, text);
  assert.deepEqual(
    matching(
      [
        { id: 'u1', name: 'Łukasz' },
        { id: 'u2', name: 'Bo' },
      ],
      'luk',
    ).map(({ id }) => id),
    ['u1'],
  );
  assert.deepEqual(
    excerpt('to Đà Nẵng', 'da nang')
      .filter(({ marked }) => marked)
      .map(({ text }) => text),
    ['Đà', 'Nẵng'],
  );
});

test('a chosen mention moves with its text, and ends when its name is changed', () => {
  const chosen = [
    { from: 0, to: 3, id: 'wang1' },
    { from: 4, to: 7, id: 'wang2' },
  ];
  const after = (text, caret) =>
    afterChange(chosen, '@王伟 @王伟 ', text, caret).map(({ id, from }) => `${id} ${from}`);
  assert.deepEqual(after('hi @王伟 @王伟 ', 3), ['wang1 3', 'wang2 7']);
  assert.deepEqual(after('@王伟 @王伟 ok', 10), ['wang1 0', 'wang2 4']);
  assert.deepEqual(after('@王伟 ', 0), ['wang2 0']);
  assert.deepEqual(after('@王伟 ', 4), ['wang1 0']);
  assert.deepEqual(after('@王 @王伟 ', 2), ['wang2 3']);
  assert.deepEqual(after('', 0), []);
  assert.deepEqual(afterChange([{ from: 0, to: 3, id: 'bo' }], '@Bo hi', '@Boris hi', 6), []);
  assert.deepEqual(
    findMentions('@王伟 @王伟', [
      { id: 'wang2', name: '王伟' },
      { id: 'wang1', name: '王伟' },
    ]).map(({ id }) => id),
    ['wang2', 'wang1'],
  );
  assert.deepEqual(mentionQuery('你好＠田', 4), { from: 2, query: '田' });
});

test('a typed name is a mention only if it is whole and unique, and not part of a link or of code', () => {
  const people = ['Ann', 'Bo', 'Bo Li', '王伟', '王伟'].map((name, i) => ({ id: `u${i}`, name }));
  const typed = (text) => typedMention(text, text.length - 1, text.length, people)?.person.name;
  assert.deepEqual(['hi @Ann ', '@Bo Li ', '＠Ann ', '@Bo '].map(typed), ['Ann', 'Bo Li', 'Ann', 'Bo']);
  assert.deepEqual(['@An ', '@王伟 ', 'https://x.example/@Ann ', '`see @Ann ', 'mail@Ann '].filter(typed), []);
});

test('a name ends where a word ends, in all scripts', () => {
  const people = ['Bob', 'Иван', 'علي', 'राम', '王伟', '철수'].map((name) => ({ id: name, name }));
  const typed = (text) => typedMention(text, text.length - 1, text.length, people)?.person.name;
  const ended = [
    '@Bob,',
    '@bob:',
    'ok @Bob?',
    "@Bob'",
    '@Bob',
    '@Bob好',
    '@Иван!',
    '@علي،',
    '@राम।',
    '@王伟，',
    '@王伟你',
    '@철수님',
  ];
  assert.deepEqual(
    ended.filter((text) => !typed(text)),
    [],
  );

  const continued = ['@Bobb', '@Bob_', '@Bob2', '@Bob-J', '@Bob.s', '@Ивано', '@علية', '@रामा'];
  assert.deepEqual(
    continued.filter((text) => typed(text) || findMentions(text, people).length),
    [],
  );
  assert.equal(typed('@Bob, h'), undefined, 'the name was not typed just now');
});

test('a name that is being typed can have spaces, and a typed name any case', () => {
  const query = (text) => mentionQuery(text, text.length)?.query;
  assert.deepEqual(['@Jürgen M', 'hi @tất c', '@Bo ', '@ Bo', '@Bo\nLi'].map(query), [
    'Jürgen M',
    'tất c',
    undefined,
    undefined,
    undefined,
  ]);

  const people = ['tất cả', 'bo', 'Bo'].map((name) => ({ id: name, name }));
  const typed = (text) => typedMention(text, text.length - 1, text.length, people)?.person.name;
  assert.deepEqual(['@Tất cả ', '@bo ', '@Bo ', '@BO '].map(typed), ['tất cả', 'bo', 'Bo', undefined]);
});

test('a thread that is loaded during a stream shows the text so far, and a finished stream does not return', () => {
  const [store, client] = [annsStore(), new FakeClient()];
  const changes = new Changes(client, store);
  const load = () => {
    store.forgetThread(store.conversation(1, 'bo').key);
    store.addHistory('1:bo', [message(1)], false, true);
    return store.thread('1:bo').items.map(({ content }) => content.content);
  };
  client.emit('stream', message(2, { content: { content: 'so far' } }));
  assert.deepEqual(load(), ['text 1', 'so far']);
  client.emit('message', message(2));
  assert.deepEqual(load(), ['text 1']);
  changes.stop();
});

test('an emoji with and without its variation selector is one reaction, and an edit decides who is mentioned', () => {
  const amend = (m, fields) => applyAmendment(m, { kind: 1, target: 'bo', id: m.id, at: 9, ...fields });
  const liked = amend(amend(message(1), { what: 'react', emoji: '👍', by: 'bo', on: true }), {
    what: 'react',
    emoji: '👍\ufe0f',
    by: 'cy',
    on: true,
  });
  assert.deepEqual(
    liked.reactions.map(({ users }) => users),
    [['bo', 'cy']],
  );
  assert.deepEqual(
    amend(liked, { what: 'react', emoji: '👍', by: 'cy', on: false }).reactions.map(({ users }) => users),
    [['bo']],
  );
  assert.equal(
    amend(message(1, { mentioned: true }), { what: 'edit', content: { content: 'nobody' } }).mentioned,
    undefined,
  );
  assert.equal(
    amend(message(1), { what: 'edit', content: { content: '@Ann', mentionedInfo: { type: 2, userIdList: ['ann'] } } })
      .mentioned,
    true,
  );
});

test('a forwarded message names its first author, and keeps caption and format, but not its quote', () => {
  const photo = message(2, {
    type: 'RC:ImgMsg',
    content: { content: 'thumbnail', caption: 'Our logo', ...referenceTo(message(1)) },
  });
  assert.equal(describe(photo).quote.id, 'm001');
  assert.equal(preview(photo, ui.t, annsStore().people), '[Photo] Our logo');
  const copy = forwarded(photo, 'ann');
  assert.deepEqual(copy.content, { content: 'thumbnail', caption: 'Our logo', forwardedFrom: 'bo' });
  assert.equal(forwarded(message(3, { ...copy, from: 'cy' }), 'ann').content.forwardedFrom, 'bo');
  assert.deepEqual(forwarded(message(4, { mine: true, streamed: true }), 'ann').content, {
    content: 'text 4',
    format: 'markdown',
  });
});

test('a reply comes back with its audience, and not without it', () => {
  const storage = new SafeStorage(() => null);
  const open = () => new Memory(annsStore(), { login: storage, tab: storage, isValid: () => true, snapshot: false });
  const [first, next] = [open(), open()];
  first.setReply('3:z', { fields: {} });
  first.setReply('3:y', { fields: {}, options: { to: ['bo'] } });
  next.restoreDrafts();
  assert.deepEqual(next.reply('3:y').options, { to: ['bo'] });
  assert.equal(next.reply('3:z'), null);
});

test('a draft keeps its audience whatever another tab does', () => {
  const directed = { fields: {}, options: { to: ['bo'] } };
  const stateOf = (memory) => [memory.store.conversations.get('3:x').draft, memory.reply('3:x')];
  const replyAndCancel = (other) => [{ fields: {}, options: {} }, null].forEach((to) => other.setReply('3:x', to));
  const connectLate = (other) => {
    other.store.setOpen('3:x');
    other.restoreDrafts();
    replyAndCancel(other);
  };
  for (const [disturb, stored] of [
    [(other) => other.setReply('3:x', null), ['secret', directed]],
    [replyAndCancel, ['secret', directed]],
    [connectLate, ['secret', directed]],
    [(other) => other.setDraft('3:x', 'for all'), ['for all', null]],
  ]) {
    const storage = new SafeStorage(() => null);
    const open = () => {
      const memory = new Memory(annsStore(), { login: storage, tab: storage, isValid: () => true, snapshot: false });
      memory.store.conversation(3, 'x');
      memory.restoreDrafts();
      return memory;
    };
    const [own, other] = [open(), open()];
    own.setReply('3:x', directed);
    own.setDraft('3:x', 'secret');
    disturb(other);
    assert.deepEqual(stateOf(open()), stored);
    own.restoreDrafts();
    assert.deepEqual(stateOf(own), ['secret', directed]);
    own.setDraft('3:x', 'secret!');
    assert.deepEqual(stateOf(open()), ['secret!', directed]);
  }
});
