/**
 * Has the service worker (sw.js) keep the files of /embed for a start without a network.
 */

import { languagesOf } from '../element/attributes.js';
import { chooseLanguage } from '../language/locale.js';

/** Rejects where there are no service workers: without HTTPS, and in some WebViews. @param {Element} element */
export async function keepFiles(element) {
  const registration = await navigator.serviceWorker.register('sw.js', { scope: 'embed' });

  function keepLanguage() {
    const { language } = chooseLanguage(languagesOf(element));
    for (const worker of [registration.installing, registration.active])
      worker?.postMessage({ keepLanguage: language });
  }

  keepLanguage();
  new MutationObserver(keepLanguage).observe(element, { attributeFilter: ['lang'] });
  registration.addEventListener('updatefound', keepLanguage);

  // Browsers put their own check for a new version off, and an app can end before it. Offline, this one fails.
  registration.update().catch(() => {});
}
