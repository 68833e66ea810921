/** A random number generator (mulberry32). The same seed returns the same numbers. */
export function seeded(seed) {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

/**
 * Runs `scenario(random, seed)` for many seeds. A failure prints its seed, and `SEED=…` replays it. `RUNS=…`
 * changes the number of seeds. Without `TEST_LONG`, only a quarter of them run, but at least 50.
 */
export async function forSeeds(runs, scenario, isSelected = () => true) {
  const only = process.env.SEED;
  const count = process.env.TEST_LONG ? runs : Math.max(Math.min(runs, 50), runs / 4);
  const seeds = only ? [Number(only)] : Array.from({ length: Number(process.env.RUNS ?? count) }, (_, i) => i + 1).filter(isSelected);
  for (const seed of seeds) {
    try {
      await scenario(seeded(seed), seed);
    } catch (cause) {
      console.error(`SEED=${seed}`);
      throw new Error(`SEED=${seed}: ${cause.stack}`, { cause });
    }
  }
}

/** Which part of the tests runs in this process. */
export const part = { isExtended: false };

/** The same for expensive scenarios. The main part runs every tenth seed, and the extended part the others. */
export function forSplitSeeds(runs, scenario) {
  return forSeeds(runs, scenario, (seed) => (seed % 10 !== 1) === part.isExtended);
}
