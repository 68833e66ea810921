/** A node on which `hongyan migrate` imports and verifies tables. */

import assert from 'node:assert/strict';
import { start } from './contacts.js';
import { file, migrate } from './migrate.js';

export const NOW = Date.now();
export const token = (id) => `old-token-0123456789-${id}`;
export const COMPLETE = ['--complete', '--yes'];
export const members = (...ids) => ['groupId,userId,groupName', ...ids.map((id) => `club,${id},Club`)];

export async function rehearsal(t, options) {
  const all = await start(t, options);
  const { node } = all;
  const run = (kind, lines, flags = [], code = 0) => migrate(node, kind, [file(node, lines), ...flags], code);
  /** Expects exactly these differences, each as a pattern for its kind and text. */
  async function verify(kind, lines, ...expected) {
    const { text } = await run(kind, lines, ['--verify', '--json'], expected.length ? 1 : 0);
    const { differences } = JSON.parse(text.slice(text.indexOf('{"differences"'), text.lastIndexOf('}') + 1));
    assert.equal(differences.length, expected.length, text);
    differences.forEach((found, at) => assert.match(`${found.kind}: ${found.text}`, expected[at]));
  }
  return { ...all, run, verify };
}

export const texts = async (device) =>
  (await device.ok('history', { kind: 3, target: 'club' })).messages.map(({ content }) => content.content);
