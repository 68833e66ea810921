/**
 * The pane with the open conversation: connects its views with the services. It does not import the other pane.
 */

import { parseKey } from '../model/conversation.js';
import { parts } from '../parts.js';
import { Composer } from '../view/composer.js';
import { moreButton } from '../view/composer/more.js';
import { restrictionView } from '../view/composer/restriction.js';
import { SlowMode } from '../view/composer/slow-mode.js';
import { headerView } from '../view/header.js';
import { openMenu } from '../view/menu.js';
import { preloadNear } from '../view/preload.js';
import { ThreadView } from '../view/thread.js';
import { composerActions, noticeActions } from './composer-actions.js';
import { messageActions } from './message-actions.js';
import { addThreadFeatures } from './thread-features.js';

/**
 * @typedef {import('./assembly.js').Page} Needs the features of a thread choose from all members
 */

/**
 * @param {Needs} needs
 * @returns {(changed: import('./drawing.js').Changed) => void}
 */
export function conversationPane(needs) {
  const { ui, store, views, navigation, actions, chat, reading, contacts, features } = needs;
  const { t, byId } = ui;
  const added = addThreadFeatures(needs);
  const thread = new ThreadView(ui, store, {
    older: () => chat.history.loadOlder(),
    newer: () => chat.history.loadNewer(),
    newest: () => chat.history.leavePast(),
    atEnd: () => reading.read(),
    isWatched: () => reading.showsArrivals() && !chat.receiving.isCatchingUp,
    greeting: () => (store.only || store.people.subject(store.open) ? ui.site.greeting : ''),
    ...messageActions(needs),
  });
  const partner = () => store.people.partner(parseKey(store.open));
  const drawHeader = headerView(ui, store, {
    info: () => actions.info(store.open),
    hasCards: () => contacts.isOffered,
    card: () => actions.card(partner()),
    person: (otherwise) => actions.person(partner(), store.open, otherwise),
  });
  const drawRestriction = restrictionView(ui, store, noticeActions(needs));
  const slowMode = new SlowMode(ui, store);
  const composer = new Composer(ui, composerActions(needs, thread, slowMode));
  const drawMore = moreButton(ui, () =>
    store.conversations.has(store.open) ? features.menuEntries('composer', store.open) : [],
  );
  views.thread = thread;
  views.composer = composer;
  store.heldId = () => thread.heldId ?? null;

  const options = byId('options', HTMLElement);
  options.addEventListener('click', () => openMenu(ui, options, actions.options(store.open), t('thread.options')));
  byId('back', HTMLElement).addEventListener('click', () => navigation.close());
  byId('log', HTMLElement).addEventListener('keydown', (e) => {
    if (e.key !== 'Escape') return;
    e.preventDefault();
    composer.focus();
  });
  preloadNear(byId('emoji', HTMLElement), parts.emoji);
  preloadNear(byId('record', HTMLElement), parts.recorder);
  for (const feature of added) feature.start?.();

  return (changed) => {
    if (!changed.has('thread')) return;
    if (changed.has('all')) composer.resize();

    drawHeader();
    drawRestriction();
    const c = store.conversations.get(store.open);
    if (composer.form.hidden) composer.interruptRecording();
    composer.open(c?.key ?? '', c ? store.people.peer(c).name : '', c?.draft ?? '');
    slowMode.draw();
    drawMore();
    thread.render();
  };
}
