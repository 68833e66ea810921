//! Checks the invariants of `ARCHITECTURE.md` after all failures are repaired.

use super::{
    amendments,
    world::{Failure, Joined, World, messages},
};
use crate::{
    hash::{Map, Set, map, set},
    log::{Body, Changes, FactKey, GroupKey, GroupSetting, Item, ItemId, RecallKey, Vector},
    model::{Conversation, Flags, Kind, Message, MessageId, Timestamp, UserKey},
    read::{
        Direction, ListRequest, Listed, Position, RECENTLY_LEFT, View, access, conversation_page, history,
        unread,
    },
    store::{Store, Stored},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// Everything in the log of one node, without any index.
struct Log {
    items: Vec<Stored>,
    amendments: Vec<Stored>,
    recalled: Set<RecallKey>,
    reads: Map<(UserKey, Conversation), Vector>,
    members: BTreeMap<(UserKey, Arc<str>), Changes>,
    dismissed: BTreeMap<Arc<str>, Timestamp>,
}

impl Log {
    fn of(items: Vec<Stored>) -> Self {
        let mut log = Self {
            amendments: items.iter().filter(|(_, item)| item.amendment().is_some()).cloned().collect(),
            items,
            recalled: set(),
            reads: map(),
            members: BTreeMap::new(),
            dismissed: BTreeMap::new(),
        };
        for (_, item) in &log.items {
            match &item.body {
                Body::Recall(_) => drop(log.recalled.insert(item.concerned().recall_key())),
                Body::Message(message) if message.is_imported() && message.flags.has(Flags::RECALLED) => {
                    log.recalled.insert(item.concerned().recall_key());
                }
                Body::Read(mark) => {
                    log.reads
                        .entry((mark.user.clone(), mark.conversation.clone()))
                        .or_default()
                        .merge(&mark.upto);
                }
                Body::Fact(FactKey::Group(GroupSetting::Dismissed, group), fact) => {
                    let latest = log.dismissed.entry(group.key.id().into()).or_default();
                    *latest = fact.at.max(*latest);
                }
                Body::Membership(change) => {
                    let member = (change.user.clone(), change.group.clone());
                    log.members.entry(member).or_default().add(change.at, change.joined);
                }
                _ => {}
            }
        }
        log
    }

    fn sees(&self, user: &UserKey, item: &Item) -> bool {
        let Some(message) = item.message() else { return false };
        match message.kind {
            Kind::Private => message.from == *user || *message.to == *user.id(),
            Kind::Chatroom => false,
            _ => self.is_member(user, &message.to, message.at) && item.is_for(user),
        }
    }

    /// Whether the user sees what was written to a group at this time.
    fn is_member(&self, user: &UserKey, group: &Arc<str>, at: Timestamp) -> bool {
        self.members.get(&(user.clone(), group.clone())).is_some_and(|of| {
            let is_in_new_group = |since: &Timestamp| of.is_member() || of.iter().any(|(at, _)| at > *since);
            of.was_member(at) && Some(at) >= self.dismissed.get(group).copied().filter(is_in_new_group)
        })
    }

    /// The same as [`Self::messages`], without those that the user has deleted.
    fn shown(&self, user: &UserKey, of: &Conversation) -> BTreeMap<MessageId, Vec<&Arc<Item>>> {
        let mut found = self.messages(user, of);
        found.retain(|_, copies| !amendments::is_hidden(&self.items, &self.amendments, user, copies[0]));
        found
    }

    /// The messages of a conversation that the user sees, with all their duplicates.
    fn messages(&self, user: &UserKey, of: &Conversation) -> BTreeMap<MessageId, Vec<&Arc<Item>>> {
        let mut found: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (_, item) in &self.items {
            if self.sees(user, item)
                && item.message().is_some_and(|message| message.conversation(user) == *of)
            {
                found.entry(item.concerned().message).or_default().push(item);
            }
        }
        found
    }

    /// The number of unread messages, and the newest of them that mentions the user.
    fn unread(&self, user: &UserKey, of: &Conversation) -> (usize, Option<MessageId>) {
        let read = self.reads.get(&(user.clone(), of.clone())).cloned().unwrap_or_default();
        let is_unread = |(_, copies): &(MessageId, Vec<&Arc<Item>>)| {
            copies.iter().all(|item| {
                !self.recalled.contains(&item.concerned().recall_key())
                    && !read.covers(item.id)
                    && !item.is_imported()
                    && item.message().is_some_and(|message| message.from != *user)
            })
        };
        let unread: Vec<_> = self.shown(user, of).into_iter().filter(is_unread).collect();
        let sees = |at| of.kind == Kind::Private || self.is_member(user, &of.target, at);
        let mention =
            unread.iter().rfind(|(_, copies)| amendments::mentions(&self.amendments, copies[0], user, sees));
        (unread.len(), mention.map(|(id, _)| *id))
    }
}

pub fn verify(world: &World) -> Result<(), Failure> {
    let mut first: Option<(BTreeSet<MessageId>, Vec<String>)> = None;
    for node in &world.nodes {
        let log = Log::of(node.store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap_or_default());
        let state = node.store.state().unwrap_or_default();
        let end = Position { seq: state.seq, vector: Arc::new(state.vector) };
        let view = View { store: &node.store, end: &end };
        let mut seen = Vec::new();
        for user in &world.users {
            let groups =
                world.groups().iter().map(|id| Conversation { kind: Kind::Group, target: (*id).into() });
            let others = world.users.iter().filter(|other| *other != user).map(UserKey::id);
            let private = others
                .chain(["mallory"])
                .map(|other| Conversation { kind: Kind::Private, target: other.into() });
            let listed = list(view, user)?;
            for of in private.chain(groups) {
                let is_in = of.kind == Kind::Private
                    || log.members.get(&(user.clone(), of.target.clone())).is_some_and(Changes::is_member);
                let expected = usize::from(is_in && !log.messages(user, &of).is_empty());
                if !world.retention
                    && listed.iter().filter(|listed| listed.conversation == of).count() != expected
                {
                    return Err(format!(
                        "node {}: the list of {user:?} does not have {of:?} {expected} times",
                        node.id
                    ));
                }
                seen.push(conversation(world, view, &log, user, &of).map_err(|why| {
                    format!("node {}, {user:?}, {:?} {}: {why}", node.id, of.kind, of.target)
                })?);
            }
            // Marks and recalls may be deleted, so the rest of the log does not tell the right counts.
            for of in listed.into_iter().filter(|_| !world.retention) {
                let newest = log.shown(user, &of.conversation).into_values().next_back();
                if of.last.as_ref().map(|item| item.id) != newest.and_then(|copies| first_complete(&copies)) {
                    return Err(format!("node {}: the list of {user:?} has a wrong message", node.id));
                }
                if (of.unread, of.mention) != log.unread(user, &of.conversation) {
                    return Err(format!(
                        "node {}: the list of {user:?} has a wrong count or mention",
                        node.id
                    ));
                }
            }
        }
        let ids: BTreeSet<_> = messages(&node.store).into_iter().filter(|id| !world.is_old(*id)).collect();
        match &first {
            None => first = Some((ids, seen)),
            Some((known, views)) => {
                if *known != ids {
                    let differ: Vec<_> = known.symmetric_difference(&ids).collect();
                    return Err(format!("node {} has other messages: {differ:?}", node.id));
                }
                if let Some((a, b)) = views.iter().zip(&seen).find(|(a, b)| a != b) {
                    return Err(format!("node {} shows {b}, another one {a}", node.id));
                }
            }
        }
    }
    rooms(world)?;
    let ids = first.map(|(ids, _)| ids).unwrap_or_default();
    if let Some(lost) = world
        .acked
        .iter()
        .find(|id| !ids.contains(*id) && !world.excused.contains(*id) && !world.is_old(**id))
    {
        return Err(format!("{lost} was acknowledged and is lost"));
    }
    devices(world)
}

/// The copy that counts as the message.
fn first_complete(copies: &[&Arc<Item>]) -> Option<ItemId> {
    let is_interrupted = |item: &Item| item.message().is_some_and(Message::is_interrupted);
    copies.iter().min_by_key(|item| (is_interrupted(item), item.id)).map(|item| item.id)
}

/// The conversation list, read in small pages.
fn list(view: View<'_>, user: &UserKey) -> Result<Vec<Listed>, Failure> {
    let (mut listed, mut order, mut next) = (Vec::new(), None, Some(MessageId::MAX));
    while let Some(before) = next {
        let request = ListRequest { before, limit: 2, bytes: usize::MAX, preview: false };
        let page = conversation_page(view, user, request, &mut order).map_err(|error| error.to_string())?;
        listed.extend(page.listed);
        next = page.next;
    }
    Ok(listed)
}

/// Compares history and count of a conversation with the log.
fn conversation(
    world: &World,
    view: View<'_>,
    log: &Log,
    user: &UserKey,
    of: &Conversation,
) -> Result<String, Failure> {
    let id = of.id(user);
    let group = GroupKey::new(of.kind, user.sibling(&of.target).map_err(|error| error.to_string())?);
    let access = access(view, &group, user.id()).map_err(|error| error.to_string())?;
    let reader = view.reader(user).map_err(|error| error.to_string())?;
    let reader = reader.within((of.kind == Kind::Group).then_some(&access));
    let (mut shown, expected) = (Vec::new(), log.shown(user, of));
    let mut before = MessageId::MAX;
    loop {
        let page = history(view, id, reader, Direction::Before(before), 3, usize::MAX);
        let page = page.map_err(|error| error.to_string())?;
        for item in page.messages.iter().filter(|_| !world.retention) {
            let copies = expected.get(&item.concerned().message);
            if copies.and_then(|copies| first_complete(copies)) != Some(item.id) {
                return Err(format!("the history has the wrong copy of {}", item.concerned().message));
            }
            let is_recalled = log.recalled.contains(&item.concerned().recall_key());
            let sees = |at| of.kind == Kind::Private || log.is_member(user, &of.target, at);
            amendments::check(&log.amendments, item, is_recalled, sees)?;
        }
        let ids = page.messages.iter().map(|item| item.concerned().message);
        shown.splice(0..0, ids);
        let Some(next) = page.next else { break };
        before = next;
    }
    let expected: Vec<_> = expected.into_keys().collect();
    if shown != expected {
        return Err(format!("the history has {shown:?} instead of {expected:?}"));
    }
    if world.retention {
        shown.retain(|id| !world.is_old(*id));
        return Ok(format!("{user:?} {of:?}: {shown:?}"));
    }
    let read = log.reads.get(&(user.clone(), of.clone())).cloned().unwrap_or_default();
    let unread = unread(view, id, reader, &read).map_err(|error| error.to_string())?;
    let found = (unread.count, unread.mention);
    let expected = log.unread(user, of);
    if found != expected {
        return Err(format!("unread count and mention are {found:?} instead of {expected:?}"));
    }
    // A recall that is lost with a disk may have erased the content on some nodes only.
    let has_lost_recall =
        world.recalled.iter().any(|recall| recall.1 == id && !log.recalled.contains(recall));
    let mention = unread.mention.filter(|_| !has_lost_recall);
    Ok(format!("{user:?} {of:?}: {} of {shown:?}, mention {mention:?}", unread.count))
}

/// All nodes know who is in the chatrooms.
fn rooms(world: &World) -> Result<(), Failure> {
    for room in ["r0", "r1"] {
        let devices = world.devices.iter().filter(|device| device.rooms.contains(room));
        let expected: BTreeSet<Arc<str>> = devices.map(|device| device.user.id().into()).collect();
        for node in &world.nodes {
            let Some(replica) = &node.replica else { continue };
            let key = GroupKey::new(Kind::Chatroom, world.users[0].sibling(room).map_err(|e| e.to_string())?);
            let (_, members) = replica.room_members(&key);
            let members: BTreeSet<_> = members.into_iter().map(|(user, _)| user).collect();
            if members != expected {
                return Err(format!("node {}: {members:?} are in {room} instead of {expected:?}", node.id));
            }
        }
    }
    Ok(())
}

/// Every device has all messages of its user.
fn devices(world: &World) -> Result<(), Failure> {
    let log = Log::of(world.nodes[0].store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap_or_default());
    amendments::check_devices(world, &log.items, &log.amendments)?;
    for device in &world.devices {
        for (_, item) in &log.items {
            let (id, Some(message)) = (item.concerned().message, item.message()) else { continue };
            let key = item.concerned().recall_key();
            if device.shown.contains(&id)
                || item.is_imported()
                || world.is_old(id)
                || !log.sees(&device.user, item)
                || log.recalled.contains(&key)
                || world
                    .numbers
                    .values()
                    .any(|of| amendments::is_hidden(&log.items, &[(0, of.clone())], &device.user, item))
            {
                continue;
            }
            let conversation = message.conversation(&device.user);
            if device.gaps.iter().any(|(of, since)| *of == conversation && *since <= id) {
                continue;
            }
            let accepted = world.accepted.get(&id);
            // A device gets everything since its first cursor, and older unread messages.
            let is_new = device.since.is_some_and(|since| accepted.is_some_and(|message| message.at > since));
            let copies = accepted.map_or(&[][..], |accepted| &accepted.items);
            let read = world.read.get(&(device.user.clone(), conversation));
            let was_read = read.is_some_and(|read| copies.iter().any(|copy| read.covers(*copy)));
            let is_unread = message.from != device.user && !was_read && !world.recalled.contains(&key);
            if !is_new && !is_unread {
                continue;
            }
            let known = accepted.and_then(|accepted| accepted.known.as_ref());
            let uncertain = |change: &Joined| {
                let (user, group, at, _) = change;
                *user == device.user
                    && *group == message.to
                    && *at <= message.at
                    && !known.is_some_and(|known| known.contains(change))
            };
            if message.kind == Kind::Group && world.changes.iter().any(uncertain) {
                // It was sent while the user joined or left. The user finds it in the history.
                continue;
            }
            if message.kind == Kind::Group && is_in_history_only(world, &device.user, &message.to, message.at)
            {
                continue;
            }
            return Err(format!(
                "{} never got {id} from {:?} to {}, {:?} at {}, new {is_new}, unread {is_unread}, since {:?}, copies {copies:?}",
                device.name, message.from, message.to, item.id, message.at, device.since
            ));
        }
    }
    Ok(())
}

/// Whether the group was dismissed after a message, or the user has left it and more groups than a node looks at.
fn is_in_history_only(world: &World, user: &UserKey, group: &Arc<str>, at: Timestamp) -> bool {
    let leaves = || world.changes.iter().filter(|(of, _, _, joined)| of == user && !joined);
    let has_left = leaves().any(|(_, of, left, _)| of == group && *left > at);
    let groups: BTreeSet<_> = leaves().map(|(_, of, ..)| of).collect();
    world.dismissed.get(group).is_some_and(|dismissed| *dismissed > at)
        || has_left && groups.len() > RECENTLY_LEFT
}
