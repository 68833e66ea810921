//! The list that the emoji picker of the chat loads (`web/view/composer/emoji-list.js`).

use emojis::{Emoji, Group};
use serde_json::{Value, json};

/// All emoji in their default skin tone and in the order of Unicode, as JSON.
pub fn list() -> String {
    emojis::iter().map(entry).collect::<Value>().to_string()
}

/// By language, such as `de` or `zh-Hant`: a JSON object with the keywords of each emoji. They are from the
/// Unicode CLDR.
#[cfg(feature = "keywords")]
pub fn keywords() -> impl Iterator<Item = (String, String)> {
    use std::collections::BTreeMap;

    let mut languages = BTreeMap::<_, BTreeMap<_, _>>::new();
    for glyph in emojis::iter().map(Emoji::as_str) {
        let annotations = ::emoji::lookup_by_glyph::lookup(glyph).map_or(&[][..], |emoji| emoji.annotations);
        for annotation in annotations {
            languages.entry(annotation.lang).or_default().insert(glyph, annotation.keywords);
        }
    }
    languages
        .into_iter()
        .map(|(language, keywords)| (language.replace('_', "-"), json!(keywords).to_string()))
}

fn entry(emoji: &Emoji) -> Value {
    let version = emoji.emoji_version();
    json!({
        "emoji": emoji.as_str(),
        "group": heading(emoji.group()),
        "name": emoji.name(),
        "aliases": emoji.shortcodes().collect::<Vec<_>>(),
        "version": format!("{}.{}", version.major(), version.minor()),
    })
}

/// The picker shows a group under the text `emoji.HEADING`.
fn heading(group: Group) -> &'static str {
    match group {
        Group::SmileysAndEmotion => "faces",
        Group::PeopleAndBody => "hands",
        Group::AnimalsAndNature => "nature",
        Group::FoodAndDrink => "food",
        Group::TravelAndPlaces => "places",
        Group::Activities | Group::Objects => "things",
        Group::Symbols => "signs",
        Group::Flags => "flags",
    }
}
