/** The built site in Chromium. Run `scripts/manual.sh` first, and `npm ci` in tests/browser. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { collectErrors, launch } from '../../tests/browser/support/browser.js';
import { DEADLINE } from '../../tests/support/wait.js';
import { readBook } from './pages.js';
import { serve } from './serve.js';

const ROOT = join(import.meta.dirname, '../..');
const TARGET = resolve(ROOT, process.env.CARGO_TARGET_DIR ?? 'target');

let browser;
let server;
/** The site is below a path, as on a host for many projects. */
let site;

before(async () => {
  assert.ok(existsSync(join(TARGET, 'manual/pagefind')), 'the site is not built. Run scripts/manual.sh');
  const served = await serve(TARGET);
  server = served.server;
  site = `${served.url}manual/`;
  browser = await launch();
});
after(async () => {
  await browser?.close();
  server?.close();
});

/** Opens a page. The test fails if that logs an error. */
async function open(t, path) {
  const page = await browser.newPage();
  page.setDefaultTimeout(DEADLINE);
  const errors = collectErrors(page);
  t.after(async () => {
    await page.close();
    assert.deepEqual(errors, []);
  });
  await page.goto(site + path);
  return page;
}

/** Searches, and returns the dialog once it shows the outcome. */
async function search(page, text) {
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill(text);
  await page.locator('#search :is(li, [role=status]:not(:empty))').first().waitFor();
  return page.getByRole('dialog');
}

test('an English search leads to the section, also from a Chinese page', async (t) => {
  const page = await open(t, 'zh-CN/install.html');
  const results = await search(page, 'federated');
  await results.getByRole('link', { name: /The parts of a service › What .federated. means here/ }).click();
  await page.waitForURL(`${site}concepts.html#what-federated-means-here`);
});

test('a Chinese search leads to the section, also from an English page', async (t) => {
  const page = await open(t, 'install.html');
  const results = await search(page, '归属节点');
  assert.match(await results.innerText(), /每个用户有一个归属节点负责/);
  assert.equal((await results.locator('mark').allInnerTexts()).join(''), '归属节点');

  await results.getByRole('link', { name: '基本概念 › 多地域' }).click();
  await page.waitForURL(`${site}zh-CN/concepts.html#${encodeURIComponent('多地域')}`);
  assert.equal(await page.getAttribute('html', 'lang'), 'zh-CN');
});

for (const [what, text, title] of [
  ['a setting', 'retention.audit', /^Configuration/],
  ['a setting for tuning', 'retention.unsent', /^Tuning/],
  ['a metric', 'hongyan_mesh_relayed_bytes_total', /^Metrics/],
  ['a call', 'user/getToken', /^Calls of the server API/],
  ['a part of a Chinese word', '播间', /^基本概念/],
  ['Chinese words that are apart in the text', '弹幕 宕机', /^基本概念/],
]) {
  test(`the search finds ${what}`, async (t) => {
    const results = await search(await open(t, ''), text);
    const titles = await results.getByRole('link').allInnerTexts();
    assert.ok(
      titles.some((found) => title.test(found)),
      `found only: ${titles}`,
    );
  });
}

test('a search without a result says so', async (t) => {
  const results = await search(await open(t, ''), '饕餮');
  assert.match(await results.getByRole('status').innerText(), /No results/);
});

test('all diagrams are drawn', async (t) => {
  let drawn = 0;
  for (const [path, markdown] of readBook(ROOT).pages) {
    const count = markdown.match(/^```mermaid$/gm)?.length;
    if (!count) continue;

    const page = await open(t, path.replace(/\.md$/, '.html'));
    const last = page.locator('figure.diagram > svg').nth(count - 1);
    await last.or(page.getByText('Syntax error in text')).waitFor();
    assert.equal(await page.locator('figure.diagram > svg').count(), count, path);
    drawn += count;
  }
  assert.ok(drawn > 0);
});

test('llms.txt leads to the Markdown of every page', async () => {
  const download = async (path) => (await fetch(site + path)).text();
  const links = (await download('llms.txt')).matchAll(/^- \[.+\]\((.+)\)$/gm);

  const found = new Map();
  for (const [, path] of links) found.set(path, await download(path));

  const { pages } = readBook(ROOT);
  pages.delete('SUMMARY.md');
  assert.deepEqual(found, pages);
});
