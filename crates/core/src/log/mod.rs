//! The log: items, and the version vectors that describe which of them a node or a device has.

mod amendment;
pub mod dismissal;
mod erasure;
mod event;
mod fact;
mod hint;
mod item;
mod membership;
mod reactions;
mod tables;
mod vector;
mod weight;

pub use amendment::{Amend, Amended, Amendment, Keys};
pub use event::Event;
pub use fact::{
    ConversationSetting, Fact, FactKey, FactValue, GroupKey, GroupSetting, MAX_RECORD_NAME, MemberSetting,
    Priority,
};
pub use hint::{Audience, Hint};
pub use item::{BadItem, Body, Concerned, Draft, Item, MAX_ITEM, ReadMark, Recall, RecallKey, RecallMarks};
pub use membership::{Changes, Membership};
pub use tables::Table;
pub use vector::{BadVector, ItemId, MAX_ENTRIES, Series, Vector};
