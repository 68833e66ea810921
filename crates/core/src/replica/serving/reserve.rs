//! What a node with a full store still accepts.
//!
//! The *reserve* is the space that a store keeps after it has stopped taking messages.
//!
//! The node accepts new items that take something away: bans, revocations, deletions, and erasures. It also
//! accepts most records that no client can cause. It refuses messages and everything else that adds data.
//! Removals that clients can request share an allowance, so that no client can use up the reserve.
//!
//! The facts of other nodes are all stored, because a node must store them in order and can skip none. The
//! messages of other nodes wait (`replication/facts_only.rs`).

use crate::{
    log::{Body, Fact, FactKey, FactValue, GroupSetting, MemberSetting, Table},
    model::UserId,
    replica::Replica,
    store::{Space, StoreError},
};
use std::collections::BTreeSet;

/// The size of the removals that clients can request until the store has space again, in bytes.
const ALLOWANCE: usize = crate::small_in_tests(1 << 20, 2_000);
/// Maximum number of users in [`Reserve::erased`].
const MAX_ERASED: usize = 10_000;

/// Whether an item may use the reserve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Claim {
    /// It may. Either it restricts users, or no client can cause it: only back ends, operators and the node
    /// itself write it.
    Always,
    /// It may, within [`ALLOWANCE`]. It removes something of this user or group, and a client can request it.
    Removal(UserId),
    /// It may not, because it adds data.
    Never,
}

/// Whether a new item of this node may use the reserve.
fn claim(body: &Body) -> Claim {
    match body {
        Body::Fact(key, fact) => claim_of_fact(key, fact),
        Body::Recall(recall) => Claim::Removal(UserId::of(&recall.from)),
        Body::Membership(change) if !change.joined => Claim::Removal(UserId::of(&change.user)),
        // A personal amendment hides or clears messages for its author only.
        Body::Amendment(amendment) if amendment.change.is_personal() => {
            Claim::Removal(UserId::of(&amendment.by))
        }
        Body::Read(mark) if mark.removed => Claim::Removal(UserId::of(&mark.user)),
        Body::Message(_)
        | Body::Membership(_)
        | Body::Amendment(_)
        | Body::Read(_)
        | Body::Event(_)
        | Body::Unreadable => Claim::Never,
    }
}

/// Whether a new fact may use the reserve. A fact without a value is a removal.
fn claim_of_fact(key: &FactKey, fact: &Fact) -> Claim {
    let removal = Claim::Removal(UserId::of(key.user()));
    // Whether the fact is data about a person. `FactKey::person` ignores facts without a value, so it gets a
    // dummy value.
    let is_personal = || key.person(&Fact { at: fact.at, value: Some(FactValue::Number(0)) }).is_some();

    match key {
        FactKey::Banned(_)
        | FactKey::TokensBefore(_)
        | FactKey::MutedInAll(..)
        | FactKey::Member(MemberSetting::Banned | MemberSetting::Muted | MemberSetting::Role, ..)
        | FactKey::Group(GroupSetting::Muted | GroupSetting::Stopped | GroupSetting::Dismissed, _)
        | FactKey::Level(_)
        | FactKey::Forgotten(_) => Claim::Always,
        FactKey::Group(GroupSetting::SlowMode | GroupSetting::NeedsToken, _) => Claim::Always,
        // These records end the files of recalled and expired messages. Only new messages add further ones.
        FactKey::Record(Table::FILE_USES, ..) => Claim::Always,
        // Clients cause reports and pins, so the next arm must not admit them.
        FactKey::Record(Table::REPORTS | Table::PINS, ..) if fact.value.is_some() => Claim::Never,
        // Records that only back ends, operators and the node itself write.
        FactKey::Record(table, ..)
            if *table != Table::PUSH_ADDRESSES && !table.is_of_contacts() && !is_personal() =>
        {
            Claim::Always
        }
        // Only an erasure sets an empty name.
        FactKey::Group(GroupSetting::Name, _) if fact.text().is_some_and(|name| name.is_empty()) => {
            Claim::Always
        }
        // Setting a block counts as a removal too, because it takes a right away.
        FactKey::Blocked(..) => removal,
        FactKey::Name(_)
        | FactKey::Portrait(_)
        | FactKey::Registered(_)
        | FactKey::Group(..)
        | FactKey::Member(..)
        | FactKey::Conversation(..)
        | FactKey::Attribute(..)
        | FactKey::Class(..)
        | FactKey::ReadUpto(..)
        | FactKey::Invited(..)
        | FactKey::Record(..) => match fact.value {
            None => removal,
            Some(_) => Claim::Never,
        },
    }
}

/// The use of the reserve since the store has become full.
#[derive(Debug, Default)]
pub(in crate::replica) struct Reserve {
    /// Why the store cannot take messages.
    pub error: Option<StoreError>,
    /// The used part of [`ALLOWANCE`].
    spent: usize,
    /// The users whom this node has erased. The removals that complete an erasure need no allowance.
    erased: BTreeSet<UserId>,
}

impl Reserve {
    /// Whether a new item may use the reserve. If so, it counts as written: a removal uses up allowance, and
    /// an erasure adds its user to `erased`.
    fn admit(&mut self, body: &Body) -> bool {
        match claim(body) {
            Claim::Always => {
                if let Body::Fact(key, _) = body
                    && self.erased.len() < MAX_ERASED
                {
                    self.erased.extend(key.erases());
                }
                true
            }
            Claim::Removal(user) if self.erased.contains(&user) => true,
            Claim::Removal(_) if self.spent < ALLOWANCE => {
                self.spent += postcard::serialized_size(body).unwrap_or(0);
                true
            }
            Claim::Removal(_) | Claim::Never => false,
        }
    }
}

impl Replica {
    /// The space of the store has changed.
    pub(in crate::replica) fn set_space(&mut self, space: Space) {
        // With other space, the node tries again to store a recall that it has missed.
        self.writer.misses_recall &= space == self.writer.space;
        self.writer.space = space;
        // `options.store` is `Some` for a database that several nodes share.
        match (space, self.options.store) {
            (Space::Free, _) => self.reserve = Reserve::default(),
            (Space::Unresponsive, _) => self.reserve.error = Some(StoreError::Stalled),
            (Space::Reserve | Space::Exhausted, None) => self.reserve.error = Some(StoreError::Full),
            (Space::Reserve | Space::Exhausted, Some(_)) => self.reserve.error = Some(StoreError::TooLarge),
        }
    }

    /// Whether the store can take a new item of this node. If so, the caller must accept the item, because it
    /// may have been charged to the allowance.
    pub(in crate::replica) fn claim_space_for(&mut self, body: &Body) -> bool {
        !self.writer.is_blocked() && (self.writer.space == Space::Free || self.reserve.admit(body))
    }
}
