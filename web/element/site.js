/**
 * Checks what the site that embeds `<hongyan-chat>` has set, and calls its functions. The chat gets only well-formed
 * values.
 *
 * A bad value is left out, with a warning. Frameworks set the same value again and again, so each warning appears once.
 */

import { KIND, parseKey } from '../model/conversation.js';
import { beginning } from '../model/fields.js';
import { addressOf } from './address.js';
import { disabledIn } from './attributes.js';
import { askUsers, callbackError, runCallback, isResponse } from './callbacks.js';
import { warn } from './warn.js';

/** @typedef {import('./types.js').Subject} Subject */
/** @typedef {{label: string, run: Function, shows?: Function | null}} Action */

/** The parts of a subject, and the most characters that the server API (`group/prepare`) accepts for each. */
export const SUBJECT_LIMITS = new Map([
  ['title', 128],
  ['text', 1000],
  ['picture', 2048],
  ['link', 2048],
]);
/** The attributes that take one of a few values. */
export const CHOICES = {
  layout: ['compact', 'default'],
  theme: ['light', 'dark', 'auto'],
  count: ['all', 'default'],
};
/** The names in the attribute `disable`. @type {import('./types.js').Feature[]} */
export const FEATURES = [
  'new-chat',
  'contacts',
  'search',
  'settings',
  'header',
  'options',
  'files',
  'voice',
  'emoji',
  'reply',
  'forward',
  'edit',
  'reactions',
  'recall',
  'delete',
  'sound',
  'notifications',
  'calls',
];
const MENUS = ['message', 'conversation'];
/** The user sees this many characters of a response that refuses an action. */
const MAX_REFUSAL = 300;

/** @param {string} text @returns {string} an absolute address; '': it is not one of the web */
function absolute(text) {
  const { protocol, href } = Object.assign(document.createElement('a'), { href: text });
  return protocol === 'http:' || protocol === 'https:' ? href : '';
}

/**
 * The beginning of a body, or '' if it is no plain text, such as the error page of a proxy.
 * @param {Response} response
 */
async function plainText(response) {
  const isPlain = response.headers.get('content-type')?.startsWith('text/plain');
  return isPlain ? beginning((await response.text()).trim(), MAX_REFUSAL) : '';
}

/** @param {any} value */
function isAction(value) {
  const hasLabel = typeof value?.label === 'string' && value.label.trim() !== '';
  return hasLabel && typeof value.run === 'function' && (value.shows == null || typeof value.shows === 'function');
}

/**
 * Whether a menu shows the site's entry. An exception of the site hides only this entry.
 * @param {Action} action
 * @param {object[]} about
 */
function shows(action, about) {
  try {
    const answer = !action.shows || action.shows(...about);
    if (answer instanceof Promise)
      warn('bad_value', `shows of "${action.label}" has returned a promise. It cannot be async`);
    return answer;
  } catch (error) {
    console.error(error);
    return false;
  }
}

/**
 * Turns the site's actions into the entries of a menu.
 * @param {Action[]} actions
 * @param {object[]} about the arguments of their functions
 * @param {import('../view/ui.js').Ui} ui tells the user why an action has failed
 */
export function menuEntries(actions, about, ui) {
  const run = async (/** @type {Action} */ action) => {
    try {
      const result = await action.run(...about);
      if (isResponse(result) && !result.ok)
        ui.toast((await plainText(result)) || ui.errorText('', `HTTP ${result.status}`));
    } catch (error) {
      console.error(error);
      ui.toast(error instanceof Error ? error.message : String(error));
    }
  };
  return actions
    .filter((action) => shows(action, about))
    .map((action) => ({ label: action.label, run: () => run(action) }));
}

/** @param {Function} prepare @param {string} key of the group @returns {Promise<void>} rejects with `prepare_failed` */
async function callPrepare(prepare, key) {
  try {
    await runCallback(() => prepare(addressOf(key)));
  } catch (cause) {
    const error = callbackError('prepare', 'prepare_failed', cause);
    warn(error.code, error.message);
    throw error;
  }
}

/** @param {string} group */
function onNotAdmitted(group) {
  const advice =
    'Check that your route does not redirect to a login page, and that it calls group/prepare with this group and user';
  warn('prepare_failed', `prepare has returned, but the user is not in the group ${JSON.stringify(group)}. ${advice}`);
}

/** @param {Function | null} getUsers @param {string[]} ids */
export async function callGetUsers(getUsers, ids) {
  if (!getUsers) return [];
  return askUsers(() => getUsers(ids)).catch((cause) => Promise.reject(callbackError('getUsers', 'bad_value', cause)));
}

export class Site {
  /** @type {Set<string>} */
  #warned = new Set();

  /** Warns of a bad value, once. @param {string} message @returns {undefined} */
  #reject(message) {
    if (!this.#warned.has(message)) warn('bad_value', message);
    this.#warned.add(message);
  }

  /** Warns of attributes whose values are unknown. @param {Element} element */
  checkChoices(element) {
    for (const [name, choices] of Object.entries(CHOICES)) {
      const value = element.getAttribute(name);
      const known = choices.map((choice) => `"${choice}"`).join(' or ');
      if (value && !choices.includes(value)) this.#reject(`${name} is ${JSON.stringify(value)}, but must be ${known}`);
    }
    for (const name of disabledIn(element)) {
      const isKnown = name === '' || FEATURES.some((feature) => feature === name);
      if (!isKnown) this.#reject(`disable has ${JSON.stringify(name)}, which is no function of the chat`);
    }
  }

  /** @param {string | null} address the attribute `chat-picture` @returns {string} '': there is none */
  picture(address) {
    if (!address) return '';
    const url = absolute(address);
    if (!url) this.#reject('chat-picture must be an HTTP or HTTPS address');
    return url;
  }

  /**
   * What the chat shows of a group before it exists, and how it is created.
   *
   * @param {string} key of the only conversation, or ''
   * @param {{subject: unknown, prepare: unknown}} properties
   * @returns {import('../model/types.js').Proposal | null}
   */
  proposal(key, { subject, prepare }) {
    if (parseKey(key).kind !== KIND.group) {
      if (subject) this.#reject('subject has no effect without the attribute group');
      return null;
    }
    if (prepare && typeof prepare !== 'function') this.#reject('prepare must be a function');
    return {
      key,
      subject: subject ? this.#subject(subject) : undefined,
      prepare: typeof prepare === 'function' ? () => callPrepare(prepare, key) : undefined,
      onNotAdmitted,
    };
  }

  /** @param {any} subject @returns {Subject | undefined} */
  #subject(subject) {
    const title = this.#part('title', subject.title);
    if (!title) return this.#reject('subject must be an object with a title, such as { title: "Road bike" }');
    const parts = Object.entries(subject).map(([name, value]) => [name, this.#part(name, value)]);
    return { title, ...Object.fromEntries(parts.filter(([, value]) => value)) };
  }

  /** Checks one part of a subject. @param {string} name @param {unknown} value @returns {string | undefined} */
  #part(name, value) {
    const limit = SUBJECT_LIMITS.get(name);
    if (!limit) return this.#reject(`subject.${name} is unknown: use title, text, picture and link`);
    if ((value ?? '') === '') return undefined;
    if (typeof value !== 'string' || [...value].length > limit)
      return this.#reject(`subject.${name} must be a string of at most ${limit} characters`);
    if (name === 'title' || name === 'text') return value.trim();
    return absolute(value) || this.#reject(`subject.${name} must be an HTTP or HTTPS address`);
  }

  /** @param {any} actions the property @returns {{message: Action[], conversation: Action[]}} */
  actions(actions) {
    const table = actions ?? {};
    if (typeof table !== 'object' || Object.keys(table).some((name) => !MENUS.includes(name)))
      this.#reject('actions must be an object with the lists message and conversation');
    const [message, conversation] = MENUS.map((name) => this.#menu(name, table[name] ?? []));
    return { message, conversation };
  }

  /** @param {string} name @param {unknown} list @returns {Action[]} */
  #menu(name, list) {
    if (!Array.isArray(list)) {
      this.#reject(`actions.${name} must be an array`);
      return [];
    }

    return list.filter((action, index) => {
      const isValid = isAction(action);
      if (!isValid) this.#reject(`actions.${name}[${index}] needs a text as label, and functions as run and shows`);
      return isValid;
    });
  }
}
