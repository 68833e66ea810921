//! Requests about other users, and about the user's own name and picture.

mod others;
pub(crate) mod profile;

use super::{
    cost::{MAX_NAME_MATCHES, NAME_BYTES, Price},
    fields::{MAX_SEARCH, PageSizes, page_size, users},
    tasks::{Converted, read, start},
    texts::{Texts, plain_texts},
    topics::{Topic, all},
};
use crate::{
    protocol::{UserRequest, errors::ClientError},
    session::Session,
};
use hongyan_core::{
    model::Kind,
    replica::Refused,
    rights::{Action, Rights, Rule},
};
use others::Blocking;
use std::sync::Arc;

/// Maximum number of users that a session can watch.
const MAX_WATCH: usize = 200;
/// Maximum number of users in a `users` request.
const MAX_USERS: usize = 100;

const FOUND_USERS_PAGE: PageSizes = PageSizes { default: 20, max: 50 };

impl Topic for UserRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            // A client needs these to show a chatroom.
            Self::Blocks | Self::IsBlocked(_) | Self::Profile | Self::Names { new_chat: false, .. } => Ok(()),
            Self::Names { ids, new_chat: true } => {
                ids.iter().try_for_each(|id| rights.check(Action::Write(Kind::Private, id)))
            }
            Self::Watch(_) => rights.check(Action::WatchPresence),
            Self::Find(..) => all(rights, &[Action::Contacts, Action::Guarded(Rule::Lookup)]),
            Self::Block(_) | Self::Unblock(_) => rights.check(Action::BlockOrReport),
            Self::SetProfile(..) => rights.check(Action::Profile),
        }
    }

    fn price(&self) -> Price {
        match self {
            Self::Blocks | Self::IsBlocked(_) | Self::Profile => Price::default(),
            Self::Names { ids, .. } | Self::Watch(ids) => Price::lookups(ids.len()),
            Self::Find(..) => Price::lookups(MAX_NAME_MATCHES),
            Self::Block(_) | Self::Unblock(_) => Price::items(1).protective().despite_backlog(),
            Self::SetProfile(..) => Price::items(1).with_bytes(NAME_BYTES).seen(),
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            Self::SetProfile(name, _) => (None, plain_texts("hongyan:user_name", name)),
            Self::Watch(_)
            | Self::Block(_)
            | Self::Unblock(_)
            | Self::Blocks
            | Self::IsBlocked(_)
            | Self::Names { .. }
            | Self::Find(..)
            | Self::Profile => Texts::default(),
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        match self {
            Self::Watch(ids) => {
                let users = users(session, "users", &ids, MAX_WATCH)?;
                // The request is numbered, so that only the newest one takes effect.
                let mut watches = session.watches.lock();
                *watches += 1;
                start(session, r, others::watch(session.clone(), r, *watches, users))
            }
            Self::Block(other) => {
                read(session, r, others::set_blocked(session.clone(), other, Blocking::Block))
            }
            Self::Unblock(other) => {
                read(session, r, others::set_blocked(session.clone(), other, Blocking::Unblock))
            }
            Self::Blocks => read(session, r, others::blocks(session.clone())),
            Self::IsBlocked(other) => read(session, r, others::is_blocked(session.clone(), other)),
            Self::Profile => read(session, r, profile::get(session.clone())),
            Self::SetProfile(name, portrait) => {
                read(session, r, profile::set(session.clone(), name, portrait))
            }
            Self::Names { ids, new_chat } => {
                let users = users(session, "ids", &ids, MAX_USERS)?;
                read(session, r, others::users(session.clone(), users, new_chat))
            }
            Self::Find(text, from, limit) => {
                if text.trim().is_empty() || text.len() > MAX_SEARCH {
                    return Err(ClientError::field("text", format_args!("must be 1 to {MAX_SEARCH} bytes")));
                }
                let limit = page_size(limit, FOUND_USERS_PAGE)?;
                read(session, r, others::find(session.clone(), text, from, limit))
            }
        }
    }
}
