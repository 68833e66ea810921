/**
 * What stands above the first message: the state of loading, the site's greeting, or the hint of an empty chat.
 */

import { canWrite } from '../../model/permission.js';
import { fill, h } from '../dom.js';

/** @typedef {import('../../model/types.js').Thread} Thread */

/** @param {Thread} thread @param {string} greeting */
function phaseOf({ loading, loaded, more, items }, greeting) {
  if (loading === 'failed') return 'failed';
  if (!loaded && items.some((item) => item.cached)) return 'cached'; // the banner reports a missing connection
  if (!loaded || loading) return 'loading';
  if (greeting && !more) return 'greeting';
  return items.length ? 'loaded' : 'empty';
}

/**
 * The key of the text for an empty chat. It invites the user to write only where that is possible.
 *
 * @param {import('../../model/store.js').Store} store
 * @param {import('../../model/types.js').Conversation} c
 */
export function hintOf(store, c) {
  const { people } = store;
  if (!canWrite(store, c) || !people.partner(c)) return 'thread.empty.group';
  return people.isNotes(c) ? 'notes.empty' : 'thread.empty';
}

/**
 * @param {import('../../model/store.js').Store} store
 * @param {import('../../model/types.js').Conversation} c
 * @param {Thread} thread
 * @param {string} greeting
 */
export function logHeadValues(store, c, thread, greeting) {
  const { people } = store;
  // A conversation that has ended or is unavailable gets neither a greeting nor a hint.
  const isOver = people.formerPartner(c) !== '' || people.isUnavailable(c);
  const state = thread.loaded && !thread.loading && isOver ? 'loaded' : phaseOf(thread, greeting);
  return { state, hint: hintOf(store, c), peer: people.peer(c), greeting };
}

/**
 * @param {import('../ui.js').Ui} ui
 * @param {ReturnType<typeof logHeadValues>} values
 * @param {{older(): void}} actions
 */
export function drawLogHead({ t, avatar, byId }, { state, hint, peer, greeting }, actions) {
  const head = byId('log-head', HTMLElement);
  head.className = `log-head log-${state}`;

  if (state === 'failed') {
    const retry = h('button', { type: 'button', class: 'link', onclick: () => actions.older() }, t('retry'));
    fill(head, h('p', {}, t('thread.failed'), ' ', retry));
  } else if (state === 'loading') {
    const spinner = h('span', { class: 'spinner', 'aria-hidden': 'true' });
    fill(head, spinner, h('p', { class: 'sr-only' }, t('thread.loading')));
  } else if (state === 'empty') {
    fill(head, avatar(peer, { size: 'large' }), h('p', {}, t(hint, { name: peer.name })));
  } else fill(head, state === 'greeting' && h('p', { class: 'bubble', part: 'bubble' }, greeting));
}
