/**
 * The login: a form, the buttons of providers, an invitation, or the code of another device.
 */

import { fill, h, setText } from './dom.js';

/** @typedef {import('./ui.js').Ui} Ui */

export class LoginView {
  /** Whether it has asked the user for something. A stored login does not. */
  #hadFocus = false;
  /** @type {'name' | 'token' | ''} */
  #mode = '';
  /** @type {{provider: import('../service/login.js').Provider, button: HTMLButtonElement}[]} */
  #providers = [];
  /** Whether the form for a token is behind a link, because there are providers or a login. */
  #isFolded = false;
  /** Whether the browser has a login that the server refuses at the moment. */
  #isSuspended = false;
  /** Who is invited, and whose login that would end. Without a name, it is the code of another device. @type {{name: string, current: string} | null} */
  #invitation = null;
  /** The digits that the other device has to confirm. */
  #check = '';
  #hasExpired = false;
  #joining = h('p', { class: 'login-join', hidden: true });
  /** Functions, because the language can change. @type {() => string} */
  #error = () => '';
  /** @type {() => string} */
  #status = () => '';

  /**
   * @param {Ui} ui
   * @param {object} actions
   * @param {(value: string) => void} actions.submit
   * @param {() => void} actions.retry the server was unreachable
   * @param {() => void} actions.cancel
   * @param {() => void} actions.logout
   * @param {(app: string) => void} actions.signIn
   * @param {() => void} actions.accept the invitation
   * @param {() => void} actions.decline
   * @param {() => boolean} actions.hasJoinLink whether a link to a group waits for the login
   */
  constructor(ui, actions) {
    const { t, byId } = ui;
    this.ui = ui;
    this.actions = actions;
    this.accept = byId('login-accept', HTMLButtonElement);
    this.other = byId('login-other', HTMLButtonElement);
    this.root = byId('login', HTMLElement);
    this.form = byId('login-form', HTMLFormElement);
    this.input = byId('login-input', HTMLInputElement);
    this.button = byId('login-go', HTMLButtonElement);
    this.retry = byId('login-retry', HTMLButtonElement);
    this.cancel = byId('login-cancel', HTMLButtonElement);
    this.leave = byId('login-leave', HTMLButtonElement);
    byId('login-invitation', HTMLElement).before(this.#joining);
    this.leave.addEventListener('click', () => actions.logout());
    this.form.addEventListener('submit', (e) => {
      e.preventDefault();
      if (!this.#mode || this.root.classList.contains('busy')) return;
      const value = this.input.value.trim();
      if (value) actions.submit(value);
      else this.fail(() => t(`login.${this.#mode}.empty`));
    });
    this.input.addEventListener('input', () => this.fail(() => ''));
    this.retry.addEventListener('click', () => actions.retry());
    this.cancel.addEventListener('click', () => actions.cancel());
    this.accept.addEventListener('click', () => actions.accept());
    byId('login-decline', HTMLElement).addEventListener('click', () => actions.decline());
    this.other.addEventListener('click', () => {
      this.#isFolded = false;
      this.fail(() => '');
      this.input.focus();
    });
  }

  /**
   * Shows the form for a name or a token.
   *
   * @param {'name' | 'token' | ''} mode '' while it is not known
   * @param {string} [value]
   * @param {import('../service/login.js').Provider[]} [providers]
   */
  show(mode, value = '', providers = []) {
    const { byId } = this.ui;
    this.#invitation = null;
    this.#check = '';
    this.#isSuspended = this.#hasExpired = false;
    this.#isFolded = mode === 'token' && providers.length > 0;
    this.#providers = providers.map((provider) => ({
      provider, button: h('button', { type: 'button', class: 'button primary wide', onclick: () => this.actions.signIn(provider.app) }),
    }));
    fill(byId('login-providers', HTMLElement), this.#providers.map(({ button }) => button));
    this.root.hidden = false;
    this.root.classList.remove('busy');
    this.#mode = mode;
    this.#status = () => '';
    this.input.value = value;
    this.input.type = mode === 'token' ? 'password' : 'text';
    this.input.maxLength = mode === 'token' ? 4096 : 64;
    this.input.autocomplete = mode === 'token' ? 'off' : 'username';
    this.render();
    this.#focus();
    if (mode && !this.#isFolded) this.input.select();
  }

  /** Asks whether to accept an invitation. @param {string} name @param {string} current the user who is logged in, or '' */
  invite(name, current) {
    this.show('');
    this.#invitation = { name, current };
    this.render();
    this.#focus();
  }

  /** Asks whether to log in with the code of another device. @param {string} current the user who is logged in, or '' */
  offerDevice(current) {
    this.invite('', current);
  }

  /** @param {string} name of the user @param {string} check */
  awaitDevice(name, check) {
    this.#check = check;
    this.busy(() => this.ui.t('device.confirm', { name }));
  }

  /** Explains why the server refuses the stored login. The other ways to log in stay available. @param {() => string} text */
  suspend(text) {
    this.#isSuspended = true;
    this.#isFolded = this.#mode === 'token';
    this.fail(text);
  }

  /** Explains that the stored login has expired, and offers to remove it. @param {() => string} text */
  expire(text) {
    this.#hasExpired = true;
    this.fail(text);
  }

  #focus() {
    this.#hadFocus = true;
    if (this.#invitation) this.accept.focus();
    else if (this.#isFolded) (this.#isSuspended ? this.retry : this.#providers[0].button).focus();
    else if (this.#mode) this.input.focus();
  }

  hide() {
    this.root.hidden = true;
    this.input.value = '';
    // The chat first chooses its screen.
    if (this.#hadFocus) queueMicrotask(() => this.#focusChat());
  }

  /** A narrow page shows either the list's heading or the messages. */
  #focusChat() {
    const places = /** @type {NodeListOf<HTMLElement>} */ (this.ui.frame.querySelectorAll('#side h1, #log'));
    [...places].find((place) => place.offsetParent)?.focus({ preventScroll: true });
  }

  /** Shows a status while the page waits for the server. @param {() => string} status */
  busy(status) {
    this.root.hidden = false;
    this.root.classList.add('busy');
    this.#status = status;
    this.#error = () => '';
    this.render();
  }

  /** @param {() => string} text */
  fail(text) {
    this.root.classList.remove('busy');
    this.#status = () => '';
    this.#error = text;
    this.render();
    if (text()) this.#focus();
  }

  render() {
    const { t, byId } = this.ui;
    const mode = this.#mode;
    const busy = this.root.classList.contains('busy');
    const error = this.#error();
    this.#renderChoices(busy);
    Object.assign(this.#joining, { hidden: busy || !this.actions.hasJoinLink(), textContent: t('login.join') });
    Object.assign(byId('login-check', HTMLElement), { hidden: !busy || !this.#check, textContent: this.#check });
    this.form.hidden = !mode || this.#isFolded || (busy && this.#status() !== t('login.busy'));
    const suspended = this.#isSuspended && !busy;
    this.retry.hidden = !suspended && (Boolean(mode || this.#invitation) || busy || !error);
    this.leave.hidden = !suspended && (!this.#hasExpired || busy);
    this.cancel.hidden = !busy;
    this.input.readOnly = busy;
    this.input.setAttribute('aria-invalid', String(Boolean(error && mode)));
    this.button.disabled = busy;
    setText(byId('login-status', HTMLElement), this.#status());
    setText(byId('login-error', HTMLElement), error);
    setText(byId('login-note', HTMLElement), suspended ? t('login.kept') : mode === 'name' && !busy ? t('login.local') : '');
    if (!mode) return;
    setText(byId('login-label', HTMLElement), t(`login.${mode}`));
    setText(byId('login-hint', HTMLElement), t(`login.${mode}.hint`));
    setText(this.button, t(mode === 'name' ? 'login.start' : 'login.connect'));
  }

  /** @param {boolean} busy */
  #renderChoices(busy) {
    const { t, byId } = this.ui;
    const invitation = this.#invitation;
    byId('login-invitation', HTMLElement).hidden = !invitation || busy;
    byId('login-providers', HTMLElement).hidden = !this.#providers.length || busy;
    this.other.hidden = !this.#isFolded || busy;
    this.button.classList.toggle('primary', !this.#providers.length);
    for (const { provider, button } of this.#providers) {
      const name = provider.label || (this.#providers.length > 1 ? provider.app : '');
      setText(button, t(name ? 'login.provider' : 'login.provider.unnamed', { name }));
    }
    setText(this.accept, t(invitation?.name === '' ? 'device.accept' : 'invitation.accept'));
    if (!invitation) return;
    const lines = [t(invitation.name ? 'invitation.text' : 'device.text', invitation), invitation.current && t('invitation.replaces', invitation)];
    setText(byId('login-invited', HTMLElement), lines.filter(Boolean).join('\n'));
  }
}
