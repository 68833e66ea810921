/**
 * Refuses a pasted list that has problems, and names their lines.
 */

import { Failure } from '../api.js';
import { t } from '../language.js';
import { parseIds } from '../model/lists.js';

const MAX_PROBLEMS_SHOWN = 5;
const MAX_CHARACTERS_SHOWN = 80;

/** Why an entry cannot be used. @param {import('../model/lists.js').Entry} entry */
export function problemText({ text, problem }) {
  const name = text.length > MAX_CHARACTERS_SHOWN ? `${text.slice(0, MAX_CHARACTERS_SHOWN)}…` : text;
  return t(`list.${problem}`, { name });
}

/** Throws if any entry has a problem. @param {import('../model/lists.js').Entry[]} entries */
export function checkList(entries) {
  if (entries.length === 0) throw new Failure('list_empty');

  // A line that would be split is named once, not for each of its parts.
  const isRepeated = (/** @type {number} */ n) =>
    entries[n].problem === 'split' && entries[n - 1]?.problem === 'split' && entries[n - 1].line === entries[n].line;
  const invalid = entries.filter(({ problem }, n) => problem && !isRepeated(n));
  if (invalid.length === 0) return;

  const failure = new Failure('list_invalid');
  for (const entry of invalid.slice(0, MAX_PROBLEMS_SHOWN))
    failure.notes.push(t('list.line', { line: entry.line, text: problemText(entry) }));
  if (invalid.length > MAX_PROBLEMS_SHOWN) failure.notes.push(t('list.more', { n: invalid.length }));
  throw failure;
}

/** The user ids in a list. Throws if any is invalid. @param {string} list */
export function idsIn(list) {
  const entries = parseIds(list);
  checkList(entries);
  return entries.map(({ text }) => text);
}
