//! All sessions of this node, with limits per user and per address.

use super::{Client, Session, open::SIGNED_OUT};
use crate::{Edge, protocol::errors::Code, session::End};
use hongyan_config::Limits;
use hongyan_core::{account::token_digest, model::UserKey, replica::SessionId};
use hongyan_http_server::connections::network;
use hongyan_support::throttle::Throttle;
use parking_lot::Mutex;
use std::{
    collections::{BTreeSet, HashMap},
    net::IpAddr,
    sync::Arc,
};

/// Which limit a new session would exceed.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum LimitExceeded {
    /// `limits.sessions_per_user`.
    #[error("the user has too many sessions")]
    User,
    /// `limits.sessions_per_address`.
    #[error("there are too many sessions from this address")]
    Address,
}

#[derive(Default)]
struct Sessions {
    all: HashMap<SessionId, Arc<Session>>,
    /// The sessions by the low half of their token's digest, so that a logout finds them without a scan.
    by_token: BTreeSet<(u64, SessionId)>,
    per_user: HashMap<UserKey, Vec<Arc<Session>>>,
    per_network: HashMap<IpAddr, usize>,
    warnings: Throttle,
}

/// The open sessions of this node.
pub struct SessionRegistry {
    sessions: Mutex<Sessions>,
    max_per_user: usize,
    max_per_address: usize,
}

impl SessionRegistry {
    pub fn new(limits: &Limits) -> Self {
        Self {
            sessions: Mutex::default(),
            max_per_user: limits.sessions_per_user,
            max_per_address: limits.sessions_per_address,
        }
    }

    /// Adds a session, unless that would exceed a limit.
    pub fn add(&self, session: &Arc<Session>) -> Result<(), LimitExceeded> {
        let Client { user, device, .. } = &session.client;
        let network = network(session.client.address);
        let token = token_key(session);
        let mut sessions = self.sessions.lock();

        let of_user = sessions.per_user.get(user).map_or_default(Vec::as_slice);
        if of_user.len() >= self.max_per_user {
            // A device may connect again while its old session is still being closed. Even that ends at twice
            // the limit, which allows one replacement for each session.
            let is_reconnect = of_user.iter().any(|open| open.client.device == *device);
            if !is_reconnect || of_user.len() >= 2 * self.max_per_user {
                return Err(LimitExceeded::User);
            }
        }

        let of_network = sessions.per_network.get(&network).copied().unwrap_or_default();
        // A limit of 0 means no limit.
        if self.max_per_address > 0 && of_network >= self.max_per_address {
            if sessions.warnings.try_acquire() {
                tracing::warn!(
                    address = %network,
                    "sessions are refused because of limits.sessions_per_address. If this is a reverse \
                     proxy, it has to be in proxy.trusted and to set proxy.header"
                );
            }
            return Err(LimitExceeded::Address);
        }

        sessions.per_user.entry(user.clone()).or_default().push(session.clone());
        *sessions.per_network.entry(network).or_default() += 1;
        sessions.by_token.insert(token);
        sessions.all.insert(session.id, session.clone());
        Ok(())
    }

    /// Removes a session. Returns `false` if it was removed before.
    pub fn remove(&self, session: &Session) -> bool {
        let token = token_key(session);
        let mut sessions = self.sessions.lock();
        if sessions.all.remove(&session.id).is_none() {
            return false;
        }
        sessions.by_token.remove(&token);
        if let Some(of_user) = sessions.per_user.get_mut(&session.client.user) {
            of_user.retain(|open| open.id != session.id);
            if of_user.is_empty() {
                sessions.per_user.remove(&session.client.user);
            }
        }
        decrement(&mut sessions.per_network, &network(session.client.address));
        true
    }

    pub fn get(&self, id: SessionId) -> Option<Arc<Session>> {
        self.sessions.lock().all.get(&id).cloned()
    }

    pub fn len(&self) -> usize {
        self.sessions.lock().all.len()
    }

    /// A snapshot of all sessions.
    pub fn all(&self) -> Vec<Arc<Session>> {
        self.sessions.lock().all.values().cloned().collect()
    }

    /// The sessions whose token may have this digest.
    fn of_token(&self, digest: u128) -> Vec<Arc<Session>> {
        let key = digest as u64;
        let sessions = self.sessions.lock();
        let matching = sessions.by_token.range((key, SessionId(0))..=(key, SessionId(u64::MAX)));
        matching.filter_map(|(_, id)| sessions.all.get(id).cloned()).collect()
    }
}

fn token_key(session: &Session) -> (u64, SessionId) {
    (token_digest(&session.client.user, session.issued()) as u64, session.id)
}

impl Edge {
    /// Ends the sessions of the token with this [digest](token_digest), if it is signed out.
    pub fn end_sessions_of_token(&self, digest: u128) {
        for session in self.registry.of_token(digest).iter().filter(|session| session.is_signed_out()) {
            session.end(End::Code(Code::TokenExpired), SIGNED_OUT);
        }
    }
}

fn decrement<K: std::hash::Hash + Eq>(counts: &mut HashMap<K, usize>, key: &K) {
    if let Some(count) = counts.get_mut(key) {
        *count -= 1;
        if *count == 0 {
            counts.remove(key);
        }
    }
}
