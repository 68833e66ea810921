/**
 * The translation or the transcript below a message.
 */

import { directionOf } from '../../language/direction.js';
import { h, icon, iconButton } from '../dom.js';

/** @typedef {import('../../model/derived.js').Service} Service */

/** @type {Record<Service, string[]>} */
export const SYMBOLS = {
  translate: [
    'M3.5 6h10M8.5 3.5V6M11.5 6c-.8 4-3.5 7-7.5 8.5M6 9c1.2 2.4 3 4 5.5 5',
    'M12.5 20.5l4-9.5 4 9.5M14 17.5h5',
  ],
  transcribe: ['M4 7v2M8 4v8M12 6v4M16 4.5v7M20 7v2', 'M4 16h16M4 20h10'],
};

/**
 * @param {import('../ui.js').Ui} ui
 * @param {import('../../model/derived.js').Answer & {service: Service}} values
 * @param {{retry(): void, close(): void}} actions
 */
export function drawDerived({ t }, { service, state, text }, { retry, close }) {
  const title = t(`${service}.result`);
  const body = {
    waiting: () =>
      h('p', { class: 'derived-state' }, h('span', { class: 'spinner', 'aria-hidden': 'true' }), t('derived.waiting')),
    failed: () =>
      h(
        'p',
        { class: 'derived-failure' },
        t('derived.failed'),
        ' ',
        h('button', { type: 'button', class: 'link', onclick: retry }, t('retry')),
      ),
    done: () => h('p', { class: 'derived-text bidi', dir: directionOf(text) }, text),
  };

  return h(
    'div',
    { class: 'derived', role: 'group', 'aria-label': title },
    h(
      'div',
      { class: 'derived-head' },
      icon(SYMBOLS[service]),
      h('span', { 'aria-hidden': 'true' }, title),
      iconButton('close', t('close'), close, { 'data-focus': 'derived-close' }),
    ),
    body[state](),
  );
}
