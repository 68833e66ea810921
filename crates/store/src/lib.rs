//! Two implementations of [`Store`](hongyan_core::store::Store): [`Embedded`] stores messages in files, and
//! [`Postgres`] in a database that several nodes share. They use the same keys and values, see `codec`.
//!
//! The rest of this page is about the embedded store. It uses fjall, a log-structured merge tree in this
//! process.
//!
//! [`append`](hongyan_core::store::Store::append) writes a batch with all its index rows to the engine's
//! journal (a write-ahead log), calls fdatasync, and only then makes it readable. Background threads later
//! write the rows to sorted tables and merge these.
//!
//! Invariants: nothing is readable before it is on disk; a batch is stored completely or not at all; batches
//! are numbered without gaps.
//!
//! | module | purpose |
//! | --- | --- |
//! | `embedded`, `creation` | open the store |
//! | `append`, `summaries`, `trim` | write |
//! | `read`, `history`, `newest` | read |
//! | `pending` | rows of `history` and `inbox` that are not in tables yet |
//! | `lists` | each user's groups, and users by name |
//! | `codec`, `keyspaces` | keys and values as bytes, and their directories |
//! | `options`, `backpressure`, `rotation`, `retired`, `space` | settings, limits for memory and disk |
//! | `format`, `rebuild` | versions of the format, upgrades |
//! | `snapshot`, `backup`, `verify` | copy and check the store while it is in use |
//! | `purge`, `deleted` | remove deleted content from the files |
//! | `acknowledged`, `check`, `journal`, `manifest` | find damage before the engine can truncate its files |
//! | `postgres` | the store in a database |
//! | `damage`, `repair`, `salvage`, `reindex` | name damaged files, drop unreadable data, and restore the index |

mod acknowledged;
mod append;
mod backpressure;
mod backup;
mod check;
mod codec;
mod creation;
mod damage;
mod deleted;
mod embedded;
mod error;
mod format;
mod history;
mod journal;
mod keyspaces;
mod lists;
mod loss;
mod manifest;
mod newest;
mod options;
mod outside;
mod pending;
mod postgres;
mod purge;
mod read;
mod rebuild;
mod reindex;
mod repair;
mod retired;
mod rotation;
mod salvage;
mod snapshot;
mod space;
mod summaries;
mod trim;
mod verify;

pub use check::{Finding, LostBatches};
pub use embedded::Embedded;
pub use loss::{accept_loss, has_lost_items, is_incomplete};
pub use manifest::Table;
pub use options::Options;
pub use outside::{check_format, exists, has_manifests, is_open, is_outdated};
pub use postgres::{Inspection, Postgres, Schema};
pub use repair::{RepairReport, inspect, inspect_backup, repair, repair_derived};
pub use salvage::is_derived_file;
pub use space::{Standbys, Usage};
