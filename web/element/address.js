/**
 * Conversations as the element's attributes and methods name them.
 */

import { keyOf, KIND, parseKey } from '../model/conversation.js';

/** @typedef {import('./types.js').Address} Address */

const KINDS = new Map([
  ['with', KIND.private],
  ['group', KIND.group],
  ['discussion', KIND.discussion],
  ['room', KIND.room],
  ['system', KIND.system],
]);

export const ADDRESS_NAMES = [...KINDS.keys()];

/** @param {(name: string) => unknown} valueOf @returns {string} the key of the conversation, or '' */
export function keyFrom(valueOf) {
  const [name, kind] = [...KINDS].find(([one]) => (valueOf(one) ?? '') !== '') ?? [];
  return name && kind ? keyOf(kind, String(valueOf(name))) : '';
}

/** @param {string} key @returns {Address} empty for '' */
export function addressOf(key) {
  const { kind, target } = parseKey(key);
  return Object.fromEntries([...KINDS].filter((entry) => entry[1] === kind).map(([name]) => [name, target]));
}
