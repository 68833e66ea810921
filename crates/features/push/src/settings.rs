//! Users' settings that concern notifications.

use super::Outcome;
use hongyan_core::{
    account::Account,
    log::Table,
    model::{Conversation, Timestamp, UserKey},
    notification::{Level, Levels, Mention},
    read::{View, records},
    store::StoreError,
};
use serde::{Deserialize, Serialize};

const DAY: i64 = 86_400;

/// A daily period with fewer notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuietHours {
    /// Its begin, in seconds after midnight.
    pub start: u32,
    /// Its length.
    pub minutes: u32,
    /// The level during this time.
    pub level: Level,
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
    banned: bool,
    /// The level of the quiet hours. [`Level::Unset`] outside of them.
    quiet: Level,
    /// The level of the conversation, or that of its kind.
    level: Level,
}

impl Restrictions {
    pub fn read(
        view: View<'_>,
        user: &UserKey,
        conversation: Option<&Conversation>,
        (now, utc_offset): (Timestamp, i64),
    ) -> Result<Self, StoreError> {
        let quiet = records::get::<QuietHours>(view, Table::QUIET_HOURS, user, "")?;
        let levels = conversation.map(|of| Levels::read(view, user, of)).transpose()?;
        Ok(Self {
            banned: Account::read(view, user)?.denies(now).is_some(),
            quiet: quiet
                .filter(|quiet| quiet.contains(now, utc_offset))
                .map(|quiet| quiet.level)
                .unwrap_or_default(),
            level: levels.map(Levels::effective).unwrap_or_default(),
        })
    }

    /// Keeps the messages that may cause a notification. If none is left, returns the reason.
    pub fn retain<T>(&self, messages: &mut Vec<T>, mention: impl Fn(&T) -> Mention) -> Result<(), Outcome> {
        if self.banned {
            return Err(Outcome::Banned);
        }
        for (level, outcome) in [(self.level, Outcome::Muted), (self.quiet, Outcome::Quiet)] {
            messages.retain(|message| level.notifies(mention(message)));
            if messages.is_empty() {
                return Err(outcome);
            }
        }
        Ok(())
    }

    /// Why a message with this mention causes no notification. `None` if it may cause one.
    pub fn refusal(&self, mention: Mention) -> Option<Outcome> {
        self.retain(&mut vec![mention], |mention| *mention).err()
    }
}
