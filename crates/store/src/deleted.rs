//! Which keyspaces have deleted content in their files, so that a purge can skip the others.
//!
//! For each kind of content, the keyspace `meta` has two *marks*: the number of the last batch (commit) that
//! deleted some, and the batch up to which it was purged. Without the second number, as after an upgrade, a
//! purge is needed.

use crate::{
    Embedded,
    append::Rows,
    codec::{self, FACT_LOG, FACTS, GROUPS},
    space::Purpose,
};
use hongyan_core::{
    log::{Body, Fact, FactKey, FactValue, Item},
    store::Result,
};

/// Key of a number in `meta`. It is 1 if each row of `log` has one version, or has a *replacement*: a row in
/// `fact_log` that readers prefer.
pub(crate) const SINGLE_VERSIONS_KEY: &[u8] = b"single versions";

/// A kind of content with texts of users.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    Messages,
    Facts,
}

impl Content {
    pub const ALL: [Self; 2] = [Self::Messages, Self::Facts];

    /// What the deletion of an item leaves in the files. `None` for records whose value is a version vector:
    /// they contain no text, and nodes replace them all the time.
    pub fn of(item: &Item) -> Option<Self> {
        match &item.body {
            Body::Fact(FactKey::Record(..), Fact { value: Some(FactValue::Vector(_)), .. }) => None,
            _ if item.id.series.facts => Some(Self::Facts),
            _ => Some(Self::Messages),
        }
    }

    /// The keyspaces that a purge merges completely. `fact_log` has the replacements of messages, and
    /// `groups` the list of names.
    pub const fn keyspaces(self) -> &'static [usize] {
        match self {
            Self::Messages => &[FACT_LOG],
            Self::Facts => &[FACT_LOG, FACTS, GROUPS],
        }
    }

    pub const fn deleted_key(self) -> &'static [u8] {
        match self {
            Self::Messages => b"deleted messages",
            Self::Facts => b"deleted facts",
        }
    }

    const fn purged_key(self) -> &'static [u8] {
        match self {
            Self::Messages => b"purged messages",
            Self::Facts => b"purged facts",
        }
    }
}

impl Embedded {
    fn read_mark(&self, key: &[u8]) -> Result<Option<u64>> {
        let value = self.meta.get(key).map_err(|error| self.read_error(error))?;
        let number = value.map(|value| codec::read_seq(&value)).transpose();
        number.map_err(|error| self.malformed(&self.meta, error))
    }

    pub(crate) fn needs_purge(&self, content: Content) -> Result<bool> {
        let purged = self.read_mark(content.purged_key())?;
        Ok(purged.is_none() || self.read_mark(content.deleted_key())? > purged)
    }

    /// Whether each table of `log` has only one version of each row. Up to format 7, a recall wrote a second
    /// version, so a table could contain both the recalled text and the blank message.
    pub(crate) fn has_single_versions(&self) -> Result<bool> {
        Ok(self.read_mark(SINGLE_VERSIONS_KEY)? == Some(1))
    }

    /// See [`Self::has_single_versions`].
    pub(crate) fn set_single_versions(&self) -> Result<()> {
        self.write_marks(|rows| rows.mark(SINGLE_VERSIONS_KEY, 1))
    }

    /// Records that what was deleted up to this batch has left the files.
    pub(crate) fn set_purged(&self, contents: &[Content], batch: u64) -> Result<()> {
        self.write_marks(|rows| contents.iter().for_each(|content| rows.mark(content.purged_key(), batch)))
    }

    /// Lets the next purge look at everything again.
    pub(crate) fn forget_purges(&self) -> Result<()> {
        self.write_marks(|rows| {
            Content::ALL.into_iter().for_each(|content| rows.deletes(content));
            rows.mark(SINGLE_VERSIONS_KEY, 0);
        })
    }

    fn write_marks(&self, add: impl FnOnce(&mut Rows<'_>)) -> Result<()> {
        let mut writer = self.writer.lock();
        let mut rows = Rows::without_new_items(self, &writer, 0);
        add(&mut rows);
        rows.commit(&mut writer, Purpose::Delete)
    }
}
