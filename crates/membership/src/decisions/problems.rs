//! What the status says about the members of the cluster.

/// The removed node `by` claims that `node` was removed.
pub fn disputed_removal(own: &str, by: &str, node: &str) -> String {
    format!(
        "{by} is removed, but says that {node} was removed, too. If you have removed {node}, repeat that \
         on {own}. Otherwise, restart that node to end this report"
    )
}
