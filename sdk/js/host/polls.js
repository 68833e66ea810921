/** Reads and writes polls. */

export { sendPoll, vote } from '../api/polls.js';
export { otherReactions, POLL_LIMITS, pollContent, pollOf, voteChanges, votesOf } from '../polls.js';

/** @typedef {import('../polls.js').Poll} Poll */
/** @typedef {import('../polls.js').NewPoll} NewPoll */
