/** Sends and reads replies, with a user of apps.js. */

/** `root` is the first message of the chain, if that is not `original`. `fields` are added to the frame. */
export function reply(user, where, original, text, { root, ...fields } = {}) {
  const content = { content: text, referMsgUid: original.id, 'hy:root': root?.id };
  return user.say(where, '', { type: 'RC:ReferenceMsg', content, ...fields });
}

export const repliesTo = (user, where, { id }, fields) => user.ok({ t: 'replies', ...where, id, ...fields });

export const textsOf = (page) => page.messages.map(({ content }) => content.content);

/** The number of replies of each message. */
export async function countsOf(user, where, ...messages) {
  const ids = messages.map(({ id }) => id);
  const { replies } = await user.ok({ t: 'reply_counts', ...where, ids });
  return ids.map((id) => replies[id] ?? 0);
}
