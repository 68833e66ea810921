/**
 * The names in a text that are mentions.
 */

import { EVERYBODY, findMentions, mentionedUsers } from '../model/mentions.js';
import { LANGUAGES } from '../texts/words.js';

/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {{id: string, name: string, isMe: boolean}} Mention a name that is highlighted */

/**
 * The names that a text can have for these users.
 * @param {Ui} ui
 * @param {string[]} users
 * @param {import('../model/people.js').People} people
 */
export function mentionable(ui, users, people) {
  if (!users.length) return [];

  const everybody = [ui.t('mention.all'), ...Object.values(LANGUAGES).map(({ everyone }) => everyone)];
  return users.flatMap((id) => (id === EVERYBODY ? everybody : people.publicNames(id)).map((name) => ({ id, name })));
}

/** @param {Ui} ui @param {string[]} users @param {import('../model/people.js').People} people @returns {Mention[]} */
export function mentionValues(ui, users, people) {
  return mentionable(ui, users, people).map((one) => ({ ...one, isMe: [people.me.id, EVERYBODY].includes(one.id) }));
}

/**
 * The mentions in the line of a message.
 *
 * @param {Ui} ui
 * @param {import('../model/types.js').Message} message
 * @param {string} line
 * @param {import('../model/people.js').People} people
 */
export function mentionsIn(ui, message, line, people) {
  return findMentions(line, mentionable(ui, mentionedUsers(message.content), people));
}
