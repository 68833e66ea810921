import { inFirefox } from '../support/in-firefox.js';

await inFirefox('chat-text.test.js', 'extended/chat-text.test.js');
