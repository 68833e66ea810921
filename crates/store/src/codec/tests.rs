use super::{
    keys::{GROUP_SETTINGS, MEMBER_SETTINGS},
    *,
};
use hongyan_core::{
    log::{ConversationSetting, FactKey, GroupKey, ItemId, Priority, Series},
    model::{ConversationId, Flags, Kind, MessageId, NodeId, Timestamp, UserId},
    store::{Change, Row, What, conformance},
};
use proptest::{collection::vec, prelude::*, sample::select};
use std::time::Duration;

const WHATS: [What; 7] =
    [What::Message, What::Late, What::Recall, What::Read, What::Receipt, What::Amendment, What::Imported];

fn row() -> impl Strategy<Value = Row> {
    let item = (any::<[u32; 2]>(), any::<bool>(), any::<u64>());
    (any::<[u64; 3]>(), item, any::<u128>(), any::<u128>(), select(&WHATS[..]), any::<u8>()).prop_map(
        |([seq, sender, at], ([node, epoch], facts, number), conversation, message, what, flags)| Row {
            seq,
            item: ItemId { series: Series { node: NodeId(node), epoch, facts }, number },
            conversation: ConversationId(conversation),
            message: MessageId(message),
            what,
            flags: Flags(flags),
            sender,
            at: Timestamp(at),
        },
    )
}

proptest! {
    #[test]
    fn rows_decode_to_what_was_encoded(
        row in row(),
        ms in 0..1_u64 << 48,
        user in any::<u128>(),
        own in any::<bool>(),
    ) {
        let mut value = Vec::new();
        for id in [row.message, row.message.with_time(Timestamp::from_millis(ms))] {
            history_value(&mut value, id, &row);
            let key = history_key(row.conversation, id, row.seq);
            prop_assert_eq!(read_history(&key, &value), Ok((id, row.clone())));
        }
        let user = UserId(user);
        let row = Row { sender: if own { user.short() } else { row.sender }, ..row };
        inbox_value(&mut value, user.short(), &row);
        prop_assert_eq!(read_inbox(&inbox_key(user, row.seq), &value), Ok(row));
    }

    #[test]
    fn records_decode_to_what_was_encoded(rows in vec((row(), any::<u128>(), 0..32_u8), 0..6)) {
        let changes = rows.into_iter().flat_map(|(row, user, chosen)| {
            let all = [
                Change::History(row.message, row.clone()),
                Change::Inbox(UserId(user), row.clone()),
                Change::HistoryDeleted(row.conversation, row.message, row.seq),
                Change::Inbox(UserId(!user), row.clone()),
                Change::InboxDeleted(UserId(user), row.seq),
            ];
            all.into_iter().enumerate().filter(move |(bit, _)| chosen >> bit & 1 == 1)
        });
        let changes: Vec<_> = changes.filter_map(|(_, change)| ListChange::from_change(&change)).collect();
        let record = record_value(&changes);
        for len in 0..record.len() {
            prop_assert_ne!(read_record(&record[..len]), Ok(changes.clone()));
        }
        prop_assert_eq!(read_record(&record), Ok(changes));
    }

    #[test]
    fn any_bytes_are_accepted(key in vec(any::<u8>(), 0..60), value in vec(any::<u8>(), 0..200)) {
        let _ = (read_history(&key, &value), read_inbox(&key, &value), read_log(&value), read_checkpoint(&key, &value));
        let _ = (read_state(&value), read_fact_key(&key), read_member(&key), read_last_batch(&value));
        let _ = (read_record(&value), read_record_key(&key));
        let _ = (read_header(&value), read_fact(&value), read_changes(&value), read_name_key(&key), second_key(&key));
        let _ = (read_list_key(&conformance::user("a"), &key), list_key(&key, (Timestamp(1), false)));
    }

    #[test]
    fn numbers_and_differences_decode(from in any::<u64>(), value in any::<u64>()) {
        let mut out = Vec::new();
        put_varint(&mut out, value);
        put_difference(&mut out, from, value);
        let mut reader = Reader(&out);
        prop_assert_eq!((reader.varint(), reader.difference(from)), (Ok(value), Ok(value)));
        prop_assert_eq!(reader.end(), Ok(()));
    }

    #[test]
    fn fact_keys_sort_like_facts(
        names in vec(select(&["a", "ab", "b", "鸿", "~"][..]), 4),
        kinds in vec(0..33_usize, 2),
    ) {
        let group = |key| GroupKey::new(Kind::Group, key);
        let key = |kind: usize, name: &str, other: &str| {
            let user = conformance::user(name);
            match kind {
                0 => FactKey::Banned(user),
                1 => FactKey::TokensBefore(user),
                2 => FactKey::Blocked(user, other.into()),
                3 => FactKey::Name(user),
                4 => FactKey::Portrait(user),
                5 => FactKey::Registered(user),
                6..16 => FactKey::Group(GROUP_SETTINGS[kind - 6], group(user)),
                16..21 => FactKey::Member(MEMBER_SETTINGS[kind - 16], group(user), other.into()),
                21 => FactKey::MutedInAll(Kind::Chatroom, user),
                22 => FactKey::Conversation(ConversationSetting::Pinned, user, Kind::Group, other.into()),
                23 => FactKey::Attribute(group(user), other.into()),
                24 => FactKey::Class(Priority::High, user),
                25 => FactKey::Group(GROUP_SETTINGS[10], group(user)),
                26 => FactKey::Level(name.len() as u32 * 200),
                27 => FactKey::Forgotten(NodeId(name.len() as u32 * 200)),
                28 => FactKey::Invited(user, other.into(), name.into()),
                29 => FactKey::Record(hongyan_core::log::Table::stored(other.len() as u8), user, other.into()),
                30 => FactKey::Record(hongyan_core::log::Table::stored(1), user, "".into()),
                31 => FactKey::Member(MEMBER_SETTINGS[5], group(user), other.into()),
                _ => FactKey::ReadUpto(group(user), other.into()),
            }
        };
        let keys = [key(kinds[0], names[0], names[1]), key(kinds[1], names[2], names[3])];
        let bytes = [0, 1].map(|i| {
            let mut out = Vec::new();
            fact_key(&mut out, &keys[i]);
            out
        });
        prop_assert_eq!(bytes[0].cmp(&bytes[1]), keys[0].cmp(&keys[1]));
        prop_assert_eq!(read_fact_key(&bytes[0]), Ok(keys[0].clone()));
    }
}

#[test]
fn rows_of_a_message_are_small() {
    let now = 1_800_000_000_000;
    let message = conformance::Author::new(7).message("ann", Kind::Private, "bo", now, "hi");
    // The node has run for a day.
    let started = now - 86_400_000;
    let series = Series { epoch: (started / 1_000) as u32, ..message.id.series };
    let id = ItemId { series, number: started * 1_000 };
    let about = message.concerned();
    let row = Row {
        seq: 9,
        item: id,
        conversation: about.conversation,
        message: about.message,
        what: What::Message,
        flags: Flags(3),
        sender: about.user.short(),
        at: Timestamp::from_millis(now).plus(Duration::from_secs(1)),
    };
    let mut value = Vec::new();
    history_value(&mut value, row.message, &row);
    assert_eq!(value.len(), 24);
    let sizes = [about.user, about.other.unwrap()].map(|user| {
        inbox_value(&mut value, user.short(), &row);
        value.len()
    });
    assert_eq!(sizes, [48, 56]);
}

#[test]
fn damaged_headers_are_recognised() {
    let id = BatchId { number: 7, at: Timestamp(8), seq: 9 };
    let header = BatchHeader { id, before: std::array::from_fn(|i| i as u64) };
    let value = header_value(&header);
    assert_eq!(read_header(&value), Ok(header));
    assert_eq!(read_last_batch(&last_batch_value(id)), Ok(id));
    for place in 0..HEADER_LEN {
        let mut damaged = value;
        damaged[place] ^= 1;
        assert!(read_header(&damaged).is_err());
    }
}
