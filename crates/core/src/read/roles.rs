//! The roles of the members of a group with a [subject](super::Subject).
//!
//! A role is a fact, and a member without one can write. A moderator who leaves loses the role. A reader who
//! leaves keeps it, so nobody gains a right by joining again. A dismissal deletes all roles of the group, and
//! an erasure those of the user.

use super::{Member, View, dismissed, member_setting, members};
use crate::{
    log::{Fact, FactKey, FactValue, GroupKey, MemberSetting},
    model::{Kind, Timestamp},
    refused::Refused,
    store::Result,
};
use std::sync::Arc;

/// A group with more members is no pair, even if all but two of them are readers. This bounds the reads for
/// each message.
const MAX_MEMBERS_OF_PAIR: usize = 22;
/// Roles that are read at a time. Three members who write show that a group is no pair.
const ROLES_PER_READ: usize = 3;

pub(super) const ONLY_READS: Refused = Refused::NotAllowed("the user has the role read in this conversation");

/// What a member may do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    /// The member reads everything, and takes no other part.
    Read,
    /// The member reads and writes.
    #[default]
    Write,
    /// The member can also delete the messages of others, and mute them.
    Moderate,
}

impl Role {
    /// All roles, with the fewest rights first.
    pub const ALL: [Self; 3] = [Self::Read, Self::Write, Self::Moderate];

    /// Its name for clients and back ends, and in its fact.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Write => "write",
            Self::Moderate => "moderate",
        }
    }

    /// The role with this name.
    #[must_use]
    pub fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.word() == word)
    }

    /// The fact that gives this role to the user with this id.
    #[must_use]
    pub fn fact(self, group: &GroupKey, user: &str) -> (FactKey, Option<FactValue>) {
        let value = (self != Self::Write).then(|| FactValue::Text(self.word().into()));
        (key(group, user), value)
    }

    /// The role that a fact names. A role of a later version gives no right but to read.
    fn named_by(fact: &Fact) -> Self {
        fact.text().map_or(Self::Write, |word| Self::from_word(word).unwrap_or(Self::Read))
    }
}

fn key(group: &GroupKey, user: &str) -> FactKey {
    FactKey::Member(MemberSetting::Role, group.clone(), user.into())
}

/// The role of the user with this id. It does not say whether the user is a member.
pub fn of(view: View<'_>, group: &GroupKey, user: &str) -> Result<Role> {
    let fact = member_setting(view, group, MemberSetting::Role, user)?;
    in_force(view, group, user, fact.as_ref())
}

/// The roles of the users with these ids, in the same order.
pub fn of_each(view: View<'_>, group: &GroupKey, users: &[Arc<str>]) -> Result<Vec<Role>> {
    if group.kind != Kind::Group {
        return Ok(vec![Role::Write; users.len()]);
    }

    let keys: Vec<_> = users.iter().map(|user| key(group, user)).collect();
    let since = dismissed(view, group)?;
    let role = |(user, fact): (&Arc<str>, Option<Fact>)| {
        in_force(view, group, user, fact.filter(|fact| fact.at >= since).as_ref())
    };
    users.iter().zip(view.store.facts_of(&keys)?).map(role).collect()
}

/// Those of these members who are no readers.
pub fn without_readers(view: View<'_>, group: &GroupKey, members: Vec<Member>) -> Result<Vec<Member>> {
    let ids: Vec<_> = members.iter().map(|(id, _)| id.clone()).collect();
    let with_roles = members.into_iter().zip(of_each(view, group, &ids)?);
    Ok(with_roles.filter(|(_, role)| *role != Role::Read).map(|(member, _)| member).collect())
}

/// The role that a fact gives now.
pub(super) fn in_force(view: View<'_>, group: &GroupKey, user: &str, fact: Option<&Fact>) -> Result<Role> {
    let Some(fact) = fact else { return Ok(Role::Write) };
    let role = Role::named_by(fact);
    let has_ended = role == Role::Moderate && fact.at < view.store.member(group.conversation(), user)?.term();
    Ok(if has_ended { Role::Write } else { role })
}

/// Since when the user with this id is a reader. `None` if the user has another role.
pub fn reader_since(view: View<'_>, group: &GroupKey, user: &str) -> Result<Option<Timestamp>> {
    if group.kind != Kind::Group {
        return Ok(None);
    }
    let fact = member_setting(view, group, MemberSetting::Role, user)?;
    Ok(fact.filter(|fact| Role::named_by(fact) == Role::Read).map(|fact| fact.at))
}

/// Whether the user with this id may have been a reader at the time `at`.
///
/// Only the latest role is stored. A user who has become a reader since `at` had another role before. One who
/// has got another role since may have been a reader.
pub(super) fn may_have_read_only(
    view: View<'_>,
    group: &GroupKey,
    user: &str,
    at: Timestamp,
) -> Result<bool> {
    match reader_since(view, group, user)? {
        Some(since) => Ok(since <= at),
        // The role `write` is a removal, which `member_setting` would leave out.
        None => Ok(view.store.fact(&key(group, user))?.is_some_and(|fact| fact.at > at)),
    }
}

/// The members of a group, by whether they can write.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct SmallGroup {
    /// At most two.
    pub writers: Vec<Arc<str>>,
    pub readers: Vec<Arc<str>>,
}

impl SmallGroup {
    /// `None` if the group is too large for a pair.
    pub fn read(view: View<'_>, group: &GroupKey) -> Result<Option<Self>> {
        let (members, has_more) = members(view, group, "", MAX_MEMBERS_OF_PAIR)?;
        if has_more {
            return Ok(None);
        }

        let ids: Vec<_> = members.into_iter().map(|(id, _)| id).collect();
        let mut small = Self::default();
        for chunk in ids.chunks(ROLES_PER_READ) {
            for (id, role) in chunk.iter().zip(of_each(view, group, chunk)?) {
                let list = if role == Role::Read { &mut small.readers } else { &mut small.writers };
                list.push(id.clone());
            }
            if small.writers.len() > 2 {
                return Ok(None);
            }
        }
        Ok(Some(small))
    }
}
