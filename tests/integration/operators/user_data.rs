//! Exports and erasures find a user's items through lists. This compares them with a scan of the whole log,
//! after random traffic on two nodes.

use super::{linked_nodes, program::run};
use crate::common::{Choices, KEY, TestNode, settled, until, user};
use hongyan_core::{
    log::{Amend, Body, Item, ItemId, Series},
    model::{
        Content, Conversation, ConversationId, Flags, Kind, Marks, Message, MessageId, NodeId, OldId,
        Timestamp, UserId,
    },
    replica::Request,
    store::{Batch, Change, Note, Pass, Seq, Store, has_complete_lists},
};
use hongyan_store::{Embedded, Options};
use hongyan_support::data_directory::DataDirectory;
use std::{collections::BTreeSet, path::Path, sync::Arc};

const USERS: [&str; 4] = ["ann", "bo", "cy", "di"];
const STEPS: u64 = 200;

fn pick<T: Copy>(choices: &mut Choices, among: &[T]) -> T {
    among[choices.of(0..among.len() as u64) as usize]
}

fn whole_log(store: &dyn Store) -> Vec<Arc<Item>> {
    store.log(0, Seq::MAX, usize::MAX, usize::MAX).unwrap().into_iter().map(|(_, item)| item).collect()
}

async fn log_of(node: &TestNode) -> Vec<Arc<Item>> {
    let store = node.hub.erasing();
    tokio::task::spawn_blocking(move || whole_log(&*store)).await.unwrap()
}

/// The back end sends a message in a user's name. The user need not be a member of its group or chatroom.
async fn publish(node: &TestNode, choices: &mut Choices, from: &str) {
    let (path, to) = match choices.of(0..4) {
        0 => ("message/private/publish", ("toUserId", pick(choices, &USERS))),
        1 => ("message/system/publish", ("toUserId", pick(choices, &USERS))),
        2 => ("message/group/publish", ("toGroupId", pick(choices, &["club", "team"]))),
        _ => ("message/chatroom/publish", ("toChatroomId", "stage")),
    };
    let message = [("fromUserId", from), ("objectName", "RC:TxtMsg"), ("content", r#"{"content":"hi"}"#)];
    let copy = ("isIncludeSender", pick(choices, &["0", "1"]));
    node.api().post(path, &[&message[..], &[to, copy]].concat()).await;
}

async fn import(node: &TestNode, choices: &mut Choices, from: &str, number: u64) {
    let (kind, to) = pick(choices, &[(Kind::Group, "club"), (Kind::Group, "gone"), (Kind::Private, "bo")]);
    let at = Timestamp::from_millis(1_700_000_000_000 + number);
    let message = Message {
        cid: OldId::of(KEY, &number.to_string()).cid(ConversationId::of(kind, KEY, from, to), at, 0),
        kind,
        from: user(from),
        to: to.into(),
        at,
        class: "RC:TxtMsg".into(),
        content: Content::from_text("old", 100).unwrap(),
        flags: Flags::STORED,
        push: None,
        only: Arc::default(),
        marks: Marks::default(),
    };
    node.hub.call(user(from), Request::Import(Box::new(message))).await.unwrap();
}

/// Recalls or edits a message, or reacts to it. The node may refuse that, for example after the user has left.
async fn change_message(node: &TestNode, choices: &mut Choices, reacting: &str) {
    let log = log_of(node).await;
    let messages: Vec<_> =
        log.iter().filter_map(|item| Some((item.message()?, item.concerned().message))).collect();
    if messages.is_empty() {
        return;
    }

    let (Message { kind, from, to, .. }, id) = pick(choices, &messages);
    let amend = |change| Request::Amend {
        conversation: Conversation { kind: *kind, target: to.clone() },
        id,
        change,
    };
    let (by, request) = match choices.of(0..3) {
        0 => {
            let (extra, marks) = Default::default();
            (from.clone(), Request::Recall { kind: *kind, to: to.clone(), id, extra, marks })
        }
        1 => (from.clone(), amend(Amend::Edit(Content::from_text("edited", 100).unwrap()))),
        _ if kind.is_between_two() => (from.clone(), amend(Amend::Reaction("👍".into(), true))),
        _ => (user(reacting), amend(Amend::Reaction("👍".into(), true))),
    };
    let _ = node.hub.call(by, request).await;
}

async fn traffic(nodes: [&TestNode; 2], choices: &mut Choices) {
    for number in 0..STEPS {
        let (node, by) = (pick(choices, &nodes), pick(choices, &USERS));
        let member = [("userId", by), ("groupId", pick(choices, &["club", "team"]))];
        match choices.of(0..12) {
            0..4 => publish(node, choices, by).await,
            4..7 => change_message(node, choices, by).await,
            7 => import(node, choices, by, number).await,
            8 | 9 => drop(node.api().post("group/join", &member).await),
            10 => drop(node.api().post("group/quit", &member).await),
            _ => {
                let target = ("targetId", pick(choices, &USERS));
                let pin = [("userId", by), ("conversationType", "1"), target, ("setTop", "true")];
                node.api().post("conversation/top/set", &pin).await;
            }
        }
    }
    settled(nodes).await;
}

async fn wait_for_lists(node: &TestNode) {
    let is_complete = async || node.hub.read(|view| has_complete_lists(view.store)).await.unwrap();
    until("the lists are complete", is_complete).await;
}

/// Deletes the authored lists, which a store of release 0.5 lacks.
async fn remove_authored_lists(node: &TestNode) {
    wait_for_lists(node).await;
    let store = node.hub.erasing();
    let removal = node.hub.read(move |_| {
        let mut changes = vec![Change::Note(Note::authored(), None)];
        for list in USERS.map(|id| UserId::of(&user(id)).authored()) {
            let rows = store.inbox(list, 0, Seq::MAX, usize::MAX)?;
            changes.extend(rows.iter().map(|row| Change::InboxDeleted(list, row.seq)));
        }
        assert!(changes.len() > 10, "{changes:?}");
        store.clean(&changes)
    });
    removal.await.unwrap();
}

/// The type and the message of each item that an export has to contain.
fn expected_export(log: &[Arc<Item>], id: &str) -> Vec<(String, MessageId)> {
    let exported = UserId::of(&user(id));
    let own = log
        .iter()
        .filter(|item| [Some(item.concerned().user), item.concerned().other].contains(&Some(exported)));
    let with_type = |item: &Arc<Item>| {
        let name = match (&item.body, item.amendment().map(|amendment| &amendment.change)) {
            (Body::Message(_), _) => "message",
            (Body::Recall(_), _) => "recall",
            (_, Some(Amend::Edit(_))) => "edit",
            (_, Some(Amend::Reaction(..))) => "reaction",
            _ => return None,
        };
        Some((name.to_owned(), item.concerned().message))
    };
    own.filter_map(with_type).collect()
}

async fn export(node: &TestNode, id: &str) -> Vec<(String, MessageId)> {
    let mut exported = Vec::new();
    let mut token = "f-".to_owned();
    loop {
        let page = node.api().post("user/export", &[("userId", id), ("pageToken", &token)]).await;
        for item in page["items"].as_array().unwrap() {
            let message = item["messageUID"].as_str().unwrap().parse().unwrap();
            exported.push((item["type"].as_str().unwrap().to_owned(), message));
        }
        let Some(next) = page["pageToken"].as_str() else { return exported };
        next.clone_into(&mut token);
    }
}

/// The messages, recalls and amendments of a log.
fn written(log: &[Arc<Item>], is_wanted: impl Fn(&Item) -> bool) -> BTreeSet<ItemId> {
    let has_text = |item: &Item| matches!(item.body, Body::Message(_) | Body::Recall(_) | Body::Amendment(_));
    log.iter().filter(|item| has_text(item) && is_wanted(item)).map(|item| item.id).collect()
}

async fn erase(node: &TestNode, id: &str, nodes: [&TestNode; 2]) {
    node.api().post("user/erase", &[("userId", id)]).await;
    settled(nodes).await;
    for node in nodes {
        let is_swept = async || {
            let store = node.hub.erasing();
            node.hub.read(move |_| store.unswept(Pass::First)).await.unwrap().is_empty()
        };
        until("the erasure is swept", is_swept).await;
    }
}

/// Stops a node, and scans its files, in which nothing is hidden. `before` is its log before the erasure.
async fn check_erasure(node: TestNode, id: &str, before: &[Arc<Item>]) {
    let erased = UserId::of(&user(id));
    let at = node.hub.erasing().erased_at(erased).unwrap();
    let is_erased = |item: &Item| item.is_erased(|other| (other == erased).then_some(at));

    node.stop_and(|config| {
        let store = Embedded::open(config.data_directory().store(), &Options::default()).unwrap();
        let log = whole_log(&store);
        assert!(written(before, is_erased).len() > 5);
        assert_eq!(written(&log, |item| item.at() <= at), written(before, |item| !is_erased(item)));

        for item in log.iter().filter(|item| is_erased(item)) {
            let Body::Fact(key, fact) = &item.body else { panic!("{item:?} is left") };
            assert_ne!(store.fact(key).unwrap().as_ref(), Some(fact), "{key:?} is still valid");
        }
    })
    .await;
}

async fn check_exports(node: &TestNode) {
    let log = log_of(node).await;
    let mut types = BTreeSet::new();
    for id in USERS {
        let expected = expected_export(&log, id);
        assert_eq!(export(node, id).await, expected, "{id}");
        types.extend(expected.into_iter().map(|(name, _)| name));
    }
    assert!(types.len() >= 3, "{types:?}");
}

/// Two nodes after random traffic.
async fn busy_nodes(certificates: &Path, choices: &mut Choices) -> (TestNode, TestNode) {
    let (east, west) = linked_nodes(certificates).await;
    let nodes = [&east, &west];
    tokio::join!(wait_for_lists(&east), wait_for_lists(&west));
    east.api().post("chatroom/create", &[("chatroom[stage]", "stage")]).await;
    settled(nodes).await;

    traffic(nodes, choices).await;
    (east, west)
}

async fn compare_with_scan(seed: u64) {
    println!("seed {seed}");
    let (certificates, mut choices) = (tempfile::tempdir().unwrap(), Choices::new(seed));
    let (east, west) = busy_nodes(certificates.path(), &mut choices).await;
    check_exports(&east).await;

    // West has the store of release 0.5, before and after it has added the lists.
    remove_authored_lists(&west).await;
    check_exports(&west).await;
    let west = west.restart().await;
    wait_for_lists(&west).await;
    check_exports(&west).await;

    let logs = [log_of(&east).await, log_of(&west).await];
    let erased = pick(&mut choices, &USERS);
    erase(&east, erased, [&east, &west]).await;
    tokio::join!(check_erasure(east, erased, &logs[0]), check_erasure(west, erased, &logs[1]));
}

/// Stores a message of Ann as a slow node with a shared store would: without knowing of her erasure.
fn append_late(data: &Path, log: &[Arc<Item>]) {
    let of_ann = |item: &&Arc<Item>| {
        item.message().is_some_and(|message| message.from == user("ann") && message.kind == Kind::Group)
    };
    let original = log.iter().rfind(of_ann).unwrap();
    let id = ItemId { series: Series { node: NodeId(7), epoch: 0, facts: false }, number: 1 };

    let store = Embedded::open(DataDirectory::new(data).store(), &Options::default()).unwrap();
    let items = vec![Item::new(id, original.body.clone()).unwrap()];
    store.append(&Batch { items, ..Batch::default() }).unwrap();
    assert!(whole_log(&store).last().is_some_and(|last| of_ann(&last)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erasure_needs_no_lists_in_an_old_store_and_a_purge_finds_what_came_late() {
    let certificates = tempfile::tempdir().unwrap();
    let (east, west) = busy_nodes(certificates.path(), &mut Choices::new(2)).await;
    let logs = [log_of(&east).await, log_of(&west).await];
    remove_authored_lists(&west).await;

    erase(&east, "ann", [&east, &west]).await;
    check_erasure(west, "ann", &logs[1]).await;
    let east = east.restart_after(|data| append_late(data, &logs[0])).await;
    until("east serves", async || east.hub.is_ready()).await;

    // The command fails because west is down, but east is purged.
    let data = east.data().display().to_string();
    let output = tokio::task::spawn_blocking(move || run(&["purge", "--data", &data])).await.unwrap();
    assert!(output.err.contains("east: purged"), "{output:?}");
    check_erasure(east, "ann", &logs[0]).await;
}

/// `TEST_SEED=n` tries another seed. A long run takes ten new ones.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn exports_and_erasures_equal_a_scan_of_the_whole_log() {
    let chosen = std::env::var("TEST_SEED").ok().map(|seed| seed.parse().unwrap());
    let is_long = chosen.is_none() && std::env::var_os("TEST_LONG").is_some();
    let first = if is_long { crate::common::now_ms() } else { chosen.unwrap_or(1) };
    for seed in first..first + if is_long { 10 } else { 1 } {
        compare_with_scan(seed).await;
    }
}
