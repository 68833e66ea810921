/**
 * Starts SeaweedFS, an S3 server that checks signatures. `TEST_WEED` names the program; by default it is `weed` on the path.
 * Also has a stand-in for the buckets of vendors.
 */

import assert from 'node:assert/strict';
import { execFile, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../support/ports.js';
import { until } from '../../support/wait.js';

const weed = process.env.TEST_WEED || 'weed';

/** For the option `skip` of a test. */
export const noS3 =
  spawnSync(weed, ['version']).status !== 0 && 'SeaweedFS is not installed, see scripts/test.sh tools';

export class S3 {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-s3-'));
  key = randomBytes(10).toString('hex');
  secret = randomBytes(20).toString('base64');

  async start() {
    const identity = {
      name: 'test',
      credentials: [{ accessKey: this.key, secretKey: this.secret }],
      actions: ['Admin', 'Read', 'Write', 'List'],
    };
    writeFileSync(join(this.directory, 's3.json'), JSON.stringify({ identities: [identity] }));
    const ports = await Promise.all(Array.from({ length: 8 }, freePort));
    const flags = ['s3', 'master', 'volume', 'filer'].flatMap((part, i) => [
      `-${part}.port=${ports[2 * i]}`,
      `-${part}.port.grpc=${ports[2 * i + 1]}`,
    ]);
    this.url = `http://127.0.0.1:${ports[0]}`;
    this.process = spawn(
      weed,
      [
        'server',
        '-s3',
        '-ip=127.0.0.1',
        '-ip.bind=127.0.0.1',
        '-dir=.',
        '-s3.config=s3.json',
        '-s3.port.iceberg=0',
        '-master.telemetry=false',
        '-filer.localSocket=filer.sock',
        '-s3.localSocket=s3.sock',
        '-master.raftHashicorp',
        '-master.volumeSizeLimitMB=1024',
        '-volume.max=100',
        '-volume.minFreeSpace=64MiB',
        ...flags,
      ],
      { cwd: this.directory, stdio: ['ignore', 'ignore', 'pipe'] },
    );
    let output = '';
    this.process.stderr.on('data', (chunk) => (output = (output + chunk).slice(-4000)));
    const answers = () =>
      fetch(this.url).then(
        () => true,
        () => false,
      );
    await until(async () => this.process.exitCode !== null || (await answers()), 'SeaweedFS is up');
    assert.equal(this.process.exitCode, null, output);
    return this;
  }

  async stop() {
    if (this.process.exitCode === null && this.process.kill('SIGKILL')) await once(this.process, 'exit');
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** A request that curl signs. */
  request(method, path, body) {
    const args = [
      '-sS',
      '--fail-with-body',
      '--noproxy',
      '*',
      '-X',
      method,
      '--aws-sigv4',
      'aws:amz:us-east-1:s3',
      '-u',
      `${this.key}:${this.secret}`,
    ];
    return new Promise((resolve, reject) => {
      const all = [
        ...args,
        '-H',
        'x-amz-content-sha256: UNSIGNED-PAYLOAD',
        ...(body ? ['--data-binary', body] : []),
        this.url + path,
      ];
      execFile('curl', all, (error, out) => (error ? reject(new Error(`${method} ${path}: ${out}`)) : resolve(out)));
    });
  }

  /** Creates a bucket. Returns the settings of a node that uses it. */
  async bucket(name) {
    await this.request('PUT', `/${name}`);
    // The first write creates volumes. Others that arrive meanwhile would wait for seconds.
    await this.request('PUT', `/${name}/first`, 'x'.repeat(50_000));
    await this.request('DELETE', `/${name}/first`);
    return {
      'files.s3_url': `${this.url}/${name}`,
      'files.s3_access_key': this.key,
      'files.s3_secret_key': this.secret,
    };
  }

  /** The keys of the objects and unfinished uploads in a bucket. */
  async keys(name) {
    const lists =
      (await this.request('GET', `/${name}?list-type=2`)) + (await this.request('GET', `/${name}?uploads=`));
    return [...lists.matchAll(/<Key>(.*?)<\/Key>/g)].map(([, key]) => key);
  }
}

/**
 * A bucket in memory that checks no signatures. `t.after` closes it. Resolves to the settings of a node that uses it.
 *
 * - `namespace`: that of its XML. Tencent COS has none, and Aliyun OSS its own.
 * - `overrides`: the headers that a link can set. It ignores the others, and serves an object without a type as HTML.
 * - `versions`: a map in which it keeps the objects that a plain DELETE has hidden. `prefix` begins its headers about versions. With `namesVersion: false`,
 *   its objects are older than its versioning.
 * - `refuse(step, query)`: can return the status and the code of an error. With `true` as third element, the step happens all the same.
 * - `wait(step)`: can return a promise that delays the step.
 */
export async function startBucket(
  t,
  {
    namespace = 'http://s3.amazonaws.com/doc/2006-03-01/',
    overrides = ['content-type', 'content-disposition'],
    refuse = () => {},
    wait = () => {},
    versions,
    prefix = 'x-amz',
    namesVersion = true,
  } = {},
) {
  const version = namesVersion ? 'v+1/a' : 'null';
  const cors = { 'access-control-allow-origin': '*', 'access-control-allow-methods': 'GET, PUT' };
  const [uploads, objects] = [new Map(), new Map()];
  const xml = (root, content) =>
    `<?xml version="1.0" encoding="UTF-8"?>\n<${root}${namespace && ` xmlns="${namespace}"`}>${content}</${root}>`;
  const error = (status, code) => [status, {}, xml('Error', `<Code>${code}</Code>`)];
  const steps = {
    begin({ path, headers }) {
      uploads.set(path, {
        parts: [],
        headers: {
          'content-type': headers['content-type'] ?? 'text/html',
          'content-disposition': headers['content-disposition'] ?? 'inline',
        },
      });
      return [200, {}, xml('InitiateMultipartUploadResult', '<UploadId>1</UploadId>')];
    },
    part({ path, query, body }) {
      uploads.get(path).parts[query.get('partNumber') - 1] = body;
      return [200, { etag: '"e"' }];
    },
    list({ path }) {
      const parts = uploads
        .get(path)
        .parts.map(
          (part, i) =>
            `<Part><PartNumber>${i + 1}</PartNumber><LastModified>2026-01-01T00:00:00.000Z</LastModified><ETag>"e"</ETag><Size>${part.length}</Size></Part>`,
        );
      return [
        200,
        {},
        xml('ListPartsResult', `<MaxParts>1000</MaxParts><IsTruncated>false</IsTruncated>${parts.join('')}`),
      ];
    },
    complete({ path }) {
      objects.set(path, { headers: uploads.get(path).headers, bytes: Buffer.concat(uploads.get(path).parts) });
      uploads.delete(path);
      return [200, {}, xml('CompleteMultipartUploadResult', '<ETag>"e"</ETag>')];
    },
    get({ path, query, headers }) {
      if (!objects.has(path)) return error(404, 'NoSuchKey');
      const { bytes, headers: stored } = objects.get(path);
      const set = overrides
        .filter((name) => query.has(`response-${name}`))
        .map((name) => [name, query.get(`response-${name}`)]);
      if (versions && namesVersion) set.push([`${prefix}-version-id`, version]);
      const [first, last] = headers.range?.match(/\d+/g).map(Number) ?? [0, bytes.length];
      return [headers.range ? 206 : 200, { ...stored, ...Object.fromEntries(set) }, bytes.subarray(first, last + 1)];
    },
    remove({ path, query }) {
      if (query.has('versionId') && query.get('versionId') !== version) return error(404, 'NoSuchVersion');
      const hides = versions && !query.has('uploadId') && !query.has('versionId');
      if (hides && objects.has(path)) versions.set(path, objects.get(path));
      if (query.has('versionId')) versions.delete(path);
      (query.has('uploadId') ? uploads : objects).delete(path);
      return [204, hides ? { [`${prefix}-delete-marker`]: 'true' } : {}];
    },
    preflight: () => [200, {}],
  };
  const server = createServer(async (request, response) => {
    const { pathname: path, searchParams: query } = new URL(request.url, 'http://bucket');
    const body = Buffer.concat(await request.toArray());
    const isUpload = query.has('uploadId');
    const step = {
      POST: isUpload ? 'complete' : 'begin',
      PUT: 'part',
      GET: isUpload ? 'list' : 'get',
      DELETE: 'remove',
      OPTIONS: 'preflight',
    }[request.method];
    await wait(step);
    const refusal = isUpload && !uploads.has(path) ? [404, 'NoSuchUpload'] : refuse(step, query);
    const done = (!refusal || refusal[2]) && steps[step]({ path, query, body, headers: request.headers });
    const [status, headers, content] = refusal ? error(refusal[0], refusal[1]) : done;
    response.writeHead(status, { ...cors, ...headers }).end(content);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close().closeAllConnections());
  return {
    'files.s3_url': `http://127.0.0.1:${server.address().port}/chat`,
    'files.s3_access_key': 'key',
    'files.s3_secret_key': 'secret',
  };
}
