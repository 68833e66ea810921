/** Polls and their votes. A poll is also a form of messages, so all other operations and readers meet it. */

import { callPlain } from '../clients/http.js';
import { NO, YES } from '../model/logic.js';
import { strongest, writingRules } from '../model/rules.js';
import { anyMessage } from './changes.js';
import { anyConversation, anyWord } from './inputs.js';
import { send, withDevice } from './messages.js';
import { placeOf } from './plain.js';

const KEYCAPS = ['1️⃣', '2️⃣'];

/** The voters of each option at each node. `undefined` where the node has no such poll. */
function votersAtAllNodes(step, message) {
  const named = { ...placeOf(message.conversation, message.from), id: message.id };
  const atNode = async (node) => (await callPlain(node, 'polls/get', named)).body?.options?.map(({ voters }) => voters);
  return Promise.all(step.cluster.nodes.map(atNode));
}

async function anyPoll(step, device) {
  const find = () => anyMessage(step, ({ isPoll, recalled }) => isPoll && recalled === NO);
  const known = await find();
  if (known) return known;

  await send(step, device, anyConversation(step), { form: 'poll', word: anyWord(step.random) });
  return find();
}

/** The subject adds or withdraws a vote. All nodes have to count it, unless a rule forbids it. */
async function vote(step, device) {
  const { model, random, subject } = step;
  const message = await anyPoll(step, device);
  if (!message) return;

  const option = random.pick([0, 1]);
  const on = random.chance(0.7);
  const rule = strongest(writingRules(model, device.node, subject, message.conversation));
  const frame = { t: 'react', ...message.conversation.address(subject), id: message.id, emoji: KEYCAPS[option], on };
  const description = `${device} sets the vote for option ${option} of ${message.body.marker} to ${on}`;
  if (!step.did(description, await device.ask(frame)).isOk) return;
  if (rule.applies === YES) step.violation(`a vote is accepted, although it ${rule.reason}`, description);

  await step.share(device.node);
  const results = await votersAtAllNodes(step, message);
  const shown = JSON.stringify(results);
  if (new Set(results.map((voters) => JSON.stringify(voters))).size > 1)
    step.violation('nodes count a poll differently', shown);
  if (results[0]?.[option].includes(subject.id) !== on) step.violation('a poll does not count a vote', shown);
}

export const POLLS = [withDevice({ name: 'vote', weight: 1.5, needs: ({ cluster }) => cluster.isHealthy, run: vote })];
