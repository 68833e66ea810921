/**
 * A new ban or mute replaces the running one, even if it is shorter. This note says so in the dialog.
 */

import { fill, h } from '../../view/dom.js';
import { ending, t } from '../language.js';
import { note } from './layout.js';

/** @typedef {import('../types.js').Ends} Ends */

/** The operations that replace a penalty. @type {Record<string, Exclude<keyof Ends, 'isOutside'>>} */
const REPLACES = {
  'users.ban': 'bannedFromApp',
  'groups.mute': 'muted',
  'rooms.mute': 'muted',
  'rooms.ban': 'banned',
};

/**
 * @param {import('../types.js').View} view
 * @param {string} name of the operation
 * @returns null if the operation replaces no penalty
 */
export function replacedNote(view, name) {
  const penalty = REPLACES[name];
  if (!penalty) return null;
  const element = h('div', { class: 'slot', role: 'status' });
  let shown = '';

  /**
   * Shows what a request would replace.
   * @param {Partial<import('../types.js').Offender>} request
   * @returns {Promise<boolean>} whether that is a penalty which the note has not shown yet
   */
  async function update({ user, group, room }) {
    if (!user) return false;
    const { penalties } = await view.call('users.penalties', { of: [{ user, group, room }] });
    const until = penalties[0][penalty];
    const previous = shown;
    shown = until ? `${user} ${until}` : '';

    const key = penalty === 'muted' ? 'replaces.mute' : 'replaces.ban';
    fill(element, until ? note('warn', t(key, { until: ending(until) })) : null);
    return shown !== '' && shown !== previous;
  }
  return { element, update };
}
