/**
 * Links in messages: to files of this service, and to other hosts.
 */

import { h, locatePictures } from './dom.js';

/** @type {{fileUrl(url: string): string, node: {url: string} | null} | null} */
let client = null;
let home = '';

/** Files are loaded from the node of this client. @param {NonNullable<typeof client>} one @param {string} pageNode has served the page */
export function useClient(one, pageNode) {
  client = one;
  home = pageNode;
  locatePictures(fileUrl);
}

/** The address from which the page loads a file. The node in its link may be gone. @param {string} url */
export const fileUrl = (url) => client?.fileUrl(url) ?? url;

/** Whether the page loads this file from its own service, so that no other host learns of the reader. @param {string} url */
export const isOwnFile = (url) => fileUrl(url).startsWith(`${client?.node?.url}/v1/files/`);

/** The addresses of the client's node, and of the one that has served the page. */
export const ownNodes = () => [...new Set([client?.node?.url || home, home])];

/** The address that saves a file instead of showing it. @param {string} url */
export function downloadUrl(url) {
  return isOwnFile(url) ? `${fileUrl(url).split(/[?#]/u)[0]}?download` : url;
}

/** A link that opens in another tab. @param {string} href @param {import('./dom.js').Props} props @param {...import('./dom.js').Child} children */
export function outLink(href, props, ...children) {
  return h('a', { href, target: '_blank', rel: 'noopener noreferrer nofollow', ...props }, ...children);
}
