/**
 * The attribute `remember`: keeps a floating chat open from one page of the site to the next, within one tab.
 */

import { session } from '../base/storage.js';
import { isOn } from './attributes.js';

/**
 * An open chat. `key`: its conversation, or ''; `user`: who has had it open.
 * @typedef {{key: string, user: string}} OpenChat
 */

/** @param {Element} element @returns {string} '': it remembers nothing */
function nameOf(element) {
  return isOn(element, 'floating') && isOn(element, 'remember') ? `hongyan.floating ${element.id}` : '';
}

/** @param {Element} element @param {OpenChat | null} chat null: it is closed */
export function remember(element, chat) {
  const name = nameOf(element);
  if (name) session.setItem(name, JSON.stringify(chat));
}

/**
 * @param {Element} element
 * @returns {OpenChat | null | undefined} null: it was closed; undefined: nothing is remembered
 */
export function recall(element) {
  const name = nameOf(element);
  return name && session.getItem(name) ? session.getJson(name) : undefined;
}
