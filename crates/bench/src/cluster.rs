//! Starts a cluster on this machine.

use super::{
    network::{Conditions, Network},
    probe::Samples,
    server::{self, Server, ServerOptions},
};
use crate::{App, http};
use anyhow::{Context as _, bail};
use hongyan_mesh::certs::{self, CA_DAYS, Issue};
use std::{
    io,
    net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    path::Path,
    time::{Duration, Instant},
};

/// How long the nodes may take to link.
const LINK_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const ANY_PORT: (Ipv4Addr, u16) = (Ipv4Addr::LOCALHOST, 0);

/// Running nodes.
pub(super) struct Cluster {
    pub(super) nodes: Vec<Server>,
    /// The app that they serve.
    pub(super) app: App,
    /// The emulator between them, if there is one.
    pub(super) network: Option<Network>,
}

/// Starts a cluster of `count` nodes with their data in `directory`. Waits until all are linked and accept
/// clients.
///
/// * `conditions`: those of the links. `None`: the nodes reach each other directly.
pub(super) async fn start(
    directory: &Path,
    count: usize,
    options: ServerOptions<'_>,
    conditions: Option<Conditions>,
) -> anyhow::Result<Cluster> {
    let certificates = directory.join("certs");
    let app = prepare_nodes(directory, &certificates, count, options)?;

    // The sockets stay open until all addresses are known. Otherwise, two could be the same.
    let tcp = (0..count).map(|_| TcpListener::bind(ANY_PORT)).collect::<io::Result<Vec<_>>>()?;
    let udp = (0..count).map(|_| UdpSocket::bind(ANY_PORT)).collect::<io::Result<Vec<_>>>()?;
    let clients = tcp.iter().map(TcpListener::local_addr).collect::<io::Result<Vec<_>>>()?;
    let links = udp.iter().map(UdpSocket::local_addr).collect::<io::Result<Vec<_>>>()?;
    let network = conditions.map(|conditions| Network::start(&links, conditions)).transpose()?;
    let advertised = network.as_ref().map_or(&links[..], Network::addresses);
    drop((tcp, udp));

    let certificates = certificates.to_str().context("the directory's path is not UTF-8")?;
    let mut nodes = Vec::with_capacity(count);
    for (number, (client, link)) in clients.iter().zip(&links).enumerate() {
        let seeds = advertised.iter().filter(|seed| **seed != advertised[number]).map(SocketAddr::to_string);
        let settings = [
            ("node", name(number)),
            ("region", name(number)),
            ("listen", client.to_string()),
            ("mesh.listen", link.to_string()),
            ("mesh.advertise", advertised[number].to_string()),
            ("mesh.seeds", seeds.collect::<Vec<_>>().join(",")),
            ("mesh.certs", certificates.to_owned()),
            ("mesh.public_url", format!("http://{client}")),
        ];
        nodes.push(server::start_node(&directory.join(name(number)), options, &settings).await?);
    }

    wait_until_linked(&nodes).await?;
    Ok(Cluster { nodes, app, network })
}

/// Creates the certificates of `count` nodes, and the same app in the data directory of each.
fn prepare_nodes(
    directory: &Path,
    certificates: &Path,
    count: usize,
    options: ServerOptions<'_>,
) -> anyhow::Result<App> {
    certs::init(certificates, CA_DAYS)?;
    let app = options.config.create_app(&directory.join(name(0)), None)?;
    for number in 0..count {
        let node = name(number);
        certs::issue(certificates, &Issue { node: &node, hosts: &[], days: 1, replace: false })?;
        if number > 0 {
            options.config.create_app(&directory.join(&node), Some(&app))?;
        }
    }
    Ok(app)
}

fn name(number: usize) -> String {
    format!("n{number}")
}

/// Waits until all nodes are linked and accept clients.
async fn wait_until_linked(nodes: &[Server]) -> anyhow::Result<()> {
    let start = Instant::now();
    let links = nodes.len() - 1;
    for node in nodes {
        let admin = node.admin.context("the node has no admin address")?;
        while !tokio::task::spawn_blocking(move || is_ready(admin, links))
            .await?
            .context("a node has ended")?
        {
            if start.elapsed() > LINK_TIMEOUT {
                bail!("the nodes have not linked within {} s", LINK_TIMEOUT.as_secs());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}

/// Whether a node accepts clients and has at least `links` links.
fn is_ready(admin: SocketAddr, links: usize) -> io::Result<bool> {
    let metrics = Samples::parse(&http::get(admin, "/metrics")?.body);
    Ok(metrics.get("hongyan_mesh_links") as usize >= links && http::get(admin, "/readyz")?.status == 200)
}
