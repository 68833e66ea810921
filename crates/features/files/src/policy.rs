//! What the policy of an app and the scope of a token mean for files. [`hongyan_core::rights`] has the rules.
//!
//! The guests at one IP address share a daily limit.

use super::{
    Code, FileError, Files, Result, media,
    record::{Stored, is_back_end},
    source::{self, Source},
};
use hongyan_core::{
    account::Account,
    model::{Timestamp, UserKey},
    replica::Refused,
    rights::{Daily, Policy, Rule},
};
use hongyan_http_server::connections::network;
use parking_lot::Mutex;
use std::{collections::HashMap, net::IpAddr};

/// A smaller upload of a guest counts as this many bytes, because each also has records.
const MIN_COUNTED: u64 = 64 << 10;

/// Who sends the bytes of a file. No policy binds a back end, even if it names a user as the owner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Sender {
    #[default]
    Client,
    BackEnd,
    /// An import. It has the limits of a client, and its files do not count as usage.
    Import,
}

/// What the guests of each app and address have uploaded at this node.
#[derive(Default)]
pub(super) struct Guests(Mutex<HashMap<(String, IpAddr), Daily>>);

impl Guests {
    /// Counts an upload, unless the guests at this address would exceed their limit. `now` is monotonic.
    pub fn add(&self, app: &str, address: IpAddr, policy: &Policy, size: u64, now: Timestamp) -> Result<()> {
        let size = size.max(MIN_COUNTED);
        let mut all = self.0.lock();
        let used = all.entry((app.into(), network(address))).or_default();
        if Some(used.sum(now).saturating_add(size)) > policy.for_address().daily_uploads {
            let why = Refused::Policy(Rule::DailyUploads);
            let message = format!("{why}. The guests at one address share this limit");
            return Err(FileError::new(Code::Policy(Rule::DailyUploads), message).retry_after(used.wait(now)));
        }
        used.add(now, size);
        Ok(())
    }

    pub fn forget_unused(&self, now: Timestamp) {
        self.0.lock().retain(|_, used| used.sum(now) > 0);
    }
}

impl Files {
    /// The policy for the files of `owner`. None applies to a back end.
    pub(super) fn policy(&self, owner: &UserKey) -> Policy {
        if is_back_end(owner) {
            return Policy::default();
        }
        let apps = self.apps.now();
        apps.get(owner.app()).map_or_default(|app| app.policy)
    }

    pub(super) fn upload_policy(&self, owner: &UserKey, sender: Sender) -> Policy {
        if sender == Sender::BackEnd { Policy::default() } else { self.policy(owner) }
    }

    /// Fails if the sender of a file may not publish one of its type.
    pub(super) fn check_type(&self, stored: &Stored, sender: Sender) -> Result<()> {
        if self.upload_policy(&stored.owner, sender).forbids(Rule::AnyFile)
            && !media::is_media(&stored.media_type)
        {
            return Err(Refused::Policy(Rule::AnyFile).into());
        }
        Ok(())
    }

    /// Like [`Self::check_type`], for a file of `size` bytes that begins with `head`, so that the rest need
    /// not be sent.
    pub(super) fn check_head(&self, owner: &UserKey, sender: Sender, head: &[u8], size: u64) -> Result<()> {
        if self.upload_policy(owner, sender).forbids(Rule::AnyFile) && !media::may_be_media(head, size) {
            return Err(Refused::Policy(Rule::AnyFile).into());
        }
        Ok(())
    }

    /// Runs [`Self::check_head`] on the first bytes of a stream, and returns the whole stream.
    pub(super) async fn check_stream<'a>(
        &self,
        owner: &UserKey,
        sender: Sender,
        bytes: &'a mut Source<'_>,
        size: u64,
    ) -> Result<Source<'a>> {
        if !self.upload_policy(owner, sender).forbids(Rule::AnyFile) {
            return Ok(Box::pin(bytes));
        }
        let (head, all) = source::peek(bytes, media::HEAD as usize).await?;
        self.check_head(owner, sender, &head, size)?;
        Ok(all)
    }

    /// The name under which a file is downloaded. A picture can contain a script, which runs if it is saved
    /// as `photo.bat`.
    pub(super) fn harmless_name(&self, stored: &Stored, name: String) -> String {
        let is_limited =
            self.policy(&stored.owner).forbids(Rule::AnyFile) && media::is_media(&stored.media_type);
        if is_limited { media::media_name(name, &stored.media_type) } else { name }
    }

    /// In a public app, the links of a user's files end while the user is removed.
    pub(super) async fn check_owner(&self, stored: &Stored) -> Result<()> {
        if !self.policy(&stored.owner).is_public {
            return Ok(());
        }

        let owner = stored.owner.clone();
        if self.hub.read(move |view| Account::read(view, &owner)).await?.is_removed {
            return Err(FileError::new(Code::Gone, "the user who has uploaded this file was removed"));
        }
        Ok(())
    }
}
