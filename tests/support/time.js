/** The times that nodes and clients record. */

import { setTimeout as sleep } from 'node:timers/promises';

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
