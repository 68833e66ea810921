//! Users' settings that concern notifications.

use crate::{
    log::{ConversationSetting, Fact, FactKey, FactValue, Table},
    model::{Conversation, Kind, Timestamp, UserKey},
    read::{View, permissions, records},
    store::StoreError,
};
use serde::{Deserialize, Serialize};

/// A user's tags: a list of texts, without a name.
pub const TAGS: Table = Table(24);
/// A user's [`QuietHours`], without a name.
pub const QUIET_HOURS: Table = Table(25);
/// A user's own names for other users, by their ids.
pub const REMARKS: Table = Table(26);
/// A user's levels, by [`kind_name`]. Also the level -1 of single conversations, by [`conversation_name`].
pub const LEVELS: Table = Table(27);

const DAY: i64 = 86_400;

/// The name of the record with the level of all conversations of a kind.
#[must_use]
pub fn kind_name(kind: u8) -> String {
    kind.to_string()
}

/// The name of the record that exempts a conversation from the level of its kind.
#[must_use]
pub fn conversation_name(kind: Kind, target: &str) -> String {
    format!("{}:{target}", kind.number())
}

/// Whom a message mentions, as one of its receivers sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mention {
    /// It names this user.
    pub user: bool,
    /// It mentions all members.
    pub everybody: bool,
}

impl Mention {
    /// Whether it concerns the user in either way.
    #[must_use]
    pub const fn any(self) -> bool {
        self.user || self.everybody
    }

    /// Whether a message with this mention causes a notification at this `unpushLevel`.
    #[must_use]
    pub const fn passes(self, level: i64) -> bool {
        match level {
            ..=0 => true,
            1 => self.any(),
            2 => self.user,
            4 => self.everybody,
            _ => false,
        }
    }
}

/// A daily period with fewer notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuietHours {
    /// Its begin, in seconds after midnight.
    pub start: u32,
    /// Its length.
    pub minutes: u32,
    /// The level during this time.
    pub level: i64,
}

impl QuietHours {
    /// Whether `now` is within the period. `utc_offset` is in seconds east of UTC.
    #[must_use]
    pub fn contains(&self, now: Timestamp, utc_offset: i64) -> bool {
        let seconds = (now.0 / 1_000_000).cast_signed() + utc_offset;
        (seconds - i64::from(self.start)).rem_euclid(DAY) < i64::from(self.minutes) * 60
    }
}

/// What restricts a user's notifications at one time.
pub(super) struct Restrictions {
    /// Also if the user is deactivated.
    pub banned: bool,
    /// The level of the quiet hours. 0 outside of them.
    pub quiet: i64,
    /// The level of the conversation, or that of its kind.
    pub level: i64,
}

impl Restrictions {
    pub fn read(
        view: View<'_>,
        user: &UserKey,
        conversation: Option<&Conversation>,
        (now, utc_offset): (Timestamp, i64),
    ) -> Result<Self, StoreError> {
        let record = |table, name: &str| FactKey::Record(table, user.clone(), name.into());
        let mut keys =
            vec![FactKey::Banned(user.clone()), record(QUIET_HOURS, ""), permissions::deactivation(user)];
        if let Some(Conversation { kind, target }) = conversation {
            keys.extend([
                FactKey::Conversation(ConversationSetting::DoNotDisturb, user.clone(), *kind, target.clone()),
                record(LEVELS, &conversation_name(*kind, target)),
                record(LEVELS, &kind_name(kind.number())),
            ]);
        }
        let facts = view.store.facts_of(&keys)?;
        let fact = |index: usize| facts.get(index).and_then(Option::as_ref);
        let level = |index| fact(index).and_then(records::value::<i64>);
        let quiet = fact(1).and_then(records::value::<QuietHours>);
        Ok(Self {
            banned: fact(0).and_then(Fact::time).is_some_and(|until| until > now)
                || fact(2).is_some_and(|fact| fact.value.is_some()),
            quiet: quiet.filter(|quiet| quiet.contains(now, utc_offset)).map_or(0, |quiet| quiet.level),
            level: match fact(3).and_then(|fact| fact.value.as_ref()) {
                Some(FactValue::Number(level)) => level.cast_signed(),
                Some(_) => 5,
                None => level(4).or_else(|| level(5)).unwrap_or(0),
            },
        })
    }
}
