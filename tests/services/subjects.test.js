/** Groups about a thing: `group/prepare`, and how such a group appears to its members. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, Site, group, vendorText } from './support/apps.js';
import { succeeds } from './support/features.js';
import { file } from './support/migrate.js';
import { received, say, texts } from './support/wire.js';

const site = new Site({ count: 2 });
const joinable = new Site({ settings: { 'groups.client_join': true } });
const divided = new Site({ count: 2 });

const BIKE = group('bike');
const SUBJECT = {
  title: 'Road <b>bike</b>',
  text: '€ 450\n九成新',
  picture: 'https://shop.example/7.jpg',
  link: 'http://shop.example/items?id=7#top',
};

const prepare = (app, fields) =>
  app.call('group/prepare', { groupId: 'bike', userId: ['ann', 'bo'], ...SUBJECT, ...fields });
const subjectOf = async (app) => (await app.call('group/subject/get', { groupId: 'bike' })).subject;
const memberIds = async (app) =>
  (await app.call('group/user/query', { groupId: 'bike' })).users.map(({ id }) => id).sort();

/** What a member learns of the group. The frames `groups` and `members` have to agree. */
async function appearance(user) {
  const pick = ({ name, subject, peer, remark }) => JSON.parse(JSON.stringify({ name, subject, peer, remark }));
  const listed = (await user.ok({ t: 'groups' })).groups.find(({ target }) => target === 'bike');
  assert.deepEqual(pick(await user.ok({ t: 'members', ...BIKE })), pick(listed));
  return pick(listed);
}

site.test(
  'one call gives a group its members, its subject and its name, at every node',
  [{}, PUBLIC],
  async (...apps) => {
    for (const app of apps) {
      assert.equal(await subjectOf(app), null);

      const { memberCount, leftUserIds } = await prepare(app);
      await site.settled();

      assert.deepEqual({ memberCount, leftUserIds }, { memberCount: 2, leftUserIds: [] });
      assert.deepEqual([await subjectOf(app), await subjectOf(app.west)], [SUBJECT, SUBJECT]);
      const [ann, bo] = [await app.connect('ann'), await app.west.connect('bo')];
      assert.deepEqual(await appearance(ann), { name: SUBJECT.title, subject: SUBJECT, peer: 'bo' });
      assert.deepEqual(await appearance(bo), { name: SUBJECT.title, subject: SUBJECT, peer: 'ann' });
      assert.deepEqual((await bo.ok({ t: 'conversations' })).conversations, [], 'no notice is sent');

      const { id } = await ann.say(BIKE, 'Still for sale?');
      await bo.next(({ m }) => m?.id === id);
    }
  },
);

site.test('a repetition writes nothing, at either node', {}, async (app) => {
  await prepare(app, { groupName: 'Ann asks Bo' });
  const before = await site.position();

  for (const at of [app, app.west]) {
    assert.equal((await prepare(at, { groupName: 'Ann asks Bo' })).memberCount, 2);
    assert.equal((await prepare(at, { userId: 'bo' })).memberCount, 2);
  }
  assert.deepEqual(await site.position(), before);

  await prepare(app.west, { text: '€ 400' });
  assert.notDeepEqual(await site.position(), before);
});

site.test('calls at both nodes at once make one group', {}, async (app) => {
  await Promise.all([app, app.west, app, app.west].map((at) => prepare(at)));
  await site.settled();

  for (const at of [app, app.west]) {
    assert.deepEqual(await memberIds(at), ['ann', 'bo']);
    assert.deepEqual(await subjectOf(at), SUBJECT);
  }
});

site.test('a later call replaces the whole subject, and the name follows the title until a rename', {}, async (app) => {
  const ann = await app.connect('ann');
  await prepare(app);

  await prepare(app, { title: 'Sold', text: undefined, picture: '', link: undefined });
  assert.deepEqual(await appearance(ann), { name: 'Sold', subject: { title: 'Sold' }, peer: 'bo' });

  await app.call('group/refresh', { groupId: 'bike', groupName: 'Renamed' });
  await prepare(app);
  assert.deepEqual(await appearance(ann), { name: 'Renamed', subject: SUBJECT, peer: 'bo' });

  await prepare(app, { groupName: 'Named' });
  assert.equal((await appearance(ann)).name, 'Named');
});

site.test('a removed member is not added again, except by group/join', {}, async (app) => {
  await prepare(app);
  await app.call('group/quit', { groupId: 'bike', userId: 'bo' });
  const before = await site.position();

  for (const at of [app, app.west]) {
    const { memberCount, leftUserIds } = await prepare(at);
    assert.deepEqual({ memberCount, leftUserIds }, { memberCount: 1, leftUserIds: ['bo'] });
  }
  assert.deepEqual(await site.position(), before);

  await prepare(app, { userId: ['bo', 'cy'] });
  assert.deepEqual(await memberIds(app), ['ann', 'cy']);

  await app.call('group/join', { groupId: 'bike', userId: 'bo' });
  const { memberCount, leftUserIds } = await prepare(app);
  assert.deepEqual({ memberCount, leftUserIds }, { memberCount: 3, leftUserIds: [] });
});

site.test('a group that all have left stays empty', {}, async (app) => {
  await prepare(app);
  await app.call('group/quit', { groupId: 'bike', userId: ['ann', 'bo'] });

  const { memberCount, leftUserIds } = await prepare(app);

  assert.deepEqual({ memberCount, leftUserIds }, { memberCount: 0, leftUserIds: ['ann', 'bo'] });
});

site.test('former members and strangers get no later subject', {}, async (app) => {
  const [ann, bo, eve] = await app.users('ann', 'bo', 'eve');
  await prepare(app);
  await ann.say(BIKE, 'before');
  await app.call('group/quit', { groupId: 'bike', userId: 'bo' });

  await prepare(app, { title: 'LATER', text: 'LATER' });
  await ann.say(BIKE, 'after');

  for (const user of [ann, bo, eve]) {
    for (const t of ['groups', 'conversations']) await user.ok({ t });
    for (const t of ['members', 'conversation', 'history']) await user.ask({ t, ...BIKE });
  }
  assert.match(await received(ann.device), /LATER/);
  assert.doesNotMatch(await received(bo.device), /LATER/);
  assert.doesNotMatch(await received(eve.device), /LATER|Road/);
  assert.deepEqual(await texts(bo, BIKE), ['before']);
});

const joining = (id, where = BIKE) => ({ t: 'group_add', ...where, users: [id], name: 'Mine' });

joinable.test('in a public app, nobody joins a group that has a subject or could get one', PUBLIC, async (app) => {
  const [bo, eve] = await app.users('bo', 'eve');
  await app.createGroup('club', ['ann']);
  assert.deepEqual(await eve.outcomes(joining('eve'), joining('eve', group('club'))), ['not_allowed', 'not_allowed']);

  await prepare(app);
  await bo.ok({ t: 'group_remove', ...BIKE, users: ['bo'] });
  assert.equal(await bo.outcome(joining('bo')), 'not_allowed');
});

joinable.test('a group with a subject stays closed when its app loses the policy', PUBLIC, async (app) => {
  await prepare(app);
  await succeeds(app.node, 'app', 'set', app.key, 'policy=trusted');
  await until(async () => !(await app.connect('eve')).welcome.rights, 'the node has the new setting');

  const eve = await app.connect('eve');
  assert.deepEqual(await eve.outcomes(joining('eve'), joining('eve', group('club'))), ['not_allowed', 'ok']);
});

joinable.test('an app whose users create groups by joining them cannot prepare one', {}, async (app) => {
  const fields = { groupId: 'bike', userId: ['ann', 'bo'], ...SUBJECT };
  await app.backend.refused('group/prepare', fields, /groups\.client_join/);

  assert.equal(await subjectOf(app), null);
  assert.equal(await (await app.connect('eve')).outcome(joining('eve')), 'ok');
});

site.test('later members read the history of a new group, but not that of an existing one', {}, async (app) => {
  const [ann, cy] = await app.users('ann', 'cy');
  await prepare(app);
  await app.createGroup('club', ['ann']);
  for (const where of [BIKE, group('club')]) await ann.say(where, 'early');

  await prepare(app, { userId: 'cy' });
  await prepare(app, { groupId: 'club', userId: ['ann', 'cy'] });

  assert.deepEqual([await texts(cy, BIKE), await texts(cy, group('club'))], [['early'], []]);
});

site.test('a group without a name keeps its history closed after all its members have left', {}, async (app) => {
  const [ann, cy] = await app.users('ann', 'cy');
  await app.call('group/join', { groupId: 'bike', userId: 'ann' });
  await ann.say(BIKE, 'early');
  await app.call('group/quit', { groupId: 'bike', userId: 'ann' });

  await prepare(app, { userId: 'cy' });
  await cy.say(BIKE, 'later');

  assert.deepEqual(await texts(cy, BIKE), ['later']);
});

site.test('an earlier member of the group does not get into its conversation unnoticed', {}, async (app) => {
  await app.createGroup('bike', ['eve']);

  const fields = { groupId: 'bike', userId: ['ann', 'bo'], ...SUBJECT };
  await app.backend.refused('group/prepare', fields, /members whom the call does not list/);

  assert.deepEqual([await memberIds(app), await subjectOf(app)], [['eve'], null]);
});

site.test('a history that the back end has closed stays closed', {}, async (app) => {
  const [ann, cy] = await app.users('ann', 'cy');
  await prepare(app);
  await app.call('group/history/set', { groupId: 'bike', open: 0 });
  await ann.say(BIKE, 'early');

  await prepare(app, { userId: 'cy' });

  assert.deepEqual(await texts(cy, BIKE), []);
});

site.test('the list has an open history for a later member, with nothing unread', {}, async (app) => {
  const [ann, cy] = await app.users('ann', 'cy');
  const listed = async () =>
    (await cy.ok({ t: 'conversations' })).conversations.map(({ last, unread }) => [last.content.content, unread]);
  await prepare(app);
  await ann.say(BIKE, 'early');

  await prepare(app, { userId: 'cy' });
  assert.deepEqual(await listed(), [['early', 0]]);
  assert.equal((await cy.ok({ t: 'unread' })).unread, 0);

  await app.call('group/quit', { groupId: 'bike', userId: 'cy' });
  await ann.say(BIKE, 'meanwhile');
  assert.deepEqual(await listed(), []);

  await app.call('group/join', { groupId: 'bike', userId: 'cy' });
  assert.deepEqual(await listed(), [['meanwhile', 0]]);

  await app.call('group/history/set', { groupId: 'bike', open: 0 });
  assert.deepEqual(await listed(), []);
});

site.test('the conversation of a pair tells how far the other one has read', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const entry = async (user) => (await user.ok({ t: 'conversation', ...BIKE })).conversation;
  await prepare(app);
  await ann.say(BIKE, 'read');
  const { last, peer_read: before } = await entry(ann);
  assert.equal(before, undefined);

  await bo.ok({ t: 'read', ...BIKE, id: last.id });
  await until(async () => (await entry(ann)).peer_read === last.id);
  await ann.say(BIKE, 'unread');
  assert.equal((await entry(ann)).peer_read, last.id);

  await prepare(app, { userId: 'cy' });
  assert.equal((await entry(ann)).peer_read, undefined);
});

site.test('a former member learns the name of a group, but no later one', {}, async (app) => {
  const [bo, cy] = await app.users('bo', 'cy');
  const nameFor = async (user) => (await user.ok({ t: 'conversation', ...BIKE })).former_name;
  const quit = (userId) => app.call('group/quit', { groupId: 'bike', userId });
  await prepare(app);

  await quit(['bo', 'cy']);
  assert.deepEqual([await nameFor(bo), await nameFor(cy)], [SUBJECT.title, undefined]);

  await app.call('group/refresh', { groupId: 'bike', groupName: 'Sold' });
  await quit('bo');
  assert.equal(await nameFor(bo), undefined);
});

site.test('a dismissal ends the subject, and its id starts anew', {}, async (app) => {
  const [ann, bo, cy] = await app.users('ann', 'bo', 'cy');
  const dismiss = () => app.call('group/dismiss', { groupId: 'bike', userId: 'ann' });
  await prepare(app);
  await app.call('group/remarks/set', { userId: 'ann', groupId: 'bike', remark: 'The red one' });
  await ann.say(BIKE, 'first group');
  await app.call('group/quit', { groupId: 'bike', userId: 'bo' });

  await dismiss();
  await site.settled();
  assert.deepEqual([await subjectOf(app), await subjectOf(app.west)], [null, null]);

  await app.createGroup('bike', ['ann', 'di']);
  assert.deepEqual(await appearance(ann), { name: 'bike' });
  await dismiss();

  // The same subject as before has to be written again.
  const { memberCount, leftUserIds } = await prepare(app, { userId: ['bo', 'cy'] });
  assert.deepEqual({ memberCount, leftUserIds }, { memberCount: 2, leftUserIds: [] });
  assert.deepEqual(await appearance(bo), { name: SUBJECT.title, subject: SUBJECT, peer: 'cy' });
  assert.deepEqual(await texts(cy, BIKE), []);

  await cy.say(BIKE, 'third group');
  await prepare(app, { userId: 'ed' });
  assert.deepEqual(await texts(await app.connect('ed'), BIKE), ['third group']);
});

site.test('an erasure keeps the subject, and shows nothing to the next user of the id', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  await prepare(app);
  await app.call('group/remarks/set', { userId: 'ann', groupId: 'bike', remark: 'The red one' });
  await ann.say(BIKE, 'question');
  await bo.say(BIKE, 'answer');

  await app.call('user/erase', { userId: 'ann' });
  assert.deepEqual(await appearance(bo), { name: SUBJECT.title, subject: SUBJECT });

  const successor = await app.connect('ann');
  assert.deepEqual((await prepare(app)).leftUserIds, ['ann']);
  assert.deepEqual((await successor.ok({ t: 'groups' })).groups, []);

  await app.call('group/join', { groupId: 'bike', userId: 'ann' });
  assert.deepEqual(await appearance(successor), { name: SUBJECT.title, subject: SUBJECT, peer: 'bo' });
  assert.deepEqual(await texts(successor, BIKE), []);
});

site.test('bad values are refused, and nothing is written', {}, async (app) => {
  const longest = `https://shop.example/${'x'.repeat(2_048 - 21)}`;
  const addresses = [
    ...['javascript:alert(1)', 'JavaScript://shop.example/%0Aalert(1)', 'data:text/html,hi', 'ftp://shop.example/7'],
    ...[
      '/items/7',
      '//shop.example/7',
      'shop.example',
      'https:items',
      'https://',
      ' https://shop.example',
      `${longest}x`,
    ],
  ];
  const bad = {
    title: ['', ' ', 'two\nlines', '车'.repeat(129)],
    text: ['车'.repeat(1_001)],
    link: addresses,
    picture: addresses,
  };
  const before = await site.position();

  for (const [name, values] of Object.entries(bad)) {
    for (const value of values) {
      const fields = { groupId: 'bike', userId: 'ann', ...SUBJECT, [name]: value };
      await app.backend.refused('group/prepare', fields, new RegExp(`^${name}\\b`));
    }
  }
  assert.deepEqual(await site.position(), before);

  const largest = { title: '🚲'.repeat(128), text: '🚲'.repeat(1_000), picture: longest, link: 'HTTPS://shop.example' };
  await prepare(app, largest);
  assert.deepEqual(await appearance(await app.connect('ann')), { name: largest.title, subject: largest, peer: 'bo' });
});

site.test('hosted groups and discussions cannot have a subject', CONTACTS, async (app) => {
  const [ann] = await app.users('ann', 'bo');
  await app.createHosted('club', 'ann', ['bo']);
  const { target } = await ann.ok({ t: 'group_create', name: 'Trip', users: ['bo'] });
  const before = await site.position();

  await app.backend.refused('group/prepare', { groupId: 'club', userId: 'cy', title: 'Bike' }, /hosted group/);
  await app.backend.refused('group/prepare', { groupId: target, userId: 'cy', title: 'Bike' }, /discussion/);

  assert.deepEqual(await site.position(), before);
});

site.test('of a subject and an owner that are given at once, one is refused', CONTACTS, async (app) => {
  await app.register('ann', 'eve');
  const race = async (groupId) => {
    const calls = await Promise.allSettled([
      app.call('group/prepare', { groupId, userId: 'ann', title: 'Bike' }),
      app.createHosted(groupId, 'eve', []),
    ]);
    assert.deepEqual(calls.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  };
  await race('alone');
  await Promise.all(Array.from({ length: 20 }, (_, n) => race(`race-${n}`)));
});

site.test('a repetition does not undo a removal at the same moment', {}, async (app) => {
  await app.register('ann', 'bo');
  for (let round = 0; round < 10; round++) {
    const groupId = `again-${round}`;
    const repeat = () => app.call('group/prepare', { groupId, userId: ['ann', 'bo'], title: 'Bike' });
    await repeat();
    await Promise.all([app.call('group/quit', { groupId, userId: 'bo' }), ...Array.from({ length: 5 }, repeat)]);
    assert.deepEqual((await repeat()).leftUserIds, ['bo']);
  }
});

site.test('a slow call does not undo the removal of a member whom another call has added', {}, async (app) => {
  const many = Array.from({ length: 900 }, (_, number) => `user-${number}`);
  for (const adding of ['group/prepare', 'group/join', 'group/join', 'group/join']) {
    const fields = { groupId: randomUUID(), ...SUBJECT };
    await prepare(app, { ...fields, userId: 'ann' });
    let isSlowDone = false;
    const slow = prepare(app, { ...fields, userId: many }).finally(() => (isSlowDone = true));

    const removed = [];
    while (!isSlowDone) {
      const userId = many[removed.length];
      await app.call(adding, { ...fields, userId });
      await app.call('group/quit', { ...fields, userId });
      removed.push(userId);
    }
    await slow;
    assert.deepEqual((await prepare(app, { ...fields, userId: removed })).leftUserIds.sort(), removed.sort());
  }
});

site.test('a call beside a dismissal leaves no group, or a whole one', {}, async (app) => {
  const [bo, cy] = await app.users('bo', 'cy');
  for (let round = 0; round < 24; round++) {
    const groupId = `race-${round}`;
    await prepare(app, { groupId, userId: 'ann' });
    const dismiss = () => app.call('group/dismiss', { groupId, userId: 'ann' });
    await Promise.all([sleep(4).then(() => prepare(app, { groupId })), sleep(round / 2).then(dismiss)]);

    await prepare(app, { groupId });
    await bo.say(group(groupId), 'early');
    await prepare(app, { groupId, userId: 'cy' });
    assert.deepEqual(await texts(cy, group(groupId)), ['early']);
  }
});

// A join at a node that has not heard of the dismissal would enter the new group.
site.test('the id of a dismissed hosted group gets no subject', CONTACTS, async (app) => {
  await app.register('ann', 'bo');
  await app.createHosted('club', 'ann', ['bo']);
  await app.call('group/dismiss', { groupId: 'club', userId: 'ann' });
  await site.settled();
  const before = await site.position();

  await app.backend.refused('group/prepare', { groupId: 'club', userId: 'bo', title: 'Bike' }, /another id/);

  assert.deepEqual(await site.position(), before);
});

site.test('a group with a subject cannot become a hosted one', CONTACTS, async (app) => {
  await app.register('ann', 'bo', 'eve');
  await prepare(app);

  await assert.rejects(app.operate('groups.transfer', { group: 'bike', user: 'ann' }), /cannot have an owner/);
  const imported = { groupId: 'bike', name: 'Bike', owner: 'ann' };
  await app.backend.refused('entrust/group/import', imported, /cannot have an owner/);
  const [node] = site.nodes;
  const migration = await node.command(
    'migrate',
    'owners',
    '--app',
    app.key,
    file(node, ['groupId,owner', 'bike,ann']),
  );
  assert.match(migration.text, /cannot have an owner/);
  const joins = await node.command('migrate', 'groups', '--app', app.key, file(node, ['groupId,userId', 'bike,eve']));
  assert.match(joins.text, /group with a subject/);

  await prepare(app, { title: 'Sold' });
  assert.equal((await subjectOf(app)).title, 'Sold');
});

divided.test('nobody joins a group that got an owner at one node and a subject at another', CONTACTS, async (app) => {
  const [east, west] = divided.nodes;
  await app.register('ann', 'bo', 'eve');
  await divided.settled();
  await west.stop();
  await app.call('entrust/group/create', {
    groupId: 'bike',
    name: 'Open',
    owner: 'ann',
    permissions: '{"joinPerm":1}',
  });
  await east.stop();
  await west.start();
  await prepare(app.west);
  await east.start();
  await divided.settled();

  const eve = await app.connect('eve');
  assert.equal(await eve.outcome({ t: 'hosted_join', target: 'bike' }), 'not_found');
  assert.deepEqual(await memberIds(app), ['ann', 'bo']);
});

site.test('only a group with a subject and two members has a peer', {}, async (app) => {
  const ann = await app.connect('ann');
  const peer = async () => (await appearance(ann)).peer;

  await app.createGroup('bike', ['ann', 'bo']);
  assert.equal(await peer(), undefined);
  await prepare(app);
  assert.equal(await peer(), 'bo');
  await prepare(app, { userId: 'cy' });
  assert.equal(await peer(), undefined);
  await app.call('group/quit', { groupId: 'bike', userId: 'bo' });
  assert.equal(await peer(), 'cy');
  await app.call('group/quit', { groupId: 'bike', userId: 'cy' });
  assert.equal(await peer(), undefined);
});

site.test('a block by the peer refuses messages, for as long as there is a peer', [{}, PUBLIC], async (...apps) => {
  for (const app of apps) {
    const [ann, bo] = [await app.connect('ann'), await app.west.connect('bo')];
    const outcomeAfter = async (change) => {
      await change;
      await site.settled();
      return ann.outcome(say(BIKE, 'hello'));
    };
    const bike = (path, userId) => app.west.call(path, { groupId: 'bike', userId });

    // Each message leaves a cached permission, which the next change has to end.
    await app.createGroup('bike', ['ann', 'bo']);
    assert.equal(await outcomeAfter(bo.ok({ t: 'block', user: 'ann' })), 'ok', 'the group has no subject');
    assert.equal(await outcomeAfter(prepare(app)), 'blocked');
    assert.equal(await outcomeAfter(bike('group/join', 'cy')), 'ok');
    assert.equal(await outcomeAfter(bike('group/quit', 'cy')), 'blocked');
    assert.equal(await outcomeAfter(bo.ok({ t: 'unblock', user: 'ann' })), 'ok');
    assert.equal(await outcomeAfter(bo.ok({ t: 'block', user: 'ann' })), 'blocked');

    assert.equal(await bo.outcome(say(BIKE, 'from the one who blocks')), 'ok');
    await app.publish('ann', BIKE, 'from the back end');
  }
});

site.test("a block by the peer also stops typing, edits, reactions and RongCloud's clients", {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  await prepare(app);
  const { id } = await ann.say(BIKE, 'before');
  const vendor = await app.vendor('ann');

  await bo.ok({ t: 'block', user: 'ann' });
  await ann.ask(say(BIKE, 'AFTER', { type: 'RC:TypSts' }));
  await ann.ask({ t: 'edit', ...BIKE, id, content: { content: 'AFTER' } });
  await ann.ask({ t: 'react', ...BIKE, id, emoji: 'AFTER', on: true });
  await vendor.publish('pgMsgP', 'bike', vendorText('AFTER'));

  assert.deepEqual(await texts(bo, BIKE), ['before']);
  assert.doesNotMatch(await received(bo.device), /AFTER/);
});

site.test("with verifyBlacklist, the back end obeys the peer's block", {}, async (app) => {
  const bo = await app.connect('bo');
  await prepare(app);
  await app.createGroup('club', ['ann', 'bo']);
  const fields = { fromUserId: 'ann', toGroupId: ['bike', 'club'], objectName: 'RC:TxtMsg', verifyBlacklist: 1 };
  const publish = (content) => app.call('message/group/publish', { ...fields, content: { content } });

  await publish('before');
  await bo.ok({ t: 'block', user: 'ann' });
  await publish('after');

  assert.deepEqual([await texts(bo, BIKE), await texts(bo, group('club'))], [['before'], ['before', 'after']]);
});

site.test('a message to a deactivated peer is refused', {}, async (app) => {
  const [ann] = await app.users('ann', 'bo');
  await app.call('user/deactivate', { userId: 'bo' });
  await prepare(app);

  const { code, msg } = await ann.ask(say(BIKE, 'hello'));
  assert.deepEqual([code, msg], ['blocked', 'bo has blocked the sender']);
});

site.test('only its user gets a remark, in a group with or without a subject', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const remarks = async () => [(await appearance(ann)).remark, (await appearance(bo)).remark];
  await app.createGroup('bike', ['ann', 'bo']);

  await app.call('group/remarks/set', { userId: 'ann', groupId: 'bike', remark: 'The red one' });
  assert.deepEqual(await remarks(), ['The red one', undefined]);
  await prepare(app);
  assert.deepEqual(await remarks(), ['The red one', undefined]);
  await app.call('group/remarks/del', { userId: 'ann', groupId: 'bike' });
  assert.deepEqual(await remarks(), [undefined, undefined]);
});

const CHANGES = {
  subject: (app) => prepare(app, { text: 'Sold' }),
  peer: (app) => prepare(app, { userId: 'cy' }),
  remark: (app) => app.call('group/remarks/set', { userId: 'ann', groupId: 'bike', remark: 'The red one' }),
};

site.test('a change of the subject, the peer or the remark is announced', [{}, {}, {}], async (...apps) => {
  const announce = async (change, app) => {
    // The hints for a group share a frame for a second, and those for `marker` are later than those for the
    // preparation.
    const ann = await app.west.backend.connect('ann');
    app.clients.push({ close: () => ann.disconnect() });
    const hints = [];
    ann.addEventListener('group_changed', ({ detail }) => hints.push(detail.target));
    await prepare(app);
    await until(() => hints.includes('bike'), 'the hint of the preparation');
    await site.settled();
    for (const marker of ['marker1', 'marker2']) {
      await app.createGroup(marker, ['ann']);
      await until(() => hints.includes(marker), 'a later hint');
    }

    hints.length = 0;
    await change(app);
    await until(() => hints.includes('bike'), `the hint of ${change}`);
  };
  await Promise.all(Object.values(CHANGES).map((change, index) => announce(change, apps[index])));
});
