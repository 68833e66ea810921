/** Chatrooms, reports and policies in the console, and its actions against somebody who has left a group. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { isRecent } from '../support/time.js';
import { passes, until } from '../support/wait.js';
import { administrator, singleNode } from './support/console.js';
import { device, messages, newId, refused, say, to } from './support/wire.js';

const [DISCUSSION, GROUP, ROOM] = [2, 3, 4];
const HOUR = 3_600_000;
const app = 'test';

let node, backend, root, reader;

before(async () => {
  node = await singleNode();
  ({ backend } = node);
  root = await administrator(node);
  reader = await root.admit({ name: 'Rita', role: 'read' });
  await backend.register(['ann', 'bo', 'cy', 'eve']);
  await call('apps.set', { settings: { 'contacts.enabled': 'on', reports: 'on' } });
});

after(() => node?.remove());

const call = (name, fields) => root.call(name, { app, ...fields });
const fails = (name, fields, code) => root.refused(name, { app, ...fields }, code);
const ids = (rows) => rows.map(({ id }) => id);
const textOf = (json) => JSON.parse(json).content;
const hoursUntil = (at) => at && Math.round((at - Date.now()) / HOUR);
const devices = (t, ...users) => Promise.all(users.map((user) => device(t, node, user)));

/** Creates a chatroom, and lets these devices enter it. */
async function roomWith(id, ...members) {
  await backend.call('chatroom/create', new URLSearchParams({ [`chatroom[${id}]`]: `Room ${id}` }));
  for (const one of members) await one.ok({ t: 'room_join', target: id });
  return to(id, ROOM);
}

/** Sends a text, and returns what names it in an operation. */
async function write(one, from, kind, where, text, more) {
  const { id } = await one.ok(say(where, text, more));
  return { id, kind, from, to: where.target };
}

async function auditedTargets(action) {
  const entries = await root.rows('audit.list', { text: action }, 'entries');
  return entries.filter((entry) => entry.action === action && !entry.failed).map(({ target }) => target);
}

test('chatrooms are listed in pages, searched, and shown with their members', async (t) => {
  const [ann, bo] = await devices(t, 'ann', 'bo');
  await roomWith('listed-a', ann, bo);
  for (const id of ['listed-b', 'listed-c']) await roomWith(id);

  const rows = await root.rows('rooms.list', { app, text: 'LISTED', limit: 2 }, 'rooms');
  assert.deepEqual(ids(rows), ['listed-a', 'listed-b', 'listed-c']);
  assert.deepEqual(ids((await call('rooms.list', { text: 'room listed-b' })).rooms), ['listed-b']);

  const { room, members } = await call('rooms.show', { room: 'listed-a' });
  const { created, ...rest } = room;
  assert.deepEqual(rest, {
    id: 'listed-a',
    name: 'Room listed-a',
    total: 2,
    slowMode: 0,
    needsToken: false,
    isMuted: false,
  });
  assert.ok(isRecent(created), `created: ${created}`);
  assert.deepEqual(
    members.map(({ id, name, joined }) => [id, name, isRecent(joined)]),
    [
      ['bo', 'bo', true],
      ['ann', 'ann', true],
    ],
  );
  for (const name of ['rooms.show', 'rooms.messages', 'rooms.close'])
    await fails(name, { room: 'unknown' }, 'unknown_group');
});

test('the messages of a chatroom are listed without their contents, and can be recalled', async (t) => {
  const [ann, bo] = await devices(t, 'ann', 'bo');
  const where = await roomWith('talk', ann, bo);
  const sent = [];
  // Like the SDK, this gives each message a millisecond of its own. Within one, messages have no order.
  const start = Date.now();
  for (let n = 0; n < 5; n += 1)
    sent.unshift(await write(ann, 'ann', 'chatroom', where, `HIDDEN ${n}`, { id: newId(start + n) }));

  const listed = await reader.rows('rooms.messages', { app, room: 'talk', limit: 2 }, 'messages');
  assert.deepEqual(ids(listed), ids(sent));
  assert.doesNotMatch(JSON.stringify(listed), /HIDDEN/);
  assert.equal(textOf((await call('messages.content', listed[0])).content), 'HIDDEN 4');

  await call('messages.recall', listed[0]);
  assert.equal((await messages(bo, where)).at(-1).recalled, true);
  assert.equal((await call('rooms.messages', { room: 'talk' })).messages[0].isRecalled, true);
  await fails('rooms.messages', { room: 'talk', after: 'nonsense' }, 'invalid');
});

test('each setting of a chatroom applies to its members, and leaves the others as they are', async (t) => {
  const [ann, bo] = await devices(t, 'ann', 'bo');
  const where = await roomWith('set', ann);
  async function change(fields) {
    await call('rooms.set', { room: 'set', ...fields });
    const { slowMode, needsToken, isMuted } = (await call('rooms.show', { room: 'set' })).room;
    return [slowMode, needsToken, isMuted];
  }

  assert.deepEqual(await change({ slowMode: 3600 }), [3600, false, false]);
  await ann.ok(say(where, 'first'));
  await refused(ann, say(where, 'second'), 'slow_mode');
  assert.deepEqual(await change({ isMuted: true }), [3600, false, true]);
  assert.deepEqual(await change({ slowMode: 0 }), [0, false, true]);
  await refused(ann, say(where, 'third'), 'muted');
  assert.deepEqual(await change({ isMuted: false }), [0, false, false]);
  await ann.ok(say(where, 'fourth'));

  assert.deepEqual(await change({ needsToken: true }), [0, true, false]);
  await refused(bo, { t: 'room_join', target: 'set' }, 'out_of_scope');
  assert.deepEqual(await change({ needsToken: false }), [0, false, false]);
  await bo.ok({ t: 'room_join', target: 'set' });

  await fails('rooms.set', { room: 'set', slowMode: 3601 }, 'invalid');
  assert.equal((await auditedTargets('rooms.set')).at(-1), 'room=set slowMode=3600');
});

test('mutes and bans in a chatroom apply, are listed, and are lifted', async (t) => {
  const [eve] = await devices(t, 'eve');
  const where = await roomWith('strict', eve);
  const [room, user] = ['strict', 'eve'];
  async function penalties() {
    const users = await root.rows('rooms.show', { app, room, limit: 1 }, 'users');
    return users.map(({ id, muted, banned }) => [id, hoursUntil(muted), hoursUntil(banned)]);
  }

  await call('rooms.mute', { room, user, seconds: 3600 });
  await refused(eve, say(where, 'spam'), 'muted');
  await call('rooms.ban', { room, user, seconds: 7200 });
  await refused(eve, { t: 'room_join', target: room }, 'banned');
  await call('rooms.ban', { room, user: 'visitor', seconds: 3600 });
  assert.deepEqual(await penalties(), [
    ['eve', 1, 2],
    ['visitor', null, 1],
  ]);

  await call('rooms.unban', { room, user });
  await call('rooms.unmute', { room, user });
  await eve.ok({ t: 'room_join', target: room });
  await eve.ok(say(where, 'sorry'));
  assert.deepEqual(await penalties(), [['visitor', null, 1]]);
  await fails('rooms.mute', { room, user, seconds: 0 }, 'invalid');
  assert.deepEqual(await auditedTargets('rooms.mute'), ['user=eve room=strict seconds=3600']);
});

test('an attribute is removed, and a closed chatroom loses its members and messages', async (t) => {
  const [eve] = await devices(t, 'eve');
  const where = await roomWith('closed', eve);
  await eve.ok({ t: 'room_set', target: 'closed', key: 'topic', value: 'rude' });
  await write(eve, 'eve', 'chatroom', where, 'spam');
  const attributes = async (login) => (await login.call('rooms.show', { app, room: 'closed' })).attributes;
  assert.deepEqual(await attributes(root), [{ key: 'topic', value: 'rude', by: 'eve' }]);
  assert.deepEqual(await attributes(reader), [{ key: 'topic', value: null, by: 'eve' }]);

  await call('rooms.remove-attribute', { room: 'closed', key: 'topic' });
  assert.deepEqual(await attributes(root), []);
  await fails('rooms.remove-attribute', { room: 'closed', key: 'topic' }, 'not_found');

  await call('rooms.close', { room: 'closed' });
  await until(passes(() => refused(eve, say(where, 'more spam'), 'not_member')));
  await fails('rooms.show', { room: 'closed' }, 'unknown_group');
  assert.deepEqual((await eve.ok({ t: 'room_join', target: 'closed' })).messages, []);
  assert.deepEqual((await call('rooms.messages', { room: 'closed' })).messages, []);
});

test('a report keeps the text and its edits after a recall, until it is closed', async (t) => {
  const [ann, bo, eve] = await devices(t, 'ann', 'bo', 'eve');
  await call('groups.add', { group: 'club', name: 'Club', users: ['ann', 'bo', 'eve'] });
  const where = to('club', GROUP);
  const older = await write(eve, 'eve', 'private', to('ann'), 'psst');
  const key = await write(eve, 'eve', 'group', where, 'HIDDEN insult', { push: { title: 'Security' } });
  await eve.ok({ t: 'edit', ...where, id: key.id, content: { content: 'harmless' } });
  await ann.ok({ t: 'report', ...where, id: key.id, reason: 'HIDDEN reason' });
  await bo.ok({ t: 'report', ...where, id: key.id });
  await ann.ok({ t: 'report', ...to('eve'), id: older.id });
  await call('messages.recall', key);

  const cases = () => root.rows('reports.list', { app, limit: 1 }, 'cases');
  const [{ id, message, copy, reports, total }, second] = await cases();
  const { at, ...named } = message;
  assert.deepEqual(named, { ...key, name: 'eve', toName: 'Club', class: 'RC:TxtMsg', isRecalled: true });
  assert.ok(isRecent(at), `at: ${at}`);
  assert.deepEqual([copy.content, ...copy.edits.map(({ content }) => content)].map(textOf), [
    'HIDDEN insult',
    'harmless',
  ]);
  assert.equal(copy.pushTitle, 'Security');
  assert.deepEqual(
    reports.map(({ by, reason }) => [by, reason]),
    [
      ['bo', ''],
      ['ann', 'HIDDEN reason'],
    ],
  );
  assert.equal(total, 2);
  assert.deepEqual([second.message.id, second.message.isRecalled], [older.id, false]);

  await call('reports.close', { id });
  assert.deepEqual(ids(await cases()), [second.id]);
  await fails('reports.close', { id }, 'not_found');
  assert.deepEqual(await auditedTargets('reports.close'), [`user=eve id=${id}`]);
  assert.doesNotMatch(JSON.stringify(await root.rows('audit.list', {}, 'entries')), /HIDDEN/);
});

test('the content of a message has its push texts and reactions, and a reaction is removed for all', async (t) => {
  const [ann, eve] = await devices(t, 'ann', 'eve');
  const key = await write(ann, 'ann', 'private', to('eve'), 'hi', { push: { title: 'Shop', text: 'Pay now' } });
  const react = (one, other, emoji) => one.ok({ t: 'react', ...to(other), id: key.id, emoji, on: true });
  await react(eve, 'ann', '💩');
  await react(ann, 'eve', '💩');
  await react(eve, 'ann', '👍');

  const { pushTitle, pushContent, reactions } = await call('messages.content', key);
  assert.deepEqual([pushTitle, pushContent], ['Shop', 'Pay now']);
  assert.deepEqual(Object.fromEntries(reactions.map(({ emoji, users }) => [emoji, users.toSorted()])), {
    '💩': ['ann', 'eve'],
    '👍': ['eve'],
  });
  await call('messages.remove-reaction', { ...key, emoji: '💩' });
  assert.deepEqual((await messages(ann, to('eve'))).at(-1).reactions, [{ emoji: '👍', users: ['eve'] }]);
});

test('the console and the command dismiss a discussion', async (t) => {
  const [eve, bo] = await devices(t, 'eve', 'bo');
  for (const dismiss of [
    (group) => call('groups.dismiss', { group }),
    (group) => node.commands.run('group', 'dismiss', '--app', app, '--group', group),
  ]) {
    const { target } = await eve.ok({ t: 'group_create', name: 'Spam', users: ['bo'] });
    const where = to(target, DISCUSSION);
    const { id } = await write(eve, 'eve', 'discussion', where, 'buy');
    await dismiss(target);

    await refused(eve, say(where, 'buy more'), 'not_member');
    assert.ok(!ids((await call('groups.list', { user: 'bo' })).groups).includes(target));
    assert.ok(ids(await messages(bo, where)).includes(id), 'Bo keeps the history');
  }
});

test('a dismissal also removes those who are added to the discussion meanwhile', async (t) => {
  const [eve] = await devices(t, 'eve');
  const named = (prefix, length) => Array.from({ length }, (_, number) => `${prefix}-${number}`);
  const late = named('late', 100);
  await backend.register(late);
  const { target } = await eve.ok({ t: 'group_create', name: 'Spam', users: ['bo'] });
  await backend.call('group/join', { groupId: target, userId: named('early', 800) });

  const dismissal = call('groups.dismiss', { group: target });
  const added = [];
  for (const user of late) {
    const error = await call('groups.add', { group: target, users: [user] }).then(
      () => null,
      (error) => error,
    );
    if (error) {
      assert.match(error.message, /unknown_group/);
      break;
    }
    added.push(user);
  }
  await dismissal;

  // The last call may have overlapped the end of the dismissal.
  for (const user of added.slice(0, -1)) {
    assert.ok(!ids((await call('groups.list', { user })).groups).includes(target), user);
  }
});

const REMOVALS = {
  console: (group, user) => call('groups.remove', { group, users: [user] }),
  command: (group, user) => node.commands.run('group', 'remove', '--app', app, '--group', group, '--user', user),
};

/** A hosted group of Ann in which Eve has written, and which she has left. `rejoin` is her request with its link. */
async function leftGroup(ann, eve) {
  const { target } = await ann.ok({
    t: 'hosted_create',
    id: newId(),
    name: 'Open',
    set: { permissions: { join: 'open' } },
  });
  const rejoin = { t: 'hosted_join', target, link: (await ann.ok({ t: 'hosted_link', target })).link };
  await eve.ok(rejoin);
  await eve.ok(say(to(target, GROUP), 'spam'));
  await eve.ok({ t: 'hosted_leave', target });
  return { group: target, rejoin };
}

for (const [way, remove] of Object.entries(REMOVALS)) {
  test(`the ${way} keeps out somebody who has written and left`, async (t) => {
    const [ann, eve] = await devices(t, 'ann', 'eve');
    const { group, rejoin } = await leftGroup(ann, eve);
    await remove(group, 'eve');
    await eve.ask(rejoin);
    await refused(eve, say(to(group, GROUP), 'more spam'), 'not_member');
  });

  test(`the ${way} withdraws an invitation`, async (t) => {
    const [ann, cy] = await devices(t, 'ann', 'cy');
    const set = { permissions: { consent: true } };
    const { target, states } = await ann.ok({ t: 'hosted_create', id: newId(), name: 'Pushy', users: ['cy'], set });
    assert.deepEqual(states, { cy: 'consent' });
    const [invitation] = (await cy.ok({ t: 'requests' })).requests;
    await remove(target, 'cy');
    await refused(cy, { t: 'request_answer', request: invitation.id, accept: true }, 'not_found');
  });
}

test('somebody who is muted after leaving is listed, cannot return by the link, and is silent if added', async (t) => {
  const [ann, eve] = await devices(t, 'ann', 'eve');
  const { group, rejoin } = await leftGroup(ann, eve);
  const outsiders = async () =>
    (await call('groups.show', { group })).outsiders.map(({ id, muted }) => [id, hoursUntil(muted)]);
  await call('groups.mute', { group, user: 'eve', seconds: 3600 });
  assert.deepEqual(await outsiders(), [['eve', 1]]);

  await refused(eve, rejoin, 'muted');
  await call('groups.add', { group, users: ['eve'] });
  await refused(eve, say(to(group, GROUP), 'more spam'), 'muted');
  assert.deepEqual(await outsiders(), []);
  await fails('groups.remove', { group, users: ['nobody'] }, 'unknown_user');
});

test('a new app gets its policy, limits are numbers or words, and an idle setting causes a warning', async () => {
  async function show(key) {
    const { settings, warnings } = await root.call('apps.show', { app: key });
    return { warnings, ...Object.fromEntries(settings.map(({ name, type, value }) => [name, [type, value]])) };
  }
  const trusted = await root.call('apps.create', { name: 'Team' });
  assert.deepEqual((await show(trusted.key)).policy, ['choice', 'trusted']);
  await root.refused('apps.create', { name: 'Wrong', policy: 'open' }, 'invalid');

  const { key } = await root.call('apps.create', { name: 'Site', policy: 'public' });
  const set = (settings) => root.call('apps.set', { app: key, settings });
  await set({
    'rules.allow': ['lookup'],
    'rules.new_chats': 5,
    'rules.recall_time': 'unlimited',
    'webhooks.concurrency': 4,
  });
  const shown = await show(key);
  assert.deepEqual(shown.policy, ['choice', 'public']);
  assert.deepEqual(shown['rules.new_chats'], ['limit', 5]);
  assert.deepEqual(shown['rules.recall_time'], ['limit', 'unlimited']);
  assert.deepEqual(shown['rules.daily_writes'], ['limit', 'auto']);
  assert.deepEqual(shown['webhooks.concurrency'], ['count', 4]);
  assert.deepEqual(shown.warnings, []);

  for (const wrong of [{ 'rules.new_chats': 'many' }, { 'rules.new_chats': -1 }, { 'webhooks.concurrency': 0 }])
    await root.refused('apps.set', { app: key, settings: wrong }, 'invalid');
  await set({ policy: 'trusted', 'rules.new_chats': null });
  const changed = await show(key);
  assert.deepEqual(changed['rules.new_chats'], ['limit', 'auto']);
  assert.deepEqual(changed.warnings, ['rules.allow has no effect without policy = "public"']);
});
