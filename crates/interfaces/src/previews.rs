//! Previews of links.

use async_trait::async_trait;
use hongyan_core::model::UserId;
use std::sync::Arc;

/// Fetches what a linked page says about itself.
#[async_trait]
pub trait LinkPreviews: Send + Sync {
    /// `None` for every failure, so that a user learns nothing about the node's network. `peers` are the URLs
    /// and the addresses of the other nodes, which it never contacts.
    async fn fetch(&self, user: UserId, link: &str, peers: &[Arc<str>]) -> Option<Preview>;
}

/// What a page says about itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preview {
    /// Its title.
    pub title: String,
    /// Its description. Can be empty.
    pub text: String,
    /// A JPEG, PNG, GIF or WebP, as the site has sent it.
    pub picture: Option<Vec<u8>>,
}
