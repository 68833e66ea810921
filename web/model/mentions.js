/**
 * Mentions: `@Ann` in a text, and `mentionedInfo` in its message. Pure.
 */

import { readMentions } from './fields.js';
import { fold } from './fold.js';

/** @typedef {{id: string, name: string, alias?: string}} Named `alias`: another name that a search finds */
/** @typedef {{from: number, to: number, id: string, typed?: boolean}} Mention the place of `@name` in a text, and the user. `typed`: not chosen in the list */

/** Stands for all members in lists of users. */
export const EVERYBODY = '*';

/** `mentionedInfo.type` */
const ALL = 1;
const SOME = 2;

/** A character of a word. In the excepted scripts, the next word or a particle follows without a space. */
const IN_WORD = String.raw`(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmr}\p{sc=Mymr}])[\p{L}\p{M}\p{N}_]`;
const ENDS_IN_WORD = new RegExp(`${IN_WORD}$`, 'u');
/** `Ann-Marie` and `ann.lee` are one word each. */
const CONTINUES_WORD = new RegExp(`^[-.]?${IN_WORD}`, 'u');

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
 * The name that is being typed after an `@`. It can have spaces, but not at its ends.
 *
 * @param {string} text
 * @param {number} caret
 * @returns {{from: number, query: string} | null} `from`: position of the `@`
 */
export function mentionQuery(text, caret) {
  const match = /(?:^|[^\p{Script=Latin}\p{N}._/=-])[@＠]((?! )(?:[^\s@＠]| (?!$)){0,32})$/u.exec(text.slice(Math.max(0, caret - 70), caret));
  return match ? { from: caret - match[1].length - 1, query: match[1] } : null;
}

/**
 * The member whose whole name after an `@` the user has just completed, or ended with a space or punctuation. There is none
 * if another member has this name, or within code.
 *
 * @template {Named} T
 * @param {string} text
 * @param {number} start where the typed characters begin
 * @param {number} caret where they end
 * @param {T[]} people
 * @returns {{person: T, from: number} | null}
 */
export function typedMention(text, start, caret, people) {
  const before = text.slice(0, start);
  const from = Math.max(before.lastIndexOf('@'), before.lastIndexOf('＠'));
  if (from < 0 || mentionQuery(text, from + 1)?.from !== from || before.split('\x60').length % 2 === 0) return null;

  const written = (/** @type {T} */ { name }) => text.slice(from + 1, from + 1 + name.length);
  const named = people.filter((one) => {
    const to = from + 1 + one.name.length;
    const isTouched = one.name !== '' && start <= to && to <= caret;
    return isTouched && written(one).toLowerCase() === one.name.toLowerCase() && isNameAt(text, from + 1, written(one));
  });
  const longest = named.filter(({ name }) => named.every((other) => other.name.length <= name.length));
  const exact = longest.filter((one) => written(one) === one.name);
  const [person, other] = exact.length ? exact : longest;
  return person && !other ? { person, from } : null;
}

/**
 * The members whose name or id contains the query; those whose name begins with it come first.
 *
 * @template {Named} T
 * @param {T[]} people
 * @param {string} query
 */
export function matching(people, query) {
  const wanted = fold(query.trim());
  const rank = (/** @type {T} */ { id, name, alias = '' }) => {
    const lower = fold(name);
    if (lower.startsWith(wanted)) return 0;
    if (lower.includes(wanted) || fold(alias).includes(wanted)) return 1;
    return fold(id).includes(wanted) ? 2 : 3;
  };
  const ranked = people.map((person) => ({ person, rank: rank(person) }));
  return ranked.filter((one) => one.rank < 3).sort((a, b) => a.rank - b.rank).map((one) => one.person);
}

/**
 * Finds `@name` of these people in a text. Of several matching names, the longest counts. People with the same name take turns, in their order.
 *
 * @param {string} text
 * @param {Named[]} people
 * @param {number} [limit] only this many are found
 * @returns {Mention[]}
 */
export function findMentions(text, people, limit = Infinity) {
  const found = [];
  /** How often each user was found. @type {Map<string, number>} */
  const counts = new Map();
  const count = (/** @type {Named} */ { id }) => counts.get(id) ?? 0;
  for (let from = text.indexOf('@'); from >= 0 && found.length < limit; from = text.indexOf('@', from + 1)) {
    /** @type {Named | undefined} */
    let best;
    for (const person of people) {
      const isBetter = person.name.length > (best?.name.length ?? 0) || (person.name === best?.name && count(person) < count(best));
      if (isBetter && isNameAt(text, from + 1, person.name)) best = person;
    }
    if (!best) continue;
    counts.set(best.id, count(best) + 1);
    found.push({ from, to: from + 1 + best.name.length, id: best.id });
    from += best.name.length; // a name can contain `@`
  }
  return found;
}

/** Whether the text has this name at this position, and not only as the beginning of a longer word. @param {string} text @param {number} at @param {string} name */
function isNameAt(text, at, name) {
  if (!text.startsWith(name, at)) return false;
  return !ENDS_IN_WORD.test(name) || !CONTINUES_WORD.test(text.slice(at + name.length));
}

/**
 * The mentions after the user has changed a text. Those that the change has touched are gone.
 *
 * @param {Mention[]} chosen
 * @param {string} before
 * @param {string} after
 * @param {number} caret the end of the change in `after`. It tells which of two equal names was deleted
 */
export function afterChange(chosen, before, after, caret) {
  let same = 0; // at the end
  while (same < Math.min(before.length, after.length - caret) && before.at(-1 - same) === after.at(-1 - same)) same++;
  let start = 0;
  while (start < Math.min(before.length, after.length) - same && before[start] === after[start]) start++;
  const shift = after.length - before.length;
  return chosen.flatMap((one) => {
    if (one.from >= before.length - same) return [{ ...one, from: one.from + shift, to: one.to + shift }];
    return one.to <= start && isNameAt(after, one.from, before.slice(one.from, one.to)) ? [one] : [];
  });
}

/** The field of a content that mentions these users, if there are any. @param {string[]} users can include `EVERYBODY` */
export function mentionFields(users) {
  if (!users.length) return {};
  return { mentionedInfo: users.includes(EVERYBODY) ? { type: ALL, userIdList: [] } : { type: SOME, userIdList: [...new Set(users)] } };
}
