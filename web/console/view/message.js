/**
 * One message: whether it has arrived, and its way over the nodes.
 */

import { fill, h } from '../../view/dom.js';
import { hasText, listOf, number, t, term } from '../language.js';
import { verdictOf } from '../model/verdict.js';
import { pushTexts } from '../parts/content.js';
import { operation, toast } from '../parts/dialog.js';
import { button, searchForm } from '../parts/form.js';
import {
  actions,
  backLink,
  bdi,
  card,
  code,
  facts,
  heading,
  hint,
  jsonBlock,
  note,
  phrase,
  sign,
  table,
  time,
} from '../parts/layout.js';
import { fullName, userField, userLink } from '../parts/people.js';
import { isToUser, keyOf, kindOf, recallButton, receiverLink } from './messages.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Why} Why */
/**
 * @typedef {{tone: import('../types.js').Tone, text: import('../types.js').Child, at?: number, detail?: string}} Step
 */

/** @type {Record<string, import('../types.js').Tone>} */
const WEBHOOK_TONES = { delivered: 'good', waiting: 'warn', set_aside: 'bad' };
/** Users who are named beside a reaction. */
const LISTED_USERS = 10;

/** @param {View} view */
export async function messageView(view) {
  const key = keyOf(view.params);
  const why = await view.call('messages.why', { ...key, user: view.params.user });
  const { message } = why;
  const summary = facts([
    [t('column.sender'), userLink(view, message.from)],
    [t('column.receiver'), receiverLink(view, message)],
    [t('column.conversation'), kindOf(message)],
    [t('column.class'), code(message.class)],
    [t('messages.id'), code(message.id)],
  ]);
  const memberForm =
    !isToUser(message) &&
    searchForm(view, userField(view, t('message.member'), 'user', { value: view.params.user }), key);

  return [
    backLink(view.href('messages', { from: message.from, to: message.to }), t('nav.messages')),
    heading(t('message'), button(t('refresh'), view.refresh, { name: 'refresh' }), recallButton(view, message)),
    conclusion(view, why),
    card('', summary, memberForm),
    card(t('timeline'), h('ol', { class: 'timeline' }, [...nodeSteps(why), ...receiverSteps(why)].map(stepItem))),
    view.may('messages.content') && (await contentCard(view, key)),
  ];
}

/** @param {View} view @param {Why} why */
function conclusion(view, why) {
  const { reason, tone, nodes = [] } = verdictOf(why, Date.now());
  const key = hasText(`verdict.${reason}`) ? `verdict.${reason}` : 'verdict.other';
  const user = why.receiver?.user;
  const link = user && h('p', {}, t('message.user'), t('space'), userLink(view, user.id, fullName(user)));
  return note(tone, h('strong', {}, t(key)), t(`${key}.text`, { nodes: listOf(nodes) }), link);
}

/**
 * The way of a message over the nodes: the one that has accepted it, those that have stored it in order of time
 * (`storedBy`), those that lack it, and the webhook.
 *
 * @param {Why} why
 * @returns {Step[]}
 */
function nodeSteps({ message, acceptedBy, nodes, webhook }) {
  const others = nodes.filter(({ name, has }) => name !== acceptedBy || !has);
  others.sort((a, b) => Number(Boolean(b.has)) - Number(Boolean(a.has)) || (a.storedBy ?? 0) - (b.storedBy ?? 0));

  /** @type {Step[]} */
  const steps = [
    { tone: 'good', text: t('step.accepted', { node: acceptedBy }), at: message.at },
    ...others.map(replicationStep),
  ];
  if (webhook.state !== 'off')
    steps.push({
      tone: WEBHOOK_TONES[webhook.state] ?? 'plain',
      text: term('step.webhook', webhook.state),
      detail: webhook.reason,
    });
  return steps;
}

/** Whether a node has the message, and why not. @param {Why['nodes'][number]} report @returns {Step} */
function replicationStep({ name: node, has, storedBy, error, reason }) {
  if (has)
    return { tone: 'good', text: storedBy ? t('step.stored.by', { node }) : t('step.stored', { node }), at: storedBy };
  if (reason === 'not_linked') return { tone: 'bad', text: t('step.unlinked', { node }) };
  if (error) return { tone: 'bad', text: t('step.silent', { node }), detail: error };
  return { tone: 'warn', text: t('step.lacks', { node }) };
}

/** @param {Why} why @returns {Step[]} */
function receiverSteps({ message, nodes, receiver }) {
  if (!receiver) return [];

  const name = fullName(receiver.user);
  /** @type {Step[]} */
  const steps = [];
  for (const { node, at, text } of receiver.notifications.filter((notification) => notification.at >= message.at)) {
    steps.push({ tone: 'plain', text: t('step.push', { node }), at, detail: text });
  }
  for (const { node, text } of receiver.sessions)
    steps.push({ tone: 'good', text: t('step.connected', { node }), detail: text });
  if (receiver.state === 'read') steps.push({ tone: 'good', text: phrase('step.read', name) });
  if (receiver.state !== 'unread') return steps;

  const absence = nodes.some(({ error }) => error) ? phrase('step.unseen', name) : phrase('step.offline', name);
  if (receiver.sessions.length === 0) steps.push({ tone: 'warn', text: absence });
  steps.push({ tone: 'warn', text: phrase('step.unread', name) });
  return steps;
}

/** @param {Step} step */
function stepItem({ tone, text, at, detail }) {
  const body = h(
    'div',
    {},
    h('p', {}, text),
    at ? hint(time(at)) : null,
    detail && h('p', { class: 'detail' }, bdi(detail)),
  );
  return h('li', {}, h('span', { class: `timeline-mark ${tone}` }, sign(tone)), body);
}

/**
 * The content is loaded on request, or at once if the route has the parameter `content`.
 * @param {View} view
 * @param {object} key
 */
async function contentCard(view, key) {
  const content = h('div', { class: 'slot', 'aria-live': 'polite' });
  async function show() {
    const shown = await view.call('messages.content', key);
    fill(
      content,
      jsonBlock(shown.content),
      shown.edited ? h('p', {}, t('message.edited'), t('space'), time(shown.edited)) : null,
      pushTexts(shown),
      shown.reactions && reactionTable(view, key, shown.reactions),
    );
  }
  if (view.params.content) await show();
  return card(t('message.content'), hint(t('audited')), actions(button(t('message.show'), show)), content);
}

/** @param {View} view @param {object} key of the message @param {import('../types.js').Reaction[]} reactions */
function reactionTable(view, key, reactions) {
  /** @param {unknown} _answer @param {string} success */
  function done(_answer, success) {
    toast(success);
    view.go('message', { ...view.params, content: 'on' });
  }
  const rows = reactions.map(({ emoji, users }) => [
    bdi(emoji),
    number(users.length),
    [...userLinks(view, users.slice(0, LISTED_USERS)), users.length > LISTED_USERS && ' …'],
    operation(view, 'messages.remove-reaction', {
      target: emoji,
      request: () => ({ ...key, emoji }),
      done,
      isDanger: true,
      isInRow: true,
    }),
  ]);
  return table([t('content.reaction'), t('column.count'), t('nav.users'), ''], rows);
}

/** @param {View} view @param {string[]} ids */
const userLinks = (view, ids) => ids.flatMap((id) => [t('comma'), userLink(view, id)]).slice(1);
