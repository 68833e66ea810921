/**
 * Forwards, recalls and deletes a *batch*: one message, the photos of an album, or a selection. Each is a request of its
 * own, so some can fail, and the user is told how many.
 */

import { fullName } from '../format.js';
import { isHidden } from '../model/blocked.js';
import { describe } from '../model/content.js';
import { parseKey } from '../model/conversation.js';
import { forwarded } from '../model/replies.js';
import { confirm } from '../view/dialogs.js';
import { previewIn } from '../view/preview.js';
import { isForwardable } from '../view/thread/message-menu.js';

/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../view/ui.js').Ui} Ui */

/**
 * @template {keyof import('./assembly.js').Page} Name
 * @typedef {import('./assembly.js').Needs<Name>} Needs
 */

/** The reason of some failures, if all have the same. @param {Ui} ui @param {unknown[]} errors */
function commonReason(ui, errors) {
  const reasons = new Set(errors.map(ui.explain));
  return reasons.size === 1 ? [...reasons][0] : '';
}

/** @param {Needs<'ui' | 'store'>} page */
export const canForward = ({ ui, store }) => !store.only && ui.has('forward');

/** One line for a batch. @param {Needs<'ui' | 'store'>} page @param {Item[]} items */
export function summaryOf({ ui, store }, items) {
  if (items.length === 1) return previewIn(ui, items[0], store.people);
  const arePhotos = items.every((item) => describe(item).as === 'image');
  return ui.t(arePhotos ? 'image.album' : 'message.count', { n: items.length });
}

/**
 * Asks for the conversations, and forwards the messages that can be forwarded.
 *
 * @param {Needs<'ui' | 'store' | 'chat' | 'actions'>} page
 * @param {Item[]} chosen
 * @param {() => void} [confirmed] is called when the user has chosen the conversations
 */
export function askAndForward(page, chosen, confirmed) {
  const { ui, actions } = page;
  const items = chosen.filter((item) => isForwardable(ui, item));
  const warnings = [];
  if (items.some((item) => item.to_users?.length))
    warnings.push(ui.t(items.length === 1 ? 'forward.directed' : 'forward.directed.several'));
  if (items.length < chosen.length) warnings.push(ui.t('forward.skipped', { n: chosen.length - items.length }));

  const about = { text: summaryOf(page, items), warning: warnings.join(' ') };
  actions.withDialogs(({ forwardTo }) =>
    forwardTo(ui, actions.receivers, about, (keys) => {
      forward(page, items, keys);
      confirmed?.();
    }),
  );
}

/**
 * Sends copies in the order of the messages, and names the conversations that have not got all of them.
 *
 * @param {Needs<'ui' | 'store' | 'chat'>} page
 * @param {Item[]} items
 * @param {string[]} keys of the conversations
 */
export async function forward({ ui, store, chat }, items, keys) {
  const { t, toast } = ui;
  const conversations = keys.map(parseKey).map(({ kind, target }) => store.conversation(kind, target));

  /** @param {Item} item @param {string} key @returns {Promise<unknown>} the error */
  async function send(item, key) {
    // That can have happened while the user chose the conversations.
    if (item.recalled || isHidden(item, store.people)) return { code: 'not_found' };
    const { type, content } = forwarded(item, store.people.me.id);
    return chat.sending.send(type, content, key);
  }

  toast(t('forward.busy'));
  const results = await Promise.all(conversations.map(({ key }) => Promise.all(items.map((item) => send(item, key)))));
  const missed = conversations.filter((_, i) => results[i].some(Boolean));
  if (!missed.length) return toast(t('forward.done'));

  const errors = results.flat().filter(Boolean);
  const total = missed.length * items.length;
  const share = errors.length < total ? t('message.partly', { n: errors.length, total }) : '';
  const names = t.list(missed.map((c) => fullName(store.people.peer(c))));
  toast(t('forward.failed', { names, why: `${share} ${commonReason(ui, errors)}`.trim() }).trim());
}

/** @param {Needs<'ui' | 'unconfirmed'>} page @param {'recall' | 'remove'} change @param {Item[]} items */
export async function changeAll({ ui, unconfirmed }, change, items) {
  const results = await Promise.all(items.map((message) => unconfirmed.change({ change, message })));
  const errors = results.filter(Boolean);
  // unsent.js has reported each refusal, which suffices for one message.
  if (!errors.length || items.length === 1) return;
  ui.toast(`${ui.t('message.partly', { n: errors.length, total: items.length })} ${commonReason(ui, errors)}`.trim());
}

/**
 * Recalls one message at once, and several after a question.
 *
 * @param {Needs<'ui' | 'chat' | 'uploads' | 'unconfirmed'>} page
 * @param {Item[]} items
 */
export async function askAndRecall(page, items) {
  const { ui } = page;
  const question = ui.t('message.recall.several', { n: items.length });
  if (items.length === 1 || (await confirm(ui, question, ui.t('message.recall')))) recall(page, items);
}

/**
 * Recalls the messages that are sent, and drops the others.
 *
 * @param {Needs<'ui' | 'chat' | 'uploads' | 'unconfirmed'>} page
 * @param {Item[]} items
 */
export function recall(page, items) {
  const sent = items.filter(({ state }) => state === 'sent');
  for (const item of items) if (item.state !== 'sent') withdraw(page, item);
  changeAll(page, 'recall', sent);
}

/**
 * Drops a message from the queue and from the SDK. If the node may have it, its recall is stored like any other.
 *
 * @param {Needs<'chat' | 'uploads' | 'unconfirmed'>} page
 * @param {Item} item
 */
async function withdraw({ chat, uploads, unconfirmed }, item) {
  uploads.drop(item);
  const cid = await chat.sending.withdraw(item);
  if (cid) unconfirmed.change({ change: 'recall', message: { ...item, cid } });
}

/**
 * Asks, and deletes the messages for this user.
 *
 * @param {Needs<'ui' | 'unconfirmed'>} page
 * @param {Item[]} items
 * @param {() => void} [confirmed]
 */
export async function askAndRemove(page, items, confirmed) {
  const { ui } = page;
  const question =
    items.length === 1 ? ui.t('message.delete.confirm') : ui.t('message.delete.several', { n: items.length });
  if (!(await confirm(ui, question, ui.t('message.delete')))) return;
  changeAll(page, 'remove', items);
  confirmed?.();
}
