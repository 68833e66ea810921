/** Reads the preview of a link in a text. Pure. */

/**
 * @typedef {object} LinkPreview
 * @property {string} url the link, as the text has it
 * @property {string} title
 * @property {string} [text] the description of the page
 * @property {string} [picture] in base64: a small JPEG in a message, and the site's own file from `linkPreview`
 */

/**
 * Its sender can have forged a preview, so show the host of its `url` with it.
 * @param {Pick<import('./message.js').Message, 'content'>} message
 * @returns {LinkPreview | null} null also if the link is not in the text
 */
export function previewOf({ content }) {
  const { url, title, text = '', picture = '' } = content?.['hy:preview'] ?? {};
  const areTexts = [content?.content, url, title, text, picture].every((value) => typeof value === 'string');
  return areTexts && /^https:\/\//iu.test(url) && content.content.includes(url) ? content['hy:preview'] : null;
}
