//! The audit log: who has changed or read what. Each entry is a record, so every node has all entries. The
//! names sort from the newest entry to the oldest.
//!
//! An entry is stored before its action begins, and is marked if the action fails. If the entry cannot be
//! stored, an action of the console is refused. A command of the program `hongyan` runs all the same, and the
//! entry goes to the node's own log instead: operators need commands when the store or the cluster is in
//! trouble.
//!
//! Invariant: an entry contains ids and the names of settings, but no contents, values or secrets.

use crate::{
    answers::{AuditEntry, AuditPage, word},
    error::{Code, Result},
};
use hongyan_config::Config;
use hongyan_core::{
    log::{FactKey, Table},
    model::{Timestamp, UserKey},
    read::{View, records},
    store::Result as StoreResult,
};
use hongyan_hub::{Hub, follow};
use serde::{Deserialize, Serialize};
use std::{net::IpAddr, ops::RangeInclusive, sync::Arc, time::Duration};

/// How long an action waits for its entry. That includes the wait for a peer that has just failed.
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);
/// Records per read of the store.
const ROWS_PER_READ: usize = 500;
/// Records that a search examines for one page, at most.
const MAX_EXAMINED: usize = 20_000;
/// The shortest and the longest pause between two deletions of expired entries.
const MIN_PAUSE: Duration = Duration::from_secs(1);
const MAX_PAUSE: Duration = Duration::from_secs(3_600);

/// How an administrator has reached the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Via {
    /// With a login of the console.
    Console,
    /// With the token in `admin.json`.
    Command,
    /// Through a route of the admin address without the token. Only entries of release 0.6 and earlier have it.
    Route,
}

/// Who does something.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Actor {
    /// The name of the login, or the account that has run the command.
    pub who: String,
    /// The way.
    pub via: Via,
    /// The address of the client.
    pub address: Option<IpAddr>,
}

/// What is done.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Action {
    /// Its name, such as `users.ban`.
    pub action: String,
    /// The key of its app.
    pub app: Option<String>,
    /// What it concerns, such as `user=ann`.
    pub target: String,
    /// Whether it changes something.
    pub is_change: bool,
}

/// The value of a record.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Entry {
    /// In milliseconds since 1970.
    pub at: u64,
    node: String,
    #[serde(flatten)]
    pub actor: Actor,
    #[serde(flatten)]
    pub action: Action,
    failed: Option<Code>,
    /// A word that is more specific than `failed`, such as the error of a plain call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

impl Entry {
    /// The entry as administrators see it. `id` is the name of its record.
    fn describe(self, id: Arc<str>) -> AuditEntry {
        let Self { at, node, actor, action, failed, reason } = self;
        AuditEntry {
            id,
            at,
            node,
            who: actor.who,
            via: word(actor.via),
            address: actor.address,
            action: action.action,
            app: action.app,
            target: action.target,
            is_change: action.is_change,
            failed: reason.or_else(|| failed.map(word)),
        }
    }
}

/// See the module documentation.
pub struct Audit {
    hub: Hub,
    node: String,
    /// `retention.audit`.
    retention: Duration,
}

/// The prefix of the record names for this time. The time is inverted, so that the newest entries sort first.
fn name_prefix(at: Timestamp) -> String {
    format!("{:016x}", u64::MAX - at.0)
}

/// Up to [`ROWS_PER_READ`] records after this name. A record that was removed has no entry.
fn rows(view: View<'_>, after: &str) -> StoreResult<Vec<(Arc<str>, Option<Entry>)>> {
    let facts = view
        .store
        .facts(&FactKey::Record(Table::AUDIT, UserKey::of_cluster(), after.into()), ROWS_PER_READ)?;
    let row = |(key, fact)| match key {
        FactKey::Record(Table::AUDIT, _, name) => Some((name, records::value(&fact))),
        _ => None,
    };
    Ok(facts.into_iter().map_while(row).collect())
}

/// Up to `limit` matching entries whose names are between `after` and `end`. It stops after [`MAX_EXAMINED`]
/// records, so a page can be short although it is not the last.
fn scan(
    view: View<'_>,
    mut after: Arc<str>,
    end: &str,
    limit: usize,
    matches: impl Fn(&Entry) -> bool,
) -> StoreResult<AuditPage> {
    let mut entries = Vec::new();
    for _ in 0..MAX_EXAMINED / ROWS_PER_READ {
        let batch = rows(view, &after)?;
        let is_last_batch = batch.len() < ROWS_PER_READ;

        for (name, entry) in batch {
            if *name >= *end {
                return Ok(AuditPage { entries, next: None });
            }
            if let Some(entry) = entry.filter(&matches) {
                if entries.len() == limit {
                    return Ok(AuditPage { entries, next: Some(after) });
                }
                entries.push(entry.describe(name.clone()));
            }
            after = name;
        }

        if is_last_batch {
            return Ok(AuditPage { entries, next: None });
        }
    }
    Ok(AuditPage { entries, next: Some(after) })
}

impl Audit {
    pub(crate) fn new(config: &Config, hub: &Hub) -> Arc<Self> {
        Arc::new(Self { hub: hub.clone(), node: config.node.clone(), retention: config.retention.audit })
    }

    /// Records an action, then runs `work`.
    ///
    /// # Errors
    /// If `work` fails. For an action of the console, also if the entry cannot be stored.
    pub async fn record<T>(
        &self,
        actor: &Actor,
        action: Action,
        work: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let now = self.hub.now();

        // The suffix keeps entries with the same time apart.
        let name = format!("{}-{:016x}", name_prefix(now), self.hub.new_id().0 as u64);
        let mut entry = Entry {
            at: now.millis(),
            node: self.node.clone(),
            actor: actor.clone(),
            action,
            failed: None,
            reason: None,
        };

        let written = self.write(&name, &entry).await;
        if let Err(error) = &written {
            if actor.via == Via::Console {
                return Err(error.code.because(format_args!("the audit log cannot be written: {error}")));
            }
            let Action { action, app, target, .. } = &entry.action;
            tracing::info!(
                who = actor.who, action, app, ids = target, %error,
                "a command is not in the audit log"
            );
        }

        let result = work.await;
        if let (Ok(()), Err(error)) = (written, &result) {
            entry.failed = Some(error.code);
            entry.reason.clone_from(&error.reason);
            // Without the mark, the entry still records the attempt.
            let _ = self.write(&name, &entry).await;
        }
        result
    }

    async fn write(&self, name: &str, entry: &Entry) -> Result<()> {
        let owner = UserKey::of_cluster();
        let written =
            tokio::time::timeout(WRITE_TIMEOUT, self.hub.set_record(Table::AUDIT, &owner, name, Some(entry)));
        Ok(written.await.map_err(|_| Code::Busy.because("the store does not respond"))??)
    }

    /// The time before which entries have expired. A retention of zero keeps them forever.
    fn oldest(&self) -> Timestamp {
        if self.retention.is_zero() { Timestamp::ZERO } else { self.hub.now().minus(self.retention) }
    }

    /// Up to `limit` entries of a period for which `matches` is true, newest first.
    pub(crate) async fn search(
        &self,
        hub: &Hub,
        period: RangeInclusive<Timestamp>,
        after: Option<String>,
        limit: usize,
        matches: impl Fn(&Entry) -> bool + Send + 'static,
    ) -> Result<AuditPage> {
        // The newest entries sort first, so the scan begins at the end of the period. It excludes the name
        // `end`, which therefore has the time just before the period.
        let (since, until) = period.into_inner();
        let end = name_prefix(since.max(self.oldest()).previous());
        let after = after.unwrap_or_default().max(name_prefix(until));
        Ok(hub.read(move |view| scan(view, after.into(), &end, limit, matches)).await?)
    }

    /// Deletes expired entries. Of the linked nodes, the one with the lowest id does it. Never returns.
    pub(crate) async fn expire(self: Arc<Self>) {
        let pause = if self.retention.is_zero() {
            Duration::MAX
        } else {
            (self.retention / 10).clamp(MIN_PAUSE, MAX_PAUSE)
        };
        let job = self.hub.jobs().register("audit_expiry");
        loop {
            let run = job.due(pause).await;
            follow::ready(&self.hub).await;
            let is_first =
                self.hub.workers().await.is_some_and(|nodes| nodes.iter().min() == Some(&self.hub.node()));

            // A clock that has leapt would make recent entries look expired.
            if !is_first || self.retention.is_zero() || self.hub.check_clock(self.hub.now()).is_err() {
                job.recover();
                continue;
            }

            let result = self.delete_expired().await;
            if let Err(error) = &result {
                tracing::warn!(
                    %error,
                    "cannot delete the expired entries of the audit log. The node tries again"
                );
            }
            run.finish(&result);
        }
    }

    async fn delete_expired(&self) -> Result<()> {
        let mut after: Option<Arc<str>> = Some(name_prefix(self.oldest()).into());
        while let Some(from) = after {
            let page = self.hub.read(move |view| rows(view, &from)).await?;
            // Continue after the last row of a full page. A shorter page is the last one.
            after = page.get(ROWS_PER_READ - 1).map(|(name, _)| name.clone());

            let expired = page.into_iter().filter(|(_, entry)| entry.is_some());
            let removals: Vec<_> =
                expired.map(|(name, _)| (UserKey::of_cluster(), name, None::<Entry>)).collect();
            if !removals.is_empty() {
                self.hub.set_records(Table::AUDIT, removals).await?;
            }
        }
        Ok(())
    }
}
