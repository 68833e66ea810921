/**
 * Which link of a text has a preview: in a message, and in the text field. Pure.
 */

import { previewOf } from '../../sdk/js/host/content.js';
import { webAddress } from '../format.js';
import { describe } from './content.js';
import { parsePlain } from './inline.js';
import { parseMarkdown } from './markdown.js';

/**
 * @typedef {NonNullable<ReturnType<typeof previewOf>>} LinkPreview
 * @typedef {ReturnType<typeof parsePlain>[number]} Part
 */

/** The field of a content. */
export const PREVIEW = 'hy:preview';

/** @param {Part} part @returns {Exclude<Part, string>[]} */
function linksIn(part) {
  if (typeof part === 'string') return [];
  return part.tag === 'a' ? [part] : part.children.flatMap(linksIn);
}

/** The links of a typed text that can have a preview, as they are written. Code has no links. @param {string} text */
export function typedLinks(text) {
  const written = parsePlain(text)
    .flatMap(linksIn)
    .map((link) => String(link.children[0]));
  return written.filter((link) => /^https:/iu.test(link));
}

/**
 * The preview that a message shows. Its sender can have forged it, so it has to lead where a link of the text leads.
 * @param {import('./types.js').Message} message
 * @returns {LinkPreview | null}
 */
export function shownPreview(message) {
  const preview = previewOf(message);
  const what = describe(message);
  const href = webAddress(preview?.url);
  if (!href || what.as !== 'text') return null;

  const parts = what.markdown ? parseMarkdown(what.text) : parsePlain(what.text);
  return parts.flatMap(linksIn).some((link) => link.href === href) ? preview : null;
}
