//! The order of a session's messages when some of them are refused.

use super::*;
use crate::replica::requests::MAX_REQUESTS;

const SESSION: SessionId = SessionId(1);

fn connected() -> Node {
    let mut node = Node::new(false);
    node.feed(node.open(SESSION));
    node
}

/// Sends a request and returns the refusal, if there is one.
fn request(node: &mut Node, r: u64, request: Request) -> Result<(), Refused> {
    let caller = Caller::Session(SESSION, r);
    node.feed(Input::Request(caller, user("ann"), request));
    node.effects.drain(..).try_for_each(|effect| match effect {
        Effect::Reply(to, Err(why)) if to == caller => Err(why),
        _ => Ok(()),
    })
}

/// Sends a new private message.
fn send(node: &mut Node, r: u64, follows: Option<u64>) -> Result<(), Refused> {
    node.wait(1_000);
    request(node, r, Request::Send(Outgoing { follows, ..node.message(Kind::Private) }))
}

fn stored_messages(node: &Node) -> usize {
    let log = node.store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
    log.iter().filter(|(_, item)| item.message().is_some()).count()
}

#[test]
fn a_message_does_not_overtake_one_that_was_refused_as_busy() {
    let mut node = connected();
    node.feed(Input::Stalled);
    assert!(matches!(send(&mut node, 1, None), Err(Refused::Busy(_))));
    node.feed(Input::Appended(node.store.append(&Batch::default()).unwrap()));
    assert_eq!(send(&mut node, 2, Some(1)), Err(Refused::OutOfOrder));
    node.wait(30_000_000);
    assert_eq!(send(&mut node, 3, Some(2)), Err(Refused::OutOfOrder));
    assert_eq!(stored_messages(&node), 0);

    send(&mut node, 4, None).unwrap();
    send(&mut node, 5, Some(4)).unwrap();
    assert_eq!(stored_messages(&node), 2);
}

#[test]
fn a_message_does_not_overtake_one_that_the_rate_limiter_has_refused() {
    let mut node = connected();
    send(&mut node, 1, None).unwrap();
    // Request 2 does not reach the replica.
    assert_eq!(send(&mut node, 3, Some(2)), Err(Refused::OutOfOrder));
    assert_eq!(stored_messages(&node), 1);
}

#[test]
fn a_message_does_not_overtake_one_that_did_not_fit_into_the_queue() {
    let mut node = connected();
    node.is_unavailable = true;
    let max = MAX_REQUESTS as u64;
    for r in 0..max {
        send(&mut node, r, r.checked_sub(1)).unwrap();
    }
    assert!(matches!(send(&mut node, max, Some(max - 1)), Err(Refused::Busy(_))));
    node.is_unavailable = false;
    node.wait(1_000_000);
    assert_eq!(send(&mut node, max + 1, Some(max)), Err(Refused::OutOfOrder));
    assert_eq!(stored_messages(&node), MAX_REQUESTS);
}

#[test]
fn permanent_refusals_and_other_requests_do_not_affect_the_next_message() {
    let mut node = connected();
    let to_group = Request::Send(node.message(Kind::Group));
    assert!(matches!(request(&mut node, 1, to_group), Err(Refused::NotMember { .. })));
    request(&mut node, 2, Request::Watch(Vec::new())).unwrap();
    send(&mut node, 3, Some(1)).unwrap();
    assert_eq!(stored_messages(&node), 1);
}
