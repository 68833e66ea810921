/** `hongyan/testing`: starts a temporary node for the tests of a site. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, resolve } from 'node:path';
import { env } from 'node:process';
import { createInterface } from 'node:readline';
import { Backend } from './backend.js';

/** @typedef {Record<string, string | number | boolean | string[] | Record<string, string>>} Settings */

/**
 * @typedef {object} NodeOptions
 * @property {Settings} [app] Settings of the app, such as `{ policy: 'public' }`.
 * @property {Settings} [node] Settings of the node, such as `{ 'limits.content': 4096 }`.
 */

/**
 * @typedef {object} TemporaryNode
 * @property {Backend} backend Acts for the node's app.
 * @property {{HY_URL: string, HY_KEY: string, HY_SECRET: string}} env The variables for the site under test.
 * @property {string} data The data directory.
 * @property {() => Promise<void>} stop Ends the node now, and deletes its data.
 */

/**
 * Starts an empty node on a free port. It ends with this process, and does not keep it running.
 *
 * @param {NodeOptions} [options]
 * @returns {Promise<TemporaryNode & AsyncDisposable>}
 */
export async function startNode({ app = {}, node = {}, ...others } = {}) {
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`A temporary node has no option "${unknown}". Put settings into "app" or "node".`);

  const child = await launch([...flags('--set-app', app, JSON.stringify), ...flags('--set', node, String)]);
  const ended = once(child, 'exit');
  const stop = async () => {
    child.ref();
    child.kill();
    await ended;
  };

  const answer = JSON.parse((await firstLine(child.stdout)) ?? '{}');
  child.stdout.destroy();
  if (!answer.url) {
    await stop();
    const reason = answer.error ?? `${child.spawnfile} has ended without an answer. It must be Hongyan 0.7 or later.`;
    throw new Error(`The node did not start: ${reason}`);
  }
  child.unref();

  const { url, key, secret, data } = answer;
  return {
    backend: new Backend({ url, key, secret }),
    env: { HY_URL: url, HY_KEY: key, HY_SECRET: secret },
    data,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/**
 * @param {string} flag
 * @param {Settings} settings
 * @param {(list: string[]) => string} listText `--set` takes a list with commas, and `--set-app` as JSON.
 */
function flags(flag, settings, listText) {
  return Object.entries(settings).map(([name, value]) => {
    if (Array.isArray(value)) return `${flag}=${name}=${listText(value)}`;
    return `${flag}=${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`;
  });
}

/** @param {string[]} settings */
async function launch(settings) {
  const program = env.HY_PROGRAM || 'hongyan';
  const child = spawn(program, ['serve', '--temporary', '--with-parent', ...settings], {
    env: { ...env, PATH: [resolve('node_modules/.bin'), env.PATH].filter(Boolean).join(delimiter) },
    stdio: ['pipe', 'pipe', 'inherit'],
    // If the process group of the tests is killed, the node can still delete its directory.
    detached: true,
  });

  await once(child, 'spawn').catch((cause) => {
    throw new Error(
      `Cannot run the program ${program}. Install its package with "npm install --save-dev ./hongyan-server-*.tgz", ` +
        'or set HY_PROGRAM to its path. See "Test your site" in the manual.',
      { cause },
    );
  });
  return child;
}

/** @param {NodeJS.ReadableStream} input */
async function firstLine(input) {
  for await (const line of createInterface({ input })) return line;
  return undefined;
}
