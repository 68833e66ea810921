//! What the edge uses.

use super::Push;
use async_trait::async_trait;
use hongyan_core::{
    log::{Item, Vector},
    model::{UserId, UserKey},
    store::StoreError,
};
use hongyan_hub::{ActionError, Hub};
use hongyan_interfaces::push::{Ended, Invalid, Notifier, Registration, Removal};
use std::sync::Arc;

#[async_trait]
impl Notifier for Push {
    async fn public_key(&self) -> Result<String, ActionError> {
        Self::public_key(self).await
    }

    async fn validate(&self, app: &str, given: Registration) -> Result<Registration, Invalid> {
        Self::validate(self, app, given).await
    }

    async fn register(&self, hub: &Hub, user: &UserKey, new: Registration) -> Result<(), ActionError> {
        Self::register(self, hub, user, new).await
    }

    async fn registered_by(&self, user: &UserKey, device: &str) -> Result<Vec<Registration>, StoreError> {
        Self::registered_by(self, user, device).await
    }

    async fn is_held(&self, app: &str, address: &str) -> Result<bool, StoreError> {
        Self::is_held(self, app, address).await
    }

    async fn unregister(&self, user: &UserKey, device: &str, which: Removal) -> Result<(), ActionError> {
        Self::unregister(self, user, device, which).await
    }

    fn may_have_ended(&self, user: &UserKey) -> bool {
        Self::may_have_ended(self, user)
    }

    async fn ended_for(&self, user: &UserKey, device: &str) -> Result<Vec<Ended>, StoreError> {
        Self::ended_for(self, user, device).await
    }

    fn is_used(&self) -> bool {
        self.registered.is_used()
    }

    fn may_notify(&self, user: UserId) -> bool {
        self.registered.may_have(user)
    }

    fn seen(&self, user: UserId, cursor: &Vector) {
        self.seen.add(user, cursor);
    }

    fn ring(self: Arc<Self>, record: &Item) {
        Self::ring(self, record);
    }
}
