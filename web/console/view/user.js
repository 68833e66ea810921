/**
 * One user: state, devices, sessions and groups, and what an administrator can do.
 */

import { h } from '../../view/dom.js';
import { Failure } from '../api.js';
import { listOf, t, term } from '../language.js';
import { isBanned } from '../model/verdict.js';
import { operation, reportReach, tell } from '../parts/dialog.js';
import { button, field } from '../parts/form.js';
import {
  actions,
  backLink,
  badge,
  bdi,
  card,
  code,
  facts,
  heading,
  hint,
  note,
  phrase,
  table,
  time,
} from '../parts/layout.js';
import { allRows, localTable } from '../parts/pages.js';
import { fullName, groupColumns, periodChoice, refusalTable, secondsIn, userState } from '../parts/people.js';
import { download } from '../parts/transfer.js';
import { friendsCard, profileCard } from './contacts.js';
import { inviteOne } from './invite.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').User} User */
/** @typedef {import('../types.js').UserDetails} UserDetails */

/** @param {View} view */
export async function userView(view) {
  const details = await view.call('users.show', { user: view.params.id });
  const { user, refusals, groups, unreachable } = details;
  const messagesLink =
    view.may('messages.find') &&
    h('a', { class: 'button', href: view.href('messages', { from: user.id }) }, t('user.messages'));
  const invite = view.may('users.invite') && !user.isRemoved && button(t('invite.again'), () => inviteOne(view, user));
  const allGroupsLink =
    details.moreGroups && h('a', { href: view.href('groups', { user: user.id }) }, t('user.groups.all'));

  return [
    backLink(view.href('users'), t('nav.users')),
    heading(bdi(user.name || user.id), messagesLink, invite),
    unreachable.length > 0 && note('bad', t('user.unreachable', { nodes: listOf(unreachable) })),
    user.isRemoved && note('plain', t('user.removed.text')),
    card('', summary(details), accessButtons(view, user)),
    refusals.length > 0 && card(t('refusals'), refusalTable(refusals)),
    profileCard(details.profile),
    card(t('user.sessions'), sessionTable(details)),
    card(t('user.devices'), deviceTable(view, details)),
    card(t('nav.groups'), localTable(groups, groupColumns(view)), allGroupsLink),
    await friendsCard(view, details),
    dataCard(view, details),
  ];
}

/** @param {UserDetails} details */
function summary({ user, tokensFrom, erased, push }) {
  return facts([
    [t('column.user'), code(user.id)],
    [t('column.state'), userState(user)],
    [t('column.registered'), time(user.registered)],
    [t('user.push'), listOf(push) || t('none')],
    [t('user.tokens'), time(tokensFrom)],
    [t('user.erased'), time(erased)],
  ]);
}

/** @param {UserDetails} details */
function sessionTable({ sessions, unreachable }) {
  if (sessions.length === 0)
    return hint(unreachable.length > 0 ? t('user.sessions.unknown') : t('user.sessions.empty'));
  const rows = sessions.map(({ node, text }) => [node, bdi(text)]);
  return table([t('column.node'), t('column.detail')], rows);
}

/** Options of `operation` for a ban from the app. @param {{id: string, name: string}} user */
export const banOptions = (user) => ({
  target: fullName(user),
  fields: periodChoice,
  request: (/** @type {import('../types.js').Values} */ values) => ({ user: user.id, seconds: secondsIn(values) }),
  done: reportReach('user.pending.exclude'),
  isDanger: true,
});

/** @param {View} view @param {{id: string, name: string}} user @param {{isInRow?: boolean}} [options] */
export function resetProfileButton(view, user, options) {
  const request = () => ({ user: user.id });
  return operation(view, 'users.reset-profile', { target: fullName(user), request, isDanger: true, ...options });
}

/** @param {View} view @param {User} user */
function accessButtons(view, user) {
  const common = { target: fullName(user), request: () => ({ user: user.id }) };
  const admit = { ...common, done: reportReach('user.pending.admit') };
  const exclude = { ...common, done: reportReach('user.pending.exclude'), isDanger: true };
  if (user.isRemoved) return actions(operation(view, 'users.restore', admit), resetProfileButton(view, user));
  return actions(
    view.may('push.test') && button(t('push.test'), () => testPush(view, user)),
    resetProfileButton(view, user),
    operation(view, 'users.sign-out', exclude),
    isBanned(user, Date.now()) ? operation(view, 'users.unban', admit) : operation(view, 'users.ban', banOptions(user)),
    operation(view, 'users.remove', exclude),
  );
}

/** @param {View} view @param {UserDetails} details */
function deviceTable(view, { user, devices }) {
  /** @param {import('../types.js').Device} device */
  function cells({ id, label, via, created }) {
    const target = label || id;
    const request = () => ({ user: user.id, device: id });
    const done = reportReach('user.pending.exclude');
    const signOut = operation(view, 'users.sign-out', {
      key: 'device.sign-out',
      target,
      request,
      done,
      isDanger: true,
      isInRow: true,
    });
    return [bdi(target), term('via', via), time(created), signOut];
  }
  return localTable(devices, {
    columns: [t('column.device'), t('column.via'), t('column.time'), ''],
    cells,
    empty: t('user.devices.empty'),
  });
}

/** @param {View} view @param {User} user */
async function testPush(view, user) {
  const { results } = await view.call('push.test', { user: user.id });
  const rows = results.map(({ service, device, accepted, gone, answer }) => {
    const refusal = gone ? t('push.gone') : t('push.refused');
    return [
      service,
      bdi(device),
      [accepted ? badge('good', t('push.accepted')) : badge('bad', refusal), h('p', { class: 'detail' }, answer)],
    ];
  });
  tell(
    t('push.test'),
    rows.length > 0
      ? table([t('user.push'), t('column.device'), t('column.result')], rows)
      : h('p', {}, t('push.none')),
  );
}

/** @param {View} view @param {UserDetails} details */
function dataCard(view, { user, unreachable }) {
  /** @param {import('../types.js').Values} values */
  function request({ id }) {
    if (id !== user.id.trim()) throw new Failure('mismatch');
    return { user: user.id };
  }
  const fields = () => [
    h('p', {}, phrase('users.erase.type', user.id)),
    field(t('column.user'), 'id', { required: true }),
  ];
  const done = reportReach('user.data.unreachable');
  const buttons = [
    view.may('users.export') && button(t('users.export'), () => exportUser(view, user)),
    operation(view, 'users.erase', { target: fullName(user), request, fields, done, isDanger: true }),
  ];
  const warning = unreachable.length > 0 && note('warn', t('user.data.unreachable', { nodes: listOf(unreachable) }));
  return buttons.some(Boolean) && card(t('user.data'), hint(t('user.data.text')), warning, actions(buttons));
}

/** @param {View} view @param {User} user */
async function exportUser(view, user) {
  /** @type {Set<string>} */
  const absent = new Set();
  /** @param {unknown} after */
  async function load(after) {
    const { items, next, unreachable } = await view.call('users.export', { user: user.id, after, lines: true });
    for (const node of unreachable) absent.add(node);
    return { rows: items.map((item) => `${item}\n`), next };
  }

  const fileName = `${user.id.replace(/[^\p{L}\p{N}@_-]/gu, '_')}.jsonl`;
  download(fileName, 'application/x-ndjson', await allRows(load, view.signal));
  if (absent.size > 0)
    tell(t('user.export.incomplete'), note('bad', t('user.data.unreachable', { nodes: listOf([...absent]) })));
}
