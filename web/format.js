/**
 * Formats times, sizes and names. Pure: language and time are arguments.
 */

/** @type {Map<string, Intl.DateTimeFormat>} */
const formats = new Map();

/**
 * Formats a time in the computer's current time zone. A formatter keeps the zone in which it was created, so it gets the local time as UTC.
 *
 * @param {number} ms
 * @param {string} lang
 * @param {Intl.DateTimeFormatOptions} options
 */
function format(ms, lang, options) {
  const key = lang + JSON.stringify(options);
  let f = formats.get(key);
  if (!f) formats.set(key, (f = new Intl.DateTimeFormat(lang, { ...options, timeZone: 'UTC' })));
  return f.format(ms - new Date(ms).getTimezoneOffset() * 60_000);
}

/** Local midnight before `ms`. @param {number} ms */
function midnight(ms) {
  return new Date(ms).setHours(0, 0, 0, 0);
}

/** Whole local days from `ms` to `now`; 0 is today. @param {number} ms @param {number} now */
export function daysAgo(ms, now) {
  return Math.round((midnight(now) - midnight(ms)) / 86_400_000);
}

/** `09:05` or `9:05 AM`. @param {number} ms @param {string} lang */
export function clock(ms, lang) {
  return format(ms, lang, { timeStyle: 'short' });
}

/** Date and time in full, for titles. @param {number} ms @param {string} lang */
export function fullTime(ms, lang) {
  return format(ms, lang, { dateStyle: 'full', timeStyle: 'medium' });
}

/** When something ends: the time of day, rounded up to a minute, and the date unless that is today. @param {number} ms @param {number} now @param {string} lang */
export function endTime(ms, now, lang) {
  const end = Math.ceil(ms / 60_000) * 60_000;
  return daysAgo(end, now) === 0 ? clock(end, lang) : format(end, lang, { dateStyle: 'medium', timeStyle: 'short' });
}

/**
 * The date for the thread: today, yesterday, a weekday or a date.
 *
 * @param {number} ms
 * @param {number} now
 * @param {string} lang
 * @param {{today: string, yesterday: string}} words
 */
export function dayLabel(ms, now, lang, words) {
  const days = daysAgo(ms, now);
  if (days <= 0) return words.today;
  if (days === 1) return words.yesterday;
  if (days < 7) return format(ms, lang, { weekday: 'long' });
  const sameYear = new Date(ms).getFullYear() === new Date(now).getFullYear();
  return format(ms, lang, sameYear
    ? { month: 'long', day: 'numeric', weekday: 'short' }
    : { year: 'numeric', month: 'long', day: 'numeric' });
}

/**
 * The time for the conversation list: the time of day, or a date.
 *
 * @param {number} ms
 * @param {number} now
 * @param {string} lang
 * @param {{yesterday: string}} words
 */
export function listTime(ms, now, lang, words) {
  const days = daysAgo(ms, now);
  if (days <= 0) return clock(ms, lang);
  if (days === 1) return words.yesterday;
  if (days < 7) return format(ms, lang, { weekday: 'short' });
  const sameYear = new Date(ms).getFullYear() === new Date(now).getFullYear();
  return format(ms, lang, sameYear
    ? { month: 'numeric', day: 'numeric' }
    : { year: '2-digit', month: 'numeric', day: 'numeric' });
}

/** `1:05`. @param {number} seconds */
export function duration(seconds) {
  const s = Math.max(0, Math.round(Number(seconds) || 0));
  return `${Math.floor(s / 60)}:${String(s % 60).padStart(2, '0')}`;
}

/** Each is 1,024 of the one before. @type {Intl.NumberFormatOptions[]} */
const SIZE_UNITS = [
  { unit: 'byte', unitDisplay: 'long' },
  { unit: 'kilobyte', maximumFractionDigits: 0 },
  { unit: 'megabyte', minimumFractionDigits: 1, maximumFractionDigits: 1 },
  { unit: 'gigabyte', minimumFractionDigits: 1, maximumFractionDigits: 1 },
];

/** `12 kB`, `3,5 Mo`. @param {number} n @param {string} lang */
export function bytes(n, lang) {
  if (!(n >= 0)) return '';
  const power = SIZE_UNITS.findLastIndex((_, i) => i === 0 || n >= 1024 ** i);
  return (n / 1024 ** power).toLocaleString(lang, { style: 'unit', ...SIZE_UNITS[power] });
}

/**
 * The initials of a name. For Chinese names, the last two characters, as in WeChat Work and DingTalk.
 *
 * @param {string} name
 */
export function initials(name) {
  const clean = name.trim();
  if (!clean) return '?';
  // What follows in brackets is a department or a title.
  const han = [...clean.split(/(?<=.)[(（]/u)[0]].filter((c) => /\p{Script=Han}/u.test(c));
  if (han.length) return han.slice(-2).join('');
  const words = clean.split(/[\s._\-@]+/u).filter(Boolean);
  const letters = (words.length > 1 ? words.slice(0, 2) : [clean]).map((w) => [...w][0]);
  return letters.join('').toUpperCase();
}

/** The user id, unless it is the same as the name except for capital letters. @param {{id: string, name: string}} person */
export const distinctId = ({ id, name }) => (id.toLowerCase() === name.toLowerCase() ? '' : id);

/** The name of a conversation in one line: its name, and what it is about. @param {{name: string, about?: string}} peer */
export const fullName = ({ name, about }) => (about ? `${name} · ${about}` : name);

/** The number of avatar colours in the style sheet. */
export const HUES = 12;

/** The same colour for the same id, on every device. @param {string} id */
export function hue(id) {
  let hash = 2166136261;
  for (const c of id) hash = Math.imul(hash ^ (c.codePointAt(0) ?? 0), 16777619);
  return ((hash ^ (hash >>> 15)) >>> 0) % HUES;
}

/** The address when it is http or https, else ''. @param {unknown} value */
export function webAddress(value) {
  if (typeof value !== 'string' || !/^https?:\/\//iu.test(value)) return '';
  try {
    return new URL(value).href;
  } catch {
    return '';
  }
}

/** Whether text is nothing but one to three emoji, to be shown large. @param {string} text */
export function isJumbo(text) {
  const clean = text.trim();
  if (!clean || clean.length > 40 || !/^(?:\p{Extended_Pictographic}|\p{Regional_Indicator}|\p{Emoji_Modifier}|\u200d|\ufe0f|\s)+$/u.test(clean)) return false;
  if (!Intl.Segmenter) return false; // Firefox before 125
  const segments = new Intl.Segmenter('en', { granularity: 'grapheme' }).segment(clean);
  return [...segments].filter((s) => s.segment.trim()).length <= 3;
}

/** Maximum size of an id and of a search text, bytes. */
export const ID_BYTES = 64;

/** The longest beginning of a text that has at most this many bytes in UTF-8. @param {string} text @param {number} size */
export const firstBytes = (text, size) => text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(size)).read);

/** Whether the server accepts a text of this length as an id. @param {string} text */
export const fitsId = (text) => firstBytes(text, ID_BYTES) === text;

/** Whether a user can have this id. The server refuses a whole request for one that is invalid. @param {string} text */
export const isId = (text) => text !== '' && fitsId(text) && !/[\p{Cc}\p{Cs}]/u.test(text);
