/** The element is readable with any accent. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { derive } from '../element/palette.js';

const SHEET = readFileSync(new URL('../styles/palette.css', import.meta.url), 'utf8');
const RUNS = 2000;

/** @typedef {number[]} Rgb red, green and blue in sRGB, each from 0 to 1 */

/** @param {string} css a hexadecimal colour, or one in `srgb-linear` @returns {Rgb} */
function parse(css) {
  if (css.startsWith('#')) {
    const digits = css.length === 4 ? css.replace(/\w/gu, '$&$&') : css;
    return [1, 3, 5].map((at) => parseInt(digits.slice(at, at + 2), 16) / 255);
  }
  const linear = css.slice(0, -1).split(' ').slice(1).map(Number);
  return linear.map((value) => (value <= 0.0031308 ? value * 12.92 : 1.055 * value ** (1 / 2.4) - 0.055));
}

/** @param {Rgb} colour */
function luminance(colour) {
  const [red, green, blue] = colour.map((one) => (one <= 0.04045 ? one / 12.92 : ((one + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** @param {Rgb} one @param {Rgb} other */
function contrast(one, other) {
  const both = [luminance(one), luminance(other)];
  return (Math.max(...both) + 0.05) / (Math.min(...both) + 0.05);
}

/** Like `color-mix(in srgb, …)`. @param {Rgb} one @param {number} share @param {Rgb} other */
const mix = (one, share, other) => one.map((value, i) => value * share + other[i] * (1 - share));

/** The fixed colours in the rule of palette.css that uses the derived ones of a theme. @param {string} theme */
function greysOf(theme) {
  const rule = SHEET.split('}').find((one) => one.includes(`--hy-derived-${theme}-fill`)) ?? '';
  return Object.fromEntries(
    [...rule.matchAll(/--hy-grey-([\w-]+): (#\w+)/gu)].map(([, name, hex]) => [name, parse(hex)]),
  );
}

/** An accent from a sequence that covers Oklab evenly, also beyond sRGB. @param {number} seed */
function accentOf(seed) {
  const [l, chroma, turn] = [0.8191725, 0.6710436, 0.5497005].map((step) => (seed * step) % 1);
  return `oklab(${l} ${0.35 * chroma * Math.cos(2 * Math.PI * turn)} ${0.35 * chroma * Math.sin(2 * Math.PI * turn)})`;
}

/** @param {string} accent @param {string} theme */
function assertReadable(accent, theme) {
  const variables = derive(accent);
  const [fill, text] = ['fill', 'text'].map((role) => parse(variables[`--hy-derived-${theme}-${role}`]));
  const [onFill, tint] = ['on-fill', 'tint'].map((role) => parse(variables[`--hy-derived-${role}`]));
  const { paper, surface, thread, hover, theirs, 'ink-3': muted } = greysOf(theme);
  const chosen = mix(fill, 0.11, mix(paper, 0.5, hover));
  const quote = mix(text, 0.09, theirs);

  for (const [name, background] of Object.entries({ paper, surface, thread, hover, theirs, chosen, quote })) {
    assert.ok(contrast(text, background) >= 4.5, `${accent}, ${theme}: the accent on ${name}`);
    assert.ok(contrast(muted, background) >= 4.5, `${accent}, ${theme}: muted text on ${name}`);
  }
  assert.ok(contrast(onFill, fill) >= 4.5, `${accent}, ${theme}: text on the fill`);
  assert.ok(contrast(onFill, mix(fill, 0.86, tint)) >= 4.5, `${accent}, ${theme}: text on the tinted fill`);
  assert.ok(contrast(fill, thread) >= 1.3, `${accent}, ${theme}: an own bubble is visible`);
}

describe('the palette of the element', () => {
  it('has a contrast of 4.5 for any accent, in both themes', () => {
    const extremes = ['oklab(0 0 0)', 'oklab(1 0 0)', 'oklab(0.6 none none)', 'oklab(0.5 1e-7 -2.5e-8)'];
    const seeded = Array.from({ length: RUNS }, (_, seed) => accentOf(seed));
    for (const accent of [...extremes, ...seeded]) {
      assertReadable(accent, 'light');
      assertReadable(accent, 'dark');
    }
  });

  it('keeps an accent that is readable as it is', () => {
    const purple = derive('oklab(0.42091 0.1647 -0.10147)');
    const bytes = parse(purple['--hy-derived-light-fill']).map((value) => Math.round(value * 255));
    assert.deepEqual(bytes, [128, 0, 128]);
    assert.equal(purple['--hy-derived-light-text'], purple['--hy-derived-light-fill']);
  });

  it('ignores the opacity, and takes the default for what is no visible colour', () => {
    assert.deepEqual(derive('oklab(0.7 0.1 0.1 / 0.2)'), derive('oklab(0.7 0.1 0.1)'));
    assert.notDeepEqual(derive('oklab(0 0 0)'), derive(''));
    for (const none of ['rgba(0, 0, 0, 0)', 'oklab(0 0 0 / 0)']) assert.deepEqual(derive(none), derive(''));
  });
});
