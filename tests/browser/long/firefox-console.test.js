import { inFirefox } from '../support/in-firefox.js';

await inFirefox('console.test.js', 'long/console.test.js');
