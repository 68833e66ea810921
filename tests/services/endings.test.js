/** What belongs to a message or a chatroom ends with it. */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { job } from '../support/admin.js';
import { until } from '../support/wait.js';
import { Site } from './support/apps.js';
import { marksBelow, marksIn, succeeds } from './support/features.js';
import { to } from './support/wire.js';

const RETENTION_SECONDS = 6;
const site = new Site({ settings: { 'retention.messages': (RETENTION_SECONDS / 86_400).toFixed(8) } });

async function marksInExport(app, userId) {
  const pages = [await app.call('user/export', { userId })];
  while (pages.at(-1).pageToken)
    pages.push(await app.call('user/export', { userId, pageToken: pages.at(-1).pageToken }));
  return marksIn(Buffer.from(JSON.stringify(pages)));
}

async function marksOnDisk({ node }) {
  await succeeds(node, 'purge');
  return marksBelow(node.data);
}

site.test('the attributes of a chatroom leave exports and the disk when it closes', {}, async (app) => {
  const ann = await app.connect('ann');
  for (const target of ['closed', 'open']) {
    await app.createRoom(target);
    await ann.enter(target);
    await ann.ok({ t: 'room_set', target, key: `MARK-${target}key`, value: `MARK-${target}` });
  }

  await app.call('chatroom/destroy', { chatroomId: 'closed' });

  assert.deepEqual(await marksInExport(app, 'ann'), ['open', 'openkey']);
  assert.deepEqual(await marksOnDisk(app), ['open', 'openkey']);
  await app.call('chatroom/destroy', { chatroomId: 'open' });
});

site.test('edits, reactions and expansions expire with their message', {}, async (app) => {
  const ann = await app.connect('ann');
  const retention = job(app.node, 'retention');
  await retention.hold();
  const old = await ann.say(to('bo'), 'old');
  // Messages expire up to a checkpoint, which a run of the job writes.
  await retention.run();
  await sleep((RETENTION_SECONDS * 1000) / 2);
  const young = await ann.say(to('bo'), 'young');
  await ann.ok({ t: 'edit', ...young, content: { content: 'MARK-young' } });
  await ann.ok({ t: 'edit', ...old, content: { content: 'MARK-edit' } });
  await ann.ok({ t: 'react', ...old, emoji: 'MARK-reaction' });
  const named = { userId: 'ann', conversationType: 1, targetId: 'bo', msgUID: old.id };
  await app.call('message/expansion/set', { ...named, extraKeyVal: { note: 'MARK-expansion' } });
  assert.deepEqual(await marksInExport(app, 'ann'), ['edit', 'expansion', 'reaction', 'young']);
  await retention.release();

  await until(async () => (await ann.messages(to('bo')))[0]?.id !== old.id, 'the message has expired');

  const exported = await marksInExport(app, 'ann');
  const { extraContent } = await app.call('message/expansion/query', named);
  // On a slow machine, the younger message can have expired too. It never loses its edit alone.
  for (const { content } of await ann.messages(to('bo'))) assert.equal(content.content, 'MARK-young');
  const ofOld = (marks) => marks.filter((mark) => mark !== 'young');
  assert.deepEqual(ofOld(exported), []);
  assert.deepEqual(extraContent, {});
  assert.deepEqual(ofOld(await marksOnDisk(app)), []);
});
