/**
 * Links in messages: to files of this service, and to other hosts.
 */

import { h } from './dom.js';

export class Links {
  /** Files are loaded from its node. @type {{url: string, fileUrl(url: string): string, node: {url: string} | null} | null} */
  client = null;
  /** Addresses of pictures on other hosts that the user has loaded. @type {Set<string>} */
  allowed = new Set();

  /** The address from which the page loads a file. The node in its link may be gone. @param {string} url */
  fileUrl(url) {
    return this.client?.fileUrl(url) ?? url;
  }

  /** Whether the page loads this file from its own service, so that no other host learns of the reader. @param {string} url */
  isOwnFile(url) {
    return this.fileUrl(url).startsWith(`${this.client?.node?.url}/v1/files/`);
  }

  /** The addresses of the client's node, and of the one with which it has begun. */
  ownNodes() {
    return this.client ? [...new Set([this.client.node?.url || this.client.url, this.client.url])] : [];
  }

  /** The address that saves a file instead of showing it. @param {string} url @param {string} [name] default: that in the link, or of the upload */
  downloadUrl(url, name) {
    if (!this.isOwnFile(url)) return url;
    const wanted = name || new URL(url).searchParams.get('name');
    return `${this.fileUrl(url).split(/[?#]/u)[0]}?download${wanted ? `&${new URLSearchParams({ name: wanted })}` : ''}`;
  }
}

/** A link that opens in another tab. @param {string} href @param {import('./dom.js').Props} props @param {...import('./dom.js').Child} children */
export function outLink(href, props, ...children) {
  return h('a', { href, target: '_blank', rel: 'noopener noreferrer nofollow', ...props }, ...children);
}
