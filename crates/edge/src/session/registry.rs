//! All sessions of this node, with limits per user and per address.

use super::Session;
use hongyan_config::Limits;
use hongyan_core::{model::UserKey, replica::SessionId};
use hongyan_http_server::connections::network;
use hongyan_support::throttle::Throttle;
use parking_lot::Mutex;
use std::{collections::HashMap, net::IpAddr, sync::Arc};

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
    per_user: HashMap<UserKey, usize>,
    per_network: HashMap<IpAddr, usize>,
    warnings: Throttle,
}

/// See the module documentation.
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
        let (user, device) = (&session.client.user, &session.client.device);
        let network = network(session.client.address);
        let mut sessions = self.sessions.lock();
        let of_user = sessions.per_user.get(user).copied().unwrap_or_default();
        if of_user >= self.max_per_user {
            // A device may connect again while its old session is still being closed.
            let is_known =
                sessions.all.values().any(|of| of.client.user == *user && of.client.device == *device);
            if !is_known || of_user >= 2 * self.max_per_user {
                return Err(LimitExceeded::User);
            }
        }
        let of_network = sessions.per_network.get(&network).copied().unwrap_or_default();
        if self.max_per_address > 0 && of_network >= self.max_per_address {
            if sessions.warnings.allows() {
                tracing::warn!(
                    address = %network,
                    "sessions are refused because of limits.sessions_per_address. If this is a reverse proxy, it has to be in proxy.trusted and to set proxy.header"
                );
            }
            return Err(LimitExceeded::Address);
        }
        *sessions.per_user.entry(user.clone()).or_default() += 1;
        *sessions.per_network.entry(network).or_default() += 1;
        sessions.all.insert(session.id, session.clone());
        Ok(())
    }

    /// Removes a session. Returns `false` if it was removed before.
    pub fn remove(&self, session: &Session) -> bool {
        let mut sessions = self.sessions.lock();
        if sessions.all.remove(&session.id).is_none() {
            return false;
        }
        decrement(&mut sessions.per_user, &session.client.user);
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
}

fn decrement<K: std::hash::Hash + Eq>(counts: &mut HashMap<K, usize>, key: &K) {
    if let Some(count) = counts.get_mut(key) {
        *count -= 1;
        if *count == 0 {
            counts.remove(key);
        }
    }
}
