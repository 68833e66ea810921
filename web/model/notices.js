/**
 * Notices, such as changes in groups (`RC:DizNtf`, `RC:GrpNtf`), in words. Pure.
 *
 * Any client can send a message of these classes. A notice therefore names its sender, unless `trustOf` shows that the server has made it.
 */

import { KIND } from './conversation.js';

/** @typedef {import('./types.js').Message} Message */

/**
 * @typedef {'created' | 'joined' | 'added' | 'left' | 'removed' | 'renamed' | 'open' | 'closed' | 'announced' | 'dismissed'
 *   | 'unannounced' | 'transferred' | 'promoted' | 'demoted' | 'pinned' | 'unpinned' | 'approved'} What
 *
 * @typedef {object} Change
 * @property {'change'} as
 * @property {What} what
 * @property {string} by user id, or a name if the application has sent no id
 * @property {string[]} users the same, of the users concerned
 * @property {string} name new name or announcement of the group
 * @property {string} sender the user who claims this; '': the server
 *
 * @typedef {{as: 'notice', text: string, sender: string}} Notice `sender`: as in `Change`
 *
 * @typedef {import('../language/language.js').Translate} Translate
 * @typedef {{me: {id: string}, name(id: string, key?: string): string, group?(key: string): {role?: string} | undefined}} Names `key`: of the conversation
 */

/** Names in one notice; the others are counted. */
const MAX_NAMES = 8;

/** The sender of the node's own notices. Back ends use it, too, and give no token to it. */
const SYSTEM_USER = '__system__';

/** By the `type` of `RC:DizNtf`. @type {Map<number, What>} */
const DISCUSSION_CHANGES = new Map([[1, 'added'], [2, 'left'], [3, 'renamed'], [4, 'removed'], [5, 'open']]);

/** By the `operation` of `RC:GrpNtf`, which applications and hosted groups send. @type {Map<string, What>} */
const GROUP_CHANGES = new Map([
  ['create', 'created'], ['add', 'added'], ['invite', 'added'], ['join', 'joined'], ['quit', 'left'], ['kicked', 'removed'], ['rename', 'renamed'],
  ['bulletin', 'announced'], ['dismiss', 'dismissed'], ['transfer', 'transferred'], ['setmanager', 'promoted'], ['removemanager', 'demoted'],
  ['pin', 'pinned'], ['unpin', 'unpinned'],
]);

/** Changes that name the users concerned. @type {Set<What | undefined>} */
const WITH_USERS = new Set(['added', 'removed', 'transferred', 'promoted', 'demoted']);

/**
 * Who has written the content of a notice. Messages of earlier versions have no `origin`.
 *
 * @param {Message} m
 * @returns {'server' | 'client' | 'unknown'}
 */
function trustOf(m) {
  if (m.origin === 'client') return 'client';
  if (m.kind === KIND.system || m.from === SYSTEM_USER) return 'server';
  // The back end's edit of its own notice always locks. Any other edit can be a client's, at a node before 0.5.
  if (m.edited && !m.locked) return 'client';
  return m.origin === 'server' ? 'server' : 'unknown';
}

/** A notice with a text of its own. @param {Message} m @param {string} text @returns {Notice} */
export function plainNotice(m, text) {
  return { as: 'notice', text, sender: trustOf(m) === 'server' ? '' : m.from };
}

/** The node sends it in the name of the user who has made the change. @param {Message} m @param {ReturnType<typeof import('./classes.js').readDiscussionNotice>} fields */
export function discussionNotice(m, { type, extension, message }) {
  const what = DISCUSSION_CHANGES.get(type);
  if (!what) return plainNotice(m, message);
  if (what === 'open') return change(m, extension === '1' ? 'closed' : 'open', m.from);
  if (what === 'renamed') return change(m, what, m.from, [], extension);
  return change(m, what, m.from, extension.split(',').filter(Boolean));
}

/** If the operation is unknown or incomplete, `message` can explain it. @param {Message} m @param {ReturnType<typeof import('./classes.js').readGroupNotice>} fields */
export function groupNotice(m, { operation, operatorUserId, data, message }) {
  const users = data.targetUserIds.length ? data.targetUserIds : data.targetUserDisplayNames;
  const name = data.targetGroupName || data.bulletin;
  const known = GROUP_CHANGES.get(operation.toLowerCase());
  const what = known === 'announced' && !name && !message ? 'unannounced' : known;
  const lacksUsers = WITH_USERS.has(what) && !users.length;
  const lacksName = (what === 'renamed' || what === 'announced') && !name;
  if (!what || lacksUsers || lacksName) return plainNotice(m, message);
  return change(m, what === 'added' && data.approved ? 'approved' : what, operatorUserId || data.operatorNickname || m.from, users, name);
}

/** @param {Message} m @param {What} what @param {string} operator @param {string[]} [users] @param {string} [name] @returns {Change} */
function change(m, what, operator, users = [], name = '') {
  const trust = trustOf(m);
  const by = trust === 'client' ? m.from : operator;
  const isBelieved = trust === 'server' || (trust === 'unknown' && by === m.from);
  const sender = isBelieved ? '' : m.from;
  const alone = users.length === 0 || (users.length === 1 && users[0] === by);
  if (what === 'added' && alone) return { as: 'change', what: 'joined', by, users: [], name, sender };
  return { as: 'change', what, by, users, name, sender };
}

/** The users whose names the text of a change can contain. One more than it shows, because one of them can be the reader. @param {Change} c */
export const namedIn = ({ by, users }) => [by, ...users.slice(0, MAX_NAMES + 1)];

/** @param {string} id @param {Translate} t @param {Names} names */
const subject = (id, t, names) => (id === names.me.id ? t('you.subject') : names.name(id));

/** Many languages have another form of the verb for the reader. @param {string} id @param {Names} names */
const formFor = (id, names) => (id === names.me.id ? 'you' : 'other');

/** @param {Notice | Change} notice @param {Translate} t @param {Names} names */
export function noticeText(notice, t, names) {
  const text = notice.as === 'change' ? changeText(notice, t, names) : notice.text.trim();
  if (!text) return t('preview.notice');
  if (!notice.sender) return text;
  return t('notice.from', { who: subject(notice.sender, t, names), text, form: formFor(notice.sender, names) });
}

/** @param {Change} c @param {Translate} t @param {Names} names */
function changeText({ what, by, users, name }, t, names) {
  const others = users.filter((id) => id !== names.me.id).map((id) => names.name(id));
  // The sentence about an approval begins with those who have joined.
  const isPassive = what === 'approved';
  if (others.length < users.length) others.unshift(t(isPassive ? 'you.subject' : 'you.object'));
  const who = isPassive && by === names.me.id ? t('you.object') : subject(by, t, names);
  return t(`change.${what}`, { who, users: joinNames(others, t), name, form: formFor(by, names) });
}

/** `Ann, Bo and Cy`. @param {string[]} names @param {Translate} t */
export function joinNames(names, t) {
  if (names.length > MAX_NAMES) {
    return t('names.more', { names: names.slice(0, MAX_NAMES).join(t('names.comma')), n: names.length - MAX_NAMES });
  }
  return t.list(names);
}
