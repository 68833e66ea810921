/** The store and the backups of the last release. */

import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Nodes } from '../../support/configured-nodes.js';
import { binary } from '../../support/node-process.js';
import { succeeds } from '../support/features.js';
import { lastRelease, skip } from '../support/mixed-cluster.js';
import { TEXTS, readChat, sendChat } from '../support/stored-chat.js';

const ROUNDS = 30;

/** A node of the last release, with the chat once in its tables and once in its journal. */
async function oldNode(t) {
  const group = new Nodes();
  t.after(() => group.remove());
  const [node] = await group.start(1, {}, {}, ([one]) => (one.program = lastRelease));
  await sendChat(node);
  await succeeds(node, 'purge');
  await sendChat(node);
  return node;
}

async function assertWhole(node) {
  assert.deepEqual(await readChat(node), [...TEXTS, ...TEXTS]);
  await succeeds(node, 'verify');
}

test('an upgrade survives kills at any time', { skip }, async (t) => {
  const node = await oldNode(t);
  const original = join(node.group.directory, 'original');
  await node.stop();
  cpSync(node.data, original, { recursive: true });
  node.program = binary;
  const began = performance.now();
  await node.start();
  const duration = performance.now() - began;
  for (let round = 0; round < ROUNDS; round++) {
    await node.stop();
    rmSync(node.data, { recursive: true });
    cpSync(original, node.data, { recursive: true });
    for (const share of [round / ROUNDS, 1 - round / ROUNDS]) {
      node.spawn();
      // The moment of the kill is the input.
      await sleep(1.2 * share * duration);
      await node.stop();
    }
    await node.start();
    await assertWhole(node);
  }
});

test('its backup is restored', { skip }, async (t) => {
  const node = await oldNode(t);
  const backup = join(node.group.directory, 'backup');
  await succeeds(node, 'backup', backup);
  node.program = binary;
  const ways = [() => succeeds(node, 'restore', backup), () => cpSync(backup, node.data, { recursive: true })];
  for (const restore of ways) {
    await node.stop();
    rmSync(node.data, { recursive: true });
    await restore();
    await node.start();
    await assertWhole(node);
  }
});
