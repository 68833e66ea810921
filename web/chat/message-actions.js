/**
 * What users can do with a message. Opens the dialogs and calls the services. An *item* is a message as the chat shows
 * it.
 */

import { beginEdit } from './edits.js';
import { forward } from './forward.js';
import { isHidden } from '../model/blocked.js';
import { describe } from '../model/content.js';
import { keyOf } from '../model/conversation.js';
import { canWrite } from '../model/permission.js';
import { audienceOf, referenceTo } from '../model/replies.js';
import { parts } from '../parts.js';
import { sameEmoji } from '../../sdk/js/host/values.js';
import { confirm } from '../view/dialogs.js';
import { pictureSource } from '../view/media.js';
import { player } from '../view/media/player.js';
import { previewIn } from '../view/preview.js';

/** @typedef {import('../model/types.js').Item} Item */
/**
 * @typedef {import('./assembly.js').Needs<'ui' | 'client' | 'store' | 'views' | 'chat' | 'memory' | 'uploads' |
 *   'unconfirmed' | 'navigation' | 'actions' | 'contacts' | 'features'>} Needs
 */

/** @param {Needs} page @returns {import('../view/thread/types.js').MessageActions} */
export function messageActions(page) {
  const { ui, store, uploads, actions, unconfirmed } = page;
  const { t } = ui;
  const previewOf = (/** @type {Item} */ item) => previewIn(ui, item, store.people);

  /** What the user can do with the pin of a message; '': nothing. */
  const pinning = (/** @type {Item} */ item) => {
    const group = store.people.group(keyOf(item.kind, item.target))?.hosted;
    if (!group?.can.edit || item.to_users?.length) return '';
    return group.pins.some(({ id }) => id === item.id) ? 'unpin' : 'pin';
  };

  /** @param {Item} item */
  function reply(item) {
    page.views.composer?.about({
      title: t(item.to_users?.length ? 'reply.directed' : 'reply.title', {
        name: store.people.name(item.from, keyOf(item.kind, item.target)),
      }),
      preview: previewOf(item),
      fields: referenceTo(item),
      options: audienceOf(item, store.people.me.id),
      alerts: store.people.showsMembers(item) && !item.mine ? [item.from] : [],
    });
  }

  /** Adds the user's reaction, or removes it. @param {Item} item @param {string} emoji */
  function react(item, emoji) {
    const isOn = item.reactions?.some(
      (reaction) => sameEmoji(reaction.emoji, emoji) && reaction.users.includes(store.people.me.id),
    );
    unconfirmed.change({ change: 'react', message: item, emoji, isOn: !isOn });
  }

  return {
    canWrite() {
      const c = store.conversations.get(store.open);
      return c !== undefined && canWrite(store, c);
    },
    canChange: (item) => store.rights.mayChange(item, store.now()),
    classes: Object.assign({}, ...page.features.all.map((feature) => feature.classes)),
    rights: () => store.rights,
    moderation: (item) => page.features.menuEntries('message', item),
    isInGroup: (item) => store.people.showsMembers(item),
    canForward: () => !page.store.only && ui.has('forward'),
    hasCards: () => page.contacts.isOffered,
    card: (item) => actions.card(item.from, keyOf(item.kind, item.target)),
    befriend: (item) => actions.befriend(item.target),
    pinning,
    pin: (item) => page.contacts.loaded?.pin(item, pinning(item) === 'pin'),
    reactors: (item) => actions.reactors(item),
    recall: (item) => unconfirmed.change({ change: 'recall', message: item }),
    waiting: (item) => unconfirmed.changeOf(item),
    retry: (item) => uploads.retry(item),
    drop: (item) => uploads.drop(item),
    readers: (item) => actions.readers(item),
    again(text) {
      page.views.composer?.insert(text);
      page.views.composer?.focus();
    },
    reply,
    edit: (item) => beginEdit(page, item),
    react,
    async remove(item) {
      if (!(await confirm(ui, t('message.delete.confirm'), t('message.delete')))) return;
      unconfirmed.change({ change: 'remove', message: item });
    },
    forward: (item) =>
      actions.withDialogs(({ forwardTo }) =>
        forwardTo(
          ui,
          actions.receivers,
          { text: previewOf(item), isDirected: Boolean(item.to_users?.length) },
          (keys) => void forward(page, item, keys),
        ),
      ),
    jump: (id) => page.navigation.show(id, t('quote.gone')),
    view: (item) => openViewer(page, item),
  };
}

/**
 * Shows a photo or a video in full size, among the others of its conversation.
 * @param {Needs} page
 * @param {Item} chosen
 */
function openViewer(page, chosen) {
  const { ui, store } = page;
  const viewable = store.thread(keyOf(chosen.kind, chosen.target)).items.flatMap((item) => {
    const what = describe(item);
    const hasMedia =
      (what.as === 'image' && (what.url || pictureSource(what.data))) || (what.as === 'video' && what.url);
    if (!hasMedia || isHidden(item, store.people) || ui.links.isGone(what.url)) return [];
    return [{ item, what }];
  });
  const index = viewable.findIndex(({ item }) => (item.id ? item.id === chosen.id : item === chosen));

  player(ui).stop();
  if (index < 0) return;
  const media = viewable.map(({ item, what }) => ({ ...what, id: item.id }));
  page.navigation.whenLoaded(parts.pictures(), ({ Viewer }) => new Viewer(ui, media, index));
}
