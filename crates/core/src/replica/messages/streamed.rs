//! Streamed messages: text that readers see grow before it is stored.
//!
//! The *writer*, a client or the application's *back end* (`Caller::Api`), sends the text in
//! numbered *pieces*. A *whole* piece replaces the text so far. The *head* of a stream is its message without
//! that text.
//!
//! Every node keeps the text of each open stream in memory. It can thus take the next piece, show the text so
//! far to a device that connects, and end the stream if its writer has gone. A stream ends when an ordinary
//! message with its id is stored.
//!
//! A node sends all its streams to a peer whose link comes up, so they survive a rolling restart.

pub(in crate::replica) mod open;

use crate::{
    access::{MAX_ID_AGE, MAX_ID_AHEAD, Reader},
    model::{Flags, Kind, Message, MessageId, NodeId, UserId, UserKey},
    replica::{
        Answer, Caller, Effect, Frame, MessageState, Outgoing, Refused, Replica, SessionId, Turn,
        requests::Attempt,
    },
    time::HOUR,
};
use open::{MAX_SILENCE, RETRY_DELAY, Stream, Streams, escaped};
use serde::{Deserialize, Serialize};
use std::{ops::Bound, sync::Arc, time::Duration};

/// Longest duration of a stream.
const MAX_DURATION: Duration = HOUR;
/// Maximum number of open streams that one user has through clients.
const MAX_PER_USER: usize = 16;
/// A new peer gets the open streams in batches of this many bytes. Larger ones would
/// overflow the link's queue for pieces, which drops frames.
const HANDOVER_BYTES: usize = 256 << 10;
/// The time between two such batches.
const HANDOVER_EVERY: Duration = Duration::from_millis(20);
const ENDED: Refused = Refused::NotAllowed("the stream has ended");

/// A part of a streamed message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece {
    /// The id that the message will have.
    pub id: MessageId,
    /// Counts the pieces from 1.
    pub seq: u32,
    /// What is appended.
    pub text: Arc<str>,
    /// The message without its text. If it is present, `text` is the whole text so far.
    pub head: Option<Arc<Message>>,
}

/// A piece that a writer sends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPiece {
    /// The id of the message.
    pub id: MessageId,
    /// The message without its text. Needed to open the stream.
    pub message: Option<Outgoing>,
    /// See [`Piece::seq`]. A piece that is sent again has no effect.
    pub seq: u32,
    /// The text.
    pub text: Arc<str>,
    /// Whether it replaces the text so far. This also opens the stream again on another node.
    pub whole: bool,
    /// Largest content of a message, in bytes.
    pub max_content: usize,
}

impl Replica {
    /// Takes a piece from its writer. `state` is what the store knows of the message and its receiver, once
    /// that has been read. If it is needed and `None`, this only starts the read.
    pub(in crate::replica) fn write_piece(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        new: &NewPiece,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        self.streams.check_writer(caller, new.id)?;
        let head = self.head_for(turn, caller, user, new)?;

        // Only the first piece needs a read, as long as the client's permission stays cached.
        let last_seq = self.streams.open.get(&new.id).map(|stream| stream.seq);
        let is_client = caller.is_client();
        let is_allowed = !is_client
            || self.sessions.caller(caller).is_some_and(|user| user.is_allowed(head.kind, &head.to));
        if state.is_none() && (last_seq.is_none() || !is_allowed) {
            return Ok(self.look_up(turn, caller, user, (head.kind, &head.to), new.id));
        }

        // The pieces of the back end are not checked for blocks and mutes. Its finished message can be.
        let restrictions = if is_client { state.as_ref() } else { None };
        if let Some(why) = self.refusal(caller, user, head.kind, &head.to, restrictions) {
            return Err(why);
        }
        let is_stored = state.is_some_and(|state| state.accepted.is_some());
        // `self.writer` writes to the store. It is not the writer of the stream.
        if is_stored || self.writer.is_pending(new.id) {
            return Err(ENDED);
        }

        let is_repeated = new.seq <= last_seq.unwrap_or(0);
        if !is_repeated {
            self.append_piece(turn, caller, new, head)?;
        }
        turn.push(Effect::Reply(caller, Ok(Answer::Done)));
        Ok(Attempt::Answered)
    }

    /// The head of the stream that a piece continues or opens. Fails if it can do neither.
    fn head_for(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        new: &NewPiece,
    ) -> Result<Arc<Message>, Refused> {
        let stream = self.streams.open.get(&new.id).filter(|stream| stream.head.from == *user);
        let is_too_old = stream.is_some_and(|stream| turn.steady.since(stream.began) > MAX_DURATION);
        if is_too_old || self.streams.ended.contains_key(&new.id) {
            return Err(ENDED);
        }

        match (stream, &new.message) {
            (Some(stream), Some(out)) if (out.kind, &out.to) != (stream.head.kind, &stream.head.to) => {
                Err(Refused::NotAllowed("the stream belongs to another conversation"))
            }
            (Some(stream), _) => Ok(stream.head.clone()),
            (None, Some(out)) if new.whole || new.seq == 1 => self.new_head(turn, caller, user, out, new.id),
            (None, _) => Err(self.refuse_for_missing_pieces(turn, caller, new.id)),
        }
    }

    /// Adds a new piece to its stream, and sends it to the peers and to the readers on this node.
    fn append_piece(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        new: &NewPiece,
        head: Arc<Message>,
    ) -> Result<(), Refused> {
        let stream = self.streams.open.get(&new.id);
        let is_open = stream.is_some();
        let is_whole = new.whole || !is_open;
        // A whole text replaces what the stream has. Any other piece has to be the next in the sequence.
        let kept_bytes = match stream {
            Some(stream) if !is_whole && new.seq == stream.seq + 1 => stream.escaped,
            Some(_) if !is_whole => return Err(self.refuse_for_missing_pieces(turn, caller, new.id)),
            _ => 0,
        };

        let new_bytes = escaped(&new.text);
        if head.content.json().len() + kept_bytes + new_bytes > new.max_content {
            return Err(Refused::Full { what: "bytes in a message", max: new.max_content });
        }
        // All readers get the whole text again, which counts for the rate limit of the writer.
        if let Caller::Session(session, _) = caller
            && is_whole
            && is_open
        {
            turn.push(Effect::Charge(session, head.weight() + new_bytes));
        }

        let piece =
            Piece { id: new.id, seq: new.seq, text: new.text.clone(), head: is_whole.then_some(head) };
        self.streams.add(turn.steady, &piece, MAX_SILENCE)?;
        for peer in self.replication.linked() {
            turn.send(peer, Frame::Piece(piece.clone()));
        }
        self.show_piece(turn, piece, caller);
        Ok(())
    }

    /// The answer to [`Request::Streamed`](crate::replica::Request::Streamed).
    pub(in crate::replica) fn streamed(
        &mut self,
        turn: &mut Turn,
        user: &UserKey,
        id: MessageId,
    ) -> Result<Answer, Refused> {
        match self.streams.get(user, id) {
            // Treated as a request of the back end, so that the peers are asked for the text.
            Err(Refused::OutOfOrder) => Err(self.refuse_for_missing_pieces(turn, Caller::Api(0), id)),
            answer => answer,
        }
    }

    /// Refuses a request for which this node lacks pieces. A client then sends the whole text. A back end
    /// cannot, so the peers are asked.
    fn refuse_for_missing_pieces(&mut self, turn: &mut Turn, caller: Caller, id: MessageId) -> Refused {
        if matches!(caller, Caller::Api(_)) && self.streams.ask(turn.steady, id) {
            for peer in self.replication.linked() {
                turn.send(peer, Frame::WantText(id));
            }
        }
        Refused::OutOfOrder
    }

    /// Sends each new peer its next batch of the open streams. Such a *handover* ends when all streams are
    /// sent, or the link is down.
    pub(in crate::replica) fn hand_over_streams(&mut self, turn: &mut Turn) {
        let Streams { open, handovers, .. } = &mut self.streams;
        handovers.retain(|peer, (after, due)| {
            if !self.replication.linked().any(|linked| linked == *peer) {
                return false;
            }
            if turn.steady < *due {
                return true;
            }

            *due = turn.steady.plus(HANDOVER_EVERY);
            let mut bytes = 0;
            for (id, stream) in open.range((*after, Bound::Unbounded)) {
                if bytes >= HANDOVER_BYTES {
                    return true;
                }
                turn.send(*peer, Frame::Piece(stream.whole(*id)));
                *after = Bound::Excluded(*id);
                bytes += stream.size() + size_of::<Message>();
            }
            false
        });
    }

    /// Checks that the user may open a stream, and returns its head.
    fn new_head(
        &mut self,
        turn: &Turn,
        caller: Caller,
        user: &UserKey,
        out: &Outgoing,
        id: MessageId,
    ) -> Result<Arc<Message>, Refused> {
        if out.kind == Kind::Chatroom || out.flags.has(Flags::STATUS) || id != MessageId::of(user, out.cid) {
            return Err(Refused::NotAllowed("status messages and messages to chatrooms cannot be streamed"));
        }
        if id.time().since(turn.now) > MAX_ID_AHEAD
            || turn.now.since(id.time()) > MAX_DURATION.min(MAX_ID_AGE)
        {
            return Err(Refused::BadTime { now: turn.now });
        }

        let open_count = || self.streams.open.values().filter(|stream| stream.head.from == *user).count();
        if caller.is_client() && open_count() >= MAX_PER_USER {
            return Err(Refused::Full { what: "open streams per user", max: MAX_PER_USER });
        }
        Ok(Arc::new(self.message(turn, user, out)))
    }

    /// Takes a piece from another node. If earlier ones are missing, asks it for the whole text.
    pub(in crate::replica) fn heard_piece(&mut self, turn: &mut Turn, from: NodeId, piece: Piece) {
        let last_seq = self.streams.open.get(&piece.id).map(|stream| stream.seq);
        // A message id derives from the sender and `cid`, the id that the sender has chosen.
        let is_forged =
            piece.head.as_ref().is_some_and(|head| MessageId::of(&head.from, head.cid) != piece.id);
        if is_forged || self.streams.ended.contains_key(&piece.id) || last_seq >= Some(piece.seq) {
            return;
        }

        if piece.head.is_some() || last_seq.is_some_and(|seq| seq + 1 == piece.seq) {
            // The longer wait lets the node that took the piece be the first to end a silent stream.
            if self.streams.add(turn.steady, &piece, MAX_SILENCE + RETRY_DELAY).is_ok() {
                // No session here is the writer, so none is left out.
                self.show_piece(turn, piece, Caller::Api(0));
            }
        } else if self.streams.ask(turn.steady, piece.id) {
            turn.send(from, Frame::WantText(piece.id));
        }
    }

    /// Another node asks for the whole text of a stream.
    pub(in crate::replica) fn text_wanted(&self, turn: &mut Turn, from: NodeId, id: MessageId) {
        if let Some(stream) = self.streams.open.get(&id) {
            turn.send(from, Frame::Piece(stream.whole(id)));
        }
    }

    /// Whether a connected user sees a stream.
    fn sees_stream(&self, id: UserId, stream: &Stream) -> bool {
        let Some(user) = self.sessions.users.get(&id) else { return false };
        let head = &stream.head;

        if head.kind.is_between_two() {
            let is_receiver = head.from.app() == user.key.app() && *head.to == *user.key.id();
            let takes_part = head.from == user.key || is_receiver;
            return takes_part && Reader::with_id(&user.key, id, None).sees_message(head);
        }

        // Only current members see a stream. The message is dated when the stream ends, so a member who has
        // left will not get it.
        user.is_member(stream.conversation)
            && user.in_group(id, stream.conversation).is_some_and(|reader| reader.sees_message(head))
    }

    /// Sends a piece to its readers' live sessions, except for that of the writer.
    fn show_piece(&self, turn: &mut Turn, piece: Piece, writer: Caller) {
        let Some(stream) = self.streams.open.get(&piece.id) else { return };
        let mut users: Vec<_> = self.sessions.members(stream.conversation).collect();
        if stream.head.kind.is_between_two() {
            users.extend([
                UserId::of(&stream.head.from),
                UserId::in_app(stream.head.from.app(), &stream.head.to),
            ]);
            users.dedup();
        }

        let readers = users.into_iter().filter(|user| self.sees_stream(*user, stream));
        let is_other = |id: &SessionId| !matches!(writer, Caller::Session(own, _) if own == *id);
        let sessions: Vec<_> = readers.flat_map(|user| self.sessions.live(user)).filter(is_other).collect();
        if !sessions.is_empty() {
            turn.push(Effect::Piece(sessions, piece));
        }
    }

    /// Sends the text so far to the sessions that have caught up in this turn.
    pub(in crate::replica) fn show_streams(&self, turn: &mut Turn) {
        if self.streams.open.is_empty() {
            return;
        }

        let live = |effect: &Effect| if let Effect::Live(id) = effect { Some(*id) } else { None };
        for session in turn.effects.iter().filter_map(live).collect::<Vec<_>>() {
            let Some(user) = self.sessions.all.get(&session).map(|session| session.user) else { continue };
            for (id, stream) in self.streams.open.iter().filter(|(_, stream)| self.sees_stream(user, stream))
            {
                turn.push(Effect::Piece(vec![session], stream.whole(*id)));
            }
        }
    }
}
