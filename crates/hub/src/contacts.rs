//! Carries out changes of profiles, friends and hosted groups. [`hongyan_core::contacts`] decides them.
//!
//! A change can cause *events*, which go to the app's back end, and *hints*, which tell devices to read
//! something again. A *notice* is a message that tells users of the change. A *hosted group* has an owner and
//! managers.
//!
//! A change locks the users and groups that it concerns, decides in one read of the store what to write, and
//! then writes that, as requests to the state machine. The locks are local to this node, and the writes are
//! not atomic.

use super::{Hub, reads::Admission};
use futures_util::future::BoxFuture;
use hongyan_core::{
    contacts::{Decision, Plan, Rules},
    discussion::Requests,
    log::{Audience, Event, GroupKey, Hint},
    model::{UserId, UserKey},
    replica::{AppRules, Refused, Request},
};
use parking_lot::Mutex;
use std::{
    collections::BTreeSet,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};
use tokio::sync::mpsc;

/// The number of locks. Users and groups share them by a hash.
const LOCKS: usize = 1_024;
/// Requests that are written at a time.
const BATCH: usize = 2_000;

/// The number of former pictures of groups that can wait for [`Hub::unused_picture`]. Further ones are not
/// reported, so their files stay exempt from *retention*, the deletion of old data.
const MAX_UNUSED_PICTURES: usize = 10_000;

/// The link to the picture of a group, and the user who has set it.
type Picture = (Arc<str>, UserKey);

/// Sends the events of changes to back ends. Its methods must not block.
pub trait EventListener: Send + Sync + 'static {
    /// Whether the back end of an app gets events. They are then stored in the log.
    fn wants(&self, app: &str) -> bool;
    /// Whether the back end of an app gets the events of [blocks](crate::blocks).
    fn wants_blocks(&self, app: &str) -> bool;
    /// Takes an event that the log cannot take, because the store is full or the cluster's *feature level* is
    /// too low: some node could not read the event.
    fn unstored(&self, event: &Event);
}

/// Who makes a change.
#[derive(Clone, Debug)]
pub struct Author {
    /// The key of the app.
    pub app: Arc<str>,
    /// The user. `None`: the back end or an operator.
    pub user: Option<UserKey>,
    /// The rules of the app.
    pub rules: Arc<Rules>,
    /// Whether the change causes no events, as with the calls `group/*` of the server API.
    pub is_silent: bool,
}

impl Author {
    /// The back end of an app, or an operator.
    #[must_use]
    pub fn back_end(app: &str, rules: Rules) -> Self {
        Self { app: app.into(), user: None, rules: Arc::new(rules), is_silent: false }
    }

    /// The back end or the node itself, in a change that needs no rules and causes no events.
    #[must_use]
    pub fn silent(app: &str) -> Self {
        Self { is_silent: true, ..Self::back_end(app, Rules::default()) }
    }
}

/// What the handles of a hub share with its *driver*, the task that runs the state machine.
pub(super) struct Shared {
    locks: Vec<tokio::sync::Mutex<()>>,
    listener: OnceLock<Box<dyn EventListener>>,
    /// The two ends of the queue for [`Hub::unused_picture`].
    unused_sender: mpsc::Sender<Picture>,
    unused_receiver: tokio::sync::Mutex<mpsc::Receiver<Picture>>,
    /// See [`Hub::set_app_rules`].
    app_rules: Mutex<AppRules>,
    have_app_rules_changed: AtomicBool,
}

impl Shared {
    pub fn new() -> Self {
        let (sender, receiver) = mpsc::channel(MAX_UNUSED_PICTURES);
        Self {
            unused_sender: sender,
            unused_receiver: receiver.into(),
            locks: (0..LOCKS).map(|_| tokio::sync::Mutex::default()).collect(),
            listener: OnceLock::new(),
            app_rules: Mutex::default(),
            have_app_rules_changed: AtomicBool::new(false),
        }
    }

    /// The rules of [`Hub::set_app_rules`], if they have changed since the last call.
    pub fn take_app_rules(&self) -> Option<AppRules> {
        // The driver asks in every round of its loop, and a load is cheaper than a swap.
        let is_new = self.have_app_rules_changed.load(Ordering::Relaxed)
            && self.have_app_rules_changed.swap(false, Ordering::Acquire);
        is_new.then(|| self.app_rules.lock().clone())
    }
}

impl Hub {
    /// Decides a change and writes it. Changes of the same users or groups on this node run one at a time.
    ///
    /// * `concerned`: the users and groups whose state decides the change, besides its author.
    ///
    /// # Errors
    /// Why it was refused. After [`Refused::Busy`], a part may have been written, and the change can be
    /// repeated.
    pub async fn change_contacts<T: Send + 'static>(
        &self,
        author: &Author,
        concerned: Vec<UserKey>,
        change: impl FnOnce(&mut Plan<'_>) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T, Refused> {
        // Waits for the caller's quota of reads first. A user who has used it up must not hold the lock of a
        // group while waiting.
        let admission = Admission::of(self.quota.as_ref()).await;
        let _locks = self.lock(author.user.iter().chain(&concerned)).await;

        let Author { user, rules, .. } = author.clone();
        let now = self.now();
        let notice_id = self.new_id();
        let decided = self.inner.reads.run_admitted(admission, move |view| {
            let mut plan = Plan::new(view, &rules, user.as_ref(), now, notice_id);
            Ok(change(&mut plan).and_then(|result| Ok((result, plan.finish()?))))
        });
        // The outer error is a failed read, the inner one a refusal of the change.
        let (result, decision) = decided.await??;

        self.carry_out(author, decision).await?;
        Ok(result)
    }

    /// Writes what was decided. Boxed, so that the program contains it once.
    fn carry_out<'a>(&'a self, author: &'a Author, decision: Decision) -> BoxFuture<'a, Result<(), Refused>> {
        let Decision { checks, mut requests, dismissed, hints, unused_picture, events } = decision;
        Box::pin(async move {
            // These requests write nothing. If one is refused, so is the whole change.
            self.write(checks).await?;

            let mut event_requests = Vec::new();
            if !author.is_silent && self.wants_events(&author.app) {
                for event in &events {
                    event_requests.push(event.request(&author.app, author.user.as_ref(), self.new_id()));
                }
            }

            // The events share a commit with the last writes of the change.
            if let Some(group) = dismissed {
                self.write(requests).await?;
                self.without_quota().dismiss_at_once(&group, event_requests).await?;
            } else {
                requests.extend(event_requests);
                self.write(requests).await?;
            }

            self.report_unused(unused_picture);
            // A full node refuses hints. Devices also read again when they connect.
            let _ = self.write(hints).await;
            Ok(())
        })
    }

    /// Tells the members of hosted groups to read them again, after a change that has sent no hints itself,
    /// such as the removal of a user.
    pub async fn hint_groups(&self, groups: Vec<GroupKey>) {
        let hint = move |plan: &mut Plan<'_>| groups.iter().try_for_each(|group| plan.hint_group(group));
        // The author's app is only used for events, and this change has none. An error is harmless, because
        // devices also read again when they connect.
        let _ = self.change_contacts(&Author::back_end("", Rules::default()), vec![], hint).await;
    }

    /// Gives a hint to the devices of a user.
    pub(crate) async fn hint(&self, user: &UserKey, hint: &Hint) {
        let (key, value) = hint.fact(&Audience::User(user.clone()));
        // A full node refuses hints. Devices also read again when they connect.
        let _ = self.set(vec![(key, Some(value))]).await;
    }

    fn listener(&self) -> Option<&dyn EventListener> {
        self.inner.observers.contacts.listener.get().map(Box::as_ref)
    }

    /// Whether the back end of an app gets the events of `contacts`.
    pub(crate) fn wants_events(&self, app: &str) -> bool {
        self.listener().is_some_and(|listener| listener.wants(app))
    }

    /// Whether the back end of an app gets the events of blocks.
    pub(crate) fn wants_block_events(&self, app: &str) -> bool {
        self.listener().is_some_and(|listener| listener.wants_blocks(app))
    }

    /// Locks these users or groups against other changes on this node, until the guards are dropped.
    pub(crate) async fn lock<'a>(
        &self,
        keys: impl IntoIterator<Item = &'a UserKey>,
    ) -> Vec<tokio::sync::MutexGuard<'_, ()>> {
        // All callers take their locks in the same order, so none waits for another in a circle.
        let numbers: BTreeSet<_> =
            keys.into_iter().map(|key| UserId::of(key).short() as usize % LOCKS).collect();
        let mut guards = Vec::new();
        for number in numbers {
            guards.push(self.inner.observers.contacts.locks[number].lock().await);
        }
        guards
    }

    /// Sends requests to the state machine in batches. A refused notice (`Request::Send`) or event is no
    /// error, because the change holds without it. After another refusal, other requests may have been
    /// written.
    pub(crate) async fn write(&self, requests: Requests) -> Result<(), Refused> {
        for batch in requests.chunks(BATCH) {
            let answers = self.call_all(batch.to_vec()).await;
            for ((_, request), answer) in batch.iter().zip(answers) {
                match (request, answer) {
                    (_, Ok(_)) | (Request::Send(_), Err(_)) => {}
                    (Request::Event(event), Err(_)) => {
                        if let Some(listener) = self.listener() {
                            listener.unstored(event);
                        }
                    }
                    (_, Err(why)) => return Err(why),
                }
            }
        }
        Ok(())
    }

    /// Queues a picture for [`Self::unused_picture`].
    pub(super) fn report_unused(&self, picture: Option<Picture>) {
        let Some(picture) = picture else { return };
        // An error means that the queue is full.
        let _ = self.inner.observers.contacts.unused_sender.try_send(picture);
    }

    /// Waits for a picture that a change on this node has taken from a group.
    pub async fn unused_picture(&self) -> Option<(Arc<str>, UserKey)> {
        self.inner.observers.contacts.unused_receiver.lock().await.recv().await
    }

    /// Sets the listener for the events of changes on this node, unless there is one.
    pub fn on_contact_event(&self, listener: impl EventListener) {
        self.inner.observers.contacts.listener.get_or_init(|| Box::new(listener));
    }

    /// Sets the rules for all later requests.
    pub fn set_app_rules(&self, rules: AppRules) {
        let shared = &self.inner.observers.contacts;
        let mut known = shared.app_rules.lock();
        if *known != rules {
            *known = rules;
            shared.have_app_rules_changed.store(true, Ordering::Release);
        }
    }
}
