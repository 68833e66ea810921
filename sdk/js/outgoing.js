/** The frames of sends and requests before they leave: their options, their size, and the server's limits. Pure. */

import { HongyanError } from './errors.js';
import { utf8Length } from './message.js';

/** Bytes that `id`, `r`, `again`, `follows` and the brackets of an array add to a frame. */
const FRAME_OVERHEAD = 128;

/** Whether a `send` frame contains a status message, such as a typing indicator. @param {any} frame */
export function isStatus(frame) {
  return typeof frame.status === 'boolean' ? frame.status : frame.type === 'RC:TypSts';
}

/** Whether a send or a request is repeated after a refusal that ends soon. @param {any} frame */
export function waitsOnLimits(frame) {
  return !isStatus(frame) && frame.waitOnLimits !== false;
}

/** The frame as the server gets it. @param {any} frame */
export function withoutOptions(frame) {
  const plain = { ...frame };
  delete plain.waitOnLimits;
  delete plain.inHello;
  return plain;
}

/** The bytes of a frame on the wire, at most. @param {any} frame */
export function sizeOf(frame) {
  return utf8Length(JSON.stringify(frame)) + FRAME_OVERHEAD;
}

/**
 * @param {any} frame
 * @param {number} total its size
 * @param {{content: number, frame: number}} limits
 * @returns {HongyanError | null}
 */
export function checkSize(frame, total, limits) {
  const content = utf8Length(typeof frame.content === 'string' ? frame.content : JSON.stringify(frame.content));
  if (content > limits.content) {
    return new HongyanError('too_large', `the content has ${content} bytes, the limit is ${limits.content}`);
  }
  if (total > limits.frame)
    return new HongyanError(
      'too_large',
      `the message has ${total} bytes with all fields, the limit is ${limits.frame}`,
    );
  return null;
}
