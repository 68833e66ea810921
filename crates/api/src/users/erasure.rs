//! Erases users, and removes their items from the store in the background. `crates/core/src/log/erasure.rs`
//! says what an erasure covers.
//!
//! An erasure has three steps:
//!
//! 1. It is stored as a fact. That hides the user's items, such as messages, at once.
//! 2. What the fact does not hide is removed: friendships, memberships, the profile, settings and files.
//! 3. Later, a *sweep* reads the lists of the user's items, and deletes the hidden ones. The next purge sweeps
//!    them again.
//!
//! A group's name counts as data of the user who has chosen it. An *authorship*, a record in
//! [`Table::GROUP_NAMES`], says that a user has named a group.

use super::listing;
use hongyan_core::{
    contacts::{Rules, groups as hosted},
    log::{Amend, FactKey, FactValue, GroupKey, GroupSetting, MemberSetting, Table},
    model::{Conversation, MessageId, Timestamp, UserId, UserKey},
    read::{self, View, names, records},
    replica::{Refused, Request},
    store::{GroupOf, Pass, Result as StoreResult, Seq, StoreError, UserErasure, has_complete_lists},
};
use hongyan_hub::{ActionError, Hub, Initiator, follow};
use hongyan_interfaces::files::FileStore;
use serde::de::IgnoredAny;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use tokio::sync::Mutex;

/// Requests or facts that are written at a time.
const WRITES_PER_BATCH: usize = 500;
/// A sweep begins this long after an erasure. So nodes that share the store have time to read it.
const SWEEP_DELAY: Duration = Duration::from_secs(3);
/// Time until a sweep that has failed is repeated.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// Erases users, and sweeps the store.
pub struct Erasure {
    hub: Hub,
    files: Arc<dyn FileStore>,
    /// Held during a sweep.
    sweeping: Mutex<()>,
}

/// The personal facts of a user that can be found without reading the log, except the authorships.
fn personal_facts(view: View<'_>, user: &UserKey) -> StoreResult<Vec<FactKey>> {
    let mut keys =
        [FactKey::Name, FactKey::Portrait, FactKey::Registered].map(|key| key(user.clone())).to_vec();
    keys.extend(read::blocks(view, user)?.into_iter().map(|other| FactKey::Blocked(user.clone(), other)));
    for (table, _) in Table::personal().filter(|(table, _)| *table != Table::GROUP_NAMES) {
        keys.extend(
            records::of::<IgnoredAny>(view, table, user)?
                .into_iter()
                .map(|record| FactKey::Record(table, record.owner, record.name)),
        );
    }
    Ok(keys)
}

/// The facts that give a user roles in these groups.
fn role_facts(view: View<'_>, user: &UserKey, groups: &[GroupOf]) -> StoreResult<Vec<FactKey>> {
    let key = |of: &GroupOf| {
        let group = GroupKey::new(of.kind, user.sibling(&of.group).ok()?);
        Some(FactKey::Member(MemberSetting::Role, group, user.id().into()))
    };
    let keys: Vec<_> = groups.iter().filter_map(key).collect();
    let facts = view.store.facts_of(&keys)?;

    let with_facts = keys.into_iter().zip(facts);
    Ok(with_facts.filter_map(|(key, fact)| fact?.value.map(|_| key)).collect())
}

/// What the store has about a user, and the erasure does not hide.
struct Traces {
    /// The groups that have their names from the user, and the times of these names.
    named_groups: Vec<(GroupKey, Timestamp)>,
    /// The user's authorships, and their times.
    authorships: Vec<(FactKey, Timestamp)>,
    facts: Vec<FactKey>,
    roles: Vec<FactKey>,
    groups: Vec<GroupOf>,
    conversations: Vec<Conversation>,
}

impl Traces {
    fn read(view: View<'_>, user: &UserKey) -> StoreResult<Self> {
        let groups = view.store.groups(user, usize::MAX)?;
        Ok(Self {
            named_groups: names::named_by(view, user, Timestamp::MAX)?,
            authorships: records::of::<IgnoredAny>(view, Table::GROUP_NAMES, user)?
                .into_iter()
                .map(|record| (FactKey::Record(Table::GROUP_NAMES, record.owner, record.name), record.at))
                .collect(),
            facts: personal_facts(view, user)?,
            roles: role_facts(view, user, &groups)?,
            groups,
            conversations: read::all_summaries(view, user)?,
        })
    }
}

/// Whether one of these facts says that the user has named a group.
fn has_authorship(facts: &[(FactKey, Timestamp)], user: &UserKey) -> bool {
    facts.iter().any(|(key, _)| matches!(key, FactKey::Record(Table::GROUP_NAMES, owner, _) if owner == user))
}

impl Erasure {
    /// Nothing is swept until [`Self::run`].
    #[must_use]
    pub fn new(hub: &Hub, files: Arc<dyn FileStore>) -> Arc<Self> {
        Arc::new(Self { hub: hub.clone(), files, sweeping: Mutex::new(()) })
    }

    /// Erases users. When it returns, this node shows nothing that they have written. It can be repeated
    /// after an error.
    pub async fn erase(&self, users: &[UserKey]) -> Result<(), ActionError> {
        // The erasure is written twice. Another node accepts the user's messages until it has stored the
        // first one, which ends the sessions. `settle` waits for that, and the second erasure covers these
        // messages.
        self.write_erasures(users).await?;
        self.hub.settle().await;
        self.write_erasures(users).await?;

        for user in users {
            self.remove_data(user).await?;
        }
        Ok(())
    }

    /// Stores the erasure of each user, and revokes all their tokens.
    async fn write_erasures(&self, users: &[UserKey]) -> Result<(), ActionError> {
        let mut facts = Vec::new();
        for user in users {
            let before = self.hub.after_all_tokens(user).await?;
            facts.push((FactKey::TokensBefore(user.clone()), Some(FactValue::Time(before))));
            facts.push((FactKey::erasure(UserId::of(user)), Some(FactValue::Text("true".into()))));
        }
        self.hub.set(facts).await
    }

    /// Removes what the erasure does not hide by itself.
    async fn remove_data(&self, user: &UserKey) -> Result<(), ActionError> {
        // A friendship also has a record of the friend, which is not among the user's own facts.
        let initiator = Initiator::back_end(user.app(), Rules::default());
        let erased = user.clone();
        self.hub.change_contacts(&initiator, vec![], move |plan| plan.clear_friends(&erased)).await?;

        let key = user.clone();
        let traces = self.hub.read(move |view| Traces::read(view, &key)).await?;
        self.remove_names(traces.named_groups).await?;
        // Authorships are withdrawn only up to their known times. A node that is away can have a newer group
        // name by this user, and needs its newer authorship to find that name.
        self.withdraw(traces.authorships).await?;
        self.remove_facts(traces.facts).await?;
        self.leave_and_clear(user, traces.groups, traces.conversations).await?;
        // After the leaves, because a member without a role can write.
        self.remove_facts(traces.roles).await?;

        self.files.delete_all_of(user).await.map_err(|error| {
            tracing::error!(%error, "cannot delete the files of an erased user. Erase the user again");
            Refused::Failed
        })?;
        Ok(())
    }

    /// Makes a user leave all groups, and clears the user's conversations.
    async fn leave_and_clear(
        &self,
        user: &UserKey,
        groups: Vec<GroupOf>,
        conversations: Vec<Conversation>,
    ) -> Result<(), ActionError> {
        let mut requests = Vec::new();
        let mut conversations: BTreeSet<_> = conversations.into_iter().collect();
        for GroupOf { kind, group, changes, .. } in groups {
            if changes.is_member() {
                requests.push(Request::Member { kind, group: group.clone(), joined: false });
            }
            conversations.insert(Conversation { kind, target: group });
        }

        // Others keep what they have written to the user, so the conversations remain. A new user with the
        // same id must not see them, so each is cleared, marked as read and removed from the user's list.
        let id = MessageId::last_at(self.hub.new_id().time());
        let upto = self.hub.read(|view| Ok((*view.end.vector).clone())).await?;
        for conversation in conversations {
            requests.push(Request::Amend { conversation: conversation.clone(), id, change: Amend::Clear });
            requests.push(Request::Read { conversation, upto: upto.clone(), newest: None, removed: true });
        }

        // The members of hosted groups are told to read them again. These groups are looked up while the user
        // is still a member.
        let key = user.clone();
        let hosted = self.hub.read(move |view| hosted::of_user(view, &key)).await?;
        self.call_all(user, &requests).await?;
        self.hub.hint_groups(hosted.into_iter().map(|(group, _)| group).collect()).await;
        Ok(())
    }

    /// Removes the memberships and names of groups that the erasure has missed, because only a node that was
    /// away had them.
    async fn remove_missed(&self, user: &UserKey, erased: Timestamp) -> Result<(), ActionError> {
        let key = user.clone();
        let read = self.hub.read(move |view| {
            let named_groups = names::named_by(view, &key, erased)?;
            let groups = view.store.groups(&key, usize::MAX)?;
            Ok((named_groups, groups))
        });
        let (named_groups, groups) = read.await?;
        self.remove_names(named_groups).await?;

        let mut leaves = Vec::new();
        for GroupOf { kind, group, changes, .. } in groups {
            let was_missed = changes.joined().is_some_and(|joined| joined <= erased);
            if was_missed && let Ok(group) = user.sibling(&group) {
                leaves.push(Request::LeaveAt(GroupKey::new(kind, group), erased.next()));
            }
        }
        self.call_all(user, &leaves).await
    }

    /// Removes the names that groups got at these times. A newer name stays, even if this node does not know
    /// it yet.
    async fn remove_names(&self, named: Vec<(GroupKey, Timestamp)>) -> Result<(), ActionError> {
        // The name becomes empty, because a group without this fact would not exist.
        let unnamed = |(group, at): (GroupKey, _)| {
            let owner = group.key.clone();
            (
                owner,
                Request::Revise(FactKey::Group(GroupSetting::Name, group), FactValue::Text("".into()), at),
            )
        };
        self.write(named.into_iter().map(unnamed).collect()).await
    }

    /// Removes the facts with these times. A newer value stays, even if this node does not know it yet.
    async fn withdraw(&self, facts: Vec<(FactKey, Timestamp)>) -> Result<(), ActionError> {
        let withdrawal = |(key, at): (FactKey, _)| (key.user().clone(), Request::Withdraw(key, at));
        self.write(facts.into_iter().map(withdrawal).collect()).await
    }

    async fn call_all(&self, user: &UserKey, requests: &[Request]) -> Result<(), ActionError> {
        self.write(requests.iter().map(|request| (user.clone(), request.clone())).collect()).await
    }

    async fn write(&self, requests: Vec<(UserKey, Request)>) -> Result<(), ActionError> {
        for requests in requests.chunks(WRITES_PER_BATCH) {
            self.hub.call_all(requests.to_vec()).await.into_iter().collect::<Result<Vec<_>, Refused>>()?;
        }
        Ok(())
    }

    async fn remove_facts(&self, facts: Vec<FactKey>) -> Result<(), ActionError> {
        for keys in facts.chunks(WRITES_PER_BATCH) {
            self.hub.set(keys.iter().map(|key| (key.clone(), None)).collect()).await?;
        }
        Ok(())
    }

    /// Removes the items of erased users from the store, for a purge.
    pub async fn sweep(&self) -> Result<(), ActionError> {
        self.sweep_by(Pass::Purge).await
    }

    /// Sweeps for the erasures that have not had this pass. Reads the whole log if the lists are incomplete.
    async fn sweep_by(&self, pass: Pass) -> Result<(), ActionError> {
        let _alone = self.sweeping.lock().await;
        let store = self.hub.erasing();
        let read = self.hub.read(move |view| {
            Ok::<_, StoreError>((
                has_complete_lists(view.store)?,
                store.unswept(pass)?,
                view.store.state()?.seq,
            ))
        });
        let (has_lists, unswept, end) = read.await?;

        let mut unchecked = unswept.iter().copied().collect();
        if has_lists {
            for (user, _) in &unswept {
                self.sweep_items(Some(*user), end, &mut unchecked).await?;
            }
        } else if !unswept.is_empty() {
            self.sweep_items(None, end, &mut unchecked).await?;
        }

        let store = self.hub.erasing();
        Ok(self.hub.read(move |_| store.swept(pass, &unswept)).await?)
    }

    /// Sweeps the items of a user, or all items, up to the position `end`. Each step also reports the erased
    /// users who had joined or named a group, and the personal facts of erased users that are still valid.
    ///
    /// * `unchecked`: the erasures for which [`Self::remove_missed`] has not run yet in this sweep.
    async fn sweep_items(
        &self,
        of: Option<UserId>,
        end: Seq,
        unchecked: &mut BTreeSet<UserErasure>,
    ) -> Result<(), ActionError> {
        let mut after = 0;
        while after < end {
            let hub = self.hub.clone();
            let swept = self.hub.read(move |_| hub.give_way(|| hub.erasing().sweep(of, after, end))).await?;

            self.hub.check_files_in(&swept.system_messages);
            for (user, erased) in swept.members {
                let was_unchecked = unchecked.remove(&(UserId::of(&user), erased));
                // An erasure that is newer than this sweep is not in `unchecked`. If the step has found
                // authorships, it is handled now all the same: they are withdrawn below, so the next sweep
                // would not find them.
                if was_unchecked || has_authorship(&swept.facts, &user) {
                    self.remove_missed(&user, erased).await?;
                }
            }

            self.withdraw(swept.facts).await?;
            after = swept.end;
        }
        Ok(())
    }

    /// Completes the lists of each user's items, and sweeps the store. Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(listing::finish(&self.hub), self.keep_sweeping());
    }

    /// Sweeps after the start and after each erasure.
    async fn keep_sweeping(&self) {
        let mut watch = self.hub.watch(&[Table::ERASURES], SWEEP_DELAY);
        loop {
            watch.next().await;
            follow::ready(&self.hub).await;
            let swept = self.sweep_by(Pass::First).await;
            if swept.is_err() {
                tokio::time::sleep(RETRY_PAUSE).await;
            }
            watch.done("remove the data of erased users", swept);
        }
    }
}
