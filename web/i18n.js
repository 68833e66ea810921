/**
 * The texts of the page: one table per language, with the same keys.
 *
 * `{name}` is replaced with a parameter. `{n|one|many}` depends on the number `n`. Chinese texts have spaces around
 * parameters; `translate` removes those next to Chinese characters.
 */

import { en } from './texts/en.js';
import { zh } from './texts/zh.js';

export const tables = { en, zh };
