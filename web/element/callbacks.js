/**
 * Calls the site's functions `getToken`, `getUsers`, `getTranslation`, `getTranscript` and `prepare`.
 *
 * Each can return its result, a `Response` with the result as text or JSON, or a promise of either. Of `prepare`, only
 * the success matters. An error names the function, and describes what it has returned. It never quotes that text,
 * which can be a token.
 */

/** Time for a function and the body of its response, ms. */
const TIMEOUT = 20_000;
/** An error names this many members of an object. */
const NAMED_MEMBERS = 8;

/** Also recognises the responses of other frames and of polyfills. @param {any} value @returns {value is Response} */
export const isResponse = (value) => typeof value?.text === 'function' && typeof value.ok === 'boolean';

/** @param {unknown} value */
function describe(value) {
  if (value === null || value === undefined) return String(value);
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'string') return describeText(value.trim());
  if (typeof value !== 'object') return `a ${typeof value}`;

  const members = Object.keys(value).slice(0, NAMED_MEMBERS);
  return members.length > 0 ? `an object with ${members.join(', ')}` : 'an empty object';
}

/** @param {string} text */
function describeText(text) {
  if (text === '') return 'an empty text';
  // A site whose login has ended often redirects to its login page.
  if (text.startsWith('<')) return 'HTML';
  return /\s/u.test(text) ? 'a text with spaces' : 'a text';
}

/** A result can stand alone, or in an object such as `{ token }`. @param {any} content @param {string} member */
const memberOrWhole = (content, member) => (member in Object(content) ? content[member] : content);

/** @param {unknown} content @param {string} member @param {string} wanted */
function wrongResult(content, member, wanted) {
  const value = memberOrWhole(content, member);
  const returned = value === content ? describe(value) : `an object whose ${member} is ${describe(value)}`;
  return new Error(`it has returned ${returned}, but has to return ${wanted} or { ${member} }`);
}

/**
 * Frameworks do not always say that they send JSON, so the text decides.
 * @param {unknown} result
 * @returns {Promise<any>}
 */
async function contentOf(result) {
  const content = isResponse(result) ? await result.text() : result;
  if (typeof content !== 'string' || !/^\s*["[{]/u.test(content)) return content;
  try {
    return JSON.parse(content);
  } catch {
    throw new Error('it has returned invalid JSON');
  }
}

/**
 * @template T
 * @param {() => unknown} callback
 * @param {(result: unknown) => T | Promise<T>} read checks what it has returned
 * @returns {Promise<T>}
 */
async function call(callback, read) {
  async function answer() {
    const result = await callback();
    // `fetch` resolves with any status.
    if (isResponse(result) && !result.ok) throw new Error(`the response has the status ${result.status}`);
    return read(result);
  }

  let timer;
  /** @type {Promise<never>} */
  const late = new Promise((_, reject) => {
    timer = setTimeout(reject, TIMEOUT, new Error('it has not returned in time'));
  });
  try {
    return await Promise.race([answer(), late]);
  } finally {
    clearTimeout(timer);
  }
}

/** HTTP libraries also throw plain objects, and errors of other frames. @param {any} thrown */
function reasonOf(thrown) {
  const reason = thrown?.message ?? thrown;
  return typeof reason === 'string' ? reason : `it has thrown ${describe(thrown)}`;
}

/** @param {string} name of a function @param {string} code @param {unknown} cause */
export function callbackError(name, code, cause) {
  return Object.assign(new Error(`${name} has failed: ${reasonOf(cause)}`, { cause }), { code });
}

/** @param {() => unknown} getToken @returns {Promise<string>} */
export function askToken(getToken) {
  return call(getToken, async (result) => {
    const content = await contentOf(result);
    const token = memberOrWhole(content, 'token');
    if (typeof token === 'string' && /^[^\s<]+$/u.test(token.trim())) return token.trim();
    throw wrongResult(content, 'token', 'a token');
  });
}

/** @param {() => unknown} getUsers @returns {Promise<import('./types.js').User[]>} */
export function askUsers(getUsers) {
  return call(getUsers, async (result) => {
    const content = await contentOf(result);
    const users = memberOrWhole(content, 'users');
    const isList = typeof users === 'object' && users?.[Symbol.iterator];
    if (!isList) throw wrongResult(content, 'users', 'a list of users');

    const list = [...users];
    const wrong = list.findIndex((user) => (user?.id ?? '') === '');
    if (wrong >= 0) throw new Error(`its list has ${describe(list[wrong])}, but each user needs an id`);
    return list;
  });
}

/** @param {() => unknown} getText @returns {Promise<string>} */
export function askText(getText) {
  return call(getText, async (result) => {
    const body = isResponse(result) ? await result.text() : result;
    // A sentence can begin like JSON.
    const content = await contentOf(body).catch(() => body);
    const text = memberOrWhole(content, 'text');
    if (typeof text === 'string' && text.trim() && !/^\s*<(!doctype|html)/iu.test(text)) return text.trim();
    throw wrongResult(content, 'text', 'a text');
  });
}

/** Runs a function whose result does not matter. @param {() => unknown} callback */
export const runCallback = (callback) => call(callback, () => {});
