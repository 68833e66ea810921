/** Reads HTML. */

import { parse } from 'parse5';

/** @typedef {import('parse5').DefaultTreeAdapterMap['element']} Element */

/** All elements below a node, in the order of the document. @param {Element} node @returns {Element[]} */
export function descendants(node) {
  const children = node.childNodes.filter((child) => child.tagName);
  return children.flatMap((child) => [child, ...descendants(child)]);
}

/** The element `<main>` of a page. @param {string} html @returns {Element} */
export const mainOf = (html) => descendants(parse(html)).find((element) => element.tagName === 'main');

/** @param {Element} element @param {string} name @returns {string | undefined} */
export const attribute = (element, name) => element.attrs.find((found) => found.name === name)?.value;

/** The text of a node, without markup. @param {Element} node @returns {string} */
export const textOf = (node) => node.value ?? (node.childNodes ?? []).map(textOf).join('');
