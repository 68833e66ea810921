/** What the console reads from pasted lists, and what it writes into CSV files. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toCsv } from '../console/model/csv.js';
import { inParts, parseIds, parseWords } from '../console/model/lists.js';
import { omittedColumns, parsePeople } from '../console/model/people.js';
import { planWords } from '../console/model/words.js';

const RUNS = 300;

const people = (text) => parsePeople(text).map(({ id, name, skip }) => skip ?? `${id}|${name}`);

/** Returns a function that picks from a list. The same seed gives the same choices. */
function picker(seed) {
  let state = seed;
  return (list) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return list[Math.floor((state / 2 ** 32) * list.length)];
  };
}

test('a line has an id and perhaps a name', () => {
  const text = '\ufeffann\r\n bo , Bo Li \n\ncy\tLee, Cy\tSales\nzhang，张三\nli 李四\nDi Wu\ned;"Ng, ""Ed"""';
  assert.deepEqual(people(text), ['ann|', 'bo|Bo Li', 'cy|Lee, Cy', 'zhang|张三', 'li|李四', 'Di Wu|', 'ed|Ng, "Ed"']);
  assert.deepEqual(
    parsePeople(text).map(({ line }) => line),
    [1, 2, 4, 5, 6, 7, 8],
  );
  assert.deepEqual(people(' \n,,\n'), []);
});

test('mail addresses are ids', () => {
  assert.deepEqual(people('"Lee, Ann" <ann@x.org>; Bo <bo@x.org>, cy@x.org;'), [
    'ann@x.org|Lee, Ann',
    'bo@x.org|Bo',
    'cy@x.org|',
  ]);
  assert.deepEqual(people('ann@x.org, Ann\nBo Li\tbo@x.org'), ['ann@x.org|Ann', 'bo@x.org|Bo Li']);
});

test('a title row names the columns', () => {
  assert.deepEqual(people('部门\t姓名\t邮箱\t工号\n销售\t张三\tz@x.org\t007\n\t李四\t\t008'), [
    'title',
    '007|张三',
    '008|李四',
  ]);
  assert.deepEqual(people('Name,E-mail\nAnn,ann@x.org\nBo'), ['title', 'ann@x.org|Ann', 'invalid']);
  assert.deepEqual(people('user, Ulla\nid, name'), ['user|Ulla', 'id|name']);
});

test('the titles of a staff list are known, and first and last names are joined', () => {
  assert.deepEqual(people('Employee ID\tFull name\n7\tAnn Lee'), ['title', '7|Ann Lee']);
  assert.deepEqual(people('员工编号\t员工姓名\n7\t张三'), ['title', '7|张三']);
  assert.deepEqual(people('ID\tFirst name\tLast name\n7\tAnn\tLee\n8\t三\t张\n9\tBo'), [
    'title',
    '7|Ann Lee',
    '8|张三',
    '9|Bo',
  ]);
  assert.deepEqual(people('First name\tLast name\tEmail\nAnn\tLee\tann@x.org'), ['title', 'ann@x.org|Ann Lee']);
});

test('lines above the title row, repeated titles and a total are no people', () => {
  const table = 'Email *\tFirst name\tLast name\nann@x.org\tAnn\tLee\n';
  const ann = 'ann@x.org|Ann Lee';
  assert.deepEqual(people(`Staff, January\t\t\n\t\t\nDate:\t2027-01-09\n${table}`), ['above', 'above', 'title', ann]);
  assert.deepEqual(people(`${table}Sales\t\t\nName\tEmail\nBo\tbo@x.org\nTotal\t2`), [
    ...['title', ann, 'mail'],
    ...['title', 'bo@x.org|Bo', 'total'],
  ]);
  assert.deepEqual(people('一月入职名单\n工号\t姓名\n7\t张三\n合计\t1'), ['above', 'title', '7|张三', 'total']);
  assert.deepEqual(people('Guests\nEmail\t\nann@x.org\t'), ['above', 'title', 'ann@x.org|']);
});

test('an id that resembles a title is a person', () => {
  assert.deepEqual(people('ann\nuser\nmail, Postmaster\nbo'), ['ann|', 'user|', 'mail|Postmaster', 'bo|']);
});

test('a table without ids invites nobody, and says why', () => {
  assert.deepEqual(people('Staff\nFirst name\tLast name\nAnn\tLee'), ['above', 'title', 'columns']);
});

test('unknown titles are told from people by the cells below them', () => {
  for (const [text, person] of [
    ['Class 7b\nStudent ID\tFirst name\tLast name\ns1\tJo\tMiller', 's1|Jo Miller'],
    ['花名册\n序号\t学号\t姓名\n1\t2027001\t张三', '2027001|张三'],
    ['Mitarbeiter\nPersonalnummer;Vorname;Nachname\n17;Jo;Müller', '17|Jo Müller'],
    ['Класс 7\nИмя\tНомер\nИван\t17', '17|Иван'],
  ])
    assert.deepEqual(people(text), ['above', 'title', person]);
  assert.deepEqual(people('ann, Ann Lee\nbo@x.org, Bo'), ['ann|Ann Lee', 'bo@x.org|Bo']);
});

test('each column that is left out is named', () => {
  const omitted = (text) => omittedColumns(parsePeople(text)).map(({ column, title }) => `${column} ${title}`);
  assert.deepEqual(omitted('Matricule;Prénom;Nom\n17;Jo;Martin\n18;Li;Wei;late'), ['2 Nom', '3 ']);
  assert.deepEqual(omitted('jo\tJo\tMiller\nli\t\t\tWei'), ['2 ', '3 ']);
  assert.deepEqual(omitted('ID\tName\tNote\n7\tJo\t'), []);
});

test('a chosen title row and chosen columns replace the guess', () => {
  const text = 'Prénom\tNom\tIdentifiant\nJo\tMartin\tjo\nPrénom\tNom\tIdentifiant';
  const read = (line) =>
    parsePeople(text, { line, id: 2, name: 0, last: 1 }).map(({ id, name, skip }) => skip ?? `${id}|${name}`);
  assert.deepEqual(read(1), ['title', 'jo|Jo Martin', 'title']);
  assert.deepEqual(read(0), ['Identifiant|Prénom Nom', 'jo|Jo Martin', 'duplicate']);
});

test('a cell in the column of mail addresses that is none has its own reason', () => {
  assert.deepEqual(people('Email\tName\n13800138000\tLi Wei\n\tBo'), ['title', 'mail', 'invalid']);
});

test('a cell can have line breaks, and the separators that the title row does not use', () => {
  assert.deepEqual(people('Name;Note;ID\nLee, Ann;"first\nsecond";ann\nBo;;bo'), ['title', 'ann|Lee, Ann', 'bo|Bo']);
});

test('duplicates and invalid ids are marked', () => {
  assert.deepEqual(people(`ann\nAnn\nann, Again\n\tNameless\n${'张'.repeat(22)}\na\u0007b`), [
    'ann|',
    'Ann|',
    'duplicate',
    'invalid',
    'invalid',
    'invalid',
  ]);
});

test('any list that a spreadsheet writes is read back', () => {
  for (let seed = 1; seed <= RUNS; seed++) {
    const pick = picker(seed);
    const separator = pick(['\t', ',', '，', ';', ', ']);
    const name = () =>
      `${pick(['A', '张', '=', '😀'])}${pick([' ', ',', '，', '"', ';', '<b>', '\u202e'])}${pick(['z', '三', '"'])}`;
    const rows = Array.from({ length: pick([1, 5, 40]) }, () => [
      `${pick(['u', '工', 'a.b-'])}${pick([1, 2, 3, 4, 5])}${pick(['', '@x.org'])}`,
      name(),
    ]);
    const lines = rows.map(([id, text]) => `${id}${separator}"${text.replaceAll('"', '""')}"`);
    const expected = rows.map(([id, text], n) =>
      rows.findIndex(([other]) => other === id) < n ? 'duplicate' : `${id}|${text}`,
    );
    assert.deepEqual(people(lines.join(pick(['\n', '\r\n', '\n\n']))), expected, `seed ${seed}`);
  }
});

test('any text gives only valid ids, each once', () => {
  for (let seed = 1; seed <= RUNS; seed++) {
    const pick = picker(seed);
    const text = Array.from({ length: 80 }, () =>
      pick([...'ab张 \t\n\r,，;"<>@\0', 'id', 'name', 'x'.repeat(40)]),
    ).join('');
    const ids = parsePeople(text)
      .filter(({ skip }) => !skip)
      .map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length, `seed ${seed}`);
    assert.deepEqual(
      ids.filter((id) => !/^\P{Cc}+$/u.test(id) || Buffer.byteLength(id) > 64 || id !== id.trim()),
      [],
      `seed ${seed}`,
    );
  }
});

test('a long list is sent in parts', () => {
  assert.deepEqual(inParts([1, 2, 3, 4, 5], 2), [[1, 2], [3, 4], [5]]);
  assert.deepEqual(inParts([], 2), []);
});

test('CSV has a byte order mark, and quotes each cell', () => {
  assert.equal(
    toCsv([
      ['a,b', 'say "hi"'],
      ['张\n三', ''],
    ]),
    '\ufeff"a,b","say ""hi"""\r\n"张\n三",""\r\n',
  );
});

test('no cell of a CSV file is a formula', () => {
  for (const text of ['=1+1', '+1', '-1', '@SUM(A1)', '\tx', '\rx', '  =1', '＝1'])
    assert.equal(toCsv([[text]]), `\ufeff"'${text}"\r\n`);
  assert.equal(toCsv([['a=1']]), '\ufeff"a=1"\r\n');
});

test('recipients with commas in their names all get their addresses, and no name becomes an id', () => {
  const both = ['ann@example.org|Lee, Ann', 'bo@example.org|Wu, Bo'];
  assert.deepEqual(people('Lee, Ann <ann@example.org>; Wu, Bo <bo@example.org>'), both);
  assert.deepEqual(people('To: Lee, Ann (ann@example.org); Wu, Bo <bo@example.org<mailto:bo@example.org>>'), both);
  assert.deepEqual(people("Lee, Ann <ann@example.org>; Sales; 'bo@example.org'"), [
    both[0],
    'invalid',
    'bo@example.org|',
  ]);
});

const words = (list) =>
  parseWords(list, { maySplit: true }).map(({ line, text, problem }) => (problem ? `${line}: ${problem}` : text));

test('the words of a list are read without its separators, quotes and brackets', () => {
  const lists = [
    '\ufeffcasino\r\n\r\n 加微信 \r\n\u200b\r\ncasino\r\nfree money\r\n',
    ...[...',，、;；|｜\t'].flatMap((mark) => [
      `casino${mark}\n加微信${mark}\nfree money${mark}`,
      `casino${mark}加微信 ${mark} free money`,
    ]),
    ...['""', "''", '``', '“”', '‘’', '「」', '«»', '„“'].flatMap(([open, close]) =>
      [',\n', '，', ' '].map((gap) => ['casino', '加微信', 'free money'].map((word) => open + word + close).join(gap)),
    ),
    '["casino","\\u52a0\\u5fae\\u4fe1","","free money"]',
    "[ 'casino', '加微信', 'free money', ];",
    JSON.stringify(['casino', '加微信', 'free money'], null, 2),
    '1. casino\n2) 加微信\n- free money',
  ];
  for (const list of lists) assert.deepEqual(words(list), ['casino', '加微信', 'free money'], list);
  assert.deepEqual(words('[]\n,\n""'), []);
});

test('punctuation that belongs to a word stays', () => {
  const literal = ["don't", "'tis", 'a$$', 's.o.b.', '[微笑]', '#tag', 'c:\\new', '69', '㊙', '𠮷'.repeat(32)];
  assert.deepEqual(words(literal.join('\n')), literal);
  assert.deepEqual(words('"你好，加我", "1,000", "7", \'don\'t\''), ['你好，加我', '1,000', '7', "don't"]);
});

test('each word that the server would refuse, or that is part of another format, has its line', () => {
  const list = ['', 'ok', 'x'.repeat(33), '🖕', '***', '\u3164', 'a\u0007b', 'a\ufffd', '"open', '{"word": "x"}'];
  assert.deepEqual(words([...list, '"key": "value",', 'poker|1'].join('\n')), [
    ...['ok', '3: long', '4: symbols', '5: symbols', '6: symbols', '7: control', '8: control'],
    ...['9: syntax', '10: syntax', '11: syntax', 'poker', '12: fragment'],
  ]);
});

test('a single letter and the title of a column are words only in quotes', () => {
  assert.deepEqual(words('Word\nA\napple\nБ\nc*\n赌\n"x"'), [
    ...['1: title', '2: fragment', 'apple', '4: fragment', '5: fragment'],
    ...['赌', 'x'],
  ]);
});

test('a pasted list changes a listed word, in any spelling, only on request', () => {
  const listed = [{ word: 'Straße', replacement: '***' }, { word: 'casino' }];
  const effects = (options) =>
    planWords(parseWords('ＳＴＲＡＳＳＥ\ncasino\nnew\nNEW\nA'), listed, options).map(({ effect }) => effect);
  const rest = ['add', 'duplicate', 'invalid'];
  assert.deepEqual(effects({ replacement: '', mayChange: false }), ['keep', 'same', ...rest]);
  assert.deepEqual(effects({ replacement: '', mayChange: true }), ['change', 'same', ...rest]);
  assert.deepEqual(effects({ replacement: '***', mayChange: true }), ['same', 'change', ...rest]);
});

test('a list of ids is read in the same way, but an id can have a bar', () => {
  const entries = parseIds(`ann,\n"cn=bo,dc=org"、7\nauth0|42\n${'x'.repeat(65)}`);
  assert.deepEqual(
    entries.map(({ text, problem }) => problem ?? text),
    ['ann', 'cn=bo,dc=org', '7', 'auth0|42', 'id'],
  );
});

test('a line is split into words only on request', () => {
  const problems = (list) => parseWords(list).map(({ problem }) => problem);
  assert.deepEqual(problems('你好，加微信\n赌博\t其他'), ['split', 'split', 'split', 'split']);
  assert.deepEqual(problems('poker,\n"kill yourself, please"\n["dice", "bets"]'), Array(4).fill(undefined));
});
