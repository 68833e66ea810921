/**
 * The contents of replies and of forwarded messages. Pure.
 *
 * A reply carries a *quote*: a shortened copy of the *original* that it answers. The *audience* of a message is the
 * members for whom it is meant (`to_users`). Without one, all members get it. The *root* of a reply is the
 * first message of its chain of replies.
 */

import { describe, quoted, wordsOf } from './content.js';
import { abridged, objectOf } from './fields.js';

/** @typedef {import('./types.js').Message} Message */

/** Characters of the original that a reply repeats. */
const QUOTED_LENGTH = 200;
/** Size of the other fields of the original in a reply, characters of JSON. */
const QUOTED_FIELDS_SIZE = 8000;
/** The field that names the root of a reply, unless that is its original. */
export const ROOT = 'hy:root';
/** The fields of a reply that name the original. */
const QUOTE_FIELDS = ['referMsg', 'referMsgUid', 'referMsgUserId', 'referMsgStatus', 'objName', ROOT];
/** What replaces the quote of a recalled original, as in the node's history. */
const RECALLED_QUOTE = { objName: 'RC:TxtMsg', referMsg: { content: '' }, referMsgStatus: 2 };
/** Fields that concern the first sender and conversation. */
const PERSONAL = ['mentionedInfo', 'user', 'extra', 'forwardedFrom', ...QUOTE_FIELDS];

/** The first cut only saves work: a character has at most two code units. @param {string} text */
const shortened = (text) => [...text.slice(0, 2 * QUOTED_LENGTH)].slice(0, QUOTED_LENGTH).join('');

/** @param {unknown} id */
export const isMessageId = (id) => typeof id === 'string' && /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/.test(id);

/** The id of the root of a message; '' if it is no reply. @param {{content: any}} m @returns {string} */
export function rootOf({ content }) {
  const original = content?.referMsgUid;
  if (!original || typeof original !== 'string') return '';
  return (typeof content[ROOT] === 'string' && content[ROOT]) || original;
}

/** The whole text of a message; undefined if it is of another class. @param {Message} m */
export function textOf(m) {
  const what = describe(m);
  return what.as === 'text' ? what.text + (what.rest ?? '') : undefined;
}

/**
 * Class and content with which another conversation gets the message.
 * @param {Message} m
 * @returns {{type: string, content: any}}
 */
export function copyOf(m) {
  const what = describe(m);
  if (what.as === 'text')
    return { type: 'RC:TxtMsg', content: { content: textOf(m), ...(what.markdown && { format: 'markdown' }) } };
  return {
    type: m.type,
    content: Object.fromEntries(Object.entries(objectOf(m.content)).filter(([name]) => !PERSONAL.includes(name))),
  };
}

/** A copy that names the user who has written the message first. @param {Message} m @param {string} me */
export function forwarded(m, me) {
  const { type, content } = copyOf(m);
  const author = describe(m).forwardedFrom ?? m.from;
  return { type, content: author === me ? content : { ...content, forwardedFrom: author } };
}

/** The fields of a reply that name the original. Its thumbnail or sound is left out. @param {Message} m */
export function referenceTo(m) {
  const { type, content } = copyOf(m);
  const what = describe(m);
  const words = 'text' in what ? shortened(wordsOf(what.text, what.as === 'text' ? what : {}).trimEnd()) : '';
  const fields = { ...content, content: '', ...(what.caption && { caption: shortened(what.caption) }) };
  delete fields.format;
  return {
    ...(isMessageId(rootOf(m)) && { [ROOT]: rootOf(m) }),
    referMsgUid: m.id,
    referMsgUserId: m.from,
    objName: type,
    referMsg: { ...abridged(fields, QUOTED_FIELDS_SIZE), content: words },
  };
}

/**
 * What the quote of a reply shows. The reply's sender can have forged the quote, so the original is shown if the page
 * has it.
 *
 * @param {{item: Message} & Pick<import('./rows.js').Bubble, 'what' | 'original'>} row
 * @returns {{message: Message, from: string, isUnverified: boolean} | undefined} undefined: it is no reply
 */
export function shownQuote({ item, what: { quote }, original }) {
  if (!quote) return undefined;
  if (original) return { message: original, from: original.from, isUnverified: false };

  const message = quoted(item, quote);
  if (objectOf(item.content).referMsgStatus === RECALLED_QUOTE.referMsgStatus)
    return { message: { ...message, recalled: true }, from: '', isUnverified: false };
  return { message, from: quote.from, isUnverified: !item.mine && quote.from !== '' };
}

/** Takes the quotes of recalled messages out of their replies. @param {(Message | null | undefined)[]} messages @param {string[]} ids */
export function eraseQuotes(messages, ids) {
  for (const m of messages)
    if (m && ids.includes(m.content?.referMsgUid)) m.content = { ...m.content, ...RECALLED_QUOTE };
}

/** Class and content of a reply without its quote. @param {{type: string, content: any}} reply */
export function withoutQuote({ type, content }) {
  return {
    type: type === 'RC:ReferenceMsg' ? 'RC:TxtMsg' : type,
    content: Object.fromEntries(Object.entries(objectOf(content)).filter(([name]) => !QUOTE_FIELDS.includes(name))),
  };
}

/**
 * Whether a thread shows that a message was recalled or removed.
 * @param {import('./types.js').Thread | undefined} thread
 * @param {string} id
 */
export function isGone(thread, id) {
  if (!thread?.loaded) return false;
  const stored = thread.items.filter((item) => item.id);
  const message = stored.find((item) => item.id === id);
  if (message) return message.recalled === true;
  // A missing message is gone only if its id is within the loaded range. A `detached` thread ends before the newest
  // messages.
  const isAfterFirst = !thread.more || (stored.length > 0 && stored[0].id < id);
  return isAfterFirst && (!thread.detached || id < thread.detached);
}

/**
 * The options with which a reply reaches only those who see the original.
 * @param {Message} m
 * @param {string} me
 * @returns {{to?: string[]}}
 */
export function audienceOf(m, me) {
  if (!m.to_users?.length) return {};
  const others = [...new Set([m.from, ...m.to_users])].filter((id) => id !== me);
  // An empty list would mean all members.
  return { to: others.length ? others : [me] };
}
