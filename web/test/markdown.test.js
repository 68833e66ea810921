/** Our Markdown against markdown-it. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt from 'markdown-it';
import vectors from '../../sdk/back-end-vectors.json' with { type: 'json' };
import { forSeeds } from '../../tests/support/random.js';
import { parseMarkdown, plainForm } from '../model/markdown.js';

const markdownIt = new MarkdownIt();

/** Both results in the notation `tag(children)`. */
function ours(text) {
  const show = (part) =>
    typeof part === 'string'
      ? part
      : `${part.level ? `h${part.level}` : part.tag}${part.href ?? ''}(${part.children.map(show).join('')})`;
  return parseMarkdown(text).map(show).join('');
}

function theirs(text) {
  function show(token) {
    const { type, tag, nesting, content, children } = token;
    if (type === 'inline') return children.map(show).join('');
    if (tag === 'thead' || tag === 'tbody') return '';
    if (nesting) return nesting < 0 ? ')' : `${tag === 's' ? 'del' : tag}${token.attrGet('href') ?? ''}(`;
    if (tag === 'br') return '\n';
    if (tag === 'code' && token.block) return `pre(${content.replace(/\n$/, '')})`;
    return tag ? `${tag}(${content})` : content;
  }
  return markdownIt.parse(text, {}).map(show).join('');
}

/** Texts with all that the docs call drawn. */
function writer(random) {
  const pick = (...options) => options[Math.floor(random() * options.length)];
  const several = (most, make) => Array.from({ length: 1 + Math.floor(random() * most) }, (_, n) => make(n));
  const word = () =>
    pick(
      'one',
      'Two',
      '3',
      '鸿雁',
      'snake_case',
      '$5',
      '$HOME',
      'a < b',
      '<b>',
      '&amp;',
      '2 * 3',
      '(x)',
      'end.',
      '\\*',
      'a[0]',
      'C#',
    );
  function span(marks) {
    const mark = pick(...marks, '', '', '', '`', '[');
    if (mark === '`') return pick('`a*b*`', '`` a`b ``', '`<i>`', '`_x_`');
    if (mark === '[') return `[${word()}](https://example.com/${pick('a_b_c', '(1)', 'x "title"')})`;
    return mark ? `${mark}${inline(marks.filter((other) => other[0] !== mark[0]))} z${mark}` : word();
  }
  const inline = (marks = ['*', '**', '***', '_', '__', '~~']) => several(3, () => span(marks)).join(' ');
  const paragraph = () => several(2, () => inline()).join('\n');
  const fence = (mark) =>
    `${mark}${pick('', 'js')}\n${several(3, () => pick('a *b*', '  - c', '# d', `    ${mark}`)).join('\n')}\n${mark}`;
  function list(depth, marker = pick('-', '*', '+', '.', ')')) {
    const item = (n) => {
      const start = '.)'.includes(marker) ? `${n + 1}${marker} ` : `${marker} `;
      const nested =
        depth > 0
          ? pick(
              () => `\n${list(depth - 1)}`,
              () => `\n${fence('```')}`,
              () => `\n\n${block(depth - 1)}`,
            )()
          : '';
      return start + paragraph() + pick('', nested).replaceAll('\n', `\n${' '.repeat(start.length)}`);
    };
    return several(3, item).join(pick('\n', '\n\n'));
  }
  function table() {
    const dashes = several(3, () => pick('---', ':-:', '--:'));
    const row = () => `| ${dashes.map(() => inline()).join(' | ')} |`;
    return [row(), `|${dashes.join('|')}|`, ...several(2, row)].join('\n') + pick('', '\n- `a | b`', '\n# c | d');
  }
  const block = (depth) =>
    pick(
      paragraph,
      table,
      () => list(depth),
      () => fence(pick('```', '~~~', '````')),
      () => `${pick('#', '###')} ${inline()}${pick('', ' ##')}`,
      () => `${inline()}\n${pick('===', '---')}`,
      () => pick('---', '* * *', '___'),
      () => (depth > 0 ? block(depth - 1) : paragraph()).replace(/^/gm, '> '),
    )();
  return () => several(3, () => block(2)).join('\n\ntext\n\n');
}

test('generated texts have the same structure', () =>
  forSeeds(3000, (random) => {
    const text = writer(random)();
    assert.equal(ours(text), theirs(text), JSON.stringify(text));
  }));

test('the intended differences', () => {
  for (const [why, text, expected] of [
    ['figures keep their stars', '2*3*4 长*宽*高 x**2+y**2', 'p(2*3*4 长*宽*高 x**2+y**2)'],
    ['paths keep their characters', '__init__.py C:\\a\\.b', 'p(__init__.py C:\\a\\.b)'],
    ['formulas stay as they are', '\\(a\\) $*b*$', 'p(\\(a\\) $*b*$)'],
    ['a comparison is no quote', '>5', 'p(>5)'],
    ['a number keeps its zeros', '007. a', 'p(007. a)'],
    ['a backslash can continue a command', 'a \\\nb', 'p(a \\\nb)'],
    ['Chinese has no spaces beside punctuation', '**注意：**请看', 'p(strong(注意：)请看)'],
    ['four stars mask something', '****a****', 'p(****a****)'],
    ['a mark closes only one of its length', '**a*', 'p(**a*)'],
    ['people indent ordinary text', '    a', 'p(a)'],
    ['an answer follows a quote at once', '> a\nb', 'blockquote(p(a))p(b)'],
    ['so does a text after a table', 'a|b\n-|-\nc', 'table(tr(th(a)th(b)))p(c)'],
    ['no cell is dropped or split', '|a|\n|-|\n|P(A|B)|c|', 'table(tr(th(a))tr(td(P(A|B))td(c)))'],
    ['two spaces nest a list', '1. a\n  - b', 'ol(li(p(a)ul(li(p(b)))))'],
    ['another bullet continues a list', '- a\n* b', 'ul(li(p(a))li(p(b)))'],
    ['a list can go on after a text', 'a\n2. b', 'p(a)ol(li(p(b)))'],
    ['tasks have boxes', '- [x] a', 'ul(li(p(☑ a)))'],
    ['line breaks count in code', '`a\nb`', 'p(code(a\nb))'],
    ['tables need <br>', 'a<br>b', 'p(abr()b)'],
    ['rare entities stay', '&copy;', 'p(&copy;)'],
    ['links lead only to the web', '[a](/b)', 'p([a](/b))'],
    ['addresses are links', 'www.a.example', 'p(ahttps://www.a.example/(www.a.example))'],
    ['images are not loaded', '![a](https://b.example/)', 'p(ahttps://b.example/(a))'],
    ['references stay', '[a]: b', 'p([a]: b)'],
  ]) {
    assert.equal(ours(text), expected, why);
    assert.notEqual(theirs(text), expected, why);
  }
  const numbers = (text) => parseMarkdown(text)[0].children.map(({ value }) => value);
  assert.deepEqual(numbers('1998. a\n2004. b'), [1998, 2004]);
  assert.deepEqual(numbers('2. a\n1. b'), [2, 1]);
});

const FIGURES =
  String.raw`2*3*4 30*40*50cm 30cm*40cm 单价*数量*2 (a+b)*(c+d)*2 x**2 2**-1 (a)**(b) π*r² 5%*2 a*-b 138****1234 张*三 1~~2 z^* *.log *.* .*
  src/**/*.js **/*.ts dist/** **/build/** /var/*/log/* f(*a,**b) COUNT(*) */5 __init__.py a/_b_/c x_{1}^{2}_{i} C:\a\_b\.c \\host\share ..\..\a \d+\.\d+`.split(
    /\s+/,
  );

test('figures, paths and formulas keep all characters, also beside each other and beside emphasis', () => {
  const lost = FIGURES.flatMap((one) => FIGURES.map((other) => `${one} and ${other}`)).filter(
    (text) => plainForm(`*a* **b** ${text} **c**`) !== `a b ${text} c`,
  );
  assert.deepEqual(lost, []);
  for (const text of [
    '$$a = b\n- c\n+ d$$',
    'so \\[ a\n+ b \\]',
    '\\begin{align}\na \\\\\n- b\n\\end{align}',
    '$ a \\, \\{x\\} $',
    'C:\\My App (x86)\\_x',
    '~\\.ssh',
    '长**2+宽**2',
    '张**，李**，王**',
    '*_test.go and test_*',
    '>$100',
    '* * * * * /bin/run',
  ])
    assert.equal(plainForm(text), text);
  assert.equal(ours('| a | b |\n|-|-|\n| |x| | $\\|x\\|$ |'), 'table(tr(th(a)th(b))tr(td(|x|)td($\\|x\\|$)))');
  assert.equal(
    ours('**30*40*50cm**, **/etc/hosts**, **.env**, **src/**'),
    'p(strong(30*40*50cm), strong(/etc/hosts), strong(.env), strong(src/))',
  );
});

test('the plain form is the one that the node makes', () => {
  for (const { about, source, text } of vectors.markdown) assert.equal(plainForm(source), text, about);
});
