/**
 * The parts of the chat that are loaded when they are first used.
 *
 * build.rs joins each with its imports into a file of its own, so a part has its own copy of those modules. Modules
 * therefore keep no state: it belongs to the `Ui` or to a service.
 */

export const parts = {
  page: () => import('./page.js'),
  element: () => import('./element/interface.js'),
  dialogs: () => import('./view/rare-dialogs.js'),
  search: () => import('./view/search.js'),
  pictures: () => import('./view/media/gallery.js'),
  attachments: () => import('./view/composer/attachments.js'),
  emoji: () => import('./view/emoji.js'),
  recorder: () => import('./view/recorder.js'),
  contacts: () => import('./chat/contacts.js'),
  book: () => import('./view/contacts/index.js'),
  moderation: () => import('./view/moderation.js'),
  call: () => import('./view/call/index.js'),
  devices: () => import('./view/devices.js'),
};
