/**
 * Shows who has sent a message or an album.
 */

import { hue } from '../../format.js';
import { hasMembers, keyOf, KIND } from '../../model/conversation.js';
import { h } from '../dom.js';
import { personLink } from '../person-link.js';

/** @typedef {import('../ui.js').Ui} Ui */
/** @typedef {import('../../model/types.js').Item} Item */
/** @typedef {ReturnType<typeof senderValues>} Sender */

/** The CSS parts of an element of a message. @param {string} name @param {Sender} sender */
export const partOf = (name, { isMe }) => (isMe ? `${name} own` : name);

/**
 * Whether a message needs its sender's name, because the side on which it stands does not tell who that is.
 * @param {Ui} ui
 * @param {Item} item
 * @param {import('../../model/people.js').People} people
 */
function showsSender(ui, item, people) {
  if (ui.site.isCompact) return true;
  if (item.mine) return false;
  // The site's title has replaced the name of the other member.
  if (ui.site.title && hasMembers(item)) return true;
  return (people.showsMembers(item) || item.kind === KIND.room) && item.from !== people.partner(item);
}

/** @param {Item} item @param {import('./types.js').Scene} scene */
export function senderValues(item, { ui, people, actions }) {
  const { id, name, portrait } = people.person(item.from, keyOf(item.kind, item.target));
  const hasName = showsSender(ui, item, people);
  const hasFace = hasName && !ui.site.isCompact;
  return {
    isMe: item.mine,
    // What is not shown is left out, so that a change of it does not replace the row.
    person: { id, name: item.mine && !hasName ? '' : name, portrait: hasFace ? portrait : '' },
    hasName,
    hasFace,
    isButton: hasName && ui.site.hasPersonButtons,
    hasCard: hasFace && actions.hasCards(),
  };
}

/** @param {Ui} ui @param {Sender} sender */
export function senderName(ui, { person: { id, name }, hasName, isButton }) {
  if (!hasName) return null;

  const el = personLink(ui, id, `message-name hue-${hue(id)}`, name);
  // Each message names its sender to screen readers anyway.
  if (!isButton) el.setAttribute('aria-hidden', 'true');
  return el;
}

/**
 * The picture beside a message. The Tab key skips it, because the name or the menu of the message does the same.
 *
 * @param {Ui} ui
 * @param {Sender} sender
 */
export function senderFace(ui, { person, hasFace, isButton, hasCard }) {
  if (!hasFace) return null;

  const face = ui.avatar(person, { size: 'small' });
  if (!hasCard && !isButton) return personLink(ui, person.id, 'message-avatar', face);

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
