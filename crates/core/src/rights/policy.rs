//! The rules that an app sets for the clients of all its users.
//!
//! A rule is either a *switch*, which forbids something altogether, or a *limit* with a number.

use crate::time::MINUTE;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Declares [`Rule`] from rows of its variant, its word in the settings, and the sentence of its refusals.
macro_rules! rules {
    ($($name:ident = $word:literal, $sentence:literal;)*) => {
        /// A rule of a policy. Errors between nodes contain it, so new ones are appended.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Rule {
            $(#[doc = $sentence] $name,)*
        }

        impl Rule {
            /// All rules.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// Its name in the settings of an app.
            #[must_use]
            pub const fn word(self) -> &'static str {
                match self {
                    $(Self::$name => $word,)*
                }
            }

            /// The code of its refusals.
            #[must_use]
            pub const fn code(self) -> &'static str {
                match self {
                    $(Self::$name => concat!("policy_", $word),)*
                }
            }

            /// What its refusals say.
            #[must_use]
            pub const fn sentence(self) -> &'static str {
                match self {
                    $(Self::$name => $sentence,)*
                }
            }
        }
    };
}

rules! {
    CreateRooms = "create_rooms", "there is no such chatroom, and only the back end creates them";
    RoomAttributes = "room_attributes", "only the back end changes the attributes of a chatroom";
    OpenRooms = "open_rooms", "a client has to enter a chatroom before it reads it";
    Lookup = "lookup", "users can look up only people whom they know";
    Discussions = "discussions", "users cannot put others into discussions";
    Directed = "directed", "a message has to go to all members of its group";
    MentionAll = "mention_all", "only those who manage a group or chatroom can mention all, \
        or more than 20 users";
    PushTexts = "push_texts", "clients cannot choose the texts of notifications";
    Expansions = "expansions", "only its sender can change the expansion of a message";
    Streams = "streams", "only bots can stream messages";
    Backdating = "backdating", "a new message cannot be dated back";
    AnyFile = "any_file", "users can upload only pictures, sound, video and PDF";
    TextReactions = "text_reactions", "a reaction has to be one emoji";
    NewChats = "new_chats", "the user has contacted too many new people in the last 24 hours";
    RecallTime = "recall_time", "the message is too old to be recalled or edited";
    SendsPerMinute = "sends_per_minute", "the user sends too much";
    DailyWrites = "daily_writes", "the user has stored too much in the last 24 hours";
    DailyUploads = "daily_uploads", "the user has uploaded too much in the last 24 hours";
}

impl Rule {
    /// The rules that forbid something altogether. `rules.allow` lifts them. Each of the others has a setting
    /// with a number.
    pub fn switches() -> impl Iterator<Item = Self> {
        Self::ALL.iter().copied().filter(|rule| !rule.is_limit())
    }

    const fn is_limit(self) -> bool {
        matches!(
            self,
            Self::NewChats | Self::RecallTime | Self::SendsPerMinute | Self::DailyWrites | Self::DailyUploads
        )
    }

    /// Whether a client's session gets [`Self::code`] when this rule refuses it. The other rules concern
    /// files, are applied silently, or use a code that all clients can act on.
    #[must_use]
    pub const fn has_code(self) -> bool {
        !matches!(
            self,
            Self::AnyFile | Self::DailyUploads | Self::PushTexts | Self::Backdating | Self::SendsPerMinute
        )
    }

    /// The setting that changes it.
    #[must_use]
    pub fn setting(self) -> String {
        match self.is_limit() {
            true => format!("rules.{}", self.word()),
            false => format!("\"{}\" in rules.allow", self.word()),
        }
    }

    /// Its bit in `Policy::forbidden`, which has room for 32 rules.
    const fn bit(self) -> u32 {
        1 << self as u32
    }
}

const MIB: u64 = 1 << 20;
/// `daily_writes` under the preset `trusted`: about three million short messages.
const TRUSTED_DAILY_WRITES: u64 = 1_024 * MIB;
/// The guests at one IP address share the limits of so many users.
const USERS_PER_ADDRESS: u64 = 5;

/// The rules of an app. The default has none. A limit of `None` does not apply.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Policy {
    /// Whether the users are strangers. Owners and managers then moderate their groups, and removed users and
    /// members stay out.
    pub is_public: bool,
    /// Whether users can report messages.
    pub has_reports: bool,
    /// A bit for each [switch](Rule::switches) that applies.
    forbidden: u32,
    /// People whom a user can contact for the first time in 24 hours.
    pub new_chats: Option<u64>,
    /// For how long a user can recall or edit a message.
    pub recall_time: Option<Duration>,
    /// Messages and other changes that others see, per minute.
    pub sends_per_minute: Option<u64>,
    /// Bytes that a user can store in 24 hours, apart from files.
    pub daily_writes: Option<u64>,
    /// Bytes of the files that a user has uploaded in the last 24 hours.
    pub daily_uploads: Option<u64>,
}

impl Policy {
    /// The preset `trusted`. Its only rule keeps one user from filling the disk.
    #[must_use]
    pub fn trusted() -> Self {
        Self { daily_writes: Some(TRUSTED_DAILY_WRITES), ..Self::default() }
    }

    /// Whether `daily_writes` is that of the preset `trusted`, and thus no choice of the app.
    #[must_use]
    pub fn has_trusted_writes(&self) -> bool {
        !self.is_public && self.daily_writes == Some(TRUSTED_DAILY_WRITES)
    }

    /// The preset `public`.
    #[must_use]
    pub fn public() -> Self {
        Self {
            is_public: true,
            has_reports: true,
            forbidden: Rule::switches().map(Rule::bit).sum(),
            new_chats: Some(30),
            recall_time: Some(MINUTE * 5),
            sends_per_minute: Some(60),
            daily_writes: Some(20 * MIB),
            daily_uploads: Some(100 * MIB),
        }
    }

    /// Whether a [switch](Rule::switches) applies.
    #[must_use]
    pub const fn forbids(&self, rule: Rule) -> bool {
        self.forbidden & rule.bit() != 0
    }

    /// Applies a switch.
    pub const fn forbid(&mut self, rule: Rule) {
        self.forbidden |= rule.bit();
    }

    /// Lifts a switch.
    pub const fn allow(&mut self, rule: Rule) {
        self.forbidden &= !rule.bit();
    }

    /// Whether a user can recall or edit a message of this age, counted from the time at which a node has
    /// accepted it.
    #[must_use]
    pub fn allows_change_after(&self, age: Duration) -> bool {
        self.recall_time.is_none_or(|time| age < time)
    }

    /// The policy for bots: they may stream and backdate, and of the limits only `recall_time` applies.
    #[must_use]
    pub(super) const fn for_bots(mut self) -> Self {
        self.allow(Rule::Streams);
        // A bot can derive its message ids from those of the questions, so that a repetition has no effect.
        // An id contains a time, so such a message is dated back.
        self.allow(Rule::Backdating);
        Self { new_chats: None, sends_per_minute: None, daily_writes: None, daily_uploads: None, ..self }
    }

    /// The policy without its limits on new chats and on sends per minute. All other rules stay.
    #[must_use]
    pub const fn for_storage_only(self) -> Self {
        Self { new_chats: None, sends_per_minute: None, ..self }
    }

    /// The limits that all guests at one address share. Where a trusted app has set none, or a limit is lifted,
    /// those of [`Self::public`] count.
    #[must_use]
    pub fn for_address(&self) -> Self {
        let public = Self::public();
        let shared = |limit: fn(&Self) -> Option<u64>| {
            limit(self).or(limit(&public)).map(|limit| limit.saturating_mul(USERS_PER_ADDRESS))
        };
        Self {
            new_chats: shared(|policy| policy.new_chats),
            sends_per_minute: shared(|policy| policy.sends_per_minute),
            daily_writes: shared(|policy| policy.daily_writes.filter(|_| !policy.has_trusted_writes())),
            daily_uploads: shared(|policy| policy.daily_uploads),
            ..*self
        }
    }
}
