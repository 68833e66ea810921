//! A user's devices: the tokens that nodes have issued at a sign-in, called *logins*, and that are still
//! valid. Each has a replicated record. Its time of issue identifies a token among those of its user.
//!
//! A token is valid with or without a record. The record lists the token as a device, lets it manage devices,
//! and ends its sessions when it expires. A token without a record counts as that of a back end.

mod adding;
mod code;
mod label;
mod login;
mod offers;
mod qr;

pub(crate) use adding::{Adding, Progress};
pub(crate) use label::label;
pub use login::{Login, Via};

use crate::{
    SignIn,
    failure::{Failure, Reason},
};
use hongyan_core::{
    account::{Account, denies_token},
    log::Table,
    model::{Timestamp, UserKey},
    read::records::{self, Record},
    replica::Refused,
    store::StoreError,
    token::{Claims, Verified},
};
use hongyan_hub::{
    Hub,
    apps::{App, Secret},
};
use std::{cmp::Reverse, sync::Arc, time::Duration};

/// How long a sign-in waits for its record.
const RECORD_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a change waits for the linked nodes.
const SPREAD_TIME: Duration = Duration::from_secs(1);
/// Records of ended logins that one sign-in removes.
const MAX_PRUNED: usize = 100;
/// Devices in a response.
const MAX_LISTED: usize = 200;

/// The records of a user's logins.
struct Logins {
    /// Those that have not ended. Includes those signed with a secret that this node does not know, because
    /// it may not have the app's new secret yet.
    current: Vec<Record<Login>>,
    /// Those that have ended for good.
    ended: Vec<Record<Login>>,
}

/// A login that is valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Device {
    /// Identifies the device. It is not a secret.
    pub id: Arc<str>,
    /// Its record.
    pub login: Login,
}

/// The owner of a valid token.
pub(crate) struct Caller {
    pub claims: Claims,
    /// The secret that has signed the token.
    secret: Secret,
    /// The user's earlier tokens are revoked.
    valid_from: Timestamp,
    /// `None` for the token of a back end.
    via: Option<Via>,
}

impl Caller {
    pub fn can_add(&self) -> bool {
        self.via.is_some_and(Via::can_add)
    }
}

/// Shortens a list to [`MAX_LISTED`] devices, among them the one with the time of issue `current`. Returns
/// how many it has removed.
fn shorten(devices: &mut Vec<Device>, current: Timestamp) -> usize {
    let before = devices.len();
    let position = devices.iter().position(|device| device.login.issued == current);
    if let Some(position) = position.filter(|position| *position >= MAX_LISTED) {
        devices.swap(position, MAX_LISTED - 1);
    }
    devices.truncate(MAX_LISTED);
    before - devices.len()
}

impl SignIn {
    /// All devices of a user, the newest first.
    pub async fn devices(&self, user: &UserKey) -> Result<Vec<Device>, StoreError> {
        let _alone = self.listers.acquire(user.clone()).await;
        let Logins { current, .. } = self.logins(&self.listing, user).await?;
        let apps = self.apps.now();
        let secrets: Vec<_> = apps.get(user.app()).into_iter().flat_map(App::secrets).collect();
        let mut devices: Vec<_> = current
            .into_iter()
            .filter(|record| secrets.iter().any(|secret| record.value.is_signed_with(user, secret.reveal())))
            .map(|record| Device { id: record.name, login: record.value })
            .collect();
        devices.sort_by_key(|device| Reverse(device.login.created));
        Ok(devices)
    }

    /// Revokes the token of a device, which ends its sessions and push registrations. Returns `false` if this
    /// node does not know the device. It can be repeated.
    pub async fn sign_out_device(&self, user: &UserKey, id: &str) -> Result<bool, Refused> {
        let Ok(digest) = u128::from_str_radix(id, 16) else { return Ok(false) };
        let alone = self.writers.acquire(user.clone()).await;
        let Some(login) = self.hub.record::<Login>(Table::LOGINS, user, &format!("{digest:032x}")).await?
        else {
            return Ok(self.sign_outs.contains_digest(digest));
        };

        if !self.sign_outs.contains(user, login.issued) {
            self.revoke(user, login.issued, None).await?;
            drop(alone);
            self.spread().await;
        }
        Ok(true)
    }

    /// Revokes the user's token with this time of issue. The revocation is stored until `ends`, or for good.
    pub(crate) async fn revoke(
        &self,
        user: &UserKey,
        issued: Timestamp,
        ends: Option<Timestamp>,
    ) -> Result<(), Refused> {
        self.sign_outs.add(user, issued, ends).await?;
        self.forget(user, issued).await;
        Ok(())
    }

    /// The record of a token that a node has issued to a device.
    pub(crate) async fn login_of(&self, token: &Verified) -> Result<Option<Login>, StoreError> {
        // Only a JWT has an introduction, and only back ends issue JWTs.
        if token.introduction.is_some() {
            return Ok(None);
        }
        let Claims { user, issued, .. } = &token.claims;
        self.hub.record(Table::LOGINS, user, &login::id(user, *issued)).await
    }

    /// Checks a token like a session does.
    pub(crate) async fn caller(&self, token: &str) -> Result<Caller, Failure> {
        let verified = self.hub.verify_token(&self.apps.now(), token).await?;
        let (token, secret) = verified.map_err(|why| Failure::new(Reason::TokenInvalid, why.to_string()))?;
        let claims = token.claims.clone();
        let valid_from = self.account(&claims.user).await?.valid_from;
        if !self.admits(&claims.user, claims.issued).await? {
            return Err(Failure::new(Reason::TokenInvalid, "the token was revoked"));
        }
        let via = self.login_of(&token).await?.map(|login| login.via);
        Ok(Caller { claims, secret, valid_from, via })
    }

    /// Whether a session would accept the user's token with this time of issue.
    async fn admits(&self, user: &UserKey, issued: Timestamp) -> Result<bool, StoreError> {
        let user = user.clone();
        let now = self.hub.now();
        let denied = self.hub.read(move |view| denies_token(view, &user, issued, now)).await?;
        Ok(denied.is_none())
    }

    /// The devices that a caller sees, and the number of older ones that do not fit into a response.
    pub(crate) async fn list(&self, caller: &Caller) -> Result<(Vec<Device>, usize), Failure> {
        if caller.via.is_none() {
            return Ok((Vec::new(), 0));
        }
        let mut devices = self.devices(&caller.claims.user).await?;
        let more = shorten(&mut devices, caller.claims.issued);
        Ok((devices, more))
    }

    pub(crate) async fn sign_out_for(&self, caller: &Caller, id: &str) -> Result<(), Failure> {
        if caller.via.is_none() {
            return Err(Failure::new(Reason::NotAllowed, "this token cannot sign devices out"));
        }
        if !self.sign_out_device(&caller.claims.user, id).await? {
            return Err(Failure::new(Reason::DeviceUnknown, "the user has no device with this id"));
        }
        Ok(())
    }

    /// Records a sign-in. If the store refuses, the sign-in succeeds without a record.
    pub(crate) async fn remember(&self, user: &UserKey, login: Login) {
        let written = tokio::time::timeout(RECORD_TIMEOUT, self.write_login(user, login)).await;
        let error = match written {
            Ok(Ok(())) => return,
            Ok(Err(why)) => why.to_string(),
            Err(why) => why.to_string(),
        };
        tracing::warn!(
            app = user.app(),
            %error,
            "a login cannot be recorded. It works, but is not listed as a device"
        );
    }

    /// Writes a record, and removes those of logins that have ended.
    async fn write_login(&self, user: &UserKey, login: Login) -> Result<(), Refused> {
        let _alone = self.writers.acquire(user.clone()).await;
        let Logins { current, ended } = self.logins(&self.hub, user).await?;

        // A browser can repeat the use of an invitation at will, also with another label.
        if current.iter().any(|record| record.value.repeats(&login)) {
            return Ok(());
        }
        let mut changes = vec![(user.clone(), login::id(user, login.issued).into(), Some(login))];
        changes.extend(ended.into_iter().take(MAX_PRUNED).map(|record| (record.owner, record.name, None)));
        self.hub.set_records(Table::LOGINS, changes).await
    }

    /// Reads the records of a user through `hub`, which can be the handle whose reads are limited for lists.
    async fn logins(&self, hub: &Hub, user: &UserKey) -> Result<Logins, StoreError> {
        let owner = user.clone();
        let read = hub.read(move |view| {
            let valid_from = Account::read(view, &owner)?.valid_from.unwrap_or_default();
            Ok((valid_from, records::of::<Login>(view, Table::LOGINS, &owner)?))
        });
        let (valid_from, all) = read.await?;

        let now = self.hub.now();
        let (current, ended) = all.into_iter().partition(|Record { value: login, .. }| {
            !login.has_ended(valid_from, now) && !self.sign_outs.contains(user, login.issued)
        });
        Ok(Logins { current, ended })
    }

    /// Removes the record of a token, if it has one.
    async fn forget(&self, user: &UserKey, issued: Timestamp) {
        let id = login::id(user, issued);
        let removal = async {
            if self.hub.record::<Login>(Table::LOGINS, user, &id).await?.is_some() {
                self.hub.set_record::<Login>(Table::LOGINS, user, &id, None).await?;
            }
            Ok::<_, Refused>(())
        };
        if let Err(error) = removal.await {
            tracing::warn!(app = user.app(), %error, "the record of a login cannot be removed");
        }
    }

    /// Waits up to [`SPREAD_TIME`] for the peers to store a change, because the client's next request can
    /// reach one of them.
    pub(crate) async fn spread(&self) {
        // A node that is slower gets the change later.
        let _ = tokio::time::timeout(SPREAD_TIME, self.hub.settle()).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_keeps_the_current_device_and_counts_the_rest() {
        let user = UserKey::new("app", "ann").unwrap();
        let device = |issued| {
            let claims = Claims { user: user.clone(), issued: Timestamp(issued), expires: None };
            let login = Login::new(&claims, "secret", Via::Provider, String::new(), claims.issued);
            Device { id: "".into(), login }
        };
        for (count, more) in [(3, 0), (200, 0), (201, 1), (250, 50)] {
            let mut devices: Vec<_> = (0..count).rev().map(device).collect();
            assert_eq!(shorten(&mut devices, Timestamp::ZERO), more);
            assert_eq!(devices.first(), Some(&device(count - 1)));
            assert_eq!(devices.last(), Some(&device(0)));
        }
    }
}
