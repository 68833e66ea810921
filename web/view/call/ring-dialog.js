/**
 * The dialog in which a user chooses whom a group call rings.
 */

import { ringable } from '../../model/call-members.js';
import { titleKey } from '../../model/calls.js';
import { dialog } from '../dialogs.js';
import { h, setText } from '../dom.js';
import { PeoplePicker } from '../people-picker.js';

/** The list shows this many members. The search finds the others. */
const LISTED = 50;

/**
 * @param {import('../../chat/assembly.js').Needs<'store' | 'groups'>} page
 * @param {string} key
 * @param {string[]} present are left out
 * @returns {import('../people-picker.js').PeopleSource}
 */
function membersOf({ store: { people }, groups }, key, present) {
  let hasMore = false;
  const listed = (/** @type {string} */ text) => {
    const found = ringable(people, key, text).filter(({ id }) => !present.includes(id));
    hasMore = found.length > LISTED || people.group(key)?.more === true;
    return found.slice(0, LISTED);
  };

  return {
    async suggest() {
      await groups.reloadMembers(key);
      return listed('');
    },
    async find(text) {
      await groups.loadManyMembers(key);
      return listed(text);
    },
    hint: () => '',
    idsOnly: () => false,
    incomplete: () => hasMore,
    friends: async () => undefined,
  };
}

/**
 * @param {import('../ui.js').Ui} ui
 * @param {import('../../chat/assembly.js').Needs<'store' | 'groups'>} page
 * @param {{key: string, isVideo: boolean, max: number, present?: string[]}} call `max`: how many can be rung. `present`:
 *   the users who are in it or are being rung, if it runs already
 * @param {(users: string[]) => void} ring
 */
export function chooseWhomToRing(ui, page, { key, isVideo, max, present }, ring) {
  const { t } = ui;
  const onclick = () => {
    opened.close();
    ring(picker.chosen.map(({ id }) => id));
  };
  const label = t(present ? 'call.invite' : 'call.start');
  const submit = h('button', { type: 'button', class: 'button primary call-start', onclick }, label);

  const count = h('span', { class: 'call-ring-count', role: 'status' });
  const change = (/** @type {unknown[]} */ chosen) => {
    setText(count, t('call.ring.count', { n: chosen.length, max }));
    submit.disabled = present !== undefined && chosen.length === 0;
  };
  const source = membersOf(page, key, present ?? []);
  const picker = new PeoplePicker(ui, { source, label: t('list.search'), several: true, max, change });
  change([]);

  const opened = dialog(
    ui,
    'picker-dialog call-ring',
    t(titleKey({ isVideo })),
    h('p', { class: 'hint' }, t('call.ring.hint')),
    picker.element,
    h('div', { class: 'dialog-actions' }, count, submit),
  );
  // On a touch screen, the keyboard would cover the members.
  if (matchMedia('(pointer: fine)').matches) picker.input.focus();
  return opened;
}
