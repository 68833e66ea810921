//! The list of the calls for users, groups, chatrooms and messages.

use super::context::{Context, Services};
use hongyan_api_framework::{call::Call, routes::Subject};
use std::sync::Arc;

/// Lists calls: for each subject, which is a heading in the reference, its modules, and for each module its
/// calls. A method of [`Call`] can follow a call, as in `Tags.accepting_get`.
macro_rules! subjects {
    ($services:ident $($subject:literal { $($($module:ident)::+: $($call:ident $(.$option:ident)?),+;)+ })+) => {
        vec![$(($subject, [$({
            use crate::$($module)::+ as module;
            vec![$(
                Call::with($services, |call: module::$call, request, services| {
                    call.run(Context::new(request, services))
                })$(.$option())?
            ),+]
        }),+].concat())),+]
    };
}

/// The plain calls.
#[must_use]
pub fn plain(services: &Arc<Services>) -> Vec<Subject> {
    subjects! { services
        "Users" {
            plain::users: Put, Ban, Unban, SignOut, Erase, Unread;
        }
        "Conversations" {
            plain::conversations: Put, Update, Get, List, Remove;
        }
        "Messages" {
            plain::messages::sending: SendMessage;
            plain::messages: List, Edit, Delete;
        }
        "Cards" {
            plain::messages::cards: Close;
        }
        "Polls" {
            plain::messages::polls: Get;
        }
        "Pins" {
            plain::messages::pins: Add, Remove, List;
        }
        "Chatrooms" {
            plain::rooms: Put, Remove;
        }
        "Usage" {
            plain::usage: Get;
        }
    }
}

/// Users, bans and blocks.
#[must_use]
pub fn of_users(services: &Arc<Services>) -> Vec<Subject> {
    subjects! { services
        "Users" {
            users: GetToken, Update, Info, IsOnline, RevokeTokens;
            users::data: Export, Erase;
            users::accounts: Registered, Deactivate, Deactivated, Reactivate, Delete;
        }
        "Profiles" {
            hosted::profiles: Set, Clear, OfUsers, All;
        }
        "Friends" {
            hosted::friends: Add, Remove, Clear, Edit, List, Check, SetAdding, GetAdding;
        }
        "Bans" {
            users::bans: Ban, Unban, Bans;
        }
        "Blocked users" {
            users::bans: Block, Unblock, Blocks;
        }
        "White lists and private mutes" {
            users::private_rules: Allow, Disallow, Allowed, SetWhiteLists, WhiteLists, Mute, Muted;
        }
    }
}

/// Groups, chatrooms and the settings of conversations.
#[must_use]
pub fn of_conversations(services: &Arc<Services>) -> Vec<Subject> {
    subjects! { services
        "Groups" {
            groups: Create, Join, Quit, Dismiss, Rename;
            groups::sync: Sync;
            groups::subjects: Prepare, Get;
            groups: Members, GroupsOf, SetHistory;
            conversations: SetRemark, RemoveRemark, Remark;
        }
        "Hosted groups" {
            hosted::groups: Create, Import, Update, Profiles, Dismiss, All, OfUser, Join;
            hosted::members: Quit, Remove, RemoveEverywhere, List, Selected, Edit, Follow, Unfollow, Followed;
            hosted::roles: Transfer, AddManagers, RemoveManagers;
            hosted::groups: SetRemark, RemoveRemark, Remark;
        }
        "Mutes in groups" {
            groups::mutes: MuteMembers, UnmuteMembers, MutedMembers, MuteGroups, UnmuteGroups, MutedGroups, Exempt,
                EndExemption, ExemptMembers;
        }
        "Chatrooms" {
            rooms: Create, CreateWithSettings, SetClosing, SetSettings, Close, Rooms, Room;
            rooms::members: Members, AreMembers, IsMember, Join;
            rooms::attributes: SetAttribute, SetAttributes, RemoveAttribute, RemoveAttributes, AttributesOf;
            rooms::options: KeepOpen, EndKeepOpen, KeptOpen, Keep, EndKeep, Kept;
        }
        "Moderation of chatrooms" {
            rooms::moderation: Mute, Unmute, Muted, Ban, Unban, Banned, MuteEverywhere, UnmuteEverywhere,
                MutedEverywhere, MuteRoom, UnmuteRoom, IsMuted, MutedRooms, Exempt, EndExemption, ExemptUsers;
            rooms::options: Stop, Resume, AddLow, RemoveLow, Low, AddHigh, RemoveHigh, High;
        }
        "Settings of conversations" {
            conversations: SetNotifications, Notifications, Pin;
            conversations::tags: SetTags, DeleteTags, Tags.accepting_get, Add, Remove, Conversations.accepting_get,
                Attributes.accepting_get;
        }
    }
}

/// Messages.
#[must_use]
pub fn of_messages(services: &Arc<Services>) -> Vec<Subject> {
    subjects! { services
        "Messages" {
            messages: SendPrivate, SendGroup, SendDiscussion, SendRoom, SendRooms, SendPrivateStatus,
                SendGroupStatus, SendSystem;
            messages::templates: SendPrivate, SendSystem;
            broadcasts::calls: ToAll, ToOnline, Recall;
            messages::recall: Recall;
            messages::queries: Private, Group, Room, One;
            conversations::unread: Counts;
            message_logs::calls: Link, Delete;
        }
        "Changes of messages" {
            messages::amendments: EditPrivate, EditGroup, SetExpansion, RemoveExpansion, Expansion, Clear;
        }
        "Streamed messages" {
            messages::streams: Open, Append, Finish;
        }
    }
}
