/**
 * A client that answers from tables and records the requests.
 */

import { Rights } from '../../model/rights.js';
import { Store } from '../../model/store.js';
import { Links } from '../../view/links.js';
import { english as texts } from './texts.js';

/** As much of a `Ui` as needs no document. */
export const ui = { texts, t: texts.t, links: new Links(), now: () => Date.now(), has: () => true, site: { greeting: '', isCompact: false, messageActions: () => [], conversationActions: () => [] } };

/** What the rows of a thread ask, for a session without limits. */
export const rowActions = {
  rights: () => new Rights(), check: () => undefined, menuEntries: () => [], canWrite: () => true, canChange: () => true, canForward: () => true,
  waiting: () => undefined,
  isInGroup: ({ kind }) => kind === 2 || kind === 3,
};

export class FakeClient extends EventTarget {
  state = 'connected';
  /** @type {any[][]} requests: name and arguments */
  asked = [];
  /** Pages of the history. Without one, `history` fails. */
  pages = [];
  conversationsOnServer = [];
  /** Results and errors by method name; others resolve without a value. */
  answers = {
    connect: { user: 'ann', name: 'Ann', portrait: '' },
    profile: { name: 'Ann', portrait: '', editable: [] },
    blocks: [], groups: [], users: (ids) => new Map(ids.map((id) => [id, { id, name: id.toUpperCase(), portrait: '' }])),
    permission: { read: true, write: true },
    watch: (users) => new Set(users),
    conversations: () => ({ conversations: this.conversationsOnServer, more: false }),
    conversation: (kind, target) => this.conversationsOnServer.find((c) => c.kind === kind && c.target === target) ?? null,
    history: () => this.pages.shift() ?? error('network'),
    send: (m) => ({ ...m, id: `m${this.#sent++}`, cid: `c${this.#sent}`, from: 'ann', to: m.target, mine: true, time: 1 }),
  };
  #sent = 901;

  constructor() {
    super();
    const methods = ['connect', 'disconnect', 'conversations', 'conversation', 'removeConversation', 'setConversation', 'blocks', 'block', 'unblock', 'users',
      'searchUsers', 'watch', 'groups', 'createGroup', 'addMembers', 'removeMembers', 'leaveGroup', 'setGroup', 'members', 'readers', 'read', 'recall', 'history',
      'send', 'joinRoom', 'leaveRoom', 'roomInfo', 'profile', 'permission', 'markUnread', 'formerName'];
    for (const name of methods) {
      this[name] = async (...args) => {
        this.asked.push([name, ...args]);
        const answer = this.answers[name];
        const value = typeof answer === 'function' ? answer(...args) : answer;
        if (value instanceof Error) throw value;
        return value;
      };
    }
  }

  /** Arguments of all requests with this name. */
  requests(name) {
    return this.asked.filter((request) => request[0] === name).map((request) => request.slice(1));
  }

  emit(name, detail) {
    this.dispatchEvent(new CustomEvent(name, { detail }));
  }
}

/** @param {string} code */
export const error = (code) => Object.assign(new Error(code), { code });

/** A store of the user Ann. */
export function annsStore() {
  const store = new Store();
  store.people.me = { id: 'ann', name: 'Ann', portrait: '' };
  return store;
}

/** Waits for all promises that need no timer. */
export const settle = () => new Promise((resolve) => setImmediate(resolve));

/** A message from Bo; a larger `n` is newer. */
export function message(n, over = {}) {
  const mine = over.mine ?? false;
  return {
    id: `m${String(n).padStart(3, '0')}`, kind: 1, from: mine ? 'ann' : 'bo', to: mine ? 'bo' : 'ann', target: 'bo', mine,
    type: 'RC:TxtMsg', time: n, content: { content: `text ${n}` }, ...over,
  };
}

/** A message from Bo in the group "club". */
export const groupMessage = (n, over = {}) => message(n, { kind: 3, target: 'club', to: 'club', ...over });
