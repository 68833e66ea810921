/**
 * Combines the changes of a group, so that a burst of them causes few requests.
 */

/** Shortest and longest pause, ms. */
const SHORTEST = 250;
const LONGEST = 3000;
const LONGEST_AFTER_HINT = 30_000;

/** The server counts the members for each answer, so a larger group gets a longer pause: 1 ms per member. @param {number} [members] */
export const pauseFor = (members = 0) => Math.min(LONGEST, Math.max(SHORTEST, members));

/** The pause after `group_changed`, which all members can get each second: 10 ms per member. @param {number} [members] */
export const pauseAfterHint = (members = 0) => Math.min(LONGEST_AFTER_HINT, Math.max(SHORTEST, 10 * members));

/**
 * Returns a function that calls `run` at once. Further calls with the same key during the pause lead to one more run after it.
 *
 * @param {(key: string) => void} run
 * @param {(key: string) => number} pause ms
 * @returns {(key: string) => void}
 */
export function throttled(run, pause) {
  /** Keys in their pause → whether another run follows. @type {Map<string, boolean>} */
  const pausing = new Map();
  /** @param {string} key */
  function begin(key) {
    pausing.set(key, false);
    setTimeout(() => (pausing.get(key) ? begin(key) : pausing.delete(key)), pause(key));
    run(key);
  }
  return (key) => void (pausing.has(key) ? pausing.set(key, true) : begin(key));
}
