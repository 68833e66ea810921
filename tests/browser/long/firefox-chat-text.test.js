import { inFirefox } from '../support/in-firefox.js';

await inFirefox('chat-text.test.js', 'long/chat-text.test.js');
