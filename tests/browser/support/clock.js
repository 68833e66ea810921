/** Stops the timers of a page. Its fake clock has to be installed before it loads: `page.clock.install()`. */

/**
 * Runs `action` while no timer of the page fires, except through `page.clock.runFor`.
 *
 * @param {import('playwright-core').Page} page
 * @param {() => Promise<unknown>} action
 */
export async function withStoppedClock({ clock }, action) {
  // `pauseAt` refuses a time that has passed, so the date stops first.
  const now = Date.now();
  await clock.setFixedTime(now);
  await clock.pauseAt(now);

  await action();

  await clock.setSystemTime(Date.now());
  await clock.resume();
}
