/** What the webhook receiver and the push gateway have got. */

import { MAYBE, NO, YES, and, not, or } from '../model/logic.js';
import { OBEYS } from '../model/visibility.js';
import { publish } from '../operations/messages.js';

/** Whether a registration gets a notification of a message that is sent now. */
function isNotified(model, { device, done, replaced }) {
  // A ban can end before the notification is due.
  const isAdmitted = or(MAYBE, not(model.fact('banned', device.account).at()));
  return and(done, not(replaced), not(device.token.revoked.at()), isAdmitted);
}

export const RECEIVERS = [
  {
    name: 'webhook',
    obeys: OBEYS.stream,
    read(check) {
      const marks = [...check.cluster.receivers.events.values()].flat();
      check.compare(undefined, marks, (text) => text.role === 'message' && text.message.hasEvent === YES, 'the receiver');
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
        registrations.forEach((registration, index) => probes.push({ registration, text, expected: and(expected[index], text.accepted) }));
      }
      model.probes.push(...probes);
      return probes;
    },
    read(check, latest) {
      const { model, cluster } = check;
      const marksOf = ({ key }) => cluster.receivers.notifications.get(key) ?? [];
      for (const registration of model.registrations) check.compare(registration.device.account, marksOf(registration), undefined, registration.key);
      for (const probe of model.probes) {
        const { registration, text, expected } = probe;
        const { token } = registration.device;
        const finding = () => ({ subject: registration.key, detail: text.marker, steps: [token.step, registration.step, token.revoked.step, ...text.steps] });
        const hasArrived = marksOf(registration).includes(text.marker);
        if (expected === NO) check.expect(!hasArrived, 'a registration that has ended gets a notification', () => ({ ...finding(), isPermanent: true }));
        if (expected === YES && latest.includes(probe)) check.expect(hasArrived, 'a registration gets no notification', finding);
      }
    },
  },
];
