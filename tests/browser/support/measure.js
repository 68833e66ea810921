/** Measurements of a drawn chat. Each function runs in the page, and gets the chat's frame. */

/**
 * Lists the texts and buttons that reach beyond an element around them, and the hints that are cut off without an
 * ellipsis.
 *
 * @param {HTMLElement} frame
 * @returns {string[]}
 */
export function misfits(frame) {
  // These hold users' texts of any length, and shorten them or scroll.
  const SHORTENED = `.chat-name, .chat-line, .chat-about, #peer-name, .person-name, .person-id, .me, .bar-text span, .quote,
    button.row .row-value, .chip, pre, .table`;
  const isShown = (/** @type {Element} */ el) => el.checkVisibility() && !el.closest('.sr-only, [inert]');

  /** @param {Element} parent @param {{left: number, right: number}} text */
  function exceeded(parent, text) {
    const shortener = parent.closest(SHORTENED);
    const { left, right } = shortener?.getBoundingClientRect() ?? text;
    for (let el = shortener ?? parent; el && frame.contains(el); el = el.parentElement) {
      const box = el.getBoundingClientRect();
      // Rows and lists reach into the padding of their dialog, beyond their parents.
      const isBound = el === parent || el.matches('button, label, dialog, .menu, .bubble, .side, .thread, .login-card');
      const clips = getComputedStyle(el).overflowX !== 'visible';
      if ((isBound || clips) && (left < box.left - 1 || right > box.right + 1)) return el;
    }
    return null;
  }

  const found = [];
  const walker = document.createTreeWalker(frame, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { parentElement, textContent } = walker.currentNode;
    if (!isShown(parentElement)) continue;

    // Word by word, because a space may hang beyond the end of its line.
    const words = [...textContent.matchAll(/\S+/gu)].map(({ 0: word, index }) => {
      const range = new Range();
      range.setStart(walker.currentNode, index);
      range.setEnd(walker.currentNode, index + word.length);
      return range.getBoundingClientRect();
    });
    const box = words.map((word) => word.width > 0 && exceeded(parentElement, word)).find(Boolean);
    if (box) found.push(`"${textContent}" exceeds ${box.localName}.${box.className}`);
  }

  for (const el of frame.querySelectorAll('button, .badge')) {
    const box = isShown(el) && exceeded(el.parentElement.closest('button') ?? el, el.getBoundingClientRect());
    if (box) found.push(`.${el.className} exceeds ${box.localName}.${box.className}`);
  }

  for (const el of frame.querySelectorAll('dialog, .menu, .log, .chat-list, .paged, .login, .compose-row')) {
    if (isShown(el) && el.scrollWidth > el.clientWidth + 1) found.push(`.${el.className} is too narrow`);
  }

  const card = frame.querySelector('.login:not([hidden]) .login-card');
  if (card?.getBoundingClientRect().top + card?.parentElement.scrollTop < 0)
    found.push('the login begins above the screen');

  const pen = new OffscreenCanvas(1, 1).getContext('2d');
  for (const field of frame.querySelectorAll('input:placeholder-shown, #input:placeholder-shown')) {
    const style = getComputedStyle(field);
    pen.font = `${style.fontSize} ${style.fontFamily}`;
    const room = field.clientWidth - parseFloat(style.paddingLeft) - parseFloat(style.paddingRight);
    const isCut = pen.measureText(field.placeholder).width > room + 1 && style.textOverflow !== 'ellipsis';
    if (isShown(field) && isCut) found.push(`the hint "${field.placeholder}" is cut off`);
  }
  return found;
}

/**
 * Lists the texts and icons whose contrast is below that of WCAG AA. Ticks count as text, because they carry a
 * message's state.
 *
 * @param {HTMLElement} frame
 * @returns {string[]}
 */
export function weakContrasts(frame) {
  const pen = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });

  /** The luminance of colours that lie on each other, the lowest first. @param {string[]} layers */
  function luminance(layers) {
    for (const colour of layers) {
      pen.fillStyle = colour;
      pen.fillRect(0, 0, 1, 1);
    }
    const linear = (/** @type {number} */ value) =>
      value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
    const [red, green, blue] = [...pen.getImageData(0, 0, 1, 1).data].map((byte) => linear(byte / 255));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  }

  /** @param {Element} el @returns {string[]} */
  const backgrounds = (el) => [
    ...(el === frame ? [] : backgrounds(el.parentElement)),
    getComputedStyle(el).backgroundColor,
  ];

  const found = [];
  for (const el of frame.querySelectorAll('*')) {
    const hasText = [...el.childNodes].some((node) => node instanceof Text && /[\p{L}\p{N}]/u.test(node.data));
    const isIcon = el.matches('.icon');
    if (!(hasText || isIcon) || !el.checkVisibility() || el.closest('.sr-only, [aria-checked="false"] .tick')) continue;

    const layers = backgrounds(el);
    const both = [luminance(layers), luminance([...layers, getComputedStyle(el).color])];
    const contrast = (Math.max(...both) + 0.05) / (Math.min(...both) + 0.05);
    const needed = isIcon && !el.closest('.progress') ? 3 : 4.5;
    if (contrast < needed)
      found.push(`${el.getAttribute('class') ?? el.localName} "${el.textContent}": ${contrast.toFixed(2)}`);
  }
  return found;
}

/**
 * Lists the controls and texts below the close button of a chat that fills the screen.
 *
 * @param {HTMLElement} frame
 * @returns {string[]}
 */
export function covered(frame) {
  const button = frame.closest('.shell-full').querySelector('.shell-button');
  if (!button.checkVisibility({ visibilityProperty: true })) return [];

  const close = button.getBoundingClientRect();
  const overlaps = (/** @type {DOMRect} */ box) =>
    box.left < close.right - 1 &&
    box.right > close.left + 1 &&
    box.top < close.bottom - 1 &&
    box.bottom > close.top + 1;
  return [...frame.querySelectorAll('button, a, input, h2, .log, #banner-text')]
    .filter((el) => !el.closest('[inert], .log > *') && overlaps(el.getBoundingClientRect()))
    .map((el) => `the close button covers ${el.localName}.${el.className}`);
}

/**
 * Lists the classes of elements whose background is not grey. Avatars and photos have colours of their own.
 *
 * @param {HTMLElement} frame
 * @returns {string[]}
 */
export function tinted(frame) {
  const pen = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });

  /** @param {Element} el */
  function isTinted(el) {
    for (const colour of ['#fff', getComputedStyle(el).backgroundColor]) {
      pen.fillStyle = colour;
      pen.fillRect(0, 0, 1, 1);
    }
    // The greys of the element are slightly blue.
    const [red, green, blue] = pen.getImageData(0, 0, 1, 1).data;
    return Math.abs(red - green) > 3 || blue < green || blue > red + 8;
  }

  return [frame, ...frame.querySelectorAll('*')]
    .filter((el) => el.checkVisibility() && !el.closest('.avatar, .photo, .bubble-image .meta') && isTinted(el))
    .map((el) => el.className);
}
