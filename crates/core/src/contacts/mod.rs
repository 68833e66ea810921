//! Profiles, friends, hosted groups, and the pinned messages of all conversations.
//!
//! All state is in facts: memberships and records. A change is a method of [`Plan`], which reads the state of
//! one node, checks the rules, and collects requests for the state machine. Clients, the server API, the
//! console and the simulator use the same methods.
//!
//! Nodes need no leader, because readers derive the state from whatever facts they have:
//!
//! * Two users are [friends] if each has a record of the other.
//! * A decision on a [request](requests), such as a friend request, gets a later timestamp the higher its
//!   outcome ranks, so an acceptance replaces a concurrent refusal.
//! * The owner of a [group](groups) is the user whom its record names, or a successor if that user is gone.

pub mod friends;
pub mod groups;
pub mod paging;
pub mod pins;
mod plan;
pub mod profiles;
pub mod requests;
mod subject;
mod texts;
pub mod vendor;

pub use crate::why::Why;
pub use plan::{Decision, Event, Plan, check_active};
pub use texts::Attributes;

use serde::{Deserialize, Serialize};

/// Separates the parts of a record's name. Ids cannot contain it.
const SEPARATOR: char = '\t';

/// Who sees a profile. Name and picture are always visible.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Visibility {
    /// Only its user.
    #[default]
    Nobody,
    /// The user's friends.
    Friends,
    /// All users of the app.
    Everybody,
}

/// Who can add a user as a friend. The numbers are those of RongCloud, the chat service whose API is also
/// served.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Adding {
    /// Anybody, at once.
    Anybody = 1,
    /// Those whose request the user accepts.
    #[default]
    Consent = 2,
    /// Nobody.
    Nobody = 3,
}

/// The settings of an app that decide about changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    /// Whether clients can list all users.
    pub directory: bool,
    /// Whether clients can create hosted groups.
    pub create_groups: bool,
    /// Whether clients can write to and invite only friends.
    pub friends_only: bool,
    /// The rules that limit the app's clients.
    pub policy: crate::rights::Policy,
    /// Who sees the profiles of users who have not chosen.
    pub visibility: Visibility,
    /// Who can add users who have not chosen.
    pub adding: Adding,
    /// The custom keys of profiles.
    pub profile_keys: Vec<String>,
    /// The custom keys that users can attach to their friends.
    pub friend_keys: Vec<String>,
    /// The custom keys of groups.
    pub group_keys: Vec<String>,
    /// Maximum number of members in a group.
    pub max_members: usize,
}
