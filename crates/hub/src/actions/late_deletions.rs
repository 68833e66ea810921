//! Applies the deletion of a user's recent messages to those that its node did not have, such as the messages
//! from a region that was cut off.
//!
//! The deletion is a record, and covers the messages up to the time of this record. Each node that has the
//! record recalls the covered messages in its store: at first, after each start, and when further messages
//! from before that time have arrived. Several nodes can thus write the same recall.
//!
//! Invariant: a node removes a record only after it has applied it to all that the members had stored when
//! they had the record. Their later messages have later times, so no covered message can arrive any more.

use super::deletions::RECENT_AGE;
use crate::{ActionError, Changed, Hub};
use hongyan_core::{
    log::{FactKey, GroupKey, Table},
    model::{Kind, Timestamp, UserId},
    read::records::Record,
    replica::Refused,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// Records that are read at a time.
const PAGE: usize = 1_000;
/// Nodes wait this long before they apply a record. By then, they usually have the recalls of its author.
const DELAY: Duration = Duration::from_secs(2);
/// How often a node with records checks whether all members are linked again.
const LINK_CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The value of a record in [`Table::DELETIONS`].
#[derive(Serialize, Deserialize)]
struct Deletion {
    /// The kind of the conversation, whose id is the owner of the record.
    kind: Kind,
    sender: UserId,
}

impl Hub {
    /// Tells all nodes that the recent messages of these users are deleted.
    pub(super) async fn record_deletions(&self, group: &GroupKey, senders: &[UserId]) -> Result<(), Refused> {
        let record = |sender: &UserId| {
            let name = Arc::<str>::from(self.new_id().to_string());
            (group.key.clone(), name, Some(Deletion { kind: group.kind, sender: *sender }))
        };
        let records = senders.iter().map(record).collect();
        match self.set_records(Table::DELETIONS, records).await {
            // During an upgrade, a deletion covers only the messages that its node has.
            Err(Refused::Outdated(_)) => Ok(()),
            result => result,
        }
    }

    /// Applies the deletions of all nodes. Never returns.
    pub async fn complete_deletions(self) {
        let mut watch = self.watch(&[Table::DELETIONS], Duration::ZERO);
        // The names of the records that are applied to all stored messages.
        let mut applied = BTreeSet::new();
        loop {
            match tokio::time::timeout(LINK_CHECK_INTERVAL, watch.next()).await {
                Ok(Changed::All) => applied.clear(),
                Ok(Changed::Records(_)) => {}
                Err(_) if applied.is_empty() || !self.is_linked_to_all().await => continue,
                Err(_) => {}
            }

            crate::follow::ready(&self).await;
            let result = self.apply_deletions(&mut applied).await;
            watch.done("delete the late messages of banned users", result);
        }
    }

    /// Applies the records that are not `applied` yet. If no further messages can arrive for them, applies
    /// all records a last time, and removes them.
    async fn apply_deletions(&self, applied: &mut BTreeSet<Arc<str>>) -> Result<(), ActionError> {
        let mut records = Vec::new();
        self.each_record::<Deletion>(Table::DELETIONS, PAGE, |record| records.push(record)).await?;
        let latest = records.iter().map(|record| record.at).max();
        self.watch_messages_until(latest.unwrap_or(Timestamp::ZERO));

        let were_applied = std::mem::take(applied);
        if records.is_empty() {
            return Ok(());
        }

        tokio::time::sleep(DELAY).await;
        let is_final = self.settle_with_all().await;

        let mut periods = BTreeMap::<_, Vec<_>>::new();
        for Record { owner, name, at, value } in &records {
            if is_final || !were_applied.contains(name) {
                let group = GroupKey::new(value.kind, owner.clone());
                periods.entry(group).or_default().push((value.sender, at.minus(RECENT_AGE)..=*at));
            }
        }
        for (group, periods) in periods {
            self.delete_sent(&group, periods, usize::MAX).await?;
        }

        if is_final {
            let key = |record: Record<_>| FactKey::Record(Table::DELETIONS, record.owner, record.name);
            let keys: Vec<_> = records.into_iter().map(key).collect();
            return self.remove_facts(&keys).await;
        }
        applied.extend(records.into_iter().map(|record| record.name));
        Ok(())
    }
}
