//! Prepares a group for the call `group/prepare`: gives it its members and a *subject*, which describes what
//! the group is about, such as an article or a ticket.
//!
//! A preparation writes only what the group lacks, so it can be repeated.
//!
//! After a dismissal, a new group can have the same id, unless the old one was hosted.

use super::joins::check_room;
use crate::{ActionError, Hub, reads::Admission};
use hongyan_core::{
    access::Access,
    contacts::groups::was_hosted,
    discussion::Requests,
    log::{FactKey, FactValue, GroupKey, GroupSetting},
    model::{Timestamp, UserKey},
    read::{self, Subject, View},
    replica::{MemberChange, Refused, Request},
    store::StoreError,
};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

/// What a group should have.
#[derive(Clone, Debug)]
pub struct Preparation {
    /// The group.
    pub group: GroupKey,
    /// The users who should be members. Those who have left the group are not added again.
    pub users: Vec<UserKey>,
    /// Its subject.
    pub subject: Subject,
    /// Its name. Without one, the name follows the title of the subject, until the group is renamed.
    pub name: Option<Arc<str>>,
}

/// The result of a [`Preparation`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prepared {
    /// The number of members.
    pub members: usize,
    /// The users who were not added, because they have left.
    pub left: Vec<UserKey>,
}

/// What a group lacks.
struct Missing {
    facts: Vec<(FactKey, Option<FactValue>)>,
    /// Joins, and requests that confirm imported members, so that a later import does not withdraw them.
    joins: Requests,
    /// The result once these are written.
    prepared: Prepared,
    /// When the group was last dismissed.
    dismissed: Timestamp,
}

impl Preparation {
    /// Compares the group with what it should have. It can have `max` members.
    fn missing(&self, view: View<'_>, now: Timestamp, max: usize) -> Result<Missing, Refused> {
        let Self { group, users, .. } = self;

        // A dismissed hosted group is refused too: a node that has not heard of the dismissal yet would still
        // let users join it.
        if was_hosted(view, group)? {
            return Err(Refused::NotAllowed(
                "a hosted group cannot have a subject, and its id stays taken after a dismissal. \
                 Use another groupId",
            ));
        }

        // Users may have joined the group by themselves while it had no subject. It gets its first subject
        // only if the caller lists all of them.
        let (members, _) = read::members(view, group, "", usize::MAX)?;
        let listed: BTreeSet<_> = users.iter().map(UserKey::id).collect();
        let has_unlisted_member = members.iter().any(|(id, _)| !listed.contains(&**id));
        if has_unlisted_member && read::subject(view, group)?.is_none() {
            return Err(Refused::NotAllowed(
                "the group exists without a subject, and has members whom userId does not list",
            ));
        }

        // Each user has not been in this group yet, has left it, or is a member. A member who has only been
        // imported is confirmed with a leave at the time zero. That is before every join, so it has no effect
        // on access. It only keeps a later import from withdrawing the membership.
        let mut joins = Vec::new();
        let mut confirmations = Vec::new();
        let mut left = Vec::new();
        for user in users {
            let access = read::access(view, group, user.id())?;
            // Only memberships since the last dismissal count.
            if !access.is_of_latest_group() {
                joins.push((user.clone(), MemberChange::Join.request(group)));
            } else if access.left().is_some() {
                left.push(user.clone());
            } else if let Some(at) = access.changes.confirmation() {
                confirmations.push((user.clone(), Request::LeaveAt(group.clone(), at)));
            }
        }

        let new_size = check_room(members.len(), joins.len(), max)?;
        joins.extend(confirmations);
        Ok(Missing {
            facts: self.missing_facts(view, now)?,
            joins,
            prepared: Prepared { members: new_size, left },
            dismissed: read::dismissed(view, group)?,
        })
    }

    /// The facts that give the group its subject and its name, and open the history of a new group.
    fn missing_facts(
        &self,
        view: View<'_>,
        now: Timestamp,
    ) -> Result<Vec<(FactKey, Option<FactValue>)>, StoreError> {
        let Self { group, subject, name, .. } = self;
        let mut facts = Vec::new();
        let mut set = |which, value| facts.push((FactKey::Group(which, group.clone()), Some(value)));

        let old_subject = read::subject(view, group)?;
        if old_subject.as_ref() != Some(subject) {
            set(GroupSetting::Subject, FactValue::Text(subject.json().to_string().into()));
        }

        let old_name = read::group_name(view, group)?;
        let follows_title = old_name.is_none() || old_name == old_subject.map(|old| old.title);
        // Without a title, the name is empty. It still shows that the group exists.
        let name = name.clone().or_else(|| follows_title.then(|| subject.title.clone()));
        if let Some(name) = name.filter(|name| Some(name) != old_name.as_ref()) {
            set(GroupSetting::Name, FactValue::Text(name));
        }

        // An open history lets members read what was written before they joined. Only a new group gets one:
        // the messages of an existing group were written for its members alone, even if all of them have
        // left.
        if old_name.is_none() && !has_had_members(view, group)? {
            set(GroupSetting::OpenHistory, FactValue::Time(now));
        }
        Ok(facts)
    }
}

/// Whether anybody was a member of the group since its last dismissal.
fn has_had_members(view: View<'_>, group: &GroupKey) -> Result<bool, StoreError> {
    let dismissals = read::dismissals(view, group)?;
    let all = view.store.members(group.conversation(), "", usize::MAX)?;
    Ok(all.into_iter().any(|(_, changes)| Access::new(changes, &dismissals).is_of_latest_group()))
}

impl Hub {
    /// Writes what the group lacks, so a repetition writes nothing. The group can have `max` members.
    ///
    /// It is one decision and one write under the lock of the group. So at this node, no other preparation,
    /// no dismissal and no creation of a hosted group comes in between.
    pub async fn prepare_group(&self, wanted: &Preparation, max: usize) -> Result<Prepared, ActionError> {
        // Until this is dropped, no other call at this node takes the room that these users need.
        let _reserved = self.reserve(&wanted.group, &wanted.users, max).await?;

        // The holder of a lock must not wait for the caller's quota of reads. So the right to make the first
        // read is obtained before the lock, and later reads are made without the quota.
        let admission = Admission::of(self.quota.as_ref()).await;
        let hub = self.without_quota();
        let _lock = self.lock([&wanted.group.key]).await;

        let preparation = wanted.clone();
        let now = self.now();
        let read =
            self.inner.reads.run_admitted(admission, move |view| Ok(preparation.missing(view, now, max)));
        let Missing { facts, joins, prepared, dismissed } = read.await??;
        // The facts come first, so that no member sees the group without its subject.
        hub.write([hub.requests_to_set(facts).await?, joins].concat()).await?;

        // If a dismissal has arrived from another node meanwhile, the first read is out of date, and the
        // caller has to try again.
        let group = wanted.group.clone();
        if hub.read(move |view| read::dismissed(view, &group)).await? != dismissed {
            return Err(Refused::Busy(Duration::ZERO).into());
        }
        Ok(prepared)
    }
}
