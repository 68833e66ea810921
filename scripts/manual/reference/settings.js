/** The tables of docs/configuration.md and tuning.md, from `hongyan keys`. The texts between them are not generated. */

import { execFileSync } from 'node:child_process';
import { code, table } from './markdown.js';

/** @typedef {Record<'name' | 'variable' | 'default' | 'allowed' | 'meaning', string> & { is_tuning: boolean }} Key */

const TABLE = /^\| key \| variable \|.*(\n\|.*)*/m;

/** The heading of a key's section. @param {Key} key */
const headingOf = ({ name }) => `## ${name.includes('.') ? code(`[${name.split('.')[0]}]`) : 'Top level'}\n`;

/** @param {string} program the path of `hongyan` */
export function keysByPage(program) {
  /** @type {Key[]} */
  const keys = JSON.parse(execFileSync(program, ['keys'], { env: {}, encoding: 'utf8' }));
  return { decisions: keys.filter((key) => !key.is_tuning), tuning: keys.filter((key) => key.is_tuning) };
}

/** Returns the page with current tables. @param {string} page @param {Key[]} keys */
export function withSettings(page, keys) {
  const sections = page.split(/^(?=## )/m);

  const homeless = keys.find((key) => !sections.some((text) => text.startsWith(headingOf(key)) && TABLE.test(text)));
  if (homeless) throw new Error(`the page "${page.split('\n')[0]}" needs a section with a table for ${homeless.name}`);

  const updated = sections.map((section) => {
    const own = keys.filter((key) => section.startsWith(headingOf(key)));
    const rows = own.map((key) => [code(key.name), code(key.variable), code(key.default), key.allowed, key.meaning]);
    return section.replace(TABLE, () => table(['key', 'variable', 'default', 'allowed', 'meaning'], rows));
  });
  return updated.join('');
}
