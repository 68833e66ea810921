// @ts-check
/** The time that all processes of the benchmark share. */

/** @returns {number} the system's monotonic clock, ms */
export function now() {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1000 + nanoseconds / 1e6;
}
