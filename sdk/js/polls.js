/**
 * Polls: which messages are polls, and how their votes count. Pure.
 *
 * A poll is a text with the field `hy:poll`. Its first line is the question. Each further line is an option, after its
 * *keycap*, such as 1️⃣. A *vote* is a reaction with the keycap of an option.
 *
 * crates/core/src/interactive/poll.rs has the same rules. Both pass sdk/poll-vectors.json.
 */

import { sameEmoji } from './amendments.js';
import { HongyanError } from './errors.js';

/** @typedef {Pick<import('./message.js').Message, 'type' | 'content' | 'reactions' | 'edited' | 'preview'>} Message */

/**
 * @typedef {object} NewPoll
 * @property {string} question one line
 * @property {string[]} options 2 to 10 lines
 * @property {boolean} [multiple] a user can vote for several options
 * @property {number | null} [ends] when the voting ends, ms since 1970
 *
 * @typedef {object} Poll
 * @property {string} question
 * @property {{text: string, count: number, voters: string[]}[]} options
 * @property {boolean} multiple
 * @property {number | null} ends ms since 1970
 * @property {boolean} ended
 * @property {number} total the number of users who have voted
 */

/** The bounds of a new poll. Lengths are in characters. */
export const POLL_LIMITS = { question: 300, option: 100, minOptions: 2, maxOptions: 10 };
/** The last time that a node can represent, ms. */
const LAST_END = 9_007_199_254_740;

/** @param {number} index of an option */
const keycap = (index) => (index < 9 ? `${index + 1}\ufe0f\u20e3` : '🔟');

/** @param {unknown} value */
const isEnd = (value) => typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= LAST_END;

/** @param {unknown[]} options */
const isValidCount = ({ length }) => length >= POLL_LIMITS.minOptions && length <= POLL_LIMITS.maxOptions;

/** The users who have reacted with the keycap of an option. @param {Message} message @param {number} index */
const reactorsOf = ({ reactions }, index) =>
  reactions?.find(({ emoji }) => sameEmoji(emoji, keycap(index)))?.users ?? [];

/** The question and the options in the text of a poll. @param {string} text */
function parse(text) {
  const [question, ...lines] = text.split('\n');
  const options = lines.map((line, index) => {
    const prefix = `${keycap(index)} `;
    return line.startsWith(prefix) ? line.slice(prefix.length) : '';
  });
  return question && isValidCount(options) && options.every(Boolean) ? { question, options } : null;
}

/**
 * The poll that a message is, with its votes. Two devices can vote at once, so a user can have several votes in a poll
 * with one choice. That user counts for the first of these options.
 *
 * @param {Message} message
 * @param {number} [now] for `ended`, ms since 1970
 * @returns {Poll | null} null: it is no poll, or only the `preview` of one
 */
export function pollOf(message, now) {
  const { type, content } = message;
  const settings = content?.['hy:poll'];
  if (typeof settings !== 'object' || settings === null || Array.isArray(settings)) return null;
  if (type !== 'RC:TxtMsg' && type !== 'RC:ReferenceMsg') return null;
  // Votes must not count for other options than their voters have read.
  if (message.edited || message.preview || 'interrupted' in content) return null;
  const wording = typeof content.content === 'string' && parse(content.content);
  if (!wording) return null;

  const multiple = settings.multiple === true;
  const counted = new Set();
  const options = wording.options.map((text, index) => {
    const voters = reactorsOf(message, index).filter((user) => multiple || !counted.has(user));
    for (const user of voters) counted.add(user);
    return { text, count: voters.length, voters };
  });

  const ends = isEnd(settings.ends) ? settings.ends : null;
  const ended = ends !== null && (now ?? Date.now()) >= ends;
  return { question: wording.question, options, multiple, ends, ended, total: counted.size };
}

/** The reactions to a message that are no votes. @param {Message} message */
export function otherReactions(message) {
  const options = pollOf(message)?.options ?? [];
  return message.reactions?.filter(({ emoji }) => !options.some((_, index) => sameEmoji(emoji, keycap(index)))) ?? [];
}

/** @param {string} name @param {unknown} text @param {number} max characters */
function checkedLine(name, text, max) {
  const line = typeof text === 'string' ? text.trim() : '';
  if (line && [...line].length <= max && !/[\n\r]/.test(line)) return line;
  throw new HongyanError('bad_frame', `${name} must be one line of 1 to ${max} characters`);
}

/**
 * The content of a text that is this poll. Throws if the poll is invalid.
 * @param {NewPoll} poll
 * @param {number} now ms since 1970
 */
export function pollContent({ question, options, multiple, ends = null }, now) {
  if (!Array.isArray(options) || !isValidCount(options))
    throw new HongyanError('bad_frame', 'options must have 2 to 10 texts');
  if (ends !== null && !(isEnd(ends) && ends > now))
    throw new HongyanError('bad_frame', 'ends must be in the future, in milliseconds since 1970');

  const lines = [
    checkedLine('question', question, POLL_LIMITS.question),
    ...[...options].map((text, i) => `${keycap(i)} ${checkedLine(`options[${i}]`, text, POLL_LIMITS.option)}`),
  ];
  return { content: lines.join('\n'), 'hy:poll': { ...(multiple && { multiple: true }), ...(ends && { ends }) } };
}

/**
 * The options that have a vote of this user, even if it does not count.
 * @param {Message} message
 * @param {Poll} poll
 * @param {string} user
 */
export const votesOf = (message, poll, user) =>
  [...poll.options.keys()].filter((index) => reactorsOf(message, index).includes(user));

/**
 * The reactions that replace a user's votes. Additions come first, so that the user stays among the voters meanwhile.
 * @param {number[]} before indexes of options
 * @param {number[]} after
 */
export function voteChanges(before, after) {
  const added = after.filter((index) => !before.includes(index));
  const removed = before.filter((index) => !after.includes(index));
  return [...added, ...removed].map((index) => ({ emoji: keycap(index), isOn: added.includes(index) }));
}
