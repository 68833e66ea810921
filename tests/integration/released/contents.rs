//! Checks what no answer shows: that all items are readable, and the facts that have expired long ago.

use crate::common::{TestNode, until, user};
use hongyan_core::{
    log::{Body, FactKey, FactValue, GroupKey, GroupSetting, Item, MemberSetting, Table},
    model::{Kind, UserId, UserKey},
    read,
    store::{Note, ScanOrder, Seq, conformance::ALL, index::is_placeholder},
    time::MINUTE,
};
use std::collections::BTreeSet;

/// The kinds of items and facts of the first release, as [`kind`] names them. Every fixture has all of them.
const KINDS: &str = "Message(Private) Message(Discussion) Message(Group) Message(Chatroom) Message(System) Read Recall Membership \
    Banned TokensBefore Blocked Name Portrait Registered MutedInAll(Group) MutedInAll(Chatroom) Attribute Class(Low) Class(High) \
    Group(Name) Group(Muted) Group(InvitationsClosed) Group(OpenHistory) Group(OpenHistories) Group(Created) Group(Closes) \
    Group(ClosesIdle) Group(KeptAlive) Group(Stopped) Member(Muted) Member(MuteExempt) Member(Banned) Member(Stays) Member(Remark) \
    Conversation(DoNotDisturb) Conversation(Pinned)";
/// Those that all later fixtures have, too.
const LEVEL_1: &str = "Level Forgotten Invited Group(Dismissed)";
/// Those of the fixtures since feature level 2. Placeholders stand for the items of an erased user.
const LEVEL_2: &str = "Record Amendment Placeholder";

fn kind(item: &Item) -> String {
    let variant = |debug: String| debug.split(['(', ' ']).next().unwrap().to_owned();
    match &item.body {
        Body::Message(message) => format!("Message({:?})", message.kind),
        Body::Fact(FactKey::Group(setting, _), _) => format!("Group({setting:?})"),
        Body::Fact(FactKey::Member(setting, ..), _) => format!("Member({setting:?})"),
        Body::Fact(FactKey::Conversation(setting, ..), _) => format!("Conversation({setting:?})"),
        Body::Fact(FactKey::MutedInAll(kind, _), _) => format!("MutedInAll({kind:?})"),
        Body::Fact(FactKey::Class(priority, _), _) => format!("Class({priority:?})"),
        Body::Unreadable if is_placeholder(item) => "Placeholder".into(),
        Body::Fact(key, _) => variant(format!("{key:?}")),
        body => variant(format!("{body:?}")),
    }
}

pub async fn check(node: &TestNode, is_first_release: bool) {
    let log = node.hub.read(|view| view.store.log(0, view.end.seq, 100_000, 1 << 30)).await.unwrap();
    let kinds: BTreeSet<_> = log.iter().map(|(_, item)| kind(item)).collect();
    assert!(!kinds.contains("Unreadable"));
    for expected in KINDS.split(' ').chain(LEVEL_1.split(' ').filter(|_| !is_first_release)) {
        assert!(kinds.contains(expected), "no {expected} in {kinds:?}");
    }
    let has_level_2 = kinds.contains("Amendment") || kinds.contains("Placeholder");
    for expected in LEVEL_2.split(' ').filter(|_| has_level_2) {
        assert!(kinds.contains(expected), "no {expected} in {kinds:?}");
    }
    // The keys of messages and the figures of usage came with the roles. No answer shows them after years.
    for table in [Table::MESSAGE_KEYS, Table::USAGE].into_iter().filter(|_| kinds.contains("Member(Role)")) {
        let is_of_table =
            |item: &Item| matches!(&item.body, Body::Fact(FactKey::Record(of, ..), _) if *of == table);
        assert!(log.iter().any(|(_, item)| is_of_table(item)), "no record of {table:?}");
    }
    let series: BTreeSet<_> =
        log.iter().map(|(_, item)| (item.id.series.node, item.id.series.epoch)).collect();
    assert!(series.len() >= 4, "two nodes have two epochs each: {series:?}");

    let checkpoint = node.hub.read(|view| view.store.checkpoint(view.end.seq)).await.unwrap();
    assert!(checkpoint.seq >= 4_096, "{checkpoint:?}");
    let (_, summaries) = node.hub.read(|view| view.store.summaries(UserId::of(&user("busy")))).await.unwrap();
    assert_eq!(summaries.len(), 3);

    let fact = async |key: FactKey| node.hub.read(move |view| view.store.fact(&key)).await.unwrap().unwrap();
    let minutes = async |key| {
        let fact = fact(key).await;
        (fact.time().unwrap().since(fact.at) + MINUTE / 2).as_secs() / MINUTE.as_secs()
    };
    let room = |setting, id| FactKey::Group(setting, GroupKey::new(Kind::Chatroom, user(id)));
    assert_eq!(minutes(FactKey::Banned(user("banned"))).await, 43_200);
    let live = || GroupKey::new(Kind::Chatroom, user("live"));
    assert_eq!(minutes(FactKey::Member(MemberSetting::Muted, live(), "cy".into())).await, 100);
    assert_eq!(minutes(FactKey::Member(MemberSetting::Banned, live(), "di".into())).await, 200);
    assert_eq!(minutes(FactKey::MutedInAll(Kind::Chatroom, user("小明"))).await, 300);
    assert_eq!(minutes(room(GroupSetting::Closes, "timed")).await, 600);
    assert_eq!(fact(room(GroupSetting::ClosesIdle, "live")).await.value, Some(FactValue::Number(120)));
}

/// No answer shows that dismissals are final, because the members whom they concern have left.
pub async fn check_final_dismissals(node: &TestNode) {
    for (app, id, count) in [("app3", "reused", 2), ("hooked", "team", 1)] {
        let group = GroupKey::new(Kind::Group, UserKey::new(app, id).unwrap());
        let dismissals = node.hub.read(move |view| read::dismissals(view, &group)).await.unwrap();
        assert_eq!(dismissals.finals.len(), count, "{id}: {dismissals:?}");
        for at in &dismissals.finals {
            assert!(dismissals.last.abs_diff(*at) < MINUTE, "{id}: {dismissals:?}");
        }
    }
}

/// The ban is older than the dismissal of its room, which has kept it. It has expired since.
pub async fn check_kept_ban(node: &TestNode) {
    let room = GroupKey::new(Kind::Chatroom, UserKey::new("app3", "destroyed").unwrap());
    let read = node.hub.read(move |view| {
        Ok((read::member_setting(view, &room, MemberSetting::Banned, "tim")?, read::dismissed(view, &room)?))
    });
    let (ban, dismissed) = read.await.unwrap();
    assert!(ban.unwrap().at < dismissed);
}

/// The node indexes the replies of the recording by itself.
pub async fn check_replies(node: &TestNode) {
    until("the replies are indexed", async || {
        node.hub.read(|view| view.store.notes_of(&[Note::replies()])).await.unwrap() == [Some(Seq::MAX)]
    })
    .await;

    let log = node.hub.read(|view| view.store.log(0, view.end.seq, 100_000, 1 << 30)).await.unwrap();
    for (seq, item) in log {
        let Some(root) = item.message().and_then(hongyan_core::model::Message::root) else { continue };
        let list = item.concerned().conversation.replies(root);
        let rows =
            node.hub.read(move |view| view.store.messages(list, ALL, ScanOrder::Ascending, seq, 1_000));
        assert!(rows.await.unwrap().iter().any(|(_, row)| row.seq == seq), "{item:?}");
    }
}
