/** The policy of the app. It stays the same during a seed. */

import { NO, truth } from './logic.js';
import { WORDS } from './markers.js';
import { rule } from './rules.js';

/** The rules that `rules.allow` lifts. */
const SWITCHES = [
  'create_rooms',
  'room_attributes',
  'open_rooms',
  'lookup',
  'discussions',
  'directed',
  'mention_all',
  'push_texts',
  'expansions',
  'streams',
  'backdating',
  'any_file',
  'text_reactions',
];
/** The limits that depend on the time, or on a counter of each node. The model could not say when they are reached. */
const LIMITS = ['new_chats', 'sends_per_minute', 'daily_writes', 'daily_uploads'];

/** For each kind of policy, the probability that it has a rule. `loosened` is `public` without some of its rules. */
export const POLICIES = { trusted: 0, public: 1, loosened: 0.5 };

/** The `fits` of an operation that this rule forbids. */
export const without = (name) => (policy) => !policy.has(name);

export class Policy {
  #rules;

  /** @param {keyof POLICIES} name @param {import('../random.js').Random} random */
  constructor(name, random) {
    this.name = name;
    this.isPublic = name !== 'trusted';
    /** Whether a mask hides the replaced word, even while that is no sensitive word. */
    this.hasMask = name === 'loosened';
    this.#rules = [...SWITCHES, 'recall_time'].filter(() => random.chance(POLICIES[name]));
  }

  /** Whether it has a rule. With `recall_time`, every message is too old for a recall or an edit. */
  has(name) {
    return this.#rules.includes(name);
  }

  /** One of its rules, for a request that `breaks` it or not. */
  rule(name, breaks) {
    return rule(`the rule ${name} forbids`, this.has(name) ? truth(breaks) : NO);
  }

  /** The settings of the app. */
  get settings() {
    const features = { 'calls.enabled': true, 'calls.direct': true, link_previews: true };
    if (!this.isPublic) return features;
    return {
      ...features,
      policy: 'public',
      ...(this.hasMask && { masks: [`/${WORDS.replaced}/`] }),
      'rules.allow': SWITCHES.filter((name) => !this.has(name)),
      'rules.recall_time': this.has('recall_time') ? 0 : 'unlimited',
      ...Object.fromEntries(LIMITS.map((name) => [`rules.${name}`, 'unlimited'])),
    };
  }

  toString() {
    return this.name === 'loosened' ? `public with ${this.#rules.join(', ')}` : this.name;
  }
}
