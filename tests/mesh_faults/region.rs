//! A region: three nodes that share a PostgreSQL database.

use super::{
    TestRun,
    cluster::{Cluster, NODES, binary},
    common,
    namespace::Namespace,
    workload::{self, USERS, Workload, no_message},
};
use hongyan_test_support::{postgres::Server, process::Signal};
use std::{
    net::{SocketAddr, TcpListener as StdListener},
    sync::Arc,
    time::Duration,
};
use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    sync::watch,
};

const SECOND: Duration = Duration::from_secs(1);
/// Users with a second device at another node.
const TWO_DEVICES: &[usize] = &[0, 4, 8];
/// Address of the database in the namespace of each node.
pub const DATABASE: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 5_432);

/// The connection of a node's namespace with the database.
pub struct Link {
    is_up: Arc<watch::Sender<bool>>,
}

impl Link {
    pub fn new(namespace: &Namespace, port: u16) -> Self {
        let listener = namespace.run(|| StdListener::bind(DATABASE)).expect("the address is free");
        listener.set_nonblocking(true).expect("a socket");
        let listener = TcpListener::from_std(listener).expect("a socket");
        let is_up = Arc::new(watch::Sender::new(true));
        let state = is_up.clone();
        tokio::spawn(async move {
            while let Ok((mut client, _)) = listener.accept().await {
                let mut state = state.subscribe();
                tokio::spawn(async move {
                    let forward = async {
                        let mut server = TcpStream::connect(("127.0.0.1", port)).await?;
                        client.set_nodelay(true)?;
                        server.set_nodelay(true)?;
                        copy_bidirectional(&mut client, &mut server).await
                    };
                    tokio::select! {
                        _ = forward => {}
                        _ = state.wait_for(|is_up| !is_up) => {}
                    }
                });
            }
        });
        Self { is_up }
    }

    fn set_up(&self, is_up: bool) {
        self.is_up.send_replace(is_up);
    }
}

#[hongyan_test_needs::needs(namespaces, postgres)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_loses_nothing_while_its_parts_fail() {
    let run = TestRun::begin();
    let mut server = Server::start();
    let mut links = Vec::new();
    let settings = format!(
        "[store]\nurl = \"{}\"",
        server.url().replace(&server.port.to_string(), &DATABASE.port().to_string())
    );
    let connect = |namespaces: &[Namespace]| {
        links.extend(namespaces.iter().map(|namespace| Link::new(namespace, server.port)));
    };
    let mut cluster = Cluster::prepared(run.seed, &settings, &binary(), connect).await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(3 * SECOND).await;

    cluster.nodes[0].kill();
    workload.run_for(2 * SECOND).await;
    cluster.nodes[0].start();
    cluster.wait_until_linked().await;
    workload.run_for(SECOND).await;

    // The database crashes and starts again.
    tokio::task::block_in_place(|| server.crash(SECOND));
    workload.run_for(3 * SECOND).await;

    // A node is cut off from the database.
    links[1].set_up(false);
    let is_there = |user| workload.ledger.first_device(user).node == Some(1);
    common::until("its clients have moved to other nodes", async || !(0..USERS).any(is_there)).await;
    links[1].set_up(true);
    workload.run_for(2 * SECOND).await;

    // A node is paused, perhaps within a transaction.
    cluster.nodes[2].signal(Signal::STOP);
    workload.run_for(5 * SECOND).await;
    cluster.nodes[2].signal(Signal::CONT);
    workload.run_for(2 * SECOND).await;

    cluster.nodes[1].drain().await;
    cluster.nodes[1].start();
    cluster.wait_until_linked().await;
    workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    workload::report("region with failures of nodes and database", &summary, &[]);
    summary.assert_valid();
    workload.verify_nodes(&cluster, &no_message).await;
    assert_eq!(links.len(), NODES);
}
