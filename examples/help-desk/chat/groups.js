/** The back end of the chat. A ticket is a group of the visitor and those who answer. */

import { call, signToken } from '../../shared/hongyan.js';
import { ASSISTANT, STAFF } from '../staff.js';

/** A token writes only in the groups to which the site has added its user. @type {import('express').RequestHandler} */
export function chatToken({ user }, response) {
  response.type('text').send(signToken(user, { groups: true, guest: user.role === 'visitor' }));
}

/** Lets visitors see the names of those who have not written yet. */
export async function registerStaff() {
  for (const { id, name } of STAFF) await call('user/getToken', { userId: id, name });
}

/** A repeated call changes nothing. @param {import('../tickets.js').Ticket} ticket */
export function createGroup({ id, title, visitor }) {
  return call('group/prepare', { groupId: id, userId: [visitor.id, ASSISTANT.id], title });
}

/**
 * Adds these members of the staff, who then see the whole history, and removes the others.
 *
 * @param {string} groupId
 * @param {string[]} ids
 * @param {string} notice tells the visitor and the staff
 */
export async function setStaff(groupId, ids, notice) {
  const message = { fromUserId: ASSISTANT.id, objectName: 'RC:TxtMsg', content: JSON.stringify({ content: notice }) };
  await call('group/join', { groupId, userId: ids, bindNotifyMsg: 1, ...message });
  await call('group/quit', { groupId, userId: STAFF.map(({ id }) => id).filter((id) => !ids.includes(id)) });
}
