//! What a group is about, and how it appears to one of its members.
//!
//! Both are stored as facts. After a dismissal, a new group can have the same id, so facts from before the
//! last dismissal do not count.

use super::{
    View, group_setting,
    roles::{self, Role, SmallGroup},
};
use crate::{
    log::{Fact, FactKey, GroupKey, GroupSetting, MemberSetting},
    model::{Kind, Timestamp, UserId, UserKey},
    store::Result,
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The thing that a group is about, such as an article or a ticket. Only the back end sets it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    /// Its name. Empty if the group is not about a thing. Such a subject has no card, but a group of two
    /// members still gets an `Appearance::peer`.
    pub title: Arc<str>,
    /// A description, such as the price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Arc<str>>,
    /// The HTTP or HTTPS address of a picture.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Arc<str>>,
    /// The HTTP or HTTPS address of its page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link: Option<Arc<str>>,
}

impl Subject {
    /// Whether clients show it above the messages.
    #[must_use]
    pub fn has_card(&self) -> bool {
        !self.title.is_empty()
    }

    /// Whether it has details but no title, or a title of white space.
    #[must_use]
    pub fn lacks_title(&self) -> bool {
        let has_details = self.text.is_some() || self.picture.is_some() || self.link.is_some();
        self.title.trim().is_empty() && (has_details || self.has_card())
    }

    /// The value of its fact, which is also its form for clients and back ends.
    #[must_use]
    pub fn json(&self) -> serde_json::Value {
        serde_json::json!(self)
    }

    fn of(fact: &Fact) -> Option<Self> {
        serde_json::from_str(fact.text()?).ok()
    }
}

/// The subject of a group.
pub fn subject(view: View<'_>, group: &GroupKey) -> Result<Option<Subject>> {
    if group.kind != Kind::Group {
        return Ok(None);
    }
    Ok(group_setting(view, group, GroupSetting::Subject)?.as_ref().and_then(Subject::of))
}

/// The other member, if a group consists of `user` and one other. Readers do not count, and have no other
/// member.
pub fn only_other_member(view: View<'_>, group: &GroupKey, user: &UserKey) -> Result<Option<Arc<str>>> {
    let Some(SmallGroup { mut writers, readers }) = SmallGroup::read(view, group)? else { return Ok(None) };
    writers.retain(|id| **id != *user.id());
    if writers.len() != 1 || readers.iter().any(|id| **id == *user.id()) {
        return Ok(None);
    }
    Ok(writers.pop())
}

/// How a group appears to one of its members, besides its name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Appearance {
    /// What it is about, if that [has a card](Subject::has_card).
    pub subject: Option<Subject>,
    /// The other member, if the group has two members and a subject, even one without a card.
    pub peer: Option<Arc<str>>,
    /// The member's own name for it.
    pub remark: Option<Arc<str>>,
    /// The member's role.
    pub role: Role,
    /// For a reader: the members who write, if they are at most two. They name a group without a name.
    pub writers: Vec<Arc<str>>,
}

impl Appearance {
    /// Reads the appearance of each group. `user` has to be a member.
    pub fn read(view: View<'_>, user: &UserKey, groups: &[GroupKey]) -> Result<Vec<Self>> {
        let keys = |group: &GroupKey| {
            [
                FactKey::Group(GroupSetting::Dismissed, group.clone()),
                FactKey::Group(GroupSetting::Subject, group.clone()),
                FactKey::Member(MemberSetting::Remark, group.clone(), user.id().into()),
                FactKey::Member(MemberSetting::Role, group.clone(), user.id().into()),
            ]
        };
        let mut facts = view.store.facts_of(&groups.iter().flat_map(keys).collect::<Vec<_>>())?.into_iter();

        // The remarks of an erased user are removed only some time after the erasure, so filter them here.
        // `None`, for a user who was never erased, is less than any `Some`.
        let erased = view.store.erasure(UserId::of(user))?;

        let mut all = Vec::new();
        for group in groups {
            // `facts` has four entries per group, in the order of `keys`.
            let [dismissal, subject_fact, remark_fact, role_fact] =
                std::array::from_fn(|_| facts.next().flatten());
            let dismissed = dismissal.map_or(Timestamp::ZERO, |fact| fact.at);
            let subject = subject_fact.filter(|fact| fact.at >= dismissed).as_ref().and_then(Subject::of);
            let remark = remark_fact
                .filter(|fact| fact.at >= dismissed && Some(fact.at) > erased)
                .and_then(|fact| fact.text().cloned())
                .filter(|text| !text.is_empty());

            let role_fact = role_fact.filter(|fact| fact.at >= dismissed);
            let role = roles::in_force(view, group, user.id(), role_fact.as_ref())?;

            let mut appearance = Self { remark, role, ..Self::default() };
            if role == Role::Read {
                appearance.writers = SmallGroup::read(view, group)?.map_or_default(|small| small.writers);
            } else if subject.is_some() {
                appearance.peer = only_other_member(view, group, user)?;
            }
            all.push(Self { subject: subject.filter(Subject::has_card), ..appearance });
        }
        Ok(all)
    }

    /// The size of its texts, in bytes.
    #[must_use]
    pub fn size(&self) -> usize {
        let subject = self.subject.as_ref().map_or(0, |subject| subject.json().to_string().len());
        subject
            + self.peer.iter().chain(&self.remark).chain(&self.writers).map(|text| text.len()).sum::<usize>()
    }
}
