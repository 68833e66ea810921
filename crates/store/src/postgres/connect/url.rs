//! Parses `store.url` like libpq, see <https://www.postgresql.org/docs/current/libpq-connect.html>.
//!
//! The parser of `tokio-postgres` (0.7) refuses `sslmode=verify-full`, `sslrootcert` and `sslcert`. It adds
//! `port=` to the ports instead of replacing them, and ends the login at the first `@`, even in the query.
//!
//! Invariant: errors contain no values, because a wrongly written password can end up in any part.

use percent_encoding::percent_decode_str;
use std::{collections::BTreeMap, fmt, net::IpAddr};
use tokio_postgres::Config;

const DEFAULT_PORT: u16 = 5_432;
/// The directory of the server's socket on Debian and Red Hat.
const DEFAULT_HOST: &str = "/var/run/postgresql";

/// Parameters that the driver understands.
const PASSED: &[&str] = &[
    "user",
    "dbname",
    "options",
    "application_name",
    "connect_timeout",
    "channel_binding",
    "sslnegotiation",
    "keepalives",
];
/// Parameters that this crate evaluates.
const OWN: &[&str] = &[
    "host",
    "hostaddr",
    "port",
    "password",
    "target_session_attrs",
    "gssencmode",
    "ssl",
    "sslmode",
    "sslrootcert",
    "sslcert",
    "sslkey",
    "sslsni",
    "ssl_min_protocol_version",
];
/// Parameters for which the node has values of its own, or that change nothing for it.
const IGNORED: &[&str] = &[
    "client_encoding",
    "fallback_application_name",
    "keepalives_count",
    "keepalives_idle",
    "keepalives_interval",
    "keepalives_retries",
    "load_balance_hosts",
    "sslcompression",
    "tcp_user_timeout",
];
/// The other parameters of libpq.
const UNSUPPORTED: &[&str] = &[
    "gssdelegation",
    "gsslib",
    "krbsrvname",
    "passfile",
    "replication",
    "require_auth",
    "requirepeer",
    "requiressl",
    "service",
    "ssl_max_protocol_version",
    "sslcertmode",
    "sslcrl",
    "sslcrldir",
    "sslpassword",
];

fn is_known(name: &str) -> bool {
    [PASSED, OWN, IGNORED, UNSUPPORTED].iter().any(|names| names.contains(&name))
}

/// One of the servers of a URL.
pub(super) struct Server {
    /// A name, an IP address, or the directory of a socket.
    pub host: String,
    /// Replaces the lookup of the name.
    pub address: Option<IpAddr>,
    pub port: u16,
}

impl Server {
    pub fn is_socket(&self) -> bool {
        self.address.is_none() && self.host.starts_with('/')
    }
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} port {}", self.host, self.port)
    }
}

/// All parts of a URL, as parameters.
pub(super) struct Url {
    parameters: BTreeMap<String, String>,
    password: Option<Vec<u8>>,
}

/// The pieces of `postgres://login@servers/database?query`, still encoded. Each can be empty.
struct Components<'a> {
    login: &'a str,
    servers: &'a str,
    database: &'a str,
    query: &'a str,
}

impl<'a> Components<'a> {
    fn split(url: &'a str) -> Result<Self, String> {
        let Some(text) = url.strip_prefix("postgres://").or_else(|| url.strip_prefix("postgresql://")) else {
            return Err("it has to begin with postgres://".into());
        };

        // People do not encode `@`, `/` and `?` in passwords, so the query is recognised by its first
        // parameter.
        let is_query = |at: &usize| text[at + 1..].split_once('=').is_some_and(|(name, _)| is_known(name));
        let query_start = text.match_indices('?').map(|(at, _)| at).find(is_query).unwrap_or(text.len());
        let (login, after_login) = match text[..query_start].rfind('@') {
            Some(at) => (&text[..at], &text[at + 1..]),
            None => ("", text),
        };

        let (location, query) = after_login.split_once('?').unwrap_or((after_login, ""));
        let (servers, database) = location.split_once('/').unwrap_or((location, ""));
        Ok(Self { login, servers, database, query })
    }
}

impl Url {
    pub fn parse(text: &str) -> Result<Self, String> {
        let Components { login, servers, database, query } = Components::split(text)?;
        let (hosts, ports): (Vec<_>, Vec<_>) = servers.split(',').map(host_and_port).unzip();

        let mut url = Self { parameters: BTreeMap::new(), password: None };
        let (user, password) = login.split_once(':').unwrap_or((login, ""));
        for (name, value) in [("user", user), ("password", password), ("dbname", database)] {
            url.set(name, value)?;
        }
        url.set("host", &hosts.join(","))?;
        url.set("port", &ports.join(","))?;

        for parameter in query.split('&').filter(|parameter| !parameter.is_empty()) {
            let (name, value) = parameter.split_once('=').ok_or("a parameter has no =")?;
            if UNSUPPORTED.contains(&name) {
                return Err(format!("the parameter {name} is not supported"));
            }
            if !is_known(name) {
                return Err(format!("PostgreSQL has no parameter {name}"));
            }
            url.set(name, value)?;
        }
        Ok(url)
    }

    fn set(&mut self, name: &str, encoded: &str) -> Result<(), String> {
        let value = percent_decode_str(encoded);
        if name == "password" {
            self.password = (!encoded.is_empty()).then(|| value.collect());
        } else {
            let value = value.decode_utf8().map_err(|_| format!("{name} is not UTF-8"))?;
            self.parameters.insert(name.into(), value.into());
        }
        Ok(())
    }

    /// A parameter, unless it is missing or empty.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.parameters.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// The servers in their order. There is at least one.
    pub fn servers(&self) -> Result<Vec<Server>, String> {
        let hosts = self.list("host");
        let addresses = self.list("hostaddr");
        let ports = self.list("port");

        // Each list is missing, or has an entry for each server. A single port applies to all.
        let count = hosts.len().max(addresses.len()).max(1);
        let fits = |list: &[&str]| list.is_empty() || list.len() == count;
        if !(fits(&hosts) && fits(&addresses) && (fits(&ports) || ports.len() == 1)) {
            return Err("the numbers of hosts, addresses and ports differ".into());
        }

        let server = |index: usize| {
            let host = non_empty(hosts.get(index));
            let address = non_empty(addresses.get(index));
            let port = non_empty(ports.get(index).or(ports.first()));
            Ok(Server {
                host: host.or(address).unwrap_or(DEFAULT_HOST).into(),
                address: address.map(str::parse).transpose().map_err(|_| "hostaddr is not an IP address")?,
                port: port
                    .map_or(Ok(DEFAULT_PORT), str::parse)
                    .map_err(|_| "a port is not a number up to 65535")?,
            })
        };
        (0..count).map(server).collect()
    }

    /// The entries of a parameter that is a list with commas.
    fn list(&self, name: &str) -> Vec<&str> {
        self.get(name).map_or_else(Vec::new, |list| list.split(',').map(str::trim).collect())
    }

    /// The driver's settings, except for servers and TLS.
    pub fn config(&self) -> Result<Config, String> {
        if !matches!(self.get("target_session_attrs"), None | Some("any" | "primary" | "read-write")) {
            return Err("nodes write, so target_session_attrs has to be primary, read-write or any".into());
        }
        if !matches!(self.get("gssencmode"), None | Some("disable" | "prefer")) {
            return Err("GSSAPI is not supported. Remove gssencmode".into());
        }

        // Each pair is also parsed alone, so that an error can name the parameter without its value.
        let mut pairs = Vec::new();
        for (name, value) in PASSED.iter().filter_map(|name| Some((name, self.get(name)?))) {
            let pair = format!("{name}='{}'", value.replace('\\', "\\\\").replace('\'', "\\'"));
            pair.parse::<Config>().map_err(|_| format!("the value of {name} is not allowed"))?;
            pairs.push(pair);
        }

        let mut config = pairs.join(" ").parse::<Config>().map_err(|error| error.to_string())?;
        if let Some(password) = &self.password {
            config.password(password);
        }
        Ok(config)
    }
}

fn non_empty<'a>(entry: Option<&&'a str>) -> Option<&'a str> {
    entry.copied().filter(|text| !text.is_empty())
}

/// Splits `host:port` or `[address]:port`. Both parts can be empty.
fn host_and_port(server: &str) -> (&str, &str) {
    match server.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((address, port)) => (address, port.strip_prefix(':').unwrap_or(port)),
        None => server.split_once(':').unwrap_or((server, "")),
    }
}
