/** The calls `conversations/*`, and what the roles of members allow. */

import assert from 'node:assert/strict';
import { callPlain } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { PUBLIC, Site, group, vendorText } from './support/apps.js';
import { CALLS, RawCall, device, invitation, signals } from './support/calls.js';
import { received, say, texts } from './support/wire.js';

const site = new Site({ count: 2 });

const LESSON = group('lesson');
const MEMBERS = { ann: 'write', mum: 'read', tom: 'moderate' };
const BARE = {
  id: 'lesson',
  title: null,
  text: null,
  picture: null,
  link: null,
  readOnly: false,
  muted: [],
  next: null,
};

const plain = (app, name, fields) => callPlain(app.node, name, fields, { app });
const call = (app, verb, fields) => plain(app, `conversations/${verb}`, { id: 'lesson', ...fields });
const rolesIn = async (app) => (await call(app, 'get')).members;

/** Makes a call that every node knows of afterwards. */
async function everywhere(app, verb, fields) {
  const answer = await call(app, verb, fields);
  await site.settled();
  return answer;
}

site.test('put sets what it names, and a repetition writes nothing', {}, async (app) => {
  const wanted = { members: MEMBERS, title: 'Fractions', text: 'Tuesday', readOnly: true };
  const expected = { ...BARE, ...wanted };
  assert.deepEqual(await call(app, 'put', wanted), { ...expected, left: [] });

  const before = await site.position();
  assert.deepEqual(await call(app.west, 'put', wanted), { ...expected, left: [] });
  assert.deepEqual(await call(app, 'put', { members: {} }), { ...expected, left: [] });
  await app.call('group/prepare', { groupId: 'lesson', userId: ['mum', 'tom'], title: 'Fractions', text: 'Tuesday' });
  assert.deepEqual(await site.position(), before);

  const changed = await call(app, 'update', { text: null, readOnly: false, members: { ann: null, bo: 'write' } });
  const members = { bo: 'write', mum: 'read', tom: 'moderate' };
  assert.deepEqual(changed, { ...BARE, title: 'Fractions', members });
  assert.deepEqual(await call(app, 'put', { members: MEMBERS }), { ...changed, left: ['ann'] });
  assert.equal((await call(app, 'update', { members: { ann: 'read' } })).members.ann, 'read');
});

site.test('a refused call changes nothing', {}, async (app) => {
  for (const verb of ['get', 'update']) await assert.rejects(call(app, verb), { status: 404 });
  await assert.rejects(call(app, 'put', { members: { ann: 'owner' } }), { status: 400, message: /members\.ann/ });
  await assert.rejects(call(app, 'put', { members: MEMBERS, text: '€ 20' }), { status: 400, message: /title/ });
  await assert.rejects(call(app, 'get'), { status: 404 });

  await call(app, 'put', { members: MEMBERS, title: 'Fractions', text: '€ 20' });
  await assert.rejects(call(app, 'update', { title: null, members: { ann: 'read' } }), { status: 400 });
  assert.deepEqual(await rolesIn(app), MEMBERS);

  await app.createGroup('club', ['cy']);
  await assert.rejects(call(app, 'put', { id: 'club', members: MEMBERS }), { status: 403 });
  for (const verb of ['get', 'update', 'remove']) {
    await assert.rejects(call(app, verb, { id: 'club' }), { status: 409, message: /has not created/ });
  }
  assert.equal((await app.call('group/user/query', { groupId: 'club' })).users.length, 1);
});

site.test('list pages through conversations, and remove takes one from its members', {}, async (app) => {
  const list = (fields) => plain(app, 'conversations/list', fields);
  const page = async (fields) => {
    const { conversations, next } = await list(fields);
    return [conversations.map(({ id, role }) => [id, role].filter(Boolean).join(' ')), next];
  };
  await call(app, 'put', { members: MEMBERS });
  await call(app, 'put', { id: 7, members: { mum: 'write' } });
  await app.createGroup('club', ['mum']);

  assert.deepEqual(await page({ limit: 1 }), [['7'], '7']);
  assert.deepEqual(await page({ limit: 1, after: '7' }), [['lesson'], null]);
  assert.deepEqual(await page({ user: 'mum', limit: 2 }), [['7 write'], 'club']);
  assert.deepEqual(await page({ user: 'mum', after: 'club' }), [['lesson read'], null]);

  const [ann, mum] = await app.users('ann', 'mum');
  await ann.say(LESSON, 'old');
  assert.deepEqual(await texts(mum, LESSON), ['old']);
  for (const id of ['lesson', 'lesson', 'unknown']) assert.deepEqual(await call(app, 'remove', { id }), {});
  assert.deepEqual(await page({}), [['7'], null]);
  assert.deepEqual((await mum.ok({ t: 'conversations' })).conversations, []);

  await app.createGroup('lesson', ['mum']);
  await mum.say(LESSON, 'no longer a reader');
  assert.deepEqual(await texts(mum, LESSON), ['no longer a reader']);
});

site.test('a node finds the conversation that another one has just created', {}, async (app) => {
  for (const verb of ['get', 'update', 'remove']) {
    await call(app, 'put', { id: verb, members: MEMBERS });
    await call(app.west, verb, { id: verb });
  }
  await site.settled();
  await assert.rejects(call(app, 'get', { id: 'remove' }), { status: 404 });
});

site.test('a reader gets everything, and writes through no entry point', CALLS, async (app) => {
  await everywhere(app, 'put', { members: { ...MEMBERS, mum: 'write' } });
  const ann = await app.connectWith(await app.token('ann'), { group_changes: true });
  const mum = await app.west.connectWith(await app.west.token('mum'), { permissions: true });
  const own = await mum.say(LESSON, 'before');
  await everywhere(app, 'update', { members: { mum: 'read' } });
  await mum.next(({ t }) => t === 'permission_changed');
  await ann.next(({ t }) => t === 'group_changed');

  const message = await ann.say(LESSON, 'hello');
  await mum.next(({ m }) => m?.id === message.id);
  assert.equal((await mum.ok({ t: 'conversations' })).conversations[0].unread, 1);
  const { write, reason } = await mum.ok({ t: 'permission', ...LESSON });
  assert.deepEqual({ write, reason }, { write: false, reason: 'reader' });

  for (const frame of [
    say(LESSON, 'AFTER'),
    say(LESSON, 'AFTER', { to_users: ['ann'] }),
    say(LESSON, 'AFTER', { type: 'RC:TypSts' }),
    say(LESSON, '', { t: 'piece', content: {}, seq: 1, text: 'AFTER' }),
    { t: 'react', ...message, emoji: '👍' },
    { t: 'edit', ...own, content: { content: 'AFTER' } },
    invitation(LESSON),
    { t: 'group_set', ...LESSON, name: 'AFTER' },
    { t: 'group_add', ...LESSON, users: ['eve'] },
  ]) {
    assert.equal(await mum.outcome(frame), 'not_allowed', JSON.stringify(frame));
  }
  assert.equal((await app.single(mum.token, say(LESSON, 'AFTER'))).code, 'not_allowed');
  await (await app.vendor('mum')).publish('pgMsgP', 'lesson', vendorText('AFTER'));
  const inHerName = { conversation: 'lesson', from: 'mum', text: 'AFTER' };
  await assert.rejects(plain(app, 'messages/send', inHerName), { status: 403, message: /can only read/ });

  await site.settled();
  assert.deepEqual((await texts(mum, LESSON)).sort(), ['before', 'hello']);
  assert.doesNotMatch(await received(ann.device), /AFTER/);
});

site.test('a reader leaves a pair a pair', CALLS, async (app) => {
  await everywhere(app, 'put', { members: MEMBERS });
  const [ann, tom, mum] = await Promise.all(['ann', 'tom', 'mum'].map((id) => device(app, id, `of-${id}`)));
  const look = async (user) => {
    const { peer, role, writers } = (await user.ok({ t: 'groups' })).groups[0];
    return [peer, role, writers];
  };
  assert.deepEqual(await look(ann), ['tom', undefined, undefined]);
  assert.deepEqual(await look(tom), ['ann', 'moderate', undefined]);
  assert.deepEqual(await look(mum), [undefined, 'read', ['ann', 'tom']]);
  const { roles, readers } = await ann.ok({ t: 'members', ...LESSON, limit: 2 });
  assert.deepEqual({ roles, readers }, { roles: { mum: 'read' }, readers: 1 });

  const message = await ann.say(LESSON, 'hello');
  for (const user of [mum, tom]) {
    await until(async () => {
      await user.ok({ t: 'read', ...LESSON, upto: user.device.cursor });
      return (await user.ok({ t: 'conversations' })).conversations[0].unread === 0;
    }, 'the message is read');
  }
  const { users, total } = await ann.ok({ t: 'readers', ...message });
  assert.deepEqual({ users, total }, { users: ['tom'], total: 1 });
  assert.equal((await ann.ok({ t: 'conversations' })).conversations[0].peer_read, message.id);

  const ringing = await RawCall.dial(site, ann, LESSON);
  assert.deepEqual(await ringing.outcomes(mum, 'get', 'answer', 'refuse', 'end'), Array(4).fill('not_allowed'));
  await ringing.take(tom, 'answer');

  await mum.ok({ t: 'block', user: 'ann' });
  await ann.say(LESSON, 'the block of a reader stops nothing');
  await tom.ok({ t: 'block', user: 'ann' });
  assert.equal(await ann.outcome(say(LESSON, 'stopped')), 'blocked');
});

site.test("a reader who gets a writer's place does not get the call", CALLS, async (app) => {
  const [ann, tom, mum] = await Promise.all(['ann', 'tom', 'mum'].map((id) => device(app, id, 'phone')));
  for (const role of [null, 'read']) {
    const id = `tom-${role}`;
    await everywhere(app, 'put', { id, members: { ann: 'write', tom: 'write', mum: 'read' } });
    const running = await RawCall.connect(site, ann, tom, group(id));

    // The caller can get another role.
    await everywhere(app, 'update', { id, members: { ann: 'moderate' } });
    await running.take(ann, 'signal');

    await everywhere(app, 'update', { id, members: { tom: role, mum: 'write' } });
    assert.deepEqual(await running.outcomes(mum, 'signal', 'relay', 'end'), Array(3).fill('not_allowed'));
    assert.deepEqual(await running.outcomes(ann, 'signal', 'end'), ['call_over', 'ok']);
  }
  assert.deepEqual(await signals(mum), []);
  assert.equal((await signals(tom)).length, 2);
});

site.test('a reader is notified of messages, but not of calls', CALLS, async (app) => {
  await call(app, 'put', { members: MEMBERS });
  const phone = await app.subscribe(await app.token('mum'));
  const other = await app.subscribe(await app.token('tom'));
  const ann = await app.connect('ann');
  await site.settled();

  await ann.ok(invitation(LESSON));
  assert.match((await other.next()).body, /call/i);
  await ann.say(LESSON, 'hello');
  const { title, body } = await phone.next();
  assert.equal(title, 'ANN');
  assert.match(body, /hello/);
});

site.test(
  'a moderator deletes and mutes, but not against moderators or the back end',
  [{}, PUBLIC],
  async (...apps) => {
    for (const app of apps) {
      await call(app, 'put', { members: { ...MEMBERS, una: 'moderate' } });
      const [ann, tom, una, mum] = await app.users('ann', 'tom', 'una', 'mum');
      const [rude, fine] = [await ann.say(LESSON, 'rude'), await una.say(LESSON, 'fine')];
      const mute = (user, seconds) => ({ t: 'mute', ...LESSON, user, seconds });

      for (const user of [ann, mum]) assert.equal(await user.outcome({ t: 'delete', ...fine }), 'not_allowed');
      const refused = [{ t: 'delete', ...fine }, mute('una', 60), { t: 'ban', ...LESSON, user: 'ann' }];
      assert.deepEqual(await tom.outcomes(...refused), Array(3).fill('not_allowed'));

      await tom.ok({ t: 'delete', ...rude });
      assert.ok((await mum.messages(LESSON)).find(({ id }) => id === rude.id).recalled);
      await tom.ok(mute('ann', 60));
      assert.equal(await ann.outcome(say(LESSON, 'more')), 'muted');
      await una.ok(mute('ann', 0));
      await ann.say(LESSON, 'sorry');

      await app.call('group/user/gag/add', { groupId: 'lesson', userId: 'ann', minute: 5 });
      assert.equal(await tom.outcome(mute('ann', 0)), 'not_allowed');
    }
  },
);

site.test('the back end sees and ends a mute, and a new moderator has none', {}, async (app) => {
  await call(app, 'put', { members: { ...MEMBERS, bo: 'write', cy: 'write' } });
  const [ann, bo, tom] = await app.users('ann', 'bo', 'tom');
  for (const user of ['ann', 'bo', 'cy']) await tom.ok({ t: 'mute', ...LESSON, user });
  assert.deepEqual((await call(app, 'put', { members: MEMBERS })).muted, ['ann', 'bo', 'cy']);
  assert.equal(await ann.outcome(say(LESSON, 'muted')), 'muted');

  assert.deepEqual((await call(app, 'update', { unmute: ['ann', 'unknown'] })).muted, ['bo', 'cy']);
  await ann.say(LESSON, 'unmuted');
  assert.deepEqual((await call(app, 'update', { members: { bo: 'moderate' }, unmute: [] })).muted, ['cy']);
  await bo.say(LESSON, 'promoted');

  await call(app, 'update', { members: { cy: null } });
  await call(app, 'update', { unmute: ['cy'] });
  assert.deepEqual((await call(app, 'update', { members: { cy: 'write' } })).muted, []);
});

site.test('a former reader can be a sender, and an erasure ends the role', {}, async (app) => {
  await call(app, 'put', { members: { ...MEMBERS, dad: 'read' } });
  await call(app, 'update', { members: { mum: null } });
  await plain(app, 'messages/send', { conversation: 'lesson', from: 'mum', text: 'Goodbye' });

  for (const id of ['mum', 'dad']) await plain(app, 'users/erase', { id });
  await app.call('group/join', { groupId: 'lesson', userId: 'mum' });
  await call(app, 'update', { members: { dad: 'read' } });
  assert.deepEqual(await rolesIn(app), { ...MEMBERS, mum: 'write', dad: 'read' });
});

site.test('joining again gives nobody a right', {}, async (app) => {
  await app.register('mum', 'tom');
  await call(app, 'put', { members: MEMBERS });
  const { items } = await app.call('user/export', { userId: 'mum' });
  assert.equal(items.find(({ type }) => type === 'account').groups[0].role, 'read');

  await call(app, 'update', { members: { mum: null, tom: null } });
  await app.call('group/join', { groupId: 'lesson', userId: ['mum', 'tom'] });
  assert.deepEqual(await rolesIn(app), { ann: 'write', mum: 'read', tom: 'write' });

  await call(app, 'update', { members: { mum: 'write', tom: 'moderate' } });
  assert.deepEqual(await rolesIn(app), { ann: 'write', mum: 'write', tom: 'moderate' });
});
