//! The node's part of an import: it compares a batch with the store, and writes what is new.
//!
//! A batch is a task of the command `hongyan migrate`, usually with rows of one table. Its mode says whether
//! the rows are written, only planned (a dry run), or verified.
//!
//! Invariant: an import replaces nothing that users, back ends or operators have changed, and undoes no
//! removal.

mod compare;
mod contacts;
mod files;
mod groups;
mod leftovers;
mod messages;
mod plan;
mod seen;
#[cfg(test)]
mod tests;
mod users;
mod withdrawal;

use crate::batch::{
    Answer, Friend, Made, Member, Mode, Outcome, Owner, Profile, Row, Rows, Sent, Settings, Task, User,
};
use files::Copier;
use hongyan_api_framework::Options;
use hongyan_config::Config;
use hongyan_core::{
    log::{Audience, Hint, Vector},
    model::{Message, Timestamp, UserKey},
    read::View,
    replica::{Refused, Request},
    store::Result as StoreResult,
};
use hongyan_hub::{Hub, Initiator, apps::SharedApps};
use hongyan_interfaces::files::FileStore;
use plan::{Plan, Rules, Skipped, check_length};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::{
    sync::Mutex,
    time::{Instant, sleep},
};

/// Items that are written at a time. The messages of users wait for the commit that contains them.
const ITEMS_PER_WRITE: usize = 128;
/// The time between two checks while a batch waits for its app or for the store.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long a batch waits for a store that is behind.
const MAX_STORE_WAIT: Duration = Duration::from_secs(30);
/// Users count as chatting for this long after a message.
const CHAT_TIME: Duration = Duration::from_secs(3);
/// How long a node can take to notice an app that was just added to its file.
const NEW_APP_DELAY: Duration = Duration::from_secs(3);

/// Why a batch was not imported completely.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// It can be repeated in a moment.
    #[error("the node accepts no imports at the moment: {0}")]
    Busy(String),
    /// Repeating it does not help.
    #[error("{0}")]
    Refused(String),
}

/// Imports batches.
pub struct Importer {
    hub: Hub,
    apps: SharedApps,
    files: Arc<dyn FileStore>,
    options: Options,
    /// See `retention.messages`.
    retention: Duration,
    /// Held during a batch, so that the next one sees its items.
    turn: Mutex<Chat>,
}

/// Notices that users chat, so that the command can slow down.
#[derive(Default)]
struct Chat {
    /// The messages that sessions had sent and received at the last look, and its time.
    seen: Option<(u64, Instant)>,
    changed: Option<Instant>,
}

impl Chat {
    /// Looks at the counters of messages, and returns whether users chat.
    fn observe(&mut self, hub: &Hub) -> bool {
        let metrics = hub.metrics();
        let count =
            metrics.messages_accepted.get() + metrics.entries_sent.get() + metrics.room_messages.get();
        if let Some((before, at)) = self.seen.replace((count, Instant::now()))
            && before != count
        {
            self.changed = Some(at);
        }
        self.changed.is_some_and(|at| at.elapsed() < CHAT_TIME)
    }
}

/// Decides what has to be written for the rows of a table.
type Planner<T> = fn(View<'_>, &Rules, &[T]) -> StoreResult<Plan>;
/// Compares a row with what users get.
type Comparer<T> = fn(View<'_>, &Rules, &T) -> Result<(), Skipped>;
/// The functions that handle one kind of table.
type Steps<T> = (Planner<T>, Comparer<T>, leftovers::Finder<T>);

const USERS: Steps<User> = (users::plan, compare::user, leftovers::of_user);
const MEMBERS: Steps<Member> = (groups::plan, compare::member, leftovers::of_member);
const PROFILES: Steps<Profile> = (contacts::of_profiles, compare::profile, leftovers::of_profile);
const FRIENDS: Steps<Friend> = (contacts::of_friends, compare::friend, leftovers::of_friend);
const OWNERS: Steps<Owner> = (contacts::of_owners, compare::owner, leftovers::of_owner);

fn import_request(message: Message) -> (UserKey, Request) {
    (message.from.clone(), Request::Import(Box::new(message)))
}

impl Importer {
    /// An importer for the apps of a node.
    #[must_use]
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, files: Arc<dyn FileStore>) -> Arc<Self> {
        Arc::new(Self {
            hub: hub.clone(),
            apps: apps.clone(),
            files,
            options: Options::from_config(config),
            retention: config.retention.messages,
            turn: Mutex::default(),
        })
    }

    /// Imports an encoded batch, and returns the encoded [`Answer`].
    ///
    /// # Errors
    /// If the batch is malformed, its app is unknown, or the node cannot write. Some rows may have been
    /// imported.
    pub async fn import(&self, batch: &[u8]) -> Result<Vec<u8>, Error> {
        let malformed = |error| Error::Refused(format!("the batch is malformed: {error}"));
        let (settings, task): (Settings, Task) = postcard::from_bytes(batch).map_err(malformed)?;

        let mut chat = self.turn.lock().await;
        if let Some(why) = self.hub.why_not_ready() {
            return Err(Error::Busy(why.to_string()));
        }
        self.wait_for_app(&settings).await?;
        self.check_cluster(&settings, &task).await?;

        match self.answer(settings, task, &mut chat).await {
            Ok(answer) => postcard::to_vec(&answer)
                .map_err(|error| Error::Refused(format!("the answer cannot be encoded: {error}"))),
            Err(why @ Refused::Busy(_)) => {
                let cause = self.hub.status().await.and_then(|status| status.store);
                Err(Error::Busy(cause.unwrap_or_else(|| why.to_string())))
            }
            Err(why) => Err(Error::Refused(why.to_string())),
        }
    }

    async fn wait_for_app(&self, settings: &Settings) -> Result<(), Error> {
        let deadline = Instant::now() + NEW_APP_DELAY;
        while self.apps.secret(&settings.app).is_none() {
            if Instant::now() > deadline {
                return Err(Error::Refused(format!("the node has no enabled app {}", settings.app)));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Checks that this node knows what was changed at the other nodes, if the task depends on that.
    async fn check_cluster(&self, settings: &Settings, task: &Task) -> Result<(), Error> {
        let not_linked = || {
            let why = "--complete and --move-tokens need to know what was changed at all nodes, and one is not \
                       linked. See hongyan status";
            Error::Busy(why.into())
        };

        let may_take_away = settings.is_complete || settings.moves_tokens;
        if may_take_away && !self.are_all_linked().await {
            return Err(not_linked());
        }

        let withdraws = matches!(task, Task::Withdraw(_));
        let moves_tokens = settings.moves_tokens && matches!(task, Task::Rows(..));
        let takes_away_now = settings.mode == Mode::Import && (withdraws || moves_tokens);
        if takes_away_now && !self.hear_from_all().await {
            return Err(not_linked());
        }

        let begins_verification = settings.mode == Mode::Verify && matches!(task, Task::Begin);
        let needs_all_data = may_take_away || begins_verification;
        if needs_all_data && (self.hub.has_gap() || !self.hub.catch_up().await) {
            return Err(Error::Busy("it lacks data that other nodes have".into()));
        }
        Ok(())
    }

    async fn are_all_linked(&self) -> bool {
        self.hub.unlinked().await.is_some_and(|unlinked| unlinked.is_empty())
    }

    /// Runs a task, and adds what each answer tells about the node.
    async fn answer(&self, settings: Settings, task: Task, chat: &mut Chat) -> Result<Answer, Refused> {
        let answer = self.run(self.rules(settings), task).await?;
        let has_chat = chat.observe(&self.hub);
        let stored = self.hub.read(|view| Ok(Vector::clone(&view.end.vector))).await?;
        Ok(Answer { has_chat, stored, ..answer })
    }

    /// Whether all nodes are reachable right now. A link that was just cut still counts as up, so this writes
    /// a harmless fact, and waits until all nodes have confirmed it.
    async fn hear_from_all(&self) -> bool {
        let (key, value) = Hint::Contacts.fact(&Audience::User(UserKey::of_cluster()));
        self.hub.set(vec![(key, Some(value))]).await.is_ok()
            && self.hub.settle().await.is_some()
            && self.are_all_linked().await
    }

    fn rules(&self, settings: Settings) -> Arc<Rules> {
        let now = self.hub.now();
        let oldest = if self.retention.is_zero() { Timestamp::ZERO } else { now.minus(self.retention) };
        Arc::new(Rules { settings, apps: self.apps.now(), options: self.options.clone(), now, oldest })
    }

    /// Waits while the store is behind with its own work, for [`MAX_STORE_WAIT`] at most.
    async fn wait_for_store(&self) -> Result<(), Refused> {
        let deadline = Instant::now() + MAX_STORE_WAIT;
        while Instant::now() < deadline && self.hub.read(|view| Ok(view.store.is_behind())).await? {
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn run(&self, rules: Arc<Rules>, task: Task) -> Result<Answer, Refused> {
        self.wait_for_store().await?;

        match task {
            Task::Begin => Ok(Answer::default()),
            Task::LookUp(ids) => {
                let absent = self.hub.read(move |view| users::absent(view, &rules, &ids)).await?;
                Ok(Answer { absent, ..Answer::default() })
            }
            Task::List(what, after) => {
                let (made, next) =
                    self.hub.read(move |view| withdrawal::list(view, &rules, what, after)).await?;
                Ok(Answer { made, next, ..Answer::default() })
            }
            Task::Withdraw(made) => self.withdraw(rules, made).await,
            Task::Rows(Rows::Users(rows), stated) => self.table(rules, rows, stated, USERS).await,
            Task::Rows(Rows::Members(rows), stated) => self.table(rules, rows, stated, MEMBERS).await,
            Task::Rows(Rows::Profiles(rows), stated) => self.table(rules, rows, stated, PROFILES).await,
            Task::Rows(Rows::Friends(rows), stated) => self.table(rules, rows, stated, FRIENDS).await,
            Task::Rows(Rows::Owners(rows), stated) => self.table(rules, rows, stated, OWNERS).await,
            Task::Rows(Rows::Messages(rows), _) if rules.settings.mode == Mode::Verify => {
                self.verify_messages(rules, rows).await
            }
            Task::Rows(Rows::Messages(rows), _) => self.import_messages(rules, rows).await,
        }
    }

    /// Imports or verifies the rows of a table. `stated` has, for each row, the columns in which an empty
    /// cell means that there is no value.
    ///
    /// An import plans the writes and makes them. Then it handles *leftovers*: values that an earlier import
    /// has set and the rows no longer have. At last, it compares the rows that the plan has marked as
    /// doubtful.
    async fn table<T: Row + Clone + 'static>(
        &self,
        rules: Arc<Rules>,
        rows: Vec<T>,
        stated: Vec<Vec<String>>,
        (planner, comparer, finder): Steps<T>,
    ) -> Result<Answer, Refused> {
        if rules.settings.mode == Mode::Verify {
            let answer = self.hub.read(move |view| {
                let mut outcomes = compare::all(view, &rules, &rows, planner, comparer)?;
                leftovers::settle(view, &rules, &rows, &stated, finder, &mut outcomes)?;
                Ok(Answer { outcomes, ..Answer::default() })
            });
            return Ok(answer.await?);
        }

        // Each read takes the rules and the rows to another thread, and hands them back.
        let (plan, rules, rows) =
            self.hub.read(move |view| Ok((planner(view, &rules, &rows)?, rules, rows))).await?;
        let Plan { mut outcomes, mut doubtful, requests, groups, .. } = plan;
        let is_written = rules.settings.mode == Mode::Import;
        if is_written {
            self.write(requests).await?;
            self.hub.remove_dismissed_members(groups).await?;
        }

        let settling = self.hub.read(move |view| {
            let removals = leftovers::settle(view, &rules, &rows, &stated, finder, &mut outcomes)?;
            Ok((removals, outcomes, rules, rows))
        });
        let (removals, outcomes, rules, rows) = settling.await?;
        if is_written {
            self.write(removals).await?;
        }

        // Compare the rows that may still differ from what users get, now that they are in the store.
        doubtful.retain(|at| {
            outcomes[*at] == Outcome::Present || is_written && outcomes[*at] == Outcome::Imported
        });
        let differences = self.hub.read(move |view| {
            let mut differences = BTreeMap::new();
            for at in doubtful {
                if let Outcome::Missing(text) | Outcome::Different(text) =
                    plan::outcome(comparer(view, &rules, &rows[at]), Outcome::Present)?
                {
                    differences.insert(at, text);
                }
            }
            Ok(differences.into_iter().collect())
        });
        Ok(Answer { outcomes, differences: differences.await?, ..Answer::default() })
    }

    async fn withdraw(&self, rules: Arc<Rules>, made: Vec<Made>) -> Result<Answer, Refused> {
        let initiator = Initiator::silent(&rules.settings.app);
        let mode = rules.settings.mode;
        let withdrawal::Decision { made, requests, hosted } =
            self.hub.read(move |view| withdrawal::plan(view, &rules, made)).await?;
        if mode != Mode::Import {
            return Ok(Answer { made, ..Answer::default() });
        }
        self.write(requests).await?;
        if !hosted.is_empty() {
            let locked = hosted.keys().map(|group| group.key.clone()).collect();
            let changed = self.hub.change_contacts(&initiator, locked, move |plan| {
                hosted.iter().try_for_each(|(group, users)| {
                    plan.bar_withdrawn(group, users).and_then(|()| plan.hint_group(group))
                })
            });
            changed.await?;
        }
        Ok(Answer { made, ..Answer::default() })
    }

    async fn verify_messages(&self, rules: Arc<Rules>, rows: Vec<Sent>) -> Result<Answer, Refused> {
        let base = rules.settings.copying.base.clone();
        let mut answer = Answer::default();
        for (mut outcome, copies) in self.hub.read(move |view| seen::all(view, &rules, rows)).await? {
            for (id, link) in copies {
                let address = |link: &str| link.split(&id.to_string()).next().map(String::from);
                match self.files.clone().sha256(id).await {
                    Err(error) => {
                        outcome = Outcome::Different(format!(
                            "the copy of the message's file cannot be read: {}",
                            error.message
                        ));
                    }
                    Ok(_) if !base.is_empty() && address(&link) != address(&self.files.link(id, &base)) => {
                        outcome = Outcome::Different(
                            "the link to the message's file has another address, see --url".into(),
                        );
                    }
                    Ok(hash) => answer.link = Some((link, hash)),
                }
            }
            answer.outcomes.push(outcome);
        }
        Ok(answer)
    }

    async fn import_messages(&self, rules: Arc<Rules>, rows: Vec<Sent>) -> Result<Answer, Refused> {
        let settings = &rules.settings.clone();
        let mut steps = self.hub.read(move |view| messages::plan(view, &rules, rows)).await?;

        let other_hosts = files::other_hosts(&settings.copying.hosts, &steps);
        let mut files = 0;
        let mut uses = Vec::new();
        if !settings.copying.hosts.is_empty() {
            let copier = Copier::new(&self.hub, &*self.files, settings, self.options.max_content);
            files = copier.copy_all(&mut steps).await;
            uses.extend(steps.iter().flat_map(files::use_records));
        }

        let (outcomes, messages): (Vec<_>, Vec<_>) =
            steps.into_iter().map(|step| (step.outcome, step.message)).unzip();
        if settings.mode == Mode::Import {
            let messages: Vec<_> = messages.into_iter().flatten().map(|message| *message).collect();
            self.write(messages.iter().cloned().map(import_request).collect()).await?;
            self.write(uses).await?;
            // The back end can have recalled one of these messages between the plan and the write.
            let recalled = self.hub.read(move |view| messages::recalled_meanwhile(view, messages)).await?;
            self.write(recalled.into_iter().map(import_request).collect()).await?;
        }
        Ok(Answer { outcomes, files, other_hosts, ..Answer::default() })
    }

    async fn write(&self, requests: Vec<(UserKey, Request)>) -> Result<(), Refused> {
        let mut requests = requests.into_iter();
        while requests.len() > 0 {
            for answer in self.hub.call_all(requests.by_ref().take(ITEMS_PER_WRITE).collect()).await {
                answer?;
            }
        }
        Ok(())
    }
}
