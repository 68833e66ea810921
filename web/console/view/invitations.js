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
 * @param {Result[]} results
 * @param {(ids: string[]) => Promise<Result[]>} inviteAgain makes links for existing users
 * @param {AbortSignal} signal of the view
 */
export function invitationList(results, inviteAgain, signal) {
  const element = h('div', { class: 'stack', tabindex: -1 });
  /** Those whose link was copied or downloaded. @type {Set<Result>} */
  const saved = new Set();
  const markSaved = (/** @type {Result[]} */ some) => some.forEach((one) => saved.add(one));
  guardLinks(() => results.some((one) => one.link && !saved.has(one)), signal);

  /** @param {Result[]} people */
  const offer = (people) =>
    askToInviteAgain(people, async () => {
      const renewed = new Map((await inviteAgain(people.map(({ id }) => id))).map((one) => [one.id, one]));
      results = [...renewed.values(), ...results.filter(({ id }) => !renewed.has(id))];
      fill(element, resultCard(results, markSaved, offer));
    });
  fill(element, resultCard(results, markSaved, offer));
  return element;
}

/** @param {Result[]} results @param {(some: Result[]) => void} markSaved @param {(people: Result[]) => void} offer */
function resultCard(results, markSaved, offer) {
  const invited = results.filter(({ link }) => link);
  const taken = results.filter(isTaken);
  const failed = results.filter((one) => !one.link && !isTaken(one));
  const columns = [t('column.user'), t('column.person'), t('column.result'), t('column.invitation')];
  function save() {
    downloadCsv('invitations.csv', [
      columns,
      ...results.map((one) => [one.id, one.name ?? '', outcome(one), one.link ?? '']),
    ]);
    markSaved(invited);
  }
  /** @param {Result} one */
  function linkCell(one) {
    if (isTaken(one))
      return button(t('invite.again'), () => offer([one]), {
        class: 'link',
        'aria-label': `${t('invite.again')}: ${fullName(one)}`,
      });
    return (
      one.link &&
      h(
        'span',
        { class: 'link-cell' },
        h('code', {}, one.link),
        copyButton(one.link, t('copy'), { class: 'link' }, () => markSaved([one])),
      )
    );
  }
  // Each line begins with its link, so that a spreadsheet finds no formula in it.
  const all = invited.map((one) => `${one.link} ${fullName(one).replace(/\p{Cc}/gu, ' ')}`).join('\n');
  return card(
    t('invite.done', { n: invited.length }),
    failed.length > 0 && note('bad', t('invite.failed', { n: failed.length })),
    taken.length > 0 && note('bad', t('invite.taken.some', { n: taken.length })),
    invited.length > 0 && note('plain', t('invite.keep', { time: dateTime(invited[0].expires ?? 0) })),
    actions(
      invited.length > 0 && [
        button(t('csv'), save, { class: 'button primary' }),
        copyButton(all, t('copy.all'), {}, () => markSaved(invited)),
      ],
      taken.length > 0 && button(t('invite.existing.all'), () => offer(taken)),
    ),
    localTable([...failed, ...taken, ...invited], {
      columns,
      cells: (one) => [code(one.id), bdi(one.name ?? ''), bdi(outcome(one)), linkCell(one)],
      empty: '',
    }),
  );
}
