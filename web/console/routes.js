/**
 * The views by the names of their routes, and the sections of the navigation.
 */

import { accessView } from './view/access.js';
import { apiView } from './view/api-calls.js';
import { appView } from './view/app.js';
import { auditView } from './view/audit.js';
import { groupView } from './view/group.js';
import { groupsView } from './view/groups.js';
import { inviteView } from './view/invite.js';
import { messageView } from './view/message.js';
import { messagesView } from './view/messages.js';
import { overviewView } from './view/overview.js';
import { reportsView } from './view/reports.js';
import { roomView } from './view/room.js';
import { roomsView } from './view/rooms.js';
import { startView } from './view/start.js';
import { USAGE_ICON, usageView } from './view/usage.js';
import { userView } from './view/user.js';
import { usersView } from './view/users.js';
import { webhooksView } from './view/webhooks.js';
import { wordsView } from './view/words.js';

/** @typedef {import('./types.js').Child} Child */

/**
 * @typedef {object} Route
 * @property {(view: import('./types.js').View) => Child | Promise<Child>} draw
 * @property {string} needs the operation that the login must have
 * @property {boolean} [isOfApp] whether it shows the chosen app
 * @property {keyof typeof import('../view/icons.js').drawings | string[]} [icon] makes it a section of the navigation
 * @property {string} [parent] its section, unless it is one
 */

/** @type {Map<string, Route>} */
export const routes = new Map(
  Object.entries({
    overview: { draw: overviewView, needs: 'overview', icon: 'place' },
    users: { draw: usersView, needs: 'users.list', isOfApp: true, icon: 'person' },
    user: { draw: userView, needs: 'users.show', isOfApp: true, parent: 'users' },
    invite: { draw: inviteView, needs: 'users.invite', isOfApp: true, parent: 'users' },
    groups: { draw: groupsView, needs: 'groups.list', isOfApp: true, icon: 'people' },
    group: { draw: groupView, needs: 'groups.show', isOfApp: true, parent: 'groups' },
    rooms: { draw: roomsView, needs: 'rooms.list', isOfApp: true, icon: 'room' },
    room: { draw: roomView, needs: 'rooms.show', isOfApp: true, parent: 'rooms' },
    messages: { draw: messagesView, needs: 'messages.find', isOfApp: true, icon: 'send' },
    message: { draw: messageView, needs: 'messages.why', isOfApp: true, parent: 'messages' },
    reports: { draw: reportsView, needs: 'reports.list', isOfApp: true, icon: 'alert' },
    usage: { draw: usageView, needs: 'usage.get', isOfApp: true, icon: USAGE_ICON },
    app: { draw: appView, needs: 'apps.show', isOfApp: true, icon: 'settings' },
    words: { draw: wordsView, needs: 'words.list', isOfApp: true, parent: 'app' },
    webhooks: { draw: webhooksView, needs: 'apps.show', isOfApp: true, parent: 'app' },
    api: { draw: apiView, needs: 'api.call', isOfApp: true, parent: 'app' },
    audit: { draw: auditView, needs: 'audit.list', icon: 'list' },
    access: { draw: accessView, needs: 'logins.list', icon: 'link' },
    start: { draw: startView, needs: 'session', icon: 'check' },
  }),
);

/** The route that opens first. @param {import('./types.js').Session} session */
export function firstRoute(session) {
  if (!session.apps.some((app) => app.hasUsers)) return 'start';
  return session.operations.includes('overview') ? 'overview' : 'users';
}
