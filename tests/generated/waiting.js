/** Waits with deadlines. */

import { setTimeout as sleep } from 'node:timers/promises';

/** Calls `attempt` until `isFinal` accepts its result or `ms` have passed. Returns the last result. */
export async function repeat(ms, attempt, isFinal = Boolean) {
  const deadline = Date.now() + ms;
  for (let pause = 5; ; pause = Math.min(pause * 1.5, 500)) {
    const result = await attempt();
    if (isFinal(result) || Date.now() > deadline) return result;
    await sleep(pause);
  }
}

/** The result of `promise`, or `otherwise` after `ms`. */
export function within(ms, promise, otherwise) {
  let timer;
  const late = new Promise((resolve) => (timer = setTimeout(resolve, ms, otherwise)));
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}
