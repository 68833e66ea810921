//! The sample group and its guide, so that one person alone can try everything in local mode.
//!
//! Everybody who logs in by name is added to the group. The guide is a user of this program: it reads
//! messages, and answers if it is mentioned or alone with the sender. In the sample group, it also answers
//! the first messages of each member.

use hongyan_core::{
    discussion::{Change, Discussion},
    log::{ConversationSetting, GroupKey, Item, Vector},
    model::{Content, Conversation, Flags, Kind, Message, MessageId, UserKey},
    read::{self, Attribute, Entry},
    replica::{Answer, Input, Kick, Open, Outgoing, Refused, Request, RoomEnd, Welcome},
    store::StoreError,
};
use hongyan_hub::{Encoded, Hub, Port};
use serde_json::{Value, json};
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::sync::mpsc;

/// Id of the guide's user.
const GUIDE: &str = "guide";
/// Id of the sample group.
const GROUP: &str = "welcome";
/// Events that may wait for the guide. Further ones are dropped.
const MAX_QUEUED_EVENTS: usize = 256;
/// How long the guide types before it answers.
const TYPING_TIME: Duration = Duration::from_millis(900);
/// Time until the guide connects again after an error.
const RECONNECT_DELAY: Duration = Duration::from_secs(5);

/// The `type` of a `mentionedInfo` that lists its users.
const MENTION_LISTED_USERS: u8 = 2;

/// What the guide says.
struct Texts {
    guide: &'static str,
    group: &'static str,
    /// After the name of the new member.
    welcome: &'static str,
    /// After the name of the sender who has mentioned the guide.
    mentioned: &'static str,
    /// Said one after the other.
    tips: [&'static str; 4],
    /// Follows the tips in the sample group, if other people are in it.
    goodbye: &'static str,
}

const ENGLISH: Texts = Texts {
    guide: "Guide",
    group: "Sample group",
    welcome: ", welcome! I am a small program that answers, so you can try everything alone. \
              Write something, or type @ to mention me.",
    mentioned: " here I am. Because I have mentioned you, the list shows a badge \
                if you are in another chat.",
    tips: [
        "Got it! I have read your message, and the page shows this below it.",
        "Click the name of the group at the top to rename it or to add people.",
        "Log in with another name in a second browser window, and you have somebody to chat with.",
        "You can also send pictures and voice messages, and recall what you have sent.",
    ],
    goodbye: "Those were my tips. I will let you talk: type @ and my name if you want an answer from me.",
};

const CHINESE: Texts = Texts {
    guide: "小助手",
    group: "示例群聊",
    welcome: "，欢迎！我是会自动回复的小助手，你一个人也能体验所有功能。发条消息吧，或者输入 @ 提到我。",
    mentioned: " 我在。我也 @ 了你：如果你在看别的聊天，列表里会有提示。",
    tips: [
        "收到！我已经读了你的消息，消息下方会显示已读。",
        "点击顶部的群名称，可以修改群名或添加成员。",
        "在另一个浏览器窗口用别的名字登录，就有人陪你聊天了。",
        "还可以发送图片和语音，也可以撤回已发送的消息。",
    ],
    goodbye: "小提示就这些，不打扰你们聊天了。需要我回复时，@ 我就好。",
};

/// A language that the guide speaks.
#[derive(Clone, Copy)]
pub(crate) enum Language {
    English,
    Chinese,
}

impl Language {
    /// Chinese if the text has a Chinese character.
    fn detect(text: &str) -> Self {
        let is_chinese = text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c));
        if is_chinese { Self::Chinese } else { Self::English }
    }

    const fn texts(self) -> &'static Texts {
        match self {
            Self::English => &ENGLISH,
            Self::Chinese => &CHINESE,
        }
    }
}

/// The sample group in the app of `user`.
fn sample_group(user: &UserKey) -> Option<GroupKey> {
    Some(GroupKey::new(Kind::Discussion, user.sibling(GROUP).ok()?))
}

/// Adds a user who has logged in to the sample group, unless the user has been a member before.
pub(crate) async fn add_member(hub: &Hub, user: &UserKey, name: &str, language: Language) {
    if let Err(error) = try_add(hub, user, name, language.texts()).await {
        tracing::warn!(%error, "cannot add a user to the sample group");
    }
}

/// Adds the user and greets them. If the group has no members yet, the guide creates it.
async fn try_add(hub: &Hub, user: &UserKey, name: &str, texts: &Texts) -> anyhow::Result<()> {
    let (Ok(guide), Some(key)) = (user.sibling(GUIDE), sample_group(user)) else { return Ok(()) };

    let group = key.clone();
    let id = user.id().to_owned();
    let group_if_newcomer = hub.read(move |view| {
        let has_been_member = !view.store.member(group.conversation(), &id)?.is_empty();
        if has_been_member { Ok(None) } else { Discussion::read(view, group).map(Some) }
    });
    let Some(discussion) = group_if_newcomer.await? else { return Ok(()) };

    let mut requests = if discussion.members.is_empty() {
        hub.register(&guide, Some(texts.guide.into()), None).await?;
        let new = Discussion::new(key.clone(), texts.group.into());
        new.create(&guide, vec![user.clone()], hub.new_id())?
    } else {
        discussion.change(&guide, Change::Add(vec![user.clone()]), hub.new_id())?
    };
    let content = json!({ "content": format!("{name}{}", texts.welcome) });
    requests.push((guide, send(hub, &key.named(), "RC:TxtMsg", &content)));

    for answer in hub.call_all(requests).await {
        answer?;
    }
    Ok(())
}

/// The request that sends a message of the guide. The class `RC:TypSts` is a typing indicator, which is not
/// stored.
fn send(hub: &Hub, to: &Conversation, class: &str, content: &Value) -> Request {
    let is_status = class == "RC:TypSts";
    let flags = Flags::default()
        .with(Flags::COUNTED, !is_status)
        .with(Flags::STORED, !is_status)
        .with(Flags::STATUS, is_status)
        .with(Flags::MENTIONED, content.get("mentionedInfo").is_some());
    Request::Send(Outgoing {
        cid: hub.new_id(),
        kind: to.kind,
        to: to.target.clone(),
        class: class.into(),
        content: Content::trusted(content.to_string().into()),
        flags,
        push: None,
        only: Arc::default(),
        marks: Default::default(),
        check_allowed: false,
        again: false,
        follows: None,
    })
}

/// What the guide's session receives.
enum Event {
    Message(Message, MessageId),
    /// The number of entries so far, and the cursor that covers them.
    Cursor(u64, Vector),
    Ended,
}

/// The guide's session. Ignores everything but messages.
struct GuidePort(mpsc::Sender<Event>);

impl Port for GuidePort {
    fn flush(&self) {}
    fn welcome(&self, _: &Welcome) {}
    fn entry(&self, entry: &Entry, _: &Encoded) {
        if let Entry::Item(item) = entry
            && let Some(message) = item.message()
        {
            // If the queue is full, the guide does not answer this message.
            let _ = self.0.try_send(Event::Message(message.clone(), item.concerned().message));
        }
    }
    fn cursor(&self, n: u64, cursor: &Vector) {
        let _ = self.0.try_send(Event::Cursor(n, cursor.clone()));
    }
    fn live(&self) {}
    fn status(&self, _: &Message) {}
    fn delivered(&self, _: &Conversation, _: MessageId) {}
    fn presence(&self, _: &str, _: bool) {}
    fn room_item(&self, _: &Item, _: &Encoded) {}
    fn room_attribute(&self, _: &str, _: &Attribute) {}
    fn room_ended(&self, _: &str, _: RoomEnd) {}
    fn setting(&self, _: &Conversation, _: ConversationSetting, _: bool) {}
    fn kick(&self, _: Kick) {
        let _ = self.0.try_send(Event::Ended);
    }
    fn reply(&self, _: u64, _: &Result<Answer, Refused>) {}
}

/// Answers as the guide of this app. Never returns. In a cluster, a node connects the guide only while it is
/// not online on another node.
pub async fn run(hub: Hub, app: Arc<str>) {
    let Ok(guide) = UserKey::new(&app, GUIDE) else { return };
    let is_elsewhere = async || {
        let online = hub.call(guide.clone(), Request::Online(vec![guide.clone()])).await;
        matches!(online, Ok(Answer::Online(users)) if !users.is_empty())
    };
    loop {
        if hub.is_ready()
            && !is_elsewhere().await
            && let Err(error) = chat(&hub, &guide).await
        {
            // Also happens when the node shuts down.
            tracing::debug!(%error, "the guide of the sample group connects again");
        }
        tokio::time::sleep(RECONNECT_DELAY).await;
    }
}

/// Opens a session, and answers messages until it ends.
async fn chat(hub: &Hub, guide: &UserKey) -> anyhow::Result<()> {
    let (sender, mut events) = mpsc::channel(MAX_QUEUED_EVENTS);
    let session = hub.next_session();
    let open = Open {
        groups: hongyan_core::read::NeededGroups::All,
        rights: Arc::default(),
        amendments: false,
        session,
        user: guide.clone(),
        device: GUIDE.into(),
        token_issued: hub.now(),
        cursor: None,
        window: MAX_QUEUED_EVENTS as u32,
    };
    hub.open(open, Arc::new(GuidePort(sender))).await?;

    // A message waits for the next cursor, because its read mark needs a cursor that covers the message.
    let mut waiting = Vec::new();
    let mut tips = TipsGiven::new();
    while let Some(event) = events.recv().await {
        match event {
            Event::Message(message, id) => waiting.push((message, id)),
            Event::Cursor(n, cursor) => {
                hub.submit(vec![Input::Ack(session, n)]).await?;
                for (message, id) in waiting.drain(..) {
                    if message.from != *guide && message.kind != Kind::System {
                        answer(hub, guide, &message, id, &cursor, &mut tips).await?;
                    }
                }
            }
            Event::Ended => break,
        }
    }

    hub.submit(vec![Input::Close(session)]).await?;
    Ok(())
}

/// How many answers each user has got without mentioning the guide, by user id.
type TipsGiven = HashMap<String, usize>;

/// Marks a message as read, and answers it if the guide has something to say.
async fn answer(
    hub: &Hub,
    guide: &UserKey,
    message: &Message,
    id: MessageId,
    cursor: &Vector,
    tips: &mut TipsGiven,
) -> anyhow::Result<()> {
    let conversation = message.conversation(guide);
    let read = Request::Read {
        conversation: conversation.clone(),
        upto: cursor.clone(),
        newest: Some(id),
        removed: false,
    };
    hub.call(guide.clone(), read).await?;
    if !message.flags.has(Flags::COUNTED) {
        return Ok(());
    }

    let texts = Language::detect(&message.content.text()).texts();
    let content = if message.mentions(guide.id()) {
        mention(hub, &message.from, texts).await?
    } else {
        let given = tips.entry(message.from.id().to_owned()).or_default();
        let Some(tip) = next_tip(hub, guide, &conversation, texts, *given).await? else { return Ok(()) };
        *given += 1;
        json!({ "content": tip })
    };

    let typing = send(hub, &conversation, "RC:TypSts", &json!({ "typingContentType": "RC:TxtMsg" }));
    hub.call(guide.clone(), typing).await?;
    tokio::time::sleep(TYPING_TIME).await;
    hub.call(guide.clone(), send(hub, &conversation, "RC:TxtMsg", &content)).await?;
    Ok(())
}

/// The content of an answer that mentions `user`.
async fn mention(hub: &Hub, user: &UserKey, texts: &Texts) -> Result<Value, StoreError> {
    let mentioned = user.clone();
    let name = hub.read(move |view| read::profile(view, &mentioned)).await?.name;
    let info = json!({ "type": MENTION_LISTED_USERS, "userIdList": [user.id()] });
    Ok(json!({ "content": format!("@{name}{}", texts.mentioned), "mentionedInfo": info }))
}

/// What the guide says to a user who has already got `given` tips. `None` if it stays silent.
///
/// Alone with the user, the guide repeats its tips without end. Among other people, it talks only in the
/// sample group: each tip once, and then the goodbye.
async fn next_tip(
    hub: &Hub,
    guide: &UserKey,
    conversation: &Conversation,
    texts: &Texts,
    given: usize,
) -> Result<Option<&'static str>, StoreError> {
    if is_alone(hub, guide, conversation).await? {
        return Ok(Some(texts.tips[given % texts.tips.len()]));
    }

    let is_sample_group = conversation.kind == Kind::Discussion && &*conversation.target == GROUP;
    if !is_sample_group || given > texts.tips.len() {
        return Ok(None);
    }
    Ok(Some(texts.tips.get(given).copied().unwrap_or(texts.goodbye)))
}

/// Whether the conversation consists of the guide and one other user.
async fn is_alone(hub: &Hub, guide: &UserKey, conversation: &Conversation) -> Result<bool, StoreError> {
    if conversation.kind == Kind::Private {
        return Ok(true);
    }
    let Ok(key) = guide.sibling(&conversation.target) else { return Ok(false) };
    let group = GroupKey::new(conversation.kind, key);
    // Three are enough to tell whether there are exactly two.
    let (members, _) = hub.read(move |view| read::members(view, &group, "", 3)).await?;
    Ok(members.len() == 2)
}
