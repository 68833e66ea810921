//! Simulated changes to friends and hosted groups. Any node can make one, based on its own store.
//!
//! The simulator's other events still occur. They can add members to these groups, remove members, and
//! dismiss the groups.

mod partitions;

use super::{
    node::Node,
    world::{Failure, World},
};
use crate::{
    account::{self, Account},
    contacts::{
        Adding, Decision, Plan, Rules,
        groups::{Edit, Group, Joining, Keep, PermissionsEdit, Role, TextField, Who},
        paging::Wanted,
        requests::{self, Listed, State, Stored},
    },
    log::{Body, FactKey, FactValue, GroupKey, Table},
    model::{Kind, MessageId, UserKey},
    read::{self, View, friends, records},
    replica::{Caller, Input, Refused, Request},
    store::{ScanOrder, Store as _},
};
use std::slice;

/// The hub holds the locks of a change until it is stored, so changes do not pile up at a node whose disk
/// hangs.
const MAX_OPEN_CALLS: usize = 150;
const ALL: Wanted = Wanted { after: None, limit: 1_000, order: ScanOrder::Ascending };

impl World {
    fn view<T>(&self, node: usize, read: impl FnOnce(View<'_>) -> T) -> T {
        let end = self.nodes[node].replica.as_ref().unwrap().position();
        read(View { store: &self.nodes[node].store, end: &end })
    }

    fn hosted(&self, node: usize, key: &GroupKey) -> Option<Group> {
        self.view(node, |view| Group::read(view, key).unwrap())
    }

    fn received(&self, node: usize, user: &UserKey) -> Vec<Listed> {
        self.view(node, |view| requests::received(view, user, &ALL, self.now).unwrap().rows)
    }

    /// Runs `change` against the store of `node`, and submits the resulting writes to that node.
    ///
    /// Returns the users whom the change adds to a group.
    fn change<T>(
        &mut self,
        node: usize,
        by: Option<&UserKey>,
        change: impl FnOnce(&mut Plan<'_>) -> Result<T, Refused>,
    ) -> Result<Vec<UserKey>, Refused> {
        let rules = Rules { create_groups: true, max_members: 10, ..Rules::default() };
        let now = self.now.plus(self.nodes[node].ahead);
        let Decision { requests, dismissed, hints, events, .. } = self.view(node, |view| {
            let mut plan = Plan::new(view, &rules, by, now, MessageId::at(now));
            change(&mut plan)?;
            plan.finish()
        })?;

        let joins =
            requests.iter().filter(|(_, request)| matches!(request, Request::Member { joined: true, .. }));
        let joins = joins.map(|(user, _)| user.clone()).collect();
        let events = events.iter().map(|event| event.request("app", by, MessageId::at(now)));
        let inputs = requests
            .into_iter()
            .chain(events)
            .chain(hints)
            .map(|(user, request)| Input::Request(Caller::Api(0), user, request));
        self.feed(node, inputs);
        dismissed.inspect(|group| self.dismiss(node, group));
        Ok(joins)
    }

    fn register(&mut self, node: usize) {
        for user in self.users.clone() {
            if self.view(node, |view| read::profile(view, &user).unwrap().registered.is_none()) {
                self.set(node, FactKey::Registered(user), Some(FactValue::Time(self.now)));
            }
        }
    }

    fn any_edit(&mut self) -> Edit {
        let permissions = PermissionsEdit {
            join: self
                .rng
                .pick(&[Joining::Owner, Joining::Open, Joining::Managers, Joining::Closed])
                .copied(),
            invite: self.rng.pick(&[Who::Members, Who::Members, Who::Managers]).copied(),
            remove: Some(Who::Managers),
            consent: Some(self.rng.chance(500)),
            ..PermissionsEdit::default()
        };
        let texts = [(TextField::Announcement, self.now.0.to_string().into())].into();
        Edit { name: Some("name".into()), texts, permissions, ..Edit::default() }
    }

    pub fn use_contacts(&mut self) -> Result<(), Failure> {
        let takes_changes = |node: &Node| node.is_ready() && node.open_calls < MAX_OPEN_CALLS;
        let ready: Vec<_> = (0..self.nodes.len()).filter(|node| takes_changes(&self.nodes[*node])).collect();
        let Some(&node) = self.rng.pick(&ready) else { return Ok(()) };
        self.register(node);
        let [user, other] = [(); 2].map(|()| self.users[self.rng.below(self.users.len())].clone());
        let key = GroupKey::new(Kind::Group, user.sibling(self.groups()[self.rng.below(2)]).unwrap());
        let (edit, others, on) = (self.any_edit(), slice::from_ref(&other), self.rng.chance(600));
        let Some(group) = self.hosted(node, &key) else {
            let _ = self.change(node, None, |plan| {
                plan.host_group(&key, &user, &edit)
                    .or_else(|_| plan.create_group(&key, &user, &[], &edit).map(drop))
            });
            return Ok(());
        };
        let owner = group.owner.as_ref().map_or_else(|| user.clone(), |id| user.sibling(id).unwrap());
        let (role, of) = (self.view(node, |view| group.role(view, user.id()).unwrap()), group.permissions);
        // What the author's node requires of a join.
        let mut may_join = false;
        let joins = match self.rng.below(24) {
            0..4 => {
                may_join = of.join == Joining::Open;
                self.change(node, Some(&user), |plan| plan.join(&key, &user, "", ""))
            }
            4..8 => {
                may_join = !of.consent
                    && role.is_some_and(|role| {
                        of.invite.admits(role) && (role > Role::Member || of.join == Joining::Open)
                    });
                self.change(node, Some(&user), |plan| plan.invite(&key, others))
            }
            8..14 => return self.answer_any(node, &user, &other, on),
            14 => {
                self.change(node, Some(&owner), |plan| plan.transfer(&key, &other, on.then_some(Keep::MUTE)))
            }
            15 if on => self.change(node, Some(&owner), |plan| plan.add_managers(&key, others)),
            15 => self.change(node, Some(&owner), |plan| plan.remove_managers(&key, others)),
            16 => self.change(node, Some(&user), |plan| plan.remove_members(&key, others, Keep::MUTE)),
            17 => self.change(node, Some(&user), |plan| plan.leave(&key, slice::from_ref(&user), Keep::MUTE)),
            18 => self.change(node, Some(&owner), |plan| plan.edit_group(&key, &edit)),
            19 | 20 => self.change(node, Some(&user), |plan| plan.ask_friend(&user, &other, "")),
            21 => self.change(node, Some(&user), |plan| plan.remove_friends(&user, others)),
            22 => {
                self.change(node, Some(&user), |plan| plan.set_adding(&user, on.then_some(Adding::Anybody)))
            }
            _ if self.rng.chance(200) => self.change(node, Some(&owner), |plan| plan.dismiss_group(&key)),
            _ => {
                // A user without devices, so that all devices can connect at the end.
                let absent = user.sibling("absent").unwrap();
                self.set(node, account::removal(&absent), on.then(|| FactValue::Text("true".into())));
                may_join = true;
                let joins = self.change(node, None, |plan| plan.invite(&key, slice::from_ref(&absent)));
                let _ = self.change(node, None, |plan| plan.transfer(&key, &absent, None));
                joins
            }
        };
        check_joins(joins, may_join)
    }

    /// `by` answers a request that `sender` has sent, whether or not it is for `by`.
    fn answer_any(
        &mut self,
        node: usize,
        by: &UserKey,
        sender: &UserKey,
        accepts: bool,
    ) -> Result<(), Failure> {
        let mut open = self.received(node, by);
        open.retain(|listed| listed.is_answerable);
        if open.is_empty() {
            open = self.view(node, |view| requests::sent(view, sender, &ALL, self.now).unwrap().rows);
        }
        let Some(Listed { request, .. }) = self.rng.pick(&open).cloned() else { return Ok(()) };
        let (subject, stored) = (&request.subject, &request.stored);
        let may_join = subject.group.as_ref().and_then(|key| self.hosted(node, key)).is_some_and(|group| {
            let role = |user: &UserKey| self.view(node, |view| group.role(view, user.id()).unwrap());
            let lowest =
                if group.permissions.join == Joining::Managers { Role::Manager } else { Role::Owner };
            match stored.state {
                State::Approval => {
                    role(by) >= Some(lowest) && (subject.from == subject.user || !group.permissions.consent)
                }
                State::Consent => {
                    let is_free =
                        group.permissions.join == Joining::Open || role(&subject.from) > Some(Role::Member);
                    subject.user == *by && (stored.by.is_some() || is_free)
                }
                State::Refused | State::Declined | State::Accepted | State::Expired => false,
            }
        });
        check_joins(
            self.change(node, Some(by), |plan| plan.answer(by, &request.id(), accepts)),
            accepts && may_join,
        )
    }

    /// R9.
    pub fn verify_contacts(&self) -> Result<(), Failure> {
        let first = self.contacts(0)?;
        for node in 1..self.nodes.len() {
            if self.contacts(node)? != first {
                return Err(format!("R9: nodes {} and {} differ", self.nodes[0].id, self.nodes[node].id));
            }
        }
        Ok(())
    }

    /// Checks what a node shows, and returns it.
    fn contacts(&self, node: usize) -> Result<Vec<String>, Failure> {
        let mut shown = Vec::new();
        for id in self.groups() {
            let key = GroupKey::new(Kind::Group, self.users[0].sibling(id).unwrap());
            let Some(group) = self.hosted(node, &key) else { continue };
            self.view(node, |view| check_roles(view, &group))?;
            shown.push(format!("{group:?}"));
        }
        for user in &self.users {
            let of = |user| self.view(node, |view| friends::all(view, user).unwrap());
            let own = of(user);
            if let Some((other, _)) =
                own.iter().find(|(other, _)| of(other).iter().all(|(theirs, _)| theirs != user))
            {
                return Err(format!("R9: {other:?} is a friend of {user:?}, but not the other way round"));
            }
            shown.push(format!("{own:?} {:?}", self.received(node, user)));
        }
        self.check_answers(node).map(|()| shown)
    }

    /// No decision on a request is higher than the one that holds.
    fn check_answers(&self, node: usize) -> Result<(), Failure> {
        let store = &self.nodes[node].store;
        for (_, item) in store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap() {
            let Body::Fact(key @ FactKey::Record(Table::REQUESTS, ..), fact) = &item.body else { continue };
            let [written, valid] = [Some(fact.clone()), store.fact(key).unwrap()]
                .map(|fact| records::value::<Stored>(&fact.unwrap()).unwrap());
            if written.made == valid.made && written.state > valid.state {
                return Err(format!("R9: {valid:?} has replaced {written:?}"));
            }
        }
        Ok(())
    }
}

fn check_joins(joins: Result<Vec<UserKey>, Refused>, may_join: bool) -> Result<(), Failure> {
    match joins {
        Ok(users) if !may_join && !users.is_empty() => Err(format!("R9: {users:?} join without approval")),
        _ => Ok(()),
    }
}

fn check_roles(view: View<'_>, group: &Group) -> Result<(), Failure> {
    let (members, _) = read::members(view, &group.key, "", usize::MAX).unwrap();
    let members: Vec<_> = members.into_iter().map(|(id, _)| id).collect();
    let is_active = |id: &str| !Account::read(view, &group.key.key.sibling(id).unwrap()).unwrap().is_gone();
    let owners: Vec<_> = members.iter().filter(|id| group.role_of_member(id) == Role::Owner).collect();
    if owners.len() != members.len().min(1) || owners.first().copied() != group.owner.as_ref() {
        return Err(format!("R9: the owners among {members:?} are {owners:?}: {group:?}"));
    }
    if members.iter().any(|id| is_active(id)) && !is_active(owners[0]) {
        return Err(format!("R9: the owner is removed: {group:?}"));
    }
    if group.managers.iter().any(|id| !members.contains(id) || owners.contains(&id)) {
        return Err(format!("R9: a manager is the owner, or no member: {group:?}"));
    }
    Ok(())
}

/// Otherwise, the invariants could hold because nothing happens.
#[test]
fn runs_reach_all_decisions_and_have_friends_managers_and_successors() {
    let mut seen = std::collections::BTreeSet::new();
    for seed in 0..40 {
        let mut world = World::new(seed, None);
        world.has_contacts = true;
        (0..500).for_each(|_| world.step(false).unwrap());
        world.settle().unwrap();
        for (_, item) in world.nodes[0].store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap() {
            if let Body::Fact(FactKey::Record(Table::REQUESTS, ..), fact) = &item.body {
                seen.insert(format!("{:?}", records::value::<Stored>(fact).unwrap().state));
            }
        }
        let shown = world.contacts(0).unwrap().concat();
        seen.extend(
            ["Friend {", "managers: [\"", "has_successor: true"]
                .into_iter()
                .filter(|part| shown.contains(part))
                .map(String::from),
        );
    }
    assert_eq!(seen.len(), 9, "{seen:?}");
}
