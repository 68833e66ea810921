//! How people get a token without a back end, and give it up: invitations and OpenID Connect. `docs/sign-in.md` describes them.
//!
//! | module | purpose |
//! | --- | --- |
//! | `settings` | the keys `oidc` and `profile` of an app |
//! | `invitations` | links that work once |
//! | `oidc`, `identity` | the code flow, and the user behind the claims. `hongyan-oidc` makes the requests |
//! | `sign_outs` | single tokens that were revoked |
//! | `routes`, `failure` | HTTP for the chat page |
//!
//! Invariants: no node keeps the state of an unfinished sign-in, so any node can finish it. Records are named after hashes, and contain
//! neither secrets nor user ids.

mod failure;
mod identity;
pub mod invitations;
mod oidc;
mod routes;
pub mod settings;
mod sign_outs;

pub use sign_outs::{SignOuts, sign_out_key};

use crate::{
    apps::SharedApps,
    calls::PeerCalls,
    config::Config,
    hub::Hub,
    log::FactKey,
    model::{NodeId, Timestamp, UserKey},
    read::permissions,
    token::{self, Claims},
};
use failure::{Failure, Reason};
use sha2::{Digest as _, Sha256};
use std::sync::Arc;

const DAY_US: u64 = 86_400_000_000;
/// Longest name of a user, in bytes.
pub const MAX_NAME: usize = 128;

/// See the module documentation.
pub struct SignIn {
    hub: Hub,
    apps: SharedApps,
    node: NodeId,
    calls: PeerCalls,
    /// `tokens.lifetime` in microseconds. 0: tokens never expire.
    lifetime: u64,
    ledger: Arc<invitations::Ledger>,
    providers: hongyan_oidc::Providers,
    /// The tokens that were signed out.
    pub sign_outs: SignOuts,
}

/// What the store knows about a user who may sign in.
struct Account {
    is_registered: bool,
    /// Whether name and picture were set, even to an empty text.
    has_name: bool,
    has_portrait: bool,
    /// Earlier tokens and invitations are revoked.
    valid_from: Timestamp,
}

/// Identifies a token or an invitation.
fn digest(user: &UserKey, issued: Timestamp) -> u128 {
    hash(&[&issued.0.to_be_bytes(), user.as_str().as_bytes()])
}

fn hash(parts: &[&[u8]]) -> u128 {
    let digest = Sha256::digest(parts.concat());
    u128::from_be_bytes(std::array::from_fn(|i| digest[i]))
}

impl SignIn {
    /// Answers other nodes from now on. Contacts no provider.
    #[must_use]
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, calls: &PeerCalls) -> Arc<Self> {
        Arc::new(Self {
            hub: hub.clone(),
            apps: apps.clone(),
            node: NodeId::of(&config.node),
            calls: calls.clone(),
            lifetime: u64::from(config.tokens.lifetime) * DAY_US,
            ledger: invitations::Ledger::new(hub, calls),
            providers: hongyan_oidc::Providers::default(),
            sign_outs: SignOuts::new(hub),
        })
    }

    /// Refuses users who are banned or deactivated.
    async fn account(&self, user: &UserKey) -> Result<Account, Failure> {
        let (user, now) = (user.clone(), self.hub.now());
        let read = self.hub.read(move |view| {
            let fact = |key: fn(UserKey) -> FactKey| view.store.fact(&key(user.clone()));
            let time = |key| fact(key).map(|fact| fact.and_then(|fact| fact.time()));
            let is_set = |key| fact(key).map(|fact| fact.is_some_and(|fact| fact.value.is_some()));
            let account = Account {
                is_registered: is_set(FactKey::Registered)?,
                has_name: is_set(FactKey::Name)?,
                has_portrait: is_set(FactKey::Portrait)?,
                valid_from: time(FactKey::TokensBefore)?.unwrap_or_default(),
            };
            Ok((account, time(FactKey::Banned)?, permissions::is_deactivated(view, &user)?))
        });
        match read.await? {
            (_, _, true) => Err(Failure::new(Reason::Deactivated, "the user is deactivated")),
            (_, Some(until), _) if until > now => Err(Failure::new(Reason::Banned, "the user is banned")),
            (account, ..) => Ok(account),
        }
    }

    /// A token like those of the server API.
    fn token(&self, user: &UserKey, issued: Timestamp) -> Result<String, Failure> {
        let unknown = || Failure::new(Reason::NotConfigured, "the app is unknown or disabled");
        let secret = self.apps.secret(user.app()).ok_or_else(unknown)?;
        let expires = (self.lifetime > 0).then(|| issued.plus(self.lifetime));
        Ok(token::issue(&secret, &Claims { user: user.clone(), issued, expires }))
    }
}
