/** What the webhook receiver and the push gateway have got. */

import { MAYBE, NO, YES, and, not, or } from '../model/logic.js';
import { marksIn } from '../model/markers.js';
import { OBEYS } from '../model/visibility.js';
import { publish } from '../operations/messages.js';

/** Whether a registration gets a notification of a message that is sent now. */
function isNotified(model, { device, done, replaced }) {
  // A ban can end before the notification is due.
  const isAdmitted = or(MAYBE, not(model.fact('banned', device.account).at()));
  return and(done, not(replaced), not(device.token.revoked.at()), isAdmitted);
}

/** Whether an entry of the webhook `contacts` is the event that the model expects. */
function isEvent(entry, { event, operatorId, groupId, userIds, since }) {
  const isAlike = entry.event === event && entry.operatorId === operatorId && entry.groupId === groupId;
  return isAlike && entry.time >= since && userIds.every((id) => entry.userIds.includes(id));
}

/** Checks a text that a notification has shown to the user of a registration. */
function checkNotified(check, { key, device }, text) {
  const { model } = check;
  const block = text.message?.blocks.get(device.account);
  const finding = () => ({ subject: text.marker, detail: key, steps: [block, ...text.steps], isPermanent: true });
  const isIgnored = text.role === 'push text' && model.policy.has('push_texts');
  check.expect(!isIgnored, 'shows a text that a client has chosen', finding);
  // A block that has ended since may have ended before the notification was due.
  const isBlocked = block && block === model.fact('blocks', device.account, text.author).step;
  check.expect(!isBlocked, 'shows a message of a blocked user', finding);
}

export const RECEIVERS = [
  {
    name: 'webhook',
    obeys: OBEYS.stream,
    read(check) {
      const marks = [...check.cluster.receivers.events.values()].flat();
      check.compare(
        undefined,
        marks,
        (text) => ['message', 'push text'].includes(text.role) && text.message.hasEvent === YES,
        'the receiver',
      );
    },
  },
  {
    name: 'webhook cards',
    obeys: OBEYS.stream,
    read: (check) => check.compare(undefined, check.cluster.receivers.answers, (text) => text.isAnswer, 'the receiver'),
  },
  {
    name: 'webhook contacts',
    read(check) {
      const { cluster, model } = check;
      const entries = cluster.receivers.contacts;
      for (const entry of entries) {
        const group = model.hosted.find(({ target }) => target === entry.groupId);
        const finding = () => ({
          subject: `${entry.event} at ${entry.time}`,
          detail: JSON.stringify(entry),
          steps: group?.steps,
          isPermanent: true,
        });
        check.expect(marksIn(JSON.stringify(entry)).length === 0, 'has a text', finding);
        if (group && entry.event === 'group.joined')
          check.expect(
            entry.userIds.every((id) => group.ids.has(id)),
            'names a user who may not join',
            finding,
          );
      }
      for (const expected of model.events.filter(({ node, starts }) => node.starts === starts)) {
        const finding = () => ({
          subject: `step ${expected.step.number}`,
          detail: `${expected.userIds}`,
          steps: [expected.step],
        });
        check.expect(
          entries.some((entry) => isEvent(entry, expected)),
          `lacks an event (${expected.event})`,
          finding,
        );
      }
    },
  },
  {
    name: 'push',
    obeys: OBEYS.stream,
    /** A notification shows only the newest message, so each user with a registration gets one more. */
    async prepare({ model, node, step }) {
      const probes = [];
      for (const account of model.accounts) {
        const registrations = model.registrations.filter(({ device }) => device.account.user === account.user);
        if (registrations.length === 0) continue;
        const expected = registrations.map((registration) => isNotified(model, registration));
        const text = await publish(step.aside(), node, model.shop, model.system, { only: [account] });
        registrations.forEach((registration, index) =>
          probes.push({ registration, text, expected: and(expected[index], text.accepted) }),
        );
      }
      model.probes.push(...probes);
      return probes;
    },
    read(check, latest) {
      const { model, cluster } = check;
      const marksOf = ({ key }) => cluster.receivers.notifications.get(key) ?? [];
      for (const registration of model.registrations) {
        const marks = marksOf(registration);
        check.compare(registration.device.account, marks, undefined, registration.key);
        for (const text of marks.map((mark) => model.textOf(mark)).filter(Boolean))
          checkNotified(check, registration, text);
      }
      for (const probe of model.probes) {
        const { registration, text, expected } = probe;
        const { token } = registration.device;
        const finding = () => ({
          subject: registration.key,
          detail: text.marker,
          steps: [token.step, registration.step, token.revoked.step, ...text.steps],
        });
        const hasArrived = marksOf(registration).includes(text.marker);
        if (expected === NO)
          check.expect(!hasArrived, 'a registration that has ended gets a notification', () => ({
            ...finding(),
            isPermanent: true,
          }));
        if (expected === YES && latest.includes(probe))
          check.expect(hasArrived, 'a registration gets no notification', finding);
      }
    },
  },
];
