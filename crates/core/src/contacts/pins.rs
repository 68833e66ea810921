//! The pinned messages of a conversation of any kind: who may pin, and which pins are in force.
//!
//! Each pin is [a record of its own](read::pins), so concurrent changes of different pins all hold. A pin
//! *ends* when its message is recalled, erased or has expired, or its conversation is dismissed. Readers
//! derive that, and the next change in the conversation removes the record.
//!
//! Invariant: no result and no refusal depends on a pin whose message the user does not see. That is why such
//! a pin gives way to a new one at the limit.

use super::{Plan, Why, groups::Group};
use crate::{
    access::Reader,
    discussion::Discussion,
    log::{FactKey, GroupKey, Hint, Item},
    model::{Conversation, ConversationId, Flags, Kind, MessageId, Timestamp, UserKey},
    read::{
        self, HistoryPage, View,
        pins::{Made, Pin, shown},
        restrictions::{self, Barriers, Sender},
        roles::Role,
    },
    refused::Refused,
    store::Result as StoreResult,
};
use std::{cmp::Reverse, sync::Arc, time::Duration};

/// Maximum number of pins in a conversation. Concurrent pins at several nodes can exceed it.
const MAX_PINS: usize = 20;

/// The smallest difference of two timestamps.
const TICK: Duration = Duration::from_micros(1);

/// The feature level from which pins are [`Storage::Records`].
pub const LEVEL: u32 = 7;

/// How a change is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// One record per pin.
    Records,
    /// Below [`LEVEL`], a hosted group has all its pins in one record. Other conversations have none.
    List,
}

/// A conversation whose pins are read or changed.
#[derive(Clone, Debug)]
pub struct Chat {
    /// Its kind.
    pub kind: Kind,
    /// The user who names it. If the back end names a group or a chatroom, any key of the app.
    pub user: UserKey,
    /// The other user, the group or the chatroom.
    pub target: UserKey,
}

/// A pin in force, with its message.
pub type Pinned = (Pin, Arc<Item>);

/// The pins of a conversation, newest first.
#[derive(Default)]
struct Pins {
    in_force: Vec<Pinned>,
    /// The pins whose messages this node lacks, but may still get.
    awaited: Vec<Pin>,
    ended: Vec<Pin>,
}

impl Chat {
    fn named(&self) -> Conversation {
        Conversation { kind: self.kind, target: self.target.id().into() }
    }

    fn id(&self) -> ConversationId {
        self.named().id(&self.user)
    }

    fn group(&self) -> Option<GroupKey> {
        (!self.kind.is_between_two()).then(|| GroupKey::new(self.kind, self.target.clone()))
    }

    fn hosted(&self, view: View<'_>) -> StoreResult<Option<Group>> {
        match self.group() {
            Some(group) if group.kind == Kind::Group => Group::read(view, &group),
            _ => Ok(None),
        }
    }

    fn record(&self, id: MessageId) -> FactKey {
        read::pins::key(self.user.app(), self.id(), id)
    }

    /// Older messages belong to a dismissed conversation with the same id.
    fn since(&self, view: View<'_>) -> StoreResult<Timestamp> {
        self.group().map_or(Ok(Timestamp::ZERO), |group| read::dismissed(view, &group))
    }

    fn pins(&self, view: View<'_>, hosted: Option<&Group>) -> StoreResult<Pins> {
        let mut all = read::pins::recorded(view, self.user.app(), self.id())?;
        let mut listed = hosted.map_or_default(Group::listed_pins);
        listed.retain(|pin| all.iter().all(|recorded| recorded.id != pin.id));
        all.extend(listed);
        all.sort_by_key(|pin| Reverse((pin.made.at, pin.id)));

        let mut pins = Pins::default();
        if all.is_empty() {
            return Ok(pins);
        }

        let since = self.since(view)?;
        let expired = read::expired_until(view)?;
        for pin in all {
            match read::message(view, self.id(), pin.id, |_| true)? {
                Some(item) if can_have_pin(&item, since) => pins.in_force.push((pin, item)),
                // Facts are replicated first, so a pin can arrive before its message.
                None if pin.id.time() > expired => pins.awaited.push(pin),
                Some(_) | None => pins.ended.push(pin),
            }
        }
        Ok(pins)
    }

    /// The pins whose messages a reader sees, newest first, with these messages as the history shows them.
    pub fn pinned(&self, view: View<'_>, reader: Reader<'_>) -> StoreResult<Vec<Pinned>> {
        let mut pinned = Vec::new();
        for (pin, _) in self.pins(view, self.hosted(view)?.as_ref())?.in_force {
            if let Some(item) = shown(view, self.id(), reader, pin.id)? {
                pinned.push((pin, item));
            }
        }
        Ok(pinned)
    }

    /// [`Self::pinned`] for its `user`.
    ///
    /// # Errors
    /// If the user is not a member or cannot read the chatroom, or the store cannot be read. A former member
    /// keeps the history, but learns no changes of pins.
    pub fn pinned_for_user(&self, view: View<'_>, now: Timestamp) -> Result<Vec<Pinned>, Refused> {
        self.check_member(view, now)?;
        let pinned =
            read::as_reader(view, &self.user, &self.named(), now, |reader| self.pinned(view, reader));
        Ok(pinned?.unwrap_or_default())
    }

    /// Whether its `user` sees a message.
    fn is_shown(&self, view: View<'_>, id: MessageId, now: Timestamp) -> StoreResult<bool> {
        let read = |reader: Reader<'_>| shown(view, self.id(), reader, id);
        Ok(read::as_reader(view, &self.user, &self.named(), now, read)?.flatten().is_some())
    }

    fn check_member(&self, view: View<'_>, now: Timestamp) -> Result<(), Refused> {
        let Some(group) = self.group() else { return Ok(()) };
        let is_member = if group.kind == Kind::Chatroom {
            read::readable(view, &group, self.user.id(), now)?.is_some()
        } else {
            read::access(view, &group, self.user.id())?.changes.is_member()
        };
        if is_member { Ok(()) } else { Err(Refused::NotMember { group: self.target.id().into() }) }
    }

    /// Checks that its `user` may pin and unpin. The caller has checked the scope, which alone makes the
    /// moderator of a chatroom. Blocks are left out, because users must not be able to probe for them.
    ///
    /// # Errors
    /// Why the user may not, or if the store cannot be read.
    pub fn check_may_pin(&self, view: View<'_>, friends_only: bool, now: Timestamp) -> Result<(), Refused> {
        if let Some(hosted) = self.hosted(view)? {
            return hosted.check_may_pin(view, &self.user, now);
        }
        self.check_member(view, now)?;

        let group = GroupKey::new(self.kind, self.target.clone());
        let restriction = match self.standing(view, &group)? {
            Standing::Partner => {
                let sender = Sender { user: &self.user, friends_only, now };
                restrictions::in_conversation(view, sender, self.kind, &self.target)?
            }
            // A moderator still moderates a conversation that is muted as a whole.
            Standing::Moderator if read::is_muted_alone(view, &group, &self.user, now)? => {
                return Err(Refused::Muted { group: self.target.id().into() });
            }
            Standing::Moderator => None,
        };
        let barriers = Barriers { restriction, ..Barriers::default() };
        barriers.refusal_of_client(&self.target.id().into()).map_or(Ok(()), Err)
    }

    /// Why a member may pin in a conversation that is no hosted group.
    fn standing(&self, view: View<'_>, group: &GroupKey) -> Result<Standing, Refused> {
        let (is_moderator, refusal) = match self.kind {
            Kind::Private => return Ok(Standing::Partner),
            Kind::Chatroom => return Ok(Standing::Moderator),
            Kind::Discussion => {
                let is_admin = Discussion::read(view, group.clone())?.is_admin(&self.user);
                (is_admin, "only the admin pins messages in a discussion")
            }
            Kind::Group if read::subject(view, group)?.is_some() => {
                let is_moderator = read::roles::of(view, group, self.user.id())? == Role::Moderate;
                (is_moderator, "only members with the role moderate pin messages in this conversation")
            }
            Kind::Group | Kind::System | Kind::CustomerService => {
                return Err(Refused::NotAllowed("only the application pins messages in this conversation"));
            }
        };

        if is_moderator {
            Ok(Standing::Moderator)
        } else if read::only_other_member(view, group, &self.user)?.is_some() {
            Ok(Standing::Partner)
        } else {
            Err(Refused::NotAllowed(refusal))
        }
    }
}

/// What lets a user pin.
enum Standing {
    /// The user is one of two, and pins as long as the user may write.
    Partner,
    Moderator,
}

/// Whether an item is a message in the history of a conversation that began at `since`.
fn can_have_pin(item: &Item, since: Timestamp) -> bool {
    let is_kept = |flags: Flags| flags.has(Flags::STORED) && !flags.has(Flags::RECALLED);
    item.message().is_some_and(|message| is_kept(message.flags)) && item.at() >= since
}

impl Plan<'_> {
    /// Pins a message, or removes its pin. A repetition changes nothing.
    ///
    /// # Errors
    /// If the user may not do this or does not see the message, there are too many pins, or the store cannot
    /// be read.
    pub fn pin(&mut self, chat: &Chat, id: MessageId, on: bool, storage: Storage) -> Result<(), Refused> {
        if self.by.is_some() {
            self.check_pinner(chat)?;
        }
        let hosted = chat.hosted(self.view)?.map(|group| self.open_group(&group.key)).transpose()?;
        let Pins { mut in_force, awaited, mut ended } = chat.pins(self.view, hosted.as_ref())?;
        let place = in_force.iter().position(|(pin, _)| pin.id == id);

        let message = if on {
            // This comes first, because a success would reveal a pin that the user does not see.
            let message = self.pinnable(chat, id)?;
            if place.is_some() {
                return Ok(());
            }
            ended.retain(|pin| pin.id != id);
            ended.extend(self.make_room(chat, &mut in_force)?);

            // The order of pins has to hold also if the clocks of nodes differ.
            let after_newest = in_force.first().map(|(newest, _)| newest.made.at.plus(TICK));
            let at = self.now.max(after_newest.unwrap_or_default());
            let by = self.by.filter(|_| hosted.is_some()).map_or_default(|by| by.id().into());
            in_force.insert(0, (Pin { id, made: Made { at, by } }, message.clone()));
            message
        } else {
            let Some(place) = place else { return Ok(()) };
            let (pin, message) = in_force.remove(place);
            ended.push(pin);
            message
        };

        let kept: Vec<_> = in_force.into_iter().map(|(pin, _)| pin).chain(awaited).collect();
        match &hosted {
            Some(group) if storage == Storage::List => self.list_pins(group, &kept)?,
            _ => self.record_pins(chat, hosted.as_ref(), on.then_some(id), &kept, &ended)?,
        }

        self.hint_pins(chat);
        match &hosted {
            Some(group) => self.announce_pin(group, if on { "Pin" } else { "Unpin" }, &message),
            None => Ok(()),
        }
    }

    fn check_pinner(&self, chat: &Chat) -> Result<(), Refused> {
        let friends_only = self.rules.friends_only;
        chat.check_may_pin(self.view, friends_only, self.now)?;

        let sender = Sender { user: &chat.user, friends_only, now: self.now };
        let blocks =
            Barriers { restriction: None, ..Barriers::read(self.view, sender, chat.kind, &chat.target)? };
        blocks.refusal_of_client(&chat.target.id().into()).map_or(Ok(()), Err)
    }

    /// Whether the initiator sees a message. The back end sees all.
    fn sees(&self, chat: &Chat, id: MessageId) -> StoreResult<bool> {
        Ok(self.by.is_none() || chat.is_shown(self.view, id, self.now)?)
    }

    /// The message with this id, if the initiator can pin it.
    fn pinnable(&self, chat: &Chat, id: MessageId) -> Result<Arc<Item>, Refused> {
        let since = chat.since(self.view)?;
        let item = read::message(self.view, chat.id(), id, |_| true)?;
        let item = item.filter(|item| can_have_pin(item, since)).ok_or(Refused::NoMessage)?;
        if !self.sees(chat, id)? {
            return Err(Refused::NoMessage);
        }
        if item.message().is_some_and(|message| message.flags.has(Flags::DIRECTED)) {
            return Err(Why::NotAllowed.because("a message for some members cannot be pinned"));
        }
        Ok(item)
    }

    /// Takes the oldest pins that the initiator does not see out of `pins`, until another one fits.
    fn make_room(&self, chat: &Chat, pins: &mut Vec<Pinned>) -> Result<Vec<Pin>, Refused> {
        let mut displaced = Vec::new();
        for place in (0..pins.len()).rev() {
            if pins.len() >= MAX_PINS && !self.sees(chat, pins[place].0.id)? {
                displaced.push(pins.remove(place).0);
            }
        }

        if pins.len() >= MAX_PINS {
            return Err(Why::TooMany.because(format!("a conversation can have {MAX_PINS} pinned messages")));
        }
        Ok(displaced)
    }

    /// Writes the record of the `new` pin among `kept`, removes those of `ended`, and turns the list of a
    /// hosted group into records.
    fn record_pins(
        &mut self,
        chat: &Chat,
        hosted: Option<&Group>,
        new: Option<MessageId>,
        kept: &[Pin],
        ended: &[Pin],
    ) -> Result<(), Refused> {
        let listed = hosted.map_or_default(Group::listed_pins);
        for pin in kept {
            if Some(pin.id) == new {
                self.put(chat.record(pin.id), &pin.made)?;
            } else if listed.contains(pin) {
                // The record keeps the pin's time, so a concurrent removal at another node wins.
                self.revise(chat.record(pin.id), &pin.made, pin.made.at);
            }
        }
        for pin in ended {
            self.set_after(chat.record(pin.id), None, pin.made.at.plus(TICK))?;
        }

        match hosted {
            Some(group) if !listed.is_empty() => self.list_pins(group, &[]),
            _ => Ok(()),
        }
    }

    fn hint_pins(&mut self, chat: &Chat) {
        let hint = Hint::Pins(chat.named());
        if let Some(group) = chat.group() {
            return self.hint_within(group, hint);
        }
        self.hint(&chat.user, hint);
        self.hint(&chat.target, Hint::Pins(Conversation { kind: chat.kind, target: chat.user.id().into() }));
    }
}

/// A page of pinned messages, after the pin `after`. If that is no longer pinned, the page begins with the
/// newest pin. It ends once its size exceeds `bytes`.
#[must_use]
pub fn page(pinned: Vec<Pinned>, after: Option<MessageId>, bytes: usize) -> HistoryPage {
    let first = pinned.iter().position(|(pin, _)| Some(pin.id) == after).map_or(0, |place| place + 1);

    let mut page = HistoryPage::default();
    let mut total = 0;
    for (_, item) in pinned.into_iter().skip(first) {
        if total > bytes {
            page.next = page.messages.last().map(|item| item.concerned().message);
            break;
        }
        total += item.weight();
        page.messages.push(item);
    }
    page
}
