//! What a session may do. Two things limit it: the [`Policy`] of its app, and the [`Scope`] of its token.
//!
//! Each request of a client, and each route that takes a token, needs some [actions](Action).
//! [`Rights::check`] decides on one of them. A session may do what both policy and scope allow. A scope adds
//! only three things: moderation, *restricted* chatrooms, and a bot's exemptions from the policy. A token
//! without a scope is limited by the policy alone, but cannot moderate.
//!
//! Policy and scope do not apply to the back end.
//!
//! A session reads the user's *mailbox* either completely or not at all. A filter would move the device's
//! cursor past the hidden messages, and the device would never get them, even with a wider token.

mod budget;
mod policy;
mod scope;

pub use budget::{Budget, Daily, Exhausted, Spending};
pub use policy::{Policy, Rule};
pub(crate) use scope::text_or_integer;
pub use scope::{Partners, RoomRight, Scope};

use crate::{
    model::{Kind, Timestamp},
    refused::Refused,
};

/// Something that a client wants to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action<'a> {
    /// Send, change or recall a message in the conversation of this kind and target.
    Write(Kind, &'a str),
    /// Read private chats, groups and system messages, or learn anything about them.
    ReadMailbox,
    /// Read the user's friends and requests, and the cards of users.
    ReadContacts,
    /// Block a user, or report a message.
    BlockOrReport,
    /// Follow who is online.
    WatchPresence,
    /// Enter or read this chatroom.
    ReadRoom(&'a str),
    /// Moderate this chatroom.
    ModerateRoom(&'a str),
    /// Act as a member of groups, other than by writing.
    Groups,
    /// Find users, make friends, and create or join groups.
    Contacts,
    /// Change one's own name, picture or profile.
    Profile,
    /// Upload or delete files.
    Upload,
    /// Register for push notifications.
    Push,
    /// Make and take voice and video calls.
    Call,
    /// Use a function that the policy can forbid with this rule.
    Guarded(Rule),
}

impl<'a> Action<'a> {
    /// What it needs to read the conversation of this kind and target.
    #[must_use]
    pub fn read(kind: Kind, target: &'a str) -> Self {
        if kind == Kind::Chatroom { Self::ReadRoom(target) } else { Self::ReadMailbox }
    }
}

/// The rights of a session. The default has no limits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rights {
    policy: Policy,
    scope: Option<Scope>,
    ends: Option<Timestamp>,
}

impl Rights {
    /// The rights of a token with this scope in an app with this policy.
    #[must_use]
    pub fn new(mut policy: Policy, scope: Option<Scope>) -> Self {
        if let Some(scope) = &scope {
            if scope.bot {
                policy = policy.for_bots();
            }
            if !scope.contacts {
                policy.forbid(Rule::Lookup);
            }
        }
        Self { policy, scope, ends: None }
    }

    /// The same rights with this [end](Self::ends).
    #[must_use]
    pub fn until(self, ends: Option<Timestamp>) -> Self {
        Self { ends, ..self }
    }

    /// When the token expires, if the session ends with its token. A revocation then ends it too.
    #[must_use]
    pub const fn ends(&self) -> Option<Timestamp> {
        self.ends
    }

    /// Whether [`Action::ReadMailbox`] is allowed.
    #[must_use]
    pub fn has_mailbox(&self) -> bool {
        self.scope().is_none_or(Scope::has_mailbox)
    }

    /// The policy, as it applies to this session.
    #[must_use]
    pub const fn policy(&self) -> &Policy {
        &self.policy
    }

    /// The scope of the token, if it has one.
    #[must_use]
    pub const fn scope(&self) -> Option<&Scope> {
        self.scope.as_ref()
    }

    /// Whether the session has neither a scope nor an end, and the app has added no rule to the preset `trusted`.
    #[must_use]
    pub fn is_plain(&self) -> bool {
        self.scope.is_none()
            && self.ends.is_none()
            && [Policy::trusted(), Policy::default()].contains(&self.policy)
    }

    /// Whether anybody can get a new id like this one, so that limits per user are not enough.
    #[must_use]
    pub fn is_guest(&self) -> bool {
        self.scope().is_some_and(|scope| scope.guest)
    }

    /// Whether the token may write nowhere. Sites give such tokens to anybody.
    #[must_use]
    pub fn is_viewer(&self) -> bool {
        // `BlockOrReport` serves as the test, because any one right to write is enough for it.
        !self.may(Action::BlockOrReport)
    }

    /// Whether the token names this chatroom, which a restricted one requires.
    #[must_use]
    pub fn names_room(&self, room: &str) -> bool {
        self.scope().is_some_and(|scope| scope.rooms.contains_key(room))
    }

    /// Whether the slow mode of this chatroom applies.
    #[must_use]
    pub fn is_slowed_in(&self, room: &str) -> bool {
        !self.may(Action::ModerateRoom(room)) && !self.scope().is_some_and(|scope| scope.bot)
    }

    /// Whether the session may recall a message that the node does not have. Only a session without limits
    /// may, because no limit could be checked for such a message.
    #[must_use]
    pub const fn may_recall_unknown(&self) -> bool {
        let Policy { is_public, recall_time, new_chats, .. } = self.policy;
        !is_public && recall_time.is_none() && new_chats.is_none() && self.scope.is_none()
    }

    /// Whether [`Self::check`] succeeds.
    #[must_use]
    pub fn may(&self, action: Action<'_>) -> bool {
        self.check(action).is_ok()
    }

    /// Decides whether the session may do something.
    ///
    /// # Errors
    /// The rule of the policy that forbids it, or what the scope lacks.
    pub fn check(&self, action: Action<'_>) -> Result<(), Refused> {
        match (action, &self.scope) {
            // `new` has forbidden this in the policy, too. This arm makes the refusal name the scope.
            (Action::Guarded(Rule::Lookup), Some(scope)) if !scope.contacts => {
                Err(Refused::OutOfScope("contacts"))
            }
            (Action::Guarded(rule), _) if self.policy.forbids(rule) => Err(Refused::Policy(rule)),
            (Action::ModerateRoom(_), None) => Err(Refused::OutOfScope(MODERATE)),
            (_, None) => Ok(()),
            (_, Some(scope)) => check_scope(scope, action),
        }
    }
}

const MODERATE: &str = "\"moderate\" for this chatroom in rooms";

/// Fails unless a scope covers an action. The refusal says what the scope needs for that.
fn check_scope(scope: &Scope, action: Action<'_>) -> Result<(), Refused> {
    let has_chats = scope.groups || scope.private.includes_somebody();
    // A higher right includes the lower ones, and `None` is below all.
    let has_room = |room, right| scope.room(room) >= Some(right);

    let (is_covered, needed) = match action {
        Action::Write(kind, target) => match kind {
            Kind::Private => (scope.private.includes(target), "this user in private"),
            Kind::Group | Kind::Discussion => (scope.groups, "groups"),
            Kind::Chatroom => (has_room(target, RoomRight::Write), "\"write\" for this chatroom in rooms"),
            Kind::System | Kind::CustomerService => (has_chats, "private or groups"),
        },
        Action::ReadMailbox => (scope.has_mailbox(), "private or groups"),
        Action::ReadContacts => (scope.has_mailbox() || scope.contacts, "private, groups or contacts"),
        Action::BlockOrReport => {
            let writes_in_room = scope.rooms.values().any(|right| *right >= RoomRight::Write);
            (has_chats || scope.contacts || writes_in_room, "a right to write")
        }
        Action::WatchPresence => (has_chats || scope.contacts, "private, groups or contacts"),
        Action::ReadRoom(room) => (has_room(room, RoomRight::Read), "this chatroom in rooms"),
        Action::ModerateRoom(room) => (has_room(room, RoomRight::Moderate), MODERATE),
        Action::Groups => (scope.groups, "groups"),
        Action::Contacts => (scope.contacts, "contacts"),
        Action::Profile => (scope.profile, "profile"),
        Action::Upload => (scope.uploads, "uploads"),
        Action::Push => (scope.push, "push, with private or groups"),
        Action::Call => (scope.calls, "calls, with private or groups"),
        // `Rights::check` has decided on these.
        Action::Guarded(_) => (true, ""),
    };
    if is_covered { Ok(()) } else { Err(Refused::OutOfScope(needed)) }
}
