/**
 * Derives the colours of the element from the site's `--hongyan-accent`.
 *
 * The supported browsers cannot choose a lightness by contrast in CSS. So this module reads the accent, and passes the
 * colours to palette.css in variables that begin with `--hy-derived-`.
 */

/**
 * @typedef {{l: number, a: number, b: number}} Oklab a colour whose lightness `l` can change without changing its hue
 * @typedef {number[]} Rgb red, green and blue in linear sRGB, each from 0 to 1
 * @typedef {{min: number, max: number}} Range of relative luminance, from which WCAG computes the contrast
 */

/** A blue, #2563eb. @type {Oklab} */
const DEFAULT_ACCENT = { l: 0.5461, a: -0.0267, b: -0.2135 };

/**
 * A `fill`, such as a button, stands out from the backgrounds in palette.css. `text` has a contrast of 4.5 on all of
 * them.
 *
 * @type {Record<string, {fill: Range, text: Range}>}
 */
const THEMES = {
  light: { fill: { min: 0, max: 0.72 }, text: { min: 0, max: 0.12 } },
  dark: { fill: { min: 0.1, max: 1 }, text: { min: 0.4, max: 1 } },
};
/** Up to this luminance, people expect white text on a fill. A lighter fill gets dark text. */
const MAX_LUMINANCE_FOR_WHITE_TEXT = 0.3;
/** Up to this luminance, white text has a contrast of 4.5. */
const READABLE_LUMINANCE_FOR_WHITE_TEXT = 0.18;
const STEPS = 100;

/** The numbers are those of CSS Color 4. A colour outside of sRGB is clipped. @param {Oklab} colour @returns {Rgb} */
function toRgb({ l, a, b }) {
  const long = (l + 0.39634 * a + 0.2158 * b) ** 3;
  const medium = (l - 0.10556 * a - 0.06385 * b) ** 3;
  const short = (l - 0.08948 * a - 1.29149 * b) ** 3;
  const red = 4.07674 * long - 3.30771 * medium + 0.23097 * short;
  const green = -1.26844 * long + 2.60976 * medium - 0.34132 * short;
  const blue = -0.0042 * long - 0.70341 * medium + 1.70761 * short;
  return [red, green, blue].map((channel) => Math.min(1, Math.max(0, channel)));
}

/** @param {Rgb} colour */
const luminance = ([red, green, blue]) => 0.2126 * red + 0.7152 * green + 0.0722 * blue;

/**
 * Makes a colour just so much darker or lighter that its luminance is in a range.
 * @param {Oklab} colour
 * @param {Range} range
 */
function fit(colour, { min, max }) {
  let rgb = toRgb(colour);
  const isTooLight = luminance(rgb) > max;
  const goal = isTooLight ? 0 : 1;

  for (let step = 1; step <= STEPS; step++) {
    if (isTooLight ? luminance(rgb) <= max : luminance(rgb) >= min) break;
    const share = step / STEPS;
    // The colour fades more slowly than its lightness changes, so navy becomes blue and not grey.
    const chroma = 1 - share ** 2;
    rgb = toRgb({ l: colour.l + (goal - colour.l) * share, a: colour.a * chroma, b: colour.b * chroma });
  }
  return rgb;
}

/** @param {Rgb} colour */
const toCss = (colour) => `color(srgb-linear ${colour.map((channel) => channel.toFixed(4)).join(' ')})`;

/**
 * Returns the CSS variables for an accent. Its opacity is ignored.
 *
 * @param {string} computed the accent in the form `oklab(l a b / alpha)`. Any other text, or an invisible colour, gives
 *   the default
 */
export function derive(computed) {
  const numbers = /^oklab\((.+)\)$/u.exec(computed)?.[1].split(/[ /]+/u) ?? [];
  // A component can be `none`.
  const [l, a, b, alpha] = numbers.map((number) => Number(number) || 0);
  const accent = numbers.length && alpha !== 0 ? { l, a, b } : DEFAULT_ACCENT;
  const isLight = luminance(toRgb(accent)) > MAX_LUMINANCE_FOR_WHITE_TEXT;

  /** @type {Record<string, string>} */
  const variables = {
    '--hy-derived-on-fill': isLight ? '#111214' : '#fff',
    // Mixed into a fill for quotes, code and hovering. It raises the contrast of the text.
    '--hy-derived-tint': isLight ? '#fff' : '#000',
  };
  for (const [theme, { fill, text }] of Object.entries(THEMES)) {
    variables[`--hy-derived-${theme}-fill`] = toCss(
      fit(accent, isLight ? fill : { ...fill, max: READABLE_LUMINANCE_FOR_WHITE_TEXT }),
    );
    variables[`--hy-derived-${theme}-text`] = toCss(fit(accent, text));
  }
  return variables;
}

/**
 * Keeps the derived colours up to date until the signal aborts.
 *
 * No event reports that a variable has changed. But an invisible probe has the accent as its background, and the change
 * starts a transition there. An element that is not displayed has no transitions, so the probe is also read whenever it
 * appears.
 *
 * @param {HTMLElement} shell the element's box, in the shadow root
 * @param {AbortSignal} signal
 */
export function followAccent(shell, signal) {
  const probe = document.createElement('span');
  probe.className = 'accent-probe';
  // Outside of the shell, `currentcolor` and `light-dark()` mean the same as in the site's own styles.
  shell.after(probe);

  const update = () => {
    const variables = derive(getComputedStyle(probe).backgroundColor);
    for (const [name, value] of Object.entries(variables)) shell.style.setProperty(name, value);
  };
  probe.addEventListener('transitionend', update);
  const observer = new ResizeObserver(update);
  observer.observe(probe);

  signal.addEventListener('abort', () => {
    observer.disconnect();
    probe.remove();
  });
}
