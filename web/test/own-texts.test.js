/** The property `texts` of the element. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Texts } from '../language/language.js';
import { textsIn } from './support/texts.js';

async function warningsFor(own) {
  const warnings = [];
  const texts = new Texts({ warn: (problem) => warnings.push(problem) });
  await texts.use(['en'], own);
  await texts.use(['de'], own);
  return { warnings, t: texts.t };
}

test('a text replaces that of the language, and may leave out parameters', async () => {
  const own = { 'list.title': 'Matches', 'thread.empty': 'Sag Hallo!', 'thread.block': '{name} sperren', close: null };
  const { warnings, t } = await warningsFor(own);
  assert.deepEqual(warnings, []);
  assert.deepEqual(
    Object.keys(own).map((key) => t(key, { name: '$& {name}' })),
    ['Matches', 'Sag Hallo!', '$& {name} sperren', 'Schließen'],
  );
});

test('each entry that cannot be used is named once, and the others apply', async () => {
  const { warnings, t } = await warningsFor({
    'list.titel': 'Matches',
    constructor: 'Matches',
    'thread.block': 'Ban {user}',
    'thread.empty': 'Greet { name }',
    unread: { one: '{count} letter', other: '{n} letters' },
    close: 'Close {name}',
    'group.total': { one: 'Alone' },
    cancel: () => 'No',
    save: 'Keep',
  });
  const forms = 'it must be a string, or an object of strings named zero, one, two, few, many, other, you';
  assert.deepEqual(warnings, [
    'texts["list.titel"] is ignored: there is no text with this key',
    'texts["constructor"] is ignored: there is no text with this key',
    'texts["thread.block"] is ignored: it has no parameter {user}. Its parameters: {name}',
    'texts["thread.empty"] is ignored: it has no parameter { name }. Its parameters: {name}',
    'texts["unread"] is ignored: it has no parameter {count}. Its parameters: {n}',
    'texts["close"] is ignored: it has no parameter {name}. Its parameters: none',
    `texts["group.total"] is ignored: ${forms}. The form other is required`,
    `texts["cancel"] is ignored: ${forms}. The form other is required`,
  ]);
  assert.deepEqual([t('close'), t('save')], ['Schließen', 'Keep']);
});

test('a value that is no object is refused', async () => {
  for (const own of ['{"close":"Shut"}', [['close', 'Shut']], new Map([['close', 'Shut']])]) {
    const { warnings } = await warningsFor(own);
    assert.deepEqual(warnings, ['texts is ignored: it must be an object, such as { "list.title": "Inbox" }']);
  }
});

test('an added language has its own plurals and lists, and English fills its gaps', async () => {
  const { t, locale } = await textsIn('uk', { 'span.days': { one: '{n} день', few: '{n} дні', other: '{n} днів' } });
  assert.equal(locale, 'uk');
  assert.deepEqual(
    [21, 3, 5].map((n) => t('span.days', { n })),
    ['21 день', '3 дні', '5 днів'],
  );
  assert.equal(t('span.hours', { n: 21 }), '21 hours');
  assert.equal(t.list(['Ann', 'Bo']), 'Ann і Bo');
});

test('a language without a file is written from the right only if the site supplies its texts', async () => {
  assert.equal((await textsIn('he')).direction, 'ltr');
  assert.equal((await textsIn('he', { close: 'סגירה' })).direction, 'rtl');
});

test('an equal table changes nothing, and null restores the language', async () => {
  const texts = await textsIn('en', { close: 'Shut', save: 'Keep' });
  let changes = 0;
  texts.addEventListener('change', () => changes++);
  await texts.use(['en'], { save: 'Keep', close: 'Shut' });
  assert.equal(changes, 0);
  await texts.use(['en'], null);
  assert.deepEqual([changes, texts.t('close')], [1, 'Close']);
});
