/**
 * A poll in its bubble. Its votes change in place, so that the votes of others do not disturb the focus.
 */

import { directionOf } from '../../language/direction.js';
import { h, icon, setText } from '../dom.js';
import { onFirstClick } from '../thread/gestures.js';

/** @typedef {import('../../model/types.js').Item} Item */

/**
 * @typedef {object} Votes
 * @property {number[]} counts of each option
 * @property {number} total the number of voters
 * @property {number[]} own the indexes of the user's choice
 * @property {boolean} canVote
 * @property {boolean} ended
 * @property {string} end its time; '': it has none
 */

const TICK = ['m6 12.5 4 4 8-9'];

/** @param {import('../ui.js').Ui} ui @param {string} text @param {() => void} toggle */
function optionView({ t }, text, toggle) {
  const count = h('span', { class: 'poll-count', 'aria-hidden': 'true' });
  const spokenCount = h('span', { class: 'sr-only' });
  const bar = h('span', { class: 'poll-bar' });
  const button = h(
    'button',
    { type: 'button', class: 'poll-option', onclick: onFirstClick(toggle) },
    h('span', { class: 'poll-mark' }, icon(TICK)),
    h('span', { class: 'poll-text' }, h('bdi', { dir: directionOf(text) }, text)),
    count,
    spokenCount,
    bar,
  );

  /** @param {Votes} votes @param {number} index */
  function update({ counts, total, own, canVote }, index) {
    button.ariaPressed = String(own.includes(index));
    button.ariaDisabled = String(!canVote);
    setText(count, t.number(counts[index]));
    setText(spokenCount, t('poll.votes', { n: counts[index] }));
    bar.style.setProperty('--hy-share', `${total && Math.round((100 * counts[index]) / total)}%`);
  }

  return { button, update };
}

/**
 * @param {{question: string, options: string[], multiple: boolean}} wording
 * @param {import('../thread/types.js').RowContext} context
 * @param {{toggle(item: Item, index: number): void, showVoters(item: Item): void}} actions
 * @returns {import('../thread/types.js').DrawnBody}
 */
export function drawPoll({ question, options, multiple }, { ui, item }, actions) {
  const { t } = ui;
  /** @type {Votes} */
  let shown;

  const views = options.map((text, i) => optionView(ui, text, () => shown.canVote && actions.toggle(item(), i)));
  const state = h('p', { class: 'poll-state' });
  const showVoters = () => shown.total > 0 && actions.showVoters(item());
  const voters = h('button', { type: 'button', class: 'link poll-voters', onclick: showVoters });
  const body = h(
    'div',
    { class: multiple ? 'poll poll-multiple' : 'poll', role: 'group', 'aria-label': question },
    h('p', { class: 'poll-question', dir: directionOf(question) }, question),
    state,
    views.map(({ button }) => button),
    voters,
  );

  /** @param {Votes} votes */
  function update(votes) {
    shown = votes;
    views.forEach((view, index) => view.update(votes, index));

    const end = votes.ended ? t('poll.ended') : votes.end && t('poll.ends', { time: votes.end });
    setText(state, [t(multiple ? 'poll.multiple' : 'poll.title'), end].filter(Boolean).join(' · '));
    setText(voters, t('poll.votes', { n: votes.total }));
    voters.ariaDisabled = String(votes.total === 0);
  }

  return { kind: 'poll', body, update };
}
