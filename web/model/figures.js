/** Numbers as people type and paste them. `plain_sign` in crates/core/src/interactive/answer.rs has the node's rule. */

/** The zeros of scripts with their own digits, from Arabic to Myanmar. */
const ZEROS = [0x660, 0x6f0, 0x966, 0x9e6, 0xa66, 0xae6, 0xbe6, 0xe50, 0x1040];
/** The distance of the full-width forms from ASCII. */
const FULL_WIDTH = 0xfee0;

/** @param {string} digit */
function asciiDigit(digit) {
  const values = ZEROS.map((zero) => digit.charCodeAt(0) - zero);
  return String(values.find((value) => value >= 0 && value <= 9) ?? digit);
}

/** The text with the digits and signs of ASCII, and without invisible characters. @param {string} text */
export const plainFigures = (text) =>
  text
    .replace(/\p{Cf}/gu, '')
    .replace(/[\uff01-\uff5e]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - FULL_WIDTH))
    .replace(/[\u2010-\u2015\u2212\u30fc]/g, '-')
    .replace(/[\u3002\u066b]/g, '.')
    .replace(/\s/g, ' ')
    .replace(/\p{Nd}/gu, asciiDigit);
