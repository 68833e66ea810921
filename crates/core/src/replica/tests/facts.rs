//! Facts and memberships that arrive from another node after later ones.

use super::*;
use crate::account;
use crate::log::{Fact, FactKey, FactValue, GroupKey, GroupSetting, MemberSetting, Table, dismissal};
use std::{sync::Arc, time::Duration};

const SESSION: SessionId = SessionId(1);

impl Node {
    /// A node at which Ann is connected and that is linked to `WEST`.
    fn with_ann() -> Self {
        let mut east = Self::new(false);
        east.link(WEST, Vector::new());
        east.feed(east.open(SESSION));
        east
    }

    pub(super) fn api(&mut self, request: Request) {
        self.feed(Input::Request(Caller::Api(0), user("ann"), request));
    }

    fn set(&mut self, key: &FactKey, value: Option<FactValue>) {
        self.api(Request::Set { key: key.clone(), value, replaces: Timestamp::ZERO });
    }

    /// Returns the effects of an item from `WEST`.
    fn hear(&mut self, item: Arc<Item>) -> Vec<Effect> {
        self.hear_all(vec![item])
    }

    /// Returns the effects of items from `WEST` that are stored together.
    fn hear_all(&mut self, items: Vec<Arc<Item>>) -> Vec<Effect> {
        self.effects.clear();
        self.feed(Input::Frame(
            WEST,
            Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() },
        ));
        self.effects.drain(..).filter(|effect| !matches!(effect, Effect::Send(..))).collect()
    }

    pub(super) fn enter(&mut self, room: &GroupKey) {
        self.api(Request::EnterRoom { session: SESSION, room: room.clone(), stays: false, name: None });
    }
}

#[test]
fn a_fact_that_is_older_than_the_stored_one_has_no_effect() {
    let room = GroupKey::new(Kind::Chatroom, user("room"));
    let forever = Some(FactValue::Time(Timestamp::MAX));
    let attribute = FactValue::Attribute { value: "old".into(), by: "bo".into(), auto_delete: false };
    let pin = FactKey::Conversation(
        crate::log::ConversationSetting::Pinned,
        user("ann"),
        Kind::Private,
        "bo".into(),
    );
    let created = FactKey::Group(GroupSetting::Created, room.clone());
    for (key, value) in [
        (FactKey::Banned(user("ann")), forever.clone()),
        (FactKey::Member(MemberSetting::Banned, room.clone(), "ann".into()), forever.clone()),
        (FactKey::Attribute(room.clone(), "topic".into()), Some(attribute)),
        (pin, forever.clone()),
        (created.clone(), None),
    ] {
        let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
        east.set(&created, forever.clone());
        east.enter(&room);
        east.now = east.now.plus(Duration::from_millis(10));
        east.set(&key, if value.is_some() { None } else { forever.clone() });
        let lost = east.hear(west.fact(key.clone(), east.now.millis() - 1, value.clone()));
        assert!(lost.is_empty(), "{key:?}: {lost:?}");
        let valid = east.hear(west.fact(key.clone(), east.now.millis() + 1, value));
        assert_eq!(valid.len(), 1, "{key:?}: {valid:?}");
    }
}

#[test]
fn a_ban_that_arrives_after_its_end_ends_the_sessions_with_revoked_tokens() {
    for is_revoked in [true, false] {
        let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
        east.wait(10_000);
        let (now, ban) = (east.now, FactKey::Banned(user("ann")));
        let before = FactValue::Time(if is_revoked { now } else { Timestamp::ZERO });
        assert!(
            east.hear(west.fact(FactKey::TokensBefore(user("ann")), now.millis(), Some(before))).is_empty()
        );
        let items = vec![
            west.fact(ban.clone(), now.millis(), Some(FactValue::Time(Timestamp::MAX))),
            west.fact(ban, now.millis() + 1, None),
        ];
        east.feed(Input::Frame(
            WEST,
            Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() },
        ));
        east.effects.retain(|effect| matches!(effect, Effect::Kick(..)));
        assert_eq!(east.effects.len(), usize::from(is_revoked));
        assert!(east.effects.iter().all(|kick| matches!(kick, Effect::Kick(SESSION, Kick::TokenRevoked))));
    }
}

#[test]
fn a_revocation_that_arrives_after_a_later_ban_ends_the_sessions() {
    for is_ban_later in [true, false] {
        let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
        east.wait(10_000);
        let now = east.now;
        let lifted = if is_ban_later { now.millis() + 1 } else { now.millis() - 1 };
        assert!(east.hear(west.fact(FactKey::Banned(user("ann")), lifted, None)).is_empty());
        // The second revocation replaces the first one, and is later than the ban.
        let revoke = |at: Timestamp| {
            west.fact(FactKey::TokensBefore(user("ann")), at.millis(), Some(FactValue::Time(at)))
        };
        let items = [now, now.plus(Duration::from_millis(5))].map(revoke).into();
        east.feed(Input::Frame(
            WEST,
            Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() },
        ));
        let is_ended =
            east.effects.iter().any(|effect| matches!(effect, Effect::Kick(SESSION, Kick::TokenRevoked)));
        assert_eq!(is_ended, is_ban_later);
    }
}

#[test]
fn messages_that_arrive_with_a_ban_are_delivered_only_if_it_has_ended() {
    for is_lifted in [false, true] {
        let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
        let (now, ban) = (east.now.millis(), FactKey::Banned(user("ann")));
        let mut items = vec![
            west.fact(ban.clone(), now + 1, Some(FactValue::Time(Timestamp::MAX))),
            west.message("bo", Kind::Private, "ann", now + 2, "after the ban"),
        ];
        items.extend(is_lifted.then(|| west.fact(ban, now + 3, None)));
        east.effects.clear();
        east.feed(Input::Frame(
            WEST,
            Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() },
        ));
        let has = |wanted: fn(&Effect) -> bool| east.effects.iter().any(wanted);
        assert_eq!(has(|effect| matches!(effect, Effect::Entry(..))), is_lifted);
        assert_eq!(has(|effect| matches!(effect, Effect::Kick(..))), !is_lifted);
    }
}

#[test]
fn chatroom_messages_that_arrive_with_a_ban_are_delivered_only_if_it_has_ended() {
    let room = GroupKey::new(Kind::Chatroom, user("room"));
    let bans = [
        FactKey::Banned(user("ann")),
        FactKey::Member(MemberSetting::Banned, room.clone(), "ann".into()),
        FactKey::Record(Table::DEACTIVATED, UserKey::of_app("app"), "ann".into()),
    ];
    for (ban, is_lifted) in bans.iter().flat_map(|ban| [(ban, false), (ban, true)]) {
        let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
        east.enter(&room);
        let now = east.now.millis();
        let mut items = vec![west.fact(ban.clone(), now + 1, Some(FactValue::Time(Timestamp::MAX)))];
        items.push(west.message("bo", Kind::Chatroom, "room", now + 2, "after the ban"));
        items.extend(is_lifted.then(|| west.fact(ban.clone(), now + 3, None)));
        let effects = east.hear_all(items);
        let delivered = effects.iter().filter(|effect| matches!(effect, Effect::RoomItem(..))).count();
        assert_eq!(delivered, usize::from(is_lifted), "{ban:?}");
    }
}

#[test]
fn delivery_waits_until_the_change_of_an_app_is_applied() {
    let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
    let (now, before) = (east.now.millis(), east.replica.position().seq);
    let mut change_and_write = |east: &mut Node, app: &str, at| {
        let change = west.fact(FactKey::Record(Table::APPS, UserKey::of_cluster(), app.into()), at, None);
        east.hear_all(vec![change, west.message("bo", Kind::Private, "ann", at, "hi")])
    };
    let has_entry = |effects: &[Effect]| effects.iter().any(|effect| matches!(effect, Effect::Entry(..)));
    assert!(has_entry(&change_and_write(&mut east, "other", now + 1)));
    assert!(!has_entry(&change_and_write(&mut east, "app", now + 2)));
    east.feed(Input::AppsApplied(before));
    assert!(!has_entry(&east.effects));
    east.feed(Input::AppsApplied(east.replica.position().seq));
    assert!(has_entry(&east.effects));
}

#[test]
fn with_a_required_copy_a_ban_waits_for_it_beyond_the_deadline_of_facts() {
    let mut east = Node::new(true);
    east.link(WEST, Vector::new());
    east.set(&FactKey::Banned(user("ann")), Some(FactValue::Time(Timestamp::MAX)));
    east.wait(2_000_000);
    let is_answered =
        |east: &Node| east.effects.iter().any(|effect| matches!(effect, Effect::Reply(_, Ok(_))));
    assert!(!is_answered(&east));
    east.has(east.vector(), false);
    assert!(is_answered(&east));
}

#[test]
fn lifting_a_ban_that_never_existed_ends_no_session() {
    let mut east = Node::with_ann();
    for (key, is_set) in [(FactKey::TokensBefore(user("ann")), true), (FactKey::Banned(user("ann")), false)] {
        east.wait(10_000);
        east.set(&key, is_set.then_some(FactValue::Time(east.now)));
    }
    assert!(!east.effects.iter().any(|effect| matches!(effect, Effect::Kick(..))));
}

#[test]
fn a_ban_takes_effect_when_the_store_can_be_read_again() {
    let mut east = Node::with_ann();
    east.is_unavailable = true;
    let ban = Fact { at: east.now, value: Some(FactValue::Time(Timestamp::MAX)) };
    assert!(east.hear(Author::new(WEST.0).item(Body::Fact(FactKey::Banned(user("ann")), ban))).is_empty());
    east.is_unavailable = false;
    east.wait(1_000_000);
    assert!(east.effects.iter().any(|effect| matches!(effect, Effect::Kick(SESSION, Kick::Banned(_)))));
}

#[test]
fn an_old_join_does_not_revive_a_group_that_is_no_longer_cached() {
    let (mut east, mut west, before) = (Node::with_ann(), Author::new(WEST.0), 1_799_999_000_000);
    for group in ["club", "a", "b", "c", "d", "e", "f"] {
        for joined in [true, false] {
            east.api(Request::Member { kind: Kind::Group, group: group.into(), joined });
        }
    }
    assert!(matches!(
        east.hear(west.membership("ann", "club", before, true))[..],
        [Effect::Kick(SESSION, Kick::Stale)]
    ));
    east.feed(east.open(SessionId(2)));
    assert!(east.hear(west.message("bo", Kind::Group, "club", east.now.millis() + 1, "secret")).is_empty());
}

#[test]
fn a_mute_applies_to_a_user_who_was_not_in_the_room_when_it_began() {
    let (mut east, room) = (Node::with_ann(), GroupKey::new(Kind::Chatroom, user("bo")));
    let send = |east: &mut Node, r| {
        east.enter(&room);
        east.now = east.now.plus(Duration::from_millis(1));
        east.feed(Input::Request(
            Caller::Session(SESSION, r),
            user("ann"),
            Request::Send(east.message(Kind::Chatroom)),
        ));
        east.api(Request::LeaveRoom(SESSION, room.clone()));
        east.effects
            .iter()
            .any(|effect| matches!(effect, Effect::Reply(Caller::Session(_, of), Ok(_)) if *of == r))
    };
    assert!(send(&mut east, 1));
    east.set(&FactKey::Group(GroupSetting::Muted, room.clone()), Some(FactValue::Time(Timestamp::ZERO)));
    assert!(!send(&mut east, 2));
}

#[test]
fn only_current_groups_count_for_the_limit_of_a_client() {
    let mut east = Node::with_ann();
    let mut change = |group: &str, joined| {
        east.api(Request::Member { kind: Kind::Group, group: group.into(), joined });
        east.api(Request::MayJoin);
        !matches!(east.effects.last(), Some(Effect::Reply(_, Err(Refused::Full { max: 3, .. }))))
    };
    assert_eq!(
        [change("a", true), change("b", true), change("c", true), change("a", false)],
        [true, true, false, true]
    );
}

#[test]
fn a_removal_ends_sessions_and_refuses_new_ones_even_if_it_arrives_after_it_was_undone() {
    for is_undone in [false, true] {
        let (mut east, mut west) = (Node::with_ann(), Author::new(WEST.0));
        let old_token = east.open(SessionId(2));
        east.wait(10_000);
        let (ann, now) = (user("ann"), east.now);
        let mut facts = vec![(account::removal(&ann), Some(FactValue::Text("true".into())))];
        facts.extend(account::sign_out(&ann, now));
        let mut items: Vec<_> =
            facts.into_iter().map(|(key, value)| west.fact(key, now.millis(), value)).collect();
        items.extend(is_undone.then(|| west.fact(account::removal(&ann), now.millis() + 1, None)));
        let effects = east.hear_all(items);
        assert!(effects.iter().any(|effect| matches!(effect, Effect::Kick(SESSION, _))), "{effects:?}");

        east.wait(10_000);
        east.feed(old_token);
        east.feed(east.open(SessionId(3)));
        let welcomed = east.effects.iter().filter_map(|effect| match effect {
            Effect::Welcome(session, _) => Some(session.0),
            _ => None,
        });
        assert_eq!(welcomed.collect::<Vec<_>>(), if is_undone { vec![3] } else { vec![] });
    }
}

#[test]
fn a_final_dismissal_ends_a_membership_if_the_node_restarts_between_its_two_facts() {
    for is_final in [false, true] {
        let group = GroupKey::new(Kind::Group, user("club"));
        let (mut east, mut west) = (Node::new(false), Author::new(WEST.0));
        let now = east.now.millis();
        let mut items = vec![west.membership("ann", "club", now - 9, true)];
        items.extend(
            is_final.then(|| west.fact(dismissal::key(&group, WEST), now - 8, Some(dismissal::value(None)))),
        );
        east.store.append(&Batch { items, ..Batch::default() }).unwrap();
        east = Node::start(east.store, Options::alone(NodeId(1)));
        east.link(WEST, Vector::new());
        east.feed(east.open(SESSION));

        let effects = east.hear_all(vec![
            west.fact(
                FactKey::Group(GroupSetting::Dismissed, group),
                now - 7,
                Some(FactValue::Time(east.now)),
            ),
            west.message("bo", Kind::Group, "club", now, "in the new group"),
        ]);
        assert_eq!(effects.iter().any(|effect| matches!(effect, Effect::Entry(..))), !is_final);
    }
}

#[test]
fn the_permission_for_a_discussion_is_cached_until_two_members_remain() {
    let mut east = Node::with_ann();
    let change = |east: &mut Node, name, joined| {
        east.wait(1_000);
        let request = Request::Member { kind: Kind::Discussion, group: "bo".into(), joined };
        east.feed(Input::Request(Caller::Api(0), user(name), request));
    };
    let send = |east: &mut Node, r| {
        east.wait(1_000);
        let caller = Caller::Session(SESSION, r);
        east.feed(Input::Request(caller, user("ann"), Request::Send(east.message(Kind::Discussion))));
        east.effects.iter().find_map(|effect| match effect {
            Effect::Reply(of, answer) if *of == caller => Some(answer.clone().map(drop)),
            _ => None,
        })
    };
    for name in ["ann", "cy", "di"] {
        change(&mut east, name, true);
    }
    east.set(&FactKey::Registered(user("di")), Some(FactValue::Time(Timestamp::MAX)));
    east.set(&FactKey::Blocked(user("cy"), "ann".into()), Some(FactValue::Time(Timestamp::MAX)));
    assert_eq!(send(&mut east, 1), Some(Ok(())));

    east.is_unavailable = true;
    assert_eq!(send(&mut east, 2), Some(Ok(())));
    east.is_unavailable = false;

    change(&mut east, "di", false);
    assert_eq!(send(&mut east, 3), Some(Err(Refused::Blocked { to: "cy".into() })));
}
