/**
 * The entries of the menus with which users report a person, and moderators act. Their dialogs are loaded on first use.
 * message-moderation.js has the entries of a message.
 */

import { keyOf, KIND } from '../model/conversation.js';
import { parts } from '../parts.js';

/** @typedef {import('../view/moderation.js').Needs & import('./assembly.js').Needs<'navigation' | 'actions'>} Needs */
/** @typedef {import('../view/menu.js').Action} Action */
/** @typedef {Awaited<ReturnType<typeof parts.moderation>>} Dialogs */

/**
 * @param {Needs} page
 * @param {string} key of the label
 * @param {Action['icon']} icon
 * @param {(dialogs: Dialogs) => unknown} open
 * @returns {Action}
 */
export function entry(page, key, icon, open) {
  return { label: page.ui.t(key), icon, run: () => page.navigation.whenLoaded(parts.moderation(), open) };
}

/** @typedef {import('../view/moderation.js').Offender} Offender */

/**
 * `Rights.moderates` for the group of a place.
 * @param {Needs} page
 * @param {{kind: number, target: string}} place
 * @param {string} [other] another user, against whom the moderator also has to be able to act
 */
export function moderates({ store: { rights, people } }, place, other = '') {
  return rights.moderates(place, people.group(keyOf(place.kind, place.target)), other);
}

/** Whether the user may act against this other one. @param {Needs} page @param {Offender} offender */
export function outranks(page, { place, user }) {
  return user !== page.store.people.me.id && moderates(page, place, user);
}

/** Mute or Unmute, and Ban, if the user may impose them. @param {Needs} page @param {Offender} offender @returns {Action[]} */
export function penaltyEntries(page, offender) {
  const { place, user, items, isMuted } = offender;
  if (!outranks(page, offender)) return [];

  const prefix = items ? 'moderate' : 'moderate.person';
  const mute = isMuted
    ? entry(page, 'mute.lift', 'silent', (dialogs) => dialogs.unmute(page, offender))
    : entry(page, `${prefix}.mute`, 'silent', (dialogs) => dialogs.penalise(page, offender, 'mute'));
  const { role, roles } = page.store.people.group(keyOf(place.kind, place.target)) ?? {};
  // Where the back end gives the roles, only it removes members. A reader cannot write anyway.
  if (role) return roles?.[user] === 'read' && !isMuted ? [] : [mute];
  return [mute, entry(page, `${prefix}.ban`, 'block', (dialogs) => dialogs.penalise(page, offender, 'ban'))];
}

/**
 * Report, for a card and for the menu of a chat with one person.
 * @param {Needs} page
 * @param {string} user
 * @returns {Action[]}
 */
function personEntries(page, user) {
  const { rights, people } = page.store;
  if (!rights.mayReport || user === people.me.id) return [];
  return [entry(page, 'report', 'flag', (dialogs) => dialogs.reportUser(page, user))];
}

/**
 * For the menu of a conversation.
 * @param {Needs} page
 * @param {import('../model/types.js').Conversation} c
 * @returns {Action[]}
 */
function conversationEntries(page, c) {
  if (!moderates(page, c)) return [];

  const penalties = entry(page, 'penalties', 'block', (dialogs) => dialogs.showPenalties(page, c));
  if (c.kind !== KIND.room) return [penalties];
  return [entry(page, 'slow.set', 'clock', (dialogs) => dialogs.setSlowMode(page, c)), penalties];
}

/** @param {Needs} page @returns {import('./features.js').Feature} */
export const moderation = (page) => ({
  menuEntries: {
    conversation: (c) => conversationEntries(page, c),
    person: (user) => personEntries(page, user),
    member: (offender) => penaltyEntries(page, offender),
  },
});
