/**
 * Server CPU per message in an app with sensitive words or masks, relative to an app without. Linux only.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/words.js [--words 50000] [--seconds 1.2] [--rounds 5]
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/words.js --masks phone,email,link
 *
 * Four words in five are Chinese. Texts have 200 bytes and the same characters as the words, but contain none of them.
 *
 * With `--masks`, the app has no words. The texts are then ordinary sentences, and the labelled texts of the tests.
 */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { callMany, cpuTime, openSession, report, sendFrame, startNode } from './support/api-load.js';

const PAIRS = 16;
const WINDOW = 16;
/** The apps take this many turns in a round, so that both pay for the background work of the store. */
const SLICES = 12;
const options = { words: '50000', seconds: '1.2', rounds: '5', masks: '' };
const { values } = parseArgs({
  options: Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, { type: 'string', default: value }]),
  ),
});

let seed = 1;
/** @param {number} below */
const random = (below) => (seed = (seed * 48_271) % 2_147_483_647) % below;
/** @param {number} length @param {number} first @param {number} count */
const letters = (length, first, count) => String.fromCodePoint(...Array.from({ length }, () => first + random(count)));
const chinese = (/** @type {number} */ length) => letters(length, 0x4e00, 3000);
const latin = (/** @type {number} */ length) => letters(length, 0x61, 26);

const words = new Set();
const wordCount = values.masks ? 0 : Number(values.words);
while (words.size < wordCount) words.add(random(5) ? chinese(2 + random(4)) : latin(4 + random(7)));

/** @param {() => string} create @returns {string[]} texts without a word */
function texts(create) {
  const has = (/** @type {string} */ text) =>
    [...text].some((_, at) => [2, 3, 4, 5, 6, 7, 8, 9, 10].some((length) => words.has(text.slice(at, at + length))));
  return Array.from({ length: 3000 }, create).filter((text) => !has(text.replaceAll('，', '')));
}

const SENTENCES = [
  'Hi! Is the bike still available?',
  'Thanks, that works for me. See you tomorrow at 4:30 then.',
  'Would you take 120 if I pick it up on Saturday? I can be there around ten, but I have to check with my brother first.',
  'ok 👍',
  'Hallo, ist der Schrank noch da? Ich könnte ihn morgen abholen.',
  'Danke für die Stunde! Die Aufgaben auf Seite 42 schicke ich dir bis Freitag.',
  '你好，请问还在吗？',
  '好的，明天下午3点见。到了我在楼下等你，记得带上发票和充电器。',
];

/** The texts of the masks' tests, without their labels. @param {string} name */
function labelled(name) {
  const file = new URL(`../../crates/features/words/src/masks/${name}.txt`, import.meta.url);
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.filter((line) => line && !line.startsWith('# ')).map((line) => line.replaceAll(/[⟦⟧]/gu, ''));
}

const forMasks = { Ordinary: SENTENCES, 'Other numbers': labelled('unmasked'), Masked: labelled('masked') };
const languages = {
  Chinese: texts(() => Array.from({ length: 6 }, () => chinese(10)).join('，')),
  Latin: texts(() =>
    Array.from({ length: 50 }, () => latin(2 + random(7)))
      .join(' ')
      .slice(0, 200),
  ),
};
const node = await startNode();

/** @param {Awaited<ReturnType<typeof openSession>>[]} senders @param {string[]} samples @returns {Promise<number[]>} µs of CPU, and messages */
async function measure(senders, samples) {
  const [end, cpu] = [performance.now() + (Number(values.seconds) * 1000) / SLICES, cpuTime(node)];
  let sent = 0;
  await Promise.all(
    senders.map(
      (sender, pair) =>
        new Promise((resolve) => {
          let open = 0;
          const fill = () => {
            if (performance.now() > end) return resolve(undefined);
            open = WINDOW;
            sender.send(
              Array.from({ length: WINDOW }, () => sendFrame(`receiver${pair}`, samples[sent++ % samples.length])),
            );
          };
          sender.onFrame = (frame) => frame.t === 'ok' && --open === 0 && fill();
          fill();
        }),
    ),
  );
  return [cpuTime(node) - cpu, sent];
}

const sessions = [];
try {
  const [list, start] = [[...words], performance.now()];
  const batch = (/** @type {number} */ n) =>
    n * 50 < list.length
      ? JSON.stringify({ words: list.slice(n * 50, n * 50 + 50).map((word) => ({ word })) })
      : undefined;
  await callMany(node, 'a', 'sensitiveword/batch/add', batch, 1);
  console.log(
    `${words.size} words added in ${((performance.now() - start) / 1000).toFixed(1)} s\nminimum / median / maximum`,
  );
  if (values.masks) {
    const command = [...node.listenFlags, '--data', node.data, 'app', 'set', 'a', `masks=${values.masks}`];
    execFileSync(node.binary, command, { env: node.environment });
  }
  const senders = { a: [], b: [] };
  for (const [app, ofApp] of Object.entries(senders)) {
    for (let pair = 0; pair < PAIRS; pair++) {
      ofApp.push(await openSession(node, app, `sender${pair}`));
      sessions.push(ofApp.at(-1), await openSession(node, app, `receiver${pair}`));
    }
  }
  // Meanwhile, the node merges its indexes of the words.
  for (let slice = 0; slice < 2 * SLICES; slice++) await measure(senders.b, languages.Latin);
  for (const [language, samples] of Object.entries(values.masks ? forMasks : languages)) {
    const rounds = [];
    for (let round = 0; round < Number(values.rounds); round++) {
      const [cpu, sent] = [
        { a: 0, b: 0 },
        { a: 0, b: 0 },
      ];
      for (let slice = 0; slice < SLICES; slice++) {
        for (const app of slice % 2 ? ['a', 'b'] : ['b', 'a']) {
          const [time, count] = await measure(senders[app], samples);
          cpu[app] += time;
          sent[app] += count;
        }
      }
      rounds.push({ a: cpu.a / sent.a, b: cpu.b / sent.b });
    }
    report(
      `${language}: server CPU per message without a filter, µs`,
      rounds.map(({ b }) => b),
      1,
    );
    report(
      `${language}: with the filter, relative to without`,
      rounds.map(({ a, b }) => a / b),
    );
  }
} finally {
  for (const session of sessions) session.close();
  await node.remove();
}
