import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Cluster } from '../support/cluster.js';
import { binary } from '../support/node-process.js';
import { RealNode, environment } from '../support/real-node.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { Backend, SETTINGS } from './support/backend.js';

const OTHER = 'other:another-test-secret';
const node = new RealNode(binary, {
  ...SETTINGS,
  HONGYAN_API_MAX_WORDS: '2600',
  HONGYAN_APPS: `${environment.HONGYAN_APPS},${OTHER}`,
});
const backend = new Backend(node);
let ann;

before(async () => {
  await node.start();
  ann = await backend.connect('ann');
});

after(async () => {
  await backend.close();
  await node.remove();
});

/** The content that is stored of a message, or the code of its refusal. */
async function outcome(message, sender = ann) {
  try {
    await sender.send(message);
  } catch (error) {
    return error.code;
  }
  return (await sender.history(message.kind, message.target, { limit: 1 })).messages[0].content;
}

const said = async (words, sender) => {
  const result = await outcome(text(words), sender);
  return result.content ?? result;
};

test('words block or are replaced, whatever their case and width', async () => {
  await backend.call('sensitiveword/add', { word: 'Casino' });
  await backend.call('wordfilter/add', { word: ' 赌博\r\n' });
  const words = [
    { word: 'ｄａｒｎ', replaceWord: '"*"' },
    { word: 'darn it', replaceWord: 'oh' },
    { word: '笨蛋', replaceWord: '**' },
    { word: '시', replaceWord: '?' },
  ];
  await backend.call('sensitiveword/batch/add', { words });
  for (const blocked of ['casino', 'a CASINO!', 'ＣａＳｉＮｏ', 'cas\u200bino', '𝐜𝐚𝐬𝐢𝐧𝐨', '来赌博吧', 'darn casino']) {
    assert.equal(await said(blocked), 'sensitive_word', blocked);
  }
  assert.equal(await said('Ｏｈ DARN, 你这个笨\u200d蛋！Darn It'), 'Ｏｈ "*", 你这个**！oh');
  assert.equal(await said('신 시'), '신 ?');
  assert.equal(await said('case in o'), 'case in o');
});

test('all displayed texts of a message are checked, and no encoded data', async () => {
  const message = (type, content, more) => ({ kind: 1, target: 'bo', type, content, ...more });
  for (const blocked of [
    message('RC:TxtMsg', 'casino'),
    message('RC:TxtMsg', '{"content":"\\u0063asino"}'),
    message('RC:TxtMsg', { content: ['casino'] }),
    message('RC:TxtMsg', { content: 'hi' }, { push: { text: 'casino' } }),
    message('RC:TxtMsg', { content: 'casino' }, { status: true }),
    message('RC:ReferenceMsg', { content: 'hi', referMsg: { content: 'casino' } }),
    message('RC:ImgTextMsg', { title: 'casino' }),
    message('RC:TxtMsg', { content: 'hi' }, { push: { title: 'casino' } }),
    message('RC:ImgMsg', { content: 'AAAA', user: { id: 'ann', name: 'casino' } }),
    message('RC:TxtMsg', { content: 'hi', mentionedInfo: { userIdList: ['bo'], mentionedContent: 'casino' } }),
    message('RC:FileMsg', { name: 'casino.pdf' }),
  ])
    assert.equal(await outcome(blocked), 'sensitive_word', JSON.stringify(blocked));
  for (const passes of [
    message('RC:TxtMsg', { content: 'hi', extra: 'casino' }),
    message('RC:ImgMsg', { content: 'AAcasinoAA' }),
    message('RC:ReferenceMsg', { content: 'hi', referMsg: { content: `${'A'.repeat(300)}casino` } }),
    message('app:order', { content: 'casino' }),
  ])
    assert.deepEqual(await outcome(passes), passes.content);
  assert.deepEqual(await outcome(message('RC:TxtMsg', { n: 1, content: 'darn', extra: 'darn' })), {
    n: 1,
    content: '"*"',
    extra: 'darn',
  });
});

test('a blocked message does not stop those that follow it', async () => {
  const cy = await backend.connect('cy');
  const results = await Promise.allSettled(
    ['1', 'casino', '2', 'casino', '3'].map((words) => ann.send(text(words, 'cy'))),
  );
  assert.deepEqual(
    results.map(({ reason }) => reason?.code),
    [undefined, 'sensitive_word', undefined, 'sensitive_word', undefined],
  );
  await backend.send('ann', 'cy', 'casino');
  await until(() => cy.texts().length === 4);
  assert.deepEqual(cy.texts(), ['1', '2', '3', 'casino']);
});

test('words belong to their app, and are listed by type', async () => {
  const other = new Backend(node, OTHER);
  assert.equal(await said('casino', await other.connect('ann')), 'casino');
  assert.deepEqual((await other.call('sensitiveword/list', { type: 2 })).words, []);
  await other.close();
  const listed = async (fields) => (await backend.call('sensitiveword/list', fields)).words;
  assert.deepEqual(await listed({}), [
    { type: '1', word: 'Casino', replaceWord: '' },
    { type: '1', word: '赌博', replaceWord: '' },
  ]);
  assert.deepEqual((await listed({ type: 0 }))[0], { type: '0', word: 'ｄａｒｎ', replaceWord: '"*"' });
  assert.equal((await listed({ type: 2 })).length, 6);
});

test('a word can be changed and removed in any spelling', async () => {
  await backend.call('sensitiveword/add', { word: 'CASINO', replaceWord: 'club' });
  assert.equal(await said('casino'), 'club');
  await backend.call('sensitiveword/delete', new URLSearchParams({ word: "['ｃasino']" }));
  await backend.call('sensitiveword/batch/delete', { words: ['DARN IT', 'never added'] });
  assert.equal(await said('casino, darn it'), 'casino, "*" it');
  await backend.refused(
    'sensitiveword/batch/add',
    { words: [{ word: 'fine' }, { word: '-' }] },
    /^words\[1\]\.word must contain/,
  );
  assert.equal(await said('fine'), 'fine');
});

test('many words are in effect at once, have a limit, and survive a crash', async () => {
  const batch = (n) => ({ words: Array.from({ length: 50 }, (_, i) => ({ word: `w${n}x${i}y` })) });
  for (let n = 0; n < 51; n++) {
    await backend.call('sensitiveword/batch/add', batch(n));
    if (n % 10 === 0)
      assert.deepEqual([await said(`w${n}x49y`), await said('W0X0Y')], ['sensitive_word', 'sensitive_word']);
  }
  assert.equal((await backend.refused('sensitiveword/batch/add', batch(51), /api\.max_words/)).code, 1019);
  assert.equal((await backend.call('sensitiveword/batch/add', batch(50))).remainQuota, 46);
  await node.kill();
  await node.start();
  assert.deepEqual(
    [await said('w50x7y'), await said('w51x7y'), await said('darn')],
    ['sensitive_word', 'w51x7y', '"*"'],
  );
});

test('a word applies on all nodes', async (t) => {
  const cluster = new Cluster(binary, ['east', 'west']);
  const [east, west] = ['east', 'west'].map(
    (name) =>
      new Backend({
        get url() {
          return cluster.nodes.get(name).url;
        },
      }),
  );
  t.after(() => west.close().then(() => cluster.stop()));
  await cluster.start();
  const di = await west.connect('di');
  await east.call('sensitiveword/add', { word: 'casino' });
  await until(async () => (await west.call('sensitiveword/list')).words.length === 1);
  assert.equal(await said('casino', di), 'sensitive_word');
  await east.call('sensitiveword/delete', { word: 'casino' });
  await until(async () => (await said('casino', di)) === 'casino');
});

test('a word spares longer words and links unless it has stars, and separators do not hide it', async () => {
  await backend.call('sensitiveword/add', { word: 'ass', replaceWord: '***' });
  await backend.call('sensitiveword/add', { word: '加微信' });
  assert.equal(await said('password ass https://a.example/ass'), 'password *** https://a.example/ass');
  assert.equal(await said('加 微 信'), 'sensitive_word');

  await backend.call('sensitiveword/add', { word: 'gambl*' });
  assert.deepEqual([await said('Gambling'), await said('nongambler')], ['sensitive_word', 'nongambler']);
  await backend.call('sensitiveword/delete', { word: 'gambl*' });
  assert.equal(await said('Gambling'), 'Gambling');
});
