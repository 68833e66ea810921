/**
 * The subject of a conversation, such as an article or a ticket: a fixed card above the messages.
 */

import { webAddress } from '../../format.js';
import { fill, h, icon } from '../dom.js';
import { outLink } from '../links.js';

export { fullName } from '../../format.js';

/**
 * @param {import('../ui.js').Ui} ui
 * @param {{title: string, text?: string, picture?: string, link?: string} | undefined} subject
 * @param {string} heading the name in the header. A card that would only repeat it is left out
 */
export function drawSubject(ui, subject, heading) {
  const place = ui.byId('about', HTMLElement);
  const renderKey = JSON.stringify(subject) ?? '';
  place.hidden = !subject || (subject.title === heading && !subject.text && !subject.picture && !subject.link);
  if (place.dataset.sign === renderKey) return;
  place.dataset.sign = renderKey;
  if (!subject) return fill(place);

  const { title, text } = subject;
  const picture = webAddress(subject.picture);
  const link = webAddress(subject.link);
  const onerror = (/** @type {Event} */ e) => /** @type {Element} */ (e.target).remove();
  const parts = [
    picture && h('img', { src: ui.links.fileUrl(picture), alt: '', referrerpolicy: 'no-referrer', onerror }),
    h('span', { class: 'about-words' }, h('strong', { title }, title), text && h('span', { title: text }, text)),
  ];
  fill(place, link ? outLink(link, {}, parts, icon('next')) : h('div', {}, parts));
}
