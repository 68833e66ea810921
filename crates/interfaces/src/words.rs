//! Sensitive words.

use hongyan_core::model::Content;
use std::sync::Arc;

/// Applies the sensitive words of apps.
pub trait WordFilter: Send + Sync {
    /// Whether an app has sensitive words.
    fn has(&self, app: &str) -> bool;

    /// Checks the texts that clients display of a message.
    fn check(&self, app: &str, class: &str, content: &Content) -> Verdict;

    /// Checks a plain text.
    fn check_text(&self, app: &str, text: &str) -> Verdict<String>;
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict<T = Content> {
    /// There is no sensitive word.
    Pass,
    /// Words were replaced. This is the result.
    Replaced(T),
    /// The message is refused.
    Blocked(Cause),
}

/// Why a text is blocked. Operators can look it up. It reveals a part of the text, so it is never logged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// It contains this word, as the app's list has it.
    Word(Arc<str>),
    /// Replacements make it too large.
    TooLarge,
    /// It is not UTF-8.
    Unreadable,
}
