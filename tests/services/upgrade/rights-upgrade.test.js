/**
 * Policies and scopes in a cluster with a node of release 0.4. `scripts/test-upgrade.sh` sets `TEST_WITHOUT_POLICIES`
 * to its program.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../support/wait.js';
import { App, PUBLIC, SECRET, room } from '../support/apps.js';
import { succeeds } from '../support/features.js';
import { request } from '../support/files.js';
import { file } from '../support/migrate.js';
import { OUTDATED, assertFails, mixedCluster } from '../support/mixed-cluster.js';
import { PushService } from '../support/push.js';
import { say, to } from '../support/wire.js';

const old = process.env.TEST_WITHOUT_POLICIES;
const skip = !old && 'scripts/test-upgrade.sh runs this';
const SHOW = room('show');
const DISCUSSION = { t: 'group_create', name: 'Spam', users: ['bo'] };

test(
  'no policy or scope is silently ignored while a node runs 0.4, and all work after its upgrade',
  { skip },
  async (t) => {
    const { east, west, shop, forum, upgrade } = await mixedCluster(t, { program: old, level: 4 }, PUBLIC);
    const service = await PushService.start();
    t.after(() => service.stop());
    const viewer = await shop.sign('viewer', { scope: { private: [], push: true, rooms: { show: 'read' } } });
    const close = () => shop.backend.try('chatroom/settings/set', { chatroomId: 'staff', needsToken: true });
    const problems = async () => (await east.status()).problem_details.filter(({ kind }) => kind === 'policy_ignored');
    await shop.createRoom('show');

    await t.test('commands refuse a policy', async () => {
      for (const setting of ['policy=public', 'rules.new_chats=5', 'reports=on']) {
        await assertFails(east, ['app', 'set', 'shop', setting], OUTDATED);
      }
      await assertFails(east, ['app', 'share', 'forum'], OUTDATED);
      await assertFails(west, ['app', 'set', 'shop', 'policy=public'], /policy/);
      assert.equal((await shop.connect('eve')).welcome.rights, undefined);
    });

    await t.test('a node enforces the policy in its own file, and its status names the other node', async () => {
      assert.equal(await (await forum.connect('eve')).outcome(DISCUSSION), 'policy_discussions');
      assert.equal(await (await forum.west.connect('eve')).outcome(DISCUSSION), 'ok');

      const [{ text }, ...more] = await until(async () => (await problems()).length > 0 && problems(), 'the problem');
      assert.match(text, /the policy of the app forum.*: west$/);
      assert.deepEqual(more, []);
      await assertFails(east, ['status'], /the policy of the app forum/);
    });

    await t.test('the old node refuses JWTs, and the new one enforces their scope', async () => {
      for (const token of [viewer, await shop.sign('ann')]) {
        assert.equal(await shop.west.admission(token), 'bad_token');
        assert.equal((await request(west, token, 'GET', '/v1/files')).status, 401);
      }

      const session = await shop.connectWith(viewer);
      await session.enter('show');
      assert.equal(await session.outcome(say(SHOW, 'hi')), 'out_of_scope');
    });

    await t.test('what the old node would not honour is refused', async () => {
      const moderator = await shop.scoped('mo', { rooms: { show: 'moderate' } });
      assert.match((await close()).errorMessage, OUTDATED);
      assert.equal(await moderator.outcome({ t: 'slow_mode', ...SHOW, seconds: 10 }), 'not_supported');
      assert.equal(await (await shop.connectWith(viewer)).outcome(service.subscribe().frame()), 'not_supported');

      const id = await forum.publish('eve', to('bo'), 'abuse');
      assert.equal(await (await forum.connect('bo')).outcome({ t: 'report', ...to('eve'), id }), 'not_supported');
    });

    await t.test("the old node honours a moderator's ban", async () => {
      const moderator = await shop.scoped('mo', { rooms: { show: 'moderate' } });
      const eve = await shop.west.connect('eve');
      await eve.enter('show');

      await moderator.ok({ t: 'ban', ...SHOW, user: 'eve' });
      assert.equal((await eve.next(({ t }) => t === 'room')).end, 'banned');
    });

    await t.test('`app create --policy public` makes no app that the old node would serve', async () => {
      const secret = file(east, [SECRET]);
      const text = await succeeds(east, 'app', 'create', '--key', 'new', '--policy', 'public', '--secret-file', secret);
      assert.match(text, /Only this node has the app.*runs an older version/);

      const created = new App(east.group, 'new', SECRET);
      const token = await until(() => created.token('eve'), 'east has loaded the app');
      assert.equal((await created.hello(token)).rights.public, true);
      assert.equal(await created.west.admission(token), 'bad_token');
    });

    await t.test('after the upgrade, both nodes enforce policies and scopes', async () => {
      await upgrade();
      await until(async () => (await problems()).length === 0, 'the problem has ended');

      await succeeds(east, 'app', 'set', 'shop', 'policy=public');
      assert.equal((await close()).code, 200);
      await until(async () => (await shop.west.hello(await shop.token('eve'))).rights?.public, 'west has the policy');
      await until(
        async () => (await shop.west.backend.try('chatroom/get', { chatroomId: 'staff' })).needsToken,
        'and the room',
      );

      for (const app of [shop, shop.west]) {
        const [eve, session] = [await app.connect('eve'), await app.connectWith(viewer)];
        assert.deepEqual(await eve.outcomes(DISCUSSION, { t: 'room_join', target: 'staff' }), [
          'policy_discussions',
          'out_of_scope',
        ]);
        assert.deepEqual(await session.outcomes(say(SHOW, 'hi'), service.subscribe().frame()), ['out_of_scope', 'ok']);
      }
    });
  },
);
