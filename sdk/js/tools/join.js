/**
 * Joins ES modules into one classic script, for the npm package and the tests. join.rs does the same for the binary, and describes the
 * rules. A test compares the two scripts.
 */

import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

const NAME = /^[A-Za-z_$][\w$]*$/;

/** The text of RongIMLib.js. */
export function rongIMLib() {
  const read = (/** @type {string} */ name) => readFileSync(new URL(`../${name}`, import.meta.url), 'utf8').replaceAll('\r\n', '\n');
  return read('tools/wrapper.js').replace('// MODULES\n', () => join('rongimlib/index.js', read));
}

/**
 * @param {string} entry
 * @param {(name: string) => string} read returns the code of a module
 * @returns {string} statements that fill the object `modules`
 */
export function join(entry, read) {
  /** Module → its exports; null while its imports are being joined. @type {Map<string, string[] | null>} */
  const exported = new Map();
  let script = '';

  /** @param {string} name */
  function add(name) {
    exported.set(name, null);
    let [head, body, statement] = ['', '', ''];
    /** @type {[string, string][]} name, expression */
    const exports = [];
    for (const { number, text, code } of codeLines(name, read(name))) {
      const fail = (/** @type {string} */ why) => {
        throw new Error(`${name}:${number}: ${why}`);
      };
      /** @param {string} literal @param {string[][]} wanted pairs of names @returns {string} the expression for the module */
      const load = (literal, wanted) => {
        if (!/^(['"])\.\.?\/.*\1$/.test(literal)) fail('only relative paths can be imported');
        const other = posix.join(posix.dirname(name), literal.slice(1, -1));
        if (!exported.has(other)) add(other);
        const names = exported.get(other) ?? fail(`the import of ${other} is circular`);
        for (const [one] of wanted) if (!names.includes(one)) fail(`${other} does not export ${one}`);
        return `modules['${other}']`;
      };
      if (statement !== '' || /^(import[ {'"*]|export ?[{*])/.test(code)) {
        statement += `${code} `;
        if (!code.endsWith(';')) continue;
        const { keyword, pairs, namespace, path } = parseLink(statement) ?? fail('this form of import or export is not supported');
        statement = '';
        const from = path === '' ? '' : load(path, pairs);
        for (const [inner, outer] of pairs) {
          if (keyword === 'import') head += `const ${outer} = ${from}.${inner};\n`;
          else exports.push([outer, from === '' ? inner : `${from}.${inner}`]);
        }
        if (namespace !== '') head += `const ${namespace} = ${from};\n`;
        continue;
      }
      if (/(^|[^\w$.])import\((?!new URL\()/.test(code)) fail('dynamic imports are not supported');
      if (code.replaceAll('import.meta.url', '').includes('import.meta')) fail('of import.meta, only url is supported');
      if (!code.startsWith(' ') && words(code).includes('await') && !code.includes('async')) fail('await is not supported at the top level');
      let line = text;
      if (code.startsWith('export ')) {
        const [, first, second, third] = words(code);
        if (first === 'default' && third === ';' && NAME.test(second)) {
          exports.push(['default', second]);
          continue;
        }
        const names = declaredNames(words(code).slice(1)) ?? fail('only const, function, class and `default NAME` can be exported');
        for (const one of names) exports.push([one, one]);
        line = text.slice('export '.length);
      }
      body += `${code === '' ? line : line.replaceAll('import.meta.url', `moduleUrl('${name}')`)}\n`;
    }
    if (statement !== '') throw new Error(`${name}: an import or export does not end with a semicolon`);
    const fields = exports.map(([outer, value]) => `${outer}: ${value}`).join(', ');
    script += `modules['${name}'] = (function () {\n${head}${body}return { ${fields} };\n})();\n`;
    exported.set(name, exports.map(([outer]) => outer));
  }

  add(entry);
  return script;
}

/**
 * The lines that are neither empty nor comments. `code` is `text` without comments, and empty within a template literal.
 *
 * @param {string} name
 * @param {string} source
 */
function codeLines(name, source) {
  const lines = [];
  let [inComment, inTemplate] = [false, false];
  for (let [index, text] of source.split('\n').entries()) {
    if (!inTemplate) {
      if (inComment || (text.trimStart().startsWith('/*') && !text.includes('*/'))) {
        inComment = !text.includes('*/');
        text = inComment ? '' : text.slice(text.indexOf('*/') + 2);
      }
      if (withoutComments(text) === '') continue;
    }
    const code = inTemplate ? '' : withoutComments(text);
    lines.push({ number: index + 1, text, code });
    if ((inTemplate ? text : code).replaceAll('\\`', '').split('`').length % 2 === 0) inTemplate = !inTemplate;
  }
  if (inTemplate) throw new Error(`${name}: a backtick has no partner; in strings and regular expressions, write \\x60`);
  return lines;
}

/** @param {string} text one line */
function withoutComments(text) {
  return ` ${text}`.replace(/\/\*.*?\*\//g, '').split(' //')[0].slice(1).trimEnd();
}

/** Splits code at spaces and around punctuation. @param {string} code */
function words(code) {
  return code.replace(/[{}(),;*=]/g, ' $& ').trim().split(/\s+/);
}

/** Parses an import, or the export of a list. @param {string} statement @returns null: not supported */
function parseLink(statement) {
  let [keyword, ...rest] = words(statement).slice(0, -1);
  let [path, namespace] = ['', ''];
  /** @type {string[][]} name in the exporting module, new name */
  const pairs = [];
  if (keyword === 'import' && rest.length === 1) return { keyword, pairs, namespace, path: rest[0] };
  if (rest.at(-2) === 'from') [, path] = rest.splice(-2);
  else if (keyword === 'import') return null;
  if (keyword === 'import' && NAME.test(rest[0] ?? '')) {
    pairs.push(['default', rest[0]]);
    rest = rest.slice(2);
  }
  if (keyword === 'import' && rest.length === 3 && rest[0] === '*') namespace = rest[2];
  else if (rest[0] === '{' && rest.at(-1) === '}') {
    for (const item of rest.slice(1, -1).join(' ').split(',').map(words)) {
      if (item.length === 3 && item[1] === 'as') pairs.push([item[0], item[2]]);
      else if (item.length > 1) return null;
      else if (item[0] !== '') pairs.push([item[0], item[0]]);
    }
  } else if (rest.length > 0) return null;
  return pairs.flat().every((one) => NAME.test(one)) ? { keyword, pairs, namespace, path } : null;
}

/** @param {string[]} declaration the words after `export` @returns {string[] | null} null: not supported */
function declaredNames(declaration) {
  const [kind, ...rest] = declaration.filter((word) => word !== 'async' && word !== '*');
  if (!['const', 'function', 'class'].includes(kind) || rest.length === 0) return null;
  const isPattern = rest[0] === '{' && rest.includes('}');
  const names = isPattern ? rest.slice(1, rest.indexOf('}')).filter((word) => word !== ',') : [rest[0]];
  return names.every((one) => NAME.test(one)) ? names : null;
}
