/**
 * Who is typing or recording, for the header and the list.
 */

/**
 * Returns '' if nobody is.
 * @param {import('./ui.js').Ui} ui
 * @param {import('../model/store.js').Store} store
 * @param {import('../model/types.js').Conversation} c
 */
export function typingText({ t }, store, c) {
  const { people, typing } = store;
  if (!typing.has(c.key)) return '';

  const key = typing.get(c.key) === 'voice' ? 'typing.voice' : 'typing';
  if (people.partner(c)) return t(key);
  const users = store.typists(c.key);
  if (users.length > 1) return t('typing.many', { n: users.length });
  return t(`${key}.who`, { name: people.name(users[0], c.key) });
}
