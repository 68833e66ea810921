//! Whether a node may start with its data directory, and what the directory has lost.
//!
//! A node is *managed* if it has the settings that `hongyan node` stores.

use hongyan_config::{App, Config, cluster};
use hongyan_mesh::trust::Roster;
use std::path::PathBuf;

/// What the files in `cluster/` say about a node.
#[derive(Debug, PartialEq, Eq)]
pub enum Identity {
    /// The node may start.
    Consistent,
    /// The roster lists it as removed.
    Removed,
    /// It has the settings of a member, but no roster with an authority.
    LacksRoster,
    /// It has the roster of a member, but would start under another name, without its stored settings.
    LacksSettings,
    /// The configuration names a cluster, and the directory has none: it is empty, or from before the first
    /// node was invited to the cluster.
    LacksCluster,
    /// The configuration names another cluster.
    OtherCluster,
}

/// Compares the configuration with the roster. A member has both stored settings and an authority in its
/// roster, and any other node has neither.
pub fn identity(config: &Config, roster: &Roster) -> Identity {
    if config.mesh.listen.is_some() && roster.removed.contains(&config.node) {
        return Identity::Removed;
    }
    let is_expected_cluster =
        config.cluster.is_empty() || roster.cluster().map(cluster::id).as_ref() == Some(&config.cluster);
    match (config.managed, &roster.authority) {
        (false, None) if !is_expected_cluster => Identity::LacksCluster,
        (true, Some(_)) if !is_expected_cluster => Identity::OtherCluster,
        (true, None) => Identity::LacksRoster,
        (false, Some(_)) => Identity::LacksSettings,
        (true, Some(_)) | (false, None) => Identity::Consistent,
    }
}

/// What a node does if its embedded store does not exist.
#[derive(Debug, PartialEq, Eq)]
pub enum WithoutStore {
    /// It begins empty. If it had a store before, that one is lost.
    BeginAlone,
    /// It copies the data of its peers.
    CopyFromPeers { unused_backup: Option<PathBuf> },
    /// It does not start, because the operator has probably put this backup in the wrong place.
    Refuse { backup: PathBuf },
}

/// Decides what a node without its embedded store does. `has_mesh`: it is configured to connect to other
/// nodes. `backup` is a backup that lies within the data directory.
pub fn without_store(has_mesh: bool, backup: Option<PathBuf>) -> WithoutStore {
    match backup {
        unused_backup if has_mesh => WithoutStore::CopyFromPeers { unused_backup },
        Some(backup) => WithoutStore::Refuse { backup },
        None => WithoutStore::BeginAlone,
    }
}

/// Whether `apps.toml` is missing or empty, and had an app that is not `configured`.
///
/// * `had`: the keys of the apps that the file had, one per line.
/// * `size`: the file's present size. `None` if it is missing.
pub fn has_lost_apps(had: &str, size: Option<u64>, configured: &[App]) -> bool {
    let is_configured = |key: &str| configured.iter().any(|app| app.key == key);
    size.unwrap_or(0) == 0 && !had.lines().all(is_configured)
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_mesh::trust::Authority;
    use std::collections::BTreeMap;

    fn member() -> (Config, Roster) {
        let mut config = Config { node: "east".into(), managed: true, ..Config::default() };
        config.mesh.listen = "127.0.0.1:7400".parse().ok();
        let authority = Authority {
            cluster: 1,
            generation: 0,
            holder: "west".into(),
            certificate: String::new(),
            admitted: BTreeMap::new(),
        };
        (config, Roster { authority: Some(authority), ..Roster::default() })
    }

    #[test]
    fn a_member_needs_both_its_roster_and_its_settings() {
        let (config, roster) = member();
        assert_eq!(identity(&config, &roster), Identity::Consistent);
        assert_eq!(identity(&config, &Roster::default()), Identity::LacksRoster);

        let unmanaged = Config { managed: false, ..config };
        assert_eq!(identity(&unmanaged, &roster), Identity::LacksSettings);
        assert_eq!(identity(&unmanaged, &Roster::default()), Identity::Consistent);
    }

    #[test]
    fn a_node_starts_only_with_the_cluster_that_its_configuration_names() {
        let (config, roster) = member();
        let named = |id| Config { cluster: cluster::id(id), ..config.clone() };
        assert_eq!(identity(&named(1), &roster), Identity::Consistent);
        assert_eq!(identity(&named(2), &roster), Identity::OtherCluster);
        assert_eq!(
            identity(&Config { managed: false, ..named(1) }, &Roster::default()),
            Identity::LacksCluster
        );
    }

    #[test]
    fn a_removed_node_starts_only_without_links() {
        let (mut config, mut roster) = member();
        roster.removed.insert("east".into());
        assert_eq!(identity(&config, &roster), Identity::Removed);

        config.mesh.listen = None;
        assert_eq!(identity(&config, &roster), Identity::Consistent);
    }

    #[test]
    fn only_a_single_node_refuses_to_start_beside_a_backup() {
        let backup = || PathBuf::from("data/monday");
        assert_eq!(without_store(false, None), WithoutStore::BeginAlone);
        assert_eq!(without_store(false, Some(backup())), WithoutStore::Refuse { backup: backup() });
        assert_eq!(without_store(true, None), WithoutStore::CopyFromPeers { unused_backup: None });
        assert_eq!(
            without_store(true, Some(backup())),
            WithoutStore::CopyFromPeers { unused_backup: Some(backup()) }
        );
    }

    #[test]
    fn an_app_is_lost_unless_its_file_exists_or_it_has_moved_to_the_configuration() {
        let configured = [App { key: "shop".into(), ..App::default() }];
        assert!(has_lost_apps("shop\nforum", None, &configured));
        assert!(has_lost_apps("shop\nforum", Some(0), &configured));
        assert!(!has_lost_apps("shop\nforum", Some(100), &configured));
        assert!(!has_lost_apps("shop", None, &configured));
        assert!(!has_lost_apps("", None, &[]));
    }
}
