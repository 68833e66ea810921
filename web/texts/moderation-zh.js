/** The Chinese texts of the dialogs of moderators, and of reports. */

/** @type {Record<string, string>} */
export const zh = {
  'span.seconds': '{n} 秒',
  'span.minutes': '{n} 分钟',
  'span.hours': '{n} 小时',
  'span.days': '{n} 天',

  'report.title': '举报这条消息',
  'report.reason': '举报原因',
  'report.hint': '这条消息将提交给网站运营方，对方不会收到通知。',
  'report.block': '同时将 {name} 加入黑名单',
  'report.block.public': '你将不再收到对方的私聊消息，对方在群聊和聊天室中的消息也会被隐藏。',
  'report.block.private': '你将不再收到对方的私聊消息，但仍会看到对方在群聊和聊天室中的消息。',
  'report.send': '提交',
  'report.done': '举报已提交，感谢你的反馈。',
  'report.full': '举报次数已达上限，请明天再试。',

  'moderate.refused': '权限不足，请联系更高级别的管理员或网站运营方。',
  'moderate.delete.confirm': '为所有人删除 {name} 的这条消息？',
  'reactions.remove': '移除',
  'reactions.remove.title': '移除表情回复',
  'reactions.remove.hint': '选中的表情回复将对所有人移除。',

  'penalty.duration': '时长',
  'penalty.endless': '永久',
  'penalty.delete': '同时删除这条消息',
  'penalties.none': '没有被禁言或封禁的人。',
  'mute.title': '禁言 {name}',
  'mute.hint': '禁言期间，对方可以查看消息，但不能发言。',
  'mute.send': '禁言',
  'mute.done': '{name} 已被禁言。',
  'mute.until': '禁言至 {time}',
  'mute.endless': '永久禁言',
  'mute.lift': '解除禁言',
  'ban.title': '封禁 {name}',
  'ban.hint': '对方将被移出，封禁期间无法再次加入。',
  'ban.send': '封禁',
  'ban.done': '{name} 已被封禁。',
  'ban.until': '封禁至 {time}',
  'ban.endless': '永久封禁',
  'ban.lift': '解除封禁',

  'slow.title': '慢速模式',
  'slow.label': '每人发言间隔',
  'slow.hint': '聊天室管理员不受此限制。',
  'slow.off': '关闭',
};
