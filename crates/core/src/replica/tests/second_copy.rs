//! What a session gets while the answer to its message waits for another node.

use super::{Node, WEST, user};
use crate::{
    log::Vector,
    model::{Kind, MessageId},
    replica::{Caller, Effect, Input, Outgoing, Request, SessionId},
};

const ANN: SessionId = SessionId(1);
const BO: SessionId = SessionId(2);

/// A node with a peer, and with sessions of Ann and Bo. Each has a window of ten entries.
fn linked() -> Node {
    let mut east = Node::new(true);
    east.link(WEST, Vector::new());
    east.feed(east.open_for("ann", ANN));
    east.feed(east.open_for("bo", BO));
    east.effects.clear();
    east
}

/// Sends a private message. Returns what is on disk afterwards.
fn send(east: &mut Node, caller: Caller, from: &str, to: &str) -> Vector {
    east.wait(1_000);
    let out = Outgoing { cid: MessageId::at(east.now), to: to.into(), ..east.message(Kind::Private) };
    east.feed(Input::Request(caller, user(from), Request::Send(out)));
    east.vector()
}

fn ann_sends(east: &mut Node, request: u64) -> Vector {
    send(east, Caller::Session(ANN, request), "ann", "bo")
}

fn ann_receives(east: &mut Node) -> Vector {
    send(east, Caller::Api(0), "cy", "ann")
}

/// Takes the entries, cursors and answers that a session was sent.
fn frames(east: &mut Node, session: SessionId) -> Vec<String> {
    let mut frames = Vec::new();
    east.effects.retain(|effect| {
        frames.push(match effect {
            Effect::Entry(to, _) if *to == session => "entry".into(),
            Effect::Cursor(to, entries, _) if *to == session => format!("cursor {entries}"),
            Effect::Reply(Caller::Session(to, request), Ok(_)) if *to == session => format!("ok {request}"),
            _ => return true,
        });
        false
    });
    frames
}

#[test]
fn a_cursor_does_not_pass_a_message_before_its_sender_has_the_answer() {
    let mut east = linked();
    let own = ann_sends(&mut east, 1);
    ann_receives(&mut east);
    assert_eq!(frames(&mut east, BO), ["entry", "cursor 1"]);
    assert_eq!(frames(&mut east, ANN), ["entry"]);

    east.has(own, false);
    assert_eq!(frames(&mut east, ANN), ["ok 1", "cursor 1"]);
}

#[test]
fn a_sender_that_always_waits_for_an_answer_gets_cursors() {
    let mut east = linked();
    let first = ann_sends(&mut east, 1);
    ann_sends(&mut east, 2);

    east.has(first.clone(), false);
    let is_first = |effect: &Effect| matches!(effect, Effect::Cursor(ANN, _, cursor) if **cursor == first);
    assert!(east.effects.iter().any(is_first));
    assert_eq!(frames(&mut east, ANN), ["ok 1", "cursor 0"]);
}

#[test]
fn a_cursor_that_an_entry_has_overtaken_is_dropped() {
    let mut east = linked();
    let first = ann_sends(&mut east, 1);
    let second = ann_sends(&mut east, 2);
    ann_receives(&mut east);

    east.has(first, false);
    east.has(second, false);
    assert_eq!(frames(&mut east, ANN), ["entry", "ok 1", "ok 2", "cursor 1"]);
}

#[test]
fn messages_wait_while_half_a_window_lacks_its_cursor() {
    let mut east = linked();
    let mut stored = ann_sends(&mut east, 1);
    for _ in 0..5 {
        stored = ann_receives(&mut east);
    }
    assert_eq!(frames(&mut east, ANN), ["entry"; 5]);
    assert_eq!(ann_sends(&mut east, 2), stored);

    east.has(stored, false);
    assert_eq!(frames(&mut east, ANN), ["ok 1", "cursor 5"]);
    east.has(east.vector(), false);
    assert_eq!(frames(&mut east, ANN), ["ok 2", "cursor 5"]);
}

#[test]
fn a_session_with_a_full_window_catches_up_after_the_answer() {
    let mut east = linked();
    let own = ann_sends(&mut east, 1);
    for _ in 0..11 {
        ann_receives(&mut east);
    }
    east.feed(Input::Ack(ANN, 10));
    assert_eq!(frames(&mut east, ANN), ["entry"; 10]);

    east.has(own, false);
    assert_eq!(frames(&mut east, ANN), ["ok 1", "cursor 10", "entry", "cursor 11"]);
}
