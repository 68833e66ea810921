//! Gives a group its members and a subject.

use crate::{Author, Hub, NotRegistered, reads::Admission};
use hongyan_core::{
    contacts::groups::was_hosted,
    log::{FactKey, FactValue, GroupKey, GroupSetting},
    model::{Timestamp, UserKey},
    read::{self, Subject, View},
    replica::{Refused, Request},
    store::StoreError,
};
use std::{sync::Arc, time::Duration};

/// What a group should have.
#[derive(Clone, Debug)]
pub struct Preparation {
    /// The group.
    pub group: GroupKey,
    /// Its members. Those who have left it are not added again.
    pub users: Vec<UserKey>,
    /// Its subject.
    pub subject: Subject,
    /// Its name. Without one, the name follows the title, until the group is renamed.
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
#[derive(Default)]
struct Missing {
    facts: Vec<(FactKey, Option<FactValue>)>,
    new: Vec<UserKey>,
    /// Requests that confirm imported members, so that a later import does not withdraw them.
    confirmations: Vec<(UserKey, Request)>,
    left: Vec<UserKey>,
    /// When the group was last dismissed.
    dismissed: Timestamp,
}

impl Preparation {
    fn missing(&self, view: View<'_>, now: Timestamp) -> Result<Missing, Refused> {
        let Self { group, users, subject, name } = self;

        // A node that has not heard of the dismissal yet would still let users join.
        if was_hosted(view, group)? {
            return Err(Refused::NotAllowed(
                "a hosted group cannot have a subject, and its id stays taken after a dismissal. Use another groupId",
            ));
        }

        // Users may have joined the group by themselves while it had no subject.
        let old_subject = read::subject(view, group)?;
        if old_subject.is_none() && self.has_other_members(view)? {
            return Err(Refused::NotAllowed(
                "the group exists without a subject, and has members whom userId does not list",
            ));
        }

        let mut missing = Missing { dismissed: read::dismissed(view, group)?, ..Missing::default() };
        let mut set = |which, value| missing.facts.push((FactKey::Group(which, group.clone()), Some(value)));
        if old_subject.as_ref() != Some(subject) {
            set(GroupSetting::Subject, FactValue::Text(subject.json().to_string().into()));
        }

        let old_name = read::group_name(view, group)?;
        let follows_title = old_name.is_none() || old_name == old_subject.map(|old| old.title);
        let name = name.clone().or_else(|| follows_title.then(|| subject.title.clone()));
        if let Some(name) = name.filter(|name| Some(name) != old_name.as_ref()) {
            set(GroupSetting::Name, FactValue::Text(name));
        }

        // The messages of an existing group were written for its members alone.
        if !read::group_exists(view, group)? {
            set(GroupSetting::OpenHistory, FactValue::Time(now));
        }

        for user in users {
            let access = read::access(view, group, user.id())?;
            if !access.is_of_latest_group() {
                missing.new.push(user.clone());
            } else if access.left().is_some() {
                missing.left.push(user.clone());
            } else if let Some(at) = access.changes.confirmation() {
                missing.confirmations.push((user.clone(), Request::LeaveAt(group.clone(), at)));
            }
        }
        Ok(missing)
    }

    fn has_other_members(&self, view: View<'_>) -> Result<bool, StoreError> {
        let (members, has_more) = read::members(view, &self.group, "", self.users.len())?;
        Ok(has_more || members.iter().any(|(id, _)| self.users.iter().all(|user| user.id() != &**id)))
    }
}

impl Hub {
    /// Writes what the group lacks, so a repetition writes nothing. The group can have `max` members.
    pub async fn prepare_group(
        &self,
        author: &Author,
        wanted: &Preparation,
        max: usize,
    ) -> Result<Prepared, NotRegistered> {
        let (dismissed, new, left) = {
            // The creation of a hosted group with this id takes the same lock. Its holder must not wait for a quota.
            let admission = Admission::of(self.quota.as_ref()).await;
            let _lock = self.lock([&wanted.group.key]).await;
            let (of, now) = (wanted.clone(), self.now());
            let read = self.inner.reads.run_admitted(admission, move |view| Ok(of.missing(view, now)));
            let Missing { facts, new, confirmations, left, dismissed } = read.await??;

            // First, so that no member sees the group without its subject.
            let hub = Self { quota: None, ..self.clone() };
            hub.require_level(FactKey::Group(GroupSetting::Subject, wanted.group.clone()).level()).await?;
            hub.set(facts).await?;
            hub.write(confirmations).await?;
            (dismissed, new, left)
        };

        let members = self.add_members(author, &wanted.group, &new, max).await?;

        // A dismissal has arrived from another node, and may have ended what the first read has found.
        let group = wanted.group.clone();
        if self.read(move |view| read::dismissed(view, &group)).await? != dismissed {
            return Err(Refused::Busy(Duration::ZERO).into());
        }
        Ok(Prepared { members, left })
    }
}
