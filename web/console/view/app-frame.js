/**
 * What the views of an app share: the title, the tabs, and the button that creates another app.
 */

import { h } from '../../view/dom.js';
import { call } from '../api.js';
import { listOf, t } from '../language.js';
import { ask, tell } from '../parts/dialog.js';
import { button, choice, field } from '../parts/form.js';
import { bdi, heading, hint, note, phrase } from '../parts/layout.js';
import { copyable } from '../parts/transfer.js';

/** @typedef {import('../types.js').View} View */

/** The routes, and the operations that they need. */
const TABS = [
  ['app', 'apps.show'],
  ['webhooks', 'apps.show'],
  ['words', 'words.list'],
  ['api', 'api.call'],
];

/** @param {View} view @param {...import('../types.js').Simple} content */
export function appFrame(view, ...content) {
  const tabs = TABS.filter(([, needs]) => view.may(needs)).map(([name]) => {
    return h('a', { href: view.href(name), 'aria-current': name === view.name && 'page' }, t(`tab.${name}`));
  });
  return [
    heading(bdi(view.appName), createAppButton(view)),
    h('nav', { class: 'tabs', 'aria-label': t('nav.app') }, tabs),
    ...content,
  ];
}

/**
 * @param {string} name of the app @param {string} key @param {string} secret
 * @param {string[]} [unreachable] the nodes that have not confirmed a new secret
 */
export function tellSecret(name, key, secret, unreachable = []) {
  tell(
    phrase('secret.title', name),
    unreachable.length > 0 && note('bad', t('unconfirmed', { nodes: listOf(unreachable) })),
    h('h3', {}, t('app.key')),
    copyable(key),
    h('h3', {}, t('app.secret')),
    copyable(secret),
    hint(t('secret.text')),
  );
}

function policyField() {
  const policies = [
    ['public', t('choice.public')],
    ['trusted', t('choice.trusted')],
  ];
  return choice(t('setting.policy'), 'policy', policies, { value: 'public', help: t('setting.policy.help') });
}

/** @param {View} view */
export function createAppButton(view) {
  /** @param {import('../types.js').Values} values */
  async function submit({ name, key, policy }) {
    const created = await call('apps.create', {
      name,
      key: key || undefined,
      policy,
    });
    tellSecret(name, created.key, created.secret);
    view.go(view.name, { app: created.key });
  }
  function question() {
    const fields = [
      field(t('setting.name'), 'name', { required: true }),
      field(t('app.key'), 'key', { help: t('app.key.help') }),
      policyField(),
    ];
    ask(t('apps.create'), t('start.app.text'), { fields, label: t('create'), submit });
  }
  return (
    view.may('apps.create') && button(t('apps.create'), question, { class: view.app ? 'button' : 'button primary' })
  );
}
