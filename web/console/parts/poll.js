/**
 * Repeats a request while a view is open and its tab is visible.
 */

/**
 * Runs `task` now, and `interval` milliseconds after each run. Two runs never overlap.
 *
 * @param {() => Promise<void>} task must not throw
 * @param {number} interval
 * @param {AbortSignal} signal
 */
export function poll(task, interval, signal) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let isRunning = false;
  async function run() {
    clearTimeout(timer);
    if (isRunning || signal.aborted || document.hidden) return;
    isRunning = true;
    await task();
    isRunning = false;
    timer = setTimeout(run, interval);
  }
  document.addEventListener('visibilitychange', run, { signal });
  run();
}
