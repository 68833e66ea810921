/** Uploads a file over a connection that breaks ten times, and kills the node once. */

import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, openAsBlob, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MIB, portOf, startNode, startProxy, user } from './files.js';

const BREAKS = 10;

/** The present and the highest resident memory of a process, in MiB. Needs Linux. */
function memory({ pid }) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return ['VmRSS', 'VmHWM'].map((name) => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)[1]) / 1024);
}

/** @returns `growth`: of the node's memory in MiB; `sent`: bytes on the connection, as a multiple of the size */
export async function largeUpload(t, mib, settings = {}) {
  const size = mib * MIB;
  let [sent, breaks, growth, restarted] = [0, 0, 0, null];
  const proxies = [];
  const count = (bytes) => {
    sent += bytes;
    if (breaks < BREAKS && sent > ((breaks + 1) * size) / (BREAKS + 2)) {
      breaks += 1;
      proxies.forEach((proxy) => proxy.cut());
    }
    if (sent > size * 0.55) restarted ??= restart();
  };
  if (settings['files.s3_url']) {
    const { pathname, origin } = new URL(settings['files.s3_url']);
    proxies.push(await startProxy(t, () => portOf(origin), count));
    settings = { ...settings, 'files.s3_public_url': proxies[0].url + pathname };
  }
  const node = await startNode(t, { 'files.max_size': mib, 'files.user_quota': 0, ...settings });
  const proxy = await startProxy(t, () => portOf(node.url), count);
  proxies.push(proxy);
  const ann = await user(t, node, 'ann', { url: proxy.url });
  const [idle] = memory(node.process);
  const measure = () => (growth = Math.max(growth, memory(node.process)[1] - idle));
  async function restart() {
    measure();
    await node.kill();
    await node.start();
  }

  const [path, written, read] = [join(node.directory, 'large'), createHash('sha256'), createHash('sha256')];
  for (let i = 0; i < mib; i += 1) {
    const bytes = randomBytes(MIB);
    written.update(bytes);
    appendFileSync(path, bytes);
  }
  const began = performance.now();
  const file = await ann.upload(await openAsBlob(path), { name: 'large' });
  const seconds = (performance.now() - began) / 1000;
  await restarted;
  assert.deepEqual([breaks, restarted !== null, file.size], [BREAKS, true, size]);
  for await (const chunk of (await fetch(file.url)).body) read.update(chunk);
  assert.equal(read.digest('hex'), written.digest('hex'));
  measure();
  assert.ok(growth < 64, `the memory has grown by ${growth} MiB`);
  return { growth, seconds, sent: sent / size };
}
