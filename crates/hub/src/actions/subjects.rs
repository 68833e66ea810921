//! Prepares a group for the calls `conversations/put`, `conversations/update` and `group/prepare`: gives it
//! its members with their roles, and a *subject*, which describes what the group is about, such as an article
//! or a ticket.
//!
//! A preparation writes only what the group lacks, so it can be repeated.
//!
//! After a dismissal, a new group can have the same id, unless the old one was hosted.

use super::{joins::check_room, members::plain_request};
use crate::{ActionError, Hub, reads::Admission};
use hongyan_core::{
    access::Access,
    contacts::groups::was_hosted,
    discussion::Requests,
    log::{FactKey, FactValue, GroupKey, GroupSetting, MemberSetting},
    model::{Timestamp, UserKey},
    read::{
        self, Subject, View,
        roles::{self, Role},
    },
    replica::{MemberChange, Refused, Request},
    store::StoreError,
};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

/// What a group should have.
#[derive(Clone, Debug)]
pub struct Preparation {
    /// The group.
    pub group: GroupKey,
    /// Whether it has to exist, and whether former members return.
    pub intent: Intent,
    /// The users who should be members, and their roles. `None` leaves a role as it is.
    pub members: Vec<(UserKey, Option<Role>)>,
    /// The users who should not be members.
    pub removed: Vec<UserKey>,
    /// The users who should not be muted in it. A user who becomes a moderator is unmuted too, because no
    /// other moderator could do that.
    pub unmuted: Vec<UserKey>,
    /// Its subject.
    pub subject: SubjectChange,
    /// Its name. Without one, the name follows the title of the subject, until the group is renamed.
    pub name: Option<Arc<str>>,
    /// Whether all members are muted. `None` leaves that as it is.
    pub is_read_only: Option<bool>,
}

/// What the caller of a [`Preparation`] wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intent {
    /// The group is created if necessary. Those who have left it are not added again.
    Ensure,
    /// The group has a subject already. Former members are added again.
    Update,
}

/// Changes of the fields of a [`Subject`]. `None` leaves a field as it is, and an empty text removes it.
#[derive(Clone, Debug, Default)]
pub struct SubjectChange {
    /// The title.
    pub title: Option<Arc<str>>,
    /// The description.
    pub text: Option<Arc<str>>,
    /// The address of the picture.
    pub picture: Option<Arc<str>>,
    /// The address of the page.
    pub link: Option<Arc<str>>,
}

impl SubjectChange {
    /// The subject that results from `old`.
    #[must_use]
    pub fn applied_to(&self, old: Subject) -> Subject {
        let detail = |new: &Option<Arc<str>>, old| new.clone().or(old).filter(|text| !text.is_empty());
        Subject {
            title: self.title.clone().unwrap_or(old.title),
            text: detail(&self.text, old.text),
            picture: detail(&self.picture, old.picture),
            link: detail(&self.link, old.link),
        }
    }
}

/// The result of a [`Preparation`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Prepared {
    /// The number of members.
    pub members: usize,
    /// The users who were not added, because they have left.
    pub left: Vec<UserKey>,
}

/// Facts to write. One without a value is a removal.
type Facts = Vec<(FactKey, Option<FactValue>)>;

/// What a group lacks.
#[derive(Default)]
struct Missing {
    roles: Facts,
    settings: Facts,
    /// Leaves, joins, and requests that confirm imported members, so that a later import does not withdraw
    /// them.
    memberships: Requests,
    /// The result once these are written.
    prepared: Prepared,
    /// When the group was last dismissed.
    dismissed: Timestamp,
}

impl Preparation {
    /// Compares the group with what it should have. It can have `max` members.
    fn missing(&self, view: View<'_>, now: Timestamp, max: usize) -> Result<Missing, Refused> {
        let group = &self.group;
        let (members, _) = read::members(view, group, "", usize::MAX)?;
        self.check_group(view, &members)?;

        let mut missing = Missing {
            settings: self.missing_settings(view, now)?,
            dismissed: read::dismissed(view, group)?,
            ..Missing::default()
        };
        for user in &self.removed {
            let leave = plain_request(view, group, user, MemberChange::Leave, now)?;
            missing.memberships.extend(leave.map(|leave| (user.clone(), leave)));
        }

        // Each user has not been in this group yet, has left it, or is a member. A member who has only been
        // imported is confirmed with a leave at the time zero. That is before every join, so it has no effect
        // on access. It only keeps a later import from withdrawing the membership.
        let mut joining = 0;
        let mut unmuted: BTreeSet<_> = self.unmuted.iter().collect();
        for (user, role) in &self.members {
            let access = read::access(view, group, user.id())?;
            // Only memberships since the last dismissal count.
            let is_new = !access.is_of_latest_group();
            let has_left = !is_new && access.left().is_some();
            if has_left && self.intent == Intent::Ensure {
                missing.prepared.left.push(user.clone());
                continue;
            }

            let joins = is_new || has_left;
            if joins {
                joining += 1;
                missing.memberships.push((user.clone(), MemberChange::Join.request(group)));
            } else if let Some(at) = access.changes.confirmation() {
                missing.memberships.push((user.clone(), Request::LeaveAt(group.clone(), at)));
            }

            let Some(role) = *role else { continue };
            // A join gets its own fact: an earlier one may be that of an erased user, and about to be deleted.
            if (joins && role != Role::Write) || role != roles::of(view, group, user.id())? {
                missing.roles.push(role.fact(group, user.id()));
                unmuted.extend((role == Role::Moderate).then_some(user));
            }
        }

        for user in unmuted {
            if read::restrictions::mute_in_one(view, group, user, now)?.is_some() {
                let mute = FactKey::Member(MemberSetting::Muted, group.clone(), user.id().into());
                missing.settings.push((mute, None));
            }
        }

        let removed: BTreeSet<_> = self.removed.iter().map(UserKey::id).collect();
        let staying = members.iter().filter(|(id, _)| !removed.contains(&**id)).count();
        missing.prepared.members = check_room(staying, joining, max)?;
        Ok(missing)
    }

    /// Fails if the group, which has these members, cannot be prepared.
    fn check_group(&self, view: View<'_>, members: &[read::Member]) -> Result<(), Refused> {
        // A dismissed hosted group is refused too: a node that has not heard of the dismissal yet would still
        // let users join it.
        if was_hosted(view, &self.group)? {
            return Err(Refused::NotAllowed(
                "a hosted group cannot have a subject, and its id stays taken after a dismissal. \
                 Use another id",
            ));
        }
        if read::subject(view, &self.group)?.is_some() {
            return Ok(());
        }
        if self.intent == Intent::Update {
            return Err(Refused::NotAllowed("the conversation was removed"));
        }

        // Users may have joined the group by themselves while it had no subject. It gets its first subject
        // only if the caller lists all of them.
        let listed: BTreeSet<_> = self.members.iter().map(|(user, _)| user.id()).collect();
        if members.iter().any(|(id, _)| !listed.contains(&**id)) {
            return Err(Refused::NotAllowed(
                "the group exists without a subject, and has members whom the call does not list",
            ));
        }
        Ok(())
    }

    /// The facts that give the group its subject, its name and its mute, and open the history of a new group.
    fn missing_settings(&self, view: View<'_>, now: Timestamp) -> Result<Facts, Refused> {
        let Self { group, name, .. } = self;
        let mut facts = Vec::new();

        let is_read_only = read::group_setting(view, group, GroupSetting::Muted)?.is_some();
        if self.is_read_only == Some(!is_read_only) {
            let since = (!is_read_only).then_some(FactValue::Time(now));
            facts.push((FactKey::Group(GroupSetting::Muted, group.clone()), since));
        }

        let mut set = |which, value| facts.push((FactKey::Group(which, group.clone()), Some(value)));
        let old_subject = read::subject(view, group)?;
        let subject = self.subject.applied_to(old_subject.clone().unwrap_or_default());
        if subject.lacks_title() {
            let why = "title cannot be blank, and a conversation with text, picture or link needs one";
            return Err(Refused::Invalid(why.into()));
        }
        if old_subject.as_ref() != Some(&subject) {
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
    /// It is one decision under the lock of the group. So at this node, no other preparation,
    /// no dismissal and no creation of a hosted group comes in between.
    pub async fn prepare_group(&self, wanted: &Preparation, max: usize) -> Result<Prepared, ActionError> {
        // Until this is dropped, no other call at this node takes the room that these users need.
        let users: Vec<_> = wanted.members.iter().map(|(user, _)| user.clone()).collect();
        let _reserved = self.reserve(&wanted.group, &users, max).await?;

        // The holder of a lock must not wait for the caller's quota of reads. So the right to make the first
        // read is obtained before the lock, and later reads are made without the quota.
        let admission = Admission::of(self.quota.as_ref()).await;
        let hub = self.without_quota();
        let _lock = self.lock([&wanted.group.key]).await;

        let preparation = wanted.clone();
        let now = self.now();
        let read =
            self.inner.reads.run_admitted(admission, move |view| Ok(preparation.missing(view, now, max)));
        let Missing { roles, settings, memberships, prepared, dismissed } = read.await??;

        // The roles are a write of their own, so a reader does not join if the role is refused. All nodes
        // store the facts of one author in order, so none has the join without the role.
        if !roles.is_empty() {
            hub.set(roles).await?;
        }
        // The settings come first, so that no member sees the group without its subject.
        hub.write([hub.requests_to_set(settings).await?, memberships].concat()).await?;

        // If a dismissal has arrived from another node meanwhile, the first read is out of date, and the
        // caller has to try again.
        let group = wanted.group.clone();
        if hub.read(move |view| read::dismissed(view, &group)).await? != dismissed {
            return Err(Refused::Busy(Duration::ZERO).into());
        }
        Ok(prepared)
    }
}
