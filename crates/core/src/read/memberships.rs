//! The groups of a user, and what the user sees of them.
//!
//! *Group* includes discussions here. A user can be in any number of groups. Of the *former* groups, which
//! the user has left, most reads need only the latest.
//!
//! An [`Access`] says which messages of a group the user sees. It follows from the user's joins and leaves,
//! and from the *dismissals* that have ended earlier groups with the same id.
//!
//! Each setting of a group is a fact. A fact from before the last dismissal belongs to an earlier group, and
//! does not apply.

use super::{
    View,
    groups::{dismissed, group_setting},
};
use crate::{
    access::{Access, Reader},
    log::{Changes, Fact, FactKey, GroupKey, GroupSetting},
    model::{Conversation, ConversationId, Kind, Timestamp, UserKey},
    store::{GroupOf, Result},
};
use std::sync::Arc;

/// Groups per read of the store.
const ROWS: usize = crate::small_in_tests(1_000, 2);
/// A message that was sent before a user left a group can arrive afterwards. Devices receive it if the user
/// has left fewer than this many other groups since. Otherwise, it is only in the history.
pub const RECENTLY_LEFT: usize = crate::small_in_tests(100, 2);

/// A group that a user is or was in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Joined {
    /// The group.
    pub conversation: Conversation,
    /// The id of its conversation.
    pub id: ConversationId,
    /// Which of its messages the user receives.
    pub access: Access,
}

/// The groups of its user that a session has to know.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum NeededGroups {
    /// All of them. A session that gets entries needs these.
    #[default]
    All,
    /// At most the group of this conversation. The session can write to no other group.
    Only(Option<Conversation>),
}

/// The groups whose messages a user receives.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Memberships {
    /// All current groups, and some former ones.
    pub groups: Vec<Joined>,
    /// The time of the latest leave among the former groups that `groups` omits. [`Timestamp::ZERO`] if it
    /// omits none. `None` if it may also omit current groups.
    pub others_left: Option<Timestamp>,
}

impl Memberships {
    /// Reads the current groups, the [`RECENTLY_LEFT`] ones, and all that the user has left after `since`.
    pub(super) fn read(view: View<'_>, user: &UserKey, since: Timestamp) -> Result<Self> {
        let mut groups = current(view, user)?;
        let (former, others_left) = former(view, user, since)?;
        for page in former.chunks(ROWS) {
            groups.extend(joined(view, user, page.to_vec())?);
        }
        Ok(Self { groups, others_left: Some(others_left) })
    }

    /// Reads the user's membership in one group. The result is empty if the user was never a member.
    pub(crate) fn only(view: View<'_>, user: &UserKey, conversation: Option<Conversation>) -> Result<Self> {
        let mut groups = Vec::new();
        if let Some(conversation) = conversation
            && let Some(group) = GroupKey::named_by(user, &conversation)
        {
            let access = access(view, &group, user.id())?;
            if !access.changes.is_empty() {
                groups.push(Joined { id: conversation.id(user), conversation, access });
            }
        }
        Ok(Self { groups, others_left: None })
    }
}

/// Returns the [`RECENTLY_LEFT`] groups and all that the user has left after `since`, the most recently left
/// one first. The second result is [`Memberships::others_left`].
fn former(view: View<'_>, user: &UserKey, since: Timestamp) -> Result<(Vec<GroupOf>, Timestamp)> {
    let mut groups = Vec::new();
    loop {
        let page = view.store.former_groups(user, groups.last(), RECENTLY_LEFT + 1)?;
        let is_last = page.len() <= RECENTLY_LEFT;

        for group in page {
            // The store returns the latest leave first, so the rest were left no later than this one.
            let left = group.changed();
            if groups.len() >= RECENTLY_LEFT && left <= since {
                return Ok((groups, left));
            }
            groups.push(group);
        }

        if is_last {
            return Ok((groups, Timestamp::ZERO));
        }
    }
}

/// The groups of which the user is a member.
pub(super) fn current(view: View<'_>, user: &UserKey) -> Result<Vec<Joined>> {
    let mut groups: Vec<Joined> = Vec::new();
    loop {
        let page = view.store.current_groups(user, groups.last().map(|last| &last.conversation), ROWS)?;
        let is_last = page.len() < ROWS;
        groups.extend(joined(view, user, page)?);
        if is_last {
            return Ok(groups);
        }
    }
}

/// This setting of each group, even if it belongs to an earlier group with the same id.
fn settings(
    view: View<'_>,
    user: &UserKey,
    groups: &[GroupOf],
    which: GroupSetting,
) -> Result<Vec<Option<Fact>>> {
    if groups.is_empty() {
        return Ok(Vec::new());
    }
    let key =
        |membership: &GroupOf| FactKey::Group(which, group_key(user, membership.kind, &membership.group));
    view.store.facts_of(&groups.iter().map(key).collect::<Vec<_>>())
}

/// The key of a group in the app of `user`.
fn group_key(user: &UserKey, kind: Kind, stored_id: &str) -> GroupKey {
    // A group's id has the form of a user key: app and id. Stored ids are valid, so the fallback is never
    // used.
    GroupKey::new(kind, user.sibling(stored_id).unwrap_or_else(|_| user.clone()))
}

/// Applies the dismissals of each group to the joins and leaves of the user.
fn joined(view: View<'_>, user: &UserKey, groups: Vec<GroupOf>) -> Result<Vec<Joined>> {
    let dismissals = settings(view, user, &groups, GroupSetting::Dismissed)?;
    let joined = |(membership, dismissal): (GroupOf, Option<Fact>)| {
        let mut access = Access { changes: membership.changes, ..Access::default() };
        if let Some(last) = dismissal
            && let Ok(id) = user.sibling(&membership.group)
        {
            access.dismiss(&super::dismissals::up_to(view, &GroupKey::new(membership.kind, id), &last)?);
        }
        let conversation = Conversation { kind: membership.kind, target: membership.group };
        Ok(Joined { id: conversation.id(user), conversation, access })
    };
    groups.into_iter().zip(dismissals).map(joined).collect()
}

/// A group and its name.
pub type Named = (Conversation, Arc<str>);

/// All groups and discussions of which a user is a member.
pub fn groups(view: View<'_>, user: &UserKey) -> Result<Vec<Named>> {
    let mut all: Vec<Named> = Vec::new();
    loop {
        let (page, more) = groups_after(view, user, all.last().map(|(last, _)| last), ROWS)?;
        all.extend(page);
        if !more {
            return Ok(all);
        }
    }
}

/// At most `limit` of the [`groups`] of a user after the group `after`, ordered by kind and id. Also returns
/// whether there are more.
pub fn groups_after(
    view: View<'_>,
    user: &UserKey,
    after: Option<&Conversation>,
    limit: usize,
) -> Result<(Vec<Named>, bool)> {
    let mut page = view.store.current_groups(user, after, limit + 1)?;
    let more = page.len() > limit;
    page.truncate(limit);

    let names = settings(view, user, &page, GroupSetting::Name)?;
    let named = |(group, name): (Joined, Option<Fact>)| {
        let name = name.filter(|name| name.at >= group.access.dismissed);
        (group.conversation, name.and_then(|name| name.text().cloned()).unwrap_or_default())
    };
    Ok((joined(view, user, page)?.into_iter().zip(names).map(named).collect(), more))
}

/// The name of a group that the user has left. `None` if the group got it after the leave, because the user
/// has never seen such a name.
pub fn former_name(view: View<'_>, user: &UserKey, which: &Conversation) -> Result<Option<Arc<str>>> {
    let group = GroupKey::named_by(user, which).filter(|group| group.kind.has_stored_members());
    let Some(group) = group else { return Ok(None) };
    let Access { changes, dismissed, .. } = access(view, &group, user.id())?;

    // A leave can be repeated. The first one after the last join has ended the membership.
    let Some((joined, _)) = changes.iter().filter(|(_, is_join)| *is_join).last() else { return Ok(None) };
    let Some((left, _)) = changes.iter().find(|(at, _)| *at > joined) else { return Ok(None) };
    let is_of_erased_user = view.reader(user)?.erased() >= Some(joined);
    if joined < dismissed || is_of_erased_user || changes.is_withdrawn() {
        return Ok(None);
    }

    let name = group_setting(view, &group, GroupSetting::Name)?;
    Ok(name.filter(|name| name.at <= left).and_then(|name| name.text().cloned()))
}

/// Which messages of a group a user receives and counts.
pub fn access(view: View<'_>, group: &GroupKey, user: &str) -> Result<Access> {
    let changes = view.store.member(group.conversation(), user)?;
    Ok(Access::new(changes, &super::dismissals(view, group)?))
}

/// Which messages of a chatroom its members see: all since it was last destroyed.
pub fn room_access(view: View<'_>, room: &GroupKey) -> Result<Access> {
    Ok(Access { changes: Changes::always(), dismissed: dismissed(view, room)?, open: false })
}

/// Which messages of a group or chatroom a user can read in its history at `now`. `None` if the user never
/// was a member of the group, is banned from the room, or the room does not exist.
pub fn readable(view: View<'_>, group: &GroupKey, user: &str, now: Timestamp) -> Result<Option<Access>> {
    if group.kind == Kind::Chatroom {
        let exists = group_setting(view, group, GroupSetting::Created)?.is_some();
        let access = room_access(view, group)?;
        return Ok((exists && !is_banned(view, group, user, now)?).then_some(access));
    }

    let access = access(view, group, user)?;
    if access.changes.is_empty() {
        return Ok(None);
    }
    Ok(Some(Access { open: has_open_history(view, group)?, ..access }))
}

/// Calls `read` with a user as the reader of a conversation's history. `None` if the user [cannot read
/// it](readable).
pub fn as_reader<T>(
    view: View<'_>,
    user: &UserKey,
    conversation: &Conversation,
    now: Timestamp,
    read: impl FnOnce(Reader<'_>) -> Result<T>,
) -> Result<Option<T>> {
    if conversation.kind.is_between_two() {
        return read(view.reader(user)?).map(Some);
    }

    let Some(group) = GroupKey::named_by(user, conversation) else { return Ok(None) };
    let Some(access) = readable(view, &group, user.id(), now)? else { return Ok(None) };
    read(view.reader(user)?.within(Some(&access))).map(Some)
}

/// Whether the members of a group can read the messages from before they joined.
pub fn has_open_history(view: View<'_>, group: &GroupKey) -> Result<bool> {
    Ok(group_setting(view, group, GroupSetting::OpenHistory)?.is_some()
        || are_all_open(view, group.kind, &group.key)?)
}

/// Sets [`Access::open`] of each group, as [`readable`] does for one.
pub(super) fn open_histories(view: View<'_>, user: &UserKey, groups: &mut [Joined]) -> Result<()> {
    let mut open_kinds = Vec::new();
    for kind in [Kind::Group, Kind::Discussion] {
        if are_all_open(view, kind, user)? {
            open_kinds.push(kind);
        }
    }

    for page in groups.chunks_mut(ROWS) {
        let key = |Joined { conversation, .. }: &Joined| {
            FactKey::Group(
                GroupSetting::OpenHistory,
                group_key(user, conversation.kind, &conversation.target),
            )
        };
        let settings = view.store.facts_of(&page.iter().map(key).collect::<Vec<_>>())?;
        for (group, setting) in page.iter_mut().zip(settings) {
            group.access.open = open_kinds.contains(&group.conversation.kind)
                || setting.is_some_and(|fact| fact.value.is_some() && fact.at >= group.access.dismissed);
        }
    }
    Ok(())
}

/// Whether an app has opened the histories of all its groups of a kind. `key` is any user or group of that
/// app.
fn are_all_open(view: View<'_>, kind: Kind, key: &UserKey) -> Result<bool> {
    // This setting is stored for a group whose id is the app key.
    let Ok(app) = key.sibling(key.app()) else { return Ok(false) };
    let all = FactKey::Group(GroupSetting::OpenHistories, GroupKey::new(kind, app));
    Ok(view.store.fact(&all)?.is_some_and(|fact| fact.value.is_some()))
}

/// Whether a user is banned from a chatroom at `now`.
pub fn is_banned(view: View<'_>, room: &GroupKey, user: &str, now: Timestamp) -> Result<bool> {
    Ok(super::restrictions::ban(view, room, user, now)?.is_some())
}
