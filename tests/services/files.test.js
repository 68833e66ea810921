/** Files on the disk of one node: uploads, downloads, limits and deletion. */

import assert from 'node:assert/strict';
import { createHmac, randomBytes } from 'node:crypto';
import { statfsSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { environment } from '../support/real-node.js';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import {
  MIB,
  PNG,
  apiUpload,
  assertContent,
  download,
  onDisk,
  portOf,
  request,
  run,
  startNode,
  startProxy,
  user,
} from './support/files.js';

const code = (wanted) => (error) => (assert.equal(error.code, wanted, error.message), true);
const refusal = async (response) => [(response = await response).status, (await response.json()).code];

test('a file of any size arrives unchanged, with progress up to its size', async (t) => {
  const ann = await user(t, await startNode(t), 'ann');
  for (const size of [1, MIB - 1, MIB, 3 * MIB + 1]) {
    const [bytes, progress] = [randomBytes(size), []];
    const file = await ann.upload(new File([bytes], 'a.bin'), { onProgress: ({ loaded }) => progress.push(loaded) });
    assert.deepEqual([Object.keys(file), file.name, file.size], [['url', 'name', 'size', 'type'], 'a.bin', size]);
    assert.deepEqual([progress[0], progress.at(-1), progress], [0, size, progress.toSorted((a, b) => a - b)]);
    await assertContent(file.url, bytes);
  }
  await assert.rejects(ann.upload(new Blob([])), code('empty_file'));
  await assert.rejects(ann.upload('text'), TypeError);
});

test('downloads have ranges and validators', async (t) => {
  const bytes = randomBytes(2 * MIB + 10);
  const { url } = await (await user(t, await startNode(t), 'ann')).upload(new Blob([bytes]));
  const size = bytes.length;
  for (const [range, start, end] of [
    ['0-0', 0, 1],
    ['5-', 5, size],
    ['-7', size - 7, size],
    [`${MIB - 1}-${MIB}`, MIB - 1, MIB + 1],
    ['9-99999999999999999999', 9, size],
  ]) {
    const got = await download(url, { range: `bytes=${range}` });
    assert.deepEqual([got.status, got.headers.get('content-range')], [206, `bytes ${start}-${end - 1}/${size}`]);
    assert.ok(got.bytes.equals(bytes.subarray(start, end)), range);
  }
  const beyond = await download(url, { range: `bytes=${size}-` });
  assert.deepEqual([beyond.status, beyond.headers.get('content-range')], [416, `bytes */${size}`]);
  const { headers } = await fetch(url, { method: 'HEAD' });
  assert.deepEqual([headers.get('content-length'), headers.get('accept-ranges')], [`${size}`, 'bytes']);
  assert.equal(headers.get('cache-control'), 'private, max-age=60');
  for (const [sent, status] of [
    [{ 'if-none-match': `W/${headers.get('etag')}` }, 304],
    [{ 'if-modified-since': headers.get('last-modified') }, 304],
    [{ 'if-none-match': '"other"' }, 200],
    [{ range: 'bytes=0-1', 'if-range': '"other"' }, 200],
    [{ range: 'bytes=0-1', 'if-range': headers.get('etag') }, 206],
    [{ range: 'bytes=0-1,5-6' }, 200],
  ])
    assert.equal((await download(url, sent)).status, status, JSON.stringify(sent));
});

test('the content decides the type, and only media and PDF are shown', async (t) => {
  const ann = await user(t, await startNode(t), 'ann');
  for (const [content, type, kind] of [
    [PNG, 'image/png', 'inline'],
    ['%PDF-1.7\n', 'application/pdf', 'inline'],
    ['#!AMR\n<', 'audio/amr', 'inline'],
    ['<!DOCTYPE html><script>1</script>', 'text/html', 'attachment'],
    ['<script>1</script>', 'text/plain', 'attachment'],
    ['<svg xmlns="http://www.w3.org/2000/svg"><script>1</script></svg>', 'image/svg+xml', 'attachment'],
    ['<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg"/>', 'image/svg+xml', 'attachment'],
  ]) {
    const file = await ann.upload(new File([content], 'photo.jpg', { type: 'image/jpeg' }));
    const { headers } = await download(file.url);
    assert.deepEqual(
      [file.type, headers.get('content-type'), headers.get('content-disposition').split(';')[0]],
      [type, type, kind],
    );
    assert.equal(headers.get('x-content-type-options'), 'nosniff');
    assert.equal(/sandbox/.test(headers.get('content-security-policy')), kind === 'attachment');
    assert.match((await download(`${file.url}?download`)).headers.get('content-disposition'), /^attachment/);
  }
});

test('names stay text and never become paths', async (t) => {
  const node = await startNode(t);
  const ann = await user(t, node, 'ann');
  const long = '雁'.repeat(255);
  for (const [name, saved] of [
    ['季度 报告 😀.pdf'],
    ['تقرير.txt'],
    ['a"; filename="b.exe'],
    ['100%25.txt'],
    [long],
    ['../../etc/x', '.._.._etc_x'],
    ['C:\\x', 'C:_x'],
    ['a\r\nSet-Cookie: b', 'a__Set-Cookie: b'],
    ['..', 'file'],
    ['a\u202egpj.exe', 'a_gpj.exe'],
  ]) {
    const file = await ann.upload(new Blob(['x']), { name });
    const [, encoded] = /^attachment; filename="[ !#-:<-~]*"; filename\*=UTF-8''([\w.~%-]+)$/.exec(
      (await download(file.url)).headers.get('content-disposition'),
    );
    assert.deepEqual([file.name, decodeURIComponent(encoded)], [name, saved ?? name]);
  }
  assert.ok(onDisk(node).every((path) => /\/files\/[0-9a-f]{2}\/[0-9a-f]{32}$/.test(path)));
  await assert.rejects(ann.upload(new Blob(['x']), { name: `${long}x` }), /256 characters/);
});

test('limits per file, user and app are refused before any bytes, and deleting frees the space', async (t) => {
  const node = await startNode(t, { 'files.max_size': 2, 'files.user_quota': 3, 'files.app_quota': 4 });
  const [ann, bo] = [await user(t, node, 'ann'), await user(t, node, 'bo')];
  const begin = (one, size) => request(node, one.userToken, 'POST', '/v1/uploads', { size });
  assert.match((await begin(ann, 2 * MIB + 1)).msg, /files\.max_size/);
  for (const size of [-1, 1.5, '1', null]) assert.equal((await begin(ann, size)).code, 'bad_request');
  const file = await ann.upload(new Blob([randomBytes(2 * MIB)]));
  const racing = await Promise.all(Array.from({ length: 10 }, () => begin(ann, MIB)));
  assert.equal(racing.filter(({ status }) => status === 200).length, 1);
  await node.kill();
  await node.start();
  assert.match((await begin(ann, 1)).msg, /files\.user_quota/);
  assert.match((await begin(bo, MIB + 1)).msg, /files\.app_quota/);
  assert.match((await apiUpload(node, {}, randomBytes(MIB + 1))).errorMessage, /files\.app_quota/);
  await assert.rejects(bo.deleteFile(file.url), code('not_allowed'));
  await ann.deleteFile(file.url);
  await ann.deleteFile(file.url);
  assert.deepEqual(await refusal(fetch(file.url)), [410, 'gone']);
  assert.equal((await begin(ann, 2 * MIB)).status, 200);
});

test('wrong lengths and altered links store nothing', async (t) => {
  const node = await startNode(t);
  const [token, bytes] = [await node.token('ann'), randomBytes(1000)];
  const {
    id,
    parts: [part],
  } = await request(node, token, 'POST', '/v1/uploads', { size: 1000 });
  const put = (url, body) => fetch(node.url + url, { method: 'PUT', body, duplex: 'half' });
  for (const size of [0, 999, 1001]) {
    assert.deepEqual(await refusal(put(part.url, randomBytes(size))), [400, 'wrong_length']);
    assert.deepEqual(await refusal(put(part.url, new Blob([randomBytes(size)]).stream())), [400, 'wrong_length']);
  }
  for (const url of [
    part.url.replace('/1?', '/2?'),
    part.url.replace('expires=', 'expires=1'),
    part.url.slice(0, -1),
    part.url.split('?')[0],
  ]) {
    assert.deepEqual(await refusal(put(url, bytes)), [403, 'bad_link']);
  }
  const expires = Math.floor(Date.now() / 1000) - 1;
  const signature = createHmac('sha256', environment.HONGYAN_APPS.split(':')[1])
    .update(`hongyan-part\0${id}/1/${expires}`)
    .digest()
    .subarray(0, 16);
  assert.deepEqual(
    await refusal(
      put(`${part.url.split('?')[0]}?expires=${expires}&signature=${signature.toString('base64url')}`, bytes),
    ),
    [403, 'link_expired'],
  );
  const cut = connect(portOf(node.url), '127.0.0.1').end(
    `PUT ${part.url} HTTP/1.1\r\nhost: x\r\ncontent-length: 1000\r\n\r\nonly this`,
  );
  await new Promise((resolve) => cut.resume().on('close', resolve));
  assert.equal((await request(node, token, 'POST', `/v1/uploads/${id}/finish`)).code, 'incomplete');
  assert.deepEqual(await refusal(fetch(`${node.url}/v1/files/${id}`)), [404, 'not_found']);

  assert.equal((await put(part.url, bytes)).status, 200);
  assert.equal((await put(part.url, randomBytes(1000))).status, 200);
  assert.equal((await request(node, await node.token('bo'), 'POST', `/v1/uploads/${id}/finish`)).code, 'not_found');
  const file = await request(node, token, 'POST', `/v1/uploads/${id}/finish`);
  assert.deepEqual(await request(node, token, 'POST', `/v1/uploads/${id}/finish`), file);
  assert.deepEqual(await refusal(put(part.url, randomBytes(1000))), [409, 'exists']);
  await assertContent(file.url, bytes);
  for (const url of [
    file.url.slice(0, -1),
    `${file.url}0`,
    file.url.replace(/.$/, (c) => (c === '0' ? '1' : '0')),
    `${node.url}/v1/files/..%2f..%2fapps.toml`,
  ]) {
    assert.deepEqual(await refusal(fetch(url)), [404, 'not_found']);
  }
});

test('uploads need a valid token of a user who is not banned', async (t) => {
  const node = await startNode(t);
  const begin = async (token) => (await request(node, token, 'POST', '/v1/uploads', { size: 1 })).code;
  const [ann, bo] = [await node.token('ann'), await node.token('bo')];
  const { token: limited } = await request(node, ann, 'POST', '/v1/uploads/token');
  assert.deepEqual([await begin('x'), await begin(limited), await begin(ann)], ['bad_token', 'bad_token', undefined]);
  await node.api('user/block', { userId: 'ann', minute: '1' });
  await node.api('user/token/expire', { userId: 'bo', time: `${Date.now() + 1}` });
  assert.deepEqual([await begin(ann), await begin(bo)], ['banned', 'bad_token']);
});

test('files leave the reserve to messages', async (t) => {
  const { bavail, bsize } = statfsSync(tmpdir());
  const node = await startNode(t, { 'files.reserve': Math.ceil((2 * bavail * bsize) / MIB) });
  const ann = await user(t, node, 'ann');
  await assert.rejects(ann.upload(new Blob(['x'])), code('disk_full'));
  assert.match((await apiUpload(node, {}, 'x')).errorMessage, /disk space/);
  assert.deepEqual(onDisk(node), []);
  await ann.send(text('chat goes on'));
});

test('links are right below a sub-path', async (t) => {
  const node = await startNode(t, { 'proxy.trusted': '127.0.0.1' });
  const proxy = createServer((near, response) => {
    const headers = { ...near.headers, 'x-forwarded-prefix': '/im' };
    near.pipe(
      forward(node.url + near.url.replace(/^\/im/, ''), { method: near.method, headers }, (far) =>
        far.pipe(response.writeHead(far.statusCode, far.headers)),
      ).on('error', () => response.destroy()),
    );
  });
  await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  t.after(() => proxy.close().closeAllConnections());
  const url = `http://127.0.0.1:${proxy.address().port}/im`;
  const ann = await user(t, node, 'ann', { url, transports: ['poll'] });
  for (const file of [await ann.upload(new Blob(['x'])), await apiUpload({ url }, {}, 'x')]) {
    assert.deepEqual([file.url.slice(0, -32), ann.fileUrl(file.url)], [`${url}/v1/files/`, file.url]);
    await assertContent(file.url, 'x');
  }
});

test('cancelled and unfinished uploads and old files are deleted', async (t) => {
  const lasting = await startNode(t);
  const controller = new AbortController();
  const cancel = ({ loaded }) => loaded > 0 && controller.abort();
  const upload = (await user(t, lasting, 'ann')).upload(new Blob([randomBytes(8 * MIB)]), {
    signal: controller.signal,
    onProgress: cancel,
  });
  await assert.rejects(upload, { name: 'AbortError' });
  await until(() => onDisk(lasting).length === 0);

  const node = await startNode(t, { 'files.upload_timeout': 4, 'files.retention': 4 / 86_400 });
  const ann = await user(t, node, 'ann');
  const { url } = await ann.upload(new Blob(['x']));
  const { id } = await request(node, ann.userToken, 'POST', '/v1/uploads', { size: 5 });
  await until(() => onDisk(node).length === 0);
  assert.deepEqual(await refusal(fetch(url)), [410, 'gone']);
  assert.equal((await request(node, ann.userToken, 'GET', `/v1/uploads/${id}`)).code, 'gone');
});

test('a failed upload continues with the next call', async (t) => {
  const node = await startNode(t);
  let sent = 0;
  const proxy = await startProxy(
    t,
    () => portOf(node.url),
    (bytes) => {
      if (sent < 8 * MIB && (sent += bytes) >= 8 * MIB) Object.assign(proxy, { isDown: true }).cut();
    },
  );
  const [ann, bytes] = [await user(t, node, 'ann', { url: proxy.url }), randomBytes(12 * MIB)];
  const [blob, progress] = [new Blob([bytes]), []];
  // On a busy machine, the timeout can end a call before the proxy does.
  while (!proxy.isDown) await assert.rejects(ann.upload(blob, { timeout: 500 }), code('network'));
  proxy.isDown = false;
  const file = await ann.upload(blob, { onProgress: ({ loaded }) => progress.push(loaded) });
  assert.ok(progress[0] >= 4 * MIB, `${progress}`);
  await assertContent(file.url, bytes);
});

test('back ends upload, list and delete the files of their app', async (t) => {
  const other = 'other:another-test-secret';
  const node = await startNode(t, {
    apps: `${environment.HONGYAN_APPS},${other}`,
    'files.public_url': 'https://im.example.com/chat/',
  });
  const bytes = Buffer.concat([PNG, randomBytes(40 * MIB)]);
  const local = ({ url }) => url.replace('https://im.example.com/chat', node.url);
  const raw = await apiUpload(node, { name: '图.png' }, bytes);
  assert.deepEqual(
    { ...raw, url: raw.url.slice(0, -32) },
    { code: 200, url: 'https://im.example.com/chat/v1/files/', name: '图.png', size: bytes.length, type: 'image/png' },
  );
  await assertContent(local(raw), bytes);
  const form = new FormData();
  form.append('file', new File([bytes], '报告.png'));
  form.append('userId', 'ann');
  const posted = await apiUpload(node, {}, form);
  assert.equal(posted.name, '报告.png');
  await assertContent(local(posted), bytes);
  const streamed = await apiUpload(node, { userId: 'ann' }, new Blob(['of unknown length']).stream());
  assert.match((await apiUpload(node, {}, '')).errorMessage, /empty/);

  const first = await node.api('file/query', { userId: 'ann', size: '1' });
  const second = await node.api('file/query', { userId: 'ann', size: '1', after: first.next });
  assert.deepEqual(
    [[...first.files, ...second.files].map(({ url }) => url), second.next],
    [[posted.url, streamed.url].sort(), undefined],
  );
  assert.equal((await apiUpload(node, { url: posted.url }, undefined, other, 'delete')).code, 1002);
  for (const { url } of [raw, posted, streamed]) assert.equal((await node.api('file/delete', { url })).code, 200);
  await until(() => onDisk(node).length === 0);
});

test('check stores and fetches a file', async (t) => {
  const node = await startNode(t);
  const { code: status, text: output } = await run([
    'check',
    '--data',
    node.data,
    '--listen',
    new URL(node.url).host,
    '--admin-listen',
    'off',
  ]);
  assert.deepEqual([status, /A file was stored on the disk/.test(output)], [0, true], output);
});
