/** Who can store files: clients without a token, the user `*`, and the users of an app that changes. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { describe, test } from 'node:test';
import { needs } from '../../support/needs.js';
import { KEY } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { Backend } from '../support/backend.js';
import { beginForm, start, succeeds, vendorClient } from '../support/features.js';
import { MIB, apiUpload, assertContent, at, download, onDisk, request } from '../support/files.js';
import { decode } from '../support/rong-client.js';

const stored = (node) =>
  onDisk(node).reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);

describe('access to files', { concurrency: true }, () => {
  test('large forms need an address that has asked any node for a token', { skip: needs('linux') }, async (t) => {
    const { east, west } = await start(t, { count: 2 });
    const [large, stranger] = [Buffer.alloc(9 * MIB), { from: '127.0.0.2' }];
    assert.equal((await beginForm(west, large).finish('none')).code, 'too_large');
    const ann = await vendorClient(east, await east.token('ann'));
    const token = `${decode((await ann.query('qnTkn', '', { 1: 4 })).body)[2][0]}`;
    await ann.close();
    assert.match(
      (await beginForm(west, large, stranger).finish(token)).msg,
      /more than 8 MiB .* address that has asked for the token/,
    );
    await until(() => stored(west) === 0);

    const waiting = beginForm(west, Buffer.alloc(6 * MIB), stranger);
    // Wait for the whole file. If part of it arrived later, the node could refuse this form instead of the next one.
    await until(() => stored(west) === 6 * MIB);
    assert.equal((await beginForm(west, Buffer.alloc(4 * MIB), stranger).finish('none')).code, 'busy');
    const { url } = await beginForm(west, large).finish(token);
    await assertContent(url, large);
    assert.equal((await waiting.finish('none')).code, 'bad_token');
    assert.equal((await beginForm(west, Buffer.alloc(7 * MIB), stranger).finish(token)).status, 200);
  });

  test('an upload that is under way ends with an erasure', async (t) => {
    const { node } = await start(t);
    const token = await node.token('ann');
    const upToken = `UpToken ${(await request(node, token, 'POST', '/v1/uploads/token')).token}`;
    const uploads = [
      ['/putb64/-1', upToken, 'AAAAAAAA'],
      ['/mkblk/8', upToken, 'AAAAAAAA'],
      ['/v1/uploads', `Bearer ${token}`, '{"size":8}'],
    ].map(([path, authorization, body]) => {
      const outgoing = httpRequest(node.url + path, {
        method: 'POST',
        headers: { authorization, 'content-length': body.length },
      });
      outgoing.write(body.slice(0, 4));
      return async () => (await once(outgoing.end(body.slice(4)), 'response'))[0].resume().statusCode;
    });
    await until(() => onDisk(node).length === 2);
    await node.backend.call('user/erase', { userId: 'ann' });
    assert.deepEqual(await Promise.all(uploads.map((finish) => finish())), [401, 401, 401]);
    await until(() => onDisk(node).length === 0);
  });

  test('two nodes that accept the same key keep both files', async (t) => {
    const { east, west } = await start(t, { count: 2 });
    const tokens = { ann: await east.token('ann'), bo: await west.token('bo'), cy: await west.token('cy') };
    const upload = async (node, name) =>
      beginForm(node, `of ${name}`, { key: 'photo' }).finish(
        (await request(node, tokens[name], 'POST', '/v1/uploads/token')).token,
      );
    await west.stop();
    const first = await upload(east, 'ann');
    await east.stop();
    await west.start();
    const second = await upload(west, 'bo');
    await east.start();
    for (const node of [east, west]) {
      await until(
        async () =>
          (await download(at(node, first.url))).status === 200 && (await download(at(node, second.url))).status === 200,
      );
      for (const [name, content] of [
        ['ann', 'of ann'],
        ['bo', 'of bo'],
      ]) {
        await assertContent((await request(node, tokens[name], 'GET', '/v1/uploads?key=photo')).url, content);
      }
      assert.equal((await request(node, tokens.cy, 'GET', '/v1/uploads?key=photo')).code, 'not_found');
    }
  });

  test('the files of the user * are not those of the back end', async (t) => {
    const { node, users } = await start(t);
    const own = await apiUpload(node, { name: 'back end' }, 'of the back end');
    const star = await users.connect(node, '*');
    const { url } = await star.upload(new Blob(['of the user']), { name: 'user' });
    await assert.rejects(star.deleteFile(own.url), { code: 'not_allowed' });
    await star.disconnect();
    await node.stop();
    await node.start();
    const names = async (fields) => (await node.backend.call('file/query', fields)).files.map(({ name }) => name);
    assert.deepEqual([await names({}), await names({ userId: '*' })], [['back end'], ['user']]);
    await node.backend.call('user/erase', { userId: '*' });
    assert.deepEqual([(await download(url)).status, (await download(own.url)).status], [410, 200]);
  });

  test('tokens, parts and keys are valid during the overlap of a secret, and a disabled app has no links', async (t) => {
    const { east, west } = await start(t, { count: 2 });
    const token = await east.token('ann');
    const { token: uploadToken } = await request(east, token, 'POST', '/v1/uploads/token');
    const { url } = await beginForm(east, 'early', { key: 'early' }).finish(uploadToken);
    const upload = await request(east, token, 'POST', '/v1/uploads', { name: 'a', size: 4 });
    const secret = /App secret +(\S+)/.exec(
      await succeeds(east, 'app', 'rotate', KEY, '--overlap', '1h', '--show-secret'),
    )[1];
    const current = new Backend(west, `${KEY}:${secret}`);
    await until(async () => (await current.try('user/query')).code === 200);

    assert.equal((await fetch(west.url + upload.parts[0].url, { method: 'PUT', body: 'part' })).status, 200);
    await assertContent((await request(west, token, 'POST', `/v1/uploads/${upload.id}/finish`)).url, 'part');
    assert.equal((await request(west, await current.token('ann'), 'GET', '/v1/uploads?key=early')).url, at(west, url));
    assert.equal((await beginForm(west, 'late', { key: 'late' }).finish(uploadToken)).status, 200);

    await succeeds(west, 'app', 'rotate', KEY, '--overlap', '0');
    assert.equal((await request(west, token, 'GET', '/v1/files')).code, 'bad_token');
    assert.equal((await beginForm(west, 'later').finish(uploadToken)).code, 'bad_token');
    await succeeds(west, 'app', 'disable', KEY);
    await until(async () => (await download(url)).status === 403);
    await succeeds(west, 'app', 'enable', KEY);
    await assertContent(at(west, url), 'early');
  });
});
