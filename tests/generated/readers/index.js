/**
 * The table of readers, and the loop that runs them. Nodes work in the background, so a reader is repeated until it is
 * right or the time is over.
 *
 * @typedef {object} Reader
 * @property {string} name
 * @property {string[]} [obeys] the conditions of `model/visibility.js` that `check.compare` applies
 * @property {boolean} [inFailure] whether it also reads during a failure
 * @property {(check: Check) => Promise<unknown>} [prepare] runs once. `read` gets its result
 * @property {(check: Check, prepared: any) => Promise<unknown>} read
 */

import { ifLate, until } from '../../support/wait.js';
import { AGREEMENT } from './agreement.js';
import { BACK_END } from './back-end.js';
import { Check } from './check.js';
import { CLIENTS } from './clients.js';
import { CONTACTS } from './contacts.js';
import { FILES } from './files.js';
import { HOSTED } from './hosted.js';
import { MODERATION } from './moderation.js';
import { NODES } from './nodes.js';
import { PERMISSIONS } from './permissions.js';
import { PINS } from './pins.js';
import { RECEIVERS } from './receivers.js';
import { REPLIES } from './replies.js';
import { SESSIONS } from './sessions.js';
import { SUBJECTS } from './subjects.js';
import { UNREAD } from './unread.js';

/** @type {Reader[]} */
export const READERS = [
  ...SESSIONS,
  ...CLIENTS,
  ...REPLIES,
  ...PINS,
  ...CONTACTS,
  ...HOSTED,
  ...SUBJECTS,
  ...PERMISSIONS,
  ...AGREEMENT,
  ...BACK_END,
  ...UNREAD,
  ...MODERATION,
  ...FILES,
  ...RECEIVERS,
  ...NODES,
];

/** Once a reader has reached the deadline, the phase has failed. Later readers get only this many attempts. */
const FEW_ATTEMPTS = 10;

/** Returns whether the reader was right before the deadline, and within `maxAttempts`. */
async function readUntilRight(step, reader, victim, maxAttempts) {
  const { report } = step;
  const prepared = await reader.prepare?.(new Check(step, reader, victim));
  let attempts = 0;
  let latest;

  const attempt = async () => {
    const check = new Check(step, reader, victim);
    await check.attempt(check.node.name, () => reader.read(check, prepared));
    for (const finding of check.findings.filter(({ isPermanent }) => isPermanent)) report.add(finding);
    latest = check;
    attempts += 1;
    return attempts >= maxAttempts || check.findings.every((finding) => report.knows(finding));
  };
  await until(attempt).catch(ifLate());
  if (!latest) report.abort({ kind: 'a reader gets no answer', subject: reader.name, steps: [step] });

  const open = latest.findings.filter((finding) => !report.knows(finding));
  report.count(reader.name, latest.compared);
  for (const finding of open) report.add(finding);
  return open.length === 0;
}

/** Runs the readers. `victim` has had the last failure. */
export async function read(step, victim) {
  let maxAttempts = Infinity;
  for (const reader of READERS.filter(({ inFailure }) => inFailure || step.cluster.isHealthy)) {
    const ended = step.cluster.running.find((node) => !node.running);
    if (ended) step.report.abort({ kind: 'a node ends by itself', subject: ended.name, detail: ended.lastWords });
    const began = Date.now();
    if (!(await readUntilRight(step, reader, victim, maxAttempts))) maxAttempts = FEW_ATTEMPTS;
    if (Date.now() - began > 1000) step.note(`${reader.name} in ${Date.now() - began} ms`);
  }
}
