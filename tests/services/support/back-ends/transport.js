/** What a package sends, and what it does after each kind of failure. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { prove } from '../../../../sdk/js/server/proof.js';
import { freePort } from '../../../support/ports.js';
import { FakeNode } from './fake-node.js';
import { VECTORS } from './vectors.js';

const ANSWER = { answer: 42, tokensFrom: 1 };
const CALL = { job: 'call', path: 'group/join' };
const METHOD = { job: 'method', method: 'users.put', id: 'ann' };

const json = (status, body) => (response) => response.writeHead(status).end(JSON.stringify(body));
const refusal = (status, error) => json(status, { error, message: 'why' });
const hangUp = (response) => response.destroy();

/** Each failure has the answer, and the `code`, `kind` and `reason` that the caller gets. */
const NOT_FROM_A_NODE = [
  [(response) => response.writeHead(502).end('<h1>Bad Gateway</h1>'), 0, 'no_answer', /status 502/],
  [json(403, { error: 'Forbidden' }), 0, 'no_answer', /status 403/],
  [json(200, null), 0, 'no_answer', /status 200/],
  [json(200, []), 0, 'no_answer', /status 200/],
  [(response) => response.writeHead(307, { location: '/page' }).end(), 0, 'no_answer', /status 307/],
  [hangUp, 0, 'no_answer', /^no answer/],
];

const CALL_FAILURES = [
  ...NOT_FROM_A_NODE,
  [json(500, { code: 1000, errorMessage: 'busy.' }), 1000, null, /^busy\.$/],
  [json(429, { code: 1008, errorMessage: 'slower.' }), 1008, null, /^slower\.$/],
  [json(200, { code: 1015, errorMessage: 'not kept.' }), 1015, null, /^not kept\.$/],
  [json(401, { code: 1004, errorMessage: 'wrong.' }), 1004, null, /^wrong\.$/],
];

const BUSY = [
  [refusal(429, 'rate_limited'), 429, 'rate_limited', /^why$/],
  [refusal(503, 'unavailable'), 503, 'unavailable', /^why$/],
];

const TEMPORARY_FAILURES = [...NOT_FROM_A_NODE, ...BUSY];

const FINAL_FAILURES = [
  [refusal(400, 'invalid'), 400, 'invalid', /^why$/],
  [refusal(404, 'not_found'), 404, 'not_found', /^why$/],
  [refusal(500, 'internal'), 500, 'internal', /^why$/],
  [json(404, { code: 404, errorMessage: 'there is no such call. See /docs.' }), 404, 'old_node', /Upgrade/],
];

/** The vectors pin `prove`, so it can check the proofs of all packages. Returns the nonce. */
function checkProof({ target, headers, body }, route) {
  const [time, until, nonce] = headers['hongyan-proof'].split('.');
  const query = target.split('?')[1] ?? '';

  assert.equal(headers['app-key'], VECTORS.app.key);
  assert.equal(headers['hongyan-proof'], prove(VECTORS.app, { route, query, body }, { time, until }, nonce));
  assert.equal(until - time, 300_000, 'the timeout of the driver exceeds the longest validity');
  assert.match(nonce, /^[\w-]{16,64}$/);
  assert.ok(Math.abs(Date.now() - Number(time)) < 300_000, `${time} is not the present time in milliseconds`);
  assert.equal(headers.signature, undefined);
  return nonce;
}

function testRequests(name, driver, options) {
  test(`${name}: each method sends the request of its vectors, also through a proxy`, options, async (t) => {
    const node = await FakeNode.start(t, json(200, ANSWER));
    const app = { url: `${node.url}/chat/` };

    for (const { about, route, query = {}, body, isVoid, ...input } of VECTORS.methods) {
      const label = `${input.method}: ${about}`;
      assert.deepEqual(await driver.value({ job: 'method', app, ...input }), isVoid ? null : ANSWER, label);

      const request = node.requests.pop();
      const url = new URL(request.target, node.url);
      assert.equal(url.pathname, `/chat${route}`, label);
      assert.deepEqual(Object.fromEntries(url.searchParams), query, label);
      assert.deepEqual(input.file ? request.body.toString('hex') : JSON.parse(request.body), input.file ?? body, label);
      checkProof(request, route);
    }

    node.answer = json(200, { code: 200 });
    await driver.value({ ...CALL, app });
    checkProof(node.requests.pop(), '/group/join.json');
    assert.deepEqual(node.requests, []);
  });
}

function testFailures(name, driver, options) {
  async function checkFailures(t, request, path, failures, attempts) {
    const node = await FakeNode.start(t);
    for (const [answer, code, kind, reason] of failures) {
      node.answer = answer;
      const result = await driver.ask({ ...request, app: { url: node.url } });

      assert.deepEqual([result.error, result.code, result.kind], ['call', code, kind], result.message);
      assert.match(result.reason, reason);
      assert.equal(result.message, `${path} failed with code ${code}: ${result.reason}`);
      assert.equal(node.requests.splice(0).length, attempts, result.message);
      assert.equal(result.pauses.length, attempts - 1, result.message);
    }
  }

  test(`${name}: a failed call has a code and a reason, and is not repeated`, options, (t) =>
    checkFailures(t, CALL, 'group/join', CALL_FAILURES, 1),
  );

  test(`${name}: a method is repeated twice, but only after a temporary failure`, options, async (t) => {
    await checkFailures(t, METHOD, 'users/put', TEMPORARY_FAILURES, 3);
    await checkFailures(t, METHOD, 'users/put', FINAL_FAILURES, 1);
  });

  test(`${name}: a message is repeated only with a key, after a pause and with a new proof`, options, async (t) => {
    const fields = { room: 'live', from: 'ann', text: 'Hi' };
    const send = { job: 'method', method: 'messages.send', fields };
    await checkFailures(t, send, 'messages/send', TEMPORARY_FAILURES, 1);
    for (const key of [null, '']) {
      await checkFailures(t, { ...send, fields: { ...fields, key } }, 'messages/send', TEMPORARY_FAILURES, 1);
    }

    const answers = [hangUp, refusal(503, 'unavailable'), json(200, { id: 'm1' })];
    const node = await FakeNode.start(t, (response) => answers.shift()(response));
    const { value, pauses } = await driver.ask({ ...send, fields: { ...fields, key: '0' }, app: { url: node.url } });

    assert.deepEqual(value, { id: 'm1' });
    assert.ok(pauses[0] >= 0.5 && pauses[0] <= 0.75, `the first pause is ${pauses[0]} s`);
    assert.ok(pauses[1] >= 1 && pauses[1] <= 1.5, `the second pause is ${pauses[1]} s`);
    assert.equal(new Set(node.requests.map((request) => checkProof(request, '/api/messages/send'))).size, 3);
    assert.equal(new Set(node.requests.map(({ body }) => String(body))).size, 1);
  });

  test(`${name}: an upload is repeated only if a node has refused it for now`, options, async (t) => {
    const upload = { job: 'method', method: 'files.upload', file: '00', fields: { from: 'ann', name: 'a.bin' } };
    await checkFailures(t, upload, 'files/upload', BUSY, 3);
    await checkFailures(t, upload, 'files/upload', [...NOT_FROM_A_NODE, ...FINAL_FAILURES], 1);
  });

  test(`${name}: a timeout can have a fraction of a millisecond, or last 24 days`, options, async (t) => {
    const node = await FakeNode.start(t, json(200, ANSWER));
    for (const timeout of [600.0005, 24 * 86_400]) {
      assert.deepEqual(await driver.value({ ...METHOD, app: { url: node.url, timeout } }), ANSWER);
    }
  });

  test(`${name}: a proof ends with the timeout, and is made once more by the node's clock`, options, async (t) => {
    const { now } = VECTORS;
    const node = await FakeNode.start(t, json(401, { code: 1004, errorMessage: 'expired.', nodeTime: 7000 }));
    const { code } = await driver.ask({ ...CALL, now, app: { url: node.url, timeout: 90 } });

    assert.equal(code, 1004);
    const times = ({ headers }) => [headers.timestamp, ...headers['hongyan-proof'].split('.', 2)].map(Number);
    assert.deepEqual(node.requests.map(times), [
      [now * 1000, now * 1000, (now + 90) * 1000],
      [now * 1000, 7000, 97_000],
    ]);
  });

  test(`${name}: a node that is silent or unreachable has the code 0`, options, async (t) => {
    const silent = await FakeNode.start(t, () => {});
    for (const app of [{ url: silent.url, timeout: 0.2 }, { url: `http://127.0.0.1:${await freePort()}` }]) {
      const { code, kind, reason, pauses } = await driver.ask({ ...CALL, app });
      assert.deepEqual([code, kind, pauses], [0, 'no_answer', []]);
      assert.match(reason, /^no answer/);
    }
  });
}

export function testTransport(name, driver, options) {
  testRequests(name, driver, options);
  testFailures(name, driver, options);
}
