// A bot that answers private messages to the user "bot". It needs Node.js 20 and no packages.
//
//   [[apps]]
//   api_edition = 2
//   webhooks = { messages = "http://127.0.0.1:3000/" }
//
//   APP_KEY=my-app APP_SECRET=… HONGYAN=http://127.0.0.1:8080 node examples/bot.mjs

import { createHash, createHmac, randomUUID, timingSafeEqual } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { env } from 'node:process';

const { APP_KEY = '', APP_SECRET = '', HONGYAN = 'http://127.0.0.1:8080', PORT = '3000' } = env;
const digest = (/** @type {string} */ value) => createHash('sha1').update(value).digest();

/** Checks the signature of Standard Webhooks. @param {import('node:http').IncomingHttpHeaders} headers @param {string} body */
function isSigned({ 'webhook-id': id, 'webhook-timestamp': time, 'webhook-signature': given }, body) {
  const wanted = digest(`v1,${createHmac('sha256', APP_SECRET).update(`${id}.${time}.${body}`).digest('base64')}`);
  const isRecent = Math.abs(Date.now() / 1000 - Number(time)) < 300;
  return isRecent && `${given}`.split(' ').some((one) => timingSafeEqual(digest(one), wanted));
}

/** @param {Record<string, string>} event */
async function answer({ fromUserId, toUserId, channelType, objectName, content, msgUID }) {
  if (channelType !== 'PERSON' || toUserId !== 'bot' || fromUserId === 'bot' || objectName !== 'RC:TxtMsg') return;
  const reply = JSON.stringify({ content: `You said: ${JSON.parse(content).content}` });
  // An event can arrive twice. With the same msgRandom, the answer is sent once.
  const fields = { fromUserId: 'bot', toUserId: fromUserId, objectName, content: reply, msgRandom: msgUID };
  const body = new URLSearchParams(fields);
  const [Nonce, Timestamp] = [randomUUID(), `${Date.now()}`];
  const Signature = digest(APP_SECRET + Nonce + Timestamp).toString('hex');
  const headers = { 'App-Key': APP_KEY, Nonce, Timestamp, Signature };
  const response = await fetch(`${HONGYAN}/message/private/publish.json`, { method: 'POST', headers, body });
  if (!response.ok) throw new Error(await response.text());
}

createServer(async (request, response) => {
  try {
    const body = await text(request);
    if (isSigned(request.headers, body)) await answer(Object.fromEntries(new URLSearchParams(body)));
    else response.statusCode = 401;
  } catch (error) {
    console.error(error);
    response.statusCode = 500; // Hongyan sends the event again
  }
  response.end();
}).listen(Number(PORT), '127.0.0.1', () => console.log(`The bot listens on port ${PORT}`));
