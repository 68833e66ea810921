//! Records what nodes write, and checks what they send to sessions, at the moment when they do it (R6).
//!
//! Nodes learn of joins, leaves and facts at different times. The checks therefore object only to what the
//! node must have known to be wrong.

use super::world::{Joined, World};
use crate::{
    account,
    log::{
        Amendment, Body, Fact, FactKey, GroupKey, GroupSetting, Item, MemberSetting, Table,
        dismissal::Dismissals,
    },
    model::{Kind, Timestamp, UserKey},
    read::Entry,
    replica::{Answer, Caller, Effect, Kick, SessionId},
    store::Store as _,
};
use std::{collections::BTreeSet, sync::Arc};

/// A mute that a node had when a message arrived.
pub struct Mute {
    group: GroupKey,
    user: Arc<str>,
    fact: Fact,
}

impl World {
    /// Records the items of a new or extended batch for `verify`.
    pub fn observe(&mut self, at: usize) {
        self.note_skipped(at);
        let node = &self.nodes[at];
        let Some(batch) = &node.append else { return };
        let is_new = |item: &Arc<Item>| in_group(item).is_some() && !self.known.contains_key(&item.id);
        let mut known = if batch.items.iter().any(is_new) {
            self.memberships(at, node.end().seq)
        } else {
            BTreeSet::new()
        };
        if batch.items.iter().any(|item| !self.numbers.contains_key(&item.id) && self.is_backdated(at, item))
        {
            self.nodes[at].halted =
                Some("R12: a new item has a time before an earlier one of its node, or before a sleep");
            return;
        }
        for item in &batch.items {
            if let Some(other) = self.numbers.insert(item.id, item.clone())
                && other.concerned() != item.concerned()
            {
                self.nodes[at].halted = Some("R3: an item number stands for two items");
                return;
            }
            let accepted = node.waiting_since.get(&item.id).copied().unwrap_or(self.now);
            self.accepted_at.entry(item.id).or_insert(accepted);
            self.written.entry(item.id).or_insert(self.now);
            if in_group(item).is_some() {
                let known = known.iter().filter(|change| !self.precedes(item, change)).cloned().collect();
                self.known.entry(item.id).or_insert(known);
            }
            match &item.body {
                Body::Fact(FactKey::Group(GroupSetting::Dismissed, group), fact) => {
                    let latest = self.dismissed.entry(group.key.id().into()).or_default();
                    *latest = fact.at.max(*latest);
                }
                Body::Fact(FactKey::Record(Table::FINAL_DISMISSALS, group, _), record) => {
                    let latest = self.final_dismissals.entry(group.id().into()).or_default();
                    *latest = record.at.max(*latest);
                }
                Body::Membership(change) => {
                    known.insert((change.user.clone(), change.group.clone(), change.at, change.joined));
                    self.changes.insert((
                        change.user.clone(),
                        change.group.clone(),
                        change.at,
                        change.joined,
                    ));
                }

                Body::Recall(_) => {
                    self.recalled.insert(item.concerned().recall_key());
                }
                Body::Read(mark) => {
                    self.read
                        .entry((mark.user.clone(), mark.conversation.clone()))
                        .or_default()
                        .merge(&mark.upto);
                }
                Body::Message(message) if item.id.series.node == node.id => {
                    let entry = self.accepted.entry(item.concerned().message).or_default();
                    if entry.items.contains(&item.id) {
                        // The node gets back what it had lost.
                        continue;
                    }
                    entry.items.push(item.id);
                    if entry.items.len() == 1 {
                        entry.at = accepted;
                    }
                    entry.known = match entry.known.take() {
                        // Accepted twice: visibility depends on the duplicate that is shown, so no join
                        // counts as known.
                        Some(_) => Some(BTreeSet::new()),
                        None => Some(known.clone()),
                    };
                }
                _ => {}
            }
        }
    }

    /// Joins and leaves on the disk of a node, up to the position `end`.
    fn memberships(&self, at: usize, end: u64) -> BTreeSet<Joined> {
        let store = &self.nodes[at].store;
        let items = store.log(0, end, usize::MAX, usize::MAX).unwrap_or_default();
        let change = |(_, item): (u64, Arc<Item>)| match &item.body {
            Body::Membership(change) => {
                Some((change.user.clone(), change.group.clone(), change.at, change.joined))
            }
            _ => None,
        };
        items.into_iter().filter_map(change).collect()
    }

    /// Checks the effects of a node's last turn.
    pub fn watch(&mut self, at: usize) {
        for effect in std::mem::take(&mut self.nodes[at].watched) {
            if let Err(why) = self.check(at, &effect) {
                self.nodes[at].halted = Some(why);
            }
        }
    }

    fn check(&mut self, at: usize, effect: &Effect) -> Result<(), &'static str> {
        let user = |session: &SessionId| {
            let device =
                self.devices.iter().find(|device| device.session.is_some_and(|(_, of)| of == *session));
            device.map(|device| &device.user)
        };
        let require = |holds: bool, why| if holds { Ok(()) } else { Err(why) };
        match effect {
            Effect::Entry(session, Entry::Item(item)) => {
                let is_signed_out =
                    user(session).is_some_and(|user| self.follows_sign_out(at, *session, user, item));
                require(
                    !is_signed_out,
                    "R6: a session gets an item that was stored after its user's sign-out",
                )?;
                let (Some(user), Some((from, group))) = (user(session), in_group(item)) else {
                    return Ok(());
                };
                require(from.id() != "mallory", "R6: a user who was never a member writes to a group")?;
                require(
                    !self.was_dismissed(at, user, group, item),
                    "R6: a user gets an item of a group that has replaced a dismissed one",
                )?;
                require(
                    !self.follows_removal(user, group, item),
                    "R11: a user gets an item whose author knew of the user's removal from the group",
                )?;
                // A node with a gap may lack a leave.
                if self.skipped.iter().any(|id| id.series.facts) && self.was_skipped(item) {
                    return Ok(());
                }
                // Every other node has the facts that the author had (rule 2).
                let known = self.known.get(&item.id).ok_or("an item has no author")?;
                let sees_message =
                    |of: &Amendment| self.may_be_member(user, group, of.sent, known) && item.is_for(user);
                require(
                    item.amendment().is_none_or(sees_message),
                    "R6: a user gets the amendment of a message for others",
                )?;
                require(
                    self.may_be_member(user, group, item.at(), known),
                    "R6: a user gets an item of a group without being a member",
                )
            }
            Effect::Status(session, message) if message.kind == Kind::Group => {
                let Some(user) = user(session) else { return Ok(()) };
                let is_named = message.only.is_empty() || message.only.iter().any(|id| **id == *user.id());
                let end = self.nodes[at].replica.as_ref().map_or(0, |replica| replica.position().seq);
                let is_member = self.may_be_member(user, &message.to, message.at, &self.memberships(at, end));
                require(is_named && is_member, "R6: a user gets a status message that is for others")
            }
            Effect::Kick(_, Kick::Banned(until)) => {
                require(!self.has_lost(at, *until), "R6: a ban that was never valid ends a session")
            }
            Effect::Reply(Caller::Api(ticket), Ok(_)) => {
                self.acked.extend(self.imports.get(ticket));
                Ok(())
            }
            Effect::Reply(Caller::Session(session, r), answer) => {
                let Some(Mute { group, user, fact }) = self.mutes.remove(&(*session, *r)) else {
                    return Ok(());
                };
                let is_accepted = matches!(answer, Ok(Answer::Sent { duplicate: false, .. }));
                require(
                    !is_accepted || self.mute(at, &group, &user) != Some(fact),
                    "R6: a muted user sends a message",
                )
            }
            _ => Ok(()),
        }
    }

    /// Whether the user has joined the group before `at`, on any node, without a later leave among the
    /// `known` changes.
    fn may_be_member(&self, user: &UserKey, group: &str, at: Timestamp, known: &BTreeSet<Joined>) -> bool {
        let latest = |changes: &BTreeSet<Joined>, joined| {
            let of_user = changes.iter().filter(|change| change.0 == *user && *change.1 == *group);
            of_user.filter(|change| change.2 <= at && change.3 == joined).map(|change| change.2).max()
        };
        let joined = latest(&self.changes, true);
        joined.is_some() && joined >= latest(known, false)
    }

    /// Whether the node has stored a final dismissal before the item, and the user has not joined in between.
    fn was_dismissed(&self, at: usize, user: &UserKey, group: &str, item: &Item) -> bool {
        if !self.final_dismissals.contains_key(group) {
            return false;
        }
        let log = self.nodes[at].log();
        let Some(position) = log.iter().position(|(_, stored)| stored.id == item.id) else { return false };
        let mut known = Dismissals::default();
        for (_, stored) in &log[..position] {
            if let Body::Fact(key, fact) = &stored.body
                && let Some((of, dismissals)) = Dismissals::of_fact(key, fact)
                && of.key.id() == group
            {
                known.last = known.last.max(dismissals.last);
                known.finals.extend(dismissals.finals);
            }
        }
        let Some(dismissed) =
            known.finals.into_iter().filter(|time| *time <= item.at().min(known.last)).max()
        else {
            return false;
        };
        let has_joined = |(of, id, time, joined): &Joined| {
            of == user && **id == *group && *joined && (dismissed..=item.at()).contains(time)
        };

        !self.changes.iter().any(has_joined)
    }

    /// Whether a node has stored a sign-out of the user between the beginning of the session and the item.
    fn follows_sign_out(&self, at: usize, session: SessionId, user: &UserKey, item: &Item) -> bool {
        let ([_, (end, _)], store) = (account::sign_out(user, self.now), &self.nodes[at].store);
        if store.fact(&end).unwrap().is_none() {
            return false;
        }
        let log = store.log(self.opened[&session], u64::MAX, usize::MAX, usize::MAX).unwrap();
        let mut later =
            log.iter().skip_while(|(_, stored)| !matches!(&stored.body, Body::Fact(key, _) if *key == end));
        later.any(|(_, stored)| stored.id == item.id)
    }

    /// Whether the ban with this end was older than another fact with its key when the node stored it.
    fn has_lost(&self, at: usize, until: Timestamp) -> bool {
        let log = self.nodes[at].store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
        let bans = log.iter().filter_map(|(_, item)| match &item.body {
            Body::Fact(FactKey::Banned(_), fact) => Some(fact),
            _ => None,
        });
        let bans: Vec<_> = bans.collect();
        let place = bans.iter().position(|fact| fact.time() == Some(until));
        place.is_some_and(|place| bans[..place].iter().any(|earlier| *earlier > bans[place]))
    }

    /// The valid mute of a member on the disk of a node, or the role that makes the member a reader.
    fn mute(&self, at: usize, group: &GroupKey, user: &Arc<str>) -> Option<Fact> {
        let fact = |key| self.nodes[at].store.fact(&key).unwrap();
        let dismissed = fact(FactKey::Group(GroupSetting::Dismissed, group.clone())).map(|fact| fact.at);
        [MemberSetting::Muted, MemberSetting::Role]
            .into_iter()
            .filter_map(|which| fact(FactKey::Member(which, group.clone(), user.clone())))
            .find(|mute| mute.value.is_some() && Some(mute.at) > dismissed)
    }

    /// A message to a group arrives at a node. Remembers whether its sender is muted there.
    pub fn note_mute(&mut self, at: usize, request: (SessionId, u64), user: &UserKey, group: &str) {
        let (group, user) = (GroupKey::new(Kind::Group, user.sibling(group).unwrap()), user.id().into());
        // A shared store can have facts that the node has not read yet.
        if let Some(fact) = self.mute(at, &group, &user).filter(|_| !self.nodes[at].has_unread()) {
            self.mutes.insert(request, Mute { group, user, fact });
        }
    }
}

/// The sender and the group of a message, amendment or recall.
fn in_group(item: &Item) -> Option<(&UserKey, &str)> {
    match &item.body {
        Body::Message(message) if message.kind == Kind::Group => Some((&message.from, &message.to)),
        Body::Amendment(of) if of.is_for_group() => Some((&of.by, &of.conversation.target)),
        Body::Recall(recall) if recall.kind == Kind::Group => Some((&recall.from, &recall.to)),
        _ => None,
    }
}
