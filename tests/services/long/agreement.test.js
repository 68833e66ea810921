/** After a partition, a restored snapshot or a lost disk, nodes show the same data. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, test } from 'node:test';
import { alarmIn } from '../support/agreement.js';
import { admission, post } from '../support/console.js';
import { becomes, ids, startWithRelay } from '../support/contacts.js';
import { succeeds } from '../support/features.js';
import { say as publish } from '../support/push.js';
import { device, messages, newId, received, say, texts, to } from '../support/wire.js';
import { assertHealed, newLink, replicate, restoreWhileCutOff, signIn, wipe } from '../support/snapshots.js';

describe('agreement', { concurrency: true }, () => {
  test('a node with four epochs that starts from a snapshot while it is cut off catches up', async (t) => {
    const cluster = await restoreWhileCutOff(t, 4);
    await assertHealed(cluster);
    for (const node of cluster.nodes) assert.equal(alarmIn(node), undefined);
  });

  test('a recall that is lost with a disk while a peer catches up takes effect on all nodes', async (t) => {
    const { nodes, links, setCut } = await startWithRelay(t, { count: 3 });
    const [behind, author, witness] = nodes;
    const isRecalled = async (reader) => (await messages(reader, to('ann'))).map(({ recalled }) => Boolean(recalled));
    const ann = await device(t, author, 'ann');
    const bo = await device(t, behind, 'bo');
    await setCut(true);
    const frame = say(to('bo'), 'the text');
    await ann.ok(frame);
    // The quota ends within these 5 MB, after the blank message and before its recall.
    for (let count = 0; count < 50; count += 1) await ann.ok(say(to('cy'), randomBytes(75_000).toString('base64')));
    await replicate(author, witness);
    await witness.stop();
    await ann.ok({ t: 'recall', ...to('bo'), cid: frame.id });
    links.setQuota(behind, 3_000_000);
    links.setCut(behind, false);
    await becomes(() => isRecalled(bo), [true]);

    await wipe(author);
    links.setQuota(behind);
    await Promise.all([author.start(), witness.start()]);
    for (const node of nodes) {
      const reader = await device(t, node, 'bo');
      await becomes(() => isRecalled(reader), [true]);
      assert.doesNotMatch(JSON.stringify(await messages(reader, to('ann'))), /the text/);
    }
  });

  test('who joins at a node that is cut off is not in a later group with the same id', async (t) => {
    const { nodes, setCut } = await startWithRelay(t);
    const [east, west] = nodes;
    const change = (node, action, groupId, userId) =>
      node.backend.call(`group/${action}`, { groupId, userId, groupName: 'Club' });
    const members = async (node, groupId) =>
      ids((await node.backend.call('group/user/query', { groupId })).users).sort();
    const recreate = async (node, group, user) => {
      await change(node, 'dismiss', group, 'ann');
      await change(node, 'create', group, user);
      await publish(node, user, { group }, `${group}: of ${user}`);
    };
    // The nodes that dismiss each group and create it again, in this order.
    const dismissals = { never: [], once: [east], twice: [east, east], 'on-both-sides': [east, west] };
    const groups = Object.keys(dismissals);
    for (const group of groups) await change(east, 'create', group, 'ann');
    await replicate(east, west);
    const connected = await Promise.all(nodes.map((node) => device(t, node, 'eve')));

    await setCut(true);
    for (const group of groups) await change(west, 'join', group, 'eve');
    for (const group of groups) {
      for (const [index, node] of dismissals[group].entries()) await recreate(node, group, `founder-${index + 1}`);
    }
    await publish(east, 'ann', { group: 'never' }, 'never: of ann');
    await setCut(false);
    await Promise.all([replicate(east, west), replicate(west, east)]);
    for (const node of nodes) for (const group of groups) await publish(node, 'bot', { group }, `${group}: afterwards`);
    await Promise.all([replicate(east, west), replicate(west, east)]);

    const devices = [...connected, ...(await Promise.all(nodes.map((node) => device(t, node, 'eve'))))];
    for (const group of groups) {
      await t.test(`dismissed ${group}`, async () => {
        const count = dismissals[group].length;
        for (const node of nodes)
          await becomes(() => members(node, group), count ? [`founder-${count}`] : ['ann', 'eve']);
        for (const [index, eve] of devices.entries()) {
          const shown = `${await received(eve)} ${await texts(eve, to(group, 3))}`;
          const found = ['of ann', 'of founder-1', 'of founder-2', 'afterwards'].filter((text) =>
            shown.includes(`${group}: ${text}`),
          );
          assert.deepEqual(found, count ? [] : ['of ann', 'afterwards'], `device ${index} shows: ${found}`);
        }
      });
    }
  });

  test('chatroom/destroy keeps the bans that a cut-off node has made or lifted', async (t) => {
    const { nodes, setCut } = await startWithRelay(t);
    const [east, west] = nodes;
    const chatroomId = 'room';
    await east.forms.call('chatroom/create_new', { chatroomId });
    await east.forms.call('chatroom/user/block/add', { chatroomId, userId: 'bo', minute: 600 });
    await replicate(east, west);
    await setCut(true);
    await west.forms.call('chatroom/user/block/add', { chatroomId, userId: 'eve', minute: 600 });
    await west.forms.call('chatroom/user/block/rollback', { chatroomId, userId: 'bo' });
    await east.forms.call('chatroom/destroy', { chatroomId });
    await setCut(false);
    await Promise.all([replicate(east, west), replicate(west, east)]);
    for (const node of nodes) {
      assert.deepEqual(ids((await node.forms.call('chatroom/user/block/list', { chatroomId })).users), ['eve']);
    }
  });

  test('revocations end the logins that a node makes while it is cut off', async (t) => {
    const { nodes, setCut } = await startWithRelay(t);
    const [east, west] = nodes;
    const statuses = (login) =>
      Promise.all(nodes.map(async (node) => (await login.at(node.admin).try('logins.list')).status));
    const heal = async () => {
      await setCut(false);
      await Promise.all([replicate(east, west), replicate(west, east)]);
    };

    await t.test('of one link', async () => {
      const root = await signIn(east, await newLink(east));
      const revoked = await root.call('logins.link', { name: 'Eve', role: 'all' });
      const kept = await root.call('logins.link', { name: 'Bo', role: 'all' });
      await replicate(east, west);
      await setCut(true);
      await succeeds(east, 'console', 'revoke', revoked.login.id);
      const eve = await signIn(west, revoked.link);
      const bo = await signIn(west, kept.link);
      await heal();
      assert.deepEqual(await statuses(bo), [200, 200]);
      assert.deepEqual(await statuses(eve), [401, 401]);
    });

    await t.test('of an invitation', async () => {
      const link = await succeeds(east, 'invite', '--app', 'test', '--user', 'ivy', '--listen', new URL(east.url).host);
      const invitation = link.match(/#invite=([\w-]+)/)[1];
      await setCut(true);
      await east.forms.call('user/token/expire', { userId: 'ivy', time: Date.now() });
      const { token } = await post(west, 'sign-in/accept', { invitation, key: newId() });
      assert.equal(await admission(west, token), 'welcome');
      await heal();
      for (const node of nodes) assert.equal(await admission(node, token), 'token_expired');
    });

    await t.test('of all', async () => {
      const links = [await newLink(east), await newLink(east)];
      await replicate(east, west);
      await setCut(true);
      const logins = {
        'made before the revocation': await signIn(west, links[0]),
        'of a link that east does not know': await signIn(west, await newLink(west)),
      };
      const output = await succeeds(east, 'console', 'revoke', '--all');
      const late = await signIn(west, links[1]);
      logins['made after the revocation'] = late;
      logins['admitted by a revoked login'] = await late.admit({ name: 'Eve', role: 'all' });
      const fresh = await signIn(west, await newLink(west));
      await heal();
      for (const [name, login] of Object.entries(logins)) assert.deepEqual(await statuses(login), [401, 401], name);
      assert.deepEqual(await statuses(fresh), [200, 200]);
      assert.match(output, /have not confirmed the change.*: west\n/);
    });
  });
});
