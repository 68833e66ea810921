//! What the decisions about all kinds of rows have in common: the rules of a batch, and the plan of its
//! writes.
//!
//! Imported facts get times up to `Fact::IMPORTED_UNTIL`, so they lose against every change that is made in
//! Hongyan.

use crate::batch::{Outcome, Settings};
use hongyan_api_framework::Options;
use hongyan_core::{
    log::{Fact, FactKey, FactValue, GroupKey, Table},
    model::{Kind, Timestamp, UserKey},
    read::View,
    replica::{Refused, Request},
    store::{Result as StoreResult, StoreError},
};
use hongyan_hub::apps::Apps;
use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::Duration,
};

/// What decides about the rows of a batch, besides the store.
pub(super) struct Rules {
    pub settings: Settings,
    pub apps: Arc<Apps>,
    pub options: Options,
    pub now: Timestamp,
    /// Older messages have expired.
    pub oldest: Timestamp,
}

impl Rules {
    pub fn group(&self, id: &str) -> Result<GroupKey, String> {
        Ok(GroupKey::new(Kind::Group, self.key("groupId", id)?))
    }

    pub fn key(&self, name: &str, id: &str) -> Result<UserKey, String> {
        UserKey::new(&self.settings.app, id).map_err(|bad| format!("{name} {bad}"))
    }
}

/// What has to be written for a batch of rows other than messages.
#[derive(Default)]
pub(super) struct Plan {
    pub outcomes: Vec<Outcome>,
    /// The positions of the rows that may still differ from what users get after their import.
    pub doubtful: BTreeSet<usize>,
    pub requests: Vec<(UserKey, Request)>,
    /// The groups of the members. The back end can dismiss one while they are written.
    pub groups: Vec<GroupKey>,
    /// The facts that were read from the store, or are about to be written.
    pub facts: HashMap<FactKey, Fact>,
}

impl Plan {
    /// Reads those of these facts that it does not have.
    pub fn load(&mut self, view: View<'_>, mut keys: Vec<FactKey>) -> StoreResult<()> {
        keys.retain(|key| !self.facts.contains_key(key));
        let stored = if keys.is_empty() { Vec::new() } else { view.store.facts_of(&keys)? };
        self.facts.extend(keys.into_iter().zip(stored).filter_map(|(key, fact)| Some((key, fact?))));
        Ok(())
    }

    /// A fact as it is after the rows so far.
    pub fn fact(&mut self, view: View<'_>, key: &FactKey) -> StoreResult<Option<Fact>> {
        self.load(view, vec![key.clone()])?;
        Ok(self.facts.get(key).cloned())
    }

    /// Sets a fact that was loaded, unless it has this value or was not set by an import.
    pub fn set(&mut self, key: FactKey, value: FactValue) {
        match self.facts.get(&key) {
            Some(known) if known.value.as_ref() == Some(&value) => {}
            Some(known) if !is_replaceable(&key, known) => self.compare_afterwards(),
            Some(_) | None => self.revise(key, value),
        }
    }

    /// Sets a fact that was loaded. A change that somebody makes at the same time wins.
    pub fn revise(&mut self, key: FactKey, value: FactValue) {
        let replaces = self.facts.get(&key).map_or(Timestamp::ZERO, |fact| replaced_time(&key, fact.at));
        self.facts.insert(key.clone(), Fact { at: replaces.next(), value: Some(value.clone()) });
        self.requests.push((key.user().clone(), Request::Revise(key, value, replaces)));
    }

    /// Adds a join (`joins` is true) or a leave with the past time `at`.
    pub fn change(&mut self, group: &GroupKey, user: &UserKey, (at, joins): (Timestamp, bool)) {
        let request = if joins { Request::JoinAt } else { Request::LeaveAt };
        self.requests.push((user.clone(), request(group.clone(), at)));
    }

    /// Marks the current row as `doubtful`, so that it is compared with what users get after its import.
    pub fn compare_afterwards(&mut self) {
        self.doubtful.insert(self.outcomes.len());
    }

    /// Adds the outcome of a row. It is imported if `decide` adds a request.
    pub fn add(&mut self, decide: impl FnOnce(&mut Self) -> Result<(), Skipped>) -> StoreResult<()> {
        let before = self.requests.len();
        let decided = decide(self);
        let done = if self.requests.len() > before { Outcome::Imported } else { Outcome::Present };
        self.outcomes.push(outcome(decided, done)?);
        Ok(())
    }
}

/// The microseconds by which each import advances the time of a fact. The first one gets the time 1.
///
/// For friends, the step is ten: version 0.3 dates a user's change of a friend's attributes one microsecond
/// after the record, and such a change must not look like an import.
const fn step(key: &FactKey) -> u64 {
    if matches!(key, FactKey::Record(Table::FRIENDS, ..)) { 10 } else { 1 }
}

/// The time just before that of the imported fact which replaces one with the time `at`.
pub(super) const fn replaced_time(key: &FactKey, at: Timestamp) -> Timestamp {
    at.plus(Duration::from_micros(step(key) - 1))
}

/// Whether an import has written a fact, and another one can replace it: its time is one that imports give
/// (see [`step`]), and the next such time is still in their range.
pub(super) fn is_replaceable(key: &FactKey, fact: &Fact) -> bool {
    replaced_time(key, fact.at) < Fact::IMPORTED_UNTIL
        && fact.at.0.saturating_sub(1).is_multiple_of(step(key))
}

/// Checks a text like the server API does. `max` is in characters.
pub(super) fn check_length(name: &str, text: &str, max: usize) -> Result<(), String> {
    if text.chars().count() > max { Err(format!("{name} exceeds {max} characters")) } else { Ok(()) }
}

/// Why a row is not imported, or differs.
pub(super) enum Skipped {
    Row(Outcome),
    /// The whole batch fails.
    Store(StoreError),
}

impl From<StoreError> for Skipped {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl From<Refused> for Skipped {
    fn from(why: Refused) -> Self {
        Self::Row(why.to_string().into())
    }
}

impl From<String> for Skipped {
    fn from(why: String) -> Self {
        Self::Row(why.into())
    }
}

impl From<Outcome> for Skipped {
    fn from(outcome: Outcome) -> Self {
        Self::Row(outcome)
    }
}

/// The outcome of a row, or else `done`.
pub(super) fn outcome(decided: Result<(), Skipped>, done: Outcome) -> StoreResult<Outcome> {
    match decided {
        Ok(()) => Ok(done),
        Err(Skipped::Row(outcome)) => Ok(outcome),
        Err(Skipped::Store(error)) => Err(error),
    }
}
