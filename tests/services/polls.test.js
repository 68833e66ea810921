/** Polls at real nodes. sdk/poll-vectors.json has the cases of their form and of counting. */

import assert from 'node:assert/strict';
import { pollOf } from '../../sdk/js/hongyan.js';
import { levelReached } from '../support/admin.js';
import { client } from '../support/sdk-client.js';
import { callPlain } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { PUBLIC, Site, group, room } from './support/apps.js';
import { say, to } from './support/wire.js';

const site = new Site({ count: 2 });

const TEAM = group('team');
const LUNCH = { question: 'Lunch?', options: ['Pizza', 'Sushi', 'Salad'] };
const KEYCAPS = ['1️⃣', '2️⃣', '3️⃣', '4️⃣', '5️⃣', '6️⃣', '7️⃣', '8️⃣', '9️⃣', '🔟'];

const plain = (app, name, fields) => callPlain(app.node, name, fields, { app });
const start = (app, poll, more) => plain(app, 'messages/send', { conversation: 'team', from: 'tom', poll, ...more });
const result = (app, { id }) => plain(app, 'polls/get', { conversation: 'team', id });
const voters = async (app, poll) => (await result(app, poll)).options.map((option) => option.voters);
const react = ({ id }, emoji, on = true) => ({ t: 'react', ...TEAM, id, emoji, on });

function content(question, options, settings = {}) {
  const lines = options.map((option, index) => `${KEYCAPS[index]} ${option}`);
  return { content: [question, ...lines].join('\n'), 'hy:poll': settings };
}

/** A client of the SDK. */
async function connect(app, user, options) {
  const one = client(app.node, options);
  app.clients.push({ close: () => one.disconnect() });
  await one.connect(await app.token(user));
  return one;
}

/** Declares a test whose app has the conversation `team`. */
function withTeam(name, settings, body) {
  site.test(name, settings, async (app) => {
    await levelReached(...site.nodes);
    const members = { ann: 'write', bo: 'write', tom: 'moderate', mum: 'read' };
    await plain(app, 'conversations/put', { id: 'team', title: 'Team', members });
    await site.settled();
    await body(app);
  });
}

withTeam('users vote, change and withdraw, and all nodes and devices count alike', PUBLIC, async (app) => {
  const [ann, bo, mum] = [await connect(app, 'ann'), await connect(app.west, 'bo'), await connect(app, 'mum')];
  const poll = await ann.sendPoll(TEAM, LUNCH);
  await site.settled();

  // The copy of the message never has the earlier votes.
  await ann.vote(poll, [0]);
  await ann.vote(poll, [1]);
  await bo.react(poll, '3️⃣');
  await bo.react(poll, '2\u20e3');
  await assert.rejects(mum.vote(poll, [0]), { code: 'not_allowed', message: /role read/ });
  await assert.rejects(ann.vote(poll, [0, 1]), /one choice/);
  await assert.rejects(ann.vote(poll, [3]), /from 0 to 2/);
  await site.settled();

  const options = [
    { text: 'Pizza', count: 0, voters: [] },
    { text: 'Sushi', count: 2, voters: ['ann', 'bo'] },
    { text: 'Salad', count: 0, voters: [] },
  ];
  const expected = { question: 'Lunch?', options, multiple: false, ends: null, ended: false, total: 2 };
  assert.deepEqual(await result(app, poll), expected);
  assert.deepEqual(await result(app.west, poll), expected);
  assert.deepEqual(pollOf((await mum.history(3, 'team')).messages.at(-1)), expected);

  await bo.vote(poll, []);
  assert.deepEqual(await voters(app.west, poll), [[], ['ann'], []]);
  await plain(app, 'users/erase', { id: 'ann' });
  await assert.rejects(result(app, poll), { status: 404 });
});

withTeam('of overlapping votes the last one counts, also after a refused one', {}, async (app) => {
  const ann = await connect(app, 'ann');
  const poll = await ann.sendPoll(TEAM, { ...LUNCH, multiple: true });
  const voteAtOnce = async (...choices) =>
    (await Promise.allSettled(choices.map((choice) => ann.vote(poll, choice)))).map(({ status }) => status);

  assert.deepEqual(await voteAtOnce([0, 1], [7], [2]), ['fulfilled', 'rejected', 'fulfilled']);
  assert.deepEqual(await voters(app, poll), [[], [], ['ann']]);
  await voteAtOnce([1], []);
  assert.deepEqual(await voters(app, poll), [[], [], []]);
});

withTeam('a later member votes in an earlier poll and gets its votes, while the history is open', {}, async (app) => {
  const poll = { ...TEAM, id: (await start(app, LUNCH)).id };
  await plain(app, 'conversations/update', { id: 'team', members: { di: 'write' } });
  await site.settled();
  const [ann, di] = [await connect(app, 'ann'), await connect(app.west, 'di')];
  const away = await connect(app, 'di', { device: 'tablet' });
  const [live, caughtUp] = [di, away].map((device) => {
    const votes = [];
    device.addEventListener('amended', ({ detail: { by, emoji } }) => votes.push(`${by} ${emoji}`));
    return votes;
  });
  const texts = [];
  di.addEventListener('message', ({ detail }) => texts.push(detail.content.content));
  await until(() => away.log.some(([name]) => name === 'live'), 'the device has a cursor');
  await away.disconnect();

  await di.vote(poll, [0]);
  await site.settled();
  await ann.vote(poll, [1]);
  await away.connect(await app.token('di'));
  await until(() => live.length >= 2 && caughtUp.length >= 2, 'both devices have both votes');
  assert.deepEqual([live, caughtUp], Array(2).fill(['di 1️⃣', 'ann 2️⃣']));
  assert.deepEqual(await voters(app, poll), [['di'], ['ann'], []]);

  await app.call('group/history/set', { groupId: 'team', open: 0 });
  await site.settled();
  await assert.rejects(di.react(poll, '3️⃣'), { code: 'not_found' });
  await ann.react(poll, '👍');
  await ann.send({ ...TEAM, type: 'RC:TxtMsg', content: { content: 'after' } });
  await until(() => texts.includes('after'), 'the later text has arrived');
  assert.equal(live.length, 2);
});

withTeam('an erased voter does not count, and a deleted poll has no result', {}, async (app) => {
  const poll = await start(app, { ...LUNCH, multiple: true });
  const [ann, bo] = await app.users('ann', 'bo');
  await ann.outcomes(react(poll, '1️⃣'), react(poll, '2️⃣'));
  await bo.ok(react(poll, '2️⃣'));
  assert.deepEqual(await voters(app, poll), [['ann'], ['ann', 'bo'], []]);
  assert.equal((await result(app, poll)).total, 2);

  await plain(app, 'users/erase', { id: 'ann' });
  assert.deepEqual(await voters(app, poll), [[], ['bo'], []]);
  assert.equal(pollOf((await bo.messages(TEAM)).find(({ id }) => id === poll.id)).total, 1);

  await plain(app, 'messages/delete', { conversation: 'team', id: poll.id });
  await assert.rejects(result(app, poll), { status: 404 });
});

withTeam('after the end, votes stay as they are, but other reactions go on', {}, async (app) => {
  const ann = await app.connect('ann');
  const open = await start(app, { ...LUNCH, ends: Date.now() + 3_600_000 });
  const over = await ann.ok(say(TEAM, '', { content: content('Lunch?', LUNCH.options, { ends: 1 }) }));

  const changes = (poll) => [react(poll, '1️⃣'), react(poll, '2\u20e3'), react(poll, '1️⃣', false), react(poll, '4️⃣')];
  assert.deepEqual(await ann.outcomes(...changes(open)), ['ok', 'ok', 'ok', 'ok']);
  assert.deepEqual(await ann.outcomes(...changes(over)), ['not_allowed', 'not_allowed', 'not_allowed', 'ok']);
  assert.equal((await result(app, open)).ended, false);
  assert.equal((await result(app, over)).ended, true);
});

withTeam('nobody edits a poll, makes one by an edit, or removes the votes of others', {}, async (app) => {
  const [ann, tom] = await app.users('ann', 'tom');
  const poll = await ann.ok(say(TEAM, '', { content: content('Lunch?', LUNCH.options) }));
  const text = await ann.say(TEAM, 'Lunch?');
  const edit = ({ id }, edited) => ann.ask({ t: 'edit', ...TEAM, id, content: edited });

  assert.match((await edit(poll, { content: 'Raise for Ann?' })).msg, /poll cannot be edited/);
  assert.match((await edit(text, content('Raise?', ['Yes', 'No']))).msg, /into a poll/);
  await assert.rejects(plain(app, 'messages/edit', { conversation: 'team', id: poll.id, text: 'x' }), /poll cannot/);
  const lock = { fromUserId: 'ann', groupId: 'team', msgUID: poll.id, content: { content: 'x' }, locked: 1 };
  assert.match((await app.backend.try('message/group/modify', lock)).errorMessage, /poll cannot/);

  await ann.outcomes(react(poll, '1️⃣'), react(poll, '💩'));
  const removal = (emoji) => ({ t: 'reaction_remove', ...TEAM, id: poll.id, emoji });
  assert.deepEqual(await tom.outcomes(removal('💩'), removal('1️⃣')), ['ok', 'not_allowed']);
  assert.deepEqual(await voters(app, poll), [['ann'], [], []]);
});

withTeam('votes and reactions do not take the place of each other', {}, async (app) => {
  const poll = await start(app, { question: 'Which?', options: [...'abcdefghij'], multiple: true });
  const ann = await app.connect('ann');
  const all = ['👍', ...KEYCAPS, '🎉'].map((emoji) => react(poll, emoji));
  assert.deepEqual(new Set(await ann.outcomes(...all)), new Set(['ok']));
});

withTeam('words and masks cover the question and the options, and keep the form', { masks: 'phone' }, async (app) => {
  await app.call('sensitiveword/add', { word: 'darn', replaceWord: '***' });
  await app.call('sensitiveword/add', { word: 'casino' });
  const ann = await connect(app, 'ann');

  // With its keycap, the first option would be a phone number.
  const numbers = { question: 'Which text?', options: ['100000', '200000'] };
  const unchanged = await ann.sendPoll(TEAM, numbers);
  assert.deepEqual(unchanged.content, content(numbers.question, numbers.options));

  const poll = await ann.sendPoll(TEAM, { question: 'Which darn one?', options: ['0171 3920012', '7'] });
  assert.deepEqual(poll.content, content('Which *** one?', ['•••', '7']));
  assert.deepEqual(poll.masked, ['phone']);
  await assert.rejects(ann.sendPoll(TEAM, { ...LUNCH, options: ['Home', 'casino'] }), { code: 'sensitive_word' });
});

withTeam('polls work in private chats and chatrooms, and as replies', {}, async (app) => {
  await plain(app, 'rooms/put', { id: 'show' });
  const ann = await connect(app, 'ann');
  await ann.joinRoom('show');

  for (const [place, where] of [
    [{ to: 'ann', from: 'tom' }, to('tom')],
    [{ room: 'show', from: 'tom' }, room('show')],
  ]) {
    const { id: replyTo } = await plain(app, 'messages/send', { ...place, text: 'Hungry?' });
    const { id } = await plain(app, 'messages/send', { ...place, poll: LUNCH, replyTo });
    await ann.vote({ ...where, id }, [2]);
    assert.deepEqual((await plain(app, 'polls/get', { ...place, id })).options[2].voters, ['ann']);
    await assert.rejects(plain(app, 'polls/get', { ...place, id: replyTo }), { status: 400, message: /not a poll/ });
  }
  await until(() => ann.texts().includes('Lunch?\n1️⃣ Pizza\n2️⃣ Sushi\n3️⃣ Salad'), 'the poll in words');
});

withTeam('the back end learns what is wrong with a poll, and a key sends it once', {}, async (app) => {
  for (const [poll, message, more] of [
    [{ question: '' }, /question must be one line/],
    [{ options: ['one'] }, /2 to 10/],
    [{ options: ['a', 'b\nc'] }, /options\[1\] must be one line/],
    [{ options: [1, 2] }, /a list of strings/],
    [{ anonymous: true }, /its fields are/],
    [{ ends: Math.floor(Date.now() / 1000) + 60 }, /in the future, in milliseconds/],
    [{ ends: 2 ** 53 - 1 }, /in milliseconds/],
    [{}, /text cannot be combined with poll/, { text: 'x' }],
  ]) {
    await assert.rejects(start(app, { ...LUNCH, ...poll }, more), { status: 400, message });
  }

  const { id } = await start(app, LUNCH, { key: 'lunch' });
  assert.equal((await start(app, LUNCH, { key: 'lunch' })).id, id);
  await assert.rejects(start(app, { ...LUNCH, multiple: true }, { key: 'lunch' }), { status: 409 });
});

withTeam('sensitive words do not check a vote', {}, async (app) => {
  await app.call('sensitiveword/add', { word: '2' });
  const ann = await app.connect('ann');
  const poll = await start(app, LUNCH);
  assert.equal(await ann.outcome(react(poll, '2')), 'sensitive_word');

  await ann.ok(react(poll, KEYCAPS[1]));
  assert.deepEqual(await voters(app, poll), [[], ['ann'], []]);
  await ann.ok(react(poll, KEYCAPS[1], false));
  assert.deepEqual(await voters(app, poll), [[], [], []]);
});
