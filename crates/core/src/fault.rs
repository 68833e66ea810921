//! Test only: deliberate bugs that tests switch on in the state machine. The simulator must detect every one
//! of them. A running node has none.
//!
//! Each variant says what the faulty node does.

/// A rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Requests items only from their author.
    OwnStreamOnly,
    /// Never begins a new epoch.
    KeepEpoch,
    /// Continues the last epoch without waiting for the reports of all nodes.
    TrustDisk,
    /// Answers `ok` before the message is on disk.
    AnswerEarly,
    /// After a start, continues from the last number instead of the clock.
    ContinueNumbers,
    /// Resumes from the newest checkpoint instead of the newest one that the cursor covers.
    NewestCheckpoint,
    /// Sends cursors without what the device had when it connected.
    ForgetKnown,
    /// Sends a cursor with a page that covers everything that the node has.
    EagerPage,
    /// Sends a cursor that covers a message before its sender has the answer.
    EagerCursor,
    /// Forwards only its own facts.
    OwnFactsOnly,
    /// Numbers facts and messages together.
    CommonNumbers,
    /// Does not tell a new peer who is in the chatrooms.
    SilentRooms,
    /// Sends messages that are for some members to all members of the group.
    DirectedToAll,
    /// Writes no second rows for messages that are stored late.
    ForgetLate,
    /// The store lists no item under its author.
    ForgetAuthors,
    /// Stores items that another node has already written to the same store.
    StoreAgain,
    /// Does not read what other nodes have written to the same store.
    IgnoreOthers,
    /// Assumes that the store has written all items that were added to a batch.
    TrustExtension,
    /// Decides by the order of arrival who is a member, instead of by time.
    ArrivalOrder,
    /// Sends status messages to everybody who is or was in the group.
    StatusToAll,
    /// Acts on every fact that is stored, even if a later one with the same key is valid.
    LostFacts,
    /// Keeps the cached permission to send after a mute.
    KeepPermission,
    /// Does not end the sessions of a user whom an operator signs out.
    KeepSessions,
    /// A reader of the log (a background task) advances its position before the consumer has finished.
    EagerPosition,
    /// No reader takes over the items of a lost node.
    NoSuccessor,
    /// Deletes items that a reader has not handled.
    ImpatientRetention,
    /// Sends an amendment to members who do not see its message.
    AmendmentToAll,
    /// Sends frames that were meant for a link on the one that replaces it.
    StaleFrames,
    /// A node that refuses messages does not request the facts of its peers.
    NoFactStream,
    /// A node that cannot store a revocation continues to serve.
    NeverSuspend,
    /// A node whose timestamps are in the future continues to serve.
    TrustOwnTimestamps,
    /// After a jump of the system clock, accepts requests with the time from before the jump.
    HideJumps,
    /// Follows a system clock that is set back without a restart, and forgets its future timestamps at the
    /// next one.
    ForgetFuture,
    /// Sends imported messages to sessions.
    DeliverImported,
    /// Does not treat a blank copy of a message (one without its content) as its recall, and repeats no
    /// recall.
    IgnoreBlank,
    /// Of two facts with the same key, keeps the one that arrives last.
    FactsByArrival,
    /// A node that knows that its store lacks items of its own series continues to serve.
    ServeWithGap,
    /// The comparison of two nodes finds no difference.
    BlindComparison,
    /// The comparison of two nodes disregards retention.
    NoHorizon,
    /// A late join is not compared with the dismissals of its group.
    TrustLateJoin,
    /// A node whose repair has dropped items sends its log to a peer that is behind.
    SpreadGap,
    /// A node that has given up its store serves before it has that data again.
    ServeBeforeRefill,
}
