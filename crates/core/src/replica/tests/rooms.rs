//! The rate limit and the closing of chatrooms in a cluster.

use super::{Node, WEST, user};
use crate::{
    log::{FactKey, FactValue, GroupKey, GroupSetting, Vector},
    model::{Kind, Timestamp},
    replica::{Answer, AppRules, Caller, Effect, Frame, Input, Request, SessionId, Source},
    store::{Store as _, conformance::Author},
};

/// Replicates 100 room messages of `senders` users from another node, each `age` milliseconds old. Then sends
/// a local message and returns the response.
fn answer_after_remote_messages(senders: usize, age: u64) -> Answer {
    let (mut east, mut west, session) = (Node::new(false), Author::new(2), SessionId(1));
    east.link(WEST, Vector::new());
    east.feed(east.open(session));
    east.enter(&GroupKey::new(Kind::Chatroom, user("bo")));
    let time = east.now.millis() - age;
    let message =
        |n: usize| west.message(&format!("cy{}", n % senders), Kind::Chatroom, "bo", time, &n.to_string());
    let items = (0..100).map(message).collect();
    let log = Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() };
    east.feed(Input::Frame(WEST, log));
    assert_eq!(east.effects.iter().filter(|effect| matches!(effect, Effect::RoomItem(..))).count(), 100);

    let caller = Caller::Session(session, 1);
    east.feed(Input::Request(caller, user("ann"), Request::Send(east.message(Kind::Chatroom))));
    let answer = east.effects.into_iter().find_map(|effect| match effect {
        Effect::Reply(to, answer) if to == caller => Some(answer),
        _ => None,
    });
    answer.unwrap().unwrap()
}

#[test]
fn current_messages_of_other_nodes_count_towards_the_rate() {
    assert!(matches!(answer_after_remote_messages(100, 0), Answer::Discarded { .. }));
}

#[test]
fn one_sender_on_another_node_does_not_use_up_the_rate() {
    assert!(matches!(answer_after_remote_messages(1, 0), Answer::Sent { .. }));
}

#[test]
fn a_backlog_from_another_node_does_not_count_towards_the_rate() {
    for age in [1, 1_000, 60_000] {
        assert!(matches!(answer_after_remote_messages(100, age), Answer::Sent { .. }), "{age} ms");
    }
}

#[test]
fn idle_rooms_close_only_when_all_nodes_are_linked() {
    let mut east = Node::new(false);
    east.link(WEST, Vector::new());
    east.receive(WEST, &mut Author::new(WEST.0));
    let created = |number| {
        FactKey::Group(GroupSetting::Created, GroupKey::new(Kind::Chatroom, user(&format!("r{number}"))))
    };
    for key in (0..20).map(created) {
        east.api(Request::Set { key, value: Some(FactValue::Time(east.now)), replaces: Timestamp::ZERO });
    }
    let open = |east: &Node| {
        (0..20).filter(|number| east.store.fact(&created(*number)).unwrap().unwrap().value.is_some()).count()
    };
    east.feed(Input::LinkDown(WEST));
    east.wait(7_200_000_000);
    assert_eq!(open(&east), 20);

    east.link(WEST, east.vector());
    east.wait(60_000_000);
    assert!(open(&east) < 20);
}

#[test]
fn an_idle_room_that_clients_cannot_create_again_closes_only_on_request() {
    let mut east = Node::new(false);
    let key = |which, id| FactKey::Group(which, GroupKey::new(Kind::Chatroom, user(id)));
    let set = |east: &mut Node, key, value| east.api(Request::Set { key, value, replaces: Timestamp::ZERO });
    let rooms = ["plain", "short", "released"];
    let now = Some(FactValue::Time(east.now));
    for id in rooms {
        set(&mut east, key(GroupSetting::Created, id), now.clone());
    }
    set(&mut east, key(GroupSetting::ClosesIdle, "short"), Some(FactValue::Number(5)));
    set(&mut east, key(GroupSetting::KeptAlive, "released"), now);
    set(&mut east, key(GroupSetting::KeptAlive, "released"), None);
    let open = |east: &Node| {
        rooms.map(|id| east.store.fact(&key(GroupSetting::Created, id)).unwrap().unwrap().value.is_some())
    };

    // The app gets its policy after the rooms were created.
    east.feed(Input::AppRules(AppRules { lasting_rooms: ["app".into()].into(), ..AppRules::default() }));
    east.wait(7_200_000_000);
    east.wait(60_000_000);
    assert_eq!(open(&east), [true, false, false]);

    east.feed(Input::AppRules(AppRules::default()));
    east.wait(60_000_000);
    assert_eq!(open(&east), [false; 3]);
}
