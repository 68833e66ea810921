//! Tells features which [records](hongyan_core::log::FactKey::Record) have changed, whichever node has
//! written them.
//!
//! A *feature* is a part of the server that keeps its state in records, such as push. It learns only which
//! keys have changed, and reads the values itself.
//!
//! Other subscriptions announce registrations, names, read marks of groups, and items with files.

use super::Hub;
use futures_util::{FutureExt as _, future::select_all};
use hongyan_core::{
    files::uses,
    log::{Body, FactKey, Item, Table},
    model::{Kind, Timestamp, UserKey},
};
use hongyan_support::throttle::Throttle;
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    fmt::Display,
    sync::{
        Arc, OnceLock, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{sync::broadcast, time::Instant};

/// Changes that can wait for a subscriber. Also the most items that `ItemsWithFiles::next` returns at once.
const MAX_WAITING_CHANGES: usize = 1_024;
/// Items with files that can wait for their subscriber.
const MAX_WAITING_ITEMS: usize = 8_192;
/// The additional pause after a watcher has failed.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// A change of one table, of the registrations of users, or of what members have read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A write of the record with this owner and name was stored. A later write may have replaced it, so read
    /// the record. Registrations, names and read marks use this variant too, with the user as the owner.
    Record(UserKey, Arc<str>),
    /// Too many records have changed. Read all of them again.
    Unknown,
}

/// A subscription to changes.
pub struct Changes(broadcast::Receiver<Change>);

impl Changes {
    /// Waits for the next change. Cancelling it loses none.
    async fn next(&mut self) -> Change {
        match self.0.recv().await {
            Ok(change) => change,
            Err(broadcast::error::RecvError::Lagged(_)) => {
                // Skips the changes that still wait, because the subscriber reads everything again.
                self.0 = self.0.resubscribe();
                Change::Unknown
            }
            Err(broadcast::error::RecvError::Closed) => std::future::pending().await,
        }
    }

    /// The next change, if one is waiting.
    pub fn try_next(&mut self) -> Option<Change> {
        // Without `unconstrained`, a task that has used up its Tokio budget would miss a waiting change.
        tokio::task::unconstrained(self.next()).now_or_never()
    }

    /// Takes the waiting changes, and returns their owners in `app`. `None` if changes were missed.
    pub fn take_owners(&mut self, app: &str) -> Option<HashSet<UserKey>> {
        let mut owners = HashSet::new();
        while let Some(change) = self.try_next() {
            let Change::Record(owner, _) = change else { return None };
            if owner.app() == app {
                owners.insert(owner);
            }
        }
        Some(owners)
    }
}

/// A subscription to the items that can begin or end the use of an uploaded file (see [`uses`]), such as a
/// message with a link to it and its recall. They have their content, even if a recall has erased it since.
pub struct ItemsWithFiles(broadcast::Receiver<Arc<Item>>);

impl ItemsWithFiles {
    /// Waits for the next items. Also returns whether earlier ones were missed, because too many were
    /// waiting.
    pub async fn next(&mut self) -> (Vec<Arc<Item>>, bool) {
        let mut items = Vec::new();
        let mut has_missed_some = false;
        while items.is_empty() || (!self.0.is_empty() && items.len() < MAX_WAITING_CHANGES) {
            match self.0.recv().await {
                Ok(item) => items.push(item),
                Err(broadcast::error::RecvError::Lagged(_)) => has_missed_some = true,
                Err(broadcast::error::RecvError::Closed) => std::future::pending().await,
            }
        }
        (items, has_missed_some)
    }
}

/// What a watcher has to read.
#[derive(Debug, PartialEq, Eq)]
pub enum Changed {
    /// All records: at first, after a failure, and after too many changes.
    All,
    /// The records with these tables, owners and names.
    Records(BTreeSet<(Table, UserKey, Arc<str>)>),
}

impl Changed {
    fn add(&mut self, table: Table, change: Change) {
        match (&mut *self, change) {
            (Self::Records(records), Change::Record(owner, name)) => {
                records.insert((table, owner, name));
            }
            (Self::All, _) | (_, Change::Unknown) => *self = Self::All,
        }
    }
}

/// Keeps a feature up to date with some tables. The feature calls [`Self::next`] and [`Self::done`] in turn.
pub struct Watch {
    tables: Vec<(Table, Changes)>,
    delay: Duration,
    /// The changes that have arrived, and when they are returned.
    pending: Option<(Changed, Instant)>,
    warnings: Throttle,
    activity: Arc<Activity>,
}

/// Whether a [`Watch`] has changes that its feature has not applied yet.
struct Activity {
    tables: Vec<Table>,
    is_behind: AtomicBool,
}

impl Watch {
    fn new(watchers: &Watchers, tables: &[Table], delay: Duration) -> Self {
        let activity = Arc::new(Activity { tables: tables.to_vec(), is_behind: AtomicBool::new(true) });
        watchers.activities.lock().push(Arc::downgrade(&activity));

        Self {
            activity,
            tables: tables.iter().map(|table| (*table, watchers.subscribe(Watched::Table(*table)))).collect(),
            delay,
            pending: Some((Changed::All, Instant::now() + delay)),
            warnings: Throttle::new(),
        }
    }

    /// Waits for the first change and then for the delay, and returns all changes up to then. Cancelling it
    /// loses none.
    pub async fn next(&mut self) -> Changed {
        if self.pending.is_none() {
            self.wait_for_first_change().await;
        }
        if let Some((_, due)) = &self.pending
            && *due > Instant::now()
        {
            tokio::time::sleep_until(*due).await;
        }

        let mut changed = self.pending.take().map_or(Changed::All, |(changed, _)| changed);
        for (table, changes) in &mut self.tables {
            for change in std::iter::from_fn(|| changes.try_next()).take(MAX_WAITING_CHANGES) {
                changed.add(*table, change);
            }
        }
        changed
    }

    /// Waits for a change of any table, and makes it pending.
    async fn wait_for_first_change(&mut self) {
        // The feature asks for more, so it has applied the previous changes.
        self.activity.is_behind.store(false, Ordering::Relaxed);
        let next_of_each_table = self
            .tables
            .iter_mut()
            .map(|(table, changes)| changes.next().map(|change| (*table, change)).boxed());
        let ((table, change), ..) = select_all(next_of_each_table).await;
        self.activity.is_behind.store(true, Ordering::Relaxed);

        let mut changed = Changed::Records(BTreeSet::new());
        changed.add(table, change);
        self.pending = Some((changed, Instant::now() + self.delay));
    }

    /// Reports whether the changes were applied. After an error, the next result is [`Changed::All`].
    ///
    /// * `what`: completes the warning "cannot …".
    pub fn done<T>(&mut self, what: &str, result: Result<T, impl Display>) {
        let Err(error) = result else { return };
        if self.warnings.try_acquire() {
            tracing::warn!(%error, "cannot {what}. The node tries again");
        }
        self.pending = Some((Changed::All, Instant::now() + self.delay + RETRY_PAUSE));
    }
}

/// What a subscription is for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Watched {
    Table(Table),
    Registrations,
    Names,
    GroupReads,
}

/// The subscriptions of a node.
#[derive(Clone, Default)]
pub(super) struct Watchers {
    senders: Arc<Mutex<BTreeMap<Watched, broadcast::Sender<Change>>>>,
    activities: Arc<Mutex<Vec<Weak<Activity>>>>,
    /// See [`Hub::watch_messages_until`].
    deleted_until: Arc<Mutex<Timestamp>>,
    items_with_files: Arc<OnceLock<broadcast::Sender<Arc<Item>>>>,
}

impl Watchers {
    fn announce_files(&self, items: &[Arc<Item>]) {
        let Some(sender) = self.items_with_files.get() else { return };
        for item in items.iter().filter(|item| uses::is_relevant(item)) {
            // An error means that nobody watches any more.
            let _ = sender.send(item.clone());
        }
    }

    fn subscribe(&self, what: Watched) -> Changes {
        Changes(
            self.senders
                .lock()
                .entry(what)
                .or_insert_with(|| broadcast::Sender::new(MAX_WAITING_CHANGES))
                .subscribe(),
        )
    }

    /// The tables of each [`Watch`] that is behind.
    pub fn behind(&self) -> Vec<Vec<Table>> {
        // A watch is behind while a change waits in the queue of one of its tables, and while its feature
        // applies one.
        let is_queued = |table: &Table| {
            self.senders.lock().get(&Watched::Table(*table)).is_some_and(|sender| !sender.is_empty())
        };
        let activities: Vec<_> = self.activities.lock().iter().filter_map(Weak::upgrade).collect();
        activities
            .iter()
            .filter(|watch| watch.tables.iter().any(is_queued) || watch.is_behind.load(Ordering::Relaxed))
            .map(|watch| watch.tables.clone())
            .collect()
    }

    /// Announces newly stored items to the subscriptions that they concern.
    pub fn stored(&self, items: &[Arc<Item>]) {
        self.announce_late_messages(items);
        self.announce_files(items);

        for item in items {
            match &item.body {
                Body::Fact(FactKey::Record(table, owner, name), _) => {
                    self.announce(Watched::Table(*table), owner, name.clone());
                }
                Body::Fact(FactKey::Registered(user), _) => {
                    self.announce(Watched::Registrations, user, Arc::default());
                    self.announce(Watched::Names, user, Arc::default());
                }
                Body::Fact(FactKey::Name(user), _) => self.announce(Watched::Names, user, Arc::default()),
                Body::Read(mark) if mark.conversation.kind == Kind::Group => {
                    self.announce(Watched::GroupReads, &mark.user, mark.conversation.target.clone());
                }
                _ => {}
            }
        }
    }

    /// Lets the watcher of deletions read all of them again, if they may cover one of these items.
    fn announce_late_messages(&self, items: &[Arc<Item>]) {
        let deleted_until = *self.deleted_until.lock();
        let mut messages = items.iter().filter_map(|item| item.message());
        if messages.any(|message| message.at <= deleted_until && !message.kind.is_between_two())
            && let Some(sender) = self.senders.lock().get(&Watched::Table(Table::DELETIONS))
        {
            // An error means that nobody watches any more.
            let _ = sender.send(Change::Unknown);
        }
    }

    fn announce(&self, what: Watched, owner: &UserKey, name: Arc<str>) {
        if let Some(sender) = self.senders.lock().get(&what) {
            // An error means that nobody watches any more.
            let _ = sender.send(Change::Record(owner.clone(), name));
        }
    }
}

impl Hub {
    /// Watches one or more tables. Changes are collected for `delay`, so that one piece of work serves them
    /// all.
    #[must_use]
    pub fn watch(&self, tables: &[Table], delay: Duration) -> Watch {
        Watch::new(&self.inner.watchers, tables, delay)
    }

    /// The [relevant](uses::is_relevant) items that this node stores from now on, whichever node has accepted
    /// them.
    #[must_use]
    pub fn items_with_files(&self) -> ItemsWithFiles {
        let sender =
            self.inner.watchers.items_with_files.get_or_init(|| broadcast::Sender::new(MAX_WAITING_ITEMS));
        ItemsWithFiles(sender.subscribe())
    }

    /// Gives these items to the subscriber of [`Self::items_with_files`] again, because they have changed.
    pub fn check_files_in(&self, items: &[Arc<Item>]) {
        self.inner.watchers.announce_files(items);
    }

    /// From now on, the watcher of [`Table::DELETIONS`] gets [`Changed::All`] whenever this node stores a
    /// message to a group or chatroom that was accepted up to this time.
    pub(crate) fn watch_messages_until(&self, time: Timestamp) {
        *self.inner.watchers.deleted_until.lock() = time;
    }

    /// The registrations of users from now on. Each change has the user as its owner, and no name.
    #[must_use]
    pub fn registrations(&self) -> Changes {
        self.inner.watchers.subscribe(Watched::Registrations)
    }

    /// Like [`Self::registrations`], but also with the changes of users' names.
    #[must_use]
    pub fn names(&self) -> Changes {
        self.inner.watchers.subscribe(Watched::Names)
    }

    /// The read marks of groups from now on. Each change has the reader as its owner, and the group as its
    /// name.
    #[must_use]
    pub fn group_reads(&self) -> Changes {
        self.inner.watchers.subscribe(Watched::GroupReads)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(watchers: &Watchers, table: Table, name: &str) -> (Table, UserKey, Arc<str>) {
        watchers.announce(Watched::Table(table), &UserKey::of_cluster(), name.into());
        (table, UserKey::of_cluster(), name.into())
    }

    #[tokio::test]
    async fn a_watch_begins_with_all_records_and_then_collects_the_changes_of_its_tables() {
        let watchers = Watchers::default();
        let mut watch = Watch::new(&watchers, &[Table::FILES, Table::CHECKSUMS], Duration::from_millis(20));
        assert_eq!(watch.next().await, Changed::All);
        let first = write(&watchers, Table::FILES, "a");
        assert_eq!(watch.next().now_or_never(), None, "the delay has begun, and this call is cancelled");
        write(&watchers, Table::FILES, "a");
        write(&watchers, Table::WORDS, "b");
        let second = write(&watchers, Table::CHECKSUMS, "c");
        assert_eq!(watch.next().await, Changed::Records([first, second].into()));
    }

    #[tokio::test]
    async fn all_deletions_are_read_after_a_message_that_they_may_cover() {
        let watchers = Watchers::default();
        let mut watch = Watch::new(&watchers, &[Table::DELETIONS], Duration::ZERO);
        watch.next().await;
        *watchers.deleted_until.lock() = Timestamp::from_millis(2_000);
        let mut west = hongyan_core::store::conformance::Author::new(2);

        watchers.stored(&[west.message("eve", Kind::Private, "bo", 2_000, "private")]);
        watchers.stored(&[west.message("eve", Kind::Group, "club", 2_001, "later")]);
        assert_eq!(watch.next().now_or_never(), None);

        watchers.stored(&[west.message("eve", Kind::Group, "club", 2_000, "covered")]);
        assert_eq!(watch.next().now_or_never(), Some(Changed::All));
    }

    #[tokio::test]
    async fn all_records_are_read_after_too_many_changes_and_after_a_failure() {
        let watchers = Watchers::default();
        let mut watch = Watch::new(&watchers, &[Table::FILES], Duration::ZERO);
        watch.next().await;
        for number in 0..=MAX_WAITING_CHANGES {
            write(&watchers, Table::FILES, &number.to_string());
        }
        assert_eq!(watch.next().await, Changed::All);
        watch.done("read", Ok::<_, &str>(()));
        assert_eq!(watch.next().now_or_never(), None);
        watch.done("read", Err::<(), _>("no disk"));
        assert_eq!(watch.next().await, Changed::All);
    }
}
