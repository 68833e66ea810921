import { inFirefox } from '../support/in-firefox.js';

await inFirefox('chat-messages.test.js', 'long/chat-messages.test.js');
