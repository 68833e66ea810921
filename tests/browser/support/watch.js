/** Texts that vanish by themselves. On a busy machine, they can come and go between two looks of a test. */

import { until } from '../../support/wait.js';

/** Runs in the page: returns a list that gets each text which the element shows from now on. */
function record(element) {
  const texts = [];
  const add = () => element.checkVisibility({ visibilityProperty: true }) && texts.push(element.textContent);
  new MutationObserver(add).observe(element, { childList: true, characterData: true, subtree: true });
  return texts;
}

/**
 * Call it before the action. Returns a function that waits until the element has shown a text since then.
 *
 * @param {import('playwright-core').Locator} locator
 * @returns {Promise<(wanted: string | RegExp) => Promise<unknown>>}
 */
export async function watch(locator) {
  const texts = await locator.evaluateHandle(record);
  return (wanted) => {
    const matches = (text) => (wanted instanceof RegExp ? wanted.test(text) : text.includes(wanted));
    return until(async () => (await texts.evaluate((all) => all)).some(matches), `the text ${wanted}`);
  };
}

/** @param {import('playwright-core').Page} page */
export const watchToasts = (page) => watch(page.locator('#toast'));
