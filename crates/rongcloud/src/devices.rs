//! The cursors of browsers, which the server keeps for them.
//!
//! The vendor's clients store only a time, and send it with each pull. The server gives each browser a time
//! that never changes, and uses it as the name of a cursor. Each cursor is stored as a record of its user.
//! Cursors are cached while they are in use, and written some seconds after a change.

use hongyan_core::{
    log::{Table, Vector},
    model::{NodeId, UserKey},
    read::records::Record,
    store::StoreError,
};
use hongyan_hub::Hub;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

/// Browsers per user. A further one takes the record that was written longest ago.
const MAX_DEVICES: usize = 32;
/// Longest time between a change of a cursor and its write.
const SAVE_AFTER: Duration = Duration::from_secs(10);
/// How long an unused cursor is cached. Longer than a read of its record takes.
const KEEP_SAVED: Duration = Duration::from_secs(30);
/// How long an unused cursor is cached if it cannot be written, for example during an upgrade of the cluster.
const KEEP_UNSAVED: Duration = Duration::from_secs(3_600);
/// Cursors in one commit.
const CURSORS_PER_COMMIT: usize = 500;
/// A new browser's time is a multiple of this, plus a remainder from the node's id, so that two nodes do not
/// issue the same time.
const TIME_STEP: i64 = 1 << 16;

/// The value of a browser's record.
#[derive(Debug, Serialize, Deserialize)]
struct Stored {
    time: i64,
    cursor: String,
}

/// A browser. Its tabs share it.
#[derive(Debug)]
pub struct Device {
    /// The time that the browser stores.
    pub time: i64,
    user: UserKey,
    /// The name of its record.
    name: Arc<str>,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    cursor: Vector,
    /// When the cursor has to be written. `None`: it has not changed.
    due: Option<Instant>,
    used: Instant,
}

impl Device {
    /// What the browser has. `None` if it is new.
    pub fn cursor(&self) -> Option<Vector> {
        Some(self.state.lock().cursor.clone()).filter(|cursor| !cursor.is_empty())
    }

    /// The browser has everything that `cursor` covers.
    pub fn advance(&self, cursor: &Vector) {
        let mut state = self.state.lock();
        if state.due.is_none() && (state.cursor.is_empty() || !state.cursor.includes_messages(cursor)) {
            // The first cursor is written at once.
            let delay = if state.cursor.is_empty() { Duration::ZERO } else { SAVE_AFTER };
            state.due = (!cursor.is_empty()).then(|| Instant::now() + delay);
        }
        state.cursor.merge(cursor);
    }

    pub fn has_changed(&self) -> bool {
        self.state.lock().due.is_some()
    }
}

/// The browsers that are or were recently connected to this node.
#[derive(Debug, Default)]
pub struct Devices(Mutex<HashMap<UserKey, Vec<Arc<Device>>>>);

impl Devices {
    /// The browser that has sent `time`, from the cache or else from its record. If the time is unknown,
    /// creates a browser with a later time, because clients ignore a time before the one that they have.
    pub async fn find(
        &self,
        hub: &Hub,
        node: NodeId,
        user: &UserKey,
        time: i64,
    ) -> Result<Arc<Device>, StoreError> {
        let records = hub.records::<Stored>(Table::VENDOR_DEVICES, user).await?;

        let mut all = self.0.lock();
        let cached = all.entry(user.clone()).or_default();
        let record = records.iter().find(|record| record.value.time == time);
        let cursor: Vector = record.and_then(|record| record.value.cursor.parse().ok()).unwrap_or_default();
        if let Some(device) = cached.iter().find(|device| device.time == time) {
            // The record can be ahead of the cache, if the browser was connected to another node in between.
            device.state.lock().cursor.merge(&cursor);
            return Ok(device.clone());
        }

        let (time, name) = if let Some(record) = record {
            (time, record.name.clone())
        } else {
            let after = time.max(hub.now().millis() as i64);
            let new_time = unused_time(after, node, &records, cached);
            (new_time, reclaim_name(&records, cached).unwrap_or_else(|| new_time.to_string().into()))
        };
        let state = Mutex::new(State { cursor, due: None, used: Instant::now() });
        let device = Arc::new(Device { time, user: user.clone(), name, state });
        cached.push(device.clone());
        Ok(device)
    }

    /// Forgets unused browsers. Returns those whose cursor has to be written.
    pub fn due(&self) -> Vec<Arc<Device>> {
        let now = Instant::now();
        let mut due = Vec::new();
        self.0.lock().retain(|_, devices| {
            devices.retain(|device| {
                let mut state = device.state.lock();
                // A reference besides that of the cache means that the browser is in use.
                if Arc::strong_count(device) > 1 {
                    state.used = now;
                }
                if state.due.is_some_and(|at| at <= now) {
                    due.push(device.clone());
                }
                let keep_for = if state.due.is_some() { KEEP_UNSAVED } else { KEEP_SAVED };
                now.duration_since(state.used) < keep_for
            });
            !devices.is_empty()
        });
        due
    }
}

/// A time later than `after` that none of a user's browsers has.
fn unused_time(after: i64, node: NodeId, records: &[Record<Stored>], cached: &[Arc<Device>]) -> i64 {
    let is_taken = |time: i64| {
        records.iter().any(|record| record.value.time == time)
            || cached.iter().any(|device| device.time == time)
    };

    let mut time = (after / TIME_STEP + 1) * TIME_STEP + i64::from(node.0) % TIME_STEP;
    while is_taken(time) {
        time += TIME_STEP;
    }
    time
}

/// If a user has [`MAX_DEVICES`] browsers, gives up one that is not in use, and returns the name of its
/// record. The new browser overwrites that record, because a removed record would leave a tombstone. `None`
/// if there is room, or if all browsers are in use.
fn reclaim_name(records: &[Record<Stored>], cached: &mut Vec<Arc<Device>>) -> Option<Arc<str>> {
    let is_stored = |device: &Device| records.iter().any(|record| record.name == device.name);
    let count = records.len() + cached.iter().filter(|device| !is_stored(device)).count();
    if count < MAX_DEVICES {
        return None;
    }

    let is_cached = |name: &Arc<str>| cached.iter().any(|device| device.name == *name);
    let oldest = records.iter().filter(|record| !is_cached(&record.name)).min_by_key(|record| record.at);
    if let Some(oldest) = oldest {
        return Some(oldest.name.clone());
    }

    // Only the cache refers to a browser without a session.
    let unused = cached.iter().position(|device| Arc::strong_count(device) == 1)?;
    Some(cached.remove(unused).name.clone())
}

/// Writes the cursors of these browsers. After a failure, they are due again.
pub async fn save(hub: &Hub, devices: &[Arc<Device>]) {
    for devices in devices.chunks(CURSORS_PER_COMMIT) {
        let mut records = Vec::with_capacity(devices.len());
        for device in devices {
            let mut state = device.state.lock();
            state.due = None;
            let stored = Stored { time: device.time, cursor: state.cursor.to_string() };
            records.push((device.user.clone(), device.name.clone(), Some(stored)));
        }
        if let Err(error) = hub.set_records(Table::VENDOR_DEVICES, records).await {
            tracing::debug!(%error, "cannot write the cursors of RongCloud clients");
            for device in devices {
                device.state.lock().due.get_or_insert_with(|| Instant::now() + SAVE_AFTER);
            }
        }
    }
}
