/** The help desk's assistant without a node: the turns that the model gets, and what becomes of its output. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Model } from '../../../examples/help-desk/model.js';
import { buildTurns, suitsModel } from '../../../examples/help-desk/turns.js';
import { END, mockModel } from '../support/mock-model.js';

describe('the turns', () => {
  /** Messages in their stored order. The visitor has written those that begin with Q, and the staff the others. */
  function stored(...texts) {
    const senderOf = (text) => (text.startsWith('Q') ? 'visitor' : 'assistant');
    return texts.map((text, index) => ({ id: String(index).padStart(3, '0'), from: senderOf(text), text }));
  }

  function contentsOf(history, ...open) {
    const questions = history.filter(({ text }) => open.includes(text));
    return buildTurns(history, questions).map(({ content }) => content);
  }

  test('end with the open questions, even if an answer is newer', () => {
    assert.deepEqual(contentsOf(stored('Q1', 'Q2', 'A1'), 'Q2'), ['Q1', 'A1', 'Q2']);
    assert.deepEqual(contentsOf(stored('Q1', 'Q2', 'A1', 'Q3'), 'Q2', 'Q3'), ['Q1', 'A1', 'Q2\n\nQ3']);
  });

  test('leave a later question to the next request', () => {
    assert.deepEqual(contentsOf(stored('Q1', 'Q2'), 'Q1'), ['Q1']);
  });

  test('leave out messages that are blank or too long', () => {
    const long = 'Q'.repeat(2001);
    assert.equal(suitsModel({ text: long.slice(1) }), true);
    assert.deepEqual(contentsOf(stored('Q1', ' \n', long, 'Q2'), 'Q2'), ['Q1\n\nQ2']);
  });

  test('leave out the card that offers an agent, and clicks on it', () => {
    const history = stored('Q1', 'A1', 'More help?', 'Q: a person', 'Q2');
    history[2].card = {};
    history[3].answer = {};
    assert.deepEqual(contentsOf(history, 'Q2'), ['Q1', 'A1', 'Q2']);
  });

  test('keep a long answer', () => {
    const long = 'A'.repeat(8000);
    assert.deepEqual(contentsOf(stored('Q1', long, 'Q2'), 'Q2'), ['Q1', long, 'Q2']);
  });

  test('have the last 20 messages, without an answer whose question is older', () => {
    const rounds = Array.from({ length: 10 }, (_, round) => [`Q${round}`, `A${round}`]).flat();
    assert.deepEqual(contentsOf(stored(...rounds, 'Q10'), 'Q10'), [...rounds.slice(2), 'Q10']);
  });

  test('alternate from the visitor to the visitor, whatever the order of the messages', () => {
    for (let pattern = 1; pattern < 2 ** 8; pattern++) {
      const letters = [...pattern.toString(2).padStart(8, '0')].map((bit) => (bit === '1' ? 'Q' : 'A'));
      const history = stored(...letters);
      const turns = buildTurns(history, [history.findLast(({ from }) => from === 'visitor')]);
      assert.match(turns.map(({ role }) => role).join(' '), /^(user assistant )*user$/, letters.join(''));
    }
  });
});

describe('the model', () => {
  /** `ask` resolves with what the visitor gets, and with the message of the error, if there is one. */
  async function setUp(t, answer, settings = {}) {
    const requests = [];
    const server = await mockModel((request) => {
      requests.push(request);
      return answer(request);
    });
    t.after(server.stop);
    const model = new Model({ MODEL_URL: server.url, ...settings });

    async function ask() {
      let text = '';
      try {
        for await (const piece of model.ask([], [{ role: 'user', content: 'When?' }])) text += piece;
        return { text };
      } catch (error) {
        return { text, error: error.message };
      }
    }
    const limits = () => requests.map((request) => Object.entries(request).filter(([key]) => key.startsWith('max_')));
    return { ask, limits: () => limits().map((entries) => Object.fromEntries(entries)) };
  }

  function refuse(message) {
    throw Object.assign(new Error(message), { status: 400 });
  }

  test('gets its limit as max_tokens, which Ollama needs', async (t) => {
    const { ask, limits } = await setUp(t, () => ['Today.', END], { MODEL_MAX_TOKENS: '50' });
    assert.deepEqual(await ask(), { text: 'Today.' });
    assert.deepEqual(limits(), [{ max_tokens: 50 }]);
  });

  test('gets max_completion_tokens once it has refused max_tokens', async (t) => {
    const refusal = "Unsupported parameter: 'max_tokens' is not supported with this model.";
    const { ask, limits } = await setUp(t, (request) => ('max_tokens' in request ? refuse(refusal) : ['Today.', END]));

    assert.deepEqual(await Promise.all([ask(), ask()]), [{ text: 'Today.' }, { text: 'Today.' }]);
    const before = limits().length;
    await ask();
    assert.deepEqual(limits().slice(before), [{ max_completion_tokens: 2000 }]);
  });

  test('is not asked again after another refusal', async (t) => {
    const { ask, limits } = await setUp(t, () => refuse('No such model'));
    assert.match((await ask()).error, /No such model/);
    assert.equal(limits().length, 1);
  });

  test('needs a number as its limit', () => {
    for (const MODEL_MAX_TOKENS of ['', '0', 'many', '1.5']) {
      assert.throws(() => new Model({ MODEL_URL: 'http://127.0.0.1/', MODEL_MAX_TOKENS }), /MODEL_MAX_TOKENS is/);
    }
  });

  const thought = { delta: { content: null, reasoning_content: 'So' } };
  const length = { finish_reason: 'length' };
  const LIMIT = /limit of 2000 tokens \(MODEL_MAX_TOKENS\)/;

  for (const [name, pieces, text, error = /^$/] of [
    ['reasons, and answers', [thought, '\n\n', 'Today', ' ', 'or later.', END], 'Today or later.'],
    ['reasons between tags', ['\n<th', 'ink>So', '\n</thi', 'nk>\n', '\nToday.', END], 'Today.'],
    ['begins its answer like a tag', ['<', '3 days', END], '<3 days'],
    ['has another word for the end', ['Today.', { finish_reason: 'eos_token' }, { finish_reason: null }], 'Today.'],
    ['reasons up to the limit', [thought, length], '', LIMIT],
    ['reasons up to the limit after a line break', ['\n', thought, length], '', LIMIT],
    ['reasons between tags up to the limit', ['<think>', 'So', length], '', LIMIT],
    ['says only white space', [' ', '\n', END], '', /empty/],
    ['answers up to the limit', ['Yes, unless', length], 'Yes, unless', LIMIT],
    ['is stopped by a filter', ['Yes, unless', { finish_reason: 'content_filter' }], 'Yes, unless', /content_filter/],
    ['closes the stream without a reason', ['Yes, unless'], 'Yes, unless', /closed before the end/],
  ]) {
    test(name, async (t) => {
      const { ask } = await setUp(t, () => pieces);
      const result = await ask();
      assert.equal(result.text, text);
      assert.match(result.error ?? '', error);
    });
  }
});
