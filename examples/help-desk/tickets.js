/**
 * The site's tickets and their routing. Each visitor has one ticket, and its holder says who answers:
 *
 *     assistant ──hand over──▶ queue ──take──▶ an agent ──close──▶ assistant
 *
 * The steps of a ticket run one after the other, so only one of two agents can take it. A repeated step has no effect.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { offerAgent, setStaff } from './chat/backend.js';
import { model } from './model.js';
import { AGENTS, ASSISTANT } from './staff.js';
import { buildTurns, suitsModel } from './turns.js';

/** @typedef {import('./turns.js').TicketMessage} TicketMessage */

const QUEUE = Symbol('queue');
const RETRY_MS = 5_000;

/** @param {TicketMessage} question */
const needsAgent = (question) => question.wantsAgent || !suitsModel(question);

/** Whether the chat has refused to quote a message, for example a recalled one. @param {{kind?: string}} error */
const refusesQuote = ({ kind }) => kind === 'not_found' || kind === 'not_allowed';

/** Stands in for a table of your database. @type {Map<string, Ticket>} */
export const tickets = new Map();

export class Ticket {
  /** @type {{id: string} | typeof QUEUE} */
  #holder = ASSISTANT;
  #lastStep = Promise.resolve();
  /** The visitor's messages that wait for the next step. @type {TicketMessage[]} */
  #questions = [];
  /** The id of the question that the handover quotes. @type {string | null} */
  #topic = null;
  /** @type {(() => Promise<unknown>) | undefined} */
  #deleteHandover;
  /** Deletes the card that offers an agent. @type {(() => Promise<unknown>) | undefined} */
  #deleteOffer;

  /**
   * @param {{id: string, name: string}} visitor
   * @param {Record<string, any>} texts in the visitor's language
   */
  constructor(visitor, texts) {
    this.id = `ticket-${visitor.id}`;
    this.title = `${texts.ticket} ${visitor.id.slice(-4)}`;
    this.visitor = visitor;
    this.texts = texts;
  }

  /** Stores the ticket, unless the visitor has one. Returns the stored one. */
  save() {
    if (!tickets.has(this.id)) tickets.set(this.id, this);
    return tickets.get(this.id);
  }

  /**
   * Reacts to a message of the visitor: the model answers, or the agents get the ticket. It never rejects.
   *
   * @param {TicketMessage} question
   * @param {object} chat
   * @param {() => Promise<TicketMessage[]>} chat.recentTexts
   * @param {(pieces: AsyncIterable<string>) => Promise<unknown>} chat.stream
   */
  answer(question, { recentTexts, stream }) {
    this.#questions.push(question);

    return this.#inTurn(async () => {
      // One answer covers all messages that have arrived meanwhile.
      const questions = this.#questions.splice(0);
      if (this.#holder !== ASSISTANT || questions.length === 0) return;
      for (const question of questions) this.#noteTopic(question);
      if (!model || questions.some(needsAgent)) return this.#handOver();

      try {
        const turns = buildTurns(await recentTexts(), questions);
        await stream(model.ask(Object.values(this.texts.articles), turns));
        this.#replaceOffer(await offerAgent(this));
      } catch (error) {
        console.error(`The assistant cannot answer ${this.id}: ${error.message}`);
        await this.#handOver();
      }
    });
  }

  /** Returns whether the agent has the ticket afterwards. @param {{id: string, name: string}} agent */
  take(agent) {
    return this.#inTurn(async () => {
      if (this.#holder === QUEUE) {
        // Its quote is a copy of the visitor's words, which would stay on the disk after an erasure.
        await this.#deleteHandover?.();
        await this.#moveTo(agent, { text: this.texts.taken.replace('{name}', agent.name) });
      }
      return this.#holder === agent;
    });
  }

  /** Returns whether the ticket is closed afterwards. @param {{id: string}} agent */
  close(agent) {
    return this.#inTurn(async () => {
      if (this.#holder === agent) await this.#moveTo(ASSISTANT, { text: this.texts.closed });
      return this.#holder === ASSISTANT;
    });
  }

  /** Only the newest answer has the card below it. @param {() => Promise<unknown>} [deleteNewOffer] */
  #replaceOffer(deleteNewOffer) {
    this.#deleteOffer?.().catch(console.error);
    this.#deleteOffer = deleteNewOffer;
  }

  /** "Talk to a person" does not replace the question before it. @param {TicketMessage} question */
  #noteTopic({ id, text, wantsAgent }) {
    const isQuestion = text.trim() !== '' && !wantsAgent;
    if (isQuestion || !this.#topic) this.#topic = id;
  }

  /**
   * The notice alerts the agents, and their queue shows the question that it quotes. Nobody else would repeat this
   * step, so it goes on until the chat works again.
   */
  async #handOver() {
    for (;;) {
      try {
        this.#deleteHandover = await this.#moveTo(QUEUE, { text: this.texts.handedOver, replyTo: this.#topic });
        this.#replaceOffer(undefined);
        return;
      } catch (error) {
        if (this.#topic && refusesQuote(error)) {
          this.#topic = null;
          continue;
        }
        console.error(`Cannot hand ${this.id} over yet: ${error.message}`);
        await sleep(RETRY_MS);
      }
    }
  }

  /**
   * If the chat fails, the holder stays, and the step can be repeated.
   * @param {{id: string} | typeof QUEUE} holder
   * @param {{text: string, replyTo?: string | null}} notice
   */
  async #moveTo(holder, notice) {
    const deleteNotice = await setStaff(this, holder === QUEUE ? AGENTS : [holder], notice);
    this.#holder = holder;
    this.#topic = null;
    return deleteNotice;
  }

  /** @template T @param {() => Promise<T>} step */
  #inTurn(step) {
    const result = this.#lastStep.then(step);
    this.#lastStep = result.catch(() => {});
    return result;
  }
}
