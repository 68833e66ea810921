/**
 * Recognises the English reasons of a node, so that the page can give them in its own language.
 */

const SERVER_API = 'server API: ';
/** Refusals of the server API have no code. These are the texts of `Refused` in crates/core. */
const SENTENCES = Object.entries({
  blocked: /has blocked the sender$/u,
  banned: /^the user is banned /u,
  muted: /^the user is muted in /u,
  not_member: /^the user is not a member of /u,
  token_expired: /^the token was revoked/u,
  full: /^there can be at most /u,
  busy: /^the server is busy/u,
  not_found: /^there is no such message/u,
});

/** @param {string} reason `CODE: detail` or `server API: detail` @returns {{code: string, isOfServerApi: boolean}} `code` is empty if it is not known */
export function refusalOf(reason) {
  if (!reason.startsWith(SERVER_API)) return { code: /^(\w+): /u.exec(reason)?.[1] ?? '', isOfServerApi: false };
  const detail = reason.slice(SERVER_API.length);
  return { code: SENTENCES.find(([, sentence]) => sentence.test(detail))?.[0] ?? '', isOfServerApi: true };
}

/** @param {string} error why a node has not answered */
export const isNotLinked = (error) => error.includes('not linked');

/** @param {{code: string, message: string}} error of an invitation */
export const invitationError = ({ code, message }) => (code === 'conflict' && message.includes('was removed') ? 'user_removed' : code);
