//! Writes facts, such as the name of a user or a ban. The value `None` is a *removal*.

use super::Hub;
use hongyan_core::{
    contacts::Event,
    log::{FactKey, FactValue},
    model::{NodeId, Timestamp, UserKey},
    replica::{Refused, Request},
    store::{Space, Store as _, StoreError},
};
use std::sync::Arc;

/// Why an action of the hub failed. If it makes several changes, some of them may have been stored.
#[derive(Debug, thiserror::Error)]
pub enum ActionError {
    /// The store cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The change was refused.
    #[error(transparent)]
    Refused(#[from] Refused),
}

impl From<ActionError> for Refused {
    fn from(why: ActionError) -> Self {
        match why {
            ActionError::Store(error) => error.into(),
            ActionError::Refused(why) => why,
        }
    }
}

impl Hub {
    /// Sets facts and returns when they are on disk. Skips unchanged names, pictures and registrations. Other
    /// facts are written even if they seem unchanged, because another node may have changed them without this
    /// node knowing it yet.
    ///
    /// A full store refuses new values, but still accepts removals. If a new value replaces a fact with
    /// another key, list it before the removal of that fact: the removal is then skipped if the new value is
    /// refused.
    pub async fn set(&self, facts: Vec<(FactKey, Option<FactValue>)>) -> Result<(), ActionError> {
        let mut requests = self.requests_to_set(facts).await?;

        // On a full store, the first removal and all requests after it form a second call. That call is made
        // only if the first one has succeeded.
        let is_removal = |(_, request): &(_, Request)| matches!(request, Request::Set { value: None, .. });
        let is_full = self.erasing().space() != Space::Free;
        let from_first_removal = match requests.iter().position(is_removal) {
            Some(index) if is_full => requests.split_off(index),
            _ => Vec::new(),
        };

        for part in [requests, from_first_removal] {
            for answer in self.call_all(part).await {
                answer?;
            }
        }
        Ok(())
    }

    /// The requests that write these facts, except for unchanged names, pictures and registrations.
    pub(crate) async fn requests_to_set(
        &self,
        facts: Vec<(FactKey, Option<FactValue>)>,
    ) -> Result<Vec<(UserKey, Request)>, StoreError> {
        let read = self.read(move |view| {
            let with_known =
                |(key, value): (FactKey, _)| view.store.fact(&key).map(|known| (key, value, known));
            facts.into_iter().map(with_known).collect::<Result<Vec<_>, _>>()
        });

        let mut requests = Vec::new();
        for (key, value, known) in read.await? {
            // The new fact gets a later timestamp than `replaces`, so it wins even if this node's clock is
            // behind.
            let replaces = known.as_ref().map_or(Timestamp::ZERO, |fact| fact.at);
            let is_profile = matches!(key, FactKey::Name(_) | FactKey::Portrait(_) | FactKey::Registered(_));
            if is_profile && known.and_then(|fact| fact.value) == value {
                continue;
            }
            requests.push((key.user().clone(), Request::Set { key, value, replaces }));
        }
        Ok(requests)
    }

    /// Removes lost nodes from the cluster, so that no node waits for them. One that returns is a member again.
    pub async fn forget_all(&self, nodes: &[NodeId]) -> Result<(), Refused> {
        let fact = |node: &NodeId| (FactKey::Forgotten(*node), Some(FactValue::Time(self.now())));
        Ok(self.set(nodes.iter().map(fact).collect()).await?)
    }

    /// Registers a user, unless this has already been done, and sets the name and picture that are given.
    pub async fn register(
        &self,
        user: &UserKey,
        name: Option<Arc<str>>,
        portrait: Option<Arc<str>>,
    ) -> Result<(), ActionError> {
        let key = FactKey::Registered(user.clone());
        let registered = {
            let key = key.clone();
            self.read(move |view| view.store.fact(&key)).await?
        };
        if registered.is_some_and(|fact| fact.value.is_some()) {
            return self.rename_user(user, None, name, portrait).await;
        }

        let mut facts = vec![(key, Some(FactValue::Time(self.now())))];
        facts.extend(name_facts(user, name, portrait));
        self.set(facts).await
    }

    /// Sets the name and picture that are given. `by` is the user who makes the change. It is named in
    /// the event that tells the app's back end of the change.
    pub async fn rename_user(
        &self,
        user: &UserKey,
        by: Option<&UserKey>,
        name: Option<Arc<str>>,
        portrait: Option<Arc<str>>,
    ) -> Result<(), ActionError> {
        let mut requests = self.requests_to_set(name_facts(user, name, portrait).collect()).await?;
        if !requests.is_empty() && self.wants_events(user.app()) {
            requests.push(Event::profile_changed(user).request(user.app(), by, self.new_id()));
        }
        Ok(self.write(requests).await?)
    }
}

fn name_facts(
    user: &UserKey,
    name: Option<Arc<str>>,
    portrait: Option<Arc<str>>,
) -> impl Iterator<Item = (FactKey, Option<FactValue>)> {
    let texts = [(FactKey::Name(user.clone()), name), (FactKey::Portrait(user.clone()), portrait)];
    texts.into_iter().filter_map(|(key, text)| Some((key, Some(FactValue::Text(text?)))))
}
