//! Push notifications: the registrations of devices, and what users have seen.
//!
//! A *registration* says where a device gets notifications. It is *dead* once its push service has declared
//! it invalid.

use async_trait::async_trait;
use hongyan_core::{
    log::{Item, Vector},
    model::{DeviceId, Timestamp, UserId, UserKey},
    signature::Purpose,
    store::StoreError,
};
use hongyan_hub::{ActionError, Hub, apps::Secret};
use serde::{Deserialize, Serialize};
use std::{fmt, sync::Arc};

/// The push notifications of a node.
#[async_trait]
pub trait Notifier: Send + Sync {
    /// The public key with which browsers subscribe, in Base64 for URLs.
    async fn public_key(&self) -> Result<String, ActionError>;

    /// Checks the registration of a client, and returns it as it is stored.
    async fn validate(&self, app: &str, given: Registration) -> Result<Registration, Invalid>;

    /// Stores a valid registration. `hub` is the handle of the user's session.
    async fn register(&self, hub: &Hub, user: &UserKey, new: Registration) -> Result<(), ActionError>;

    /// The registrations of a device that are in effect.
    async fn registered_by(&self, user: &UserKey, device: &str) -> Result<Vec<Registration>, StoreError>;

    /// Whether this node knows a user of the app who has registered this address.
    async fn is_held(&self, app: &str, address: &str) -> Result<bool, StoreError>;

    /// Removes registrations. It is no error if there is none.
    async fn unregister(&self, user: &UserKey, device: &str, which: Removal) -> Result<(), ActionError>;

    /// `false` if [`Self::ended_for`] would return nothing. Reads nothing.
    fn may_have_ended(&self, user: &UserKey) -> bool;

    /// The dead registrations of which this device has to be told.
    async fn ended_for(&self, user: &UserKey, device: &str) -> Result<Vec<Ended>, StoreError>;

    /// Whether any user has a registration.
    fn is_used(&self) -> bool;

    /// `false` if this user has no registration. Reads nothing.
    fn may_notify(&self, user: UserId) -> bool;

    /// A visible page of `user` has acknowledged everything that `cursor` covers.
    fn seen(&self, user: UserId, cursor: &Vector);

    /// Notifies the users whom this node has just rung, without `push.delay`. `record` is that of the call,
    /// with its amendments. Returns at once. A repetition has no effect.
    fn ring(self: Arc<Self>, record: &Item);
}

/// A way to reach a device.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Service {
    /// The push service of a browser, or UnifiedPush.
    #[default]
    WebPush,
    /// Apple's service.
    Apns,
    /// Google's service.
    Fcm,
    /// A gateway with Matrix's API.
    Gateway,
}

impl Service {
    /// All services.
    pub const ALL: [Self; 4] = [Self::WebPush, Self::Apns, Self::Fcm, Self::Gateway];

    /// Its name in frames and metrics.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::WebPush => "webpush",
            Self::Apns => "apns",
            Self::Fcm => "fcm",
            Self::Gateway => "gateway",
        }
    }

    /// The field of a frame that has the address.
    #[must_use]
    pub const fn field(self) -> &'static str {
        match self {
            Self::WebPush => "endpoint",
            Self::Apns | Self::Fcm | Self::Gateway => "token",
        }
    }
}

/// Where and how a device gets notifications. Texts that do not apply are empty.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Registration {
    /// The service.
    pub service: Service,
    /// The endpoint of Web Push, or the device token. A secret.
    pub address: String,
    /// Web Push: the device's public key.
    pub p256dh: String,
    /// Web Push: the device's authentication secret.
    pub auth: String,
    /// Web Push: the public key of the cluster with which the device has subscribed.
    pub key: String,
    /// Web Push: the page that a click opens.
    pub url: String,
    /// The id of the application at the gateway, or its package name.
    pub app_id: String,
    /// APNs: whether the token is of the development environment.
    pub sandbox: bool,
    /// Whether notifications show neither names nor text.
    pub hide_preview: bool,
    /// The language of texts such as `[Image]`.
    pub language: String,
    /// The device that has registered. Empty if a single request has named none.
    pub device: DeviceId,
    /// When the device's latest token was issued. The registration ends with this token. `None` in
    /// registrations that earlier releases have stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token_issued: Option<Timestamp>,
    /// When the registration ends, if that token has a scope.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires: Option<Timestamp>,
    /// The [`fingerprint`] of the secret that has signed that token. The registration ends with this secret.
    /// `None` in registrations that earlier releases have stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signed_with: Option<u32>,
}

/// Tells the secrets of an app apart, without revealing them.
#[must_use]
pub fn fingerprint(secret: &Secret) -> u32 {
    // No token begins with this text.
    let [a, b, c, d, ..] = Purpose::Token.sign(secret.reveal(), "fingerprint");
    u32::from_be_bytes([a, b, c, d])
}

impl fmt::Debug for Registration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Registration").field("service", &self.service).finish_non_exhaustive()
    }
}

/// A registration that its push service has declared dead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ended {
    /// Its service.
    pub service: Service,
    /// Its endpoint or token.
    pub address: String,
    /// The device that has registered.
    pub device: DeviceId,
}

/// Which registrations a client removes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Removal {
    /// The registration with this endpoint or token, even if it belongs to another user of the app.
    Address(String),
    /// The registrations of the client's device.
    Device,
    /// All registrations of the user.
    All,
}

/// Why a registration is refused.
#[derive(Debug, thiserror::Error)]
pub enum Invalid {
    /// A field is invalid. The text continues the sentence that begins with its name.
    #[error("{0} {1}")]
    Field(&'static str, String),
    /// The operator has not set up the service.
    #[error("the service {} is not configured for this app, see docs/push.md", .0.word())]
    NotConfigured(Service),
    /// The key for Web Push cannot be read or created.
    #[error(transparent)]
    Store(#[from] ActionError),
}
