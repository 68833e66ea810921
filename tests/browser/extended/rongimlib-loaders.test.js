/**
 * An application whose pages load RongIMLib in different ways, with the real loaders and a production build of Vite.
 * Each page chats with the RequireJS page in a group.
 *
 * If TEST_VENDOR_PYTHON names a Python with the packages of tests/vendor/requirements.txt, RongCloud's SDK creates the
 * tokens and the groups.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdir, mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { after, before } from 'node:test';
import { promisify } from 'node:util';
import { build } from 'vite';
import { createGroup } from '../../support/server-api.js';
import { collectErrors, launch } from '../support/browser.js';
import { it } from '../support/it.js';
import { copySdk } from '../support/sdk-copy.js';
import { Server } from '../support/server.js';
import { until } from '../../support/wait.js';

const run = promisify(execFile);
const here = join(import.meta.dirname, '..');
const SOURCES = join(here, 'pages/rongimlib-app');
const BUNDLED = ['vite-import', 'vite-require', 'vite-copy'];

let browser;
let server;
/** Directory and web server of the application. */
let app = '';
const site = createServer(async (request, response) => {
  const { pathname } = new URL(request.url, 'http://host');
  const body = await readFile(join(app, pathname)).catch(() => null);
  const type = extname(pathname) === '.html' ? 'text/html' : 'text/javascript';
  response
    .writeHead(body || pathname === '/favicon.ico' ? 200 : 404, { 'Content-Type': `${type}; charset=utf-8` })
    .end(body);
});

before(async () => {
  [server, browser, app] = await Promise.all([Server.start(), launch(), mkdtemp(join(tmpdir(), 'hongyan-app-'))]);
  for (const name of await readdir(SOURCES)) {
    await writeFile(
      join(app, name),
      (await readFile(join(SOURCES, name), 'utf8')).replaceAll('HOST', new URL(server.origin).host),
    );
  }
  await copyFile(join(here, 'node_modules/requirejs/require.js'), join(app, 'require.js'));
  await copyFile(join(here, 'node_modules/seajs/dist/sea.js'), join(app, 'sea.js'));
  await mkdir(join(app, 'copy'));
  for (const name of ['RongIMLib.js', 'RongEmoji.js'])
    await writeFile(join(app, 'copy', name), await (await fetch(`${server.origin}/sdk/${name}`)).text());

  const { stdout } = await run('npm', ['pack', '--silent', '--pack-destination', app], {
    cwd: await copySdk(join(app, 'sources')),
  });
  const installed = join(app, 'node_modules/hongyan');
  await mkdir(installed, { recursive: true });
  await run('tar', ['-xzf', join(app, stdout.trim()), '-C', installed, '--strip-components=1']);
  const input = BUNDLED.map((name) => join(app, `${name}.html`));
  await build({ root: app, base: './', configFile: false, logLevel: 'warn', build: { rolldownOptions: { input } } });
  await once(site.listen(0, '127.0.0.1'), 'listening');
});

after(async () => {
  await browser?.close();
  site.close();
  await server?.remove();
  await rm(app, { recursive: true, force: true });
});

/** Creates users and their group. @param {string} group @param {string[]} users @returns {Promise<string[]>} tokens */
async function backEnd(group, users) {
  const python = process.env.TEST_VENDOR_PYTHON;
  if (python)
    return JSON.parse(
      (
        await run(python, [join(SOURCES, 'back-end.py'), server.origin, server.key, server.secret, group, ...users], {
          env: { PATH: process.env.PATH },
        })
      ).stdout,
    );
  const tokens = await Promise.all(users.map((user) => server.token(user)));
  await createGroup(server, group, 'Chat', users);
  return tokens;
}

async function open(name, user, token, group) {
  const page = await browser.newPage();
  const errors = collectErrors(page);
  const scripts = [];
  page.on(
    'request',
    (request) => request.url().startsWith(`${server.origin}/sdk/`) && scripts.push(request.url().split('/').at(-1)),
  );
  const path = BUNDLED.includes(name) ? `dist/${name}` : name;
  await page.goto(
    `http://127.0.0.1:${site.address().port}/${path}.html?${new URLSearchParams({ appkey: server.key, token, group })}`,
  );
  const shows = async (selector, text) => {
    const isShown = async () => (await page.locator(selector).allTextContents()).includes(text);
    await until(async () => errors.length > 0 || isShown(), `${name} shows ${text}`);
    assert.deepEqual(errors, []);
  };
  await shows('#user', user);
  const say = async (text) => {
    await page.fill('input', text);
    await page.press('input', 'Enter');
  };
  return { page, scripts, shows, say };
}

for (const [index, name] of [...BUNDLED, 'copy', 'seajs', 'beside-requirejs', 'modules'].entries()) {
  it(`the page ${name} chats with the RequireJS page`, async () => {
    const [group, users] = [`${index + 1}`, [`ann${index}`, `bo${index}`]];
    const tokens = await backEnd(group, users);
    const [ann, bo] = await Promise.all([name, 'requirejs'].map((page, i) => open(page, users[i], tokens[i], group)));
    await ann.say('你好 [笑嘻嘻]');
    await bo.shows('li', `${users[0]}: 你好 😀 (1 unread)`);
    await bo.say('hello');
    await ann.shows('li', `${users[1]}: hello (1 unread)`);
    assert.deepEqual(bo.scripts.sort(), ['RongEmoji.js', 'RongIMLib.js'], 'the scripts load no others');
    await Promise.all([ann.page.close(), bo.page.close()]);
  });
}
