//! What a node requests while its store refuses messages: only facts.
//!
//! A peer sends its items in a *stream*, and only a *window* of them before they are stored. Messages that
//! the node does not store would fill that window, and hold back the bans behind them. The node therefore
//! ends all streams, and asks each peer for a series that is empty. Like every stream, the resulting one
//! still contains the facts of all nodes.

use super::{Fault, Replication, Source, Turn, WINDOW_BYTES, WINDOW_ITEMS, Writer};
use crate::{log::Series, model::NodeId};
use std::collections::BTreeSet;

/// A series without items. A real series has the time of its beginning as its `epoch`, never 0.
const NO_ITEMS: Series = Series { node: NodeId(0), epoch: 0, facts: true };

impl Replication {
    /// Periodic work: changes the streams when the node begins or ceases to refuse messages.
    pub(super) fn follow_store(&mut self, turn: &mut Turn, writer: &mut Writer) {
        if !writer.is_blocked() && !writer.revocations.is_empty() {
            // The writer tracks the revocations, such as bans, that this node has seen and not stored, and
            // they can suspend the node. Forget those that were dropped with their stream and that no linked
            // peer has: a node that is merely cut off keeps serving.
            let received = writer.received();
            writer
                .revocations
                .retain(|item| received.covers(item) || self.reported().any(|have| have.covers(item)));
        }

        if self.facts_only != writer.refuses() {
            self.facts_only = writer.refuses();
            self.update_requests(turn, writer);
        }
    }

    /// Begins or ends the stream of facts from each peer that has another store.
    pub(super) fn request_facts(&mut self, turn: &mut Turn, writer: &mut Writer) {
        for (peer, link) in &mut self.links {
            // Until its first report, it is not known whether a peer uses the same store.
            let has_other_store = self.store.is_none() || link.reported && !link.shares_store;
            let is_wanted = self.facts_only && has_other_store && self.fault != Some(Fault::NoFactStream);
            if is_wanted != link.asked.contains(&NO_ITEMS) {
                link.asked = if is_wanted { BTreeSet::from([NO_ITEMS]) } else { BTreeSet::new() };
                link.request(turn, *peer, Source::Others, writer);
            }
        }
    }

    /// Whether so many facts wait for the store that a peer may be holding back further ones, possibly
    /// revocations. That is assumed from half a window on.
    pub fn is_clogged(&self, writer: &Writer) -> bool {
        let is_long = |peer: NodeId| {
            let (count, bytes) = writer.queued((peer, Source::Others));
            count >= WINDOW_ITEMS / 2 || bytes >= WINDOW_BYTES / 2
        };
        self.facts_only && self.linked().any(is_long)
    }
}
