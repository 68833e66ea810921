/**
 * Discovers all entry points, and lists those that need no row. The lists have no patterns, so a new entry point is in
 * none.
 */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { binary } from '../../support/node-process.js';

const READS = {
  frame: `blocked blocks call_get card contacts conversation conversations directory find friend_remarks groups history
    hosted hosted_groups hosted_members hosted_pins imported members penalties permission profile push_key readers
    link_preview pinned_messages replies reply_counts requests room_info search unread users`,
  topic: `aliUrl chrmPull minioUrl pullKV pullMsg pullSeAtts pullUS qnUrl qryCHMsg qryGMsg qryMsg qryMsgRead
    qryMsgReadCntBatch qryPMsg qryRLBatch qryRelationFilter qryRelationR qrySMsg qryUnpush queryChrmI s3Url stcUrl`,
  api: `conversation/{attribute,notification,type/notification}/get entrust/{group,joined/group}/query
    entrust/group/{member,member/specific,profile,remarkname}/query entrust/group/member/followed/get file/query
    friend/{check,get,permission/get} group/{ban,user,user/ban/whitelist}/query group/{remarks/get,subject/get,user/gag/list}
    message/{expansion/query,get,history} {sensitiveword,wordfilter}/list tag/conversation/get
    user/{blacklist,block,blocklist,deactivate,group,profile,profile/batch,unread,whitelist,whitesetting}/query
    user/{blockPushPeriod,conversation/tag,remarks,tags}/get user/{chat/fb/querylist,checkOnline,export,info,query}
    v3/message/{chatroom,group,private}/query chatroom/{ban/check,get,query,user/exist,users/exist}
    chatroom/{ban,entry,keepalive,message/priority,user,user/ban,user/ban/whitelist,user/whitelist,whitelist}/query
    chatroom/user/{block,gag}/list api/users/unread api/polls/get
    api/conversations/{get,list} api/{messages/list,pins/list,usage/get}`,
  console: `{api,audit,events,groups,logins,users,words}.list {apps,groups,users}.show apps.secrets history overview
    messages.{content,find,why} reports.{context,file,list,people} rooms.{list,messages,show} session
    users.{export,friends,penalties} usage.get`,
  command: `{app,console,group,user,webhooks}+list {app,group,user}+show audit check completions health status
    user+export why`,
};

/** Each is the only entry point of its action, so there is nothing to compare. */
const ALONE = {
  frame: `call call_{answer,end,join,refuse,relay,remove,ring,select,signal} group_create hosted_link mark_unread react
    report report_user`,
  console: 'reports.close',
  api: `group/{history/set,prepare} group/user/ban/whitelist/{add,rollback} message/{history/delete,online/broadcast}
    user/{chat/fb/set,profile/clean,token/expire,whitelist/add,whitelist/remove,whitesetting/set}`,
};

/** The console's `messages.recall` has no function of its own for a broadcast: it makes this call. */
const CALLED = { api: 'message/broadcast/recall' };

/** They act on sessions, chatrooms, files, push, words, apps, logins or nodes. */
const OTHER_SUBJECTS = {
  frame: 'ack bye hello ping push_register push_unregister room_leave room_set slow_mode visibility watch',
  topic: 'chatMsgS delKV delKVS exitChrm joinChrmR qnTkn reportsdk setKV setKVS',
  api: `chatroom/{create,create_new,destroy,destroy/set,join,settings/set} chatroom/{entry,entry/batch}/{remove,set}
    chatroom/{ban,user/ban/whitelist}/{add,rollback} chatroom/whitelist/{add,delete}
    chatroom/{keepalive,message/priority,user/ban,user/whitelist}/{add,remove} message/chatroom/broadcast
    chatroom/message/{resume,stop}Distribution file/{delete,upload} push/{custom,user} user/{tag,tag/batch}/set
    {sensitiveword,sensitiveword/batch,wordfilter}/{add,delete} api/rooms/remove api/files/upload`,
  console: `apps.{create,rotate,set} events.{discard,retry} logins.{link,revoke} {push,webhooks}.test sign-out
    rooms.{close,remove-attribute,set} words.{add,remove}`,
  command: `app+{create,disable,enable,rotate,set,share,unshare,update} backup bench certs+{init,issue} console+revoke
    demo drain forget import node+{invite,join,remove} purge push+test repair rescue restore serve verify
    webhooks+{discard,retry}`,
};

/** Expands braces as a shell does. `+` stands for a space. */
function expand(word) {
  const [braces, choices] = word.match(/\{(.*?)\}/) ?? [];
  if (!braces) return [word.replace('+', ' ')];
  return choices.split(',').flatMap((choice) => expand(word.replace(braces, choice)));
}

export const WITHOUT_ROW = [READS, ALONE, CALLED, OTHER_SUBJECTS]
  .flatMap(Object.entries)
  .flatMap(([via, names]) => names.split(/\s+/).flatMap((name) => expand(`${via} ${name}`)));

/** The strings in those parts of Rust files that match `pattern`. */
function literals(pattern, ...paths) {
  const source = paths.map((path) => readFileSync(new URL(`../../../crates/${path}`, import.meta.url))).join('\n');
  return [
    ...source
      .match(pattern)
      .join()
      .matchAll(/"(\w+)"/g),
  ].map(([, name]) => name);
}

async function commands(...words) {
  const { stdout } = await promisify(execFile)(binary, ['help', ...words]);
  const section = stdout.match(/^Commands:\n(.*?)\n\n/ms)?.[1];
  if (!section) return [words.join(' ')];
  const names = section.match(/(?<=^ {2})[\w-]+/gm).filter((name) => name !== 'help');
  return (await Promise.all(names.map((name) => commands(...words, name)))).flat();
}

/** The program lists neither its frames nor its topics, so these come from the code that dispatches them. */
export async function discover(stage) {
  const { paths } = await (await fetch(`${stage.node.url}/docs/openapi.json`)).json();
  const found = {
    frame: literals(/^ *(\| )?"\w+".*$/gm, 'edge/src/protocol/contacts.rs').concat(
      literals(/("\w+"\s*\|\s*)*"\w+"\s*(=>|if )/g, 'edge/src/protocol/requests.rs'),
    ),
    topic: literals(
      /("\w+"\s*\|\s*)*"\w+"\s*(=>|if )|call\.topic( ==|,) ".*/g,
      ...['adapter', 'sending', 'topics'].map((name) => `rongcloud/src/${name}.rs`),
    ),
    api: Object.keys(paths).map((path) => path.slice(1).replace(/\.json$/, '')),
    console: (await stage.console.call('session')).operations,
    command: await commands(),
  };
  return [...new Set(Object.entries(found).flatMap(([via, names]) => names.map((name) => `${via} ${name}`)))];
}
