/** Photos in Firefox, whose decoders differ from those of Chromium. Playwright cannot drive it, so a page reports its result. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { exif, jpegSegment, PLACE } from '../../web/test/support/photos.js';
import { Server } from './support/server.js';

const firefox = [process.env.FIREFOX, '/usr/bin/firefox-esr', '/usr/bin/firefox'].find((path) => path && existsSync(path));

/** Firefox resolves no name, so it reaches only the test's server. */
const PREFERENCES = 'user_pref("network.dns.disabled", true); user_pref("network.proxy.type", 0);';

/** Runs in the page: prepares a picture of each format. The JPEG has this segment. */
async function preparePhotos(segment) {
  const { prepare } = await import('/view/attachments.js');
  const canvas = Object.assign(document.createElement('canvas'), { width: 64, height: 48 });
  canvas.getContext('2d').fillRect(8, 8, 16, 16);
  return Promise.all(['image/jpeg', 'image/png', 'image/webp'].map(async (type) => {
    const bytes = [...new Uint8Array(await (await new Promise((done) => canvas.toBlob(done, type))).arrayBuffer())];
    if (type === 'image/jpeg') bytes.splice(2, 0, ...segment);
    const attachment = await prepare(new File([Uint8Array.from(bytes)], 'photo', { type }));
    return { type: attachment.type, text: await attachment.blob.text() };
  }));
}

/** Runs a function in a page that can import the modules of the node, and returns its result. */
async function inFirefox(t, node, run, argument) {
  const script = `(${run})(${JSON.stringify(argument)}).catch(String).then((result) => fetch('/', { method: 'POST', body: JSON.stringify(result) }))`;
  const site = createServer(async (request, response) => {
    if (request.method === 'POST') site.emit('result', await json(request));
    if (!request.url.endsWith('.js')) return response.writeHead(200, { 'Content-Type': 'text/html' }).end(`<script>${script}</script>`);
    response.writeHead(200, { 'Content-Type': 'text/javascript' }).end(await (await fetch(node.origin + request.url)).text());
  });
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const profile = await mkdtemp(join(tmpdir(), 'hongyan-firefox-'));
  await writeFile(join(profile, 'user.js'), PREFERENCES);
  const flags = ['--headless', '--no-remote', '--profile', profile, `http://127.0.0.1:${site.address().port}/`];
  const child = spawn(firefox, flags, { env: { PATH: process.env.PATH, HOME: profile }, stdio: 'ignore', detached: true });
  const ended = once(child, 'exit');
  t.after(async () => {
    site.closeAllConnections();
    site.close();
    if (child.exitCode === null) process.kill(-child.pid, 'SIGKILL'); // with its helper processes
    await ended;
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  });
  return (await once(site, 'result'))[0];
}

test('in Firefox, a JPEG, PNG or WebP file is sent as a picture, without its place', { skip: !firefox && 'Firefox is not installed', timeout: 90_000 }, async (t) => {
  const node = await Server.start();
  t.after(() => node.remove());
  const photos = await inFirefox(t, node, preparePhotos, [...jpegSegment(0xe1, Buffer.concat([Buffer.from('Exif\0\0'), exif(6)]))]);
  assert.ok(Array.isArray(photos), photos);
  assert.deepEqual(photos.map(({ type, text }) => [type, text.includes(PLACE)]), Array(3).fill(['RC:ImgMsg', false]));
});
