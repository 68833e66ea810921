/** The sessions with which rights.test.js tries every request and route, and what their user has beforehand. */

import { PNG, request } from '../files.js';
import { PAGE, accept, offer } from '../devices.js';
import { CONTACTS, group, room } from '../apps.js';
import { newId, to } from '../wire.js';

const FULL = ['mailbox', 'private', 'private:bo', 'groups', 'read', 'write', 'contacts', 'profile', 'uploads', 'push'];
/** The scope `all` lacks `calls`. */
const UNSCOPED = [...FULL, 'calls'];

/**
 * `has` names the rights of a session, in the words of the tables. `read`, `write` and `moderate` are about the room
 * `show`. `private:bo` is the right to write to bo, and `private` to anybody. A session with `signsIn` has the token of
 * an invitation, and all others a JWT.
 */
export const SESSIONS = [
  { name: 'an empty scope', scope: {}, has: [] },
  { name: 'the right private', scope: { private: true }, has: ['mailbox', 'private', 'private:bo'] },
  { name: 'the right private for one user', scope: { private: ['bo'] }, has: ['mailbox', 'private:bo'] },
  { name: 'an empty list in private', scope: { private: [] }, has: ['mailbox'] },
  { name: 'the right groups', scope: { groups: true }, has: ['mailbox', 'groups'] },
  { name: 'the right to read a room', scope: { rooms: { show: 'read' } }, has: ['read'] },
  { name: 'the right to write in a room', scope: { rooms: { show: 'write' } }, has: ['read', 'write'] },
  { name: 'the right to moderate a room', scope: { rooms: { show: 'moderate' } }, has: ['read', 'write', 'moderate'] },
  { name: 'the right contacts', scope: { contacts: true }, has: ['contacts'] },
  { name: 'the right profile', scope: { profile: true }, has: ['profile'] },
  { name: 'the right uploads', scope: { uploads: true }, has: ['uploads'] },
  { name: 'the right push', scope: { push: true, private: [] }, has: ['mailbox', 'push'] },
  { name: 'the right calls', scope: { calls: true, private: [] }, has: ['mailbox', 'calls'] },
  { name: 'push and calls without chats', scope: { push: true, calls: true }, has: [] },
  { name: 'a bot without rights', scope: { bot: true }, has: [] },
  { name: 'a guest without rights', scope: { guest: true }, has: [] },
  {
    name: 'the rights contacts and groups',
    scope: { contacts: true, groups: true },
    has: ['mailbox', 'contacts', 'groups'],
  },
  { name: 'the scope all', scope: { all: true }, has: FULL },
  { name: 'a JWT without a scope', has: UNSCOPED },
  { name: 'the token of a sign-in', signsIn: true, has: [...UNSCOPED, 'sign-in'] },
  { name: 'the token of a sign-in, under the policy', signsIn: true, isPublic: true, has: [...UNSCOPED, 'sign-in'] },
  {
    name: 'all rights, under the policy',
    scope: { all: true, calls: true, rooms: { show: 'moderate' } },
    isPublic: true,
    has: [...FULL, 'calls', 'moderate'],
  },
];

/** Every function is on, so that only scope and policy refuse. The tables exceed a person's rate. */
export const SETTINGS = {
  ...CONTACTS,
  'calls.enabled': true,
  'calls.direct': true,
  'contacts.directory': true,
  'profile.name': true,
  'reports': 'on',
  'rules.sends_per_minute': 'unlimited',
};

/**
 * Whether the rights in `has` meet a condition such as `contacts + groups` or `private | groups`. The empty one is
 * always met.
 */
export function meets(has, condition) {
  const isMet = (alternative) => alternative.split(' + ').every((right) => has.includes(right));
  return condition === '' || condition.split(' | ').some(isMet);
}

async function signIn(app) {
  const { invitations } = await app.operate('users.invite', { users: [{ id: 'ann' }], existing: true, url: PAGE });
  return (await accept(app.node, invitations[0].link.split('#invite=')[1])).token;
}

/**
 * Gives the user ann all that the requests need to succeed:
 *
 * - bo is her friend, and eve has asked to become one. di is a stranger.
 * - She owns the hosted groups `club`, with bo and cy, and `old`. bo owns `open`, which anybody can join.
 * - She has a discussion with bo and cy.
 * - She and bo have each written to the other, in `club` and in the room `show`.
 */
export async function prepareChats(app) {
  await app.register('bo', 'cy', 'di', 'eve');
  const ann = await app.connect('ann');
  await Promise.all([
    app.call('friend/add', { userId: 'ann', targetId: 'bo', optType: 2 }),
    app.call('friend/add', { userId: 'eve', targetId: 'ann' }),
    app.createHosted('club', 'ann', ['bo', 'cy']),
    app.createHosted('old', 'ann', ['bo']),
    app.createHosted('open', 'bo', ['cy'], { joinPerm: 1 }),
    app.createRoom('show'),
  ]);

  await ann.enter('show');
  const own = {};
  const others = {};
  for (const [name, where] of Object.entries({ private: to('bo'), group: group('club'), room: room('show') })) {
    own[name] = await ann.say(where, 'hello');
    others[name] = { ...where, id: await app.publish('bo', name === 'private' ? to('ann') : where, 'hello') };
  }
  await ann.ok({ t: 'room_leave', target: 'show' });

  const { target } = await ann.ok({ t: 'group_create', id: newId(), name: 'Trip', users: ['bo', 'cy'] });
  const { requests } = await ann.ok({ t: 'requests' });
  ann.device.close();
  return {
    own,
    others,
    discussion: to(target, 2),
    request: requests[0].id,
    cursor: ann.device.cursor,
    token: ann.token,
  };
}

/** Gives ann two uploads whose bytes have arrived. */
export async function prepareUploads(app, token) {
  const begin = async () => {
    const upload = await request(app.node, token, 'POST', '/v1/uploads', { name: 'a.png', size: PNG.length });
    await app.sendParts(upload, PNG);
    return upload.id;
  };
  return { upload: await begin(), abandoned: await begin() };
}

/** Signs ann in. Returns that token, and its code for adding a device. */
export async function prepareDevices(app) {
  const signedIn = await signIn(app);
  return { signedIn, code: (await offer(app.node, signedIn)).code };
}
