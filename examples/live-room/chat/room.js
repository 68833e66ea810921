/** The back end of the chat: it creates the room, and turns the site's roles into rights. */

// In your project, import `hongyan/server`.
import { Backend } from '../../../sdk/js/server/index.js';

const RIGHTS = { visitor: 'read', member: 'write', moderator: 'moderate' };

const hongyan = new Backend();

/** Creates the room, in which each member can write every five seconds. Moderators can change that. */
export function openRoom() {
  return hongyan.rooms.put('show', { slowMode: 5 });
}

/** The role alone decides what the token allows. @param {import('../../shared/pretend-site.js').User} user */
export function chatToken({ id, name, role }) {
  return hongyan.token(id, { name, scope: { rooms: { show: RIGHTS[role] } } });
}
