/** The Helm chart with the values of docs/kubernetes.md. scripts/test-containers.sh provides the network. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { binary } from '../../support/node-process.js';
import { client, text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { root } from '../support/machine.js';
import { postgres } from '../support/postgres.js';
import { S3 } from '../support/s3.js';
import { blocks } from './image.js';
import { HOST, forward, install, statefulSet } from './kubernetes.js';

const CHART = join(root, 'deploy/chart');
const [ONE, SEVERAL] = blocks('kubernetes.md', 'yaml');
const APPS = { 'chat-apps': { apps: 'my-app:not-a-secret-but-a-test' } };

/** Checks the chart with these values, and returns its objects. */
function render(values, ...changes) {
  writeFileSync('values.yaml', values);
  const options = [CHART, '--values', 'values.yaml', ...changes.flatMap((change) => ['--set', change])];
  const rendered = execFileSync('helm', ['template', 'chat', ...options], { encoding: 'utf8', stdio: 'pipe' });
  execFileSync('helm', ['lint', '--strict', ...options]);
  return parseAllDocuments(rendered).map((document) => document.toJS());
}

/** A URL on loopback, as pods reach it. */
async function expose(t, url) {
  const { port } = new URL(url);
  await forward(t, port, () => ({ host: '127.0.0.1', port }));
  return url.replace('127.0.0.1', HOST);
}

async function allTexts(user, other) {
  const all = [];
  for (;;) {
    const { messages } = await user.history(1, other, { limit: 100, before: all[0]?.id });
    if (messages.length === 0) return all.map(({ content }) => content.content);
    all.unshift(...messages);
  }
}

/** Three pairs chat while all pods restart. Each message has to arrive once, and an uploaded file has to stay. */
async function chatsThroughRestart(t, { pods, restart }, url) {
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  const users = names.map((name) => client({ url }, { WebSocket, device: name, times: {} }));
  const sent = names.map(() => []);
  const sends = [];
  let [load, slowest] = [undefined, 0];
  try {
    for (const [at, name] of names.entries()) await users[at].connect(await pods[0].exec('token', '--user', name));
    const file = await users[0].upload(new Blob(['photo']));

    load = setInterval(() => {
      const [at, began] = [sends.length % names.length, Date.now()];
      sent[at].push(`message ${sends.length}`);
      const sending = users[at].send(text(sent[at].at(-1), names[at ^ 1]));
      sends.push(sending.then(() => (slowest = Math.max(slowest, Date.now() - began))));
    }, 20);
    await restart();
    clearInterval(load);
    await Promise.all(sends);
    t.diagnostic(`${sends.length} messages were acknowledged, the slowest after ${slowest} ms`);

    for (const [at, user] of users.entries()) {
      const received = () => user.texts().filter((one) => !sent[at].includes(one));
      await until(() => received().length >= sent[at ^ 1].length);
      assert.deepEqual(received().sort(), sent[at ^ 1].toSorted());
      assert.deepEqual((await allTexts(user, names[at ^ 1])).sort(), [...sent[at], ...sent[at ^ 1]].sort());
    }
    assert.equal(await (await fetch(file.url)).text(), 'photo');
  } finally {
    clearInterval(load);
    await Promise.all(users.map((user) => user.disconnect()));
  }
}

test('the chart refuses values with which nodes would serve apart, and keeps numbers whole', () => {
  assert.throws(() => render(''), /set (publicUrl|image.repository|appsSecret|settings.HONGYAN_PROXY_TRUSTED)/);
  for (const lacking of ['databaseSecret=', 'certificatesSecret=', 'bucket.url='])
    assert.throws(() => render(ONE + SEVERAL, lacking), /more than one node needs/);

  const set = statefulSet(render(`${ONE}  HONGYAN_LIMITS_INCOMING: 50331648\n`));
  const { env } = set.spec.template.spec.containers[0];
  assert.equal(env.find(({ name }) => name === 'HONGYAN_LIMITS_INCOMING').value, '50331648');
});

test('one node with a volume', async (t) => {
  const url = `http://${HOST}:8001`;
  const objects = render(ONE, `publicUrl=${url}`, 'serviceMonitor.enabled=true');
  const release = await install(t, objects, APPS, 8001);
  await chatsThroughRestart(t, release, url);

  const [pod] = release.pods;
  const [{ port, path }] = objects.find(({ kind }) => kind === 'ServiceMonitor').spec.endpoints;
  assert.match(await (await pod.request(port, path)).text(), /hongyan_job_failing/);
  assert.equal((await pod.request('admin', '/drain', { method: 'POST' })).status, 403);
  await pod.exec('backup', '/backups/now');
  await pod.exec('status');
  assert.equal(readdirSync(pod.sandbox.mounts['/backups']).length, 2);

  // The restored node has a full volume. Its users can still read.
  const token = await pod.exec('token', '--user', 'a');
  await pod.exec('restore', '--data', '/data/restored', '/backups/now');
  const settings = ['DATA=/data/restored', 'STORE_RESERVE=1000000', 'SESSIONS_DRAIN_TIMEOUT=5'];
  await release.restart(render(ONE, `publicUrl=${url}`, ...settings.map((one) => `settings.HONGYAN_${one}`)));
  assert.equal((await release.pods[0].request('admin', '/readyz')).status, 503);
  const reader = client({ url }, { WebSocket, device: 'reader' });
  try {
    await reader.connect(token);
    assert.ok((await allTexts(reader, 'b')).includes('message 0'));
  } finally {
    await reader.disconnect();
  }
});

test('three nodes on PostgreSQL and a bucket', async (t) => {
  const s3 = await new S3().start();
  t.after(() => s3.stop());
  const bucket = await expose(t, (await s3.bucket('chat'))['files.s3_url']);

  const issuing = blocks('kubernetes.md', 'sh')[1].replace(/^kubectl .*/gm, '');
  execFileSync('sh', ['-ec', issuing.replaceAll('hongyan', binary)], { stdio: 'pipe' });
  const secrets = {
    ...APPS,
    'chat-certs': Object.fromEntries(readdirSync('certs').map((name) => [name, readFileSync(join('certs', name))])),
    'chat-database': { url: await expose(t, await postgres(t)) },
    'chat-bucket': { accessKey: s3.key, secretKey: s3.secret },
  };

  const url = `http://${HOST}:8002`;
  const objects = render(ONE + SEVERAL, `publicUrl=${url}`, `bucket.url=${bucket}`, 'bucket.region=us-east-1');
  const release = await install(t, objects, secrets, 8002);
  await chatsThroughRestart(t, release, url);
  for (const pod of release.pods) assert.match(await until(() => pod.exec('status')), /2 of 2 links up/);
});
