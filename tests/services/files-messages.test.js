/** Files that end with their messages, in a cluster of two nodes. */

import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { job, settled } from '../support/admin.js';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, Site, group, room } from './support/apps.js';
import { download, has, request } from './support/files.js';
import { assertAlive, becomes, post, postAndRecall, recall, statuses, sweep, upload } from './support/photos.js';
import { to } from './support/wire.js';

const site = new Site({ count: 2, settings: { 'files.deletion_delay': 0 } });
const isStored = (link) => site.nodes.some((node) => has(node, link));

site.test('a recall ends the link on all nodes, and the bytes follow', {}, async (app) => {
  const ann = await app.connect('ann');
  const [link, unsent] = [await upload(app, ann), await upload(app, ann)];
  assert.equal((await download(link)).headers.get('cache-control'), 'private, max-age=60');

  await postAndRecall(ann, to('bo'), link);
  await becomes(app, link, 410);
  const { files } = await request(app.node, ann.token, 'GET', '/v1/files');
  assert.deepEqual(
    files.map(({ url }) => url),
    [unsent],
  );

  await sweep(site);
  await until(() => !isStored(link), 'the bytes are deleted');
  await assertAlive(app, unsent);
});

site.test('a file ends when the only receiver of its system message is erased', {}, async (app) => {
  const [ann] = await app.users('ann', 'bo', 'cy');
  const links = { bo: await upload(app, ann), cy: await upload(app, ann) };
  for (const [toUserId, imageUri] of Object.entries(links)) {
    const content = JSON.stringify({ imageUri });
    await app.call('message/system/publish', { fromUserId: 'ann', toUserId, objectName: 'RC:ImgMsg', content });
  }
  await assertAlive(app, links.bo, links.cy);

  await app.call('user/erase', { userId: 'bo' });
  await becomes(app, links.bo, 410);
  await assertAlive(app, links.cy);
});

site.test('each standard class and each spelling of a link counts', {}, async (app) => {
  const ann = await app.connect('ann');
  for (const [type, field, spell] of [
    ['RC:FileMsg', 'fileUrl', (link) => `${link}?name=a.png&download`],
    ['RC:GIFMsg', 'remoteUrl', (link) => `https://cdn.example/chat/v1/files/${basename(link)}#top`],
    ['RC:SightMsg', 'sightUrl', (link) => new URL(link).pathname],
    ['RC:HQVCMsg', 'remoteUrl', (link) => link],
    ['RC:CombineV2Msg', 'remoteUrl', (link) => link],
  ]) {
    const link = await upload(app, ann);
    await postAndRecall(ann, to('bo'), spell(link), type, field);
    await becomes(app, link, 410);
  }
});

site.test('a file ends with the last message of its uploader, at whichever nodes', {}, async (app) => {
  const [east, west, bo] = [await app.connect('ann'), await app.west.connect('ann'), await app.connect('bo')];
  const link = await upload(app, east);
  const messages = [
    await post(east, to('bo'), link),
    await post(east, to('cy'), link),
    await post(west, to('di'), link),
  ];
  await post(bo, to('cy'), link);

  await recall(east, messages[0]);
  await assertAlive(app, link);

  await Promise.all([recall(east, messages[1]), recall(west, messages[2])]);
  await becomes(app, link, 410);
});

site.test("nobody ends another user's file", {}, async (app) => {
  const [ann, eve] = await app.users('ann', 'eve');
  const link = await upload(app, ann);

  await postAndRecall(eve, to('bo'), link);
  const { id } = await post(eve, to('bo'), link);
  await app.call('message/recall', {
    fromUserId: 'eve',
    targetId: 'bo',
    conversationType: 1,
    messageUID: id,
    sentTime: 1,
    isAdmin: 1,
  });
  await assertAlive(app, link);
});

site.test('no copy keeps the photo that a moderator deletes', PUBLIC, async (app) => {
  await app.createRoom('show');
  const eve = await app.connect('eve');
  const moderator = await app.west.scoped('mo', { rooms: { show: 'moderate' } });
  const link = await upload(app, eve);
  await eve.enter('show');
  await post(eve, to('eve'), link);
  const { id } = await post(eve, room('show'), link);

  await site.settled();
  await moderator.ok({ t: 'delete', ...room('show'), id });
  await becomes(app, link, 410);

  await post(eve, to('eve'), link);
  await assertAlive(app);
  assert.deepEqual(await statuses(app, link), [410, 410]);
});

site.test('neither a recall nor an odd value hides a photo from a moderator', PUBLIC, async (app) => {
  await app.createRoom('show');
  const eve = await app.connect('eve');
  const moderator = await app.scoped('mo', { rooms: { show: 'moderate' } });
  await eve.enter('show');

  // Browsers read both contents, although they have a number and a string that Rust cannot represent.
  for (const odd of ['1e999', '"\\ud800"']) {
    const link = await upload(app, eve);
    const { id } = await eve.say(room('show'), '', { type: 'RC:ImgMsg', content: `{"n":${odd},"imageUri":"${link}"}` });
    await moderator.ok({ t: 'delete', ...room('show'), id });
    await becomes(app, link, 410);
  }

  for (const action of [{ t: 'delete' }, { t: 'ban', user: 'eve', delete_messages: true }]) {
    const link = await upload(app, eve);
    await post(eve, to('eve'), link);
    const message = await post(eve, room('show'), link);
    await recall(eve, message);
    await moderator.ok({ ...action, ...room('show'), id: message.id });
    await becomes(app, link, 410);
  }
});

site.test(
  "a group's owner deletes a photo only there, and the site in all chats",
  { ...PUBLIC, ...CONTACTS },
  async (app) => {
    const [ann, eve] = await app.users('ann', 'eve');
    const club = group('club');
    await app.createHosted('club', 'eve', ['ann']);
    const [onlyHere, deleted, banned] = [await upload(app, ann), await upload(app, ann), await upload(app, ann)];
    for (const link of [deleted, banned]) await post(ann, to('bo'), link);
    const messages = [await post(ann, club, onlyHere), await post(ann, club, deleted)];
    await post(ann, club, banned);

    for (const { id } of messages) await eve.ok({ t: 'delete', ...club, id });
    await becomes(app, onlyHere, 410);
    await eve.ok({ t: 'ban', ...club, user: 'ann', delete_messages: true });
    await assertAlive(app, deleted, banned);

    await app.operate('messages.recall', { kind: 'group', from: 'ann', to: 'club', id: messages[1].id });
    await becomes(app, deleted, 410);
    await assertAlive(app, banned);
    await app.call('group/quit', { groupId: 'club', userId: 'ann', deleteMessages: 1 });
    await becomes(app, banned, 410);
  },
);

site.test(
  'no picture keeps the photo that the site deletes',
  { ...CONTACTS, 'profile.portrait': true },
  async (app) => {
    const [eve] = await app.users('eve', 'bo');
    await app.createHosted('club', 'eve', ['bo']);
    const [portrait, ofGroup] = [await upload(app, eve), await upload(app, eve)];
    await eve.ok({ t: 'profile_set', portrait });
    await eve.ok({ t: 'hosted_set', target: 'club', set: { portrait: ofGroup } });

    for (const link of [ofGroup, portrait]) {
      const { id } = await post(eve, to('bo'), link);
      await app.operate('messages.recall', { kind: 'private', from: 'eve', to: 'bo', id });
      await becomes(app, link, 410);
    }
  },
);

site.test("the back end sends and recalls in a user's name", {}, async (app) => {
  const link = await upload(app, await app.connect('ann'));
  const publish = (target) =>
    app.publish('ann', to(target), '', { objectName: 'RC:ImgMsg', content: { imageUri: link } });
  const takeBack = (targetId, messageUID, isAdmin) =>
    app.west.call('message/recall', {
      fromUserId: 'ann',
      targetId,
      conversationType: 1,
      messageUID,
      sentTime: 1,
      isAdmin,
    });
  const [toBo, toCy] = [await publish('bo'), await publish('cy'), await publish('di')];

  await takeBack('bo', toBo, 0);
  await assertAlive(app, link);
  await takeBack('cy', toCy, 1);
  await becomes(app, link, 410);
});

site.test('an edit replaces the file of a message, and a new message restores a link', {}, async (app) => {
  const ann = await app.connect('ann');
  const [first, second] = [await upload(app, ann), await upload(app, ann)];
  await Promise.all(site.nodes.map((node) => job(node, 'file_expiry').hold()));
  const message = await post(ann, to('bo'), first);

  await ann.ok({ t: 'edit', ...to('bo'), id: message.id, content: { imageUri: second } });
  await becomes(app, first, 410);
  await assertAlive(app, second);

  await recall(ann, message);
  await becomes(app, second, 410);
  await post(ann, to('cy'), second);
  await becomes(app, second, 200);
});

site.test('pictures of users and of subjects stay', { 'profile.portrait': true }, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const [chosen, assigned, picture] = [await upload(app, ann), await upload(app, bo), await upload(app, ann)];
  await ann.ok({ t: 'profile_set', portrait: chosen });
  await app.call('user/refresh', { userId: 'bo', portraitUri: assigned });
  await app.call('group/prepare', { groupId: 'bike', userId: ['ann', 'bo'], title: 'Bike', picture });

  await postAndRecall(ann, to('bo'), chosen);
  await postAndRecall(bo, to('ann'), assigned);
  await postAndRecall(ann, to('bo'), picture);
  await assertAlive(app, chosen, assigned, picture);
});

site.test('a recalled file still counts for the day', { 'rules.daily_uploads': 1 }, async (app) => {
  const ann = await app.connect('ann');
  const link = await upload(app, ann, 600_000);
  await postAndRecall(ann, to('bo'), link);
  await becomes(app, link, 410);
  await assert.rejects(upload(app, ann, 600_000), /policy_daily_uploads/);

  await sweep(site);
  await until(() => !isStored(link), 'the bytes are deleted');
  await assert.rejects(upload(app, ann, 600_000), /policy_daily_uploads/);
});

site.test('the bytes wait for the messages and reports of a node that is away', { reports: true }, async (app) => {
  const [east, west] = site.nodes;
  const ann = await app.connect('ann');
  const [resent, reported] = [await upload(app, ann), await upload(app, ann)];
  const messages = [await post(ann, to('bo'), resent), await post(ann, to('bo'), reported)];
  await site.settled();

  await west.stop('SIGTERM');
  for (const message of messages) await recall(ann, message);
  for (const link of [resent, reported]) await becomes(app, link, 410);
  await sweep(site);
  assert.ok(has(east, resent));

  await east.stop();
  await west.start();
  await post(await app.west.connect('ann'), to('cy'), resent);
  await (await app.west.connect('bo')).ok({ t: 'report', ...to('ann'), id: messages[1].id });
  await east.start();
  await becomes(app, resent, 200);

  await site.settled();
  await sweep(site);
  assert.deepEqual(await statuses(app, reported), [410, 410]);
  assert.ok(has(east, reported));
});

site.test('the three records of an invented link are removed, once', {}, async (app) => {
  async function writesOfSweep() {
    await site.position();
    const before = (await app.node.status()).items;
    await job(app.node, 'file_expiry').run();
    await site.settled();
    await sweep(site);
    await site.settled();
    return (await app.node.status()).items - before;
  }

  await Promise.all(site.nodes.map((node) => job(node, 'file_expiry').hold()));
  const ann = await app.connect('ann');
  await sweep(site);
  await post(ann, to('bo'), `/v1/files/${'0123456789abcdef'.repeat(2)}`);

  assert.equal(await writesOfSweep(), 3);
  assert.equal(await writesOfSweep(), 0);
});

site.test('a recall at a node that lacks the file ends it when its node returns', {}, async (app) => {
  const [east, west] = site.nodes;
  const ann = await app.connect('ann');
  await site.settled();
  await west.stop('SIGTERM');
  const link = await upload(app, ann);

  await east.stop();
  await west.start();
  await postAndRecall(await app.west.connect('ann'), to('bo'), link);
  await settled(west);
  await sweep(site);

  await east.start();
  await becomes(app, link, 410);
});

site.test('a crash after a recall and retention both end a link', {}, async (app) => {
  const ann = await app.connect('ann');
  const [recalled, expiring] = [await upload(app, ann), await upload(app, ann)];
  const message = await post(ann, to('bo'), recalled);
  await post(ann, to('bo'), expiring);
  await site.settled();

  await recall(ann, message);
  await app.node.stop();
  await app.node.start();
  await becomes(app, recalled, 410);
  await assertAlive(app, expiring);

  await app.node.stop();
  app.node.settings = { 'retention.messages': (1 / 86_400).toFixed(8), 'retention.unsent': 0 };
  await app.node.start();
  await becomes(app, expiring, 410);
});
