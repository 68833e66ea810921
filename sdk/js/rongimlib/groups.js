/** Discussions and groups. */

import { toId, toIds, toText } from './arguments.js';
import { connection } from './connection.js';
import { ConversationType, enumerations } from './enumerations.js';
import { ErrorCode } from './error-codes.js';
import { Discussion } from './objects.js';

/** @typedef {import('./callbacks.js').Callbacks} Callbacks */

/** Members per request. */
const MEMBER_PAGE = 1000;

/** Characters in the name of a discussion that the page has not named. */
const MAX_DEFAULT_NAME = 60;

export const discussionMethods = {
  /** @param {string} name @param {string[]} userIds @param {Callbacks} callbacks `onSuccess(discussionId)` */
  createDiscussion(name, userIds, callbacks) {
    const users = toIds(userIds);
    const title = toText(name)?.trim() ? toText(name) : [...users.join(', ')].slice(0, MAX_DEFAULT_NAME).join('');
    const operation = async (/** @type {any} */ engine) => (await engine.createGroup(title, users)).target;
    connection.run(callbacks, operation, ConversationType.DISCUSSION, { not_allowed: ErrorCode.CREATE_DISCUSSION });
  },

  /** @param {string} discussionId @param {string[]} userIds @param {Callbacks} [callbacks] */
  addMemberToDiscussion(discussionId, userIds, callbacks) {
    const operation = (/** @type {any} */ engine) => engine.addMembers(ConversationType.DISCUSSION, toId(discussionId), toIds(userIds));
    connection.run(callbacks, operation, ConversationType.DISCUSSION, { not_allowed: ErrorCode.INVITE_DICUSSION });
  },

  /** @param {string} discussionId @param {string} userId @param {Callbacks} [callbacks] */
  removeMemberFromDiscussion(discussionId, userId, callbacks) {
    connection.run(callbacks, (engine) => engine.removeMembers(ConversationType.DISCUSSION, toId(discussionId), toIds(userId)), ConversationType.DISCUSSION);
  },

  /** @param {string} discussionId @param {Callbacks} [callbacks] */
  quitDiscussion(discussionId, callbacks) {
    connection.run(callbacks, (engine) => engine.leaveGroup(ConversationType.DISCUSSION, toId(discussionId)), ConversationType.DISCUSSION);
  },

  /** @param {string} discussionId @param {string} name @param {Callbacks} [callbacks] */
  setDiscussionName(discussionId, name, callbacks) {
    connection.run(callbacks, (engine) => engine.setGroup(ConversationType.DISCUSSION, toId(discussionId), { name: toText(name) }), ConversationType.DISCUSSION);
  },

  /** @param {string} discussionId @param {number} status a DiscussionInviteStatus @param {Callbacks} [callbacks] */
  setDiscussionInviteStatus(discussionId, status, callbacks) {
    const open = Number(status) === enumerations.DiscussionInviteStatus.OPENED;
    connection.run(callbacks, (engine) => engine.setGroup(ConversationType.DISCUSSION, toId(discussionId), { open }), ConversationType.DISCUSSION);
  },

  /** @param {string} discussionId @param {Callbacks} callbacks `onSuccess(discussion)` */
  getDiscussion(discussionId, callbacks) {
    connection.run(callbacks, async (engine) => {
      /** @type {string[]} */
      const members = [];
      let page;
      do {
        page = await engine.members(ConversationType.DISCUSSION, toId(discussionId), { after: members.at(-1), limit: MEMBER_PAGE });
        members.push(...page.users);
      } while (page.more);
      const { OPENED, CLOSED } = enumerations.DiscussionInviteStatus;
      return new Discussion(page.admin, toId(discussionId), members, page.name, page.open ? OPENED : CLOSED);
    }, ConversationType.DISCUSSION);
  },
};

// The server can allow users to join and leave groups themselves. Otherwise, these methods succeed if nothing has to change.
export const groupMethods = {
  /** @param {string} groupId @param {string} groupName @param {Callbacks} [callbacks] */
  joinGroup(groupId, groupName, callbacks) {
    connection.run(callbacks, async (engine) => {
      if (!(await groupIds(engine)).has(toId(groupId))) await join(engine, toId(groupId), groupName);
      return true;
    }, ConversationType.GROUP);
  },

  /** @param {string} groupId @param {Callbacks} [callbacks] */
  quitGroup(groupId, callbacks) {
    connection.run(callbacks, async (engine) => {
      if ((await groupIds(engine)).has(toId(groupId))) await leave(engine, toId(groupId));
      return true;
    }, ConversationType.GROUP);
  },

  /** Joins and leaves groups until the user is a member of these groups only. @param {{id: string, name?: string}[]} groups @param {Callbacks} [callbacks] */
  syncGroup(groups, callbacks) {
    connection.run(callbacks, async (engine) => {
      const ids = await groupIds(engine);
      for (const [id, name] of new Map(groups.map((group) => [toId(group.id), group.name]))) if (!ids.delete(id)) await join(engine, id, name);
      for (const id of ids) await leave(engine, id);
      return true;
    }, ConversationType.GROUP, { not_allowed: ErrorCode.GROUP_SYNC_ERROR });
  },
};

/** @param {any} engine @param {string} id @param {any} name for a group that does not exist yet */
function join(engine, id, name) {
  return engine.addMembers(ConversationType.GROUP, id, [engine.user], { name: toText(name) || undefined });
}

/** @param {any} engine @param {string} id */
function leave(engine, id) {
  return engine.leaveGroup(ConversationType.GROUP, id);
}

/** @param {any} engine @returns {Promise<Set<string>>} the groups of the user */
async function groupIds(engine) {
  const groups = await engine.groups();
  return new Set(groups.filter((/** @type {any} */ { kind }) => kind === ConversationType.GROUP).map((/** @type {any} */ { target }) => target));
}
