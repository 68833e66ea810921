/**
 * The texts that the element needs before it has loaded the chat.
 */

/** English and Chinese. @type {Record<string, [string, string]>} */
const TEXTS = {
  chat: ['Chat', '聊天'],
  unread: ['Chat, {n} unread', '聊天，{n} 条未读'],
  retry: ['Try again', '重试'],
  connecting: ['Connecting…', '正在连接…'],
  no_token: ['You are not logged in.', '你尚未登录。'],
  no_conversation: ['No chat is selected.', '尚未选择会话。'],
  bad_token: ['The chat does not accept your login.', '登录信息无效，无法使用聊天。'],
  token_expired: ['Your login has expired. Please reload the page.', '登录已过期，请刷新页面。'],
  token_failed: ['Could not log you in to the chat.', '登录聊天失败。'],
  banned: ['This account is banned.', '此账号已被封禁。'],
  replaced: ['The chat is open in another window.', '聊天已在另一个窗口中打开。'],
  network: ['Cannot reach the chat. Trying again…', '无法连接聊天服务，正在重试…'],
  origin_not_allowed: ['This site is not allowed to use the chat.', '此网站未获准使用聊天服务。'],
  load_failed: ['Could not load the chat.', '聊天加载失败。'],
  room_failed: ['You are not in the chatroom.', '你当前不在聊天室中。'],
  old_browser: ['This browser is too old for the chat. Please update it.', '浏览器版本过低，请升级后再使用聊天。'],
  unknown: ['The chat is not available ({n}).', '聊天暂不可用（{n}）。'],
};

/** @param {'en' | 'zh'} lang @param {string} key an unknown one is shown as the code of an error @param {string} [value] */
export const text = (lang, key, value = key) =>
  (TEXTS[key] ?? TEXTS.unknown)[lang === 'zh' ? 1 : 0].replace('{n}', value);
