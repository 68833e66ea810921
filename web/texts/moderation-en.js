/** The English texts of the dialogs of moderators, and of reports. */

/** @type {Record<string, string>} */
export const en = {
  'span.seconds': '{n} {n|second|seconds}',
  'span.minutes': '{n} {n|minute|minutes}',
  'span.hours': '{n} {n|hour|hours}',
  'span.days': '{n} {n|day|days}',

  'report.title': 'Report this message',
  'report.reason': 'What is wrong with it?',
  'report.hint': 'The operators of this site get a copy of the message. Its sender is not told.',
  'report.block': 'Also block {name}',
  'report.block.public': 'This stops their private messages, and hides their messages in groups and chatrooms.',
  'report.block.private': 'This stops their private messages. You still see their messages in groups and chatrooms.',
  'report.send': 'Report',
  'report.done': 'Thank you. The message was reported.',
  'report.full': 'You have sent too many reports. Please try again tomorrow.',

  'moderate.refused': 'You cannot do this. It needs a higher role, or the operators of this site.',
  'moderate.delete.confirm': 'Delete this message from {name} for everyone?',
  'reactions.remove': 'Remove',
  'reactions.remove.title': 'Remove reactions',
  'reactions.remove.hint': 'The reactions that you select are removed for everyone.',

  'penalty.duration': 'Duration',
  'penalty.endless': 'Until it is lifted',
  'penalty.delete': 'Also delete this message',
  'penalties.none': 'Nobody is muted or banned here.',
  'mute.title': 'Mute {name}',
  'mute.hint': 'A muted person can read here, but cannot write.',
  'mute.send': 'Mute',
  'mute.done': '{name} is muted.',
  'mute.until': 'Muted until {time}',
  'mute.endless': 'Muted indefinitely',
  'mute.lift': 'Unmute',
  'ban.title': 'Ban {name}',
  'ban.hint': 'A banned person is removed, and cannot return during the ban.',
  'ban.send': 'Ban',
  'ban.done': '{name} is banned.',
  'ban.until': 'Banned until {time}',
  'ban.endless': 'Banned indefinitely',
  'ban.lift': 'Unban',

  'slow.title': 'Slow mode',
  'slow.label': 'Time between two messages of one person',
  'slow.hint': 'Moderators do not have to wait.',
  'slow.off': 'Off',
};
