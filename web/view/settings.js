/**
 * The menu with the user's profile and the settings of this browser, and the question about notifications.
 */

import { t } from '../language.js';
import { byId, toast } from './dom.js';
import { openMenu } from './menu.js';
import { editProfile } from './profile.js';

export class SettingsView {
  #question = byId('ask', HTMLElement);
  #button = byId('settings', HTMLElement);

  /** @param {import('../service/alerts.js').Alerts} alerts @param {(e: unknown) => string} explain @param {import('../service/profile.js').Profile} profile */
  constructor(alerts, explain, profile) {
    this.profile = profile;
    this.alerts = alerts;
    this.explain = explain;
    this.#button.addEventListener('click', () => openMenu(this.#button, this.#actions(), t('settings')));
    byId('ask-yes', HTMLElement).addEventListener('click', () => this.#answer(true));
    byId('ask-no', HTMLElement).addEventListener('click', () => this.#answer(false));
  }

  /** Shows the question unless the user has answered it. */
  ask() {
    this.#question.hidden = !this.alerts.shouldAsk;
  }

  /** @returns {import('./menu.js').Action[]} */
  #actions() {
    const { alerts, profile } = this;
    const { muted, client: { pushEnabled } } = alerts;
    /** @type {import('./menu.js').Action} */
    const edit = { label: t('profile'), icon: 'person', run: () => editProfile(profile, this.explain) };
    return [
      ...(profile.may('name') || profile.may('portrait') ? [edit] : []),
      { label: t(muted ? 'sound.on' : 'sound.off'), icon: muted ? 'sound' : 'silent', run: () => {
        alerts.muted = !muted;
        alerts.sound();
      } },
      { label: t(pushEnabled ? 'push.off' : 'push.on'), icon: pushEnabled ? 'mute' : 'bell', run: () => this.#answer(!pushEnabled) },
    ];
  }

  /** @param {boolean} wanted whether the user wants notifications */
  async #answer(wanted) {
    if (this.#question.contains(document.activeElement)) this.#button.focus();
    this.#question.hidden = true;
    try {
      if (!wanted) await this.alerts.disable();
      else if (!this.alerts.canNotify) toast(t(isSecureContext ? 'push.unsupported' : 'push.insecure'));
      else toast(t((await this.alerts.enable()) ? 'push.enabled' : 'push.denied'));
    } catch (e) {
      toast(`${t('push.failed')} ${this.explain(e)}`);
    }
  }
}
