//! The registry of all tables of [records](super::FactKey::Record).
//!
//! A table can only be declared here, and has to say whether its records are personal data. That decides
//! whether they are part of a user's export, and of an erasure. The numbers are stored and sent between
//! nodes, so a number is never used again.
//!
//! The key of a record is its table, an *owner* (a user, a group, an app or the cluster) and a *name*. A
//! record "without a name" has the empty one. [`level`](super::FactKey::level) says whether a new
//! table has to wait for an upgrade.

use serde::{Deserialize, Serialize};

/// A kind of [record](super::FactKey::Record). The module that keeps the records defines the type of their
/// values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Table(u8);

/// Whose data the records of a table are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Data {
    /// The owner of each record is a user. An erasure removes the records, and an export has them under this
    /// name.
    Personal(&'static str),
    /// The records contain nothing that a user has written. Their owner is usually an app or the cluster.
    Shared,
    /// The records concern users. The module that keeps them removes them after an erasure.
    ErasedByFeature,
}

macro_rules! tables {
    ($($(#[$doc:meta])+ $name:ident = $number:literal, $data:expr;)*) => {
        impl Table {
            $($(#[$doc])+ pub const $name: Self = Self($number);)*
        }

        const TABLES: &[(Table, Data)] = &[$((Table::$name, $data)),*];
    };
}

tables! {
    /// Erasures. The owner is the cluster, and the name is the hash of the user.
    ERASURES = 0, Data::Shared;
    /// The position of a node as a reader of the log. The name is that of the reader.
    POSITIONS = 10, Data::Shared;
    /// The first position of each reader of the log.
    FIRST_POSITIONS = 11, Data::Shared;
    /// Webhook events that are set aside. The owner is the app, and the name is the id of the event.
    EVENTS_SET_ASIDE = 12, Data::ErasedByFeature;
    /// The webhook events that a node has delivered beyond its position. The owner is the app, and the name
    /// has webhook and node.
    EVENTS_AHEAD = 13, Data::Shared;
    /// A user's push registrations.
    PUSH_REGISTRATIONS = 20, Data::Personal("pushRegistrations");
    /// For the hash of each push address, the hash of the user who has registered it last. The owner is the
    /// app.
    PUSH_ADDRESSES = 21, Data::Shared;
    /// A user's push registrations that their service has declared dead.
    ENDED_REGISTRATIONS = 22, Data::Personal("endedPushRegistrations");
    /// The cluster's private keys for Web Push, named by their public keys.
    PUSH_KEYS = 23, Data::Shared;
    /// A user's tags for push notifications: a list of texts, without a name.
    USER_TAGS = 24, Data::Personal("tags");
    /// A user's quiet hours, without a name.
    QUIET_HOURS = 25, Data::Personal("quietHours");
    /// A user's own names for other users, by their ids.
    REMARKS = 26, Data::Personal("remarks");
    /// A user's [notification levels](crate::notification).
    NOTIFICATION_LEVELS = 27, Data::Personal("notificationLevels");
    /// Uploaded files.
    FILES = 40, Data::ErasedByFeature;
    /// The checksums of uploaded files. The owner is the cluster, and the name is the id of the file.
    CHECKSUMS = 41, Data::Shared;
    /// The messages that have a user's [files](crate::files). The owner is the uploader, whom the values
    /// name, so an erasure covers them.
    FILE_USES = 42, Data::ErasedByFeature;
    /// The positions of a user's browsers that use RongCloud's SDKs.
    VENDOR_DEVICES = 50, Data::Personal("devices");
    /// Notification levels that earlier versions have stored for RongCloud's SDKs. They are neither read nor
    /// written.
    FORMER_LEVELS = 51, Data::Personal("conversationLevels");
    /// Sensitive words. The owner is the app, and the name is the normalised word.
    WORDS = 60, Data::Shared;
    /// White lists. The owner is the receiver, and a name is the id of a sender. The record without a name is
    /// `true` while the list is on.
    WHITE_LISTS = 61, Data::Personal("whiteList");
    /// Deactivated users. The owner is the app, and the name is the user's id.
    DEACTIVATED = 62, Data::Shared;
    /// Broadcasts that are not complete. The owner is the app, and the name is the id.
    BROADCASTS = 64, Data::ErasedByFeature;
    /// The progress of all broadcasts, with the same keys.
    BROADCAST_PROGRESS = 65, Data::Shared;
    /// When the log of an hour was deleted. The owner is the app, and the name is the start of the hour.
    DELETED_LOGS = 66, Data::Shared;
    /// A user's tags for conversations, by id.
    CONVERSATION_TAGS = 67, Data::Personal("conversationTags");
    /// The conversations that a user has tagged.
    TAGGED_CONVERSATIONS = 68, Data::Personal("taggedConversations");
    /// The apps of the cluster, by key. With an app as the owner: its versions that no later one includes.
    APPS = 70, Data::Shared;
    /// Hashes of what the files of each node say about an app. The owner is the app, and the name is the id
    /// of the node. The record without a name has the hashes of the app's replaced secrets.
    CONFIGURED_APPS = 71, Data::Shared;
    /// The last name that a user has given to each group or discussion. The name of the record is `kind:id`.
    GROUP_NAMES = 80, Data::Personal("groupNames");
    /// How often a user has invited an id that was not registered to a discussion. The record has no name.
    UNREGISTERED_INVITEES = 81, Data::Personal("unregisteredInvitees");
    /// The use of each invitation to sign in, by a hash.
    INVITATIONS = 120, Data::Shared;
    /// Tokens that were signed out, by a hash.
    SIGN_OUTS = 121, Data::Shared;
    /// A user's logins from invitations, providers and other devices, by the hash that names a token in
    /// [`Self::SIGN_OUTS`].
    LOGINS = 122, Data::Personal("logins");
    /// The [times](crate::token::order) of a user's last token or invitation. The record has no name.
    LAST_TOKENS = 123, Data::Personal("lastToken");
    /// Imported tokens. The owner is the cluster, and the name is the token's hash. The value is encrypted
    /// with a key derived from the token.
    OLD_TOKENS = 130, Data::Shared;
    /// The files of a user's imported messages that were copied, by the hash of their old link.
    COPIED_FILES = 131, Data::Personal("copiedFiles");
    /// Recalls of messages that have not been imported yet. The owner is the cluster. The name is a hash of
    /// old id, conversation and sender.
    EARLY_RECALLS = 132, Data::Shared;
    /// Users whom an operator has removed. The owner is the app, and the name is the user's id.
    REMOVED_USERS = 140, Data::Shared;
    /// Each write makes the devices of a user connect again. The owner is the app, and the name is the user's
    /// id.
    SESSION_ENDS = 141, Data::Shared;
    /// The logins and links of the console. The owner is the cluster, and the name is the hash of the secret.
    CONSOLE_LOGINS = 142, Data::Shared;
    /// The audit log. The owner is the cluster, and the names sort from the newest entry to the oldest.
    AUDIT = 143, Data::Shared;
    /// Revocations in the console that also end what another node has derived from a link or login. The name
    /// is its id, or `all`.
    CONSOLE_REVOCATIONS = 144, Data::Shared;
    /// A user's [profile and choices](crate::contacts::profiles).
    PROFILES = 150, Data::Personal("profile");
    /// Who has last claimed each handle. The owner is the app, and the name is the hash of the handle.
    HANDLES = 151, Data::Shared;
    /// A user's halves of [friendships](crate::contacts::friends), by the id of the other user.
    FRIENDS = 152, Data::Personal("friends");
    /// The [requests](crate::contacts::requests) that a user has sent, by their subjects.
    REQUESTS = 153, Data::Personal("requests");
    /// The entries of a user's lists of requests.
    REQUEST_LISTS = 154, Data::Personal("requestLists");
    /// The entries of a group's list of requests, and of an app's lists of hosted groups.
    GROUP_LISTS = 155, Data::Shared;
    /// The state of a [hosted group](crate::contacts::groups), which is the owner. Texts name their authors,
    /// so an erasure covers them.
    HOSTED_GROUPS = 156, Data::ErasedByFeature;
    /// A user's nicknames, by the id of the group.
    GROUP_MEMBERS = 157, Data::Personal("groupMembers");
    /// The members whom a user follows, by the id of the group.
    GROUP_FOLLOWS = 158, Data::Personal("groupFollows");
    /// [Hints](super::Hint) for connected devices. The owner is a user or a group.
    HINTS = 159, Data::Shared;
    /// The dismissals of hosted groups whose members may not have been removed yet. The owner is the group.
    DISMISSALS = 160, Data::Shared;
    /// The [final dismissals](super::dismissal) of a group. The owner is the group, and the name is the node
    /// that has made them.
    FINAL_DISMISSALS = 161, Data::Shared;
    /// The deletions of a user's recent messages, while further ones of these messages can arrive. The owner
    /// is the group or chatroom, and the name is a new id.
    DELETIONS = 162, Data::Shared;
    /// The ids of the clusters that `hongyan node invite` has founded with this log. The owner is the
    /// cluster, and the name is the id.
    CLUSTER_IDS = 170, Data::Shared;
    /// [Reports](crate::reports) and the copies of their messages. The owner is the app. Values name their
    /// authors, so an erasure covers them.
    REPORTS = 180, Data::ErasedByFeature;
    /// The keys with which back ends have sent messages. The owner is the cluster. The name is the day and a
    /// hash, and the value has only an id and a hash.
    MESSAGE_KEYS = 190, Data::Shared;
    /// What a node has counted of an app's usage on one day. The owner is the app, and the name begins with
    /// the day.
    USAGE = 195, Data::Shared;
    /// [Pinned messages](crate::read::pins). The owner is the app, and the name has the ids of the
    /// conversation and the message.
    PINS = 200, Data::Shared;
}

impl Table {
    /// Converts a number from the store. It can name a table of a later version.
    #[must_use]
    pub const fn stored(number: u8) -> Self {
        Self(number)
    }

    /// Its number.
    #[must_use]
    pub const fn number(self) -> u8 {
        self.0
    }

    /// The tables whose records belong to users, and their names in exports.
    pub fn personal() -> impl Iterator<Item = (Self, &'static str)> {
        TABLES.iter().filter_map(|(table, data)| match data {
            Data::Personal(name) => Some((*table, *name)),
            Data::Shared | Data::ErasedByFeature => None,
        })
    }

    /// Whether it belongs to [`contacts`](crate::contacts). This goes by the range of numbers, so the two
    /// tables of dismissals do not count.
    #[must_use]
    pub const fn is_of_contacts(self) -> bool {
        Self::PROFILES.0 <= self.0 && self.0 <= Self::HINTS.0
    }

    /// Whether its records belong to users.
    #[must_use]
    pub fn is_personal(self) -> bool {
        Self::personal().any(|(table, _)| table == self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn numbers_and_export_names_are_unique() {
        let numbers: BTreeSet<_> = TABLES.iter().map(|(table, _)| table).collect();
        assert_eq!(numbers.len(), TABLES.len());
        let names: BTreeSet<_> = Table::personal().map(|(_, name)| name).collect();
        assert_eq!(names.len(), Table::personal().count());
    }
}
