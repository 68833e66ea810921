/**
 * Finds the *invitations* of a session: the records of calls that wait for the user's answer. It needs only the SDK's
 * link, so a closed floating element can load the chat for a call.
 */

import { ringsOf, toConversation, toMessage } from '../../sdk/js/host/values.js';

/** After a start, this many of the newest conversations are searched, and at most this many messages of each. */
const SEARCHED = 20;

/**
 * @param {import('../../sdk/js/host/link.js').Link} link
 * @param {(record: import('../../sdk/js/host/types.js').Message) => void} found gets the records that have begun to
 *   ring for the user lately. The call may have ended
 */
export function watchInvitations(link, found) {
  const isYoung = (/** @type {number | undefined} */ time = -Infinity) =>
    link.now() - time < (link.ringTime ?? -Infinity);
  /** @param {Parameters<typeof ringsOf>[0] & {expansion?: Parameters<typeof ringsOf>[1]}} record or an amendment */
  const ringsInGroup = (record) => isYoung(ringsOf(record, record.expansion).get(link.user ?? '')?.at);
  const check = (/** @type {import('../../sdk/js/host/types.js').Message} */ m) => {
    if (m.call?.ring ? ringsInGroup(m) : m.call && !m.mine && isYoung(m.time)) found(m);
  };

  /** @param {{kind: number, target: string, id: string}} record */
  async function load({ kind, target, id }) {
    const { message } = await link.request({ t: 'call_get', kind, target, id });
    check(toMessage(message, link.user ?? ''));
  }

  // A page that is loaded while it rings gets no event for the record.
  let hasSearched = false;
  async function search() {
    if (hasSearched || link.ringTime === undefined) return;
    const user = link.user ?? '';
    const { conversations } = await link.request({ t: 'conversations', limit: SEARCHED, preview: true });

    for (const entry of conversations) {
      const { kind, target, last, unread } = toConversation(entry, user);
      if (!last) continue;
      check(last);

      // A history has whole messages, so it is read only where an unread record can be behind the last message.
      if (last.call || unread < 2 || !isYoung(last.time)) continue;
      const { messages } = await link.request({ t: 'history', kind, target, limit: Math.min(unread, SEARCHED) });
      for (const m of messages) check(toMessage(m, user));
    }
    hasSearched = true;
  }

  link.addEventListener('message', ({ detail }) => check(detail));
  link.addEventListener('amended', ({ detail }) => ringsInGroup(detail) && load(detail).catch(() => {}));
  link.addEventListener('live', () => search().catch(() => {})); // the next `live` tries again
}
