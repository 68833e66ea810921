/**
 * Converts between the settings of an app and the texts in their fields.
 */

import { linesOf } from './lists.js';

/** @typedef {import('../types.js').Setting} Setting */

/**
 * A flag is `on` or empty, as in a form. A list or table has a line for each entry.
 * @param {Setting} setting
 * @returns {string}
 */
export function settingText({ type, value }) {
  if (type === 'flag') return value ? 'on' : '';
  if (value === null || value === undefined) return '';
  if (Array.isArray(value)) return value.join('\n');
  if (typeof value === 'object')
    return Object.entries(value)
      .map(([name, text]) => `${name}: ${text}`)
      .join('\n');
  return String(value);
}

/** @param {string} line such as `Authorization: Bearer 123` */
function tableEntry(line) {
  const [name, ...rest] = line.split(':');
  return [name.trim(), rest.join(':').trim()];
}

/** `null` resets the setting. @param {Setting} setting @param {string} text */
function settingValue(setting, text) {
  switch (setting.type) {
    case 'flag':
      return text !== '';
    case 'number':
    case 'count':
      return text === '' ? null : Number(text);
    case 'limit':
      return /^\d+$/u.test(text) ? Number(text) : text || null;
    case 'list':
      return linesOf(text);
    case 'table':
      return Object.fromEntries(linesOf(text).map(tableEntry));
    default:
      return text === '' && !setting.default ? null : text;
  }
}

/**
 * The new values of the settings whose fields were changed.
 * @param {Setting[]} settings
 * @param {import('../types.js').Values} texts
 */
export function changedSettings(settings, texts) {
  const textOf = (/** @type {Setting} */ setting) => texts[setting.name] ?? '';
  const changed = settings.filter((setting) => setting.isEditable && textOf(setting) !== settingText(setting).trim());
  return Object.fromEntries(changed.map((setting) => [setting.name, settingValue(setting, textOf(setting))]));
}
