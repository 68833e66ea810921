//! When a node replaces its store, when it vouches for the healing of a peer, and when it deletes its old
//! store.
//!
//! A node *heals* by replacing its damaged store with a copy from its peers. That copying is the *refill*.
//! Beforehand, a peer has to *vouch*: to confirm that it has an intact copy of all data of that node.

use hongyan_core::log::Vector;
use std::time::Duration;

/// After each refill, the node begins a new epoch. A cluster has a limited number of epochs, so a broken disk
/// must not cause many refills.
const MIN_REFILL_INTERVAL: Duration = hongyan_core::time::DAY;

/// Why a node's store does not count as a full copy. The text follows the name of the node.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unfit {
    #[error("has a damaged store")]
    Damaged,
    #[error("has lost data in a repair")]
    Repaired,
    #[error("lacks data that another node has")]
    Differs,
    #[error("has not caught up yet")]
    Behind,
    #[error("is about to stop or to replace its store")]
    Leaving,
    #[error("has not finished healing")]
    Refilling,
    #[error("keeps messages for a shorter time")]
    ShorterRetention,
    #[error("has not copied all of its data yet")]
    NotCopied,
    #[error(
        "had lost data in a repair, which its peers may lack too. If all nodes have been linked for two \
         minutes and none differs, run there: hongyan repair --accept-loss"
    )]
    OldStoreRepaired,
}

/// What a node knows about its own store.
#[derive(Clone, Copy)]
pub struct Condition {
    pub is_damaged: bool,
    /// Whether `hongyan repair` has dropped items. It stays set after `--accept-loss`, because a peer may
    /// have the last copy of them, and must not give it up on this node's word.
    pub has_lost_items: bool,
    /// Whether a comparison has shown that this node lacks data of another node.
    pub differs: bool,
    /// Whether the node has caught up, and serves users.
    pub is_ready: bool,
}

impl Condition {
    /// Fails unless the store counts as a full copy.
    pub const fn require_whole(self) -> Result<(), Unfit> {
        if self.is_damaged {
            return Err(Unfit::Damaged);
        }
        if self.has_lost_items {
            return Err(Unfit::Repaired);
        }
        if self.differs {
            return Err(Unfit::Differs);
        }
        if !self.is_ready {
            return Err(Unfit::Behind);
        }
        Ok(())
    }
}

/// A node that is asked to vouch.
#[derive(Clone, Copy)]
pub struct Voucher {
    /// Whether it stops, or is going to replace its own store.
    pub is_leaving: bool,
    pub condition: Condition,
    pub is_refilling: bool,
    /// See [`kept_for`].
    pub retention: Duration,
}

impl Voucher {
    /// Fails unless a peer that keeps messages for `retention` can rely on this node.
    pub fn require_reliable(self, retention: Duration) -> Result<(), Unfit> {
        self.condition.require_whole()?;
        if self.is_leaving {
            return Err(Unfit::Leaving);
        }
        if self.is_refilling {
            return Err(Unfit::Refilling);
        }
        if self.retention < retention {
            return Err(Unfit::ShorterRetention);
        }
        Ok(())
    }
}

/// For how long a node keeps messages. In `retention.messages`, zero means for ever.
pub const fn kept_for(setting: Duration) -> Duration {
    if setting.is_zero() { Duration::MAX } else { setting }
}

/// Why a node that should replace its store does not begin.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    #[error("it has tried that within the last day. Check its disk, then run: hongyan repair --refill")]
    TriedRecently,
    #[error("it needs {mib} MiB of free disk space")]
    NoRoom { mib: u64 },
}

/// The reasons for and against replacing the store now.
#[derive(Clone, Copy, Default)]
pub struct Occasion {
    pub is_stopping: bool,
    /// Whether an operator has asked for it.
    pub is_requested: bool,
    /// The setting `store.heal`: whether damage starts a healing without an operator.
    pub heals_by_itself: bool,
    pub is_damaged: bool,
    /// The time since the node last stopped in order to heal. `None` if no attempt is known.
    pub since_last_attempt: Option<Duration>,
}

impl Occasion {
    /// Whether the node should look for a peer that vouches. `Ok(false)` if there is no need. An error if
    /// there is a need, but the node must wait.
    pub fn should_heal(self) -> Result<bool, Obstacle> {
        if self.is_stopping {
            return Ok(false);
        }
        if self.is_requested {
            return Ok(true);
        }
        if !(self.heals_by_itself && self.is_damaged) {
            return Ok(false);
        }

        match self.since_last_attempt {
            Some(time) if time < MIN_REFILL_INTERVAL => Err(Obstacle::TriedRecently),
            _ => Ok(true),
        }
    }
}

/// Fails unless the disk has room for a second store of the same size, and for the setting `store.reserve`.
/// It also fails if the free space is unknown (`None`).
pub fn require_room(store_bytes: u64, free_bytes: Option<u64>, reserve_mib: u64) -> Result<(), Obstacle> {
    let mib = (store_bytes >> 20) + reserve_mib;
    match free_bytes {
        Some(free) if free >= mib << 20 => Ok(()),
        _ => Err(Obstacle::NoRoom { mib }),
    }
}

/// Fails unless the new store has everything that the old one may have had. `old` and `new` are their version
/// vectors. `is_old_incomplete`: a repair has dropped items of the old store, and no operator has accepted
/// that loss.
pub fn require_superseded(old: &Vector, is_old_incomplete: bool, new: &Vector) -> Result<(), Unfit> {
    if !new.includes(old) {
        return Err(Unfit::NotCopied);
    }
    // Nobody knows which items the repair has dropped, so only this node may have had them.
    if is_old_incomplete {
        return Err(Unfit::OldStoreRepaired);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::{
        log::{ItemId, Series},
        model::NodeId,
        time::HOUR,
    };

    const WHOLE: Condition =
        Condition { is_damaged: false, has_lost_items: false, differs: false, is_ready: true };
    const RELIABLE: Voucher =
        Voucher { is_leaving: false, condition: WHOLE, is_refilling: false, retention: HOUR };

    #[test]
    fn a_node_without_a_full_copy_vouches_for_nothing() {
        assert_eq!(RELIABLE.require_reliable(HOUR), Ok(()));
        for (condition, why) in [
            (Condition { is_damaged: true, ..WHOLE }, Unfit::Damaged),
            (Condition { has_lost_items: true, ..WHOLE }, Unfit::Repaired),
            (Condition { differs: true, ..WHOLE }, Unfit::Differs),
            (Condition { is_ready: false, ..WHOLE }, Unfit::Behind),
        ] {
            assert_eq!(Voucher { condition, ..RELIABLE }.require_reliable(HOUR), Err(why));
        }
    }

    #[test]
    fn two_nodes_never_empty_each_other() {
        assert_eq!(Voucher { is_leaving: true, ..RELIABLE }.require_reliable(HOUR), Err(Unfit::Leaving));
        assert_eq!(Voucher { is_refilling: true, ..RELIABLE }.require_reliable(HOUR), Err(Unfit::Refilling));
    }

    #[test]
    fn a_node_that_deletes_messages_sooner_does_not_vouch() {
        let for_ever = kept_for(Duration::ZERO);
        assert_eq!(RELIABLE.require_reliable(for_ever), Err(Unfit::ShorterRetention));
        assert_eq!(Voucher { retention: for_ever, ..RELIABLE }.require_reliable(kept_for(HOUR)), Ok(()));
    }

    #[test]
    fn a_damaged_store_heals_at_most_once_a_day_unless_an_operator_asks() {
        let damaged = Occasion { heals_by_itself: true, is_damaged: true, ..Occasion::default() };
        assert_eq!(damaged.should_heal(), Ok(true));
        assert_eq!(Occasion { since_last_attempt: Some(24 * HOUR), ..damaged }.should_heal(), Ok(true));

        let again = Occasion { since_last_attempt: Some(23 * HOUR), ..damaged };
        assert_eq!(again.should_heal(), Err(Obstacle::TriedRecently));
        assert_eq!(Occasion { is_requested: true, ..again }.should_heal(), Ok(true));
    }

    #[test]
    fn a_store_stays_without_a_reason_and_during_a_shutdown() {
        let calm = Occasion::default();
        assert_eq!(Occasion { heals_by_itself: true, ..calm }.should_heal(), Ok(false));
        assert_eq!(Occasion { is_damaged: true, ..calm }.should_heal(), Ok(false));
        assert_eq!(Occasion { is_requested: true, is_stopping: true, ..calm }.should_heal(), Ok(false));
    }

    #[test]
    fn healing_needs_room_for_a_second_store_and_the_reserve() {
        let room = |free| require_room(100 << 20, free, 24);
        assert_eq!(room(Some(124 << 20)), Ok(()));
        assert_eq!(room(Some((124 << 20) - 1)), Err(Obstacle::NoRoom { mib: 124 }));
        assert_eq!(room(None), Err(Obstacle::NoRoom { mib: 124 }));
    }

    #[test]
    fn the_old_store_stays_while_it_may_have_the_only_copy_of_an_item() {
        let upto = |number| {
            let mut vector = Vector::new();
            vector.add(ItemId { series: Series { node: NodeId(1), epoch: 0, facts: false }, number });
            vector
        };
        assert_eq!(require_superseded(&upto(5), false, &upto(5)), Ok(()));
        assert_eq!(require_superseded(&upto(5), false, &upto(4)), Err(Unfit::NotCopied));
        assert_eq!(require_superseded(&upto(5), true, &upto(9)), Err(Unfit::OldStoreRepaired));
    }
}
