//! The files with which a node belongs to a cluster. All functions block.
//!
//! A *managed* node was made a member by `hongyan node`, and also has a file with its cluster settings.

use crate::decisions::directory::{Identity, identity};
use anyhow::{Context as _, bail, ensure};
use hongyan_config::Config;
use hongyan_core::log::Vector;
use hongyan_mesh::trust::Roster;
use std::{fs, path::PathBuf};

/// The error of a removed node. A service manager should not start it again.
#[derive(Debug, thiserror::Error)]
#[error(
    "{node} was removed from its cluster. Disable its service. To use the machine again, empty {} and add \
     it under a new name",
    data.display()
)]
pub struct Removed {
    node: String,
    data: PathBuf,
}

/// The version vector of the log items that a node which was restored from a backup has to get from its peers
/// before it serves. Empty for any other node, and for an *authoritative* one, with whose data the cluster
/// continues.
pub fn required(config: &Config) -> anyhow::Result<Vector> {
    let path = config.data_directory().cluster().required();
    if config.authoritative || !path.exists() {
        return Ok(Vector::new());
    }
    let vector = fs::read_to_string(&path).ok().and_then(|text| text.parse().ok());
    vector.with_context(|| format!("{} cannot be read", path.display()))
}

/// Fails if the node must not start: it is removed, its join has not finished, or its cluster files are
/// missing or do not match its configuration.
pub fn check(config: &Config) -> anyhow::Result<()> {
    let joining = config.data_directory().joining();
    ensure!(
        !joining.exists(),
        "hongyan node join has not finished. Run it again. To start without the cluster, delete {}",
        joining.display()
    );

    let directory = config.data_directory().cluster();
    if !directory.exists() && config.cluster.is_empty() {
        return Ok(());
    }

    let missing = match identity(config, &Roster::load(&directory)?) {
        Identity::Consistent => return Ok(()),
        Identity::Removed => bail!(Removed { node: config.node.clone(), data: config.data.clone() }),
        Identity::LacksRoster => directory.roster(),
        Identity::LacksSettings => directory.settings(),
        Identity::LacksCluster => bail!(
            "the configuration names the cluster {}, but {} belongs to none. Mount the disk of the node, \
             restore a backup from after the first invitation, or replace the node, see \
             docs/cluster.md#3-replace-a-node. If no node of the cluster is left, remove the setting \
             cluster",
            config.cluster,
            config.data.display()
        ),
        Identity::OtherCluster => bail!(
            "{} belongs to another cluster than {}, which the configuration names. Correct data, or the \
             setting cluster",
            config.data.display(),
            config.cluster
        ),
    };
    bail!("{} is missing. Copy it from a backup of this node", missing.display())
}

/// Why a running node could not start again with these files. `None` if it could, or if it has no mesh.
pub(super) fn damage(config: &Config) -> Option<String> {
    let options = config.mesh_options(std::sync::Arc::default())?;
    if !config.managed {
        return Roster::load(&options.roster).err().map(|error| error.to_string());
    }
    let settings = config.data_directory().cluster().settings();
    if !hongyan_config::cluster::is_valid(&settings) {
        return Some(format!(
            "{} is missing or damaged. Copy it from a backup of this node",
            settings.display()
        ));
    }

    if let Err(error) = check(config) {
        return Some(error.to_string());
    }
    hongyan_mesh::check_certificates(&options).err().map(|error| error.to_string())
}
