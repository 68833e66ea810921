/** What the benchmarks of webhooks have in common. */

import { parseArgs } from 'node:util';

/** Receivers of one call of the server API. */
export const FAN_OUT = 1000;

/** @param {Record<string, number>} defaults @returns {Record<string, number>} the numeric options of the command line */
export function options(defaults) {
  const { values } = parseArgs({
    options: Object.fromEntries(Object.keys(defaults).map((name) => [name, { type: 'string' }])),
  });
  return Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, Number(values[name] ?? value)]));
}

/**
 * Stores messages of 200 bytes in a thousand conversations.
 *
 * @param {{api(path: string, fields: string[][]): Promise<{code: number}>}} node
 * @param {number} count a multiple of `FAN_OUT`
 */
export async function publish(node, count) {
  const receivers = Array.from({ length: FAN_OUT }, (_, n) => ['toUserId', `user${n}`]);
  const fields = [
    ['fromUserId', 'shop'],
    ['objectName', 'RC:TxtMsg'],
    ['content', JSON.stringify({ content: 'x'.repeat(200) })],
    ...receivers,
  ];
  let left = count;
  await Promise.all(
    [0, 1].map(async () => {
      while ((left -= FAN_OUT) >= 0) {
        const answer = await node.api('message/private/publish', fields);
        if (answer.code !== 200) throw new Error(JSON.stringify(answer));
      }
    }),
  );
}

/** Prints minimum, median and maximum. @param {string} label @param {number[]} values @param {number} digits */
export function report(label, values, digits) {
  const sorted = values.toSorted((a, b) => a - b);
  console.log(
    `${label.padEnd(56)} ${[sorted[0], sorted[sorted.length >> 1], sorted[sorted.length - 1]].map((value) => value.toFixed(digits)).join(' / ')}`,
  );
}
