/**
 * Estimates the server's time and creates message ids from it.
 *
 * Clients sort a conversation by message id. A reply therefore needs a later time than the message before
 * it, even if the clocks of two nodes differ.
 *
 * Pure: local time and randomness are arguments.
 */

import { ulid, ulidTime } from './ulid.js';

/** Messages that are further ahead of the server's time are ignored, ms. The server refuses ids that are 60 s ahead. */
const MAX_AHEAD = 30_000;

/** Smaller errors of the estimate are not corrected during a session, ms. */
const TOLERANCE = 1000;

export class Clock {
  /** Server time minus local time, ms. */
  offset = 0;

  /** Time of the newest message that was sent or received, ms. */
  #newest = 0;

  /** @param {number} now @param {number} time the server's time at `now` */
  set(now, time) {
    if (Number.isFinite(time)) this.offset = Math.round(time - now);
  }

  /**
   * Corrects an estimate that is behind, because a monotonic clock can stop while the device sleeps.
   *
   * @param {number} now
   * @param {number} time the server's time at some moment before `now`
   */
  atLeast(now, time) {
    if (time > now + this.offset + TOLERANCE) this.set(now, time);
  }

  /** Ensures that later ids are greater than this one. @param {number} now @param {any} id of a message that was received */
  observe(now, id) {
    const time = ulidTime(id);
    if (time > this.#newest && time <= now + this.offset + MAX_AHEAD) this.#newest = time;
  }

  /** Creates the id of a new message. @param {number} now @param {() => number} random */
  nextId(now, random) {
    const time = now + this.offset;
    // After a correction of the clock, the earlier ids of this client can lie in the future.
    this.#newest = this.#newest <= time + MAX_AHEAD ? Math.max(time, this.#newest + 1) : time;
    return ulid(this.#newest, random);
  }
}
