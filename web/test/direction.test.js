import assert from 'node:assert/strict';
import { test } from 'node:test';
import { directionOf, withDirection } from '../language/direction.js';
import { Texts } from '../language/language.js';

test('most words decide the direction, and mentions, addresses and code do not count', () => {
  for (const [text, expected] of [
    ['Zoom لا يعمل عندي', 'rtl'],
    ['שלום means peace', 'ltr'],
    ['@bo شكرا', 'rtl'],
    ['@سارة thanks', 'ltr'],
    ['https://shop.example/a/b/c جميل', 'rtl'],
    ['`npm run build` فشل', 'rtl'],
    ['مرحبا\nZoom لا يعمل', 'rtl'],
  ])
    assert.equal(directionOf(text), expected, text);

  assert.equal(directionOf('@Ann Mary Lee شكرا', [{ from: 0, to: 13 }]), 'rtl');
  assert.deepEqual(['Bo: لا يعمل', 'Bo: hi'].map(withDirection), ['\u200fBo: لا يعمل', 'Bo: hi']);
});

test('lines that begin in their own direction keep it', () => {
  for (const text of ['', '12:30', 'hello', 'لا يعمل Zoom', 'ok شكرا', '@سارة', 'See you all there\nشكرا'])
    assert.equal(directionOf(text), 'auto', text);
});

test('all numbers have the digits of the locale', async () => {
  const texts = new Texts();
  const { t } = texts;
  await texts.use(['ar-EG']);
  assert.deepEqual([12, '999+', '1:05'].map(t.number), ['١٢', '٩٩٩+', '١:٠٥']);
  assert.equal(t('unread', { n: '3' }).replace(/[\u2068\u2069]/gu, ''), t('unread', { n: 3 }));
  assert.match(t('requests.end'), /٣٠/u);

  await texts.use(['en']);
  assert.deepEqual([1200, '999+', '1:05'].map(t.number), ['1,200', '999+', '1:05']);
});
