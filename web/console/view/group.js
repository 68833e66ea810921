/**
 * One group: its subject, its members, their roles and mutes.
 */

import { t, term } from '../language.js';
import { written } from '../parts/content.js';
import { operation } from '../parts/dialog.js';
import { actions, backLink, badge, bdi, card, code, facts, heading, hint, time } from '../parts/layout.js';
import { idsIn } from '../parts/lists.js';
import { localTable, pagedTable } from '../parts/pages.js';
import { groupMuteButton, offeringDeletion, penaltyBadges } from '../parts/penalties.js';
import { fullName, penaltyFields, secondsIn, userField, userLink } from '../parts/people.js';
import { membersField } from './groups.js';
import { groupButtons, hostedFacts, permissionsCard, roleButtons, textsCard } from './hosted.js';

/** @typedef {import('../types.js').View} View */

/** @param {View} view */
export async function groupView(view) {
  const firstPage = await view.call('groups.show', { group: view.params.id });
  const { group, isMuted, hosted, subject } = firstPage;

  /** @param {unknown} after */
  async function load(after) {
    const { members, next } =
      after === undefined ? firstPage : await view.call('groups.show', { group: group.id, after });
    return { rows: members, next };
  }
  const roleColumns = [...(hosted || subject ? [t('hosted.role')] : []), ...(hosted ? [t('hosted.nickname')] : [])];
  const members = await pagedTable(load, {
    columns: [t('column.person'), t('column.user'), ...roleColumns, t('column.state'), t('column.joined'), ''],
    cells: (member) => memberCells(view, group.id, member, Boolean(hosted)),
    empty: t('members.empty'),
  });

  const target = fullName(group);
  const request = () => ({ group: group.id });
  const mute = isMuted
    ? operation(view, 'groups.unmute', { key: 'groups.unmute-all', target, request })
    : operation(view, 'groups.mute', { key: 'groups.mute-all', target, request, isDanger: true });
  const add = operation(view, 'groups.add', {
    target,
    fields: membersField,
    request: ({ users }) => ({ group: group.id, users: idsIn(users) }),
  });

  const summary = facts([
    [t('column.group'), code(group.id)],
    [t('column.kind'), term('kind', group.kind)],
    [t('column.state'), isMuted ? badge('warn', t('group.muted')) : badge('good', t('user.active'))],
    ...(hosted ? hostedFacts(view, hosted, firstPage.members) : []),
  ]);
  return [
    backLink(view.href('groups'), t('nav.groups')),
    heading(bdi(group.name || group.id), add, mute),
    card('', summary, groupButtons(view, group, !hosted && !subject)),
    subject?.title ? subjectCard(subject) : null,
    hosted && textsCard(view, group, hosted),
    hosted && permissionsCard(hosted),
    card(t('members'), members),
    outsidersCard(view, group, Boolean(hosted), firstPage.outsiders ?? []),
  ];
}

/**
 * The picture is not loaded and the link is text, because their hosts would learn the administrator's address.
 *
 * @param {import('../types.js').Subject} subject
 */
function subjectCard({ title, text = '', picture, link }) {
  return card(
    t('subject'),
    hint(t('subject.help')),
    facts([
      [t('subject.title'), bdi(title)],
      [t('subject.description'), written(text)],
      [t('subject.picture'), picture && code(picture)],
      [t('subject.link'), link && code(link)],
    ]),
  );
}

/**
 * The card that mutes or keeps out users who are not members, such as somebody who has written and left.
 *
 * @param {View} view
 * @param {import('../types.js').Group} group
 * @param {boolean} isHosted only a hosted group has links and invitations that wait
 * @param {import('../types.js').Penalties[]} outsiders
 */
function outsidersCard(view, group, isHosted, outsiders) {
  const target = fullName(group);
  const mute = operation(view, 'groups.mute', {
    key: 'groups.mute-user',
    target,
    fields: () => penaltyFields(view),
    request: (values) => ({ group: group.id, user: values.user, seconds: secondsIn(values) }),
  });
  const remove = operation(view, 'groups.remove', {
    key: 'groups.keep-out',
    target,
    fields: () => userField(view, t('column.user'), 'user', { required: true }),
    request: ({ user }) => ({ group: group.id, users: [user] }),
    isDanger: true,
  });

  const list = localTable(outsiders, {
    columns: [t('column.person'), t('column.user'), t('column.state'), ''],
    cells: (user) => [
      userLink(view, user.id, user.name),
      code(user.id),
      penaltyBadges(user),
      groupMuteButton(view, group.id, user, Boolean(user.muted)),
    ],
    empty: t('outsiders.empty'),
  });
  return card(t('outsiders'), hint(t('outsiders.text')), actions(mute, isHosted && remove), list);
}

/** The usual role has no badge. @param {string} role */
function roleCell(role) {
  const name = term('member.role', role);
  return role === 'member' || role === 'write' ? name : badge('plain', name);
}

/** @param {View} view @param {string} group @param {import('../types.js').Member} member @param {boolean} isHosted */
function memberCells(view, group, member, isHosted) {
  const { id: user, mutedUntil } = member;
  const isMuted = (mutedUntil ?? 0) > Date.now();
  const mute = groupMuteButton(view, group, member, isMuted);
  const removal = offeringDeletion({
    target: fullName(member),
    isInRow: true,
    isDanger: true,
    request: () => ({ group, users: [user] }),
  });
  const remove =
    member.role === 'owner'
      ? operation(view, 'groups.remove', { key: 'groups.remove-owner', ...removal })
      : operation(view, 'groups.remove', removal);

  const state = [
    member.isRemoved && badge('plain', t('user.removed')),
    ...penaltyBadges({ muted: isMuted ? mutedUntil : null }),
  ];
  const buttons = actions(isHosted && roleButtons(view, group, member), mute, remove);
  return [
    userLink(view, user, member.name),
    code(user),
    ...(member.role ? [roleCell(member.role)] : []),
    ...(isHosted ? [member.nickname && bdi(member.nickname)] : []),
    state,
    time(member.joined),
    buttons,
  ];
}
