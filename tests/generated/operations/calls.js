/** Calls in private chats and groups. A record has no marker, so the operation itself checks what the nodes do. */

import { NO, YES } from '../model/logic.js';
import { KIND } from '../model/model.js';
import { contactRules, strongest, writingRules } from '../model/rules.js';
import { newId } from './inputs.js';
import { withDevice } from './messages.js';

/** Returns the id of the record, if the node accepts the call. */
async function dial(step, device, callee) {
  const forbidding = () => strongest(contactRules(step.model, device.node, device.account, callee));
  const frame = { t: 'call', kind: KIND.private, target: callee.id, id: newId(step.random) };

  const before = forbidding();
  const outcome = step.did(`${device} calls ${callee}`, await device.ask(frame));
  if (outcome.isOk && before.applies === YES && forbidding().applies === YES)
    step.violation(`accepts a call that ${before.reason}`, `${device}`, ...before.steps);
  return outcome.body?.message?.id;
}

/** The caller and all connected devices of the callee take steps, which failures can refuse at any point. */
async function call(step, calling) {
  const { model, random } = step;
  const callee = step.other();
  const id = await dial(step, calling, callee);
  if (!id) return;

  async function take(device, t, fields) {
    const target = device === calling ? callee.id : calling.account.id;
    const outcome = await device.ask({ t, kind: KIND.private, target, id, ...fields });
    return step.did(`${device} sends ${t}`, outcome).isOk;
  }

  await step.share(calling.node);
  const ringing = callee.devices.filter((device) => device.isOnline);
  for (const device of ringing) await take(device, random.pick(['call_answer', 'call_refuse']), { reason: 'busy' });

  const chosen = random.pick(ringing);
  if (chosen) await take(calling, 'call_select', { device: chosen.name });
  for (const device of [calling, ...ringing]) await take(device, 'call_signal', { data: { from: device.name } });

  const hasEnded = await take(calling, 'call_end', { reason: 'hangup' });
  if (hasEnded && (await take(calling, 'call_relay'))) step.violation('gives credentials after the end of a call', id);

  const parties = [calling.name, chosen?.name];
  for (const device of model.devices) {
    const senders = (device.session?.signals ?? []).filter((signal) => signal.id === id).map(({ data }) => data.from);
    if (senders.some((sender) => !parties.includes(sender) || !parties.includes(device.name)))
      step.violation('passes a signal from or to a device that is not in the call', `${senders} to ${device}`);
  }
}

/** The devices of all users try to join a group call. Those with a seat signal to each other, and leave. */
async function groupCall(step, calling) {
  const { model, random } = step;
  const isOwn = (one) => one.hasMembers && model.membership(calling.account, one).value !== NO;
  const conversation = random.pick(model.conversations.filter(isOwn));
  if (!conversation) return;
  const address = conversation.address(calling.account);

  /** Returns the answer to a request that only a member who writes may make. */
  async function asWriter(device, frame) {
    const forbidding = () => strongest(writingRules(model, device.node, device.account, conversation));
    const before = forbidding();
    const outcome = step.did(
      `${device} sends ${frame.t} in ${conversation}`,
      await device.ask({ ...address, ...frame }),
    );
    if (outcome.isOk && before.applies === YES && forbidding().applies === YES)
      step.violation(`accepts a group call that ${before.reason}`, `${device}`, ...before.steps);
    return outcome.isOk ? outcome.body : undefined;
  }

  const ring = random.chance(0.5) ? [step.other().id] : [];
  const id = (await asWriter(calling, { t: 'call', id: newId(random), video: true, ring }))?.message.id;
  if (!id) return;

  await step.share(calling.node);
  const seats = new Map([[id, calling]]);
  for (const device of model.devices.filter(({ isOnline }) => isOnline)) {
    const joined = await asWriter(device, { t: 'call_join', id, seat: newId(random) });
    if (joined) seats.set(joined.seat, device);
  }

  await asWriter(calling, { t: 'call_ring', id, seat: id, ring: [step.other().id] });
  for (const [seat, device] of seats)
    await asWriter(device, { t: 'call_signal', id, seat, to: random.pick([...seats.keys()]), data: { seat } });
  for (const [seat, device] of seats) {
    const hasLeft = (await device.ask({ t: 'call_end', ...address, id, seat, reason: 'hangup' })).isOk;
    if (hasLeft && (await asWriter(device, { t: 'call_relay', id, seat })))
      step.violation('gives credentials for a seat that was left', `${device}`);
  }

  for (const device of model.devices) {
    const signals = (device.session?.signals ?? []).filter((signal) => signal.id === id);
    if (signals.some(({ from, to, data }) => seats.get(to) !== device || from !== data.seat))
      step.violation('passes a signal to another seat, or names another sender', `${device}`);
  }
}

export const CALLS = [
  withDevice({ name: 'call', weight: 2, run: call }),
  withDevice({ name: 'group call', weight: 2, run: groupCall }),
];
