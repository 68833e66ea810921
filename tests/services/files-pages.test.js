/** Existing pages: `getFileToken`, `getFileUrl`, and the requests of RongCloud's upload script. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { FakePage, plain } from '../../sdk/js/test/support/page.js';
import { ask } from '../../sdk/js/test/support/rong-pages.js';
import { until } from '../support/wait.js';
import { MIB, PNG, assertContent, download, onDisk, startCluster, startNode, user } from './support/files.js';

async function connected(t, node, name) {
  const page = new FakePage({ navi: node.url, token: await node.token(name), isConnected: false }).load('RongIMLib.js');
  page.run(`RongIMClient.init('test', null, { navi });
    RongIMClient.setConnectionStatusListener({ onChanged() {} });
    RongIMClient.setOnReceiveMessageListener({ onReceived() {} });
    RongIMClient.connect(token, { onSuccess() { isConnected = true; }, onTokenIncorrect() {}, onError() {} });`);
  t.after(() => page.run('RongIMClient.getInstance().disconnect()'));
  await until(() => page.window.isConnected);
  const {
    ok: [{ token }],
  } = await ask(page, 'getFileToken', 4, '$cb');
  return {
    page,
    token,
    link: async (...values) => (await ask(page, 'getFileUrl', 4, ...values, '$cb')).ok[0].downloadUrl,
  };
}

async function post(url, body, token) {
  const response = await fetch(url, { method: 'POST', body, headers: token && { authorization: `UpToken ${token}` } });
  return { status: response.status, ...(await response.json()) };
}

function form(fields) {
  const data = new FormData();
  for (const [name, value] of Object.entries(fields)) data.append(name, value);
  return data;
}

test('a form with its token after the file, and a picture in base64', async (t) => {
  const node = await startNode(t);
  const { page, token, link } = await connected(t, node, 'ann');
  const bytes = Buffer.concat([PNG, randomBytes(2 * MIB)]);
  const posted = await post(node.url, form({ key: 'k1.png', file: new File([bytes], '照片 "1".png'), token }));
  assert.deepEqual(
    [posted.status, posted.key, posted.name, posted.size],
    [200, 'k1.png', '照片 "1".png', bytes.length],
  );
  await assertContent(await link('k1.png', null), bytes);
  const bo = await connected(t, node, 'bo');
  assert.deepEqual(plain(await ask(bo.page, 'getFileUrl', 4, 'k1.png', null, '$cb')), { error: [41002] });
  assert.equal(await link('k1.png'), await bo.link(posted.hash, posted.name));
  assert.match(
    (await download(await link('k1.png', 'a b.png'))).headers.get('content-disposition'),
    /filename="a b\.png"/,
  );
  await post(node.url, form({ token, key: 'k1.png', file: new Blob(['other']) }));
  await assertContent(await link('k1.png', null), 'other');

  const { hash } = await post(`${node.url}/putb64/-1`, bytes.toString('base64'), token);
  await assertContent(await link(hash, null), bytes);
  assert.deepEqual(plain(await ask(page, 'getFileUrl', 4, 'unknown', null, '$cb')), { error: [41002] });
  assert.deepEqual(plain(await ask(page, 'getFileToken', 9, '$cb')), { error: [41001] });
  const preflight = await fetch(node.url, {
    method: 'OPTIONS',
    headers: { origin: 'https://app.example', 'access-control-request-method': 'POST' },
  });
  assert.deepEqual(
    [preflight.status, preflight.headers.get('access-control-allow-origin')],
    [204, 'https://app.example'],
  );
});

test('the message classes for files keep their fields', async (t) => {
  const node = await startNode(t);
  const [{ page }, bo] = [await connected(t, node, 'ann'), await user(t, node, 'bo')];
  for (const [name, type, fields] of [
    ['ImageMessage', 'RC:ImgMsg', { content: 'dGh1bWI=', imageUri: 'u' }],
    ['FileMessage', 'RC:FileMsg', { name: 'a.pdf', size: 5, type: 'pdf', fileUrl: 'u' }],
    ['GIFMessage', 'RC:GIFMsg', { gifDataSize: 5, remoteUrl: 'u', width: 2, height: 3 }],
    ['SightMessage', 'RC:SightMsg', { content: 'dGh1bWI=', sightUrl: 'u', duration: 4, size: 5, name: 'a.mp4' }],
    ['HQVoiceMessage', 'RC:HQVCMsg', { remoteUrl: 'u', duration: 4, type: 'aac' }],
  ]) {
    const {
      ok: [sent],
    } = await ask(page, 'sendMessage', 1, 'bo', new page.window.RongIMLib[name](fields), '$cb');
    const message = (await bo.history(1, 'ann', { limit: 1 })).messages[0];
    assert.deepEqual([sent.messageType, message.type, message.content], [name, type, fields]);
  }
});

test('invalid requests of the script store nothing', async (t) => {
  const node = await startNode(t, { 'files.max_size': 1, origins: 'https://app.example' });
  const ann = await user(t, node, 'ann');
  const [{ token }, file] = [await ann.uploadToken(), new Blob(['x'])];
  for (const [path, body, authorization, code] of [
    ['', form({ file }), undefined, 'bad_token'],
    ['', form({ file, token: ann.userToken }), undefined, 'bad_token'],
    ['', form({ token }), undefined, 'bad_request'],
    ['', form({ token, file: new Blob([]) }), undefined, 'empty_file'],
    ['', form({ file: new Blob([randomBytes(MIB + 1)]), token }), undefined, 'too_large'],
    ['', form({ token, file, second: file }), undefined, 'bad_request'],
    ['/putb64/-1', 'not base64!', token, 'bad_request'],
    ['/putb64/2', 'eA==', token, 'wrong_length'],
    ['/putb64/-1', 'eA==', undefined, 'bad_token'],
    ['/mkblk/2', 'x', token, 'wrong_length'],
    ['/mkfile/1', 'x', token, 'bad_request'],
  ])
    assert.equal((await post(node.url + path, body, authorization)).code, code, path);
  await until(() => onDisk(node).length === 0);
  const foreign = await fetch(node.url, {
    method: 'OPTIONS',
    headers: { origin: 'https://other.example', 'access-control-request-method': 'POST' },
  });
  assert.equal(foreign.headers.get('access-control-allow-origin'), null);
});

test('the blocks of a large file can go to different nodes', async (t) => {
  const nodes = await startCluster(t, ['a', 'b']);
  const { token, link } = await connected(t, nodes[0], 'ann');
  const [bytes, contexts] = [randomBytes(9 * MIB), []];
  for (let i = 0; i < 3; i += 1) {
    const block = bytes.subarray(4 * MIB * i, 4 * MIB * (i + 1));
    contexts.push((await post(`${nodes[i % 2].url}/mkblk/${block.length}?chunk=${i}&chunks=3`, block, token)).ctx);
  }
  const key = Buffer.from('大??.zip').toString('base64').replaceAll('/', '_').replaceAll('+', '-');
  const path = `/mkfile/${bytes.length}/key/${key}/fname/${key}`;
  assert.equal(
    (await post(nodes[1].url + path, contexts.join(), (await connected(t, nodes[1], 'bo')).token)).code,
    'incomplete',
  );
  assert.equal((await post(nodes[1].url + path, contexts.join(), token)).status, 200);
  await assertContent(await link('大??.zip', null), bytes);
});
