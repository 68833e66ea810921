import { inFirefox } from '../support/in-firefox.js';

await inFirefox('long/chat.test.js', 'chat-place.test.js');
