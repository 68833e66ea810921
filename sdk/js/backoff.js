/**
 * A pause that doubles with each repetition. Callers that many clients run at the same time add their own jitter.
 *
 * @param {number} earlier how many pauses there have been since the last success
 * @param {number} first the first pause, ms
 * @param {number} [longest] ms
 */
export const backoff = (earlier, first, longest = Infinity) => Math.min(first * 2 ** earlier, longest);
