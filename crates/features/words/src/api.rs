//! The calls of the server API that add, remove and list sensitive words.

use crate::{NotChanged, Word, Words};
use hongyan_api_framework::{
    call::{Call, Context, Outcome, call},
    error::{ApiError, Code},
    objects::{Object, Objects, Several},
    parameter::{Number, Parameter, Schema, Text},
    params::Params,
    reply::Fields,
    routes::Subject,
    shape::shapes,
};
use hongyan_core::text::normalise;
use serde_json::{Value, json};
use std::sync::Arc;

/// Longest word and longest replacement, in characters.
const MAX_WORD: usize = 32;
/// Words per call.
const MAX_WORDS: usize = 50;

/// The values of `type`: words that are replaced, words that block a message, and both.
const REPLACED: u64 = 0;
const BLOCKING: u64 = 1;
const ALL: u64 = 2;

type Replacement = Text<MAX_WORD>;

impl Words {
    /// Its calls of the server API.
    #[must_use]
    pub fn api(self: &Arc<Self>) -> Subject {
        let calls = vec![
            Call::with(self, Add::run),
            Call::with(self, AddAll::run),
            Call::with(self, Remove::run),
            Call::with(self, RemoveAll::run),
            Call::with(self, List::run),
        ];
        ("Sensitive words", calls)
    }
}

/// A word that can be added.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NewWord(Arc<str>);

impl Parameter for NewWord {
    fn schema() -> Schema {
        Schema::Characters(MAX_WORD)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let Some(text) = params.text(name)? else { return Ok(None) };
        // Lists of words come from files, and a word with its line break would never match.
        let word = Text::<MAX_WORD>::check(name, text.trim())?.0;
        if word.chars().any(char::is_control) {
            return Err(ApiError::parameter(name, "contains a control character"));
        }
        if !normalise(&word).chars().any(char::is_alphanumeric) {
            return Err(ApiError::parameter(name, "must contain a letter, a digit or an ideograph"));
        }
        Ok(Some(Self(word)))
    }
}

/// A word to be removed.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OldWord(Arc<str>);

impl Parameter for OldWord {
    fn schema() -> Schema {
        Schema::Characters(MAX_WORD)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let Some(text) = params.text(name)? else { return Ok(None) };
        // RongCloud's Python SDK sends a single word as a Python list.
        let listed = text.strip_prefix("['").and_then(|text| text.strip_suffix("']"));
        let listed = listed.or_else(|| text.strip_prefix("[\"")?.strip_suffix("\"]"));
        Ok(Some(Self(Text::<MAX_WORD>::check(name, listed.unwrap_or(&text).trim())?.0)))
    }
}

shapes! {
    /// A sensitive word.
    pub SensitiveWord {
        "word": String,
        /// What replaces the word. Without it, a message that contains the word is refused.
        "replaceWord": Option<String>,
    }

    /// A sensitive word in the list of the app.
    ListedWord {
        /// `0` if the word is replaced, `1` if it blocks a message.
        "type": String,
        "word": String,
        "replaceWord": String,
    }
}

impl Object for Word {
    type Members = SensitiveWord;

    fn read(members: &Params<'_>, app: &str) -> Result<Self, ApiError> {
        let word = NewWord::read(members, app, "word")?.0;
        Ok(Self { word, replacement: Replacement::find(members, app, "replaceWord")?.map(|text| text.0) })
    }
}

async fn add(context: &Context, all: &Words, words: Vec<Word>) -> Outcome {
    match all.add(&context.app.key, words).await {
        Ok(remaining) => Ok(Fields::none().with("remainQuota", remaining)),
        Err(NotChanged::Store(error)) => Err(error.into()),
        Err(error @ NotChanged::TooMany(_)) => Err(ApiError::new(Code::TooManyWords, format!("{error}."))),
    }
}

async fn remove(context: &Context, all: &Words, words: Vec<OldWord>) -> Outcome {
    let words: Vec<_> = words.into_iter().map(|word| word.0).collect();
    all.remove(&context.app.key, &words).await?;
    Ok(Fields::none())
}

call! {
    /// Adds a sensitive word, or changes its replacement. It applies to the messages of clients, not to those
    /// of the server API.
    ///
    /// Case, width and invisible characters make no difference. Only whole words match. A `*` at an end of
    /// the word allows more letters there. `remainQuota` is the number of words that can still be added
    /// (`api.max_words`).
    Add("sensitiveword/add", "wordfilter/add") {
        /// The word. It has to contain a letter, a digit or an ideograph.
        word: NewWord = "word",
        /// What replaces the word. Without it, a message that contains the word is refused.
        replacement: Option<Replacement> = "replaceWord",
    }
    response: { "remainQuota": i64 }
    example: r#"{"remainQuota":99999}"#
}

impl Add {
    async fn run(self, context: Context, words: Arc<Words>) -> Outcome {
        let word = Word { word: self.word.0, replacement: self.replacement.map(|text| text.0) };
        add(&context, &words, vec![word]).await
    }
}

call! {
    /// Adds several sensitive words. If one is invalid, none is added.
    AddAll("sensitiveword/batch/add") {
        /// The words: objects with `word` and, optionally, `replaceWord`.
        words: Objects<Word, MAX_WORDS> = "words",
    }
    response: { "remainQuota": i64 }
    example: r#"{"remainQuota":99950}"#
}

impl AddAll {
    async fn run(self, context: Context, words: Arc<Words>) -> Outcome {
        add(&context, &words, self.words.0).await
    }
}

call! {
    /// Removes a sensitive word.
    Remove("sensitiveword/delete", "wordfilter/delete") {
        /// The word.
        word: OldWord = "word",
    }
    response: {}
}

impl Remove {
    async fn run(self, context: Context, words: Arc<Words>) -> Outcome {
        remove(&context, &words, vec![self.word]).await
    }
}

call! {
    /// Removes several sensitive words.
    RemoveAll("sensitiveword/batch/delete") {
        /// The words.
        words: Several<OldWord, MAX_WORDS> = "words",
    }
    response: {}
}

impl RemoveAll {
    async fn run(self, context: Context, words: Arc<Words>) -> Outcome {
        remove(&context, &words, self.words.0).await
    }
}

call! {
    /// Lists the sensitive words.
    List("sensitiveword/list", "wordfilter/list") {
        /// 0: those that are replaced. 1: those that block a message. 2: all. Default: 1.
        kind: Option<Number<0, 2>> = "type",
    }
    response: { "words": Vec<ListedWord> }
    example: r#"{"words":[{"type":"0","word":"darn","replaceWord":"****"}]}"#
}

impl List {
    async fn run(self, context: Context, words: Arc<Words>) -> Outcome {
        let wanted = self.kind.map_or(BLOCKING, |kind| kind.0);
        let describe = move |word: Word| {
            let kind = if word.replacement.is_some() { REPLACED } else { BLOCKING };
            let replacement = word.replacement.unwrap_or_default();
            let is_wanted = wanted == kind || wanted == ALL;
            is_wanted
                .then(|| json!({"type": kind.to_string(), "word": word.word, "replaceWord": replacement}))
        };
        let app = context.app.key.clone();
        // A long list would occupy a thread that serves clients.
        let list = context
            .hub
            .read(move |_| Ok(words.all(&app).into_iter().filter_map(describe).collect::<Vec<Value>>()));
        Ok(Fields::none().with("words", list.await?))
    }
}
