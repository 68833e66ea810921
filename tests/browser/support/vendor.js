/**
 * Runs RongCloud's own web SDKs in Chromium.
 *
 * They contact the vendor's hosts, some with the user's token. Three things prevent that: the browser resolves no
 * address but 127.0.0.1, other requests are aborted, and the page has the Content Security Policy of docs/migrating.md.
 *
 * TEST_RONG_VERSIONS selects versions, such as `5.36.7,4.5.1/polling`. Install others under the same aliases as in
 * package.json:
 *
 *     npm install --no-save imlib-5.36.7@npm:@rongcloud/imlib-next@5.36.7 engine-for-5.36.7@npm:@rongcloud/engine@5.36.7
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { launch } from './browser.js';
import { isLong } from '../../support/needs.js';
import { passes, until } from '../../support/wait.js';

const root = join(import.meta.dirname, '..');
const POLICY = 'connect-src http://127.0.0.1:* ws://127.0.0.1:*';

const VERSIONS = '5.38.0,4.6.4,2.9.2,4.6.4/polling,2.9.2/polling,5.7.3';

const ALL = (process.env.TEST_RONG_VERSIONS ?? VERSIONS).split(',').map((name) => {
  const [version, polling] = name.split('/');
  const [major, minor] = version.split('.').map(Number);
  return { name, version, major, minor, polling: Boolean(polling) };
});

export const [NEWEST, ...OLDER] = ALL;

/** The versions that get all tests. Each of the others has one, at the end of vendor-sdks.test.js. */
export const SDKS = isLong || process.env.TEST_RONG_VERSIONS ? ALL : [NEWEST];

/** The UI kits, and what they import besides the SDK. */
const KITS = {
  '@rongcloud/global-im-uikit': 'dist/index.esm.js',
  '@rongcloud/imkit': 'dist/custom-elements/index.js',
  '@stencil/core/internal/client': 'index.js',
  '@stencil/core/internal/app-data': 'index.js',
};

function source(path) {
  const [, kind, name] = path.split('/');
  if (kind === 'app') return join(root, 'pages/vendor', name);
  if (kind === 'kit') return join(root, 'node_modules', path.slice('/kit/'.length));
  return ['index.esm.js', 'dist/index.esm.js'].map((file) => join(root, 'node_modules', name, file)).find(existsSync);
}

async function serve(request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://host');
  if (pathname === '/') {
    const version = searchParams.get('version');
    const imlib = `/package/imlib-${version}`;
    const kits = Object.fromEntries(Object.entries(KITS).map(([name, file]) => [name, `/kit/${name}/${file}`]));
    const imports = {
      imlib,
      '@rongcloud/imlib-next': imlib,
      '@rongcloud/engine': `/package/engine-for-${version}`,
      ...kits,
    };
    response.writeHead(200, { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': POLICY });
    return response.end(
      `<link rel="icon" href="data:,"><script type="importmap">${JSON.stringify({ imports })}</script>`,
    );
  }
  const body = await Promise.resolve()
    .then(() => readFile(source(pathname)))
    .catch(() => null);
  response.writeHead(body ? 200 : 404, { 'Content-Type': 'text/javascript; charset=utf-8' }).end(body);
}

export class VendorSite {
  /** Requests to other hosts that the policy has not stopped. */
  escaped = [];
  #server = createServer(serve);

  static async start() {
    const site = new VendorSite();
    await once(site.#server.listen(0, '127.0.0.1'), 'listening');
    site.origin = `http://127.0.0.1:${site.#server.address().port}`;
    site.browser = await launch(['--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1', '--no-proxy-server']);
    // `localhost` is this same server, and works in any browser without the rules.
    const page = await site.browser.newPage();
    await assert.rejects(page.goto(site.origin.replace('127.0.0.1', 'localhost')), /ERR_NAME_NOT_RESOLVED/);
    await page.close();
    return site;
  }

  /** An empty page in a browser with its own storage. */
  async newPage() {
    const context = await this.browser.newContext();
    await context.route(
      (url) => url.hostname !== '127.0.0.1',
      (route) => {
        this.escaped.push(route.request().url());
        return route.abort();
      },
    );
    return context.newPage();
  }

  /** Such a page with the application for this SDK, or for its `kit`. */
  async open(sdk, navigator) {
    const app = new App(await this.newPage(), `${this.origin}/?version=${sdk.version}`, sdk, navigator);
    await app.load();
    return app;
  }

  async stop() {
    await this.browser.close();
    this.#server.closeAllConnections();
    this.#server.close();
    assert.deepEqual(this.escaped, []);
  }
}

/** A page with one of the applications in pages/vendor. They offer the same functions for all versions. */
class App {
  errors = [];

  constructor(page, url, sdk, navigator) {
    Object.assign(this, { page, url, sdk, navigator });
    page.on('pageerror', (error) => this.errors.push(String(error.stack ?? error)));
    if (process.env.TEST_RONG_CONSOLE) page.on('console', (message) => console.log(message.text()));
  }

  /** Loads or reloads the page. */
  async load() {
    await this.page.goto(this.url);
    await this.page.evaluate(
      async ([{ major, kit, polling }, navigator]) => {
        const { start } = await import(`/app/${kit ?? `v${major}`}.js`);
        window.seen = { messages: [], typing: [], rooms: [], states: [], expansions: [] };
        window.app = start({ appkey: 'test', navigator, polling }, window.seen);
      },
      [this.sdk, this.navigator],
    );
  }

  /** Calls a function of the application. Resolves with `{ code, data }`. */
  try(name, ...values) {
    return this.page.evaluate(
      async ([name, values]) => JSON.parse(JSON.stringify(await window.app[name](...values))),
      [name, values],
    );
  }

  /** The same for a call that has to succeed. Resolves with the data. */
  async call(name, ...values) {
    const { code, data } = await this.try(name, ...values);
    // `until` would repeat the call after a failed assertion.
    if (code !== 0) throw new Error(`${name} has failed with the code ${code}`);
    return data;
  }

  /** Waits until a call resolves with this data. */
  reaches(expected, name, ...values) {
    const check = async () => {
      const result = await this.try(name, ...values);
      assert.deepEqual(result.data, expected, `${JSON.stringify(result)} lacks ${JSON.stringify(expected)}`);
    };
    return until(passes(check), `${name} is as expected`);
  }

  /** What the SDK has reported since the page was loaded. */
  seen(what = 'messages') {
    return this.page.evaluate((what) => JSON.parse(JSON.stringify(window.seen[what])), what);
  }

  async texts() {
    return (await this.seen()).filter(({ type }) => type === 'RC:TxtMsg').map(({ content }) => content.content);
  }

  /** Waits for a message with this text or class. */
  receives(wanted) {
    const find = async () =>
      (await this.seen()).find(({ type, content }) => type === wanted || content.content === wanted);
    return until(find, `${this.sdk.name} receives ${wanted}`);
  }

  close() {
    return this.page.context().close();
  }
}
