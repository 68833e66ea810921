/**
 * Mutes and bans in rows of tables: their badges, and the buttons for groups and chatrooms.
 */

import { h } from '../../view/dom.js';
import { ending, t } from '../language.js';
import { operation, toast } from './dialog.js';
import { checkbox } from './form.js';
import { badge } from './layout.js';
import { fullName, periodChoice, secondsIn } from './people.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Ends} Ends */
/** @typedef {{id: string, name: string}} Person */

/** @param {{muted?: number | null, banned?: number | null}} ends */
export const penaltyBadges = ({ muted, banned }) => [
  muted ? badge('warn', t('member.muted', { until: ending(muted) })) : null,
  muted && banned ? ' ' : null,
  banned ? badge('bad', t('user.banned', { until: ending(banned) })) : null,
];

/**
 * Adds `ends` to each row of a page.
 *
 * @template Row
 * @param {View} view
 * @param {Row[]} rows
 * @param {(row: Row) => import('../types.js').Offender} offenderOf
 * @returns {Promise<(Row & {ends: Ends})[]>}
 */
export async function withPenalties(view, rows, offenderOf) {
  if (rows.length === 0) return [];
  const { penalties } = await view.call('users.penalties', { of: rows.map(offenderOf) });
  return rows.map((row, n) => ({ ...row, ends: penalties[n] }));
}

/** The badges below the name of a user. @param {Ends} ends */
export const runningPenalties = ({ bannedFromApp, isOutside, ...inPlace }) =>
  h(
    'div',
    { class: 'penalties' },
    bannedFromApp ? badge('bad', t('penalty.app', { until: ending(bannedFromApp) })) : null,
    penaltyBadges(inPlace),
    isOutside ? badge('plain', t('penalty.outside')) : null,
  );

/**
 * Options of `operation` for a penalty that begins.
 * @param {object} place names the group or room
 * @param {Person} user
 */
const imposing = (place, user) => ({
  target: fullName(user),
  fields: periodChoice,
  request: (/** @type {import('../types.js').Values} */ values) => ({
    ...place,
    user: user.id,
    seconds: secondsIn(values),
  }),
  isInRow: true,
});

/**
 * Adds the choice to delete the user's recent messages to the options of a ban or a removal.
 *
 * @param {Parameters<typeof operation>[2]} options
 * @returns {Parameters<typeof operation>[2]}
 */
export const offeringDeletion = (options) => ({
  ...options,
  fields: () => [options.fields?.(), checkbox(t('deletion'), 'deleteMessages', { help: t('deletion.help') })].flat(),
  request: (values) => ({ ...options.request(values), deleteMessages: values.deleteMessages ? true : undefined }),
  done: ({ deleted }, success) => toast(deleted === undefined ? success : t('deletion.done', { n: deleted })),
});

/**
 * Options of `operation` for a penalty that ends.
 * @param {object} place names the group or room
 * @param {Person} user
 */
const lifting = (place, user) => ({
  target: fullName(user),
  request: () => ({ ...place, user: user.id }),
  isInRow: true,
});

/** @param {View} view @param {string} group @param {Person} user @param {boolean} [isMuted] */
export const groupMuteButton = (view, group, user, isMuted) =>
  isMuted
    ? operation(view, 'groups.unmute', lifting({ group }, user))
    : operation(view, 'groups.mute', imposing({ group }, user));

/**
 * Mute and ban, or their opposites.
 * @param {View} view
 * @param {string} room
 * @param {Person & Partial<import('../types.js').Penalties>} user
 */
export const roomPenaltyButtons = (view, room, user) => [
  user.muted
    ? operation(view, 'rooms.unmute', lifting({ room }, user))
    : operation(view, 'rooms.mute', imposing({ room }, user)),
  user.banned
    ? operation(view, 'rooms.unban', lifting({ room }, user))
    : operation(view, 'rooms.ban', offeringDeletion({ ...imposing({ room }, user), isDanger: true })),
];
