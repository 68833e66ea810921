/** Users report messages. The back end and the console get the server's copy. */

import assert from 'node:assert/strict';
import { job } from '../support/admin.js';
import { isRecent } from '../support/time.js';
import { until } from '../support/wait.js';
import { PUBLIC, Site, group, room } from './support/apps.js';
import { numbered } from './support/contacts.js';
import { tally } from './support/policy.js';
import { PNG } from './support/files.js';
import { ANY_RATE } from './support/policy.js';
import { newId, to } from './support/wire.js';

const site = new Site();
const { receiver } = site;
const HOOKED = { ...PUBLIC, hooks: ['reports'] };
const [CLUB, SHOW] = [group('club'), room('show')];

const report = (message, reason) => ({ t: 'report', ...message, reason });
const textOf = (content) => JSON.parse(content).content;
const cases = async (app) => (await app.operate('reports.list', { limit: 100 })).cases;
const texts = async (app) => (await cases(app)).map(({ copy }) => textOf(copy.content));

/** The events that the back end has accepted about a message. */
async function events({ id }) {
  await site.settled();
  return receiver.events('reports').filter(({ message }) => message.messageUID === id);
}

/** All pages of a user's export, as JSON. */
async function exportOf(app, user, after) {
  const { items, next } = await app.operate('users.export', { user, after });
  return JSON.stringify(items) + (next ? await exportOf(app, user, next) : '');
}

/** eve writes to bo. Returns the message as each of them names it. */
async function abuse(app, text, more) {
  const [eve, bo] = await app.users('eve', 'bo');
  const sent = await eve.say(to('bo'), text, more);
  return { eve, bo, sent, received: { ...to('eve'), id: sent.id } };
}

site.test("a report has the server's copy with its edits, which survives a later recall", HOOKED, async (app) => {
  const { eve, bo, sent, received } = await abuse(app, 'harmless', { push: { text: 'hidden abuse' } });
  for (const content of ['abuse', 'harmless again']) await eve.ok({ t: 'edit', ...sent, content: { content } });
  await bo.ok({ ...report(received, 'insult'), content: { content: 'invented' } });
  await eve.ok({ t: 'recall', ...sent });

  const [{ event, reporterId, reason, time, caseId, message }, ...more] = await events(sent);
  assert.deepEqual([event, reporterId, reason, more], ['message.reported', 'bo', 'insult', []]);
  assert.ok(isRecent(time));
  assert.deepEqual([message.conversationType, message.fromUserId, message.targetId], [1, 'eve', 'bo']);
  assert.deepEqual(
    [message, ...message.edits].map(({ content }) => textOf(content)),
    ['harmless', 'abuse', 'harmless again'],
  );
  assert.equal(message.pushContent, 'hidden abuse');

  const [listed] = await cases(app);
  assert.deepEqual([listed.id, listed.copy, listed.message.isRecalled], [caseId, message, true]);
  assert.deepEqual(
    listed.reports.map(({ by, reason }) => [by, reason]),
    [['bo', 'insult']],
  );

  await app.operate('reports.close', { id: caseId });
  assert.deepEqual(await cases(app), []);
});

site.test(
  'neither padding nor a second report takes an edit out of the copy',
  { ...PUBLIC, ...ANY_RATE },
  async (app) => {
    const [eve, bo, cy] = await app.users('eve', 'bo', 'cy');
    await app.createGroup('club', ['eve', 'bo', 'cy']);
    const sent = await eve.say(CLUB, 'hello');
    const edit = (content) => eve.ok({ t: 'edit', ...sent, content: { a: 'x'.repeat(100_000), content } });

    const texts = numbered('text', 10);
    for (const text of texts.slice(0, 8)) await edit(text);
    await bo.ok(report(sent));
    for (const text of texts.slice(8)) await edit(text);
    await cy.ok(report(sent));

    const [{ copy }] = await cases(app);
    assert.deepEqual(
      copy.edits.map(({ content }) => textOf(content)),
      texts,
    );
    const shortened = copy.edits.flatMap(({ isShortened }, index) => (isShortened ? [index] : []));
    assert.deepEqual(shortened, [0, 1, 8], 'what the reporters have seen is whole');
  },
);

site.test(
  'invisible characters do not push the words out of a shortened edit',
  { ...PUBLIC, ...ANY_RATE },
  async (app) => {
    const { eve, bo, sent, received } = await abuse(app, 'hello');
    const edit = (content) => eve.ok({ t: 'edit', ...sent, content: { a: 'x'.repeat(100_000), content } });
    for (const text of [`${'\u200b'.repeat(600)}abuse`, ...numbered('text', 7)]) await edit(text);
    await bo.ok(report(received));

    const [{ copy }] = await cases(app);
    assert.deepEqual([copy.edits[0].isShortened, textOf(copy.edits[0].content)], [true, 'abuse']);
  },
);

site.test('an operator can ban a visitor who is online or has a file', PUBLIC, async (app) => {
  const viewer = await app.scoped('viewer', { rooms: { show: 'read' } });
  await app.operate('users.ban', { user: 'viewer' });
  assert.equal(await viewer.kicked(), 'banned');

  const token = await app.sign('uploader', { scope: { guest: true, uploads: true } });
  assert.ok((await app.upload(token, 'a.png', PNG)).url);
  await app.operate('users.ban', { user: 'uploader' });
  assert.equal(await app.admission(token), 'banned');
});

site.test('a guest who reacts or reports is registered, so that an operator can ban the guest', PUBLIC, async (app) => {
  await app.createRoom('show');
  const bo = await app.connect('bo');
  await bo.enter('show');
  const sent = await bo.say(SHOW, 'hello');

  for (const [id, frame] of Object.entries({ one: { t: 'react', ...sent, emoji: '💩' }, two: report(sent) })) {
    const guest = await app.scoped(id, { guest: true, rooms: { show: 'write' } });
    await guest.enter('show');
    await guest.ok(frame);
    await app.operate('users.ban', { user: id });
    assert.equal(await guest.kicked(), 'banned');
  }
});

site.test('the reports of a message form one case, in which a user counts once', HOOKED, async (app) => {
  const [eve, bo, cy] = await app.users('eve', 'bo', 'cy');
  await app.createGroup('club', ['eve', 'bo', 'cy']);
  const message = await eve.say(CLUB, 'abuse');
  for (const user of [bo, cy, bo]) await user.ok(report(message));

  const [{ total, reports }, ...more] = await cases(app);
  assert.deepEqual([total, reports.map(({ by }) => by).sort(), more], [2, ['bo', 'cy'], []]);
});

site.test('a user reports only a message of somebody else that the user can see', PUBLIC, async (app) => {
  const { eve, bo, sent, received } = await abuse(app, 'private');
  const cy = await app.connect('cy');
  await app.createGroup('club', ['eve', 'bo']);
  const beforeJoining = await eve.say(CLUB, 'early');
  const asOutsider = await cy.outcome(report(beforeJoining));
  await app.call('group/join', { groupId: 'club', userId: 'cy' });
  const directed = { ...CLUB, id: await app.publish('eve', CLUB, 'directed', { toUserId: ['bo'] }) };
  await app.createRoom('show');
  const inRoom = { ...SHOW, id: await app.publish('eve', SHOW, 'in the room') };
  const recalled = await eve.say(CLUB, 'recalled');
  await eve.ok({ t: 'recall', ...recalled });

  const unseen = [received, sent, beforeJoining, directed, recalled, { ...CLUB, id: newId() }];
  assert.deepEqual(
    [asOutsider, ...(await cy.outcomes(...unseen.map((message) => report(message))))],
    Array(7).fill('not_found'),
  );
  assert.equal(await cy.outcome(report(inRoom)), 'policy_open_rooms');
  assert.equal(await eve.outcome(report(sent)), 'not_allowed');
  assert.equal(await bo.outcome(report(received, 'x'.repeat(501))), 'bad_frame');
  assert.deepEqual(await cases(app), []);

  await cy.enter('show');
  await cy.ok(report(inRoom, '坏'.repeat(500)));
  await bo.ok(report(directed));
  assert.deepEqual(await texts(app), ['in the room', 'directed']);
});

site.test('a user who has blocked the sender, or is muted, still reports', PUBLIC, async (app) => {
  const { bo, received } = await abuse(app, 'abuse');
  await bo.ok({ t: 'block', user: 'eve' });
  await app.call('user/chat/fb/set', { userId: 'bo', state: 1, type: 'PERSON' });

  await bo.ok(report(received));
  assert.deepEqual(await texts(app), ['abuse']);
});

site.test(
  'reports exist only where an app has them on',
  [{}, { ...PUBLIC, reports: 'off' }, { reports: 'on' }],
  async (...apps) => {
    const outcomes = [];
    for (const app of apps) {
      const { bo, received } = await abuse(app, 'abuse');
      outcomes.push([await bo.outcome(report(received)), await texts(app)]);
    }
    assert.deepEqual(outcomes, [
      ['not_supported', []],
      ['not_supported', []],
      ['ok', ['abuse']],
    ]);
  },
);

site.test('the author learns nothing of a report, not even from an export', PUBLIC, async (app) => {
  const [eve, reporter] = await app.users('eve', 'reporter');
  await app.createRoom('show');
  for (const user of [eve, reporter]) await user.enter('show');
  const message = await eve.say(SHOW, 'abuse');
  const history = await eve.messages(SHOW);

  const earlier = eve.frames.length;
  await reporter.ok(report(message, 'insult'));
  await site.settled();
  assert.deepEqual(await eve.messages(SHOW), history);
  assert.deepEqual(
    eve.frames
      .slice(earlier)
      .filter(({ t }) => t !== 'cursor')
      .map(({ t }) => t),
    ['ok'],
  );

  const exported = await exportOf(app, 'eve');
  assert.match(exported, /abuse/);
  assert.doesNotMatch(exported, /reporter|insult/);
  assert.match(await exportOf(app, 'reporter'), /insult/);
});

site.test('a user makes 50 reports a day', PUBLIC, async (app) => {
  const [bo, cy] = await app.users('bo', 'cy');
  await app.createGroup('club', ['eve', 'bo', 'cy']);
  const ids = await Promise.all(numbered('spam', 51).map((text) => app.publish('eve', CLUB, text)));
  const frames = ids.map((id) => report({ ...CLUB, id }));

  assert.deepEqual(tally(await bo.outcomes(...frames)), { ok: 50, full: 1 });
  assert.equal((await cases(app)).length, 50);
  await cy.ok(frames.at(-1));
});

site.test("an erasure removes the copy of its user's message, and its user's reports", PUBLIC, async (app) => {
  const [eve, fay, bo, cy] = await app.users('eve', 'fay', 'bo', 'cy');
  await app.createGroup('club', ['eve', 'fay', 'bo', 'cy']);
  const messages = [await eve.say(CLUB, 'of eve'), await fay.say(CLUB, 'of fay')];
  for (const message of messages) for (const user of [bo, cy]) await user.ok(report(message));

  await app.call('user/erase', { userId: 'eve' });
  assert.deepEqual(await texts(app), ['of fay']);

  await app.call('user/erase', { userId: 'bo' });
  await site.settled();
  assert.equal((await job(app.node, 'report_expiry').run()).error, null);
  const [{ reports }] = await cases(app);
  assert.deepEqual(
    reports.map(({ by }) => by),
    ['cy'],
  );
});

site.test("an erased user's report is hidden at once, also from a new user with the same id", PUBLIC, async (app) => {
  const [eve, bo, cy] = await app.users('eve', 'bo', 'cy');
  await app.createGroup('club', ['eve', 'bo', 'cy']);
  const message = await eve.say(CLUB, 'abuse');
  await bo.ok(report(message, 'insult'));
  await cy.ok(report(message, 'spam'));
  const shown = async () => ({
    reasons: (await cases(app)).flatMap(({ reports }) => reports.map(({ reason }) => reason)).sort(),
    isExported: (await exportOf(app, 'bo')).includes('insult'),
  });
  assert.deepEqual(await shown(), { reasons: ['insult', 'spam'], isExported: true });

  await app.call('user/erase', { userId: 'bo' });
  await app.register('bo');
  assert.deepEqual(await shown(), { reasons: ['spam'], isExported: false });
});

site.test(
  'the event of a report waits across a crash, but not beyond the erasure of the author',
  HOOKED,
  async (app) => {
    receiver.answer = () => 503;
    const { bo, sent, received } = await abuse(app, 'abuse');
    const erased = await (await app.connect('fay')).say(to('bo'), 'erased');
    await bo.ok(report(received));
    await bo.ok(report({ ...to('fay'), id: erased.id }));
    await until(() => receiver.requests.some(({ body }) => body.includes(sent.id)), 'the first attempt');
    await app.call('user/erase', { userId: 'fay' });

    await app.node.stop();
    receiver.answer = () => {};
    await app.node.start();

    assert.deepEqual(
      (await events(sent)).map(({ message }) => textOf(message.content)),
      ['abuse'],
    );
    assert.deepEqual(await events(erased), []);
    assert.deepEqual(await texts(app), ['abuse']);
  },
);

// The last test, because retention deletes the messages of all apps.
site.test('the copy ends when retention deletes the message', PUBLIC, async (app) => {
  const { bo, received } = await abuse(app, 'abuse');
  await bo.ok(report(received));
  assert.deepEqual(await texts(app), ['abuse']);

  await app.node.stop();
  app.node.settings = { 'retention.messages': (1 / 86_400).toFixed(8) };
  await app.node.start();
  const again = await app.connect('bo');
  await until(async () => {
    await job(app.node, 'retention').run();
    return (await again.messages(to('eve'))).length === 0;
  }, 'the message has expired');

  assert.deepEqual(await cases(app), []);
});
