import { inFirefox } from '../support/in-firefox.js';

await inFirefox('extended/element.test.js');
