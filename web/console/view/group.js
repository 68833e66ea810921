/**
 * One group: its members, their roles and mutes.
 */

import { ending, t, term } from '../language.js';
import { linesOf } from '../model/lists.js';
import { operation } from '../parts/dialog.js';
import { actions, backLink, badge, bdi, card, code, facts, heading, time } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { fullName, periodChoice, userLink } from '../parts/people.js';
import { membersField } from './groups.js';
import { groupButtons, hostedFacts, permissionsCard, roleButtons, roleCells, textsCard } from './hosted.js';

/** @typedef {import('../types.js').View} View */

/** @param {View} view */
export async function groupView(view) {
  const first = await view.call('groups.show', { group: view.params.id });
  const { group, isMuted, hosted } = first;
  /** @param {unknown} after */
  async function load(after) {
    const { members, next } = after === undefined ? first : await view.call('groups.show', { group: group.id, after });
    return { rows: members, next };
  }
  const roleColumns = hosted ? [t('hosted.role'), t('hosted.nickname')] : [];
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
    request: ({ users }) => ({ group: group.id, users: linesOf(users) }),
  });
  return [
    backLink(view.href('groups'), t('nav.groups')),
    heading(bdi(group.name || group.id), add, mute),
    card(
      '',
      facts([
        [t('column.group'), code(group.id)],
        [t('column.kind'), term('kind', group.kind)],
        [t('column.state'), isMuted ? badge('warn', t('group.muted')) : badge('good', t('user.active'))],
        ...(hosted ? hostedFacts(view, hosted, first.members) : []),
      ]),
      groupButtons(view, group, hosted),
    ),
    hosted && textsCard(view, group, hosted),
    hosted && permissionsCard(hosted),
    card(t('members'), members),
  ];
}

/** @param {View} view @param {string} group @param {import('../types.js').Member} member @param {boolean} isHosted */
function memberCells(view, group, member, isHosted) {
  const { id: user, mutedUntil } = member;
  const isMuted = (mutedUntil ?? 0) > Date.now();
  const common = { target: fullName(member), isInRow: true };
  const mute = isMuted
    ? operation(view, 'groups.unmute', { ...common, request: () => ({ group, user }) })
    : operation(view, 'groups.mute', {
        ...common,
        fields: periodChoice,
        request: ({ seconds }) => ({ group, user, seconds: Number(seconds) || undefined }),
      });
  const removal = { ...common, isDanger: true, request: () => ({ group, users: [user] }) };
  const remove =
    member.role === 'owner'
      ? operation(view, 'groups.remove', { key: 'groups.remove-owner', ...removal })
      : operation(view, 'groups.remove', removal);
  const state = [
    member.isRemoved && badge('plain', t('user.removed')),
    isMuted && badge('warn', t('member.muted', { until: ending(mutedUntil ?? 0) })),
  ];
  const buttons = actions(roleButtons(view, group, member), mute, remove);
  return [
    userLink(view, user, member.name),
    code(user),
    ...(isHosted ? roleCells(member) : []),
    state,
    time(member.joined),
    buttons,
  ];
}
