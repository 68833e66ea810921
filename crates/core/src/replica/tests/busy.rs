//! The order of a session's messages when the store recovers.

use super::*;

/// Sends a message and returns whether it was stored.
fn send(node: &mut Node, message: &Outgoing) -> bool {
    let before = node.vector();
    node.feed(Input::Request(Caller::Session(SessionId(1), 1), user("ann"), Request::Send(message.clone())));
    node.vector() != before
}

/// Returns a node and two messages. The node has refused the first one, and its store has then recovered.
fn recovered() -> (Node, [Outgoing; 2]) {
    let mut node = Node::new(false);
    node.feed(node.open(SessionId(1)));
    let messages = [(); 2].map(|()| {
        node.wait(1_000);
        node.message(Kind::Private)
    });
    node.feed(Input::Stalled);
    assert!(!send(&mut node, &messages[0]));
    node.feed(Input::Appended(node.store.append(&Batch::default()).unwrap()));
    (node, messages)
}

#[test]
fn a_message_in_flight_does_not_overtake_a_refused_one() {
    let (mut node, [first, second]) = recovered();
    assert!(!send(&mut node, &second));
    assert!(send(&mut node, &first) && send(&mut node, &second));
}

#[test]
fn a_client_can_abandon_a_refused_message() {
    let (mut node, [_, second]) = recovered();
    node.wait(1_500_000);
    assert!(!send(&mut node, &second));
    node.wait(500_000);
    assert!(send(&mut node, &second));
}
