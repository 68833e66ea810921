/** Nobody gets the text of a recalled or erased message from a reply. amendments.test.js has the history and the list. */

import assert from 'node:assert/strict';
import { Site, group } from './support/apps.js';
import { succeeds } from './support/features.js';
import { holdNext } from './support/unread.js';
import { to } from './support/wire.js';
import { unzip } from './support/zip.js';

const site = new Site();
const { receiver } = site;

const PASSWORD = 'swordfish';
const CLUB = group('club');

const quoting = (original, content) => ({ content, referMsgUid: original.id, referMsg: { content: PASSWORD } });
const reply = (user, where, original, text) =>
  user.say(where, '', { type: 'RC:ReferenceMsg', content: quoting(original, text) });
const edit = (user, message, original, text) => user.ok({ t: 'edit', ...message, content: quoting(original, text) });

/** Asserts that an answer has these texts of replies, but not what they quote. */
function assertNoQuote(answer, ...texts) {
  const json = JSON.stringify(answer);
  for (const text of texts) assert.ok(json.includes(text), `${text} is missing in ${json}`);
  assert.ok(!json.includes(PASSWORD), json);
}

site.test('a device that catches up gets neither the quote of a reply nor that of its edit', {}, async (app) => {
  await app.createGroup('club', ['ann', 'bo', 'cy']);
  const [ann, bo, away] = await app.users('ann', 'bo', 'cy');
  await ann.say(CLUB, 'hello');
  await away.next(({ t }) => t === 'cursor');
  const { cursor } = away.device;
  const catchUp = async (hello) => (await app.connectWith(away.token, { amendments: true, ...hello })).frames;

  const original = await ann.say(CLUB, PASSWORD);
  const sent = await reply(bo, CLUB, original, 'Wrong chat?');
  await ann.ok({ t: 'recall', ...original });
  assertNoQuote(await catchUp({}), 'Wrong chat?');
  assertNoQuote(await catchUp({ cursor }), 'Wrong chat?');

  const second = await ann.say(CLUB, PASSWORD);
  await edit(bo, sent, second, 'Again?');
  await ann.ok({ t: 'recall', ...second });
  assertNoQuote(await catchUp({ cursor }), 'Again?', '"what":"edit"');
});

site.test('a reply or an edit that is sent after the recall arrives without its quote', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const original = await ann.say(to('bo'), PASSWORD);
  await ann.ok({ t: 'recall', ...original });
  const reader = await app.connectWith(ann.token, { amendments: true });

  await edit(bo, await reply(bo, to('ann'), original, 'Too late'), original, 'Edited');
  await reader.next(({ what }) => what === 'edit');
  assertNoQuote(reader.frames, 'Too late', 'Edited');
});

site.test('exports, logs and the console lack the quote', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const original = await ann.say(to('bo'), PASSWORD);
  const sent = await reply(bo, to('ann'), original, 'Wrong chat?');
  const [{ at }] = (await bo.messages(to('ann'))).slice(-1);
  await edit(bo, sent, original, 'Edited');
  await ann.ok({ t: 'recall', ...original });

  const pages = [await app.call('user/export', { userId: 'bo' })];
  while (pages.at(-1).pageToken)
    pages.push(await app.call('user/export', { userId: 'bo', pageToken: pages.at(-1).pageToken }));
  assertNoQuote(pages, 'Wrong chat?', 'Edited');
  const key = { id: sent.id, kind: 'private', from: 'bo', to: 'ann' };
  assertNoQuote(await app.operate('messages.content', key), 'Edited');

  // The hour is in UTC+8.
  const date = new Date(at / 1000 + 8 * 3_600_000).toISOString().replace(/\D/g, '').slice(0, 10);
  assertNoQuote(await unzip((await app.call('message/history', { date })).url), 'Wrong chat?');
});

site.test('a report keeps only a quote that it has copied before the recall', { hooks: ['reports'] }, async (app) => {
  await app.createGroup('club', ['ann', 'bo', 'cy']);
  const [ann, bo, cy] = await app.users('ann', 'bo', 'cy');
  const original = await ann.say(CLUB, PASSWORD);
  const [early, late] = [await reply(bo, CLUB, original, 'Early'), await reply(bo, CLUB, original, 'Late')];
  const report = async (user, { id }) => {
    await user.ok({ t: 'report', ...CLUB, id });
    await site.settled();
    return receiver.accepted.splice(0).map(({ body }) => body);
  };

  await report(ann, early);
  await ann.ok({ t: 'recall', ...original });
  assertNoQuote(await report(cy, late), 'Late');
  assert.ok(`${await report(cy, early)}`.includes(PASSWORD));
});

site.test('events that wait during the recall lack the quote', { hooks: ['messages'] }, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const original = await ann.say(to('bo'), PASSWORD);
  await site.settled();
  receiver.accepted.length = 0;

  const held = holdNext(receiver);
  await reply(bo, to('ann'), original, 'Waiting');
  assert.ok((await held.arrival()).body.includes(PASSWORD));
  await ann.ok({ t: 'recall', ...original });
  held.fail();
  await site.settled();
  assertNoQuote(receiver.accepted.splice(0), 'Waiting');
});

site.test('the words of an erased user leave the quotes, but not those of a new user with that id', {}, async (app) => {
  await app.createGroup('club', ['ann', 'bo', 'cy']);
  const [ann, bo] = await app.users('ann', 'bo');
  const replyToAnn = (original, text) =>
    bo.say(CLUB, '', { type: 'RC:ReferenceMsg', content: { ...quoting(original, text), referMsgUserId: 'ann' } });
  const quotes = async () => (await bo.messages(CLUB)).flatMap(({ content }) => content.referMsg?.content ?? []);

  await replyToAnn(await ann.say(CLUB, PASSWORD), 'Wrong chat?');
  await replyToAnn({ id: 'ID-OF-ANOTHER-SERVICE' }, 'Imported');
  assert.deepEqual(await quotes(), [PASSWORD, PASSWORD]);

  await app.call('user/erase', { userId: 'ann' });
  assert.deepEqual(await quotes(), ['', '']);
  await succeeds(app.node, 'purge');
  assert.deepEqual(await quotes(), ['', '']);
  assertNoQuote((await app.connect('cy')).frames, 'Wrong chat?', 'Imported');

  const newAnn = await app.connect('ann');
  await app.call('group/join', { groupId: 'club', userId: 'ann' });
  await replyToAnn(await newAnn.say(CLUB, PASSWORD), 'Again?');
  assert.deepEqual(await quotes(), ['', '', PASSWORD]);
});
