/** The notification of a voice or video call. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { settled } from '../support/admin.js';
import { Nodes } from '../support/configured-nodes.js';
import { Device } from '../support/frame-client.js';
import { call } from '../support/server-api.js';
import { PushService, absent, say } from './support/push.js';
import { newId } from './support/wire.js';

let service;

before(async () => (service = await PushService.start()));
after(() => service.stop());

async function start(t, count, delay) {
  const group = new Nodes();
  t.after(() => group.remove());
  group.app = { calls: { enabled: true } };
  return group.start(count, {}, { 'push.delay': delay, 'push.allow_hosts': '127.0.0.1' });
}

async function connect(t, node, user, options) {
  const device = await Device.connect(node, user, options);
  t.after(() => device.close());
  return device;
}

const dial = (device, target, video) => device.ok({ t: 'call', id: newId(), kind: 1, target, video });

test('a call is notified before earlier messages, at another node, and in spite of a visible device', async (t) => {
  const [east, west] = await start(t, 2, 60);
  const phone = await absent(west, service, 'bo', { language: 'zh-CN' });
  const other = await absent(east, service, 'di');
  await connect(t, west, 'bo', { device: 'desk' });
  const ann = await connect(t, east, 'ann', { name: 'Ann' });
  await settled(east, west);

  await say(east, 'cy', 'di', 'this waits for the delay');

  const { message } = await dial(ann, 'bo', true);
  const { id, title, body, call, tag } = await phone.next();
  assert.deepEqual(
    { id, title, body, call, tag },
    { id: message.id, title: 'Ann', body: '视频通话', call: 'video', tag: '1:ann' },
  );

  // The pause between two notifications of a conversation does not apply either.
  await dial(ann, 'bo', false);
  assert.equal((await phone.next()).call, 'audio');
  assert.deepEqual(other.requests, []);
});

test('neither the record nor an earlier message is notified after the call', async (t) => {
  const [node] = await start(t, 1, 1);
  const phone = await absent(node, service, 'bo', { preview: false });
  const ann = await connect(t, node, 'ann');

  await say(node, 'ann', 'bo', 'I will call you');
  await dial(ann, 'bo', false);
  await settled(node);

  const all = phone.requests.map((request) => phone.open(request));
  assert.equal(all.filter(({ call }) => call).length, 1);
  const { title, body } = all.at(-1);
  assert.deepEqual([title, body], ['New message', 'Voice call']);
});

test('a call does not cost an earlier mention its notification', async (t) => {
  const [node] = await start(t, 1, 1);
  const phone = await absent(node, service, 'bo');
  await call(node, 'group/prepare', { groupId: 'visit', userId: ['ann', 'bo'] });
  const onlyMentions = { conversationType: 3, requestId: 'bo', targetId: 'visit', isMuted: 1, unpushLevel: 1 };
  await call(node, 'conversation/notification/set', onlyMentions);
  const ann = await connect(t, node, 'ann');

  const content = { content: 'urgent', mentionedInfo: { type: 2, userIdList: ['bo'] } };
  await say(node, 'ann', { group: 'visit' }, '', { isMentioned: 1, content });
  await ann.ok({ t: 'call', id: newId(), kind: 3, target: 'visit' });
  assert.match((await phone.next()).body, /urgent/);
});

test('a group call notifies those whom it rings, until they join, decline or miss it', async (t) => {
  const [node] = await start(t, 1, 0);
  const members = ['bo', 'cy', 'di', 'ed'];
  const [bos, cys, dis, eds] = await Promise.all(members.map((user) => absent(node, service, user)));
  await call(node, 'group/create', { groupId: 'lesson', groupName: 'Lesson', userId: ['ann', ...members] });
  const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((id) => connect(t, node, id, { device: 'desk' })));
  const shown = async (phone) => {
    const { title, body, tag, call, withdrawn, missed, badge } = await phone.next();
    assert.deepEqual([title, tag], ['Lesson', 'call:3:lesson']);
    return [body, call ?? withdrawn ?? missed, badge];
  };

  const { message } = await ann.ok({ t: 'call', id: newId(), kind: 3, target: 'lesson', ring: ['bo', 'cy', 'di'] });
  for (const phone of [bos, cys, dis]) assert.deepEqual(await shown(phone), ['Voice call', 'audio', 1]);

  const record = { kind: 3, target: 'lesson', id: message.id };
  const { seat } = await bo.ok({ t: 'call_join', ...record, seat: newId() });
  await cy.ok({ t: 'call_refuse', ...record, reason: 'declined' });
  for (const phone of [bos, cys]) assert.deepEqual(await shown(phone), ['Handled on another device.', 'read', 0]);

  // Both have read the record by now, and Cy has deleted it.
  const ed = await connect(t, node, 'ed', { device: 'desk' });
  for (const user of [cy, ed]) await user.ok({ t: 'read', kind: 3, target: 'lesson' });
  await cy.ok({ t: 'hide', ...record });
  await bo.ok({ t: 'call_ring', ...record, seat, ring: ['cy', 'ed'] });
  assert.deepEqual((await shown(cys)).slice(0, 2), ['Voice call', 'audio']);
  assert.deepEqual(await shown(eds), ['Voice call', 'audio', 1]);

  await ann.ok({ t: 'call_end', ...record, seat: message.id, reason: 'hangup' });
  await bo.ok({ t: 'call_end', ...record, seat, reason: 'hangup' });
  for (const phone of [dis, eds]) assert.deepEqual(await shown(phone), ['Missed call', true, 1]);
  assert.deepEqual(await shown(cys), ['Missed call', true, 0]);
  await settled(node);
  assert.deepEqual(
    [bos, cys, dis, eds].flatMap(({ requests }) => requests),
    [],
  );
});
