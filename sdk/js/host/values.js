/** Pure functions for tokens, ids, messages, rings and pauses. */

export { applyAmendment, sameEmoji } from '../amendments.js';
export { backoff } from '../backoff.js';
export { ringsOf } from '../calls/rings.js';
export { sendOptions, toConversation, toMessage } from '../message.js';
export { appOf, expiryOf, identityOf, isJwt, ownerOf } from '../token.js';
export { smallestUlid, ulidTime } from '../ulid.js';
