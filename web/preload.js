/**
 * Requests the language of the page while app.js is still on its way. It is a script of its own, because a small one
 * arrives first.
 */

import { chooseLanguage } from './language/locale.js';
import { wantedTags } from './page/language.js';
import { files } from './texts/index.js';

// app.js reports a failure.
files[chooseLanguage(wantedTags()).language]().catch(() => {});
