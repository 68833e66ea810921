//! Who counts as a member of a chatroom.

use super::user;
use crate::{
    log::GroupKey,
    model::{Kind, NodeId, Timestamp},
    replica::{Presence, RoomChange, SessionId, Turn, rooms::Rooms},
    sim::rng::Rng,
    time::SECOND,
};

const HERE: NodeId = NodeId(1);
const START: Timestamp = Timestamp(1);
const USERS: [&str; 4] = ["ann", "bo", "cy", "di"];

fn show() -> GroupKey {
    GroupKey::new(Kind::Chatroom, user("show"))
}

fn total(rooms: &Rooms) -> usize {
    rooms.members(show().conversation(), 0, false).0
}

#[test]
fn the_total_counts_each_member_once_after_any_changes_at_any_nodes() {
    for seed in 0..50 {
        let (mut rng, mut rooms, mut now) = (Rng::new(seed), Rooms::new(HERE, 30), START);
        for _ in 0..200 {
            now = now.plus(SECOND * 5);
            let number = rng.below(2 * USERS.len());
            let (session, id) = (SessionId(number as u64), USERS[number / 2]);
            let node = NodeId(2 + u32::from(rng.chance(500)));

            match rng.below(8) {
                0 | 1 => _ = rooms.enter(session, id, &show(), false, now),
                2 => rooms.leave(session, id, &show(), now),
                3 => rooms.close(now, session),
                4 => _ = rooms.forget(node),
                _ => {
                    let change =
                        RoomChange { room: show(), user: id.into(), joined: rng.chance(600).then_some(now) };
                    let reset = rng.chance(100);
                    let news = Presence {
                        node,
                        reset,
                        online: Vec::new(),
                        offline: Vec::new(),
                        rooms: vec![change],
                    };
                    rooms.heard(&mut Turn::new(now), &news);
                }
            }
            rooms.tick(now, now);

            let members = USERS.iter().filter(|id| rooms.is_member(show().conversation(), id)).count();
            assert_eq!(total(&rooms), members, "seed {seed}");
        }
    }
}

#[test]
fn a_member_stays_for_30_seconds_after_the_latest_session() {
    let at = |seconds| START.plus(SECOND * seconds);
    let mut rooms = Rooms::new(HERE, 30);
    for (session, closed) in [(SessionId(1), at(0)), (SessionId(2), at(29))] {
        rooms.enter(session, "ann", &show(), false, closed);
        rooms.close(closed, session);
    }

    rooms.tick(at(58), at(58));
    assert_eq!(total(&rooms), 1);
    rooms.tick(at(59), at(59));
    assert_eq!(total(&rooms), 0);
}

#[test]
fn a_member_can_leave_in_the_last_request_of_a_session() {
    let mut rooms = Rooms::new(HERE, 30);
    for session in [SessionId(1), SessionId(2)] {
        rooms.enter(session, "ann", &show(), false, START);
    }

    for (session, remaining) in [(SessionId(1), 1), (SessionId(2), 0)] {
        rooms.close(START, session);
        rooms.leave(session, "ann", &show(), START);
        assert_eq!(total(&rooms), remaining);
    }
}
