/**
 * Describes what a message of each class shows. The thread displays this description, and the list a line made from it.
 * Pure. It applies the table of classes.js, and adds what a message of any class can have.
 */

import { asShown } from './calls.js';
import { classOf, oneLine } from './classes.js';
import { keyOf } from './conversation.js';
import { attempt, objectOf, readCommon } from './fields.js';
import { namedIn } from './notices.js';

export { wordsOf } from './classes.js';

/** @typedef {import('./types.js').Message} Message */

/** @typedef {{from: string, id: string, type: string, content: unknown}} Quote the original of a reply */

/**
 * @typedef {{quote?: Quote, caption?: string, forwardedFrom?: string}} Common what a bubble of any class can have
 *
 * @typedef {import('./classes.js').Shown | {as: 'recalled'} | {as: 'unknown', type: string}} Body
 * @typedef {Body & Common} Description
 */

/**
 * @param {Message} m
 * @returns {Description}
 */
export function describe(m) {
  if (m.recalled) return { as: 'recalled' };
  const known = classOf(m);
  const fields = known && attempt(known.read, m.content);
  if (!fields) return { as: 'unknown', type: m.type };

  const body = known.show(fields, m);
  if (known.isRecord) return body;
  const { caption, forwardedFrom, referMsg, referMsgUserId, referMsgUid, objName } = readCommon(m.content);
  const type = objName === 'RC:ReferenceMsg' ? 'RC:TxtMsg' : objName || guessClass(referMsg);
  // The server checks a quoted string as it is, even if it is JSON.
  const content = type === 'RC:TxtMsg' && typeof referMsg === 'string' ? { content: referMsg } : referMsg;
  const isReply = m.type === 'RC:ReferenceMsg' || referMsgUid !== '';
  return {
    ...body,
    ...(isReply && { quote: { from: referMsgUserId, id: referMsgUid, type, content } }),
    ...(caption && known.gallery && { caption }),
    ...(forwardedFrom && { forwardedFrom }),
  };
}

/** The class of a quote that names none. Like the server, this takes a long text in Base64 for a thumbnail. @param {unknown} quote */
function guessClass(quote) {
  const { content = quote } = objectOf(quote);
  return typeof content === 'string' && /^[a-z\d+/=\r\n]{200,}$/i.test(content) ? 'RC:ImgMsg' : 'RC:TxtMsg';
}

/** Whether threads show the message. @param {Message} m */
export function isShown(m) {
  return m.stored !== false && !m.status && m.type !== 'RC:RcNtf' && !m.delete;
}

/** Whether the message is a notice in the middle of the thread, without a sender. @param {Message} m */
export const isNotice = (m, what = describe(m)) => ['recalled', 'notice', 'change'].includes(what.as);

/** Ids of the users whose names are needed to display the message. @param {Message} m */
export function usersIn(m) {
  const d = describe(m);
  if (d.as === 'change') return [m.from, ...namedIn(d)];
  return [m.from, ...(d.as === 'text' ? d.mentioned : []), d.quote?.from ?? '', d.forwardedFrom ?? ''].filter(Boolean);
}

/** Users who are named for each reaction. The others are counted. */
export const NAMED_REACTORS = 8;

/** Ids of the users whose names the reactions of a message show. @param {Message} m */
export const reactors = (m) => m.reactions?.flatMap(({ users }) => users.slice(0, NAMED_REACTORS)) ?? [];

/**
 * One line for the list and for screen readers.
 *
 * @param {Message} m
 * @param {import('./notices.js').Translate} t
 * @param {import('./notices.js').Names} names
 * @param {number} [now] the server's time, ms
 */
export function preview(m, t, names, now = Date.now()) {
  const d = describe(m);
  const known = classOf(m);
  const local = { me: names.me, name: (/** @type {string} */ id) => names.name(id, keyOf(m.kind, m.target)) };
  if (d.as === 'recalled') return recallLine(m, t, local);
  if (d.as === 'unknown' || !known) return t('unsupported');

  const line = known.line(d, { message: asShown(m, names), t, names: local, now });
  return d.caption ? `${line} ${oneLine(d.caption)}` : line;
}

/** @param {Message} m @param {import('./notices.js').Translate} t @param {import('./notices.js').Names} names */
function recallLine(m, t, names) {
  if (m.delete) return '';
  if (m.admin) return t('recalled.admin');
  return m.mine ? t('recalled.mine') : t('recalled.other', { name: names.name(m.from) });
}

/**
 * The original of a reply, as a message. The sender of the reply has written the quote, so it is never a notice of the server.
 *
 * @param {Message} reply
 * @param {Quote} quote
 * @returns {Message}
 */
export function quoted(reply, { from, type, content }) {
  return { ...reply, from: from || reply.from, type, content, origin: 'client', streamed: false, unfinished: false };
}
