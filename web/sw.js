/**
 * The service worker of the chat page and of /embed. It shows notifications, and keeps the files of its page for a
 * start without a network. It stores nothing of users.
 *
 * Each of the two pages registers it with its own address as the scope, and so has its own worker and cache.
 *
 * The chat page comes from the network if that responds, so an upgrade takes effect with the next reload. /embed comes
 * from the cache. Meanwhile the browser installs the worker of a new version, whose files the next start uses.
 */
/* global importScripts */

/** @type {any} */
const worker = self;

/** build.rs inserts the version. */
const ASSETS = 'assets/VERSION/';
const ANY_ASSETS = /^assets\/\w+\//;
/** The address of the node, with a slash at its end. */
const ROOT = new URL('.', worker.location.href).href;
const PAGE = worker.registration.scope;
const IS_EMBED = PAGE === `${ROOT}embed`;
const FILES = IS_EMBED
  ? ['embed.js', 'embed/boot.js', 'embed/page.css']
  : ['app.js', 'preload.js', 'page.css', 'logo.svg'];
/** The parts of parts.js that the page can use without a network. */
const PARTS = [
  IS_EMBED ? 'element' : 'page',
  'list',
  'conversation',
  'contacts',
  'dialogs',
  'selection',
  'replies',
  'pictures',
  'attachments',
  'emoji',
  'recorder',
  'polls',
];
/** The files of the languages. The worker keeps those that the page has used, and English in place of the others. */
const LANGUAGE_FILE = /sdk\/chat\/texts\/[\w-]+\.js$/;
const ENGLISH = 'sdk/chat/texts/en.js';
const CACHE_PREFIX = `hongyan ${PAGE} `;
const CACHE = CACHE_PREFIX + ASSETS;
/** The stored page is used if the network takes longer, ms. */
const PATIENCE = 3000;

worker.hongyanPush = { icon: `${ASSETS}icon-192.png` };
// @ts-ignore: the types are those of a page
importScripts(`${ASSETS}sdk/push-worker.js`);

async function oldCaches() {
  return (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX) && name !== CACHE);
}

/**
 * The language files that earlier versions have cached. A browser can install a new version while no page is open to
 * name its language.
 */
async function earlierLanguages() {
  const names = await oldCaches();
  const requests = await Promise.all(names.map(async (name) => (await caches.open(name)).keys()));
  return requests.flat().flatMap(({ url }) => LANGUAGE_FILE.exec(url) ?? []);
}

async function install() {
  const html = await fetch(PAGE);
  // During an upgrade, /embed can come from a node with another version, and name files that are not kept.
  const isUsable = html.ok && (!IS_EMBED || (await html.clone().text()).includes(ASSETS));
  if (!isUsable) throw new Error('the page is missing, or has another version than its worker');

  // The whole form is for a page of another version, and for a lean form that a node of another version has sent.
  const parts = PARTS.flatMap((name) => [`sdk/chat/lean/${name}.js`, `sdk/chat/${name}.js`]);
  const languages = new Set([ENGLISH, ...(await earlierLanguages())]);
  const files = [...FILES, ...parts, ...languages];
  const cache = await caches.open(CACHE);
  await cache.addAll(files.map((name) => ASSETS + name));
  await cache.put(PAGE, html);
}

/**
 * Fails an installation that could not fetch a file, if that keeps the files of an earlier version in use.
 * @param {unknown} error
 */
async function keepPrevious(error) {
  if (error instanceof TypeError && (await oldCaches()).length) throw error;
}

/** @param {string} language */
async function keepLanguage(language) {
  const address = `${ASSETS}sdk/chat/texts/${language}.js`;
  if (!(await stored(address))) await (await caches.open(CACHE)).add(address);
}

async function removeOldCaches() {
  for (const name of await oldCaches()) await caches.delete(name);
}

/** @param {Request | string} request */
const stored = (request) => caches.match(request, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);

/**
 * Returns the page from the network, or the stored one if the network fails, is slow, or has a status of 500 or more,
 * as a proxy does while the node is down.
 * @param {Request} request
 */
async function page(request) {
  const network = fetch(request);
  const answer = await Promise.race([
    network.catch(() => null),
    new Promise((resolve) => setTimeout(resolve, PATIENCE)),
  ]);
  return answer && answer.status < 500 ? answer : ((await stored(PAGE)) ?? network);
}

/** @param {Request} request */
const storedEmbed = async (request) => (await stored(PAGE)) ?? fetch(request);

/**
 * A page that is still open after an upgrade asks for the files of its old version. Without a network, it gets those
 * of this one, as it would from the node.
 * @param {Request} request
 * @param {string} name the path after the directory of the version
 */
async function asset(request, name) {
  try {
    return (await stored(request)) ?? (await fetch(request));
  } catch {
    return (await stored(ASSETS + name)) ?? Response.error();
  }
}

worker.addEventListener('install', (/** @type {any} */ event) => {
  // The chat page's notifications also work if there is no space for the files. After a failure, /embed keeps its
  // previous worker and files instead, and tries again at the next start.
  const installed = IS_EMBED ? install() : install().catch(keepPrevious);
  event.waitUntil(installed.then(() => worker.skipWaiting()));
});
worker.addEventListener('activate', (/** @type {any} */ event) => event.waitUntil(removeOldCaches().catch(() => {})));
worker.addEventListener('message', (/** @type {any} */ event) => {
  if (event.data?.keepLanguage) event.waitUntil(keepLanguage(event.data.keepLanguage).catch(() => {}));
});
worker.addEventListener('fetch', (/** @type {any} */ event) => {
  const { request } = event;
  const path = request.url.split(/[?#]/)[0];
  const isPage = request.mode === 'navigate' && (path === PAGE || path === `${PAGE}index.html`);
  const local = path.startsWith(ROOT) ? path.slice(ROOT.length) : '';

  if (isPage) event.respondWith(IS_EMBED ? storedEmbed(request) : page(request));
  else if (ANY_ASSETS.test(local)) event.respondWith(asset(request, local.replace(ANY_ASSETS, '')));
});
