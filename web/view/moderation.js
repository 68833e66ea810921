/**
 * The dialogs of moderators, and the one that reports a message or a person. They are loaded together on first use.
 */

import { otherReactions } from '../../sdk/js/host/polls.js';
import { distinctId } from '../format.js';
import { directionOf } from '../language/direction.js';
import { keyOf, KIND } from '../model/conversation.js';
import { explain, field, formDialog, select } from './contacts/controls.js';
import { confirm, dialog } from './dialogs.js';
import { h, refill, setText } from './dom.js';
import { penaltyText } from './penalty.js';
import { previewIn } from './preview.js';
import { reactionLabel } from './thread/reactions.js';

/** @typedef {import('../chat/assembly.js').Needs<'ui' | 'sdk' | 'store' | 'chat' | 'rooms'>} Needs */
/** @typedef {import('./ui.js').Ui} Ui */
/** @typedef {import('../model/types.js').Item} Item */
/** @typedef {import('../model/types.js').Conversation} Conversation */
/** @typedef {import('../../sdk/js/host/types.js').Penalties} Penalties */

/**
 * @typedef {object} Offender
 * @property {import('../model/rights.js').Place} place
 * @property {string} user
 * @property {Item[]} [items] the message or the album, if the moderator has chosen the user by one
 * @property {boolean} [isMuted] where that is known
 * @property {() => void} [muteChanged] is called after a mute, and after it is lifted
 * @property {() => void} [banned] is called after a ban
 */

/** The durations of a penalty, and the waits of the slow mode, that the dialogs offer. Seconds. */
const DURATIONS = [600, 3600, 86_400, 604_800];
const WAITS = [5, 10, 30, 60, 300, 900, 3600];
/** @type {[string, number][]} */
const UNITS = [
  ['days', 86_400],
  ['hours', 3600],
  ['minutes', 60],
  ['seconds', 1],
];
/** Longest reason of a report, in characters. */
const MAX_REASON = 500;

/** The keys of the texts for error codes. */
const REASONS = {
  bad_frame: 'error.bad_frame',
  not_found: 'search.gone',
  not_allowed: 'moderate.refused',
  full: 'report.full',
};

/** @param {Ui} ui @param {number} seconds more than 0 */
function spanText(ui, seconds) {
  const [unit, length] = UNITS.find(([, unitSeconds]) => seconds % unitSeconds === 0) ?? UNITS[0];
  return ui.t(`span.${unit}`, { n: seconds / length });
}

/** @param {Needs} page @param {Item} item */
const senderOf = ({ store }, item) => store.people.name(item.from, keyOf(item.kind, item.target));

/** The message that a dialog is about. @param {Needs} page @param {Item} item */
function quoteOf(page, item) {
  const words = previewIn(page.ui, item, page.store.people);
  return h(
    'blockquote',
    { class: 'quote' },
    h('cite', {}, senderOf(page, item)),
    h('span', { dir: directionOf(words) }, words),
  );
}

/**
 * Makes a request for each photo of an album. After a failure, the next call continues with the photo that has failed.
 * @param {Item[]} items
 */
function inTurn(items) {
  const rest = [...items];
  return async (/** @type {(item: Item) => Promise<unknown>} */ request) => {
    while (rest.length > 0) {
      await request(rest[0]);
      rest.shift();
    }
  };
}

/** A switch that is off. @param {string} label */
function option(label) {
  const input = h('input', { type: 'checkbox', role: 'switch' });
  return { input, element: h('label', { class: 'switch' }, h('span', {}, label), input) };
}

/**
 * @param {Needs} page
 * @param {object} what
 * @param {'report' | 'report.user'} what.texts the prefix of its texts
 * @param {string} what.user whom the reporter can also block
 * @param {string} what.name of that user
 * @param {HTMLElement} [what.quote]
 * @param {Record<string, string>} what.reasons
 * @param {(reason: string) => Promise<unknown>} what.send
 */
function reportDialog({ ui, chat, store }, { texts, user, name, quote, reasons, send }) {
  const { t } = ui;
  const reason = h('textarea', { rows: 3, maxlength: MAX_REASON, dir: 'auto', placeholder: t('group.name.hint') });
  const block = option(t('report.block', { name }));
  const { isPublic, mayWatch } = store.rights;
  // Unless the app is public, a block stops only private messages. That is useless with a token for chatrooms alone.
  const offersBlock = (isPublic || mayWatch) && !store.people.blocked.has(user);

  formDialog(ui, {
    title: t(`${texts}.title`, { name }),
    fields: [
      quote,
      field(t(`${texts}.reason`), reason),
      h('p', { class: 'hint' }, t(`${texts}.hint`)),
      offersBlock && block.element,
      offersBlock && h('p', { class: 'hint' }, t(isPublic ? 'report.block.public' : 'report.block.private')),
    ],
    button: t('report.send'),
    reasons,
    async submit() {
      await send(reason.value.trim());
      if (block.input.checked) await chat.settings.setBlocked(user, true);
      ui.toast(t(`${texts}.done`, { name }));
    },
  });
}

/** @param {Needs} page @param {Item[]} items */
export function report(page, items) {
  const [item] = items;
  const forEach = inTurn(items);
  reportDialog(page, {
    texts: 'report',
    user: item.from,
    name: senderOf(page, item),
    quote: quoteOf(page, item),
    reasons: REASONS,
    send: (reason) => forEach((one) => page.sdk.report(one, { reason })),
  });
}

/** @param {Needs} page @param {string} user */
export function reportUser(page, user) {
  reportDialog(page, {
    texts: 'report.user',
    user,
    name: page.store.people.name(user),
    reasons: { ...REASONS, not_found: 'error.not_found' },
    send: (reason) => page.sdk.reportUser(user, { reason }),
  });
}

/** Deletes a message or an album for everybody. @param {Needs} page @param {Item[]} items */
export async function remove(page, items) {
  const [item] = items;
  const { ui, sdk } = page;
  const key = items.length === 1 ? 'moderate.delete.confirm' : 'moderate.delete.several';
  const question = ui.t(key, { name: senderOf(page, item), n: items.length });
  if (await confirm(ui, question, ui.t('moderate.delete')))
    await inTurn(items)((one) => sdk.moderation.delete(one)).catch((e) => ui.toast(explain(ui, e, REASONS)));
}

/** Mutes or bans a user. @param {Needs} page @param {Offender} offender @param {'mute' | 'ban'} penalty */
export function penalise(page, { place, user, items = [], muteChanged, banned }, penalty) {
  const { ui, sdk, store, rooms } = page;
  const { t } = ui;
  const name = store.people.name(user, keyOf(place.kind, place.target));
  const message = items.find(({ recalled }) => !recalled);
  const forEach = inTurn(items);
  /** @type {[string, string][]} */
  const durations = DURATIONS.map((seconds) => [String(seconds), spanText(ui, seconds)]);
  const duration = select(durations[0][0], [...durations, ['', t('penalty.endless')]]);
  const deletion = option(items.length > 1 ? t('penalty.delete.several', { n: items.length }) : t('penalty.delete'));
  const purge = option(t('ban.purge'));

  formDialog(ui, {
    title: t(`${penalty}.title`, { name }),
    fields: [
      message && quoteOf(page, message),
      field(t('penalty.duration'), duration),
      h('p', { class: 'hint' }, t(`${penalty}.hint`)),
      message && !items.some(({ locked }) => locked) && deletion.element,
      penalty === 'ban' && purge.element,
    ],
    button: t(`${penalty}.send`),
    reasons: REASONS,
    async submit() {
      const seconds = Number(duration.value) || undefined;
      const purged = purge.input.checked
        ? await sdk.moderation.ban(place, user, seconds, { deleteMessages: true })
        : await sdk.moderation[penalty](place, user, seconds);
      if (message && deletion.input.checked) await forEach((one) => sdk.moderation.delete(one));
      ui.toast(
        purge.input.checked ? t('ban.purged', { name, n: purged?.deleted ?? 0 }) : t(`${penalty}.done`, { name }),
      );
      if (penalty === 'mute') return muteChanged;

      if (place.kind === KIND.room) rooms.dropMember(place.target, user);
      return banned;
    },
  });
}

/** @param {Needs} page @param {Offender} offender */
export function unmute({ ui, sdk }, { place, user, muteChanged }) {
  return sdk.moderation.mute(place, user, 0).then(muteChanged, (e) => ui.toast(explain(ui, e, REASONS)));
}

/** @param {Needs} page @param {Item} item */
export function removeReactions({ ui, sdk }, item) {
  const choices = otherReactions(item).map(({ emoji, users }) => ({
    emoji,
    ...option(`${reactionLabel(emoji)} ${ui.t.number(users.length)}`),
  }));

  formDialog(ui, {
    title: ui.t('reactions.remove.title'),
    fields: [h('p', { class: 'hint' }, ui.t('reactions.remove.hint')), choices.map(({ element }) => element)],
    button: ui.t('reactions.remove'),
    reasons: REASONS,
    async submit() {
      for (const { emoji, input } of choices) if (input.checked) await sdk.moderation.removeReaction(item, emoji);
    },
  });
}

/** @param {Needs} page @param {Conversation} c a chatroom */
export function setSlowMode({ ui, sdk }, { target, slowMode = 0 }) {
  const { t } = ui;
  // The back end can have set another wait.
  const waits = [...new Set([0, slowMode, ...WAITS])].sort((a, b) => a - b);
  const wait = select(
    String(slowMode),
    waits.map((seconds) => [String(seconds), seconds ? spanText(ui, seconds) : t('slow.off')]),
  );

  formDialog(ui, {
    title: t('slow.title'),
    fields: [field(t('slow.label'), wait), h('p', { class: 'hint' }, t('slow.hint'))],
    button: t('save'),
    reasons: REASONS,
    submit: () => sdk.moderation.setSlowMode(target, Number(wait.value)),
  });
}

/** Lists the mutes and bans of a conversation, and lifts them. @param {Needs} page @param {Conversation} c */
export function showPenalties({ ui, sdk, store }, c) {
  const { t } = ui;
  const body = h('div');
  const error = h('p', { class: 'error', role: 'alert' });
  /** @type {Penalties[]} */
  const users = [];
  /** @type {string | undefined} */
  let next;

  /** @param {() => Promise<unknown>} action */
  async function attempt(action) {
    setText(error, '');
    await action().then(draw, (e) => setText(error, explain(ui, e, REASONS)));
  }

  async function load() {
    const after = next;
    const page = await sdk.moderation.penalties(c, { after });
    if (after !== next) return; // the second click of a double click
    users.push(...page.users);
    next = page.next;
  }

  /**
   * @param {Penalties} user
   * @param {'mute' | 'ban'} penalty
   * @param {'muted' | 'banned'} end the field with the penalty's end
   */
  function row(user, penalty, end) {
    const until = user[end];
    if (!until) return null;

    const known = store.people.own(user.id);
    const person = store.people.withSupplied({ ...known, name: user.name || known.name });
    // A duration of 0 lifts a penalty.
    const lift = () => attempt(() => sdk.moderation[penalty](c, user.id, 0).then(() => (user[end] = null)));
    const lines = h(
      'span',
      { class: 'person-text' },
      h('span', { class: 'person-name' }, person.name, ' ', h('span', { class: 'person-id' }, distinctId(person))),
      h('span', { class: 'hint' }, penaltyText(ui, penalty, until)),
    );
    const liftButton = h('button', { type: 'button', class: 'button', onclick: lift }, t(`${penalty}.lift`));
    return h('li', { class: 'person' }, ui.avatar(person), lines, liftButton);
  }

  function draw() {
    const rows = users.flatMap((user) => [row(user, 'mute', 'muted'), row(user, 'ban', 'banned')]).filter(Boolean);
    const more = h('button', { type: 'button', class: 'link', onclick: () => attempt(load) }, t('more'));
    const end = next ? more : !rows.length && h('p', { class: 'hint' }, t('penalties.none'));
    refill(ui, body, h('ul', { class: 'people' }, rows), end);
  }

  dialog(ui, 'info-dialog', t('penalties'), error, body);
  attempt(load);
}
