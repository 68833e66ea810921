/** A node that starts from a snapshot while it is cut off, and the data of two nodes afterwards. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { passes, until } from '../../support/wait.js';
import { COMPARED, DIFFERENCES, compareOnce, takeSnapshot } from './agreement.js';
import { Caller, admission } from './console.js';
import { becomes, startWithRelay } from './contacts.js';
import { succeeds } from './features.js';
import { newId } from './wire.js';

/** A node stores the position of a webhook this long after the previous one, at the latest. */
const POSITION_MS = 2_500;

/** The texts from ann to `user` that the back end finds at a node, sorted. */
export async function stored(node, user = 'bo') {
  const query = { userId: user, targetId: 'ann', startTime: Date.now() + 60_000, endTime: 0 };
  const { data } = await node.backend.try('v3/message/private/query', query);
  return data?.map(({ content }) => JSON.parse(content).content).sort();
}

/** Waits until `peer` has all that `author` has written. */
export async function replicate(author, peer) {
  const user = newId();
  await until(passes(() => author.backend.send('ann', user, 'barrier')));
  await until(async () => (await stored(peer, user))?.length);
}

export async function wipe(node) {
  await node.stop();
  rmSync(join(node.data, 'db'), { recursive: true });
}

export async function newLink(node) {
  return (await succeeds(node, 'console', '--name', 'root')).match(/#link=(\w+)/)[1];
}

export const signIn = (node, link) => new Caller(node.admin).useLink(link);

/** East has this many epochs. It starts from a snapshot while it is cut off, writes, and is linked again. */
export async function restoreWhileCutOff(t, epochs) {
  const { nodes, links, receiver, setCut } = await startWithRelay(t, { hooks: ['messages'] });
  const [east, west] = nodes;
  const tokens = { ann: await east.token('ann'), eve: await east.token('eve') };
  const root = await signIn(west, await newLink(west));
  await east.publish('ann', 'bo', '1 before the snapshot');
  await replicate(east, west);
  // An empty store begins an epoch, and is quicker than a start without the peer.
  for (let count = 1; count < epochs; count += 1) {
    await wipe(east);
    await east.start();
    await replicate(east, west);
  }
  const restore = takeSnapshot(east, east.data);
  receiver.answer = () => 503;
  await east.publish('ann', 'bo', '2 after the snapshot');
  await succeeds(east, 'user', 'remove', '--app', 'test', '--user', 'eve');
  await replicate(east, west);

  await east.stop();
  restore();
  links.setCut(east, true);
  receiver.answer = () => 200;
  await east.start();
  assert.equal(await admission(east, tokens.eve), 'welcome', 'a node that is cut off serves with what it has');
  await east.token('new');
  await east.publish('ann', 'bo', '3 while cut off');
  // Passing time is the input: the position becomes due while the node cannot know what it lacks.
  await sleep(POSITION_MS);
  await setCut(false);
  return { nodes, links, receiver, east, west, tokens, root };
}

export const ALL_TEXTS = ['1 before the snapshot', '2 after the snapshot', '3 while cut off'];

export async function assertHealed({ nodes, receiver, tokens }) {
  await until(() => receiver.texts().includes('2 after the snapshot'));
  for (const node of nodes) {
    await becomes(() => stored(node), ALL_TEXTS);
    assert.equal(await admission(node, tokens.ann), 'welcome');
    assert.notEqual(await admission(node, tokens.eve), 'welcome');
    await until(async () => {
      await compareOnce(nodes);
      return (await node.metric(COMPARED)) > 0;
    });
    await becomes(async () => (await node.status()).problems, []);
    assert.equal(await node.metric(DIFFERENCES), 0);
  }
}
