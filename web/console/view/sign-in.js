/**
 * Signs in with a link, or at the OpenID Connect provider.
 */

import { session } from '../../base/storage.js';
import { h } from '../../view/dom.js';
import { asFailure, call, Failure, hasToken, keepToken } from '../api.js';
import { t } from '../language.js';
import { button } from '../parts/form.js';
import { errorNote, hint } from '../parts/layout.js';
import { copyable } from '../parts/transfer.js';

const FLOW = 'hongyan.console.flow';

/**
 * @param {string} link the secret of a link, or empty
 * @param {unknown} reason the error that has led here, if any
 * @param {(error?: unknown) => unknown} done
 */
export async function signInView(link, reason, done) {
  if (link) return confirmation(link, done);
  const options = await call('sign-in.options').catch(() => ({ provider: false }));
  return [
    Boolean(reason) && errorNote(reason),
    options.provider && button(t('sign-in.provider'), begin, { class: 'button primary wide' }),
    h('p', {}, t('sign-in.command')),
    copyable('hongyan console'),
    hint(t('sign-in.colleague')),
  ];
}

/**
 * Only the button uses the link up, because mail scanners open links.
 * @param {string} link
 * @param {(error?: unknown) => unknown} done
 */
function confirmation(link, done) {
  async function confirm() {
    try {
      keepToken((await call('sign-in.link', { link })).token);
    } catch (error) {
      if (asFailure(error).code === 'link_invalid') return done(error);
      throw error;
    }
    return done();
  }
  return [
    h('p', {}, t('sign-in.link')),
    button(t('sign-in'), confirm, { class: 'button primary wide' }),
    hasToken() && button(t('sign-in.keep'), () => done(), { class: 'button wide' }),
  ];
}

async function begin() {
  const { url, flow } = await call('sign-in.begin', { redirectUri: location.origin + location.pathname });
  session.setItem(FLOW, flow);
  location.assign(url);
}

/** Completes the sign-in if the provider has sent the browser back. */
export async function finishSignIn() {
  const {
    state,
    code,
    iss,
    error,
    error_description: description,
  } = Object.fromEntries(new URLSearchParams(location.search));
  if (!state) return;
  const flow = session.getItem(FLOW);
  session.removeItem(FLOW);
  history.replaceState(null, '', location.pathname);
  if (!flow) throw new Failure('sign_in_expired');
  if (!code) throw new Failure('provider_failed', description ?? error);
  keepToken((await call('sign-in.finish', { flow, state, code, iss })).token);
}
