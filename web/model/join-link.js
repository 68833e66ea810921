/**
 * Links with which people join a hosted group: `https://im.example.com/#join=GROUP&code=CODE`. Pure.
 *
 * Both values are in the fragment, which browsers send to no server.
 */

/** @typedef {{target: string, code: string}} JoinLink `code` is '' for a group of the back end, which needs none */

/** @param {string} page its address @param {JoinLink} link */
export function joinAddress(page, { target, code }) {
  return `${page.split('#')[0]}#${new URLSearchParams({ join: target, code })}`;
}

/**
 * Finds a link in a text. Punctuation after the code is not part of it.
 *
 * @param {string} text
 * @returns {JoinLink | null}
 */
export function findJoinLink(text) {
  const match = /#join=([^&\s#]+)(?:&code=([\w-]*))?/u.exec(text);
  if (!match) return null;
  return { target: new URLSearchParams(`join=${match[1]}`).get('join') ?? '', code: match[2] ?? '' };
}
