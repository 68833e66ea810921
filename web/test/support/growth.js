/** How the work of a function grows with its input. The speed of the machine does not matter. */

import assert from 'node:assert/strict';

const PARTS = 50;
/** Quadratic work would take `PARTS` times as long for the whole as for its parts. */
const MAX_RATIO = 10;
/** Shorter times cannot be compared, because the compiler and the garbage collector use as much. */
const NOISE_SECONDS = 1;

function cpuSeconds(work) {
  const before = process.cpuUsage();
  work();
  return process.cpuUsage(before).user / 1e6;
}

/** Checks that `work(length)` costs about as much as the same length in small parts. */
export function assertLinear(work, length, what) {
  const whole = cpuSeconds(() => work(length));
  if (whole < NOISE_SECONDS) return;

  const parts = cpuSeconds(() => {
    for (let part = 0; part < PARTS; part++) work(length / PARTS);
  });
  assert.ok(whole < MAX_RATIO * parts, `${what}: ${whole} s at once, but ${parts} s in ${PARTS} parts`);
}
