/**
 * Reads the attributes of the element, and what it inherits from the document and the browser.
 */

const DARK = '(prefers-color-scheme: dark)';
/** A phone, upright or turned. */
const PHONE = '(max-width: 480px), (max-height: 480px) and (pointer: coarse)';

/** Frameworks write `false` into an attribute. @param {Element} element @param {string} name */
export const isOn = (element, name) => (element.getAttribute(name) ?? 'false') !== 'false';

/** The functions that the attribute `disable` names. @param {Element} element */
export const disabledIn = (element) => new Set(element.getAttribute('disable')?.split(/[\s,]+/u));

export const isPhone = () => matchMedia(PHONE).matches;

/** @param {Element} element @returns {'light' | 'dark'} */
export function themeOf(element) {
  const theme = element.getAttribute('theme');
  return theme === 'dark' || (theme === 'auto' && matchMedia(DARK).matches) ? 'dark' : 'light';
}

/**
 * The wanted languages, the best first. As for any element, `lang` is inherited through shadow roots.
 * @param {Element} element
 * @returns {readonly string[]}
 */
export function languagesOf(element) {
  const holder = element.closest('[lang]');
  const root = element.getRootNode();
  if (!holder && root instanceof ShadowRoot) return languagesOf(root.host);

  const language = holder?.getAttribute('lang');
  return language ? [language] : navigator.languages;
}

/**
 * Follows the languages of the document and of the browser, the system's theme, and the size of the screen.
 * @param {() => void} changed
 * @param {AbortSignal} signal
 */
export function watchSurroundings(changed, signal) {
  const observer = new MutationObserver(changed);
  observer.observe(document.documentElement, { attributeFilter: ['lang'], subtree: true });
  signal.addEventListener('abort', () => observer.disconnect());
  addEventListener('languagechange', changed, { signal });
  for (const query of [DARK, PHONE]) matchMedia(query).addEventListener('change', changed, { signal });
}

/** The attribute `join-url` as an absolute address, or ''. @param {Element} element */
export function joinPageOf(element) {
  const href = element.getAttribute('join-url');
  return href ? Object.assign(document.createElement('a'), { href }).href.split('#')[0] : '';
}
