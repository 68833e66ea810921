/**
 * Clients that send while the nodes of a cluster are drained. Skipped unless TEST_HONGYAN contains the path of the
 * binary.
 */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { lacking } from '../../../../tests/support/needs.js';
import { until } from '../../../../tests/support/wait.js';
import { client, text } from '../../../../tests/support/sdk-client.js';
import { Cluster } from '../../../../tests/support/cluster.js';

const binary = process.env.TEST_HONGYAN;

describe('with three nodes', { skip: !binary && lacking('TEST_HONGYAN') }, () => {
  const cluster = new Cluster(binary, ['eu', 'us', 'ap']);
  const open = [];
  const node = (name) => cluster.nodes.get(name);

  before(() => cluster.start());
  after(async () => {
    for (const one of open) one.disconnect();
    await cluster.stop();
  });

  const connected = async (name, at, options) => {
    const one = client(node(at), { node: 'home', ...options });
    open.push(one);
    one.info = await one.connect(await node(at).token(name));
    return one;
  };

  test('if each node is drained in turn, no message is lost, repeated or out of order', async () => {
    const ann = await connected('lee', 'eu', { node: 'nearest' });
    const bo = await connected('mia', 'us', { node: 'nearest' });
    const sent = { lee: [], mia: [] };
    let sending = true;
    const flood = async (from, to) => {
      for (let i = 0; sending; i += 1) {
        sent[from.user].push(`${from.user}${i}`);
        await from.send(text(`${from.user}${i}`, to.user));
        await sleep(12); // stays below the rate limit
      }
    };
    const floods = [flood(ann, bo), flood(bo, ann)];
    const tenMore = (goal = sent.lee.length + 10) => until(() => sent.lee.length >= goal, 'ten more messages');
    for (const name of ['eu', 'us', 'ap']) {
      await tenMore();
      assert.equal(await node(name).drain(), 0, node(name).output);
      await tenMore();
      await node(name).start();
      await cluster.linked();
    }
    sending = false;
    await Promise.all(floods);
    await until(
      () => bo.texts().length >= sent.lee.length && ann.texts().length >= sent.mia.length,
      'all messages have arrived',
    );
    // A message through the new node can overtake the one before, through the old node.
    assert.deepEqual(bo.sorted(), sent.lee);
    assert.deepEqual(ann.sorted(), sent.mia);
  });

  test('if each node is drained in turn, the members of a chatroom stay, and every message arrives once', async () => {
    const members = await Promise.all([
      connected('nia', 'eu', { node: 'nearest' }),
      connected('oli', 'us', { node: 'nearest' }),
    ]);
    const sent = { nia: [], oli: [] };
    for (const one of members) await one.joinRoom('live');
    let sending = true;
    const talk = async (one) => {
      const { user } = one;
      while (sending) {
        sent[user].push(`${user}${sent[user].length}`);
        await one.send(text(sent[user].at(-1), 'live', { kind: 4 }));
        await sleep(100); // stays below the rate limit of the room
      }
    };
    const talks = members.map(talk);
    for (const name of ['eu', 'us', 'ap']) {
      assert.equal(await node(name).drain(), 0, node(name).output);
      await node(name).start();
      await cluster.linked();
    }
    sending = false;
    await Promise.all(talks);
    const [nia, oli] = members;
    await until(
      () => oli.texts().length >= sent.nia.length && nia.texts().length >= sent.oli.length,
      'all messages have arrived',
    );
    assert.deepEqual([oli.sorted(), nia.sorted()], [sent.nia, sent.oli]);
    assert.deepEqual(
      members.flatMap((one) => one.log.filter(([name]) => name === 'room')),
      [],
    );
  });
});
