/** Requests about pinned messages, for the users of apps.js. */

/** The frame that pins a message, or unpins it. */
export const pin = ({ kind, target, id }, on = true) => ({ t: 'pin_message', kind, target, id, on });

/** The texts of the pinned messages that a user sees. */
export async function pinned(user, where) {
  return (await user.ok({ t: 'pinned_messages', ...where })).messages.map(({ content }) => content.content);
}
