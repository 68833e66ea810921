/**
 * Reads what the site that embeds `<hongyan-chat>` has set (values.js), and calls its functions. The chat gets only
 * well-formed values.
 *
 * A bad value is left out, with a warning. Frameworks set the same value again and again, so each warning appears once.
 */

import { KIND, parseKey } from '../model/conversation.js';
import { beginning } from '../model/fields.js';
import { addressOf } from './address.js';
import { askText, askUsers, callbackError, runCallback, isResponse } from './callbacks.js';
import { dashed, readValue } from './values.js';
import { warn } from './warn.js';

/** @typedef {{label: string, run: Function, shows?: Function | null}} Action */

/** The user sees this many characters of a response that refuses an action. */
const MAX_REFUSAL = 300;

/**
 * The beginning of a body, or '' if it is no plain text, such as the error page of a proxy.
 * @param {Response} response
 */
async function plainText(response) {
  const isPlain = response.headers.get('content-type')?.startsWith('text/plain');
  return isPlain ? beginning((await response.text()).trim(), MAX_REFUSAL) : '';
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

  /** Warns of a bad value, once. @param {string} message */
  #reject = (message) => {
    if (!this.#warned.has(message)) warn('bad_value', message);
    this.#warned.add(message);
  };

  /** Warns of attributes whose values are unknown. @param {Element} element */
  checkChoices(element) {
    for (const name of ['layout', 'theme', 'count', 'disable']) this.#attribute(name, element.getAttribute(name));
  }

  /** @param {string | null} address the attribute `chat-picture` @returns {string} '': there is none */
  picture(address) {
    return this.#attribute('chatPicture', address) ?? '';
  }

  /** @param {string} name @param {string | null} value */
  #attribute(name, value) {
    return readValue(name, value, this.#reject, { path: dashed(name) });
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

    const callback = readValue('prepare', prepare || null, this.#reject);
    return {
      key,
      subject: readValue('subject', subject || null, this.#reject) ?? undefined,
      prepare: callback ? () => callPrepare(callback, key) : undefined,
      onNotAdmitted,
    };
  }

  /**
   * @param {'getTranslation' | 'getTranscript'} name
   * @param {unknown} value of that property
   * @returns {((request: object) => Promise<string>) | null} warns of a failure, and rejects
   */
  textService(name, value) {
    const callback = readValue(name, value || null, this.#reject);
    if (!callback) return null;

    return (request) =>
      askText(() => callback(request)).catch((cause) => {
        const error = callbackError(name, 'text_failed', cause);
        warn(error.code, error.message);
        throw error;
      });
  }

  /** @param {unknown} actions the property @returns {Record<'message' | 'conversation' | 'composer', Action[]>} */
  actions(actions) {
    return { message: [], conversation: [], composer: [], ...readValue('actions', actions, this.#reject) };
  }
}
