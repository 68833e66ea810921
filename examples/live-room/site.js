/** A pretend site with a live show. Its chat is in `chat/`. */

import { listen, pretendSite } from '../shared/pretend-site.js';
import { chatToken, openRoom } from './chat/room.js';

const ACCOUNTS = [
  { id: 'ann', name: 'Ann', role: 'moderator' },
  { id: 'bo', name: 'Bo', role: 'member' },
  { id: 'cy', name: 'Cy', role: 'member' },
];

const TEXTS = {
  en: {
    site: 'Live room',
    show: 'Dumplings from scratch',
    video: 'Your video goes here',
    chat: 'Live chat',
    signInToWrite: 'Sign in as Bo to write',
    moderator: '(moderator)',
  },
  zh: {
    site: '直播间',
    show: '从零开始包饺子',
    video: '这里播放你的视频',
    chat: '直播聊天',
    signInToWrite: '以 Bo 的身份登录后发言',
    moderator: '（管理员）',
  },
};

const site = pretendSite(import.meta.dirname, ACCOUNTS, TEXTS);
site.get('/', (request, response) => response.render('show'));
site.post('/chat/token', chatToken);

await openRoom();
listen(site);
