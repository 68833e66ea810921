/** The counts and the pages of replies. They have to agree with the reader's history, which the model judges. */

import { isDeepStrictEqual } from 'node:util';
import { KIND } from '../model/model.js';
import { OBEYS } from '../model/visibility.js';
import { PAGE_SIZES, allPages, conversationsOf, marksOf } from './clients.js';

const messagesOf = (pages) => pages.toReversed().flatMap((page) => page.messages);

/** `replies` are the messages of the model that were sent as replies in one conversation. */
async function readReplies(check, session, account, replies) {
  const { conversation } = replies[0];
  const address = conversation.address(account);
  const read = (frame) => allPages(check, session, { ...frame, ...address, limit: check.random.pick(PAGE_SIZES) });
  const history = await read({ t: 'history', replies: true });
  if (history.length === 0) return;

  const shown = messagesOf(history);
  const counts = Object.assign({}, ...history.map((page) => page.replies));
  for (const [root, sent] of Map.groupBy(replies, (reply) => reply.root)) {
    const pages = await read({ t: 'replies', id: root });
    const listed = messagesOf(pages);
    const counted = check.need(await session.ask({ t: 'reply_counts', ...address, ids: [root] }), 'reply_counts');
    check.compare(account, marksOf(pages));

    const expect = (holds, kind) =>
      check.expect(holds, kind, () => ({
        subject: root,
        detail: `in ${conversation}, read by ${account} at ${check.node}`,
        steps: sent.flatMap((reply) => reply.steps),
      }));
    const isListed = (message) => listed.some(({ id }) => id === message.id);
    expect(isDeepStrictEqual(listed, shown.filter(isListed)), 'differ from the history');
    expect(shown.filter(({ content }) => content.referMsgUid === root).every(isListed), 'lack a reply');
    // An edit, or another copy of the message, can lack the root.
    const isReply = ({ id, recalled }) => !recalled && sent.some((reply) => (reply.id ?? id) === id);
    expect(listed.every(isReply), 'have a message that is no reply');

    const all = [counted.replies[root] ?? 0, ...pages.map((page) => page.count)];
    if (shown.some(({ id }) => id === root)) all.push(counts[root] ?? 0);
    const areEqual = all.every((count) => count === listed.length);
    expect(areEqual, 'have a wrong count');
  }
}

export const REPLIES = [
  {
    name: 'replies',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        for (const conversation of conversationsOf(check.model, account, [KIND.private, KIND.discussion, KIND.group])) {
          const replies = check.model.messages.filter((one) => one.root && one.conversation === conversation);
          if (replies.length > 0) await readReplies(check, session, account, replies);
        }
      }),
  },
];
