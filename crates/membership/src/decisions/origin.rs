//! Whether a store belongs to the installation of a node, and so may be used or imported.
//!
//! A store shows its cluster in two ways. The id of the cluster is in a record of its log, and in a note
//! beside it, which is not replicated.

use anyhow::{bail, ensure};
use hongyan_config::Config;

/// The value of a cluster's note while that cluster uses the store.
pub const INSIDE: u64 = 0;
/// The value of a cluster's note once the store has been used outside that cluster.
pub const OUTSIDE: u64 = 1;
/// Ends the errors after which `hongyan rescue` can help.
const LAST_NODE: &str = "If no other node is left, run: hongyan rescue";

/// What a store says about its origin.
#[derive(Clone, Copy)]
pub struct Evidence {
    /// Whether its log has the record of this node's cluster.
    pub is_marked: bool,
    /// The value of the note of this node's cluster.
    pub note: Option<u64>,
    /// Whether another cluster uses it.
    pub has_other_cluster: bool,
    /// Whether an import into it has not finished.
    pub is_importing: bool,
    pub is_empty: bool,
    /// Whether it has once had all data of its cluster.
    pub was_complete: bool,
}

impl Evidence {
    /// Whether the store of `config` has the record, and no sign of a use outside the cluster.
    fn is_own(self, config: &Config) -> bool {
        // A repair of the embedded store can drop the note, so only a database has to have it.
        let is_inside = self.note.map_or(config.store.url.is_empty(), |note| note == INSIDE);
        self.is_marked && !self.has_other_cluster && is_inside
    }

    /// Fails if the node of `config` would mix two installations with this store. `is_repaired`: whether a
    /// repair has dropped items from it.
    pub fn check_use(self, config: &Config, is_repaired: bool) -> anyhow::Result<()> {
        let is_database = !config.store.url.is_empty();
        // A node that has joined no cluster can use any store, except the database of a cluster.
        if !config.managed {
            ensure!(
                !(is_database && self.has_other_cluster),
                "the database belongs to a cluster that this node has not joined. Correct store.url, or \
                 use hongyan node join. {LAST_NODE}"
            );
            return Ok(());
        }

        // A member accepts its own store and an empty one. If there is a reason why the record can be
        // missing, the note suffices.
        if !self.has_other_cluster {
            let may_lack_record = is_repaired || self.is_importing || !self.was_complete;
            let is_noted = self.note == Some(INSIDE);
            if self.is_own(config) || self.is_empty || (may_lack_record && is_noted) {
                return Ok(());
            }
            if is_repaired && self.note.is_none() {
                bail!(
                    "the store has other data than this node's cluster, or a repair has dropped the id of \
                     the cluster. If it is this node's own store, run: hongyan rescue"
                );
            }
        }

        let remedy = if is_database {
            "Correct store.url, or use an empty database".into()
        } else {
            format!("Check store.url, or move {} away", config.store_directory().display())
        };
        bail!(
            "the store has other data than this node's cluster, was used outside it, or is older than its \
             first invitation. {remedy}. {LAST_NODE}"
        )
    }

    /// Fails if the node of `config` must not import this store, which the configuration `old` names.
    pub fn check_import(self, config: &Config, old: &Config) -> anyhow::Result<()> {
        ensure!(!self.is_importing, "the import into the old store has not finished. Nothing was copied");
        ensure!(!self.is_empty, "the old store is empty. Check data and store.url in its configuration");
        ensure!(
            config.managed || !self.has_other_cluster,
            "the old store belongs to a cluster that this node has not joined. Nothing was copied. To \
             move a member to a new data directory, copy its directory cluster there first"
        );
        if !config.managed || self.is_own(old) {
            return Ok(());
        }

        // A member refuses any other store. With the note but without the record, the store is its own, but
        // incomplete.
        ensure!(
            self.note != Some(INSIDE),
            "the old store is not complete. Run the node with it until it is ready, and repeat the \
             command. Nothing was copied"
        );
        bail!(
            "the old store has other data than this node's cluster, or was used outside it. Nothing was copied"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The store of a member.
    const OWN: Evidence = Evidence {
        is_marked: true,
        note: Some(INSIDE),
        has_other_cluster: false,
        is_importing: false,
        is_empty: false,
        was_complete: true,
    };
    /// The store of a single node.
    const UNMARKED: Evidence = Evidence { is_marked: false, note: None, ..OWN };
    const FOREIGN: Evidence = Evidence { has_other_cluster: true, ..UNMARKED };

    fn member() -> Config {
        Config { managed: true, ..Config::default() }
    }

    fn with_database(mut config: Config) -> Config {
        config.store.url = "postgres://localhost/chat".into();
        config
    }

    #[test]
    fn a_member_uses_only_its_own_store_or_an_empty_one() {
        let is_used = |evidence: Evidence| evidence.check_use(&member(), false).is_ok();
        assert!(is_used(OWN));
        assert!(is_used(Evidence { is_empty: true, ..UNMARKED }));
        assert!(!is_used(UNMARKED));
        assert!(!is_used(Evidence { is_empty: true, ..FOREIGN }));
        assert!(!is_used(Evidence { note: Some(OUTSIDE), ..OWN }));
    }

    #[test]
    fn the_note_suffices_for_a_store_that_may_lack_the_record() {
        let noted = Evidence { is_marked: false, ..OWN };
        assert!(noted.check_use(&member(), false).is_err());
        assert!(noted.check_use(&member(), true).is_ok());
        assert!(Evidence { is_importing: true, ..noted }.check_use(&member(), false).is_ok());
        assert!(Evidence { was_complete: false, ..noted }.check_use(&member(), false).is_ok());

        let error = UNMARKED.check_use(&member(), true).unwrap_err().to_string();
        assert!(error.contains("a repair has dropped the id"), "{error}");
    }

    #[test]
    fn the_record_suffices_for_files_but_not_for_a_database() {
        let without_note = Evidence { note: None, ..OWN };
        assert!(without_note.check_use(&member(), false).is_ok());
        assert!(without_note.check_use(&with_database(member()), false).is_err());
    }

    #[test]
    fn a_single_node_uses_the_files_of_a_cluster_but_not_its_database() {
        assert!(FOREIGN.check_use(&Config::default(), false).is_ok());
        assert!(FOREIGN.check_use(&with_database(Config::default()), false).is_err());
    }

    #[test]
    fn only_a_complete_store_of_the_same_installation_is_imported() {
        let single = Config::default();
        assert!(UNMARKED.check_import(&single, &single).is_ok());
        assert!(FOREIGN.check_import(&single, &single).is_err());
        assert!(OWN.check_import(&member(), &member()).is_ok());

        for (evidence, why) in [
            (Evidence { is_importing: true, ..OWN }, "has not finished"),
            (Evidence { is_empty: true, ..OWN }, "is empty"),
            (Evidence { is_marked: false, ..OWN }, "is not complete"),
            (UNMARKED, "has other data"),
        ] {
            let error = evidence.check_import(&member(), &member()).unwrap_err().to_string();
            assert!(error.contains(why), "{error}");
        }
    }
}
