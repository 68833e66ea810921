/** Web Push with one node: who is notified, and of what. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { statusOf } from '../support/admin.js';
import { Device } from '../support/frame-client.js';
import { call, callJson } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { PushService, absent, delivered, expectOutcome, expectPrevented, say, startNodes } from './support/push.js';

let cluster, node, service;

before(async () => {
  service = await PushService.start();
  cluster = await startNodes(['one'], { delay: '1' });
  node = cluster.nodes.get('one');
  await call(node, 'user/getToken', { userId: 'ann', name: 'Ann' });
});

after(async () => {
  service.stop();
  await cluster.stop();
});

const mention = (info, text = 'look') => ({ isMentioned: 1, content: { content: text, mentionedInfo: info } });

test('without a registration, push does nothing', async () => {
  await say(node, 'ann', 'nobody', 'hello');
  assert.equal((await statusOf(node)).push, undefined);
});

describe('notifications', { concurrency: true }, () => {
  test('an absent user gets one per conversation, with the counts', async () => {
    const bo = await absent(node, service, 'bo', { url: 'https://chat.example/app' });
    const {
      messageUIDs: [{ messageUID }],
    } = await say(node, 'ann', 'bo', 'hello 鸿雁');
    const { at, received, topic, key, ...first } = await bo.next();
    const fields = { kind: 1, target: 'ann', sender: 'ann', user: 'bo', tag: '1:ann', url: 'https://chat.example/app' };
    assert.deepEqual(first, { ...fields, id: messageUID, title: 'Ann', body: 'hello 鸿雁', unread: 1, badge: 1 });
    assert.ok(received - at >= 1000 && key.length === 87);
    const began = Date.now();
    await Promise.all(Array.from({ length: 30 }, (_, n) => say(node, 'ann', 'bo', `burst ${n}`)));
    await say(node, 'ann', 'bo', 'last');
    const burst = [await bo.next()];
    while (burst.at(-1).body !== 'last') burst.push(await bo.next());
    assert.ok(burst.length <= 1 + (Date.now() - began) / 1000, 'at most one per delay');
    assert.ok(burst.every((one) => one.topic === topic));
    assert.equal(burst.at(-1).unread, 32);
    await say(node, 'cy', 'bo', 'other');
    const other = await bo.next();
    assert.deepEqual([other.title, other.unread, other.badge], ['cy', 1, 33]);
    assert.notEqual(other.topic, topic);
  });

  test('the badge leaves muted conversations out', async () => {
    const uma = await absent(node, service, 'uma');
    await call(node, 'conversation/notification/set', {
      conversationType: 1,
      requestId: 'uma',
      targetId: 'cy',
      unpushLevel: 1,
    });
    await say(node, 'cy', 'uma', 'noise');
    await say(node, 'cy', 'uma', 'look', mention({ type: 1 }));
    const muted = await uma.next();
    assert.deepEqual([muted.unread, muted.badge], [2, 0]);
    await say(node, 'ann', 'uma', 'hello');
    assert.equal((await uma.next()).badge, 1);
    const device = await Device.connect(node, 'uma');
    const answers = await Promise.all(
      [undefined, true, false, 'no'].map((value) => device.ask({ t: 'unread', muted: value })),
    );
    device.close();
    assert.deepEqual(
      answers.map(({ unread, code }) => unread ?? code),
      [3, 3, 1, 'bad_frame'],
    );
  });

  test('the sender can choose text, title and data, or no notification', async () => {
    const di = await absent(node, service, 'di');
    await say(node, 'a1', 'di', 'silent', { disablePush: true });
    await say(node, 'a2', 'di', 'own class', { objectName: 'app:Own' });
    await say(node, 'a3', 'di', 'notice', { objectName: 'RC:InfoNtf' });
    await say(node, 'di', 'di', 'to myself');
    const sender = await Device.connect(node, 'a4');
    const id = `${(await say(node, 'a4', 'nobody', 'for an id')).messageUIDs[0].messageUID}`;
    await sender.ok({
      t: 'send',
      id,
      kind: 1,
      target: 'di',
      type: 'RC:TxtMsg',
      content: { content: 'silent' },
      push: { disabled: true },
    });
    sender.close();
    await say(node, 'a5', 'di', 'x', {
      objectName: 'app:Order',
      pushContent: 'Shipped\r\nX: y',
      pushData: '{"order":7}',
      pushExt: '{"title":"Shop"}',
    });
    const { title, body, data } = await di.next();
    assert.deepEqual([title, body, data, di.requests.length], ['Shop', 'Shipped \nX: y', '{"order":7}', 0]);
  });

  test('long texts are shortened, and data that does not fit is marked as omitted', async () => {
    const ed = await absent(node, service, 'ed');
    await say(node, 'ann', 'ed', '😀"'.repeat(10_000), { pushData: 'd'.repeat(2500) });
    const long = await ed.next();
    assert.match(long.body, /^(😀"){50,}…$/u);
    assert.equal(long.data.length, 2500);
    await say(node, 'ann', 'ed', 'short', { pushData: '鸿'.repeat(8000) });
    const { body, data, data_omitted: omitted } = await ed.next();
    assert.deepEqual([body, data, omitted], ['short', undefined, true]);
  });

  test('each device has its language and its preview setting', async () => {
    const chinese = await absent(node, service, 'fay', { language: 'zh-CN' });
    const hidden = await absent(node, service, 'fay', { preview: false }, { device: 'laptop' });
    await say(node, 'ann', 'fay', '', { objectName: 'RC:FileMsg', content: { name: 'plan.pdf' } });
    assert.equal((await chinese.next()).body, '[文件] plan.pdf');
    const { title, body, target } = await hidden.next();
    assert.deepEqual([title, body, target], ['New message', 'You have a new message', 'ann']);
  });

  test('members of a group see their own names for it and for the sender', async () => {
    const [gil, hal, ida] = await Promise.all(['gil', 'hal', 'ida'].map((user) => absent(node, service, user)));
    await call(node, 'group/create', { groupId: 'club', groupName: 'Club', userId: ['ann', 'gil', 'hal', 'ida'] });
    await call(node, 'group/remarks/set', { userId: 'hal', groupId: 'club', remark: 'Chess' });
    await call(node, 'user/remarks/set', { userId: 'hal', remarks: [{ id: 'ann', remark: 'Mum' }] });
    await say(node, 'ann', { group: 'club' }, 'for two', { toUserId: ['gil', 'hal'] });
    const shown = ({ title, body, kind, target }) => [title, body, kind, target];
    assert.deepEqual(shown(await gil.next()), ['Club', 'Ann: for two', 3, 'club']);
    assert.deepEqual(shown(await hal.next()), ['Chess', 'Mum: for two', 3, 'club']);
    await call(node, 'group/quit', { groupId: 'club', userId: 'hal' });
    await say(node, 'gil', { group: 'club' }, 'for all');
    const { body, unread } = await ida.next();
    assert.deepEqual([body, unread, gil.requests.length, hal.requests.length], ['gil: for all', 1, 0, 0]);
  });

  test('levels let mentions through', async () => {
    const levels = { all: -1, any: 1, named: 2, everybody: 4, none: 5, byKind: null };
    const users = Object.keys(levels);
    const subscriptions = await Promise.all(users.map((user) => absent(node, service, user)));
    const messages = {
      plain: {},
      named: mention({ type: 2, userIdList: users }),
      everybody: mention({ type: 1, mentionedContent: 'All!' }),
    };
    for (const user of users)
      await call(node, 'conversation/type/notification/set', { conversationType: 3, requestId: user, unpushLevel: 2 });
    for (const [group, more] of Object.entries(messages)) {
      await call(node, 'group/create', { groupId: group, groupName: group, userId: users });
      for (const user of users.slice(0, -1)) {
        await call(node, 'conversation/notification/set', {
          conversationType: 3,
          requestId: user,
          targetId: group,
          unpushLevel: levels[user],
        });
      }
      await say(node, 'ann', { group }, 'hello', more);
    }
    const expected = [['everybody', 'named', 'plain'], ['everybody', 'named'], ['named'], ['everybody'], [], ['named']];
    await until(() => subscriptions.every((one, n) => one.requests.length >= expected[n].length));
    await say(node, 'ann', users, 'end');
    await until(() => subscriptions.every((one) => one.requests.some((request) => one.open(request).body === 'end')));
    const got = subscriptions.map((one) =>
      one.requests.map((request) => one.open(request)).filter(({ kind }) => kind === 3),
    );
    assert.deepEqual(
      got.map((list) => list.map(({ target }) => target).sort()),
      expected,
    );
    assert.deepEqual([got[3][0].body, got[3][0].mentioned], ['All!', true]);
    const { isMuted } = await call(node, 'conversation/type/notification/get', {
      conversationType: 3,
      requestId: 'byKind',
    });
    assert.equal(isMuted, 2);
  });
});

test('a visible device prevents the notification; a hidden or silent one does not', async () => {
  const jo = await absent(node, service, 'jo');
  const tab = await Device.connect(node, 'jo', { device: 'tab' });
  const preventedAs = (outcome, action) => expectOutcome(node, outcome, () => expectPrevented(node, jo, action));
  await preventedAs('seen', async () => delivered(tab, await say(node, 'ann', 'jo', 'visible')));
  await tab.ok({ t: 'visibility', visible: false });
  await say(node, 'ann', 'jo', 'hidden');
  assert.equal((await jo.next()).body, 'hidden');
  await preventedAs('seen', async () => {
    await tab.ok({ t: 'visibility', visible: false });
    await delivered(tab, await say(node, 'ann', 'jo', 'shown in time'));
    await tab.ok({ t: 'visibility', visible: true });
  });
  tab.acknowledges = false;
  await say(node, 'ann', 'jo', 'frozen');
  assert.equal((await jo.next()).body, 'frozen');
  await preventedAs('read', async () => {
    await delivered(tab, await say(node, 'ann', 'jo', 'read'));
    await tab.ok({ t: 'read', kind: 1, target: 'ann', upto: tab.cursor });
  });
  tab.close();
});

test('recalls, do-not-disturb, quiet hours and bans prevent notifications', async () => {
  const kim = await absent(node, service, 'kim');
  await expectPrevented(node, kim, async () => {
    const [{ messageUID, sentTime }] = (await say(node, 'ann', 'kim', 'oops')).messageUIDs;
    await call(node, 'message/recall', {
      fromUserId: 'ann',
      targetId: 'kim',
      conversationType: 1,
      messageUID,
      sentTime,
    });
  });
  await call(node, 'conversation/notification/set', {
    conversationType: 1,
    requestId: 'kim',
    targetId: 'loud',
    isMuted: 1,
  });
  await expectOutcome(node, 'muted', () => say(node, 'loud', 'kim', 'muted'));
  // The default time zone is UTC+8.
  const clock = (hours) => new Date(Date.now() + (8 + hours) * 3_600_000).toISOString().slice(11, 19);
  const startTime = clock(-23);
  await call(node, 'user/blockPushPeriod/set', { userId: 'kim', startTime, period: 1439 });
  assert.deepEqual((await call(node, 'user/blockPushPeriod/get', { userId: 'kim' })).data, {
    startTime,
    period: 1439,
    level: 1,
    unPushLevel: 1,
  });
  await expectOutcome(node, 'quiet', () => say(node, 'ann', 'kim', 'quiet'));
  await call(node, 'user/blockPushPeriod/set', { userId: 'kim', startTime: clock(1), period: 60, level: 5 });
  await say(node, 'ann', 'kim', 'awake');
  assert.equal((await kim.next()).body, 'awake');
  await call(node, 'user/blockPushPeriod/delete', { userId: 'kim' });
  assert.deepEqual((await call(node, 'user/blockPushPeriod/get', { userId: 'kim' })).data, {});
  await call(node, 'user/block', { userId: 'kim', minute: 5 });
  await expectOutcome(node, 'banned', () => say(node, 'ann', 'kim', 'banned'));
  const max = await absent(node, service, 'max');
  await call(node, 'user/deactivate', { userId: 'max' });
  await expectOutcome(node, 'banned', () =>
    call(node, 'push/user', { userIds: ['max'], notification: { pushContent: 'news' } }),
  );
  assert.equal(kim.requests.length + max.requests.length, 0);
});

test('a back end notifies users, tags, or everybody', async () => {
  const users = ['t1', 't2', 't3'];
  const subscriptions = await Promise.all(users.map((user) => absent(node, service, user)));
  await call(node, 'user/tag/batch/set', { userIds: ['t1', 't2'], tags: ['北京'] });
  await call(node, 'user/tag/set', { userId: 't1', tags: ['北京', 'vip', 'vip'] });
  assert.deepEqual((await call(node, 'user/tags/get', { userIds: users })).result, {
    t1: ['北京', 'vip'],
    t2: ['北京'],
    t3: [],
  });
  const platform = ['ios', 'android'];
  const push = (path, alert, audience, more) =>
    call(node, path, { platform, audience, notification: { title: 'News', alert }, ...more });
  await push('push', 'only iOS', { is_to_all: true }, { platform: ['ios'] });
  await push('push', 'both tags', { tag: ['北京', 'vip'], is_to_all: false });
  await push('push', 'any tag', { tag_or: ['北京', 'vip'] });
  await push('push', 'by id', { userid: ['t3'], tag: ['vip'] });
  await push('push/custom', 'not vip', {
    tagItems: [{ tags: ['北京'] }, { tags: ['vip'], isNot: true, itemsOperator: 'AND' }],
  });
  await call(node, 'push/user', {
    userIds: ['t2'],
    notification: { pushContent: 'to user', android: { extras: { a: 1 } }, ios: [] },
  });
  await push(
    'push',
    'with message',
    { tag: ['vip'] },
    { fromuserid: 'shop', message: { objectName: 'RC:TxtMsg', content: '{"content":"Sale"}' } },
  );
  await push('push', 'to all', { is_to_all: true });
  const expected = [
    ['any tag', 'both tags', 'to all', 'with message'],
    ['any tag', 'not vip', 'to all', 'to user'],
    ['by id', 'to all'],
  ];
  await until(() => subscriptions.every((one, n) => one.requests.length >= expected[n].length));
  const got = subscriptions.map((one) => one.requests.map((request) => one.open(request)));
  assert.deepEqual(
    got.map((list) => list.map(({ body }) => body).sort()),
    expected,
  );
  assert.equal(got[1].find(({ body }) => body === 'to user').data, '{"a":1}');
  const { title, kind, target, unread } = got[0].find(({ body }) => body === 'with message');
  assert.deepEqual([title, kind, target, unread], ['News', 6, 'shop', 1]);
  await call(node, 'user/tag/set', { userId: 't1', tags: [] });
  assert.deepEqual((await call(node, 'user/tags/get', { userIds: 't1' })).result, { t1: [] });
});

test('remarks are listed in pages', async () => {
  await call(node, 'user/remarks/set', {
    userId: 'lee',
    remarks: JSON.stringify(['a', 'b', 'c', 'd'].map((id) => ({ id, remark: id.toUpperCase() }))),
  });
  await call(node, 'user/remarks/del', { userId: 'lee', targetId: 'a' });
  const { total, users } = await call(node, 'user/remarks/get', { userId: 'lee', page: 2, size: 2 });
  assert.deepEqual([total, users], [3, [{ id: 'd', remark: 'D' }]]);
});

test('invalid calls name their field', async () => {
  const valid = { platform: ['ios'], audience: { is_to_all: true }, notification: { alert: 'x' } };
  for (const [path, body, field] of [
    ['push', { ...valid, platform: ['palm'] }, 'platform'],
    ['push', { ...valid, audience: { is_to_all: false } }, 'audience'],
    ['push', { ...valid, audience: { userid: Array.from({ length: 1001 }, (_, n) => n) } }, 'audience.userid'],
    ['push', { ...valid, audience: 'all' }, 'audience'],
    ['push', { ...valid, notification: {} }, 'notification'],
    ['push', { ...valid, notification: { alert: 'x'.repeat(5000) } }, 'notification.alert'],
    ['push', { ...valid, message: { objectName: 'RC:TxtMsg', content: '{}' } }, 'fromuserid'],
    ['push', { ...valid, fromuserid: 'a', message: { content: '{}' } }, 'message.objectName'],
    ['user/tag/set', { userId: 'a', tags: ['x'.repeat(41)] }, 'tags'],
    ['user/tag/set', { userId: 'a', tags: Array.from({ length: 21 }, (_, n) => `t${n}`) }, 'tags'],
    ['user/blockPushPeriod/set', { userId: 'a', startTime: '24:00:00', period: 5 }, 'startTime'],
    ['user/remarks/set', { userId: 'a', remarks: '[{"id":"b"}]' }, 'remarks'],
  ]) {
    const { code, errorMessage } = await callJson(node, path, body);
    assert.ok([1002, 1005].includes(code) && errorMessage.includes(field), `${field}: ${code} ${errorMessage}`);
  }
});
