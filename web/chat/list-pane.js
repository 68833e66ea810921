/**
 * The pane with the list of conversations: connects its views with the services. It does not import the other pane.
 */

import { distinctId } from '../format.js';
import { parts } from '../parts.js';
import { fill, setText } from '../view/dom.js';
import { drawer } from '../view/draw.js';
import { ListView } from '../view/list/index.js';
import { preloadNear } from '../view/preload.js';

/**
 * @typedef {import('./assembly.js').Needs<'ui' | 'store' | 'views' | 'navigation' | 'actions' | 'chat' | 'search'
 *   | 'contacts'>} Needs
 */

/**
 * @param {Needs} needs
 * @returns {(changed: import('./drawing.js').Changed) => void}
 */
export function listPane({ ui, store, views, navigation, actions, chat, search, contacts }) {
  const { byId } = ui;
  const elements = { list: byId('list', HTMLElement), search: byId('search', HTMLInputElement) };
  const list = new ListView(ui, elements, store, {
    open: (key) => navigation.open(key, 'field'),
    start: (key) => actions.start(key),
    remove: (key) => actions.hide(key),
    options: (key) => actions.options(key),
    create: () => actions.create(),
    find: (text) => search.find(text),
    incomplete: () => search.incomplete,
    hasMessages: () => search.hasMessages && store.rights.hasMailbox,
    messages: async (text) => (await actions.loadSearch()).first(text),
    allMessages: (text) => actions.searchMessages({ text }),
    more: () => ui.attempt(chat.list.load(store.nextConversations)),
    write: (user) => actions.write(user),
    hasCards: () => contacts.isOffered,
    card: (user) => actions.card(user),
  });
  views.list = list;

  search.watch((id) => list.outdate(id));
  byId('new', HTMLElement).addEventListener('click', () => actions.create());
  for (const id of ['new', 'settings']) preloadNear(byId(id, HTMLElement), parts.dialogs);

  const drawMe = drawer(ui, (/** @type {import('../model/types.js').Person} */ me) => {
    fill(byId('me-avatar', HTMLElement), ui.avatar(me, { size: 'small' }));
    setText(byId('me-name', HTMLElement), me.name);
    setText(byId('me-id', HTMLElement), distinctId(me));
  });

  return (changed) => {
    drawMe(store.people.person(store.people.me.id));
    if (!store.only && changed.has('list')) list.render();
  };
}
