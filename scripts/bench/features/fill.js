/**
 * Fills an installation. Everything grows with its size:
 *
 * | what | times the size |
 * | --- | --- |
 * | ordinary users | 10 |
 * | small groups, each with all busy users and an unread message | 1 |
 * | hosted groups among these; conversations with a subject; chatrooms | 0.2 each |
 * | members of the large group, and its messages | 2, and 10 |
 * | unread replies to one message, among these | 1 |
 * | members of the hosted group | 1 |
 * | messages of the chatroom | 1 |
 * | friends of each busy user | 0.2, up to 2,500 |
 * | private chats of each busy user, with an unread message | 0.5 |
 * | messages in each busy user's chat with the partner | 1 |
 * | private messages of ordinary users | 10 |
 * | photos in messages, half of them by the photographer | 0.4 |
 *
 * An import is faster than calls, but its messages are never unread. Only the chatroom and the large group use one.
 */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PNG, apiUpload } from '../../../tests/services/support/files.js';
import { inGroup, line } from '../../../tests/services/support/migrate.js';
import { KEY } from '../../../tests/support/server-api.js';

/** @typedef {import('./installation.js').Installation} Installation */

/** The smallest size at which each list has a full page. */
export const MIN_SIZE = 100;
export const PAGE = 20;

/** The users who make the requests. They take turns, because a user can only open two sessions a second. */
export const BUSY_USERS = Array.from({ length: 10 }, (_, n) => `busy${n}`);
export const PARTNER = 'partner';
export const PHOTOGRAPHER = 'photographer';
/** Owns the hosted groups. This user is in all small groups too, but has no unread message. */
export const OWNER = 'owner';
export const LARGE = 'large';
export const HOSTED = 'hosted';
export const ROOM = 'room';
/** A word in a quarter of all texts. */
export const COMMON_WORD = 'meeting';

const MAX_FRIENDS = 2500;
const PARALLEL_CALLS = 32;
const RECEIVERS_PER_CALL = 50;
const GROUPS_PER_CALL = 2;
/** The age of the oldest imported message. A moderator deletes those of the last 24 hours. */
const HISTORY_MS = 12 * 3_600_000;
const SURNAMES = '王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗';
const GIVEN_NAMES = '伟芳娜敏静丽强磊军洋勇艳杰娟涛明超秀霞平刚桂英华';

/** @template T @param {number} count @param {(n: number) => T} make */
export const times = (count, make) => Array.from({ length: Math.ceil(count) }, (_, n) => make(n));

/** Runs `work` for each number below `count`, several at a time. @param {number} count @param {(n: number) => Promise<unknown>} work */
export async function inParallel(count, work) {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(times(PARALLEL_CALLS, worker));
}

/** @template T @param {Installation} site @param {ArrayLike<T>} values */
const pick = (site, values) => values[Math.floor(site.random() * values.length)];

/** A text in English or Chinese. Some words are much more frequent than others. @param {Installation} site */
export function randomText(site) {
  const rank = () => Math.floor(4000 ** site.random());
  const english = () => (rank() * 7919).toString(36);
  const chinese = () => String.fromCodePoint(0x4e00 + rank(), 0x4e00 + rank());

  const words = times(3 + 8 * site.random(), site.random() < 0.5 ? english : chinese);
  if (site.random() < 0.25) words.push(COMMON_WORD);
  return words.join(' ');
}

/** The fields of a text for RongCloud's calls. @param {Installation} site @param {object} [more] of the content */
export const textFields = (site, more) => ({
  objectName: 'RC:TxtMsg',
  content: { content: randomText(site), ...more },
});

/** Writes a table for `hongyan migrate`. @param {Installation} site @param {object[]} rows @returns {string} its path */
export function tableFile(site, rows) {
  const path = join(site.node.directory, `table${site.count('table')}`);
  writeFileSync(path, rows.map((row) => JSON.stringify(row)).join('\n'));
  return path;
}

/** @param {Installation} site @param {string} kind @param {object[]} rows */
const migrate = (site, kind, rows) => site.command(['migrate', kind, '--app', KEY, tableFile(site, rows)]);

/** @param {Installation} site */
async function addUsers(site) {
  const prefix = () => times(4, () => pick(site, 'abcdefghijklmnopqrstuvwxyz')).join('');
  site.users = times(10 * site.size, (n) => `${prefix()}_${n}`);

  const chineseName = () => pick(site, SURNAMES) + pick(site, GIVEN_NAMES) + pick(site, GIVEN_NAMES);
  const ordinary = site.users.map((userId, n) => ({ userId, name: n % 2 ? chineseName() : `Name ${n}` }));
  await migrate(site, 'users', ordinary);
  for (const user of [...BUSY_USERS, PARTNER, PHOTOGRAPHER, OWNER]) await site.token(user);

  const friends = site.users.slice(0, Math.min(site.size / 5, MAX_FRIENDS));
  const friendships = BUSY_USERS.flatMap((userId) => friends.map((targetId) => ({ userId, targetId })));
  await migrate(site, 'friends', friendships);
}

/** @param {Installation} site */
async function addGroups(site) {
  const { size, users } = site;
  const joinTime = Date.now() - 2 * HISTORY_MS;
  /** @type {(groupId: string, others: string[]) => object[]} */
  const members = (groupId, others) =>
    [...new Set([...BUSY_USERS, ...others])].map((userId) => ({
      groupId,
      groupName: groupId,
      userId,
      joinTime,
    }));

  const small = times(size, (n) => members(`group${n}`, [OWNER, users[n], pick(site, users)]));
  const large = members(LARGE, users.slice(0, 2 * size));
  await migrate(site, 'groups', [...small.flat(), ...large, ...members(HOSTED, [OWNER, ...users.slice(0, size)])]);

  const owners = times(size / 5, (n) => ({ groupId: `group${5 * n}`, owner: OWNER }));
  await migrate(site, 'owners', [...owners, { groupId: HOSTED, owner: OWNER }]);

  await inParallel(size / 5, async (n) => {
    await site.api('group/prepare', { groupId: `order${n}`, userId: [PARTNER, users[n]], title: `Order ${n}` });
    await site.api('chatroom/create_new', { chatroomId: `room${n}` });
  });
  await site.api('chatroom/create_new', { chatroomId: ROOM });
  await site.api('chatroom/keepalive/add', { chatroomId: ROOM });
}

/** @param {Installation} site */
async function importMessages(site) {
  const members = site.users.slice(0, 2 * site.size);
  const count = 10 * site.size;
  const begin = Date.now() - HISTORY_MS;

  const message = (/** @type {number} */ n) => {
    const place = n % 10 === 0 ? { targetType: 4, targetId: ROOM } : inGroup(LARGE);
    const time = begin + Math.floor((n / count) * HISTORY_MS);
    return line(randomText(site), time, { fromUserId: pick(site, members), ...place, msgUID: `ID-${n}` });
  };
  await migrate(site, 'messages', times(count, message));
}

/** @param {Installation} site */
async function sendMessages(site) {
  const { size, users } = site;
  /** @type {(kind: string, fromUserId: string, to: object, more?: object) => Promise<any>} */
  const publish = (kind, fromUserId, to, more) =>
    site.api(`message/${kind}/publish`, { fromUserId, ...to, isIncludeSender: 1, ...textFields(site, more) });
  const members = users.slice(0, 2 * size);
  const toLarge = (/** @type {object} */ more = {}) =>
    publish('group', pick(site, members), { toGroupId: LARGE }, more);

  await inParallel((10 * size) / RECEIVERS_PER_CALL, () => {
    const toUserId = [...new Set(times(RECEIVERS_PER_CALL, () => pick(site, users)))];
    return publish('private', pick(site, users), { toUserId });
  });
  await inParallel(size / GROUPS_PER_CALL, (n) => {
    const toGroupId = times(GROUPS_PER_CALL, (index) => `group${(GROUPS_PER_CALL * n + index) % size}`);
    return publish('group', OWNER, { toGroupId });
  });
  await inParallel(size / 2, (n) => publish('private', users[n], { toUserId: BUSY_USERS }));
  await inParallel(size, () => publish('private', PARTNER, { toUserId: BUSY_USERS }));

  site.root = (await toLarge()).messageUIDs[0].messageUID;
  await inParallel(size, () => toLarge({ referMsgUid: site.root }));
}

/** @param {Installation} site */
async function addPhotos(site) {
  await inParallel(0.4 * site.size, async (n) => {
    const userId = n % 2 ? PHOTOGRAPHER : pick(site, site.users);
    const toUserId = pick(site, site.users);
    const file = await apiUpload(site.node, { userId, name: 'photo.png' }, PNG);
    assert.equal(file.code, 200, JSON.stringify(file));

    const photo = { objectName: 'RC:ImgMsg', content: { imageUri: file.url } };
    await site.api('message/private/publish', { fromUserId: userId, toUserId, ...photo });
  });
}

/** @param {Installation} site */
export async function fill(site) {
  await addUsers(site);
  await addGroups(site);
  await importMessages(site);
  await sendMessages(site);
  await addPhotos(site);
}
