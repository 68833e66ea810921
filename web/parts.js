/**
 * The parts of the chat that are loaded when they are first used.
 *
 * crates/assets joins each into a file, without the modules that every script which names `parts.NAME` already has.
 * During an upgrade, a part brings its own copies of them. Modules therefore keep no state: it belongs to the `Ui` or to
 * a service. sw.js lists the parts that work without a network.
 */

export const parts = {
  page: () => import('./chat/assembly.js'),
  element: () => import('./element/interface.js'),
  list: () => import('./chat/list-pane.js'),
  conversation: () => import('./chat/conversation-pane.js'),
  dialogs: () => import('./view/rare-dialogs.js'),
  selection: () => import('./chat/selecting.js'),
  replies: () => import('./chat/replies-panel.js'),
  search: () => import('./view/search.js'),
  pictures: () => import('./view/media/gallery.js'),
  attachments: () => import('./view/composer/attachments.js'),
  emoji: () => import('./view/emoji.js'),
  recorder: () => import('./view/recorder.js'),
  contacts: () => import('./chat/contacts.js'),
  book: () => import('./view/contacts/index.js'),
  moderation: () => import('./view/moderation.js'),
  call: () => import('./view/call/index.js'),
  polls: () => import('./view/polls/dialogs.js'),
  devices: () => import('./view/devices.js'),
};

/**
 * Fetches a part together with the one that will load it, which saves a round trip. That load reports a failure.
 * crates/assets replaces the call of the part with the request for its file.
 *
 * @param {keyof typeof parts} name
 */
export function fetchPart(name) {
  parts[name]().catch(() => {});
}
