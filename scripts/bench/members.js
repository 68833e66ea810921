/**
 * The time and the memory of `hongyan migrate groups`, and of its verification, in turns with the import of an older
 * program. Linux only.
 *
 *     TEST_HONGYAN=target/release/hongyan TEST_BASELINE=OLDER_PROGRAM node scripts/bench/members.js [--members 1000000] [--rounds 3]
 *
 * Each group has 100 members, and each user is in 10 groups.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { memory, report, startNode } from './support/api-load.js';
import { options } from './support/webhooks.js';

const { members, rounds } = options({ members: 1_000_000, rounds: 3 });
/** The members are not imported as users. */
const ALLOW = '--allow=unknown-users';

function* table() {
  yield 'groupId,userId,groupName,joinTime\n';
  for (let group = 0; group < members / 100; group++) {
    const row = (/** @type {number} */ n) =>
      `group${group},user${(n * 7919) % (members / 10)},Group ${group},${1.7e12 + n}\n`;
    yield Array.from({ length: 100 }, (_, n) => row(group * 100 + n)).join('');
  }
}

/**
 * Runs the command with each list of flags, at one new node.
 * @param {string | undefined} program
 * @param {string[][]} runs
 */
async function measure(program, runs) {
  const node = await startNode(false, program);
  try {
    await node.end('SIGTERM');
    await node.start();
    const path = join(node.directory, 'members.csv');
    await pipeline(table(), createWriteStream(path));
    const results = [];
    for (const flags of runs) {
      const words = ['--data', join(node.directory, 'data'), 'migrate', 'groups', '--app', 'a', path, ...flags];
      const began = performance.now();
      const command = spawn(node.binary, words, { env: node.environment, stdio: 'ignore' });
      let peak = 0;
      const timer = setInterval(() => (peak = Math.max(peak, memory(command.pid) || 0)), 50);
      const [code] = await once(command, 'exit').finally(() => clearInterval(timer));
      if (code !== 0) throw new Error(`${words.join(' ')} has ended with ${code}`);
      results.push({ seconds: (performance.now() - began) / 1000, peak });
    }
    return results;
  } finally {
    await node.remove();
  }
}

/** @type {Record<string, number>[]} */
const all = [];
while (all.length < rounds) {
  const [old] = process.env.TEST_BASELINE ? await measure(process.env.TEST_BASELINE, [[]]) : [];
  const [imported, verified] = await measure(process.env.TEST_HONGYAN, [[ALLOW], [ALLOW, '--verify']]);
  all.push({
    'import, s': imported.seconds,
    'verification, s': verified.seconds,
    'memory of the command, MiB': Math.max(imported.peak, verified.peak),
    ...(old && {
      'import to the older one': imported.seconds / old.seconds,
      'verification to the older import': verified.seconds / old.seconds,
    }),
  });
}
for (const name of Object.keys(all[0]))
  report(
    name,
    all.map((round) => round[name]),
    2,
  );
