/** The texts of the console are complete in both languages. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { en } from '../console/texts/en.js';
import { zh } from '../console/texts/zh.js';

const root = join(import.meta.dirname, '../console');
const files = readdirSync(root, { recursive: true }).filter(
  (name) => name.endsWith('.js') && !name.startsWith('texts'),
);
const source = files.map((name) => readFileSync(join(root, name), 'utf8')).join('\n');
function found(pattern) {
  const matches = [...source.matchAll(pattern)];
  assert.notEqual(matches.length, 0, `nothing matches ${pattern}`);
  return matches.map((match) => match[1]);
}
const missing = (keys) => keys.filter((key) => !(key in en));

test('both languages have the same texts with the same parameters', () => {
  assert.deepEqual(Object.keys(zh), Object.keys(en));
  const params = (text) => [...new Set(text.match(/\{\w+/gu))].sort();
  for (const [key, text] of Object.entries(en)) assert.deepEqual(params(zh[key]), params(text), key);
});

test('each key in the code has a text', () => {
  const keys = found(/\b(?:t|phrase)\(\s*'([^']+)'/gu);
  assert.ok(keys.length > 200);
  assert.deepEqual(missing(keys), []);
  assert.deepEqual(missing(found(/new Failure\(\s*'(\w+)'/gu).map((code) => `error.${code}`)), []);
  assert.deepEqual(missing(found(/^ +(\w+): \{\s+draw: [^}]* icon: /gmu).map((name) => `nav.${name}`)), []);
});

test('each question has a label and an explanation, and names its target', () => {
  const keys = found(/operation\(\s*(?:view|\{.*?\}),\s+(?:'[^']+',\s+\{\s+key: )?'([^']+)'/gu);
  assert.ok(keys.length > 15);
  assert.deepEqual(missing(keys.flatMap((key) => [key, `${key}.title`, `${key}.text`])), []);
  assert.deepEqual(
    keys.filter((key) => !en[`${key}.title`].includes('{name}')),
    [],
  );
});

test('each verdict has an explanation, and each problem has advice', () => {
  const verdicts = [
    ...found(/reason: '(\w+)'/gu).map((reason) => `verdict.${reason}`),
    ...Object.keys(en).filter((key) => /^verdict\.\w+$/u.test(key)),
  ];
  assert.deepEqual(missing(verdicts.map((key) => `${key}.text`)), []);
  const problems = Object.keys(en).filter((key) => /^problem\.(?!by$|advice$)\w+$/u.test(key));
  assert.deepEqual(missing(problems.map((key) => `${key}.advice`)), []);
});

test('each text is used', () => {
  const prefixes = [...found(/`([\w.]+)\.\$\{/gu), ...found(/term\(\s*'([\w.]+)'/gu)];
  const isUsed = (key) => source.includes(`'${key.replace(/\.(?:title|text)$/u, '')}'`) || source.includes(`'${key}'`);
  assert.deepEqual(
    Object.keys(en).filter((key) => !isUsed(key) && !prefixes.some((prefix) => key.startsWith(`${prefix}.`))),
    [],
  );
});
