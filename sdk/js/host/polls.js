/** Reads and writes polls. */

export { otherReactions, POLL_LIMITS, pollContent, pollOf, voteChanges, votesOf } from '../polls.js';

/** @typedef {import('../polls.js').Poll} Poll */
/** @typedef {import('../polls.js').NewPoll} NewPoll */
