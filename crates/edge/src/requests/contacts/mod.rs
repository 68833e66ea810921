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
    cost::{MAX_NAME_MATCHES, Price},
    fields::{PageSizes, page_size},
    pins,
    tasks::{Converted, read},
    texts::{Text, Texts, plain_texts},
    topics::{Topic, all},
};
use crate::{
    protocol::{
        Response,
        contacts::{ContactRequest, GroupEdit},
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    contacts::{
        Plan,
        groups::Keep,
        paging::{Page, Wanted},
    },
    log::GroupKey,
    model::{Conversation, Kind, MessageId, UserKey},
    replica::Refused,
    rights::{Action, Rights, Rule},
    store::ScanOrder,
};
use serde_json::{Value, json};
use std::sync::Arc;

/// Maximum number of users in a request.
const MAX_USERS: usize = 100;
/// The approximate number of records that a change writes. It writes as many again for each user whom it
/// names.
const RECORDS_PER_CHANGE: usize = 5;
/// What a profile or the texts of a group can need at most, in bytes.
const TEXTS_BYTES: usize = 24 << 10;

const USERS_PAGE: PageSizes = PageSizes { default: 100, max: 500 };
const REMARKS_PAGE: PageSizes = PageSizes { default: 1_000, max: 1_000 };
const REQUESTS_PAGE: PageSizes = PageSizes { default: 50, max: 100 };

type Result<T = Value, E = ClientError> = std::result::Result<T, E>;

impl Topic for ContactRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        let actions: &[Action<'_>] = match self {
            // What the user has, and the cards of acquaintances.
            Self::Card { handle: None, .. }
            | Self::Contacts { .. }
            | Self::FriendRemarks { .. }
            | Self::Requests { .. } => &[Action::ReadContacts],
            Self::HostedGroups { .. } | Self::HostedMembers { .. } | Self::HostedPins { .. } => {
                &[Action::ReadMailbox]
            }

            Self::CardSet { .. } => &[Action::Profile],
            Self::Directory { .. } => &[Action::Contacts, Action::Guarded(Rule::Lookup)],
            Self::Card { handle: Some(_), .. }
            | Self::FriendAdd { .. }
            | Self::FriendRemove { .. }
            | Self::FriendSet { .. }
            | Self::RequestAnswer { .. } => &[Action::Contacts],

            Self::HostedCreate { .. }
            | Self::HostedJoin { .. }
            | Self::HostedInvite { .. }
            | Self::HostedLink { .. } => &[Action::Contacts, Action::Groups],
            Self::Hosted { .. }
            | Self::HostedSet { .. }
            | Self::HostedRemove { .. }
            | Self::HostedLeave { .. }
            | Self::HostedDismiss { .. }
            | Self::HostedTransfer { .. }
            | Self::HostedManagers { .. }
            | Self::HostedMemberSet { .. }
            | Self::HostedRemark { .. }
            | Self::HostedFollow { .. }
            | Self::HostedPin { .. } => &[Action::Groups],
        };
        all(rights, actions)
    }

    fn price(&self) -> Price {
        let change = |named_users: usize| Price::items(RECORDS_PER_CHANGE * (1 + named_users.min(MAX_USERS)));
        match self {
            // Reads.
            Self::Card { .. } => Price::lookups(1),
            Self::Directory { .. } => Price::lookups(MAX_NAME_MATCHES),
            Self::Contacts { .. }
            | Self::FriendRemarks { .. }
            | Self::HostedGroups { .. }
            | Self::Requests { .. }
            | Self::Hosted { .. }
            | Self::HostedMembers { .. }
            | Self::HostedPins { .. } => Price::default(),

            // Changes with which users protect themselves. A card says who may add the user as a friend.
            Self::FriendRemove { users } | Self::HostedRemove { users, .. } => {
                change(users.len()).protective()
            }
            Self::HostedLeave { .. } | Self::RequestAnswer { accept: false, .. } => change(0).protective(),
            Self::CardSet { .. } => change(0).with_bytes(TEXTS_BYTES).seen().protective(),

            // Other changes.
            Self::HostedCreate { users, .. } => {
                change(users.as_ref().map_or(0, Vec::len)).with_bytes(TEXTS_BYTES).seen()
            }
            Self::HostedSet { .. } | Self::FriendSet { .. } => change(0).with_bytes(TEXTS_BYTES).seen(),
            Self::HostedInvite { users, .. }
            | Self::HostedManagers { users, .. }
            | Self::HostedFollow { users, .. } => change(users.len()).seen(),
            Self::FriendAdd { .. }
            | Self::RequestAnswer { accept: true, .. }
            | Self::HostedJoin { .. }
            | Self::HostedDismiss { .. }
            | Self::HostedTransfer { .. }
            | Self::HostedMemberSet { .. }
            | Self::HostedRemark { .. }
            | Self::HostedPin { .. }
            | Self::HostedLink { .. } => change(0).seen(),
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        let within = |kind, target: &Arc<str>| Some(Conversation { kind, target: target.clone() });
        match self {
            Self::CardSet { set } => {
                let fields = [&mut set.birthday, &mut set.location, &mut set.email].into_iter().flatten();
                (None, plain_texts("hongyan:profile", fields.chain(set.attributes.values_mut())))
            }
            Self::FriendAdd { user, text } => {
                (within(Kind::Private, user), plain_texts("hongyan:request", text))
            }
            Self::HostedJoin { target, text, .. } => {
                (within(Kind::Group, target), plain_texts("hongyan:request", text))
            }

            Self::HostedCreate { name, set, .. } => {
                let mut texts = plain_texts("hongyan:group_name", [name]);
                texts.extend(set.iter_mut().flat_map(of_group));
                (within(Kind::Group, &Arc::default()), texts)
            }
            Self::HostedSet { target, set } => (within(Kind::Group, target), of_group(set)),
            Self::HostedMemberSet { target, set, .. } => (
                within(Kind::Group, target),
                plain_texts("hongyan:nickname", set.nickname.iter_mut().chain(&mut set.extra)),
            ),

            // Requests without a text that other users read. Only their writer reads remarks.
            Self::FriendSet { .. }
            | Self::HostedRemark { .. }
            | Self::Card { .. }
            | Self::Contacts { .. }
            | Self::Directory { .. }
            | Self::FriendRemarks { .. }
            | Self::HostedGroups { .. }
            | Self::FriendRemove { .. }
            | Self::Requests { .. }
            | Self::RequestAnswer { .. }
            | Self::Hosted { .. }
            | Self::HostedMembers { .. }
            | Self::HostedInvite { .. }
            | Self::HostedRemove { .. }
            | Self::HostedLeave { .. }
            | Self::HostedDismiss { .. }
            | Self::HostedTransfer { .. }
            | Self::HostedManagers { .. }
            | Self::HostedFollow { .. }
            | Self::HostedPin { .. }
            | Self::HostedPins { .. }
            | Self::HostedLink { .. } => Texts::default(),
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        let asker = Asker::new(session).ok_or_else(off)?;
        read(session, r, answer(asker, self))
    }
}

fn of_group(edit: &mut GroupEdit) -> Vec<Text<'_>> {
    let GroupEdit { name, introduction, announcement, attributes, portrait: _, permissions: _ } = edit;
    let profile = introduction.iter_mut().chain(announcement).chain(attributes.values_mut());

    let mut texts = plain_texts("hongyan:group_name", name);
    texts.extend(plain_texts("hongyan:group_profile", profile));
    texts
}

/// Answers a request about friends or hosted groups.
async fn answer(asker: Asker, request: ContactRequest) -> Result<Response> {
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
            return pins::set(&asker.session, &asker.hosted_conversation(&target).await?, id, on).await;
        }
        ContactRequest::HostedPins { target, after } => {
            let after = after.filter(|id| !id.is_empty()).map(|id| message_id("after", &id)).transpose()?;
            return pins::list(&asker.session, &asker.hosted_conversation(&target).await?, after).await;
        }
        ContactRequest::HostedLink { target, action } => {
            asker.link(&target, action.unwrap_or_default()).await
        }
    };

    Ok(Response::Fields(fields?))
}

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

/// The error for every request of an app that has not turned on contacts.
pub(super) fn off() -> ClientError {
    ClientError::new(
        Code::NotSupported,
        "this app has not turned on contacts and hosted groups (contacts.enabled)",
    )
}
