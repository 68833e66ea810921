import { inFirefox } from '../support/in-firefox.js';

await inFirefox('long/element.test.js');
