/**
 * The next steps for a new installation.
 */

import { h, icon } from '../../view/dom.js';
import { t } from '../language.js';
import { actions, card, heading, hint, note } from '../parts/layout.js';
import { copyable } from '../parts/transfer.js';
import { createAppButton } from './app-frame.js';
import { hidesStrangers, inviteButtons, searchNote } from './invite.js';

/** @typedef {import('../types.js').View} View */

/** @param {{title: string, isDone?: boolean}} head @param {...import('../types.js').Child} children */
function step({ title, isDone }, ...children) {
  const mark = h(
    'span',
    { class: 'step-mark' },
    isDone && [icon('check'), h('span', { class: 'sr-only' }, t('start.done'))],
  );
  return h('li', { class: isDone && 'is-done' }, mark, card(title, ...children));
}

/** @param {View} view */
export function startView(view) {
  const steps = [addressStep(view), appStep(view), inviteStep(view), snippetStep(view)];
  return [heading(t('nav.start')), h('ol', { class: 'steps' }, steps)];
}

/** @param {View} view */
function addressStep(view) {
  const { address, isAddressConfigured } = view.session;
  const link = h('a', { href: `${address}/`, target: '_blank', rel: 'noreferrer', class: 'underlined' }, `${address}/`);
  return step(
    { title: t('start.address'), isDone: isAddressConfigured },
    h('p', {}, t('start.address.text'), t('space'), link),
    !isAddressConfigured && [
      note('plain', t('start.address.unset')),
      copyable('[mesh]\npublic_url = "https://chat.example.com"'),
    ],
  );
}

/** @param {View} view */
function appStep(view) {
  const { apps } = view.session;
  return step(
    { title: t('start.app'), isDone: apps.length > 0 },
    h('p', {}, t('start.app.text')),
    apps.length > 0 && hint(t('start.app.done', { n: apps.length })),
    actions(createAppButton(view)),
  );
}

/** @param {View} view */
function inviteStep(view) {
  const { apps, canFindUsers } = view.session;
  return step(
    { title: t('start.invite'), isDone: apps.some((app) => app.hasUsers) },
    h('p', {}, t('start.invite.text')),
    searchNote(view),
    !canFindUsers && !hidesStrangers(view) && copyable('[groups]\nuser_search = true'),
    view.app ? actions(inviteButtons(view)) : hint(t('app.none')),
  );
}

/** @param {View} view */
function snippetStep(view) {
  const script = `<script type="module" src="${view.session.address}/sdk/chat.js"></script>`;
  return step(
    { title: t('start.snippet') },
    h('p', {}, t('start.snippet.text')),
    copyable(`${script}\n<hongyan-chat token="…"></hongyan-chat>`),
    hint(t('start.snippet.token')),
  );
}
