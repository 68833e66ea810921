//! Binds a push registration to the login token with which it is made.
//!
//! A registration ends when its token is revoked or signed out, or the app's secret is no longer valid. A
//! client registers again after each new token, which binds the registration to that one.

use super::Session;
use crate::protocol::errors::ClientError;
use hongyan_core::{model::UserId, rights::Action};
use hongyan_interfaces::push::{Registration, Removal, Service, fingerprint};

impl Session {
    /// Gives a registration the device and the token of this session, and the end that the token allows.
    pub(crate) fn bound_to_token(&self, registration: Registration) -> Registration {
        let expires = self.login.push_lifetime.map(|lifetime| lifetime.end(self.hub.level()));
        let device = self.client.device.clone();
        let signed_with = Some(fingerprint(&self.login.secret));
        Registration { device, signed_with, token_issued: Some(self.issued()), expires, ..registration }
    }

    /// Ends the native registrations of the device if the token of this session may not register. Web Push
    /// stays, because all pages of a site share it, and their tokens can differ.
    pub(super) async fn end_push_without_right(&self) -> Result<(), ClientError> {
        let push = self.edge.push();
        let user = &self.client.user;
        let device = &self.client.device;
        if self.rights().may(Action::Push) || !push.may_notify(UserId::of(user)) {
            return Ok(());
        }

        let registrations = push.registered_by(user, device).await?;
        for native in registrations.into_iter().filter(|one| one.service != Service::WebPush) {
            self.check_token().await?;
            push.unregister(user, device, Removal::Address(native.address)).await?;
        }
        Ok(())
    }
}
