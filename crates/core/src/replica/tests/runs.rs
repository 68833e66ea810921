//! Several messages of a group in one batch.

use super::{Node, user};
use crate::{
    log::Vector,
    model::{Kind, MessageId},
    read::Entry,
    replica::{Caller, Effect, Input, MAX_RUN, Open, Outgoing, Request, SessionId},
};

#[test]
fn a_window_that_fills_during_a_batch_loses_and_repeats_nothing() {
    const MESSAGES: u64 = 2 * MAX_RUN as u64 + 1;
    for window in 1..=MESSAGES as u32 {
        let (mut east, session) = (Node::new(false), SessionId(1));
        let joins = Request::Member { kind: Kind::Group, group: "bo".into(), joined: true };
        east.feed(Input::Request(Caller::Api(0), user("cy"), joins));
        let Input::Open(open) = east.open_for("cy", session) else { unreachable!() };
        east.feed(Input::Open(Open { window, ..open }));
        east.effects.clear();
        let send = |number| {
            let cid = MessageId(MessageId::at(east.now).0 + u128::from(number));
            let out = Outgoing { cid, check_allowed: false, ..east.message(Kind::Group) };
            Input::Request(Caller::Api(number), user("ann"), Request::Send(out))
        };
        east.feed_together((1..=MESSAGES).map(send).collect());
        let first = east.vector().items().find(|item| !item.series.facts).unwrap();
        let all: Vec<_> = (first.number + 1 - MESSAGES..=first.number).collect();

        let received =
            |cursor: &Vector| all.iter().filter(|number| **number <= cursor.get(first.series)).count();
        let mut numbers = Vec::new();
        let mut cursors = Vec::new();
        for effect in &east.effects {
            match effect {
                Effect::Entry(_, Entry::Item(item)) => numbers.push(item.id.number),
                Effect::Cursor(_, n, cursor) => cursors.push((*n as usize, received(cursor))),
                _ => {}
            }
        }
        let sent = window as usize;
        assert_eq!((&numbers[..], &cursors[..]), (&all[..sent], &[(sent, sent)][..]), "window {window}");

        east.effects.clear();
        for _ in 0..MESSAGES {
            east.feed(Input::Ack(session, u64::MAX));
        }
        let mut missed = 0;
        for effect in &east.effects {
            match effect {
                Effect::Entry(_, Entry::Item(item)) => numbers.push(item.id.number),
                Effect::Entry(_, Entry::Gap(gap)) => missed += gap.missed,
                _ => {}
            }
        }
        let count = numbers.len();
        numbers.sort_unstable();
        numbers.dedup();
        assert_eq!((numbers.len(), count + missed), (count, all.len()), "window {window}");
    }
}
