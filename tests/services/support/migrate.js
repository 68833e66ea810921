/** Files for `hongyan migrate`, and its results. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const DAY = 86_400_000;
/** For a table whose users are not registered. */
export const UNKNOWN_USERS = ['--allow', 'unknown-users'];
let count = 0;

/** Writes lines to a new file beside the data of a node. Objects become JSON. */
export function file(node, lines) {
  const path = join(node.group.directory, `input-${(count += 1)}`);
  writeFileSync(path, lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n'));
  return path;
}

/** A line of a log. Its text is also its id. */
export function line(text, timestamp, fields = {}) {
  const content = { content: text };
  return {
    appId: 'test',
    fromUserId: 'ann',
    targetId: 'bo',
    targetType: 1,
    classname: 'RC:TxtMsg',
    content,
    timestamp,
    msgUID: text,
    ...fields,
  };
}

export const inGroup = (id) => ({ targetType: 3, targetId: id, GroupId: id });

/** Runs `hongyan migrate`, and expects its exit code. `counts` has the numbers of its summary, by their texts. */
export async function migrate(node, kind, words, code = 0) {
  const result = await node.command('migrate', kind, '--app', 'test', ...[words].flat());
  assert.equal(result.code, code, result.text);
  const counts = [...result.text.matchAll(/^ +(\d+) (.+)$/gm)].map(([, number, text]) => [text, Number(number)]);
  return { text: result.text, counts: Object.fromEntries(counts) };
}
