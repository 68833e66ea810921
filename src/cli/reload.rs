//! SIGHUP: reads the configuration again, and passes its apps and certificate to the running node.

use hongyan_config::{self as config, Config, Sources, non_default};
use std::collections::BTreeSet;
use tokio::sync::watch;
use tracing::{error, info, warn};

/// Reloads the configuration of a node.
pub(super) struct Reloader {
    pub(super) sources: Sources,
    /// The configuration at the start, as it was loaded.
    started: Config,
}

impl Reloader {
    pub(super) const fn new(sources: Sources, started: Config) -> Self {
        Self { sources, started }
    }

    /// Sends the current configuration to the node. An invalid one changes nothing.
    pub(super) fn reload(&self, node: &watch::Sender<Config>) {
        let loaded = config::load(&self.sources).map_err(|problems| problems.to_string());
        let with_apps = loaded.and_then(|loaded| match loaded.config.all_apps() {
            Ok(apps) => Ok((loaded.config, apps)),
            Err(error) => Err(error.to_string()),
        });
        let (config, apps) = match with_apps {
            Ok(valid) => valid,
            Err(error) => {
                return error!(error, "cannot reload the configuration. The previous one stays in use");
            }
        };
        for problem in config::mistakes(&config, &apps) {
            error!(problem, "the configuration has a mistake");
        }
        let keys = self.need_restart(&config).join(", ");
        if !keys.is_empty() {
            warn!(keys, "changed settings take effect after a restart");
        }
        node.send_replace(config);
        info!(apps = apps.len(), "configuration reloaded");
    }

    /// The changed keys that a running node cannot apply.
    fn need_restart(&self, config: &Config) -> Vec<&'static str> {
        let [old, new] = [&self.started, config].map(|config| BTreeSet::from_iter(non_default(config)));
        let mut keys: BTreeSet<_> = old.symmetric_difference(&new).map(|(key, _)| *key).collect();
        if [&self.started, config].iter().all(|config| !config.tls.certificate.as_os_str().is_empty()) {
            keys.retain(|key| !key.starts_with("tls."));
        }
        // The lists do not contain its password.
        if self.started.store.url != config.store.url {
            keys.insert("store.url");
        }
        keys.into_iter().collect()
    }
}
