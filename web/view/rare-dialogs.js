/**
 * The dialogs about people and groups, and the selection of messages, which are loaded together on first use.
 */

export { GroupInfo } from './group-info.js';
export { addMembers, forwardTo, joinRoom, myGroups, newChat, newGroup } from './new-chat.js';
export { editProfile } from './profile.js';
export { showReactors, showReaders } from './readers.js';
export { Selecting } from './selecting.js';
