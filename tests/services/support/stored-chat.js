/** A conversation for tests in which data has to survive. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { succeeds } from './features.js';
import { Users } from './users.js';

/** Enough for several blocks of a table, also when it is compressed. */
export const TEXTS = Array.from({ length: 300 }, (_, n) => createHash('sha512').update(`${n}`).digest('hex').repeat(4));

async function asUser(node, name, work) {
  const users = new Users();
  try {
    return await work(await users.connect(node, name));
  } finally {
    await users.disconnect();
  }
}

/** Ann sends the texts to Bo. */
export async function sendChat(node) {
  await asUser(node, 'ann', async (ann) => {
    const send = (content) => ann.send({ kind: 1, target: 'bo', type: 'RC:TxtMsg', content: { content } });
    for (let at = 0; at < TEXTS.length; at += 50) await Promise.all(TEXTS.slice(at, at + 50).map(send));
  });
}

/** Sends the texts. In an embedded store, a purge then moves them from the journals into tables. */
export async function writeChat(node) {
  await sendChat(node);
  if (!node.group.settings['store.url']) await succeeds(node, 'purge');
}

/** The texts that Bo has from Ann, oldest first. */
export function readChat(node) {
  return asUser(node, 'bo', async (bo) => {
    const messages = [];
    for (let page = { more: true }; page.more; messages.unshift(...page.messages))
      page = await bo.history(1, 'ann', { before: messages[0]?.id, limit: 100 });
    return messages.map(({ content }) => content.content);
  });
}

/** Runs a command that has to fail, and returns its output. */
export async function fails(node, ...words) {
  const { code, text } = await node.command(...words);
  assert.equal(code, 1, text);
  return text;
}
