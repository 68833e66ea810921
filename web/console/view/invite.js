/**
 * Invites one person, or a pasted list.
 */

import { fill, h } from '../../view/dom.js';
import { asFailure, Failure } from '../api.js';
import { dateTime, DAY, t } from '../language.js';
import { inParts, parsePeople } from '../model/lists.js';
import { ask, tell } from '../parts/dialog.js';
import { afterTyping, button, choice, durations, field, form, textArea } from '../parts/form.js';
import { actions, backLink, badge, bdi, card, code, errorText, heading, hint, note, phrase } from '../parts/layout.js';
import { localTable } from '../parts/pages.js';
import { fullName } from '../parts/people.js';
import { copyable, copyButton, downloadCsv } from '../parts/transfer.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Values} Values */
/** @typedef {import('../types.js').Invitation & {expires?: number}} Result */

const MAX_PER_REQUEST = 500;

/** @param {View} view */
function linkOptions({ session }) {
  return h('div', { class: 'columns' },
    choice(t('valid'), 'expires', durations(DAY, 7 * DAY, 30 * DAY, 90 * DAY), { value: String(7 * DAY) }),
    field(t('invite.address'), 'url', { type: 'url', required: true, value: session.address, help: !session.isAddressConfigured && t('invite.address.help') }));
}

/** @param {View} view @param {{id: string, name: string}[]} people @param {Values} options */
function invite(view, people, { expires, url }) {
  const users = people.map(({ id, name }) => ({ id, name: name || undefined }));
  return view.call('users.invite', { users, expires: Number(expires), url });
}

/** Asks for the options of one invitation, and shows its link. @param {View} view @param {import('../types.js').User} [user] who is invited again */
export function inviteOne(view, user) {
  /** @param {Values} values */
  async function submit(values) {
    const { invitations: [invitation], expires } = await invite(view, [{ id: user?.id ?? values.id, name: values.name }], values);
    if (invitation.error) throw new Failure(invitation.error.code, invitation.error.message);
    tell(phrase('invite.for', fullName(invitation)), copyable(invitation.link ?? ''), hint(t('link.once', { time: dateTime(expires) })));
    view.refresh();
  }
  const person = user ? [] : [field(t('column.user'), 'id', { required: true, help: t('invite.id.help') }), field(t('invite.name'), 'name')];
  const title = user ? phrase('invite.for', fullName(user)) : t('invite.one');
  ask(title, t('invite.text'), { fields: [...person, linkOptions(view)], label: t('link.create'), submit });
}

/** @param {View} view */
export function inviteButtons(view) {
  return view.may('users.invite') && [
    button(t('invite.one'), () => inviteOne(view), { class: 'button primary' }),
    h('a', { class: 'button', href: view.href('invite') }, t('invite.list')),
  ];
}

/** @param {View} view */
export function inviteView(view) {
  const preview = h('div', { class: 'slot' });
  const oninput = afterTyping((text) => fill(preview, previewOf(text)));
  const list = textArea(t('invite.people'), 'people', { rows: 8, required: true, placeholder: t('invite.example'), help: t('invite.people.help'), oninput });

  /** @param {Values} values */
  async function submit(values) {
    // The values of a form lack the tab before an empty first cell.
    const people = parsePeople(list.querySelector('textarea')?.value ?? '').filter(({ skip }) => !skip);
    if (people.length === 0) throw new Failure('nobody');
    const results = resultsOf(await inviteAll(view, people, values));
    editor.replaceWith(results);
    results.tabIndex = -1;
    results.focus();
  }
  const editor = card('', form({ fields: [list, preview, linkOptions(view)], label: t('invite.submit'), submit }));
  return [backLink(view.href('users'), t('nav.users')), heading(t('invite.list')), editor];
}

/** @param {string} text */
function previewOf(text) {
  const rows = parsePeople(text);
  const skipped = rows.filter(({ skip }) => skip);
  return rows.length > 0 && [
    h('h2', {}, t('invite.preview', { n: rows.length - skipped.length, skipped: skipped.length })),
    localTable([...skipped, ...rows.filter(({ skip }) => !skip)], {
      columns: [t('column.line'), t('column.user'), t('column.name'), t('column.state')],
      cells: ({ line, id, name, skip }) => [String(line), code(id), bdi(name), skip ? badge('warn', t(`skip.${skip}`)) : badge('good', t('invite.ready'))],
      empty: '',
    }),
  ];
}

/** If a later request fails, the links of the earlier ones are kept. @param {View} view @param {{id: string, name: string}[]} people @param {Values} options */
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

/** @param {Result} result */
function outcome({ error, isNew }) {
  if (error) return `${errorText(error.code)} ${error.message}`;
  return isNew ? t('invite.new') : t('invite.known');
}

/** @param {Result[]} results */
function resultsOf(results) {
  const invited = results.filter(({ link }) => link);
  const failed = results.filter(({ link }) => !link);
  const columns = [t('column.user'), t('column.name'), t('column.result'), t('column.invitation')];
  const save = () => downloadCsv('invitations.csv', [columns, ...results.map((one) => [one.id, one.name ?? '', outcome(one), one.link ?? ''])]);
  // Each line begins with its link, so that a spreadsheet finds no formula in it.
  const all = invited.map((one) => `${one.link} ${fullName(one).replace(/\p{Cc}/gu, ' ')}`).join('\n');
  return card(t('invite.done', { n: invited.length }),
    failed.length > 0 && note('bad', t('invite.failed', { n: failed.length })),
    invited.length > 0 && note('plain', t('invite.keep', { time: dateTime(invited[0].expires ?? 0) })),
    actions(button(t('csv'), save, { class: 'button primary' }), copyButton(all, t('copy.all'))),
    localTable([...failed, ...invited], {
      columns,
      cells: (one) => [code(one.id), bdi(one.name ?? ''), bdi(outcome(one)), one.link && linkCell(one.link)],
      empty: '',
    }));
}

/** @param {string} link */
const linkCell = (link) => h('span', { class: 'link-cell' }, h('code', {}, link), copyButton(link, t('copy'), { class: 'link' }));
