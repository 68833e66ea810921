/**
 * The dialog with the requests that the user has received and sent: for friendships, to join groups, and invitations.
 */

import { listTime } from '../../format.js';
import { directionOf } from '../../language/direction.js';
import { KIND } from '../../model/conversation.js';
import { dialog } from '../dialogs.js';
import { h } from '../dom.js';
import { attempt, segments, whileOpen } from './controls.js';
import { showPreview } from './join.js';
import { PagedList } from './paged-list.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').ContactRequest} Request */

/** @param {Contacts} contacts */
export function showRequests(contacts) {
  const { ui, sdk, page, friends } = contacts;
  const { t } = ui;
  let sent = false;
  /** @type {PagedList<Request>} */
  const list = new PagedList(ui, {
    label: t('requests.title'),
    async load(after) {
      const { requests, next } = await sdk.contacts.requests({ sent, after });
      await page.names.load(new Set(requests.flatMap(({ from, user }) => [from, user])));
      return { items: requests, next };
    },
    row: (request) => requestRow(contacts, request),
    end: (n) => t(n ? 'requests.end' : 'requests.none'),
  });
  const choice = segments([t('requests.received'), t('requests.sent')], 0, (index) => {
    sent = index === 1;
    list.restart();
  });

  const opened = dialog(ui, 'picker-dialog', t('requests.title'), h('div', { class: 'picker' }, choice, list.element));
  whileOpen(opened, friends, 'requests', () => list.reload());
  list.restart();
}

/**
 * The other user of a request, and the key of the text that says what it is about. `from` has made the request. `user`
 * is to become a friend of `from`, or a member of the group.
 *
 * @param {Request} request
 * @param {string} me
 */
function subjectOf({ kind, from, user }, me) {
  if (from === me) return { other: user, key: `request.${kind}.sent` };
  return { other: from, key: kind === 'invitation' && user !== me ? 'request.invitation.other' : `request.${kind}` };
}

/** @param {Contacts} contacts @param {Request} request */
function requestRow(contacts, request) {
  const { ui } = contacts;
  const { people } = contacts.store;
  const { t, texts } = ui;
  const { id, kind, state, text, at, answerable } = request;

  const { other, key } = subjectOf(request, people.me.id);
  const group = request.name || request.target || '';
  const isOwnApplication = kind === 'join' && request.from === people.me.id;
  const person = isOwnApplication
    ? { ...people.peer({ kind: KIND.group, target: request.target ?? '' }), name: group }
    : people.person(other);
  const about = t(key, { group, name: people.name(request.user) });

  const time = listTime(at, Date.now(), texts.locale, { yesterday: t('yesterday') });
  const lines = h(
    'span',
    { class: 'person-text' },
    h('span', { class: 'person-name' }, person.name),
    h('span', { class: 'request-about' }, about, ' · ', time),
    text && h('span', { class: 'request-text', dir: directionOf(text) }, text),
  );

  const isInvited = kind === 'invitation' && request.user === people.me.id && state === 'consent' && answerable;
  const open = () =>
    isInvited ? showPreview(contacts, { target: request.target ?? '', code: '' }, id) : contacts.card(other);
  return h(
    'div',
    { class: `request request-${kind}` },
    h('button', { type: 'button', class: 'person', 'data-focus': id, onclick: open }, ui.avatar(person), lines),
    h('div', { class: 'request-answers' }, answerControls(contacts, request, { name: person.name, about })),
  );
}

/**
 * The buttons that answer a request, or its state.
 * @param {Contacts} contacts
 * @param {Request} request
 * @param {{name: string, about: string}} description for screen readers
 */
function answerControls(contacts, request, description) {
  const { t } = contacts.ui;
  const { state, answerable, from } = request;
  /** @param {string} label @param {{accept: boolean}} decision */
  function button(label, { accept }) {
    const props = {
      type: 'button',
      class: accept ? 'button primary' : 'button',
      'aria-label': t('request.answer', { answer: label, ...description }),
      onclick: () => answer(contacts, request, accept),
    };
    return h('button', props, label);
  }

  if (answerable) {
    const yes = t(state === 'approval' ? 'request.approve' : 'request.accept');
    return [button(t('request.decline'), { accept: false }), button(yes, { accept: true })];
  }

  // An open request waits for the group's `approval`, or for a user's `consent`.
  const canWithdraw = from === contacts.store.people.me.id && (state === 'approval' || state === 'consent');
  return [
    h('span', { class: 'request-state' }, t(`request.state.${state}`)),
    canWithdraw && button(t('request.withdraw'), { accept: false }),
  ];
}

/**
 * Answers a request. The sender's refusal withdraws it.
 * @param {Contacts} contacts
 * @param {Request} request
 * @param {boolean} accept
 */
async function answer({ ui, sdk, friends, hosted }, { id, kind, target }, accept) {
  // The button that has the focus will disappear.
  const person = ui.focused?.closest('.request')?.querySelector('.person');
  /** @type {HTMLElement | null | undefined} */ (person)?.focus({ preventScroll: true });

  const reasons = {
    not_found: 'request.gone',
    not_allowed: 'request.decided',
    ...(kind === 'friend' && { full: 'friend.full' }),
  };
  await attempt(
    ui,
    sdk.contacts.answer(id, accept).then((state) => ui.announce(ui.t(`request.state.${state}`))),
    reasons,
  );
  friends.requestsChanged();
  if (target) hosted.outdate(target);
}
