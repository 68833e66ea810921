/**
 * Who can use the console: logins, and links that are not used yet.
 */

import { call } from '../api.js';
import { dateTime, DAY, HOUR, t, term } from '../language.js';
import { ask, operation, reportReach, tell } from '../parts/dialog.js';
import { button, choice, durations, field } from '../parts/form.js';
import { badge, bdi, card, code, heading, hint, note, phrase, time } from '../parts/layout.js';
import { localTable } from '../parts/pages.js';
import { copyable } from '../parts/transfer.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Login} Login */

const ROLES = ['read', 'app', 'all'];

/** @param {View} view */
export async function accessView(view) {
  const { logins } = await call('logins.list');
  /** @param {Login[]} rows @param {string} empty */
  const list = (rows, empty) =>
    localTable(rows, {
      columns: [t('column.person'), t('column.role'), t('column.by'), t('column.created'), t('column.expires'), ''],
      cells: (login) => cells(view, login),
      empty,
    });

  const signedIn = logins.filter(({ isLink }) => !isLink);
  const links = logins.filter(({ isLink }) => isLink);
  const add = view.may('logins.link') && button(t('access.add'), () => createLink(view), { class: 'button primary' });
  return [
    heading(t('nav.access'), add),
    card(t('access.logins'), list(signedIn, t('none'))),
    card(t('access.links'), list(links, t('access.links.empty'))),
  ];
}

/** @param {View} view @param {Login} login */
function cells(view, { id, name, role, app, via, by, created, expires }) {
  // Logins belong to no app.
  const revoke = operation({ ...view, call }, 'logins.revoke', {
    target: name,
    request: () => ({ id }),
    done: reportReach('unconfirmed'),
    isDanger: true,
    isInRow: true,
  });
  return [
    [bdi(name), ' ', id === view.session.login.id && badge('plain', t('access.own'))],
    [term('role', role), ' ', app && code(app)],
    by ? bdi(by) : term('via', via),
    time(created),
    time(expires),
    revoke,
  ];
}

/** @param {View} view */
function createLink(view) {
  const { apps, consoleAddress } = view.session;
  const appOptions = apps.map(({ key, name }) => [key, name || key]);
  const appChoice = choice(t('column.app'), 'app', appOptions, { value: view.app });
  appChoice.hidden = true;
  /** @param {Event} event */
  function onchange(event) {
    appChoice.hidden = /** @type {HTMLSelectElement} */ (event.target).value !== 'app';
  }

  /** @param {import('../types.js').Values} values */
  async function submit({ name, role, app, expires }) {
    const { link, login } = await call('logins.link', {
      name,
      role,
      app: role === 'app' ? app : undefined,
      expires: Number(expires),
    });
    tell(
      phrase('access.for', name),
      copyable(`${consoleAddress ?? location.origin + location.pathname}#link=${link}`),
      hint(t('link.once', { time: dateTime(login.expires) })),
      !consoleAddress && note('plain', t('access.private')),
    );
    view.refresh();
  }

  const roleOptions = ROLES.map((role) => [role, t(`role.${role}`)]);
  const fields = [
    field(t('column.person'), 'name', { required: true, help: t('access.name.help') }),
    choice(t('column.role'), 'role', roleOptions, { help: t('access.role.help'), onchange }),
    appChoice,
    choice(t('valid'), 'expires', durations(HOUR / 4, HOUR, DAY, 7 * DAY)),
  ];
  ask(t('access.add'), t('access.add.text'), { fields, label: t('link.create'), submit });
}
