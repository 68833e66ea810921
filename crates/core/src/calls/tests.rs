//! Tests of the rules of calls for two, and of the limit for unanswered calls.

mod expiry;
mod group;

use super::{
    invitations::{BURST, INTERVAL, MAX_UNANSWERED, PERIOD},
    pair::{MAX_AGE_FOR_SELECTION, MAX_ANSWERS, MAX_TIME_TO_CONNECT},
    rules::{MAX_AGE_FOR_ANSWER, MAX_AGE_FOR_RELAY},
    *,
};
use crate::{
    log::Amended,
    model::{CallMark, Timestamp, UserId},
    time::MINUTE,
};
use proptest::prelude::*;

/// A user and a device.
type Device = (&'static str, &'static str);

const CALLING: Device = ("ann", "web");
const CALLERS_OTHER: Device = ("ann", "phone");
/// It has the same name as the calling device.
const WEB: Device = ("bo", "web");
const PHONE: Device = ("bo", "phone");

const OVER: Result<Decision, Refused> = Err(Refused::CallOver);
const CONFIRMED: Result<Decision, Refused> = Ok(Decision::Confirm);
const MOMENT: Duration = Duration::from_micros(1);

/// A video call that ann has dialled on the device `web`. Without `ring`, it is for bo.
fn dialled(ring: Option<Vec<Arc<str>>>) -> Call {
    Call {
        id: group::ANNS,
        caller: "ann".into(),
        callee: ring.is_none().then(|| "bo".into()),
        mark: Arc::new(CallMark {
            video: true,
            device: "web".into(),
            shows_busy: true,
            relays: Vec::new(),
            ring,
        }),
        dialled: Timestamp::from_seconds(1),
        state: Amended::default(),
        is_crossed: false,
    }
}

/// A call whose decisions are carried out.
struct Story {
    call: Call,
    /// The time since it was dialled.
    age: Duration,
}

impl Story {
    fn dialled() -> Self {
        Self { call: dialled(None), age: Duration::ZERO }
    }

    /// Both devices of the callee have answered, and the phone is selected.
    fn connected() -> Self {
        let mut story = Self::dialled();
        story.take(WEB, Step::Answer).unwrap();
        story.take(PHONE, Step::Answer).unwrap();
        story.take(CALLING, select(PHONE)).unwrap();
        story
    }

    #[expect(clippy::needless_pass_by_value, reason = "the tests read better")]
    fn take(&mut self, (user, device): Device, step: Step) -> Result<Decision, Refused> {
        let now = self.call.dialled.plus(self.age);
        let decision = self.call.decide(Asker { user, device: &device.into(), seat: None }, &step, now)?;
        if let Decision::Write(change) = &decision {
            self.call.state.expand(&change.keys, now);
        }
        Ok(decision)
    }

    fn value(&self, key: &str) -> Option<&str> {
        self.call.state.expansion.get(key).map(|(value, _)| &**value)
    }

    /// The reason that is stored if `device` ends the call with `reason`.
    fn ended(mut self, device: Device, reason: Reason) -> String {
        self.take(device, end(reason)).unwrap();
        self.value("end").unwrap().into()
    }
}

fn select((_, device): Device) -> Step {
    Step::Select(device.into())
}

fn signal() -> Step {
    Step::Signal(None, Content::empty())
}

fn end(reason: Reason) -> Step {
    Step::End { reason, has_connected: true }
}

#[test]
fn signals_and_credentials_are_only_for_the_calling_and_the_selected_device() {
    let mut story = Story::connected();
    let (anns, bos) = (story.call.id, story.call.callee_seat());
    let forward = |from, to, device: &str| {
        Ok(Decision::Forward(Forward { from, to, device: device.into(), data: Content::empty() }))
    };
    assert_eq!(story.take(CALLING, signal()), forward(anns, bos, "phone"));
    assert_eq!(story.take(PHONE, signal()), forward(bos, anns, "web"));
    assert_eq!(story.take(CALLING, Step::Relay), Ok(Decision::GrantRelay(anns)));
    assert_eq!(story.take(PHONE, Step::Relay), Ok(Decision::GrantRelay(bos)));

    for step in [signal(), Step::Relay, end(Reason::Hangup)] {
        assert_eq!(story.take(WEB, step.clone()), OVER);
        assert!(matches!(story.take(CALLERS_OTHER, step), Err(Refused::NotAllowed(_))));
    }
}

#[test]
fn a_step_that_has_overtaken_an_answer_or_the_selection_can_be_repeated_later() {
    let mut story = Story::dialled();
    assert!(matches!(story.take(CALLING, select(PHONE)), Err(Refused::CallUnknown(_))));

    story.take(PHONE, Step::Answer).unwrap();
    for (device, step) in [(CALLING, signal()), (PHONE, signal()), (CALLING, Step::Relay)] {
        assert!(matches!(story.take(device, step), Err(Refused::CallUnknown(_))));
    }
}

#[test]
fn each_party_has_its_own_steps() {
    for (device, step) in [
        (CALLING, Step::Answer),
        (CALLING, Step::Refuse(Refusal::Declined)),
        (WEB, select(WEB)),
        (CALLERS_OTHER, select(WEB)),
        (PHONE, Step::Join),
    ] {
        let mut story = Story::dialled();
        story.take(WEB, Step::Answer).unwrap();
        assert!(matches!(story.take(device, step.clone()), Err(Refused::NotAllowed(_))), "{step:?}");
    }
}

#[test]
fn a_refusal_after_an_answer_and_a_hidden_busy_are_not_stored() {
    let mut answered = Story::dialled();
    answered.take(PHONE, Step::Answer).unwrap();
    assert_eq!(answered.take(WEB, Step::Refuse(Refusal::Declined)), CONFIRMED);

    let mut hidden = Story::dialled();
    Arc::make_mut(&mut hidden.call.mark).shows_busy = false;
    assert_eq!(hidden.take(WEB, Step::Refuse(Refusal::Busy)), CONFIRMED);
    hidden.take(WEB, Step::Refuse(Refusal::Declined)).unwrap();
    assert_eq!(hidden.value("refusal"), Some("declined"));
}

#[test]
fn answers_selections_and_credentials_have_deadlines() {
    let mut story = Story::dialled();
    story.age = MAX_AGE_FOR_ANSWER;
    story.take(PHONE, Step::Answer).unwrap();
    story.age += MOMENT;
    assert_eq!(story.take(WEB, Step::Answer), OVER);

    story.age = MAX_AGE_FOR_SELECTION + MOMENT;
    assert_eq!(story.take(CALLING, select(PHONE)), OVER);
    story.age = MAX_AGE_FOR_SELECTION;
    story.take(CALLING, select(PHONE)).unwrap();

    story.age = MAX_AGE_FOR_RELAY;
    assert_eq!(story.take(PHONE, Step::Answer), CONFIRMED);
    assert_eq!(story.take(PHONE, Step::Relay), Ok(Decision::GrantRelay(story.call.callee_seat())));
    story.age += MOMENT;
    assert_eq!(story.take(PHONE, Step::Relay), OVER);
}

#[test]
fn a_call_has_a_limited_number_of_answers() {
    let mut story = Story::dialled();
    let mut answer = |number: usize| story.take(("bo", number.to_string().leak()), Step::Answer);
    assert_eq!((0..100).filter(|number| answer(*number).is_ok()).count(), MAX_ANSWERS);
}

#[test]
fn a_caller_cannot_hide_an_unanswered_call_behind_another_reason() {
    for reason in [Reason::Hangup, Reason::Declined, Reason::Busy, Reason::Crossed] {
        assert_eq!(Story::dialled().ended(CALLING, reason), "cancelled");
    }
    for reason in [Reason::Cancelled, Reason::NoAnswer, Reason::Failed] {
        assert_eq!(Story::dialled().ended(CALLING, reason), reason.word());
    }

    for refusal in [Refusal::Declined, Refusal::Busy] {
        let mut refused = Story::dialled();
        refused.take(PHONE, Step::Refuse(refusal)).unwrap();
        assert_eq!(refused.ended(CALLING, refusal.reason()), refusal.reason().word());
    }

    let mut crossed = Story::dialled();
    crossed.call.is_crossed = true;
    assert_eq!(crossed.ended(CALLING, Reason::Crossed), "crossed");
}

#[test]
fn two_calls_overlap_until_the_first_has_ended_or_is_too_old_for_an_answer() {
    let overlaps_call_after = |first: &Call, delay: Duration| {
        let second = Call { dialled: first.dialled.plus(delay), ..Story::dialled().call };
        assert_eq!(first.overlaps(&second), second.overlaps(first));
        first.overlaps(&second)
    };

    let mut first = Story::dialled();
    assert!(overlaps_call_after(&first.call, MAX_AGE_FOR_ANSWER));
    assert!(!overlaps_call_after(&first.call, MAX_AGE_FOR_ANSWER + MOMENT));

    first.age = Duration::from_secs(3);
    first.take(CALLING, end(Reason::Cancelled)).unwrap();
    assert!(overlaps_call_after(&first.call, first.age));
    assert!(!overlaps_call_after(&first.call, first.age + MOMENT));
}

#[test]
fn after_the_selection_a_call_is_hung_up_or_fails() {
    assert_eq!(Story::connected().ended(CALLING, Reason::Cancelled), "hangup");
    assert_eq!(Story::connected().ended(PHONE, Reason::Failed), "failed");
}

#[test]
fn the_callee_can_hang_up_at_a_node_that_lacks_the_answer() {
    assert_eq!(Story::dialled().ended(PHONE, Reason::Hangup), "hangup");
}

#[test]
fn a_call_that_never_connected_has_no_length_unless_it_is_too_long_for_that() {
    for (age, outcome, seconds) in [
        (MAX_TIME_TO_CONNECT, Outcome::Unconnected(Reason::Failed), 0),
        (MAX_TIME_TO_CONNECT + MINUTE, Outcome::Finished, 120),
    ] {
        let mut story = Story { age, ..Story::connected() };
        story.take(PHONE, Step::End { reason: Reason::Failed, has_connected: false }).unwrap();
        let summary = story.call.summary();
        assert_eq!((summary.outcome, summary.seconds, summary.missed), (outcome, seconds, Vec::new()));
    }
}

fn any_step() -> impl Strategy<Value = (Device, Step)> {
    let steps = vec![
        Step::Answer,
        Step::Refuse(Refusal::Declined),
        Step::Refuse(Refusal::Busy),
        select(WEB),
        select(PHONE),
        end(Reason::Hangup),
        end(Reason::Failed),
        Step::Relay,
        signal(),
    ];
    (prop::sample::select(vec![CALLING, CALLERS_OTHER, WEB, PHONE]), prop::sample::select(steps))
}

proptest! {
    #[test]
    fn keys_are_written_once_and_nothing_follows_the_end(steps in prop::collection::vec(any_step(), 0..40)) {
        let mut story = Story::dialled();
        for (device, step) in steps {
            story.age += MOMENT;
            let before = story.call.state.expansion.clone();
            let decision = story.take(device, step.clone());

            for (key, value) in &before {
                prop_assert_eq!(story.call.state.expansion.get(key), Some(value));
            }
            if before.contains_key("end") {
                prop_assert!(matches!(decision, Ok(Decision::Confirm) | Err(_)));
            }
            if matches!(decision, Ok(Decision::Write(_))) {
                prop_assert_eq!(story.take(device, step), CONFIRMED);
            }
        }
    }
}

#[test]
fn after_a_burst_a_pair_gets_one_call_in_each_interval() {
    let pair = (UserId(1), UserId(2));
    let mut invitations = Invitations::default();
    let mut now = Timestamp(1);

    for (pause, allowed) in [(Duration::ZERO, BURST), (INTERVAL, 1), (INTERVAL * 2, 2), (MINUTE * 5, BURST)] {
        now = now.plus(pause);
        for _ in 0..allowed {
            assert_eq!(invitations.check(now, pair), Ok(()));
            invitations.add(now, pair);
        }
        assert_eq!(invitations.check(now, pair), Err(Refused::TooManyCalls(INTERVAL)));
    }
}

#[test]
fn unanswered_calls_are_limited_for_each_pair_until_they_are_old_or_the_two_talk() {
    let [ann, bo, cy] = [1, 2, 3].map(UserId);
    let start = Timestamp(1);
    let mut invitations = Invitations::default();
    for minute in 0..MAX_UNANSWERED as u32 {
        let now = start.plus(MINUTE * minute);
        assert_eq!(invitations.check(now, (ann, bo)), Ok(()));
        invitations.add(now, (ann, bo));
    }

    let now = start.plus(PERIOD - MINUTE);
    assert_eq!(invitations.check(now, (ann, bo)), Err(Refused::TooManyCalls(MINUTE)));
    assert_eq!(invitations.check(now, (ann, cy)), Ok(()));
    assert_eq!(invitations.check(now, (bo, ann)), Ok(()));

    let later = start.plus(PERIOD);
    assert_eq!(invitations.check(later, (ann, bo)), Ok(()));
    invitations.add(later, (ann, bo));
    assert_eq!(invitations.check(later, (ann, bo)), Err(Refused::TooManyCalls(MINUTE)));

    invitations.reset((bo, ann));
    assert_eq!(invitations.check(later, (ann, bo)), Ok(()));
}
