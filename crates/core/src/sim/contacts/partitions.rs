//! Two nodes change the same group or request before either hears of the other.

use super::{
    Edit, FactKey, FactValue, GroupKey, Joining, Keep, Kind, PermissionsEdit, Plan, Refused, State, UserKey,
    Who, World, account, friends,
};
use crate::time::DAY;
use std::{slice, time::Duration};

/// A cluster in which ann owns a group with bo, cy and di.
struct Story {
    world: World,
    group: GroupKey,
}

fn user(id: &str) -> UserKey {
    UserKey::new("app", id).unwrap()
}

impl Story {
    fn new() -> Self {
        let has_own_stores = |world: &World| world.nodes.iter().all(|node| !node.shares_store);
        let mut world = (0..100).map(|seed| World::new(seed, None)).find(has_own_stores).unwrap();
        world.has_contacts = true;
        world.nodes.iter_mut().for_each(|node| node.ahead = Duration::ZERO);
        world.now = world.now.plus(Duration::from_secs(10));
        world.settle().unwrap();
        for id in ["ann", "bo", "cy", "di", "ed"] {
            world.set(0, FactKey::Registered(user(id)), Some(FactValue::Time(world.now)));
        }
        let mut story = Self { world, group: GroupKey::new(Kind::Group, user("club")) };
        let edit = Edit { name: Some("Club".into()), ..Edit::default() };
        story.on(0, "", |plan, group| {
            plan.create_group(group, &user("ann"), &["bo", "cy", "di"].map(user), &edit)
        });
        story.heal();
        story
    }

    /// Applies a change on `node` without replicating it. `by` is the acting user, or empty for the back end.
    fn on<T>(
        &mut self,
        node: usize,
        by: &str,
        change: impl FnOnce(&mut Plan<'_>, &GroupKey) -> Result<T, Refused>,
    ) {
        self.world.now = self.world.now.plus(Duration::from_millis(1));
        let by = (!by.is_empty()).then(|| user(by));
        self.world.change(node, by.as_ref(), |plan| change(plan, &self.group)).unwrap();
        while let Some(written) = self.world.finish_write(node) {
            self.world.feed(node, [written]);
        }
    }

    fn heal(&mut self) {
        self.world.settle().unwrap();
    }

    /// The owner and then the managers, on which all nodes agree.
    fn roles(&mut self) -> Vec<String> {
        self.heal();
        let groups: Vec<_> =
            (0..self.world.nodes.len()).map(|node| self.world.hosted(node, &self.group).unwrap()).collect();
        assert!(groups.iter().all(|group| *group == groups[0]), "{groups:?}");
        groups[0].owner.iter().chain(&groups[0].managers).map(ToString::to_string).collect()
    }

    /// The id and state of the newest request that a user has received.
    fn request(&mut self, to: &str) -> (String, State) {
        self.heal();
        let all: Vec<_> =
            (0..self.world.nodes.len()).map(|node| self.world.received(node, &user(to)).remove(0)).collect();
        assert!(all.iter().all(|listed| *listed == all[0]), "{all:?}");
        (all[0].request.id(), all[0].request.stored.state)
    }
}

#[test]
fn of_two_transfers_the_later_one_holds() {
    let mut story = Story::new();
    story.on(0, "ann", |plan, group| plan.transfer(group, &user("bo"), None));
    story.on(1, "ann", |plan, group| plan.transfer(group, &user("cy"), None));
    assert_eq!(story.roles(), ["cy"]);
}

#[test]
fn a_new_owner_who_has_left_elsewhere_has_a_successor_and_does_not_return_as_owner() {
    let mut story = Story::new();
    story.on(0, "ann", |plan, group| plan.add_managers(group, &[user("di")]));
    story.heal();
    story.on(1, "bo", |plan, group| plan.leave(group, &[user("bo")], Keep::MUTE));
    story.on(0, "ann", |plan, group| plan.transfer(group, &user("bo"), Some(Keep::MUTE)));
    assert_eq!(story.roles(), ["di"]);
    story.on(0, "", |plan, group| plan.invite(group, &[user("bo")]));
    assert_eq!(story.roles(), ["di"]);
}

#[test]
fn managers_whom_either_side_has_removed_are_gone() {
    let mut story = Story::new();
    story.on(0, "ann", |plan, group| plan.add_managers(group, &["bo", "cy"].map(user)));
    assert_eq!(story.roles(), ["ann", "bo", "cy"]);
    story.on(0, "ann", |plan, group| plan.remove_managers(group, &[user("bo")]));
    story.on(1, "ann", |plan, group| plan.remove_members(group, &[user("cy")], Keep::MUTE));
    story.on(1, "ann", |plan, group| plan.invite(group, &[user("cy")]));
    assert_eq!(story.roles(), ["ann"]);
}

#[test]
fn a_successor_keeps_the_group_after_a_change_but_a_concurrent_transfer_wins() {
    for (transfers, expected) in [(false, ["bo", "di"]), (true, ["cy", "di"])] {
        let mut story = Story::new();
        if transfers {
            story.on(1, "ann", |plan, group| plan.transfer(group, &user("cy"), None));
        }
        story.world.set(0, account::removal(&user("ann")), Some(FactValue::Text("true".into())));
        story.on(0, "", |_, _| Ok(()));
        story.on(0, "bo", |plan, group| plan.add_managers(group, &[user("di")]));
        assert_eq!(story.roles(), expected);
    }
}

#[test]
fn an_acceptance_wins_over_an_earlier_and_a_later_refusal() {
    for accepts_first in [true, false] {
        let (mut story, ann, ed) = (Story::new(), user("ann"), user("ed"));
        story.on(0, "ed", |plan, group| plan.join(group, &ed, "", "hello"));
        let (id, _) = story.request("ann");
        story.on(0, "ann", |plan, _| plan.answer(&ann, &id, accepts_first));
        story.on(1, "ann", |plan, _| plan.answer(&ann, &id, !accepts_first));
        assert_eq!(story.request("ann"), (id, State::Accepted));
        let group = story.world.hosted(1, &story.group).unwrap();
        assert!(story.world.view(1, |view| group.role(view, "ed").unwrap().is_some()));
    }
}

#[test]
fn a_note_about_a_friend_does_not_undo_the_end_of_the_friendship() {
    let (mut story, ann, bo) = (Story::new(), user("ann"), user("bo"));
    story.on(0, "", |plan, _| plan.add_friend(&ann, &bo));
    story.heal();
    story.on(0, "bo", |plan, _| plan.remove_friends(&bo, slice::from_ref(&ann)));
    story.on(1, "ann", |plan, _| {
        plan.edit_friend(&ann, &bo, Some("Bob"), &[("old".into(), "".into())].into())
    });
    story.heal();
    for (node, user) in [(0, &ann), (0, &bo), (1, &ann), (1, &bo)] {
        assert_eq!(story.world.view(node, |view| friends::all(view, user).unwrap()), []);
    }
}

#[test]
fn changes_of_different_permissions_both_hold() {
    let mut story = Story::new();
    let edit = |permissions| Edit { permissions, ..Edit::default() };
    let closed = edit(PermissionsEdit { join: Some(Joining::Closed), ..PermissionsEdit::default() });
    let editable = edit(PermissionsEdit { edit: Some(Who::Members), ..PermissionsEdit::default() });
    story.on(0, "ann", |plan, group| plan.edit_group(group, &closed));
    story.on(1, "ann", |plan, group| plan.edit_group(group, &editable));
    story.heal();
    let permissions = story.world.hosted(0, &story.group).unwrap().permissions;
    assert_eq!((permissions.join, permissions.edit), (Joining::Closed, Who::Members));
}

#[test]
fn a_request_expires_after_seven_days_and_is_listed_for_thirty() {
    let (mut story, ann, ed) = (Story::new(), user("ann"), user("ed"));
    story.on(0, "ed", |plan, _| plan.ask_friend(&ed, &ann, "hello"));
    let ((id, _), begin) = (story.request("ann"), story.world.now);
    for (days, expected) in [(6, vec![State::Consent]), (8, vec![State::Expired]), (31, vec![])] {
        story.world.now = begin.plus(days * DAY);
        assert_eq!(
            story.world.received(0, &ann).iter().map(|listed| listed.state).collect::<Vec<_>>(),
            expected
        );
    }
    let answered = story.world.change(0, Some(&ann), |plan| plan.answer(&ann, &id, true));
    assert!(matches!(answered, Err(Refused::Rule(crate::contacts::Why::NoRequest, _))), "{answered:?}");
}

#[test]
fn a_creation_that_is_repeated_elsewhere_undoes_no_change() {
    let mut story = Story::new();
    story.group = GroupKey::new(Kind::Group, user("new"));
    let named = |name: &str| Edit { name: Some(name.into()), ..Edit::default() };
    let create = |plan: &mut Plan<'_>, group: &GroupKey| {
        plan.create_group(group, &user("ann"), &["bo", "cy"].map(user), &named("First"))
    };
    story.on(0, "ann", create);
    story.on(0, "ann", |plan, group| plan.edit_group(group, &named("Second")));
    story.on(0, "ann", |plan, group| plan.add_managers(group, &[user("cy")]));
    story.on(0, "ann", |plan, group| plan.transfer(group, &user("bo"), None));
    story.on(1, "ann", create);
    assert_eq!(story.roles(), ["bo", "cy"]);
    assert_eq!(&*story.world.hosted(1, &story.group).unwrap().name, "Second");
}

#[test]
fn changes_of_a_dismissed_group_do_not_reach_a_new_one_with_its_id() {
    let mut story = Story::new();
    story.on(0, "ann", |plan, _| plan.dismiss_group(&GroupKey::new(Kind::Group, user("club"))));
    let edit = Edit { name: Some("New".into()), ..Edit::default() };
    story.on(0, "", |plan, group| plan.create_group(group, &user("ed"), &[user("bo")], &edit));
    let permissions = PermissionsEdit { join: Some(Joining::Open), ..PermissionsEdit::default() };
    story.on(1, "ann", |plan, group| plan.edit_group(group, &Edit { permissions, ..Edit::default() }));
    story.on(1, "ann", |plan, group| plan.transfer(group, &user("cy"), None));
    assert_eq!(story.roles(), ["ed"]);
    assert_eq!(story.world.hosted(1, &story.group).unwrap().permissions.join, Joining::Owner);
}
