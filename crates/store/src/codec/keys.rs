//! Encodes and decodes the keys of both stores. The [parent module](super) has a table of their layouts.

use super::{CHANGE_LEN, Decoded, Malformed, Reader, utf8};
use hongyan_core::{
    log::{
        ConversationSetting, FactKey, GroupKey, GroupSetting, MemberSetting, Membership, Priority, RecallKey,
        Table,
    },
    model::{ConversationId, Kind, MessageId, NodeId, Timestamp, UserId, UserKey},
    store::Seq,
};
use std::sync::Arc;

/// Longest key that the engine accepts, in bytes.
pub(crate) const MAX_KEY: usize = u16::MAX as usize;

pub(crate) fn history_key(conversation: ConversationId, id: MessageId, seq: Seq) -> [u8; 40] {
    let mut key = [0; 40];
    key[..16].copy_from_slice(&conversation.0.to_be_bytes());
    key[16..32].copy_from_slice(&id.0.to_be_bytes());
    key[32..].copy_from_slice(&seq.to_be_bytes());
    key
}

pub(crate) fn read_history_key(key: &[u8]) -> Decoded<(ConversationId, MessageId, Seq)> {
    let mut reader = Reader(key);
    let parts = (ConversationId(reader.u128()?), MessageId(reader.u128()?), reader.u64()?);
    reader.end()?;
    Ok(parts)
}

/// Sorted by message, so that the last key is that of the newest recalled message.
pub(crate) fn recall_key(recalled: &RecallKey) -> [u8; 48] {
    let (message, conversation, sender) = recalled;
    let mut key = [0; 48];
    key[..16].copy_from_slice(&message.0.to_be_bytes());
    key[16..32].copy_from_slice(&conversation.0.to_be_bytes());
    key[32..].copy_from_slice(&sender.0.to_be_bytes());
    key
}

pub(crate) fn inbox_key(user: UserId, seq: Seq) -> [u8; 24] {
    let mut key = [0; 24];
    key[..16].copy_from_slice(&user.0.to_be_bytes());
    key[16..].copy_from_slice(&seq.to_be_bytes());
    key
}

pub(crate) fn read_inbox_key(key: &[u8]) -> Decoded<(UserId, Seq)> {
    let mut reader = Reader(key);
    let parts = (UserId(reader.u128()?), reader.u64()?);
    reader.end()?;
    Ok(parts)
}

pub(crate) fn read_seq(key: &[u8]) -> Decoded<Seq> {
    key.try_into().map(u64::from_be_bytes).map_err(|_| Malformed("a key has the wrong length"))
}

pub(crate) fn summary_key(user: UserId, conversation: ConversationId) -> [u8; 32] {
    let mut key = [0; 32];
    key[..16].copy_from_slice(&user.0.to_be_bytes());
    key[16..].copy_from_slice(&conversation.0.to_be_bytes());
    key
}

/// The conversation in a key of `summaries`. `None` for the row with the user's position.
pub(crate) fn read_summary_key(key: &[u8]) -> Option<ConversationId> {
    Some(ConversationId(u128::from_be_bytes(key.get(16..)?.try_into().ok()?)))
}

/// The first byte of the key of a fact. Tags are in the order of the variants, so keys sort like [`FactKey`].
mod tag {
    pub const BANNED: u8 = 1;
    pub const TOKENS_BEFORE: u8 = 2;
    pub const BLOCKED: u8 = 3;
    pub const NAME: u8 = 4;
    pub const PORTRAIT: u8 = 5;
    pub const REGISTERED: u8 = 6;
    pub const GROUP: u8 = 7;
    pub const MEMBER: u8 = 8;
    pub const MUTED_IN_ALL: u8 = 9;
    pub const CONVERSATION: u8 = 10;
    pub const ATTRIBUTE: u8 = 11;
    pub const CLASS: u8 = 12;
    pub const READ_UPTO: u8 = 13;
    pub const LEVEL: u8 = 14;
    pub const FORGOTTEN: u8 = 15;
    pub const INVITED: u8 = 16;
    pub const RECORD: u8 = 17;
}

/// Writes the key of a fact to `out`: its tag, settings and kinds as one byte each, and then its ids.
pub(crate) fn fact_key(out: &mut Vec<u8>, key: &FactKey) {
    out.clear();
    match key {
        FactKey::Banned(_) => out.push(tag::BANNED),
        FactKey::TokensBefore(_) => out.push(tag::TOKENS_BEFORE),
        FactKey::Blocked(..) => out.push(tag::BLOCKED),
        FactKey::Name(_) => out.push(tag::NAME),
        FactKey::Portrait(_) => out.push(tag::PORTRAIT),
        FactKey::Registered(_) => out.push(tag::REGISTERED),
        FactKey::Group(setting, group) => out.extend([tag::GROUP, *setting as u8, group.kind.number()]),
        FactKey::Member(setting, group, _) => out.extend([tag::MEMBER, *setting as u8, group.kind.number()]),
        FactKey::MutedInAll(kind, _) => out.extend([tag::MUTED_IN_ALL, kind.number()]),
        FactKey::Conversation(setting, ..) => out.extend([tag::CONVERSATION, *setting as u8]),
        FactKey::Attribute(group, _) => out.extend([tag::ATTRIBUTE, group.kind.number()]),
        FactKey::Class(priority, _) => out.extend([tag::CLASS, *priority as u8]),
        FactKey::ReadUpto(group, _) => out.extend([tag::READ_UPTO, group.kind.number()]),
        FactKey::Invited(..) => out.push(tag::INVITED),
        FactKey::Record(table, ..) => out.extend([tag::RECORD, table.number()]),

        // These have a number instead of ids.
        FactKey::Level(level) => return put_numbered(out, tag::LEVEL, *level),
        FactKey::Forgotten(node) => return put_numbered(out, tag::FORGOTTEN, node.0),
    }
    put_ids(out, key);
}

fn put_numbered(out: &mut Vec<u8>, tag: u8, number: u32) {
    out.push(tag);
    out.extend(number.to_be_bytes());
}

/// Appends the user or group of a fact, and each further id after a NUL.
fn put_ids(out: &mut Vec<u8>, key: &FactKey) {
    out.extend_from_slice(key.user().as_str().as_bytes());

    if let Some(second_id) = key.other() {
        out.push(0);
        if let FactKey::Conversation(_, _, kind, _) = key {
            out.push(kind.number());
        }
        out.extend_from_slice(second_id.as_bytes());
    }

    if let FactKey::Invited(_, _, discussion) = key {
        out.push(0);
        out.extend_from_slice(discussion.as_bytes());
    }
}

/// Decodes a [`fact_key`].
pub(crate) fn read_fact_key(key: &[u8]) -> Decoded<FactKey> {
    let mut reader = Reader(key);

    Ok(match reader.byte()? {
        tag::BANNED => FactKey::Banned(last_user(reader)?),
        tag::TOKENS_BEFORE => FactKey::TokensBefore(last_user(reader)?),
        tag::BLOCKED => {
            let (user, blocked) = user_and_other(reader)?;
            FactKey::Blocked(user, blocked.into())
        }
        tag::NAME => FactKey::Name(last_user(reader)?),
        tag::PORTRAIT => FactKey::Portrait(last_user(reader)?),
        tag::REGISTERED => FactKey::Registered(last_user(reader)?),
        tag::GROUP => {
            let setting = variant(&GROUP_SETTINGS, reader.byte()?)?;
            let kind = read_kind(reader.byte()?)?;
            FactKey::Group(setting, GroupKey { kind, key: last_user(reader)? })
        }
        tag::MEMBER => {
            let setting = variant(&MEMBER_SETTINGS, reader.byte()?)?;
            let (group, member) = group_and_other(reader)?;
            FactKey::Member(setting, group, member.into())
        }
        tag::MUTED_IN_ALL => FactKey::MutedInAll(read_kind(reader.byte()?)?, last_user(reader)?),
        tag::CONVERSATION => {
            let setting = variant(&CONVERSATION_SETTINGS, reader.byte()?)?;
            let (user, conversation) = user_and_other(reader)?;
            let (kind, target) = conversation.split_at_checked(1).ok_or(Malformed("a key is too short"))?;
            FactKey::Conversation(setting, user, read_kind(kind.as_bytes()[0])?, target.into())
        }
        tag::ATTRIBUTE => {
            let (group, name) = group_and_other(reader)?;
            FactKey::Attribute(group, name.into())
        }
        tag::CLASS => {
            let priority = variant(&[Priority::Low, Priority::High], reader.byte()?)?;
            FactKey::Class(priority, last_user(reader)?)
        }
        tag::READ_UPTO => {
            let (group, member) = group_and_other(reader)?;
            FactKey::ReadUpto(group, member.into())
        }
        tag::LEVEL => FactKey::Level(last_number(reader)?),
        tag::FORGOTTEN => FactKey::Forgotten(NodeId(last_number(reader)?)),
        tag::INVITED => {
            let (user, ids) = user_and_other(reader)?;
            let (invited, discussion) = ids.split_once('\0').ok_or(Malformed("a key has no separator"))?;
            FactKey::Invited(user, invited.into(), discussion.into())
        }
        tag::RECORD => {
            let table = Table::stored(reader.byte()?);
            let (owner, name) = user_and_other(reader)?;
            FactKey::Record(table, owner, name.into())
        }
        _ => return Err(Malformed("a fact of an unknown kind")),
    })
}

/// All settings, at the positions of their numbers.
pub(super) const GROUP_SETTINGS: [GroupSetting; 14] = [
    GroupSetting::Name,
    GroupSetting::Muted,
    GroupSetting::InvitationsClosed,
    GroupSetting::OpenHistory,
    GroupSetting::OpenHistories,
    GroupSetting::Created,
    GroupSetting::Closes,
    GroupSetting::ClosesIdle,
    GroupSetting::KeptAlive,
    GroupSetting::Stopped,
    GroupSetting::Dismissed,
    GroupSetting::SlowMode,
    GroupSetting::NeedsToken,
    GroupSetting::Subject,
];
pub(super) const MEMBER_SETTINGS: [MemberSetting; 6] = [
    MemberSetting::Muted,
    MemberSetting::MuteExempt,
    MemberSetting::Banned,
    MemberSetting::Stays,
    MemberSetting::Remark,
    MemberSetting::Role,
];
const CONVERSATION_SETTINGS: [ConversationSetting; 3] =
    [ConversationSetting::DoNotDisturb, ConversationSetting::Pinned, ConversationSetting::MarkedUnread];

fn variant<T: Copy>(all: &[T], number: u8) -> Decoded<T> {
    all.get(usize::from(number)).copied().ok_or(Malformed("a setting is unknown"))
}

fn read_kind(number: u8) -> Decoded<Kind> {
    Kind::from_number(u64::from(number)).ok_or(Malformed("a conversation of an unknown kind"))
}

/// The number at the end of a key.
fn last_number(rest: Reader<'_>) -> Decoded<u32> {
    rest.0.try_into().map(u32::from_be_bytes).map_err(|_| Malformed("a key has the wrong length"))
}

/// The user or group at the end of a key.
fn last_user(rest: Reader<'_>) -> Decoded<UserKey> {
    parse_user(utf8(rest.0)?)
}

fn parse_user(text: &str) -> Decoded<UserKey> {
    UserKey::parse(text).map_err(|_| Malformed("a key contains an invalid user"))
}

/// The user or group and the second id at the end of a key.
fn user_and_other<'a>(rest: Reader<'a>) -> Decoded<(UserKey, &'a str)> {
    let text = utf8(rest.0)?;
    // The first NUL is within the user, between the app key and the id.
    let (end, _) = text.match_indices('\0').nth(1).ok_or(Malformed("a key has no separator"))?;
    Ok((parse_user(&text[..end])?, &text[end + 1..]))
}

/// The group with its kind, and the second id, at the end of a key.
fn group_and_other<'a>(mut rest: Reader<'a>) -> Decoded<(GroupKey, &'a str)> {
    let kind = read_kind(rest.byte()?)?;
    let (key, second_id) = user_and_other(rest)?;
    Ok((GroupKey { kind, key }, second_id))
}

/// What the keys of all groups of `user` begin with.
pub(crate) fn groups_prefix(user: &UserKey) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0]].concat()
}

/// Keys of a join or leave in `groups` and `members`.
pub(crate) fn membership_keys(change: &Membership) -> [Vec<u8>; 2] {
    let at = change.at.0.to_be_bytes();
    let end = [&[0], &at[..], &[u8::from(change.joined)]].concat();
    let group = [&groups_prefix(&change.user), &[change.kind.number()][..], change.group.as_bytes(), &end];
    let member = [&change.conversation().0.to_be_bytes()[..], change.user.id().as_bytes(), &end];
    [group.concat(), member.concat()]
}

/// User, time, and whether the user joined, from the part of a key after the group's id.
pub(crate) fn read_member(rest: &[u8]) -> Decoded<(Arc<str>, Timestamp, bool)> {
    let (user, [_nul, at @ .., joined]) =
        rest.split_last_chunk::<{ 1 + CHANGE_LEN }>().ok_or(Malformed("a key is too short"))?;
    Ok((utf8(user)?.into(), Timestamp(u64::from_be_bytes(*at)), *joined == 1))
}
