/**
 * Reads the preview of a link in a text. Pure.
 *
 * crates/core/src/interactive/preview.rs finds the link by the same rule. Both pass sdk/preview-vectors.json.
 */

/**
 * @typedef {object} LinkPreview
 * @property {string} url the link, as the text has it
 * @property {string} title
 * @property {string} [text] the description of the page
 * @property {string} [picture] in base64: a small JPEG in a message, and the site's own file from `linkPreview`
 */

/** Spaces, quotation marks, wide punctuation and the common emoji. */
const BETWEEN_WORDS = /[\p{Cc} <>"\x60\xa0\u2018-\u201f\u2026\u3000-\u303f\uff00-\uffef\u{1f300}-\u{1f64f}]/u;
/** What precedes a part of a longer link. */
const INSIDE = /:\/\/|www\.|[a-z\d]$/iu;
/** What can follow a link in its word: punctuation, and then Kana, Han or Hangul. */
const END = /^[.,;:!?')\]}*~_]*(?:$|[\u3041-\u30ff\u4e00-\u9fff\uac00-\ud7a3])/u;

/** @param {string} text @param {string} url */
function hasWholeLink(text, url) {
  return text.split(BETWEEN_WORDS).some((word) => {
    const at = word.indexOf(url);
    return at >= 0 && !INSIDE.test(word.slice(0, at)) && END.test(word.slice(at + url.length));
  });
}

/**
 * Its sender can have forged a preview, so show the host of its `url` with it.
 * @param {Pick<import('./message.js').Message, 'content'>} message
 * @returns {LinkPreview | null} null also if its `url` is not a whole link of the text
 */
export function previewOf({ content }) {
  const { url, title, text = '', picture = '' } = content?.['hy:preview'] ?? {};
  const areTexts = [content?.content, url, title, text, picture].every((value) => typeof value === 'string');
  return areTexts && /^https:\/\//iu.test(url) && hasWholeLink(content.content, url) ? content['hy:preview'] : null;
}
