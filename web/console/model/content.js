/**
 * Finds the words in the content of a message.
 */

/** In other classes, `content` can be a thumbnail or a sound. */
const TEXT_CLASSES = new Set(['RC:TxtMsg', 'RC:ReferenceMsg']);

/**
 * The text of a text message, and whether its content has other fields. Other messages have none.
 *
 * @param {string} messageClass
 * @param {string} json the content, which need not be valid JSON
 * @returns {{text: string, hasMore: boolean} | undefined}
 */
export function textIn(messageClass, json) {
  if (!TEXT_CLASSES.has(messageClass)) return undefined;
  try {
    const { content: text, ...others } = JSON.parse(json);
    return typeof text === 'string' && text.trim() ? { text, hasMore: Object.keys(others).length > 0 } : undefined;
  } catch {
    return undefined;
  }
}
