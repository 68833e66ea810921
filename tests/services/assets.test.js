/** How a node serves the chat page and the SDK: compression, caching, and the addresses of earlier releases. */

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync, brotliDecompressSync, gunzipSync } from 'node:zlib';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { Machine } from './support/machine.js';

const root = join(import.meta.dirname, '../..');
const node = new RealNode(binary);

before(() => node.start());
after(() => node.remove());

/** The response as it was sent. `fetch` would decompress it. */
async function request(path, headers = {}) {
  const response = await new Promise((resolve, reject) =>
    get(node.url + path, { headers }, resolve).on('error', reject),
  );
  return { status: response.statusCode, headers: response.headers, body: await buffer(response) };
}

/** The files that index.html names. */
async function linked() {
  const page = String((await request('/')).body);
  return [...new Set([...page.matchAll(/ (?:href|src)="([^"]*)"/g)].map((match) => match[1]))];
}

const text = async (path) => String((await request(path)).body);

/** Writes scripts, given by their paths, into an empty directory. Returns a function that imports one. */
function install(t, scripts) {
  const directory = mkdtempSync(join(tmpdir(), 'hongyan-scripts-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [path, code] of Object.entries({ 'package.json': '{"type": "module"}', ...scripts })) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), code);
  }
  return (path) => import(pathToFileURL(join(directory, path)));
}

test('the SDK is one file of at most 50 kB, and its calls are another', async (t) => {
  const scripts = { 'hongyan.js': await text('/sdk/hongyan.js'), 'calls.js': await text('/sdk/calls.js') };
  const size = brotliCompressSync(scripts['hongyan.js']).length;
  assert.ok(size <= 50_000, `${size} bytes`);

  const load = install(t, scripts);
  for (const name of Object.keys(scripts))
    assert.deepEqual(Object.keys(await load(name)), Object.keys(await import(`../../sdk/js/${name}`)));

  const { Hongyan, HongyanError } = await load('hongyan.js');
  const { Calls } = await load('calls.js');
  const calls = await new Hongyan({ url: node.url }).calls();
  assert.ok(calls instanceof Calls);
  // Node.js has no WebRTC.
  await assert.rejects(calls.start({ kind: 1, target: 'bo' }), HongyanError);
  assert.ok(!(new Error('other') instanceof HongyanError));
});

test('the list of the element needs at most 170 kB', async (t) => {
  const paths = ['chat.js', 'chat/lean/element.js', 'chat/lean/list.js', 'chat/texts/en.js'];
  const scripts = await Promise.all(paths.map((path) => text(`/sdk/${path}`)));
  assert.match(scripts[2], /class ListView/);

  const size = scripts.reduce((sum, script) => sum + brotliCompressSync(script).length, 0);
  t.diagnostic(`${size} bytes`);
  assert.ok(size <= 170_000, `${size} bytes`);
});

test('a part uses the modules of its page only if that has them, and has its version', async (t) => {
  const page = await text('/app.js');
  const lean = await text('/sdk/chat/lean/page.js');
  const modulesOf = (script) => new Set(script.match(/(?<=^modules\[')[^']+(?='\] \?\?=)/gm));
  assert.ok(modulesOf(lean).size > 10);
  assert.deepEqual([...modulesOf(lean).intersection(modulesOf(page))], []);
  assert.deepEqual(modulesOf(await text('/sdk/chat/page.js')).difference(modulesOf(page)), modulesOf(lean));

  // Pages of earlier releases import the default export of this address.
  assert.match(await text('/assets/0123456789abcdef/sdk/chat/emoji.js'), /^export default /m);

  const [version] = /assets\/[\da-f]{16}\//.exec(page);
  const loader = page.slice(0, page.search(/^modules\[/m));
  const part = (built, needs) =>
    `export const version = '${built}', needs = ['${needs}'], run = (modules) => modules.shared;`;
  for (const [answer, expected] of [
    [part(version, 'shared'), 'lean'],
    [part(version, 'missing'), 'whole'],
    [part('assets/0123456789abcdef/', 'shared'), 'whole'],
  ]) {
    const load = install(t, {
      'app.js': `${loader}modules.shared = 'lean'; export default await importPart('x');`,
      [`${version}sdk/chat/lean/x.js`]: answer,
      [`${version}sdk/chat/x.js`]: "export default 'whole';",
    });
    assert.equal((await load('app.js')).default, expected);
  }
});

test('no page can frame /embed, or keep a reference to its window', async () => {
  for (const path of ['/embed', '/embed.html']) {
    const { status, headers } = await request(path);
    assert.equal(status, 200);
    assert.match(headers['content-security-policy'], /frame-ancestors 'none'/);
    assert.equal(headers['cross-origin-opener-policy'], 'same-origin');
  }
});

test('a file is compressed with the best coding that the client accepts', async () => {
  const plain = (await request('/app.js')).body;
  const decoders = { br: brotliDecompressSync, gzip: gunzipSync };
  for (const [accepted, coding] of [
    ['gzip, deflate, br, zstd', 'br'],
    ['gzip, deflate', 'gzip'],
    ['GZIP', 'gzip'],
    ['br;q=0, gzip;q=0.5', 'gzip'],
    ['*', 'br'],
    ['*, br; q=0.0', 'gzip'],
    ['identity', undefined],
    ['', undefined],
    ['gzip;q=0', undefined],
    ['brotli, ;;=', undefined],
  ]) {
    const { headers, body } = await request('/app.js', { 'accept-encoding': accepted });
    assert.deepEqual([headers['content-encoding'], headers.vary], [coding, 'accept-encoding'], accepted);
    assert.ok(plain.equals(coding ? decoders[coding](body) : body), accepted);
  }
});

test('the page has relative links, and less than 150 kB even with gzip', async (t) => {
  const links = await linked();
  assert.deepEqual(
    links.filter((link) => /^(\/|\w+:)/.test(link)),
    [],
  );
  const responses = await Promise.all(
    ['', 'sw.js', 'sdk/chat/texts/ru.js', ...links].map((link) => request(`/${link}`, { 'accept-encoding': 'gzip' })),
  );
  assert.equal(links.filter((link) => /\.(js|css)$/.test(link)).length, 3);
  const size = responses.reduce((sum, { body }) => sum + body.length, 0);
  t.diagnostic(`${size} bytes`);
  assert.ok(size > 20_000 && size < 150_000, `${size} bytes`);
});

test('only addresses with the version of the node are cached without revalidation', async () => {
  const script = (await linked()).find((link) => link.endsWith('/app.js'));
  assert.match(script, /^assets\/[0-9a-f]{16}\/app\.js$/);
  assert.equal((await request(`/${script}`)).headers['cache-control'], 'public, max-age=31536000, immutable');
  for (const path of ['/', '/app.js', '/sdk/RongIMLib.js', '/assets/0123456789abcdef/app.js']) {
    const { status, headers } = await request(path);
    assert.deepEqual([status, headers['cache-control']], [200, 'no-cache'], path);
  }
  for (const path of [
    '/assets/',
    '/assets/x',
    '/assets/x/',
    '/assets/x/none.js',
    '/sdk/package.json',
    '/sdk/server/index.js',
    '/test/pure.test.js',
  ]) {
    assert.equal((await request(path)).status, 404, path);
  }
});

test('pages of other hosts can load the list of emoji', async () => {
  const { status, headers, body } = await request('/sdk/emoji.json');
  assert.deepEqual([status, headers['access-control-allow-origin']], [200, '*']);
  const { name, group, aliases } = JSON.parse(String(body)).find(({ emoji }) => emoji === '👍');
  assert.deepEqual([name, group, aliases.includes('+1')], ['thumbs up', 'hands', true]);
});

test('an unchanged file is not sent again, also if a proxy has made its tag weak', async () => {
  const gzip = { 'accept-encoding': 'gzip' };
  const { etag } = (await request('/', gzip)).headers;
  for (const tag of [etag, `W/${etag}`, `"other", ${etag}`]) {
    const { status, body } = await request('/', { ...gzip, 'if-none-match': tag });
    assert.deepEqual([status, body.length], [304, 0], tag);
  }
  assert.equal((await request('/', { 'if-none-match': etag })).status, 200, 'another coding has another tag');
});

test('each module and style sheet has an address of its own', async () => {
  for (const [directory, prefix] of [
    ['web', '/'],
    ['sdk/js', '/sdk/'],
  ]) {
    const names = ['', 'api/', 'chat/', 'element/', 'model/', 'service/', 'styles/', 'view/', 'rongimlib/']
      .filter((folder) => !folder || readdirSync(join(root, directory)).includes(folder.slice(0, -1)))
      .flatMap((folder) => readdirSync(join(root, directory, folder)).map((name) => folder + name))
      .filter(
        (name) =>
          /\.(js|css|svg)$/.test(name) &&
          !['app.js', 'preload.js', 'page.css', 'sw.js', 'RongIMLib.js', 'hongyan.js', 'calls.js'].includes(name),
      );
    assert.ok(names.length > 40);
    for (const name of names)
      assert.ok((await request(prefix + name)).body.equals(readFileSync(join(root, directory, name))), name);
  }
});

test('with --assets, an edit is served at once, and a missing file is named', async (t) => {
  const machine = await Machine.create(t);
  assert.match((await machine.run('serve', '--assets', '.')).err, /--assets must name a checkout/);
  for (const name of ['web', 'sdk/js'])
    cpSync(join(root, name), machine.path(name), {
      recursive: true,
      filter: (path) => !/\/(node_modules|dist|types)$/.test(path),
    });
  await machine.start('serve', '--assets', '.');
  const served = async (path) => (await fetch(machine.url + path)).text();
  const page = await served('/');
  assert.equal(page, String((await request('/')).body));
  machine.write('web/page.css', `${machine.read('web/page.css')}.edited-now { color: red; }\n`);
  assert.match(await served('/page.css'), /edited-now/);
  assert.notEqual(await served('/'), page);
  machine.write('web/app.js', "import { lost } from './lost.js';\n");
  assert.match(await served('/'), /lost\.js/);
});
