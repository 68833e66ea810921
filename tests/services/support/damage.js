/** Nodes with a chat in their tables, and what they say of damage. */

import { until } from '../../support/wait.js';
import { start, succeeds } from './features.js';
import { TEXTS, readChat, writeChat } from './stored-chat.js';

export const damagedFiles = (node) => node.metric('hongyan_store_damaged_files');
export const healed = (node) => until(() => node.log.includes('the store is healed'));

/** Nodes that all have the chat in a table. */
export async function cluster(t, settings, count = 2) {
  const { nodes } = await start(t, { count, settings });
  await writeChat(nodes[0]);
  await until(async () => (await readChat(nodes[1])).length === TEXTS.length);
  await succeeds(nodes[1], 'purge');
  return nodes;
}
