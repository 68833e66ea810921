/** RongCloud's protocol: bad input, limits, and the cursors of browsers. tests/browser runs the real SDKs. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { ulid } from '../../sdk/js/ulid.js';
import { open } from '../support/frame-client.js';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { createGroup } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { RongClient, decode, encode, toMessage } from './support/rong-client.js';

const node = new RealNode(binary, {
  HONGYAN_GROUPS_SAMPLE: 'false',
  HONGYAN_LIMITS_SENDS_PER_SECOND: '0',
  HONGYAN_LIMITS_FRAMES_PER_SECOND: '0',
});
before(() => node.start());
after(() => node.remove());

const token = async (userId, at = node) => (await at.api('user/getToken', { userId, name: userId })).token;
const numbered = (count) => Array.from({ length: count }, (_, n) => `${n}`);

async function connect(user, options, at = node) {
  const client = await RongClient.connect(at.url, await token(user, at), options);
  await client.live;
  return client;
}

/** Sends private messages of a native client, each with the given time in its id. */
async function sendAt(from, messages) {
  const connection = await open(node.url, { token: await token(from), device: 'd' });
  assert.equal(connection.first.t, 'welcome');
  for (const { to, time, text } of messages) {
    const message = { id: ulid(time, Math.random), kind: 1, target: to, type: 'RC:TxtMsg', content: { content: text } };
    await connection.ask({ t: 'send', ...message, again: true });
  }
  assert.deepEqual(
    connection.frames.filter(({ t }) => t === 'err'),
    [],
  );
  connection.close();
}

test('navigation answers any token, allows the headers of 5.x, and refuses a callback that is code', async () => {
  const host = new URL(node.url).host;
  const script = await (await fetch(`${node.url}/navi.js?appId=a&token=bad&callBack=x`)).text();
  assert.equal(JSON.parse(/^x\((.*)\);$/.exec(script)[1]).server, host);
  assert.doesNotMatch(script, /backupServer/, 'a single node has no backups, not even itself');
  const uploads = async (version) =>
    JSON.parse(
      JSON.parse(/\((.*)\)/.exec(await (await fetch(`${node.url}/navi.js?v=${version}`)).text())[1]).ossConfig,
    )[0].qiniu;
  assert.deepEqual([await uploads('5.3.4'), await uploads('5.7.3')], [host, node.url]);
  const headers = { Origin: 'https://app.example' };
  const preflight = await fetch(`${node.url}/v2/navi.json?cloud=0`, { method: 'OPTIONS', headers });
  assert.match(preflight.headers.get('access-control-allow-headers'), /rc-appkey, rc-negotiate/);
  const response = await fetch(`${node.url}/v2/navi.json?cloud=0`, { method: 'POST', headers, body: 'token=bad' });
  assert.deepEqual(
    [(await response.json()).server, response.headers.get('access-control-allow-origin')],
    [host, headers.Origin],
  );
  assert.equal((await fetch(`${node.url}/navi.js?callBack=alert(1);x`)).status, 400);
});

test('connections are refused with the codes of the vendor', async () => {
  const status = async (...values) => (await RongClient.connect(node.url, ...values)).status;
  const revoked = await token('gone');
  await node.api('user/token/expire', { userId: 'gone', time: `${Date.now() + 1}` });
  assert.deepEqual([await status(''), await status(revoked), await status(revoked, { version: '4.6.4' })], [4, 10, 4]);
  assert.equal(await status(await token('old'), { version: '2.5.3' }), 2);
  assert.equal((await fetch(`${node.url}/pullmsg.js?sessionid=00000000`)).status, 404);
});

test('malformed and oversized frames end only their own session', async () => {
  const [ann, bo] = [await connect('ann'), await connect('bo')];
  for (const [message, code] of [
    [Buffer.alloc(0), 4400],
    [Buffer.from([0x32, 0, 9, 1]), 4400],
    [Buffer.from([0xf0]), 4400],
    ['text', 4400],
    [Buffer.alloc(300_000, 0x32), 1009],
  ]) {
    const other = await connect('ann');
    other.write(message);
    await until(() => other.closed);
    // The rest of an oversized message can reset the connection before the code is read.
    assert.ok(other.closed === code || (code === 1009 && other.closed === 1006), `${other.closed}`);
  }
  const garbage = Buffer.from([0xff, 0xff]);
  for (const topic of ['pullMsg', 'qryPMsg', 'qryRelationR', 'setSeAtt', 'setKV'])
    assert.equal((await ann.query(topic, 'bo', garbage)).status, 33003, topic);
  assert.equal((await ann.publish('ppMsgP', 'bo', garbage)).status, 33003);
  assert.equal((await ann.query('noSuchTopic', '', {})).status, 20606);
  assert.deepEqual(
    [await ann.say('', 'x'), await ann.say('bo', 'x'.repeat(140_000)), await ann.say('bo', 'x', 'pcMsgP')],
    [33003, 30016, 20606],
  );
  for (const time of [-1n, 2n ** 63n - 1n]) {
    for (const order of [0, 1])
      assert.equal((await ann.query('qryPMsg', '', { 1: 'bo', 2: time, 3: -1, 4: order })).status, 0);
    assert.equal((await ann.query('qryRelationR', '', { 2: -1, 3: time })).status, 0);
  }
  // As JSON, this content would make the SDK drop the whole page.
  await ann.publish('ppMsgP', 'bo', { 1: 3, 2: 'app:Raw', 3: 'null' });
  await ann.say('bo', 'still here');
  await until(() => bo.texts().includes('still here'));
  assert.equal(bo.messages[0].content, 'null');
});

test('an unconfirmed page is repeated, a confirmed one is not, also after a restart', async () => {
  const [sender, first] = [await connect('cy'), await connect('di', { confirms: false })];
  await sender.say('di', 'one');
  await until(() => first.messages.length === 1);
  await first.close();
  const second = await connect('di', { time: first.time });
  assert.deepEqual([second.texts(), second.time], [['one'], first.time]);
  await second.close();
  await sender.say('di', 'two');
  const tab = await connect('di', { time: first.time });
  await tab.query('reportsdk', '', {});
  node.process.kill('SIGTERM');
  await once(node.process, 'exit');
  await node.start();
  assert.deepEqual([tab.texts(), (await connect('di', { time: first.time })).texts()], [['two'], []]);
});

test('a client that can confirm a page which it has dropped is asked to pull again', async () => {
  const sender = await connect('cy');
  const old = await connect('dee', { version: '4.6.4' });
  const notices = () => old.notices.filter((topic) => topic === 's_ntf').length;
  old.pulls = false;
  await sender.say('dee', 'one');
  await until(() => notices() === 1);
  await old.pull();
  await until(() => notices() === 2, 'the confirmation causes a notice');

  await old.close();
  const reloaded = await connect('dee', { version: '4.6.4', time: old.time });
  assert.deepEqual(old.texts(), ['one']);
  assert.deepEqual(reloaded.texts(), [], 'a page that is closed before its next pull gets nothing twice');
});

test('a browser with an unknown time gets a later one, and the unread messages', async () => {
  await (await connect('ed')).say('flo', 'unread');
  const time = Date.now() + 5_000;
  const [one, other] = [await connect('flo', { time }), await connect('flo', { time })];
  assert.deepEqual([one.texts(), other.texts()], [['unread'], ['unread']]);
  assert.ok(one.time > time && other.time > time && one.time !== other.time);
  assert.deepEqual((await connect('flo', { time: Date.now() - 30 * 86_400_000 })).texts(), ['unread']);
});

test('a user can use many more browsers than the server remembers', async () => {
  await (await connect('ed')).say('gus', 'unread');
  let last;
  for (let n = 0; n < 80; n += 1) await (last = await connect('gus')).close();
  assert.deepEqual([last.texts(), (await connect('gus', { time: last.time })).texts()], [['unread'], []]);
});

test('a client that ignores a notice gets it again, and can send before it pulls', async () => {
  const client = await connect('hal', { pulls: false });
  assert.equal(await client.say('ida', 'early'), 0);
  await until(() => client.notices.filter((topic) => topic === 's_ntf').length >= 2);
  await client.pull();
  assert.deepEqual(client.texts(), []);
});

test('thousands of messages of a group arrive in order, whether the client was away or slow', async () => {
  await createGroup(node, 'crowd', 'Crowd', ['jo', 'away', 'slow']);
  const [sender, away, slow] = [await connect('jo'), await connect('away'), await connect('slow')];
  await away.close();
  slow.pulls = false;
  const texts = numbered(2_000);
  assert.ok(
    (await Promise.all(texts.map((text) => sender.say('crowd', text, 'pgMsgP')))).every((status) => status === 0),
  );
  assert.deepEqual((await connect('away', { time: away.time })).texts(), texts);
  slow.pulls = true;
  await slow.pull();
  await until(() => slow.messages.length >= texts.length);
  assert.deepEqual(slow.texts(), texts);
});

test('pages of a history do not end within a millisecond', async () => {
  const start = Date.now() - 70_000;
  const texts = numbered(260);
  await sendAt(
    'kim',
    texts.map((text, n) => ({ to: 'lu', text, time: start + (n < 5 || n >= 255 ? n : 100) })),
  );
  const reader = await connect('lu');
  for (const order of [0, 1]) {
    const found = [];
    for (let [time, more] = [0, 1]; more;) {
      const page = decode((await reader.query('qryPMsg', '', { 1: 'kim', 2: time, 3: 7, 4: order })).body);
      found.push(...page[1].map(toMessage));
      [time, more] = [found.at(-1).time, page[3][0]];
    }
    assert.deepEqual(
      found.map(({ text }) => text).sort((a, b) => a - b),
      texts,
    );
  }
});

test('the conversation list pages by time in both directions, with pinned conversations in their place', async () => {
  const [start, peers] = [Date.now() - 10_000, numbered(60).map((n) => `peer${n}`)];
  await sendAt(
    'max',
    peers.map((to, n) => ({ to, text: 'hi', time: start + Math.floor(n / 4) })),
  );
  const client = await connect('max');
  await node.api('conversation/top/set', { userId: 'max', conversationType: '1', targetId: 'peer9', setTop: 'true' });
  for (const order of [0, 1]) {
    const found = [];
    for (let [time, finished] = [0, 0]; !finished;) {
      const page = decode((await client.query('qryRelationR', '', { 2: 7, 3: time, 4: order })).body);
      found.push(...page[1].map((relation) => `${decode(relation)[2][0]}`));
      [finished, time] = [page[2][0], page[3][0]];
    }
    assert.deepEqual(found.sort(), [...peers].sort());
  }
});

test('these sessions have the quotas of native ones', async (t) => {
  const strict = new RealNode(binary, {
    HONGYAN_LIMITS_SENDS_PER_SECOND: '1',
    HONGYAN_LIMITS_SENDS_BURST: '3',
    HONGYAN_LIMITS_SESSIONS_PER_USER: '1',
  });
  await strict.start();
  t.after(() => strict.remove());
  const client = await connect('ann', {}, strict);
  const statuses = await Promise.all(numbered(20).map((text) => client.say('bo', text)));
  assert.deepEqual([statuses[0], statuses.at(-1)], [0, 20604]);
  const second = await connect('ann', {}, strict);
  assert.deepEqual([second.status, second.closed], [undefined, 4429]);
});

test('tags are refused beyond their limits, and so are invalid ones', async () => {
  const ann = await connect('tagger');
  const status = async (topic, ...payloads) => (await ann.query(topic, '', Buffer.concat(payloads))).status;
  const tag = (id, name = 'name') => encode({ 2: encode({ 1: id, 2: name }) });
  const tagged = (id, kind = 1) =>
    encode({ 2: encode({ 1: kind, 2: 'bo', 4: encode({ 1: 3, 3: encode({ 1: id }) }) }) });
  const many = (prefix, count) => numbered(count).map((n) => tag(prefix + n));
  assert.equal(await status('addTag', tagged('a0')), 33100);
  assert.equal(await status('addSeTag', tag('two\nlines')), 33003);
  assert.equal(await status('addSeTag', tag('long', 'x'.repeat(65))), 33003);
  assert.equal(await status('addSeTag', ...many('a', 101)), 33003);
  assert.deepEqual([await status('addSeTag', ...many('a', 100)), await status('addSeTag', ...many('b', 100))], [0, 0]);
  assert.equal(await status('addSeTag', tag('c')), 26004);
  assert.deepEqual([await status('addTag', tagged('a0')), await status('addTag', tagged('a0', 4))], [0, 20606]);
  await ann.close();
});

test('a client cannot forge a receipt of version 4', async () => {
  const [ann, bo] = [await connect('forger'), await connect('deceived')];
  await ann.publish('ppMsgP', 'deceived', { 1: 0, 2: 'RC:RSMsg', 3: '{"endMsgTime":1}' });
  await until(() => bo.messages.length === 1);
  assert.deepEqual(bo.messages[0].content, { name: 'hongyan:withheld', data: 'RC:RSMsg' });
  await Promise.all([ann.close(), bo.close()]);
});
