//! Validates configurations: the range of each value, and combinations of values.

use super::{BoolOrAuto, Config, Origin, Problem, Problems, apps, keys::KEYS, load::flatten};

/// Two values that exclude each other.
pub(super) struct Conflict {
    /// Names the first key.
    pub(super) problem: Problem,
    /// The second key.
    pub(super) other: &'static str,
}

impl Config {
    /// Validates all values and their combinations.
    ///
    /// # Errors
    /// All problems of the configuration.
    pub fn validate(&self) -> Result<(), Problems> {
        let values = flatten(self);
        let mut problems = Vec::new();
        for key in KEYS {
            match values.get(key.name) {
                Some(value) if key.kind.allows(value) => {}
                value => {
                    problems.push(Problem::new(key.name, value, format!("must be {}", key.kind.allowed())));
                }
            }
        }
        problems.extend(apps::problems(self.apps.iter().map(|app| (app, Origin::Default))));
        problems.extend(self.conflicts().into_iter().map(|conflict| conflict.problem));
        if problems.is_empty() { Ok(()) } else { Err(Problems(problems)) }
    }

    /// Combinations of valid values that are not allowed.
    pub(super) fn conflicts(&self) -> Vec<Conflict> {
        let values = flatten(self);
        let mut conflicts = Vec::new();
        let mut check = |key: &'static str, other: &'static str, conflict: bool, why: String| {
            if conflict {
                let shown = values.get(key).filter(|_| key != "console.oidc_client_secret");
                let problem = Problem::new(key, shown, why);
                conflicts.push(Conflict { problem, other });
            }
        };
        let Self { limits, sessions, tls, mesh, .. } = self;
        check(
            "limits.frame",
            "limits.content",
            limits.frame < limits.content.saturating_add(1_024),
            format!("must be at least 1024 more than limits.content, which is {}", limits.content),
        );
        check(
            "limits.outbox",
            "limits.frame",
            limits.outbox < limits.frame,
            format!("must be at least limits.frame, which is {}", limits.frame),
        );
        check(
            "limits.incoming",
            "limits.frame",
            limits.incoming < limits.frame.saturating_mul(4),
            format!("must be at least four times limits.frame, which is {}", limits.frame),
        );
        check(
            "sessions.ping_interval",
            "sessions.idle_timeout",
            sessions.ping_interval >= sessions.idle_timeout,
            format!(
                "must be less than sessions.idle_timeout, which is {} s",
                sessions.idle_timeout.as_secs_f64()
            ),
        );
        check(
            "dev_login",
            "listen",
            self.dev_login == BoolOrAuto::On && !self.listen.ip().is_loopback(),
            format!(
                "is only allowed on a loopback address, because it needs no token. Remove it, or set listen = 127.0.0.1:{} \
                 (now {})",
                self.listen.port(),
                self.listen
            ),
        );
        check(
            "admin_listen",
            "listen",
            self.admin_listen == Some(self.listen) && self.listen.port() != 0,
            "must be different from listen".into(),
        );
        check(
            "node",
            "mesh.listen",
            mesh.listen.is_some() && self.node == "local" && !self.managed,
            "must be a unique name if mesh.listen is set, such as eu-1".into(),
        );
        check(
            "mesh.advertise",
            "mesh.listen",
            mesh.advertise.is_empty() && mesh.listen.is_some_and(|address| address.ip().is_unspecified()),
            "is required if mesh.listen is 0.0.0.0 or [::]. Set the host and port at which other nodes reach this one"
                .into(),
        );
        check(
            "mesh.listen",
            "data",
            self.managed && mesh.listen.is_none(),
            "cannot be off in a cluster of hongyan node. Remove this setting".into(),
        );
        let uses_acme = !tls.domains.is_empty();
        check(
            "tls.accept_terms",
            "tls.domains",
            uses_acme && !tls.accept_terms,
            "must be true if tls.domains is set. With it, you accept the terms of the \
             certificate authority. Those of Let's Encrypt are at https://letsencrypt.org/repository/"
                .into(),
        );
        check(
            "tls.domains",
            "tls.certificate",
            uses_acme && !tls.certificate.as_os_str().is_empty(),
            "must be [] if tls.certificate is set".into(),
        );
        check(
            "tls.acme_url",
            "tls.domains",
            uses_acme && !tls.acme_url.starts_with("https://"),
            "must begin with https://".into(),
        );
        let is_direct =
            self.listen.port() == 443 || mesh.public_url.ends_with(&format!(":{}", self.listen.port()));
        check(
            "listen",
            "tls.domains",
            uses_acme && is_direct && self.listen.ip().is_loopback() && !tls.http_listen.ip().is_loopback(),
            "lets no other machine reach the names in tls.domains. Remove this setting, so that \
             the node uses port 443. Behind a proxy, set mesh.public_url"
                .into(),
        );
        for (key, why) in self.console.problems() {
            check(key, "console.oidc_issuer", true, why.into());
        }
        let files = &self.files;
        for (key, value) in
            [("files.s3_access_key", &files.s3_access_key), ("files.s3_secret_key", &files.s3_secret_key)]
        {
            let is_missing = value.is_empty() && !files.s3_url.is_empty();
            check(key, "files.s3_url", is_missing, "is required if files.s3_url is set".into());
        }
        check(
            "files.s3_url",
            "files.s3_public_url",
            files.s3_url.is_empty() && !files.s3_public_url.is_empty(),
            "is required if files.s3_public_url is set".into(),
        );
        let (certificate, key) = (tls.certificate.as_os_str(), tls.key.as_os_str());
        check(
            "tls.certificate",
            "tls.key",
            certificate.is_empty() && !key.is_empty(),
            "is required if tls.key is set".into(),
        );
        check(
            "tls.key",
            "tls.certificate",
            key.is_empty() && !certificate.is_empty(),
            "is required if tls.certificate is set".into(),
        );
        for (name, path) in [("tls.certificate", &tls.certificate), ("tls.key", &tls.key)] {
            if !path.as_os_str().is_empty() {
                let error = std::fs::File::open(path).err();
                check(
                    name,
                    name,
                    error.is_some(),
                    error.map_or_else(String::new, |e| hongyan_pem::Error::Io(e).to_string()),
                );
            }
        }
        conflicts
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn the_defaults_are_valid() {
        Config::default().validate().unwrap();
    }

    #[test]
    fn a_node_with_peers_needs_a_unique_name() {
        let mut config = Config::default();
        config.mesh.listen = Some("127.0.0.1:7400".parse().unwrap());
        let text = config.validate().unwrap_err().to_string();
        assert!(text.contains("node = \"local\": must be a unique name if mesh.listen is set"), "{text}");
        config.node = "eu-1".into();
        config.validate().unwrap();
    }

    #[test]
    fn all_problems_are_reported_with_key_value_and_allowed_values() {
        let mut config = Config::default();
        config.limits.content = 0;
        config.limits.frame = 262_144;
        config.limits.outbox = 65_536;
        config.sessions.ping_interval = Duration::from_secs(90);
        config.node = "a b".into();
        config.tls.key = "no-such-file.pem".into();
        config.dev_login = BoolOrAuto::On;
        config.listen = "0.0.0.0:8080".parse().unwrap();
        config.mesh.listen = Some("0.0.0.0:7400".parse().unwrap());
        config.mesh.public_url = "eu.example.com".into();
        config.apps.push(crate::App::default());
        let problems = config.validate().unwrap_err().0;
        let text: Vec<_> = problems.iter().map(ToString::to_string).collect();
        for start in [
            "node = \"a b\": must be 1 to 64 letters",
            "limits.content = 0: must be 1024 to 1048576 bytes",
            "apps[0].key = \"\": ",
            "apps[0].secret: ",
            "limits.outbox = 65536: must be at least limits.frame, which is 262144",
            "sessions.ping_interval = 90: must be less than sessions.idle_timeout, which is 60 s",
            "dev_login = true: is only allowed on a loopback address",
            "tls.certificate = \"\": is required if tls.key is set",
            "mesh.advertise = \"\": is required if mesh.listen is 0.0.0.0",
            "mesh.public_url = \"eu.example.com\": must be a URL",
            "tls.key = \"no-such-file.pem\": cannot be read",
        ] {
            assert_eq!(text.iter().filter(|line| line.starts_with(start)).count(), 1, "{start} in {text:#?}");
        }
        assert_eq!(text.len(), 11, "{text:#?}");
    }
}
