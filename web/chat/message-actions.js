/**
 * What users can do with a message. Opens the dialogs and calls the services. An *item* is a message as the chat shows
 * it.
 */

import { otherReactions } from '../../sdk/js/host/polls.js';
import { bubblesOf, wholeAlbum } from './albums.js';
import { askAndForward, askAndRecall, askAndRemove, canForward } from './batch.js';
import { beginEdit } from './edits.js';
import { keyOf } from '../model/conversation.js';
import { canWrite } from '../model/permission.js';
import { audienceOf, referenceTo } from '../model/replies.js';
import { parts } from '../parts.js';
import { sameEmoji } from '../../sdk/js/host/values.js';
import { pictureSource } from '../view/media.js';
import { stopPlayer } from '../view/media/players.js';
import { previewIn } from '../view/preview.js';

/** @typedef {import('../model/types.js').Item} Item */
/**
 * @typedef {import('./assembly.js').Needs<'ui' | 'client' | 'store' | 'views' | 'chat' | 'memory' | 'uploads' |
 *   'unconfirmed' | 'navigation' | 'actions' | 'contacts' | 'features'>} Needs
 */

/**
 * What makes a message a reply to this one.
 * @param {Pick<Needs, 'ui' | 'store'>} page
 * @param {Item} item
 * @returns {import('../view/composer.js').Subject}
 */
export function replySubject({ ui, store }, item) {
  return {
    title: ui.t(item.to_users?.length ? 'reply.directed' : 'reply.title', {
      name: store.people.name(item.from, keyOf(item.kind, item.target)),
    }),
    preview: previewIn(ui, item, store.people),
    fields: referenceTo(item),
    options: audienceOf(item, store.people.me.id),
    alerts: store.people.showsMembers(item) && !item.mine ? [item.from] : [],
  };
}

/** @param {Needs} page @returns {import('../view/thread/types.js').MessageActions} */
export function messageActions(page) {
  const { ui, store, uploads, actions, unconfirmed } = page;
  const { t } = ui;

  /** Adds the user's reaction, or removes it. @param {Item} item @param {string} emoji */
  function react(item, emoji) {
    const isOn = item.reactions?.some(
      (reaction) => sameEmoji(reaction.emoji, emoji) && reaction.users.includes(store.people.me.id),
    );
    unconfirmed.change({ change: 'react', message: item, emoji, isOn: !isOn });
  }

  /** @param {Item[]} items a message, or the loaded photos of an album @param {(page: Needs, all: Item[]) => unknown} act */
  function onWhole(items, act) {
    if (items.length === 1) act(page, items);
    else page.navigation.whenLoaded(wholeAlbum(page, items), (all) => act(page, all));
  }

  return {
    canWrite() {
      const c = store.conversations.get(store.open);
      return c !== undefined && canWrite(store, c);
    },
    canChange: (item) => store.rights.mayChange(item, store.now()),
    classes: Object.assign({}, ...page.features.all.map((feature) => feature.classes)),
    additions: page.features.all.flatMap((feature) => feature.additions ?? []),
    rights: () => store.rights,
    menuEntries: (items) => page.features.menuEntries('message', items),
    check: (items) => page.features.check(items),
    isInGroup: (item) => store.people.showsMembers(item),
    canForward: () => canForward(page),
    hasCards: () => page.contacts.isOffered,
    card: (item) => actions.card(item.from, keyOf(item.kind, item.target)),
    befriend: (item) => actions.befriend(item.target),
    reactors: (item) => actions.reactors({ ...item, reactions: otherReactions(item) }),
    recall: (items) => onWhole(items, askAndRecall),
    waiting: (item) => unconfirmed.changeOf(item),
    retry: (item) => uploads.retry(item),
    drop: (item) => uploads.drop(item),
    readers: (item) => actions.readers(item),
    again(text) {
      page.views.composer?.insert(text);
      page.views.composer?.focus();
    },
    reply: (item) => page.views.composer?.about(replySubject(page, item)),
    edit: (item) => beginEdit(page, item),
    react,
    remove: (items) => onWhole(items, askAndRemove),
    forward: (items) => onWhole(items, askAndForward),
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
  const rows = bubblesOf(page, store.thread(keyOf(chosen.kind, chosen.target)));
  const viewable = rows.flatMap((row) => {
    const { item, what } = row;
    const hasMedia =
      (what.as === 'image' && (what.url || pictureSource(what.data))) || (what.as === 'video' && what.url);
    if (!hasMedia || ui.links.isGone(what.url)) return [];
    return [{ item, what: { ...what, caption: (row.album?.[0] ?? row).what.caption } }];
  });
  const index = viewable.findIndex(({ item }) => (item.id ? item.id === chosen.id : item === chosen));

  stopPlayer(ui);
  if (index < 0) return;
  const media = viewable.map(({ item, what }) => ({ ...what, id: item.id }));
  page.navigation.whenLoaded(parts.pictures(), ({ Viewer }) => new Viewer(ui, media, index));
}
