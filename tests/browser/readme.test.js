/** Runs the examples of the tutorials. Without PHP, its example is skipped. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { launch } from './support/browser.js';
import { Server, binary } from './support/server.js';
import { until } from './support/wait.js';

const run = promisify(execFile);
const read = (/** @type {string} */ file) => readFile(new URL(`../../${file}`, import.meta.url), 'utf8');
const tutorial = await read('docs/tutorial.md');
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
});
after(async () => {
  await server?.remove();
  await rm(folder, { recursive: true, force: true });
});

/** @param {string} language @param {string} marker @param {string} file @param {string} command */
async function example(language, marker, file, command) {
  const block = blocks(tutorial).find((text) => text.startsWith(`\`\`\`${language}`) && text.includes(marker));
  assert.ok(block, `the tutorial has no ${language} example with ${marker}`);
  await writeFile(join(folder, file), code(block));
  const env = { PATH: process.env.PATH, HY_KEY: server.key, HY_SECRET: server.secret };
  const { stdout } = await run(command, [join(folder, file)], { env, timeout: 20_000 });
  return stdout.trim();
}

test('the Node example gets a token', async () => {
  assert.match(await example('js', 'createHash', 'back-end.mjs', process.execPath), /^[\w-]{60,}$/);
});

test('the PHP example gets a token', async (t) => {
  try {
    assert.match(await example('php', 'function hongyan', 'back-end.php', 'php'), /^[\w-]{60,}$/);
  } catch (error) {
    if (/** @type {{code?: string}} */ (error).code !== 'ENOENT') throw error;
    t.skip('php is not installed');
  }
});

test('the commands in "Connect your application" get a token and create pages that send messages', async () => {
  const commands = blocks(tutorial).filter((text) => text.startsWith('```sh')).map(code).join('\n');
  const env = { PATH, HONGYAN_APPS: `${server.key}:${server.secret}` };
  const { stdout } = await run('bash', ['-ec', commands], { cwd: folder, env, timeout: 20_000 });
  assert.match(stdout, /^\{"code":200,"userId":"ann","token":"[\w-]{60,}"\}\n$/);

  const browser = await launch();
  try {
    for (const file of ['chat.html', 'rong.html']) {
      const page = await browser.newPage();
      await page.goto(pathToFileURL(join(folder, file)).href);
      const text = () => page.evaluate(() => document.body.innerText);
      await until(`${file} sends a message`, async () => (await text()).includes('Sent to bo'));
      await page.close();
    }
  } finally {
    await browser.close();
  }
});

test('the commands for several regions create the certificates', async () => {
  const block = blocks(await read('docs/cluster.md')).find((text) => text.startsWith('```sh') && text.includes('certs init'));
  assert.ok(block, 'the tutorial has no example for certificates');
  await run('sh', ['-ec', code(block)], { cwd: folder, env: { PATH }, timeout: 20_000 });
  const nodes = ['ap-1', 'ca', 'eu-1', 'us-1'];
  const files = nodes.flatMap((node) => [`${node}.key`, `${node}.pem`]);
  assert.deepEqual((await readdir(join(folder, 'certs'))).sort(), files.sort());
});

test('both languages show the same code', async () => {
  for (const [english, chinese] of [['README.md', 'README.zh-CN.md'], ...['tutorial.md', 'cluster.md'].map((name) => [`docs/${name}`, `docs/zh-CN/${name}`])]) {
    assert.deepEqual(blocks(await read(chinese)), blocks(await read(english)), english);
  }
});

test('both READMEs link to all pages of the manual, and only to files that exist', async () => {
  const pages = (await readdir(new URL('../../docs', import.meta.url))).filter((name) => name.endsWith('.md'));
  for (const file of ['README.md', 'README.zh-CN.md']) {
    const links = [...(await read(file)).matchAll(/\]\(([\w./-]+)[#)]/g)].map(([, link]) => link);
    for (const link of links) await read(link);
    assert.deepEqual(pages.filter((name) => !links.includes(`docs/${name}`) && !links.includes(`docs/zh-CN/${name}`)), [], file);
  }
});
