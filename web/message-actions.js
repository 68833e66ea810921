/**
 * What users can do with a message. Opens the dialogs and calls the services.
 */

import { explain } from './actions.js';
import { t } from './language.js';
import { describe, preview } from './model/content.js';
import { keyOf } from './model/conversation.js';
import { copyOf, referenceTo, textOf } from './model/replies.js';
import { confirm } from './view/dialogs.js';
import { toast } from './view/dom.js';
import { canWrite } from './view/header.js';
import { pictureSource } from './view/media.js';
import { forwardTo } from './view/new-chat.js';
import { player } from './view/player.js';
import { Viewer } from './view/viewer.js';

/** @typedef {import('./model/types.js').Item} Item */

/** @param {import('./page.js').Page} page @returns {import('./view/message.js').MessageActions} */
export function messageActions(page) {
  const { client, store, chat, uploads, actions } = page;
  const previewOf = (/** @type {Item} */ item) => preview(item, t, store.people);
  return {
    canWrite() {
      const c = store.conversations.get(store.open);
      return c !== undefined && canWrite(store, c);
    },
    recall: (item) => actions.attempt(chat.recall(item)),
    retry: (item) => uploads.retry(item),
    drop: (item) => uploads.drop(item),
    readers: (item) => actions.attempt(actions.readers(item)),
    again(text) {
      page.composer?.insert(text);
      page.composer?.focus();
    },
    reply: (item) => page.composer?.about({
      title: t('reply.title', { name: store.people.name(item.from) }),
      preview: previewOf(item),
      fields: referenceTo(item),
    }),
    edit(item) {
      const text = textOf(item) ?? '';
      page.composer?.about({
        title: t('edit.title'),
        preview: previewOf(item),
        fields: { ...(typeof item.content === 'object' && item.content), mentionedInfo: undefined },
        text,
        send: (content) => content.content === text || client.edit(item, content).catch((e) => {
          toast(explain(e));
          if (store.open === keyOf(item.kind, item.target)) page.composer?.insert(content.content); // so that the text is not lost
        }),
      });
    },
    react(item, emoji) {
      const isOn = item.reactions?.some((reaction) => reaction.emoji === emoji && reaction.users.includes(store.people.me.id));
      actions.attempt(client.react(item, emoji, !isOn));
    },
    async remove(item) {
      if (await confirm(t('message.delete.confirm'), t('message.delete'))) actions.attempt(client.deleteForMe(item));
    },
    forward: (item) => forwardTo(actions.receivers, previewOf(item), (keys) => {
      const { type, content } = copyOf(item);
      for (const key of keys) chat.send(type, content, actions.conversation(key).key);
      toast(t('forward.done'));
    }),
    jump: (id) => page.show(id, t('quote.gone')),
    view(item) {
      const shown = store.thread(keyOf(item.kind, item.target)).items.flatMap((one) => {
        const what = describe(one);
        const isShown = (what.as === 'image' && (what.url || pictureSource(what.data))) || (what.as === 'video' && what.url);
        return isShown ? [{ what, isChosen: one.id ? one.id === item.id : one === item }] : [];
      });
      const index = shown.findIndex((one) => one.isChosen);
      player().stop();
      if (index >= 0) new Viewer(shown.map((one) => one.what), index);
    },
  };
}
