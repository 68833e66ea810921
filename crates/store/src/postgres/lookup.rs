//! Reads what the index needs to know while it plans a batch.

use super::{
    error::malformed,
    run,
    session::{Error, Session},
    tail,
};
use crate::codec::{self, FACTS, HISTORY, NOTES};
use hongyan_core::{
    log::{Body, Fact, FactKey, GroupKey, Item, RecallKey},
    model::{ConversationId, MessageId},
    store::{Lookup, Note, Result, Row, Seq},
};
use std::{
    cell::RefCell,
    collections::{HashMap, HashSet},
    ops::RangeInclusive,
    sync::Arc,
};
use tokio::runtime::Runtime;

/// Index lookups for one batch. Most are prefetched. Messages that the batch recalls are fetched on demand.
pub(super) struct Tables<'a> {
    runtime: &'a Runtime,
    /// The connection that holds the lock. Lookups use it to avoid the idle transaction timeout.
    session: RefCell<&'a mut Session>,
    /// Keys and values of facts.
    facts: HashMap<Vec<u8>, Fact>,
    /// Keys of recalled messages.
    recalled: HashSet<Vec<u8>>,
}

impl Lookup for Tables<'_> {
    fn rows(&self, conversation: ConversationId, ids: RangeInclusive<MessageId>) -> Result<Vec<Row>> {
        let [from, upto] = [(*ids.start(), 0), (*ids.end(), Seq::MAX)]
            .map(|(id, seq)| codec::history_key(conversation, id, seq).to_vec());
        let sql = "select key, value from only history where key >= $1 and key <= $2 order by key";
        let found = run(self.runtime, self.session.borrow_mut().query(sql, &[&from, &upto]))?;
        let rows = found.iter().map(|row| codec::read_history(row.get(0), row.get(1)));
        rows.map(|row| row.map(|(_, row)| row).map_err(|error| malformed(HISTORY, error))).collect()
    }

    fn item(&self, seq: Seq) -> Result<Option<Arc<Item>>> {
        run(self.runtime, tail::item_at(&mut self.session.borrow_mut(), seq))
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        Ok(self.facts.get(&encoded(key)).cloned())
    }

    fn note(&self, note: &Note) -> Result<Option<Seq>> {
        let sql = "select value from notes where key = $1";
        let found = run(self.runtime, self.session.borrow_mut().query(sql, &[&note.0]))?;
        found
            .first()
            .map(|row| codec::read_seq(row.get(0)).map_err(|error| malformed(NOTES, error)))
            .transpose()
    }

    fn is_recalled(&self, message: &RecallKey) -> Result<bool> {
        Ok(self.recalled.contains(&codec::recall_key(message)[..]))
    }
}

pub(super) fn encoded(key: &FactKey) -> Vec<u8> {
    let mut bytes = Vec::new();
    codec::fact_key(&mut bytes, key);
    bytes
}

/// The fact that the index will ask for.
fn fact_of(item: &Arc<Item>) -> Option<Vec<u8>> {
    match &item.body {
        Body::Fact(key, _) => Some(encoded(key)),
        Body::Read(mark) if !mark.conversation.kind.is_between_two() => {
            let group = mark.user.sibling(&mark.conversation.target).ok()?;
            let group = GroupKey::new(mark.conversation.kind, group);
            Some(encoded(&FactKey::ReadUpto(group, mark.user.id().into())))
        }
        _ => None,
    }
}

/// Reads what the index needs to know about some items.
pub(super) async fn look_up<'a>(
    runtime: &'a Runtime,
    session: &'a mut Session,
    items: &[Arc<Item>],
    newest_recall: MessageId,
) -> Result<Tables<'a>, Error> {
    let (mut known, mut recalled) = (HashMap::new(), HashSet::new());
    let facts: Vec<_> = items.iter().filter_map(fact_of).collect();
    if !facts.is_empty() {
        for row in
            session.query("select key, value from facts where key = any($1::bytea[])", &[&facts]).await?
        {
            let fact = codec::read_fact(row.get(1)).map_err(|error| malformed(FACTS, error))?;
            known.insert(row.get(0), fact);
        }
    }
    // Messages that are newer than the newest recall cannot have been recalled.
    let messages = items.iter().filter_map(|item| item.sought_recall()).filter(|key| key.0 <= newest_recall);
    let messages: Vec<_> = messages.map(|key| codec::recall_key(&key).to_vec()).collect();
    if !messages.is_empty() {
        let found =
            session.query("select key from recalls where key = any($1::bytea[])", &[&messages]).await?;
        recalled.extend(found.iter().map(|row| row.get(0)));
    }
    Ok(Tables { runtime, session: RefCell::new(session), facts: known, recalled })
}
