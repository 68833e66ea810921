/** The principal tests of the page and the element in Firefox. long/ repeats more tests there. */

import { inFirefox } from '../support/in-firefox.js';

await inFirefox('chat.test.js', 'element.test.js');
