/** Runs the examples of the tutorials in both languages, and checks the links of the manual. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, globSync } from 'node:fs';
import { mkdtemp, readFile, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { client, text as textMessage } from '../support/sdk-client.js';
import { DEADLINE, until } from '../support/wait.js';
import { launch } from './support/browser.js';
import { Server, binary } from './support/server.js';

const run = promisify(execFile);
const read = (/** @type {string} */ file) => readFile(new URL(`../../${file}`, import.meta.url), 'utf8');
const blocks = (/** @type {string} */ text) => text.match(/```[\s\S]*?```/g) ?? [];
/** The code of a block. The examples expect the server at its default address. @param {string} block */
const code = (block) => block.replace(/^```\w+\n|```$/g, '').replaceAll('127.0.0.1:8080', `127.0.0.1:${server.port}`);
/** Lets commands find the program. */
const PATH = `${dirname(binary)}${delimiter}${process.env.PATH}`;

/** @type {Server} */
let server;
let folder = '';

before(async () => {
  server = await Server.start();
  folder = await mkdtemp(join(tmpdir(), 'hongyan-readme-'));
  await symlink(new URL('../../sdk', import.meta.url), join(folder, 'sdk'));
});
after(async () => {
  await server?.remove();
  await rm(folder, { recursive: true, force: true });
});

for (const page of ['docs/tutorial.md', 'docs/zh-CN/tutorial.md']) {
  const tutorial = await read(page);

  test(`${page}: the commands get a token, and create pages that send messages and show only texts`, async (t) => {
    await writeFile(join(folder, 'backend.mjs'), code(blocks(tutorial).find((text) => text.startsWith('```js'))));
    // The first examples of these two pages continue the tutorial.
    const isShell = (/** @type {string} */ block) => block.startsWith('```sh');
    const vendorPages = await Promise.all([read('docs/server-api.md'), read('docs/rongimlib.md')]);
    const continued = vendorPages.map((text) => blocks(text).find(isShell));
    const commands = [...blocks(tutorial).filter(isShell), ...continued].map(code).join('\n');
    const env = { PATH, HONGYAN_APPS: `${server.key}:${server.secret}` };
    const { stdout } = await run('bash', ['-ec', commands], { cwd: folder, env, timeout: DEADLINE });
    assert.match(stdout, /^\{"code":200,.*"total":\d+.*\}\n$/);

    const bo = client({ url: server.origin });
    t.after(() => bo.disconnect());
    await bo.connect(await server.token('bo'));
    const browser = await launch();
    t.after(() => browser.close());

    const inbox = await browser.newPage();
    await inbox.goto(pathToFileURL(join(folder, 'inbox.html')).href);
    await bo.send(textMessage(`for the element of ${page}`, 'ann'));
    await inbox.locator('.chat-item', { hasText: `for the element of ${page}` }).waitFor();
    await inbox.close();

    for (const file of ['chat.html', 'rong.html']) {
      const tab = await browser.newPage();
      await tab.goto(pathToFileURL(join(folder, file)).href);
      const text = () => tab.evaluate(() => document.body.innerText);
      await until(async () => (await text()).includes('Sent to bo'), `${file} sends a message`);
      const answer = `for ${file} of ${page}`;
      await bo.send({ kind: 1, target: 'ann', type: 'RC:TypSts', content: { typingContentType: 'RC:TxtMsg' } });
      await bo.send(textMessage(answer, 'ann'));
      await until(async () => (await text()).includes(`bo: ${answer}`), `${file} shows the answer`);
      assert.doesNotMatch(await text(), /undefined/, file);
      await tab.close();
    }
  });
}

test('the examples of the npm package send a message and read the history', async () => {
  const examples = blocks(await read('sdk/js/README.md')).filter((text) => text.startsWith('```js')).map(code).join('');
  const sdk = new URL('../../sdk/js/hongyan.js', import.meta.url);
  const script = examples.replace("from 'hongyan'", `from '${sdk}'`).replace('https://im.example.com', server.origin);
  await writeFile(join(folder, 'package.mjs'), `const token = '${await server.token('cy')}';\n${script}`);
  const { stdout } = await run(process.execPath, [join(folder, 'package.mjs')], { env: {}, timeout: DEADLINE });
  assert.equal(stdout, 'bo 0 1\n');
});

test('the commands for several regions create the certificates', async () => {
  const block = blocks(await read('docs/manual-cluster.md')).find((text) => text.startsWith('```sh') && text.includes('certs init'));
  assert.ok(block, 'the tutorial has no example for certificates');
  await run('sh', ['-ec', code(block)], { cwd: folder, env: { PATH }, timeout: DEADLINE });
  const nodes = ['ap-1', 'ca', 'eu-1', 'us-1'];
  const files = nodes.flatMap((node) => [`${node}.key`, `${node}.pem`]);
  assert.deepEqual((await readdir(join(folder, 'certs'))).sort(), files.sort());
});

test('both languages show the same code', async () => {
  for (const [english, chinese] of [['README.md', 'README.zh-CN.md'], ...(await readdir(new URL('../../docs/zh-CN', import.meta.url))).filter((name) => name.endsWith('.md')).map((name) => [`docs/${name}`, `docs/zh-CN/${name}`])]) {
    assert.deepEqual(blocks(await read(chinese)), blocks(await read(english)), english);
  }
});

test('both READMEs lead to a table of contents with all pages of the manual, and only to files that exist', async () => {
  const pages = (await readdir(new URL('../../docs', import.meta.url))).filter((name) => name.endsWith('.md'));
  for (const file of ['README.md', 'README.zh-CN.md']) {
    const links = [...(await read(file)).matchAll(/\]\(([\w./-]+)[#)]/g)].map(([, link]) => link);
    for (const link of links) await read(link);
    assert.ok(links.includes('docs/SUMMARY.md'), file);
  }
  const contents = await read('docs/SUMMARY.md');
  assert.deepEqual(pages.filter((name) => !contents.includes(`](${name})`)), ['SUMMARY.md']);
});

test("the guides for new sites and the examples name a call of RongCloud only in a link to its page", async () => {
  const calls = new Set((await read('docs/server-api-reference.md')).match(/(?<=^### `)\w+\/[\w/]+/gm));
  /** @param {string} text */
  function vendorCalls(text) {
    const unlinked = text.replace(/\[[^\]]*\]\([./]*server-api[^)]*\)/g, '');
    const words = unlinked.match(/\w+(\/\w+)+|(\.|->)call\(/g) ?? [];
    return words.filter((word) => calls.has(word) || word.endsWith('call('));
  }
  assert.deepEqual(vendorCalls("hongyan.call('group/join') [`group/quit`](server-api.md)"), ['.call(', 'group/join']);

  const contents = await read('docs/SUMMARY.md');
  const chapters = contents.split(/^# /m).filter((chapter) => /^(Start|Build)\n/.test(chapter));
  // Only RongCloud's calls manage contacts and hosted groups.
  const guides = chapters.join('').match(/(?<=\]\()(?!contacts)[^)]+/g).map((name) => `docs/${name}`);
  const chinese = guides.map((file) => file.replace('docs/', 'docs/zh-CN/')).filter((file) => contents.includes(`(${file.slice(5)})`));
  const examples = globSync('examples/**/*.{js,mjs,ejs,php,ts,tsx,vue}', { cwd: new URL('../..', import.meta.url), exclude: ['**/node_modules', '**/dist'] });

  const found = [];
  for (const file of [...guides, ...chinese, ...examples]) {
    found.push(...vendorCalls(await read(file)).map((call) => `${file}: ${call}`));
  }
  assert.deepEqual(found, []);
});

/** The anchors that GitHub gives to the headings of a page. @param {string} text */
function anchors(text) {
  const headings = [...text.replace(/```[\s\S]*?```/g, '').matchAll(/^#+ (.*)$/gm)].map(([, heading]) => heading);
  return headings.map((heading) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-'));
}

test('all links of the manual lead to files and headings that exist', async () => {
  const pages = (await readdir(new URL('../../docs', import.meta.url), { recursive: true })).filter((name) => name.endsWith('.md'));
  const others = ['README.md', 'README.zh-CN.md', 'CHANGELOG.md', 'examples/README.md', 'sdk/js/README.md', 'sdk/js/ARCHITECTURE.md'];
  const broken = [];
  for (const file of [...pages.map((name) => `docs/${name}`), ...others]) {
    for (const [, link] of (await read(file)).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)) {
      const target = new URL(link, new URL(`../../${file}`, import.meta.url));
      const anchor = decodeURIComponent(target.hash.slice(1));
      const exists = existsSync(target) && (!anchor || anchors(await readFile(target, 'utf8')).includes(anchor));
      if (!exists) broken.push(`${file}: ${link}`);
    }
  }
  assert.deepEqual(broken, []);
});
