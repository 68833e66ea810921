/** The tests that each package for back ends passes: the vectors, a node that fails, and a real node. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { jwtVerify } from 'jose';
import { linesOf } from '../../../support/lines.js';
import { until } from '../../../support/wait.js';
import { group } from '../apps.js';
import { say, to } from '../wire.js';
import { testCoverage } from './coverage.js';
import { testMethods } from './methods.js';
import { testTransport } from './transport.js';
import { SDK, VECTORS } from './vectors.js';

/** A process that runs requests with one of the packages. It starts for the first request. */
class Driver {
  #child;
  #lines;

  constructor(interpreter, script) {
    Object.assign(this, { interpreter, script });
    after(() => this.#child?.kill());
  }

  /** Returns `{value}`, or `{error, message}` with the kind of the error. */
  async ask(request) {
    if (!this.#child) this.#start();
    this.#child.stdin.write(`${JSON.stringify(request)}\n`);
    const { value, done } = await until(this.#lines.next(), `the answer of ${this.script}`);
    assert.ok(!done, `${this.script} has ended`);
    return JSON.parse(value);
  }

  async value(request) {
    const { value, message } = await this.ask(request);
    assert.equal(message, undefined);
    return value;
  }

  #start() {
    const env = {
      PATH: process.env.PATH,
      PYTHONPATH: join(SDK, 'python/src'),
      HY_URL: 'http://127.0.0.1:1/chat/',
      HY_KEY: VECTORS.app.key,
      HY_SECRET: VECTORS.app.secret,
    };
    const script = join(import.meta.dirname, this.script);
    this.#child = spawn(this.interpreter, [script], { env, stdio: ['pipe', 'pipe', 'inherit'] });
    this.#lines = linesOf(this.#child.stdout);
  }
}

/** Key and secret come from the environment. */
function testVectors(name, driver, options) {
  const { app, now } = VECTORS;

  test(`${name}: the tokens of the vectors`, options, async () => {
    const ids = new Set();
    for (const { about, claims, ...input } of VECTORS.tokens) {
      const token = await driver.value({ job: 'token', app: {}, now, ...input });
      const checks = { algorithms: ['HS256'], currentDate: new Date(now * 1000) };
      const { jti, ...signed } = (await jwtVerify(token, Buffer.from(app.secret), checks)).payload;
      assert.deepEqual(signed, { iss: app.key, aud: 'hongyan', iat: now, exp: now + 3600, ...claims }, about);
      ids.add(jti);
    }
    assert.equal(ids.size, VECTORS.tokens.length);
  });

  test(`${name}: the proofs of the vectors`, options, async () => {
    for (const { about, proof, ...input } of VECTORS.proofs) {
      assert.equal(await driver.value({ job: 'proof', app: {}, signer: app, ...input }), proof, about);
    }
  });

  test(`${name}: the webhooks of the vectors`, options, async () => {
    for (const { about, events, refusal, ...input } of VECTORS.webhooks) {
      const { value, error, message } = await driver.ask({ job: 'webhook', app: {}, now, ...input });
      assert.deepEqual([value, error], [events, refusal && 'webhook'], about);
      if (refusal) assert.match(message, new RegExp(refusal), about);
    }
  });

  test(`${name}: the texts of the vectors`, options, async () => {
    for (const { about, message, text } of VECTORS.texts) {
      assert.equal(await driver.value({ job: 'text', app: {}, message }), text, about);
    }
  });

  test(`${name}: the bad arguments of the vectors are named`, options, async () => {
    assert.equal(await driver.value({ job: 'url', app: {} }), 'http://127.0.0.1:1/chat');
    for (const { about, names, ...input } of VECTORS.badArguments) {
      const { error, message } = await driver.ask({ app: {}, ...input });
      assert.equal(error, 'argument', about);
      assert.match(message, new RegExp(names, 'i'), about);
    }
  });
}

function testRealNode(name, driver, options, site) {
  const settings = { 'policy': 'public', 'hooks': ['messages', 'unread'], 'webhooks.unread_delay': 0.1 };

  async function story(app) {
    const credentials = { url: app.node.url, key: app.key, secret: app.secret };
    const run = (job, input) => driver.value({ job, app: credentials, ...input });
    const call = (path, fields, file) => run('call', { path, fields, file });
    const received = async (hook) => {
      const isWanted = (request) => request.hook === hook && request.headers['rc-app-key'] === app.key;
      const { body, headers } = await until(() => site.receiver.accepted.find(isWanted), `the webhook ${hook}`);
      return run('webhook', { body, headers });
    };

    // The back end creates a group, and Ann's token writes there and to one user.
    await call('user/getToken', { userId: 7, name: 'Bo' });
    await call('group/prepare', { groupId: 'bike', userId: ['ann', 7], title: '自行车 & more', text: null });
    const scope = { groups: true, private: [8], rooms: {} };
    const ann = await app.connectWith(await run('token', { userId: 'ann', options: { name: '安', scope } }));
    assert.equal(ann.welcome.name, '安');
    await ann.say(group('bike'), '**Still** for sale? 🚲', {
      content: { content: '**Still** for sale? 🚲', format: 'markdown' },
    });
    assert.equal(await ann.outcome(say(to('7'), 'hi')), 'out_of_scope');

    // Both kinds of webhook bodies.
    const [stored] = await received('messages');
    assert.equal(await run('text', { message: stored }), 'Still for sale? 🚲');
    const [unread] = await received('unread');
    assert.deepEqual([unread.userId, unread.subject.title], ['7', '自行车 & more']);
    assert.equal(await run('text', { message: unread.message }), 'Still for sale? 🚲');

    // An object and a boolean as they are.
    const answer = { fromUserId: 7, toGroupId: 'bike', objectName: 'RC:TxtMsg', content: { content: 'Yes' } };
    const { messageUIDs } = await call('message/group/publish', { ...answer, isIncludeSender: true });
    const { messageUID } = messageUIDs[0];
    const { message } = await call('message/get', { userId: 'ann', conversationType: 3, targetId: 'bike', messageUID });
    assert.equal(await run('text', { message }), 'Yes');

    for (const { about, source, text } of VECTORS.markdown) {
      const sent = await call('message/group/publish', { ...answer, content: { content: source, format: 'markdown' } });
      const wanted = {
        userId: 'ann',
        conversationType: 3,
        targetId: 'bike',
        messageUID: sent.messageUIDs[0].messageUID,
      };
      assert.equal(await run('text', await call('message/get', wanted)), text, about);
    }

    const { url } = await call('file/upload', { name: 'a b.bin', userId: null }, '00ff0d0a');
    const download = await fetch(new URL(url, app.node.url));
    assert.equal(Buffer.from(await download.arrayBuffer()).toString('hex'), '00ff0d0a');
    assert.match(download.headers.get('content-disposition'), /a%20b\.bin/);

    const incomplete = await driver.ask({
      job: 'call',
      app: credentials,
      path: 'group/join',
      fields: { userId: 'ann' },
    });
    assert.deepEqual([incomplete.code, incomplete.reason], [1002, 'groupId is required.']);
    const stranger = await driver.ask({ job: 'call', app: { ...credentials, secret: 'wrong' }, path: 'user/query' });
    assert.equal(stranger.code, 1004);
    assert.match(stranger.reason, /proof.* is wrong/i);
  }

  async function wrongClock(app) {
    const credentials = { url: app.node.url, key: app.key, secret: app.secret };
    for (const seconds of [60, -3600]) {
      const now = Math.floor(Date.now() / 1000) + seconds;
      const run = (input) => driver.value({ app: credentials, now, ...input });
      assert.equal((await run({ job: 'method', method: 'users.put', id: 'ann' })).id, 'ann');
      assert.equal((await run({ job: 'call', path: 'user/info', fields: { userId: 'ann' } })).code, 200);
      const token = await run({ job: 'tokenAfter', method: 'users.signOut', id: 'ann' });
      assert.equal(await app.admission(token), 'welcome', `${seconds} s`);
    }
  }

  async function revocations(app) {
    const run = (input) => driver.value({ app: { url: app.node.url, key: app.key, secret: app.secret }, ...input });
    const tokens = [await run({ job: 'token', userId: 7 })];
    for (const method of ['users.signOut', 'users.signOut', 'users.erase']) {
      const token = await run({ job: 'tokenAfter', method, id: 7 });
      assert.equal(await app.admission(token), 'welcome', method);
      for (const earlier of tokens) assert.equal(await app.admission(earlier), 'token_expired', method);
      tokens.push(token);
    }
  }

  site.test(`${name}: calls and later tokens work if the clock of the back end is wrong`, {}, wrongClock, options);
  site.test(`${name}: after signOut and erase, a new token works, and no earlier one`, {}, revocations, options);
  site.test(`${name}: a real node takes its tokens and calls, and sends it webhooks`, settings, story, options);
}

/** Declares all tests of one package. `script` is its driver in this directory, and `types` its file with the results. */
export function testPackage(site, { name, interpreter, script, types, skip }) {
  const driver = new Driver(interpreter, script);
  testVectors(name, driver, { skip });
  testTransport(name, driver, { skip });
  testCoverage(name, types, { skip }, site);
  testMethods(name, driver, { skip }, site);
  testRealNode(name, driver, { skip }, site);
}
