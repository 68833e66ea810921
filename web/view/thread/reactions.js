/**
 * The reactions below a message.
 */

import { otherReactions } from '../../../sdk/js/host/polls.js';
import { NAMED_REACTORS } from '../../model/content.js';
import { beginning } from '../../model/fields.js';
import { joinNames } from '../../model/notices.js';
import { fill, h } from '../dom.js';
import { drawer } from '../draw.js';
import { pressed } from '../menu.js';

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

/** @param {import('../../model/types.js').Item} item @param {import('./types.js').Scene} scene */
export function reactionValues(item, { ui, people }) {
  const reactions = item.reactions && otherReactions(item);
  if (!reactions?.length || !ui.has('reactions')) return null;

  const shown = shownReactions(reactions).map(({ emoji, users }) => {
    const names = users.map((id, i) => (i < NAMED_REACTORS ? people.name(id) : ''));
    return { emoji, count: users.length, isMine: users.includes(people.me.id), title: joinNames(names, ui.t) };
  });
  return { shown, rest: reactions.length - shown.length };
}

/**
 * @param {ChildNode} end the reactions precede it
 * @param {import('./types.js').RowContext} context
 */
export function reactionsDrawer(end, { ui, actions, item }) {
  const showAll = () => actions.reactors(item());
  const toggle = (/** @type {string} */ emoji) => (actions.canWrite() ? actions.react(item(), emoji) : showAll());
  /** Most messages never need it. @type {HTMLElement | undefined} */
  let place;

  return drawer(ui, (/** @type {ReturnType<typeof reactionValues>} */ values) => {
    if (values && !place) {
      place = h('div', { class: 'reactions' });
      pressed(place, showAll);
      end.before(place);
    }
    if (!place) return;

    const { shown = [], rest = 0 } = values ?? {};
    const buttons = shown.map(({ emoji, count, isMine, title }) => {
      const props = { type: 'button', class: 'reaction', 'data-emoji': emoji, 'aria-pressed': String(isMine), title };
      return h(
        'button',
        { ...props, onclick: () => toggle(emoji) },
        h('bdi', {}, reactionLabel(emoji)),
        ` ${ui.t.number(count)}`,
      );
    });
    const restProps = { type: 'button', class: 'reaction', title: ui.t('reactions.show'), onclick: showAll };
    const focusedEmoji = place.contains(ui.focused) && ui.focused?.getAttribute('data-emoji');
    fill(place, buttons, rest > 0 && h('button', restProps, `+${rest}`));

    const successor = buttons.find((button) => button.dataset.emoji === focusedEmoji) ?? place.closest('li');
    if (focusedEmoji) successor?.focus({ preventScroll: true });

    if (values) return;
    place.remove();
    place = undefined;
  });
}
