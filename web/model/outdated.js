/**
 * Which parts of the page's state an event makes outdated. Pure. service/sync.js loads these parts again.
 *
 * A `Rule` lists the parts for one event, such as `['members', key, pause]`. An entry `false` is skipped, so that a
 * rule can write `condition && entry`. Pauses grow with the size of a conversation, because all its people cause
 * requests.
 */

import { ringsOf } from '../../sdk/js/host/values.js';
import { announcesChange, hasMembers, keyOf, KIND, parseKey } from './conversation.js';

/**
 * @typedef {'list' | 'groups' | 'blocks' | 'profile' | 'names' | 'conversation' | 'thread' | 'members' | 'readers'
 *   | 'viewers' | 'permission' | 'pins' | 'calls'} Part
 *   `list` to `names` exist once, and the others for each conversation. `readers`: who has read the user's newest
 *   message in a group. `viewers`: the number of people in a chatroom
 * @typedef {[part: Part, key?: string, pause?: number, spread?: number]} Outdated
 *   `pause`: the shortest time since the last load of this part, ms. `spread`: the request waits for a random share of
 *   this time, because many pages get the same event, ms
 * @typedef {object} Situation
 * @property {import('./store.js').Store} store
 * @property {string} only key of the only conversation that is shown, or ''
 * @typedef {(situation: Situation, detail: any) => (Outdated | false)[]} Rule
 */

/** Pause for what rarely changes, and for all that the viewers of a large chatroom request, ms. */
const LONG_PAUSE = 60_000;
/** Pause for a group whose size is not known, and for names, ms. It is also the longest spread. */
const MEDIUM_PAUSE = 10_000;
/** Shortest and longest pause for what the user expects at once, ms. */
const MIN_PROMPT_PAUSE = 250;
const MAX_PROMPT_PAUSE = 3000;

/** Shortest time between two requests for the permission that the user has not caused, ms. */
const PERMISSION_PAUSE = 1000;

/** Conversations at the top of the list that count as in view. */
const IN_VIEW = 30;

/**
 * More members cause more requests, so a larger group gets a longer pause: 1 ms per member.
 * @param {number} [members]
 */
export const pauseFor = (members = 0) => Math.min(MAX_PROMPT_PAUSE, Math.max(MIN_PROMPT_PAUSE, members));

/** @param {Pick<Situation, 'store'>} situation @param {string} key @returns {number} 0: not known */
const sizeOf = ({ store }, key) => store.people.group(key)?.total ?? 0;

/** @param {string} key */
const isRoom = (key) => parseKey(key).kind === KIND.room;

/** @param {string} key */
const isGroup = (key) => hasMembers(parseKey(key));

/**
 * Spreads the requests of all who are in a conversation: 1 ms per person.
 * @param {Situation['store']} store
 * @param {string} key
 */
export const spreadFor = (store, key) => Math.min(MEDIUM_PAUSE, sizeOf({ store }, key));

/**
 * The permission after a change that can concern everybody in a conversation.
 * @param {Situation['store']} store
 * @param {string} key
 * @returns {Outdated}
 */
export const permissionOf = (store, key) => ['permission', key, PERMISSION_PAUSE, spreadFor(store, key)];

/** The permission in the open conversation, and in those that have a restriction. @param {Situation} situation */
function permissions({ store }) {
  const affected = [...store.conversations.values()].filter((c) => c.restriction || c.key === store.open);
  return affected.map((c) => permissionOf(store, c.key));
}

/**
 * The node does not repeat what has changed in a chatroom while the user had no session.
 * @param {Situation} situation
 * @returns {Outdated[]}
 */
function roomThreads({ store }) {
  return [...store.threads.keys()].filter(isRoom).map((key) => ['thread', key, 0, spreadFor(store, key)]);
}

/**
 * All that depends on the members and settings of a group.
 * @param {Situation} situation
 * @param {string} key
 * @param {number} pause
 * @returns {ReturnType<Rule>}
 */
function groupParts(situation, key, pause) {
  const { open, conversations } = situation.store;
  return [
    ['groups', '', pause],
    ['conversation', key, conversations.get(key)?.unread ? Math.min(pause, MAX_PROMPT_PAUSE) : pause],
    (key === open || sizeOf(situation, key) > 0) && ['members', key, pause],
    key === open && ['thread', key, pause],
  ];
}

/** @type {Rule} */
const conversation = (_, { kind, target }) => [['conversation', keyOf(kind, target)]];

/** The readers of the user's newest message in a group, or the number of people in a chatroom. @type {Rule} */
function audience(situation) {
  const { open } = situation.store;
  return [
    isGroup(open) && ['readers', open],
    // The pause is 60 ms per viewer.
    isRoom(open) && ['viewers', open, Math.min(LONG_PAUSE, 60 * sizeOf(situation, open))],
  ];
}

/**
 * The parts whose changes cause no event, and which are therefore polled.
 * @param {Situation} situation
 * @param {number} namesPause ms. While a chatroom is open, `LONG_PAUSE` applies instead
 * @param {number} pause for all other parts, ms. Infinity: they are not loaded
 * @returns {ReturnType<Rule>}
 */
function unannounced({ store }, namesPause, pause) {
  /** @type {ReturnType<Rule>} */
  const parts = [['names', '', isRoom(store.open) ? LONG_PAUSE : namesPause]];
  if (pause === Infinity) return parts;

  parts.push(['profile', '', pause], ['blocks', '', pause]);
  // A former member is not told when a message is recalled or edited.
  for (const c of store.list().slice(0, IN_VIEW)) {
    if (store.people.isFormer(c))
      parts.push(['conversation', c.key, pause], c.key === store.open && ['thread', c.key, pause]);
  }
  return parts;
}

/** By event of the SDK. @type {Record<string, Rule>} */
export const AFTER_EVENT = {
  read: conversation,
  recall(situation, recall) {
    const { unread } = situation.store.conversations.get(keyOf(recall.kind, recall.target)) ?? {};
    return recall.delete || unread ? conversation(situation, recall) : [];
  },
  amended(situation, amendment) {
    const { what, kind, target, by, expansion } = amendment;
    const { conversations, people } = situation.store;
    const { unread } = conversations.get(keyOf(kind, target)) ?? {};
    // An edit can add or remove a mention of the user in an unread message.
    const mayMoveMention = what === 'edit' && hasMembers(amendment);
    // A call counts no longer if the user has taken or declined it, or if it has given way to the user's own.
    const maySettleCall = expansion && (by === people.me.id || expansion.selected || expansion.end === 'crossed');
    // It can count again if the user is rung into it.
    const isRung = ringsOf(amendment, expansion).has(people.me.id);
    const isAffected = what === 'hide' || what === 'clear' || isRung || (unread && (mayMoveMention || maySettleCall));
    return isAffected ? conversation(situation, amendment) : [];
  },
  message(situation, { kind, target, type }) {
    const key = keyOf(kind, target);
    // A busy session gets no hint. A message in a group that the user has left suggests a return.
    const suggestsChange = announcesChange({ type }) || situation.store.people.isFormer({ key, kind });
    if (suggestsChange && isGroup(key)) return groupParts(situation, key, pauseFor(sizeOf(situation, key)));

    // The limit on new chats may no longer apply here: an answer to somebody who has written first is no new chat.
    const isLimited = situation.store.conversations.get(key)?.restriction?.reason === 'policy_new_chats';
    return [isLimited && ['permission', key]];
  },
  changed(situation, { what, target }) {
    const key = keyOf(KIND.group, target);
    const size = sizeOf(situation, key);
    return what === 'group' && size ? groupParts(situation, key, pauseFor(size)) : [];
  },
  // All members can get this hint each second, so its pause is longer than that of `pauseFor`: 10 ms per member.
  group_changed(situation, { kind, target }) {
    const key = keyOf(kind, target);
    const size = sizeOf(situation, key);
    const isWatched = size > 0 || key === situation.store.open;
    const pauseBySize = Math.min(LONG_PAUSE / 2, Math.max(MIN_PROMPT_PAUSE, 10 * size));
    return groupParts(situation, key, isWatched ? pauseBySize : MEDIUM_PAUSE);
  },
  permission_changed(situation, { kind, target }) {
    return target === undefined ? permissions(situation) : [permissionOf(situation.store, keyOf(kind, target))];
  },
  renewed: permissions,
  rights: permissions,
  // A new session has caught up. The node has not stored the hints and settings that the device has missed.
  live(situation) {
    const { open } = situation.store;
    return [
      ['list'],
      ['blocks'],
      ['profile'],
      !isRoom(situation.only) && ['groups'],
      isGroup(open) && ['members', open],
      !isRoom(open) && ['thread', open],
      ...roomThreads(situation),
      ...permissions(situation),
    ];
  },
};

/** By event of the page. @type {Record<'opened' | 'audience' | 'focus' | 'tick', Rule>} */
export const AFTER_USE = {
  // Permissions, threads and members are not kept up to date while their conversation is closed. Only the threads of
  // chatrooms are, so they need no request.
  opened: ({ store: { open, threads, people } }) => [
    open !== '' && ['permission', open],
    threads.get(open)?.loaded === true && !isRoom(open) && ['thread', open],
    isGroup(open) && !people.isProposed(open) && ['members', open],
  ],
  audience,
  focus: (situation) => unannounced(situation, MEDIUM_PAUSE, isRoom(situation.only) ? LONG_PAUSE : 0),
  tick: (situation) => unannounced(situation, 0, isRoom(situation.only) ? Infinity : LONG_PAUSE),
};
