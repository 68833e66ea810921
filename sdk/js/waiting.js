/**
 * Decides after which refusals of the server a frame is repeated by the *outbox* (the unanswered sends and requests),
 * and keeps the resulting pauses.
 *
 * A pause holds back one *lane*, whose frames keep their order: all messages, the messages to one chatroom, or the
 * requests of one type.
 *
 * Pure: time is an argument.
 */

/** @typedef {import('./errors.js').HongyanError} HongyanError */

/** Refusals that have changed nothing and end by themselves. The daily limits have other codes. */
const PASSING_CODES = new Set(['busy', 'rate_limited', 'slow_mode']);

/** Pause if the server has sent no `retry_after`, ms. */
const DEFAULT_PAUSE = 1000;

/**
 * The shortest pause, ms. The server can name a few ms, but repeating that often would use up the user's frame rate.
 */
const MIN_PAUSE = 100;

/** The longest pause, ms. A refusal that lasts longer is reported to the caller instead. */
const MAX_PAUSE = 300_000;

/** Requests that undo those of another type share its lane. */
const SHARED_LANES = new Map([
  ['unblock', 'block'],
  ['room_leave', 'room_join'],
  ['mark_unread', 'read'],
  ['remove', 'read'],
  ['friend_remove', 'friend_add'],
  ['hosted_leave', 'hosted_join'],
  ['group_remove', 'group_add'],
]);

/** The lane of all messages. */
export const MESSAGES = 'send';

/** The lane of the messages to one conversation. @param {{kind: number, target: string}} frame */
export function conversationLane({ kind, target }) {
  return `${MESSAGES} ${kind} ${target}`;
}

/** @param {{t: string}} frame */
export function requestLane({ t }) {
  return SHARED_LANES.get(t) ?? t;
}

/** The time until a refused frame can be repeated, ms. @param {HongyanError} error */
export function pauseAfter(error) {
  return Math.max(MIN_PAUSE, error.retryAfter ?? DEFAULT_PAUSE);
}

/** Whether the server has named a time for the next attempt that is worth waiting for. @param {HongyanError} error */
export function hasShortPause(error) {
  return error.retryAfter !== undefined && error.retryAfter <= MAX_PAUSE;
}

/** Whether the same frame can succeed after a short pause. @param {HongyanError} error */
export function endsSoon(error) {
  return PASSING_CODES.has(error.code) && hasShortPause(error);
}

/**
 * @typedef {object} Pause
 * @property {number} until ms
 * @property {HongyanError} error the refusal
 * @property {boolean} isChosen the refused frame waits for limits. Otherwise, it is a message that the SDK repeats in
 *   any case
 */

export class Pauses {
  /** @type {Map<string, Pause>} by lane */
  #pauses = new Map();

  /** Begins a pause, unless the lane has a longer one. @param {string} lane @param {Pause} pause */
  add(lane, pause) {
    if (pause.until >= (this.#pauses.get(lane)?.until ?? 0)) this.#pauses.set(lane, pause);
  }

  /** @param {string} lane */
  get(lane) {
    return this.#pauses.get(lane);
  }

  /** Forgets the pauses that have ended. @param {number} now */
  expire(now) {
    for (const [lane, { until }] of this.#pauses) if (until <= now) this.#pauses.delete(lane);
  }

  clear() {
    this.#pauses.clear();
  }

  /** When the next pause ends, or Infinity. */
  deadline() {
    return Math.min(...[...this.#pauses.values()].map(({ until }) => until));
  }
}
