//! The owner node's part: decides whether a user is notified, and of what.
//!
//! The author of a message passes the receivers here in a hand-over (see `author`).
//!
//! A conversation's notification shows its newest message that the user has neither seen nor read, and that
//! the user's settings allow. *Seen* means that a visible page of the user has received the message. *Read*
//! means that a read mark covers it.

use super::{
    Announcement, Outcome, Push, Registration,
    author::{Recipients, Subject},
    calls,
    notification::{CallKind, Digest, DisplayNames, Notification, Preview, Texts},
    queue::Job,
    registrations,
    settings::Restrictions,
};
use hongyan_core::{
    access::Reader,
    log::{FactKey, GroupKey, Item, ItemId, MemberSetting, Table, Vector},
    model::{Conversation, ConversationId, Flags, MessageId, Timestamp, UserId, UserKey},
    notification::{Levels, Mention, is_from_blocked},
    read::{
        self, Shown, View,
        records::{self, Record},
    },
    store::StoreError,
};
use hongyan_hub::apps::Apps;
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio_util::task::TaskTracker;

/// An owner confirms after this time, even if a service has not answered.
const CONFIRM_TIME: Duration = Duration::from_secs(5);
/// After this time, a read makes way for those of other hand-overs.
const READ_SLICE: Duration = Duration::from_millis(10);

/// The notifications of one user for one subject, or why there are none.
type Decision = Result<Vec<Job>, Outcome>;

/// The decision for one user.
struct Decided {
    user: UserKey,
    /// The id of the newest message, or of the announcement.
    id: MessageId,
    decision: Decision,
}

/// The decisions of a hand-over.
struct Decisions {
    /// The receivers who are still undecided, in reverse order, so that `pop` yields the next one.
    left: Vec<(Subject, UserKey)>,
    /// The items that each user has seen.
    seen: HashMap<UserId, Vector>,
    names: Names,
    made: Vec<Decided>,
}

/// Leaves out the group messages of senders whom `user` has blocked. Private messages need no check, because
/// those of blocked senders are refused when they are sent.
fn unblocked<'a>(
    view: View<'_>,
    user: &UserKey,
    digests: Vec<&'a Digest>,
) -> Result<Vec<&'a Digest>, StoreError> {
    let mut kept = Vec::with_capacity(digests.len());
    for digest in digests {
        let message = &digest.message;
        if message.kind.is_between_two() || !is_from_blocked(view, user, message)? {
            kept.push(digest);
        }
    }
    Ok(kept)
}

/// The first of `digests` that the user has neither read nor deleted. `marks` covers what the user has read.
fn newest_unread<'a>(
    view: View<'_>,
    reader: Reader<'_>,
    conversation: ConversationId,
    marks: &Vector,
    digests: &[&'a Digest],
) -> Result<Option<&'a Digest>, StoreError> {
    let mut shown = Shown::new(view);
    for digest in digests.iter().filter(|digest| !marks.covers(digest.item)) {
        if !shown.has_deleted(reader, conversation, digest.id, digest.message.at)? {
            return Ok(Some(digest));
        }
    }
    Ok(None)
}

/// The part of a notification that is the same for all devices of a user: everything but the title and the
/// body.
fn common_part(
    view: View<'_>,
    user: &UserKey,
    conversation: Conversation,
    digest: &Digest,
    unread: &read::Unread,
) -> Result<Notification, StoreError> {
    // This node may not have stored the message yet, and then its counts lack it.
    let at_least = usize::from(digest.message.flags.has(Flags::COUNTED));
    let badge = match read::unmuted_unread(view, user)?.count {
        0 if !Levels::read(view, user, &conversation)?.own.is_muted() => at_least,
        count => count,
    };

    let tag = tag(&conversation);
    Ok(Notification {
        id: digest.id,
        at: digest.message.at,
        user: user.id().into(),
        sender: digest.message.from.id().into(),
        unread: unread.count.max(at_least),
        badge: Some(badge),
        mentioned: unread.mention.is_some() || digest.mention(user.id()).any(),
        data: digest.data().into(),
        thread: tag.clone(),
        tag,
        conversation: Some(conversation),
        ..Notification::default()
    })
}

impl Push {
    /// Notifies users. Returns whether it has done so; if not, it has sent nothing.
    pub(super) async fn notify(self: Arc<Self>, recipients: Vec<Recipients>) -> bool {
        if !self.hub.is_ready() {
            return false;
        }

        let of_messages =
            recipients.iter().filter(|Recipients { subject, .. }| matches!(subject, Subject::Messages(_)));
        let users: Vec<UserId> =
            of_messages.flat_map(|Recipients { users, .. }| users).map(UserId::of).collect();
        let seen = if users.is_empty() { HashMap::new() } else { self.seen_anywhere(&users).await };
        let Ok(decided) = self.decide_all(recipients, seen).await else { return false };

        let untried = TaskTracker::new();
        self.enqueue_all(decided, &untried).await;

        untried.close();
        if tokio::time::timeout(CONFIRM_TIME, untried.wait()).await.is_err() {
            self.metrics.push_slow_handovers.inc();
        }
        true
    }

    /// Queues the notifications, and records why the other users get none. `untried` tracks each notification
    /// until its first attempt.
    async fn enqueue_all(self: &Arc<Self>, decided: Vec<Decided>, untried: &TaskTracker) {
        // Notifications that have to wait for room come last, so that they do not hold up the others.
        let mut crowded = Vec::new();
        for Decided { user, id, decision } in decided {
            let jobs = match decision {
                Ok(jobs) => jobs,
                Err(outcome) => {
                    self.record(&user, id, None, outcome, "");
                    continue;
                }
            };

            // A hand-over can be repeated, and a message can be in the log twice.
            let Some(first) = jobs.first() else { continue };
            if !self.outcomes.mark_notified(&user, &first.notification) {
                continue;
            }

            for job in jobs {
                if self.queue.is_crowded(&job) {
                    crowded.push(job);
                } else {
                    self.enqueue(job, untried.token()).await;
                }
            }
        }

        for job in crowded {
            self.enqueue(job, untried.token()).await;
        }
    }

    /// Decides for all users, in short reads at which the senders take turns.
    async fn decide_all(
        self: &Arc<Self>,
        recipients: Vec<Recipients>,
        seen: HashMap<UserId, Vector>,
    ) -> Result<Vec<Decided>, StoreError> {
        let per_user =
            |Recipients { subject, users }| users.into_iter().map(move |user| (subject.clone(), user));
        let left = recipients.into_iter().flat_map(per_user).rev().collect();
        let mut decisions = Decisions { left, seen, names: Names::default(), made: Vec::new() };

        while let Some((subject, _)) = decisions.left.last() {
            let sender = match subject {
                Subject::Messages(digests) => digests.last().map(|digest| digest.message.from.clone()),
                Subject::Call(record, _) | Subject::GroupCall(record, _) => Some(record.message.from.clone()),
                Subject::Announcement(_) => None,
            };
            let _place = self.readers.acquire(sender).await;
            let _permit = self.reads.acquire().await;
            let push = self.clone();
            decisions = self.hub.read(move |view| push.decide_some(view, decisions)).await?;
        }
        Ok(decisions.made)
    }

    /// Decides for as many of the remaining users as fit into one [`READ_SLICE`].
    fn decide_some(&self, view: View<'_>, mut decisions: Decisions) -> Result<Decisions, StoreError> {
        let apps = self.apps.now();
        let nothing = Vector::new();
        let started = Instant::now();
        let Decisions { left, seen, names, made } = &mut decisions;

        while started.elapsed() < READ_SLICE
            && let Some((subject, user)) = left.pop()
        {
            if apps.get(user.app()).is_none_or(|app| app.disabled) {
                continue;
            }

            let (id, decision) = match &subject {
                Subject::Announcement(announcement) => {
                    (announcement.id, self.decide_announcement(view, &user, announcement)?)
                }
                Subject::Messages(digests) => {
                    let others: Vec<_> =
                        digests.iter().rev().filter(|digest| digest.message.from != user).collect();
                    let Some(newest) = others.first().map(|digest| digest.id) else { continue };
                    let seen = seen.get(&UserId::of(&user)).unwrap_or(&nothing);
                    (newest, self.decide(view, &user, others, None, seen, names)?)
                }
                Subject::Call(record, _) if record.message.from == user => continue,
                // A visible page may be on a desk that the user has left, so the record never counts as seen.
                Subject::Call(record, kind) => {
                    (record.id, self.decide(view, &user, vec![&**record], Some(*kind), &nothing, names)?)
                }
                Subject::GroupCall(record, kind) => {
                    let decision = self.decide(view, &user, vec![&**record], Some(*kind), &nothing, names)?;
                    (record.id, decision.map(calls::with_own_tag))
                }
            };
            made.push(Decided { user, id, decision });
        }
        Ok(decisions)
    }

    /// Decides what `user` is notified of in one conversation. `digests` are newest first. `call` is set if
    /// they are the record of a call.
    ///
    /// Each check removes messages, and the one that leaves none gives the outcome. The cheaper checks come
    /// first. The newest remaining message becomes one job for each registered device.
    fn decide(
        &self,
        view: View<'_>,
        user: &UserKey,
        mut digests: Vec<&Digest>,
        call: Option<CallKind>,
        seen: &Vector,
        names: &mut Names,
    ) -> Result<Decision, StoreError> {
        digests.retain(|digest| !seen.covers(digest.item));
        let Some(conversation) = digests.first().map(|digest| digest.message.conversation(user)) else {
            return Ok(Err(Outcome::Seen));
        };

        let limits = Restrictions::read(view, user, Some(&conversation), self.hub.now(), self.utc_offset)?;
        if let Err(outcome) =
            limits.retain(&mut digests, |digest| (digest.message.from.id(), digest.mention(user.id())))
        {
            return Ok(Err(outcome));
        }

        let registrations = registrations::active(view, &self.apps.now(), user)?;
        if registrations.is_empty() {
            return Ok(Err(Outcome::Unregistered));
        }

        let group = GroupKey::named_by(user, &conversation);
        let access = group.as_ref().map(|group| read::access(view, group, user.id())).transpose()?;
        let reader = view.reader(user)?.within(access.as_ref());
        digests.retain(|digest| reader.sees_message(&digest.message));
        if digests.is_empty() || access.as_ref().is_some_and(|access| access.left().is_some()) {
            return Ok(Err(Outcome::NotReceiver));
        }

        // A reader cannot be called.
        if call.is_some()
            && let Some(group) = &group
            && read::roles::reader_since(view, group, user.id())?.is_some()
        {
            return Ok(Err(Outcome::NotReceiver));
        }

        let mut digests = unblocked(view, user, digests)?;
        if digests.is_empty() {
            return Ok(Err(Outcome::Muted));
        }

        // The author may not know an erasure that this node has.
        digests.retain(|digest| !self.is_erased(UserId::of(&digest.message.from), digest.message.at));
        if digests.is_empty() {
            return Ok(Err(Outcome::Recalled));
        }

        let id = conversation.id(user);
        let marks = read::marks(view, user, id)?;
        // A user who has deleted the record of a call can still be rung into it.
        let unread = match call {
            Some(_) => digests.iter().copied().find(|digest| !marks.covers(digest.item)),
            None => newest_unread(view, reader, id, &marks, &digests)?,
        };
        let Some(digest) = unread else { return Ok(Err(Outcome::Read)) };

        // This node can lack the record or the ring, which has just been written.
        let has_call = call.is_some() && view.end.vector.covers(digest.item);
        let state = if has_call { calls::stored(view, id, digest.id)? } else { None };
        if state.as_ref().is_some_and(|(state, _)| !state.awaits(user.id())) {
            return Ok(Err(Outcome::Read));
        }
        let is_now_or_never =
            call.is_some() && self.withdraws && state.is_none_or(|(state, _)| !state.has_ended());

        let unread = read::unread(view, id, reader, &marks)?;
        let common =
            Notification { call, is_now_or_never, ..common_part(view, user, conversation, digest, &unread)? };

        let names = names.read(view, user, &digest.message.from, group.as_ref())?;
        let job = |to: Record<Registration>| {
            let preview =
                if self.preview && !to.value.hide_preview { Preview::Shown } else { Preview::Hidden };
            let Texts { title, body } = digest.texts(user.id(), &names, &to.value.language, preview);
            let body = call.map_or(body, |kind| kind.text(&to.value.language).into());
            Job { to, notification: Notification { title, body, ..common.clone() }, item: Some(digest.item) }
        };
        Ok(Ok(registrations.into_iter().map(job).collect()))
    }

    fn decide_announcement(
        &self,
        view: View<'_>,
        user: &UserKey,
        announcement: &Announcement,
    ) -> Result<Decision, StoreError> {
        let limits = Restrictions::read(view, user, None, self.hub.now(), self.utc_offset)?;
        if let Some(outcome) = limits.refusal("", Mention::default()) {
            return Ok(Err(outcome));
        }
        let job = |to: Record<Registration>| {
            Some(Job { notification: announcement.notification(user, &to.value)?, to, item: None })
        };
        let jobs: Vec<Job> =
            registrations::active(view, &self.apps.now(), user)?.into_iter().filter_map(job).collect();
        Ok(if jobs.is_empty() { Err(Outcome::Unregistered) } else { Ok(jobs) })
    }

    /// Whether an erasure covers what a user has sent at this time.
    fn is_erased(&self, sender: UserId, sent: Timestamp) -> bool {
        self.hub.erasing().erased_at(sender).is_some_and(|erased| sent <= erased)
    }

    /// Why a notification that had to wait is no longer wanted. `None` if it is.
    pub(super) async fn obsolete(&self, job: &Job) -> Result<Option<Outcome>, StoreError> {
        let user = &job.to.owner;
        if self.apps.secret(user.app()).is_none() {
            return Ok(Some(Outcome::Banned));
        }
        if job.notification.withdrawn.is_some() {
            return self.obsolete_withdrawal(job).await;
        }

        let seen = self.seen.of(&[UserId::of(user)]);
        let is_seen = job.item.is_some_and(|item| seen.iter().any(|(_, seen)| seen.covers(item)));
        if is_seen && job.notification.call.is_none() {
            return Ok(Some(Outcome::Seen));
        }

        let recheck = Recheck::of(job);
        let now = self.hub.now();
        let utc_offset = self.utc_offset;
        let _permit = self.reads.acquire().await;
        let apps = self.apps.now();
        let outcome = self.hub.read(move |view| recheck.outcome(view, &apps, now, utc_offset)).await;

        // Checked last, because an erasure can arrive during the read.
        let sender = UserId::in_app(user.app(), &job.notification.sender);
        if self.is_erased(sender, job.notification.at) { Ok(Some(Outcome::Recalled)) } else { outcome }
    }
}

/// What a read of the store needs of a waiting notification, to check it again.
struct Recheck {
    user: UserKey,
    /// The endpoint or token of the device.
    address: String,
    shows_preview: bool,
    id: MessageId,
    sent: Timestamp,
    sender: Arc<str>,
    is_mentioned: bool,
    is_call: bool,
    /// `None` for an announcement.
    message: Option<(ItemId, Conversation)>,
}

impl Recheck {
    fn of(Job { to, notification, item }: &Job) -> Self {
        Self {
            user: to.owner.clone(),
            address: to.value.address.clone(),
            shows_preview: !to.value.hide_preview,
            id: notification.id,
            sent: notification.at,
            sender: notification.sender.clone(),
            is_mentioned: notification.mentioned,
            is_call: notification.call.is_some(),
            message: item.zip(notification.conversation.clone()),
        }
    }

    /// Why the notification is no longer wanted. `None` if it is.
    fn outcome(
        &self,
        view: View<'_>,
        apps: &Apps,
        now: Timestamp,
        utc_offset: i64,
    ) -> Result<Option<Outcome>, StoreError> {
        let user = &self.user;
        if !registrations::active(view, apps, user)?.iter().any(|record| self.fits(&record.value)) {
            return Ok(Some(Outcome::Unregistered));
        }

        let conversation = self.message.as_ref().map(|(_, conversation)| conversation);
        let limits = Restrictions::read(view, user, conversation, now, utc_offset)?;
        // A notification does not say whether the user was mentioned by name or as one of everybody, so both
        // are assumed.
        let mention = Mention { user: self.is_mentioned, everybody: self.is_mentioned };
        if let Some(outcome) = limits.refusal(&self.sender, mention) {
            return Ok(Some(outcome));
        }

        let Some((item, conversation)) = &self.message else { return Ok(None) };
        let conversation_id = conversation.id(user);
        let is_deleted = !self.is_call
            && Shown::new(view).has_deleted(view.reader(user)?, conversation_id, self.id, self.sent)?;
        if is_deleted || read::marks(view, user, conversation_id)?.covers(*item) {
            return Ok(Some(Outcome::Read));
        }

        let stored = read::message(view, conversation_id, self.id, |_| true)?;
        let Some(message) = stored.as_deref().and_then(Item::message) else { return Ok(None) };
        if read::is_settled_call(view, message, user)? {
            return Ok(Some(Outcome::Read));
        }
        Ok(message.flags.has(Flags::RECALLED).then_some(Outcome::Recalled))
    }

    /// The notification already contains its text, so it no longer fits a device that has turned previews
    /// off.
    fn fits(&self, to: &Registration) -> bool {
        let reveals_too_much = self.shows_preview && to.hide_preview;
        to.address == self.address && !reveals_too_much
    }
}

pub(super) fn is_recalled(
    view: View<'_>,
    conversation: ConversationId,
    id: MessageId,
) -> Result<bool, StoreError> {
    let stored = read::message(view, conversation, id, |_| true)?;
    Ok(stored.is_some_and(|item| item.message().is_some_and(|message| message.flags.has(Flags::RECALLED))))
}

/// The tag by which the notifications of a conversation replace each other.
pub(super) fn tag(conversation: &Conversation) -> String {
    format!("{}:{}", conversation.kind.number(), conversation.target)
}

/// The names of senders and groups, read once for all receivers.
#[derive(Default)]
pub(super) struct Names {
    senders: HashMap<UserKey, Arc<str>>,
    groups: HashMap<GroupKey, Option<Arc<str>>>,
}

impl Names {
    /// What `user` calls the sender and the group: the user's own names for them, or else their public names.
    /// Empty if there is none.
    pub fn read(
        &mut self,
        view: View<'_>,
        user: &UserKey,
        sender: &UserKey,
        group: Option<&GroupKey>,
    ) -> Result<DisplayNames, StoreError> {
        if !self.senders.contains_key(sender) {
            let name = view.store.fact(&FactKey::Name(sender.clone()))?.and_then(|fact| fact.text().cloned());
            self.senders.insert(sender.clone(), name.unwrap_or_default());
        }
        let remark = records::get::<Arc<str>>(view, Table::REMARKS, user, sender.id())?;
        let sender_name = remark.or_else(|| self.senders.get(sender).cloned()).unwrap_or_default();
        let Some(group) = group else {
            return Ok(DisplayNames { sender: sender_name, group: Arc::default() });
        };

        if !self.groups.contains_key(group) {
            self.groups.insert(group.clone(), group_title(view, group)?);
        }
        let setting = read::member_setting(view, group, MemberSetting::Remark, user.id())?;
        let group_remark = setting.and_then(|fact| fact.text().cloned());
        let group_name = match group_remark.or_else(|| self.groups.get(group).cloned().flatten()) {
            Some(name) => name,
            None if sender_name.is_empty() => sender.id().into(),
            None => sender_name.clone(),
        };
        Ok(DisplayNames { sender: sender_name, group: group_name })
    }
}

/// The name of a group, which can be empty. `None` if the group stands for a private chat, so that the
/// sender's name is the title.
fn group_title(view: View<'_>, group: &GroupKey) -> Result<Option<Arc<str>>, StoreError> {
    let name = read::group_name(view, group)?.unwrap_or_default();
    let is_like_private = name.is_empty() && read::subject(view, group)?.is_some();
    Ok((!is_like_private).then_some(name))
}
