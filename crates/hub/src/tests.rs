//! A hub whose disk hangs, one whose reads panic, and one with a large group.

use super::{Deleter, Encoded, Hub, HubOptions, Port, now};
use crate::metrics::Metrics;
use hongyan_core::{
    log::{ConversationSetting, FactKey, GroupKey, Item, Table, Vector},
    model::{Content, Conversation, Flags, Kind, Message, MessageId, NodeId, UserKey},
    read::{Attribute, Entry},
    replica::{Answer, Kick, Open, Options, Outgoing, Refused, Request, RoomEnd, Welcome},
    store::{Intercepted, MemoryStore, Result},
};
use hongyan_test_support::wait::{in_time, until, until_blocking};
use parking_lot::Mutex;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    time::Duration,
};
use tokio_util::task::TaskTracker;

/// A hub whose store calls `before` at the beginning of each call.
async fn hub(before: impl Fn(&'static str) -> Result<()> + Send + Sync + 'static) -> Hub {
    let store = Arc::new(Intercepted::new(MemoryStore::default(), before));
    let options =
        HubOptions { replica: Options::alone(NodeId(1)), links: None, queue: 64, authoritative: false };
    Hub::start(store, options, Arc::new(Metrics::default()), &TaskTracker::new()).await.unwrap().0
}

fn ann() -> UserKey {
    UserKey::new("app", "ann").unwrap()
}

async fn set_name(hub: &Hub) -> Result<Answer, Refused> {
    let key = FactKey::Name(ann());
    hub.call(ann(), Request::Set { key, value: None, replaces: now() }).await
}

#[tokio::test]
async fn a_disk_that_hangs_is_reported_until_it_responds() {
    let hangs = Arc::new(AtomicBool::new(false));
    let stuck = hangs.clone();
    let hub = hub(move |name| {
        until_blocking("the disk responds", || name != "append" || !stuck.load(Ordering::Acquire));
        Ok(())
    })
    .await;
    assert_eq!(set_name(&hub).await, Ok(Answer::Done));
    hangs.store(true, Ordering::Release);
    let waiting = tokio::spawn({
        let hub = hub.clone();
        async move { set_name(&hub).await }
    });
    let error = async || hub.status().await.unwrap().store;
    assert_eq!(until("an error", error).await, "the store does not respond");
    assert!(matches!(set_name(&hub).await, Err(Refused::Busy(_))));
    assert_eq!(hub.metrics().store_refuses.get(), 1);
    hangs.store(false, Ordering::Release);
    assert_eq!(waiting.await.unwrap(), Ok(Answer::Done));
    until("the error has ended", async || error().await.is_none()).await;
    assert_eq!(set_name(&hub).await, Ok(Answer::Done));
    assert_eq!(hub.metrics().store_refuses.get(), 0);
}

#[tokio::test]
async fn items_that_arrive_before_the_store_can_write_are_in_the_same_batch() {
    let (waits, batches) = (Arc::new(AtomicBool::new(true)), Arc::new(AtomicUsize::new(0)));
    let (blocked, written) = (waits.clone(), batches.clone());
    let hub = hub(move |name| {
        until_blocking("the store can write", || name != "begin" || !blocked.load(Ordering::Acquire));
        if name == "append" {
            written.fetch_add(1, Ordering::AcqRel);
        }
        Ok(())
    })
    .await;
    // The hub handles requests in order. Once it returns the status, it has received all 20 calls.
    let mut calls = futures_util::future::join_all((0..20).map(|_| set_name(&hub)));
    tokio::select! {
        biased;
        _ = &mut calls => panic!("the store could not write yet"),
        status = hub.status() => assert!(status.is_some()),
    }
    let before = batches.load(Ordering::Acquire);
    waits.store(false, Ordering::Release);
    assert!(calls.await.iter().all(|answer| *answer == Ok(Answer::Done)));
    assert_eq!(batches.load(Ordering::Acquire), before + 1);
}

#[tokio::test]
async fn a_request_whose_read_panics_is_answered() {
    let hub = hub(|name| if name == "messages" { panic!("damaged") } else { Ok(()) }).await;
    let recall = Request::Recall {
        kind: Kind::Private,
        to: "bo".into(),
        id: MessageId(7),
        extra: "".into(),
        marks: Default::default(),
    };
    let answer = in_time("an answer", hub.call(ann(), recall)).await;
    assert_eq!(answer, Err(Refused::Failed));
    assert_eq!(hub.metrics().store_read_errors.get(), 1);
}

#[tokio::test]
async fn a_node_that_cannot_raise_the_feature_level_is_not_taken_for_an_old_cluster() {
    let hub = hub(|_| Ok(())).await;
    assert_eq!(hub.try_level(hub.level()).await, Ok(true));
    hub.inner.closed.store(true, Ordering::Release);
    assert!(matches!(hub.try_level(hub.level() + 1).await, Err(Refused::Busy(_))));
}

#[tokio::test]
async fn the_messages_of_many_users_are_deleted_with_one_scan() {
    let scans = Arc::new(AtomicUsize::new(0));
    let counted = scans.clone();
    let hub = hub(move |name| {
        counted.fetch_add(usize::from(name == "messages"), Ordering::AcqRel);
        Ok(())
    })
    .await;
    let records = async || {
        let mut count = 0;
        hub.each_record::<serde::de::IgnoredAny>(Table::DELETIONS, 100, |_| count += 1).await.unwrap();
        count
    };
    let club = GroupKey::new(Kind::Group, UserKey::new("app", "club").unwrap());
    let users: Vec<_> = (0..50).map(|number| UserKey::new("app", &number.to_string()).unwrap()).collect();

    hub.delete_recent_messages(&club, &users, Deleter::Moderator).await.unwrap();
    assert_eq!(scans.swap(0, Ordering::AcqRel), 1);
    assert_eq!(records().await, 50);

    tokio::select! {
        () = hub.clone().complete_deletions() => unreachable!(),
        _ = until("the records are applied", async || records().await == 0) => {}
    }
    assert_eq!(scans.load(Ordering::Acquire), 1);
}

/// What the devices of [`Device`] do.
#[derive(Default)]
struct Devices {
    live: AtomicUsize,
    /// The users whose devices were allowed to send a message, in this order.
    served: Mutex<Vec<UserKey>>,
    /// Whether a device has received messages in the wrong order, or a cursor before a message that it
    /// covers.
    is_wrong: AtomicBool,
}

struct Device {
    user: UserKey,
    has_message: AtomicBool,
    /// The numbers of the messages that it has received.
    received: Mutex<Vec<u64>>,
    all: Arc<Devices>,
}

impl Device {
    fn check(&self, is_right: bool) {
        self.all.is_wrong.fetch_or(!is_right, Ordering::AcqRel);
    }
}

impl Port for Device {
    fn flush(&self) {
        if self.has_message.swap(false, Ordering::AcqRel) {
            // A write to a socket also takes time.
            std::thread::sleep(Duration::from_micros(20));
            self.all.served.lock().push(self.user.clone());
        }
    }
    fn entry(&self, entry: &Entry, _: &Encoded) {
        if let Entry::Item(item) = entry {
            self.received.lock().push(item.id.number);
        }
        self.check(self.received.lock().is_sorted());
        self.has_message.store(true, Ordering::Release);
    }
    fn cursor(&self, n: u64, _: &Vector) {
        self.check(self.received.lock().len() as u64 == n);
    }
    fn live(&self) {
        self.all.live.fetch_add(1, Ordering::AcqRel);
    }
    fn welcome(&self, _: &Welcome) {}
    fn status(&self, _: &Message) {}
    fn delivered(&self, _: &Conversation, _: MessageId) {}
    fn presence(&self, _: &str, _: bool) {}
    fn room_item(&self, _: &Item, _: &Encoded) {}
    fn room_attribute(&self, _: &str, _: &Attribute) {}
    fn room_ended(&self, _: &str, _: RoomEnd) {}
    fn setting(&self, _: &Conversation, _: ConversationSetting, _: bool) {}
    fn kick(&self, _: Kick) {}
    fn reply(&self, _: u64, _: &Result<Answer, Refused>) {}
}

#[tokio::test]
async fn a_private_message_does_not_wait_for_all_members_of_a_large_group() {
    const MEMBERS: usize = 4_000;
    let (hub, devices) = (hub(|_| Ok(())).await, Arc::new(Devices::default()));
    let bo = UserKey::new("app", "bo").unwrap();
    // Each new device is compared with the others of its user, so the devices belong to several users.
    let members: Vec<_> = (0..40).map(|n| UserKey::new("app", &format!("member{n}")).unwrap()).collect();
    for member in &members {
        let joins = Request::Member { kind: Kind::Group, group: "group".into(), joined: true };
        assert_eq!(hub.call(member.clone(), joins).await, Ok(Answer::Done));
    }
    for (number, user) in members.iter().cycle().take(MEMBERS).chain([&bo]).enumerate() {
        let open = Open {
            groups: hongyan_core::read::NeededGroups::All,
            rights: Arc::default(),
            amendments: false,
            session: hub.next_session(),
            user: user.clone(),
            device: number.to_string().into(),
            token_issued: now(),
            cursor: None,
            window: 10,
        };
        let device = Device {
            user: user.clone(),
            has_message: AtomicBool::new(false),
            received: Mutex::default(),
            all: devices.clone(),
        };
        hub.open(open, Arc::new(device)).await.unwrap();
    }
    until("all devices are live", async || devices.live.load(Ordering::Acquire) > MEMBERS).await;
    for (kind, to) in [(Kind::Group, "group"), (Kind::Private, "bo"), (Kind::Private, "member0")] {
        let message = Outgoing {
            cid: hub.new_id(),
            kind,
            to: to.into(),
            class: "RC:TxtMsg".into(),
            content: Content::trusted("{}".into()),
            flags: Flags::default().with(Flags::STORED, true),
            push: None,
            only: Arc::default(),
            marks: Default::default(),
            check_allowed: false,
            again: false,
            follows: None,
        };
        assert!(matches!(hub.call(ann(), Request::Send(message)).await, Ok(Answer::Sent { .. })));
    }
    until("all devices are served", async || devices.served.lock().len() > MEMBERS).await;
    let place = devices.served.lock().iter().position(|user| *user == bo).unwrap();
    assert!(place < MEMBERS, "bo was served last");
    assert!(!devices.is_wrong.load(Ordering::Acquire));
}
