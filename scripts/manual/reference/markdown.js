/** Writes Markdown that GitHub and mdBook render alike. */

/** Escapes plain text. Text between backticks is code, and stays as it is. @param {string} text */
export function escape(text) {
  const outsideCode = (/** @type {string} */ part) => part.replace(/[\\*<~]|\](?=\()|(?<!\w)_|&(?=\w+;)/g, '\\$&');
  return text
    .split('`')
    .map((part, index) => (index % 2 === 0 ? outsideCode(part) : part))
    .join('`');
}

/** @param {string} text */
export const code = (text) => `\`${text}\``;

/** @param {string} language @param {string} text */
export const codeBlock = (language, text) => `\`\`\`${language}\n${text}\n\`\`\``;

/** A link to a heading of the same page. @param {string} text @param {string} heading */
export function linkTo(text, heading) {
  const anchor = heading.toLowerCase().replace(/[^\w -]/g, '');
  return `[${text}](#${anchor.replaceAll(' ', '-')})`;
}

/** @param {string[]} titles @param {string[][]} rows */
export function table(titles, rows) {
  const line = (/** @type {string[]} */ cells) =>
    `| ${cells.map((cell) => cell.replace(/\s*\n\s*/g, ' ').replaceAll('|', '\\|')).join(' | ')} |`;
  return [titles, titles.map(() => '---'), ...rows].map(line).join('\n');
}
