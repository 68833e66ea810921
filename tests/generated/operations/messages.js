/** Messages, through each entry point. */

import { asUser, call } from '../clients/http.js';
import { Vendor } from '../clients/vendor.js';
import { MAYBE, NO, YES } from '../model/logic.js';
import { KIND } from '../model/model.js';
import { writingRules } from '../model/rules.js';
import { FORMS, ROOMS, anyConversation, anyWord, linkForm, newId, oddId } from './inputs.js';
import { newMessage, store, write } from './writing.js';

/** Messages of a flood that are in flight at a time. */
const WINDOW = 8;
/** The most messages that a user writes during another operation. */
const MAX_CONCURRENT = 20;

const anyForm = (random) => (random.chance(0.5) ? 'plain' : random.pick(['with an odd field', ...Object.keys(FORMS)]));

/** Sometimes the receivers of a directed message. */
function anyReceivers(step, conversation) {
  return conversation.kind === KIND.group && step.random.chance(0.2) ? [step.other()] : undefined;
}

/** The message that the sender already has with this id in this conversation. */
function earlierMessage(model, from, conversation, cid) {
  return model.messages.find(
    (one) => one.cid === cid && one.from === from && one.conversation === conversation && one.body?.accepted !== NO,
  );
}

/** Notes that `text` is a later copy. If its node may lack the first copy, either can count. */
function noteRepeat(step, text, node) {
  const { message } = text;
  const isKnown =
    message.body?.accepted === YES && message.body.repeats === NO && (message.isShared || message.node === node);
  text.repeats = isKnown ? YES : MAYBE;
  if (!isKnown && message.body) message.body.repeats = MAYBE;
  if (!message.steps.includes(step)) message.steps.push(step);
}

/**
 * Sends a message in the native protocol. It has the link to `file`, if there is one. With the id `root`, it is a
 * reply. `fields` are added to the frame.
 */
export async function send(
  step,
  device,
  conversation,
  { form = 'plain', word, only, hasPushText, file, root, ...fields } = {},
) {
  const { model, random } = step;
  const { account, node, session } = device;
  const cid = fields.id ?? newId(random);
  const earlier = earlierMessage(model, account, conversation, cid);
  const message = earlier ?? Object.assign(newMessage(step, account, conversation, node), { cid, file, root });
  const { isText, make } = file ? linkForm(node.url + file.path) : FORMS[form];
  const text = model.write(step, {
    role: 'message',
    author: account,
    message,
    device,
    isSearchable: isText,
    word: isText ? word : undefined,
  });
  if (earlier) noteRepeat(step, text, node);
  const pushText = hasPushText && model.write(step, { role: 'push text', author: account, message });
  const frame = {
    t: 'send',
    id: cid,
    ...conversation.address(account),
    ...make(text.phrase, random),
    to: only?.map(String),
    ...(pushText && { push: { [random.pick(['title', 'text'])]: pushText.phrase } }),
    ...fields,
  };
  if (root) frame.content.referMsgUid = root;
  message.noteContent(frame.content);
  const start = form === 'plain' ? text.phrase : `${form} ${JSON.stringify(frame.content).slice(0, 70)}`;
  const description = `${device} sends ${start} to ${conversation}${only ? ` only for ${only}` : ''} as ${cid}${frame.again ? ' again' : ''}`;
  const context = {
    node,
    only,
    byClient: true,
    isOrdinary: form === 'plain' && !fields.id && conversation.kind !== KIND.room,
  };
  const outcome = await store(step, text, context, async () => step.did(description, await session.ask(frame)));
  if (pushText) Object.assign(pushText, { accepted: text.accepted, refusal: text.refusal, audience: text.audience });
  if (outcome.body?.dup && !earlier)
    step.violation('a new message is taken for a duplicate', description, ...message.steps);
  if (outcome.body?.dup && text.accepted !== NO)
    Object.assign(text, { accepted: NO, refusal: 'was answered as a duplicate' });
  return outcome;
}

/** Runs `work` while the subject writes one message after the other. */
export async function keepWriting(step, work) {
  const device = await step.device();
  if (!device) return work();
  const { session } = device;
  const conversation = anyConversation(step);
  let isWorking = true;
  const writing = async () => {
    for (let count = 0; isWorking && session.isOpen && count < MAX_CONCURRENT; count += 1)
      await send(step.aside(), device, conversation);
  };
  await Promise.all([writing(), work().finally(() => (isWorking = false))]);
}

/** Sends a message through the server API. System messages need `only`. */
export async function publish(step, node, from, conversation, { form = 'plain', only, isLocked = false } = {}) {
  const message = Object.assign(newMessage(step, from, conversation, node), { isLocked });
  const text = step.model.write(step, { role: 'message', author: from, message, isSearchable: FORMS[form].isText });
  const { type, content } = FORMS[form].make(text.phrase, step.random);
  message.noteContent(content);
  const { kind, target } = conversation.address(from);
  const toGroup = ['message/group/publish', { toGroupId: target, toUserId: only?.map(String), isIncludeSender: 1 }];
  const [path, receivers] = {
    [KIND.private]: ['message/private/publish', { toUserId: target, isIncludeSender: 1 }],
    [KIND.group]: toGroup,
    [KIND.discussion]: toGroup,
    [KIND.room]: ['message/chatroom/publish', { toChatroomId: target, isIncludeSender: 1 }],
    [KIND.system]: ['message/system/publish', { toUserId: only?.map(String) }],
  }[kind];
  const fields = {
    fromUserId: from.id,
    objectName: type,
    content: JSON.stringify(content),
    locked: isLocked ? 1 : undefined,
    ...receivers,
  };
  await store(step, text, { node, only, isOrdinary: form === 'plain' }, async () => {
    const outcome = await call(node, path, fields);
    message.id = outcome.body?.messageUIDs?.[0].messageUID;
    return step.did(
      `${node} sends ${text.phrase} (${form}${isLocked ? ', locked' : ''}) from ${from} to ${conversation}${only ? ` only for ${only}` : ''}`,
      outcome,
    );
  });
  return text;
}

/** A row whose `run` also gets a connected device of the subject. */
export function withDevice(row) {
  return {
    ...row,
    async run(step) {
      const device = await step.device();
      if (device) await row.run(step, device);
    },
  };
}

/** Sends messages of the largest size, for as long as the node stores them. */
async function flood(step, device, count, idOf) {
  const conversation = anyConversation(step);
  const next = () => send(step, device, conversation, { form: 'at the size limit', id: idOf() });
  await next();
  for (let sent = 1; sent < count; sent += WINDOW) {
    const outcomes = await Promise.all(Array.from({ length: WINDOW }, next));
    if (!outcomes.some((outcome) => outcome.isOk && !outcome.body.dup)) return;
  }
}

export const MESSAGES = [
  withDevice({
    name: 'send',
    weight: 16,
    run(step, device) {
      const { random } = step;
      const conversation = anyConversation(step);
      const time = random.chance(0.15) ? oddId(random) : {};
      return send(step, device, conversation, {
        form: anyForm(random),
        word: anyWord(random),
        only: anyReceivers(step, conversation),
        ...time,
      });
    },
  }),
  withDevice({
    name: 'reply',
    weight: 6,
    async run(step, device) {
      const conversation = anyConversation(step);
      const original = step.random.recent(
        step.model.messages.filter((one) => one.conversation === conversation && one.id),
      );
      if (!original) return;
      const fields = { root: original.root ?? original.id, only: anyReceivers(step, conversation) };
      await send(step, device, conversation, { word: anyWord(step.random), ...fields });
    },
  }),
  withDevice({
    name: 'send with a used id',
    weight: 7,
    async run(step, device) {
      const { model, random, subject } = step;
      const earlier = random.recent(
        model.messages.filter(
          (message) => message.from === subject && message.cid && !message.isStream && message.body,
        ),
      );
      if (!earlier) return;
      if (random.chance(0.8)) await step.share(earlier.node);
      const isSame = earlier.conversation.kind !== KIND.room && random.chance(0.6);
      const fields = { id: earlier.cid, again: random.chance(0.6), form: anyForm(random), word: anyWord(random, 0.6) };
      await send(step, device, isSame ? earlier.conversation : anyConversation(step), fields);
    },
  }),
  withDevice({
    name: 'send with a single request',
    weight: 3,
    async run(step, { account, node, token }) {
      // A session outlives the revocation of its token, but a single request does not.
      if (token.revoked.value !== NO) return;
      // This sender is no device, so all devices of the user have to get the message.
      const sender = {
        account,
        node,
        session: { ask: (frame) => asUser(node, token, 'POST', '/v1/request', frame) },
        toString: () => `${account} at ${node} by a single request`,
      };
      const conversation = anyConversation(step);
      if (conversation.kind === KIND.room) return;
      await send(step, sender, conversation, { form: anyForm(step.random), word: anyWord(step.random) });
    },
  }),
  withDevice({
    name: 'send large messages within one millisecond',
    weight: 0.1,
    run(step, device) {
      const time = Date.now();
      return flood(step, device, WINDOW, () => newId(step.random, time));
    },
  }),
  withDevice({
    name: 'send very many large messages with one id',
    weight: 0.05,
    concurrent: 0,
    run(step, device) {
      const id = newId(step.random, Date.now() + 50_000);
      return flood(step, device, 1000, () => id);
    },
  }),
  withDevice({
    name: 'send a status message',
    weight: 1,
    run(step, device) {
      const { model, random, subject } = step;
      const { node } = device;
      const conversation = anyConversation(step);
      const text = model.write(step, {
        role: 'status message',
        author: subject,
        sentTo: conversation,
        word: anyWord(random),
      });
      const frame = {
        t: 'send',
        id: newId(random),
        ...conversation.address(subject),
        ...FORMS.plain.make(text.phrase),
        status: true,
      };
      const context = {
        node,
        rules: () => writingRules(model, node, subject, conversation),
        audience: () => model.audience(conversation),
      };
      return write(step, text, context, async () =>
        step.did(`${device} sends ${text.phrase} to ${conversation}`, await device.ask(frame)),
      );
    },
  }),
  withDevice({
    name: 'send to a chatroom',
    weight: 2,
    async run(step, device) {
      const room = step.model.group(KIND.room, step.random.pick(ROOMS));
      if (!step.did(`${device} enters ${room}`, await device.ask({ t: 'room_join', target: room.target })).isOk) return;
      await send(step, device, room, { form: anyForm(step.random), word: anyWord(step.random) });
    },
  }),
  {
    name: "send in RongCloud's protocol",
    weight: 5,
    async run(step) {
      const { model, random, subject } = step;
      const token = subject.validTokens.at(-1);
      const node = step.clientNode();
      const conversation = anyConversation(step, [KIND.private, KIND.group]);
      if (!token) return;
      await Vendor.use(node, token, (vendor) => {
        const form = anyForm(random);
        const { isText, make } = FORMS[form];
        const message = newMessage(step, subject, conversation, node);
        const text = model.write(step, {
          role: 'message',
          author: subject,
          message,
          isSearchable: isText,
          word: isText ? anyWord(random) : undefined,
        });
        const { type, content } = make(text.phrase, random);
        message.noteContent(content);
        const { kind, target } = conversation.address(subject);
        const storedAndCounted = 3;
        const request = () =>
          vendor.publish(kind === KIND.group ? 'pgMsgP' : 'ppMsgP', target, {
            1: storedAndCounted,
            2: type,
            3: JSON.stringify(content),
          });
        const description = `${subject} at ${node} sends ${text.phrase} (${form}) to ${conversation}`;
        return store(step, text, { node, byClient: true, isOrdinary: form === 'plain' }, async () =>
          step.did(description, await request()),
        );
      });
    },
  },
  {
    name: 'publish',
    weight: 6,
    run(step) {
      // A node that lacks a discussion takes its id for that of a group.
      const conversation = anyConversation(step, step.cluster.isHealthy ? undefined : [KIND.private, KIND.group]);
      const options = {
        form: anyForm(step.random),
        only: anyReceivers(step, conversation),
        isLocked: step.random.chance(0.2),
      };
      return publish(step, step.node(), step.subject, conversation, options);
    },
  },
  {
    name: 'publish a system message',
    weight: 1.5,
    run: (step) =>
      publish(step, step.node(), step.model.shop, step.model.system, {
        form: anyForm(step.random),
        only: [step.subject],
      }),
  },
  {
    name: 'broadcast',
    weight: 0.7,
    async run(step) {
      const { model } = step;
      const node = step.node();
      const message = Object.assign(newMessage(step, model.shop, model.system, node), {
        hasEvent: model.fact('webhook').at(),
      });
      const text = model.write(step, { role: 'message', author: model.shop, message, isSearchable: true });
      const audience = () =>
        new Map(model.accounts.map((account) => [account, model.fact('registered', account).at(node)]));
      const fields = {
        fromUserId: model.shop.id,
        objectName: 'RC:TxtMsg',
        content: JSON.stringify({ content: text.phrase }),
      };
      const request = async () =>
        step.did(`${node} sends ${text.phrase}`, await call(node, 'message/broadcast', fields));
      const { outcome } = await write(step, text, { node, audience }, request);
      // It stays pending, because the node sends it in the background. Each receiver's message has another id.
      Object.assign(message, { body: text, broadcastId: outcome.body?.messageUID });
      text.isLate = true;
    },
  },
];
