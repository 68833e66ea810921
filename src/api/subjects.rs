//! The list of the calls for users, groups, chatrooms and messages.

use super::{
    call::Call,
    context::{Context, Services},
    routes::Subject,
};
use std::sync::Arc;

/// Lists calls: for each subject its modules, and for each module its calls. A method of [`Call`] can follow a call.
macro_rules! subjects {
    ($services:ident $($subject:literal { $($($module:ident)::+: $($call:ident $(.$option:ident)?),+;)+ })+) => {
        vec![$(($subject, [$({
            use crate::api::$($module)::+ as module;
            vec![$(
                Call::with($services, |call: module::$call, request, services| {
                    call.run(Context::new(request, services))
                })$(.$option())?
            ),+]
        }),+].concat())),+]
    };
}

/// Users, bans and blocks.
#[must_use]
pub fn of_users(services: &Arc<Services>) -> Vec<Subject> {
    subjects! { services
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
    }
}

/// Groups, chatrooms and the settings of conversations.
#[must_use]
pub fn of_conversations(services: &Arc<Services>) -> Vec<Subject> {
    subjects! { services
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
            conversation_tags: SetTags, DeleteTags, Tags.accepting_get, Add, Remove, Conversations.accepting_get,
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
    }
}
