/**
 * Reads the *record* of a call: the one message that stands for it in the conversation. The node marks that message
 * with `call`, and keeps the state of the call in its `expansion` (docs/protocol.md).
 *
 * Pure: time is an argument.
 */

import { ringsOf } from './rings.js';
import { capacityOf, foldSeats } from './seats.js';

/**
 * @typedef {'ringing' | 'active' | 'finished' | 'missed' | 'no_answer' | 'cancelled' | 'declined' | 'busy' | 'failed'
 *   | 'crossed'} Outcome
 * @typedef {import('../message.js').Message} Message
 *
 * @typedef {object} Reading
 * @property {boolean} isVideo
 * @property {boolean} isOutgoing
 * @property {boolean} isGroup
 * @property {Outcome} outcome for the user who reads
 * @property {number} seconds for how long people have talked; 0 until the end
 * @property {string[]} people the users who are in a group call now
 * @property {string[]} everybody the users who have ever been in it, except erased ones
 * @property {boolean} isFull
 * @property {boolean} isRemoved a moderator has removed the user, who cannot join again
 */

/** For how long a call rings if the node does not say, seconds. */
export const DEFAULT_RING = 60;

/** A call without an end counts as finished after this time, ms. All of its devices have vanished. */
const LONGEST_CALL = 12 * 3_600_000;

/**
 * @param {Pick<Message, 'id' | 'from' | 'time' | 'call' | 'expansion' | 'recalled'>} message
 * @param {{user: string | null, now: number, ring?: number}} reader `now`: the server's time, ms; `ring`: of
 *   `callSettings`
 * @returns {Reading | null} null: it is no record
 */
export function readRecord(message, { user, now, ring = DEFAULT_RING }) {
  const { call, expansion: keys = {} } = message;
  if (!call || message.recalled) return null;

  const age = now - message.time;
  const common = { isVideo: call.video, isOutgoing: message.from === user, isGroup: Boolean(call.ring) };
  if (!call.ring) {
    const seconds = Math.max(0, Math.round((Number(keys.ended) - Number(keys.began)) / 1000) || 0);
    const outcome = seconds > 0 ? 'finished' : outcomeForCaller(keys, age, age < ring * 1000);
    const isUnanswered = !keys.selected && ['cancelled', 'busy', 'no_answer', 'failed'].includes(outcome);
    const isMissed = isUnanswered && !common.isOutgoing;
    const noSeats = { people: [], everybody: [], isFull: false, isRemoved: false };
    return { ...common, ...noSeats, outcome: isMissed ? 'missed' : outcome, seconds };
  }

  const { seats, seconds } = foldSeats(message, keys);
  const occupants = seats.filter((seat) => !seat.end && age <= LONGEST_CALL).map((seat) => seat.user);
  const people = occupants.filter(Boolean);
  const seated = new Set(seats.filter(({ end, left }) => !end || left !== undefined).map((seat) => seat.user));
  const everybody = [...seated].filter(Boolean);
  const rung = ringsOf(message, keys).get(user ?? '');
  const isAwaited = rung && !hasReacted(user, rung, seats, keys);

  /** @returns {Outcome} */
  const outcome = () => {
    if (people.length > 0) return isAwaited && now - rung.at < ring * 1000 ? 'ringing' : 'active';
    if (rung && !seats.some((seat) => seat.user === user)) return isAwaited ? 'missed' : 'declined';
    if (seated.size > 1) return 'finished';
    return keys.end === 'cancelled' ? 'cancelled' : 'no_answer';
  };
  const isFull = occupants.length >= capacityOf(call);
  const isRemoved = seats.some((seat) => seat.user === user && keys[`removed:${seat.seat}`]);
  const length = people.length > 0 ? 0 : seconds;
  return { ...common, people, everybody, isFull, isRemoved, outcome: outcome(), seconds: length };
}

/**
 * Whether a user has declined a ring, or has been in the call since the ring began.
 *
 * @param {string | null} user
 * @param {import('./rings.js').Ring} ring
 * @param {import('./seats.js').Seat[]} seats
 * @param {Record<string, string | undefined>} keys
 */
export function hasReacted(user, { at }, seats, keys) {
  const hasSat = seats.some((seat) => seat.user === user && (!seat.end || (seat.left ?? seat.at) >= at));
  return hasSat || Boolean(keys[`refusal:${at}:${user}`]);
}

/** @param {Record<string, string>} keys @param {number} age ms @param {boolean} rings @returns {Outcome} */
function outcomeForCaller({ selected, end, refusal }, age, rings) {
  if (end === 'crossed' || end === 'failed') return end;
  if (selected) return end || age > LONGEST_CALL ? 'finished' : 'active';

  const reason = end ?? refusal;
  if (reason === 'declined' || reason === 'busy' || reason === 'no_answer') return reason;
  if (reason) return 'cancelled';
  return rings ? 'ringing' : 'no_answer';
}
