/**
 * The API of RongIMEmoji (global `RongIMLib.RongIMEmoji`) for pages that were written for RongIMLib 2.x.
 * Supports both versions of the original API: 2.0 to 2.2.5, and 2.2.6 to 2.2.8. An emoji is displayed as the
 * character itself in a span, so no image has to be loaded.
 *
 * A classic script, also for AMD, CMD and CommonJS. Pages can load it before or after RongIMLib.js.
 *
 * **Escape user input first.** Like the original, `emojiToHTML` and `symbolToHTML` do not escape the text
 * around the emoji:
 *
 *     element.innerHTML = RongIMLib.RongIMEmoji.emojiToHTML(escapeHtml(text));
 *
 * The HTML that this script adds is escaped, including the values of a custom table.
 */
/* global define */
(function () {
  'use strict';

  /** @type {any} */
  const root = globalThis;

  /**
   * @typedef {object} Emoji
   * @property {string} unicode key of the emoji, such as `u1F600`
   * @property {string} emoji the character
   * @property {string} zh label, without brackets
   * @property {string} en label, without brackets
   *
   * @typedef {(text: string, emoji: Emoji) => string} Replace receives the character or the label, and returns the replacement
   */

  /** Code point, Chinese label of 2.0.6, English label. */
  const TABLE =
    '1F600 狞笑 grinning|1F601 露齿而笑 beaming|1F602 欢乐 tears of joy|1F603 微笑 smiley|1F605 赔笑 nervous laugh|' +
    '1F606 满意 satisfied|1F607 无辜 innocent|1F608 坏笑 mischievous|1F609 眨眼 wink|1F611 面无表情 expressionless|' +
    '1F612 一脸不快 unamused|1F613 汗 cold sweat|1F614 哀思 pensive|1F615 迷茫 confused|1F616 困惑的 confounded|' +
    '1F618 亲一个 blowing a kiss|1F621 愤怒 angry|1F62D 哭泣 sobbing|1F623 使劲 persevering|1F624 生气 snorting|' +
    '1F628 可怕 fearful|1F629 厌倦 weary|1F630 冷汗 anxious sweat|1F631 惊叫 screaming|1F632 惊讶 astonished|' +
    '1F633 呆住 flushed|1F634 睡眠 sleeping|1F635 断电了 dizzy|1F636 无口 no mouth|1F637 病了 masked|1F3A4 KTV karaoke|' +
    '1F3B2 色子 dice|1F3B5 音乐 music|1F3C0 篮球 basketball|1F3C2 单板滑雪 snowboard|1F3E1 房子 house|1F004 麻将 mahjong|' +
    '1F4A1 灯泡 bulb|1F4A2 爆筋 furious mark|1F4A3 炸弹 bomb|1F4A4 ZZZ zzz|1F4A9 狗屁 poop|1F4AA 肌肉 muscle|' +
    '1F4B0 钱袋 money bag|1F4DA 书籍 books|1F4DE 电话 phone|1F4E2 扩音器 loudspeaker|1F6AB 停止 no entry|1F6BF 淋浴 shower|' +
    '1F30F 土 earth|1F33B 向日葵 sunflower|1F35A 饭 rice|1F36B 巧克力 chocolate|1F37B 啤酒 beer|270A 拳头 raised fist|' +
    '1F44C 没问题 ok|1F44D 1 thumbs up|1F44E -1 thumbs down|1F44F 拍 clap|1F46A 家庭 family|1F46B 情侣 couple|' +
    '1F62C 鬼脸 grimace|1F47C 天使 angel|1F47D 外星人 alien|1F47F 恶魔 imp|1F48A 药 pill|1F48B 吻 kiss mark|' +
    '1F48D 戒指 ring|1F52B 枪 water pistol|1F60A 脸红 blush|1F60B 馋 yummy|1F60C 安心 relieved|1F60D 色色 heart eyes|' +
    '1F60E 墨镜 sunglasses|1F60F 傻笑 smirk|1F61A 接吻 kissing|1F61C 搞怪 tongue wink|1F61D 恶作剧 tongue out|' +
    '1F61E 失望的 disappointed|1F61F 苦涩 worried|1F62A 困 sleepy|1F62B 抓狂 tired|1F47B 鬼 ghost|1F622 哭 crying|' +
    '1F62F 寂静 hushed|1F64A 不说话 speak no evil|1F64F 祈祷 folded hands|1F319 月亮 crescent moon|1F332 树 tree|' +
    '1F339 玫瑰 rose|1F349 西瓜 watermelon|1F356 肉 meat|1F366 冰淇淋 ice cream|1F377 酒 wine|1F381 礼物 gift|' +
    '1F382 生日 birthday cake|1F384 圣诞 christmas tree|1F389 礼花 party popper|1F393 毕业 graduation|1F434 马 horse|' +
    '1F436 狗 dog|1F437 猪 pig|1F451 王冠 crown|1F484 口红 lipstick|1F494 伤心 broken heart|1F525 火了 fire|' +
    '1F556 时间 clock|1F648 不看 see no evil|1F649 不听 hear no evil|1F680 火箭 rocket|2B50 星星 star|' +
    '23F0 钟表 alarm clock|23F3 沙漏 hourglass|26A1 闪电 lightning|26BD 足球 soccer|26C4 雪人 snowman|26C5 多云 cloudy|' +
    '261D 第一 point up|263A 轻松 relaxed|1F44A 拳 fist bump|270B 手 raised hand|270C v victory|270F 笔 pencil|' +
    '2600 晴朗 sunny|2601 云 cloud|2614 伞 umbrella|2615 咖啡 coffee|2744 雪花 snowflake';

  /** The same for 2.2.6 and later, which renamed half of the emoji. Apps have stored texts with these labels. */
  const LATER_TABLE =
    '1F603 笑脸 Smiley Face|1F600 笑嘻嘻 Grinning Face|1F60A 微笑 Smiley|263A 萌萌哒 Cute|1F609 眨眼 Winking Face|' +
    '1F60D 色迷迷 Heart Eyes|1F618 飞吻 Blowing Kiss|1F61A 么么哒 Kiss Face|1F61C 调皮 Crazy Face|1F61D 吐舌头 Tongue Out|' +
    '1F633 脸红 Flushed Face|1F601 露齿而笑 Grinning With Smiling|1F614 沉思 Pensive|1F60C 满意 Pleased|1F612 不满 Dissatisfied|' +
    '1F61F 苦瓜脸 Worried Face|1F61E 失望 Disappointed Face|1F623 无助 Helpless Face|1F62D 伤心 Crying|' +
    '1F602 喜极而泣 Laughing Tears|1F622 哭泣 Sobbing|1F62A 困 Sleepy Face|1F630 冷汗 Cold Sweat|1F605 尴尬 Happy Sweat|' +
    '1F613 汗 Sweat|1F62B 抓狂 Tired Face|1F629 疲惫 Weary Face|1F628 可怕 Fearful Face|1F631 尖叫 Scream|1F621 生气 Angry Face|' +
    '1F624 怒气冲冲 Mad Face|1F616 蒙羞 Confounded Face|1F606 大笑 Big Grin|1F60B 馋 Hungry|1F637 口罩 Mask Face|' +
    '1F60E 墨镜 Sunglasses|1F634 睡眠 Sleeping|1F635 头晕眼花 Dizzy Face|1F632 震惊 Shocked Face|1F608 小恶魔 Purple Devil|' +
    '1F47F 恶魔 Devil|1F62F 惊呆 Surprised Face|1F62C 扮鬼脸 Grimacing Face|1F615 困惑 Confused|1F636 无口 Mouthless|' +
    '1F607 天使光环 Halo|1F60F 傻笑 Smirking Face|1F611 面无表情 Expressionless Face|1F648 不看 See No Monkey|' +
    '1F649 不听 Hear No Monkey|1F64A 闭嘴 No Speaking|1F47D 外星人 Alien|1F4A9 便便 Pile Of Poo|1F494 心碎 Broken Heart|' +
    '1F525 火 Fire|1F4A2 愤怒 Anger|1F4A4 ZZZ Zzz|1F6AB 禁止 Prohibited|2B50 星星 Star|26A1 闪电 Lightning Bolt|' +
    '1F319 弯月 Drescent Moon|2600 晴朗 Sunny|26C5 多云 Cloudy|2601 云彩 Cloud|2744 雪花 Snowflake|2614 雨伞 Umbrella|' +
    '26C4 雪人 Snowman|1F44D 赞 Thumbs Up|1F44E 喝倒彩 Thumbs Down|1F91D 握手 Handshake|1F44C 没问题 Ok Hand|' +
    '1F44A 举起拳头 Raised Fist|270A 击拳 Oncoming Fist|270C 耶 Victory Hand|270B 举手 Raised Hand|1F64F 祈祷 Folded Hands|' +
    '261D 第一 Pointing Up|1F44F 鼓掌 Clapping Hands|1F4AA 肌肉 Flexed Biceps|1F46A 家庭 Family|1F46B 情侣 Couple|' +
    '1F47C 宝贝天使 Baby Angel|1F434 马 Horse|1F436 狗 Dog|1F437 猪 Pig|1F47B 鬼 Ghost|1F339 玫瑰 Rose|1F33B 向日葵 Sunflower|' +
    '1F332 松树 Pine Tree|1F384 圣诞树 Christmas Tree|1F381 礼物 Wrapped Gift|1F389 聚会礼花 Party Popper|1F4B0 钱袋 Money Bag|' +
    '1F382 生日蛋糕 Birthday Cake|1F356 BBQ Barbecue|1F35A 米饭 Cooked Rice|1F366 冰淇淋 Ice Cream|1F36B 巧克力 Chocolate Bar|' +
    '1F349 西瓜 Watermelon|1F377 红酒 Wine Glass|1F37B 干杯 Cheers|2615 咖啡 Coffee|1F3C0 篮球 Basketball|26BD 足球 Soccer Ball|' +
    '1F3C2 单板滑雪 Snowboarder|1F3A4 麦克风 Microphone|1F3B5 音乐 Musical Note|1F3B2 骰子 Game Die|1F004 麻将 Mahjong Red Dragon|' +
    '1F451 王冠 Crown|1F484 口红 Lipstick|1F48B 吻 Kiss|1F48D 戒指 Ring|1F4DA 书籍 Books|1F393 毕业帽 Graduation Cap|' +
    '270F 铅笔 Pencil|1F3E1 房子 House With Garden|1F6BF 淋浴 Shower|1F4A1 灯泡 Light Bulb|1F4DE 电话听筒 Telephone Receiver|' +
    '1F4E2 扩音器 Loudspeaker|1F556 表 Clock|23F0 闹钟 Alarm Clock|23F3 沙漏 Hourglass|1F4A3 炸弹 Bomb|1F52B 手枪 Pistol|' +
    '1F48A 药 Capsule|1F680 火箭 Rocket|1F30F 地球 Globe';

  const CLASS = 'RC_Expression';
  const JOINER = '\u200d'; // combines several emoji into one
  const VARIATION = '\ufe0f'; // selects the emoji form of the character before it

  /** @type {Emoji[]} */
  let table = [];
  /** @type {Map<string, Emoji>} character, and its truncated form → emoji */
  let byCharacter = new Map();
  /** @type {Map<string, Emoji>} label in brackets, in both languages → emoji */
  let bySymbol = new Map();
  /** @type {RegExp} */
  let characters = /$^/;
  /** @type {'zh' | 'en'} */
  let language = 'zh';
  let size = 0; // px; 0: the size of the surrounding text
  let ready = false;
  /** @type {{onChange: ((list: any[]) => void)[], list: {emoji: string, count: number}[]}} the converted emoji, most frequent first */
  const recent = { onChange: [], list: [] };

  /** @param {string} rows @returns {Emoji[]} */
  function builtIn(rows) {
    return rows.split('|').map((row) => {
      const [, code, zh, en] = /** @type {RegExpExecArray} */ (/^(\S+) (\S+) (.+)$/.exec(row));
      return { unicode: `u${code}`, emoji: String.fromCodePoint(parseInt(code, 16)), zh, en };
    });
  }

  /**
   * @param {any} dataSource custom table of a page: `{u1F600: {zh, en, tag}}`. `tag` is the character
   * @returns {Emoji[]}
   */
  function fromDataSource(dataSource) {
    return Object.entries(dataSource ?? {}).flatMap(([unicode, entry]) => {
      const { zh, en, tag } = /** @type {any} */ (entry ?? {});
      const code = /^u([0-9a-f]{1,6})$/i.exec(unicode);
      const emoji = tag || (code && parseInt(code[1], 16) <= 0x10ffff ? String.fromCodePoint(parseInt(code[1], 16)) : '');
      if (!emoji) return [];
      const bare = (/** @type {any} */ label) => String(label ?? '').replace(/^\[|\]$/g, '');
      return [{ unicode, emoji: String(emoji), zh: bare(zh ?? en ?? unicode), en: bare(en ?? zh ?? unicode) }];
    });
  }

  /**
   * Old builds truncate characters above U+FFFF to 16 bits. Returns this form, or null if there is none.
   *
   * @param {string} emoji
   * @returns {string | null}
   */
  function truncated(emoji) {
    const code = emoji.codePointAt(0) ?? 0;
    const low = code & 0xffff;
    const single = emoji.length === 2 && code > 0xffff;
    return single && low >= 0xf000 && low <= 0xf700 ? String.fromCharCode(low) : null; // private use area only
  }

  /** @param {Emoji} one */
  function symbolOf(one) {
    return `[${one[language]}]`;
  }

  /** @param {string} text */
  function escapeRegExp(text) {
    return text.replace(/[.*+?^${}()|[\]\\/-]/g, '\\$&');
  }

  /** @param {string} text */
  function escapeHtml(text) {
    return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  }

  /** @param {Emoji[]} emoji @param {Emoji[]} others also recognised, unless `emoji` has their label or character */
  function setTable(emoji, others) {
    table = emoji;
    byCharacter = new Map();
    bySymbol = new Map();
    for (const one of [...others, ...table]) {
      const short = truncated(one.emoji);
      if (short) byCharacter.set(short, one);
      byCharacter.set(one.emoji, one);
    }
    for (const one of [...table, ...others].reverse()) { // reversed: the first emoji with a label wins
      bySymbol.set(`[${one.en}]`, one);
      bySymbol.set(`[${one.zh}]`, one);
    }
    const longestFirst = [...byCharacter.keys()].sort((a, b) => b.length - a.length);
    characters = new RegExp(`(?:${longestFirst.map(escapeRegExp).join('|')})${VARIATION}?`, 'g');
  }

  /** @param {unknown} value */
  function toText(value) {
    try {
      return String(value);
    } catch {
      return ''; // a value from the content of a message can have a field `toString`
    }
  }

  /**
   * @param {string} text
   * @param {(found: string, emoji: Emoji) => string} replace
   */
  function replaceCharacters(text, replace) {
    const whole = toText(text);
    return whole.replace(characters, (found, ...rest) => {
      const one = byCharacter.get(found) ?? byCharacter.get(found.replace(VARIATION, ''));
      const at = /** @type {number} */ (rest.find((value) => typeof value === 'number'));
      const partOfSequence = whole[at - 1] === JOINER || whole[at + found.length] === JOINER;
      return one && !partOfSequence ? replace(found, one) : found;
    });
  }

  /** Like `replaceCharacters`, and counts the emoji for `recentList`. @param {string} text @param {(found: string, emoji: Emoji) => string} replace */
  function convert(text, replace) {
    let hasEmoji = false;
    const result = replaceCharacters(text, (found, one) => {
      hasEmoji = true;
      addRecent(one.emoji, 1);
      return replace(found, one);
    });
    if (hasEmoji) for (const listener of recent.onChange) listener(recent.list);
    return result;
  }

  /** @param {string} emoji @param {number} count */
  function addRecent(emoji, count) {
    const known = recent.list.find((one) => one.emoji === emoji);
    if (known) known.count += count;
    else recent.list.push({ emoji, count });
    recent.list.sort((a, b) => b.count - a.count);
  }

  /** Replaces labels and truncated characters by characters. @param {string} text */
  function expand(text) {
    const whole = replaceCharacters(text, (found, one) => (found[0] === truncated(one.emoji) ? one.emoji : found));
    return whole.replace(/\[[^[\]]+\]/g, (found) => bySymbol.get(found)?.emoji ?? found);
  }

  /** @param {Emoji} one @param {number} [px] */
  function toHtml(one, px) {
    const height = Number(px) || size;
    const style = height > 0 ? ` style="font-size:${height}px"` : '';
    return `<span class="${CLASS} RongIMExpression_${escapeHtml(one.unicode)}" name="${escapeHtml(symbolOf(one))}"${style}>${escapeHtml(one.emoji)}</span>`;
  }

  /** @param {Emoji} one @returns {any} a span in a span, as in 2.0 to 2.2.5; null without a document */
  function toNode(one) {
    if (typeof document === 'undefined') return null;
    const outer = document.createElement('span');
    const inner = document.createElement('span');
    inner.className = `${CLASS} RongIMExpression_${one.unicode}`;
    inner.setAttribute('name', symbolOf(one));
    inner.textContent = one.emoji;
    if (size > 0) inner.style.fontSize = `${size}px`;
    outer.appendChild(inner);
    return outer;
  }

  /** @param {Emoji} one @returns {any} as in 2.2.6 and later, the outer span has the class and the name */
  function toListNode(one) {
    const node = toNode(one);
    node?.setAttribute('name', symbolOf(one));
    return node && Object.assign(node, { className: 'rong-emoji-content' });
  }

  /** Pages keep the lists before they call `init`. @param {any[]} list @param {any[]} items */
  function refill(list, items) {
    list.splice(0, list.length, ...items);
  }

  /** Selects emoji fonts first, because text fonts also contain some of the characters, such as ☺. */
  function addStyle() {
    if (typeof document === 'undefined' || !document.head) return;
    const style = document.createElement('style');
    style.textContent = `.${CLASS}{font-family:"Apple Color Emoji","Segoe UI Emoji","Noto Color Emoji",sans-serif;font-style:normal}`;
    document.head.appendChild(style);
  }

  function ensureInit() {
    if (!ready) RongIMEmoji.init();
  }

  const RongIMEmoji = {
    /** @type {any[]} `{unicode, symbol, emoji, node}` for each emoji (since 2.2.6) */
    list: [],

    /** @type {any[]} a DOM span for each emoji (until 2.2.5) */
    emojis: [],

    /** @type {{unicode: string, zh: string, en: string}[]} labels, with brackets */
    names: [],

    /** @type {any[]} the same as `names` (since 2.2.6) */
    name: [],

    /** @type {Record<string, {zh: string, en: string, tag: string}>} */
    data: {},

    /** `{emoji, count}` for each converted emoji, most frequent first (since 2.2.8) */
    recentList: recent.list,

    /** @param {string} event `recent-change` @param {(recentList: any[]) => void} listener */
    on(event, listener) {
      if (event === 'recent-change' && typeof listener === 'function') recent.onChange.push(listener);
    },

    /**
     * Sets the options. Can be called again. If the page does not call it, the first conversion does.
     *
     * @param {any} [option] `dataSource`: a table that replaces the built-in one; `extension.dataSource`: additional emoji;
     *   `lang`: 'zh' or 'en'; `size`: px; `labels`: '2.2.7' prefers the labels and the order of that version; `recentList`: of an
     *   earlier page. `url` and `bp` have no effect, because there are no images.
     */
    init(option) {
      if (!ready) addStyle();
      ready = true;
      language = option?.lang === 'en' ? 'en' : 'zh';
      size = Number(option?.size) || 0;
      const [preferred, others] = (option?.labels === '2.2.7' ? [LATER_TABLE, TABLE] : [TABLE, LATER_TABLE]).map(builtIn);
      const own = option?.dataSource && fromDataSource(option.dataSource);
      setTable([...(own || preferred), ...fromDataSource(option?.extension?.dataSource)], own ? [] : others);
      for (const { emoji, count } of option?.recentList ?? []) addRecent(emoji, count || 1);
      refill(RongIMEmoji.list, table.map((one) => ({ unicode: one.unicode, symbol: symbolOf(one), emoji: one.emoji, node: toListNode(one) })));
      refill(RongIMEmoji.emojis, table.map(toNode).filter((one) => one !== null));
      refill(RongIMEmoji.names, table.map(({ unicode, zh, en }) => ({ unicode, zh: `[${zh}]`, en: `[${en}]` })));
      RongIMEmoji.name = RongIMEmoji.names;
      RongIMEmoji.data = Object.fromEntries(table.map(({ unicode, zh, en, emoji }) => [unicode, { zh: `[${zh}]`, en: `[${en}]`, tag: emoji }]));
    },

    /** All browsers can display emoji characters. */
    isSupportEmoji() {
      return true;
    },

    /**
     * `[微笑]` → 😃, for the labels of both languages and all versions. Other text in brackets does not change.
     *
     * @param {string} text
     * @param {Replace} [replace]
     */
    symbolToEmoji(text, replace) {
      ensureInit();
      return convert(expand(text), (found, one) => (typeof replace === 'function' ? String(replace(found, one)) : found));
    },

    /**
     * 😃 → `[微笑]`, in the language of `init`. Also converts truncated characters.
     *
     * @param {string} text
     * @param {RegExp | null} [_truncated] has no effect: truncated characters are always recognised
     * @param {Replace} [replace]
     */
    emojiToSymbol(text, _truncated, replace) {
      ensureInit();
      return convert(text, (_, one) => (typeof replace === 'function' ? String(replace(symbolOf(one), one)) : symbolOf(one)));
    },

    /**
     * 😃 → HTML of a span. The caller has to escape `text` first.
     *
     * @param {string} text
     * @param {number} [px]
     * @param {RegExp | null} [_truncated] has no effect: truncated characters are always recognised
     * @param {Replace} [replace] returns HTML, which is not escaped
     */
    emojiToHTML(text, px, _truncated, replace) {
      ensureInit();
      return convert(text, (found, one) => (typeof replace === 'function' ? String(replace(found, one)) : toHtml(one, px)));
    },

    /**
     * `[微笑]` and 😃 → HTML of a span. The caller has to escape `text` first.
     *
     * @param {string} text
     * @param {number} [px]
     * @param {RegExp | null} [_truncated] has no effect: truncated characters are always recognised
     * @param {Replace} [replace]
     */
    symbolToHTML(text, px, _truncated, replace) {
      ensureInit();
      return RongIMEmoji.emojiToHTML(expand(text), px, null, replace);
    },
  };

  root.RongIMLib = Object.assign(root.RongIMLib ?? {}, { RongIMEmoji });

  // RequireJS throws if a script that it has not loaded calls `define`. In a bundle, its optimizer has given the call a name.
  const script = /** @type {any} */ (typeof document === 'undefined' ? null : document.currentScript);
  const besideRequireJs = typeof root.requirejs === 'function' && /rong[^/]*$/i.test(script?.src ?? '') && !script.hasAttribute('data-requiremodule');
  // @ts-ignore: the loader declares `module`
  if (typeof module === 'object' && module && module.exports) module.exports = RongIMEmoji;
  // @ts-ignore: the loader declares `define`
  else if (typeof define === 'function' && (define.amd || define.cmd) && !besideRequireJs) define(function () { return RongIMEmoji; });
})();
