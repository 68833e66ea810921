/** Release 0.6 and this version. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settled } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { binary } from '../../support/node-process.js';
import { KEY } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { succeeds } from '../support/features.js';
import { PNG } from '../support/files.js';
import { lastRelease, mixedCluster, skip } from '../support/mixed-cluster.js';
import { to } from '../support/wire.js';

test('check names the breaks that concern a node, until it is upgraded', { skip }, async (t) => {
  const group = new Nodes();
  t.after(() => group.remove());
  const [node] = await group.start(1, {}, {}, ([one]) => (one.program = lastRelease));
  await node.api('sensitiveword/add', { word: 'spam' });
  await succeeds(node, 'app', 'set', 'other', 'api_edition=2', 'files_end_with_messages=true', 'policy=public');
  node.program = binary;
  const check = async () => (await node.command('--listen', new URL(node.url).host, 'check')).text;

  const breaks = await check();
  for (const topic of ['friend/check', 'whole words', 'ends with its message'])
    assert.match(breaks, new RegExp(`App ${KEY}: .*${topic}`));
  assert.match(breaks, /admin address need its token/);
  assert.doesNotMatch(breaks, /App other|second node|before_send|lacks the apps/);

  await node.stop('SIGTERM');
  assert.match(await check(), /lacks the apps of the cluster[^]*friend\/check/);

  await node.start();
  assert.doesNotMatch(await check(), /Before you upgrade/);
});

test('values of a stored app without effect are named before and after the upgrade', { skip }, async (t) => {
  const group = new Nodes();
  t.after(() => group.remove());
  const [node] = await group.start(1, {}, {}, ([one]) => (one.program = lastRelease));
  const webhooks = { before_send: `${node.url}/check` };
  const set = ['app', 'set', KEY];
  await succeeds(node, ...set, `webhooks.before_send=${webhooks.before_send}`);
  await succeeds(node, ...set, 'contacts.friends_only=true', 'contacts.enabled=false');

  group.app = { secret: 'the-second-secret', policy: 'public', webhooks };
  node.configure({});
  node.program = binary;
  const check = () => node.command('--set', `node=${node.name}`, '--listen', new URL(node.url).host, 'check');
  function assertNamed({ text }) {
    for (const name of ['secret', 'policy', 'before_send_failure', 'friends_only'])
      assert.match(text, new RegExp(`${name} .*has no effect`));
    assert.match(text, /secret may be one that was replaced.*app rotate/);
    assert.match(text, new RegExp(`run: hongyan app set ${KEY} webhooks.before_send_failure=refuse`));
  }
  assertNamed(await check());

  await node.stop('SIGTERM');
  await node.start();
  for (const result of [await check(), await node.command('status')]) {
    assertNamed(result);
    assert.equal(result.code, 1);
  }

  await succeeds(node, ...set, 'policy=public', 'webhooks.before_send_failure=refuse', 'contacts.enabled=true');
  await succeeds(node, 'app', 'rotate', KEY);
  assert.doesNotMatch((await node.command('status')).text, /has no effect/);
});

test('a node of 0.6 follows the new defaults of an app that this version has stored', { skip }, async (t) => {
  const { east, west, shop, upgrade } = await mixedCluster(t, {});
  await succeeds(east, 'app', 'set', 'shop', 'profile.name=true');
  const hasApp = async () => /files_end_with_messages = true/.test((await west.command('app', 'show', 'shop')).text);
  await until(hasApp, 'the old node has the app');
  assert.match((await west.command('app', 'show', 'shop')).text, /api_edition = 2/);

  async function assertPhotoEnds(side) {
    const ann = await side.connect('ann');
    const { url } = await side.upload(ann.token, 'photo.png', PNG);
    const photo = await ann.say(to('bo'), '', { type: 'RC:ImgMsg', content: { imageUri: url } });
    await settled(east, west);
    const links = [east, west].map((node) => node.url + new URL(url).pathname + new URL(url).search);
    for (const link of links) assert.equal((await fetch(link)).status, 200);

    await ann.ok({ t: 'recall', ...photo });
    for (const link of links) await until(async () => (await fetch(link)).status === 410, 'the link has ended');
  }
  await assertPhotoEnds(shop);
  await assertPhotoEnds(shop.west);

  await upgrade();
  await assertPhotoEnds(shop.west);
});

test('old and new nodes agree on the restriction of a room that is created again', { skip }, async (t) => {
  const { east, west, shop, upgrade } = await mixedCluster(t, {});
  const room = { chatroomId: 'staff' };
  const restrict = () => shop.call('chatroom/settings/set', { ...room, needsToken: true });
  async function createAgain() {
    await shop.call('chatroom/destroy', room);
    await shop.createRoom('staff');
  }
  async function assertJoins(outcome) {
    await settled(east, west);
    for (const side of [shop, shop.west]) {
      const eve = await side.connect('eve');
      assert.equal(await eve.outcome({ t: 'room_join', target: 'staff' }), outcome);
    }
  }

  await restrict();
  await createAgain();
  await restrict();
  await assertJoins('out_of_scope');

  await createAgain();
  await assertJoins('ok');

  await upgrade();
  await restrict();
  await createAgain();
  await assertJoins('out_of_scope');
});
