//! Registers the users of JWTs, for whom the back end has made no call. The token's *introduction* has their
//! name and portrait.
//!
//! A *visitor* is such a user who is not stored yet. A visitor who only looks stores nothing. The user of a
//! token with a scope is therefore registered at the first message, reaction or report, unless the scope lets
//! the user have contacts.

use super::Session;
use hongyan_core::{
    account,
    log::{FactKey, FactValue},
    model::{Timestamp, UserKey},
    read::{self, View},
    replica::{Refused, Request},
    rights::Action,
    store::StoreError,
    token::Introduction,
};
use std::sync::atomic::Ordering;

/// Why a session stores its user.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Occasion {
    /// The session begins.
    Login,
    /// The user sends a message, makes a change that others see, or files a report.
    Write,
}

impl Session {
    /// Whether the user of a JWT may not be registered yet.
    pub(crate) fn is_unregistered(&self) -> bool {
        self.login.introduction.is_some() && !self.is_registered.load(Ordering::Relaxed)
    }

    /// Stores what a JWT says about its user. Stores nothing for a visitor who needs no account yet, or if
    /// the token is no longer admitted.
    pub(crate) async fn register_user(&self, occasion: Occasion) -> Result<(), Refused> {
        let Some(introduction) = self.login.introduction.as_deref().cloned() else { return Ok(()) };
        let needs_account = occasion == Occasion::Write || self.rights().may(Action::Contacts);
        let user = self.client.user.clone();
        let issued = self.issued();
        let now = self.hub.now();

        let read = self.hub.read(move |view| {
            let is_registered = read::profile(view, &user)?.registered.is_some();
            let stays_visitor = !is_registered && !needs_account;
            if stays_visitor || account::denies_token(view, &user, issued, now)?.is_some() {
                return Ok(None);
            }

            let mut requests = Vec::new();
            if !is_registered {
                requests.push((user.clone(), registration(view, &user, now)?));
            }
            requests.extend(profile_changes(view, &user, introduction)?);
            Ok(Some(requests))
        });

        let Some(requests) = read.await? else { return Ok(()) };
        for answer in self.hub.call_all(requests).await {
            answer?;
        }
        self.is_registered.store(true, Ordering::Relaxed);
        Ok(())
    }
}

/// The request that registers a user.
fn registration(view: View<'_>, user: &UserKey, now: Timestamp) -> Result<Request, StoreError> {
    let key = FactKey::Registered(user.clone());
    let replaces = view.store.fact(&key)?.map_or(Timestamp::ZERO, |fact| fact.at);
    Ok(Request::Set { key, value: Some(FactValue::Time(now)), replaces })
}

/// The requests that store the name and the portrait of a token, where they are newer than the stored ones.
///
/// These facts have the time of the token, so that an old token undoes no later change.
fn profile_changes(
    view: View<'_>,
    user: &UserKey,
    introduction: Introduction,
) -> Result<Vec<(UserKey, Request)>, StoreError> {
    let Introduction { name, portrait, created } = introduction;
    let fields = [(FactKey::Name(user.clone()), name), (FactKey::Portrait(user.clone()), portrait)];

    let mut requests = Vec::new();
    for (key, text) in fields {
        let Some(text) = text else { continue };
        let stored = view.store.fact(&key)?;
        if stored.is_none_or(|stored| stored.at < created && stored.text() != Some(&text)) {
            requests.push((user.clone(), Request::Revise(key, FactValue::Text(text), created)));
        }
    }
    Ok(requests)
}
