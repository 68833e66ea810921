//! Columns that change the meaning of a row: they mark it as deleted, pending or inactive.
//!
//! Such a column is a *mark*. It is recognised by its name, such as `is_deleted` or `quit_time`. Its value
//! is *set* unless it is one of the many spellings of false, zero or never.

use crate::input::doubts::Cause;

/// The name of a mark consists of prefixes, a stem and suffixes, as in `is` + `deleted` or `quit` + `time`.
/// Spaces separate the words of all lists in this file.
const PREFIXES: &str =
    "is has was if f b gmt date time soft logic logical flag row member user group friend 是否 已 逻辑";
const SUFFIXES: &str = "at on by time date stamp flag flg tag out status state mark yn ts utc ms group \
    时间 日期 标记 标志 标识 状态";
/// The stems of [`Mark::Deleted`].
const DELETED: &str = "deleted delete deletion del removed remove removal destroyed discarded trashed revoked \
    删除 刪除 移除 注销";
/// The stems of [`Mark::Left`].
const LEFT: &str =
    "left leave leaved quit quitted kicked kick exit exited isout dismissed dismiss 退出 退群 离群 踢出 解散";
/// The stems of [`Mark::Doubtful`].
const DOUBTFUL: &str =
    "pending banned ban blocked disabled archived inactive deactivated expired rejected 禁用 待审核";
/// A column with just one of these names can also be a permission, so it is only [`Mark::Doubtful`].
const VERBS: &str = "kick remove dismiss";
/// The stems of [`Mark::Required`].
const REQUIRED: &str = "active enabled enable valid approved accepted confirmed member friend 有效 启用";
/// Values of a [`Mark::Status`] that mean deleted, and those that only cause a doubt.
const DELETED_VALUES: &str = "deleted delete 退群 removed kicked left quit exited dismissed \
    删除 已删除 已退出 已退群 已移除 已解散 已注销";
const DOUBTFUL_VALUES: &str = "invited requested applying leave";
/// False and missing values of databases, spreadsheets and languages.
const UNSET: &str = concat!(
    r#"f false n no off null none nil nan nat na n/a (null) [null] <null> {"$numberdouble":"0.0"} - "#,
    r#"\0 0x00 \x00 b'0' base64:type16:aa== {"type":"buffer","data":[0]} infinity -infinity "#,
    "falsch faux normal active 否 假 正常 未删除",
);
/// How the times begin that databases and languages write for "never".
const UNSET_TIMES: [&str; 10] = [
    "0000-",
    "1970/1/1",
    "1970/01/01",
    "-6213",
    "0001-",
    "1000-",
    "1900-01-01",
    "1969-12-31",
    "1970-01-01",
    "9999-",
];

/// What a column can say about its row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// If it is set, the row is deleted.
    Deleted,
    /// If it is set, the user has left the group.
    Left,
    /// If it is set, the row may not count.
    Doubtful,
    /// Unless it is set, the row may not count.
    Required,
    /// The meaning of its values is not known.
    Status,
}

fn is_among(words: &str, word: &str) -> bool {
    words.split(' ').any(|known| known == word)
}

/// Whether a text consists of at most `count` of these words.
fn consists_of(text: &str, words: &str, count: u8) -> bool {
    let mut rests = words.split(' ').filter_map(|word| text.strip_prefix(word));
    text.is_empty() || count > 0 && rests.any(|rest| consists_of(rest, words, count - 1))
}

fn is_set(value: &str) -> bool {
    let is_zero = value.bytes().all(|byte| matches!(byte, b'0' | b'.' | 0));
    let is_no_time =
        UNSET_TIMES.iter().any(|start| value.starts_with(start)) || value.contains(r#""valid":false"#);
    let is_negated = ["not", "un", "未"].iter().filter_map(|start| value.strip_prefix(start)).any(|rest| {
        [DELETED, LEFT].iter().any(|words| is_among(words, rest.trim_start_matches([' ', '_', '-'])))
    });
    !(is_zero || is_negated || is_no_time || is_among(UNSET, value))
}

impl Mark {
    /// The mark of a column whose name has these letters, in lower case.
    pub fn of(name: &str) -> Option<Self> {
        let has_stem = |stems: &str, suffixes: &str| {
            let mut parts = stems.split(' ').filter_map(|stem| name.split_once(stem));
            parts.any(|(before, after)| consists_of(before, PREFIXES, 3) && consists_of(after, suffixes, 3))
        };
        let ends_with = |words: &str| words.split(' ').any(|word| name.ends_with(word));
        if is_among(VERBS, name) {
            Some(Self::Doubtful)
        } else if has_stem(LEFT, SUFFIXES) {
            Some(Self::Left)
        } else if has_stem(DELETED, SUFFIXES) || ends_with("isdeleted deletedat delflag") {
            Some(Self::Deleted)
        } else if has_stem(DOUBTFUL, SUFFIXES) || name.contains("delet") {
            Some(Self::Doubtful)
        } else if ends_with("status state membership 状态") {
            Some(Self::Status)
        } else {
            has_stem(REQUIRED, "at flag").then_some(Self::Required)
        }
    }

    /// Whether it marks deleted rows, whatever its values are.
    pub const fn can_delete(self) -> bool {
        matches!(self, Self::Deleted | Self::Left)
    }

    /// What a value says about its row. `first` is the value in the first row: a status that differs between
    /// rows may mean that some do not count.
    pub fn judge(self, value: &str, first: &str) -> Option<Cause> {
        let lower = value.to_lowercase();
        match self {
            Self::Deleted | Self::Left => is_set(&lower).then_some(Cause::Deleted),
            Self::Doubtful => is_set(&lower).then_some(Cause::Status),
            Self::Required => (!is_set(&lower)).then_some(Cause::Status),
            Self::Status if is_among(DELETED_VALUES, &lower) => Some(Cause::Deleted),
            Self::Status => {
                let is_doubtful = is_among(DOUBTFUL, &lower) || is_among(DOUBTFUL_VALUES, &lower);
                (is_doubtful || value != first).then_some(Cause::Status)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_values_tell_whether_a_row_is_deleted() {
        let judge = |name, value| Mark::of(name)?.judge(value, value);
        for name in
            ["isdeleted", "deletedat", "delflag", "gmtdelete", "leftat", "quittime", "是否删除", "misdeleted"]
        {
            for value in
                ["1", "unknown", "t", "TRUE", "\u{1}", "base64:type16:AQ==", "2024-03-01 08:00:00", "是"]
            {
                assert_eq!(judge(name, value), Some(Cause::Deleted), "{name} {value}");
            }
            for value in [
                "",
                "0",
                "f",
                "FALSE",
                "\0",
                "\\0",
                "base64:type16:AA==",
                "0000-00-00 00:00:00",
                "否",
                "未退群",
                "NOT_DELETED",
                "(NULL)",
                "1970/1/1 8:00",
            ] {
                assert_eq!(judge(name, value), None, "{name} {value}");
            }
        }
        for name in ["model", "level", "daysleft", "delivery", "createdat", "role"] {
            assert_eq!(Mark::of(name), None, "{name}");
        }
        assert_eq!(judge("memberstatus", "Kicked"), Some(Cause::Deleted));
        for (name, value) in [("candelete", "1"), ("status", "pending"), ("isactive", "0")] {
            assert_eq!(judge(name, value), Some(Cause::Status), "{name}");
        }
    }
}
