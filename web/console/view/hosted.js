/**
 * What the view of a group shows of its owner, managers, texts and permissions.
 *
 * Only a hosted group has these. The buttons for a whole group are also here, because one of them makes a group hosted.
 */

import { t, term } from '../language.js';
import { written } from '../parts/content.js';
import { operation, toast } from '../parts/dialog.js';
import { actions, card, code, facts, hint, time } from '../parts/layout.js';
import { fullName, userField, userLink } from '../parts/people.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Group} Group */
/** @typedef {import('../types.js').Hosted} Hosted */
/** @typedef {import('../types.js').Member} Member */

/**
 * Entries for `facts`.
 *
 * @param {View} view
 * @param {Hosted} hosted
 * @param {Member[]} members those whose names are known. The others are shown with their ids
 * @returns {[string, import('../types.js').Child][]}
 */
export function hostedFacts(view, { owner, managers, created }, members) {
  const link = (/** @type {string} */ id) => userLink(view, id, members.find((member) => member.id === id)?.name);
  return [
    [t('hosted.owner'), owner ? link(owner) : t('hosted.ownerless')],
    [t('hosted.managers'), managers.length > 0 ? managers.flatMap((id) => [t('comma'), link(id)]).slice(1) : t('none')],
    [t('column.created'), time(created)],
  ];
}

/**
 * The buttons that concern the whole group: one dismisses it, and one makes it hosted by giving it an owner.
 *
 * @param {View} view
 * @param {Group} group
 * @param {boolean} canBecomeHosted it is not hosted yet, and has no subject (such as an article), which would forbid
 *   that
 */
export function groupButtons(view, group, canBecomeHosted) {
  const target = fullName(group);
  const fields = () => userField(view, t('groups.member'), 'user', { required: true });
  /** @param {unknown} _answer @param {string} success */
  function done(_answer, success) {
    toast(success);
    view.go('groups');
  }
  const dismissal = { target, request: () => ({ group: group.id }), done, isDanger: true };
  if (group.kind === 'discussion')
    return actions(operation(view, 'groups.dismiss', { key: 'groups.dismiss-discussion', ...dismissal }));
  return actions(
    canBecomeHosted &&
      operation(view, 'groups.transfer', {
        key: 'groups.host',
        target,
        fields,
        request: ({ user }) => ({ group: group.id, user }),
      }),
    operation(view, 'groups.dismiss', dismissal),
  );
}

/**
 * The picture is not loaded, because its host would learn the administrator's address.
 * @param {View} view
 * @param {Group} group
 * @param {Hosted} hosted
 */
export function textsCard(view, group, { announcement, introduction, portrait }) {
  const hasTexts = Boolean(announcement || introduction || portrait);
  // The node leaves out the announcement and the introduction for a login that may only read.
  const isHidden = view.session.login.role === 'read';
  const texts = facts([
    [t('hosted.announcement'), written(announcement)],
    [t('hosted.introduction'), written(introduction)],
    [t('hosted.portrait'), portrait && code(portrait)],
  ]);
  const clear = operation(view, 'groups.clear-texts', {
    target: fullName(group),
    request: () => ({ group: group.id }),
    isDanger: true,
  });
  return card(
    t('hosted.texts'),
    hasTexts && [texts, actions(clear)],
    isHidden ? hint(t('hosted.texts.hidden')) : !hasTexts && hint(t('hosted.texts.empty')),
  );
}

/** @param {Hosted} hosted */
export function permissionsCard({ permissions }) {
  return card(
    t('hosted.permissions'),
    facts([
      [t('permission.join'), term('joining', permissions.join)],
      [t('permission.invite'), term('permitted', permissions.invite)],
      [t('permission.consent'), permissions.consent ? t('consent.needed') : t('consent.unneeded')],
      [t('permission.remove'), term('permitted', permissions.remove)],
      [t('permission.edit'), term('permitted', permissions.edit)],
      [t('permission.member_edit'), term('renaming', permissions.member_edit)],
    ]),
  );
}

/** The buttons that change a member's role. @param {View} view @param {string} group @param {Member} member */
export function roleButtons(view, group, member) {
  const { id: user, role, isRemoved } = member;
  if (role === 'owner') return [];

  const common = { target: fullName(member), isInRow: true };
  const transfer = !isRemoved && operation(view, 'groups.transfer', { ...common, request: () => ({ group, user }) });
  // The options of `operation` that make the member a manager (`on`), or end that role.
  const managerOptions = (/** @type {{on: boolean}} */ { on }) => ({
    ...common,
    request: () => ({ group, users: [user], on }),
  });
  if (role === 'manager') {
    const demote = operation(view, 'groups.managers', { key: 'groups.demote', ...managerOptions({ on: false }) });
    return [transfer, demote];
  }

  const appoint =
    !isRemoved && operation(view, 'groups.managers', { key: 'groups.appoint', ...managerOptions({ on: true }) });
  return [transfer, appoint];
}
