//! Builds the segment of a new part in memory.

use crate::{Result, grams};
use tantivy::{
    IndexSettings, SingleSegmentIndexWriter, TantivyDocument,
    directory::RamDirectory,
    schema::{FAST, Field, IndexRecordOption, NumericOptions, Schema, TextFieldIndexing, TextOptions},
    tokenizer::TokenizerManager,
};

// The fields, in the order of `schema`.
pub(crate) const TEXT: Field = Field::from_field_id(0);
pub(crate) const KEYS: Field = Field::from_field_id(1);
/// The columns follow them.
pub(crate) const COLUMNS: [&str; 3] = ["seq", "time", "at"];
/// Determines the initial size of the table of terms, in bytes.
const MEMORY: usize = 4 << 20;

/// What the index knows of a message or an edit. The text itself is not stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Document {
    /// Its position in the log.
    pub seq: u64,
    /// The time by which results are ordered.
    pub time: u64,
    /// The time to which a [`Scope`](crate::Scope) applies.
    pub at: u64,
    /// Hashes of its conversation, its sender and the like.
    pub keys: Vec<u64>,
    /// The text, in the same normal form as the words of queries.
    pub text: String,
}

/// Collects documents for [`Index::add`](crate::Index::add).
pub struct Builder {
    writer: SingleSegmentIndexWriter,
    directory: RamDirectory,
    is_empty: bool,
}

/// A finished segment.
pub(crate) struct Built {
    pub index: tantivy::Index,
    pub directory: RamDirectory,
}

fn schema() -> Schema {
    let indexing = TextFieldIndexing::default()
        .set_tokenizer(grams::NAME)
        .set_fieldnorms(false)
        .set_index_option(IndexRecordOption::Basic);
    let mut schema = Schema::builder();
    schema.add_text_field("text", TextOptions::default().set_indexing_options(indexing));
    schema.add_u64_field("keys", NumericOptions::default().set_indexed());
    for name in COLUMNS {
        schema.add_u64_field(name, FAST);
    }
    schema.build()
}

pub(crate) fn settings() -> IndexSettings {
    IndexSettings { docstore_compress_dedicated_thread: false, ..IndexSettings::default() }
}

impl Builder {
    /// An empty one.
    ///
    /// # Errors
    /// If the library fails.
    pub fn new() -> Result<Self> {
        let (tokenizers, directory) = (TokenizerManager::default(), RamDirectory::create());
        tokenizers.register(grams::NAME, grams::Grams::default());
        let index = tantivy::Index::builder().schema(schema()).settings(settings()).tokenizers(tokenizers);
        let writer = index.single_segment_index_writer(directory.clone(), MEMORY)?;
        Ok(Self { writer, directory, is_empty: true })
    }

    /// Adds a document.
    ///
    /// # Errors
    /// If the library fails.
    pub fn add(&mut self, document: &Document) -> Result<()> {
        let mut fields = TantivyDocument::new();
        fields.add_text(TEXT, &document.text);
        for key in &document.keys {
            fields.add_u64(KEYS, *key);
        }
        for (field, value) in (KEYS.field_id() + 1..).zip([document.seq, document.time, document.at]) {
            fields.add_u64(Field::from_field_id(field), value);
        }
        self.is_empty = false;
        Ok(self.writer.add_document(fields)?)
    }

    /// The memory that it uses, in bytes.
    #[must_use]
    pub fn memory(&self) -> usize {
        self.writer.mem_usage()
    }

    /// `None` without documents.
    pub(crate) fn finish(self) -> Result<Option<Built>> {
        if self.is_empty {
            return Ok(None);
        }
        Ok(Some(Built { index: self.writer.finalize()?, directory: self.directory }))
    }
}
