/** The webhooks of three nodes, while the receiver and the nodes fail. */

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { settled } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { needs } from '../../support/needs.js';
import { KEY } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { postgres } from '../support/postgres.js';
import { SHORT_DELAY, entriesOf, holdNext, summarise } from '../support/unread.js';
import { Users, oldClient } from '../support/users.js';
import { Receiver, never } from '../support/webhooks.js';

async function setUp(t, names, settings) {
  const [receiver, group] = [await new Receiver().start(), new Nodes()];
  t.after(async () => {
    await group.remove();
    receiver.stop();
  });
  // A node forwards `presence` events to the user's owner node. If that node is lost, the event waits for the whole
  // timeout. So the timeout is short, except in tests of `messages` and `unread`, where a timeout would repeat an event
  // that they count.
  const countsEvents = names.includes('messages') || names.includes('unread');
  const webhooks = { ...receiver.hooks(...names), unread_delay: SHORT_DELAY, ...(!countsEvents && { timeout: 5 }) };
  return { receiver, nodes: await group.start(3, webhooks, { 'sessions.drain_timeout': 20, ...(await settings?.()) }) };
}

/** The pause of each sender between two messages. */
const PACE_MS = 25;

/**
 * Sends messages through each node. `more` waits until further ones are acknowledged. `stop` returns the ids of all
 * that are.
 */
function load(t, nodes) {
  const ids = [];
  let isRunning = true;
  t.after(() => (isRunning = false));

  const send = async (node, sender) => {
    for (let n = 0; isRunning; n++) {
      const id = await node.publish(`${node.name}-${sender}`, `user${n % 5}`, `${n}`).catch(() => undefined);
      if (id) ids.push(id);
      await sleep(PACE_MS);
    }
  };
  const senders = nodes.flatMap((node) => [send(node, 0), send(node, 1)]);

  return {
    more(count) {
      const goal = ids.length + count;
      return until(() => ids.length >= goal, `${count} more messages`);
    },
    async stop() {
      isRunning = false;
      await Promise.all(senders);
      return ids;
    },
  };
}

/** The ids of all messages that `load` has stored, acknowledged or not. */
async function stored(nodes, node) {
  const [users, ids] = [new Users(), []];
  try {
    for (let n = 0; n < 5; n++) {
      const user = await users.connect(node, `user${n}`);
      for (const sender of nodes.flatMap(({ name }) => [`${name}-0`, `${name}-1`])) {
        for (let page = { more: true, messages: [] }; page.more; ids.push(...page.messages.map(({ id }) => id))) {
          page = await user.history(1, sender, { before: page.messages[0]?.id, limit: 100 });
        }
      }
    }
  } finally {
    await users.disconnect();
  }
  return ids;
}

describe('webhooks of a cluster', { concurrency: 5 }, () => {
  for (const store of ['files', 'PostgreSQL']) {
    const skip = store === 'PostgreSQL' && needs('postgres');
    test(`with ${store}, each message has one event, and at least one after failures`, { skip }, async (t) => {
      const settings = async () => (store === 'files' ? {} : { 'store.url': await postgres(t) });
      const { receiver, nodes } = await setUp(t, ['messages'], settings);
      const [east, west, north] = nodes;
      const delivered = () => receiver.events('messages').map(({ msgUID }) => msgUID);
      const hasAll = (ids) => new Set([...delivered(), ...ids]).size === new Set(delivered()).size;

      const first = load(t, nodes);
      await first.more(100);
      await west.stop('SIGTERM');
      await west.start();
      await first.more(100);
      const calm = await first.stop();
      await until(() => hasAll(calm));
      assert.equal(new Set(delivered()).size, receiver.requests.length, 'no event is sent twice');

      const second = load(t, nodes);
      receiver.answer = never;
      await second.more(60);
      await east.stop();
      receiver.answer = () => 500;
      await second.more(60);
      await north.stop();
      rmSync(north.data, { recursive: true });
      receiver.stop();
      await north.start();
      await second.more(40);
      receiver.answer = () => 200;
      await receiver.start();
      const acknowledged = await second.stop();
      // East does not return, so another node has to send its events.
      await until(() => hasAll(acknowledged));
      const all = await stored(nodes, west);
      assert.ok(all.length >= calm.length + acknowledged.length);
      await until(() => hasAll(all));
      const ids = new Map(receiver.requests.map(({ headers, event }) => [event.msgUID, headers['webhook-id']]));
      assert.ok(receiver.requests.every(({ headers, event }) => headers['webhook-id'] === ids.get(event.msgUID)));
      assert.ok([...ids].every(([uid, id]) => id.startsWith(`msg_${uid}`)));
      for (const node of [west, north]) assert.match((await node.command('webhooks')).text, /No event is set aside/);

      const last = new Map();
      for (const { event, text } of receiver.accepted
        .filter(({ event: { msgUID } }) => calm.includes(msgUID))
        .slice(0, calm.length)) {
        const conversation = `${event.fromUserId} ${event.toUserId}`;
        assert.ok(Number(text) > (last.get(conversation) ?? -1), conversation);
        last.set(conversation, Number(text));
      }
    });
  }

  test('a wiped node sends its waiting events if only the cluster has the webhook', async (t) => {
    const { receiver, nodes } = await setUp(t, [], () => ({}));
    const [east, west] = nodes;
    const file = join(east.group.directory, 'app.toml');
    writeFileSync(
      file,
      `[[apps]]\nkey = "${KEY}"\nwebhooks = { messages = "${receiver.hooks('messages').messages}", timeout = 60 }\n`,
    );
    const updated = await west.command('app', 'update', KEY, '--file', file);
    assert.equal(updated.code, 0, updated.text);
    await until(async () => (await east.status()).webhooks);
    await settled(...nodes);
    receiver.answer = () => 503;
    await east.publish('ann', 'bo', 'waits');
    await east.stop();
    rmSync(east.data, { recursive: true });
    receiver.answer = () => 200;
    await east.start();
    await until(() => receiver.texts().includes('waits'));
  });

  test('an unread conversation has one event from all nodes together, and a lost node leaves it to another', async (t) => {
    const { receiver, nodes } = await setUp(t, ['unread']);
    const [east, west, north] = nodes;
    const users = new Users();
    t.after(() => users.disconnect());
    const reported = () => entriesOf(receiver.accepted).map(summarise);
    await settled(...nodes);

    for (const node of nodes) {
      await node.publish('ann', 'bo', `through ${node.name}`);
      await settled(...nodes);
    }
    assert.deepEqual(reported(), ['bo: through east']);

    const bo = await users.connect(north, 'bo');
    await bo.read(1, 'ann', (await bo.history(1, 'ann')).messages.at(-1).id);
    await until(async () => (await east.api('user/unread/query', { userId: 'bo' })).total === 0);
    const held = holdNext(receiver);
    await east.publish('ann', 'bo', 'taken over');
    const lost = await held.arrival();
    for (const node of [west, north])
      await until(async () => (await node.api('user/unread/query', { userId: 'bo' })).total === 1);
    await east.stop();
    held.fail();

    await until(() => reported().includes('bo: taken over'));
    await settled(west, north);
    assert.deepEqual(reported(), ['bo: through east', 'bo: taken over']);
    assert.equal(entriesOf(receiver.accepted)[1].id, lost.event.id);
  });

  test('owners send the events of sessions, and end those of a lost node', async (t) => {
    const { receiver, nodes } = await setUp(t, ['presence', 'rooms']);
    const [east, west, north] = nodes;
    const users = new Users();
    t.after(() => users.disconnect());
    const statuses = (user) =>
      receiver
        .events('presence')
        .filter(({ userid }) => userid === user)
        .map(({ status }) => status)
        .join('');
    const requests = (node) => node.metric('hongyan_webhook_requests_total{webhook="presence"}');

    const older = await oldClient(east, 'ann');
    await until(() => statuses('ann') === '0');
    const ann = await users.connect(west, 'ann');
    await ann.joinRoom('live');
    await until(
      async () =>
        statuses('ann') === '00' &&
        (await east.api('chatroom/user/exist', { chatroomId: 'live', userId: 'ann' })).isInChrm,
    );
    older.close();
    await until(async () => statuses('ann') === '001' && (await requests(west)) === 2);
    assert.deepEqual([await requests(east), await requests(north)], [1, 0]);

    const bo = await users.connect(north, 'bo');
    await bo.joinRoom('live');
    await oldClient(east, 'cy');
    await until(
      async () =>
        statuses('cy') === '0' &&
        (await west.api('chatroom/user/exist', { chatroomId: 'live', userId: 'bo' })).isInChrm,
    );
    await settled(...nodes);
    await east.stop();
    await east.start();
    await until(() => statuses('cy') === '01');

    // East has to learn of north's sessions again. Each new session causes a report: east refuses the first, and the
    // second has them all.
    await until(async () => (await east.api('chatroom/user/exist', { chatroomId: 'live', userId: 'bo' })).isInChrm);
    for (const marker of ['marker1', 'marker2']) {
      await oldClient(north, marker);
      await until(() => statuses(marker) === '0');
      await settled(...nodes);
    }
    await north.stop();
    await until(() => statuses('bo') === '01' && receiver.events('rooms').length === 4);
    await settled(east, west);
    assert.deepEqual(['ann', 'bo', 'cy'].map(statuses), ['001', '01', '01']);
    assert.deepEqual(
      receiver.events('rooms').map(({ type, status, userIds }) => [type, status, ...userIds].join(' ')),
      ['0 0', '1 0 ann', '1 0 bo', '2 1 bo'],
    );

    // A node that only pauses still has its sessions afterwards.
    await oldClient(east, 'di');
    await until(() => statuses('di') === '0');
    await settled(east, west);
    east.process.kill('SIGSTOP');
    await until(() => statuses('di') === '01');
    east.process.kill('SIGCONT');
    await until(() => statuses('di') === '010');
    assert.equal(
      new Set(
        receiver
          .events('presence')
          .filter(({ userid }) => userid === 'di')
          .map(({ sessionId }) => sessionId),
      ).size,
      1,
    );
  });
});
