/** The style sheets of the chat work in both directions of writing, and in any site. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';

/** The manual is not part of the chat. */
const SHEETS = ['', 'element/', 'styles/']
  .flatMap((folder) => readdirSync(new URL(`../${folder}`, import.meta.url)).map((name) => folder + name))
  .filter((name) => name.endsWith('.css') && name !== 'docs.css');

/** Whether a declaration treats left and right differently. @param {string} property @param {string} value */
function isPhysical(property, value) {
  // The notch of a phone stays on its side.
  if (property.startsWith('--') || value.includes('safe-area-inset-right')) return false;
  if (/\b(left|right)\b/u.test(property) || /^(left|right)\b/u.test(value)) return true;

  // A function is one value, whatever it contains.
  let flat = value;
  while (/\([^()]*\)/u.test(flat)) flat = flat.replace(/\(([^()]*)\)/gu, (_, inner) => inner.replaceAll(' ', ''));
  const [first, second = first, third = first, fourth = second] = flat.split(' ');
  if (property === 'border-radius') return first !== second || third !== fourth;
  return /^(margin|padding|inset|border-width)$/u.test(property) && second !== fourth;
}

/** @param {string} css */
function physicalIn(css) {
  const declarations = css.replace(/\/\*.*?\*\//gsu, '').matchAll(/([\w-]+): ([^;{}]+?)(?: !important)?;/gu);
  return [...declarations].filter(([, property, value]) => isPhysical(property, value)).map(([whole]) => whole);
}

describe('the style sheets', () => {
  it('are checked for properties, values and shorthands that name a side', () => {
    const physical = ['margin-left: 0;', 'float: right;', 'padding: 0 calc(1px + 2px) 0 0;', 'border-radius: 1px 2px;'];
    const logical = ['margin-inline: 1px 2px;', 'padding: 0 calc(1px + 2px) 3px;', 'border-radius: 1px 1px 0 0;'];
    assert.deepEqual(physicalIn(`a { ${[...physical, ...logical].join(' ')} }`), physical);
  });

  it('use logical properties instead of left and right', () => {
    assert.ok(SHEETS.includes('styles/chat.css'));
    for (const name of SHEETS) {
      assert.deepEqual(physicalIn(readFileSync(new URL(`../${name}`, import.meta.url), 'utf8')), [], name);
    }
  });

  it("have only variables with a prefix, because the site's nodes in slots inherit them", () => {
    for (const name of SHEETS) {
      const css = readFileSync(new URL(`../${name}`, import.meta.url), 'utf8');
      assert.deepEqual(css.match(/--(?!hy-|hongyan-)[a-z][\w-]*/gu), null, name);
    }
  });

  it('repeat `user-select` with the prefix, without which Safari ignores it', () => {
    for (const name of SHEETS) {
      const css = readFileSync(new URL(`../${name}`, import.meta.url), 'utf8');
      assert.deepEqual(css.match(/(?<=-webkit-)user-select: \w+/gu), css.match(/(?<!-)user-select: \w+/gu), name);
    }
  });
});
