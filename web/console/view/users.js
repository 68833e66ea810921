/**
 * The users of an app.
 */

import { t } from '../language.js';
import { choice, field, searchForm } from '../parts/form.js';
import { card, code, heading, time } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { userLink, userState } from '../parts/people.js';
import { inviteButtons } from './invite.js';

/** @param {import('../types.js').View} view */
export async function usersView(view) {
  const { text, state } = view.params;
  const states = [
    ['', t('users.all')],
    ['banned', t('users.banned')],
    ['removed', t('user.removed')],
  ];
  const search = searchForm(view, [
    field(t('search.text'), 'text', { type: 'search', value: text }),
    choice(t('column.state'), 'state', states, { value: state }),
  ]);
  /** @param {unknown} after */
  async function load(after) {
    const { users, next } = await view.call('users.list', { text, state, after });
    return { rows: users, next };
  }
  const list = await pagedTable(load, {
    columns: [t('column.person'), t('column.user'), t('column.state'), t('column.registered')],
    cells: (user) => [userLink(view, user.id, user.name), code(user.id), userState(user), time(user.registered)],
    empty: t('users.empty'),
  });
  return [heading(t('nav.users'), inviteButtons(view)), card('', search, list)];
}
