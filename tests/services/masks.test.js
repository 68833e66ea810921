/** The app setting `masks`. The unit tests of the crate `hongyan-words` cover what the masks recognise. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Nodes } from '../support/configured-nodes.js';
import { environment } from '../support/real-node.js';
import { client, text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { vendorClient } from './support/features.js';

const [KEY] = environment.HONGYAN_APPS.split(':');
const PHONE = '0171 3920012';
const nodes = new Nodes();
let node;
let ann;
let bo;

const set = (...words) => node.command('app', 'set', KEY, ...words);
const storedForBo = async ({ id }) => (await bo.history(1, 'ann')).messages.find((message) => message.id === id);

async function setMasks(masks) {
  const { code, text: output } = await set(`masks=${masks}`);
  assert.equal(code, 0, output);
}

before(async () => {
  nodes.app = { masks: 'phone,email', profile: { name: true } };
  [node] = await nodes.start(1, {});
  [ann, bo] = [client(node), client(node)];
  await ann.connect(await node.token('ann'));
  await bo.connect(await node.token('bo'));
});

after(async () => {
  await Promise.all([ann?.disconnect(), bo?.disconnect()]);
  await nodes.remove();
});

test('masks from a file hide a part of a text, and its sender learns why', async () => {
  const sent = await ann.send(text(`${PHONE} or ann (at) example dot com, see example.com`));
  assert.deepEqual([sent.content.content, sent.masked], ['••• or •••, see example.com', ['phone', 'email']]);
  await until(() => bo.texts().includes(sent.content.content), 'the masked text');
  assert.equal((await ann.send(text('On 09.01.2027 at 14:30'))).masked, undefined);
});

test('masks cover each text of a message, but not its file or its mentions', async () => {
  await setMasks('phone,email,link');
  const file = await ann.upload(new Blob(['sheet']), { name: 'sheet.txt' });
  const mentionedInfo = { type: 2, userIdList: ['13800138000'] };
  const contents = {
    'RC:TxtMsg': (words) => ({ content: `@ann.de ${file.url} ${words}`, mentionedInfo, user: { name: words } }),
    'RC:FileMsg': (words) => ({ name: `${words}.pdf`, caption: words, fileUrl: file.url, size: 5 }),
    'RC:ReferenceMsg': (words) => ({ content: words, objName: 'RC:TxtMsg', referMsg: { content: words } }),
    'RC:CombineMsg': (words) => ({ title: words, summaryList: [`Ann: ${words}`] }),
  };
  for (const [type, content] of Object.entries(contents)) {
    const sent = await ann.send({ kind: 1, target: 'bo', type, content: content(PHONE), push: { text: PHONE } });
    const stored = await storedForBo(sent);
    assert.deepEqual(stored.content, content('•••'), type);
    assert.doesNotMatch(JSON.stringify(stored), /3920012/, type);
  }

  const card = await ann.send({
    kind: 1,
    target: 'bo',
    type: 'RC:ImgTextMsg',
    content: { url: 'https://example.com' },
  });
  assert.deepEqual(card.content, { url: '•••' });
});

test('masks cover edits, reactions, expansions, names and attributes', async () => {
  await setMasks('phone');
  const sent = await ann.send(text('Hello'));
  assert.deepEqual(await ann.edit(sent, { content: `Call ${PHONE}` }), { masked: ['phone'] });
  await ann.react(sent, PHONE);
  await ann.setExpansion(sent, { note: PHONE });
  const { content, reactions, expansion } = await storedForBo(sent);
  assert.deepEqual([content.content, reactions[0].emoji, expansion], ['Call •••', '•••', { note: '•••' }]);

  assert.equal((await ann.setProfile({ name: `Ann ${PHONE}` })).name, 'Ann •••');

  await ann.joinRoom('show');
  await ann.setRoomAttribute('show', 'topic', PHONE);
  assert.match(JSON.stringify((await bo.joinRoom('show')).attributes), /"•••"/);
});

test('readers get no piece of a stream, so a number that spans pieces is masked', async () => {
  const pieces = [];
  bo.addEventListener('stream', ({ detail }) => pieces.push(detail.content.content));
  await setMasks('');
  const unmasked = ann.stream({ kind: 1, target: 'bo' });
  unmasked.append('Without masks');
  await until(() => pieces.length > 0, 'a piece');
  await unmasked.finish();

  await setMasks('phone');
  const stream = ann.stream({ kind: 1, target: 'bo' });
  stream.append('Streamed 0171 39');
  // The answer to a later request shows that the node has handled the piece.
  await ann.history(1, 'bo');
  stream.append('20012');
  await stream.finish();
  await until(() => bo.texts().includes('Streamed •••'), 'the finished text');
  assert.deepEqual(pieces, ['Without masks']);
});

test('a mask with :refuse names its kind, and the back end is not checked', async () => {
  await setMasks(String.raw`phone:refuse,link:refuse,/iban ?\d{2,}/:refuse,/skype:\S+/`);
  await assert.rejects(ann.send(text(PHONE)), { code: 'contains_phone' });
  await assert.rejects(ann.send(text('[here](https://example.com)')), { code: 'contains_link' });
  await assert.rejects(ann.setProfile({ name: 'IBAN 12' }), { code: 'contains_pattern' });
  assert.deepEqual((await ann.send(text('Skype:ann.lee'))).masked, ['pattern']);

  await node.publish('ann', 'bo', `Our hotline is ${PHONE}`);
  await until(() => bo.texts().includes(`Our hotline is ${PHONE}`), 'the text of the back end');
});

test('a quote and the name of the sender are masked silently, and refuse nothing', async () => {
  await setMasks('phone:refuse,link:refuse');
  const reply = (quoted, name) => ({
    content: 'Thanks',
    objName: 'RC:TxtMsg',
    referMsg: { content: `Lesson ${quoted}` },
    user: { name },
  });
  const content = reply('https://example.com/l/7', '13812345678');
  const sent = await ann.send({ kind: 1, target: 'bo', type: 'RC:ReferenceMsg', content });
  assert.deepEqual([(await storedForBo(sent)).content, sent.masked], [reply('•••', '•••'), undefined]);
});

test('the name of an upload is masked, and ordinary names of files stay', async () => {
  await setMasks('phone:refuse,email:refuse,link:refuse');
  const file = await ann.upload(new Blob(['sheet']), { name: `call ${PHONE}.txt` });
  const { headers } = await fetch(file.url, { method: 'HEAD' });
  assert.match(decodeURIComponent(headers.get('content-disposition')), /''call •••\.txt$/);
  assert.doesNotMatch(headers.get('content-disposition'), /3920012/);

  for (const name of ['微信视频_20270109153012.mp4', 'main.cc', 'logo@2x.png']) {
    const content = { name, fileUrl: file.url, size: 5 };
    assert.deepEqual((await ann.send({ kind: 1, target: 'bo', type: 'RC:FileMsg', content })).content, content);
  }
});

test("masks apply to RongCloud's clients", async () => {
  await setMasks('phone,link:refuse');
  const cy = await vendorClient(node, await node.token('cy'));
  assert.equal(await cy.say('bo', 'example.com'), 21501);
  assert.equal(await cy.say('bo', `Cy has ${PHONE}`), 0);
  await until(() => bo.texts().includes('Cy has •••'), 'the masked text');
});

test('a bad mask is explained and changes nothing, and --reset ends the masks', async () => {
  await setMasks('phone');
  for (const [masks, reason] of [
    ['phones', /masks has the unknown mask phones/],
    ['email,/(a/', /masks has the pattern \/\(a\/, which is invalid: unclosed group/],
  ]) {
    const refused = await set(`masks=${masks}`);
    assert.notEqual(refused.code, 0);
    assert.match(refused.text, reason);
  }
  assert.deepEqual((await ann.send(text(PHONE))).masked, ['phone']);

  await set('--reset', 'masks');
  assert.equal((await ann.send(text(PHONE))).content.content, PHONE);
});
