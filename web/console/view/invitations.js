/**
 * The result of inviting a list: the links, and the people who have got none.
 */

import { fill, h } from '../../view/dom.js';
import { dateTime, t } from '../language.js';
import { ask } from '../parts/dialog.js';
import { button } from '../parts/form.js';
import { actions, bdi, card, code, errorText, note } from '../parts/layout.js';
import { guardLinks } from '../parts/leave.js';
import { localTable } from '../parts/pages.js';
import { fullName } from '../parts/people.js';
import { copyButton, downloadCsv } from '../parts/transfer.js';

/** @typedef {import('../types.js').Invitation & {expires?: number}} Result */

/** Whether the id belongs to an existing user. `name` is then the name of that user. @param {Result} result */
export const isTaken = ({ error }) => error?.code === 'user_exists';

/** @param {Result} result */
function outcome({ id, name, error, isNew }) {
  if (!error) return isNew ? t('invite.new') : t('invite.known');
  const reason = error.reason ?? error.code;
  if (reason === 'user_exists') return t('invite.taken', { name: name || id });
  return reason === error.code ? `${errorText(reason)}${t('space')}${error.message}` : errorText(reason);
}

/** @param {Result[]} people @param {() => Promise<void>} submit */
function askToInviteAgain(people, submit) {
  const fields = localTable(people, {
    columns: [t('column.user'), t('column.person')],
    cells: ({ id, name }) => [code(id), bdi(name)],
    empty: '',
  });
  ask(t('invite.existing.title', { n: people.length }), t('invite.existing.text'), {
    fields,
    label: t('invite.existing'),
    submit,
    isDanger: true,
  });
}

/**
 * Shows the results. Leaving the view asks first, until each link was copied or downloaded.
 * @param {Result[]} results
 * @param {(ids: string[]) => Promise<Result[]>} inviteAgain makes links for existing users
 * @param {AbortSignal} signal of the view
 */
export function invitationList(results, inviteAgain, signal) {
  const element = h('div', { class: 'stack', tabindex: -1 });
  /** Those whose link was copied or downloaded. @type {Set<Result>} */
  const saved = new Set();
  const markKept = (/** @type {Result[]} */ some) => some.forEach((result) => saved.add(result));
  guardLinks(() => results.some((result) => result.link && !saved.has(result)), signal);

  /** @param {Result[]} people */
  const offerAgain = (people) =>
    askToInviteAgain(people, async () => {
      const renewed = new Map((await inviteAgain(people.map(({ id }) => id))).map((result) => [result.id, result]));
      results = [...renewed.values(), ...results.filter(({ id }) => !renewed.has(id))];
      fill(element, resultCard(results, markKept, offerAgain));
    });
  fill(element, resultCard(results, markKept, offerAgain));
  return element;
}

/**
 * @param {Result[]} results
 * @param {(some: Result[]) => void} markKept
 * @param {(people: Result[]) => void} offerAgain
 */
function resultCard(results, markKept, offerAgain) {
  const invited = results.filter(({ link }) => link);
  const taken = results.filter(isTaken);
  const failed = results.filter((result) => !result.link && !isTaken(result));
  const columns = [t('column.user'), t('column.person'), t('column.result'), t('column.invitation')];

  function save() {
    downloadCsv('invitations.csv', [
      columns,
      ...results.map((result) => [result.id, result.name ?? '', outcome(result), result.link ?? '']),
    ]);
    markKept(invited);
  }

  /** @param {Result} result */
  function linkCell(result) {
    if (isTaken(result)) {
      const props = { class: 'link', 'aria-label': `${t('invite.again')}: ${fullName(result)}` };
      return button(t('invite.again'), () => offerAgain([result]), props);
    }
    if (!result.link) return null;
    const copy = copyButton(result.link, t('copy'), { class: 'link' }, () => markKept([result]));
    return h('span', { class: 'link-cell' }, h('code', {}, result.link), copy);
  }

  // Each line begins with its link, so that a spreadsheet finds no formula in it.
  const allLinks = invited.map((result) => `${result.link} ${fullName(result).replace(/\p{Cc}/gu, ' ')}`).join('\n');
  const buttons = actions(
    invited.length > 0 && [
      button(t('csv'), save, { class: 'button primary' }),
      copyButton(allLinks, t('copy.all'), {}, () => markKept(invited)),
    ],
    taken.length > 0 && button(t('invite.existing.all'), () => offerAgain(taken)),
  );
  const list = localTable([...failed, ...taken, ...invited], {
    columns,
    cells: (result) => [code(result.id), bdi(result.name ?? ''), bdi(outcome(result)), linkCell(result)],
    empty: '',
  });

  return card(
    t('invite.done', { n: invited.length }),
    failed.length > 0 && note('bad', t('invite.failed', { n: failed.length })),
    taken.length > 0 && note('bad', t('invite.taken.some', { n: taken.length })),
    invited.length > 0 && note('plain', t('invite.keep', { time: dateTime(invited[0].expires ?? 0) })),
    buttons,
    list,
  );
}
