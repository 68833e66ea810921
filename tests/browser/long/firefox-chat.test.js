import { inFirefox } from '../support/in-firefox.js';

await inFirefox('chat.test.js', 'extended/chat.test.js', 'chat-place.test.js');
