/** Checks the links of the built pages. Their anchors are those that mdBook has really made. */

import { attribute, descendants, mainOf } from './html.js';

/**
 * The links that lead to no page, file or heading of the site.
 *
 * @param {Map<string, string>} pages the HTML of each page, by its path in the site
 * @param {Set<string>} files the paths of the other files
 * @returns {string[]}
 */
export function brokenLinks(pages, files) {
  const parsed = [...pages].map(([path, html]) => ({ path, elements: descendants(mainOf(html)) }));
  const anchors = new Map(parsed.map(({ path, elements }) => [path, elements.map((e) => attribute(e, 'id'))]));

  /** @param {string} from @param {string} link */
  const exists = (from, link) => {
    const url = new URL(link, `site:/${from}`);
    if (url.protocol !== 'site:') return true;

    const path = decodeURIComponent(url.pathname.slice(1));
    const anchor = decodeURIComponent(url.hash.slice(1));
    if (!anchors.has(path)) return files.has(path);
    return anchor === '' || anchors.get(path).includes(anchor);
  };

  return parsed.flatMap(({ path, elements }) => {
    const links = elements.flatMap((element) => attribute(element, 'href') ?? attribute(element, 'src') ?? []);
    return links.filter((link) => !exists(path, link)).map((link) => `${path}: ${decodeURI(link)} leads nowhere`);
  });
}
