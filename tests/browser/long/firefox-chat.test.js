import { inFirefox } from '../support/in-firefox.js';

await inFirefox('extended/chat.test.js', 'chat-place.test.js');
