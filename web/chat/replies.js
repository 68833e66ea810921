/**
 * Shows the number of replies below a message. A click on it opens the panel of replies (replies-panel.js), which is
 * loaded on first use.
 */

import { isMessageId, rootOf } from '../model/replies.js';
import { replyCountText } from '../model/reply-thread.js';
import { parts } from '../parts.js';
import { ReplyCounts } from '../service/reply-counts.js';
import style from '../styles/reply-count.css';
import { h, icon } from '../view/dom.js';

/** @typedef {import('../model/types.js').Item} Item */

/**
 * @param {import('./replies-panel.js').Needs} needs
 * @returns {import('./thread-features.js').ThreadFeature}
 */
export function replies(needs) {
  const { ui, client, store, navigation } = needs;
  const counts = new ReplyCounts(client, store);
  /** @type {import('./replies-panel.js').RepliesPanel | undefined} */
  let panel;
  const current = () => (panel?.isOpen ? panel : undefined);

  /** @param {string} root @param {Item} chosen the root, or one of its replies */
  function open(root, chosen) {
    navigation.whenLoaded(parts.replies(), ({ RepliesPanel }) => {
      if (current()?.root !== root) {
        current()?.close();
        panel = new RepliesPanel(needs, root, chosen);
      }
      panel?.focus();
    });
  }

  /** @param {Item} item */
  const countOf = (item) => (item.id && ui.has('replies') ? counts.show(item.id) : 0);

  /** @type {import('../view/thread/types.js').Addition} */
  const count = {
    name: 'replies',
    place: 'below',
    values: ({ item }, { actions }) => (!actions.root && countOf(item)) || null,
    draw(n, { item }) {
      const onclick = () => open(item().id, item());
      const text = ui.t('replies.count', { n: replyCountText(n) });
      const button = h('button', { type: 'button', 'data-focus': 'replies', onclick }, icon('chat'), text);
      return h('div', { class: 'reply-count' }, button);
    },
  };

  return {
    style,
    additions: [count],
    menuEntries: {
      message([item]) {
        const root = countOf(item) ? item.id : rootOf(item);
        if (!ui.has('replies') || !isMessageId(root) || root === current()?.root) return [];
        return [{ label: ui.t('replies.show'), icon: 'chat', run: () => open(root, item) }];
      },
    },
    draw: () => current()?.draw(),
    layer: current,
    isBusy: () => current()?.isBusy === true,
    stop: () => current()?.close(),
  };
}
