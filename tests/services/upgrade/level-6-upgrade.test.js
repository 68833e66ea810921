/**
 * What needs feature level 6, in a cluster with a node of release 0.5. `scripts/test-upgrade.sh` sets `TEST_AT_LEVEL_5`
 * to its program.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settled } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import { PUBLIC, group, seconds } from '../support/apps.js';
import { succeeds } from '../support/features.js';
import { PNG } from '../support/files.js';
import { OUTDATED, assertFails, mixedCluster } from '../support/mixed-cluster.js';
import { PushService } from '../support/push.js';
import { newId, to } from '../support/wire.js';

const program = process.env.TEST_AT_LEVEL_5;
const skip = !program && 'scripts/test-upgrade.sh runs this';
const SETTINGS = ['calls.enabled=true', 'webhooks.changes=http://127.0.0.1:1/'];
const REQUESTS = [
  { t: 'mark_unread', ...to('bo') },
  { t: 'report_user', user: 'bo' },
];
const dial = () => ({ t: 'call', id: newId(), ...to('bo') });

test('nothing is silently ignored while a node runs 0.5, and all works after its upgrade', { skip }, async (t) => {
  const forumSettings = { ...PUBLIC, 'calls.enabled': true, 'calls.direct': true };
  const { east, west, shop, forum, upgrade } = await mixedCluster(t, { program, level: 5 }, forumSettings);
  const ann = await forum.connect('ann');

  await t.test('commands refuse the new settings, and status reports those in a file', async () => {
    for (const setting of SETTINGS) await assertFails(east, ['app', 'set', 'shop', setting], OUTDATED);
    await assertFails(east, ['app', 'share', 'forum'], OUTDATED);

    const isReported = async () => /calls\.enabled of the app forum.*: west/.test((await east.command('status')).text);
    await until(isReported, 'status names the setting');
  });

  await t.test('requests that would store new facts are refused', async () => {
    assert.deepEqual(await ann.outcomes(...REQUESTS, dial()), Array(3).fill('not_supported'));
    assert.equal(ann.welcome.calls, undefined);
  });

  await t.test('the old node honours the removal of a chat of two, and of recent messages', async () => {
    const pair = { groupId: 'pair', userId: ['ann', 'bo'] };
    await shop.call('group/prepare', pair);
    await shop.createGroup('club', ['ann', 'bo']);
    const bo = await shop.west.connect('bo');
    for (const id of ['pair', 'club']) await shop.publish('ann', group(id), 'hello');

    await shop.call('group/dismiss', { ...pair, removeConversation: true });
    await shop.call('group/quit', { groupId: 'club', userId: 'ann', deleteMessages: true });
    await settled(east, west);
    for (const id of ['pair', 'club']) assert.doesNotMatch(JSON.stringify(await bo.messages(group(id))), /hello/);
  });

  await t.test('push_exp has no effect, because the old node ignores the logout of an expired token', async () => {
    const service = await PushService.start();
    t.after(() => service.stop());
    const exp = seconds() + 4;
    const token = await shop.sign('cy', { scope: { private: [], push: true }, exp, push_exp: exp + 3600 });
    assert.equal((await shop.single(token, service.subscribe().frame())).status, 200);
    const isRegistered = async () =>
      /webpush/.test((await east.command('push', 'test', '--app', 'shop', '--user', 'cy')).text);
    assert.ok(await isRegistered());

    await until(() => seconds() > exp, 'the token has expired');
    assert.equal(await isRegistered(), false);
  });

  await t.test('after the upgrade, the settings are accepted, and a file ends with its message', async () => {
    await upgrade();
    await succeeds(east, 'app', 'set', 'shop', ...SETTINGS);
    assert.deepEqual(await ann.outcomes(...REQUESTS, dial()), Array(3).fill('ok'));

    const { url } = await forum.upload(ann.token, 'photo.png', PNG);
    const photo = await ann.say(to('bo'), '', { type: 'RC:ImgMsg', content: { imageUri: url } });
    assert.equal((await fetch(url)).status, 200);
    await ann.ok({ t: 'recall', ...photo });
    await until(async () => (await fetch(url)).status === 410, 'the link has ended');
  });
});
