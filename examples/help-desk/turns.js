/** Turns the messages of a ticket into the conversation that a language model gets. */

/**
 * @typedef {object} TicketMessage
 * @property {string} id newer messages have greater ones
 * @property {string} from
 * @property {string} text
 * @property {boolean} [wantsAgent] the visitor has just selected "Talk to a person"
 * @property {object} [card] a stored message that offers this button
 * @property {object} [answer] a stored click on it
 *
 * @typedef {{role: 'user' | 'assistant', content: string}} Turn
 */

// Strangers write the questions, so these limit what one answer can cost.
const MAX_MESSAGES = 20;
const MAX_MESSAGE_CHARACTERS = 2000;

/** Whether a model can get this question. @param {TicketMessage} question */
export function suitsModel({ text }) {
  return text.trim() !== '' && text.length <= MAX_MESSAGE_CHARACTERS;
}

/**
 * The turns begin and end with the visitor, and their roles alternate. Many models refuse any other order.
 *
 * @param {TicketMessage[]} history the newest stored messages, oldest first
 * @param {TicketMessage[]} questions the visitor's messages that have no answer yet, at least one
 * @returns {Turn[]}
 */
export function buildTurns(history, questions) {
  const visitor = questions[0].from;

  // A question can arrive while the previous answer is written, so the open questions move to the end.
  const earlier = history.filter(({ id, from }) => from !== visitor || questions.every((question) => id < question.id));
  // Answers can be of any length, because they are not from strangers.
  const isUsable = (/** @type {TicketMessage} */ message) =>
    message.from === visitor ? suitsModel(message) : message.text.trim() !== '';
  const spoken = earlier.filter(({ card, answer }) => !card && !answer);
  const messages = [...spoken, ...questions].filter(isUsable).slice(-MAX_MESSAGES);
  const start = messages.findIndex(({ from }) => from === visitor);

  /** @type {Turn[]} */
  const turns = [];
  for (const { from, text } of messages.slice(start)) {
    const role = from === visitor ? 'user' : 'assistant';
    const last = turns.at(-1);
    if (last?.role === role) last.content += `\n\n${text}`;
    else turns.push({ role, content: text });
  }
  return turns;
}
