//! Limits the concurrent work of each user or address.
//!
//! Further work waits in that user's own queue, so it does not delay others at the disk, the store or the
//! links.

use hongyan_core::model::UserKey;
use hongyan_http_server::connections::network;
use hongyan_support::permits::Permits;
use std::net::IpAddr;

/// For whom work is done.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Payer {
    /// A user, or the back end of an app.
    User(UserKey),
    /// The sender of a request without a token.
    Network(IpAddr),
    /// This node, for copies and backups.
    Node,
}

impl Payer {
    pub fn user(user: &UserKey) -> Self {
        Self::User(user.clone())
    }

    pub fn address(address: IpAddr) -> Self {
        Self::Network(network(address))
    }
}

#[derive(Default)]
pub(super) struct Shares {
    /// Pages of a list of files.
    pub lists: Permits<UserKey, 1>,
    /// Uploads to disk that begin.
    pub announcements: Permits<UserKey, 1>,
    /// Uploads to disk that are checked and completed.
    pub completions: Permits<UserKey, 4>,
    /// Calls and transfers to other nodes.
    pub peers: Permits<Payer, 8>,
    /// Requests to the bucket.
    pub bucket: Permits<UserKey, 16>,
    /// Pictures that are decoded. All users share this, because each picture can take much memory.
    pub thumbnails: Permits<(), 1>,
}
