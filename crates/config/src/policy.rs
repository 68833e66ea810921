//! The keys `policy`, `rules` and `reports` of an app.
//!
//! `policy` selects a *preset* of rules and limits for the clients of the app, and `rules` changes single
//! ones.

use crate::{App, contacts::Switch};
use hongyan_core::rights::{Policy, Rule};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The unit of `daily_writes` and `daily_uploads`.
const MIB: u64 = 1 << 20;

/// What an app assumes of its users.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Preset {
    /// They mean well, like colleagues. Only a generous `daily_writes` applies.
    #[default]
    Trusted,
    /// They are strangers.
    Public,
}

/// The words for a [`Bound`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Word {
    /// The limit of the preset.
    Auto,
    /// No limit.
    Unlimited,
}

/// The setting of a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, expecting = "a limit must be a whole number, \"unlimited\" or \"auto\"")]
pub enum Bound {
    /// A word.
    Word(Word),
    /// This number.
    Number(u32),
}

impl Default for Bound {
    fn default() -> Self {
        Self::Word(Word::Auto)
    }
}

impl Bound {
    /// Replaces the `limit` of a preset. `convert` gives a number its unit.
    fn apply<T>(self, limit: &mut Option<T>, convert: impl Fn(u64) -> T) {
        match self {
            Self::Word(Word::Auto) => {}
            Self::Word(Word::Unlimited) => *limit = None,
            Self::Number(number) => *limit = Some(convert(number.into())),
        }
    }
}

/// Where an app differs from its preset. The limits also work without the preset `public`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Rules {
    /// The [switches](Rule::switches) that do not apply.
    pub allow: Vec<String>,
    /// People whom a user can contact for the first time in 24 hours.
    pub new_chats: Bound,
    /// Seconds for which a user can recall or edit a message.
    pub recall_time: Bound,
    /// Messages and other changes that others see, per minute. At least 1.
    pub sends_per_minute: Bound,
    /// MiB that a user can store in 24 hours, apart from files.
    pub daily_writes: Bound,
    /// MiB that a user can upload in 24 hours.
    pub daily_uploads: Bound,
}

/// The problem with an unknown word in [`Rules::allow`].
const ALLOW: &str = "must be a list of: create_rooms, room_attributes, open_rooms, lookup, discussions, \
    directed, mention_all, push_texts, expansions, streams, backdating, any_file, text_reactions";

impl Rules {
    /// All invalid fields and the reasons.
    #[must_use]
    pub fn problems(&self) -> Vec<(&'static str, &'static str)> {
        let mut problems = Vec::new();
        if !self.allow.iter().all(|word| Rule::switches().any(|rule| rule.word() == word)) {
            problems.push(("rules.allow", ALLOW));
        }
        if self.sends_per_minute == Bound::Number(0) {
            problems.push(("rules.sends_per_minute", "must be at least 1, or \"unlimited\""));
        }
        problems
    }
}

impl App {
    /// The rules for its clients.
    #[must_use]
    pub fn client_policy(&self) -> Policy {
        let mut policy = match self.policy {
            Preset::Trusted => Policy::trusted(),
            Preset::Public => Policy::public(),
        };
        let Rules { allow, new_chats, recall_time, sends_per_minute, daily_writes, daily_uploads } =
            &self.rules;

        for rule in Rule::switches().filter(|rule| allow.iter().any(|word| word == rule.word())) {
            policy.allow(rule);
        }
        new_chats.apply(&mut policy.new_chats, u64::from);
        recall_time.apply(&mut policy.recall_time, Duration::from_secs);
        sends_per_minute.apply(&mut policy.sends_per_minute, u64::from);
        daily_writes.apply(&mut policy.daily_writes, |mib| mib * MIB);
        daily_uploads.apply(&mut policy.daily_uploads, |mib| mib * MIB);

        policy.has_reports = match self.reports {
            Switch::Auto => policy.has_reports || !self.webhooks.reports.is_empty(),
            Switch::On => true,
            Switch::Off => false,
        };
        policy
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn app(text: &str) -> App {
        toml::from_str(text).unwrap()
    }

    #[test]
    fn a_preset_can_be_changed_key_by_key() {
        assert_eq!(app("").client_policy(), Policy::trusted());
        assert_eq!(app("rules.daily_writes = 'unlimited'").client_policy(), Policy::default());
        assert_eq!(app("policy = 'public'").client_policy(), Policy::public());

        let rules = "rules = { allow = ['discussions'], new_chats = 'unlimited', recall_time = 0, daily_uploads = 1 }";
        let policy = app(&format!("policy = 'public'\nreports = 'off'\n{rules}")).client_policy();
        let mut expected = Policy::public();
        expected.allow(Rule::Discussions);
        expected.new_chats = None;
        expected.recall_time = Some(Duration::ZERO);
        expected.daily_uploads = Some(MIB);
        expected.has_reports = false;
        assert_eq!(policy, expected);
    }

    #[test]
    fn a_limit_and_reports_work_without_the_preset() {
        let policy =
            app("rules.recall_time = 120\nwebhooks.reports = 'https://example.com/'").client_policy();
        assert_eq!(policy.recall_time, Some(Duration::from_secs(120)));
        assert!(policy.has_reports);
        assert!(!policy.is_public);
    }

    #[test]
    fn a_wrong_word_gets_the_list_of_all() {
        let problems = app("rules.allow = ['discussion']").rules.problems();
        let words: Vec<_> = Rule::switches().map(Rule::word).collect();
        assert_eq!(problems, [("rules.allow", &*format!("must be a list of: {}", words.join(", ")))]);
    }
}
