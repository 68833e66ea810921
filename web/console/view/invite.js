/**
 * Invites one person, or a pasted list.
 */

import { h } from '../../view/dom.js';
import { asFailure, Failure } from '../api.js';
import { dateTime, DAY, t } from '../language.js';
import { inParts } from '../model/lists.js';
import { ask, tell } from '../parts/dialog.js';
import { afterTyping, button, choice, durations, field, form, listArea } from '../parts/form.js';
import { backLink, card, heading, hint, note, phrase } from '../parts/layout.js';
import { fullName } from '../parts/people.js';
import { copyable } from '../parts/transfer.js';
import { invitationList, isTaken } from './invitations.js';
import { listPreview, rowTable } from './invite-preview.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Values} Values */
/** @typedef {import('./invitations.js').Result} Result */
/** @typedef {{id: string, name: string}} Person an empty name keeps that of an existing user */
/**
 * @typedef {{expires: string, url: string, existing?: boolean}} Options `existing` allows links to the accounts of
 *   existing users
 */

const MAX_PER_REQUEST = 500;

/** @param {View} view */
function linkOptions({ session }) {
  return h(
    'div',
    { class: 'columns' },
    choice(t('valid'), 'expires', durations(DAY, 7 * DAY, 30 * DAY, 90 * DAY), { value: String(7 * DAY) }),
    field(t('invite.address'), 'url', {
      type: 'url',
      required: true,
      value: session.address,
      help: !session.isAddressConfigured && t('invite.address.help'),
    }),
  );
}

/** @param {View} view @param {Person[]} people @param {Options} options */
function invite(view, people, { expires, url, existing }) {
  const users = people.map(({ id, name }) => ({ id, name: name || undefined }));
  return view.call('users.invite', { users, expires: Number(expires), url, existing });
}

/**
 * Shows the link for one person. If the id is taken, it asks first.
 * @param {View} view
 * @param {Person} person
 * @param {Options} options
 */
async function showInvitation(view, person, options) {
  const { invitations, expires } = await invite(view, [person], options);
  const [invitation] = invitations;
  if (isTaken(invitation)) {
    const submit = () => showInvitation(view, { id: person.id, name: '' }, { ...options, existing: true });
    ask(phrase('invite.taken', fullName(invitation)), t('invite.taken.text'), {
      fields: [],
      label: t('invite.taken.confirm'),
      submit,
      isDanger: true,
    });
    return;
  }

  if (invitation.error) throw new Failure(invitation.error.reason ?? invitation.error.code, invitation.error.message);
  tell(
    phrase('invite.for', fullName(invitation)),
    copyable(invitation.link ?? ''),
    hint(t('link.once', { time: dateTime(expires) })),
    searchNote(view),
  );
  view.refresh();
}

/**
 * Asks for the options of one invitation.
 * @param {View} view
 * @param {import('../types.js').User} [user] who is invited again
 */
export function inviteOne(view, user) {
  /** @param {Values} values */
  const submit = ({ id, name, expires, url }) =>
    showInvitation(view, { id: user?.id ?? id, name }, { expires, url, existing: Boolean(user) });
  const person = user
    ? []
    : [field(t('column.user'), 'id', { required: true, help: t('invite.id.help') }), field(t('invite.name'), 'name')];
  const title = user ? phrase('invite.for', fullName(user)) : t('invite.one');
  ask(title, t('invite.text'), { fields: [...person, linkOptions(view)], label: t('link.create'), submit });
}

/** @param {View} view */
export const hidesStrangers = ({ session, app }) => session.apps.some((one) => one.key === app && one.hidesStrangers);

/** Says how invited people reach each other, unless they can search by name. @param {View} view */
export function searchNote(view) {
  if (hidesStrangers(view)) return note('plain', t('invite.strangers'));
  return !view.session.canFindUsers && note('plain', t('invite.unsearchable'));
}

/** @param {View} view */
export function inviteButtons(view) {
  return (
    view.may('users.invite') && [
      button(t('invite.one'), () => inviteOne(view), { class: 'button primary' }),
      h('a', { class: 'button', href: view.href('invite') }, t('invite.list')),
    ]
  );
}

/** @param {View} view */
export function inviteView(view) {
  const preview = listPreview();
  const list = listArea(t('invite.people'), 'people', {
    rows: 8,
    placeholder: t('invite.example'),
    help: t('invite.people.help'),
    oninput: afterTyping(preview.show),
  });

  /** @param {Values} values */
  async function submit({ people: pasted, expires, url }) {
    const rows = preview.rowsOf(pasted);
    const people = rows.filter(({ skip }) => !skip);
    if (people.length === 0) throw new Failure('nobody');

    const inviteAgain = (/** @type {string[]} */ ids) => {
      const existingUsers = ids.map((id) => ({ id, name: '' }));
      return inviteAll(view, existingUsers, { expires, url, existing: true });
    };
    const results = invitationList(await inviteAll(view, people, { expires, url }), inviteAgain, view.signal);
    const skipped = rows.filter(({ skip }) => skip && skip !== 'title');
    editor.replaceWith(results);
    if (skipped.length > 0) results.after(card(t('invite.skipped', { n: skipped.length }), rowTable(skipped)));
    results.focus();
  }
  const editor = card(
    '',
    form({ fields: [list, preview.element, linkOptions(view)], label: t('invite.submit'), submit }),
  );
  return [backLink(view.href('users'), t('nav.users')), heading(t('invite.list')), searchNote(view), editor];
}

/**
 * If a later request fails, the links of the earlier ones are kept.
 * @param {View} view
 * @param {Person[]} people
 * @param {Options} options
 */
async function inviteAll(view, people, options) {
  /** @type {Result[]} */
  const results = [];
  try {
    for (const part of inParts(people, MAX_PER_REQUEST)) {
      view.signal.throwIfAborted();
      const { invitations, expires } = await invite(view, part, options);
      results.push(...invitations.map((invitation) => ({ ...invitation, expires })));
    }
  } catch (error) {
    if (results.length === 0) throw error;
    return results.concat(people.slice(results.length).map(({ id, name }) => ({ id, name, error: asFailure(error) })));
  }
  return results;
}
