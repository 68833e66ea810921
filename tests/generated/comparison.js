/** The last step of a seed, which tests the nodes' comparison of their data. The model does not describe its result, so no reader follows. */

import {
  COMPARED,
  COMPARISON_MS,
  DIFFERENCES,
  MAX_EPOCHS,
  alarmIn,
  takeSnapshot,
} from '../services/support/agreement.js';
import { call } from './clients/http.js';
import { repeat } from './waiting.js';

const DAY_MS = 86_400_000;
/** Messages must not expire before a barrier has found them. */
const MIN_AGE_MS = 15_000;
/** Longer than a difference has to last until a node reports it. */
const WATCH_MS = 8_000;

async function restart(step, node, meanwhile) {
  await node.stop();
  meanwhile();
  node.start();
  await step.settle();
}

/** Waits until `node` has found further items to be equal, or has reported a difference. */
async function awaitComparison(step, node, before) {
  const hasCompared = await repeat(COMPARISON_MS, async () => alarmIn(node) || (await node.metric(COMPARED)) > before);
  if (!hasCompared) step.violation('a node does not compare its data', node.name);
}

/** Turns retention on, one node after the other, and wipes a node. Each deletes at its own time, which is no difference. */
export async function expire(step, ageMs) {
  const { cluster, options } = step;
  const settings = { 'retention.messages': Math.max(ageMs, MIN_AGE_MS) / DAY_MS, 'retention.unsent': 0 };
  const oldest = { userId: 'barrier-1', targetId: 'barrier', startTime: Date.now(), endTime: 0 };
  const countOldest = async (node) => (await call(node, 'v3/message/private/query', oldest)).body?.data?.length;
  if (!(await countOldest(cluster.nodes[0])))
    step.violation('the test cannot find the oldest message, so it proves nothing');
  for (const node of cluster.nodes) {
    await restart(step, node, () => {
      node.configure(settings);
      if (node === cluster.nodes.at(-1)) node.disk.wipe();
    });
    if (!(await repeat(options.recovery, async () => (await countOldest(node)) === 0)))
      step.violation('a message does not expire', node.name);
  }
  // The counters have begun with the restarts.
  await Promise.all(cluster.nodes.map((node) => awaitComparison(step, node, 0)));
  const end = Date.now() + WATCH_MS;
  while (Date.now() < end) {
    const counts = await Promise.all(cluster.nodes.map((node) => node.metric(COMPARED)));
    await step.settle();
    await Promise.all(cluster.nodes.map((node, index) => awaitComparison(step, node, counts[index])));
  }
  for (const node of cluster.nodes.filter(alarmIn))
    step.violation('a node reports a difference with retention', `${node}: ${alarmIn(node)}`);
}

/** A node without a spare epoch starts from a snapshot while it is cut off, and writes. It then lacks a message for good. */
export async function plantDifference(step) {
  const { cluster, options } = step;
  const victim = step.random.pick(cluster.nodes);
  for (let epochs = 1; epochs < MAX_EPOCHS; epochs += 1) await restart(step, victim, () => victim.disk.wipe());
  const restore = takeSnapshot(victim, victim.disk.path);
  await step.settle();
  for (const node of cluster.nodes.filter(alarmIn))
    step.violation('a node reports a difference too early', alarmIn(node));

  await victim.stop();
  restore();
  cluster.links.setCut(victim, true);
  victim.start();
  const message = { fromUserId: 'planter', toUserId: 'planter', objectName: 'Test:Planted', content: '{}' };
  await repeat(options.recovery, async () => (await call(victim, 'message/private/publish', message)).isOk);
  cluster.links.setCut(victim, false);

  // Only the digests tell which node has the data.
  const problem = new RegExp(`^${victim.name} lacks data of (?!another node)`);
  for (const node of cluster.nodes) {
    const isReported = await repeat(COMPARISON_MS, async () =>
      (await node.status())?.problems.some((text) => problem.test(text)),
    );
    if (!isReported) step.violation('the status does not show a real difference', node.name);
  }
  if (!alarmIn(victim)) step.violation('the log does not show a real difference', victim.lastWords);
  if (!(await repeat(options.patience, async () => (await victim.metric(DIFFERENCES)) > 0)))
    step.violation('the metric does not show a real difference', victim.name);
}
