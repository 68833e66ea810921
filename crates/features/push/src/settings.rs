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

#[cfg(test)]
mod tests {
    use super::*;

    const NOBODY: Mention = Mention { user: false, everybody: false };
    const USER: Mention = Mention { user: true, everybody: false };
    const EVERYBODY: Mention = Mention { user: false, everybody: true };

    #[test]
    fn a_ban_is_reported_before_a_mute_and_a_mute_before_quiet_hours() {
        let refusal = |banned, level, quiet| Restrictions { banned, quiet, level }.refusal(USER);
        assert_eq!(refusal(true, Level::Never, Level::Never), Some(Outcome::Banned));
        assert_eq!(refusal(false, Level::Never, Level::Never), Some(Outcome::Muted));
        assert_eq!(refusal(false, Level::Always, Level::Never), Some(Outcome::Quiet));
        assert_eq!(refusal(false, Level::Unset, Level::Unset), None);
    }

    #[test]
    fn a_message_has_to_pass_both_the_conversations_level_and_that_of_quiet_hours() {
        let restrictions = Restrictions { banned: false, quiet: Level::UserMentions, level: Level::Mentions };
        let mut messages = vec![NOBODY, EVERYBODY, USER];
        assert_eq!(restrictions.retain(&mut messages, |mention| *mention), Ok(()));
        assert_eq!(messages, [USER]);
    }
}
