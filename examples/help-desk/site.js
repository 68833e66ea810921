/** A pretend shop with help articles, and a page for its agents. Its chat is in `chat/`. */

import express from 'express';
import { listen, pretendSite } from '../shared/pretend-site.js';
import { chatToken, openConversation, startAssistant } from './chat/backend.js';
import { model } from './model.js';
import { AGENTS } from './staff.js';
import { transcribe, translate } from './stand-ins.js';
import { TEXTS } from './texts.js';
import { Ticket, tickets } from './tickets.js';

/** @param {string} role @returns {import('express').RequestHandler} */
function only(role) {
  return ({ user }, response, next) => (user.role === role ? next() : response.sendStatus(403));
}

const site = pretendSite(import.meta.dirname, AGENTS, TEXTS);

site.get('/', ({ user, texts, query }, response) => {
  if (user.role === 'agent') return response.render('tickets');

  const article = Object.hasOwn(texts.articles, String(query.article)) ? query.article : 'shipping';
  const greeting = model ? `${texts.greeting} ${texts.aboutAssistant}` : texts.greeting;
  response.render('article', { article: texts.articles[article], ticket: new Ticket(user, texts), greeting });
});

site.post('/chat/token', ({ user }, response) => response.type('text').send(chatToken(user)));

// The ticket comes from the session, so nobody can enter that of another visitor.
site.post('/tickets', only('visitor'), async ({ user, texts }, response) => {
  await openConversation(new Ticket(user, texts).save());
  response.end();
});

site.post('/tickets/:id/take', only('agent'), async ({ user, texts, params }, response) => {
  if (await tickets.get(params.id)?.take(user)) response.end();
  else response.status(409).type('text').send(texts.notWaiting);
});

site.post('/tickets/:id/close', only('agent'), async ({ user, texts, params }, response) => {
  if (await tickets.get(params.id)?.close(user)) response.end();
  else response.status(409).type('text').send(texts.notYours);
});

// Such services cost money, so only agents can use them.
for (const [path, service] of Object.entries({ '/translate': translate, '/transcribe': transcribe })) {
  site.post(path, only('agent'), express.json({ type: '*/*', limit: '1mb' }), async ({ body, texts }, response) => {
    response.json({ text: await service(body, texts) });
  });
}

await startAssistant(tickets);
listen(site);
