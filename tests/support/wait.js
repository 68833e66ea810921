/**
 * How tests wait. There is one deadline, and it is generous: it only ends a test that would otherwise hang.
 *
 * To show that something does not happen, do not wait for a time. Call `settled` of admin.js, or wait for a later message.
 */

import { AssertionError } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';

/** In milliseconds. `TEST_PATIENCE=3` makes it three times as long. */
export const DEADLINE = 60_000 * Number(process.env.TEST_PATIENCE || 1);

/** The pauses between two attempts grow up to this many milliseconds. */
const MAX_PAUSE = 100;

/**
 * Waits for a promise, or calls a function until its result is truthy. Returns the result.
 *
 * A failed assertion in the function means "not yet". At the deadline, the last one is the cause of the error.
 *
 * @template T
 * @param {Promise<T> | (() => T | Promise<T>)} condition
 * @param {string} [what] completes "still waiting for: "
 * @returns {Promise<T>}
 */
export async function until(condition, what = String(condition)) {
  const late = new Error(`after ${DEADLINE / 1000} s, still waiting for: ${what}`);
  const wait = new AbortController();

  const poll = async () => {
    for (let pause = 2; ; pause = Math.min(pause * 1.5, MAX_PAUSE)) {
      try {
        const result = await condition();
        if (result) return result;
      } catch (error) {
        if (!(error instanceof AssertionError)) throw error;
        late.cause = error;
      }
      await sleep(pause, undefined, { signal: wait.signal });
    }
  };
  const deadline = sleep(DEADLINE, undefined, { signal: wait.signal }).then(() => Promise.reject(late));

  try {
    return await Promise.race([typeof condition === 'function' ? poll() : condition, deadline]);
  } finally {
    wait.abort();
  }
}

/**
 * A condition for `until` that is true once all assertions of `check` pass: `until(passes(() => assert.equal(…)))`.
 *
 * @param {() => unknown} check
 */
export function passes(check) {
  const condition = async () => {
    await check();
    return true;
  };
  return Object.assign(condition, { toString: () => String(check) });
}
