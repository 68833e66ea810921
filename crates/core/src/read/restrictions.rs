//! Decides what keeps a user from writing to a conversation, and until when.
//!
//! The replica asks [`Barriers`] before it accepts a message, and the `permission` request asks [`in_conversation`].
//!
//! A [`Restriction`] can be told to the user in advance. Blocks, white lists and deactivated accounts are no
//! restrictions. Otherwise, anybody could probe for them without sending anything.

use super::{
    View,
    directory::{ALL, list},
    friends, group_setting, member_setting, permissions, records, roles,
};
use crate::{
    account::deactivation,
    log::{Fact, FactKey, GroupKey, GroupSetting, MemberSetting, Table},
    model::{Kind, Timestamp, UserKey},
    refused::Refused,
    rights::Rule,
    store::Result,
};
use std::{sync::Arc, time::Duration};

/// Why a user cannot write to a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The scope of the token does not include the conversation.
    OutOfScope,
    /// The user is banned from the chatroom or hosted group.
    Banned,
    /// The user is not in the group, or the chatroom does not exist.
    NotMember,
    /// The user's role in the group allows only reading.
    Reader,
    /// The user is muted.
    Muted,
    /// The whole group or chatroom is muted, or the conversation has only system messages.
    ReadOnly,
    /// The app allows private messages only between friends.
    NotFriends,
    /// The user has to wait after the last message to the chatroom.
    SlowMode,
    /// The user has reached this daily limit.
    Limit(Rule),
}

impl Reason {
    /// Its name in the client protocol.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::OutOfScope => "out_of_scope",
            Self::Banned => "banned",
            Self::NotMember => "not_member",
            Self::Reader => "reader",
            Self::Muted => "muted",
            Self::ReadOnly => "read_only",
            Self::NotFriends => "not_friends",
            Self::SlowMode => "slow_mode",
            Self::Limit(rule) => rule.code(),
        }
    }
}

/// A reason with its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Restriction {
    /// Why the user cannot write.
    pub reason: Reason,
    /// When it ends by itself. [`Timestamp::MAX`] if it does not.
    pub until: Timestamp,
}

impl Restriction {
    /// A restriction that does not end by itself.
    #[must_use]
    pub const fn lasting(reason: Reason) -> Self {
        Self { reason, until: Timestamp::MAX }
    }

    /// The restriction that ends last, so that its end is the time at which the user can write. Of equal
    /// ones, the first.
    pub fn longest(all: impl IntoIterator<Item = Self>) -> Option<Self> {
        all.into_iter().reduce(|longest, next| if next.until > longest.until { next } else { longest })
    }

    /// The restriction from a fact whose value is its end, unless that has passed.
    fn running(reason: Reason, fact: Option<&Fact>, now: Timestamp) -> Option<Self> {
        let until = fact?.time().filter(|until| *until > now)?;
        Some(Self { reason, until })
    }
}

/// A user who wants to write to a conversation.
#[derive(Clone, Copy)]
pub struct Sender<'a> {
    /// The user.
    pub user: &'a UserKey,
    /// Whether the user's private messages need friendship.
    pub friends_only: bool,
    /// The current time.
    pub now: Timestamp,
}

/// Everything that can stop the message of a member, or a private message. The replica knows the members
/// without a read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Barriers {
    /// A mute, the role of a reader, or a missing friendship.
    pub restriction: Option<Restriction>,
    /// The receiver has blocked the sender, has a white list without the sender, or is deactivated.
    pub is_blocked: bool,
    /// A member who has blocked the sender, if only such members would be reached: in a discussion, in a
    /// group of two with a subject, or by a change of a message that only some members see.
    pub blocker: Option<Arc<str>>,
    /// A single block or join can stop the messages of this group. That holds for a discussion of up to two
    /// members, and for a group with a [subject](super::Subject).
    pub heeds_blocks: bool,
    /// Messages of the chatroom's members are discarded.
    pub is_stopped: bool,
    /// The interval of the chatroom's slow mode. Zero if it has none.
    pub slow_mode: Duration,
}

impl Barriers {
    /// Reads those of the conversation with the user or group `to`.
    pub fn read(view: View<'_>, sender: Sender<'_>, kind: Kind, to: &UserKey) -> Result<Self> {
        match kind {
            Kind::Private => Self::in_private(view, sender, to),
            Kind::System => {
                let is_blocked = permissions::has_blocked(view, to, sender.user.id())?;
                Ok(Self { is_blocked, ..Self::default() })
            }
            Kind::Group | Kind::Discussion | Kind::Chatroom => {
                Self::in_group(view, sender, &GroupKey::new(kind, to.clone()))
            }
            Kind::CustomerService => Ok(Self::default()),
        }
    }

    fn in_private(view: View<'_>, sender: Sender<'_>, to: &UserKey) -> Result<Self> {
        let Sender { user, friends_only, now } = sender;
        let white_list_key = |name: &str| FactKey::Record(Table::WHITE_LISTS, to.clone(), name.into());
        let keys = [
            FactKey::Blocked(to.clone(), user.id().into()),
            deactivation(to),
            white_list_key(""),
            FactKey::MutedInAll(Kind::Private, user.clone()),
        ];
        let mut facts =
            view.store.facts_of(&keys)?.into_iter().map(|fact| fact.filter(|fact| fact.value.is_some()));
        let [block, deactivated, white_list, mute]: [Option<Fact>; 4] =
            std::array::from_fn(|_| facts.next().flatten());

        // The record without a name says whether the white list is on.
        let has_list = user != to && white_list.as_ref().and_then(records::value) == Some(true);
        let is_blocked = block.is_some()
            || deactivated.is_some()
            || (has_list && !permissions::is_set(view, &white_list_key(user.id()))?);

        let restriction = if friends_only && friends::are_strangers(view, user, to)? {
            Some(Restriction::lasting(Reason::NotFriends))
        } else {
            Restriction::running(Reason::Muted, mute.as_ref(), now)
        };
        Ok(Self { restriction, is_blocked, ..Self::default() })
    }

    fn in_group(view: View<'_>, Sender { user, now, .. }: Sender<'_>, group: &GroupKey) -> Result<Self> {
        let restriction = mute(view, group, user, now)?;

        let (heeds_blocks, blocker) = if group.kind == Kind::Discussion {
            let (_, has_third_member) = super::members(view, group, "", 2)?;
            (!has_third_member, permissions::blocker_in_discussion(view, group, user, now)?)
        } else if super::subject(view, group)?.is_some() {
            (true, permissions::blocker_in_pair(view, group, user)?)
        } else {
            (false, None)
        };

        let is_stopped = group_setting(view, group, GroupSetting::Stopped)?.is_some();
        let slow_mode =
            if group.kind == Kind::Chatroom { super::slow_mode(view, group)? } else { Duration::ZERO };
        Ok(Self { restriction, is_blocked: false, blocker, heeds_blocks, is_stopped, slow_mode })
    }

    /// Whether the receiver of a private message gets nothing from the sender, not even a read receipt.
    #[must_use]
    pub fn is_unreachable(&self) -> bool {
        self.is_blocked
            || self.restriction.is_some_and(|restriction| restriction.reason == Reason::NotFriends)
    }

    /// Whether further messages to this receiver can do without a read.
    #[must_use]
    pub const fn may_be_cached(&self) -> bool {
        self.restriction.is_none()
            && !self.is_blocked
            && self.blocker.is_none()
            && !self.is_stopped
            // The cached permission would outlast a block.
            && !self.heeds_blocks
            && self.slow_mode.is_zero()
    }

    /// Why the message of a client to `to` is refused.
    #[must_use]
    pub fn refusal_of_client(&self, to: &Arc<str>) -> Option<Refused> {
        if self.is_blocked {
            return Some(Refused::Blocked { to: to.clone() });
        }
        if let Some(blocker) = &self.blocker {
            return Some(Refused::Blocked { to: blocker.clone() });
        }
        match self.restriction?.reason {
            Reason::NotFriends => Some(Refused::strangers(to)),
            Reason::Reader => Some(roles::ONLY_READS),
            // Only the first two occur here. The others have their own checks and refusals.
            Reason::Muted
            | Reason::ReadOnly
            | Reason::OutOfScope
            | Reason::Banned
            | Reason::NotMember
            | Reason::SlowMode
            | Reason::Limit(_) => Some(Refused::Muted { group: to.clone() }),
        }
    }

    /// Why the message of a back end that asks for checks is refused. Mutes do not stop its private messages.
    /// RongCloud's calls make their own check of a [blocker](Self::blocker). Plain calls ask
    /// [`against_back_end`].
    #[must_use]
    pub fn refusal_of_back_end(&self, kind: Kind, to: &Arc<str>) -> Option<Refused> {
        if self.is_blocked {
            return Some(Refused::Blocked { to: to.clone() });
        }
        let is_muted = kind != Kind::Private && self.restriction.is_some();
        is_muted.then(|| Refused::Muted { group: to.clone() })
    }
}

/// What keeps a back end from writing in a user's name with a plain call: all that is directed at this user.
/// The user need not be a member or a friend, and a mute of all members does not count.
pub fn against_back_end(
    view: View<'_>,
    user: &UserKey,
    kind: Kind,
    to: &UserKey,
    now: Timestamp,
) -> Result<Barriers> {
    let barriers = Barriers::read(view, Sender { user, friends_only: false, now }, kind, to)?;
    if kind.is_between_two() {
        return Ok(barriers);
    }

    let group = GroupKey::new(kind, to.clone());
    let reason = barriers.restriction.map(|restriction| restriction.reason);
    let is_former_reader =
        reason == Some(Reason::Reader) && !super::access(view, &group, user.id())?.changes.is_member();
    // Both have no end, so they can hide a mute of this user.
    let restriction = if is_former_reader || reason == Some(Reason::ReadOnly) {
        own_mute(view, &group, user, now)?
    } else {
        barriers.restriction
    };
    Ok(Barriers { restriction: ban(view, &group, user.id(), now)?.or(restriction), ..barriers })
}

/// What keeps a client from writing to the user or group `to`. For a chatroom, it assumes that the client has
/// entered, and leaves out the slow mode, whose times only the replica knows.
pub fn in_conversation(
    view: View<'_>,
    sender: Sender<'_>,
    kind: Kind,
    to: &UserKey,
) -> Result<Option<Restriction>> {
    let Sender { user, now, .. } = sender;
    let group = GroupKey::new(kind, to.clone());
    match kind {
        Kind::System | Kind::CustomerService => Ok(Some(Restriction::lasting(Reason::ReadOnly))),
        Kind::Group | Kind::Discussion if !super::access(view, &group, user.id())?.changes.is_member() => {
            Ok(ban(view, &group, user.id(), now)?.or(Some(Restriction::lasting(Reason::NotMember))))
        }
        Kind::Group | Kind::Discussion | Kind::Chatroom => mute(view, &group, user, now),
        Kind::Private => Ok(Barriers::in_private(view, sender, to)?.restriction),
    }
}

/// Whether `to` has blocked `user`, has a white list without `user`, or is deactivated.
pub fn is_blocked(view: View<'_>, user: &UserKey, to: &UserKey) -> Result<bool> {
    // The time matters only for mutes, so any value will do.
    let sender = Sender { user, friends_only: false, now: Timestamp::MAX };
    Ok(Barriers::in_private(view, sender, to)?.is_blocked)
}

/// The ban of a user from a chatroom or hosted group.
pub fn ban(view: View<'_>, group: &GroupKey, user: &str, now: Timestamp) -> Result<Option<Restriction>> {
    let fact = member_setting(view, group, MemberSetting::Banned, user)?;
    Ok(Restriction::running(Reason::Banned, fact.as_ref(), now))
}

/// The mute of a user in a group or chatroom, or that of all its members, whichever ends last. The role
/// of a reader acts as a mute without an end.
pub fn mute(view: View<'_>, group: &GroupKey, user: &UserKey, now: Timestamp) -> Result<Option<Restriction>> {
    if roles::reader_since(view, group, user.id())?.is_some() {
        return Ok(Some(Restriction::lasting(Reason::Reader)));
    }

    let own = own_mute(view, group, user, now)?;
    let of_group = is_read_only(view, group, user)?.then_some(Restriction::lasting(Reason::ReadOnly));
    Ok(Restriction::longest(own.into_iter().chain(of_group)))
}

/// Whether all members of a group or chatroom are muted, and `user` is not exempt.
pub(super) fn is_read_only(view: View<'_>, group: &GroupKey, user: &UserKey) -> Result<bool> {
    Ok(group_setting(view, group, GroupSetting::Muted)?.is_some()
        && member_setting(view, group, MemberSetting::MuteExempt, user.id())?.is_none())
}

/// The mute of a user in a group or chatroom, apart from a mute of all its members.
pub(super) fn own_mute(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    now: Timestamp,
) -> Result<Option<Restriction>> {
    let here = mute_in_one(view, group, user, now)?;

    // A user's mute in all groups also applies to discussions.
    let kind = if group.kind == Kind::Discussion { Kind::Group } else { group.kind };
    let everywhere = mute_in_all(view, kind, user, now)?;
    Ok(Restriction::longest(here.into_iter().chain(everywhere)))
}

/// The mute of a user in this group or chatroom alone.
pub fn mute_in_one(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    now: Timestamp,
) -> Result<Option<Restriction>> {
    let fact = member_setting(view, group, MemberSetting::Muted, user.id())?;
    Ok(Restriction::running(Reason::Muted, fact.as_ref(), now))
}

/// The mute of a user in all conversations of a kind.
pub fn mute_in_all(
    view: View<'_>,
    kind: Kind,
    user: &UserKey,
    now: Timestamp,
) -> Result<Option<Restriction>> {
    let fact = view.store.fact(&FactKey::MutedInAll(kind, user.clone()))?;
    Ok(Restriction::running(Reason::Muted, fact.as_ref(), now))
}

/// Whether a user is muted in private conversations or in all groups at `now`. Such a user cannot reach
/// others in new ways either.
pub fn is_muted_widely(view: View<'_>, user: &UserKey, now: Timestamp) -> Result<bool> {
    let keys = [Kind::Private, Kind::Group].map(|kind| FactKey::MutedInAll(kind, user.clone()));
    Ok(view
        .store
        .facts_of(&keys)?
        .iter()
        .any(|fact| Restriction::running(Reason::Muted, fact.as_ref(), now).is_some()))
}

/// Users of an app who are muted in all groups of this kind at `now`, and until when.
pub fn muted_in_all(view: View<'_>, app: &str, kind: Kind, now: Timestamp) -> Result<Vec<(Arc<str>, Fact)>> {
    let in_list = |key: &FactKey| match key {
        FactKey::MutedInAll(muted_in, user) => *muted_in == kind && user.app() == app,
        _ => false,
    };
    let facts = list(view, FactKey::MutedInAll(kind, UserKey::before_all(app)), ALL, in_list)?;
    let mutes = facts.into_iter().map(|(key, fact)| (key.user().id().into(), fact));
    Ok(mutes.filter(|(_, fact)| Restriction::running(Reason::Muted, Some(fact), now).is_some()).collect())
}

/// Whether any mute keeps a user from sending messages to a group, including a mute of the whole group.
pub fn is_muted(view: View<'_>, group: &GroupKey, user: &UserKey, now: Timestamp) -> Result<bool> {
    Ok(mute(view, group, user, now)?.is_some())
}

/// Whether a user is muted in a group, apart from a mute of the whole group.
pub fn is_muted_alone(view: View<'_>, group: &GroupKey, user: &UserKey, now: Timestamp) -> Result<bool> {
    Ok(own_mute(view, group, user, now)?.is_some())
}
