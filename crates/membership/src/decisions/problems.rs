//! What the status says about the members of the cluster.

use hongyan_hub::problems::{Kind, Problem};
use hongyan_mesh::trust::Roster;

/// A problem for each other member that is not among the `peers` that the mesh knows.
pub fn unknown_members(roster: &Roster, own: &str, peers: &[&str]) -> Vec<Problem> {
    let mut found = Vec::new();
    for (node, entry) in roster.members() {
        if node != own && !peers.contains(&node.as_str()) {
            let address = &entry.address;
            let text = format!(
                "no link to {node}: it is stopped, refuses this node, or {address} cannot be reached over UDP"
            );
            found.push(Problem::of_link(Kind::NoLink, node, text));
        }
    }
    found
}

/// The removed node `by` claims that `node` was removed.
pub fn disputed_removal(own: &str, by: &str, node: &str) -> String {
    format!(
        "{by} is removed, but says that {node} was removed, too. If you have removed {node}, repeat that on {own}. Otherwise, restart that node to end this report"
    )
}

/// A linked node has no roster.
pub fn too_old(node: &str) -> String {
    format!(
        "{node} runs an older version, which still accepts removed nodes and sends them all data. Upgrade it"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_mesh::trust::{Admitted, Authority};

    #[test]
    fn a_member_that_the_mesh_does_not_know_is_reported_unless_it_is_removed() {
        let entry = |node: &str| {
            (node.to_owned(), Admitted { moves: 0, address: format!("{node}:7400"), key: String::new() })
        };
        let authority = Authority {
            cluster: 1,
            generation: 0,
            holder: "east".into(),
            certificate: String::new(),
            admitted: ["east", "west", "north", "gone"].map(entry).into(),
        };
        let roster = Roster { authority: Some(authority), removed: ["gone".to_owned()].into() };

        let text =
            "no link to north: it is stopped, refuses this node, or north:7400 cannot be reached over UDP";
        let expected = Problem::of_link(Kind::NoLink, "north", text.into());
        assert_eq!(unknown_members(&roster, "east", &["west"]), [expected]);
    }
}
