//! Faults that tests plant in the state machine of files. The simulator has to find every one of them.

/// A rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Takes a new link with a node for the previous one.
    IgnoreRestart,
    /// Replaces the copies of a node as soon as its link is lost.
    NoRepairDelay,
    /// Offers a copy to one node only.
    FirstNodeOnly,
    /// Deletes a surplus copy without having the others read again.
    TrustReadings,
    /// Deletes a copy if any two other nodes have one.
    IgnoreRank,
    /// Deletes a damaged copy even if there is no good one.
    DiscardDamaged,
    /// Stores a checksum although a node has not answered.
    AdoptEarly,
    /// Stores a checksum although the copies differ.
    AdoptDisputed,
    /// Never reads a copy that no client reads.
    NeverRead,
    /// Counts a file with one copy as safe.
    HideSingle,
    /// Counts the copies of nodes that are shutting down.
    CountLeaving,
    /// Keeps the bytes of a removed file.
    KeepRemoved,
}
