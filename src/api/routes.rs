//! The list of all calls, and which of them a path selects.

use super::{
    call::{Call, entry},
    reply::Format,
};
use std::borrow::Cow;

/// Lists calls: for each subject its modules, and for each module its calls.
macro_rules! calls {
    ($($subject:literal { $($module:ident: $($call:ident),+;)+ })+) => {
        &[$(($subject, &[$($(entry::<super::$module::$call>(),)+)+]),)+]
    };
}

/// All calls, by subject.
pub(super) const CALLS: &[(&str, &[Call])] = calls! {
    "Users" {
        users: GetToken, Update, Info, IsOnline, RevokeTokens;
        user_data: Export, Erase;
        accounts: Registered, Deactivate, Deactivated, Reactivate, Delete;
    }
    "Bans" {
        bans: Ban, Unban, Bans;
    }
    "Blocked users" {
        bans: Block, Unblock, Blocks;
    }
    "White lists and private mutes" {
        private_rules: Allow, Disallow, Allowed, SetWhiteLists, WhiteLists, Mute, Muted;
    }
    "Sensitive words" {
        words: Add, AddAll, Remove, RemoveAll, List;
    }
    "Groups" {
        groups: Create, Join, Quit, Dismiss, Rename;
        group_sync: Sync;
        groups: Members, GroupsOf, SetHistory;
        conversations: SetRemark, RemoveRemark, Remark;
    }
    "Mutes in groups" {
        group_mutes: MuteMembers, UnmuteMembers, MutedMembers, MuteGroups, UnmuteGroups, MutedGroups, Exempt,
            EndExemption, ExemptMembers;
    }
    "Chatrooms" {
        rooms: Create, CreateWithSettings, SetClosing, Close, Rooms, Room, Members, AreMembers, IsMember,
            Join;
        room_attributes: SetAttribute, SetAttributes, RemoveAttribute, AttributesOf;
        room_options: KeepOpen, EndKeepOpen, KeptOpen, Keep, EndKeep, Kept;
    }
    "Moderation of chatrooms" {
        room_moderation: Mute, Unmute, Muted, Ban, Unban, Banned, MuteEverywhere, UnmuteEverywhere,
            MutedEverywhere, MuteRoom, UnmuteRoom, IsMuted, MutedRooms, Exempt, EndExemption, ExemptUsers;
        room_options: Stop, Resume, AddLow, RemoveLow, Low, AddHigh, RemoveHigh, High;
    }
    "Settings of conversations" {
        conversations: SetNotifications, Notifications, Pin;
        conversation_tags: SetTags, DeleteTags, Tags, Add, Remove, Conversations, Attributes;
    }
    "Files" {
        files: Upload, List, Delete;
    }
    "Push notifications" {
        push: Announce, AnnounceToUsers, AnnounceByTags, SetTags, SetTagsOfMany, TagsOf;
        push_settings: SetQuietHours, RemoveQuietHours, QuietHoursOf, SetRemarks, RemoveRemark, RemarksOf,
            SetKindLevel, KindLevel;
    }
    "Messages" {
        messages: SendPrivate, SendGroup, SendDiscussion, SendRoom, SendRooms, SendPrivateStatus,
            SendGroupStatus, SendSystem;
        templates: SendPrivate, SendSystem;
        broadcasts: ToAll, ToOnline, Recall;
        recall: Recall;
        message_queries: Private, Group, Room;
        message_logs: Link, Delete;
    }
    "Changes of messages" {
        amendments: EditPrivate, EditGroup, SetExpansion, RemoveExpansion, Expansion, Clear;
    }
    "Streamed messages" {
        streams: Open, Append, Finish;
    }
};

/// Finds the call of a path, and the format that its extension requests. Repeated slashes count as one. Paths are case-sensitive.
pub(super) fn find(path: &str) -> (Format, Option<(&'static str, Call)>) {
    let path = collapse(path);
    let (name, format) = if let Some(name) = path.strip_suffix(".json") {
        (name, Format::Json)
    } else if let Some(name) = path.strip_suffix(".xml") {
        (name, Format::Xml)
    } else {
        return (Format::Json, None);
    };
    let name = name.strip_prefix('/');
    let calls = CALLS.iter().flat_map(|(_, calls)| calls.iter());
    let mut paths = calls.flat_map(|call| call.paths.iter().map(|path| (*path, *call)));
    (format, paths.find(|(path, _)| name == Some(path)))
}

fn collapse(path: &str) -> Cow<'_, str> {
    if !path.contains("//") {
        return path.into();
    }
    let mut short = String::with_capacity(path.len());
    for c in path.chars() {
        if c != '/' || !short.ends_with('/') {
            short.push(c);
        }
    }
    short.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_need_an_extension_and_may_repeat_slashes() {
        let found = |path| {
            let (format, call) = find(path);
            call.map(|_| format)
        };
        for path in ["/user/getToken.json", "//user/getToken.json", "/user///getToken.json"] {
            assert_eq!(found(path), Some(Format::Json), "{path}");
        }
        assert_eq!(found("/user/checkOnline.xml"), Some(Format::Xml));
        for path in [
            "/",
            "",
            "/.json",
            "user/getToken.json",
            "/user/getToken",
            "/user/gettoken.json",
            "/user/getToken.JSON",
            "/user/getToken.json/",
            "/user/getToken.json.json",
            "/user/get%54oken.json",
            "/x/user/getToken.json",
        ] {
            assert_eq!(found(path), None, "{path}");
        }
        assert_eq!(find("/nothing.xml").0, Format::Xml);
    }

    #[test]
    fn paths_are_unique() {
        let calls = CALLS.iter().flat_map(|(_, calls)| calls.iter());
        let mut paths: Vec<_> = calls.flat_map(|call| call.paths).collect();
        let count = paths.len();
        paths.sort_unstable();
        paths.dedup();
        assert_eq!(paths.len(), count);
    }
}
