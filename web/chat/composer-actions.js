/**
 * Connects a text field, and the notice that replaces it, with the services.
 */

import { thumbnailOf } from '../view/preview.js';
import { sendEdit } from './edits.js';

/**
 * @typedef {import('./assembly.js').Needs<'ui' | 'store' | 'navigation' | 'actions' | 'chat' | 'uploads' | 'memory' |
 *   'groups' | 'features' | 'unconfirmed' | 'contacts'>} Needs
 */

/** @param {Needs} needs @returns {import('../view/composer/restriction.js').NoticeActions} */
export function noticeActions({ actions, contacts }) {
  return {
    unblock: (user) => actions.block(user, false),
    hasFriends: () => contacts.isOffered,
    befriend: (user) => actions.befriend(user),
  };
}

/**
 * @param {Needs} needs
 * @param {import('../view/thread.js').ThreadView} thread
 * @param {import('../view/composer/slow-mode.js').SlowMode} slowMode
 * @returns {import('../view/composer.js').ComposerActions}
 */
export function composerActions(needs, thread, slowMode) {
  const { ui, store, navigation, actions, chat, uploads, memory, groups, features } = needs;
  return {
    send(key, type, content, options) {
      thread.follow();
      chat.sending.send(type, content, key, options);
    },
    outgoing: (key, type, content) =>
      features.all.reduce((sent, feature) => feature.outgoing?.(key, type, sent) ?? sent, content),
    edited: (content) => features.all.reduce((sent, feature) => feature.edited?.(sent) ?? sent, content),
    attach(key, files, fields, options) {
      thread.follow();
      files.forEach((file, i) => uploads.send(key, file, i === 0 ? fields : {}, options));
    },
    record(key, recording, fields, options) {
      if (key === store.open) thread.follow();
      uploads.sendRecording(key, recording, fields, options);
    },
    typing: (what) => chat.typing.send(what),
    obstacle: () => (slowMode.wait ? slowMode.text : ''),
    draft: (key, draft, mentions) => memory.setDraft(key, draft, mentions),
    draftOf: (key) => store.conversations.get(key)?.draft ?? '',
    mentions: (key, draft) => memory.mentions(key, draft),
    members: () => actions.mentionable(),
    loadMembers: () => groups.loadManyMembers(store.open).catch(() => {}),
    leave: () => navigation.close(),
    editLast: () => thread.editLast(),
    reply: (key) => memory.reply(key),
    keepReply: (key, reply) => memory.setReply(key, reply),
    openEdit: (key) => memory.openEdit(key),
    keepOpenEdit: (key, id) => memory.setOpenEdit(key, id),
    keepEdit: (id, edit) => memory.setEdit(id, edit),
    edit: (message, typed, content) => sendEdit(needs, message, typed, content),
    thumbnail(key, id) {
      const item = store.threads.get(key)?.items.find((one) => id && one.id === id);
      return item ? thumbnailOf(ui, item, store.people) : '';
    },
  };
}
