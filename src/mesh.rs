//! Links to the other nodes of the cluster, and the list of its members. See [`hongyan_mesh`].

pub use hongyan_mesh::*;

use crate::{config::Config, metrics};

impl Configuration for Config {
    type Metrics = metrics::Metrics;

    fn mesh_options(&self, metrics: &Self::Metrics) -> Option<MeshOptions> {
        let mesh = &self.mesh;
        let advertise = Some(mesh.advertise.clone()).filter(|address| !address.is_empty());
        Some(MeshOptions {
            region: self.region.clone(),
            advertise,
            seeds: mesh.seeds.clone(),
            url: mesh.public_url.clone(),
            congestion_control: mesh.congestion_control,
            metrics: metrics.mesh.clone(),
            ..MeshOptions::new(&self.node, mesh.listen?, &mesh.certs)
        })
    }
}
