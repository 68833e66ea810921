/**
 * The dialogs in which users see and sign out their devices, and add one (docs/sign-in.md).
 */

import { isPassing } from '../base/errors.js';
import { listTime } from '../format.js';
import { home, post } from '../service/login.js';
import { copyText } from './clipboard.js';
import { confirm, dialog } from './dialogs.js';
import { fill, h, icon, svg } from './dom.js';

/**
 * @typedef {import('./ui.js').Ui} Ui
 * @typedef {{id: string, label: string, via: string, created: number, current: boolean}} Device
 * @typedef {{code: string, link: string, qr: {size: number, path: string}}} Offer
 * @typedef {(route: string, fields?: object) => Promise<any>} Ask
 */

/** Pause between two requests for the state of a code, ms. */
const POLL = 1000;
/** The light border that scanners need around a QR code, in modules. */
const QUIET_ZONE = 4;

/** @param {Ui} ui @param {import('../service/login.js').Login} login */
export function showDevices(ui, { token }) {
  const { t } = ui;
  /** @type {Ask} */
  const ask = (route, fields) => post(`/v1/devices/${route}`, { token, ...fields });

  const list = h('ul', { class: 'people' });
  const error = h('p', { class: 'error', role: 'alert' });
  const hint = h('p', { class: 'hint' }, h('span', { class: 'spinner', 'aria-hidden': 'true' }));
  const onAdd = () => addDevice(ui, ask).addEventListener('close', () => load());
  const add = h(
    'button',
    { type: 'button', class: 'start', hidden: true, onclick: onAdd },
    icon('plus'),
    t('devices.add'),
  );
  dialog(ui, 'info-dialog', t('devices.title'), h('div', { class: 'info' }, error, add, list, hint));

  /** @param {Promise<unknown>} [change] */
  async function load(change) {
    try {
      await change;
      const { devices, more, can_add: canAdd } = await ask('list');
      fill(error);
      fill(list, devices.map(row));
      fill(
        hint,
        more > 0 && `${t('devices.more', { n: more })} `,
        !canAdd && t(devices.length ? 'devices.cannot' : 'devices.unlisted'),
      );
      add.hidden = !canAdd;
    } catch (e) {
      fill(hint);
      fill(error, ui.explain(e));
    }
  }

  /** @param {Device} device */
  function row({ id, label, via, created, current }) {
    const name = label || t('devices.unknown');
    const since = listTime(created, Date.now(), ui.texts.locale, { yesterday: t('yesterday') });
    const signOut = async () => {
      if (!(await confirm(ui, t('devices.logout.confirm', { name }), t('logout')))) return;
      await load(ask('sign-out', { id }));
      ui.dialogs.at(-1)?.element.querySelector('button')?.focus();
    };

    const lines = h(
      'span',
      { class: 'person-text' },
      h('span', { class: 'person-name' }, name),
      h('span', { class: 'person-id' }, `${t(`devices.via.${via}`)} · ${since}`),
    );
    const signOutProps = {
      type: 'button',
      class: 'link',
      'aria-label': t('devices.logout', { name }),
      onclick: signOut,
    };
    const action = current ? h('span', { class: 'tag' }, t('devices.current')) : h('button', signOutProps, t('logout'));
    return h('li', { class: 'person' }, icon('device'), lines, action);
  }

  load();
}

/** @param {Ui} ui @param {Offer['qr']} qr */
function qrCode(ui, { size, path }) {
  const side = size + 2 * QUIET_ZONE;
  return svg(
    'svg',
    {
      class: 'qr',
      role: 'img',
      'aria-label': ui.t('devices.qr'),
      viewBox: `${-QUIET_ZONE} ${-QUIET_ZONE} ${side} ${side}`,
    },
    svg('path', { d: path }),
  );
}

/**
 * Adds a device in three steps. `begin` gets a one-time code, and shows it as a link and a QR code. `watch` polls until
 * another device has opened it. The user then compares a check number, and `allow` signs that device in. Closing the
 * dialog cancels the code.
 *
 * @param {Ui} ui
 * @param {Ask} ask
 */
function addDevice(ui, ask) {
  const { t } = ui;
  const body = h('div', { class: 'add-device', role: 'status' });
  const opened = dialog(ui, 'device-dialog', t('devices.add'), body);
  /** The code that can still be used, or ''. Changing it ends `watch`. */
  let code = '';
  const button = (/** @type {string} */ key, /** @type {() => void} */ onclick, kind = '') =>
    h('button', { type: 'button', class: `button ${kind}`, onclick }, t(key));

  /**
   * Shows a step. None of its buttons gets the focus, because a key that was meant for the last step must not confirm
   * the next.
   *
   * @param {...import('./dom.js').Child} children
   */
  function show(...children) {
    if (body.contains(ui.focused)) opened.element.querySelector('button')?.focus();
    fill(body, ...children);
  }

  /** @param {string} text */
  function end(text) {
    code = '';
    show(h('p', {}, text), button('devices.again', begin, 'primary'));
  }

  async function begin() {
    show(h('span', { class: 'spinner', 'aria-hidden': 'true' }));
    try {
      /** @type {Offer} */
      const offer = await ask('offer', { url: `${home()}/` });
      code = offer.code;
      if (!opened.open) return cancel();
      show(
        qrCode(ui, offer.qr),
        h('p', {}, t('devices.scan')),
        h('p', { class: 'hint' }, t('devices.valid')),
        h('input', { readonly: true, value: offer.link, 'aria-label': t('devices.link') }),
        button('devices.copy', () => copyText(ui, offer.link)),
      );
      await watch(offer.code);
    } catch (e) {
      end(ui.explain(e));
    }
  }

  /** Polls the state of a code until it is used, replaced or over. @param {string} watched */
  async function watch(watched) {
    let isRequestShown = false;
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, POLL));
      if (code !== watched) return;
      const status = await ask('status', { code }).catch((e) => (isPassing(e) ? { state: 'open' } : Promise.reject(e)));
      if (code !== watched || status.state === 'granted') return;
      if (status.state === 'expired' || status.state === 'refused') return end(t('error.code_expired.here'));

      if (status.state === 'requested' && !isRequestShown) {
        isRequestShown = true;
        showRequest(status);
      }
    }
  }

  /** @param {{label: string, check: string}} request `check` is also shown on the other device */
  function showRequest({ label, check }) {
    const refuse = button('devices.refuse', () => opened.close());
    show(
      h('p', {}, t('devices.request', { name: label || t('devices.unknown') })),
      h('p', { class: 'check' }, check),
      h('p', { class: 'hint' }, t('devices.compare')),
      h('div', { class: 'dialog-actions' }, refuse, button('devices.allow', allow, 'primary')),
    );
  }

  async function allow() {
    const confirmed = code;
    code = '';
    show(h('span', { class: 'spinner', 'aria-hidden': 'true' }));
    try {
      await ask('confirm', { code: confirmed, allow: true });
      show(
        h('p', {}, t('devices.added')),
        button('devices.done', () => opened.close(), 'primary'),
      );
    } catch (e) {
      end(ui.explain(e));
    }
  }

  function cancel() {
    if (code) ask('confirm', { code, allow: false }).catch(() => {}); // it expires anyway
    code = '';
  }

  opened.addEventListener('close', cancel);
  begin();
  return opened;
}
