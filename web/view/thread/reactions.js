/**
 * The reactions below a message, and those that its menu offers.
 */

import { NAMED_REACTORS } from '../../model/content.js';
import { beginning } from '../../model/fields.js';
import { joinNames } from '../../model/notices.js';
import { fill, h } from '../dom.js';

/** @typedef {import('../ui.js').Ui} Ui */

export const OFFERED = ['👍', '❤️', '😂', '😮', '😢', '🙏'];

/** Reactions that a message shows. Its dialog has all. */
const MAX_SHOWN = 12;
/** A reaction can be any text. The longest emoji has 15 characters. */
const MAX_LABEL = 16;

/** @param {string} emoji */
export const reactionLabel = (emoji) => (emoji.length > MAX_LABEL ? `${beginning(emoji, MAX_LABEL)}…` : emoji);

/** The reactions with the most users, in their order. @param {{emoji: string, users: string[]}[]} reactions */
export function shownReactions(reactions) {
  const most = reactions.toSorted((a, b) => b.users.length - a.users.length).slice(0, MAX_SHOWN);
  return reactions.filter((reaction) => most.includes(reaction));
}

/**
 * @param {Ui} ui
 * @param {Element} place
 * @param {import('../../model/types.js').Item} item
 * @param {import('../../model/people.js').People} people
 * @param {{toggle(emoji: string): void, showAll(): void}} actions
 */
export function drawReactions(ui, place, { reactions = [] }, people, { toggle, showAll }) {
  const { t } = ui;
  const focusedEmoji = place.contains(ui.focused) && ui.focused?.getAttribute('data-emoji');

  const buttons = shownReactions(reactions).map(({ emoji, users }) => {
    const names = users.map((id, i) => (i < NAMED_REACTORS ? people.name(id) : ''));
    const props = {
      type: 'button',
      class: 'reaction',
      'data-emoji': emoji,
      'aria-pressed': String(users.includes(people.me.id)),
      title: joinNames(names, t),
      onclick: () => toggle(emoji),
    };
    return h('button', props, h('bdi', {}, reactionLabel(emoji)), ` ${users.length}`);
  });
  const rest = reactions.length - buttons.length;
  const restProps = { type: 'button', class: 'reaction', title: t('reactions.show'), onclick: showAll };
  fill(place, buttons, rest > 0 && h('button', restProps, `+${rest}`));

  if (!focusedEmoji) return;
  const successor = buttons.find((button) => button.dataset.emoji === focusedEmoji) ?? place.closest('li');
  successor?.focus({ preventScroll: true });
}
