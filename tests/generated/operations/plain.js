/** Messages that the back end sends, edits and deletes with the plain calls. */

import { callPlain } from '../clients/http.js';
import { KIND } from '../model/model.js';
import { plainSendingRules } from '../model/rules.js';
import { amend, anyMessage, noteRecall } from './changes.js';
import { anyConversation } from './inputs.js';
import { newMessage, store } from './writing.js';

/** The fields with which the plain calls name a conversation of `from`. */
export function placeOf(conversation, from) {
  const { kind, target } = conversation.address(from);
  return { from: from.id, [kind === KIND.private ? 'to' : 'conversation']: target };
}

/** Sends a text of the subject. With a key, it makes two calls at once, which have to return the same message. */
async function send(step) {
  const { model, subject } = step;
  const node = step.node();
  const conversation = anyConversation(step, step.cluster.isHealthy ? undefined : [KIND.private, KIND.group]);
  const message = Object.assign(newMessage(step, subject, conversation, node), { isPlain: true });
  const text = model.write(step, { role: 'message', author: subject, message, isSearchable: true });
  const key = step.random.chance(0.5) ? `key-${step.number}` : undefined;
  const call = () => callPlain(node, 'messages/send', { ...placeOf(conversation, subject), text: text.phrase, key });

  const ownRules = () => plainSendingRules(model, node, subject, conversation);
  await store(step, text, { node, ownRules }, async () => {
    const outcomes = await Promise.all(key ? [call(), call()] : [call()]);
    const ids = new Set(outcomes.filter(({ isOk }) => isOk).map(({ body }) => body.id));
    if (ids.size > 1) step.violation('one key has sent two messages', [...ids].join(' and '));

    // The message exists as certainly as the most certain answer says.
    const outcome = outcomes.reduce((best, next) => (next.done > best.done ? next : best));
    return step.did(`${node} sends ${text.phrase} from ${subject} to ${conversation} with the key ${key}`, outcome);
  });
}

async function edit(step) {
  // An edit keeps the other members of a content, so only a bare text loses its marker.
  const find = () => anyMessage(step, ({ isPlain, from }) => isPlain && from === step.subject);
  let message = await find();
  if (!message) {
    await send(step);
    message = await find();
  }
  if (!message) return;

  const node = step.node();
  const named = { ...placeOf(message.conversation, message.from), id: message.id };
  await amend(step, node, message, { role: 'edit' }, (text) => callPlain(node, 'messages/edit', { ...named, text }));
}

async function remove(step) {
  const message = await anyMessage(step);
  if (!message) return;

  const node = step.node();
  const named = { ...placeOf(message.conversation, message.from), id: message.id };
  const outcome = step.did(`${node} deletes ${message.body.marker}`, await callPlain(node, 'messages/delete', named));
  noteRecall(step, message, outcome.done, { delete: true });
}

export const PLAIN = [
  { name: 'messages/send', weight: 4, run: send },
  { name: 'messages/edit', weight: 1, run: edit },
  { name: 'messages/delete', weight: 1, run: remove },
];
