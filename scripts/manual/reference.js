/**
 * Writes the generated parts of the manual from the built program. With `--check`, it only fails if they are outdated.
 *
 * A page begins with text that is written by hand, and everything after its marker is generated. Of the settings, only
 * the tables are.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NodeProcess, binary } from '../../tests/support/node-process.js';
import { commandsReference } from './reference/commands.js';
import { metricsReference } from './reference/metrics.js';
import { serverApiReferences } from './reference/server-api.js';
import { keysByPage, withSettings } from './reference/settings.js';
import { textsReference } from './reference/texts.js';

const MARKER = '<!-- `scripts/manual.sh reference` writes the rest of this page from the program. -->';

/** @param {string} url */
async function download(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url} has the status ${response.status}`);
  return response.text();
}

/**
 * Runs a node with the default settings, and returns its `/docs` and `/metrics`. It declares all metrics, even those of
 * a cluster.
 */
async function askNode() {
  const data = mkdtempSync(join(tmpdir(), 'hongyan-reference-'));
  const flags = ['--data', data, '--listen', '127.0.0.1:0', '--admin-listen', '127.0.0.1:0'];
  const node = new NodeProcess();
  try {
    node.launch(binary, [...flags, '--set', 'store.reserve=16'], { env: {} });
    const url = await node.listening();
    const docs = await download(`${url}/docs`);

    const { address } = JSON.parse(readFileSync(join(data, 'admin.json'), 'utf8'));
    return { docs, metrics: await download(`http://${address}/metrics`) };
  } finally {
    await node.kill();
    rmSync(data, { recursive: true });
  }
}

/** @param {string} page @param {string} markdown */
function withRest(page, markdown) {
  if (!page.includes(MARKER)) throw new Error(`the page that begins with ${page.split('\n')[0]} needs ${MARKER}`);
  return `${page.split(MARKER)[0]}${MARKER}\n\n${markdown}\n`;
}

const { docs, metrics } = await askNode();
const calls = serverApiReferences(docs);
const keys = keysByPage(binary);

/** @type {Record<string, (old: string) => string>} */
const updates = {
  'docs/api-reference.md': (old) => withRest(old, calls.plain),
  'docs/commands.md': (old) => withRest(old, commandsReference(binary)),
  'docs/configuration.md': (old) => withSettings(old, keys.decisions),
  'docs/metrics.md': (old) => withRest(old, metricsReference(metrics)),
  'docs/server-api-reference.md': (old) => withRest(old, calls.rongCloud),
  'docs/texts-reference.md': (old) => withRest(old, textsReference()),
  'docs/tuning.md': (old) => withSettings(old, keys.tuning),
};

for (const [page, update] of Object.entries(updates)) {
  const path = join(import.meta.dirname, '../..', page);
  const old = readFileSync(path, 'utf8');
  const current = update(old);
  if (current === old) continue;

  if (process.argv.includes('--check')) {
    console.error(`${page} is outdated. Run: scripts/manual.sh reference`);
    process.exitCode = 1;
  } else {
    writeFileSync(path, current);
    console.log(`Wrote ${page}`);
  }
}
