//! Puts frames into the outbox of a session, and hands its chunks to the transport.
//!
//! A session of another client protocol or of a single request has a *tap*, which gets the frames instead of
//! the outbox. A frame is *oversized* if it alone exceeds `limits.outbox`.
//!
//! Invariant: the outbox is bounded. A frame that a client can do without is dropped while the outbox is
//! full. If other frames overflow the outbox, the session ends, and the client continues later from its
//! cursor.

use super::{End, Session, State};
use crate::protocol::{
    Response, ServerFrame,
    errors::{ClientError, Code},
    json,
};
use hongyan_core::{log::Item, model::Content};
use hongyan_hub::Encoded;
use hongyan_interfaces::words::Masked;
use std::sync::atomic::Ordering;

/// The feature level from which all nodes keep the details of a refusal from the console's role `read`.
const DETAILS_LEVEL: u32 = 7;

/// A session ends when the backlog of its outbox exceeds this many times `limits.outbox`. The state machine
/// stops sending entries much earlier, so most of these bytes are responses to the client's own requests.
const MAX_OUTBOX_FACTOR: usize = 4;

/// Milliseconds after which a client repeats a request whose large response was refused.
const RETRY_LARGE_MS: u64 = 500;

/// What the transport gets from a session.
pub(crate) struct Taken {
    /// The next transport message, if one is ready.
    pub message: Option<Vec<u8>>,
    /// Why the session has ended, if it has.
    pub end: Option<End>,
}

impl Session {
    /// Sends a frame at once.
    pub fn send(&self, frame: &ServerFrame<'_>) {
        let mut state = self.state.lock();
        self.push(&mut state, frame);
        state.outbox.release();
        drop(state);
        self.waker.wake();
    }

    /// Adds a frame to the outbox. The transport sends it after the task of the state machine has called
    /// [`Port::flush`](hongyan_hub::Port::flush).
    pub(super) fn queue(&self, frame: &ServerFrame<'_>) {
        self.push(&mut self.state.lock(), frame);
    }

    /// Adds a frame to the outbox, unless more than `limits.outbox` bytes are waiting.
    pub(super) fn queue_unless_busy(&self, frame: &ServerFrame<'_>) {
        let mut state = self.state.lock();
        if state.outbox.bytes() <= self.edge.config.limits.outbox {
            self.push(&mut state, frame);
        }
    }

    /// Encodes a frame into the outbox, or passes it to the tap.
    pub(super) fn push(&self, state: &mut State, frame: &ServerFrame<'_>) {
        let user = &self.client.user;
        if state.end.is_none()
            && let Some(tap) = &self.tap
        {
            return tap.receive(user, frame);
        }

        self.push_with(state, frame, |out| json::encode_frame(out, user, frame));
    }

    /// Adds the frame of an item that other sessions get, too. It is encoded once for all of them.
    pub(super) fn push_shared(
        &self,
        state: &mut State,
        item: &Item,
        frame: &ServerFrame<'_>,
        encoded: &Encoded,
    ) {
        let user = &self.client.user;

        // Two cases cannot share the frame. The sender also gets the id that its client has chosen. In
        // private conversations, the two users get different frames.
        let is_same_for_all =
            item.message().is_some_and(|message| message.from != *user && !message.kind.is_between_two());
        if !is_same_for_all || self.tap.is_some() {
            return self.push(state, frame);
        }

        self.push_with(state, frame, |out| {
            encoded.write(out, |out| json::encode_frame(out, user, frame));
        });
    }

    /// Adds the bytes that `encode` writes for `frame` to the outbox. Ends the session if that overflows.
    fn push_with(&self, state: &mut State, frame: &ServerFrame<'_>, encode: impl FnOnce(&mut Vec<u8>)) {
        if state.end.is_some() {
            return;
        }

        let was_empty = state.outbox.is_empty();
        if matches!(frame, ServerFrame::Entry(_)) {
            state.outbox.count_entry();
        }
        state.outbox.push(encode);
        self.edge.hub.metrics().frames_sent.inc();

        if self.overflows(state) {
            self.edge.hub.metrics().outbox_overflows.inc();
            state.end = Some(End::Code(Code::Busy));
            // The client continues from its cursor.
            state.outbox.clear();
        }
        if was_empty {
            // At least 1, because 0 means that the outbox is empty.
            self.waiting_since.store(self.edge.seconds().max(1), Ordering::Relaxed);
        }
    }

    /// Whether the outbox exceeds its own limit, or that for all outboxes of the node.
    fn overflows(&self, state: &State) -> bool {
        let limits = &self.edge.config.limits;
        let max = limits.outbox.saturating_mul(MAX_OUTBOX_FACTOR);
        // The backlog needs a scan of the chunks, so the total size is compared first.
        let is_too_large = state.outbox.bytes() > max && state.outbox.backlog(limits.outbox) > max;
        is_too_large || state.outbox.exceeds_total(limits.outgoing)
    }

    /// Responds to the request `r`. While an oversized frame waits, a response of more than a quarter of
    /// `limits.outbox` is refused as busy.
    pub fn respond(&self, r: u64, response: &Response) {
        let oversized = self.edge.config.limits.outbox;
        let mut state = self.state.lock();

        let has_oversized_frame = state.outbox.bytes() > oversized && state.outbox.largest() > oversized;
        if has_oversized_frame && response.weight() > oversized / 4 {
            drop(state);
            let error = ClientError::new(Code::Busy, "a large frame is still being sent");
            return self.refuse(r, &error.retry_after(RETRY_LARGE_MS));
        }

        self.push(&mut state, &ServerFrame::Response(r, response));
        state.outbox.release();
        drop(state);
        self.waker.wake();
    }

    /// Records that the content of the request `r` was changed. The response then includes the new content,
    /// and what masks have hidden in this change or an earlier one.
    pub(crate) fn replaced(&self, r: u64, content: &Content, mut masked: Masked) {
        // The other client protocol has no field for the new content.
        if self.tap.is_some() && !self.is_single() {
            return;
        }

        let mut state = self.state.lock();
        masked.extend(state.take_replaced(r).into_iter().flat_map(|(_, earlier)| earlier));
        state.replaced.push((r, (content.clone(), masked)));
    }

    /// Refuses the request `r`, or a frame without a number.
    pub fn refuse(&self, r: impl Into<Option<u64>>, error: &ClientError) {
        self.edge.hub.metrics().requests_refused.with_label_values(&[error.code.word()]).inc();
        self.remember(error);

        let r = r.into();
        if let Some(r) = r {
            self.state.lock().take_replaced(r);
            // After these errors, the client sends the message again, so it gets back what the message has
            // used of its budget.
            match error.code {
                Code::Busy | Code::OutOfOrder | Code::BadTime | Code::SlowMode => self.cancel_charge(r),
                _ => self.keep_charge(r),
            }
        }
        self.send(&ServerFrame::Error(r, error));
    }

    /// Records a refusal for `hongyan why`.
    pub(crate) fn remember(&self, error: &ClientError) {
        // The error of the JSON parser can quote the frame, so its text is not recorded.
        let message = if error.code == Code::BadFrame { "a frame is invalid" } else { &error.message };
        let details = error.for_operators.as_deref().filter(|_| self.edge.hub.level() >= DETAILS_LEVEL);
        let message = details.unwrap_or(message);
        self.edge.refusals.add_request(&self.client.user, self.hub.now(), error.code, message);
    }

    /// Removes the next transport message from the outbox.
    pub(crate) fn take(&self) -> Taken {
        let mut state = self.state.lock();
        if !state.has_news() {
            return Taken { message: None, end: None };
        }

        let message = state.outbox.take();
        if message.is_some() {
            let waiting_since = if state.outbox.is_empty() { 0 } else { self.edge.seconds().max(1) };
            self.waiting_since.store(waiting_since, Ordering::Relaxed);
        }
        Taken { message, end: state.end }
    }

    /// How many entries the client can have received.
    pub fn entries_sent(&self) -> u64 {
        // With a tap, the adapter acknowledges entries instead of the client, so its count needs no limit.
        if self.tap.is_some() { u64::MAX } else { self.state.lock().outbox.taken() }
    }

    /// Whether there is something to send, or the session has ended.
    pub(crate) fn has_news(&self) -> bool {
        self.state.lock().has_news()
    }
}
