/**
 * What surrounds the views: the navigation, the choice of the app, and the login.
 */

import { h, icon } from '../../view/dom.js';
import { call, forgetToken } from '../api.js';
import { switchLanguage, t, term } from '../language.js';
import { button, choice } from '../parts/form.js';
import { actions, bdi, hint } from '../parts/layout.js';
import { hasUnsaved } from '../parts/leave.js';
import { routes } from '../routes.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Child} Child */

const logo = () => h('img', { src: 'logo.svg', alt: '', class: 'logo' });

/** @param {() => void} redraw */
function languageButton(redraw) {
  function change() {
    switchLanguage();
    redraw();
  }
  return button(t('language'), change, { class: 'link', name: 'language', lang: t('language.code') });
}

/** The page for those who are not signed in. @param {() => void} redraw @param {Child} content */
export function entrance(redraw, content) {
  const title = h('h1', { tabindex: -1 }, t('console'));
  return h('main', { class: 'entrance' }, h('div', { class: 'card' }, logo(), title, content), languageButton(redraw));
}

/** @param {View} view @param {Child} content */
export function shell(view, content) {
  const section = routes.get(view.name)?.parent ?? view.name;
  const main = h('main', { class: 'view' }, content);
  const skip = button(t('skip'), () => main.querySelector('h1')?.focus(), { class: 'button skip' });
  const brand = h('p', { class: 'brand' }, logo(), t('console'));
  const side = h(
    'header',
    { class: 'side' },
    skip,
    brand,
    appChoice(view, section),
    navigation(view, section),
    account(view),
  );
  return h('div', { class: 'shell' }, side, main);
}

/** @param {View} view @param {string} section */
function appChoice(view, section) {
  const { apps } = view.session;
  if (apps.length === 0) return null;
  const options = apps.map(({ key, name, disabled }) => [
    key,
    disabled ? t('app.disabled', { name: name || key }) : name || key,
  ]);
  if (!apps.some(({ key }) => key === view.app)) options.push([view.app, view.app]);
  /** @param {Event} event */
  function onchange(event) {
    const select = /** @type {HTMLSelectElement} */ (event.target);
    location.hash = view.href(section === 'app' ? view.name : section, { app: select.value });
    // The administrator may decide to stay.
    if (hasUnsaved()) select.value = view.app;
  }
  return choice(t('column.app'), 'chosen-app', options, { value: view.app, onchange });
}

/** @param {View} view @param {string} section */
function navigation(view, section) {
  const links = [...routes].map(([name, route]) => {
    if (!route.icon || !view.may(route.needs)) return null;
    return h(
      'a',
      { href: view.href(name), 'aria-current': name === section && 'page' },
      icon(route.icon),
      t(`nav.${name}`),
    );
  });
  return h('nav', { 'aria-label': t('nav') }, links);
}

/** @param {View} view */
function account(view) {
  const { login, node, version } = view.session;
  async function signOut() {
    await call('sign-out');
    forgetToken();
    location.replace(location.pathname);
  }
  return h(
    'div',
    { class: 'account' },
    h('p', {}, bdi(login.name)),
    hint(term('role', login.role)),
    hint(t('account.node', { node, version })),
    actions(languageButton(view.refresh), button(t('sign-out'), signOut, { class: 'link' })),
  );
}
