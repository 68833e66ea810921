/** Random tests that a seed replays. */

import { isLong } from './needs.js';

/** Without `TEST_LONG`, a test runs a quarter of its seeds, but not fewer than this. */
const MIN_SEEDS = 50;

/** A generator of random numbers from 0 to below 1 (mulberry32). The same seed returns the same numbers. */
export function seeded(seed) {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let bits = Math.imul(state ^ (state >>> 15), state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  };
}

function countSeeds(runs) {
  if (process.env.RUNS !== undefined) return Number(process.env.RUNS);
  if (isLong) return runs;
  return Math.max(Math.min(runs, MIN_SEEDS), runs / 4);
}

function chooseSeeds(runs, isSelected) {
  if (process.env.SEED) return [Number(process.env.SEED)];
  return Array.from({ length: countSeeds(runs) }, (_, index) => index + 1).filter(isSelected);
}

/**
 * Runs a scenario with many seeds. A failure prints its seed, and `SEED=…` replays it. `RUNS=…` sets the number of
 * seeds.
 *
 * @param {number} runs the number of seeds with `TEST_LONG`
 * @param {(random: () => number, seed: number) => unknown} scenario
 * @param {(seed: number) => boolean} [isSelected]
 */
export async function forSeeds(runs, scenario, isSelected = () => true) {
  for (const seed of chooseSeeds(runs, isSelected)) {
    try {
      await scenario(seeded(seed), seed);
    } catch (cause) {
      console.error(`SEED=${seed}`);
      throw new Error(`SEED=${seed}: ${cause.stack}`, { cause });
    }
  }
}
