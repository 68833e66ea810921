/** The webhook `unread`. long/webhooks-cluster.test.js has it in a cluster. */

import assert from 'node:assert/strict';
import { Webhook } from 'standardwebhooks';
import { until } from '../support/wait.js';
import { Site, group, room } from './support/apps.js';
import { succeeds } from './support/features.js';
import { file, line } from './support/migrate.js';
import { SHORT_DELAY, entriesOf, holdNext, readAll, recall, summarise } from './support/unread.js';
import { newId, to } from './support/wire.js';

const site = new Site();
const { receiver } = site;

const HOOK = { hooks: ['unread'], 'webhooks.unread_delay': SHORT_DELAY };
const CLUB = group('club');
const TEXT = { objectName: 'RC:TxtMsg', content: { content: 'not reported' } };

/** The requests that the receiver has accepted since the last call, once the node has nothing left to send. */
async function newRequests() {
  await site.settled();
  return receiver.accepted.splice(0);
}

/** The same as a sorted list of `user: text`. */
const reported = async () =>
  entriesOf(await newRequests())
    .map(summarise)
    .sort();

const setLevel = (app, requestId, { kind, target }, unpushLevel) =>
  app.call('conversation/notification/set', { conversationType: kind, requestId, targetId: target, unpushLevel });

site.test(
  'an unread message has a signed event after the delay',
  { ...HOOK, 'webhooks.unread_delay': 0.5 },
  async (app) => {
    const subject = { title: 'Road bike', link: 'https://shop.example/7' };
    await app.call('group/prepare', { groupId: 'bike', userId: ['ann', 'bo'], ...subject });
    const began = Date.now();
    const fields = { fromUserId: 'ann', toGroupId: 'bike', objectName: 'RC:TxtMsg', content: { content: '还在吗？' } };

    const [{ messageUID }] = (await app.call('message/group/publish', fields)).messageUIDs;

    const [{ body, headers }, ...more] = await newRequests();
    const [{ id, time, ...entry }, ...others] = new Webhook(`whsec_${btoa(app.secret)}`).verify(body, headers);
    const where = { userId: 'bo', conversationType: 3, targetId: 'bike' };
    const sentTime = (await app.call('message/get', { ...where, messageUID })).message.msgTime;
    const message = {
      id: messageUID,
      from: 'ann',
      text: '还在吗？',
      messageUID,
      fromUserId: 'ann',
      objectName: 'RC:TxtMsg',
      content: '{"content":"还在吗？"}',
      sentTime,
      source: 'Server',
    };
    const plain = { user: 'bo', conversation: 'bike' };
    assert.deepEqual(entry, { event: 'conversation.unread', ...plain, ...where, unread: 1, subject, message });
    assert.deepEqual([more, others], [[], []]);
    assert.equal(typeof id, 'string');
    assert.ok(time >= began + 500, `after ${time - began} ms`);
  },
);

site.test('a conversation has one event until the user reads it, and then another', HOOK, async (app) => {
  const [ann, cy] = await app.users('ann', 'cy');

  for (const text of ['first', 'second']) await ann.say(to('bo'), text);
  const [first, ...more] = entriesOf(await newRequests());
  assert.deepEqual([summarise(first), more], ['bo: first', []]);
  assert.equal(first.message.source, 'Websocket');
  assert.deepEqual([first.conversationType, first.targetId, first.subject], [1, 'ann', undefined]);

  await ann.say(to('bo'), 'third');
  await cy.say(to('bo'), 'another conversation');
  assert.deepEqual(await reported(), ['bo: another conversation']);

  await readAll(app, 'bo', to('ann'));
  await ann.say(to('bo'), 'fourth');
  const entries = entriesOf(await newRequests());
  assert.deepEqual(entries.map(summarise), ['bo: fourth']);
  assert.equal(entries[0].unread, 1);
  assert.notEqual(entries[0].id, first.id);
});

site.test('a recalled or deleted message does not count as the oldest', HOOK, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const first = await ann.say(to('bo'), 'first');
  assert.deepEqual(await reported(), ['bo: first']);

  await recall(app, 'ann', to('bo'), first.id);
  const second = await ann.say(to('bo'), 'second');
  assert.deepEqual(await reported(), ['bo: second']);

  await bo.ok({ t: 'hide', ...to('ann'), id: second.id });
  await ann.say(to('bo'), 'third');
  assert.deepEqual(await reported(), ['bo: third']);
});

site.test('messages with older ids cause no further events', HOOK, async (app) => {
  const ann = await app.connect('ann');

  for (const seconds of [0, 10, 20])
    await ann.say(to('bo'), `${seconds} s ago`, { id: newId(Date.now() - seconds * 1_000) });

  assert.deepEqual(await reported(), ['bo: 0 s ago']);
});

/** What happens before a first message of Ann, and between it and a second one. Bo reads neither. */
const NEW_STARTS = {
  unmuted: [({ app }) => setLevel(app, 'bo', CLUB, 5), ({ app }) => setLevel(app, 'bo', CLUB, 0)],
  unblocked: [({ bo }) => bo.ok({ t: 'block', user: 'ann' }), ({ bo }) => bo.ok({ t: 'unblock', user: 'ann' })],
  unbanned: [
    ({ app }) => app.call('user/block', { userId: 'bo', minute: 60 }),
    ({ app }) => app.call('user/unblock', { userId: 'bo' }),
  ],
  'joined again': [
    () => {},
    async ({ app }) => {
      await app.call('group/quit', { groupId: 'club', userId: 'bo' });
      await app.call('group/join', { groupId: 'club', userId: 'bo' });
    },
  ],
  // As with an answer by mail, which sets no read mark.
  answered: [() => {}, ({ app }) => app.publish('bo', CLUB, 'answer')],
};

site.test(
  'an unread message does not suppress the next one after a change that concerns its user',
  Object.keys(NEW_STARTS).map(() => HOOK),
  async (...apps) => {
    const scenes = [];
    for (const [index, [name, [before, between]]] of Object.entries(NEW_STARTS).entries()) {
      const app = apps[index];
      const [ann, bo] = await app.users('ann', 'bo');
      await app.createGroup('club', ['ann', 'bo']);
      await before({ app, bo });
      await ann.say(CLUB, 'first');
      scenes.push({ app, ann, bo, name, between });
    }
    await site.settled();

    for (const scene of scenes) await scene.between(scene);
    await newRequests();
    for (const { ann, name } of scenes) for (const text of [name, 'third']) await ann.say(CLUB, text);

    const toBo = (await reported()).filter((entry) => entry.startsWith('bo:'));
    assert.deepEqual(toBo, scenes.map(({ name }) => `bo: ${name}`).sort());
  },
);

site.test('a message that had no event because its sender was banned suppresses none', HOOK, async (app) => {
  const [ann, eve] = await app.users('ann', 'eve');
  await app.createGroup('club', ['ann', 'bo', 'eve']);
  const held = holdNext(receiver);
  await eve.say(CLUB, 'spam');
  await held.arrival();
  await app.call('user/block', { userId: 'eve', minute: 60 });
  held.fail();
  assert.deepEqual(await reported(), []);

  await app.call('user/unblock', { userId: 'eve' });
  for (const text of ['second', 'third']) await ann.say(CLUB, text);

  assert.deepEqual((await reported()).sort(), ['bo: second', 'eve: second']);
});

site.test('one request lists the members for whom a message is the oldest unread one', HOOK, async (app) => {
  const ann = await app.connect('ann');
  await app.createGroup('club', ['ann', 'bo', 'cy', 'di']);

  await ann.say(CLUB, 'for Di', { to: ['di'] });
  assert.deepEqual(await reported(), ['di: for Di']);

  await ann.say(CLUB, 'first');
  const requests = await newRequests();
  const entries = entriesOf(requests);
  assert.equal(requests.length, 1);
  assert.deepEqual(entries.map(summarise).sort(), ['bo: first', 'cy: first']);
  assert.notEqual(entries[0].id, entries[1].id);

  await readAll(app, 'bo', CLUB);
  await readAll(app, 'cy', CLUB);
  await app.call('group/quit', { groupId: 'club', userId: 'cy' });
  await app.call('group/history/set', { groupId: 'club', open: 1 });
  await app.call('group/join', { groupId: 'club', userId: 'later' });
  await ann.say(CLUB, 'second');
  assert.deepEqual(await reported(), ['bo: second', 'later: second']);
});

site.test('discussions and groups have events up to 100 members', HOOK, async (app) => {
  const ann = await app.connect('ann');
  const others = Array.from({ length: 100 }, (_, n) => `user${n}`);
  await app.createGroup('full', ['ann', ...others.slice(1)]);
  await app.createGroup('large', ['ann', ...others]);
  const { target } = await ann.ok({ t: 'group_create', name: 'Trip', users: ['bo'] });

  await ann.say(group('full'), 'hello');
  assert.equal((await reported()).length, 99);

  await ann.say(group('large'), 'hello');
  await ann.say(to(target, 2), 'Rome?');
  const entries = entriesOf(await newRequests());
  assert.deepEqual(entries.map(summarise), ['bo: Rome?']);
  assert.deepEqual([entries[0].conversationType, entries[0].targetId], [2, target]);
});

site.test('messages that nobody has to read have no event, and suppress none', HOOK, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  await app.createRoom('show');
  for (const user of [ann, bo]) await user.enter('show');

  await ann.say(to('ann'), 'a note');
  await ann.say(to('bo'), 'not counted', { counted: false });
  await ann.say(to('bo'), 'typing', { status: true });
  await ann.say(room('show'), 'in a room');
  await app.call('message/system/publish', { fromUserId: 'shop', toUserId: 'bo', ...TEXT });
  await app.call('message/broadcast', { fromUserId: 'shop', ...TEXT });
  await bo.next(({ m }) => m?.kind === 6);
  const log = file(app.node, [line('imported', Date.now() - 1_000, { appId: app.key })]);
  await succeeds(app.node, 'migrate', 'messages', '--app', app.key, log);
  assert.deepEqual(await reported(), []);

  await ann.say(to('bo'), 'hello');
  assert.deepEqual(await reported(), ['bo: hello']);
});

site.test('the level of a conversation decides as for notifications, but quiet hours do not', HOOK, async (app) => {
  const [ann, muted] = await app.users('ann', 'muted', 'quiet');
  await app.createGroup('club', ['ann', 'muted', 'mentions', 'quiet']);
  await muted.ok({ t: 'setting', ...CLUB, dnd: true });
  await setLevel(app, 'mentions', CLUB, 1);
  await app.call('user/blockPushPeriod/set', { userId: 'quiet', startTime: '00:00:00', period: 1_439, level: 5 });
  const mention = (text) => ({ mentioned: true, content: { content: text, mentionedInfo: { type: 1 } } });

  await ann.say(CLUB, 'plain');
  assert.deepEqual(await reported(), ['quiet: plain']);

  for (const text of ['@all', '@all again']) await ann.say(CLUB, text, mention(text));
  assert.deepEqual(await reported(), ['mentions: @all']);
});

site.test('a blocked member causes no event, and suppresses none', HOOK, async (app) => {
  const [ann, bo, eve] = await app.users('ann', 'bo', 'eve');
  await app.createGroup('club', ['ann', 'bo', 'eve']);
  await bo.ok({ t: 'block', user: 'eve' });

  await eve.say(CLUB, 'spam');
  assert.deepEqual(await reported(), ['ann: spam']);

  await ann.say(CLUB, 'hello');
  assert.deepEqual(await reported(), ['bo: hello', 'eve: hello']);
});

site.test('a repeated request has the same ids, and the present count and text', HOOK, async (app) => {
  const ann = await app.connect('ann');
  const held = holdNext(receiver);
  const { id } = await ann.say(to('bo'), 'first');
  const failed = await held.arrival();

  await ann.ok({ t: 'edit', ...to('bo'), id, content: { content: 'edited' } });
  await ann.say(to('bo'), 'second');
  held.fail();

  const requests = await newRequests();
  const entries = entriesOf(requests);
  assert.deepEqual(entries.map(summarise), ['bo: edited']);
  assert.deepEqual([failed.event.unread, entries[0].unread], [1, 2]);
  assert.equal(entries[0].id, failed.event.id);
  assert.equal(requests[0].headers['webhook-id'], failed.headers['webhook-id']);
});

/** Each takes an app in which Ann has written to Bo in the conversation `there`, which is `here` for Bo. */
const REASONS = {
  'the user has read the message': ({ app, here }) => readAll(app, 'bo', here),
  'the sender has recalled it': ({ app, there, id }) => recall(app, 'ann', there, id),
  'the user has deleted it': ({ bo, here, id }) => bo.ok({ t: 'hide', ...here, id }),
  'the user has muted the conversation': ({ bo, here }) => bo.ok({ t: 'setting', ...here, dnd: true }),
  'the user has blocked the sender': ({ bo }) => bo.ok({ t: 'block', user: 'ann' }),
  'the user is banned': ({ app }) => app.call('user/block', { userId: 'bo', minute: 60 }),
  'the user is removed': ({ app }) => app.operate('users.remove', { user: 'bo' }),
  'the user is deactivated': ({ app }) => app.call('user/deactivate', { userId: 'bo' }),
  'the user is erased': ({ app }) => app.call('user/erase', { userId: 'bo' }),
  'the sender is banned': ({ app }) => app.call('user/block', { userId: 'ann', minute: 60 }),
  'the sender is removed': ({ app }) => app.operate('users.remove', { user: 'ann' }),
  'the sender is erased': ({ app }) => app.call('user/erase', { userId: 'ann' }),
};
const REASONS_OF_GROUPS = {
  'the user has left': ({ app }) => app.call('group/quit', { groupId: 'club', userId: 'bo' }),
  'the group is dismissed': ({ app }) => app.call('group/dismiss', { groupId: 'club', userId: 'ann' }),
};

for (const [name, there, here, reasons] of [
  ['a private chat', to('bo'), to('ann'), REASONS],
  ['a group', CLUB, CLUB, { ...REASONS, ...REASONS_OF_GROUPS }],
]) {
  const rows = Object.entries({ 'nothing has changed': () => {}, ...reasons });
  const settings = rows.map(() => HOOK);

  site.test(`a failed event of ${name} is dropped if its reason has ended`, settings, async (...apps) => {
    const allHeld = [];
    for (const [index, [reason, change]] of rows.entries()) {
      const app = apps[index];
      const [ann, bo] = await app.users('ann', 'bo');
      await app.createGroup('club', ['ann', 'bo']);
      const held = holdNext(receiver);
      const { id } = await ann.say(there, reason);
      await held.arrival();
      await change({ app, bo, there, here, id });
      allHeld.push(held);
    }

    for (const held of allHeld) held.fail();

    assert.deepEqual(await reported(), ['bo: nothing has changed']);
  });
}

site.test('the event of a pair without a title has no subject', HOOK, async (app) => {
  await app.call('group/prepare', { groupId: 'club', userId: ['ann', 'bo'] });

  await app.publish('ann', CLUB, 'hi');

  const [entry] = entriesOf(await newRequests());
  assert.deepEqual([summarise(entry), entry.subject], ['bo: hi', undefined]);
});

site.test('what a chat does not show as a message has no event, and suppresses none', HOOK, async (app) => {
  const eve = await app.connect('eve');

  for (const type of ['RC:RcNtf', 'RC:InfoNtf', 'RC:RcCmd', 'RC:CmdMsg'])
    await eve.say(to('bo'), type, { type, counted: true, stored: true });
  await eve.say(to('bo'), 'not stored', { counted: true, stored: false });
  assert.deepEqual(await reported(), []);

  await eve.say(to('bo'), 'an offer', { type: 'shop:offer' });
  assert.deepEqual(await reported(), ['bo: an offer']);
});

site.test("the back end's messages do not use up the event for a person's answer", HOOK, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  await app.createGroup('club', ['ann', 'bo', 'visitor']);
  for (const text of ['handed over', 'taken']) await app.publish('assistant', CLUB, text);
  await app.publish('ann', CLUB, 'automatic greeting');
  for (const text of ['answer', 'second answer']) await ann.say(CLUB, text);
  await bo.say(CLUB, 'answer of a colleague');
  await app.publish('assistant', CLUB, 'closed');

  const events = (await reported()).filter((event) => event.startsWith('visitor'));
  assert.deepEqual(events, ['visitor: answer', 'visitor: handed over']);
});

site.test('if the message of a failed event is recalled, the next one has the event', HOOK, async (app) => {
  const ann = await app.connect('ann');
  const held = holdNext(receiver);
  const first = await ann.say(to('bo'), 'first');
  await held.arrival();

  await ann.say(to('bo'), 'second');
  await recall(app, 'ann', to('bo'), first.id);
  held.fail();

  assert.deepEqual(await reported(), ['bo: second']);
});

site.test('the next user of an erased id has events of their own', HOOK, async (app) => {
  const [ann] = await app.users('ann', 'bo');
  await ann.say(to('bo'), 'for the first Bo');
  assert.deepEqual(await reported(), ['bo: for the first Bo']);

  await app.call('user/erase', { userId: 'bo' });
  await app.token('bo');
  await ann.say(to('bo'), 'for the second Bo');

  assert.deepEqual(await reported(), ['bo: for the second Bo']);
});

site.test('messages from before the webhook have no event, and suppress none', {}, async (app) => {
  await app.publish('ann', to('bo'), 'before');
  const { unread } = receiver.hooks('unread');
  const settings = [`webhooks.unread=${unread}`, `webhooks.unread_delay=${SHORT_DELAY}`, 'webhooks.timeout=60'];

  await succeeds(app.node, 'app', 'set', app.key, ...settings);
  await until(async () => (await app.operate('apps.show')).webhooks.length > 0, 'the node runs the webhook');
  assert.deepEqual(await reported(), []);

  await app.publish('ann', to('bo'), 'after');
  const entries = entriesOf(await newRequests());
  assert.deepEqual(entries.map(summarise), ['bo: after']);
  assert.equal(entries[0].unread, 2);
});

site.test('a delay outside of 0.1 to 86,400 seconds is refused', {}, async (app) => {
  for (const delay of [0, 86_401]) {
    const { code, text } = await app.node.command('app', 'set', app.key, `webhooks.unread_delay=${delay}`);
    assert.notEqual(code, 0, text);
    assert.match(text, /unread_delay/);
  }
});

site.test('the test of the console sends an empty list', HOOK, async (app) => {
  assert.equal((await app.operate('webhooks.test', { webhook: 'unread' })).error ?? null, null);

  assert.deepEqual(
    (await newRequests()).map(({ hook, body }) => [hook, body]),
    [['unread', '[]']],
  );
});

site.test('an event survives a crash, and keeps its id', HOOK, async (app) => {
  const held = holdNext(receiver);
  await app.publish('ann', to('bo'), 'in flight');
  const lost = await held.arrival();
  await app.publish('ann', to('bo'), 'second');

  await app.node.stop();
  held.fail();
  await app.node.start();

  // The node can also repeat recent events of the other tests.
  const isOwn = ({ url }) => url.searchParams.get('appKey') === app.key;
  await until(() => receiver.accepted.some(isOwn), 'the repeated event');
  const entries = entriesOf((await newRequests()).filter(isOwn));
  assert.deepEqual(entries.map(summarise), ['bo: in flight']);
  assert.equal(entries[0].id, lost.event.id);
});
