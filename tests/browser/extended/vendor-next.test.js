/** What only imlib-next has: its lists, messages by id, quiet hours, levels of kinds, and events of chatrooms. */

import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { RealNode } from '../../support/real-node.js';
import { createGroup, publishText } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { it } from '../support/it.js';
import { binary } from '../support/server.js';
import { NEWEST, VendorSite } from '../support/vendor.js';

const [PRIVATE, GROUP, SYSTEM] = [1, 3, 6];
const node = new RealNode(binary, { HONGYAN_GROUPS_SAMPLE: 'false' });
const of = (conversationType, targetId) => ({ conversationType, targetId });
const lasts = (list) => list.map(({ latestMessage }) => latestMessage.content.content);
let site, ann, other;

async function api(path, fields) {
  const answer = await node.api(path, fields);
  assert.equal(answer.code, 200, `${path}: ${JSON.stringify(answer)}`);
  return answer;
}
const token = async (userId) => (await api('user/getToken', { userId, name: userId })).token;
const sdk = (name, ...values) => ann.call('sdk', name, ...values);

/** Sends a text through the server API, in a millisecond of its own. */
async function publish(...message) {
  const [sent] = (await publishText({ api }, ...message)).messageUIDs;
  await until(() => Date.now() > sent.sentTime + 1, 'the clock advances');
  return sent;
}

async function reload(app, user) {
  await app.load();
  await app.call('connect', await token(user));
}

before(async () => {
  [site] = await Promise.all([VendorSite.start(), node.start()]);
  [ann, other] = await Promise.all([site.open(NEWEST, node.url), site.open(NEWEST, node.url)]);
  await createGroup({ api }, 'club', 'Club', ['ann', 'bo']);
  await ann.call('connect', await token('ann'));
  for (const user of ['bo', 'cy', 'di']) await publish('private', user, 'ann', `from ${user}`);
  await publish('group', 'bo', 'club', 'in the club');
  await publish('system', 'shop', 'ann', 'shipped');
  await ann.receives('shipped');
});
after(async () => {
  await Promise.all([site?.stop(), node.remove()]);
  assert.deepEqual([...ann.errors, ...other.errors], []);
});

it('the lists of pinned, muted and unread conversations have their last messages after a reload', async () => {
  await ann.call('pin', PRIVATE, 'bo', true);
  await ann.call('setLevel', GROUP, 'club', 5);
  await reload(ann, 'ann');
  assert.deepEqual(lasts(await sdk('getTopConversationList')), ['from bo']);
  assert.deepEqual(lasts(await sdk('getBlockedConversationList')), ['in the club']);
  assert.deepEqual(lasts(await sdk('getUnreadConversationList', [PRIVATE])).sort(), ['from bo', 'from cy', 'from di']);
  assert.deepEqual(lasts([await sdk('getConversation', of(SYSTEM, 'shop'))]), ['shipped']);
  assert.equal((await sdk('getConversation', of(PRIVATE, 'nobody'))).latestMessage, null);
});

it('a loader pages through the list, by kind and by tag', async () => {
  assert.deepEqual(await ann.call('load', {}, 2), [['shop', 'club'], ['di', 'cy'], ['bo']]);
  assert.deepEqual(await ann.call('load', { conversationTypes: [PRIVATE], order: 1 }, 2), [['bo', 'cy'], ['di']]);
  const older = { timestamp: 0, startTime: 0, count: 1, conversationTypes: [PRIVATE] };
  assert.deepEqual(lasts(await sdk('getConversationListByTimestamp', older)), ['from di']);

  await ann.call('createTag', 'work', 'Work');
  await sdk('addConversationsToTag', 'work', [of(PRIVATE, 'bo'), of(PRIVATE, 'cy'), of(GROUP, 'club')]);
  await sdk('setConversationToTopInTag', 'work', of(PRIVATE, 'cy'), true);
  await api('tag/conversation/set', {
    userId: 'ann',
    tagId: 'work',
    conversations: JSON.stringify([of(PRIVATE, 'cy')]),
  });
  assert.deepEqual(await ann.call('load', { tagFilter: { tagIds: ['work'] } }, 2), [['club', 'cy'], ['bo']]);
  assert.deepEqual(await ann.call('load', { tagFilter: { tagIds: ['work'], topPriority: true } }, 2), [
    ['cy', 'club'],
    ['bo'],
  ]);
});

it('messages are found by id, but only those that the user can see', async () => {
  const [open, directed] = [
    await publish('group', 'bo', 'club', 'open'),
    await publish('group', 'bo', 'club', 'secret', { toUserId: 'bo' }),
  ];
  const find = async (app, conversationIdentifier, messageUIds) => {
    const results = await app.call('sdk', 'getMessagesByUIds', { conversationIdentifier, messageUIds });
    return results.map(({ message }) => message?.content.content);
  };
  assert.deepEqual(await find(ann, of(GROUP, 'club'), [directed.messageUID, open.messageUID, 'UNKNOWN']), [
    undefined,
    'open',
    undefined,
  ]);
  await other.call('connect', await token('stranger'));
  assert.deepEqual(await find(other, of(GROUP, 'club'), [open.messageUID]), [undefined]);
});

it('disableUpdateLastMessage keeps the last message of a conversation, for clients and the server API', async () => {
  const last = async (app, target) => lasts([await app.call('sdk', 'getConversation', of(PRIVATE, target))])[0];
  await reload(other, 'bo');
  await other.call('send', PRIVATE, 'ann', 'RC:TxtMsg', { content: 'aside' }, { disableUpdateLastMessage: true });
  assert.equal((await ann.receives('aside')).disableUpdateLastMessage, true);
  const { messageUID, sentTime } = await publish('private', 'bo', 'ann', 'footnote', { disableUpdateLastMsg: '1' });
  assert.equal((await ann.receives('footnote')).disableUpdateLastMessage, true);
  await api('message/recall', {
    fromUserId: 'bo',
    targetId: 'ann',
    conversationType: '1',
    messageUID,
    sentTime,
    disableUpdateLastMsg: '1',
  });
  assert.equal((await ann.receives('RC:RcCmd')).disableUpdateLastMessage, true);
  await reload(ann, 'ann');
  assert.equal(await last(ann, 'bo'), 'from bo');
  const [newest] = await ann.call('conversations');
  assert.deepEqual([newest.targetId, newest.text], ['bo', 'from bo']);
  await publish('private', 'bo', 'ann', 'news');
  assert.equal((await ann.receives('news')).disableUpdateLastMessage, false);
  assert.equal(await last(ann, 'bo'), 'news');
});

it('quiet hours are those of the server API, and keep their time zone', async () => {
  const stored = async () => (await api('user/blockPushPeriod/get', { userId: 'ann' })).data;
  const night = { startTime: '22:30:00', spanMinutes: 480, level: 5 };
  await sdk('setNotificationQuietHoursWithSetting', { ...night, timezone: 'Europe/Berlin' });
  assert.deepEqual(await stored(), {
    startTime: '22:30:00',
    period: 480,
    level: 5,
    unPushLevel: 5,
    timezone: 'Europe/Berlin',
  });
  await sdk('setNotificationQuietHoursWithSetting', night);
  assert.deepEqual(await sdk('getNotificationQuietHoursSetting'), { ...night, timezone: 'UTC' });
  assert.equal(
    (await ann.try('sdk', 'setNotificationQuietHoursWithSetting', { ...night, timezone: 'Atlantis' })).code,
    33003,
  );

  await api('user/blockPushPeriod/set', { userId: 'ann', startTime: '23:00:00', period: '60' });
  const ofApi = await sdk('getNotificationQuietHoursSetting');
  assert.deepEqual(ofApi, { startTime: '23:00:00', spanMinutes: 60, level: 1, timezone: 'Etc/GMT-8' });
  await sdk('setNotificationQuietHoursWithSetting', ofApi);
  await sdk('removeNotificationQuietHoursSetting');
  assert.deepEqual(await stored(), {});
  assert.equal((await sdk('getNotificationQuietHoursSetting')).spanMinutes, 0);
});

it('levels of kinds are those of the server API, and reach other browsers', async () => {
  const fields = { requestId: 'ann', conversationType: '3' };
  await sdk('setConversationTypeNotificationLevel', GROUP, 2);
  assert.equal((await api('conversation/type/notification/get', fields)).unpushLevel, 2);
  await reload(other, 'ann');
  await other.reaches(2, 'sdk', 'getConversationTypeNotificationLevel', GROUP);
  await api('conversation/type/notification/set', { ...fields, unpushLevel: '0' });
  await Promise.all([ann, other].map((app) => app.reaches(0, 'sdk', 'getConversationTypeNotificationLevel', GROUP)));
});

it('mutes and bans in chatrooms are events, also for the user whom they concern', async () => {
  const events = async (app, name, field) =>
    (await app.seen('rooms')).flatMap((event) => (event[name] ? [event[name][field]] : [])).join();
  await Promise.all([reload(ann, 'ann'), reload(other, 'bo')]);
  await Promise.all([ann, other].map((app) => app.call('join', 'hall', -1)));
  const notice = { userId: 'ann', chatroomId: 'hall', minute: '5', needNotify: 'true' };
  await api('chatroom/user/ban/add', notice);
  await until(
    async () => (await events(ann, 'chatroomNotifyBan', 'banType')) === '7',
    'ann learns of the mute in all rooms',
  );
  await api('chatroom/user/block/add', notice);
  await until(async () => (await events(ann, 'chatroomNotifyBlock', 'operateType')) === '1', 'ann learns of the ban');
  await api('chatroom/user/block/rollback', notice);
  for (const app of [ann, other])
    await until(
      async () => (await events(app, 'chatroomNotifyBlock', 'operateType')) === '1,0',
      'both have both events',
    );
  assert.deepEqual(
    (await ann.seen()).filter(({ type }) => type?.startsWith('RC:Chrm')),
    [],
  );

  async function flagsOnJoining() {
    const answer = await sdk('joinExistChatRoom', 'hall', { count: -1 });
    await sdk('quitChatRoom', 'hall');
    return Object.keys(answer)
      .filter((name) => answer[name] === true)
      .sort();
  }
  const member = { userId: 'ann', chatroomId: 'hall', minute: '5' };
  assert.deepEqual(await flagsOnJoining(), ['isCurrentUserBanned']);
  await api('chatroom/user/ban/remove', member);
  await api('chatroom/user/gag/add', member);
  assert.deepEqual(await flagsOnJoining(), ['isCurrentChatroomBanned']);
  await api('chatroom/ban/add', member);
  await api('chatroom/user/ban/whitelist/add', member);
  assert.deepEqual(await flagsOnJoining(), [
    'isAllChatroomBanned',
    'isCurrentChatroomBanned',
    'isCurrentChatroomInWhitelist',
  ]);
});

it('5.7.3 asks only for the node while that is down', async (t) => {
  const alone = new RealNode(binary);
  await alone.start();
  const app = await site.open({ name: '5.7.3', version: '5.7.3', major: 5 }, alone.url);
  t.after(() => Promise.all([app.close(), alone.remove()]));
  // The policy of the page would hide other hosts from the browser's own events.
  await app.page.evaluate(() => {
    window.seen.sockets = [];
    const note = (Socket, values) => {
      window.seen.sockets.push(new URL(values[0]).host);
      return new Socket(...values);
    };
    window.WebSocket = new Proxy(WebSocket, { construct: note });
  });
  await app.call('connect', await alone.token('ann'));
  alone.process.kill('SIGTERM');
  const hosts = await until(
    async () => (await app.seen('sockets')).length >= 3 && app.seen('sockets'),
    'it has tried twice',
  );
  assert.deepEqual([...new Set(hosts)], [new URL(alone.url).host]);
});
