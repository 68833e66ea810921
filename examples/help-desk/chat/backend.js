/** The back end of the chat. A ticket is a conversation of the visitor and those who answer. */

import { Hongyan, answerOf } from '../../../sdk/js/hongyan.js'; // in your project: 'hongyan'
import { Backend, messageText } from '../../../sdk/js/server/index.js'; // in your project: 'hongyan/server'
import { ASSISTANT, STAFF } from '../staff.js';

const hongyan = new Backend();
const { users, conversations, messages } = hongyan;

for (const { id, name } of STAFF) await users.put(id, { name }); // visitors see a name before the first answer

/** A token writes only in the conversations to which the site has added its user. */
export const chatToken = ({ id, name, role }) =>
  hongyan.token(id, { name, scope: { groups: true, guest: role === 'visitor', bot: role === 'assistant' } });

/** A repeated call does not bring back the assistant once it has handed over. */
export const openConversation = ({ id, title, visitor }) =>
  conversations.put(id, { title, members: { [visitor.id]: 'write', [ASSISTANT.id]: 'write' } });

/** Adds this staff, and removes the rest. Both get the notice. Returns a function that deletes it. */
export async function setStaff({ id }, staff, notice) {
  const rest = STAFF.filter((one) => !staff.some((chosen) => chosen.id === one.id));
  await conversations.update(id, { members: new Map(staff.map((one) => [one.id, 'write'])) });
  const sent = await messages.send({ conversation: id, from: ASSISTANT.id, ...notice });
  await conversations.update(id, { members: new Map(rest.map((one) => [one.id, null])) });
  return () => messages.delete({ conversation: id, id: sent.id });
}

/** Sends a card with the button that asks for an agent. Returns a function that deletes it. */
export async function offerAgent({ id, texts }) {
  const card = { buttons: [{ id: 'agent', label: texts.askForAgent }] };
  const sent = await messages.send({ conversation: id, from: ASSISTANT.id, text: texts.offerAgent, card });
  return () => messages.delete({ conversation: id, id: sent.id });
}

/** The assistant is a client like any other. It gets the messages of a ticket while it is a member. */
export function startAssistant(tickets) {
  const client = new Hongyan({ url: hongyan.url, getToken: () => chatToken(ASSISTANT) });

  client.addEventListener('message', ({ detail: message }) => {
    const { kind, target } = message;
    const ticket = tickets.get(target);
    if (message.from !== ticket?.visitor.id || message.stored === false) return;

    const recentTexts = async () => (await messages.list({ conversation: target, limit: 20 })).messages.toReversed();
    const stream = (pieces) => client.stream({ kind, target }).writeAll(pieces);
    client.read(kind, target).catch(console.error);
    const wantsAgent = answerOf(message)?.button === 'agent';
    ticket.answer({ ...message, text: messageText(message), wantsAgent }, { recentTexts, stream });
  });
  return client.connect(chatToken(ASSISTANT));
}
