/** Every route of the console with every role, with none, and from another origin. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Device } from '../support/frame-client.js';
import { passes, until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import { Caller, Site, adminToken, administrator, send } from './support/console.js';
import { apiUpload } from './support/files.js';
import { PushService, absent } from './support/push.js';
import { Receiver } from './support/webhooks.js';

const ANYBODY = ['all', 'read', 'app'];
const OBSERVERS = ['all', 'read'];
const MANAGERS = ['all', 'app'];
const OWNERS = ['all'];

/** Each operation with the roles that may call it, and valid arguments for a scene. They succeed in this order. */
const OPERATIONS = [
  ['session', ANYBODY, () => ({})],
  ['overview', OBSERVERS, () => ({})],
  ['history', OBSERVERS, () => ({ hours: 1 })],
  ['logins.list', OWNERS, () => ({})],
  ['logins.link', OWNERS, ({ app }) => ({ app, name: 'guest', role: 'app' })],
  ['logins.revoke', OWNERS, ({ loginId }) => ({ id: loginId })],
  ['users.list', ANYBODY, ({ app }) => ({ app })],
  ['users.show', ANYBODY, ({ app, user }) => ({ app, user })],
  ['users.friends', ANYBODY, ({ app, user }) => ({ app, user })],
  ['users.penalties', ANYBODY, ({ app, user, group }) => ({ app, of: [{ user, group }] })],
  ['users.export', MANAGERS, ({ app, user }) => ({ app, user })],
  ['users.invite', MANAGERS, ({ app, user }) => ({ app, users: [{ id: `${user}-new` }] })],
  ['push.test', MANAGERS, ({ app, user }) => ({ app, user })],
  ['groups.list', ANYBODY, ({ app }) => ({ app })],
  ['groups.show', ANYBODY, ({ app, group }) => ({ app, group })],
  ['groups.add', MANAGERS, ({ app, group, other }) => ({ app, group, users: [other] })],
  ['groups.mute', MANAGERS, ({ app, group, user }) => ({ app, group, user })],
  ['groups.unmute', MANAGERS, ({ app, group }) => ({ app, group })],
  ['groups.transfer', MANAGERS, ({ app, group, other }) => ({ app, group, user: other })],
  ['groups.managers', MANAGERS, ({ app, group, user }) => ({ app, group, users: [user], on: true })],
  ['groups.clear-texts', MANAGERS, ({ app, group }) => ({ app, group })],
  ['groups.remove', MANAGERS, ({ app, group, user }) => ({ app, group, users: [user] })],
  ['groups.dismiss', MANAGERS, ({ app, group }) => ({ app, group })],
  ['rooms.list', ANYBODY, ({ app }) => ({ app })],
  ['rooms.show', ANYBODY, ({ app, room }) => ({ app, room })],
  ['rooms.messages', ANYBODY, ({ app, room }) => ({ app, room })],
  ['rooms.set', MANAGERS, ({ app, room }) => ({ app, room, slowMode: 5 })],
  ['rooms.mute', MANAGERS, ({ app, room, user }) => ({ app, room, user })],
  ['rooms.unmute', MANAGERS, ({ app, room, other }) => ({ app, room, user: other })],
  ['rooms.ban', MANAGERS, ({ app, room, user }) => ({ app, room, user })],
  ['rooms.unban', MANAGERS, ({ app, room, other }) => ({ app, room, user: other })],
  ['rooms.remove-attribute', MANAGERS, ({ app, room }) => ({ app, room, key: 'topic' })],
  ['rooms.close', MANAGERS, ({ app, room }) => ({ app, room })],
  ['reports.list', MANAGERS, ({ app }) => ({ app })],
  ['reports.people', MANAGERS, ({ app }) => ({ app })],
  ['reports.context', MANAGERS, ({ app, caseId }) => ({ app, id: caseId })],
  ['reports.file', MANAGERS, ({ app, fileCase }) => ({ app, id: fileCase.id, file: fileCase.files[0] })],
  ['reports.close', MANAGERS, ({ app, caseId }) => ({ app, id: caseId })],
  ['messages.find', ANYBODY, ({ app, message }) => ({ app, id: message.id })],
  ['messages.why', ANYBODY, ({ app, message }) => ({ app, ...message })],
  ['messages.content', MANAGERS, ({ app, message }) => ({ app, ...message })],
  ['messages.remove-reaction', MANAGERS, ({ app, message }) => ({ app, ...message, emoji: '👍' })],
  ['events.list', ANYBODY, ({ app }) => ({ app })],
  ['events.retry', MANAGERS, ({ app, events }) => ({ app, id: events[0] })],
  ['events.discard', MANAGERS, ({ app, events }) => ({ app, id: events[1] })],
  ['messages.recall', MANAGERS, ({ app, message }) => ({ app, ...message })],
  ['messages.send', MANAGERS, ({ app, user, other }) => ({ app, from: other, to: [user], text: 'HIDDEN-notice' })],
  ['messages.broadcast', MANAGERS, ({ app, other }) => ({ app, from: other, text: 'HIDDEN-broadcast' })],
  ['usage.get', ANYBODY, ({ app }) => ({ app, month: '2027-01' })],
  ['words.list', ANYBODY, ({ app }) => ({ app })],
  ['words.add', MANAGERS, ({ app, word }) => ({ app, words: [{ word: `new${word}` }] })],
  ['words.remove', MANAGERS, ({ app, word }) => ({ app, words: [word] })],
  ['webhooks.test', MANAGERS, ({ app }) => ({ app, webhook: 'messages' })],
  ['api.list', MANAGERS, () => ({})],
  [
    'api.call',
    MANAGERS,
    ({ app, user }) => ({
      app,
      path: 'user/refresh',
      parameters: [
        ['userId', user],
        ['name', 'Renamed'],
      ],
    }),
  ],
  ['users.ban', MANAGERS, ({ app, user }) => ({ app, user })],
  ['users.unban', MANAGERS, ({ app, other }) => ({ app, user: other })],
  ['users.sign-out', MANAGERS, ({ app, user }) => ({ app, user })],
  ['users.reset-profile', MANAGERS, ({ app, user }) => ({ app, user })],
  ['users.remove', MANAGERS, ({ app, user }) => ({ app, user })],
  ['users.restore', MANAGERS, ({ app, removed }) => ({ app, user: removed })],
  ['users.erase', MANAGERS, ({ app, user }) => ({ app, user })],
  ['apps.show', ANYBODY, ({ app }) => ({ app })],
  ['apps.secrets', MANAGERS, ({ app }) => ({ app })],
  ['apps.create', OWNERS, ({ number }) => ({ name: 'New', key: `new${number}` })],
  ['apps.set', MANAGERS, ({ app, number }) => ({ app, settings: { name: `Name ${number}` } })],
  ['apps.rotate', MANAGERS, ({ app }) => ({ app, overlap: 3600 })],
  ['audit.list', ANYBODY, ({ app }) => ({ app })],
  ['sign-out', ANYBODY, () => ({})],
];
const SIGN_IN = ['sign-in.options', 'sign-in.link', 'sign-in.begin', 'sign-in.finish'];

const site = new Site();
const receiver = new Receiver();
let east, west, root, service, expired;
/** The scene for calls that must change nothing, and those that the last tests use up. */
let untouched, scenes;
let logins = 0;

/** The ids of the events that the receiver accepts again. */
const retried = new Set();

before(async () => {
  await receiver.start();
  service = await PushService.start();
  [east, west] = await site.open({ 'console.public': true, 'console.login_time': 1, origins: 'https://site.example' });
  expired = await administrator(west, 'expired');
  site.configure({ 'console.login_time': 3600 });
  await site.restart(east);
  root = await administrator(east);
  await root.call('apps.create', { key: 'shop', name: 'Shop' });
  const settings = {
    'webhooks.messages': `http://127.0.0.1:${receiver.port}/HIDDEN-path?key=HIDDEN-query`,
    'webhooks.server_messages': true,
    'webhooks.timeout': 60,
    'webhooks.headers': { Authorization: 'Bearer HIDDEN-header' },
    'oidc.issuer': `http://127.0.0.1:${receiver.port}`,
    'oidc.client_id': 'chat',
    'oidc.client_secret': 'HIDDEN-client-secret',
    'oidc.allow': ['*'],
    'contacts.enabled': 'on',
    reports: 'on',
  };
  await root.call('apps.set', { app: 'test', settings });
  await until(passes(async () => assert.equal((await root.call('apps.show', { app: 'test' })).webhooks.length, 1)));
  receiver.answer = ({ text }) => (text === 'HIDDEN-content' ? 422 : 200);
  [untouched, ...scenes] = await Promise.all([1, 2, 3, 4, 5].map(newScene));
  // The node tries these events again by itself after a minute. They have to stay until an operation concerns them.
  receiver.answer = ({ text, event }) => (text === 'HIDDEN-content' && !retried.has(event.msgUID) ? 422 : 200);
});

after(async () => {
  await site.close();
  receiver.stop();
  service?.stop();
});

/**
 * New objects of the app `test` for all operations. Texts contain HIDDEN if the role `read` must not see them, and
 * names contain OURS.
 */
async function newScene(number) {
  const app = 'test';
  const [user, other, removed, group, word] = ['ann', 'bo', 'cy', 'club', 'word'].map((name) => name + number);
  const { secret } = await root.call('apps.secrets', { app });
  const backend = new Backend(east, `${app}:${secret}`);
  const register = (userId) => backend.call('user/getToken', { userId, name: `OURS ${userId}` });
  const [{ token }, { token: otherToken }] = await Promise.all([user, other, removed].map(register));
  const subscription = await absent(east, service, user, {}, { token });
  const sent = [await backend.send(user, other, 'HIDDEN-content'), await backend.send(user, removed, 'HIDDEN-content')];
  const message = { id: sent[0].messageUID, kind: 'private', from: user, to: other };
  const caseId = await reactAndReport(app, message, otherToken);
  const fileCase = await reportFile(backend, message, otherToken);
  const room = await newRoom(backend, `room${number}`, other);
  const groupProfile = { announcement: 'HIDDEN-announcement', introduction: 'HIDDEN-introduction' };
  await backend.call('entrust/group/create', { groupId: group, name: 'OURS group', owner: user, groupProfile });
  await backend.call('user/profile/set', { userId: user, userProfile: { location: 'HIDDEN-location' } });
  await backend.call('friend/add', { userId: user, targetId: other, optType: 2 });
  await backend.call('friend/profile/set', { userId: user, targetId: other, remarkName: 'HIDDEN-remark' });
  await backend.call('group/ban/add', { groupId: group });
  await backend.call('user/block', { userId: other, minute: 60 });
  await backend.call('sensitiveword/add', { word, replaceWord: 'OURS' });
  await root.call('users.remove', { app, user: removed });
  const { login } = await root.call('logins.link', { name: 'spare', role: 'read' });
  const events = await until(async () => {
    const listed = await root.rows('events.list', { app }, 'events');
    const found = sent.map(({ messageUID }) => listed.find(({ id }) => id.includes(messageUID))?.id);
    return found.every(Boolean) && found;
  });
  return {
    app,
    number,
    user,
    other,
    removed,
    group,
    room,
    caseId,
    fileCase,
    word,
    secret,
    token,
    subscription,
    message,
    events,
    loginId: login.id,
  };
}

/** The receiver of a message reacts to it and reports it. Returns the id of the case. */
async function reactAndReport(app, message, token) {
  const device = await Device.connect(east, message.to, { token });
  const which = { kind: 1, target: message.from, id: message.id };
  await device.ok({ t: 'react', ...which, emoji: '👍', on: true });
  await device.ok({ t: 'report', ...which, reason: 'HIDDEN-reason' });
  device.close();
  const cases = await root.rows('reports.list', { app }, 'cases');
  return cases.find((one) => one.message.id === message.id).id;
}

/** The back end sends a file along the way of a message, and the receiver reports it. Returns the case. */
async function reportFile(backend, { from, to }, token) {
  const { url } = await apiUpload(east, { name: 'note.txt' }, 'HIDDEN-file');
  const fields = { fromUserId: from, toUserId: to, objectName: 'RC:FileMsg', content: { fileUrl: url } };
  const [{ messageUID: id }] = (await backend.call('message/private/publish', fields)).messageUIDs;
  await until(() => receiver.requests.some(({ event }) => event?.msgUID === id), 'its event has arrived');

  const device = await Device.connect(east, to, { token });
  await device.ok({ t: 'report', kind: 1, target: from, id });
  device.close();
  return (await root.rows('reports.list', { app: 'test' }, 'cases')).find((one) => one.message.id === id);
}

/** A chatroom with an attribute, in which a user is muted and banned. */
async function newRoom(backend, chatroomId, userId) {
  await backend.call('chatroom/create', new URLSearchParams({ [`chatroom[${chatroomId}]`]: 'OURS room' }));
  await backend.call('chatroom/entry/set', { chatroomId, userId, key: 'topic', value: 'HIDDEN-value' });
  await backend.call('chatroom/user/gag/add', { chatroomId, userId, minute: 60 });
  await backend.call('chatroom/user/block/add', { chatroomId, userId, minute: 60 });
  return chatroomId;
}

/** All that the operations can change in a scene. */
async function stateOf({ app, user, other, group, room, message, subscription }) {
  const { tokensFrom, erased, push } = await root.call('users.show', { app, user });
  const { secret, settings } = await root.call('apps.secrets', { app });
  return {
    account: { tokensFrom, erased, push },
    app: { secret, settings },
    keys: (await root.call('session')).apps.map(({ key }) => key),
    links: (await root.call('logins.list')).logins.filter(({ isLink }) => isLink),
    users: await root.rows('users.list', { app }, 'users'),
    group: await root.call('groups.show', { app, group }),
    room: await root.call('rooms.show', { app, room }),
    reports: await root.rows('reports.list', { app }, 'cases'),
    content: await root.call('messages.content', { app, ...message }),
    notices: (await root.call('messages.find', { app, from: other, to: user })).messages,
    words: await root.call('words.list', { app }),
    events: (await root.rows('events.list', { app }, 'events')).map(({ id }) => id),
    notifications: subscription.requests.length,
    webhooks: receiver.requests.filter(({ text }) => text !== 'HIDDEN-content').length,
  };
}

/** Runs `work` with a scene, and checks that it changes nothing there. */
async function withoutChanges(work) {
  const state = await stateOf(untouched);
  await work(untouched);
  assert.deepEqual(await stateOf(untouched), state);
}

async function newLogin(base, role, app) {
  return (await root.admit({ name: `${role} ${++logins}`, role, app })).at(base);
}

const addresses = () => [east.admin, east.url];
const namesFor = (role) =>
  OPERATIONS.filter(([, roles]) => roles.includes(role))
    .map(([name]) => name)
    .sort();

/** Calls the operations, and compares the statuses with `expected`. Returns the texts of the responses by name. */
async function expectStatuses(caller, scene, expected, operations = OPERATIONS) {
  const texts = {};
  for (const [name, roles, argumentsOf] of operations) {
    const fields = argumentsOf(scene);
    const wanted = expected(roles, fields);
    if (name === 'events.retry' && wanted === 200) retried.add(fields.id);
    const { status, text, body, headers } = await caller.try(name, fields);
    const where = `${name} at ${caller.base} with ${JSON.stringify(caller.headers)}: ${text}`;
    assert.equal(status, wanted, where);
    if (wanted !== 200) assert.equal(body.code, { 401: 'unauthorized', 403: 'forbidden' }[wanted], where);
    assert.deepEqual(
      Object.keys(headers).filter((header) => /^(access-control-|set-cookie)/.test(header)),
      [],
      where,
    );
    assert.equal(headers['cache-control'], 'no-store', where);
    texts[name] = text;
  }
  return texts;
}

function assertLacks(texts, ...words) {
  for (const [name, text] of Object.entries(texts)) {
    for (const word of words) assert.ok(!text.includes(word), `${name} contains ${word}: ${text}`);
  }
}

test('the table of this test has exactly the operations that the node offers to each role', async () => {
  for (const role of ANYBODY) {
    const login = await newLogin(east.admin, role, role === 'app' ? 'test' : undefined);
    assert.deepEqual((await login.call('session')).operations.sort(), namesFor(role), role);
  }
  await root.refused('audit.note', { action: 'backup', target: '', isChange: true }, 'forbidden');
  await root.refused('users.promote', {}, 'not_found');
});

test('the role read changes nothing, and sees no contents or secrets', () =>
  withoutChanges(async (scene) => {
    for (const base of addresses()) {
      const texts = await expectStatuses(await newLogin(base, 'read'), scene, (roles) =>
        roles.includes('read') ? 200 : 403,
      );
      assertLacks(texts, 'HIDDEN', scene.secret, scene.token, scene.subscription.endpoint, root.token);
      const { settings } = JSON.parse(texts['apps.show']);
      assert.deepEqual(
        settings.filter(({ isEditable }) => isEditable),
        [],
      );
      assert.equal(
        settings.find(({ name }) => name === 'webhooks.messages').value,
        `http://127.0.0.1:${receiver.port}/…`,
      );
    }
  }));

test('the role app can neither name another app nor reach its objects', () =>
  withoutChanges(async (scene) => {
    for (const base of addresses()) {
      const expected = (roles, { app }) => (roles.includes('app') && !app ? 200 : 403);
      const texts = await expectStatuses(await newLogin(base, 'app', 'shop'), scene, expected);
      assert.deepEqual(
        JSON.parse(texts.session).apps.map(({ key }) => key),
        ['shop'],
      );
      assertLacks(texts, 'OURS', 'HIDDEN', scene.secret);
    }
    const login = await newLogin(east.admin, 'app', 'shop');
    const texts = {};
    for (const [name, , argumentsOf] of OPERATIONS)
      texts[name] = (await login.try(name, { ...argumentsOf(scene), app: undefined })).text;
    assertLacks(texts, 'OURS', 'HIDDEN', scene.secret, '"test"', `${receiver.port}/`);
    assert.deepEqual(JSON.parse(texts['messages.find']).messages, []);
    assert.deepEqual(JSON.parse(texts['events.list']).events, []);
    assert.deepEqual(JSON.parse(texts['rooms.list']).rooms, []);
    assert.deepEqual(JSON.parse(texts['reports.list']).cases, []);
    assert.equal(JSON.parse(texts['rooms.close']).code, 'unknown_group');
    for (const name of ['reports.context', 'reports.file', 'reports.close'])
      assert.equal(JSON.parse(texts[name]).code, 'not_found', name);
    const codes = ['users.show', 'groups.show', 'messages.content', 'events.discard'].map(
      (name) => JSON.parse(texts[name]).code,
    );
    assert.deepEqual(codes, ['unknown_user', 'unknown_group', 'unknown_message', 'not_found']);
  }));

test('nothing but a valid login opens the console', async () => {
  const { link } = await root.call('logins.link', { name: 'unused', role: 'all' });
  const revoked = await newLogin(east.admin, 'all');
  const { id } = (await revoked.call('session')).login;
  await root.call('logins.revoke', { id });
  await until(passes(() => expired.refused('session', {}, 'unauthorized')));
  const rootId = (await root.call('session')).login.id;
  await withoutChanges(async (scene) => {
    const others = [scene.token, scene.secret, adminToken(east), expired.token, revoked.token, rootId];
    for (const base of addresses()) {
      const elsewhere = {
        authorization: `Bearer ${root.token}`,
        cookie: `hongyan-console-token=${root.token}`,
        'hongyan-admin-token': adminToken(east),
      };
      const callers = [
        new Caller(base),
        new Caller(base, undefined, elsewhere),
        ...[link, ...others].map((token) => new Caller(base, token)),
      ];
      for (const caller of callers) await expectStatuses(caller, scene, () => 401);
      for (const other of [...others, root.token])
        await new Caller(base).refused('sign-in.link', { link: other }, 'link_invalid');
    }
  });
});

test('another origin is refused even with a login, and gets no permission from a preflight', async () => {
  const { link } = await root.call('logins.link', { name: 'unused', role: 'all' });
  await withoutChanges(async (scene) => {
    for (const [base, otherPort] of [addresses(), addresses().reverse()]) {
      // The chat's routes admit site.example.
      const origins = ['https://site.example', 'null', otherPort].map((origin) => ({ origin }));
      const sites = ['cross-site', 'same-site'].map((value) => ({ 'sec-fetch-site': value, origin: base }));
      const all = [...OPERATIONS, ...SIGN_IN.map((name) => [name, [], () => ({ link })])];
      for (const headers of [...origins, ...sites])
        await expectStatuses(new Caller(base, root.token, headers), scene, () => 403, all);
      for (const [name] of all) {
        const headers = {
          origin: 'https://site.example',
          'access-control-request-method': 'POST',
          'access-control-request-headers': 'hongyan-console-token',
        };
        const preflight = await send(`${base}/console/api/${name}`, { method: 'OPTIONS', headers });
        assert.deepEqual(
          Object.keys(preflight.headers).filter((header) => header.startsWith('access-control-')),
          [],
          `${name} at ${base}`,
        );
      }
      assert.equal(
        (await send(`${base}/console/api/session`, { method: 'GET', headers: { 'hongyan-console-token': root.token } }))
          .status,
        405,
      );
      for (const headers of [{ origin: base }, { origin: base, 'sec-fetch-site': 'same-origin' }])
        await new Caller(base, root.token, headers).call('session');
      const page = await send(`${base}/console/`, { method: 'GET' });
      assert.match(page.headers['content-security-policy'], /frame-ancestors 'none'/);
    }
  });
});

test('a login opens no route of commands or users, and the public address has no routes of commands', async () => {
  const form = { 'content-type': 'application/x-www-form-urlencoded' };
  const body = 'arguments={}';
  for (const path of ['operations/logins.list', 'commands/purge', 'apps', 'migrate/6']) {
    const withLogin = { ...form, 'hongyan-console-token': root.token, 'hongyan-admin-token': root.token };
    assert.equal((await send(`${east.admin}/${path}`, { headers: withLogin, body })).status, 403, path);
    const { status } = await send(`${east.url}/${path}`, {
      headers: { ...form, 'hongyan-admin-token': adminToken(east) },
      body,
    });
    assert.ok([401, 404, 405].includes(status), `${path}: ${status}`);
  }
  assert.equal(
    (await send(`${east.url}/v1/uploads/token`, { headers: { authorization: `Bearer ${root.token}` } })).status,
    401,
  );
});

test('the role all can call everything', async () => {
  for (const base of addresses()) {
    const texts = await expectStatuses(await newLogin(base, 'all'), scenes.pop(), () => 200);
    assert.match(texts['messages.content'], /HIDDEN-content/);
    assert.match(texts['groups.show'], /HIDDEN-announcement/);
    assert.match(texts['rooms.show'], /HIDDEN-value/);
    assert.match(texts['reports.list'], /HIDDEN-reason/);
    assert.equal(texts['reports.file'], 'HIDDEN-file');
    assert.match(texts['users.show'], /HIDDEN-location/);
    const { secret } = JSON.parse(texts['apps.secrets']);
    await new Backend(east, `test:${secret}`).token('di');
    for (const word of ['HIDDEN-path', 'HIDDEN-header', 'HIDDEN-client-secret'])
      assert.ok(texts['apps.secrets'].includes(word), word);
    assertLacks({ 'apps.show': texts['apps.show'] }, secret, 'HIDDEN-header', 'HIDDEN-client-secret');
  }
});

test('the role app manages its own app', async () => {
  for (const base of addresses()) {
    const texts = await expectStatuses(await newLogin(base, 'app', 'test'), scenes.pop(), (roles) =>
      roles.includes('app') ? 200 : 403,
    );
    assertLacks(texts, 'shop', 'Shop', 'HIDDEN-client-secret');
  }
});
