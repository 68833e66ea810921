/** The texts that the chat page shows of a message are those that a node checks for sensitive words. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLASSES } from '../../web/model/classes.js';
import { describe, quoted } from '../../web/model/content.js';
import { readCommon } from '../../web/model/fields.js';
import { start } from './support/features.js';

/** Digits, so that a number can contain it. */
const WORD = '4711';
/** As a text, as a number, like a thumbnail, and within JSON. */
const FORMS = [
  WORD,
  Number(WORD),
  WORD + '\n'.repeat(200),
  `{"${WORD}":1}`,
  `{"extra":${WORD}}`,
  `{"\\ud800":${WORD}}`,
  `{"content":"","extra":${WORD}}`,
];
/** These select what a notice says. */
const VARIANTS = [{}, { type: 1 }, { type: 3 }, { operation: 'rename' }, { operation: 'add' }];
/**
 * The parts of a description that are not drawn as text: classes, thumbnails, sounds, measures, and the ids by which
 * the page looks up users.
 */
const NOT_TEXT = { type: '', data: '', seconds: '', size: '', quote: '', mentioned: '', forwardedFrom: '' };

/** For each field of `shape`, at any depth, the values that have the word only there. */
function withWord(shape) {
  if (Array.isArray(shape)) return FORMS.map((form) => [form]);
  if (typeof shape !== 'object') return FORMS;
  return Object.entries(shape).flatMap(([name, inner]) => withWord(inner).map((value) => ({ [name]: value })));
}

function showsWord(message) {
  const what = describe({ ...message, from: 'ann', origin: 'client' });
  return (
    JSON.stringify({ ...what, ...NOT_TEXT }).includes(WORD) ||
    Boolean(what.quote && showsWord(quoted(message, what.quote)))
  );
}

test('a blocking word is refused in each field that the page shows, also in a quote', async (t) => {
  const { node, users } = await start(t);
  await node.backend.call('sensitiveword/add', { word: WORD });
  const ann = await users.connect(node, 'ann');
  const messages = CLASSES.filter(({ when }) => !when).flatMap(({ type, read }) => {
    const contents = withWord({ ...read({}), ...readCommon({}) }).flatMap((fields) =>
      VARIANTS.map((variant) => ({ ...variant, ...fields })),
    );
    return [...FORMS, ...contents].flatMap((content) => [
      { type, content },
      { type: 'RC:ReferenceMsg', content: { objName: type, referMsg: content } },
      { type: 'RC:ReferenceMsg', content: { referMsg: content } },
    ]);
  });
  const shown = messages.filter(showsWord);
  assert.ok(shown.length > 200, `${shown.length}`);
  const accepted = [];
  for (const message of shown) {
    const { code } = await ann.send({ kind: 1, target: 'bo', ...message }).catch((error) => error);
    if (code !== 'sensitive_word') accepted.push(JSON.stringify(message));
  }
  assert.deepEqual(accepted, []);
});
