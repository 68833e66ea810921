//! A read of the store that fails must not look like the end of the data.

use super::*;
use crate::{
    log::{FactKey, FactValue, GroupKey, GroupSetting},
    model::{Conversation, ConversationId, Kind, MessageId, Timestamp},
    replica::{Query, SessionId, Source, StreamStart},
    store::{
        Batch, Indexer, Intercepted, MemoryStore, StoreError,
        conformance::{Author, user},
    },
};
use std::{
    fmt::Debug,
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
};

/// A store with private messages, a group, a recall, a chatroom and facts, and with many checkpoints.
fn sample() -> MemoryStore {
    let store = MemoryStore::new(Indexer { checkpoint_every: 10, ..Indexer::default() });
    let mut east = Author::new(1);
    let mut items = vec![
        east.fact(FactKey::Name(user("ann")), 1, Some(FactValue::Text("Ann".into()))),
        east.fact(FactKey::Registered(user("ann")), 1, Some(FactValue::Time(Timestamp(1)))),
        east.fact(FactKey::Blocked(user("ann"), "cy".into()), 1, Some(FactValue::Time(Timestamp(1)))),
        east.membership("ann", "club", 1, true),
        east.membership("bo", "club", 1, true),
    ];
    let room = GroupKey::new(Kind::Chatroom, user("room"));
    items.push(east.fact(
        FactKey::Group(GroupSetting::Created, room),
        1,
        Some(FactValue::Time(Timestamp(1))),
    ));
    for ms in 2..60 {
        items.push(east.message("ann", Kind::Private, "bo", ms, "hi"));
        items.push(east.message("bo", Kind::Group, "club", ms, "all"));
    }
    items.push(east.recall(&items[10].clone(), 70));
    items.push(east.read("bo", Kind::Private, "ann", 71));
    for items in items.chunks(7) {
        store.append(&Batch { at: items[0].at(), items: items.to_vec(), ..Batch::default() }).unwrap();
    }
    store
}

/// Fails each call of the store in turn. The read then has to fail, too, or to return the same result.
fn check<T: Debug>(name: &str, read: impl Fn(View<'_>) -> Result<T>) {
    let run = |fails: usize| {
        let calls = std::sync::Arc::new(AtomicUsize::new(0));
        let counted = calls.clone();
        let store = Intercepted::new(sample(), move |_| {
            if counted.fetch_add(1, Relaxed) == fails {
                Err(StoreError::Failed("disk".into()))
            } else {
                Ok(())
            }
        });
        let state = sample().state().unwrap();
        let end = Position { seq: state.seq, vector: state.vector.into() };
        let result = read(View { store: &store, end: &end }).map(|found| format!("{found:?}"));
        (result, calls.load(Relaxed))
    };
    let (complete, calls) = run(usize::MAX);
    let complete = complete.unwrap();
    assert!(calls > 0, "{name} does not read");
    for fails in 0..calls {
        if let (Ok(found), _) = run(fails) {
            assert_eq!(found, complete, "{name} hides the failure of call {fails}");
        }
    }
}

#[test]
fn a_failed_read_never_looks_like_the_end_of_the_data() {
    let (ann, bo) = (user("ann"), user("bo"));
    let private = ConversationId::of(Kind::Private, "app", "ann", "bo");
    let club = GroupKey::new(Kind::Group, user("club"));
    let both = Conversation { kind: Kind::Private, target: "ann".into() };
    check("history", |view| {
        history(view, private, view.reader(&ann)?, Direction::Before(MessageId::MAX), 20, 1 << 20)
    });
    check("conversations", |view| conversations(view, &bo, MessageId::MAX, 10, 1 << 20));
    check("conversation", |view| conversation(view, &bo, &both));
    check("all_unread", |view| all_unread(view, &bo));
    check("unmuted_unread", |view| unmuted_unread(view, &bo));
    check("profile", |view| profile(view, &ann));
    check("find_users", |view| find_users(view, "app", "an", FindFrom::Start, 10));
    check("blocks", |view| blocks(view, &ann));
    check("groups", |view| groups(view, &ann));
    check("members", |view| members(view, &club, "", 10));
    check("settings", |view| settings(view, &ann));
    let session = SessionId(1);
    for cursor in [None, Some(crate::log::Vector::new())] {
        check("a device that returns", |view| {
            let now = Timestamp::from_millis(100);
            let (mut catch_up, _) = CatchUp::begin(view, &bo, cursor.clone(), now, GroupLimits::default())?;
            let mut pages = Vec::new();
            loop {
                let page = catch_up.next(view, 7, 1 << 20)?;
                pages.push(format!("{page:?}"));
                if page.done.is_some() {
                    return Ok(pages);
                }
            }
        });
        let query = Query::Open {
            groups: Default::default(),
            session,
            user: bo.clone(),
            issued: Timestamp::ZERO,
            cursor,
            now: Timestamp::from_millis(100),
        };
        check_query("a new session", &query);
    }
    let after = StreamStart::Position(0);
    check_query(
        "a stream",
        &Query::Stream { to: crate::model::NodeId(2), source: Source::Own, number: 1, after },
    );
    check_query("chatrooms", &Query::Rooms { after: None, now: Timestamp(u64::MAX / 2) });
}

fn check_query(name: &str, query: &Query) {
    check(name, |view| {
        let found = query.clone().run(view, GroupLimits::default());
        found.error().map_or(Ok(()), |error| Err(error.clone()))?;
        Ok(found)
    });
}
