//! Dismisses hosted groups.
//!
//! The fact of the dismissal comes first, because a group whose members leave one by one would have a new owner in between. A record
//! marks the rest as pending. Every node that stores it removes the members who joined before the dismissal: those that a crash has
//! left, and those that the author did not know.

use super::{Changed, Hub, NotRegistered};
use hongyan_core::{
    contacts::groups::{self, Group},
    log::{FactKey, FactValue, GroupKey, GroupSetting, Table},
    model::Kind,
    read,
};
use std::time::Duration;

/// The name of the record.
const PENDING: &str = "pending";
/// Records that are read or removed at a time.
const PAGE: usize = 1_000;
/// The author of a dismissal has usually completed it after this time.
const DELAY: Duration = Duration::from_secs(2);

fn pending(group: &GroupKey) -> FactKey {
    FactKey::Record(Table::DISMISSALS, group.key.clone(), PENDING.into())
}

impl Hub {
    pub(super) async fn dismiss_hosted(&self, group: Group) -> Result<(), NotRegistered> {
        let key = group.key.clone();
        let settings = self.read(move |view| read::all_settings(view, &key)).await?;
        let mut facts: Vec<_> = settings.into_iter().map(|key| (key, None)).collect();
        facts.push((pending(&group.key), Some(FactValue::Text("true".into()))));
        facts.push((
            FactKey::Group(GroupSetting::Dismissed, group.key.clone()),
            Some(FactValue::Time(self.now())),
        ));
        self.set(facts).await?;
        self.report_unused(group.picture());
        self.remove_dismissed(vec![group.key.clone()]).await?;
        self.complete(&group.key).await
    }

    /// Removes the members and records of earlier groups with this id. It leaves a new group alone.
    async fn complete(&self, group: &GroupKey) -> Result<(), NotRegistered> {
        let has_removed = self.remove_dismissed(vec![group.clone()]).await? > 0;
        let key = group.clone();
        let left = self.read(move |view| {
            let mut left = groups::former_records(view, &key)?;
            left.extend(view.store.fact(&pending(&key))?.and_then(|fact| fact.value).map(|_| pending(&key)));
            Ok(left)
        });
        for keys in left.await?.chunks(PAGE) {
            self.set(keys.iter().map(|key| (key.clone(), None)).collect()).await?;
        }
        if has_removed {
            Box::pin(self.hint_groups(vec![group.clone()])).await;
        }
        Ok(())
    }

    /// Completes the dismissals of all nodes. Never returns.
    pub async fn complete_dismissals(self) {
        let mut watch = self.watch(&[Table::DISMISSALS], DELAY);
        loop {
            let changed = watch.next().await;
            crate::follow::ready(&self).await;
            watch.done("remove the members of dismissed groups", self.complete_all(changed).await);
        }
    }

    async fn complete_all(&self, changed: Changed) -> Result<(), NotRegistered> {
        let mut ids = Vec::new();
        match changed {
            Changed::Records(records) => ids.extend(records.into_iter().map(|(_, id, _)| id)),
            Changed::All => {
                self.each_record::<bool>(Table::DISMISSALS, PAGE, |record| ids.push(record.owner)).await?;
            }
        }
        for id in ids {
            self.complete(&GroupKey::new(Kind::Group, id)).await?;
        }
        Ok(())
    }
}
