/** Snapshots of stores, and how nodes report that their data differs. */

import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export const COMPARED = 'hongyan_compared_items_total';
export const DIFFERENCES = 'hongyan_data_differences';
/** A node with this many recent epochs begins no further one as a precaution. */
export const MAX_EPOCHS = 8;
/** A node pauses its comparison in proportion to the duration of its reads, which is long on a busy machine. */
export const COMPARISON_MS = 500_000;

/** The first line in which a node has logged a difference, in any of its runs. */
export function alarmIn(node) {
  return /^.*(lacks data that another|the node serves nobody).*/m.exec(node.output)?.[0];
}

/** Copies the store in the data directory of a running node. Returns a function that restores it while the node is stopped. */
export function takeSnapshot(node, data) {
  const store = join(data, 'db');
  const snapshot = `${data}-snapshot`;
  node.process.kill('SIGSTOP');
  cpSync(store, snapshot, { recursive: true });
  node.process.kill('SIGCONT');
  return () => {
    // The directory itself stays. A node would recognise a copy by its creation time, which a snapshot keeps.
    for (const name of readdirSync(store)) rmSync(join(store, name), { recursive: true });
    cpSync(snapshot, store, { recursive: true });
  };
}
