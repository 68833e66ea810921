import { inFirefox } from '../support/in-firefox.js';

await inFirefox('element.test.js', 'extended/element.test.js');
