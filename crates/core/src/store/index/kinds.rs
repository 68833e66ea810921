//! How stores treat items that are old, superseded or unknown.

use crate::log::{Body, ConversationSetting, Fact, FactKey, GroupSetting, Item, ItemId};
use std::sync::Arc;

/// The body of a placeholder: the number 65,535 in place of a kind of item.
const PLACEHOLDER: [u8; 3] = [0xff, 0xff, 0x03];

/// Whether an item is a fact that `valid` has replaced. `valid` is the store's fact with the same key.
#[must_use]
pub fn is_superseded(item: &Item, valid: Option<&Fact>) -> bool {
    matches!(&item.body, Body::Fact(_, fact) if valid.is_some_and(|valid| valid > fact))
}

/// Whether an item outlives the messages: it is a fact and not [superseded](is_superseded). This follows from
/// its series, so facts that this version cannot read are kept, too.
#[must_use]
pub fn is_kept(item: &Item, valid: Option<&Fact>) -> bool {
    (item.id.series.facts || item.body.is_fact()) && !is_superseded(item, valid)
}

/// Whether release 0.1 has stored this item without indexing it.
#[must_use]
pub fn is_recent_kind(item: &Item) -> bool {
    match &item.body {
        Body::Message(_) | Body::Read(_) | Body::Recall(_) | Body::Membership(_) | Body::Event(_) => false,
        Body::Fact(key, _) => matches!(
            key,
            FactKey::Level(_)
                | FactKey::Forgotten(_)
                | FactKey::Invited(..)
                | FactKey::Record(..)
                | FactKey::Group(
                    GroupSetting::Dismissed
                        | GroupSetting::SlowMode
                        | GroupSetting::NeedsToken
                        | GroupSetting::Subject,
                    _
                )
                | FactKey::Conversation(ConversationSetting::MarkedUnread, ..)
        ),
        Body::Amendment(_) => true,
        Body::Unreadable => !is_placeholder(item),
    }
}

/// The [placeholder](is_placeholder) for the item with this id.
#[must_use]
pub fn placeholder(id: ItemId) -> Option<Arc<Item>> {
    Item::decode(postcard::to_vec(&(id, PLACEHOLDER)).ok()?.into()).ok()
}

/// Whether an item stands for one that has expired. It keeps the id, and has no effect on any node.
#[must_use]
pub fn is_placeholder(item: &Item) -> bool {
    matches!(item.body, Body::Unreadable)
        && postcard::take_from_bytes::<ItemId>(item.bytes()).is_ok_and(|(_, rest)| rest == PLACEHOLDER)
}
