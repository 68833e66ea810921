//! Sign-in without a back end.

use async_trait::async_trait;
use hongyan_core::{
    model::{Timestamp, UserKey},
    store::StoreError,
    token::Verified,
};
use serde_json::Value;

/// Longest name of a user, in bytes.
pub const MAX_NAME: usize = 128;

/// The OpenID Connect providers of apps, and the tokens that were signed out.
#[async_trait]
pub trait SignIns: Send + Sync {
    /// The apps that have a provider, for the page's buttons.
    fn providers(&self) -> Vec<Value>;

    /// Whether the user's token with this time of issue was signed out.
    fn is_signed_out(&self, user: &UserKey, issued: Timestamp) -> bool;

    /// When a token expires that a node has issued to a device. Its sessions and push registrations end then.
    /// `None` if it never expires, or is from a back end.
    async fn login_end(&self, token: &Verified) -> Result<Option<Timestamp>, StoreError>;
}
