//! Tests of the seats of group calls.

use super::{CONFIRMED, OVER, dialled};
use crate::{
    calls::{
        group::{MAX_JOINS, MAX_JOINS_PER_USER},
        rings::{MAX_RINGS, MAX_RINGS_PER_USER},
        *,
    },
    log::Keys,
    model::Timestamp,
    time::{HOUR, SECOND},
};
use proptest::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(super) const ANNS: SeatId = MessageId(1_000);
pub(super) const HANG_UP: Step = Step::End { reason: Reason::Hangup, has_connected: true };

/// A video call of ann that rings bo and cy, and whose decisions are carried out.
#[derive(Clone)]
pub(super) struct Lesson {
    pub call: Call,
    pub now: Timestamp,
}

impl Lesson {
    pub fn dialled() -> Self {
        let call = dialled(Some(vec!["bo".into(), "cy".into()]));
        Self { now: call.dialled, call }
    }

    pub fn take(&mut self, user: &str, seat: SeatId, step: &Step) -> Result<Decision, Refused> {
        let asker = Asker { user, device: &"web".into(), seat: Some(seat) };
        let decision = self.call.decide(asker, step, self.now)?;
        if let Decision::Write(change) | Decision::Admit(_, Some(change)) = &decision {
            self.call.state.expand(&change.keys, self.now);
        }
        if let Decision::Ring(rings) = &decision {
            rings.iter().for_each(|ring| self.call.state.expand(&Change::ring(ring).keys, self.now));
        }
        Ok(decision)
    }

    pub fn join(&mut self, user: &str, seat: u128) -> Result<SeatId, Refused> {
        self.take(user, MessageId(seat), &Step::Join).map(|_| MessageId(seat))
    }

    pub fn wait(&mut self, seconds: u32) {
        self.now = self.now.plus(SECOND * seconds);
    }
}

#[test]
fn seats_count_as_the_shared_vectors_say() {
    let vectors: Value =
        serde_json::from_str(include_str!("../../../../../sdk/call-seat-vectors.json")).unwrap();
    let cases = vectors["cases"].as_array().unwrap();
    assert!(cases.len() > 10);

    for case in cases {
        let record = &case["record"];
        let mut call = Call {
            id: record["id"].as_str().unwrap().parse().unwrap(),
            dialled: Timestamp::from_millis(record["time"].as_u64().unwrap()),
            ..Lesson::dialled().call
        };
        Arc::make_mut(&mut call.mark).video = record["video"].as_bool().unwrap();
        let keys = record["expansion"].as_object().unwrap().iter();
        let keys: Keys =
            keys.map(|(key, value)| (key.as_str().into(), value.as_str().map(Arc::from))).collect();
        call.state.expand(&keys, call.dialled);

        let seats = call.seats();
        let shown = |Seat { id, user, device, joined, left }: &Seat| {
            let (left, exit) = left.unzip();
            json!({ "seat": id.to_string(), "user": user, "device": device, "joined": joined, "left": left, "exit": exit })
        };
        let turned_away =
            seats.turned_away.iter().map(|seat| (seat.id.to_string(), json!(seat.left.unwrap().1)));
        let found = json!({
            "name": case["name"],
            "record": record,
            "seats": seats.counted.iter().map(shown).collect::<Value>(),
            "turned_away": turned_away.collect::<Value>(),
            "over": seats.is_over(),
            "seconds": call.summary().seconds,
        });
        assert_eq!(found, *case);
    }
}

#[test]
fn the_summary_counts_the_time_with_company_and_names_who_has_not_reacted() {
    let mut lesson = Lesson::dialled();
    assert_eq!(lesson.call.summary().outcome, Outcome::Ringing);
    lesson.wait(5);
    let bos = lesson.join("bo", 1).unwrap();
    lesson.wait(10);
    let dis = lesson.join("di", 2).unwrap();
    lesson.wait(20);
    lesson.take("ann", ANNS, &HANG_UP).unwrap();
    lesson.wait(30);
    lesson.take("bo", bos, &HANG_UP).unwrap();
    assert_eq!(lesson.call.summary().outcome, Outcome::Active);
    lesson.wait(100);
    lesson.take("di", dis, &HANG_UP).unwrap();

    let people = vec![("ann".into(), 30), ("bo".into(), 60), ("di".into(), 50)];
    let summary = Summary { outcome: Outcome::Finished, people, missed: vec!["cy".into()], seconds: 60 };
    assert_eq!(lesson.call.summary(), summary);
    assert!(lesson.call.has_ended());
    assert_eq!(["ann", "bo", "cy", "ed"].map(|user| lesson.call.awaits(user)), [false, false, true, false]);
}

fn ring(users: &[&str]) -> Step {
    Step::Ring(users.iter().map(|user| Arc::from(*user)).collect())
}

#[test]
fn only_the_latest_ring_of_a_user_counts() {
    let mut lesson = Lesson::dialled();
    let bos = lesson.join("bo", 1).unwrap();
    assert_eq!(lesson.take("bo", bos, &ring(&["ann", "cy"])), Ok(Decision::Ring(Vec::new())));
    lesson.wait(100);
    lesson.take("ann", ANNS, &HANG_UP).unwrap();
    assert_eq!(lesson.take("ann", ANNS, &ring(&["di"])), OVER);

    lesson.take("bo", bos, &ring(&["ann", "cy", "di"])).unwrap();
    assert_eq!(["ann", "bo", "cy", "di"].map(|user| lesson.call.awaits(user)), [true, false, true, true]);
    lesson.wait(50);
    lesson.take("cy", ANNS, &Step::Refuse(Refusal::Declined)).unwrap();
    assert_eq!(lesson.call.summary().missed, ["di".into()], "ann has taken part");

    let anns = lesson.join("ann", 2).unwrap();
    lesson.take("ann", anns, &HANG_UP).unwrap();
    assert_eq!(["ann", "cy", "di"].map(|user| lesson.call.awaits(user)), [false, false, true]);
    lesson.take("bo", bos, &ring(&["cy"])).unwrap();
    assert!(lesson.call.awaits("cy"));
}

#[test]
fn a_ring_needs_a_free_seat_and_a_user_who_was_not_removed() {
    let mut lesson = Lesson::dialled();
    let bos = lesson.join("bo", 1).unwrap();
    assert!(matches!(
        lesson.take("ann", ANNS, &ring(&["di", "ed", "flo"])),
        Err(Refused::Full { max: 4, .. })
    ));
    lesson.take("ann", ANNS, &Step::Remove(bos)).unwrap();
    assert!(matches!(lesson.take("ann", ANNS, &ring(&["bo"])), Err(Refused::NotAllowed(_))));
}

#[test]
fn each_user_has_a_share_of_the_rings() {
    let mut lesson = Lesson::dialled();
    let is_full = |result, limit| matches!(result, Err(Refused::Full { max, .. }) if max == limit);
    for number in 1..=MAX_RINGS / MAX_RINGS_PER_USER {
        let user = &format!("user{number}");
        let seat = lesson.join(user, number as u128).unwrap();
        for count in 0..MAX_RINGS_PER_USER {
            lesson.take(user, seat, &ring(&[&format!("{user}-{count}")])).unwrap();
        }

        let seat = lesson.join(user, 100 + number as u128).unwrap();
        assert!(is_full(lesson.take(user, seat, &ring(&["di"])), MAX_RINGS_PER_USER));
        lesson.take(user, seat, &HANG_UP).unwrap();
    }
    assert!(is_full(lesson.take("ann", ANNS, &ring(&["di"])), MAX_RINGS));
}

#[test]
fn a_call_without_an_end_is_over_after_twelve_hours() {
    let mut lesson = Lesson::dialled();
    let outcomes = |lesson: &Lesson| {
        [12, 13].map(|hours| lesson.call.summary_at(lesson.call.dialled.plus(HOUR * hours)).outcome)
    };
    assert_eq!(outcomes(&lesson), [Outcome::Ringing, Outcome::Unconnected(Reason::NoAnswer)]);
    lesson.join("bo", 1).unwrap();
    assert_eq!(outcomes(&lesson), [Outcome::Active, Outcome::Finished]);
}

#[test]
fn a_call_that_nobody_has_joined_is_cancelled_or_not_answered() {
    for (seconds, reason) in [(59, Reason::Cancelled), (60, Reason::NoAnswer)] {
        let mut lesson = Lesson::dialled();
        lesson.take("cy", ANNS, &Step::Refuse(Refusal::Declined)).unwrap();
        lesson.wait(seconds);
        lesson.take("ann", ANNS, &HANG_UP).unwrap();

        let outcome = Outcome::Unconnected(reason);
        let summary = Summary { outcome, people: Vec::new(), missed: vec!["bo".into()], seconds: 0 };
        assert_eq!(lesson.call.summary(), summary);
        assert_eq!(lesson.take("bo", MessageId(1), &Step::Join), OVER);
    }
}

#[test]
fn one_user_cannot_use_up_the_joins_of_a_call() {
    let mut lesson = Lesson::dialled();
    assert_eq!((0..100).filter(|seat| lesson.join("bo", *seat).is_ok()).count(), MAX_JOINS_PER_USER);

    let mut visit = |number: &u128| {
        let user = number.to_string();
        lesson.join(&user, *number).and_then(|seat| lesson.take(&user, seat, &HANG_UP)).is_ok()
    };
    assert_eq!((100..400).filter(|number| visit(number)).count(), MAX_JOINS - MAX_JOINS_PER_USER - 1);
}

#[test]
fn a_device_that_has_lost_the_last_seat_to_another_node_learns_it() {
    let mut east = Lesson::dialled();
    east.join("bo", 1).unwrap();
    east.join("cy", 2).unwrap();
    let mut west = east.clone();
    east.join("di", 3).unwrap();
    west.wait(1);
    let eds = west.join("ed", 4).unwrap();
    west.call.state.expansion.extend(east.call.state.expansion);

    assert!(matches!(west.join("ed", 4), Err(Refused::Full { max: VIDEO_SEATS, .. })));
    assert_eq!(west.take("ed", eds, &Step::KeepAlive), OVER);
    let signal = Step::Signal(Some(eds), Content::empty());
    assert_eq!(west.take("ann", ANNS, &signal), Err(Refused::Blocked { to: "ed".into() }));
    assert!(matches!(west.take("ed", eds, &HANG_UP), Ok(Decision::Write(Change { ends: None, .. }))));
    assert_eq!(west.take("ed", eds, &HANG_UP), CONFIRMED);
}

proptest! {
    /// Three nodes decide with what they know, and exchange their keys now and then.
    #[test]
    fn no_node_seats_too_many_or_a_user_twice_and_steps_can_be_repeated(
        events in prop::collection::vec((0..3_usize, 0..7_u128, 0..3_u128, 0..8_usize), 0..80),
    ) {
        let mut nodes = [Lesson::dialled(), Lesson::dialled(), Lesson::dialled()];
        for (at, user, stay, what) in events {
            let seat = MessageId(user * 10 + stay);
            let step = match what {
                0..3 => Step::Join,
                3 => HANG_UP,
                4 if stay == 0 => Step::Remove(seat),
                _ => {
                    let keys = nodes[what % 3].call.state.expansion.clone();
                    nodes[at].call.state.expansion.extend(keys);
                    Step::Get
                }
            };

            let node = &mut nodes[at];
            node.wait(what as u32 % 2);
            let before = node.call.seats();
            let decision = node.take(&user.to_string(), seat, &step);
            let seats = node.call.seats();

            let users: BTreeSet<_> = seats.occupied().map(|seat| &seat.user).collect();
            prop_assert_eq!(users.len(), seats.occupied().count());
            prop_assert!(users.len() <= VIDEO_SEATS);
            let counted = |seats: &Seats| seats.counted.iter().map(|seat| seat.id).collect::<Vec<_>>();
            prop_assert!(counted(&seats).starts_with(&counted(&before)));

            let repeated = node.take(&user.to_string(), seat, &step);
            match decision {
                Ok(Decision::Admit(..)) => prop_assert_eq!(repeated, Ok(Decision::Admit(seat, None))),
                Ok(Decision::Write(_)) => prop_assert_eq!(repeated, CONFIRMED),
                other => prop_assert_eq!(repeated, other),
            }
        }
    }
}
