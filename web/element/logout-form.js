/** The attribute `logout-form`: logs the chat out before the site's form for signing out is sent. */

/**
 * A submission that the site's own script has cancelled or taken over is left alone.
 * @param {Element & {logout(): Promise<void>}} element
 * @param {AbortSignal} signal
 */
export function followLogoutForm(element, signal) {
  /** @param {SubmitEvent} event */
  async function submitted(event) {
    const form = document.getElementById(element.getAttribute('logout-form') ?? '');
    if (event.target !== form || event.defaultPrevented) return;
    event.preventDefault();

    // The user signs out of the site even if a push registration could not be ended.
    await element.logout().catch(() => {});
    // A form ignores `requestSubmit` until its event has ended.
    setTimeout(submitAgain, 0, form, event.submitter);
  }
  addEventListener('submit', submitted, { signal });
}

/** Sends the form without calling its listeners again. @param {HTMLFormElement} form @param {HTMLElement | null} button */
function submitAgain(form, button) {
  const silence = (/** @type {Event} */ event) => event.stopPropagation();
  addEventListener('submit', silence, true);
  form.requestSubmit(button?.isConnected ? button : null);
  removeEventListener('submit', silence, true);
}
