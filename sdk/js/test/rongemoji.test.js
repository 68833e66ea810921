import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FakePage, plain } from './support/page.js';

function load(option) {
  const page = new FakePage({ option });
  page.load('RongEmoji.js');
  page.run('var emoji = RongIMLib.RongIMEmoji; emoji.init(option);');
  const call = (method) => (...values) => {
    page.window.values = values;
    return page.run(`emoji.${method}(...values)`);
  };
  return { page, toEmoji: call('symbolToEmoji'), toSymbol: call('emojiToSymbol'), toHtml: call('emojiToHTML'), symbolToHtml: call('symbolToHTML') };
}

describe('RongIMEmoji', () => {
  test('converts labels to characters and back', () => {
    const { toEmoji, toSymbol } = load();
    assert.equal(toEmoji('[微笑] hi [雪花][1][-1][v]'), '😃 hi ❄👍👎✌');
    assert.equal(toSymbol('😃 hi ❄👍👎✌'), '[微笑] hi [雪花][1][-1][v]');
    assert.equal(toEmoji('[没有这个] [] [[微笑]]'), '[没有这个] [] [😃]');
    assert.equal(toSymbol('☺️ and ☺'), '[轻松] and [轻松]');
  });

  test('converts every emoji of the table in both languages', () => {
    for (const lang of ['zh', 'en']) {
      const { page, toEmoji, toSymbol } = load({ lang });
      const list = plain(page.run('emoji.list.map(function (one) { return { symbol: one.symbol, emoji: one.emoji }; })'));
      assert.equal(list.length, 128);
      assert.equal(new Set(list.map((one) => one.symbol)).size, 128);
      for (const { symbol, emoji } of list) {
        assert.equal(toEmoji(symbol), emoji);
        assert.equal(toSymbol(emoji), symbol);
      }
    }
  });

  test("returns English labels with `lang: 'en'`, and accepts both languages", () => {
    const { toEmoji, toSymbol } = load({ lang: 'en' });
    assert.equal(toSymbol('😂'), '[tears of joy]');
    assert.equal(toEmoji('[tears of joy][欢乐]'), '😂😂');
  });

  test('recognises characters that old builds have truncated to 16 bits', () => {
    const { toSymbol, toHtml } = load();
    assert.equal(toSymbol('\uf600'), '[狞笑]');
    assert.match(toHtml('\uf600'), />😀</);
  });

  test('does not split emoji sequences', () => {
    const { toSymbol } = load();
    const flame = '❤️\u200d🔥';
    assert.equal(toSymbol(`${flame} 🔥`), `${flame} [火了]`);
  });

  test('creates a span with the character', () => {
    const { toHtml, symbolToHtml } = load();
    const span = '<span class="RC_Expression RongIMExpression_u1F603" name="[微笑]">😃</span>';
    assert.equal(toHtml('a😃b'), `a${span}b`);
    assert.equal(symbolToHtml('a[微笑]b😃'), `a${span}b${span}`);
    assert.match(toHtml('😃', 30), / style="font-size:30px">/);
    assert.doesNotMatch(toHtml('😃', '30"><script>'), /script|style/);
  });

  test('does not escape the surrounding text, like the original', () => {
    const { toHtml } = load();
    assert.match(toHtml('&lt;b&gt;😃'), /^&lt;b&gt;<span/);
  });

  test('escapes the values of a custom table', () => {
    const nasty = '"><img src=x onerror=alert(1)>';
    const { toHtml, symbolToHtml, page } = load({ extension: { dataSource: { [`u"${nasty}`]: { zh: nasty, en: nasty, tag: '🦀' } } } });
    for (const made of [toHtml('🦀'), symbolToHtml(`[${nasty}]`)]) {
      assert.doesNotMatch(made, /<img/);
      assert.equal(made.match(/<span[^<>]*>🦀<\/span>/)[0], made);
    }
    assert.equal(page.run('emoji.list.length'), 129);
  });

  test('a custom table replaces the built-in one, and init can be called again', () => {
    const { page, toEmoji, toSymbol } = load({ dataSource: { u1F980: { zh: '[螃蟹]', en: '[crab]', tag: '🦀' } }, url: 'sprite.png' });
    assert.equal(toEmoji('[螃蟹][微笑]'), '🦀[微笑]');
    assert.equal(toSymbol('🦀😃'), '[螃蟹]😃');
    page.run('emoji.init()');
    assert.equal(toEmoji('[螃蟹][微笑]'), '[螃蟹]😃');
  });

  test('replace callbacks determine the result', () => {
    const { page } = load();
    assert.equal(page.run("emoji.symbolToEmoji('[微笑]!', function (found, one) { return one.unicode; })"), 'u1F603!');
    assert.equal(page.run("emoji.emojiToHTML('😃!', 10, null, function (found, one) { return '<b>' + one.zh + '</b>'; })"), '<b>微笑</b>!');
  });

  test('has the lists of both versions', () => {
    const { page } = load();
    assert.equal(page.run('emoji.emojis.length'), 128);
    assert.deepEqual(plain(page.run('[emoji.emojis[3].children[0].getAttribute("name"), emoji.emojis[3].children[0].textContent, emoji.emojis[3].children[0].className]')), ['[微笑]', '😃', 'RC_Expression RongIMExpression_u1F603']);
    assert.deepEqual(plain(page.run('emoji.names[3]')), { unicode: 'u1F603', zh: '[微笑]', en: '[smiley]' });
    assert.equal(page.run('emoji.list[3].node.tagName'), 'SPAN');
  });

  test('accepts the labels of 2.2.7, and prefers them with the option `labels`', () => {
    const { toEmoji, toSymbol } = load();
    assert.equal(toEmoji('[笑嘻嘻][赞][握手][Thumbs Up][微笑]'), '😀👍🤝👍😃');
    assert.equal(toSymbol('😀🤝'), '[狞笑][握手]');
    const later = load({ labels: '2.2.7' });
    assert.equal(later.toEmoji('[微笑][狞笑]'), '😊😀');
    const list = plain(later.page.run('emoji.list.map(function (one) { return [one.symbol, one.emoji]; })'));
    assert.equal(list.length, 129);
    for (const [symbol, emoji] of list) assert.deepEqual([later.toEmoji(symbol), later.toSymbol(emoji)], [emoji, symbol]);
    const different = list.filter(([symbol, emoji]) => toEmoji(symbol) !== emoji).map(([symbol]) => symbol).join('');
    assert.equal(different, '[微笑][脸红][满意][伤心][哭泣][生气][愤怒]', 'these have another meaning in 2.0.6');
  });

  test('callbacks receive the converted text, and a pattern excludes no emoji', () => {
    const { toEmoji, toSymbol, toHtml } = load();
    assert.equal(toEmoji('[赞] 😂', (emoji) => `<i>${emoji}</i>`), '<i>👍</i> <i>😂</i>');
    assert.equal(toSymbol('😂', null, (symbol) => `<i>${symbol}</i>`), '<i>[欢乐]</i>');
    assert.match(toHtml('😂', 20, /[\uf000-\uf700]/g), /^<span/);
    assert.equal(toEmoji('\uf602'), '😂');
  });

  test('lists and functions can be taken from the object before init', () => {
    const page = new FakePage().load('RongEmoji.js');
    page.run('var { list, init, symbolToHTML } = RongIMLib.RongIMEmoji; init();');
    assert.equal(page.run("list[0].node.getAttribute('name')"), '[狞笑]');
    assert.match(page.run("symbolToHTML('[赞]')"), />👍</);
  });

  test('counts the converted emoji, as in 2.2.8', () => {
    const { page, toEmoji } = load({ recentList: [{ emoji: '😂', count: 1 }] });
    page.run("var changes = []; emoji.on('recent-change', function (list) { changes.push(JSON.stringify(list)); });");
    toEmoji('no emoji');
    toEmoji('[赞][赞]');
    assert.deepEqual(plain(page.window.changes), ['[{"emoji":"👍","count":2},{"emoji":"😂","count":1}]']);
  });

  test('works without init, and before or after RongIMLib', () => {
    const first = new FakePage().load('RongEmoji.js').load('RongIMLib.js');
    const second = new FakePage().load('RongIMLib.js').load('RongEmoji.js');
    for (const page of [first, second]) {
      assert.equal(page.run("RongIMLib.RongIMEmoji.symbolToEmoji('[微笑]')"), '😃');
      assert.equal(page.run('typeof RongIMLib.RongIMClient.init'), 'function');
    }
  });
});
