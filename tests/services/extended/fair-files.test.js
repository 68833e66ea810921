/** Many requests of one user do not hold up the files and forwarded polls of others. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { metric } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import { startBucket } from '../support/bucket.js';
import { at, download, request, startCluster, startNode } from '../support/files.js';

/** Requests of the greedy user. */
const MANY = 300;

/** Returns a function that uploads a file of the user in one request. */
async function uploader(node, name) {
  const { token } = await request(node, await node.token(name), 'POST', '/v1/uploads/token');
  const headers = { authorization: `UpToken ${token}` };
  return async () => (await fetch(`${node.url}/putb64/-1`, { method: 'POST', headers, body: 'QQ==' })).json();
}

describe('fair shares', () => {
  test('a list overtakes those of a user with hundreds of them', async (t) => {
    const node = await startNode(t);
    await Promise.all(Array.from({ length: MANY }, await uploader(node, 'eve')));
    const [eve, ann] = [await node.token('eve'), await node.token('ann')];
    const count = async (token) => (await request(node, token, 'GET', '/v1/files?limit=1000')).files.length;
    let open = MANY;
    const lists = Array.from({ length: MANY }, () => count(eve).finally(() => open--));
    await Promise.race(lists);
    assert.equal(await count(ann), 0);
    assert.ok(open > MANY / 3, `${open} lists are left`);
    assert.deepEqual(new Set(await Promise.all(lists)), new Set([MANY]));
  });

  test('the links of an app that the node no longer has are refused', async (t) => {
    const node = await startNode(t);
    const { url } = await (await uploader(node, 'ann'))();
    await node.kill();
    node.environment.HONGYAN_APPS = 'another:a-secret-of-another-app';
    await node.start();
    assert.equal((await download(at(node, url))).status, 403);
  });

  test('a session that does not poll has only some of the places for forwarded requests', async (t) => {
    const [east, west] = await startCluster(t, ['east', 'west']);
    const query = new URLSearchParams({ appId: 'test', sdkVer: '4.6.0', token: await east.token('eve') });
    const { sessionid } = await (await fetch(`${east.url}/websocket?${query}`)).json();
    const url = `${west.url}/websocket?messageid=1&header=82&sessionid=${sessionid}&topic=none&targetid=x`;
    const statuses = [];
    const send = async () => statuses.push((await fetch(url, { method: 'POST', body: '{}' })).status);
    const all = Array.from({ length: 2 * MANY }, send);
    await until(() => statuses.includes(503) || statuses.length === all.length);
    assert.ok(statuses.includes(503));
    await Promise.all(all);
  });

  test('all sessions of a user share a part of the way to a slow node', async (t) => {
    // East answers a user's first request at once, and the further ones slowly. A stopped node would lose its link.
    const [east, west] = await startCluster(t, ['east', 'west'], { 'limits.bytes_per_second': 30_000 });
    const post = (url, frame) => fetch(url, { method: 'POST', body: JSON.stringify(frame) });
    const begin = async (name, device) => {
      const hello = { t: 'hello', v: 1, device, token: await east.token(name) };
      return `${west.url}/v1/poll/${(await (await post(`${east.url}/v1/poll`, hello)).json()).sid}`;
    };
    const send = async (url) => (await post(url, { t: 'ping', padding: 'x'.repeat(200_000) })).status;
    const ann = await begin('ann', 'web');
    const eve = [];
    while (eve.length < 16) eve.push(await begin('eve', `web${eve.length}`));

    const flood = Promise.all(eve.map(send));
    assert.equal(await send(ann), 200);
    assert.ok((await flood).includes(503));
  });

  test('a user has only some of the requests to a slow bucket', async (t) => {
    let release;
    const held = new Promise((resolve) => (release = resolve));
    let waiting = 0;
    const wait = (step) => step === 'begin' && ++waiting && held;
    const node = await startNode(t, await startBucket(t, { wait }));
    const uploads = Array.from({ length: 40 }, await uploader(node, 'eve'));
    // Ann's upload follows all of eve's.
    await until(async () => waiting >= 16 && (await metric(node, 'hongyan_connections')) >= uploads.length);
    uploads.push((await uploader(node, 'ann'))());
    await until(() => waiting >= 17);
    const reached = waiting;
    release();
    assert.ok((await Promise.all(uploads)).every(({ url }) => url));
    assert.equal(reached, 17);
  });
});
