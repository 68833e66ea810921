/**
 * The dialogs about people and groups, which are loaded together on first use.
 */

export { GroupInfo } from './group-info.js';
export { addMembers, forwardTo, joinRoom, myGroups, newChat, newGroup } from './new-chat.js';
export { showPins } from './pins.js';
export { editProfile } from './profile.js';
export { showReactors, showReaders } from './readers.js';
