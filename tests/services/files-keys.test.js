/** Pages that use a key twice, and the names of files as HTTP libraries send them. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, test } from 'node:test';
import { beginForm } from './support/features.js';
import { MIB, apiUpload, assertContent, download, request, restart, startCluster, startNode } from './support/files.js';
import { startBucket } from './support/bucket.js';

/** A user of a page that uses the name of a file as its key. */
async function page(node, name) {
  const token = await node.token(name);
  const { token: uploadToken } = await request(node, token, 'POST', '/v1/uploads/token');
  return {
    upload: (bytes, at = node) => beginForm(at, bytes, { key: 'image.jpg' }).finish(uploadToken),
    find: (at = node) => request(at, token, 'GET', '/v1/uploads?key=image.jpg'),
  };
}

describe('keys and names', { concurrency: true }, () => {
  for (const place of ['disk', 'bucket']) {
    test(`the same user can send the same file again, and nobody replaces it: ${place}`, async (t) => {
      const node = await startNode(t, place === 'bucket' ? await startBucket(t) : {});
      const [ann, bo, bytes] = [await page(node, 'ann'), await page(node, 'bo'), randomBytes(2 * MIB + 1)];
      const first = await ann.upload(bytes);
      assert.equal(first.status, 200);
      assert.deepEqual(await ann.upload(bytes), first);
      const changed = Buffer.from(bytes);
      changed[2 * MIB] ^= 1;
      for (const [user, content] of [
        [ann, changed],
        [ann, bytes.subarray(1)],
        [bo, bytes],
      ])
        assert.equal((await user.upload(content)).code, 'exists');
      await assertContent((await bo.find()).url, bytes);
    });
  }

  test('with files.key_scope = user, each user finds the newest own file at any node', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b'], { 'files.key_scope': 'user' });
    const [ann, bo, cy] = [await page(a, 'ann'), await page(a, 'bo'), await page(a, 'cy')];
    const sent = [];
    for (const [user, content, from, to] of [
      [ann, 'first', a, b],
      [bo, 'of bo', b, a],
      [ann, 'second', b, a],
      [ann, 'first', a, b],
    ]) {
      sent.push([(await user.upload(content, from)).url, content]);
      await assertContent((await user.find(to)).url, content);
    }
    for (const [url, content] of sent) await assertContent(url, content);
    assert.equal((await cy.find()).code, 'not_found');
    await restart(b);
    await assertContent((await bo.find(b)).url, 'of bo');
  });

  test('the keys of the app are still found after a change to files.key_scope = user', async (t) => {
    const [node] = await startCluster(t, ['a']);
    const [ann, bo] = [await page(node, 'ann'), await page(node, 'bo')];
    await ann.upload('old');
    await restart(node, { 'files.key_scope': 'user' });
    await ann.upload('new');
    await assertContent((await ann.find()).url, 'new');
    await assertContent((await bo.find()).url, 'old');
  });

  test('a file keeps its name in the forms of .NET and of Windows', async (t) => {
    const node = await startNode(t);
    const name = '年度报告.txt';
    const [word, extended] = [
      `filename="=?utf-8?B?${Buffer.from(name).toString('base64')}?="`,
      `filename*=utf-8''${encodeURIComponent(name)}`,
    ];
    for (const parameters of [
      `${word}; ${extended}`,
      word,
      extended,
      Buffer.from('filename="\xc4\xea\xb6\xc8\xb1\xa8\xb8\xe6.txt"', 'latin1'),
    ]) {
      const parts = ['--b\r\nContent-Disposition: form-data; name=file; ', parameters, '\r\n\r\nhello\r\n--b--\r\n'];
      const file = await apiUpload(node, {}, new Blob(parts, { type: 'multipart/form-data; boundary="b"' }));
      assert.equal(file.name, name, `${parameters}`);
      assert.ok((await download(file.url)).headers.get('content-disposition').endsWith(encodeURIComponent(name)));
    }
  });
});
