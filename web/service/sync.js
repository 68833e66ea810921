/**
 * Keeps the store equal to the node's state, by loading again each part that is outdated. model/outdated.js says which
 * parts an event outdates, and services add others with `store.outdate`.
 *
 * A *part* is what one loader requests, such as the list of conversations, or the members of the group with a given
 * key. A *rule* returns the parts that are outdated: `AFTER_EVENT` has one for each event of the SDK, and `AFTER_USE`
 * for what happens in the page. Of those, `audience` outdates who has read the messages, or how many view a chatroom.
 *
 * Invariants: a part has one request at a time; a part that is outdated during its request is loaded once more; a
 * request that fails for a temporary reason is repeated.
 */

import { isTemporary } from '../base/errors.js';
import { listen } from '../base/events.js';
import { AFTER_EVENT, AFTER_USE } from '../model/outdated.js';

/** @typedef {import('../model/outdated.js').Part} Part */

/**
 * @typedef {object} Job
 * @property {number} loadedAt when its last request began, ms
 * @property {number} dueAt when its next request begins, ms; Infinity: the part is up to date
 * @property {ReturnType<typeof setTimeout>} [timer]
 * @property {Promise<unknown>} [request]
 */

/** The interval of the rules `tick` and `audience`, ms. */
const TICK = 15_000;
/** Nodes combine the read marks of some seconds. So the readers are requested again this long after a message, ms. */
const AGAIN = 3000;
/** The request for one conversation waits at least this long, so that a burst of its events causes only one, ms. */
const GATHER = 100;
/** Pause before a request is repeated after a temporary error, ms. */
const RETRY = 3000;

export class Sync {
  /** By part and key. @type {Map<string, Job>} */
  #jobs = new Map();
  /** @type {Partial<Record<Part, (key: string) => unknown>>} */
  #loaders;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #ticks;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #again;
  #isStopped = false;
  /** The open conversation, and whether its messages are loaded. */
  #open = '';
  #isLoaded = false;

  /**
   * @param {import('../chat/assembly.js').Needs<'client' | 'store' | 'chat' | 'names' | 'groups' | 'rooms'
   *   | 'profile'>} services
   * @param {object} screen
   * @param {() => boolean} screen.showsChat whether the user sees any part of the chat
   * @param {() => boolean} screen.showsThread whether the user sees the open conversation
   * @param {number} [pace] multiplies the pauses. It differs between pages, so that the members of a group do not ask
   *   all at once
   */
  constructor({ client, store, chat, names, groups, rooms, profile }, screen, pace = 1 + Math.random() / 4) {
    this.client = client;
    this.store = store;
    this.screen = screen;
    this.pace = pace;

    // A loader does nothing while its condition is false.
    this.#loaders = {
      list: () => chat.list.isStarted && chat.list.loadShown(),
      blocks: () => chat.list.isStarted && chat.list.loadBlocks(),
      profile: () => chat.list.isStarted && profile.load(),
      groups: () => names.loadGroups(),
      names: () => names.outdate(),
      conversation: (key) => (!store.only || key === store.only) && chat.list.loadOne(key),
      thread: (key) => chat.history.checkThread(key),
      members: (key) => groups.reloadMembers(key).then(() => this.#membersLoaded(key)),
      permission: (key) => chat.permissions.load(key),
      readers: (key) => screen.showsThread() && chat.marks.loadNewestReaders(key),
      viewers: (key) => screen.showsThread() && rooms.count(key),
    };

    for (const [name, rule] of Object.entries(AFTER_EVENT)) listen(client, name, (detail) => this.#apply(rule, detail));
    listen(store, 'outdated', (detail) => this.#outdate(detail));
    store.addEventListener('change', () => this.#followOpen());
    // The sender of a message has read the earlier ones.
    listen(chat.receiving, 'arrived', ({ key }) => {
      if (key === store.open) this.#written();
    });
    chat.sending.addEventListener('sent', () => this.#written());
    names.addEventListener('erased', () => chat.history.reload());
    listen(groups, 'replaced', (key) => chat.history.reloadThread(key));
  }

  /** Adds the loader of a part that a feature outdates. @param {Part} part @param {(key: string) => unknown} loader */
  add(part, loader) {
    this.#loaders[part] = loader;
  }

  /** Begins to request periodically what no frame announces. */
  start() {
    this.#ticks = setInterval(() => {
      this.#use('tick');
      this.#use('audience');
    }, TICK);
  }

  /** The user may come back from another tab or device. */
  focused() {
    this.#use('focus');
  }

  stop() {
    this.#isStopped = true;
    clearInterval(this.#ticks);
    clearTimeout(this.#again);
    for (const { timer } of this.#jobs.values()) clearTimeout(timer);
  }

  /** Applies the rules for a conversation that has just been opened, and for one whose messages have just appeared. */
  #followOpen() {
    const { open, threads } = this.store;
    const isLoaded = threads.get(open)?.loaded === true;
    const isOther = open !== this.#open;
    const hasAppeared = isLoaded && (isOther || !this.#isLoaded);
    this.#open = open;
    this.#isLoaded = isLoaded;
    if (isOther) this.#apply(AFTER_USE.opened);
    if (hasAppeared) this.#apply(AFTER_USE.audience);
  }

  /** Those who have read a message may no longer be all members. @param {string} key */
  #membersLoaded(key) {
    if (this.store.threads.get(key)?.items.some((item) => item.readers)) this.#use('audience');
  }

  /** The open conversation has a new message. Requests its readers now, and once more after `AGAIN`. */
  #written() {
    this.#use('audience');
    clearTimeout(this.#again);
    this.#again = setTimeout(() => this.#use('audience'), AGAIN);
  }

  /** Applies a rule of `AFTER_USE`, unless the chat is hidden or disconnected. @param {keyof typeof AFTER_USE} name */
  #use(name) {
    if (this.screen.showsChat() && this.client.state === 'connected') this.#apply(AFTER_USE[name]);
  }

  /** @param {import('../model/outdated.js').Rule} rule @param {unknown} [detail] of the event */
  #apply(rule, detail) {
    const parts = rule({ store: this.store, only: this.store.only }, detail);
    for (const outdated of parts) if (outdated) this.#outdate(outdated);
  }

  /**
   * Schedules the request for a part, unless an earlier one is scheduled.
   *
   * @param {import('../model/outdated.js').Outdated} outdated `pause`: the shortest time since its last request, ms;
   *   `spread`: the longest random delay, ms
   */
  #outdate([part, key = '', pause = 0, spread = 0]) {
    const id = `${part} ${key}`;
    const job = this.#jobs.get(id) ?? { loadedAt: 0, dueAt: Infinity };
    this.#jobs.set(id, job);

    const now = Date.now();
    const elapsed = job.loadedAt ? Math.abs(now - job.loadedAt) : Infinity; // the clock can be set back
    const delay = Math.max(part === 'conversation' ? GATHER : 0, pause * this.pace - elapsed, spread * Math.random());
    if (this.#isStopped || now + delay >= job.dueAt) return;

    job.dueAt = now + delay;
    clearTimeout(job.timer);
    job.timer = setTimeout(() => (job.request = this.#load(job, part, key)), delay);
  }

  /**
   * Runs the loader of a part, after its previous request has ended.
   * @param {Job} job
   * @param {Part} part
   * @param {string} key
   */
  async #load(job, part, key) {
    await job.request;
    if (this.#isStopped) return;
    job.dueAt = Infinity;
    job.loadedAt = Date.now();
    try {
      await this.#loaders[part]?.(key);
    } catch (e) {
      if (isTemporary(e)) this.#outdate([part, key, RETRY]);
    }
  }
}
