/** What a call record says. Pure. */

import { readRecord } from '../../sdk/js/host/content.js';
import { duration } from '../format.js';
import { keyOf } from './conversation.js';

/** @typedef {import('./types.js').Message} Message */

/**
 * What has become of a call, for the user who has this message. undefined: it is no record.
 * @param {Message} m
 * @param {number} now the server's time, ms
 * @param {string} [me] the user's id. A group call rings only for some members
 */
export const recordOf = (m, now, me = '') => readRecord(m, { user: m.mine ? m.from : me, now }) ?? undefined;

/** Whether somebody is in a group call, according to its record. @param {ReturnType<typeof recordOf>} record */
export const runs = (record) => record?.isGroup === true && record.people.length > 0;

/**
 * The message as its record is shown. A member who only reads along has missed no call, and sees what the caller sees.
 * @param {Message} m
 * @param {import('./notices.js').Names} people
 * @returns {Message}
 */
export const asShown = (m, people) =>
  m.call && people.group?.(keyOf(m.kind, m.target))?.role === 'read' ? { ...m, mine: true } : m;

/** Whether it is the record of a call that has given way, because both users have dialled. @param {Message} m */
export const isCrossed = (m) => recordOf(m, m.time)?.outcome === 'crossed';

/**
 * Whether it is the record of a call that waits for the user's answer.
 * @param {Message} m
 * @param {number} now
 * @param {string} [me]
 */
export const isInvitation = (m, now, me) =>
  (!m.mine || Boolean(m.call?.ring)) && recordOf(m, now, me)?.outcome === 'ringing';

/** The key of the text that names a call. @param {{isVideo: boolean}} call */
export const titleKey = ({ isVideo }) => (isVideo ? 'call.video' : 'call.voice');

/**
 * @param {NonNullable<ReturnType<typeof recordOf>>} record
 * @param {import('./notices.js').Translate} t
 */
export function outcomeText(record, t) {
  const { isGroup, isFull, outcome, seconds } = record;
  if (runs(record)) return t(isFull ? 'call.full' : 'call.running');
  if (isGroup && (outcome === 'no_answer' || outcome === 'cancelled')) return t('call.nobody');
  return outcome === 'crossed' ? '' : t(`call.${outcome}`, { time: t.number(duration(seconds)) });
}

/**
 * Describes a call in one line. It names only a final outcome, because a notification cannot be updated later.
 * @param {Message} m
 * @param {import('./notices.js').Translate} t
 * @param {number} now
 * @param {string} me
 */
export function recordLine(m, t, now, me) {
  const record = recordOf(m, now, me);
  if (!record) return '';

  const isOver = record.outcome !== 'ringing' && record.outcome !== 'active' && !runs(record);
  return `[${t(titleKey(record))}] ${isOver ? outcomeText(record, t) : ''}`.trim();
}
