//! Decides where the copies of uploaded files go, and when they are read, repaired and deleted.
//!
//! All nodes know the record of each file, with its size and other metadata, but only some nodes have a
//! *copy* of its bytes. Nobody records where the copies are. Each node *reviews* every file from time to
//! time, and at once when a node link changes: it asks all nodes what their disks have, and decides what its
//! own part is. [`Keeper`] is that state machine. It takes an [`Input`] and returns each [`Effect`].
//!
//! | module | content |
//! | --- | --- |
//! | `copy` | what a node knows about the copies on its disk |
//! | `keeper`, `peers` | when files are reviewed, and which nodes are asked |
//! | `review`, `summary` | what follows from the answers, for this node and for its status |
//! | `jobs` | the work that waits or runs |
//! | `state` | whether a file's record ends its link |
//! | `expiry` | when files end, and which node removes their records |
//! | `links`, `uses`, `fate` | the download links in a message, and when their files end with it |
//! | `copiers`, `deletions` | who has forwarded a file; which deletions in groups end it in all chats |
//! | `removals` | the removed conversations, whose messages keep no files |
//! | `holds` | the files that are kept for users' complaints about messages |
//!
//! Invariants:
//!
//! * A file has two good copies, or the [`Summary`] counts it.
//! * A copy is deleted only if its record was removed, or two other nodes have just read theirs and found
//!   them good.
//! * A file without a checksum gets one only if all nodes have answered and all copies are equal. A checksum
//!   never changes.

mod copiers;
mod copy;
pub mod deletions;
mod expiry;
mod fate;
mod fault;
mod holds;
mod jobs;
mod keeper;
mod links;
mod peers;
pub mod removals;
mod review;
mod summary;
pub mod uses;

pub use crate::read::file_state::{Cause, Hidden, State, ends_link};
pub use copy::{CopyState, Digest, Readings, Stamp};
pub use expiry::{Ending, Lifetimes};
pub use fate::{Standing, Status, Use, fate};
pub use fault::Fault;
pub use holds::{Holds, reported};
pub use keeper::{Keeper, Options};
pub use links::{has_links, link_members, linked, links_in, named_by};
pub use summary::Summary;

use crate::model::{NodeId, UserId};
use serde::{Deserialize, Serialize};

/// The feature level from which a forwarded copy keeps a file.
pub const COPIES_LEVEL: u32 = 7;

/// The id of a file.
pub type Id = u128;

/// A complete file on the disks of the nodes, as its records describe it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Record {
    /// In bytes.
    pub size: u64,
    /// `None` if a version without checksums has stored the file.
    pub checksum: Option<Digest>,
}

/// What a node has of one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holding {
    /// The copy on its disk.
    pub copy: CopyState,
    /// Whether the file may have a checksum. A node that does not know reports `true`.
    pub has_checksum: bool,
}

/// The answer of a node to [`Effect::Ask`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// One for each file of the question.
    pub holdings: Vec<Holding>,
    /// Whether the node is shutting down. Its copies then do not count, and it takes no new ones.
    pub is_leaving: bool,
}

/// An event for the state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The other nodes. No file is reviewed before the first of these inputs.
    Cluster {
        /// All that are known and not forgotten.
        members: Vec<NodeId>,
        /// The linked ones, each with a number that differs for every new link.
        links: Vec<(NodeId, u64)>,
    },
    /// The records of a file were read, or have changed.
    Stored(Id, Record),
    /// All records were read after the start.
    Loaded,
    /// The record of a file was removed.
    Removed {
        /// The file.
        file: Id,
        /// Whether the record of its checksum still exists.
        has_checksum: bool,
    },
    /// The store knows no complete file on disk with this id. Its bytes stay.
    Unknown(Id),
    /// This node has completed an upload and has the only copy. The last field is the uploader.
    Uploaded(Id, Record, UserId),
    /// A copy of this file has changed, here or on another node.
    Changed(Id),
    /// The result of [`Effect::Ask`].
    Reports {
        /// The number of the question.
        question: u64,
        /// The reports of the nodes that have answered.
        reports: Vec<(NodeId, Report)>,
    },
    /// The result of [`Effect::Work`].
    Done {
        /// The file.
        file: Id,
        /// Whether the task has succeeded.
        succeeded: bool,
    },
    /// This node is shutting down.
    Leave,
}

/// What the driver has to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Ask nodes what they have, and answer with [`Input::Reports`].
    Ask {
        /// The number of the question.
        question: u64,
        /// This node and the linked ones.
        nodes: Vec<NodeId>,
        /// Ids and sizes.
        files: Vec<(Id, u64)>,
    },
    /// Do a task, and answer with [`Input::Done`]. A file has one task at a time.
    Work {
        /// The file.
        file: Id,
        /// Its size in bytes.
        size: u64,
        /// What to do.
        task: Task,
    },
    /// Give the linked nodes [`Input::Changed`] for these files, whose copies here are damaged or gone.
    Announce(Vec<Id>),
    /// Delete the bytes of a file or an upload whose record was removed.
    Delete(Id),
    /// Remove the checksum of a removed file, unless another node has.
    DeleteChecksum(Id),
}

/// Work on one file. Transfers check all bytes against the checksum, if there is one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// Send a copy to this node.
    Send(NodeId),
    /// Store a new copy here, from the good blocks of all copies.
    Fetch,
    /// Read the copy here, and note the result in [`Readings`].
    Read,
    /// Have this node read its copy. Succeeds if the copy has this digest, and the node is not shutting down.
    Verify(NodeId, Digest),
    /// For a file without a checksum: read the copy here. If it has this digest, store its checksum as that
    /// of the file.
    Adopt(Digest),
    /// Delete the copy here, if it is still in this state.
    Discard(CopyState),
}
