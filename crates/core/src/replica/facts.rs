//! What a stored fact does on this node: a ban ends sessions, a changed attribute is announced in its
//! chatroom, and so on.
//!
//! Of two facts with the same key, the later one is *valid*. While the node does not know yet whether a fact
//! ends a user's access, the user is *in doubt* and gets nothing. Each doubt is labelled with a key. When all
//! are *settled*, the remaining sessions get what they have missed.
//!
//! Facts arrive in any order, and one that is older than the stored fact with its key must have no effect. A
//! fact of this node that is later than all stored facts takes effect at once, and so do facts whose order
//! does not matter. Any other fact is *unconfirmed* until a read of the store has shown that it is the valid
//! one.
//!
//! A *revocation* (`TokensBefore`) invalidates the tokens that a user got before some time. By itself, it
//! ends only the sessions of JWTs. The others go on until a ban ends them.
//!
//! A node that was cut off can receive a ban after it has been lifted. It then ends only the sessions with
//! revoked tokens, because all others could have reconnected. The ban and the revocation can
//! arrive in either order, see [`Replica::check_tokens`].

use crate::{
    log::{Audience, Fact, FactKey, GroupKey, GroupSetting, Hint, MemberSetting, Membership, Table},
    model::{Conversation, Kind, NodeId, Timestamp, UserId, UserKey},
    replica::{Effect, Fault, Kick, Query, Replica, SessionId, Turn, sessions::Session},
    rights::Rule,
    store::{Result, Seq},
};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of facts that one read confirms.
const PER_READ: usize = crate::small_in_tests(500, 2);

/// Facts that wait for their confirmation.
#[derive(Debug, Default)]
pub(super) struct Unconfirmed {
    /// The latest time of all stored facts.
    latest: Timestamp,
    /// No stored dismissal is later than this time.
    dismissed: Timestamp,
    /// The latest unconfirmed fact for each key.
    facts: BTreeMap<FactKey, Fact>,
    /// The keys that have to be read.
    to_read: BTreeSet<FactKey>,
    is_reading: bool,
    /// New token revocations by user. Each is removed when it has been compared with the user's ban.
    revocations: BTreeMap<UserKey, Vec<Fact>>,
    /// The log position of the last change of an app by another node.
    apps_changed: Seq,
}

impl Unconfirmed {
    /// `latest`: no stored fact is later.
    pub fn new(latest: Timestamp) -> Self {
        Self { latest, dismissed: latest, ..Self::default() }
    }

    /// Starts the next read, unless one is running.
    pub fn read(&mut self, turn: &mut Turn) {
        if !self.is_reading && !self.to_read.is_empty() {
            self.is_reading = true;
            let keys = std::iter::from_fn(|| self.to_read.pop_first()).take(PER_READ).collect();
            turn.push(Effect::Read(Query::Facts(keys)));
        }
    }
}

impl Replica {
    /// A fact of the node `author` was stored.
    pub(super) fn fact_stored(&mut self, turn: &mut Turn, author: NodeId, key: &FactKey, fact: &Fact) {
        if let FactKey::Group(GroupSetting::SlowMode, room) = key {
            self.slow_mode.set(room.conversation(), fact.seconds());
        }

        let is_own_and_latest = author == self.options.node && fact.at > self.unconfirmed.latest;
        self.unconfirmed.latest = self.unconfirmed.latest.max(fact.at);
        match key {
            // First the facts that take effect at once, because their order does not matter.
            FactKey::Level(_) | FactKey::Forgotten(_) => self.cluster_fact(turn, key, fact),
            FactKey::Group(GroupSetting::Dismissed, group) => self.group_dismissed(turn, key, group, fact.at),
            FactKey::Record(Table::FINAL_DISMISSALS, ..) => {
                self.unconfirmed.dismissed = self.unconfirmed.dismissed.max(fact.at);
            }
            // All devices have to connect again, and those with revoked tokens are refused then.
            FactKey::Record(Table::ERASURES, ..) => {
                if let Some(user) = key.erases() {
                    self.sessions.kick(turn, user, Kick::Stale);
                    self.streams.erased(turn.steady, user, fact.at);
                }
            }
            FactKey::Record(Table::SESSION_ENDS, app, id)
                if self.options.fault != Some(Fault::KeepSessions) =>
            {
                self.sessions.kick(turn, UserId::in_app(app.app(), id), Kick::Stale);
            }
            FactKey::Record(Table::APPS, owner, name) if author != self.options.node => {
                self.app_changed(if *owner == UserKey::of_cluster() { name } else { owner.app() });
            }
            FactKey::Record(Table::FRIENDS, user, _) if fact.value.is_none() => {
                self.recheck_watches(turn, UserId::of(user));
            }
            FactKey::Record(Table::WHITE_LISTS, user, _) => self.recheck_watches(turn, UserId::of(user)),
            FactKey::Group(GroupSetting::Muted, group) if fact.value.is_some() => {
                for member in self.sessions.members(group.conversation()) {
                    self.recheck_own_watches(turn, member);
                }
            }
            FactKey::Record(Table::HINTS, owner, name) => {
                if let Some((audience, hint)) = Hint::of(owner, name, fact) {
                    let sessions = match &audience {
                        Audience::Within(room) if room.kind == Kind::Chatroom => {
                            self.rooms.sessions(room.conversation()).collect()
                        }
                        _ => self.sessions.audience(&audience, fact.at),
                    };
                    turn.push(Effect::Hint(sessions, hint));
                }
            }
            _ if !self.has_effect(key) => {}
            // A revocation is not confirmed. It waits for a read of the user's ban, see `check_tokens`.
            FactKey::TokensBefore(user) => {
                if let Some(before) = fact.time() {
                    self.sessions.kick_jwts(turn, UserId::of(user), before);
                }
                self.unconfirmed.revocations.entry(user.clone()).or_default().push(fact.clone());
                self.unconfirmed.to_read.insert(FactKey::Banned(user.clone()));
            }
            // Of all other facts, only the valid one may take effect.
            _ if is_own_and_latest || self.options.fault == Some(Fault::LostFacts) => {
                self.unconfirmed.facts.remove(key);
                self.apply(turn, key, fact);
            }
            _ => self.confirm_later(key, fact),
        }
    }

    /// A group was dismissed at this time, by a fact with this key.
    fn group_dismissed(&mut self, turn: &mut Turn, key: &FactKey, group: &GroupKey, at: Timestamp) {
        self.unconfirmed.dismissed = self.unconfirmed.dismissed.max(at);
        self.rooms.close_room(turn, group, at);
        self.streams.dismissed(turn.steady, group.conversation(), at);

        // A final dismissal is stored as a record, followed by this fact (see `log::dismissal`). A session
        // that began between the two has not read the record, so the members wait until it has been read.
        for user in self.sessions.members_at(group, at) {
            self.sessions.doubt(user, key);
            self.unconfirmed.to_read.insert(key.clone());
        }
    }

    /// Keeps a fact until a read has shown whether it is valid.
    fn confirm_later(&mut self, key: &FactKey, fact: &Fact) {
        if fact.value.is_some()
            && let Some(user) = excluded_by(key)
        {
            self.sessions.doubt(user, key);
        }

        let known = self.unconfirmed.facts.entry(key.clone()).or_insert_with(|| fact.clone());
        if *known < *fact {
            *known = fact.clone();
        }
        self.unconfirmed.to_read.insert(key.clone());
    }

    /// A join or leave was stored. If a join is older than some stored dismissal, its group may have ended
    /// since. The user is then in doubt until that group's dismissal has been read.
    pub(super) fn membership_stored(&mut self, turn: &mut Turn, change: &Membership) {
        let user = UserId::of(&change.user);
        if !change.joined {
            self.recheck_watches(turn, user);
        }
        if change.joined
            && change.at < self.unconfirmed.dismissed
            && self.sessions.users.contains_key(&user)
            && self.options.fault != Some(Fault::TrustLateJoin)
            && let Ok(group) = change.user.sibling(&change.group)
        {
            let key = FactKey::Group(GroupSetting::Dismissed, GroupKey::new(change.kind, group));
            self.sessions.doubt(user, &key);
            self.unconfirmed.to_read.insert(key);
        }
    }

    /// Has sessions check again whether `user` may watch the presence of others, and be watched. If the app's
    /// policy has the rule `lookup`, which limits whom a user may look up, a shared group or a friendship may
    /// have been the only reason why that was allowed.
    fn recheck_watches(&self, turn: &mut Turn, user: UserId) {
        self.recheck_own_watches(turn, user);

        let Some((key, watchers)) = self.online.watchers(user) else { return };
        for id in watchers.iter().filter(|id| self.session_with_lookup_rule(**id).is_some()) {
            turn.push(Effect::RecheckWatch(*id, vec![key.clone()]));
        }
    }

    /// Has the sessions of a user check whether they may still watch those whom they watch.
    fn recheck_own_watches(&self, turn: &mut Turn, user: UserId) {
        for id in self.sessions.live(user) {
            let Some(session) = self.session_with_lookup_rule(id) else { continue };
            let watched = session.watching.iter().filter_map(|other| self.online.watchers(*other));
            let keys: Vec<_> = watched.map(|(key, _)| key.clone()).collect();
            if !keys.is_empty() {
                turn.push(Effect::RecheckWatch(id, keys));
            }
        }
    }

    /// The session with this id, if the rule `lookup` applies to it.
    fn session_with_lookup_rule(&self, id: SessionId) -> Option<&Session> {
        self.sessions.all.get(&id).filter(|session| session.rights.policy().forbids(Rule::Lookup))
    }

    /// The valid facts with these keys have been read. After a failure, the next periodic check reads them
    /// again.
    pub(super) fn facts_read(
        &mut self,
        turn: &mut Turn,
        keys: Vec<FactKey>,
        valid: Result<Vec<Option<Fact>>>,
    ) {
        self.unconfirmed.is_reading = false;
        let Ok(valid) = valid else { return self.unconfirmed.to_read.extend(keys) };

        for (key, valid) in keys.into_iter().zip(valid) {
            self.check_tokens(turn, &key, valid.as_ref());

            // If the key has to be read again, a fact has arrived during the read, so `valid` may be
            // outdated.
            if !self.unconfirmed.to_read.contains(&key) {
                self.confirm(turn, &key, valid.as_ref());
            }
        }
        self.unconfirmed.read(turn);
    }

    /// Applies the waiting fact with this key if it is the `valid` one, and ends the doubts that it has
    /// caused.
    fn confirm(&mut self, turn: &mut Turn, key: &FactKey, valid: Option<&Fact>) {
        if let Some(fact) = self.unconfirmed.facts.remove(key)
            && Some(&fact) == valid
        {
            self.apply(turn, key, &fact);
        }
        if let Some(user) = excluded_by(key) {
            self.sessions.settle(turn, user, key, &self.rooms);
        }

        let is_dismissal = matches!(
            key,
            FactKey::Group(GroupSetting::Dismissed, _) | FactKey::Record(Table::FINAL_DISMISSALS, ..)
        );
        // Dismissals do not wait in `unconfirmed.facts`. They are read to update the cached memberships.
        if is_dismissal {
            if let Some(fact) = valid {
                self.sessions.fact(key, fact, &self.rooms);
            }
            self.sessions.settle_all(turn, key, &self.rooms);
        }
    }

    /// Another node has changed an app, so its users are in doubt. The secret that has signed their tokens
    /// may no longer be valid. Only the edge, which holds the connections of clients, can tell.
    fn app_changed(&mut self, app: &str) {
        self.unconfirmed.apps_changed = self.sessions.seq;

        let in_app = self.sessions.users.iter().filter(|(_, user)| user.key.app() == app);
        let users: Vec<_> = in_app.map(|(id, _)| *id).collect();
        let key = any_app();
        for user in users {
            self.sessions.doubt(user, &key);
        }
    }

    /// The edge has applied the changes of apps up to this position.
    pub(super) fn apps_applied(&mut self, turn: &mut Turn, seq: Seq) {
        if seq >= self.unconfirmed.apps_changed {
            self.sessions.settle_all(turn, &any_app(), &self.rooms);
        }
    }

    /// Ends the sessions with revoked tokens that a ban should have ended.
    ///
    /// When a ban or a revocation of tokens arrives, the node reads the other one of the two. `valid` is the
    /// fact that was read for `key`.
    fn check_tokens(&mut self, turn: &mut Turn, key: &FactKey, valid: Option<&Fact>) {
        let (user, revoked_before) = match key {
            // A ban has arrived earlier, and this is the revocation that was read for it.
            FactKey::TokensBefore(user) => (user, valid.and_then(Fact::time)),
            FactKey::Banned(user) => {
                // A new ban, whether or not it is still valid: the user stays in doubt until the revocation
                // has been read too.
                if self.sessions.waits_for(UserId::of(user), key) {
                    let revocation = FactKey::TokensBefore(user.clone());
                    self.sessions.doubt(UserId::of(user), &revocation);
                    self.unconfirmed.to_read.insert(revocation);
                }
                // New revocations: they end sessions only if the ban was set or lifted after them, or at the
                // same time. A ban that was lifted before them would have let the user reconnect.
                let revocations = self.unconfirmed.revocations.remove(user).unwrap_or_default();
                let is_earlier = |revocation: &&Fact| valid.is_some_and(|ban| revocation.at <= ban.at);
                (user, revocations.iter().filter(is_earlier).filter_map(Fact::time).max())
            }
            _ => return,
        };
        if let Some(before) = revoked_before {
            self.sessions.kick_revoked(turn, UserId::of(user), before);
        }
    }

    /// Whether a fact can have an effect on this node. Sessions that begin later read the store.
    fn has_effect(&self, key: &FactKey) -> bool {
        let is_connected = |id: &str| self.sessions.users.contains_key(&UserId::in_app(key.user().app(), id));
        match key {
            FactKey::Banned(user) | FactKey::TokensBefore(user) | FactKey::Conversation(_, user, ..) => {
                is_connected(user.id())
            }
            FactKey::Blocked(_, other) | FactKey::Record(Table::DEACTIVATED, _, other) => is_connected(other),
            FactKey::Attribute(room, _)
            | FactKey::Group(
                GroupSetting::Created | GroupSetting::SlowMode | GroupSetting::NeedsToken,
                room,
            )
            | FactKey::Member(MemberSetting::Banned | MemberSetting::Stays, room, _) => {
                self.rooms.users(room.conversation()).next().is_some()
            }
            FactKey::Class(..) => true,
            FactKey::Name(_)
            | FactKey::Portrait(_)
            | FactKey::Registered(_)
            | FactKey::Group(..)
            | FactKey::Member(..)
            | FactKey::MutedInAll(..)
            | FactKey::ReadUpto(..)
            | FactKey::Level(_)
            | FactKey::Forgotten(_)
            | FactKey::Invited(..)
            | FactKey::Record(..) => false,
        }
    }

    /// Acts on a fact that is known to be valid.
    fn apply(&mut self, turn: &mut Turn, key: &FactKey, fact: &Fact) {
        let user = UserId::of(key.user());
        match key {
            FactKey::Banned(_) => {
                if let Some(until) = fact.time().filter(|until| *until > turn.now) {
                    self.sessions.kick(turn, user, Kick::Banned(until));
                }
            }
            FactKey::Record(Table::DEACTIVATED, app, id) => {
                if fact.value.is_some() {
                    self.sessions.kick(turn, UserId::in_app(app.app(), id), Kick::Banned(Timestamp::MAX));
                }
            }
            FactKey::Conversation(setting, _, kind, target) => {
                let conversation = Conversation { kind: *kind, target: target.clone() };
                for session in self.sessions.live(user) {
                    turn.push(Effect::Setting(session, conversation.clone(), *setting, fact.value.is_some()));
                }
            }
            FactKey::Blocked(owner, other) => {
                if fact.value.is_some()
                    && let Some(blocked) = self.sessions.users.get(&UserId::in_app(owner.app(), other))
                {
                    self.online.hide(turn, user, &blocked.sessions);
                }
            }
            FactKey::Group(GroupSetting::NeedsToken, room) if fact.value.is_some() => {
                let sessions = &self.sessions.all;
                let is_named =
                    |id: &_| sessions.get(id).is_some_and(|session| session.rights.names_room(room.key.id()));
                self.rooms.close_to(turn, room, is_named);
            }
            _ => self.rooms.set(turn, key, fact),
        }
    }
}

/// The user whose access, to the service or to a chatroom, a fact with this key can end.
fn excluded_by(key: &FactKey) -> Option<UserId> {
    match key {
        FactKey::Banned(user) | FactKey::TokensBefore(user) => Some(UserId::of(user)),
        FactKey::Member(MemberSetting::Banned, _, id) | FactKey::Record(Table::DEACTIVATED, _, id) => {
            Some(UserId::in_app(key.user().app(), id))
        }
        _ => None,
    }
}

/// The key under which users are in doubt while any change of an app is not applied yet. It only serves as a
/// label.
fn any_app() -> FactKey {
    FactKey::Record(Table::APPS, UserKey::of_cluster(), "".into())
}
