//! Carries out the effects of the state machine: passes each one to the store thread, a task that reads, a
//! link or a session.
//!
//! A session's *port* takes what is sent to it.
//!
//! Invariant: nothing here waits.

use super::{Driver, delivery::SharedItem};
use crate::{Encoded, Job, Port, metrics::Metrics, reads::Stage};
use hongyan_core::{
    read::{Entry, GroupLimits, View},
    replica::{Answer, CallAnswer, Caller, Effect, Found, Input, Problem, Query, Refused, SessionId},
    store::StoreError,
};
use std::{
    collections::VecDeque,
    sync::atomic::{AtomicBool, Ordering},
    time::Instant,
};

impl Driver {
    /// Carries out an effect. `shared` has the latest items of groups in this turn of the driver, so that
    /// each is encoded once for all members.
    pub(super) fn carry_out(&mut self, effect: Effect, shared: &mut VecDeque<SharedItem>) {
        match effect {
            // For the store, other nodes and the operator.
            Effect::Append(batch) => {
                self.writing = Some(Instant::now());
                self.appender.append(batch);
            }
            Effect::Extend(more) => self.appender.extend(more),
            Effect::Cache(commit) => self.appender.cache(commit),
            Effect::Read(query) => self.read(query),
            Effect::Send(to, frame) => self.peers.send(to, &frame),
            Effect::Disconnect(peer, why) => self.peers.close(peer, why),
            Effect::Report(problem) => self.report(problem),

            // For one caller or session.
            Effect::Reply(caller, answer) => self.reply(caller, answer),
            Effect::Welcome(session, welcome) => {
                self.count_user(session);
                self.tell(session, |port| port.welcome(&welcome));
            }
            Effect::Entry(session, entry) => self.send_entry(session, entry, shared),
            // Items of large groups can wait in `deferred`. The cursor covers them, so it must not overtake
            // them.
            Effect::Cursor(session, n, cursor) => match self.deferred.get_mut(&session) {
                Some(deferred) => deferred.cursor = Some((n, cursor)),
                None => self.tell(session, |port| port.cursor(n, &cursor)),
            },
            Effect::Live(session) => self.tell(session, Port::live),
            Effect::Status(session, message) => {
                self.metrics.status_messages.inc();
                self.tell(session, |port| port.status(&message));
            }
            Effect::Signal(session, signal) => {
                self.metrics.call_signals.inc();
                self.tell(session, |port| port.signal(&signal));
            }
            Effect::Charge(session, bytes) => self.tell(session, |port| port.charge(bytes)),
            Effect::Delivered(session, conversation, id) => {
                self.tell(session, |port| port.delivered(&conversation, id));
            }
            Effect::RecheckWatch(session, users) => self.tell(session, |port| port.recheck_watch(&users)),
            Effect::Presence(session, user, online) => {
                self.tell(session, |port| port.presence(&user, online));
            }
            Effect::Setting(session, conversation, setting, on) => {
                self.tell(session, |port| port.setting(&conversation, setting, on));
            }
            Effect::Kick(session, why) => {
                self.tell(session, |port| port.kick(why));
                self.ports.remove(&session);
            }

            // For many sessions. The second argument of `tell_all` is a size in bytes, or 0 if it is small.
            Effect::Piece(sessions, piece) => {
                self.tell_all(sessions, piece.text.len(), move |port| port.piece(&piece));
            }
            Effect::RoomItem(sessions, item) => {
                self.metrics.room_messages.inc_by(sessions.len() as u64);
                let encoded = Encoded::default();
                self.tell_all(sessions, item.bytes().len(), move |port| port.room_item(&item, &encoded));
            }
            Effect::RoomAttribute(sessions, room, changed) => {
                self.tell_all(sessions, 0, move |port| port.room_attribute(&room, &changed));
            }
            Effect::SlowMode(sessions, room, interval) => {
                self.tell_all(sessions, 0, move |port| port.slow_mode(&room, interval));
            }
            Effect::RoomEnded(sessions, room, why) => {
                self.tell_all(sessions, 0, move |port| port.room_ended(&room, why));
            }
            Effect::GroupChanged(sessions, group) => {
                self.tell_all(sessions, 0, move |port| port.group_changed(&group));
            }
            Effect::PermissionChanged(sessions, conversation) => {
                self.tell_all(sessions, 0, move |port| port.permission_changed(conversation.as_ref()));
            }
            Effect::Hint(sessions, hint) => self.tell_all(sessions, 0, move |port| port.hint(&hint)),
        }
    }

    /// Passes the answer to a request to its caller, and counts accepted messages.
    fn reply(&mut self, caller: Caller, answer: Result<Answer, Refused>) {
        if let Ok(Answer::Call(answer)) = &answer {
            self.count_call(answer);
        }

        match caller {
            Caller::Api(ticket) => {
                if matches!(answer, Ok(Answer::Sent { duplicate: false, .. })) {
                    self.metrics.api_messages.inc();
                }
                self.calls.answer(ticket, answer);
            }
            Caller::Session(session, request_id) => {
                match &answer {
                    Ok(Answer::Sent { duplicate: false, .. }) => self.metrics.messages_accepted.inc(),
                    Ok(Answer::Sent { duplicate: true, .. }) => self.metrics.messages_duplicated.inc(),
                    _ => {}
                }
                self.tell(session, |port| port.reply(request_id, &answer));
            }
        }
    }

    fn count_call(&self, answer: &CallAnswer) {
        match answer {
            CallAnswer::Dialled(_) => {
                self.metrics.messages_accepted.inc();
                self.metrics.calls_dialled.inc();
            }
            CallAnswer::Seated { connects, .. } => self.metrics.calls_answered.inc_by((*connects).into()),
            CallAnswer::Changed(change) => {
                self.metrics.calls_answered.inc_by(change.connects.into());
                if let Some(reason) = change.ends {
                    self.metrics.calls_ended.with_label_values(&[reason.word()]).inc();
                }
            }
            CallAnswer::Record(_) | CallAnswer::Rung(_) | CallAnswer::MayRelay { .. } => {}
        }
    }

    /// Passes an entry to a session. The item of a group is encoded once for all members.
    fn send_entry(&mut self, session: SessionId, entry: Entry, shared: &mut VecDeque<SharedItem>) {
        self.metrics.entries_sent.inc();
        if matches!(entry, Entry::Gap(_)) {
            self.metrics.gaps_sent.inc();
        }

        match entry {
            // Only a conversation between two users has an `other` one, so this item belongs to a group.
            Entry::Item(item) if item.concerned().other.is_none() => {
                self.share(session, item, shared);
            }
            Entry::Item(_) | Entry::Gap(_) => {
                self.tell(session, |port| port.entry(&entry, &Encoded::default()));
            }
        }
    }

    /// Starts a read. Its result is queued as an input.
    fn read(&self, query: Query) {
        let mut limits = GroupLimits::default();
        // The time of the read counts towards the quota of its caller. A read for the node itself has no
        // quota.
        let quota = match query.caller() {
            None => None,
            Some(Caller::Api(ticket)) => self.calls.quota(ticket),
            Some(Caller::Session(session, _)) => match self.ports.get(&session) {
                Some(port) => {
                    limits = port.group_limits();
                    port.read_quota().cloned()
                }
                // The session has ended, so nobody needs the result.
                None => return,
            },
        };
        // The reads of devices that connect or catch up wait in queues of their own.
        let stage = match query {
            Query::Open { .. } => Some(Stage::Opening),
            Query::Page { .. } => Some(Stage::Paging),
            _ => None,
        };

        let reads = self.reads.clone();
        let queue = self.queue.clone();
        let metrics = self.metrics.clone();
        let unavailable = self.unavailable.clone();
        tokio::spawn(async move {
            // Prepared now, because `read` consumes the query. Errors of the store are part of `Found`, so
            // `read` itself fails only by a panic.
            let panicked = query.failed(StoreError::Failed("a read panicked, see the log".into()));
            let read = move |view: View<'_>| Ok(query.run(view, limits));
            let result = match stage {
                Some(stage) => reads.run_catch_up(stage, quota.as_ref(), read).await,
                None => reads.run(quota.as_ref(), read).await,
            };

            let found = result.unwrap_or(panicked);
            record_read(&found, &metrics, &unavailable);

            // If the driver has ended, nobody waits for the result.
            let _ = queue.send(Job::Inputs(vec![Input::Found(found)])).await;
        });
    }

    /// Logs a problem for the operator.
    fn report(&self, problem: Problem) {
        match problem {
            Problem::Unreadable(id) => {
                self.metrics.unreadable_items.inc();
                tracing::error!(
                    author = %id.series.node,
                    number = id.number,
                    "an item of another node is invalid, or needs a newer version of this program. \
                     It is stored without effect"
                );
            }
            Problem::UnknownOwnItems => tracing::error!(
                "another node has items of this node that were never written here. Either two processes have \
                 the same node name, or this machine was restored from a snapshot while it ran. Messages of \
                 the last minutes may be missing on some nodes"
            ),
            Problem::SkippedOwnItems => {
                tracing::error!(
                    "this node has started with an old copy of its store, and lacks what it wrote after the \
                     copy was made. See \"Nodes differ\" in docs/operations.md"
                );
            }
            Problem::TooManyUsers(node) => tracing::error!(
                %node,
                "a node has reported too many connected users or chatroom members. \
                 The others count as offline here"
            ),
        }
    }
}

/// Counts and logs a read that has failed. `unavailable` is set from a temporary failure until the next
/// success.
fn record_read(found: &Found, metrics: &Metrics, unavailable: &AtomicBool) {
    let Some(error) = found.error() else {
        return unavailable.store(false, Ordering::Relaxed);
    };
    metrics.store_read_errors.inc();

    // Reads are repeated until the database is available again, so only the first failure is logged.
    let is_repeated = error.is_temporary() && unavailable.swap(true, Ordering::Relaxed);
    if !is_repeated {
        tracing::error!(%error, "the store cannot be read");
    }
}
