/** Cards, their answers and the webhook `cards`. long/cards.test.js has the events that are set aside. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { plainFigures } from '../../web/model/figures.js';
import { until } from '../support/wait.js';
import { PUBLIC, Site, group, room } from './support/apps.js';
import { FORM, OFFER, answer, plain, sendCard } from './support/cards.js';
import { say, to } from './support/wire.js';

const site = new Site({ count: 2 });
const { receiver } = site;

const HOOK = { hooks: ['cards'] };
const YES = { button: 'yes' };
const TOM = to('tom');
const TO_ANN = { to: 'ann' };
const LESSON = { conversation: 'lesson' };
const IN_LESSON = group('lesson');
const PICTURE = readFileSync(new URL('../../web/icon-512.png', import.meta.url));

const list = async (app, fields) => (await plain(app, 'messages/list', fields)).messages;

async function newEvents(app) {
  await site.settled();
  const isWanted = ({ hook, headers }) => hook === 'cards' && headers['rc-app-key'] === app.key;
  return receiver.accepted
    .splice(0)
    .filter(isWanted)
    .map(({ event }) => event);
}

async function createLesson(app, roles) {
  const members = { tom: 'write', ann: 'write', bo: 'write', ...roles };
  const users = await app.users(...Object.keys(members));
  await plain(app, 'conversations/put', { id: 'lesson', title: 'Fractions', members });
  return users;
}

site.test('a click is one event, with which the back end closes the card for everybody', HOOK, async (app) => {
  const card = await sendCard(app, TO_ANN, OFFER);
  assert.equal(card.text, 'Four?\n\n[Accept] [Later]\nTerms: https://example.com/terms');
  assert.deepEqual(card.content['hy:card'], { ...OFFER, text: 'Four?' });
  await site.settled();

  const ann = await app.west.connect('ann');
  const click = answer(TOM, card, { ...YES, data: 'offer-7' }, { push: { text: 'invented' } });
  const sent = await ann.ok(click);
  const stored = { 'content': 'Accept', 'hy:answer': { card: card.id, ...YES, data: 'offer-7' } };
  assert.deepEqual(sent.content, stored);

  const [{ id, time, ...event }, ...more] = await newEvents(app);
  const checked = { ...YES, values: {}, data: 'offer-7' };
  const named = { card: { id: card.id, from: 'tom', to: 'ann' }, message: { id: sent.id } };
  assert.deepEqual([event, ...more], [{ event: 'card.answered', user: 'ann', ...checked, ...named }]);
  assert.deepEqual([typeof id, typeof time], ['string', 'number']);

  const closed = await plain(app.west, 'cards/close', { ...event.card, note: 'Booked' });
  assert.deepEqual([closed.card, closed.edited], [{ ...OFFER, closed: true, note: 'Booked' }, false]);
  assert.equal(closed.text, 'Four?\n\nBooked\nTerms: https://example.com/terms');
  assert.deepEqual(await plain(app.west, 'cards/close', event.card), closed);
  assert.equal(await ann.outcome(answer(TOM, card, YES)), 'card_closed');
  assert.equal((await ann.ok({ ...click, again: true })).dup, true);

  assert.deepEqual(await newEvents(app), []);
  const [reply, first] = await list(app, { from: 'tom', ...TO_ANN });
  assert.deepEqual([reply.content, reply.answer, first], [stored, { card: card.id, ...checked }, closed]);
});

site.test('an answer has to fit a card of the back end that its user sees', HOOK, async (app) => {
  const [, ann, bo, reader] = await createLesson(app, { rea: 'read' });
  const card = await sendCard(app, LESSON, { ...OFFER, for: ['ann', 'rea'] });
  const ofOthers = await sendCard(app, { to: 'bo' }, OFFER);
  const deleted = await sendCard(app, LESSON, OFFER);
  await plain(app, 'messages/delete', { ...LESSON, id: deleted.id });
  const forged = await bo.say(IN_LESSON, '', { content: card.content });

  for (const [user, frame, code] of [
    [bo, answer(IN_LESSON, card, YES), 'not_allowed'],
    [reader, answer(IN_LESSON, card, YES), 'not_allowed'],
    [ann, answer(IN_LESSON, card, { ...YES, data: 'offer-8' }), 'card_changed'],
    [ann, answer(IN_LESSON, card, { button: 'no' }), 'bad_frame'],
    [ann, answer(IN_LESSON, card, { values: {} }), 'bad_frame'],
    [ann, answer(IN_LESSON, card, {}), 'bad_frame'],
    [ann, answer(IN_LESSON, card, YES, { type: 'shop:ping' }), 'bad_frame'],
    [ann, answer(IN_LESSON, card, YES, { status: true }), 'bad_frame'],
    [ann, answer(IN_LESSON, card, YES, { t: 'piece', seq: 1, text: 'a' }), 'bad_frame'],
    [ann, answer(TOM, card, YES), 'not_found'],
    [ann, answer(TOM, ofOthers, YES), 'not_found'],
    [ann, answer(IN_LESSON, deleted, YES), 'not_found'],
    [ann, answer(IN_LESSON, forged, YES), 'not_found'],
  ]) {
    assert.equal(await user.outcome(frame), code, JSON.stringify(frame));
  }

  const { content } = answer(IN_LESSON, card, YES);
  const text = await ann.say(IN_LESSON, 'hi');
  assert.equal(await ann.outcome({ t: 'edit', ...text, content }), 'bad_frame');
  const { id } = await ann.ok(answer(IN_LESSON, card, { button: 'later' }));
  assert.equal(await ann.outcome({ t: 'edit', ...IN_LESSON, id, content: { content: 'Accept' } }), 'not_allowed');
  await plain(app, 'messages/send', { ...LESSON, from: 'ann', type: 'RC:TxtMsg', content });

  assert.deepEqual(
    (await newEvents(app)).map((event) => [event.button, event.card]),
    [['later', { id: card.id, ...LESSON }]],
  );
  const messages = await list(app, LESSON);
  assert.deepEqual(
    messages.filter((message) => message.card ?? message.answer).map((message) => message.id),
    [id, card.id],
  );
  await assert.rejects(plain(app, 'cards/close', { ...LESSON, id: forged.id }), { status: 404 });
  await assert.rejects(plain(app, 'messages/edit', { ...LESSON, id: forged.id, card: OFFER }), { status: 403 });
});

site.test("RongCloud's protocol and single requests have the same check, in any spelling", HOOK, async (app) => {
  const card = await sendCard(app, TO_ANN, OFFER);
  const vendor = await app.vendor('ann');
  for (const button of ['no', 'yes']) {
    const field = JSON.stringify({ card: card.id, button });
    const request = { 1: 3, 2: 'RC:TxtMsg', 3: `{"hy:answer":null,"\\u0068y:answer":${field}}` };
    await vendor.publish('ppMsgP', 'tom', request);
  }
  const token = await app.token('ann');
  assert.equal((await app.single(token, answer(TOM, card, { button: 'no' }))).code, 'bad_frame');
  await app.single(token, answer(TOM, card, { button: 'later' }));

  assert.deepEqual(
    (await newEvents(app)).map(({ button, data }) => `${button} ${data}`),
    ['yes offer-7', 'later offer-7'],
  );
});

site.test(
  "only the card's sender reads a form's answer in a group. Words and before_send apply, masks do not",
  { ...PUBLIC, hooks: ['cards', 'before_send'], masks: ['phone'] },
  async (app) => {
    const [tom, ann, bo] = await createLesson(app);
    await app.call('sensitiveword/add', { word: 'darn', replaceWord: '**' });
    await app.call('sensitiveword/add', { word: 'casino' });
    receiver.answer = ({ text }) => (text?.includes('advert') ? { pass: 0 } : undefined);
    const card = await sendCard(app, LESSON, FORM);
    const fill = (values) => answer(IN_LESSON, card, { values });
    const phone = '+49 30 12345678';

    assert.deepEqual(
      await ann.outcomes(
        fill({ phone }),
        fill({ name: 'Ann', phone: 'none' }),
        fill({ name: 'Ann', age: '9' }),
        fill({ name: 'casino' }),
        fill({ name: 'advert' }),
        fill({ name: ' darn Ann ', phone }),
      ),
      ['bad_frame', 'bad_frame', 'bad_frame', 'sensitive_word', 'not_allowed', 'ok'],
    );
    assert.doesNotMatch((await ann.ok(say(IN_LESSON, phone))).content.content, /1234/);

    assert.deepEqual(
      (await newEvents(app)).map(({ button, values }) => [button, values]),
      [[null, { name: '** Ann', phone }]],
    );
    const seesAnswer = async (user) =>
      (await user.messages(IN_LESSON)).some(({ content }) => content.content === `Name: ** Ann\nPhone: ${phone}`);
    assert.deepEqual(await Promise.all([tom, ann, bo].map(seesAnswer)), [true, true, false]);
    assert.doesNotMatch(JSON.stringify(bo.frames), /12345678/);
  },
);

site.test(
  'an answer to a card whose data has changed is refused, and does not report the new one',
  HOOK,
  async (app) => {
    const { id } = await sendCard(app, TO_ANN, OFFER);
    const ann = await app.connect('ann');
    const click = async () =>
      answer(TOM, { id }, { ...YES, data: (await ann.messages(TOM))[0].content['hy:card'].data });
    const outdated = await click();

    await plain(app, 'messages/edit', { from: 'tom', ...TO_ANN, id, card: { ...OFFER, data: 'offer-8' } });

    assert.equal(await ann.outcome(outdated), 'card_changed');
    assert.deepEqual(await newEvents(app), []);
    assert.equal((await ann.ok(await click())).content['hy:answer'].data, 'offer-8');
  },
);

site.test('a form takes numbers as people type and paste them, and stores them in ASCII', {}, async (app) => {
  const fields = ['phone', 'number', 'date', 'text'].map((type) => ({ id: type, label: type, type }));
  const card = await sendCard(app, TO_ANN, { form: { fields } });
  const ann = await app.connect('ann');

  for (const [id, typed, stored] of [
    ['phone', '＋８６（１０）１３８００', '+86(10)13800'],
    ['phone', '١٢٣٤٥', '12345'],
    ['phone', '\u202a+1\u00a0415\u2011555\u20110132\u202c', '+1 415-555-0132'],
    ['number', '\u200e\u2212۱۲٫۵', '-12.5'],
    ['number', '１。５', '1.5'],
    ['date', '２０２７－０１－３１', '2027-01-31'],
  ]) {
    const { content } = await ann.ok(answer(TOM, card, { values: { [id]: typed, text: '１' } }));
    assert.deepEqual(content['hy:answer'].values, { [id]: stored, text: '１' });
    assert.equal(plainFigures(typed), stored, 'the page has the same rule');
  }
});

site.test('a chatroom has buttons, but no forms', HOOK, async (app) => {
  await plain(app, 'rooms/put', { id: 'show' });
  await assert.rejects(sendCard(app, { room: 'show' }, FORM), { status: 400, message: /card\.form/ });
  const card = await sendCard(app, { room: 'show' }, OFFER);
  const ann = await app.connect('ann');
  await ann.enter('show');

  await ann.ok(answer(room('show'), card, YES));

  assert.deepEqual((await newEvents(app))[0].card, { id: card.id, room: 'show' });
});

site.test('an edit changes the text or the card, and a key covers the card', {}, async (app) => {
  const card = await sendCard(app, TO_ANN, OFFER, { key: 'offer', markdown: true });
  const named = { from: 'tom', ...TO_ANN, id: card.id };
  const edit = (fields) => plain(app, 'messages/edit', { ...named, ...fields });

  await Promise.all([edit({ text: '**Five?**' }), plain(app, 'cards/close', named)]);
  const repeated = await sendCard(app, TO_ANN, OFFER, { key: 'offer', markdown: true });
  assert.deepEqual(repeated.content['hy:card'], { ...OFFER, closed: true, text: '**Five?**' });
  const reopened = await edit({ card: FORM });
  assert.deepEqual([reopened.card, reopened.text, reopened.edited], [FORM, 'Five?\nName: …\nPhone: …', false]);

  await assert.rejects(sendCard(app, TO_ANN, FORM, { key: 'offer', markdown: true }), { status: 409 });
  await assert.rejects(edit({}), { status: 400, message: /text or card/ });
  await assert.rejects(edit({ card: { buttons: [{ label: 'A' }] } }), { status: 400, message: /card\.buttons\[0\]/ });
  await assert.rejects(sendCard(app, TO_ANN, OFFER, { notice: true }), { status: 400, message: /card cannot be/ });
});

site.test('the picture of a card ends with its message', {}, async (app) => {
  const upload = (bytes, from = 'tom') => plain(app, 'files/upload', { from, name: 'a.png' }, bytes);
  const status = async ({ url }) => (await fetch(url, { method: 'HEAD' })).status;
  const send = (picture, more) => sendCard(app, TO_ANN, { picture }, more);
  const [first, copy, other] = await Promise.all([upload(PICTURE), upload(PICTURE), upload(PICTURE, 'bo')]);
  await assert.rejects(send(other.id), { status: 403 });
  await assert.rejects(send('http://example.com/a.png'), { status: 400 });

  const card = await send(first.id, { key: 'picture' });
  assert.deepEqual([card.card, card.file], [{ picture: first.url }, null]);
  assert.equal((await send(copy.id, { key: 'picture' })).id, card.id);
  const named = { from: 'tom', ...TO_ANN, id: card.id };
  await plain(app, 'messages/edit', { ...named, card: { ...card.card, ...OFFER } });
  const second = await send(copy.id);
  await site.settled();
  assert.deepEqual([await status(first), await status(copy)], [200, 200]);

  await plain(app, 'messages/edit', { ...named, card: OFFER });
  await plain(app, 'messages/delete', { ...named, id: second.id });
  await until(async () => (await status(first)) === 410 && (await status(copy)) === 410, 'both pictures have ended');
});

site.test('a stream of the back end ends with a card', {}, async (app) => {
  const ann = await app.connect('ann');
  const head = { conversationType: 1, targetId: 'ann', objectName: 'RC:TxtMsg', content: { content: 'Fo' } };
  const { messageUID } = await app.call('message/stream/open', { fromUserId: 'tom', ...head });
  const stream = { fromUserId: 'tom', messageUID, seq: 1 };
  await app.call('message/stream/append', { ...stream, text: 'ur?' });

  await app.call('message/stream/finish', { ...stream, card: JSON.stringify(OFFER) });

  const [{ content }] = await ann.messages(TOM);
  assert.deepEqual(content['hy:card'], { ...OFFER, text: 'Four?' });
  await ann.ok(answer(TOM, { id: messageUID }, YES));
});

site.test('a card is locked against its sender and moderators, before and after a change', {}, async (app) => {
  const [tom, ann, , mod] = await createLesson(app, { mod: 'moderate' });
  const cards = [await sendCard(app, LESSON, OFFER), await sendCard(app, LESSON, OFFER)];
  await plain(app, 'cards/close', { ...LESSON, id: cards[1].id });

  const seen = await tom.messages(IN_LESSON);
  for (const { id } of cards) {
    const { cid, locked } = seen.find((message) => message.id === id);
    assert.equal(locked, true);
    assert.match((await tom.ask({ t: 'recall', ...IN_LESSON, cid })).msg, /locked/);
    assert.match((await mod.ask({ t: 'delete', ...IN_LESSON, id })).msg, /locked/);
    await ann.ok({ t: 'react', ...IN_LESSON, id, emoji: '👍', on: true });
    await plain(app, 'messages/delete', { ...LESSON, id });
  }
  const deleted = (await list(app, LESSON)).map((message) => message.deleted);
  assert.deepEqual(deleted, [true, true]);
});
