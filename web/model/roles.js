/**
 * What the page offers to do with a member of a hosted group. The server enforces the same rules. Pure.
 */

/** @typedef {import('../../sdk/js/host/types.js').HostedGroup} HostedGroup */

/** The fields of a group that is not hosted. */
export const NOT_HOSTED = { isHosted: false, hosted: null, portrait: '', remark: '' };

/** @param {HostedGroup} group @param {string} user a member @returns {import('../../sdk/js/host/types.js').Role} */
export function roleOf(group, user) {
  if (user === group.owner) return 'owner';
  return group.managers.includes(user) ? 'manager' : 'member';
}

/** Whether the user can remove another member. @param {HostedGroup} group @param {string} other */
export function canRemove(group, other) {
  const role = roleOf(group, other);
  return group.can.remove && (role === 'member' || (role === 'manager' && group.role === 'owner'));
}

/** Whether the user can change the nickname of another member. @param {HostedGroup} group @param {string} other */
export function canRename(group, other) {
  const rule = group.permissions.member_edit;
  if (rule === 'self') return false;
  return (
    group.role === 'owner' || (rule === 'managers' && group.role === 'manager' && roleOf(group, other) === 'member')
  );
}

/**
 * Whether the chat shows the announcement as a new one.
 * @param {HostedGroup} group
 * @param {string} me
 * @param {number} seen time of the last announcement that the user has closed
 */
export function hasNewAnnouncement(group, me, seen) {
  return group.announcement !== '' && group.announcement_by !== me && group.announcement_at !== seen;
}
