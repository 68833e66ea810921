//! Reads the lists: each user's groups, users by name, and the newest rows of conversations. Each read is one
//! statement.

use super::{
    Postgres, USER_NAMES,
    error::malformed,
    read::{bounded, sql_order},
};
use crate::codec::{self, Between, Decoded, GROUPS, HISTORY};
use hongyan_core::{
    model::{ConversationId, UserKey},
    store::{GroupOf, HistoryRow, Result, ScanOrder, Seq},
};
use std::sync::Arc;
use tokio_postgres::Row as SqlRow;

impl Postgres {
    pub(super) fn listed_groups(
        &self,
        user: &UserKey,
        (from, end): Between,
        order: ScanOrder,
        limit: usize,
    ) -> Result<Vec<GroupOf>> {
        let order = sql_order(order);
        // `user_groups` has one row per user and group, and `sort` is its key in the user's lists. The
        // subquery concatenates the last nine bytes (time and direction) of each join and leave of that
        // group.
        let sql = format!(
            "select sort, (select string_agg(substring(key from length(key) - 8), '') from groups \
                where key > listed.key and key <= listed.key || $4) \
             from user_groups listed where sort > $1 and sort < $2 order by sort {order} limit $3"
        );
        let last = &[u8::MAX; codec::CHANGE_LEN][..];
        let found = self.query(&sql, &[&from, &end, &bounded(limit), &last])?;

        let group = |row: &SqlRow| {
            let (kind, group) = codec::read_list_key(user, row.get(0))?;
            let changes = codec::read_changes(row.get::<_, Option<&[u8]>>(1).unwrap_or_default())?;
            Ok(GroupOf { kind, group, changes })
        };
        found.iter().map(group).collect::<Decoded<_>>().map_err(|error| malformed(GROUPS, error))
    }

    pub(super) fn listed_names(
        &self,
        (from, end): Between,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Arc<str>)>> {
        let sql = "select value from user_names where value > $1 and value < $2 order by value limit $3";
        let found = self.query(sql, &[&from, &end, &bounded(limit)])?;
        let names = found.iter().map(|row| codec::read_name_key(row.get(0))).collect::<Decoded<_>>();
        names.map_err(|error| malformed(USER_NAMES, error))
    }

    /// Returns the last `limit` rows of each conversation, newest first. `table` is `history` or
    /// `second_rows`.
    pub(super) fn last_rows(
        &self,
        table: &str,
        conversations: &[ConversationId],
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<Vec<HistoryRow>>> {
        if conversations.is_empty() {
            return Ok(Vec::new());
        }
        // Each element of an array is a key followed by its value. From byte 33 on, the key is the position
        // of the item in the log. The limit is a literal instead of a parameter, so that the query planner
        // can use it in its estimates.
        let sql = format!(
            "select array(select key || value from only {table} \
                where key >= id and key <= id || $2 and substring(key from 33) <= $3 order by key desc limit {limit}) \
             from unnest($1) with ordinality asked(id, place) order by place"
        );
        let ids: Vec<_> = conversations.iter().map(|id| id.0.to_be_bytes().to_vec()).collect();
        // After the conversation, a key has a message id and a position.
        let greatest_suffix = &[u8::MAX; codec::HISTORY_KEY_LEN - size_of::<u128>()][..];
        let found = self.query(&sql, &[&ids, &greatest_suffix, &&upto.to_be_bytes()[..]])?;

        let decode = |bytes: &[u8]| {
            let (key, value) = bytes.split_at(bytes.len().min(codec::HISTORY_KEY_LEN));
            codec::read_history(key, value)
        };
        let page = |row: &SqlRow| row.get::<_, Vec<&[u8]>>(0).into_iter().map(decode).collect();
        found.iter().map(page).collect::<Decoded<_>>().map_err(|error| malformed(HISTORY, error))
    }
}
