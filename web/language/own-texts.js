/**
 * Checks the texts that a site sets in the property `texts`. Pure.
 */

/** @typedef {import('../texts/index.js').Table} Table */
/** @typedef {import('../texts/index.js').Text} Text */

const FORMS = ['zero', 'one', 'two', 'few', 'many', 'other', 'you'];

/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isRecord = (value) => Object.prototype.toString.call(value) === '[object Object]';

/** The parameters of all forms, with their braces. A misspelt one such as `{ name }` counts, too. @param {Text} text */
export function parametersOf(text) {
  const forms = typeof text === 'string' ? [text] : Object.values(text);
  return [...new Set(forms.flatMap((form) => form.match(/\{[^{}]*\}/gu) ?? []))];
}

/** @param {unknown} value @returns {value is Text} */
function isText(value) {
  if (!isRecord(value)) return typeof value === 'string';
  const hasOnlyForms = Object.entries(value).every(([name, form]) => FORMS.includes(name) && typeof form === 'string');
  return hasOnlyForms && Object.keys(value).includes('other');
}

/**
 * What is wrong with an entry; '': nothing. A text may leave parameters out.
 * @param {string} key
 * @param {unknown} text
 * @param {Table} table
 */
function entryProblem(key, text, table) {
  const entry = `texts[${JSON.stringify(key)}]`;
  if (!Object.hasOwn(table, key)) return `${entry} is ignored: there is no text with this key`;
  if (!isText(text)) {
    const expected = `a string, or an object of strings named ${FORMS.join(', ')}`;
    return `${entry} is ignored: it must be ${expected}. The form other is required`;
  }

  const known = parametersOf(table[key]);
  const unknown = parametersOf(text).filter((name) => !known.includes(name));
  if (unknown.length === 0) return '';
  const knownList = known.join(', ') || 'none';
  return `${entry} is ignored: it has no parameter ${unknown.join(', ')}. Its parameters: ${knownList}`;
}

/** Frameworks write `undefined` or `null` for a text that they leave as it is. @param {unknown} siteTexts */
function entriesOf(siteTexts) {
  return Object.entries(isRecord(siteTexts) ? siteTexts : {}).filter(([, text]) => text !== undefined && text !== null);
}

/**
 * A sentence for each entry that cannot be used.
 * @param {unknown} siteTexts
 * @param {Table} table the texts of a language
 */
export function problemsOf(siteTexts, table) {
  if (siteTexts && !isRecord(siteTexts))
    return ['texts is ignored: it must be an object, such as { "list.title": "Inbox" }'];
  return entriesOf(siteTexts)
    .map(([key, text]) => entryProblem(key, text, table))
    .filter(Boolean);
}

/**
 * The entries that can be used. They are sorted by key, so that equal texts give equal JSON.
 * @param {unknown} siteTexts
 * @param {Table} table
 */
export function usableTexts(siteTexts, table) {
  const usable = entriesOf(siteTexts).filter(([key, text]) => !entryProblem(key, text, table));
  return /** @type {[string, Text][]} */ (usable).sort(([a], [b]) => (a < b ? -1 : 1));
}
