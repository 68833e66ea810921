/** The pinned messages of a user have to be those of the user's history that the model says are pinned. */

import { isDeepStrictEqual } from 'node:util';
import { callPlain } from '../clients/http.js';
import { NO, YES } from '../model/logic.js';
import { KIND } from '../model/model.js';
import { OBEYS } from '../model/visibility.js';
import { placeOf } from '../operations/plain.js';
import { allPages, conversationsOf, marksOf } from './clients.js';

const idsOf = (messages) => messages.map(({ id }) => id);

async function readPins(check, session, account, conversation) {
  const { model, node } = check;
  const address = conversation.address(account);
  const read = async (frame, next) =>
    (await allPages(check, session, { ...frame, ...address }, next)).flatMap((page) => page.messages);
  const expect = (holds, kind, id = '') =>
    check.expect(holds, kind, () => ({
      subject: `${id} in ${conversation}`,
      detail: `read by ${account} at ${node}`,
      steps: model.facts('pin', conversation).map(({ step }) => step),
    }));

  if ((await session.ask({ t: 'pinned_messages', ...address })).code === 'not_member') {
    return expect(model.membership(account, conversation).value !== YES, 'refuses a member');
  }
  const pinned = await read({ t: 'pinned_messages' }, 'after');
  const history = (await read({ t: 'history', limit: 100 })).filter(({ recalled }) => !recalled);
  check.compare(account, marksOf(pinned));

  for (const message of pinned) {
    const isInHistory = history.some((one) => isDeepStrictEqual(one, message));
    expect(isInHistory, 'shows a message that the history lacks', message.id);
    expect(model.fact('pin', conversation, message.id).value !== NO, 'shows a message that is not pinned', message.id);
  }
  for (const { key, value } of model.facts('pin', conversation)) {
    const isOwed = value === YES && idsOf(history).includes(key[2]);
    expect(!isOwed || idsOf(pinned).includes(key[2]), 'lacks a pin', key[2]);
  }

  const listed = check.need(await callPlain(node, 'pins/list', placeOf(conversation, account)), 'pins/list');
  expect(isDeepStrictEqual(idsOf(listed.messages), idsOf(pinned)), 'differs from pins/list');
}

export const PINS = [
  {
    name: 'pinned_messages',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        for (const conversation of conversationsOf(check.model, account, [KIND.private, KIND.discussion, KIND.group])) {
          if (check.model.facts('pin', conversation).length > 0) await readPins(check, session, account, conversation);
        }
      }),
  },
];
