/** Buckets that differ from those of AWS, and buckets that fail for a moment. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../../support/wait.js';
import {
  MIB,
  PNG,
  apiUpload,
  assertContent,
  download,
  randomFile,
  run,
  startCluster,
  startNode,
} from '../support/files.js';
import { startBucket } from '../support/bucket.js';

const PAGE = '<!DOCTYPE html><script>1</script>';

/** The type and the kind of disposition with which a browser gets these bytes. */
async function served(node, bytes) {
  const got = await download((await apiUpload(node, { name: 'a.png' }, bytes)).url);
  assert.deepEqual([got.status, got.bytes], [200, Buffer.from(bytes)]);
  return [got.headers.get('content-type'), got.headers.get('content-disposition').split(';')[0]];
}

describe('buckets of vendors', { concurrency: true }, () => {
  for (const [vendor, namespace] of [
    ['Tencent COS', ''],
    ['Aliyun OSS', 'http://doc.oss-cn-hangzhou.aliyuncs.com'],
  ]) {
    test(`the XML of ${vendor} is understood`, async (t) => {
      const node = await startNode(t, await startBucket(t, { namespace }));
      const { url, bytes } = await randomFile(node, 5 * MIB + 1);
      await assertContent(url, bytes);
      assert.deepEqual(await served(node, PNG), ['image/png', 'inline']);
      assert.deepEqual(await served(node, PAGE), ['text/html', 'attachment']);
    });
  }

  for (const [behaviour, options] of [
    ['refuses to set a type', { refuse: (_, query) => query.has('response-content-type') && [400, 'InvalidRequest'] }],
    ['ignores the type in a link', { overrides: ['content-disposition'] }],
    ['ignores all headers in a link', { overrides: [] }],
  ]) {
    test(`a bucket that ${behaviour} serves all files as downloads`, async (t) => {
      const node = await startNode(t, await startBucket(t, options));
      for (const bytes of [PNG, PAGE])
        assert.deepEqual(await served(node, bytes), ['application/octet-stream', 'attachment']);
    });
  }

  for (const [kind, options] of [
    ['AWS', {}],
    ['Aliyun OSS', { prefix: 'x-oss' }],
    ['Tencent COS', { prefix: 'x-cos' }],
    ['a server that names no version', { namesVersion: false }],
  ]) {
    test(`a deletion leaves no version at ${kind}`, async (t) => {
      const versions = new Map();
      const settings = await startBucket(t, { versions, ...options });
      const node = await startNode(t, settings);
      const { url } = await randomFile(node, 10);
      const object = (await fetch(url, { redirect: 'manual' })).headers.get('location');
      assert.equal((await apiUpload(node, { url }, undefined, undefined, 'delete')).code, 200);
      assert.deepEqual([(await download(object)).status, versions.size], [404, 0]);
    });
  }

  test('check and the log warn if the key may not delete versions', async (t) => {
    let isAllowed = true;
    const versions = new Map();
    const settings = await startBucket(t, {
      versions,
      refuse: (_, query) => !isAllowed && query.has('versionId') && [403, 'AccessDenied'],
    });
    const [node] = await startCluster(t, ['a'], settings);
    const check = () =>
      run(['check', '--data', `${node.data}-other`, '--listen', '127.0.0.1:0', '--admin-listen', 'off'], settings);
    assert.doesNotMatch((await check()).text, /versions|hongyan: /);
    isAllowed = false;
    const { code, text } = await check();
    assert.equal(code, 0, text);
    assert.match(text, /Warning: the bucket keeps versions/);
    const { url } = await randomFile(node, 10);
    assert.equal((await apiUpload(node, { url }, undefined, undefined, 'delete')).code, 200);
    assert.deepEqual([(await download(url)).status, versions.size], [410, 2]);
    await until(() => node.output.includes('keeps a version of a deleted file'));
  });

  test('a temporary failure of any step is repeated, four times at most', async (t) => {
    let [failing, refusals] = ['', []];
    const node = await startNode(t, await startBucket(t, { refuse: (step) => step === failing && refusals.shift() }));
    const slowDown = [503, 'SlowDown'];
    const once = ['begin', 'part', 'list', 'complete', 'get'].map((step) => [step, slowDown]);
    for (const [step, refusal] of [
      ...once,
      ['part', [400, 'RequestTimeout']],
      ['complete', [200, 'InternalError']],
      ['complete', [500, 'InternalError', true]],
    ]) {
      [failing, refusals] = [step, [refusal]];
      const { url, bytes } = await randomFile(node, 1000);
      assert.deepEqual(refusals, [], step);
      await assertContent(url, bytes);
    }
    [failing, refusals] = ['begin', Array(5).fill(slowDown)];
    assert.match((await apiUpload(node, {}, 'x')).errorMessage, /bucket/);
    assert.equal(refusals.length, 1);
  });
});
