/**
 * The reactions below a message, and those that its menu offers.
 */

import { NAMED_REACTORS } from '../model/content.js';
import { joinNames } from '../model/notices.js';
import { fill, h } from './dom.js';

/** @typedef {import('./ui.js').Ui} Ui */

export const OFFERED = ['👍', '❤️', '😂', '😮', '😢', '🙏'];

/**
 * @param {Ui} ui
 * @param {Element} place
 * @param {import('../model/types.js').Item} item
 * @param {import('../model/people.js').People} people
 * @param {(emoji: string) => void} toggle
 */
export function drawReactions(ui, place, { reactions = [] }, people, toggle) {
  const { t } = ui;
  const focused = place.contains(ui.focused) && ui.focused?.getAttribute('data-emoji');
  const buttons = reactions.map(({ emoji, users }) =>
    h(
      'button',
      {
        type: 'button',
        class: 'reaction',
        'data-emoji': emoji,
        'aria-pressed': String(users.includes(people.me.id)),
        title: joinNames(
          users.map((id, i) => (i < NAMED_REACTORS ? people.name(id) : '')),
          t,
        ),
        onclick: () => toggle(emoji),
      },
      `${emoji} ${users.length}`,
    ),
  );
  fill(place, buttons);
  if (focused)
    (buttons.find((button) => button.dataset.emoji === focused) ?? place.closest('li'))?.focus({ preventScroll: true });
}
