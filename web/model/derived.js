/**
 * Texts that the site derives from messages: translations and transcripts. They are kept only while the chat is open.
 */

import { describe, isNotice } from './content.js';
import { beginning } from './fields.js';
import { textOf } from './replies.js';

/**
 * @typedef {import('./types.js').Item} Item
 * @typedef {'translate' | 'transcribe'} Service
 * @typedef {{service: Service, input: string, language: string}} Question `input`: a text, or a recording as its link or
 *   in base64
 * @typedef {{state: 'waiting' | 'failed' | 'done', text: string}} Answer
 */

/** Beyond this number of answers, the oldest is forgotten. */
export const MAX_ANSWERS = 200;
/** A longer answer is cut, because it would slow the browser down. */
export const MAX_LENGTH = 20_000;

/**
 * What the site can be asked about a message.
 * @param {Item} item
 * @param {string} language of the user
 * @param {(url: string) => boolean} isOwnFile
 * @returns {Question | null}
 */
export function questionOf(item, language, isOwnFile) {
  const what = describe(item);
  if (item.state !== 'sent' || item.unfinished || isNotice(item, what) || what.as === 'call') return null;

  if (what.as === 'voice') {
    // The sender chooses the link, and the site's back end will fetch it.
    const input = what.data || (isOwnFile(what.url) && what.url);
    return input ? { service: 'transcribe', input, language } : null;
  }

  // A text says in words what its card or poll shows.
  const words = textOf(item) ?? (item.type === 'RC:TxtMsg' ? item.content?.content : what.caption);
  const hasWords = typeof words === 'string' && /\p{L}/u.test(words);
  return hasWords && !item.mine ? { service: 'translate', input: words, language } : null;
}

export class Answers {
  /** By the id of the message, the oldest first. @type {Map<string, {question: Question, answer: Answer}>} */
  #entries = new Map();
  #changed;

  /** @param {() => void} changed */
  constructor(changed) {
    this.#changed = changed;
  }

  /** Whether a message has an answer, which can be outdated. @param {string} id */
  has(id) {
    return this.#entries.has(id);
  }

  /** The answer, unless the message or the language has changed since. @param {string} id @param {Question | null} now */
  get(id, now) {
    const entry = this.#entries.get(id);
    const isCurrent = entry && entry.question.input === now?.input && entry.question.language === now.language;
    return isCurrent ? entry.answer : null;
  }

  /**
   * @param {string} id
   * @param {Question} question
   * @param {Promise<string>} reply of the site
   * @returns {Promise<Answer>} also if it was removed or replaced meanwhile
   */
  async follow(id, question, reply) {
    /** @type {{question: Question, answer: Answer}} */
    const entry = { question, answer: { state: 'waiting', text: '' } };
    this.#entries.delete(id);
    this.#entries.set(id, entry);
    for (const old of [...this.#entries.keys()].slice(0, -MAX_ANSWERS)) this.#entries.delete(old);
    this.#changed();

    try {
      const text = await reply;
      entry.answer = { state: 'done', text: text.length > MAX_LENGTH ? `${beginning(text, MAX_LENGTH)}…` : text };
    } catch {
      entry.answer = { state: 'failed', text: '' };
    }
    this.#changed();
    return entry.answer;
  }

  /** @param {string} id */
  remove(id) {
    if (this.#entries.delete(id)) this.#changed();
  }
}
