//! Names, addresses, directories, certificates and configuration files of the nodes.

use anyhow::{Context as _, anyhow, bail};
use hongyan_config::{App, BoolOrAuto, Config, GroupConfig, MeshConfig, TlsConfig, apps_file, non_default};
use hongyan_mesh::certs::{self, Issue};
use std::{
    fs, io,
    net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    path::{Path, PathBuf},
};

/// The regions, one per node.
pub(super) const REGIONS: [&str; 8] = ["eu", "us", "ap", "sa", "af", "me", "in", "oc"];
/// Difference between the ports of `admin_listen` and `listen`. The defaults are 9090 and 8080.
const ADMIN_OFFSET: u16 = 1_010;
/// Highest port of the first node.
pub(super) const MAX_PORT: u16 = u16::MAX - ADMIN_OFFSET - REGIONS.len() as u16;
/// Days until the certificates expire.
const CERTIFICATE_DAYS: u32 = 30;

/// Name, region and addresses of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Addresses {
    /// Region of the node.
    pub(super) region: &'static str,
    /// Name of the node.
    pub(super) name: String,
    /// Address for clients and back ends.
    pub(super) clients: SocketAddr,
    /// Admin address.
    pub(super) admin: SocketAddr,
    /// UDP address for other nodes.
    pub(super) mesh: SocketAddr,
}

/// Selects free addresses for `count` nodes.
///
/// * `port`: the port of the first chat page, at most [`MAX_PORT`]. 0: any free ports.
pub(super) fn select_addresses(count: usize, port: u16) -> anyhow::Result<Vec<Addresses>> {
    // The sockets stay open until all addresses are known. Otherwise, two could be the same.
    let mut sockets = Vec::new();
    let mut nodes = Vec::new();
    for (number, region) in (0_u16..).zip(REGIONS.into_iter().take(count)) {
        let name = format!("{region}-1");
        let address = |first_port: u16| {
            let own_port = if port == 0 { 0 } else { first_port + number };
            SocketAddr::from((Ipv4Addr::LOCALHOST, own_port))
        };
        let public_address = address(port);
        let admin_address = address(port + ADMIN_OFFSET);

        let failed = |address: SocketAddr, purpose: &str, error: io::Error| {
            anyhow!(
                "port {} for {purpose} of {name}: {error}. Stop the other program, or use other ports: \
                 hongyan demo --port {}",
                address.port(),
                alternative_port(port)
            )
        };
        let clients = TcpListener::bind(public_address)
            .map_err(|error| failed(public_address, "the chat page", error))?;
        let admin = TcpListener::bind(admin_address)
            .map_err(|error| failed(admin_address, "the admin address", error))?;
        let mesh = UdpSocket::bind(public_address)
            .map_err(|error| failed(public_address, "the links (UDP)", error))?;

        nodes.push(Addresses {
            region,
            name,
            clients: clients.local_addr()?,
            admin: admin.local_addr()?,
            mesh: mesh.local_addr()?,
        });
        sockets.push((clients, admin, mesh));
    }
    Ok(nodes)
}

/// The value of `--port` that is suggested if `port` cannot be used.
const fn alternative_port(port: u16) -> u16 {
    if port == 18_080 { 28_080 } else { 18_080 }
}

/// The directory of a demo: `certs`, and the configuration, log and data of each node.
pub(super) struct Layout<'a> {
    directory: &'a Path,
}

impl<'a> Layout<'a> {
    /// The layout of `directory`.
    pub(super) const fn new(directory: &'a Path) -> Self {
        Self { directory }
    }

    /// Path of a node's configuration file.
    pub(super) fn config(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.toml"))
    }

    /// Path of a node's log.
    pub(super) fn log(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.log"))
    }

    /// Path of a node's data directory.
    pub(super) fn data(&self, name: &str) -> PathBuf {
        self.directory.join(name)
    }

    fn certs(&self) -> PathBuf {
        self.directory.join("certs")
    }

    /// Creates the certificates, apps and configurations. Other settings are copied from `base`. Returns the
    /// first app.
    pub(super) fn create_files(&self, nodes: &[Addresses], base: &Config) -> anyhow::Result<App> {
        if self.directory.to_str().is_none() {
            bail!("{} is not UTF-8. Set another directory with TMPDIR", self.directory.display());
        }

        certs::init(&self.certs(), CERTIFICATE_DAYS)?;
        let mut apps: Vec<App> = base.apps.iter().filter(|app| !app.disabled).cloned().collect();
        for node in nodes {
            certs::issue(
                &self.certs(),
                &Issue { node: &node.name, hosts: &[], days: CERTIFICATE_DAYS, replace: false },
            )?;

            let data = self.data(&node.name);
            // All nodes need the same apps. If none is configured, the first node gets a new one, which the
            // later nodes copy.
            if apps.is_empty() {
                apps.push(apps_file::create(&data, None, None, "demo")?);
            } else {
                for app in &apps {
                    apps_file::create(&data, Some(&app.key), Some(&app.secret), &app.name)?;
                }
            }

            let path = self.config(&node.name);
            let text = to_toml(&self.node_config(node, nodes, base));
            fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
        }
        apps.into_iter().next().context("there are no nodes")
    }

    /// The configuration of a node.
    fn node_config(&self, node: &Addresses, all: &[Addresses], base: &Config) -> Config {
        let on_by_default = |key| if key == BoolOrAuto::Auto { BoolOrAuto::On } else { key };
        let others = all.iter().filter(|other| *other != node);
        Config {
            listen: node.clients,
            admin_listen: Some(node.admin),
            data: self.data(&node.name),
            node: node.name.clone(),
            region: node.region.into(),
            dev_login: on_by_default(base.dev_login),
            groups: GroupConfig { sample: on_by_default(base.groups.sample), ..base.groups.clone() },
            apps: Vec::new(),
            tls: TlsConfig::default(),
            mesh: MeshConfig {
                listen: Some(node.mesh),
                seeds: others.map(|other| other.mesh.to_string()).collect(),
                certs: self.certs(),
                public_url: format!("http://{}", node.clients),
                congestion_control: base.mesh.congestion_control,
                ..MeshConfig::default()
            },
            ..base.clone()
        }
    }
}

/// A configuration file with all non-default settings.
fn to_toml(config: &Config) -> String {
    let mut text =
        format!("# Configuration of {} in a demo. Its apps are in its data directory.\n", config.node);
    let mut current_table = "";
    for (key, value) in non_default(config) {
        let (table, key) = key.split_once('.').unwrap_or(("", key));
        if table != current_table {
            text.push_str(&format!("\n[{table}]\n"));
            current_table = table;
        }
        text.push_str(&format!("{key} = {value}\n"));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_config::{Sources, load};

    #[test]
    fn a_port_in_use_is_reported_with_an_alternative() {
        let busy = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = busy.local_addr().unwrap().port();
        let error = format!("{:#}", select_addresses(2, port.min(MAX_PORT)).unwrap_err());
        assert!(error.contains("of eu-1: Address already in use"), "{error}");
        assert!(error.contains("hongyan demo --port 18080"), "{error}");
    }

    #[test]
    fn all_addresses_are_different() {
        let nodes = select_addresses(8, 0).unwrap();
        let all = |of: fn(&Addresses) -> SocketAddr| {
            nodes.iter().map(of).collect::<std::collections::BTreeSet<_>>()
        };
        let tcp: std::collections::BTreeSet<_> = &all(|node| node.clients) | &all(|node| node.admin);
        assert_eq!((tcp.len(), all(|node| node.mesh).len()), (16, 8));
        assert!(tcp.iter().all(|address| address.port() != 0 && address.ip().is_loopback()));
        assert_eq!((nodes[2].region, nodes[2].name.as_str()), ("ap", "ap-1"));
    }

    #[test]
    fn nodes_differ_in_their_addresses_and_share_other_settings() {
        let directory = tempfile::tempdir().unwrap();
        let nodes = select_addresses(3, 0).unwrap();
        let mut base = Config { local: true, ..Config::default() };
        base.limits.content = 65_536;
        let layout = Layout::new(directory.path());
        let app = layout.create_files(&nodes, &base).unwrap();
        for node in &nodes {
            let path = layout.config(&node.name);
            let config = load(&Sources { file: Some(path), ..Sources::default() }).unwrap().config;
            assert_eq!(config, Config { local: false, ..layout.node_config(node, &nodes, &base) });
            assert_eq!((config.limits.content, config.dev_login_on()), (65_536, true));
            assert_eq!(config.mesh.seeds.len(), 2);
            assert!(!config.mesh.seeds.contains(&node.mesh.to_string()));
            assert_eq!(config.all_apps().unwrap(), std::slice::from_ref(&app));
            assert!(directory.path().join("certs").join(format!("{}.key", node.name)).exists());
        }
    }

    #[test]
    fn all_nodes_have_the_configured_apps() {
        let directory = tempfile::tempdir().unwrap();
        let nodes = select_addresses(2, 0).unwrap();
        let given = App { key: "shop".into(), secret: "s3cr3t-example".into(), ..App::default() };
        let base = Config { apps: vec![given.clone()], ..Config::default() };
        let layout = Layout::new(directory.path());
        assert_eq!(layout.create_files(&nodes, &base).unwrap(), given);
        for node in &nodes {
            assert_eq!(apps_file::load(&layout.data(&node.name)).unwrap(), std::slice::from_ref(&given));
        }
    }
}
