/**
 * The subject of a conversation, such as an article or a ticket: a fixed card above the messages.
 */

import { withDirection } from '../../language/direction.js';
import { webAddress } from '../../format.js';
import { fill, h, icon } from '../dom.js';
import { outLink } from '../links.js';

/**
 * @param {import('../ui.js').Ui} ui
 * @param {{title: string, text?: string, picture?: string, link?: string} | undefined} subject
 * @param {string} heading the name in the header. A card that would only repeat it is hidden
 */
export function subjectValues(ui, subject, heading) {
  if (!subject) return null;
  const { title, text } = subject;
  const picture = webAddress(subject.picture);
  return {
    title,
    text,
    picture: picture && ui.links.fileUrl(picture),
    link: webAddress(subject.link),
    isHidden: title === heading && !text && !subject.picture && !subject.link,
  };
}

/** @param {import('../ui.js').Ui} ui @param {ReturnType<typeof subjectValues>} values */
export function drawSubject(ui, values) {
  const place = ui.byId('about', HTMLElement);
  place.hidden = values?.isHidden ?? true;
  if (!values) return fill(place);

  const { title, text, picture, link } = values;
  const onerror = (/** @type {Event} */ e) => /** @type {Element} */ (e.target).remove();
  const parts = [
    picture && h('img', { src: picture, alt: '', referrerpolicy: 'no-referrer', onerror }),
    h(
      'span',
      { class: 'about-words' },
      h('strong', { title }, withDirection(title)),
      text && h('span', { title: text }, withDirection(text)),
    ),
  ];
  fill(place, link ? outLink(link, {}, parts, icon('next')) : h('div', {}, parts));
}
