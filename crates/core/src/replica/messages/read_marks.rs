//! Marks conversations as read. In a private conversation, a read mark is also a *receipt* for the other
//! user.
//!
//! A user can also flag a conversation as unread, which is stored as a fact. A read mark removes that fact.

use crate::{
    access::MAX_ID_AHEAD,
    log::{Body, ConversationSetting, FactKey, ReadMark},
    model::{Conversation, Kind, MessageId, UserId},
    replica::{Answer, Caller, Effect, MessageState, Replica, Turn, requests::Attempt},
    rights::Action,
};

impl Replica {
    /// Marks a conversation as read. If the reader may not write to the other user, the mark carries no
    /// receipt. `state` is what the store knows of blocks and friendship, once that has been read.
    pub(in crate::replica) fn mark_read(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        mut mark: ReadMark,
        state: Option<MessageState>,
    ) -> Attempt {
        let Conversation { kind, target } = mark.conversation.clone();
        // In a private conversation, `newest` becomes a receipt for the other user. `is_allowed` asks only a
        // cache of permitted receivers. On a miss, the store is read, and this function runs again with
        // `state`.
        if kind == Kind::Private
            && let Some(id) = mark.newest
        {
            if self.sessions.rights(caller).is_some_and(|rights| !rights.may(Action::Write(kind, &target))) {
                mark.newest = None;
            } else if self.sessions.caller(caller).is_some_and(|user| !user.is_allowed(kind, &target)) {
                let Some(state) = state else {
                    return self.look_up(turn, caller, &mark.user, (kind, &target), id);
                };
                if state.barriers.is_unreachable() {
                    mark.newest = None;
                }
            }
        }

        // `upto` is a version vector of the messages that were read, and the client can send any. Drop its
        // entries for unknown epochs, which would only take space.
        mark.upto.retain_known(self.writer.accepted());

        mark.at = self.clock.tick(turn.now);
        // An id from the future would mark all later messages as read.
        if mark.newest.is_some_and(|id| id.time().since(mark.at) > MAX_ID_AHEAD) {
            mark.newest = Some(MessageId::last_at(mark.at));
        }

        self.write_read_mark(turn, caller, mark)
    }

    /// Writes a read mark, unless it changes nothing. Also removes the flag "unread" from the conversation.
    fn write_read_mark(&mut self, turn: &mut Turn, caller: Caller, mark: ReadMark) -> Attempt {
        let user = self.sessions.users.get(&UserId::of(&mark.user));
        let marked_unread = user.and_then(|user| user.marked_unread.get(&mark.conversation).copied());
        if marked_unread.is_none() && user.is_some_and(|user| user.has_read(&mark)) {
            turn.push(Effect::Reply(caller, Ok(Answer::Done)));
            return Attempt::Answered;
        }

        let removal = marked_unread.map(|since| {
            let Conversation { kind, target } = mark.conversation.clone();
            let key =
                FactKey::Conversation(ConversationSetting::MarkedUnread, mark.user.clone(), kind, target);
            // Of two facts with the same key, the later one wins, so the removal has to be later than the
            // flag.
            (key, mark.at.max(since.next()))
        });
        let attempt = self.accept(turn, caller, Body::Read(mark), Answer::Done);
        if let (Attempt::Answered, Some((key, at))) = (&attempt, removal) {
            self.remove_fact(key, at);
        }
        attempt
    }
}
