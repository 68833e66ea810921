/**
 * Links to hosted groups: the dialog that shows one to members, the one that takes one, and the preview before joining.
 */

import { fullTime } from '../../format.js';
import { directionOf, withDirection } from '../../language/direction.js';
import { keyOf, KIND } from '../../model/conversation.js';
import { findJoinLink, joinAddress } from '../../model/join-link.js';
import { copyText } from '../clipboard.js';
import { confirm, dialog } from '../dialogs.js';
import { h, setText } from '../dom.js';
import { attempt, explain, field, formDialog } from './controls.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').HostedGroup} HostedGroup */

const TEXT_LENGTH = 128;
/** All these error codes get one text, because the server does not say whether the group exists. */
const INVALID = {
  not_found: 'link.invalid',
  not_allowed: 'link.invalid',
  not_member: 'link.invalid',
  bad_frame: 'link.invalid',
};
/** The key of the text for each value of the permission `join`. */
const JOIN_RULES = { open: 'link.open', closed: 'link.closed', owner: 'link.approval', managers: 'link.approval' };
/** The texts for the error codes of an invitation that is no longer valid. */
const GONE = { not_found: 'request.gone', not_allowed: 'request.gone', not_member: 'request.gone' };

/** @param {Contacts} contacts @param {HostedGroup} group */
export function showLink(contacts, group) {
  contacts.page.navigation.whenLoaded(contacts.sdk.hosted.link(group.target), (first) =>
    linkDialog(contacts, group, first),
  );
}

/** @param {Contacts} contacts @param {HostedGroup} group @param {{link: string, expires: number}} first */
function linkDialog(contacts, { target, role, permissions }, first) {
  const { ui, sdk } = contacts;
  const { t, texts } = ui;
  const input = h('input', {
    type: 'text',
    readonly: true,
    'aria-label': t('link.title'),
    onfocus: () => input.select(),
  });
  const hint = h('p', { class: 'hint', role: 'status' });

  /** @param {{link: string, expires: number}} current */
  function show({ link, expires }) {
    input.value = joinAddress(contacts.joinPage, { target, code: link });
    setText(hint, t('link.about', { rule: t(JOIN_RULES[permissions.join]), time: fullTime(expires, texts.locale) }));
  }

  async function reset() {
    if (!(await confirm(ui, t('link.reset.confirm'), t('link.reset')))) return;
    await attempt(ui, sdk.hosted.link(target, { reset: true }).then(show));
  }

  async function remove() {
    if (!(await confirm(ui, t('link.remove.confirm'), t('link.remove')))) return;
    if (await attempt(ui, sdk.hosted.removeLink(target))) opened.close();
  }

  const managerButtons = role !== 'member' && [
    h('button', { type: 'button', class: 'button', onclick: remove }, t('link.remove')),
    h('button', { type: 'button', class: 'button', onclick: reset }, t('link.reset')),
  ];
  const copy = () => copyText(ui, input.value);
  const copyButton = h(
    'button',
    { type: 'button', class: 'button primary', autofocus: true, onclick: copy },
    t('devices.copy'),
  );
  const buttons = h('div', { class: 'dialog-actions' }, managerButtons, copyButton);

  show(first);
  const opened = dialog(ui, 'link-dialog', t('link.title'), h('div', { class: 'field' }, input), hint, buttons);
}

/** @param {Contacts} contacts */
export function pasteLink(contacts) {
  const { ui } = contacts;
  const { t } = ui;
  const input = h('input', { type: 'text', required: true, autocomplete: 'off', spellcheck: 'false' });
  formDialog(ui, {
    title: t('link.join'),
    fields: [field(t('link.paste'), input)],
    button: t('link.next'),
    async submit() {
      const link = findJoinLink(input.value);
      return link ? () => showPreview(contacts, link) : t('link.other');
    },
  });
}

/**
 * Shows the group behind a link or an invitation. Only a click joins it, so opening a link tells its members nothing.
 *
 * @param {Contacts} contacts
 * @param {import('../../model/join-link.js').JoinLink} link
 * @param {string} [invitation] the id of an invitation that the user can accept
 */
export async function showPreview(contacts, { target, code: secret }, invitation) {
  const { ui, sdk } = contacts;
  const { t } = ui;
  const link = secret || undefined;

  let group;
  try {
    group = await sdk.hosted.get(target, { link });
  } catch (e) {
    dialog(ui, 'join-dialog', t('join.title'), h('p', { role: 'alert' }, explain(ui, e, invitation ? GONE : INVALID)));
    return;
  }
  if (group.member) return contacts.enter(keyOf(KIND.group, target));

  const { name, portrait, introduction, total, join } = group;
  const head = h(
    'div',
    { class: 'info-head' },
    ui.avatar({ id: target, name, portrait, symbol: 'people' }, { size: 'large' }),
    h('div', { class: 'info-name' }, h('h3', { dir: 'auto' }, withDirection(name || t('group')))),
    h('p', { class: 'hint' }, t('group.total', { n: total })),
    introduction && h('p', { class: 'introduction', dir: directionOf(introduction) }, introduction),
  );

  if (invitation) return offerInvitation(contacts, target, invitation, head);
  if (join === 'closed') {
    dialog(ui, 'join-dialog', t('join.title'), head, h('p', { class: 'hint' }, t('link.closed')));
    return;
  }
  offerJoining(contacts, { target, link, isOpen: join === 'open' }, head);
}

/**
 * @param {Contacts} contacts
 * @param {{target: string, link?: string, isOpen: boolean}} group `isOpen`: joining needs no approval
 * @param {HTMLElement} head describes the group
 */
function offerJoining(contacts, { target, link, isOpen }, head) {
  const { ui, sdk, hosted, friends } = contacts;
  const { t } = ui;
  const input = h('input', {
    type: 'text',
    maxlength: TEXT_LENGTH,
    autocomplete: 'off',
    dir: 'auto',
    placeholder: t('group.name.hint'),
  });

  formDialog(ui, {
    title: t('join.title'),
    name: 'join-dialog',
    fields: [head, !isOpen && field(t('join.text'), input)],
    button: t(isOpen ? 'join.yes' : 'join.apply'),
    reasons: { not_found: 'link.invalid', not_allowed: 'link.invalid' },
    async submit() {
      const text = input.value.trim() || undefined;
      const state = await hosted.after(target, sdk.hosted.join(target, { link, text }));
      if (state === 'accepted') return () => contacts.enter(keyOf(KIND.group, target));
      friends.requestsChanged();
      return () => ui.toast(t('join.applied'));
    },
  });
}

/**
 * @param {Contacts} contacts
 * @param {string} target
 * @param {string} invitation its id
 * @param {HTMLElement} head describes the group
 */
function offerInvitation(contacts, target, invitation, head) {
  const { ui, sdk, hosted, friends } = contacts;
  formDialog(ui, {
    title: ui.t('join.title'),
    name: 'join-dialog',
    fields: [head],
    button: ui.t('join.yes'),
    reasons: GONE,
    async submit() {
      await hosted.after(target, sdk.contacts.answer(invitation, true));
      friends.requestsChanged();
      return () => contacts.enter(keyOf(KIND.group, target));
    },
  });
}
