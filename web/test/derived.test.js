/** Which messages the site can translate or transcribe, and how long its answers apply. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { askText } from '../element/callbacks.js';
import { Answers, MAX_ANSWERS, MAX_LENGTH, questionOf } from '../model/derived.js';

const OWN_FILE = 'https://node.example/v1/files/a';
const message = (type, content, fields) => ({ id: 'a', kind: 1, from: 'bo', state: 'sent', type, content, ...fields });
const text = (content, fields) => message('RC:TxtMsg', { content }, fields);
const ask = (item, language = 'en') => questionOf(item, language, (url) => url === OWN_FILE);

test('the words of others can be translated, once they are complete', () => {
  assert.deepEqual(ask(text('Hallo')), { service: 'translate', input: 'Hallo', language: 'en' });
  assert.equal(ask(message('RC:ImgMsg', { content: 'AAAA', caption: 'Ein Hund' })).input, 'Ein Hund');

  const without = [
    text('Hallo', { mine: true }),
    text('Hallo', { unfinished: true }),
    text('Hallo', { recalled: true }),
    text('👍 42'),
    text({ no: 'text' }),
    message('RC:ImgMsg', { content: 'AAAA' }),
    message('RC:InfoNtf', { message: 'Hallo' }, { origin: 'server' }),
  ];
  for (const item of without) assert.equal(ask(item), null, JSON.stringify(item));
});

test('a recording can be transcribed, unless it is on another host', () => {
  const linked = (remoteUrl) => ask(message('RC:HQVCMsg', { remoteUrl, duration: 3 }));
  assert.deepEqual(linked(OWN_FILE), { service: 'transcribe', input: OWN_FILE, language: 'en' });
  assert.equal(linked('https://other.example/a.aac'), null);
  assert.equal(ask(message('RC:VcMsg', { content: 'AAAA', duration: 3 }, { mine: true })).input, 'AAAA');
});

test('an answer applies only to the words and the language of its question', async () => {
  const answers = new Answers(() => {});
  await answers.follow('a', ask(text('Hallo')), Promise.resolve('Hello'));
  assert.deepEqual(answers.get('a', ask(text('Hallo'))), { state: 'done', text: 'Hello' });
  for (const now of [ask(text('Tschüss')), ask(text('Hallo'), 'fr'), null]) assert.equal(answers.get('a', now), null);
});

test('a late answer neither returns after it was closed, nor replaces a newer one', async () => {
  const answers = new Answers(() => {});
  const question = ask(text('Hallo'));
  const late = Promise.withResolvers();
  const following = ['a', 'b'].map((id) => answers.follow(id, question, late.promise));
  answers.remove('a');
  await answers.follow('b', question, Promise.resolve('new'));

  late.resolve('old');
  await Promise.all(following);
  assert.equal(answers.get('a', question), null);
  assert.equal(answers.get('b', question).text, 'new');
});

test('the number and the length of answers are bounded', async () => {
  const answers = new Answers(() => {});
  const question = ask(text('Hallo'));
  const long = Promise.resolve('x'.repeat(MAX_LENGTH + 5));
  for (let id = 0; id <= MAX_ANSWERS; id++) await answers.follow(String(id), question, long);
  assert.equal(answers.get('0', question), null);
  assert.equal(answers.get('1', question).text, `${'x'.repeat(MAX_LENGTH)}…`);
});

test('a text can stand alone or be a member, and can begin like JSON', async () => {
  for (const words of ['Hello', '[en] Hello', '"Hello", she said', '<3 you']) {
    const results = [words, { text: words }, new Response(words), Response.json(words), Response.json({ text: words })];
    for (const result of results) assert.equal(await askText(() => result), words);
  }
});

test('an empty text, another member and a login page are failures', async () => {
  await assert.rejects(
    askText(() => ' '),
    /an empty text/,
  );
  await assert.rejects(
    askText(() => Response.json({ translation: 'Hello' })),
    /an object with translation/,
  );
  await assert.rejects(
    askText(() => new Response('<!DOCTYPE html><title>Sign in</title>')),
    /returned HTML/,
  );
});
