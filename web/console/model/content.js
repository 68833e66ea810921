/**
 * Finds what matters to a reader in the content of a message.
 */

/** The field with the text, or with the address of the file. In a picture or a video, `content` is a thumbnail. */
const MAIN_FIELDS = new Map([
  ['RC:TxtMsg', 'content'],
  ['RC:ReferenceMsg', 'content'],
  ['RC:ImgMsg', 'imageUri'],
  ['RC:GIFMsg', 'remoteUrl'],
  ['RC:HQVCMsg', 'remoteUrl'],
  ['RC:SightMsg', 'sightUrl'],
  ['RC:FileMsg', 'fileUrl'],
]);

/**
 * The text of a message or the address of its file, and whether its content has other fields.
 *
 * @param {string} messageClass
 * @param {string} json the content, which need not be valid JSON
 * @returns {{text: string, hasMore: boolean} | undefined} nothing if it has neither
 */
export function textIn(messageClass, json) {
  const field = MAIN_FIELDS.get(messageClass);
  if (!field) return undefined;
  try {
    const { [field]: text, ...others } = JSON.parse(json);
    return typeof text === 'string' && text.trim() ? { text, hasMore: Object.keys(others).length > 0 } : undefined;
  } catch {
    return undefined;
  }
}
