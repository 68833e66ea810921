/** Group calls in the chat: their records, what is offered, the confirmation that they run, and their tiles. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CallOffers } from '../chat/call-offers.js';
import { Calling } from '../chat/calling.js';
import { endingKey, errorKey } from '../model/call-endings.js';
import { decliners, ringable } from '../model/call-members.js';
import { choiceAfter, columnsFor, layoutOf, tilesOf } from '../model/call-tiles.js';
import { isInvitation } from '../model/calls.js';
import { preview } from '../model/content.js';
import { Store } from '../model/store.js';
import { settle } from './support/client.js';
import { textsIn } from './support/texts.js';

const TIME = 1_800_000_000_000;
const KEY = '3:club';
const { t } = await textsIn('en');

const seat = (user, second) => ({ [`seat:${user}`]: JSON.stringify({ user, device: 'd', at: TIME + second * 1000 }) });
const end = (reason, second) => ({ end: reason, ended: String(TIME + second * 1000) });
const FULL = { ...seat('bo', 1), ...seat('di', 2), ...seat('ed', 3) };

/** Ann's video call, which rings Bo and Cy. */
const record = (me, expansion) => ({
  id: '01A',
  kind: 3,
  from: 'ann',
  to: 'club',
  target: 'club',
  mine: me === 'ann',
  time: TIME,
  type: 'RC:TxtMsg',
  content: { content: '📞 Video call' },
  call: { video: true, device: 'a', ring: ['bo', 'cy'] },
  expansion,
});

/** The open group of a member. Its thread has the record, if that has an `expansion`. `more`: it lacks older messages. */
function chatOf(me, expansion, { age = 0, request, more = false } = {}) {
  const store = new Store();
  store.now = () => TIME + age;
  store.people.me.id = me;
  store.people.setGroups([{ kind: 3, target: 'club' }]);
  store.setOpen(store.conversation(3, 'club').key);
  store.addHistory(KEY, expansion ? [record(me, expansion)] : [], more, true);

  const sdk = { callSettings: { ring: 60, seats: { video: 4, voice: 8 } } };
  const client = new EventTarget();
  const emit = (name, detail) => client.dispatchEvent(new CustomEvent(name, { detail }));
  const loaders = {};
  store.addEventListener('outdated', ({ detail: [part, key] }) => loaders[part]?.(key));
  const page = {
    store,
    sdk,
    client,
    sync: { add: (part, loader) => (loaders[part] = loader) },
    link: { request },
    ui: { has: () => true, t, now: () => store.now() },
    names: { load() {} },
  };
  const offers = new CallOffers({ ...page, calling: new Calling(page) });
  const bubble = () =>
    offers.classes.call.values({ item: store.thread(KEY).items[0] }, { ...page, people: store.people });
  return { store, sdk, offers, bubble, emit };
}

test('a group call rings only for the chosen members', () => {
  assert.equal(isInvitation(record('bo', {}), TIME, 'bo'), true);
  assert.equal(isInvitation(record('di', {}), TIME, 'di'), false);
  assert.equal(isInvitation(record('bo', seat('bo', 1)), TIME, 'bo'), false);
});

test('the record reads well for the caller, for a rung member, and for the others', () => {
  const lines = (expansion) =>
    ['ann', 'cy', 'di'].map((me) => preview(record(me, expansion), t, chatOf(me).store.people, TIME + 100_000));
  const [finished, missed, nobody] = ['Duration 1:15', 'Missed call', 'Nobody joined'].map((s) => `[Video call] ${s}`);

  assert.deepEqual(lines(seat('bo', 5)), Array(3).fill('[Video call]'));
  assert.deepEqual(lines({ ...seat('bo', 5), ...end('hangup', 80) }), [finished, missed, finished]);
  assert.deepEqual(lines(end('no_answer', 60)), [nobody, missed, nobody]);
  assert.equal(lines({ [`refusal:${TIME}:cy`]: 'declined', ...end('cancelled', 9) })[1], '[Video call] Declined');

  const { names, action } = chatOf('di', { ...seat('bo', 5), ...end('hangup', 80) }).bubble();
  assert.deepEqual({ names, action }, { names: ['ann', 'bo'], action: 'call.again' });
});

test('a call for two that has broken shows its length', () => {
  const expansion = { selected: 'b', began: String(TIME), ...end('failed', 1800) };
  const broken = { ...record('bo', expansion), call: { video: false, device: 'a' } };
  assert.equal(preview(broken, t, chatOf('bo').store.people, TIME), '[Voice call] Duration 30:00');
});

test('a member can join a running call, and then begins no second one', () => {
  assert.equal(chatOf('di').offers.canCall, true);

  const { offers, bubble } = chatOf('di', seat('bo', 1));
  const { fact, names, action } = bubble();
  assert.deepEqual({ fact, names, action }, { fact: 'In progress', names: ['ann', 'bo'], action: 'call.join' });
  assert.equal(offers.canCall, false);
});

test('a full call says so, and admits only the other device of a participant', () => {
  const { fact, action } = chatOf('cy', FULL).bubble();
  assert.deepEqual({ fact, action }, { fact: 'The call is full', action: '' });
  assert.equal(chatOf('bo', FULL).bubble().action, 'call.join');
  assert.equal(t(errorKey({ code: 'full' })), 'The call is full');
  assert.equal(t(endingKey({ reason: 'full' })), 'The call is full');
});

test('a removed member is told why, and is offered no way back', () => {
  assert.equal(chatOf('di', { ...seat('di', 1), 'removed:di': String(TIME + 2000) }).bubble().action, '');
  assert.match(t(endingKey({ reason: 'removed' })), /moderator/);
});

test('a member who cannot join a running call begins no second one', () => {
  assert.equal(chatOf('cy', FULL).offers.canCall, false);
  assert.equal(chatOf('di', { ...seat('di', 1), 'removed:di': String(TIME + 2000) }).offers.canCall, false);
});

test('only a refusal names a member as having declined', () => {
  assert.deepEqual(decliners({ ...seat('bo', 1), 'refusal:5:cy:2': 'declined' }), ['cy:2']);
  assert.deepEqual(decliners(undefined), []);
});

test('nothing is offered that would fail', () => {
  const obstacles = {
    reader: ({ store }) => store.people.setGroup(KEY, { role: 'read' }),
    muted: ({ store }) => store.setRestriction(KEY, { reason: 'muted' }),
    former: ({ store }) => store.people.setGroups([]),
    'no calls': ({ sdk }) => (sdk.callSettings = null),
  };
  for (const [name, impose] of Object.entries(obstacles)) {
    const [idle, running] = [chatOf('di'), chatOf('di', {})];
    [idle, running].forEach(impose);
    assert.equal(idle.offers.canCall, false, name);
    assert.deepEqual([running.bubble().fact, running.bubble().action], ['In progress', ''], name);
  }

  const older = chatOf('di');
  older.sdk.callSettings = { ring: 60 };
  assert.equal(older.offers.canCall, false);
});

test('an old record is shown as running only after the node has confirmed it, and a crashed call ends', async (context) => {
  const answers = [Object.assign(new Error('lost'), { code: 'timeout' }), {}, end('no_answer', 700)];
  const asked = [];
  async function request({ t: type, id }) {
    asked.push(`${type} ${id}`);
    const expansion = answers.shift();
    if (expansion instanceof Error) throw expansion;
    return { message: { id, kind: 3, from: 'ann', to: 'club', at: TIME * 1000, expansion } };
  }
  const { store, offers, bubble } = chatOf('di', {}, { request });
  context.after(() => offers.stop());
  async function factAt(second) {
    store.now = () => TIME + second * 1000;
    offers.draw();
    await settle();
    return bubble().fact;
  }

  assert.equal(await factAt(5), 'In progress');
  assert.deepEqual(asked, [], 'a new record needs no request');
  assert.equal(await factAt(600), '');
  assert.equal(await factAt(610), '');
  assert.equal(await factAt(630), 'In progress');
  assert.equal(await factAt(700), 'Nobody joined');
  await factAt(800);
  assert.deepEqual(asked, Array(3).fill('call_get 01A'));
});

test('Join returns with the connection', async (context) => {
  let isOnline = false;
  async function request({ id }) {
    if (!isOnline) throw Object.assign(new Error('lost'), { code: 'timeout' });
    return { message: { id, kind: 3, from: 'ann', to: 'club', at: TIME * 1000 } };
  }
  const { offers, bubble, emit } = chatOf('di', {}, { request, age: 80_000 });
  context.after(() => offers.stop());
  offers.draw();
  await settle();
  assert.equal(bubble().action, '');

  isOnline = true;
  emit('live');
  offers.draw();
  await settle();
  assert.equal(bubble().action, 'call.join');
});

/** Di opens a group whose running call is older than the loaded messages. `got`: the keys that `call_get` returns. */
function latecomer(context, got = {}) {
  const asked = [];
  const { id, kind, from, to, call } = record('di');
  const message = { id, kind, from, to, at: TIME * 1000, group_call: call };
  async function request(frame) {
    asked.push(frame);
    return frame.t === 'history' ? { messages: [message] } : { message: { ...message, expansion: got } };
  }
  const chat = chatOf('di', undefined, { request, more: true });
  context.after(() => chat.offers.stop());
  return { ...chat, asked };
}

test('a call that is older than the loaded messages is offered, until it ends', async (context) => {
  const place = { kind: 3, target: 'club', id: '01A' };
  const endings = {
    end: ({ emit }) => emit('amended', { ...place, what: 'expand', expansion: end('hangup', 9) }),
    recall: ({ emit }) => emit('recall', place),
  };
  for (const [name, ending] of Object.entries(endings)) {
    const chat = latecomer(context);
    await settle();
    assert.deepEqual(chat.asked, [{ t: 'history', kind: 3, target: 'club', group_calls: true, limit: 10 }]);
    assert.equal(chat.offers.canCall, false, name);
    ending(chat);
    assert.equal(chat.offers.canCall, true, name);
  }

  const overtaken = latecomer(context);
  endings.end(overtaken);
  await settle();
  assert.equal(overtaken.offers.canCall, true, 'an answer does not undo an end');

  const crashed = latecomer(context, end('no_answer', 40));
  await settle();
  crashed.store.now = () => TIME + 50_000;
  crashed.offers.draw();
  await settle();
  assert.equal(crashed.offers.canCall, true, 'the node has ended it');
});

test('the caller finds the members who can be rung', () => {
  const { people } = chatOf('ann').store;
  people.setGroup(KEY, { users: ['ann', 'bo', 'cy', 'di', 'ed'], roles: { cy: 'read' } });
  people.add([{ id: 'bo', name: 'Zoë' }]);
  people.setBlocked('di', true);
  const found = (text) => ringable(people, KEY, text).map(({ id }) => id);

  assert.deepEqual(found(''), ['ed', 'bo']);
  assert.deepEqual(found('ZOE'), ['bo']);
});

const stream = (name) => ({ getVideoTracks: () => [`${name} picture`], getAudioTracks: () => [`${name} sound`] });
const MEDIA = { microphone: true, camera: true, screen: false, isSpeaking: false, screenStream: null };
const SHARING = { screen: true, screenStream: stream('screen') };
const other = (user, fields) => ({
  seat: `${user}'s`,
  user,
  state: 'connected',
  stream: stream(user),
  ...MEDIA,
  ...fields,
});
const call = (fields) => ({
  isGroup: true,
  state: 'connected',
  ringing: [],
  stream: stream('own'),
  ...MEDIA,
  ...fields,
});

test('each person has one tile, which stays from the ringing on', () => {
  const dialing = tilesOf(call({ participants: [], ringing: ['bo', 'cy'] }), 'ann');
  const speaking = other('bo', { isSpeaking: true });
  const joined = tilesOf(call({ participants: [speaking], ringing: ['bo', 'cy'], microphone: false }), 'ann');

  assert.deepEqual(
    joined.map(({ key }) => key),
    dialing.map(({ key }) => key),
  );
  assert.deepEqual(
    joined.map(({ user, state, isSpeaking, isMuted, picture, sound }) => [
      user,
      state,
      isSpeaking,
      isMuted,
      picture,
      sound,
    ]),
    [
      ['bo', 'connected', true, false, 'bo picture', 'bo sound'],
      ['cy', 'ringing', false, false, undefined, undefined],
      ['ann', 'connected', false, true, 'own picture', undefined],
    ],
  );
});

test("another user's screen is a further tile, enlarged until the user chooses otherwise", () => {
  const before = tilesOf(call({ participants: [other('bo')] }), 'ann');
  const shared = tilesOf(call({ participants: [other('bo', SHARING)] }), 'ann');
  const [face, screen] = shared;
  assert.deepEqual([face.picture, screen.picture, screen.sound], ['bo picture', 'screen picture', undefined]);

  assert.equal(choiceAfter('', before, shared), screen.key);
  assert.equal(choiceAfter('', shared, shared), '');
  assert.equal(choiceAfter(face.key, shared, before), face.key);
  assert.equal(choiceAfter(screen.key, shared, before), '');
  assert.equal(choiceAfter('', before, tilesOf(call({ participants: [other('bo')], ...SHARING }), 'ann')), '');
  assert.deepEqual(layoutOf(call(), shared, screen.key), { layout: 'focus', large: screen.key });
});

test('a call for two shows the own picture while it dials, and then the other user', () => {
  const largeUser = (fields) => {
    const pair = call({ isGroup: false, peer: 'bo', ...fields });
    const tiles = tilesOf(pair, 'ann');
    return tiles.find(({ key }) => key === layoutOf(pair, tiles, '').large).user;
  };
  assert.equal(largeUser({ state: 'dialing', participants: [] }), 'ann');
  assert.equal(largeUser({ state: 'dialing', participants: [], camera: false }), 'bo');
  assert.equal(largeUser({ participants: [other('bo')] }), 'bo');
});

test('the grid follows the shape of its space', () => {
  const columns = (aspect) => [1, 2, 3, 4, 6, 8].map((count) => columnsFor(count, aspect));
  assert.deepEqual(columns(0.6), [1, 1, 1, 2, 2, 2]);
  assert.deepEqual(columns(2), [1, 2, 3, 2, 3, 4]);
});
