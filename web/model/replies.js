/**
 * The contents of replies and of forwarded messages. Pure.
 */

import { describe } from './content.js';
import { abridged, objectOf } from './fields.js';

/** @typedef {import('./types.js').Message} Message */

/** Characters of the original that a reply repeats. */
const QUOTED = 200;
/** Size of the other fields of the original in a reply, characters of JSON. */
const QUOTED_FIELDS = 8000;
/** Fields that concern the first sender and conversation. */
const PERSONAL = ['mentionedInfo', 'user', 'extra'];

/** The whole text of a message; undefined if it is of another class. @param {Message} m */
export function textOf(m) {
  const what = describe(m);
  return what.as === 'text' ? what.text + (what.rest ?? '') : undefined;
}

/** Class and content with which another conversation gets the message. @param {Message} m @returns {{type: string, content: any}} */
export function copyOf(m) {
  const text = textOf(m);
  if (text !== undefined) return { type: 'RC:TxtMsg', content: { content: text } };
  return { type: m.type, content: Object.fromEntries(Object.entries(objectOf(m.content)).filter(([name]) => !PERSONAL.includes(name))) };
}

/** The fields of `RC:ReferenceMsg` that name the original. Its thumbnail or sound is left out. @param {Message} m */
export function referenceTo(m) {
  const { type, content } = copyOf(m);
  const what = describe(m);
  const words = 'text' in what ? [...what.text.slice(0, 2 * QUOTED)].slice(0, QUOTED).join('') : '';
  return { referMsgUid: m.id, referMsgUserId: m.from, objName: type, referMsg: { ...abridged({ ...content, content: '' }, QUOTED_FIELDS), content: words } };
}
