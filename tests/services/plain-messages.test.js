/** The plain calls `messages/*` and `files/upload`. long/plain-messages.test.js has restarts and the end of keys. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { levelReached } from '../support/admin.js';
import { callPlain } from '../support/server-api.js';
import { proofHeaders } from '../support/signing.js';
import { until } from '../support/wait.js';
import { Site, group, room } from './support/apps.js';
import { to } from './support/wire.js';

const site = new Site({ count: 2 });

const LESSON = { conversation: 'lesson' };
const PICTURE = readFileSync(new URL('../../web/icon-512.png', import.meta.url));

const plain = (app, name, fields, bytes) => callPlain(app.node, name, fields, { app, bytes });
const send = (app, fields) => plain(app, 'messages/send', { ...LESSON, from: 'tom', ...fields });
const upload = (app, name, bytes, from = 'tom') => plain(app, 'files/upload', { from, name }, bytes);
const list = async (app, fields = LESSON) => (await plain(app, 'messages/list', fields)).messages;
const status = async ({ url }) => (await fetch(url, { method: 'HEAD' })).status;
const texts = async (app, fields) => (await list(app, fields)).map(({ text }) => text);

const createLesson = (app, members = { ann: 'write', tom: 'write' }) =>
  plain(app, 'conversations/put', { id: 'lesson', title: 'Fractions', members });

/** Declares a test whose app has the conversation of Ann and Tom. */
function withLesson(name, body) {
  site.test(name, {}, async (app) => {
    await levelReached(...site.nodes);
    await createLesson(app);
    await body(app);
  });
}

withLesson('all devices of the sender get the message, and it is unread only for the others', async (app) => {
  const devices = [await app.connect('tom'), await app.west.connect('tom'), await app.connect('ann')];
  await plain(app, 'rooms/put', { id: 'show' });
  for (const device of devices) await device.enter('show');

  const sent = await send(app, { text: 'At four?' });
  const { id, time } = sent;
  const unchanged = { file: null, type: 'RC:TxtMsg', edited: false, deleted: false };
  const words = { text: 'At four?', content: { content: 'At four?' } };
  assert.deepEqual(sent, { id, ...LESSON, from: 'tom', time, ...words, ...unchanged });

  const others = [
    [to('ann'), await plain(app, 'messages/send', { to: 'ann', from: 'tom', text: 'private' })],
    [room('show'), await plain(app, 'messages/send', { room: 'show', from: 'tom', text: 'public' })],
  ];
  assert.deepEqual([others[0][1].to, others[1][1].room], ['ann', 'show']);
  for (const [where, message] of [[group('lesson'), sent], ...others]) {
    for (const device of devices) await device.next((frame) => JSON.stringify(frame).includes(message.id));
    const history = await devices[1].messages(where);
    assert.equal(history.at(-1).id, message.id);
  }
  assert.equal((await plain(app, 'users/unread', { id: 'tom' })).total, 0);
  assert.equal((await plain(app, 'users/unread', { id: 'ann' })).total, 2);
});

withLesson('wrong fields and unknown places are refused, and send nothing', async (app) => {
  for (const [fields, status, message] of [
    [{ conversation: 'other', text: 'x' }, 404, /no such conversation/],
    [{ conversation: undefined, room: 'other', text: 'x' }, 404, /no such room/],
    [{ to: 'ann', text: 'x' }, 400, /exactly one of/],
    [{}, 400, /text, file or type is required/],
    [{ text: 'x', type: 'App:Offer', content: {} }, 400, /text cannot be combined with type/],
    [{ text: 'x', notice: true, markdown: true }, 400, /markdown cannot be combined with notice/],
    [{ type: 'App:Offer' }, 400, /content is required/],
    [{ type: 'RC:TypSts', content: {} }, 400, /not stored/],
    [{ text: 'x', replyTo: 'nothing' }, 404, /replyTo/],
    [{ file: 'nothing' }, 404, /file/],
    [{ text: '"'.repeat(100_000) }, 413, /limit/],
  ]) {
    await assert.rejects(send(app, fields), { status, message });
  }
  await assert.rejects(plain(app, 'messages/list', { to: 'ann' }), { status: 400, message: /from is required/ });
  assert.deepEqual(await list(app), []);
});

withLesson('bans, mutes, blocks and the role of a reader hold; membership and read-only do not', async (app) => {
  await plain(app, 'conversations/update', { id: 'lesson', readOnly: true, members: { mum: 'read' } });
  await send(app, { text: 'read-only' });
  await send(app, { from: 'bot', text: 'no member', notice: true });
  const refused = (fields, message) => assert.rejects(send(app, { text: 'x', ...fields }), { status: 403, message });

  await refused({ from: 'mum' }, /only read/);
  await app.call('user/blacklist/add', { userId: 'ann', blackUserId: 'tom' });
  await refused({}, /blocked/);
  await refused({ conversation: undefined, to: 'ann' }, /blocked/);
  await app.call('group/user/gag/add', { groupId: 'lesson', userId: 'ann', minute: 5 });
  await refused({ from: 'ann' }, /muted/);
  await plain(app, 'users/ban', { id: 'bot' });
  await refused({ from: 'bot' }, /banned/);

  await plain(app, 'conversations/update', { id: 'lesson', members: { mum: null } });
  await send(app, { from: 'mum', text: 'former reader' });

  assert.deepEqual(await texts(app), ['former reader', 'no member', 'read-only']);
});

withLesson('an edit keeps the quote and the format, and a deletion leaves no content', async (app) => {
  const ann = await app.connect('ann');
  const question = await ann.say(group('lesson'), 'Secret?');
  const reply = await send(app, { text: '**Yes**', markdown: true, replyTo: question.id });
  assert.deepEqual([reply.text, reply.content.referMsg], ['Yes', { content: 'Secret?' }]);

  const edit = { ...LESSON, id: reply.id, text: '**No**' };
  const edited = await plain(app.west, 'messages/edit', edit);
  assert.deepEqual(edited, { ...reply, text: 'No', content: { ...reply.content, content: '**No**' }, edited: true });
  await site.settled();
  assert.deepEqual((await list(app))[0], edited);
  await assert.rejects(plain(app, 'messages/edit', { ...edit, from: 'ann' }), { status: 403 });

  const named = { ...LESSON, id: question.id };
  for (let count = 0; count < 2; count += 1) assert.deepEqual(await plain(app, 'messages/delete', named), {});
  const [answer, deleted] = await list(app);
  assert.deepEqual([deleted.id, deleted.deleted, deleted.text, deleted.content], [question.id, true, '', null]);
  assert.doesNotMatch(JSON.stringify([answer, await ann.messages(group('lesson'))]), /Secret/);
  await assert.rejects(plain(app, 'messages/edit', { ...named, text: 'x' }), { status: 404 });
  await assert.rejects(plain(app, 'messages/delete', { ...LESSON, id: '0'.repeat(26) }), { status: 404 });
});

withLesson('in a private chat, only the sender can be `from` of an edit or a deletion', async (app) => {
  const { id } = await plain(app, 'messages/send', { from: 'tom', to: 'ann', text: 'mine' });
  const asAnn = { from: 'ann', to: 'tom', id };

  await assert.rejects(plain(app, 'messages/edit', { ...asAnn, text: 'x' }), { status: 403 });
  await assert.rejects(plain(app, 'messages/delete', asAnn), { status: 403 });

  await plain(app, 'messages/edit', { from: 'tom', to: 'ann', id, text: 'still mine' });
  assert.deepEqual(await texts(app, { from: 'ann', to: 'tom' }), ['still mine']);
});

withLesson('a list pages through all messages, and has none of a removed conversation', async (app) => {
  const old = await send(app, { text: 'old', key: 'first' });
  await plain(app, 'conversations/remove', { id: 'lesson' });
  await createLesson(app);
  const sent = [await send(app, { type: 'App:Offer', content: { price: 7 }, key: 'first' })];
  for (const text of 'abcd') sent.unshift(await send(app, { text }));

  const listed = [];
  for (let after; after !== null;) {
    const page = await plain(app, 'messages/list', { ...LESSON, limit: 2, after });
    listed.push(...page.messages);
    after = page.next;
  }
  assert.deepEqual(listed, sent);
  assert.deepEqual(listed.at(-1).content, { price: 7 });
  assert.deepEqual(await list(app, { ...LESSON, from: 'stranger' }), []);
  await assert.rejects(plain(app, 'messages/delete', { ...LESSON, id: old.id }), { status: 404 });
});

withLesson(
  'a picture has a thumbnail, keeps its file in an edit, and the file ends with its last message',
  async (app) => {
    const { id, ...file } = await upload(app, '图.png', PICTURE);
    assert.deepEqual(file, { url: file.url, name: '图.png', size: PICTURE.length, type: 'image/png' });
    await assert.rejects(send(app, { from: 'ann', file: id }), { status: 403 });

    const fields = { file: id, text: 'Look', key: 'picture' };
    const sent = await send(app, fields);
    assert.deepEqual([sent.type, sent.text, sent.file], ['RC:ImgMsg', 'Look', file]);
    assert.match(sent.content.content, /^\/9j\//, 'a JPEG in base64');
    const edited = await plain(app, 'messages/edit', { ...LESSON, id: sent.id, text: 'See' });
    assert.deepEqual([edited.file, edited.content], [file, { ...sent.content, caption: 'See' }]);

    const second = await send(app, { file: id });
    await plain(app, 'messages/delete', { ...LESSON, id: sent.id });
    await site.settled();
    assert.equal(await status(file), 200);
    await plain(app, 'messages/delete', { ...LESSON, id: second.id });
    await until(async () => (await status(file)) === 410, 'the file has ended');
    assert.equal((await send(app, fields)).deleted, true);
  },
);

withLesson('files end with a removed conversation or chatroom, unless another message has them', async (app) => {
  await plain(app, 'rooms/put', { id: 'show' });
  const [own, shared, shown] = await Promise.all(['own', 'shared', 'shown'].map((name) => upload(app, name, name)));
  await send(app, { file: own.id });
  await send(app, { file: shared.id });
  await plain(app, 'messages/send', { from: 'tom', to: 'ann', file: shared.id });
  await plain(app, 'messages/send', { from: 'tom', room: 'show', file: shown.id });
  await site.settled();

  await plain(app.west, 'conversations/remove', { id: 'lesson' });
  await until(async () => (await status(own)) === 410, 'the file of the conversation has ended');
  assert.equal(await status(shown), 200);

  await createLesson(app);
  const later = await upload(app, 'own', 'own');
  await send(app, { file: later.id });
  await plain(app, 'rooms/remove', { id: 'show' });
  await until(async () => (await status(shown)) === 410, 'the file of the chatroom has ended');
  assert.deepEqual([await status(shared), await status(later)], [200, 200]);
});

withLesson('a repeated upload and send store a second copy, and send one message', async (app) => {
  async function job(bytes = 'sheet', name = 'sheet.txt') {
    const { id } = await upload(app, name, bytes);
    return send(app, { file: id, text: 'For Monday', key: 'sheet-7' });
  }

  const [first, ...others] = await Promise.all([job(), job()]);
  assert.deepEqual([...others, await job()], [first, first]);
  assert.equal((await app.call('file/query', { userId: 'tom' })).files.length, 3);
  await assert.rejects(job('other'), { status: 409 });
  await assert.rejects(job('sheet', 'copy.txt'), { status: 409 });

  await plain(app, 'messages/delete', { ...LESSON, id: first.id });
  await until(async () => (await status(first.file)) === 410, 'the first copy has ended');
  const { id, deleted } = await job();
  assert.deepEqual([id, deleted], [first.id, true]);
});

withLesson('a deletion by the site ends one upload, and no other with the same name and bytes', async (app) => {
  const sheet = () => upload(app, 'sheet.txt', 'sheet');
  const deleted = await send(app, { file: (await sheet()).id });
  const other = await plain(app, 'messages/send', { from: 'tom', to: 'ann', file: (await sheet()).id });
  const unsent = await sheet();

  const message = { fromUserId: 'tom', conversationType: 3, targetId: 'lesson', messageUID: deleted.id };
  await app.call('message/recall', { ...message, sentTime: deleted.time, isAdmin: 1 });
  await until(async () => (await status(deleted.file)) === 410, 'the file of the deleted message has ended');
  await site.settled();

  assert.equal(await status(other.file), 200);
  assert.equal(await status((await send(app, { file: unsent.id })).file), 200);
});

withLesson('a damaged picture is sent as a file', async (app) => {
  const { id, url } = await upload(app, 'Cut.PNG', PICTURE.subarray(0, 60));

  const { type, content } = await send(app, { file: id });

  assert.deepEqual([type, content], ['RC:FileMsg', { name: 'Cut.PNG', size: 60, type: 'png', fileUrl: url }]);
});

withLesson('a small file with huge dimensions is not shown as a picture', async (app) => {
  const gif = (side) => {
    const bytes = Buffer.from('GIF89a....\x80\0\0\0\0\0\xff\xff\xff,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;', 'latin1');
    for (const offset of [6, 8]) bytes.writeUInt16LE(side, offset);
    return bytes;
  };
  const typeOf = async (bytes) => (await send(app, { file: (await upload(app, 'a.gif', bytes)).id })).type;

  assert.deepEqual([await typeOf(gif(1)), await typeOf(gif(65_535))], ['RC:GIFMsg', 'RC:FileMsg']);
});

site.test('an upload whose bytes differ from its proof stores nothing', {}, async (app) => {
  const { url } = await upload(app, 'good.txt', 'good');
  const request = { route: '/api/files/upload', query: 'from=tom', body: 'good' };
  const headers = proofHeaders(app, request);

  const response = await fetch(`${app.node.url}${request.route}?${request.query}`, {
    method: 'POST',
    headers,
    body: 'evil',
  });

  assert.equal(response.status, 401);
  const { files } = await app.call('file/query', { userId: 'tom' });
  assert.deepEqual(
    files.map((file) => file.url),
    [url],
  );
});

withLesson('a key sends one message: at once, at another node, and after an edit', async (app) => {
  const fields = { text: 'once', key: 'offer-7' };
  const [first, ...others] = await Promise.all([1, 2, 3].map(() => send(app, fields)));
  await site.settled();
  assert.deepEqual([...others, await send(app.west, fields)], [first, first, first]);
  await assert.rejects(send(app, { ...fields, text: 'other' }), { status: 409, error: 'conflict' });
  await assert.rejects(send(app, { ...fields, from: 'ann' }), { status: 409 });

  const edited = await plain(app, 'messages/edit', { ...LESSON, id: first.id, text: 'twice' });
  await assert.rejects(send(app, { ...fields, from: 'ann', text: 'other' }), { status: 409 });
  await plain(app, 'users/ban', { id: 'tom' });
  assert.deepEqual(await send(app, fields), edited);
  assert.deepEqual(await texts(app), ['twice']);
});

withLesson('a key belongs to its place, outlasts a refusal, and brings back nothing that was erased', async (app) => {
  const fields = { from: 'bot', text: 'hello', key: 'k' };
  await assert.rejects(send(app, { ...fields, replyTo: 'nothing' }), { status: 404 });
  const first = await send(app, fields);
  assert.notEqual((await plain(app, 'messages/send', { ...fields, to: 'ann' })).id, first.id);

  await plain(app, 'users/erase', { id: 'bot' });
  await site.settled();

  const { id, deleted, text } = await send(app, fields);
  assert.deepEqual([id, deleted, text], [first.id, true, '']);
  assert.deepEqual((await texts(app)).filter(Boolean), []);

  await plain(app, 'users/put', { id: 'bot' });
  assert.equal((await send(app, fields)).text, 'hello');
});

withLesson('a key belongs to one direction of a private chat, and ends with its receiver', async (app) => {
  const welcome = () => plain(app, 'messages/send', { from: 'bot', to: 'zoe', text: 'Welcome', key: 'k' });
  const first = await welcome();
  await plain(app, 'messages/send', { from: 'zoe', to: 'bot', text: 'Thanks', key: 'k' });

  await plain(app, 'users/erase', { id: 'zoe' });
  await plain(app, 'users/put', { id: 'zoe' });

  const second = await welcome();
  assert.notEqual(second.id, first.id);
  assert.deepEqual(await welcome(), second);
  assert.deepEqual(await texts(app, { from: 'zoe', to: 'bot' }), ['Welcome']);
});

withLesson('a repetition can have the members of its content in another order', async (app) => {
  const offer = (content) => send(app, { type: 'App:Offer', content, key: 'k' });

  const first = await offer({ price: 7, at: [{ day: 1, hour: 2 }] });

  assert.deepEqual(await offer({ at: [{ hour: 2, day: 1 }], price: 7 }), first);
  await assert.rejects(offer({ at: [{ hour: 1, day: 2 }], price: 7 }), { status: 409 });
});

site.test('a member quotes only what they see, and a bot quotes any message', {}, async (app) => {
  await app.users('tom', 'mum');
  await app.createGroup('lesson', ['tom']);
  const { id: replyTo } = await send(app, { text: 'Secret' });
  await app.call('group/join', { groupId: 'lesson', userId: 'mum' });

  await assert.rejects(send(app, { from: 'mum', text: 'Oh', replyTo }), { status: 403, message: /does not see/ });
  for (const from of ['tom', 'bot']) {
    const { content } = await send(app, { from, text: 'Oh', replyTo });
    assert.deepEqual(content.referMsg, { content: 'Secret' });
  }
});
