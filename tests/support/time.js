/** The times that nodes and clients record. */

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from './wait.js';

/** The clock of a node can be ahead of the system's by this many milliseconds. */
const MAX_LEAD = 1000;

/** Whether a time in milliseconds since 1970 is between the start of this process and now. @param {number} time */
export function isRecent(time) {
  return time >= Math.floor(performance.timeOrigin) && time <= Date.now() + MAX_LEAD;
}

/** Tokens, revocations and ids have times in milliseconds. This keeps two of them apart. */
export function nextMillisecond() {
  return sleep(5);
}

/**
 * Runs steps that have to end before a timer of the product does, such as the lifetime of a token. An attempt that
 * took too long proves nothing, so it is repeated. The first one that was in time decides: this returns its result,
 * or throws its error.
 *
 * @template T
 * @param {number} ms
 * @param {() => Promise<T>} attempt
 * @param {() => unknown} [undo] runs after each late attempt
 * @returns {Promise<T>}
 */
export async function inTime(ms, attempt, undo) {
  const { outcome } = await until(async () => {
    const began = performance.now();
    const outcome = attempt();
    await Promise.allSettled([outcome]);
    if (performance.now() - began < ms) return { outcome };

    await undo?.();
  }, `an attempt that takes less than ${ms} ms`);
  return outcome;
}
