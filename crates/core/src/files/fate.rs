//! Decides whether the download link of an uploaded file stops working, from the states of its
//! [uses](super::uses).

use crate::model::{Timestamp, UserId};
use crate::read::file_state::Cause;
use serde::{Deserialize, Serialize};

/// The value of the record of a use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Use {
    /// Its state.
    pub status: Status,
    /// Whether it has ended only because retention has deleted the message.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_expired: bool,
    /// When the message was accepted.
    pub sent: Timestamp,
    /// When the message, or its latest edit with the link, was accepted. An item with the link *names* the
    /// file.
    pub named: Timestamp,
    /// The receiver, if it is a system message. Erasing that user's data ends the use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub receiver: Option<UserId>,
}

/// The state of one use of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// A message has the link.
    Shown,
    /// That message was recalled, has expired or was erased, or an edit has removed the link.
    Ended,
    /// [The site has deleted](super::deletions) that message.
    Moderated,
    /// The subject of a group has had the link.
    Subject,
}

/// Whether the recorded uses of a file can end its link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The file is the picture of a user or a group. Only moderation ends its link.
    Picture,
    /// All messages with the file have been recorded since its upload, so its link ends with the last of
    /// them.
    Tracked,
    /// The file may be in messages that were not recorded, because it was uploaded or imported by an earlier
    /// release. Only moderation ends its link.
    Untracked,
}

/// Why the link to a file ends. `None` if it stays. The order of the uses does not matter.
///
/// * `own`: the uses of the uploader, and the subject.
/// * `copies`: the uses in the messages of other users. They keep a file only in place of a message that has
///   expired, so nobody can end another user's file, or undo its recall.
#[must_use]
pub fn fate(standing: Standing, own: &[Use], copies: &[Use]) -> Option<Cause> {
    let has = |uses: &[Use], status| uses.iter().any(|one| one.status == status);
    if has(own, Status::Moderated) {
        return Some(Cause::Moderated);
    }
    if standing != Standing::Tracked || has(own, Status::Subject) || has(own, Status::Shown) {
        return None;
    }

    let is_forwarded = own.iter().any(|one| one.has_expired) && has(copies, Status::Shown);
    (has(own, Status::Ended) && !is_forwarded).then_some(Cause::Unused)
}

#[cfg(test)]
mod tests {
    use super::{Standing::*, *};

    const SHOWN: Use = Use {
        status: Status::Shown,
        has_expired: false,
        sent: Timestamp::ZERO,
        named: Timestamp::ZERO,
        receiver: None,
    };
    const RECALLED: Use = Use { status: Status::Ended, ..SHOWN };
    const EXPIRED: Use = Use { has_expired: true, ..RECALLED };
    const MODERATED: Use = Use { status: Status::Moderated, ..SHOWN };
    const SUBJECT: Use = Use { status: Status::Subject, ..SHOWN };

    #[test]
    fn a_link_ends_with_its_last_message() {
        assert_eq!(fate(Tracked, &[], &[]), None);
        assert_eq!(fate(Tracked, &[RECALLED, SHOWN], &[]), None);
        assert_eq!(fate(Tracked, &[RECALLED, EXPIRED], &[]), Some(Cause::Unused));
    }

    #[test]
    fn a_copy_outlasts_an_expiry_but_no_recall() {
        assert_eq!(fate(Tracked, &[EXPIRED], &[RECALLED, SHOWN]), None);
        assert_eq!(fate(Tracked, &[EXPIRED], &[RECALLED, EXPIRED]), Some(Cause::Unused));
        assert_eq!(fate(Tracked, &[RECALLED], &[EXPIRED, SHOWN]), Some(Cause::Unused));
    }

    #[test]
    fn a_copy_ends_no_file() {
        assert_eq!(fate(Tracked, &[], &[RECALLED]), None);
        assert_eq!(fate(Tracked, &[SHOWN], &[MODERATED]), None);
    }

    #[test]
    fn nothing_keeps_a_moderated_file() {
        for standing in [Picture, Tracked, Untracked] {
            assert_eq!(fate(standing, &[SHOWN, SUBJECT, MODERATED], &[SHOWN]), Some(Cause::Moderated));
        }
    }

    #[test]
    fn pictures_subjects_and_untracked_files_outlast_a_recall() {
        assert_eq!(fate(Picture, &[RECALLED], &[]), None);
        assert_eq!(fate(Tracked, &[RECALLED, SUBJECT], &[]), None);
        assert_eq!(fate(Untracked, &[RECALLED], &[]), None);
    }
}
