/** Asks a language model at any OpenAI-compatible address. */

import OpenAI from 'openai';

const { MODEL_URL, MODEL = 'default', MODEL_KEY = 'none' } = process.env;

// Strangers write the questions, so these limit what one answer can cost.
const MAX_MESSAGE_CHARACTERS = 2000;
const MAX_ANSWER_TOKENS = 300;
const MAX_ANSWER_MS = 120_000;

export const hasModel = Boolean(MODEL_URL);
const openai = hasModel ? new OpenAI({ baseURL: MODEL_URL, apiKey: MODEL_KEY, maxRetries: 0 }) : null;

/**
 * Yields the answer piece by piece. Throws if the model fails, takes too long, or says nothing.
 *
 * @param {{title: string, text: string}[]} articles what the model knows about the shop
 * @param {{role: 'user' | 'assistant', text: string}[]} conversation oldest first
 */
export async function* askModel(articles, conversation) {
  const facts = articles.map(({ title, text }) => `${title}: ${text}`).join('\n');
  const instructions = `You answer the customers of a shop, briefly and in their language. Use only these facts:\n${facts}`;
  const turns = conversation.map(({ role, text }) => ({ role, content: text.slice(0, MAX_MESSAGE_CHARACTERS) }));
  const messages = [{ role: 'system', content: instructions }, ...turns];

  const signal = AbortSignal.timeout(MAX_ANSWER_MS);
  const request = { model: MODEL, messages, max_tokens: MAX_ANSWER_TOKENS, stream: true };

  let isEmpty = true;
  for await (const chunk of await openai.chat.completions.create(request, { signal })) {
    const piece = chunk.choices[0]?.delta?.content;
    if (!piece) continue;
    isEmpty = false;
    yield piece;
  }

  // The library ends an aborted stream without an error.
  signal.throwIfAborted();
  if (isEmpty) throw new Error('the answer of the model is empty');
}
