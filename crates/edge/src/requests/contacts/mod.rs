//! Answers the requests about profiles, friends and hosted groups. [`hongyan_core::contacts`] has their
//! rules.
//!
//! A *card* is what one user sees of another. Each change is made in a [`Plan`], which checks the rules and
//! collects the writes.

mod asker;
pub(crate) mod directory;
pub(super) mod hosted;
mod people;
mod pinyin;
mod requests;

pub(super) use asker::Asker;

use super::{
    cost::{ITEM_OVERHEAD_BYTES, MAX_NAME_MATCHES},
    fields::{PageSizes, page_size},
};
use crate::{
    protocol::{
        Response,
        contacts::ContactRequest,
        errors::{ClientError, Code},
    },
    session::rate::Cost,
};
use hongyan_core::{
    contacts::{
        Plan,
        groups::Keep,
        paging::{Page, Wanted},
    },
    log::GroupKey,
    model::{MessageId, UserKey},
    store::ScanOrder,
};
use serde_json::{Value, json};

/// Maximum number of users in a request.
const MAX_USERS: usize = 100;
/// The approximate number of records that a change writes. It writes as many again for each user whom it
/// names.
const RECORDS_PER_CHANGE: usize = 5;

const USERS_PAGE: PageSizes = PageSizes { default: 100, max: 500 };
const REMARKS_PAGE: PageSizes = PageSizes { default: 1_000, max: 1_000 };
const REQUESTS_PAGE: PageSizes = PageSizes { default: 50, max: 100 };

type Result<T = Value, E = ClientError> = std::result::Result<T, E>;

/// Checks the fields that select a page of a list.
fn wanted(after: Option<&str>, limit: Option<u64>, sizes: PageSizes) -> Result<Wanted> {
    Wanted::new(after.unwrap_or_default(), page_size(limit, sizes)?, ScanOrder::Ascending)
        .map_err(|_| ClientError::field("after", "is not the `next` of an earlier page"))
}

/// The fields of a response with a page in the field `name`.
fn listing(name: &str, Page { rows, next }: Page<Value>) -> Value {
    let mut fields = json!({ name: rows, "more": next.is_some() });
    if let Some(next) = next {
        fields["next"] = next.into();
    }
    fields
}

/// Like [`listing`], with the size of the whole list in the field `total`.
fn listing_with_total(name: &str, page: Page<Value>, total: usize) -> Value {
    let mut fields = listing(name, page);
    fields["total"] = total.into();
    fields
}

fn message_id(field: &str, text: &str) -> Result<MessageId> {
    text.parse().map_err(|bad| ClientError::field(field, bad))
}

/// What a request costs its user.
pub(super) fn cost(request: &ContactRequest) -> Cost {
    match request {
        // Reads.
        ContactRequest::Card { .. } => Cost { lookups: 1, ..Cost::default() },
        ContactRequest::Directory { .. } => Cost { lookups: MAX_NAME_MATCHES, ..Cost::default() },
        ContactRequest::Contacts { .. }
        | ContactRequest::FriendRemarks { .. }
        | ContactRequest::HostedGroups { .. }
        | ContactRequest::Requests { .. }
        | ContactRequest::Hosted { .. }
        | ContactRequest::HostedMembers { .. }
        | ContactRequest::HostedPins { .. } => Cost::default(),

        // Changes that name users.
        ContactRequest::FriendRemove { users }
        | ContactRequest::HostedCreate { users: Some(users), .. }
        | ContactRequest::HostedInvite { users, .. }
        | ContactRequest::HostedRemove { users, .. }
        | ContactRequest::HostedManagers { users, .. }
        | ContactRequest::HostedFollow { users, .. } => cost_of_change(users.len().min(MAX_USERS)),

        // Other changes.
        ContactRequest::CardSet { .. }
        | ContactRequest::FriendAdd { .. }
        | ContactRequest::FriendSet { .. }
        | ContactRequest::RequestAnswer { .. }
        | ContactRequest::HostedCreate { users: None, .. }
        | ContactRequest::HostedSet { .. }
        | ContactRequest::HostedJoin { .. }
        | ContactRequest::HostedLeave { .. }
        | ContactRequest::HostedDismiss { .. }
        | ContactRequest::HostedTransfer { .. }
        | ContactRequest::HostedMemberSet { .. }
        | ContactRequest::HostedRemark { .. }
        | ContactRequest::HostedPin { .. }
        | ContactRequest::HostedLink { .. } => cost_of_change(0),
    }
}

fn cost_of_change(named_users: usize) -> Cost {
    let records = RECORDS_PER_CHANGE * (1 + named_users);
    Cost { send: true, written: records * ITEM_OVERHEAD_BYTES, ..Cost::default() }
}

/// The error for every request of an app that has not turned on contacts.
pub(super) fn off() -> ClientError {
    ClientError::new(
        Code::NotSupported,
        "this app has not turned on contacts and hosted groups (contacts.enabled)",
    )
}

/// Answers a request about friends or hosted groups.
pub(super) async fn answer(asker: Asker, request: ContactRequest) -> Result<Response> {
    let fields = match request {
        // Users and friends.
        ContactRequest::Card { user, handle } => asker.card(user.as_deref(), handle).await,
        ContactRequest::CardSet { set } => asker.edit_card(set).await,
        ContactRequest::Contacts { text, after, limit } => {
            asker.contacts(text.as_deref(), wanted(after.as_deref(), limit, USERS_PAGE)?).await
        }
        ContactRequest::Directory { text, after, limit } => {
            asker.directory(text.as_deref(), wanted(after.as_deref(), limit, USERS_PAGE)?).await
        }
        ContactRequest::FriendAdd { user, text } => asker.add_friend(&user, text.unwrap_or_default()).await,
        ContactRequest::FriendRemarks { after, limit } => {
            asker.remarks(wanted(after.as_deref(), limit, REMARKS_PAGE)?).await
        }
        ContactRequest::FriendRemove { users } => asker.remove_friends(&users).await,
        ContactRequest::FriendSet { user, set } => asker.edit_friend(&user, set).await,
        ContactRequest::Requests { sent, after, limit } => {
            asker.requests(sent == Some(true), wanted(after.as_deref(), limit, REQUESTS_PAGE)?).await
        }
        ContactRequest::RequestAnswer { request, accept } => asker.answer(request, accept).await,

        // Hosted groups.
        ContactRequest::HostedGroups { after, limit } => {
            asker.groups(wanted(after.as_deref(), limit, USERS_PAGE)?).await
        }
        ContactRequest::HostedCreate { id, name, users, set } => {
            asker.create(id.as_deref(), name, &users.unwrap_or_default(), set.unwrap_or_default()).await
        }
        ContactRequest::Hosted { target, link } => asker.show(&target, link.unwrap_or_default()).await,
        ContactRequest::HostedSet { target, set } => asker.edit(&target, set).await,
        ContactRequest::HostedMembers { target, users, after, limit } => {
            asker.members(&target, users.as_deref(), wanted(after.as_deref(), limit, USERS_PAGE)?).await
        }
        ContactRequest::HostedJoin { target, link, text } => {
            asker.join(&target, link.unwrap_or_default(), text.unwrap_or_default()).await
        }
        ContactRequest::HostedInvite { target, users } => asker.invite(&target, &users).await,
        ContactRequest::HostedRemove { target, users } => {
            let users = asker.users(&users)?;
            asker
                .change_group(&target, move |plan, group, _| plan.remove_members(group, &users, Keep::MUTE))
                .await
        }
        ContactRequest::HostedLeave { target } => asker.leave(&target).await,
        ContactRequest::HostedDismiss { target } => {
            asker.change_group(&target, |plan, group, _| plan.dismiss_group(group)).await
        }
        ContactRequest::HostedTransfer { target, user, leave } => {
            let user = asker.user("user", &user)?;
            let leaving = (leave == Some(true)).then_some(Keep::MUTE);
            asker.change_group(&target, move |plan, group, _| plan.transfer(group, &user, leaving)).await
        }
        ContactRequest::HostedManagers { target, users, on } => {
            let users = asker.users(&users)?;
            let change = move |plan: &mut Plan<'_>, group: &GroupKey, _: &UserKey| {
                if on {
                    plan.add_managers(group, &users).map(drop)
                } else {
                    plan.remove_managers(group, &users)
                }
            };
            asker.change_group(&target, change).await
        }
        ContactRequest::HostedMemberSet { target, user, set } => {
            let user = asker.user("user", user.as_deref().unwrap_or_else(|| asker.me().id()))?;
            asker
                .change_group(&target, move |plan, group, _| {
                    plan.edit_member(group, &user, set.nickname.as_deref(), set.extra.as_deref())
                })
                .await
        }
        ContactRequest::HostedRemark { target, text } => {
            asker.change_group(&target, move |plan, group, me| plan.set_group_remark(group, me, &text)).await
        }
        ContactRequest::HostedFollow { target, users, on } => {
            let users = asker.users(&users)?;
            asker.change_group(&target, move |plan, group, me| plan.follow(group, me, &users, on)).await
        }
        ContactRequest::HostedPin { target, id, on } => {
            let id = message_id("id", &id)?;
            asker.change_group(&target, move |plan, group, me| plan.pin(group, me, id, on)).await
        }
        ContactRequest::HostedPins { target, after } => return asker.pins(&target, after.as_deref()).await,
        ContactRequest::HostedLink { target, action } => {
            asker.link(&target, action.unwrap_or_default()).await
        }
    };

    Ok(Response::Fields(fields?))
}
