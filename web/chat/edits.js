/**
 * An edit from the text field to the node, and back to the user if the node refuses it.
 */

import { describe } from '../model/content.js';
import { keyOf } from '../model/conversation.js';
import { objectOf } from '../model/fields.js';
import { PREVIEW } from '../model/link-previews.js';
import { findMentions, mentionedUsers } from '../model/mentions.js';
import { audienceOf, textOf } from '../model/replies.js';
import { refOf } from '../service/unconfirmed.js';
import { mentionable } from '../view/mentions.js';
import { previewIn } from '../view/preview.js';

/** @typedef {import('../view/composer.js').Subject} Subject */
/** @typedef {import('../service/unconfirmed.js').MessageRef} MessageRef */

/**
 * Puts a message into the text field, or the correction that the user has begun for it.
 * @param {import('./assembly.js').Needs<'ui' | 'store' | 'views' | 'memory'>} needs
 * @param {import('../model/types.js').Item} item
 */
export function beginEdit({ ui, store, views, memory }, item) {
  const text = textOf(item) ?? '';
  const mentioned = mentionedUsers(item.content);
  const fresh = {
    edits: refOf(item),
    title: ui.t('edit.title'),
    preview: previewIn(ui, item, store.people),
    fields: { ...objectOf(item.content), mentionedInfo: undefined },
    text,
    mentions: findMentions(text, mentionable(ui, mentioned, store.people)),
    alerts: mentioned.filter((id) => id === describe(item).quote?.from),
    options: audienceOf(item, store.people.me.id),
  };
  views.composer?.about(memory.edit(item.id) ?? fresh);
}

/** What an edit can change beside the text. @param {unknown} content */
const extrasOf = (content) => JSON.stringify([[...mentionedUsers(content)].sort(), objectOf(content)[PREVIEW]]);

/**
 * @param {import('./assembly.js').Needs<'store' | 'memory' | 'unconfirmed'>} needs
 * @param {MessageRef} message
 * @param {Subject} typed
 * @param {{content: string}} content
 */
export function sendEdit({ store, memory, unconfirmed }, message, typed, content) {
  const item = store.threads.get(keyOf(message.kind, message.target))?.items.find(({ id }) => id === message.id);
  const isSame = item && content.content === textOf(item) && extrasOf(content) === extrasOf(item.content);
  if (!isSame || unconfirmed.changeOf(message)) unconfirmed.change({ change: 'edit', message, content, typed });
  memory.setEdit(message.id, null);
}

/**
 * Adds the text of a refused edit to the draft. It stays an edit if it is only for some members, because a draft goes
 * to all, or if the text field has another edit.
 *
 * @param {import('./assembly.js').Needs<'store' | 'views' | 'memory' | 'actions'>} needs
 * @param {MessageRef} message
 * @param {Subject} typed
 */
export function returnEdit({ store, views: { composer }, memory, actions }, message, typed) {
  const { key, draft } = actions.conversation(keyOf(message.kind, message.target));
  const isOpen = store.open === key && composer !== undefined;
  const isFieldTaken = isOpen && composer?.isEditing;

  if (typed.options?.to || isFieldTaken) {
    const refused = { ...typed, isRefused: true };
    memory.setEdit(message.id, refused);
    if (!isOpen) memory.setOpenEdit(key, message.id);
    else if (!isFieldTaken) composer?.about(refused);
  } else if (isOpen) composer?.insert(typed.text ?? '');
  else memory.setDraft(key, [draft, typed.text].filter(Boolean).join('\n'));
}
