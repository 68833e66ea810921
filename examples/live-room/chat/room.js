/** The back end of the chat: it creates the room, and turns the site's roles into rights. */

import { call, signToken } from '../../shared/hongyan.js';

const RIGHTS = { visitor: 'read', member: 'write', moderator: 'moderate' };

/** Creates the room, in which each member can write every five seconds. Moderators can change that. */
export function openRoom() {
  return call('chatroom/settings/set', { chatroomId: 'show', slowMode: 5 });
}

/** The session alone decides what the token allows. @type {import('express').RequestHandler} */
export function chatToken({ user }, response) {
  response.type('text').send(signToken(user, { rooms: { show: RIGHTS[user.role] } }));
}
