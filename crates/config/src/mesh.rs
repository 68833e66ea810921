//! The options of the links to other nodes.

use super::Config;
use hongyan_mesh::{MeshOptions, Metrics};
use std::sync::Arc;

impl Config {
    /// The options of the node's mesh. `None` if `mesh.listen` is not set.
    #[must_use]
    pub fn mesh_options(&self, metrics: Arc<Metrics>) -> Option<MeshOptions> {
        let mesh = &self.mesh;
        let advertise = Some(mesh.advertise.clone()).filter(|address| !address.is_empty());
        Some(MeshOptions {
            region: self.region.clone(),
            advertise,
            seeds: mesh.seeds.clone(),
            url: mesh.public_url.clone(),
            congestion_control: mesh.congestion_control,
            metrics,
            redundancy: mesh.redundancy,
            roster: self.cluster_directory(),
            ..MeshOptions::new(&self.node, mesh.listen?, &mesh.certs)
        })
    }
}
