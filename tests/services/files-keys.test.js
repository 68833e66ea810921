/** Pages that use a key twice, and the names of files as HTTP libraries send them. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { beginForm } from './support/features.js';
import { apiUpload, assertContent, download, request, restart, startCluster, startNode } from './support/files.js';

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
  test('each user finds the newest own file at any node', async (t) => {
    const [a, b] = await startCluster(t, ['a', 'b']);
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

  test('a file keeps its name in the forms of .NET, and a name in an unknown encoding is refused', async (t) => {
    const node = await startNode(t);
    const name = '年度报告.txt';
    const [word, extended] = [
      `filename="=?utf-8?B?${Buffer.from(name).toString('base64')}?="`,
      `filename*=utf-8''${encodeURIComponent(name)}`,
    ];
    const upload = (parameters) => {
      const parts = ['--b\r\nContent-Disposition: form-data; name=file; ', parameters, '\r\n\r\nhello\r\n--b--\r\n'];
      return apiUpload(node, {}, new Blob(parts, { type: 'multipart/form-data; boundary="b"' }));
    };
    const refused = await upload(Buffer.from('filename="\xc4\xea\xb6\xc8\xb1\xa8\xb8\xe6.txt"', 'latin1'));
    assert.match(refused.errorMessage, /filename is not UTF-8/);
    for (const parameters of [`${word}; ${extended}`, word, extended, "filename*=gbk''%C4%EA%B6%C8%B1%A8%B8%E6.txt"]) {
      const file = await upload(parameters);
      assert.equal(file.name, name, `${parameters}`);
      assert.ok((await download(file.url)).headers.get('content-disposition').endsWith(encodeURIComponent(name)));
    }
  });
});
