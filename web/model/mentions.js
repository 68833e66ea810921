/**
 * Mentions: `@Ann` in a text, and `mentionedInfo` in its message. Pure.
 */

import { readMentions } from './fields.js';

/** @typedef {{id: string, name: string}} Named */

/** Stands for all members in lists of users. */
export const EVERYBODY = '*';

/** `mentionedInfo.type` */
const ALL = 1;
const SOME = 2;

/** @param {unknown} content @returns {string[]} ids of the mentioned users; `EVERYBODY`: all members */
export function mentionedUsers(content) {
  const info = readMentions(content);
  return info?.type === ALL ? [EVERYBODY] : [...new Set(info?.userIdList)];
}

/** Whether a message from somebody else mentions this user. @param {import('./types.js').Message} m @param {string} user */
export function mentions(m, user) {
  if (!m.mentioned || m.mine) return false;
  const users = mentionedUsers(m.content);
  return users.includes(user) || users.includes(EVERYBODY);
}

/**
 * The name that is being typed after an `@`.
 *
 * @param {string} text
 * @param {number} caret
 * @returns {{from: number, query: string} | null} `from`: position of the `@`
 */
export function mentionQuery(text, caret) {
  const match = /(?:^|[^\p{Script=Latin}\p{N}._-])@([^\s@]{0,32})$/u.exec(text.slice(0, caret));
  return match ? { from: caret - match[1].length - 1, query: match[1] } : null;
}

/**
 * The members whose name or id contains the query; those whose name begins with it come first.
 *
 * @template {Named} T
 * @param {T[]} people
 * @param {string} query
 */
export function matching(people, query) {
  const wanted = query.trim().toLowerCase();
  const rank = (/** @type {T} */ { id, name }) => {
    const lower = name.toLowerCase();
    if (lower.startsWith(wanted)) return 0;
    if (lower.includes(wanted)) return 1;
    return id.toLowerCase().includes(wanted) ? 2 : 3;
  };
  return people.filter((p) => rank(p) < 3).sort((a, b) => rank(a) - rank(b));
}

/**
 * Finds `@name` of these people in a text. Of several matching names, the longest counts; of several people with this
 * name, the first.
 *
 * @param {string} text
 * @param {Named[]} people
 * @returns {{from: number, to: number, id: string}[]}
 */
export function findMentions(text, people) {
  const found = [];
  for (let from = text.indexOf('@'); from >= 0; from = text.indexOf('@', from + 1)) {
    /** @type {Named | undefined} */
    let best;
    for (const person of people) {
      if (person.name.length > (best?.name.length ?? 0) && isNameAt(text, from + 1, person.name)) best = person;
    }
    if (!best) continue;
    found.push({ from, to: from + 1 + best.name.length, id: best.id });
    from += best.name.length; // a name can contain `@`
  }
  return found;
}

/** Whether the text has this name at this position, and not only as the beginning of a longer word. @param {string} text @param {number} at @param {string} name */
function isNameAt(text, at, name) {
  if (!text.startsWith(name, at)) return false;
  return !/[\p{Script=Latin}\p{N}]$/u.test(name) || !/^[\p{Script=Latin}\p{N}]/u.test(text.slice(at + name.length));
}

/**
 * The content of a text message, with `mentionedInfo` if it mentions somebody.
 *
 * @param {string} text
 * @param {Named[]} people whom the text can mention, including `EVERYBODY`
 */
export function textContent(text, people) {
  const ids = [...new Set(findMentions(text, people).map((m) => m.id))];
  if (!ids.length) return { content: text };
  const mentionedInfo = ids.includes(EVERYBODY) ? { type: ALL, userIdList: [] } : { type: SOME, userIdList: ids };
  return { content: text, mentionedInfo };
}
