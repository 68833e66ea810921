// A bot that answers private messages to the user "bot". It needs Node.js 26.
//
//   [[apps]]
//   webhooks = { messages = "http://127.0.0.1:3000/" }
//
//   APP_KEY=my-app APP_SECRET=… HONGYAN=http://127.0.0.1:8080 node examples/bot.mjs

import { createServer } from 'node:http';
import { env } from 'node:process';
import { buffer } from 'node:stream/consumers';
// In your project, import `hongyan/server`.
import { Backend, WebhookError, messageText } from '../sdk/js/server/index.js';

const { APP_KEY, APP_SECRET, HONGYAN, PORT = '3000' } = env;
const hongyan = new Backend({ url: HONGYAN, key: APP_KEY, secret: APP_SECRET });

/** @param {Record<string, string>} event */
async function answer(event) {
  const { fromUserId, toUserId, channelType, msgUID } = event;
  const text = messageText(event);
  if (channelType !== 'PERSON' || toUserId !== 'bot' || fromUserId === 'bot' || !text) return;

  // An event can arrive twice. With the same key, the answer is sent once.
  await hongyan.messages.send({ from: 'bot', to: fromUserId, text: `You said: ${text}`, key: msgUID });
}

createServer(async (request, response) => {
  try {
    for (const event of hongyan.verifyWebhook(await buffer(request), request.headers)) await answer(event);
  } catch (error) {
    console.error(error.message);
    // After an error, Hongyan sends the event again.
    response.statusCode = error instanceof WebhookError ? 401 : 500;
  }
  response.end();
}).listen(Number(PORT), '127.0.0.1', () => console.log(`The bot listens on port ${PORT}`));
