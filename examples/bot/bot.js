/**
 * A bot that answers each private text message once, even if it is killed at any moment.
 *
 * The SDK keeps its cursor and unsent answers in files. If it receives a message again, the answer has the same id as
 * the first time, and the server treats both as one message.
 */

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { Hongyan, smallestUlid, ulidTime } from 'hongyan';
import { Backend } from 'hongyan/server';

const PRIVATE = 1;
const { HY_URL = 'http://127.0.0.1:8080', HY_TOKEN = '', BOT_STATE = 'bot-state' } = process.env;

/** A storage with one file for each key. @param {string} directory */
function fileStorage(directory) {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const path = (/** @type {string} */ key) => join(directory, createHash('sha256').update(key).digest('hex'));
  return {
    /** @param {string} key */
    getItem(key) {
      try {
        return readFileSync(path(key), 'utf8');
      } catch {
        return null;
      }
    },
    /** @param {string} key @param {string} value */
    setItem(key, value) {
      writeFileSync(`${path(key)}.new`, value);
      renameSync(`${path(key)}.new`, path(key));
    },
    /** @param {string} key */
    removeItem(key) {
      rmSync(path(key), { force: true });
    },
  };
}

/** The id of the answer. It sorts right after the question. @param {string} question the id of a message */
function answerId(question) {
  return smallestUlid(ulidTime(question) + 1).slice(0, 10) + question.slice(10);
}

/** With the scope `bot`, the public policy's limits for people do not apply. */
function getToken() {
  return HY_TOKEN || new Backend().token('bot', { scope: { bot: true, private: true } });
}

const client = new Hongyan({ url: HY_URL, getToken, device: 'bot', storage: fileStorage(BOT_STATE) });

client.addEventListener('message', async ({ detail: message }) => {
  if (message.mine || message.recalled || message.kind !== PRIVATE || message.type !== 'RC:TxtMsg') return;
  const content = { content: `You wrote: ${message.content.content}` };
  const answer = { kind: PRIVATE, target: message.from, type: 'RC:TxtMsg', content, id: answerId(message.id) };
  await client.send(answer).catch((error) => console.error(`cannot answer ${message.id}: ${error.code}`));
});

client.addEventListener('kick', ({ detail }) => {
  console.error(`the session has ended: ${detail.message}`);
  process.exitCode = 1;
});

const { user } = await client.connect(getToken());
console.log(`connected as ${user}`);
