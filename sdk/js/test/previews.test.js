/** Which preview belongs to a text. Nodes pass the same vectors. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { previewOf } from '../previews.js';

const { url, whole, stray } = JSON.parse(readFileSync(new URL('../../preview-vectors.json', import.meta.url), 'utf8'));

test('a preview needs its whole link in the text', () => {
  const preview = { url, title: 'Bank' };
  const inText = (/** @type {string} */ text) => previewOf({ content: { 'content': text, 'hy:preview': preview } });

  for (const text of whole) assert.equal(inText(text), preview, text);
  for (const text of stray) assert.equal(inText(text), null, text);
});
