/** Changes of messages: edits, reactions, expansions, recalls, and deletions for oneself. */

import { call } from '../clients/http.js';
import { MAYBE, NO, YES, and, not, or, truth } from '../model/logic.js';
import { KIND, audienceOfBoth } from '../model/model.js';
import { without } from '../model/policy.js';
import { changeRule, writingRules } from '../model/rules.js';
import { LIMITS, anyFiller, anyWord, withBytes, withCharacters } from './inputs.js';
import { withDevice } from './messages.js';
import { write } from './writing.js';

/** Keys of the largest size that fit into one frame, whatever their characters. */
const KEYS_PER_FRAME = 10;

/** A recent message that the subject has received or sent. If all nodes are healthy, all of them have it afterwards. */
export async function anyMessage(step, isWanted = () => true) {
  const isCertain = ({ id, body }) =>
    id && body?.accepted === YES && body.repeats === NO && body.audience.get(step.subject) === YES;
  const isAmendable = ({ conversation }) => conversation.kind === KIND.private || conversation.hasMembers;
  const mayBeRecalled = step.random.chance(0.15);
  const fitting = step.model.messages.filter((one) => isCertain(one) && isAmendable(one) && isWanted(one));
  const message = step.random.recent(fitting.filter((one) => mayBeRecalled || one.recalled === NO));
  if (message && !message.isShared) await step.share(message.node);
  return message;
}

const ownMessage = (step, isWanted = () => true) =>
  anyMessage(step, (message) => message.from === step.subject && isWanted(message));

/** Writes a text that amends `message`. `request` takes the text's phrase. */
export async function amend(step, node, message, fields, request) {
  const { model, subject } = step;
  const text = model.write(step, { author: subject, message, ...fields });
  const lock = {
    reason: 'changes a locked message',
    applies: truth(message.isLocked && text.role !== 'reaction'),
    steps: [],
  };
  const isText = model.policy.rule('text_reactions', text.role === 'reaction');
  const ofBackEnd = {
    reason: 'edits a message of the back end',
    applies: truth(text.role === 'edit' && !message.byClient && !message.isImported),
    steps: [],
  };
  const clientRules = () => [
    lock,
    isText,
    ofBackEnd,
    changeRule(model, node, subject, message),
    ...writingRules(model, node, subject, message.conversation),
  ];
  const ofAnswer = {
    reason: 'edits the answer to a card',
    applies: truth(text.role === 'edit' && message.body.isAnswer),
    steps: [],
  };
  const ofPoll = { reason: 'edits a poll', applies: truth(text.role === 'edit' && message.isPoll), steps: [] };
  const rules = () => [ofAnswer, ofPoll, ...(fields.device ? clientRules() : [])];
  const audience = () => audienceOfBoth(message.body.audience, model.audience(message.conversation));
  const description = `${fields.device ?? node} adds the ${text.role} ${text.phrase} to ${message.body.marker}`;
  if (text.role === 'edit') {
    message.edits.push(text);
    message.steps.push(step);
  }
  const { outcome } = await write(step, text, { node, rules, audience }, async () =>
    step.did(description, await request(text.phrase)),
  );
  text.isLate = !fields.device && outcome.done === MAYBE;
  return outcome;
}

/** The same through a device. `frame` takes the phrase. */
function amendAsClient(step, device, message, fields, frame) {
  const address = { ...message.conversation.address(step.subject), id: message.id };
  return amend(step, device.node, message, { device, ...fields }, (phrase) =>
    device.ask({ ...address, ...frame(phrase) }),
  );
}

/**
 * `marks` has the keys of `Message.recallMarks`. A node that knows an earlier recall ignores them. `isBySite`: whether
 * the deletion ends the message's file in all chats.
 */
export function noteRecall(step, message, done, marks = {}, isBySite = marks.admin) {
  const isFirst = or(not(message.recalled), MAYBE);
  for (const name of Object.keys(marks).filter((one) => marks[one]))
    message.recallMarks[name] = or(message.recallMarks[name], and(done, isFirst));
  if (isBySite) message.moderated = or(message.moderated, done);
  message.recalled = or(message.recalled, done);
  message.steps.push(step);
}

/** The fields with which the server API names a message. */
function named(message) {
  const { kind, target } = message.conversation.address(message.from);
  return { fromUserId: message.from.id, conversationType: kind, targetId: target };
}

/** The subject recalls an own message. */
export async function recall(step, device, message) {
  const { model, random, subject } = step;
  const { conversation } = message;
  const text = model.write(step, {
    role: 'explanation of a recall',
    author: subject,
    sentTo: conversation,
    word: anyWord(random, 0.5),
  });
  const extra = random.chance(0.2) ? withBytes(text.phrase, LIMITS.extra, anyFiller(random)) : text.phrase;
  const frame = { t: 'recall', ...conversation.address(subject), cid: message.cid, extra };
  const { node } = device;
  const lock = { reason: 'recalls a locked message', applies: truth(message.isLocked), steps: [] };
  const context = {
    node,
    rules: () => [
      lock,
      changeRule(model, node, subject, message, { isRecall: true }),
      ...writingRules(model, node, subject, conversation),
    ],
    audience: () => model.audience(conversation),
  };
  const description = `${device} recalls ${message.body.marker} with ${text.phrase}`;
  const { outcome } = await write(step, text, context, async () => step.did(description, await device.ask(frame)));
  noteRecall(step, message, outcome.done);
}

export async function recallAsBackEnd(step, message, node = step.node()) {
  const marks = { admin: step.random.chance(0.5), delete: step.random.chance(0.5) };
  const fields = {
    ...named(message),
    messageUID: message.id,
    sentTime: 0,
    isAdmin: Number(marks.admin),
    isDelete: Number(marks.delete),
  };
  // A back end may call a discussion a group.
  if (message.conversation.hasMembers && message.isShared && step.random.chance(0.5))
    fields.conversationType = KIND.group;
  const outcome = await call(node, 'message/recall', fields);
  step.did(
    `${node} recalls ${message.body.marker} as kind ${fields.conversationType} with ${JSON.stringify(marks)}`,
    outcome,
  );
  // A node ignores the recall of a message that it lacks.
  noteRecall(step, message, and(outcome.done, message.isShared || message.node === node ? YES : MAYBE), marks);
}

export const CHANGES = [
  withDevice({
    name: 'edit',
    fits: without('recall_time'),
    weight: 3,
    async run(step, device) {
      const message = await ownMessage(step, ({ body }) => body.isSearchable);
      const fields = { role: 'edit', word: anyWord(step.random), isSearchable: true };
      if (message)
        await amendAsClient(step, device, message, fields, (phrase) => ({ t: 'edit', content: { content: phrase } }));
    },
  }),
  {
    name: 'edit through the server API',
    weight: 1,
    async run(step) {
      const message = await ownMessage(step, ({ conversation }) => conversation.kind === KIND.private);
      const node = step.node();
      const request = (phrase) =>
        call(node, 'message/private/modify', {
          ...named(message),
          msgUID: message.id,
          content: JSON.stringify({ content: phrase }),
        });
      if (message) await amend(step, node, message, { role: 'edit' }, request);
    },
  },
  withDevice({
    name: 'react',
    weight: 2,
    async run(step, device) {
      const message = await anyMessage(step);
      const fields = { role: 'reaction', word: anyWord(step.random) };
      if (message) await amendAsClient(step, device, message, fields, (emoji) => ({ t: 'react', emoji, on: true }));
    },
  }),
  withDevice({
    name: 'expand',
    weight: 2,
    async run(step, device) {
      const message = await anyMessage(step);
      const fields = { role: 'expansion', isKey: step.random.chance(0.5), word: anyWord(step.random) };
      const frame = (phrase) => ({
        t: 'expand',
        expansion: fields.isKey ? { [phrase]: 'value' } : { [`key${step.number}`]: phrase },
      });
      if (message) await amendAsClient(step, device, message, fields, frame);
    },
  }),
  withDevice({
    name: 'expand up to the limits',
    weight: 0.08,
    isSlow: true,
    async run(step, device) {
      const message = await anyMessage(step);
      const filler = anyFiller(step.random);
      for (let first = 0; message && first < LIMITS.keys; first += KEYS_PER_FRAME) {
        const keys = Array.from({ length: KEYS_PER_FRAME }, (_, index) => `key${step.number}-${first + index}`);
        const expansion = (phrase) =>
          Object.fromEntries(keys.map((key) => [key, withCharacters(phrase, LIMITS.value, filler)]));
        const outcome = await amendAsClient(step, device, message, { role: 'expansion' }, (phrase) => ({
          t: 'expand',
          expansion: expansion(phrase),
        }));
        if (!outcome.isOk) break;
      }
    },
  }),
  withDevice({
    name: 'recall',
    fits: without('recall_time'),
    weight: 2.5,
    async run(step, device) {
      const message = await ownMessage(step, ({ cid }) => cid);
      if (message) await recall(step, device, message);
    },
  }),
  {
    name: 'recall through the server API',
    weight: 1.5,
    async run(step) {
      const message = await ownMessage(step);
      if (message) await recallAsBackEnd(step, message);
    },
  },
  {
    name: 'recall a broadcast',
    weight: 0.4,
    async run(step) {
      const message = step.random.recent(step.model.messages.filter(({ broadcastId }) => broadcastId));
      if (!message) return;
      const node = step.node();
      const isKnown = step.cluster.isHealthy;
      await step.share(message.node);
      const outcome = await call(node, 'message/broadcast/recall', {
        fromUserId: message.from.id,
        messageUID: message.broadcastId,
      });
      step.did(`${node} recalls ${message.body.marker}`, outcome);
      noteRecall(step, message, and(outcome.done, isKnown ? YES : MAYBE));
    },
  },
  withDevice({
    name: 'delete for oneself',
    weight: 1.5,
    async run(step, device) {
      const { subject } = step;
      const message = await anyMessage(step);
      if (!message) return;
      const outcome = await device.ask({ t: 'hide', ...message.conversation.address(subject), id: message.id });
      step.did(`${device} deletes ${message.body.marker}`, outcome);
      message.hidden.set(subject, or(message.hidden.get(subject) ?? NO, outcome.done));
      message.steps.push(step);
    },
  }),
  withDevice({
    name: 'clear a history',
    weight: 0.4,
    async run(step, device) {
      const message = await anyMessage(step);
      if (!message) return;
      const { conversation, id } = message;
      const outcome = await device.ask({ t: 'clear', ...conversation.address(step.subject), id });
      step.did(`${device} clears ${conversation} up to ${message.body.marker}`, outcome);
      step.subject.clears.push({ conversation, id, done: outcome.done, step });
    },
  }),
  withDevice({
    name: 'mark as read',
    weight: 1,
    async run(step, device) {
      const message = await anyMessage(step);
      if (!message) return;
      const frame = {
        t: 'read',
        ...message.conversation.address(step.subject),
        upto: device.session.cursor,
        id: message.id,
      };
      step.did(`${device} reads ${message.conversation}`, await device.ask(frame));
    },
  }),
  withDevice({
    name: 'mark as unread',
    weight: 0.5,
    needs: ({ cluster }) => cluster.isHealthy,
    async run(step, device) {
      const [listed] = (await device.ask({ t: 'conversations', limit: 1 })).body?.conversations ?? [];
      if (!listed) return;

      const address = { kind: listed.kind, target: listed.target };
      await setMark(step, device, { t: 'mark_unread', ...address });
      if (step.random.chance(0.5)) await setMark(step, device, { t: 'read', ...address, upto: device.session.cursor });
    },
  }),
];

/** Sends a request that sets or ends the mark "unread", and asks any node for it. */
async function setMark(step, device, frame) {
  const { t, kind, target } = frame;
  if (!step.did(`${device} ${JSON.stringify(frame)}`, await device.ask(frame)).isOk) return;
  await step.share(device.node);

  await step.withSession(step.subject.validTokens.at(-1), async (session) => {
    const found = (await session.ask({ t: 'conversation', kind, target })).body?.conversation;
    if (found && Boolean(found.marked_unread) !== (t === 'mark_unread'))
      step.violation('another device has the wrong mark "unread"', JSON.stringify(found).slice(0, 400));
  });
}
