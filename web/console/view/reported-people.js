/**
 * The people whom users have reported, and what an administrator can do about each. A case has all reports
 * about one person.
 */

import { h } from '../../view/dom.js';
import { t } from '../language.js';
import { excerpt } from '../parts/content.js';
import { operation } from '../parts/dialog.js';
import { actions, bdi, card, code, facts, hint } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { runningPenalties, withPenalties } from '../parts/penalties.js';
import { fullName, userLink } from '../parts/people.js';
import { reportedPicture } from '../parts/reported-file.js';
import { reportersCell } from '../parts/reporters.js';
import { profileFacts } from './contacts.js';
import { banOptions, resetProfileButton } from './user.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').PersonCase} PersonCase */

/** Rows in a page. The reported messages follow them. */
const PAGE_SIZE = 10;

/** There is no card if nobody is reported. @param {View} view */
export async function reportedPeopleCard(view) {
  if (!view.may('reports.people')) return null;
  const first = await view.call('reports.people', { limit: PAGE_SIZE });
  if (first.cases.length === 0) return null;

  /** @param {unknown} after */
  async function load(after) {
    const { cases, next } =
      after === undefined ? first : await view.call('reports.people', { after, limit: PAGE_SIZE });
    return { rows: await withPenalties(view, cases, ({ user }) => ({ user: user.id })), next };
  }
  const list = await pagedTable(load, {
    columns: [t('column.person'), t('reports.copy'), t('reports.by'), ''],
    cells: (reportCase) => caseCells(view, reportCase),
    empty: t('reports.empty'),
  });
  list.classList.add('cases', 'people');
  return card(t('reports.people'), hint(t('reports.people.text')), list);
}

/** @param {View} view @param {PersonCase & {ends: import('../types.js').Ends}} reportCase */
function caseCells(view, reportCase) {
  const { id, user, copies, ends } = reportCase;
  const person = h(
    'div',
    {},
    userLink(view, user.id, user.name),
    h('p', { class: 'detail' }, code(user.id)),
    runningPenalties(ends),
  );
  const blocks = copies.map((copy) => copyBlock(view, id, copy));
  return [person, h('div', { class: 'stack' }, blocks), reportersCell(view, reportCase), caseButtons(view, reportCase)];
}

/** @param {View} view @param {string} id of the case @param {PersonCase['copies'][number]} copy */
function copyBlock(view, id, { name, portraitUri, file, profile }) {
  const fields = facts([
    [t('reports.name'), name ? bdi(name) : t('reports.name.none')],
    [t('reports.portrait'), portraitUri && code(portraitUri)],
    ...(profile ? profileFacts(profile) : []),
  ]);
  return h('div', {}, excerpt(fields), file && reportedPicture(view, { id, file }));
}

/** @param {View} view @param {PersonCase} reportCase */
function caseButtons(view, { id, user }) {
  return actions(
    resetProfileButton(view, user, { isInRow: true }),
    operation(view, 'users.ban', { key: 'reports.ban', ...banOptions(user), isInRow: true }),
    operation(view, 'reports.close', {
      key: 'reports.close-person',
      target: fullName(user),
      request: () => ({ id }),
      isInRow: true,
    }),
  );
}
