//! The embedded store passes the common tests of all stores.

use hongyan_core::store::{Indexer, conformance::Provider};
use hongyan_store::{Embedded, Options};

struct Directory {
    directory: tempfile::TempDir,
    options: Options,
}

impl Directory {
    fn new() -> Self {
        // A small memtable and buffer, so that tests read rows from tables, too.
        let options = Options { memtable: 64 << 10, buffer: 8 << 10, reserve: 0, ..Options::default() };
        Self { directory: tempfile::tempdir().unwrap(), options }
    }

    fn open(&self) -> Embedded {
        Embedded::open(self.directory.path().join("data"), &self.options).unwrap()
    }
}

impl Provider for Directory {
    type Store = Embedded;

    fn create(&mut self, indexer: Indexer) -> Embedded {
        self.options.indexer = indexer;
        self.open()
    }

    fn reopen(&mut self, store: Embedded) -> Embedded {
        drop(store);
        self.open()
    }

    fn seed(&self) -> u64 {
        crate::support::Random::new().0
    }
}

hongyan_core::store_conformance!(Directory::new());
hongyan_core::read_conformance!(Directory::new());
