//! Tests of imported messages.

use super::{Author, Provider, append, every, history, inbox, private, text};
use crate::{
    log::{Body, Item},
    model::{Kind, Message, OldId, Timestamp},
    store::{Note, Seq, Store, What, expire},
};
use std::sync::Arc;

impl Author {
    /// An imported message from ann to bo. Its text is its old id.
    fn imported(&mut self, ms: u64, id: &str, change: fn(&mut Message)) -> Arc<Item> {
        let template = Author::new(0).message("ann", Kind::Private, "bo", ms, id);
        let cid = OldId::of("app", id).cid(private("ann", "bo"), Timestamp::from_millis(ms), 0);
        let mut message = Message { cid, ..template.message().unwrap().clone() };
        change(&mut message);
        self.item(Body::Message(message))
    }
}

fn position(store: &dyn Store, id: &str) -> Option<Seq> {
    store.notes_of(&[Note::imported(OldId::of("app", id), private("ann", "bo"))]).unwrap()[0]
}

/// Imported messages are apart from others, are found by their old ids, and are recalled and deleted like
/// others.
pub fn imported_messages_have_rows_of_their_own(provider: &mut impl Provider) {
    let (store, mut east, conversation) = (provider.create(every(1)), Author::new(1), private("ann", "bo"));
    let now = 90_000_000;
    append(&store, now, &[east.message("bo", Kind::Private, "ann", now, "new")]);
    let old =
        [(1_000, "a"), (9_000_000, "b"), (9_000_001, "c")].map(|(ms, id)| east.imported(ms, id, |_| {}));
    append(&store, now, &old);
    let store = provider.reopen(store);
    assert_eq!(history(&store, conversation), [(1, What::Message)]);
    assert_eq!(history(&store, conversation.imported()), [2, 3, 4].map(|seq| (seq, What::Message)));
    assert_eq!(inbox(&store, "bo")[1..], [2, 3, 4].map(|seq| (seq, What::Imported)));
    assert_eq!(
        [position(&store, "a"), position(&store, "c"), position(&store, "d")],
        [Some(2), Some(4), None]
    );

    append(&store, now, &[east.imported(9_000_000, "b", Message::blank), east.recall(&old[2], now)]);
    // Another node has imported it, too.
    append(&store, now, &[Author::new(2).imported(9_000_000, "b", |_| {})]);
    assert_eq!([2, 3, 4, 7].map(|seq| text(&store, seq).unwrap()), ["a", "{}", "{}", "{}"]);
    // Copies from other inputs have other ranks or times. A recall erases those before it, in its batch and
    // after it.
    let [mut west, mut north] = [3, 4].map(Author::new);
    let later: fn(&mut Message) = |message| message.cid.0 += 1 << 64;
    append(&store, now, &[west.imported(9_000_002, "d", later), west.imported(9_000_002, "e", later)]);
    let latest: fn(&mut Message) = |message| message.cid.0 += 2 << 64;
    append(
        &store,
        now,
        &[north.imported(9_000_002, "d", latest), east.imported(9_000_007, "d", Message::blank)],
    );
    append(&store, now, &[north.imported(9_000_005, "c", later)]);
    assert_eq!([8, 9, 10, 12].map(|seq| text(&store, seq).unwrap()), ["{}", "e", "{}", "{}"]);

    while expire(&store, Timestamp::from_millis(2_000), u64::MAX, 9).unwrap() {}
    assert_eq!([position(&store, "a"), position(&store, "c")], [None, Some(12)]);
    assert_eq!(history(&store, conversation.imported()).len(), 9);
    while store.trim(Timestamp::from_millis(now + 1), 9).unwrap() {}
    assert_eq!([position(&store, "b"), position(&store, "c")], [None, None]);
    assert_eq!(history(&store, conversation.imported()), []);
    assert_eq!(inbox(&store, "bo"), []);
}
