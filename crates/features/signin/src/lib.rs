//! How people get a token without a back end, and give it up: invitations, OpenID Connect and other devices.
//! `docs/sign-in.md` describes them.
//!
//! | module | purpose |
//! | --- | --- |
//! | `invitations` | links that work once |
//! | `oidc`, `identity` | the code flow, and the user behind the claims. `hongyan-oidc` makes the requests |
//! | `devices` | the list of a user's logins, and how one device adds another |
//! | `logout`, `sign_outs` | single tokens that are revoked, and their records |
//! | `allowance` | how many logins and logouts a client can cause |
//! | `routes`, `failure` | HTTP for the chat page |
//!
//! Invariants: no node keeps the state of an unfinished sign-in with an invitation or a provider, so any node
//! can finish it. The replicated records are named after hashes, and contain no secrets. Only those of
//! devices name a user.

mod allowance;
mod devices;
mod failure;
mod identity;
pub mod invitations;
mod logout;
mod oidc;
mod routes;
mod sign_outs;

pub use devices::{Device, Login, Via};
pub use failure::{Failure, Reason};
pub use identity::Claims as PersonClaims;
pub use oidc::Callback;
pub use sign_outs::{SignOuts, SignedOut};

use allowance::{Allowances, Payer};
use async_trait::async_trait;
use hongyan_config::Config;
use hongyan_core::{
    account::{Account, Denied, token_digest as digest},
    log::FactKey,
    model::{NodeId, Timestamp, UserKey},
    store::StoreError,
    time::DAY,
    token::{self, Claims, Verified},
};
use hongyan_hub::{Hub, ReadQuota, apps::SharedApps, peer_calls::PeerCalls};
use hongyan_interfaces::sign_in::{MAX_NAME, SignIns};
use hongyan_support::permits::Permits;
use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};
use std::{
    net::IpAddr,
    sync::Arc,
    time::{Duration, Instant},
};

/// Lists of devices that a node reads at a time.
const LIST_READS: usize = 2;
/// Milliseconds per second that these reads can take.
const LIST_TIME: u32 = 250;
/// Sign-ins of one address that wait for providers at a time.
const EXCHANGES_PER_ADDRESS: usize = 32;
/// Days until a login from a provider expires, unless `tokens.lifetime` is set. The provider is asked only at
/// a sign-in, so this bounds how long a person stays whom it has removed.
const PROVIDER_LOGIN_DAYS: u32 = 30;

/// The sign-ins, devices and logouts at one node.
pub struct SignIn {
    hub: Hub,
    /// The hub with the quota for lists of devices.
    listing: Hub,
    /// Lets each user wait for the quota of `listing` with only one list at a time.
    listers: Permits<UserKey, 1>,
    /// Held from the check of a user's login or logout until its record is written, so that parallel requests
    /// write it once.
    writers: Permits<UserKey, 1>,
    allowances: Mutex<Allowances>,
    apps: SharedApps,
    node: NodeId,
    calls: PeerCalls,
    /// `tokens.lifetime`. Zero: only logins from a provider expire.
    lifetime: Duration,
    ledger: Arc<invitations::Ledger>,
    providers: hongyan_oidc::Providers,
    exchanges: Permits<IpAddr, EXCHANGES_PER_ADDRESS>,
    adding: devices::Adding,
    /// The tokens that were signed out.
    pub sign_outs: SignOuts,
}

/// What the store knows about a user who may sign in.
struct AccountState {
    is_registered: bool,
    /// Whether name and picture were set, even to an empty text.
    has_name: bool,
    has_portrait: bool,
    /// Earlier tokens and invitations are revoked.
    valid_from: Timestamp,
}

/// The first 128 bits of the SHA-256 of the joined parts.
fn hash(parts: &[&[u8]]) -> u128 {
    let digest = Sha256::digest(parts.concat());
    u128::from_be_bytes(std::array::from_fn(|i| digest[i]))
}

#[async_trait]
impl SignIns for SignIn {
    fn providers(&self) -> Vec<serde_json::Value> {
        Self::providers(self)
    }

    fn is_signed_out(&self, user: &UserKey, issued: Timestamp) -> bool {
        self.sign_outs.contains(user, issued)
    }

    async fn login_end(&self, token: &Verified) -> Result<Option<Timestamp>, StoreError> {
        if token.claims.expires.is_none() {
            return Ok(None);
        }
        Ok(self.login_of(token).await?.and(token.claims.expires))
    }
}

impl SignIn {
    /// Answers other nodes from now on. Contacts no provider.
    #[must_use]
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, calls: &PeerCalls) -> Arc<Self> {
        let this = Arc::new(Self {
            hub: hub.clone(),
            listing: hub.with_quota(Arc::new(ReadQuota::new(LIST_READS, LIST_TIME))),
            listers: Permits::default(),
            writers: Permits::default(),
            allowances: Mutex::default(),
            apps: apps.clone(),
            node: NodeId::of(&config.node),
            calls: calls.clone(),
            lifetime: config.tokens.lifetime * DAY,
            ledger: invitations::Ledger::new(hub, calls),
            providers: hongyan_oidc::Providers::default(),
            exchanges: Permits::default(),
            adding: devices::Adding::default(),
            sign_outs: SignOuts::new(hub),
        });
        this.answer_steps();
        this
    }

    /// A node that is starting may lack bans and used invitations.
    fn require_ready(&self) -> Result<(), Failure> {
        match self.hub.why_not_ready() {
            Some(why) => Err(Failure::new(Reason::Busy, format!("{why}. Try again in a moment"))),
            None => Ok(()),
        }
    }

    /// Counts a request that leaves records, unless one of its payers has reached a limit.
    fn charge(&self, payers: &[Payer]) -> Result<(), Failure> {
        self.allowances.lock().charge(payers, Instant::now())
    }

    /// Refuses users who are banned, deactivated or removed.
    async fn account(&self, user: &UserKey) -> Result<AccountState, Failure> {
        let user = user.clone();
        let now = self.hub.now();
        let read = self.hub.read(move |view| {
            let is_set = |key: fn(UserKey) -> FactKey| {
                view.store.fact(&key(user.clone())).map(|fact| fact.is_some_and(|fact| fact.value.is_some()))
            };
            let account = Account::read(view, &user)?;
            let known = AccountState {
                is_registered: is_set(FactKey::Registered)?,
                has_name: is_set(FactKey::Name)?,
                has_portrait: is_set(FactKey::Portrait)?,
                valid_from: account.valid_from.unwrap_or_default(),
            };
            Ok((known, account.denies(now)))
        });

        match read.await? {
            (known, None) => Ok(known),
            (_, Some(why @ (Denied::Deactivated | Denied::Removed))) => {
                Err(Failure::new(Reason::Deactivated, why.to_string()))
            }
            (_, Some(why @ (Denied::Banned(_) | Denied::Revoked))) => {
                Err(Failure::new(Reason::Banned, why.to_string()))
            }
        }
    }

    /// The expiry of a token that is issued at this time.
    fn expiry(&self, issued: Timestamp) -> Option<Timestamp> {
        (!self.lifetime.is_zero()).then(|| issued.plus(self.lifetime))
    }

    /// Issues a token like those of the server API, and records it as a device. Its lifetime begins at
    /// `created`.
    async fn log_in(
        &self,
        user: &UserKey,
        issued: Timestamp,
        created: Timestamp,
        via: Via,
        label: String,
    ) -> Result<String, Failure> {
        let unknown = || Failure::new(Reason::NotConfigured, "the app is unknown or disabled");
        let secret = self.apps.secret(user.app()).ok_or_else(unknown)?;
        let expires = match via {
            Via::Provider => self.expiry(created).or(Some(created.plus(DAY * PROVIDER_LOGIN_DAYS))),
            Via::Invitation | Via::Device => self.expiry(created),
        };

        let claims = Claims { user: user.clone(), issued, expires };
        self.remember(user, Login::new(&claims, &secret, via, label, created)).await;
        Ok(token::issue(&secret, &claims))
    }
}
