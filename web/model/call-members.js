/**
 * Lists the members who can be rung into a group call, and those who have declined. Pure.
 */

import { fold } from './fold.js';

/**
 * The loaded members that match a search, by name. Readers cannot take part, and a blocked user would not be rung.
 *
 * @param {import('./people.js').People} people
 * @param {string} key of the group
 * @param {string} text '' matches everybody
 */
export function ringable(people, key, text) {
  const { users = [], roles } = people.group(key) ?? {};
  const wanted = fold(text);
  const matches = (/** @type {string} */ id) =>
    [people.name(id, key), people.own(id).name, id].some((name) => fold(name).includes(wanted));

  return users
    .filter((id) => id !== people.me.id && roles?.[id] !== 'read' && !people.blocked.has(id) && matches(id))
    .map((id) => people.person(id, key))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** The users who decline a group call with these keys of its record. @param {Record<string, unknown>} [keys] */
export function decliners(keys = {}) {
  return Object.keys(keys).flatMap((key) => /^refusal:\d+:(.+)/s.exec(key)?.[1] ?? []);
}
