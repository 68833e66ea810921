//! The table of all configuration keys and their allowed values.
//!
//! Validation, environment variables, error messages and the tests of the documentation use this table.

pub use hongyan_support::names::{is_endpoint, is_url};

use super::apps;
use std::{net::SocketAddr, ops::RangeInclusive};
use toml::Value;

/// A configuration key.
#[derive(Debug)]
pub struct Key {
    /// Full name, such as `limits.content`.
    pub name: &'static str,
    /// The type of its values.
    pub kind: Kind,
}

/// The type and range of a value.
#[derive(Debug)]
pub enum Kind {
    /// An IP address and port.
    Address,
    /// An IP address and port, or `off`.
    AddressOrOff,
    /// A path.
    Path {
        /// Whether it can be empty.
        empty: bool,
    },
    /// 1 to 64 letters, digits, `-`, `_`, `.`.
    Name {
        /// Whether it can be empty.
        empty: bool,
    },
    /// `true` or `false`.
    Bool,
    /// `true`, `false` or `"auto"`.
    BoolOrAuto,
    /// An integer and its unit.
    Integer(RangeInclusive<i64>, &'static str),
    /// A duration and its unit. Fractions are allowed.
    Duration(RangeInclusive<u32>, &'static str),
    /// A list of origins of web pages.
    Origins,
    /// A host and port. Can be empty.
    HostPort,
    /// A list of hosts and ports. Can be empty.
    HostPorts,
    /// A list of hosts, each with an optional port. Can be empty.
    Hosts,
    /// A list of domain names. Can be empty.
    Domains,
    /// A list of IP addresses and networks. Can be empty.
    Networks,
    /// A URL with an optional path. Can be empty.
    Url,
    /// The same, or a `mailto:` URL.
    Contact,
    /// URL of a PostgreSQL database, which may contain a password. Can be empty.
    Database,
    /// An HTTP or HTTPS URL with an optional path. Can be empty.
    UrlWithPath,
    /// A text that is never shown. Can be empty.
    Credential,
    /// A text. Can be empty.
    Text,
    /// A list of texts without spaces. Can be empty.
    Words,
    /// A list of roles of the console, each with a rule. Can be empty.
    Grants,
    /// One of these words.
    Choice(&'static [&'static str]),
    /// Directives of a log filter.
    LogFilter,
}

const DAYS: RangeInclusive<i64> = 0..=36_500;

const fn key(name: &'static str, kind: Kind) -> Key {
    Key { name, kind }
}

/// All keys except `apps`, in the order of the documentation.
pub static KEYS: &[Key] = &[
    key("listen", Kind::Address),
    key("admin_listen", Kind::AddressOrOff),
    key("admin_require_token", Kind::Bool),
    key("data", Kind::Path { empty: false }),
    key("node", Kind::Name { empty: false }),
    key("region", Kind::Name { empty: true }),
    key("dev_login", Kind::BoolOrAuto),
    key("origins", Kind::Origins),
    key("tls.certificate", Kind::Path { empty: true }),
    key("tls.key", Kind::Path { empty: true }),
    key("tls.domains", Kind::Domains),
    key("tls.accept_terms", Kind::Bool),
    key("tls.email", Kind::Text),
    key("tls.http_listen", Kind::Address),
    key("tls.acme_url", Kind::UrlWithPath),
    key("tls.acme_ca", Kind::Path { empty: true }),
    key("proxy.trusted", Kind::Networks),
    key("proxy.header", Kind::Choice(&["x-forwarded-for", "x-real-ip", "forwarded"])),
    key("mesh.listen", Kind::AddressOrOff),
    key("mesh.advertise", Kind::HostPort),
    key("mesh.seeds", Kind::HostPorts),
    key("mesh.certs", Kind::Path { empty: false }),
    key("mesh.public_url", Kind::Url),
    key("mesh.congestion_control", Kind::Choice(&["bbr", "cubic"])),
    key("mesh.redundancy", Kind::Bool),
    key("limits.content", Kind::Integer(1_024..=1_048_576, "bytes")),
    key("limits.frame", Kind::Integer(4_096..=16_777_216, "bytes")),
    key("limits.window", Kind::Integer(1..=1_024, "entries")),
    key("limits.sends_per_second", Kind::Integer(0..=100_000, "messages a second")),
    key("limits.sends_burst", Kind::Integer(1..=1_000_000, "messages")),
    key("limits.bytes_per_second", Kind::Integer(0..=1_073_741_824, "bytes a second")),
    key("limits.read_time", Kind::Integer(0..=1_000, "milliseconds a second")),
    key("limits.frames_per_second", Kind::Integer(0..=1_000_000, "frames a second")),
    key("limits.sessions_per_user", Kind::Integer(1..=1_000, "sessions")),
    key("limits.sessions_per_address", Kind::Integer(0..=1_000_000, "sessions")),
    key("limits.connections", Kind::Integer(1..=1_000_000, "connections")),
    key("limits.connections_per_address", Kind::Integer(0..=1_000_000, "connections")),
    key("limits.incoming", Kind::Integer(16_777_216..=1_073_741_824, "bytes")),
    key("limits.outgoing", Kind::Integer(16_777_216..=17_179_869_184, "bytes")),
    key("limits.queue", Kind::Integer(64..=1_048_576, "inputs")),
    key("limits.outbox", Kind::Integer(65_536..=67_108_864, "bytes")),
    key("limits.pending", Kind::Integer(1_048_576..=1_073_741_824, "bytes")),
    key("sessions.hello_timeout", Kind::Duration(1..=300, "seconds")),
    key("sessions.idle_timeout", Kind::Duration(1..=3_600, "seconds")),
    key("sessions.ping_interval", Kind::Duration(1..=3_600, "seconds")),
    key("sessions.poll_timeout", Kind::Duration(1..=300, "seconds")),
    key("sessions.drain_timeout", Kind::Duration(0..=600, "seconds")),
    key("replication.acks", Kind::Integer(0..=1, "nodes")),
    key("retention.messages", Kind::Duration(0..=36_500, "days")),
    key("retention.unsent", Kind::Duration(0..=36_500, "days")),
    key("retention.purge", Kind::Duration(0..=36_500, "days")),
    key("retention.audit", Kind::Duration(0..=36_500, "days")),
    key("groups.client_join", Kind::Bool),
    key("groups.user_search", Kind::BoolOrAuto),
    key("groups.sample", Kind::BoolOrAuto),
    key("groups.max_members", Kind::Integer(2..=100_000, "members")),
    key("groups.room_rate", Kind::Integer(1..=100_000, "messages a second")),
    key("tokens.lifetime", Kind::Integer(DAYS, "days")),
    key("api.timezone", Kind::Integer(-12..=14, "hours")),
    key("api.timestamp_skew", Kind::Duration(0..=86_400, "seconds")),
    key("api.calls_per_second", Kind::Integer(0..=1_000_000, "calls a second")),
    key("api.max_words", Kind::Integer(0..=1_000_000, "words")),
    key("api.whole_words", Kind::Bool),
    key("search.enabled", Kind::Bool),
    key("push.delay", Kind::Duration(0..=60, "seconds")),
    key("push.preview", Kind::Bool),
    key("push.withdraw", Kind::Bool),
    key("push.contact", Kind::Contact),
    key("push.allow_hosts", Kind::Hosts),
    key("push.ca", Kind::Path { empty: true }),
    key("push.apns_key", Kind::Path { empty: true }),
    key("push.apns_key_id", Kind::Name { empty: true }),
    key("push.apns_team_id", Kind::Name { empty: true }),
    key("push.apns_topic", Kind::Name { empty: true }),
    key("push.apns_url", Kind::Url),
    key("push.fcm_credentials", Kind::Path { empty: true }),
    key("push.fcm_url", Kind::Url),
    key("push.gateway_url", Kind::Url),
    key("push.per_app", Kind::Path { empty: true }),
    key("store.url", Kind::Database),
    key("store.ca", Kind::Path { empty: true }),
    key("store.max_size", Kind::Integer(0..=1_073_741_824, "MiB")),
    key("store.cache_size", Kind::Integer(8..=65_536, "MiB")),
    key("store.journal_size", Kind::Integer(64..=65_536, "MiB")),
    key("store.reserve", Kind::Integer(16..=1_048_576, "MiB")),
    key("store.key_file", Kind::Path { empty: true }),
    key("store.scrub", Kind::Duration(0..=36_500, "days")),
    key("store.heal", Kind::Bool),
    key("backup.to", Kind::Path { empty: true }),
    key("backup.every", Kind::Duration(0..=36_500, "days")),
    key("backup.keep", Kind::Integer(1..=1_000, "backups")),
    key("files.max_size", Kind::Integer(0..=1_048_576, "MiB")),
    key("files.user_quota", Kind::Integer(0..=1_073_741_824, "MiB")),
    key("files.app_quota", Kind::Integer(0..=1_073_741_824, "MiB")),
    key("files.reserve", Kind::Integer(0..=1_073_741_824, "MiB")),
    key("files.retention", Kind::Duration(0..=36_500, "days")),
    key("files.upload_timeout", Kind::Duration(1..=2_592_000, "seconds")),
    key("files.repair_delay", Kind::Duration(0..=604_800, "seconds")),
    key("files.public_url", Kind::UrlWithPath),
    key("files.key_scope", Kind::Choice(&["app", "user"])),
    key("files.s3_url", Kind::UrlWithPath),
    key("files.s3_public_url", Kind::UrlWithPath),
    key("files.s3_region", Kind::Name { empty: false }),
    key("files.s3_access_key", Kind::Credential),
    key("files.s3_secret_key", Kind::Credential),
    key("console.public", Kind::Bool),
    key("console.login_time", Kind::Duration(1..=2_592_000, "seconds")),
    key("console.allow_hosts", Kind::Hosts),
    key("console.oidc_issuer", Kind::Text),
    key("console.oidc_client_id", Kind::Text),
    key("console.oidc_client_secret", Kind::Credential),
    key("console.oidc_scopes", Kind::Words),
    key("console.oidc_allow", Kind::Grants),
    key("log.format", Kind::Choice(&["text", "json"])),
    key("log.filter", Kind::LogFilter),
];

impl Key {
    /// The key with this full name.
    #[must_use]
    pub fn find(name: &str) -> Option<&'static Self> {
        KEYS.iter().find(|key| key.name == name)
    }

    /// Its environment variable.
    #[must_use]
    pub fn variable(&self) -> String {
        format!("HONGYAN_{}", self.name.replace('.', "_").to_uppercase())
    }
}

impl Kind {
    /// Parses the text of an environment variable or argument. An invalid text becomes a string, which [`Self::allows`] refuses.
    #[must_use]
    pub fn parse(&self, text: &str) -> Value {
        let text = text.trim();
        let string = || Value::String(text.to_owned());
        match self {
            Self::Integer(..) => text.replace('_', "").parse().map_or_else(|_| string(), Value::Integer),
            Self::Duration(..) => match text.parse::<i64>() {
                Ok(seconds) => Value::Integer(seconds),
                Err(_) => text.parse().map_or_else(|_| string(), Value::Float),
            },
            Self::Bool | Self::BoolOrAuto => text.parse().map_or_else(|_| string(), Value::Boolean),
            Self::HostPorts | Self::Hosts | Self::Domains | Self::Networks | Self::Words | Self::Grants
                if text.is_empty() =>
            {
                Value::Array(Vec::new())
            }
            Self::Origins
            | Self::HostPorts
            | Self::Hosts
            | Self::Domains
            | Self::Networks
            | Self::Words
            | Self::Grants => {
                let item = |item: &str| Value::String(item.trim().to_owned());
                Value::Array(text.split(',').map(item).collect())
            }
            _ => string(),
        }
    }

    /// Whether `value` is valid.
    #[must_use]
    pub fn allows(&self, value: &Value) -> bool {
        match (self, value) {
            (Self::Address, Value::String(text)) => text.parse::<SocketAddr>().is_ok(),
            (Self::AddressOrOff, Value::String(text)) => text == "off" || text.parse::<SocketAddr>().is_ok(),
            (Self::Path { empty }, Value::String(text)) => {
                (*empty || !text.is_empty()) && !text.contains('\0')
            }
            (Self::Name { empty }, Value::String(text)) => (*empty && text.is_empty()) || apps::is_name(text),
            (Self::BoolOrAuto, Value::String(text)) => text == "auto",
            (Self::Bool | Self::BoolOrAuto, Value::Boolean(_)) => true,
            (Self::Integer(range, _), Value::Integer(number)) => range.contains(number),
            (Self::Duration(range, _), Value::Integer(number)) => {
                u32::try_from(*number).is_ok_and(|number| range.contains(&number))
            }
            (Self::Duration(range, _), Value::Float(number)) => {
                (f64::from(*range.start())..=f64::from(*range.end())).contains(number)
            }
            (Self::Origins, Value::Array(list)) => {
                !list.is_empty()
                    && list.iter().all(|item| item.as_str().is_some_and(crate::origins::is_valid))
            }
            (Self::Hosts, Value::Array(list)) => {
                list.iter().all(|item| item.as_str().is_some_and(super::push::is_host))
            }
            (Self::Domains, Value::Array(list)) => {
                list.len() <= 100 && list.iter().all(|item| item.as_str().is_some_and(crate::is_domain))
            }
            (Self::HostPort, Value::String(text)) => text.is_empty() || is_endpoint(text),
            (Self::HostPorts, Value::Array(list)) => {
                list.len() <= 64 && list.iter().all(|item| item.as_str().is_some_and(is_endpoint))
            }
            (Self::Networks, Value::Array(list)) => {
                list.iter().all(|item| item.as_str().and_then(crate::parse_network).is_some())
            }
            (Self::Url, Value::String(text)) => text.is_empty() || is_url(text),
            (Self::Contact, Value::String(text)) => text.is_empty() || crate::contact::is_valid(text),
            (Self::Database, Value::String(text)) => {
                text.is_empty() || text.starts_with("postgres://") || text.starts_with("postgresql://")
            }
            (Self::UrlWithPath, Value::String(text)) => {
                let is_http = text.starts_with("http://") || text.starts_with("https://");
                text.is_empty()
                    || is_http && !text.contains(['?', '#', '@', ' ']) && url::Url::parse(text).is_ok()
            }
            (Self::Credential | Self::Text, Value::String(text)) => !text.contains(char::is_control),
            (Self::Words, Value::Array(list)) => {
                list.iter().all(|item| item.as_str().is_some_and(|word| !word.contains(char::is_whitespace)))
            }
            (Self::Grants, Value::Array(list)) => {
                list.iter().all(|item| item.as_str().and_then(crate::console::grant).is_some())
            }
            (Self::Choice(words), Value::String(text)) => words.contains(&text.as_str()),
            (Self::LogFilter, Value::String(text)) => {
                !text.is_empty() && crate::logging::filter(text).is_ok()
            }
            _ => false,
        }
    }

    /// The value as TOML, without passwords.
    #[must_use]
    pub fn shown(&self, value: &Value) -> String {
        match (self, value) {
            // User, password and options can precede or follow the servers and the name of the database.
            (Self::Database, Value::String(url)) => {
                let (url, query) = url.split_once('?').unwrap_or((url.as_str(), ""));
                if query.contains('@') {
                    // The question mark may be part of the password.
                    return "\"postgres://…\"".into();
                }
                let servers = url.rsplit_once('@').or_else(|| url.split_once("://"));
                format!("\"postgres://{}\"", servers.map_or("", |(_, servers)| servers))
            }
            (Self::Credential, _) => "\"…\"".into(),
            _ => value.to_string(),
        }
    }

    /// Describes the allowed values, for messages such as "must be …".
    #[must_use]
    pub fn allowed(&self) -> String {
        match self {
            Self::Address => "an IP address and port, such as 127.0.0.1:8080 or [::]:8080".into(),
            Self::AddressOrOff => "an IP address and port, such as 127.0.0.1:9090, or off".into(),
            Self::Path { empty: true } => "a path, or empty".into(),
            Self::Path { empty: false } => "a path".into(),
            Self::Name { empty: true } => "at most 64 letters, digits or - _ .".into(),
            Self::Name { empty: false } => "1 to 64 letters, digits or - _ .".into(),
            Self::Bool => "true or false".into(),
            Self::BoolOrAuto => "true, false or auto".into(),
            Self::Integer(range, unit) => format!("{} to {} {unit}", range.start(), range.end()),
            Self::Duration(range, unit) => format!("{} to {} {unit}", range.start(), range.end()),
            Self::Origins => {
                "a list of origins such as https://chat.example.com or capacitor://localhost, or *".into()
            }
            Self::Hosts => "a list of hosts, such as push.example.com or 10.0.0.5:8080".into(),
            Self::Domains => "a list of up to 100 names such as chat.example.com, without wildcards".into(),
            Self::HostPort => "a host and port, such as eu.example.com:7400, or empty".into(),
            Self::HostPorts => "a list of hosts and ports, such as eu.example.com:7400".into(),
            Self::Networks => "a list of IP addresses and networks, such as 127.0.0.1 or 10.0.0.0/8".into(),
            Self::Url => "a URL such as https://eu.example.com or https://example.com/im, or empty".into(),
            Self::Contact => "a URL such as mailto:admin@example.com or https://example.com, or empty".into(),
            Self::Database => "a URL such as postgres://user:password@host/database, or empty".into(),
            Self::UrlWithPath => {
                "a URL such as https://example.com/path, without query or password, or empty".into()
            }
            Self::Credential | Self::Text => "a text, or empty".into(),
            Self::Words => "a list of single words".into(),
            Self::Grants => "a list of roles with rules, such as \"all email=ann@example.com\", \"read groups=support\" or \
                             \"app:KEY groups=shop\""
                .into(),
            Self::Choice(words) => words.join(" or "),
            Self::LogFilter => "a level (error, warn, info, debug, trace, off) or directives such as \
                             info,hongyan_mesh=debug"
                .into(),
        }
    }
}

/// The known name that is most similar to `name`, for "did you mean …?". `None` if none is similar.
#[must_use]
pub fn similar<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    known
        .into_iter()
        .map(|candidate| (strsim::levenshtein(name, candidate), candidate))
        .min_by_key(|(distance, _)| *distance)
        .filter(|(distance, candidate)| *distance <= 1 + candidate.len() / 5)
        .map(|(_, candidate)| candidate)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Config, load::flatten};
    use std::collections::BTreeSet;

    #[test]
    fn the_table_contains_all_fields_and_allows_their_defaults() {
        let mut fields = flatten(&Config::default());
        fields.remove("apps");
        let names: BTreeSet<_> = KEYS.iter().map(|key| key.name).collect();
        assert_eq!(fields.keys().map(String::as_str).collect::<BTreeSet<_>>(), names);
        for key in KEYS {
            assert!(key.kind.allows(&fields[key.name]), "{} = {}", key.name, fields[key.name]);
        }
    }

    #[test]
    fn each_key_has_its_own_variable() {
        let variables: BTreeSet<_> = KEYS.iter().map(Key::variable).collect();
        assert_eq!(variables.len(), KEYS.len());
        assert_eq!(
            Key::find("limits.sends_per_second").unwrap().variable(),
            "HONGYAN_LIMITS_SENDS_PER_SECOND"
        );
    }

    #[test]
    fn texts_are_parsed_and_validated() {
        for (name, text, valid) in [
            ("listen", "[::1]:0", true),
            ("listen", "localhost:80", false),
            ("admin_listen", "off", true),
            ("data", "", false),
            ("node", "east-1", true),
            ("node", "east 1", false),
            ("region", "", true),
            ("dev_login", "true", true),
            ("dev_login", "yes", false),
            ("origins", "https://a.example, http://b:8080", true),
            ("origins", "https://a.example/", false),
            ("origins", "", false),
            ("limits.content", "65_536", true),
            ("limits.content", "1023", false),
            ("limits.content", "64k", false),
            ("sessions.ping_interval", "2.5", true),
            ("sessions.ping_interval", "NaN", false),
            ("sessions.ping_interval", "-1", false),
            ("api.timezone", "-5", true),
            ("mesh.listen", "off", true),
            ("mesh.advertise", "eu.example.com:7400", true),
            ("mesh.advertise", "[::1]:7400", true),
            ("mesh.advertise", "::1:7400", false),
            ("mesh.advertise", "eu.example.com", false),
            ("mesh.seeds", "a:1, [::1]:2, 192.0.2.1:3", true),
            ("mesh.seeds", "a:0", false),
            ("mesh.seeds", "", true),
            ("mesh.public_url", "https://eu.example.com", true),
            ("mesh.public_url", "https://eu.example.com/", false),
            ("mesh.public_url", "*", false),
            ("log.format", "json", true),
            ("log.format", "yaml", false),
            ("log.filter", "info,hongyan=debug", true),
            ("log.filter", "info,hongyan=loud", false),
        ] {
            let kind = &Key::find(name).unwrap().kind;
            assert_eq!(kind.allows(&kind.parse(text)), valid, "{name} = {text}");
        }
    }

    #[test]
    fn passwords_are_not_shown() {
        for url in ["postgres://me:s3c@ret@a,b/chat?sslmode=require", "postgres://a,b/chat?password=s3cret"] {
            let value = Value::String(url.into());
            assert!(Kind::Database.allows(&value));
            assert_eq!(Kind::Database.shown(&value), "\"postgres://a,b/chat\"");
        }
    }

    #[test]
    fn similar_names_are_found() {
        let names = || KEYS.iter().map(|key| key.name);
        assert_eq!(similar("limits.contnet", names()), Some("limits.content"));
        assert_eq!(similar("lisen", names()), Some("listen"));
        assert_eq!(similar("completely.different", names()), None);
    }
}
