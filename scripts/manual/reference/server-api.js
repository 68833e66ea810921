/** The references of the server API: a node's page `/docs` as Markdown. It fails for markup that it does not know. */

import { attribute, descendants, mainOf, textOf } from '../html.js';
import { code, codeBlock, escape, linkTo, table } from './markdown.js';

/** @typedef {import('../html.js').Element} Element */

/** The content of a paragraph or a cell. @param {Element} element */
function inline(element) {
  const parts = element.childNodes.map((node) => {
    const text = textOf(node);
    if (node.nodeName === '#text') return escape(text);
    if (node.nodeName === 'code') return code(text);
    if (node.nodeName === 'b') return `**${text}**`;
    if (node.nodeName === 'a') return linkTo(code(text), attribute(node, 'href'));
    throw new Error(`/docs has <${node.nodeName}> within <${element.nodeName}>`);
  });
  return parts.join('').trim();
}

/** @param {Element} element */
function tableOf(element) {
  const rows = descendants(element).filter((row) => row.nodeName === 'tr');
  const cells = rows.map((row) => row.childNodes.map(inline));
  const hasTitles = rows[0].childNodes[0].nodeName === 'th';
  const titles = hasTitles ? cells.shift() : cells[0].map(() => '');
  return cells.length > 0 ? [table(titles, cells)] : [];
}

/** Such as `users/put` or `user/getToken`. @param {Element} section */
const callName = (section) => attribute(section, 'id').replace(/^api\//, '');

/** @param {Element} element @returns {string[]} paragraphs */
function blocks(element) {
  switch (element.nodeName) {
    case 'h1':
      return [];
    case 'h2':
      return [`## ${textOf(element)}`];
    case 'h3':
      return [`### ${code(callName(element.parentNode))}`, code(textOf(element))];
    case 'p':
      return [inline(element)];
    case 'pre':
      return [codeBlock(attribute(element, 'class') === 'response' ? 'json' : 'sh', textOf(element))];
    case 'table':
      return tableOf(element);
    case 'section':
      return element.childNodes.flatMap(blocks);
    default:
      throw new Error(`/docs has <${element.nodeName}>`);
  }
}

/** A table that links to all calls, by subject. @param {Element[]} elements */
function overview(elements) {
  /** @type {{ subject: string, calls: string[] }[]} */
  const subjects = [];
  for (const element of elements) {
    if (element.nodeName === 'h2') subjects.push({ subject: textOf(element), calls: [] });
    if (element.nodeName === 'section') subjects.at(-1).calls.push(callName(element));
  }

  const rows = subjects
    .filter(({ calls }) => calls.length > 0)
    .map(({ subject, calls }) => [linkTo(subject, subject), calls.map((call) => linkTo(call, call)).join(', ')]);
  return table(['subject', 'calls'], rows);
}

/** @param {Element[]} elements the part of the page for one dialect */
function markdownOf(elements) {
  const paragraphs = elements.flatMap(blocks);

  const firstSection = paragraphs.findIndex((paragraph) => paragraph.startsWith('## '));
  return paragraphs.toSpliced(firstSection, 0, '## All calls', overview(elements)).join('\n\n');
}

/** Each dialect has a part of the page, which begins with `<h1>`. @param {string} html */
export function serverApiReferences(html) {
  const elements = mainOf(html).childNodes;
  const second = elements.findLastIndex((element) => element.nodeName === 'h1');
  return { plain: markdownOf(elements.slice(0, second)), rongCloud: markdownOf(elements.slice(second)) };
}
