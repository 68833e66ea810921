//! The streamed messages that are open, with their texts so far.
//!
//! A *stream* is here a message whose writer sends its text in [`Piece`]s. Its *head* is the message without
//! that text. A stream ends when an ordinary message with its id is stored.
//!
//! Pieces are sent to all nodes, and each node keeps every open stream in memory. So any node can end a
//! stream whose writer has gone. A node that has missed pieces *asks* its peers for the whole text.
//!
//! `now` is always a monotonic time for timers. The parameters `at` are timestamps of items in the log. The
//! two cannot be compared.

use super::{ENDED, Piece};
use crate::{
    log::Item,
    model::{ConversationId, Flags, Message, MessageId, NodeId, Timestamp, UserId, UserKey},
    replica::{Abandoned, Answer, Caller, Outgoing, Refused},
};
use std::{collections::BTreeMap, ops::Bound, sync::Arc, time::Duration};

/// A stream without a piece for this long is ended by the node that took its last piece.
pub(super) const MAX_SILENCE: Duration = Duration::from_secs(30);
/// The time between two attempts to end a stream. The nodes that did not take the last piece also wait this
/// much longer than [`MAX_SILENCE`] before their first attempt.
pub(super) const RETRY_DELAY: Duration = Duration::from_secs(10);
/// A stream that cannot be ended is dropped after this time without a piece. Ended streams are remembered as
/// long.
const GIVE_UP: Duration = Duration::from_secs(120);
/// Time between two requests for the whole text.
const ASK_EVERY: Duration = Duration::from_secs(1);
/// Maximum size of all texts, in bytes.
const MAX_BYTES: usize = 256 << 20;
/// Maximum number of open streams in the cluster.
const MAX_STREAMS: usize = 10_000;

/// An open stream.
#[derive(Debug)]
pub(super) struct Stream {
    pub head: Arc<Message>,
    pub conversation: ConversationId,
    /// The number of its last piece.
    pub seq: u32,
    text: String,
    /// The size of the text as a JSON string, in bytes.
    pub escaped: usize,
    /// When its first piece arrived.
    pub began: Timestamp,
    /// When its last piece arrived.
    last_piece: Timestamp,
    /// When this node ends the stream, unless another piece arrives.
    due: Timestamp,
}

/// How a stream has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    /// Its writer has finished it.
    Finished,
    /// A node has ended it, or it was recalled.
    Interrupted,
    /// Its group was dismissed, or one of its users was erased.
    Discarded,
}

/// The streams that this node knows, by the ids of their messages.
#[derive(Debug, Default)]
pub(in crate::replica) struct Streams {
    pub(super) open: BTreeMap<MessageId, Stream>,
    /// The size of all open streams.
    bytes: usize,
    /// Streams that have ended, when, and how. Late pieces must not open them again.
    pub(super) ended: BTreeMap<MessageId, (Timestamp, Ending)>,
    /// Streams whose whole text was requested, and when.
    asked: BTreeMap<MessageId, Timestamp>,
    /// New peers that have not been sent all streams: where to continue, and when.
    pub(super) handovers: BTreeMap<NodeId, (Bound<MessageId>, Timestamp)>,
    /// When [`Self::abandoned`] was last called, or else when the first stream arrived. A long time since
    /// then shows that the process was paused.
    last_search: Option<Timestamp>,
}

/// The size of a text in JSON, without the quotes.
pub(super) fn escaped(text: &str) -> usize {
    const BACKSPACE: u8 = 0x08;
    const FORM_FEED: u8 = 0x0c;

    let size = |byte| match byte {
        b'"' | b'\\' | b'\n' | b'\r' | b'\t' | BACKSPACE | FORM_FEED => r"\n".len(),
        0..b' ' => r"\u0000".len(),
        _ => 1,
    };
    text.bytes().map(size).sum()
}

impl Stream {
    /// One piece with the head and the whole text so far.
    pub(super) fn whole(&self, id: MessageId) -> Piece {
        Piece { id, seq: self.seq, text: self.text.as_str().into(), head: Some(self.head.clone()) }
    }

    /// The bytes that count for [`MAX_BYTES`].
    pub(super) fn size(&self) -> usize {
        self.text.len() + self.head.content.json().len()
    }
}

impl Streams {
    /// Adds a piece. One with a head has the whole text, and replaces the stream. For any other, the caller
    /// has checked that it is the next one. This node ends the stream if no other follows within `patience`.
    pub(super) fn add(&mut self, now: Timestamp, piece: &Piece, patience: Duration) -> Result<(), Refused> {
        let head_bytes = piece.head.as_ref().map_or(0, |head| head.content.json().len());
        if self.bytes + head_bytes + piece.text.len() > MAX_BYTES {
            return Err(Refused::Full { what: "bytes in open streams", max: MAX_BYTES });
        }
        if let Some(head) = &piece.head {
            self.begin(now, piece.id, head)?;
        }

        let stream = self.open.get_mut(&piece.id).ok_or(Refused::OutOfOrder)?;
        stream.text.push_str(&piece.text);
        stream.escaped += escaped(&piece.text);
        stream.seq = piece.seq;
        stream.last_piece = now;
        stream.due = now.plus(patience);

        self.bytes += piece.text.len();
        Ok(())
    }

    /// Opens a stream without text. If the stream is open already, it is replaced, and only `began` is kept.
    fn begin(&mut self, now: Timestamp, id: MessageId, head: &Arc<Message>) -> Result<(), Refused> {
        let began = self.remove(id).map_or(now, |old| old.began);
        if self.open.len() >= MAX_STREAMS {
            return Err(Refused::Full { what: "open streams", max: MAX_STREAMS });
        }

        let stream = Stream {
            head: head.clone(),
            conversation: head.conversation_id(),
            seq: 0,
            text: String::new(),
            escaped: 0,
            began,
            last_piece: now,
            due: now,
        };
        self.last_search.get_or_insert(now);
        self.bytes += stream.size();
        self.open.insert(id, stream);
        Ok(())
    }

    fn remove(&mut self, id: MessageId) -> Option<Stream> {
        self.open.remove(&id).inspect(|stream| self.bytes -= stream.size())
    }

    /// An item was stored. A message or its recall ends the stream with that id.
    pub fn stored(&mut self, now: Timestamp, item: &Item) {
        let concerned = item.concerned();
        let id = concerned.message;
        let is_same = |stream: &Stream| {
            stream.conversation == concerned.conversation && UserId::of(&stream.head.from) == concerned.user
        };
        // A stream that was asked for may not be open here. The answer must not open it after its end.
        if self.open.get(&id).is_some_and(is_same) || self.asked.contains_key(&id) {
            self.remove(id);
            let is_finished = item.message().is_some_and(|message| !message.is_interrupted());
            let ending = if is_finished { Ending::Finished } else { Ending::Interrupted };
            self.ended.insert(id, (now, ending));
        }
    }

    /// A user was erased at this time. The streams from and to this user end without a message.
    pub fn erased(&mut self, now: Timestamp, user: UserId, at: Timestamp) {
        self.discard(now, |Stream { head, .. }| {
            let is_receiver = head.kind.is_between_two() && UserId::in_app(head.from.app(), &head.to) == user;
            head.at <= at && (is_receiver || UserId::of(&head.from) == user)
        });
    }

    /// A group was dismissed at this time. Its streams end without a message, because a new group with the
    /// same id would get that message.
    pub fn dismissed(&mut self, now: Timestamp, group: ConversationId, at: Timestamp) {
        self.discard(now, |stream| stream.conversation == group && stream.head.at <= at);
    }

    /// Ends the streams that `is_covered` selects, without a message.
    fn discard(&mut self, now: Timestamp, is_covered: impl Fn(&Stream) -> bool) {
        let covered = self.open.iter().filter(|(_, stream)| is_covered(stream));
        for id in covered.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.remove(id);
            self.ended.insert(id, (now, Ending::Discarded));
        }
    }

    /// The members to whom an open stream is directed. Empty if it is for all, and `None` if there is no such
    /// stream.
    pub fn receivers(&self, conversation: ConversationId, id: MessageId) -> Option<Arc<[Arc<str>]>> {
        let stream = self.open.get(&id).filter(|stream| stream.conversation == conversation)?;
        Some(stream.head.only.clone())
    }

    /// Prevents clients from writing to a stream that the back end has opened. Their text would be attributed
    /// to the back end.
    pub fn check_writer(&self, caller: Caller, id: MessageId) -> Result<(), Refused> {
        let is_foreign = caller.is_client()
            && self.open.get(&id).is_some_and(|stream| stream.head.flags.has(Flags::FROM_SERVER));
        if is_foreign {
            Err(Refused::NotAllowed("the application's server is writing this message"))
        } else {
            Ok(())
        }
    }

    /// Returns `true` if the message ends an open stream. Fails if its class or its receivers differ from
    /// those of that stream.
    pub fn check_end(&self, id: MessageId, out: &Outgoing) -> Result<bool, Refused> {
        let head = self
            .open
            .get(&id)
            .map(|stream| &stream.head)
            .filter(|head| (head.kind, &head.to) == (out.kind, &out.to));
        if head.is_some_and(|head| !out.completes(head)) {
            return Err(Refused::NotAllowed("a streamed message keeps its class and its receivers"));
        }
        Ok(head.is_some())
    }

    /// Fails if the stream with this id has to end without a message.
    pub fn check_not_discarded(&self, id: MessageId) -> Result<(), Refused> {
        if matches!(self.ended.get(&id), Some((_, Ending::Discarded))) { Err(ENDED) } else { Ok(()) }
    }

    /// The link to a peer is up. The peer may have restarted, or missed pieces, so it gets all open streams.
    pub fn link_up(&mut self, peer: NodeId) {
        if !self.open.is_empty() {
            self.handovers.insert(peer, (Bound::Unbounded, Timestamp::ZERO));
        }
    }

    /// Periodic work: forgets ended streams and old requests, and drops the streams that could not be ended.
    pub fn tick(&mut self, now: Timestamp) {
        self.ended.retain(|_, (at, _)| now.since(*at) < GIVE_UP);
        self.asked.retain(|_, at| now.since(*at) < ASK_EVERY);
        let lost = self.open.iter().filter(|(_, stream)| now.since(stream.last_piece) >= GIVE_UP);
        for id in lost.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.remove(id);
        }
    }

    /// Records a request for the whole text of a stream. Returns whether to send it: not if the text was
    /// requested recently, or if too many requests are open.
    pub(super) fn ask(&mut self, now: Timestamp, id: MessageId) -> bool {
        let is_due = self.asked.len() < MAX_STREAMS && !self.asked.contains_key(&id);
        if is_due {
            self.asked.insert(id, now);
        }
        is_due
    }

    /// The whole text of one of a user's streams, or how the stream has ended. `OutOfOrder` means that this
    /// node does not know the stream.
    pub(super) fn get(&self, user: &UserKey, id: MessageId) -> Result<Answer, Refused> {
        match (self.open.get(&id).filter(|stream| stream.head.from == *user), self.ended.get(&id)) {
            (Some(stream), _) => Ok(Answer::Streams(vec![stream.whole(id)])),
            (None, Some((_, Ending::Finished))) => Ok(Answer::Done),
            (None, Some((_, Ending::Interrupted | Ending::Discarded))) => Err(ENDED),
            (None, None) => Err(Refused::OutOfOrder),
        }
    }

    /// The streams that this node has to end, each as one piece with its whole text. They stay open until
    /// their messages are stored, and are due again after `RETRY_DELAY`.
    pub fn abandoned(&mut self, now: Timestamp, which: Abandoned) -> Vec<Piece> {
        // If the process was paused, other nodes may have ended its streams meanwhile. It then waits, so that
        // it can catch up first.
        if self.last_search.replace(now).is_some_and(|last| now.since(last) > RETRY_DELAY) {
            self.open.values_mut().for_each(|stream| stream.due = stream.due.max(now.plus(RETRY_DELAY)));
        }

        let mut abandoned = Vec::new();
        for (id, stream) in &mut self.open {
            if which == Abandoned::All || stream.due <= now {
                stream.due = now.plus(RETRY_DELAY);
                abandoned.push(stream.whole(*id));
            }
        }
        abandoned
    }
}
