import { inFirefox } from '../support/in-firefox.js';

await inFirefox('console.test.js', 'extended/console.test.js');
