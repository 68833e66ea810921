import { inFirefox } from '../support/in-firefox.js';

await inFirefox('chat-messages.test.js', 'extended/chat-messages.test.js');
