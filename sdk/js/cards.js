/** Reads the *cards* of the back end, which are texts with buttons or a form, and the users' *answers* to them. Pure. */

/**
 * @typedef {{id: string, label: string, style?: 'primary' | 'danger'} | {label: string, link: string}} CardButton
 *
 * @typedef {object} CardField
 * @property {string} id
 * @property {string} label
 * @property {'text' | 'multiline' | 'email' | 'phone' | 'number' | 'date' | 'choice'} type
 * @property {string[]} [options] of a `choice`
 * @property {boolean} [required]
 *
 * @typedef {object} MessageCard
 * @property {string} text without the labels, which the message's `content` adds
 * @property {string} [picture] its address
 * @property {CardButton[]} [buttons]
 * @property {{id: string, label: string}[]} [quickReplies]
 * @property {{fields: CardField[], submit?: string}} [form]
 * @property {string[]} [for] the only users who may answer
 * @property {string} [data] for the back end
 * @property {boolean} [closed] it takes no more answers
 * @property {string} [note] says why it is closed
 *
 * @typedef {{button: string} | {values: Record<string, string>}} CardChoice the id of a button or a quick reply, or the
 *   values of the form by the ids of their fields
 * @typedef {{card: string, button?: string, values?: Record<string, string>, data?: string}} CardAnswer `card`: the id
 *   of its message
 * @typedef {Pick<import('./message.js').Message, 'type' | 'content' | 'origin' | 'recalled'>} Readable
 */

/** @param {Readable} message @param {string} name */
function fieldOf({ type, content, recalled }, name) {
  const value = content?.[name];
  const isText = type === 'RC:TxtMsg' || type === 'RC:ReferenceMsg';
  return value && isText && !recalled && typeof value === 'object' && !Array.isArray(value) ? value : null;
}

/** Only the back end sends cards, so a user's copy of one is none. @param {Readable} message @returns {MessageCard | null} */
export const cardOf = (message) => (message.origin === 'server' ? fieldOf(message, 'hy:card') : null);

/** The node has compared a user's answer with its card. @param {Readable} message @returns {CardAnswer | null} */
export const answerOf = (message) => (message.origin === 'server' ? null : fieldOf(message, 'hy:answer'));

/**
 * The message that answers a card. The node chooses its words and its receivers in the same way, and replaces these.
 *
 * @param {Readable & Pick<import('./message.js').Message, 'id' | 'kind' | 'target' | 'from' | 'to_users'>} message
 * @param {{button?: string, values?: Record<string, string>}} choice
 */
export function answerTo(message, { button, values }) {
  const card = cardOf(message);
  const { buttons, quickReplies, form } = card ?? {};
  const chosen = [buttons, quickReplies].flat().find((one) => one && 'id' in one && one.id === button);
  const filled = form?.fields?.filter(({ id }) => values?.[id]) ?? [];
  const words = chosen?.label ?? filled.map(({ id, label }) => `${label}: ${values?.[id]}`).join('\n');
  // The node refuses the answer if the card has other data by now.
  const data = card ? (card.data ?? '') : undefined;
  const content = { content: words || '✓', 'hy:answer': { card: message.id, button, values, data } };

  // In a group, a form goes only to the card's sender. A button also goes to those who see the card.
  const { kind, target, from, to_users: audience } = message;
  const others = values ? [] : audience;
  const to = others && (kind === 2 || kind === 3) ? [...new Set([...others, from])] : undefined;
  return { kind, target, type: 'RC:TxtMsg', content, to };
}
