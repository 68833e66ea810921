//! Which *members* (fields of the JSON object) of a message's content are text. That depends on the message's
//! class. Classes that begin with `RC:` are built in, and applications define the others. The filter for
//! sensitive words, the search, push notifications and the plain calls read this table.
//!
//! `tests/services/words-page.test.js` compares it with what the chat page shows.

type Members = &'static [&'static str];

/// The members of a class's content that are text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClassTexts {
    /// Clients display these.
    pub displayed: Members,
    /// The search finds these. A change needs a new version of the index's files
    /// (`crates/search-index/src/file.rs`).
    pub searched: Members,
    /// A notification shows the first of these that is not blank.
    pub notified: Members,
    /// What the sender has written: the text, or the caption of a file. An edit replaces it.
    pub body: Option<&'static str>,
}

const fn texts(displayed: Members, searched: Members, notified: Members) -> ClassTexts {
    ClassTexts { displayed, searched, notified, body: None }
}

/// Classes, and their displayed, searched and notified members.
const BUILT_IN: &[(&[&str], ClassTexts)] = &[
    (
        &["RC:TxtMsg", "RC:ReferenceMsg", "RC:StreamMsg"],
        texts(&["content"], &["content"], &["content"]).with_body("content"),
    ),
    (&["RC:ImgTextMsg"], texts(&["title", "content"], &["title", "content"], &["title"])),
    (&["RC:ImgMsg", "RC:GIFMsg"], texts(&["caption"], &["caption"], &["caption"]).with_body("caption")),
    (&["RC:SightMsg"], texts(&["name", "caption"], &["caption"], &["caption"]).with_body("caption")),
    (
        &["RC:FileMsg"],
        texts(&["name", "caption"], &["name", "caption"], &["caption", "name"]).with_body("caption"),
    ),
    (&["RC:LBSMsg"], texts(&["poi"], &["poi"], &["poi"])),
    (&["RC:CombineMsg"], texts(&["title", "nameList", "summaryList"], &["summaryList"], &[])),
    (&["RC:CombineV2Msg"], texts(&["title", "nameList", "summaryList"], &[], &[])),
    (&["RC:InfoNtf"], texts(&["message", "data"], &["message"], &[]).with_body("message")),
    (&["RC:GrpNtf", "RC:ContactNtf", "RC:ProfileNtf"], texts(&["message", "data"], &[], &[])),
    (&["RC:DizNtf"], texts(&["extension", "message"], &[], &[])),
    (&["RC:CmdNtf"], texts(&["name"], &[], &[])),
];

/// The server does not know how the classes of applications are displayed.
const CUSTOM: ClassTexts = texts(&[], &["content", "title", "text"], &[]);

impl ClassTexts {
    /// The members that clients display of the `data` of `RC:GrpNtf`.
    pub const GROUP_DATA: Members =
        &["operatorNickname", "targetUserIds", "targetUserDisplayNames", "targetGroupName", "bulletin"];

    const fn with_body(self, member: &'static str) -> Self {
        Self { body: Some(member), ..self }
    }

    /// The texts of a class.
    #[must_use]
    pub fn of(class: &str) -> Self {
        match BUILT_IN.iter().find(|(classes, _)| classes.contains(&class)) {
            Some((_, texts)) => *texts,
            None if class.starts_with("RC:") => texts(&[], &[], &[]),
            None => CUSTOM,
        }
    }

    /// The texts of all classes, for a content whose class is not known.
    pub fn all() -> impl Iterator<Item = Self> {
        BUILT_IN.iter().map(|(_, texts)| *texts).chain([CUSTOM])
    }

    /// Whether a content that is a plain string instead of an object counts as text. `members` is one of the
    /// lists of its class. A list with only `caption` stands for a picture or a video, and the plain string
    /// of a picture is its thumbnail.
    #[must_use]
    pub fn covers_plain_string(members: &[&str]) -> bool {
        members.iter().any(|member| *member != "caption")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn searches_and_notifications_use_only_displayed_texts() {
        for (classes, texts) in BUILT_IN {
            for member in texts.searched.iter().chain(texts.notified).chain(&texts.body) {
                assert!(texts.displayed.contains(member), "{member} of {classes:?}");
            }
        }
    }
}
