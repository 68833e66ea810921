//! The shared store passes the common tests of all stores, and loses nothing if the database crashes.

use hongyan_core::{
    log::ItemId,
    model::{Kind, Timestamp},
    store::{
        Batch, Indexer, Store as _,
        conformance::{Author, Provider},
    },
};
use hongyan_store::Postgres;
use hongyan_test_support::{
    postgres::Server,
    process::{Signal, signal},
    wait::until_blocking,
};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use std::{
    fs::{self, Permissions},
    io::{self, Read as _},
    net::{TcpListener, TcpStream},
    os::unix::fs::{MetadataExt, PermissionsExt, chown},
    path::Path,
    sync::atomic::{AtomicBool, AtomicUsize, Ordering},
    thread,
    time::{Duration, Instant},
};
use tokio_postgres::SimpleQueryMessage;

struct Database {
    server: Server,
    indexer: Indexer,
}

impl Database {
    fn open(&self) -> Postgres {
        Postgres::open(&self.server.url(), None, self.indexer).unwrap()
    }
}

impl Provider for Database {
    type Store = Postgres;

    fn create(&mut self, indexer: Indexer) -> Postgres {
        self.indexer = indexer;
        self.open()
    }

    fn reopen(&mut self, store: Postgres) -> Postgres {
        drop(store);
        self.open()
    }

    fn share(&mut self, _: &Postgres) -> Option<Postgres> {
        Some(self.open())
    }

    fn seed(&self) -> u64 {
        crate::support::Random::new().0
    }
}

hongyan_core::store_conformance!(#[hongyan_test_needs::needs(postgres)] => Database { server: Server::start(), indexer: Indexer::default() });
hongyan_core::read_conformance!(#[hongyan_test_needs::needs(postgres)] => Database { server: Server::start(), indexer: Indexer::default() });

/// Appends batches until `stop`, repeats those that fail, and counts them in `batches`. Returns the items
/// that it has written and all that it has read.
fn write(
    store: &Postgres,
    node: u32,
    batches: &AtomicUsize,
    stop: &AtomicBool,
) -> (Vec<ItemId>, Vec<ItemId>) {
    let (mut author, mut written, mut read) = (Author::new(node), Vec::new(), Vec::new());
    for ms in (1_000..).step_by(10) {
        let stops = stop.load(Ordering::Relaxed);
        let count = if stops { 0 } else { 5 };
        let items: Vec<_> =
            (0..count).map(|i| author.message("ann", Kind::Private, "bo", ms + i, "hi")).collect();
        let batch = Batch { at: Timestamp::from_millis(ms), items, ..Batch::default() };
        until_blocking("the batch is stored", || {
            let new =
                store.append(&batch).inspect_err(|error| assert!(error.is_temporary(), "{error}")).ok()?;
            read.extend(new.items.iter().map(|item| item.id));
            new.done.then_some(())
        });
        batches.fetch_add(1, Ordering::Relaxed);
        written.extend(batch.items.iter().map(|item| item.id));
        if stops {
            break;
        }
    }
    (written, read)
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn nothing_is_lost_or_stored_twice_when_the_server_crashes() {
    let mut server = Server::start();
    let (url, stop) = (server.url(), AtomicBool::new(false));
    let batches = [const { AtomicUsize::new(0) }; 3];
    let (results, log) = thread::scope(|scope| {
        let writers = [1, 2, 3].map(|node| {
            let batches = &batches[node as usize - 1];
            scope.spawn({
                // Before the first crash, because a store does not repeat its first connection.
                let (store, stop) = (Postgres::open(&url, None, Indexer::default()).unwrap(), &stop);
                move || write(&store, node, batches, stop)
            })
        });
        for _ in 0..5 {
            for batches in &batches {
                let before = batches.load(Ordering::Relaxed);
                until_blocking("each node has written", || batches.load(Ordering::Relaxed) >= before + 5);
            }
            server.crash(Duration::from_millis(50));
        }
        stop.store(true, Ordering::Relaxed);
        let results = writers.map(|writer| writer.join().unwrap());
        let store = Postgres::open(&url, None, Indexer::default()).unwrap();
        let log = store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
        (results, log.into_iter().map(|(_, item)| item.id).collect::<Vec<_>>())
    });
    assert_eq!(log.len(), results.iter().map(|(written, _)| written.len()).sum::<usize>());
    for (written, read) in &results {
        let own: Vec<_> = log.iter().filter(|item| item.series == written[0].series).copied().collect();
        assert_eq!(own, *written);
        let start = log.iter().position(|item| *item == read[0]).unwrap();
        assert_eq!(*read, log[start..start + read.len()], "every node reads the same order");
    }
}

/// Runs a statement. Returns the number of rows.
pub fn execute(url: &str, sql: &str) -> usize {
    query(url, sql).len()
}

/// Returns the first column of each row.
pub fn query(url: &str, sql: &str) -> Vec<String> {
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let (client, connection) = tokio_postgres::connect(url, tokio_postgres::NoTls).await.unwrap();
        tokio::spawn(connection);
        let messages = client.simple_query(sql).await.unwrap();
        let value = |message: &SimpleQueryMessage| match message {
            SimpleQueryMessage::Row(row) if row.is_empty() => Some(String::new()),
            SimpleQueryMessage::Row(row) => Some(row.get(0).unwrap_or_default().to_owned()),
            _ => None,
        };
        messages.iter().filter_map(value).collect()
    })
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn the_certificate_of_the_server_is_checked() {
    let server = Server::start();
    let directory = tempfile::tempdir().unwrap();
    // An authority and its certificate for the server.
    let authority = |name: &str| {
        let mut settings = CertificateParams::default();
        settings.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let issuer = CertifiedIssuer::self_signed(settings, KeyPair::generate().unwrap()).unwrap();
        let path = directory.path().join(name);
        fs::write(&path, issuer.pem()).unwrap();
        (issuer, path)
    };
    let ((issuer, ca), (_, other)) = (authority("ca.pem"), authority("other.pem"));
    let key = KeyPair::generate().unwrap();
    let certificate =
        CertificateParams::new(["127.0.0.1".to_owned()]).unwrap().signed_by(&key, &issuer).unwrap();
    let admin = server.url();
    for (setting, content) in [("ssl_cert_file", certificate.pem()), ("ssl_key_file", key.serialize_pem())] {
        let path = query(&admin, &format!("select setting || '/' || current_setting('{setting}') from pg_settings where name = 'data_directory'")).remove(0);
        fs::write(&path, content).unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
        // The server reads the key only if it belongs to its own user.
        let owner = fs::metadata(Path::new(&path).parent().unwrap()).unwrap();
        chown(&path, Some(owner.uid()), Some(owner.gid())).unwrap();
    }
    execute(&admin, "alter system set ssl = on");
    execute(&admin, "select pg_reload_conf()");
    let open = |host: &str, ca: &Path| {
        let url = format!("postgres://hongyan@{host}:{}/postgres?sslmode=require", server.port);
        Postgres::open(&url, Some(ca), Indexer::default())
    };
    let store = open("127.0.0.1", &ca).unwrap();
    assert!(store.append(&Batch::default()).unwrap().done);
    assert_eq!(execute(&admin, "select from pg_stat_ssl where ssl"), 1);
    for (host, ca) in [("127.0.0.1", &other), ("localhost", &ca)] {
        let error = open(host, ca).err().unwrap().to_string();
        assert!(error.contains("certificate"), "{host}: {error}");
    }

    // Without any setting, a node uses the TLS that the server offers.
    let _default =
        Postgres::open(&format!("{admin}?application_name=default"), None, Indexer::default()).unwrap();
    let encrypted = "select from pg_stat_ssl join pg_stat_activity using (pid) \
                     where ssl and starts_with(application_name, 'default')";
    assert_ne!(execute(&admin, encrypted), 0);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_node_opens_another_connection_if_the_server_does_not_respond() {
    let server = Server::start();
    let url = server.url();
    let store = Postgres::open(&url, None, Indexer::default()).unwrap();
    let item = Author::new(1).message("ann", Kind::Private, "bo", 1_000, "hi");
    let batch = Batch { items: vec![item], ..Batch::default() };
    let _paused = Paused::begin(&url);
    let start = Instant::now();
    let error = store.append(&batch).unwrap_err();
    assert!(start.elapsed() >= Duration::from_secs(15));
    assert!(error.is_temporary() && error.to_string().contains("has not responded for 15 s"), "{error}");
    assert_eq!(store.append(&batch).unwrap().items, batch.items);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_node_that_stops_while_others_wait_does_not_block_them() {
    let server = Server::start();
    let [one, two] = [(); 2].map(|()| Postgres::open(&server.url(), None, Indexer::default()).unwrap());
    let [first, second] = [1, 2].map(|node| {
        let items = vec![Author::new(node).message("ann", Kind::Private, "bo", 1_000, "hi")];
        Batch { items, ..Batch::default() }
    });
    one.append(&first).unwrap();
    one.begin().unwrap();
    assert_eq!(two.append(&second).unwrap().items, [&first.items[..], &second.items].concat());
    // The database has closed its connection. The first call fails if the node has not noticed this yet.
    assert_eq!(one.append(&first).or_else(|_| one.append(&first)).unwrap().items, second.items);
}

/// Suspends the server processes of a node's connections, and resumes them when it is dropped.
struct Paused(Vec<u32>);

impl Paused {
    fn begin(url: &str) -> Self {
        let processes = query(url, "select pid from pg_stat_activity where application_name = 'hongyan'");
        let processes = Self(processes.iter().map(|pid| pid.parse().unwrap()).collect());
        assert!(!processes.0.is_empty());
        processes.signal(Signal::STOP);
        processes
    }

    fn signal(&self, kind: Signal) {
        for process in &self.0 {
            signal(*process, kind);
        }
    }
}

impl Drop for Paused {
    fn drop(&mut self) {
        self.signal(Signal::CONT);
    }
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_commit_that_the_standby_has_not_confirmed_is_repeated() {
    let server = Server::start();
    let (url, mut author) = (server.url(), Author::new(1));
    let store = Postgres::open(&url, None, Indexer::default()).unwrap();
    // Commits wait for this standby, which does not exist.
    execute(&url, "alter system set synchronous_standby_names = 'missing'");
    execute(&url, "select pg_reload_conf()");
    let batch = thread::scope(|scope| {
        let writer = scope.spawn(|| {
            loop {
                let items = vec![author.message("ann", Kind::Private, "bo", 1_000, "hi")];
                let batch = Batch { at: Timestamp::from_millis(1_000), items, ..Batch::default() };
                if let Err(error) = store.append(&batch) {
                    assert!(error.is_temporary(), "{error}");
                    return batch;
                }
            }
        });
        let cancel = "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'";
        until_blocking("a commit waits for the standby", || execute(&url, cancel) > 0);
        writer.join().unwrap()
    });
    execute(&url, "alter system reset synchronous_standby_names");
    execute(&url, "select pg_reload_conf()");
    let again = store.append(&batch).unwrap();
    assert_eq!((again.items, again.others), (batch.items.clone(), 1), "it had been committed");
    let log = store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
    assert_eq!(log.iter().filter(|(_, item)| *item == batch.items[0]).count(), 1);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn large_items_of_other_nodes_are_read_in_pages() {
    let server = Server::start();
    let [one, two] = [(); 2].map(|()| Postgres::open(&server.url(), None, Indexer::default()).unwrap());
    write_18_megabytes(&one);
    let [first, second] = [(); 2].map(|()| two.append(&Batch::default()).unwrap());
    assert!(first.items.iter().map(|item| item.bytes().len()).sum::<usize>() <= 16 << 20);
    assert_eq!((first.done, second.done, first.items.len() + second.items.len()), (false, true, 2_000));
}

fn write_18_megabytes(store: &Postgres) {
    let (mut author, text) = (Author::new(1), "x".repeat(9_000));
    for _ in 0..20 {
        let items = (0..100).map(|ms| author.message("ann", Kind::Private, "bo", ms, &text)).collect();
        store.append(&Batch { items, ..Batch::default() }).unwrap();
    }
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_node_that_stops_while_it_receives_items_does_not_block_others() {
    let server = Server::start();
    let (listener, port) = (TcpListener::bind("127.0.0.1:0").unwrap(), server.port);
    let url = format!("postgres://hongyan@{}/postgres", listener.local_addr().unwrap());
    // Forwards only the first 100 kB to the node, and leaves the connections open.
    let proxy = thread::spawn(move || {
        let (mut node, database) =
            (listener.accept().unwrap().0, TcpStream::connect(("127.0.0.1", port)).unwrap());
        let (mut from, mut to) = (node.try_clone().unwrap(), database.try_clone().unwrap());
        thread::spawn(move || io::copy(&mut from, &mut to));
        io::copy(&mut (&database).take(100_000), &mut node).unwrap();
        database
    });
    let [stopped, other] =
        [url, server.url()].map(|url| Postgres::open(&url, None, Indexer::default()).unwrap());
    write_18_megabytes(&other);
    let items = vec![Author::new(2).message("bo", Kind::Private, "ann", 1_000, "hi")];
    thread::spawn(move || stopped.append(&Batch { items, ..Batch::default() }));
    let _open = proxy.join().unwrap();
    other.begin().unwrap();
}
