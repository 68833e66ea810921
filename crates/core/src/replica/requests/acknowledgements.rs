//! Decides when a request is answered: once its item is on disk, and on other nodes if that is required.
//!
//! An answer waits first in `storing`, for the local disk, and then in `replicating`, for the reports of
//! peers. It leaves as an [`Effect::Reply`].
//!
//! It waits for peers in two cases:
//!
//! * With `replicated`, every answer waits until one peer has the item, as long as a linked peer can store
//!   it soon. This wait has no timeout: the link of a frozen peer ends, and a hanging disk is reported.
//! * The answer for a fact or an imported message waits until all linked peers have it, but at most for
//!   [`FACT_TIMEOUT`].
//!
//! Invariant: no request is answered as accepted before its item is on the local disk.

use crate::{
    log::{Item, ItemId},
    model::Timestamp,
    replica::{
        Answer, Caller, Effect, SessionId, Turn,
        replication::{FullNodes, Replication},
        revocations::ends_access,
    },
};
use std::{collections::VecDeque, time::Duration};

/// How long the answer to a change of a fact waits until all linked nodes have stored it.
const FACT_TIMEOUT: Duration = Duration::from_millis(500);

/// An answer that is held back.
#[derive(Debug)]
struct Waiting {
    item: ItemId,
    caller: Caller,
    answer: Answer,
    /// Until when the answer waits for all linked nodes. `None` except for facts and imported messages.
    deadline: Option<Timestamp>,
    /// Whether the item ends somebody's access, as a ban does. If so, the answer also waits for nodes whose
    /// store is full.
    ends_access: bool,
}

impl Waiting {
    /// Whether enough other nodes have the item. `replicated`: see [`Acknowledgements::replicated`].
    fn has_enough_copies(&self, now: Timestamp, replicated: bool, replication: &Replication) -> bool {
        // `stored` counts the linked peers that have the item. `possible` also counts the other linked peers,
        // unless their store is full or they are new and still copy the log.
        let copies = replication.copies(self.item, now, FullNodes::Excluded);
        if replicated && copies.stored == 0 && copies.soon > 0 {
            return false;
        }

        match self.deadline {
            Some(deadline) if now < deadline => {
                let full_nodes = if self.ends_access { FullNodes::Included } else { FullNodes::Excluded };
                copies.stored >= replication.copies(self.item, now, full_nodes).possible
            }
            _ => true,
        }
    }
}

/// The answers that are held back.
#[derive(Debug, Default)]
pub(in crate::replica) struct Acknowledgements {
    /// Whether answers wait until another node has the item, as long as one is linked.
    replicated: bool,
    /// The answers whose items are not on disk yet, in the order of the log.
    storing: VecDeque<Waiting>,
    /// The answers whose items are on disk here, and that wait for other nodes.
    replicating: VecDeque<Waiting>,
}

impl Acknowledgements {
    pub fn new(replicated: bool) -> Self {
        Self { replicated, ..Self::default() }
    }

    /// `caller` gets `answer` once the item is on disk, and on other nodes if that is required.
    pub fn wait(&mut self, turn: &Turn, item: &Item, caller: Caller, answer: Answer) {
        // An import must not outrun the links, because new messages would wait behind it.
        let waits_for_all_nodes = item.body.is_fact() || item.is_imported();
        let deadline = waits_for_all_nodes.then(|| turn.steady.plus(FACT_TIMEOUT));

        self.storing.push_back(Waiting {
            item: item.id,
            caller,
            answer,
            deadline,
            ends_access: ends_access(&item.body),
        });
    }

    /// The item is on disk here. Answers the request, unless other nodes have to store the item, too. Returns
    /// the caller, or `None` if no request waits for this item.
    pub fn stored(&mut self, turn: &mut Turn, item: &Item, replication: &Replication) -> Option<Caller> {
        // Only the first answer can match, because items are stored in the order in which they were accepted.
        if self.storing.front()?.item != item.id {
            return None;
        }

        let waiting = self.storing.pop_front()?;
        let caller = waiting.caller;
        self.replicate(turn, waiting, replication);
        Some(caller)
    }

    /// Answers a repeated send whose item is already on disk here. Like a new send, it waits for a peer only
    /// with `replicated`.
    pub fn wait_stored(
        &mut self,
        turn: &mut Turn,
        item: ItemId,
        caller: Caller,
        answer: Answer,
        replication: &Replication,
    ) {
        let waiting = Waiting { item, caller, answer, deadline: None, ends_access: false };
        self.replicate(turn, waiting, replication);
    }

    /// Answers now if enough other nodes have the item, and otherwise waits for their reports.
    fn replicate(&mut self, turn: &mut Turn, waiting: Waiting, replication: &Replication) {
        if waiting.has_enough_copies(turn.steady, self.replicated, replication) {
            turn.push(Effect::Reply(waiting.caller, Ok(waiting.answer)));
        } else {
            self.replicating.push_back(waiting);
        }
    }

    /// Whether the answer for the item that was stored last waits for other nodes.
    pub fn is_replicating(&self, item: ItemId) -> bool {
        self.replicating.back().is_some_and(|waiting| waiting.item == item)
    }

    /// How many answers wait for other nodes.
    pub fn replicating(&self) -> usize {
        self.replicating.len()
    }

    /// Answers the requests whose items other nodes have stored by now, or whose deadline has passed.
    /// Returns the sessions that were answered, with their items.
    pub fn advance(&mut self, turn: &mut Turn, replication: &Replication) -> Vec<(SessionId, ItemId)> {
        let mut answered = Vec::new();
        self.replicating.retain(|waiting| {
            let is_answered = waiting.has_enough_copies(turn.steady, self.replicated, replication);
            if is_answered {
                turn.push(Effect::Reply(waiting.caller, Ok(waiting.answer.clone())));
                if let Caller::Session(session, _) = waiting.caller {
                    answered.push((session, waiting.item));
                }
            }
            !is_answered
        });
        answered
    }
}
