/**
 * The webhook `changes`: recalls, deletions, edits and blocks. extended/webhooks-changes.test.js has the events that
 * are set aside.
 */

import assert from 'node:assert/strict';
import { Webhook } from 'standardwebhooks';
import { Site, room, vendorText } from './support/apps.js';
import { edit, summarise } from './support/changes.js';
import { succeeds } from './support/features.js';
import { holdNext, recall } from './support/unread.js';
import { newId, to } from './support/wire.js';

const site = new Site({ count: 2 });
const { receiver } = site;

const HOOK = { hooks: ['changes'] };
const SHOW = room('show');

/** The requests that the receiver has accepted since the last call, once the nodes have nothing left to send. */
async function newRequests() {
  await site.settled();
  return receiver.accepted.splice(0);
}

const newEvents = async () => (await newRequests()).map(({ event }) => event);

const summaries = async () => (await newEvents()).map(summarise);

site.test('an edit and a recall each have one signed event, whichever node accepts them', HOOK, async (app) => {
  const ann = await app.connect('ann');
  const sent = await ann.say(to('bo'), 'first');
  await ann.ok({ t: 'react', ...sent, emoji: '👍' });
  await ann.ok({ t: 'hide', ...(await ann.say(to('bo'), 'hidden')) });
  await edit(ann, sent, '改过了');
  const [edited, ...more] = await newRequests();
  assert.deepEqual(more, []);

  const elsewhere = await app.west.connect('ann');
  await elsewhere.ok({ t: 'recall', ...sent });
  await site.settled();
  await ann.ok({ t: 'recall', ...sent });
  await recall(app, 'ann', to('bo'), sent.id);
  const requests = [edited, ...(await newRequests())];

  const webhook = new Webhook(`whsec_${btoa(app.secret)}`);
  const events = requests.flatMap(({ body, headers }) => webhook.verify(body, headers));
  const { sentTime } = events[0].message;
  const plain = { id: sent.id, from: 'ann', to: 'bo' };
  const message = { ...plain, messageUID: sent.id, conversationType: 1, fromUserId: 'ann', targetId: 'bo', sentTime };
  const editedMessage = { ...message, text: '改过了', objectName: 'RC:TxtMsg', content: '{"content":"改过了"}' };
  const [first, second] = events.map(({ id, time }) => ({ id, time }));
  assert.deepEqual(events, [
    { ...first, event: 'message.edited', message: editedMessage },
    { ...second, event: 'message.recalled', message, isAdmin: false, isDelete: false },
  ]);
  assert.notEqual(first.id, second.id);
  assert.ok(first.time <= second.time);
});

site.test("moderators, operators, the back end and RongCloud's clients cause events", HOOK, async (app) => {
  await app.createRoom('show');
  const moderator = await app.scoped('mo', { rooms: { show: 'moderate' } });
  const eve = await app.connect('eve');
  for (const user of [moderator, eve]) await user.enter('show');
  const sent = [];
  for (const text of ['a', 'b', 'c']) sent.push(await eve.say(SHOW, text));

  await moderator.ok({ t: 'delete', ...sent[0] });
  const { messages } = await app.operate('rooms.messages', { room: 'show' });
  await app.operate(
    'messages.recall',
    messages.find(({ id }) => id === sent[1].id),
  );
  await recall(app, 'eve', SHOW, sent[2].id);
  await recall(app, 'eve', SHOW, sent[2].id, { isDelete: 1 });

  const events = await newEvents();
  assert.deepEqual(
    events.map(({ event, message, isAdmin }) => [event, message.messageUID, isAdmin]),
    [
      ['message.deleted', sent[0].id, true],
      ['message.deleted', sent[1].id, true],
      ['message.recalled', sent[2].id, false],
      ['message.deleted', sent[2].id, false],
    ],
  );
  assert.equal(new Set(events.map(({ id }) => id)).size, 4);

  const fay = await app.vendor('fay');
  await fay.publish('ppMsgP', 'bo', vendorText('hi'));
  const [{ id: msgUID }] = await (await app.connect('bo')).messages(to('fay'));
  const content = { content: 'by the back end' };
  await app.call('message/private/modify', { fromUserId: 'fay', targetId: 'bo', msgUID, content });
  assert.deepEqual(await summaries(), ['message.edited by the back end']);

  const command = JSON.stringify({ conversationType: 1, targetId: 'bo', messageUId: msgUID });
  await fay.publish('recallMsg', 'bo', { 1: 1, 2: 'RC:RcCmd', 3: command });
  assert.deepEqual(await summaries(), ['message.recalled']);
});

site.test('the recall of a message that nobody has sent has no event', HOOK, async (app) => {
  const ann = await app.connect('ann');
  const sent = await ann.say(to('bo'), 'real');

  await ann.ok({ t: 'recall', ...to('bo'), cid: newId() });
  await ann.ok({ t: 'recall', ...sent });

  assert.deepEqual(
    (await newEvents()).map(({ message }) => message.messageUID),
    [sent.id],
  );
});

site.test(
  'a block has an event when it begins or ends, and other webhooks get nothing',
  [{ hooks: ['changes', 'contacts', 'reports', 'messages'] }, { hooks: ['contacts'] }],
  async (app, other) => {
    const ann = await app.connect('ann');
    const stranger = await other.connect('ann');
    await newRequests();

    await Promise.all([ann.ok({ t: 'block', user: 'eve' }), ann.ok({ t: 'block', user: 'eve' })]);
    await app.call('user/blacklist/add', { userId: 'ann', blackUserId: ['eve', 'fay'] });
    await app.call('user/blacklist/remove', { userId: 'ann', blackUserId: ['eve', 'gus'] });
    await ann.ok({ t: 'unblock', user: 'fay' });
    await stranger.ok({ t: 'block', user: 'eve' });

    assert.deepEqual(
      (await newRequests()).map(({ hook, event }) => `${hook}: ${summarise(event)}`),
      [
        'changes: user.blocked ann eve',
        'changes: user.blocked ann fay',
        'changes: user.unblocked ann eve',
        'changes: user.unblocked ann fay',
      ],
    );
  },
);

site.test('an edit that waits is not sent after a recall or an erasure', [HOOK, HOOK, HOOK], async (...apps) => {
  const endings = [
    () => {},
    ({ ann, sent }) => ann.ok({ t: 'recall', ...sent }),
    ({ app }) => app.call('user/erase', { userId: 'ann' }),
  ];
  const allHeld = [];
  for (const [index, app] of apps.entries()) {
    const ann = await app.connect('ann');
    const sent = await ann.say(to('bo'), 'first');
    const held = holdNext(receiver);
    await edit(ann, sent, `text ${index}`);
    allHeld.push({ ...held, request: await held.arrival() });
    await endings[index]({ app, ann, sent });
  }

  for (const held of allHeld) held.fail();

  const events = await newEvents();
  assert.deepEqual(events.map(summarise).sort(), ['message.edited text 0', 'message.recalled']);
  assert.deepEqual(
    events.find(({ event }) => event === 'message.edited'),
    allHeld[0].request.event,
  );
});

site.test(
  'a report of a person goes to this webhook alone',
  { hooks: ['changes', 'contacts', 'reports'] },
  async (app) => {
    const [bo] = await app.users('bo', 'eve');
    await newRequests();

    await bo.ok({ t: 'report_user', user: 'eve', reason: 'Spam' });

    const [{ hook, event }, ...more] = await newRequests();
    assert.deepEqual(more, []);
    assert.deepEqual([hook, event.event, event.reporterId, event.reason], ['changes', 'user.reported', 'bo', 'Spam']);
    assert.deepEqual(event.user, { userId: 'eve', name: 'EVE', portraitUri: '' });
  },
);

site.test('a ban that deletes messages has an event for each', HOOK, async (app) => {
  await app.createRoom('show');
  const moderator = await app.scoped('mo', { rooms: { show: 'moderate' } });
  const eve = await app.connect('eve');
  for (const user of [moderator, eve]) await user.enter('show');
  const sent = [await eve.say(SHOW, 'a'), await eve.say(SHOW, 'b')];

  await moderator.ok({ t: 'ban', ...SHOW, user: 'eve', delete_messages: true });

  assert.deepEqual(
    (await newEvents()).map(({ event, message }) => `${event} ${message.messageUID}`).sort(),
    sent.map(({ id }) => `message.deleted ${id}`).sort(),
  );
});

site.test('an operator can set the webhook and test it', {}, async (app) => {
  await succeeds(app.node, 'app', 'set', app.key, `webhooks.changes=${receiver.hooks('changes').changes}`);

  const { error } = await app.operate('webhooks.test', { webhook: 'changes' });

  assert.ok(!error, error);
  assert.deepEqual(
    (await newRequests()).map(({ hook, body }) => [hook, body]),
    [['changes', '[]']],
  );
});
