//! Nodes store a message, its recall and the records of its use in any order.

use super::*;
use crate::{
    log::{Fact, Recall, RecallMarks},
    model::Message,
    read::Position,
    store::{
        Batch, Indexer, Intercepted, MemoryStore, Store as _,
        conformance::{Author, user},
    },
};
use std::sync::atomic::{AtomicUsize, Ordering};

const FILE: Id = 7;

/// A node that follows each item as soon as it has stored it.
struct Node {
    store: MemoryStore,
    end: Position,
    author: Author,
    /// `None` if the node does not know the file.
    uploader: Option<UserKey>,
}

impl Node {
    fn new(id: u32) -> Self {
        Self {
            store: MemoryStore::new(Indexer::default()),
            end: Position::default(),
            author: Author::new(id),
            uploader: Some(user("ann")),
        }
    }

    fn view(&self) -> View<'_> {
        View { store: &self.store, end: &self.end }
    }

    fn append(&mut self, item: Arc<Item>) {
        let state = self.store.append(&Batch { items: vec![item], ..Batch::default() }).unwrap().state;
        self.end = Position { seq: state.seq, vector: state.vector.into() };
    }

    fn write(&mut self, revisions: Vec<Revision>) -> Vec<Arc<Item>> {
        let fact = |of: Revision| Body::Fact(of.key, Fact { at: of.replaces.next(), value: Some(of.value) });
        let facts: Vec<_> = revisions.into_iter().map(|of| self.author.item(fact(of))).collect();
        facts.iter().for_each(|fact| self.append(fact.clone()));
        facts
    }

    /// Stores items, and returns the facts that the node writes because of them.
    fn receive(&mut self, items: &[Arc<Item>]) -> Vec<Arc<Item>> {
        let mut written = Vec::new();
        for item in items {
            self.append(item.clone());
            for link in links(self.view(), item).unwrap() {
                written
                    .extend(self.write(link.revisions(self.view(), self.uploader.as_ref(), true).unwrap()));
            }
            for key in of_file(self.view(), &user("ann"), FILE).unwrap() {
                let (_, revision) = key.check(self.view()).unwrap().unwrap();
                written.extend(self.write(revision.into_iter().collect()));
            }
        }
        written
    }

    fn statuses(&self) -> Vec<Status> {
        of_user(self.view(), &user("ann"), FILE)
            .unwrap()
            .into_iter()
            .map(|record| record.value.status)
            .collect()
    }
}

fn photo(from: &str) -> Arc<Item> {
    let content = format!(r#"{{"imageUri":"/v1/files/{FILE:032x}"}}"#);
    let text = Author::new(8).message(from, Kind::Private, "bo", 1_000, &content);
    let message = Message { class: "RC:ImgMsg".into(), ..text.message().unwrap().clone() };
    Author::new(8).item(Body::Message(message))
}

fn deletion(message: &Item) -> Arc<Item> {
    let Body::Recall(recall) = Author::new(9).recall(message, 2_000).body.clone() else { unreachable!() };
    let marks = RecallMarks { admin: true, ..RecallMarks::default() };
    Author::new(9).item(Body::Recall(Recall { marks, ..recall }))
}

#[test]
fn the_order_of_a_message_its_deletion_and_its_records_does_not_matter() {
    let message = photo("ann");
    let records = Node::new(1).receive(std::slice::from_ref(&message));
    let steps = [vec![deletion(&message)], vec![message], records];

    for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
        let mut node = Node::new(2);
        for step in order {
            node.receive(&steps[step]);
        }
        assert_eq!(node.statuses(), [Status::Moderated], "{order:?}");
    }
}

#[test]
fn a_node_that_is_behind_does_not_undo_a_recall() {
    let message = photo("ann");
    let mut east = Node::new(1);
    let mut west = Node::new(2);
    let of_east = east.receive(&[message.clone(), Author::new(9).recall(&message, 2_000)]);
    let of_west = west.receive(&[message]);
    assert_eq!(west.statuses(), [Status::Shown]);

    assert_eq!(east.receive(&of_west), []);
    west.receive(&of_east);
    assert_eq!(east.statuses(), [Status::Ended]);
    assert_eq!(west.statuses(), [Status::Ended]);
}

#[test]
fn a_node_that_lacks_the_file_records_its_recall() {
    let message = photo("ann");
    let mut west = Node { uploader: None, ..Node::new(2) };
    let records = west.receive(&[message.clone(), Author::new(9).recall(&message, 2_000)]);

    let mut east = Node::new(1);
    east.receive(&records);
    assert_eq!(east.statuses(), [Status::Ended]);
}

#[test]
fn the_message_of_another_user_is_a_use_of_that_user() {
    let mut node = Node::new(1);
    let written = node.receive(&[photo("eve")]);

    let uses = of_file(node.view(), &user("ann"), FILE).unwrap();
    assert_eq!(uses.iter().map(|key| key.owner.clone()).collect::<Vec<_>>(), [user("eve")]);
    assert_eq!(uses[0].records(node.view()).unwrap().len(), written.len());
}

#[test]
fn the_fate_of_a_recalled_file_needs_no_read_of_its_copies() {
    let reads_with = |copiers: u32| {
        let message = photo("ann");
        let mut node = Node::new(1);
        node.receive(&[message.clone(), Author::new(9).recall(&message, 2_000)]);
        for number in 0..copiers {
            let link = links(node.view(), &photo(&format!("copier{number}"))).unwrap().remove(0);
            node.write(link.revisions(node.view(), Some(&user("ann")), true).unwrap());
        }
        assert_eq!(of_file(node.view(), &user("ann"), FILE).unwrap().len(), 1 + copiers as usize);

        let reads = Arc::new(AtomicUsize::new(0));
        let counter = reads.clone();
        let store = Intercepted::new(node.store, move |_| {
            counter.fetch_add(1, Ordering::Relaxed);
            Ok(())
        });
        let view = View { store: &store, end: &node.end };
        assert_eq!(fate_of(view, Standing::Tracked, &user("ann"), FILE).unwrap(), Some(Cause::Unused));
        reads.load(Ordering::Relaxed)
    };
    assert_eq!(reads_with(20), reads_with(0));
}
