/**
 * Shows who has sent a message or an album.
 */

import { hue } from '../../format.js';
import { hasMembers, KIND } from '../../model/conversation.js';
import { h } from '../dom.js';
import { personLink } from '../person-link.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../../model/types.js').Item} Item */
/** @typedef {import('../../model/types.js').Person} Person */

/** The CSS parts of an element of a message. @param {string} name @param {Item} item */
export const partOf = (name, item) => (item.mine ? `${name} own` : name);

/**
 * Whether a message needs its sender's name, because the side on which it stands does not tell who that is.
 * @param {Ui} ui
 * @param {Item} item
 * @param {import('../../model/people.js').People} people
 */
export function showsSender(ui, item, people) {
  if (ui.site.isCompact) return true;
  if (item.mine) return false;
  // The site's title has replaced the name of the other member.
  if (ui.site.title && hasMembers(item)) return true;
  return (people.showsMembers(item) || item.kind === KIND.room) && item.from !== people.partner(item);
}

/** @param {Ui} ui @param {Person} person */
export function senderName(ui, { id, name }) {
  const el = personLink(ui, id, `message-name hue-${hue(id)}`, name);
  // Each message names its sender to screen readers anyway.
  if (!el.matches('button')) el.setAttribute('aria-hidden', 'true');
  return el;
}

/**
 * The picture beside a message. The Tab key skips it, because the name or the menu of the message does the same.
 *
 * @param {Ui} ui
 * @param {Person} person
 * @param {{hasCards(): boolean}} actions
 */
export function senderFace(ui, person, actions) {
  if (ui.site.isCompact) return null;

  const face = ui.avatar(person, { size: 'small' });
  if (!actions.hasCards() && !ui.site.hasPersonButtons) return personLink(ui, person.id, 'message-avatar', face);

  const label = ui.t('card.of', { name: person.name });
  const props = {
    type: 'button',
    class: 'message-avatar',
    tabindex: -1,
    'aria-label': label,
    'data-person': person.id,
  };
  return h('button', props, face);
}
