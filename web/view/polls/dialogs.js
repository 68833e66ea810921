/**
 * The dialog that starts a poll, and the one that lists its voters. They are loaded together on first use.
 */

import { POLL_LIMITS } from '../../../sdk/js/host/polls.js';
import { dialog } from '../dialogs.js';
import { h, isComposing } from '../dom.js';
import { section } from '../readers.js';

// The client that the element gives to a site loads its two methods with this part.
export { sendPoll, vote } from '../../../sdk/js/host/polls.js';

/** @typedef {import('../ui.js').Ui} Ui */

const MINUTE = 60_000;
/** How long a poll can last: a number of units, and the unit in ms. @type {[number, Intl.RelativeTimeFormatUnit, number][]} */
const DURATIONS = [
  [5, 'minute', MINUTE],
  [1, 'hour', 60 * MINUTE],
  [1, 'day', 24 * 60 * MINUTE],
  [3, 'day', 24 * 60 * MINUTE],
  [1, 'week', 7 * 24 * 60 * MINUTE],
];

/** @param {number} maxlength @param {import('../dom.js').Props} props */
const lineField = (maxlength, props) => h('input', { maxlength, dir: 'auto', autocomplete: 'off', ...props });

/** Its value is the duration in ms, or 0. @param {Ui} ui */
function durationField({ t, texts }) {
  const words = new Intl.RelativeTimeFormat(texts.locale);
  const choices = DURATIONS.map(([n, unit, ms]) => h('option', { value: n * ms }, words.format(n, unit)));
  return h('select', {}, h('option', { value: 0 }, t('poll.endless')), choices);
}

/** @param {Ui} ui @param {(poll: import('../../../sdk/js/host/polls.js').NewPoll) => void} send */
export function askPoll(ui, send) {
  const { t } = ui;
  const question = lineField(POLL_LIMITS.question, { autofocus: true, required: true, enterkeyhint: 'next' });
  /** @type {HTMLInputElement[]} */
  const options = [];
  const list = h('div', { class: 'poll-fields' });
  const multiple = h('input', { type: 'checkbox' });
  const duration = durationField(ui);
  const submitButton = h('button', { class: 'button primary', disabled: true }, t('compose.send'));
  const cancel = h('button', { type: 'button', class: 'button', onclick: () => opened.close() }, t('cancel'));

  const filled = () => options.map(({ value }) => value.trim()).filter(Boolean);

  function addOption() {
    const label = t('poll.option', { n: options.length + 1 });
    const field = lineField(POLL_LIMITS.option, { placeholder: label, 'aria-label': label, enterkeyhint: 'next' });
    options.push(list.appendChild(field));
  }

  /** Keeps an empty field after the last option. */
  function changed() {
    opened.hasInput = true;
    if (options.at(-1)?.value && options.length < POLL_LIMITS.maxOptions) addOption();
    submitButton.disabled = !question.value.trim() || filled().length < POLL_LIMITS.minOptions;
  }

  /** Enter goes to the next line, because a poll that was sent too early cannot be edited. @param {KeyboardEvent} e */
  function nextLine(e) {
    const lines = [question, ...options];
    const index = lines.findIndex((line) => line === e.target);
    if (e.key !== 'Enter' || isComposing(e) || index < 0) return;
    e.preventDefault();
    (lines[index + 1] ?? multiple).focus();
  }

  /** @param {SubmitEvent} e */
  function submit(e) {
    e.preventDefault();
    const ends = Number(duration.value) ? Math.round(ui.now()) + Number(duration.value) : null;
    send({ question: question.value, options: filled(), multiple: multiple.checked, ends });
    opened.close();
  }

  while (options.length < POLL_LIMITS.minOptions) addOption();
  const form = h(
    'form',
    { onsubmit: submit, oninput: changed, onkeydown: nextLine },
    h('label', { class: 'field' }, t('poll.question'), question),
    list,
    h('label', { class: 'poll-setting' }, t('poll.multiple'), multiple),
    h('label', { class: 'poll-setting' }, t('poll.end'), duration),
    h('p', { class: 'hint' }, t('poll.public')),
    h('div', { class: 'dialog-actions' }, cancel, submitButton),
  );
  const opened = dialog(ui, 'poll-dialog', t('poll.title'), form);
}

/**
 * @param {Ui} ui
 * @param {import('../../model/people.js').People} people
 * @param {import('../../../sdk/js/host/polls.js').Poll} poll
 */
export function showVoters(ui, people, { question, options }) {
  const sections = options.map(({ text, count, voters }) => {
    const title = [h('bdi', {}, text), ` · ${ui.t('poll.votes', { n: count })}`];
    return section(ui, people, title, voters);
  });
  const subject = h('p', { class: 'poll-question' }, h('bdi', {}, question));
  dialog(ui, 'info-dialog poll-dialog', ui.t('poll.title'), subject, ...sections);
}
