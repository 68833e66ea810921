/** The plain text of a message. The sender chooses the content, so it can have any form. */

import { Buffer } from 'node:buffer';

/** By class: the members of the content that a notification shows. The first that is not blank counts. */
const TEXT_MEMBERS = new Map([
  ['RC:TxtMsg', ['content']],
  ['RC:ReferenceMsg', ['content']],
  ['RC:StreamMsg', ['content']],
  ['RC:ImgTextMsg', ['title']],
  ['RC:ImgMsg', ['caption']],
  ['RC:GIFMsg', ['caption']],
  ['RC:SightMsg', ['caption']],
  ['RC:FileMsg', ['caption', 'name']],
  ['RC:LBSMsg', ['poi']],
]);

/** @param {string} json @returns {any} `undefined` if it is not JSON */
function parse(json) {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

/** A content is an object, its JSON, or a bare text. Some clients encode it twice. @param {any} content */
function members(content) {
  if (typeof content !== 'string') return content;

  const parsed = parse(content);
  if (typeof parsed === 'string') {
    const inner = parse(parsed);
    return inner?.content == null ? { content: parsed } : inner;
  }
  return typeof parsed === 'object' && parsed !== null ? parsed : { content };
}

/** Chats show a number like a text. The encoding replaces halves of surrogate pairs. @param {unknown} value */
function asText(value) {
  return typeof value === 'string' || typeof value === 'number' ? Buffer.from(String(value)).toString() : '';
}

/**
 * Returns the text of a message, or `''` if it has none. A user has written it, so escape it in HTML.
 *
 * @param {{objectName?: string, msgType?: string, classname?: string, type?: string | number, content?: unknown,
 *   text?: string, plainText?: string, message?: object} | import('./events.js').WebhookEvent} message from a webhook,
 *   the server API or the SDK; or an event that has one
 * @returns {string}
 */
export function messageText(message) {
  return textOf(message);
}

/** @param {Record<string, any>} message @returns {string} */
function textOf(message) {
  if (Array.isArray(message)) throw new TypeError('Pass one message or event, not a list.');
  if (typeof message.message === 'object' && message.message) return textOf(message.message);
  // The node adds this to a message in Markdown.
  if (typeof message.plainText === 'string') return message.plainText;
  // A message of the plain calls.
  if (typeof message.text === 'string' && !message.objectName) return message.text;

  const className = message.objectName ?? message.msgType ?? message.classname ?? message.type ?? '';
  const content = members(message.content);
  const texts = (TEXT_MEMBERS.get(className) ?? []).map((name) => asText(content?.[name]));
  return texts.find((text) => text.trim() !== '') ?? '';
}
