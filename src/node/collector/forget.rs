//! Removes lost nodes from the cluster at an operator's request.
//!
//! To *forget* a node means that the cluster no longer waits for it. A forgotten node may return.

use super::{Collector, names::Names};
use hongyan_core::model::NodeId;
use hongyan_hub::HubStatus;
use tracing::info;

impl Collector {
    /// Forgets the nodes with these names or ids. The error says why not.
    pub(super) async fn forget_nodes(&self, nodes: &[String]) -> Result<(), String> {
        let Some(mesh) = &self.mesh else {
            return Err(format!("{} has no peers, because mesh.listen is off", self.node));
        };
        let hub = self.hub_status().await.ok_or("the node is overloaded or shuts down. Try again")?;
        let members = mesh.members();
        let names = self.update_names(&members, &mesh.peers(), Some(&hub));

        // All names are checked before any node is forgotten.
        let mut lost = Vec::new();
        for text in nodes {
            let node = find(text, &hub, &names)?;
            if node == mesh.me().node {
                return Err(format!("{text} is this node. Drain it, then run the command on another node"));
            }
            if mesh.is_linked(node) || members.iter().any(|member| member.node == node) {
                return Err(format!(
                    "{text} is running. Drain or stop it first. A lost node counts as running for about 5 s"
                ));
            }
            if !lost.contains(&node) && !is_forgotten(node, &hub) {
                lost.push(node);
            }
        }

        self.hub.forget_all(&lost).await.map_err(|why| why.to_string())?;
        for node in lost {
            mesh.forget(node);
            info!(node = names.get(node), "node forgotten");
        }
        Ok(())
    }
}

fn is_forgotten(node: NodeId, hub: &HubStatus) -> bool {
    hub.forgotten.iter().any(|(forgotten, _)| *forgotten == node)
}

/// An id as `hongyan status` shows it: eight hexadecimal digits.
fn parse_id(text: &str) -> Option<NodeId> {
    if text.len() != 8 {
        return None;
    }
    u32::from_str_radix(text, 16).ok().map(NodeId)
}

/// The known or forgotten node with this name or id.
fn find(text: &str, hub: &HubStatus, names: &Names) -> Result<NodeId, String> {
    let members: Vec<_> = hub.backlog.iter().map(|(node, _)| *node).collect();
    let is_known = |node: NodeId| names.contains(node) || members.contains(&node) || is_forgotten(node, hub);

    let by_name = NodeId::of(text);
    if is_known(by_name) {
        return Ok(by_name);
    }
    if let Some(by_id) = parse_id(text)
        && is_known(by_id)
    {
        return Ok(by_id);
    }

    let mut others: Vec<_> = members.iter().map(|node| names.get(*node)).collect();
    others.sort();
    let list = if others.is_empty() { "none".into() } else { others.join(", ") };
    Err(format!("the cluster has no node {text:?}. Use a name or an id, not an address. Other nodes: {list}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::model::Timestamp;

    #[test]
    fn a_node_is_found_by_its_name_or_id_even_if_only_the_id_is_known() {
        let [lost, hex, gone] = ["eu-2", "deadbeef", "eu-3"].map(NodeId::of);
        let (backlog, forgotten) = (vec![(lost, None), (hex, None)], vec![(gone, Timestamp(1))]);
        let hub = HubStatus { backlog, forgotten, ..HubStatus::default() };
        let find = |text: &str| find(text, &hub, &Names::default());
        assert_eq!(
            ["eu-2", &lost.to_string(), "deadbeef", "eu-3"].map(find),
            [lost, lost, hex, gone].map(Ok)
        );
        for unknown in ["eu-9", "", "00000001", "10.0.0.1:7400"] {
            let error = find(unknown).unwrap_err();
            assert!(error.contains(&lost.to_string()) && !error.contains(&gone.to_string()), "{error}");
        }
    }
}
