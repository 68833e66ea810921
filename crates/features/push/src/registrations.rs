//! Registrations: where a user's devices get notifications.
//!
//! An *address* is the endpoint or token of a device at its push service. It belongs to the user who has
//! registered it last. The registration of an earlier user stays in the store, but is not [`active`].
//!
//! A registration makes its user the *holder* of the address, and each removal releases the address.
//!
//! Each registration is a replicated record. A removed record leaves a tombstone under its name, so a user's
//! records reuse 256 names.
//!
//! A registration is *ended* if its service has declared it dead. A record in another table keeps that until
//! the device registers or unregisters.

use super::{Ended, Push, Registration, Removal, Service, providers::base64};
use hongyan_core::{
    account::Account,
    log::{FactKey, FactValue, Table},
    model::{DeviceId, UserId, UserKey},
    read::{
        View,
        records::{self, Record},
    },
    replica::Refused,
    store::StoreError,
    time::DAY,
};
use hongyan_hub::{ActionError, Hub, apps::Apps};
use hongyan_interfaces::push::fingerprint;
use serde::Serialize;
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeSet, time::Duration};

/// Registrations that a user can have.
pub const MAX_REGISTRATIONS: usize = 20;
/// For how long all of a user's devices are told that a subscription of Web Push is dead.
const SHARED_TIME: Duration = DAY.saturating_mul(30);
/// The record of an address is named by this many bytes of its hash.
const ADDRESS_HASH_BYTES: usize = 18;

/// The registrations of a user.
#[derive(Default)]
struct Registrations {
    active: Vec<Record<Registration>>,
    /// Those that another user has taken, that have expired, or whose tokens or secrets were revoked.
    stale: Vec<Record<Registration>>,
}

/// A record and its new value. `None` removes it.
type Write = (FactKey, Option<FactValue>);

fn write<T: Serialize>(key: FactKey, value: &T) -> Write {
    (key, serde_json::to_string(value).ok().map(|json| FactValue::Text(json.into())))
}

fn key(table: Table, user: &UserKey, name: &str) -> FactKey {
    FactKey::Record(table, user.clone(), name.into())
}

fn removal<T>(table: Table, user: &UserKey, record: &Record<T>) -> Write {
    (key(table, user, &record.name), None)
}

/// The key of the record that says which user holds an address.
fn address_key(user: &UserKey, address: &str) -> FactKey {
    key(
        Table::PUSH_ADDRESSES,
        &UserKey::of_app(user.app()),
        &base64(&Sha256::digest(address)[..ADDRESS_HASH_BYTES]),
    )
}

/// Leaves an address without a holder.
fn release(user: &UserKey, address: &str) -> Write {
    (address_key(user, address), None)
}

/// The names for the record of an address, in the order of preference. Two nodes rarely choose the same for
/// different addresses.
fn names(address: &str) -> impl Iterator<Item = String> + use<> {
    let first = Sha256::digest(address)[0];
    (0..=u8::MAX).map(move |step| format!("{:02x}", first.wrapping_add(step)))
}

/// A name for the record of `address` that none of the `kept` registrations has. Fails if they are too many.
fn free_name(address: &str, kept: &[Record<Registration>]) -> Result<String, Refused> {
    let free = names(address).find(|name| kept.iter().all(|record| *record.name != **name));
    match free {
        Some(name) if kept.len() < MAX_REGISTRATIONS => Ok(name),
        _ => Err(Refused::Full { what: "push registrations of a user", max: MAX_REGISTRATIONS }),
    }
}

/// Whether `new` only repeats `old`.
fn repeats(new: &Registration, old: &Registration) -> bool {
    match new.service {
        // Each tab of a browser is a device, and all have the same subscription. The first one is recorded.
        Service::WebPush if !old.device.is_empty() => {
            *new == Registration { device: new.device.clone(), ..old.clone() }
        }
        Service::WebPush | Service::Apns | Service::Fcm | Service::Gateway => new == old,
    }
}

/// Whether the app still has the secret that has signed the token of a registration.
fn has_valid_secret(apps: &Apps, user: &UserKey, registration: &Registration) -> bool {
    let Some(signed_with) = registration.signed_with else { return true };
    apps.get(user.app()).is_some_and(|app| app.secrets().any(|secret| fingerprint(secret) == signed_with))
}

fn all(view: View<'_>, apps: &Apps, user: &UserKey) -> Result<Registrations, StoreError> {
    let stored = records::of::<Registration>(view, Table::PUSH_REGISTRATIONS, user)?;
    let mut registrations = Registrations::default();
    if stored.is_empty() {
        return Ok(registrations);
    }

    let keys: Vec<_> = stored.iter().map(|record| address_key(user, &record.value.address)).collect();
    let account = Account::read(view, user)?;
    let id = UserId::of(user).short();
    for (record, holder) in stored.into_iter().zip(view.store.facts_of(&keys)?) {
        let is_holder = holder.as_ref().and_then(records::value::<u64>) == Some(id);
        let has_expired = record.value.expires.is_some_and(|at| at <= hongyan_hub::now());
        let token_issued = record.value.token_issued.unwrap_or(record.at);
        let is_revoked =
            !has_valid_secret(apps, user, &record.value) || account.is_revoked(view, token_issued)?;
        if is_holder && !has_expired && !is_revoked {
            registrations.active.push(record);
        } else {
            registrations.stale.push(record);
        }
    }
    Ok(registrations)
}

/// The registrations to which a user's notifications go.
pub(super) fn active(
    view: View<'_>,
    apps: &Apps,
    user: &UserKey,
) -> Result<Vec<Record<Registration>>, StoreError> {
    Ok(all(view, apps, user)?.active)
}

impl Push {
    async fn lock(&self, user: &UserKey) -> tokio::sync::MutexGuard<'_, ()> {
        self.locks[UserId::of(user).short() as usize % self.locks.len()].lock().await
    }

    /// A user's registrations, and the dead ones of which a device has yet to learn.
    async fn stored(&self, user: &UserKey) -> Result<(Registrations, Vec<Record<Ended>>), StoreError> {
        let user = user.clone();
        let apps = self.apps.now();
        self.hub
            .read(move |view| {
                Ok((all(view, &apps, &user)?, records::of(view, Table::ENDED_REGISTRATIONS, &user)?))
            })
            .await
    }

    /// Reads the [`active`] registrations of a user.
    pub(super) async fn read_active(&self, user: &UserKey) -> Result<Vec<Record<Registration>>, StoreError> {
        let user = user.clone();
        let apps = self.apps.now();
        self.hub.read(move |view| active(view, &apps, &user)).await
    }

    async fn commit(&self, writes: Vec<Write>) -> Result<(), ActionError> {
        if writes.is_empty() { Ok(()) } else { self.hub.set(writes).await }
    }

    /// The services of a user's registrations.
    pub async fn services_of(&self, user: &UserKey) -> Result<Vec<Service>, StoreError> {
        let (Registrations { active, .. }, _) = self.stored(user).await?;
        Ok(active.iter().map(|record| record.value.service).collect())
    }

    /// The active registrations of a device.
    pub async fn registered_by(&self, user: &UserKey, device: &str) -> Result<Vec<Registration>, StoreError> {
        let records = self.read_active(user).await?;
        let registrations = records.into_iter().map(|record| record.value);
        Ok(registrations.filter(|registration| *registration.device == *device).collect())
    }

    /// Stores a registration that [`Self::validate`] has accepted. It replaces the device's earlier one with
    /// the same service. Repeating it writes nothing. Without a device, it replaces only the registration
    /// with its address, and keeps the device of that one.
    ///
    /// * `hub`: the handle of the user's session, which refuses the write after an erasure.
    ///
    /// # Errors
    /// If the user has [`MAX_REGISTRATIONS`] others, or the store fails.
    pub async fn register(
        &self,
        hub: &Hub,
        user: &UserKey,
        mut new: Registration,
    ) -> Result<(), ActionError> {
        let _lock = self.lock(user).await;
        let (Registrations { active, stale }, ended) = self.stored(user).await?;
        if new.device.is_empty()
            && let Some(old) = active.iter().find(|old| old.value.address == new.address)
        {
            new.device = old.value.device.clone();
        }
        if active.iter().any(|old| repeats(&new, &old.value)) {
            return Ok(());
        }

        let is_replaced = |service: Service, address: &str, device: &DeviceId| {
            let is_same_device = !device.is_empty() && *device == new.device;
            address == new.address || (service == new.service && is_same_device)
        };
        let (replaced, kept): (Vec<_>, Vec<_>) = active
            .into_iter()
            .partition(|old| is_replaced(old.value.service, &old.value.address, &old.value.device));
        let name = free_name(&new.address, &kept)?;

        let mut writes = vec![
            write(address_key(user, &new.address), &UserId::of(user).short()),
            write(key(Table::PUSH_REGISTRATIONS, user, &name), &new),
        ];
        let abandoned = replaced.iter().filter(|old| old.value.address != new.address);
        writes.extend(abandoned.map(|old| release(user, &old.value.address)));
        let removed = replaced.iter().chain(&stale).filter(|old| *old.name != *name);
        writes.extend(removed.map(|old| removal(Table::PUSH_REGISTRATIONS, user, old)));
        let acknowledged_ends =
            ended.iter().filter(|old| is_replaced(old.value.service, &old.value.address, &old.value.device));
        writes.extend(acknowledged_ends.map(|old| removal(Table::ENDED_REGISTRATIONS, user, old)));

        hub.set(writes).await?;
        self.registered.add(user);
        Ok(())
    }

    /// Removes registrations. It is no error if there is none.
    pub async fn unregister(&self, user: &UserKey, device: &str, which: Removal) -> Result<(), ActionError> {
        let _lock = self.lock(user).await;
        let (Registrations { active, stale }, ended) = self.stored(user).await?;

        let matches = |address: &str, registered_by: &str| match &which {
            Removal::Address(wanted) => wanted == address,
            Removal::Device => registered_by == device,
            Removal::All => true,
        };
        let removed: Vec<_> =
            active.iter().filter(|old| matches(&old.value.address, &old.value.device)).collect();
        let mut writes: Vec<Write> = removed
            .iter()
            .copied()
            .chain(&stale)
            .map(|old| removal(Table::PUSH_REGISTRATIONS, user, old))
            .collect();
        let acknowledged_ends = ended.iter().filter(|old| matches(&old.value.address, &old.value.device));
        writes.extend(acknowledged_ends.map(|old| removal(Table::ENDED_REGISTRATIONS, user, old)));

        let mut released: BTreeSet<&str> = removed.iter().map(|old| old.value.address.as_str()).collect();
        // An address that is named is also taken from any other user who holds it. A node that is not linked
        // may know a holder that this one does not.
        if let Removal::Address(address) = &which
            && (self.is_held(user.app(), address).await? || !self.hub.is_linked_to_all().await)
        {
            released.insert(address);
        }
        writes.extend(released.into_iter().map(|address| release(user, address)));
        self.commit(writes).await
    }

    /// Whether this node knows a holder of an address.
    pub(super) async fn is_held(&self, app: &str, address: &str) -> Result<bool, StoreError> {
        let key = address_key(&UserKey::of_app(app), address);
        let fact = self.hub.read(move |view| view.store.fact(&key)).await?;
        Ok(fact.is_some_and(|fact| fact.value.is_some()))
    }

    /// Removes a registration that its service has declared dead, and remembers this for the client.
    pub(super) async fn end(&self, user: &UserKey, dead: &Record<Registration>) -> Result<(), ActionError> {
        let _lock = self.lock(user).await;
        let current = self.hub.record::<Registration>(Table::PUSH_REGISTRATIONS, user, &dead.name).await?;
        if current.as_ref() != Some(&dead.value) {
            return Ok(());
        }

        let Registration { service, address, device, .. } = dead.value.clone();
        let ended =
            write(key(Table::ENDED_REGISTRATIONS, user, &dead.name), &Ended { service, address, device });
        self.ended.add(user);
        self.commit(vec![
            ended,
            removal(Table::PUSH_REGISTRATIONS, user, dead),
            release(user, &dead.value.address),
        ])
        .await
    }

    /// Whether [`Self::ended_for`] may find something. It reads no store.
    #[must_use]
    pub fn may_have_ended(&self, user: &UserKey) -> bool {
        self.ended.is_used() && self.ended.may_have(UserId::of(user))
    }

    /// The dead registrations of which a device has to learn, until it registers or unregisters. A browser's
    /// subscription is shared by its tabs, so other devices learn of those of Web Push for 30 days.
    pub async fn ended_for(&self, user: &UserKey, device: &str) -> Result<Vec<Ended>, StoreError> {
        let all = self.hub.records::<Ended>(Table::ENDED_REGISTRATIONS, user).await?;
        let now = self.hub.now();
        let is_shared = |record: &Record<Ended>| {
            record.value.service == Service::WebPush && now.since(record.at) < SHARED_TIME
        };
        Ok(all
            .into_iter()
            .filter(|record| *record.value.device == *device || is_shared(record))
            .map(|record| record.value)
            .collect())
    }
}
