/** The files of the languages, the choice among them, and what follows the locale. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { bytes, clock, dayLabel, endTime, fullTime, listTime } from '../format.js';
import { Texts } from '../language/language.js';
import { chooseLanguage } from '../language/locale.js';
import { joinNames, noticeText } from '../model/notices.js';
import { parametersOf } from '../language/own-texts.js';
import { files } from '../texts/index.js';
import { LANGUAGES } from '../texts/words.js';
import { textsIn } from './support/texts.js';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const languages = readdirSync(new URL('../texts', import.meta.url))
  .flatMap((name) => /^.*(?=\.json$)/.exec(name) ?? [])
  .sort();
const tables = Object.fromEntries(languages.map((name) => [name, JSON.parse(read(`../texts/${name}.json`))]));
const tagsByLanguage = JSON.parse(read('../../tests/fixtures/language-tags.json'));

/** With ordinary spaces, because the versions of ICU differ in them. */
const spaced = (text) => text.replace(/\s/gu, ' ');

test('each file is registered, with its name and its word for everyone', async () => {
  for (const list of [files, LANGUAGES, tagsByLanguage]) assert.deepEqual(Object.keys(list).sort(), languages);
  for (const language of languages) {
    assert.deepEqual((await files[language]()).default, tables[language], language);
    assert.equal(LANGUAGES[language].everyone, tables[language]['mention.all'], language);
  }
});

for (const [language, table] of Object.entries(tables)) {
  test(`${language} has the keys and parameters of English, and the plural forms that it needs`, () => {
    const writtenKeys = read(`../texts/${language}.json`).match(/(?<=^ {2}")[^"]+/gmu);
    assert.deepEqual(writtenKeys.sort(), Object.keys(tables.en).sort());

    const rules = new Intl.PluralRules(language);
    const needed = new Set(['other', ...Array.from({ length: 200 }, (_, n) => rules.select(n))]);
    for (const [key, text] of Object.entries(table)) {
      const parameters = parametersOf(tables.en[key]).sort();
      const { you, other, ...plurals } = typeof text === 'string' ? { other: text } : text;
      assert.deepEqual(parametersOf(text).sort(), parameters, key);
      assert.deepEqual(parametersOf(other).sort(), parameters, key);
      assert.ok(other.trim(), `${key} is empty`);
      assert.ok(!you || parameters.includes('{who}'), `${key} has the form you, but no {who}`);
      if (Object.keys(plurals).length === 0) continue;

      assert.ok(parameters.includes('{n}'), `${key} has plural forms, but no {n}`);
      assert.deepEqual(new Set(['other', ...Object.keys(plurals)]), needed, key);
    }
  });
}

test('each key has a sentence of context', () => {
  const contexts = JSON.parse(read('../../scripts/manual/reference/text-contexts.json'));
  assert.deepEqual(Object.keys(contexts).sort(), Object.keys(tables.en).sort());
  for (const [key, context] of Object.entries(contexts)) assert.match(context, /\S \S.*\.$/u, key);
});

test('different actions on a message or a person have different words', () => {
  const menus = [
    ['message.remove', 'message.recall', 'message.unpin', 'moderate.delete', 'call.again'],
    ['card.block', 'ban.send', 'mute.send', 'setting.mute', 'group.remove.yes'],
    ['thread.unblock', 'ban.lift', 'mute.lift', 'setting.unmute'],
  ];
  for (const [language, table] of Object.entries(tables)) {
    for (const keys of menus) {
      const words = keys.map((key) => table[key]);
      assert.deepEqual([...new Set(words)], words, language);
    }
  }
});

test('a tag chooses the same file as for the labels of notifications', () => {
  for (const [language, tags] of Object.entries(tagsByLanguage))
    for (const tag of tags) assert.equal(chooseLanguage([tag]).language, language, tag);
});

test('the first tag with a file wins, and the browser supplies a missing region', () => {
  const choice = (...lists) => Object.values(chooseLanguage(...lists)).join(' ');
  assert.equal(choice(['nl', 'fr-CA', 'en']), 'fr fr-CA ltr');
  assert.equal(choice(['en'], ['de-DE', 'en-GB']), 'en en-GB ltr');
  assert.equal(choice(['en-US'], ['en-GB']), 'en en-US ltr');
  assert.equal(choice(['zh'], ['zh-TW', 'zh-SG']), 'zh zh-SG ltr');
  assert.equal(choice(['ar']), 'ar ar rtl');
  assert.equal(choice(['nl-BE']), 'en nl-BE ltr');
  assert.equal(choice([]), 'en en ltr');
});

test('plurals, numbers and lists follow the locale', async () => {
  const [ru, fr, de, us, gb] = await Promise.all(['ru', 'fr', 'de', 'en-US', 'en-GB'].map((tag) => textsIn(tag)));
  assert.deepEqual(
    [1, 2, 5, 21, '999+'].map((n) => ru.t('span.days', { n })),
    ['1 день', '2 дня', '5 дней', '21 день', '999+ дней'],
  );
  assert.equal(spaced(fr.t('span.days', { n: 0 })), '0 jour');
  assert.equal(spaced(de.t('span.days', { n: 1200 })), '1.200 Tage');
  assert.deepEqual(
    [de, us, gb].map(({ t }) => joinNames(['Ann', 'Bo', 'Cy'], t)),
    ['Ann, Bo und Cy', 'Ann, Bo, and Cy', 'Ann, Bo and Cy'],
  );
  assert.equal(spaced(bytes(3.5 * 1024 * 1024, 'fr')), '3,5 Mo');
});

test('a verb has its form for the reader', async () => {
  const { t } = await textsIn('de');
  const names = { me: { id: 'ann' }, name: () => 'Bo' };
  const left = (by) => noticeText({ as: 'change', what: 'left', by, users: [], name: '', sender: '' }, t, names);
  assert.deepEqual(['ann', 'bo'].map(left), ['Du hast die Gruppe verlassen', 'Bo hat die Gruppe verlassen']);
});

test('a name cannot reorder the sentence around it, and a stored text gets no direction marks', async () => {
  const [ar, en] = await Promise.all([textsIn('ar'), textsIn('en')]);
  assert.equal(en.t('thread.block', { name: 'علي' }), 'Block \u2068علي\u2069');
  assert.equal(en.t('thread.block', { name: 'Bo' }), 'Block Bo');
  assert.match(ar.t('thread.block', { name: 'Bo' }), /\u2068Bo\u2069/u);
  assert.doesNotMatch(ar.t('friend.greeting', { name: 'Bo' }), /\u2068/u);
});

test('clocks and dates follow the locale', () => {
  const evening = new Date(2025, 10, 20, 18, 48).getTime();
  const later = new Date(2025, 11, 24).getTime();
  const inLocales = (write) => ['en-US', 'en-GB', 'de'].map((locale) => spaced(write(locale)));
  assert.deepEqual(
    inLocales((locale) => clock(evening, locale)),
    ['6:48 PM', '18:48', '18:48'],
  );
  assert.deepEqual(
    inLocales((locale) => endTime(evening, later, locale)),
    ['Nov 20, 2025, 6:48 PM', '20 Nov 2025, 18:48', '20.11.2025, 18:48'],
  );
  assert.deepEqual(
    inLocales((locale) => listTime(evening, later, locale, {})),
    ['11/20', '20/11', '20.11.'],
  );
  assert.equal(dayLabel(evening, later, 'de', {}), 'Do., 20. November');
});

test('times follow a change of the time zone', (t) => {
  const { TZ } = process.env;
  t.after(() => (TZ === undefined ? delete process.env.TZ : (process.env.TZ = TZ)));
  const at = Date.UTC(2025, 10, 20, 17, 48);

  process.env.TZ = 'Europe/Berlin';
  assert.equal(clock(at, 'en-GB'), '18:48');
  assert.match(fullTime(at, 'en-GB'), /^Thursday/);
  process.env.TZ = 'Asia/Shanghai';
  assert.equal(clock(at, 'en-GB'), '01:48');
  assert.match(fullTime(at, 'en-GB'), /^Friday/);
});

test('the newest choice wins, and a file that does not arrive changes nothing', async (t) => {
  const texts = new Texts();
  const { de } = files;
  t.mock.method(files, 'de', () => new Promise((resolve) => setImmediate(() => resolve(de()))));
  await Promise.all([texts.use(['de']), texts.use(['en'])]);
  assert.equal(texts.t('close'), 'Close');

  t.mock.method(files, 'fr', () => Promise.reject(new Error('offline')));
  await assert.rejects(texts.use(['fr']), /offline/);
  assert.deepEqual([texts.language, texts.t('close')], ['en', 'Close']);
});

test('a first file that does not arrive is replaced by English, until it arrives', async (t) => {
  const arabic = t.mock.method(files, 'ar', () => Promise.reject(new Error('offline')));
  const texts = await textsIn('ar-EG');
  assert.deepEqual([texts.t('close'), texts.lang, texts.direction, texts.locale], ['Close', 'en', 'ltr', 'ar-EG']);

  arabic.mock.restore();
  await texts.use(['ar-EG']);
  assert.deepEqual([texts.t('close'), texts.lang, texts.direction], [tables.ar.close, 'ar-EG', 'rtl']);
});

test('lang names the texts that are shown, and the locale stays the wanted one', async () => {
  for (const [tag, own, lang] of [
    ['de-AT', null, 'de-AT'],
    ['en-GB', null, 'en-GB'],
    ['is-IS', null, 'en'],
    ['is-IS', { close: 'Loka' }, 'is-IS'],
  ]) {
    const texts = await textsIn(tag, own);
    assert.deepEqual([texts.lang, texts.locale], [lang, tag]);
  }
});
