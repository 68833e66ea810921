/**
 * The groups of an app.
 */

import { asFailure, Failure } from '../api.js';
import { t } from '../language.js';
import { ask } from '../parts/dialog.js';
import { button, field, listArea, searchForm } from '../parts/form.js';
import { card, heading } from '../parts/layout.js';
import { idsIn } from '../parts/lists.js';
import { pagedTable } from '../parts/pages.js';
import { groupColumns, userField } from '../parts/people.js';

/** @typedef {import('../types.js').View} View */

export const membersField = () => listArea(t('members'), 'users', { help: t('ids.help', { n: 1000 }) });

/** @param {View} view */
export async function groupsView(view) {
  const { text, user } = view.params;
  const search = searchForm(view, [
    field(t('search.text'), 'text', { type: 'search', value: text }),
    userField(view, t('groups.member'), 'user', { value: user }),
  ]);
  /** @param {unknown} after */
  async function load(after) {
    const { groups, next } = await view.call('groups.list', { text, user, after });
    return { rows: groups, next };
  }
  return [
    heading(
      t('nav.groups'),
      view.may('groups.add') && button(t('groups.create'), () => createGroup(view), { class: 'button primary' }),
    ),
    card('', search, await pagedTable(load, groupColumns(view))),
  ];
}

/** @param {View} view @param {string} group */
async function exists(view, group) {
  try {
    await view.call('groups.show', { group, limit: 1 });
    return true;
  } catch (error) {
    if (asFailure(error).code === 'unknown_group') return false;
    throw error;
  }
}

/** @param {View} view */
function createGroup(view) {
  /** @param {import('../types.js').Values} values */
  async function submit({ group, name, users }) {
    // The operation would add the members to an existing group.
    if (await exists(view, group)) throw new Failure('group_exists');
    await view.call('groups.add', { group, name, users: idsIn(users) });
    view.go('group', { id: group });
  }
  const fields = [
    field(t('groups.name'), 'name', { required: true }),
    field(t('column.group'), 'group', { required: true }),
    membersField(),
  ];
  ask(t('groups.create'), t('groups.create.text'), { fields, label: t('create'), submit });
}
