//! Decides which range of the log is compared next with a peer, and when a difference is *lasting*:
//! replication will not remove it.
//!
//! Each node looks only for what it lacks itself: an item, or the effect of one, such as a recall. In one
//! *step*, the nodes compare a range of items that the vectors of both cover, so replication will not send
//! any of these again.
//!
//! Two *cursors* take turns. Each is a version vector that covers the items which it has compared. One cursor
//! follows the new items. The other, the *pass*, goes over the whole log again and again.
//!
//! A cursor stays at a difference, the [`Suspect`], and compares the same range again until the difference is
//! gone. Meanwhile, the difference moves through the [`Stage`]s:
//!
//! 1. It is found. The node waits for [`GRACE`]. A missing item is lasting after that.
//! 2. Any other difference could be explained by an item on its way, such as a recall. The node therefore
//!    waits until both nodes have stored all items that any node has at this point.
//! 3. If the difference is still there, it is lasting.
//!
//! The cursors and a missing item survive a restart as notes. A cursor is saved as the position of a
//! checkpoint. Checkpoints are sparse, so some items are compared again after a restart.

use super::{Answer, Asked, Difference, Lack, Range};
use crate::{
    log::{ItemId, Vector},
    model::{NodeId, Timestamp},
    read::View,
    store::{Change, Note, Result},
};
use std::{collections::BTreeMap, time::Duration};

/// Within this time, every linked node has reported what it has.
const GRACE: Duration = Duration::from_secs(5);
/// The pause between two passes over the whole log.
const PASS_PAUSE: Duration = Duration::from_secs(600);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cursor {
    /// Follows the new items.
    New,
    /// Passes over the whole log.
    Pass,
}

/// What each cursor has passed.
#[derive(Clone, Debug)]
struct Passed {
    new: Vector,
    pass: Vector,
}

impl Passed {
    const fn by(&self, cursor: Cursor) -> &Vector {
        match cursor {
            Cursor::New => &self.new,
            Cursor::Pass => &self.pass,
        }
    }
}

/// The range to compare next.
#[derive(Clone, Debug)]
pub struct Step {
    /// The items to compare. One question may cover only the beginning of this range.
    pub range: Range,
    cursor: Cursor,
}

/// How certain a difference is.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Stage {
    /// The difference was found at this time.
    Found(Timestamp),
    /// Covers items that could explain the difference. Both nodes have to store them first.
    Awaiting(Vector),
    /// Replication will not remove the difference.
    Lasting,
}

/// The difference at which a cursor stays.
#[derive(Clone, Debug)]
struct Suspect {
    difference: Difference,
    cursor: Cursor,
    stage: Stage,
}

impl Suspect {
    /// The next stage, now that the difference was found again. `everything` covers what any node has, and is
    /// `None` while a node is not linked.
    fn next_stage(
        &self,
        now: Timestamp,
        asked: &Asked,
        answer: &Answer,
        everything: Option<&Vector>,
    ) -> Stage {
        match &self.stage {
            Stage::Found(at) if now.since(*at) < GRACE => Stage::Found(*at),
            Stage::Found(_) if self.difference.lack == Lack::Item => Stage::Lasting,
            Stage::Found(at) => everything.cloned().map_or(Stage::Found(*at), Stage::Awaiting),
            Stage::Awaiting(items) => {
                // Some of the awaited items may have been lost with a disk since.
                let items = everything.map_or_else(|| items.clone(), |everything| items.common(everything));
                let have_arrived = asked.stored.includes(&items) && answer.stored.includes(&items);
                if have_arrived { Stage::Lasting } else { Stage::Awaiting(items) }
            }
            Stage::Lasting => Stage::Lasting,
        }
    }
}

/// The comparison with one peer. `now` is always the time of a monotonic clock.
#[derive(Clone, Debug)]
pub struct Comparison {
    peer: NodeId,
    passed: Passed,
    /// The cursor of the latest step.
    last_cursor: Cursor,
    /// When the next pass may begin. In the past while a pass is running.
    next_pass: Timestamp,
    suspect: Option<Suspect>,
    /// An item that this node had recorded as missing before its start, and when the item was accepted. It
    /// counts as missing until the pass has compared it again.
    missing_before_start: Option<(ItemId, Timestamp)>,
}

/// For each peer, the item that this node has recorded as missing, and when it was accepted.
pub fn recorded(view: View<'_>) -> Result<BTreeMap<NodeId, (ItemId, Timestamp)>> {
    /// There is one note per peer, and no cluster has this many nodes.
    const LIMIT: usize = 10_000;
    let notes = view.store.notes(Note::all_lacks(), LIMIT)?.into_iter();
    Ok(notes
        .filter_map(|(note, at)| note.lacked().map(|(peer, item)| (peer, (item, Timestamp(at)))))
        .collect())
}

impl Comparison {
    /// Continues where [`Self::save`] has left off.
    pub fn load(view: View<'_>, peer: NodeId) -> Result<Self> {
        // The two notes hold the log positions of the two cursors. Without notes, the new items begin at the
        // end of the log, and the pass at its start.
        let mut saved = view.store.notes_of(&Note::compared(peer))?.into_iter();
        let new = view.store.checkpoint(saved.next().flatten().unwrap_or(view.end.seq))?.vector;
        let pass = view.store.checkpoint(saved.next().flatten().unwrap_or(0))?.vector;
        let missing_before_start = recorded(view)?.remove(&peer);
        Ok(Self {
            peer,
            passed: Passed { new, pass },
            last_cursor: Cursor::Pass,
            next_pass: Timestamp::ZERO,
            suspect: None,
            missing_before_start,
        })
    }

    /// Stores the checkpoints that the cursors have passed and what this node lacks, if they have changed.
    pub fn save(&self, view: View<'_>) -> Result<()> {
        let notes = Note::compared(self.peer);
        let saved = view.store.notes_of(&notes)?;

        // Replace the note about the missing item.
        let mut changes = Vec::new();
        let stored_lack = recorded(view)?.remove(&self.peer);
        let lack = self.lacks();
        if stored_lack != lack {
            changes.extend(stored_lack.map(|(item, _)| Change::Note(Note::lacks(self.peer, item), None)));
            changes.extend(lack.map(|(item, at)| Change::Note(Note::lacks(self.peer, item), Some(at.0))));
        }

        // Store the cursors. After a restart, only the pass can clear the note about a missing item, so the
        // stored pass must not be beyond that item.
        let pass = match &self.suspect {
            Some(suspect) if lack.is_some() => self.passed.pass.common(self.passed.by(suspect.cursor)),
            _ => self.passed.pass.clone(),
        };
        for ((note, saved), passed) in notes.into_iter().zip(saved).zip([&self.passed.new, &pass]) {
            let seq = view.last_checkpoint(|checkpoint| passed.includes(&checkpoint.vector))?.seq;
            if saved != Some(seq) {
                changes.push(Change::Note(note, Some(seq)));
            }
        }

        if changes.is_empty() { Ok(()) } else { view.store.clean(&changes) }
    }

    /// The link is new. The peer may have other data now, so the next pass does not wait.
    pub const fn link_up(&mut self) {
        self.next_pass = Timestamp::ZERO;
    }

    /// The next step, if there is work. `common` covers what both nodes have stored.
    #[must_use]
    pub fn next(&self, now: Timestamp, common: Vector) -> Option<Step> {
        let has_new = !self.passed.new.includes(&common);
        let is_passing = now >= self.next_pass;
        // A difference keeps its cursor. Otherwise, the cursors alternate if both have work.
        let cursor = match &self.suspect {
            Some(suspect) => suspect.cursor,
            None if has_new && (self.last_cursor == Cursor::Pass || !is_passing) => Cursor::New,
            None if is_passing => Cursor::Pass,
            None => return None,
        };
        Some(Step { range: Range { after: self.passed.by(cursor).clone(), upto: common }, cursor })
    }

    /// Takes the result of a step, in which this node has `found` these differences. `everything` covers what
    /// any node has, and is `None` while a node is not linked.
    pub fn record(
        &mut self,
        now: Timestamp,
        step: &Step,
        (asked, answer): (&Asked, &Answer),
        found: &[Difference],
        everything: Option<&Vector>,
    ) {
        self.last_cursor = step.cursor;
        let still_found = self.suspect.take().filter(|suspect| found.contains(&suspect.difference));
        let Some(worst) = found.iter().max() else {
            self.advance(now, step, &answer.upto);
            return;
        };

        // A suspect that was found again keeps its stage, even if another difference is worse.
        let mut suspect = still_found.unwrap_or(Suspect {
            difference: *worst,
            cursor: step.cursor,
            stage: Stage::Found(now),
        });
        suspect.stage = suspect.next_stage(now, asked, answer, everything);
        self.suspect = Some(suspect);

        // The current loss replaces the one that was recorded before the start.
        if self.lasting_loss().is_some() {
            self.missing_before_start = None;
        }
    }

    /// Moves the cursor of a step that has found no difference up to `upto`.
    fn advance(&mut self, now: Timestamp, step: &Step, upto: &Vector) {
        let compared = upto.common(&step.range.upto);
        if step.cursor == Cursor::New {
            self.passed.new.merge(&compared);
            return;
        }

        let pass = &mut self.passed.pass;
        pass.merge(&compared);
        let is_complete = pass.includes(&step.range.upto);
        self.missing_before_start.take_if(|(item, _)| is_complete || pass.covers(*item));
        if is_complete {
            // The empty vector covers nothing, so the next pass begins at the start of the log.
            *pass = Vector::new();
            self.next_pass = now.plus(PASS_PAUSE);
        }
    }

    /// Covers the items that the cursor for new items has passed. It has found no difference in them.
    #[must_use]
    pub const fn agreed(&self) -> &Vector {
        &self.passed.new
    }

    /// An item that this node lacks for good, and when it was accepted. A lost recall does not count, because
    /// the node repeats the recall itself.
    #[must_use]
    pub fn lacks(&self) -> Option<(ItemId, Timestamp)> {
        self.lasting_loss().map(|difference| (difference.id, difference.at)).or(self.missing_before_start)
    }

    /// A lasting difference other than a lost recall.
    fn lasting_loss(&self) -> Option<Difference> {
        self.lasting().filter(|difference| !matches!(difference.lack, Lack::Recall(_)))
    }

    /// A difference that replication does not remove.
    #[must_use]
    pub fn lasting(&self) -> Option<Difference> {
        self.suspect
            .as_ref()
            .filter(|suspect| suspect.stage == Stage::Lasting)
            .map(|suspect| suspect.difference)
    }
}
