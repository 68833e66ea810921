/**
 * The status, the metrics, the barrier and the periodic jobs of real nodes, through their admin addresses.
 *
 * For requests with the token, a node is an object with `data`, the path of its data directory. Its `admin.json` has the address
 * and the token.
 */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from './wait.js';

/** @typedef {{ data: string }} Node */

/** The feature level of this version. */
export const LEVEL = 7;

/** The JSON of `/status`. @param {{admin: string}} node with the URL of its admin address */
export async function statusOf(node) {
  return (await fetch(`${node.admin}/status`)).json();
}

/** Waits until the nodes have the feature level of this version. @param {...{admin: string}} nodes */
export async function levelReached(...nodes) {
  for (const node of nodes) await until(async () => (await statusOf(node)).level >= LEVEL, 'the feature level');
}

/**
 * The value of a metric, or NaN if the node does not have it.
 *
 * @param {{admin: string}} node with the URL of its admin address
 * @param {string} series the name of the metric, followed by its labels if it has any
 */
export async function metric(node, series) {
  const lines = (await (await fetch(`${node.admin}/metrics`)).text()).split('\n');
  return Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length));
}

/** Sends a request with the admin token. @param {Node} node @param {string} method @param {string} path */
export async function withToken(node, method, path) {
  const { address, token } = JSON.parse(await readFile(join(node.data, 'admin.json'), 'utf8'));
  return fetch(`http://${address}${path}`, { method, headers: { 'hongyan-admin-token': token } });
}

/** Sends a request with the admin token, and returns the JSON of the response. @param {Node} node */
async function ask(node, method, path) {
  const response = await withToken(node, method, path);
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
  return response.json();
}

/**
 * Waits until these nodes have done all that follows from the requests that they have answered: they store the same
 * items, the readers of the log (webhooks, push) and the search index have caught up, and no periodic job runs.
 *
 * Frames for clients can still be on their way. A request on the same session is answered after them.
 *
 * @param {...Node} nodes
 */
export async function settled(...nodes) {
  const work = ({ vector, pending }) => ({ vector, pending });
  const progress = () => Promise.all(nodes.map((node) => ask(node, 'GET', '/progress').then(work)));

  await until(async () => {
    // The nodes answer at different times. Work that one has handed to another in between appears in the second round.
    const first = await progress();
    const idle = nodes.map(() => ({ vector: first[0].vector, pending: [] }));
    assert.deepEqual(first, idle);
    assert.deepEqual(await progress(), idle);
    return true;
  }, 'the nodes have settled');
}

/**
 * Waits until a node has settled, and each reader of the log (webhooks, push) has saved its position.
 *
 * @param {Node} node
 */
export async function positionsSaved(node) {
  await until(async () => {
    const first = await ask(node, 'GET', '/progress');
    const idle = { vector: first.vector, pending: [], unsaved: [] };
    assert.deepEqual([first, await ask(node, 'GET', '/progress')], [idle, idle]);
    return true;
  }, 'the readers have saved their positions');
}

/**
 * A periodic job of a node, such as `scrub`.
 *
 * @param {Node} node
 * @param {string} name
 */
export function job(node, name) {
  const change = (action) => until(ask(node, 'POST', `/jobs/${name}/${action}`), `${action} of the job ${name}`);
  return {
    /** Waits for the end of a current run. The job then runs only through `run`, until `release` or a restart. */
    hold: () => change('hold'),
    release: () => change('release'),
    /** Runs it once, even if it is held. Returns its state afterwards, in which `error` is null after a success. */
    run: () => change('run'),
    state: async () => (await ask(node, 'GET', '/jobs')).find((state) => state.name === name),
  };
}
