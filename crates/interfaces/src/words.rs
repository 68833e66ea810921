//! Sensitive words and masks.

use hongyan_core::{model::Content, text::MaskKind};
use std::{collections::BTreeSet, sync::Arc};

/// What masks have hidden.
pub type Masked = BTreeSet<MaskKind>;

/// Applies the sensitive words and the masks of apps.
pub trait WordFilter: Send + Sync {
    /// Whether an app has sensitive words or masks.
    fn has(&self, app: &str) -> bool;

    /// Whether an app has masks.
    fn has_masks(&self, app: &str) -> bool;

    /// Checks the texts that clients display of a message. Adds what it hides to `masked`.
    fn check(&self, app: &str, class: &str, content: &Content, masked: &mut Masked) -> Verdict;

    /// Checks a plain text. Adds what it hides to `masked`.
    fn check_text(&self, app: &str, text: &str, masked: &mut Masked) -> Verdict<String>;

    /// Checks a plain text for sensitive words, but not with the masks.
    fn check_words(&self, app: &str, text: &str) -> Verdict<String>;

    /// The name of an uploaded file without what the masks find. Masks that refuse only hide here.
    fn mask_file_name(&self, app: &str, name: String) -> String;
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict<T = Content> {
    /// The text stays as it is.
    Pass,
    /// Words were replaced, or masks have hidden something. This is the result.
    Replaced(T),
    /// The message is refused.
    Blocked(Cause),
}

/// Why a text is blocked. Operators can look it up. It reveals a part of the text, so it is never logged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// It contains this word, as the app's list has it.
    Word(Arc<str>),
    /// A mask of this kind refuses it.
    Mask(MaskKind),
    /// Replacements make it too large.
    TooLarge,
    /// It is not UTF-8.
    Unreadable,
}
