/**
 * The next steps for a new installation.
 */

import { h, icon } from '../../view/dom.js';
import { t } from '../language.js';
import { actions, card, heading, hint, note } from '../parts/layout.js';
import { copyable } from '../parts/transfer.js';
import { createAppButton } from './app-frame.js';
import { inviteButtons, searchNote } from './invite.js';

/** @param {string} title @param {boolean} isDone @param {...import('../types.js').Child} children */
function step(title, isDone, ...children) {
  const mark = h('span', { class: 'step-mark' }, isDone && [icon('check'), h('span', { class: 'sr-only' }, t('done'))]);
  return h('li', { class: isDone && 'is-done' }, mark, card(title, ...children));
}

/** @param {import('../types.js').View} view */
export function startView(view) {
  const { address, isAddressConfigured, canFindUsers, apps } = view.session;
  const hasUsers = apps.some((app) => app.hasUsers);
  const snippet = `<script type="module" src="${address}/sdk/chat.js"></script>\n<hongyan-chat token="…"></hongyan-chat>`;
  const steps = [
    step(
      t('start.address'),
      isAddressConfigured,
      h(
        'p',
        {},
        t('start.address.text'),
        t('space'),
        h('a', { href: `${address}/`, target: '_blank', rel: 'noreferrer', class: 'underlined' }, `${address}/`),
      ),
      !isAddressConfigured && [
        note('plain', t('start.address.unset')),
        copyable('[mesh]\npublic_url = "https://chat.example.com"'),
      ],
    ),
    step(
      t('start.app'),
      apps.length > 0,
      h('p', {}, t('start.app.text')),
      apps.length > 0 && hint(t('start.app.done', { n: apps.length })),
      actions(createAppButton(view)),
    ),
    step(
      t('start.invite'),
      hasUsers,
      h('p', {}, t('start.invite.text')),
      !canFindUsers && [searchNote(view), copyable('[groups]\nuser_search = true')],
      view.app ? actions(inviteButtons(view)) : hint(t('app.none')),
    ),
    step(
      t('start.snippet'),
      false,
      h('p', {}, t('start.snippet.text')),
      copyable(snippet),
      hint(t('start.snippet.token')),
    ),
  ];
  return [heading(t('nav.start')), h('ol', { class: 'steps' }, steps)];
}
