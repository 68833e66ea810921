//! The link of a hosted group: a secret with which users who are not members find the group. An invited user
//! needs no link, see `Group::is_shown_to` in `contacts/requests/lists.rs`.
//!
//! A member who is removed may still have the link. A record, the *bar*, keeps the links of that time from
//! working for this user. Its value is the expiry of the newest link at the removal. All links are valid
//! equally long, so a later link expires later, and works.
//!
//! Of two writes of a record, on any nodes, the one with the later time (`at`) wins.

use super::{Group, LINK, Who};
use crate::{
    contacts::{Plan, plan::encode},
    log::{Fact, FactKey, GroupKey, MemberSetting},
    model::{Timestamp, UserKey},
    read::{View, records},
    replica::Refused,
    store::Result as StoreResult,
    time::DAY,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{sync::Arc, time::Duration};

/// How long a link is valid.
const LINK_TIME: Duration = DAY.saturating_mul(7);
/// A link that has less time left is not handed out again, but stays valid beside its replacement.
const LINK_MARGIN: Duration = DAY;

/// The secret with which users see a group and ask to join it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    /// The secret.
    pub code: Arc<str>,
    /// When it ends.
    pub expires: Timestamp,
}

/// What to do with the link of a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LinkAction {
    /// Return it, or a new one if it ends within a day.
    #[default]
    Get,
    /// End it, and return a new one.
    Reset,
    /// End it.
    Remove,
}

/// The key of the record that a user was removed. Links that expire up to its value do not work for the user.
fn bar_key(group: &GroupKey, user: &UserKey) -> FactKey {
    super::marker(group, &super::named("removed", user.id()))
}

impl Group {
    /// The valid links, newest first. There are two during the last day of the older one.
    fn links(&self, now: Timestamp) -> Vec<Link> {
        self.value::<Vec<Link>>(LINK)
            .unwrap_or_default()
            .into_iter()
            .filter(|link| link.expires > now)
            .collect()
    }

    /// The bar of a user who was removed. It is ignored if a moderator's ban has caused the removal, because
    /// a ban has an end of its own. The record of such a ban is written after the bar.
    fn bar(&self, view: View<'_>, user: &UserKey) -> StoreResult<Option<Fact>> {
        let Some(bar) = view.store.fact(&bar_key(&self.key, user))? else { return Ok(None) };
        let ban = view.store.fact(&super::moderation::author_key(&self.key, MemberSetting::Banned, user))?;
        Ok(ban.is_none_or(|ban| ban.at < bar.at).then_some(bar))
    }

    /// Whether a user who is not a member can find the group with this code, which can be empty.
    pub(in crate::contacts) fn is_found_by(
        &self,
        view: View<'_>,
        user: &UserKey,
        code: &str,
        now: Timestamp,
    ) -> StoreResult<bool> {
        if self.owner.is_none() {
            return Ok(false);
        }
        if !self.created.needs_link {
            return Ok(true);
        }

        let barred_until = self.bar(view, user)?.as_ref().and_then(records::value::<Timestamp>);
        // The time that it takes to compare hashes tells nothing about the code.
        let matches = |link: &Link| Sha256::digest(&*link.code) == Sha256::digest(code);
        Ok(self.links(now).iter().any(|link| matches(link) && Some(link.expires) > barred_until))
    }
}

impl Plan<'_> {
    /// Whether a user was removed from a group, and has not been a member since.
    pub(super) fn was_removed(&self, group: &Group, user: &UserKey) -> StoreResult<bool> {
        let Some(bar) = group.bar(self.view, user)? else { return Ok(false) };
        let changes = self.view.store.member(group.key.conversation(), user.id())?;
        // `generation` is when the previous group with this id was dismissed. An older bar belongs to that
        // group. `changes` are the user's joins and leaves.
        Ok(bar.at > group.generation && changes.iter().all(|(at, joined)| !joined || at < bar.at))
    }

    /// Keeps members who are removed from returning with a link that they may have.
    pub(super) fn bar_from_links(&mut self, group: &Group, users: &[UserKey]) -> Result<(), Refused> {
        let newest = group.links(self.now).first().map(|link| link.expires);
        match (self.is_full(), newest) {
            // A full store accepts only the removal of records, and a bar is a new one. So end the link for
            // everybody instead.
            (true, Some(_)) => self.set_in(group, LINK, None),
            (true, None) => Ok(()),
            // Write the bar even if there is no link, because it also tells a removal from a leave.
            (false, _) => {
                let barred_until = newest.unwrap_or(self.now);
                users.iter().try_for_each(|user| self.put(bar_key(&group.key, user), &barred_until))
            }
        }
    }

    /// Bars a user who has a recorded join or leave in the group, and so may have its link.
    pub(super) fn bar_if_ever_member(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        if self.view.store.member(group.key.conversation(), user.id())?.is_empty() {
            return Ok(());
        }
        self.bar_from_links(group, std::slice::from_ref(user))
    }

    /// Returns, replaces or removes the link of a group. `code` is the secret to use if a new link is needed.
    pub fn link(&mut self, key: &GroupKey, action: LinkAction, code: &str) -> Result<Option<Link>, Refused> {
        let group = self.open_group(key)?;
        let mut links = group.links(self.now);
        if action != LinkAction::Get {
            self.require(&group, Who::Managers, "end the link")?;
            links.clear();
        }

        if action != LinkAction::Remove {
            self.require(&group, group.permissions.invite, "invite users")?;
            if let Some(link) = links.first().filter(|link| link.expires > self.now.plus(LINK_MARGIN)) {
                return Ok(Some(link.clone()));
            }
            links.insert(0, Link { code: code.into(), expires: self.now.plus(LINK_TIME) });
        }

        match group.records.get(LINK) {
            // This write keeps an older link valid, so it must lose against a concurrent reset on another
            // node. `revise` dates it just after the record that it replaces.
            Some(known) if links.len() > 1 => self.revise(group.record(LINK), &links, known.at),
            _ => {
                let value = (!links.is_empty()).then(|| encode(&links));
                self.set_after(group.record(LINK), value, Timestamp::ZERO)?;
            }
        }
        Ok(links.into_iter().next())
    }
}
