//! What users say about themselves besides name and picture, and who sees it.
//!
//! A profile is stored as one record.
//!
//! A *handle* is a unique name by which others find a user. A separate record, the *claim*, names the user
//! who has taken the handle last. A user has a handle only while both the profile and the claim say so.
//!
//! A profile can be imported from another service. A repeated import leaves alone what was changed *here*, on
//! this service. Imported facts have artificial early times, so the time tells whether a fact is imported.

use super::{
    Adding, Attributes, Plan, Rules, Visibility, Why,
    plan::record,
    texts::{self, CustomKeys},
};
use crate::{
    log::{Fact, FactKey, FactValue, Table},
    model::{Timestamp, UserKey},
    read::{View, friends, permissions, records},
    refused::Refused,
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// The names of a user's records.
const DETAILS: &str = "details";
const VISIBILITY: &str = "visibility";
const ADDING: &str = "adding";

/// A field of a profile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Field {
    /// A unique name by which others find the user.
    Handle,
    /// In any format.
    Birthday,
    /// Where the user lives.
    Location,
    /// It is not verified.
    Email,
    /// 0 unknown, 1 male, 2 female.
    Gender,
    /// A number that only the app interprets.
    Role,
    /// A number that only the app interprets.
    Level,
}

enum Limit {
    Characters(usize),
    Number(u64),
}

impl Field {
    /// All fields.
    pub const ALL: [Self; 7] =
        [Self::Handle, Self::Birthday, Self::Location, Self::Email, Self::Gender, Self::Role, Self::Level];

    const fn name_and_limit(self) -> (&'static str, Limit) {
        match self {
            Self::Handle => ("handle", Limit::Characters(32)),
            Self::Birthday => ("birthday", Limit::Characters(32)),
            Self::Location => ("location", Limit::Characters(32)),
            Self::Email => ("email", Limit::Characters(128)),
            Self::Gender => ("gender", Limit::Number(2)),
            Self::Role => ("role", Limit::Number(100)),
            Self::Level => ("level", Limit::Number(100)),
        }
    }

    const fn limit(self) -> Limit {
        self.name_and_limit().1
    }

    /// Its name in the client protocol.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.name_and_limit().0
    }

    /// Its name in the server API, which follows RongCloud's.
    #[must_use]
    pub const fn vendor_name(self) -> &'static str {
        if matches!(self, Self::Handle) { "uniqueId" } else { self.name() }
    }

    /// A stored value as a JSON text or number.
    #[must_use]
    pub fn json(self, value: &str) -> Value {
        match self.limit() {
            Limit::Characters(_) => value.into(),
            Limit::Number(_) => value.parse::<u64>().unwrap_or_default().into(),
        }
    }

    fn check(self, value: &str) -> Result<(), Refused> {
        let name = self.vendor_name();
        if value.is_empty() {
            return Ok(());
        }
        if self == Self::Handle && !value.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_".contains(&b)) {
            return Err(Refused::Invalid(format!("{name} must consist of letters, digits, - and _")));
        }

        match self.limit() {
            Limit::Characters(max) => texts::line(name, value, max, Why::TooLong),
            Limit::Number(max) => check_number(name, value, max),
        }
    }
}

fn check_number(name: &str, value: &str, max: u64) -> Result<(), Refused> {
    let Ok(number) = value.parse::<i64>() else {
        return Err(Why::NotNumber.because(format!("{name} is not a whole number")));
    };
    match u64::try_from(number) {
        Ok(number) if number <= max => Ok(()),
        _ => Err(Why::OutOfRange.because(format!("{name} must be 0 to {max}"))),
    }
}

/// A profile, or a change of one, in which an empty value removes its key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Details {
    /// The fields that are set. Numbers are texts here.
    pub fields: BTreeMap<Field, Arc<str>>,
    /// The app's custom keys.
    pub attributes: Attributes,
}

impl Details {
    /// The profile of a user, whoever reads it.
    pub fn read(view: View<'_>, user: &UserKey) -> StoreResult<Self> {
        let mut details: Self = records::get(view, Table::PROFILES, user, DETAILS)?.unwrap_or_default();
        // Both sides of a partition can have given one handle to different users. Only the later claim holds.
        if let Some(handle) = details.handle()
            && claimant(view, user.app(), handle)?.as_ref() != Some(user)
        {
            details.fields.remove(&Field::Handle);
        }
        Ok(details)
    }

    /// The profile of `user`, if `reader` may see it.
    pub fn visible(
        view: View<'_>,
        rules: &Rules,
        user: &UserKey,
        reader: &UserKey,
    ) -> StoreResult<Option<Self>> {
        let is_visible = match Choices::read(view, user)?.visibility.unwrap_or(rules.visibility) {
            _ if user == reader => true,
            _ if permissions::has_blocked(view, user, reader.id())? => false,
            Visibility::Nobody => false,
            Visibility::Friends => friends::are_friends(view, user, reader)?,
            Visibility::Everybody => true,
        };
        is_visible.then(|| Self::read(view, user)).transpose()
    }

    fn apply(&mut self, change: &Self) {
        texts::merge(&mut self.fields, &change.fields);
        texts::merge(&mut self.attributes, &change.attributes);
    }

    /// The handle, if there is one.
    #[must_use]
    pub fn handle(&self) -> Option<&Arc<str>> {
        self.fields.get(&Field::Handle)
    }

    /// Whether nothing is set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.fields.is_empty() && self.attributes.is_empty()
    }

    /// All fields by their names in the client protocol, and `attributes`.
    #[must_use]
    pub fn json(&self) -> Value {
        let value = |field: Field| field.json(self.fields.get(&field).map_or("", |value| value));
        let mut all: Value = Field::ALL.into_iter().map(|field| (field.name(), value(field))).collect();
        all["attributes"] = serde_json::json!(self.attributes);
        all
    }

    /// Checks the values of a change.
    ///
    /// # Errors
    /// If one is invalid, or the app has not declared a custom key.
    pub fn check(&self, rules: &Rules) -> Result<(), Refused> {
        self.fields.iter().try_for_each(|(field, value)| field.check(value))?;
        CustomKeys::of_profiles(rules).check(&self.attributes)
    }

    /// The key of a user's profile.
    #[must_use]
    pub fn key(user: &UserKey) -> FactKey {
        record(Table::PROFILES, user, DETAILS)
    }
}

/// The record of a profile.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Stored {
    /// The profile.
    #[serde(flatten)]
    pub details: Details,
    /// The keys that were changed here, and that an import must leave alone. If it is `None`, the time of the
    /// fact decides: an imported record has no such keys, and in any other record all keys count as changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    edited: Option<Edited>,
}

/// The keys that were changed on this service, and not by an import.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Edited {
    fields: BTreeSet<Field>,
    attributes: BTreeSet<Arc<str>>,
}

impl Stored {
    /// Applies an imported `change` to the stored record `known`, except for the keys that were changed here.
    /// `None` if this changes nothing.
    #[must_use]
    pub fn imported(known: Option<&Fact>, mut change: Details) -> Option<Self> {
        let mut stored: Self = known.and_then(records::value).unwrap_or_default();
        if !known.is_none_or(Fact::is_imported) {
            // Without the list of keys, all of them count as changed here.
            let edited = stored.edited.as_ref()?;
            change.fields.retain(|field, _| !edited.fields.contains(field));
            change.attributes.retain(|key, _| !edited.attributes.contains(key));
        }
        let before = stored.details.clone();
        stored.details.apply(&change);
        (stored.details != before).then_some(stored)
    }

    /// The record with these `details`, after a `change` that was made here.
    fn edited(known: Option<&Fact>, details: Details, change: &Details) -> Self {
        // A fact that was written here without the list stays without it: all its keys count as changed.
        let mut edited = match known.filter(|fact| !fact.is_imported()) {
            Some(fact) => records::value::<Self>(fact).and_then(|stored| stored.edited),
            None => Some(Edited::default()),
        };
        let before: Details = known.and_then(records::value).unwrap_or_default();
        if let Some(edited) = &mut edited {
            edited.fields.extend(changed_keys(&before.fields, &change.fields));
            edited.attributes.extend(changed_keys(&before.attributes, &change.attributes));
        }
        Self { details, edited }
    }
}

/// The keys whose values differ. A form sends all its fields, also those that the user has left as they were.
fn changed_keys<K: Ord + Clone>(known: &BTreeMap<K, Arc<str>>, change: &BTreeMap<K, Arc<str>>) -> Vec<K> {
    let is_changed = |(key, value): &(&K, &Arc<str>)| known.get(key).map_or("", |known| known) != &***value;
    change.iter().filter(is_changed).map(|(key, _)| key.clone()).collect()
}

/// A user's choices. `None`: the app's setting applies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    /// Who sees the profile.
    pub visibility: Option<Visibility>,
    /// Who can add the user.
    pub adding: Option<Adding>,
}

impl Choices {
    /// The choices of a user.
    pub fn read(view: View<'_>, user: &UserKey) -> StoreResult<Self> {
        Ok(Self {
            visibility: records::get(view, Table::PROFILES, user, VISIBILITY)?,
            adding: records::get(view, Table::PROFILES, user, ADDING)?,
        })
    }
}

/// When a user's name, picture or profile has last changed. `None` if the user has none of them, and is not
/// registered.
pub fn changed(view: View<'_>, user: &UserKey) -> StoreResult<Option<Timestamp>> {
    let mut keys =
        [FactKey::Name, FactKey::Portrait, FactKey::Registered].map(|key| key(user.clone())).to_vec();
    keys.push(Details::key(user));
    let facts: Vec<_> = view.store.facts_of(&keys)?.into_iter().flatten().collect();
    let exists = facts.iter().any(|fact| fact.value.is_some());
    if !exists {
        return Ok(None);
    }
    Ok(facts.iter().map(|fact| fact.at).max())
}

/// The key of the record that names the user of a handle. The key has only a hash of the handle, because keys
/// remain when a user's data is erased.
#[must_use]
pub fn handle_key(app: &str, handle: &str) -> FactKey {
    let digest = Sha256::digest(handle.to_ascii_lowercase());
    let name = format!("{:032x}", u128::from_be_bytes(std::array::from_fn(|i| digest[i])));
    record(Table::HANDLES, &UserKey::of_app(app), &name)
}

/// The user who has last claimed a handle. That user may have another one by now.
fn claimant(view: View<'_>, app: &str, handle: &str) -> StoreResult<Option<UserKey>> {
    let id = view.store.fact(&handle_key(app, handle))?.as_ref().and_then(records::value::<String>);
    Ok(id.and_then(|id| UserKey::new(app, &id).ok()))
}

/// The user with this handle, ignoring case.
pub fn by_handle(view: View<'_>, app: &str, handle: &str) -> StoreResult<Option<UserKey>> {
    let Some(user) = claimant(view, app, handle)? else { return Ok(None) };
    let details = Details::read(view, &user)?;
    Ok(details.handle().is_some_and(|own| own.eq_ignore_ascii_case(handle)).then_some(user))
}

#[expect(
    clippy::missing_errors_doc,
    reason = "every change fails if a rule refuses it, or the store cannot be read"
)]
impl Plan<'_> {
    /// Changes the given parts of a profile.
    pub fn edit_profile(&mut self, user: &UserKey, change: &Details) -> Result<(), Refused> {
        change.check(self.rules)?;
        let known = Details::read(self.view, user)?;
        let mut new = known.clone();
        new.apply(change);
        if new == known {
            return Ok(());
        }

        // A muted user may still remove values.
        if change.fields.values().chain(change.attributes.values()).any(|value| !value.is_empty()) {
            self.check_unmuted()?;
        }

        // Claims are never removed: one counts only while its user's profile has the handle.
        if let Some(handle) = new.handle() {
            match by_handle(self.view, user.app(), handle)? {
                Some(holder) if holder == *user => {}
                Some(_) => return Err(Refused::Invalid("uniqueId belongs to another user".into())),
                None => self.put(handle_key(user.app(), handle), &user.id())?,
            }
        }

        if new.is_empty() {
            self.remove(Details::key(user))?;
        } else {
            let stored = self.view.store.fact(&Details::key(user))?;
            self.put(Details::key(user), &Stored::edited(stored.as_ref(), new, change))?;
        }
        self.profile_changed(user);
        Ok(())
    }

    /// Sets a user's name and picture, as far as they are given. An empty text removes one.
    pub fn set_name(
        &mut self,
        user: &UserKey,
        name: Option<&str>,
        portrait: Option<&str>,
    ) -> Result<(), Refused> {
        self.set_text(user, FactKey::Name(user.clone()), name)?;
        self.set_text(user, FactKey::Portrait(user.clone()), portrait)
    }

    fn set_text(&mut self, user: &UserKey, key: FactKey, text: Option<&str>) -> Result<(), Refused> {
        let fact = self.view.store.fact(&key)?;
        let known = fact.as_ref().and_then(Fact::text).map_or("", |text| text);
        let Some(text) = text.filter(|text| *text != known) else { return Ok(()) };

        let value = (!text.is_empty()).then(|| FactValue::Text(text.into()));
        self.set_after(key, value, Timestamp::ZERO)?;
        self.profile_changed(user);
        Ok(())
    }

    /// Removes a user's name, picture and profile.
    pub fn clear_profile(&mut self, user: &UserKey) -> Result<(), Refused> {
        if !Details::read(self.view, user)?.is_empty() {
            self.remove(Details::key(user))?;
            self.profile_changed(user);
        }
        self.set_name(user, Some(""), Some(""))
    }

    /// Chooses who sees a user's profile.
    pub fn set_visibility(&mut self, user: &UserKey, choice: Option<Visibility>) -> Result<(), Refused> {
        let value = choice.map(|choice| super::plan::encode(&choice));
        self.set_after(record(Table::PROFILES, user, VISIBILITY), value, Timestamp::ZERO)
    }

    /// Chooses who can add a user.
    pub fn set_adding(&mut self, user: &UserKey, choice: Option<Adding>) -> Result<(), Refused> {
        let value = choice.map(|choice| super::plan::encode(&choice));
        self.set_after(record(Table::PROFILES, user, ADDING), value, Timestamp::ZERO)
    }

    fn profile_changed(&mut self, user: &UserKey) {
        let event = super::Event::profile_changed(user);
        if self.decision.events.last() != Some(&event) {
            self.decision.events.push(event);
        }
    }
}
