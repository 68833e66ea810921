/** The counts and the pages of replies. upgrade/replies-upgrade.test.js has the replies that release 0.6 has stored. */

import assert from 'node:assert/strict';
import { callPlain } from '../support/server-api.js';
import { Site, group, room } from './support/apps.js';
import { countsOf, repliesTo, reply, textsOf } from './support/replies.js';
import { to } from './support/wire.js';

const site = new Site();

const CLUB = group('club');

site.test('a page of the history has counts, and the replies of a chain are read together', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const question = await ann.say(to('bo'), 'Lunch?');
  const other = await ann.say(to('bo'), 'Nice day');
  const first = await reply(bo, to('ann'), question, 'Pizza');
  await reply(ann, to('bo'), first, 'Again?', { root: question });
  const last = await reply(bo, to('ann'), question, 'Sushi');
  await bo.ok({ t: 'edit', ...last, content: { content: 'Soup' } });

  const history = (fields) => ann.ok({ t: 'history', ...to('bo'), ...fields });
  assert.equal((await history({})).replies, undefined);
  assert.deepEqual((await history({ replies: true })).replies, { [question.id]: 3 });
  assert.deepEqual((await history({ replies: true, after: 1 })).replies, { [question.id]: 3 });
  assert.deepEqual((await history({ replies: true, limit: 1 })).replies, {});
  assert.deepEqual(await countsOf(bo, to('ann'), question, other, first), [3, 0, 0]);

  const newest = await repliesTo(ann, to('bo'), question, { limit: 2 });
  assert.deepEqual([newest.root.id, newest.count, newest.more], [question.id, 3, true]);
  assert.deepEqual(newest.messages, (await ann.messages(to('bo'))).slice(-2));
  const older = await repliesTo(ann, to('bo'), question, { before: newest.next });
  assert.deepEqual([textsOf(older), older.more], [['Pizza'], false]);
  assert.deepEqual(textsOf(await repliesTo(ann, to('bo'), question, { after: first.id })), ['Again?', 'Soup']);

  const single = await app.single(ann.token, { t: 'reply_counts', ...to('bo'), ids: [question.id] });
  assert.deepEqual(single.replies, { [question.id]: 3 });
});

site.test('only the replies that the reader sees count', {}, async (app) => {
  await app.createGroup('club', ['ann', 'bo', 'cy', 'ed']);
  const [ann, bo, cy, di, ed] = await app.users('ann', 'bo', 'cy', 'di', 'ed');
  const question = await ann.say(CLUB, 'Lunch?');
  await bo.ok({ t: 'recall', ...(await reply(bo, CLUB, question, 'recalled')) });
  await cy.ok({ t: 'hide', ...(await reply(bo, CLUB, question, 'hidden')) });
  await reply(bo, CLUB, question, 'directed', { to: ['ann'] });
  await reply(ed, CLUB, question, 'erased');
  await reply(bo, to('ann'), question, 'elsewhere');
  assert.equal(await di.outcome({ t: 'replies', ...question }), 'not_member');
  assert.equal(await di.outcome({ t: 'reply_counts', ...CLUB, ids: [question.id] }), 'not_member');

  await app.call('user/erase', { userId: 'ed' });
  await app.call('group/join', { groupId: 'club', userId: 'di' });
  await reply(bo, CLUB, question, 'for all');
  await site.settled();

  async function assertSees(user, texts, { hasRoot = true } = {}) {
    const page = await repliesTo(user, CLUB, question);
    assert.deepEqual([textsOf(page), page.count, 'root' in page], [texts, texts.length, hasRoot]);
    assert.deepEqual(await countsOf(user, CLUB, question), [texts.length]);
  }
  await assertSees(ann, ['hidden', 'directed', 'for all']);
  await assertSees(cy, ['for all']);
  await assertSees(di, ['for all'], { hasRoot: false });

  await cy.ok({ t: 'clear', ...CLUB });
  await assertSees(cy, [], { hasRoot: false });
  await ann.ok({ t: 'recall', ...question });
  await assertSees(bo, ['hidden', 'directed', 'for all'], { hasRoot: false });
});

site.test('requests for replies refuse bad ids and too many', {}, async (app) => {
  const ann = await app.connect('ann');
  const { id } = await ann.say(to('bo'), 'Lunch?');
  for (const [frame, message] of [
    [{ t: 'reply_counts' }, /ids/],
    [{ t: 'reply_counts', ids: ['nothing'] }, /ids has an id that is not a ULID/],
    [{ t: 'reply_counts', ids: Array(101).fill(id) }, /the limit is 100/],
    [{ t: 'replies' }, /id/],
    [{ t: 'replies', id, before: id, after: id }, /exclude each other/],
  ]) {
    const { code, msg } = await ann.ask({ ...frame, ...to('bo') });
    assert.equal(code, 'bad_frame');
    assert.match(msg, message);
  }
  assert.deepEqual(await countsOf(ann, to('bo')), []);
});

site.test('the back end continues a chain, and lists its replies', {}, async (app) => {
  const plain = (name, fields) => callPlain(app.node, name, fields, { app });
  const send = (text, original) => plain('messages/send', { room: 'show', from: 'tom', text, replyTo: original?.id });
  const list = (fields) => plain('messages/list', { room: 'show', ...fields });
  await plain('rooms/put', { id: 'show' });

  const question = await send('Questions?');
  const first = await send('one', question);
  const second = await send('two', first);
  const third = await send('three', second);
  await send('apart');
  const roots = [first, second, third].map(({ content }) => content['hy:root']);
  assert.deepEqual(roots, [undefined, question.id, question.id]);

  await plain('messages/delete', { room: 'show', id: second.id });
  const newest = await list({ repliesTo: question.id, limit: 1 });
  const older = await list({ repliesTo: question.id, after: newest.next });
  const pages = [newest, older].map(({ messages }) => messages.map(({ text }) => text));
  assert.deepEqual([pages, older.next], [[['three'], ['one']], null]);
  await assert.rejects(list({ repliesTo: 'nothing' }), { status: 400 });

  const ann = await app.connect('ann');
  await ann.enter('show');
  assert.deepEqual(await countsOf(ann, room('show'), question), [2]);
});
