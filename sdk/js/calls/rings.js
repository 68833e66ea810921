/**
 * Whom a group call rings. Its record names the users whom the caller has chosen, and its keys those who were rung into
 * the running call.
 *
 * Pure.
 */

/** @typedef {{at: number, seat: string}} Ring when it began, ms, and the seat that rings */

/**
 * @param {Partial<Pick<import('../message.js').Message, 'time' | 'call'>> & {id: string}} record or one of its amendments
 * @param {Record<string, string | null | undefined>} [keys] its expansion
 * @returns {Map<string, Ring>} the latest ring of each user
 */
export function ringsOf({ id, time = 0, call }, keys = {}) {
  const rings = new Map(call?.ring?.map((user) => [user, { at: time, seat: id }]));
  for (const [key, seat] of Object.entries(keys)) {
    const [, at, user] = /^ring:(\d+):(.+)/s.exec(key) ?? [];
    if (seat && Number(at) > (rings.get(user)?.at ?? 0)) rings.set(user, { at: Number(at), seat });
  }
  return rings;
}
