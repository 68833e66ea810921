//! Which nodes may be removed, what could be lost with them, and what the operator is told.

use anyhow::bail;
use hongyan_config::{App, Config};
use hongyan_core::model::NodeId;
use hongyan_mesh::certs;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// After this time, a drained node may have run again without a link.
const DRAIN_MEMORY: Duration = Duration::from_secs(900);
/// The settings whose values are secret, or name a secret file.
const CREDENTIALS: [&str; 9] = [
    "store.url",
    "store.key_file",
    "files.s3_secret_key",
    "turn.secret",
    "console.oidc_client_secret",
    "push.apns_key",
    "push.fcm_credentials",
    "push.gateway_url",
    "push.per_app",
];

/// A peer, and when its link came up.
type Link = (NodeId, u64);

/// Whether a drain that was reported over `link` still counts after `age`. It does not if `links` has a newer
/// link with that node, which shows that the node has run again.
pub fn is_still_drained(link: Link, age: Duration, links: &[Link]) -> bool {
    let (node, since) = link;
    let has_returned = links.iter().any(|(peer, current)| *peer == node && *current != since);
    age < DRAIN_MEMORY && !has_returned
}

/// Those of `nodes` that can have data: they are among the `others` of the cluster, and not `removed` yet.
///
/// Fails for a name that is neither known nor invited, because a removal cannot be undone.
pub fn members<'a>(
    nodes: &'a [String],
    removed: &BTreeSet<String>,
    others: &BTreeMap<NodeId, String>,
    is_invited: impl Fn(&str) -> bool,
) -> anyhow::Result<Vec<&'a str>> {
    let mut members = Vec::new();
    for node in nodes.iter().filter(|node| !removed.contains(*node)) {
        certs::check_name(node)?;
        if others.contains_key(&NodeId::of(node)) {
            members.push(node.as_str());
        } else if !is_invited(node) {
            let names: Vec<_> = others.values().map(String::as_str).collect();
            bail!(
                "the cluster has no node {node}. Use a name, not an id or an address. Other nodes: {}",
                names.join(", ")
            );
        }
    }
    Ok(members)
}

/// Why a member can have the only copy of messages. `None` if it has handed everything over.
pub fn risk_of_node(node: &str, is_linked: bool, is_drained: bool) -> Option<String> {
    if is_linked {
        return Some(format!(
            "{node} is running, and can have the only copy of messages and files. hongyan drain there hands them over."
        ));
    }
    if is_drained {
        return None;
    }
    Some(format!(
        "{node} has not reported a drain in the last 15 minutes, so it can have the only copy of its latest messages."
    ))
}

/// Why uploaded files could be lost. `unavailable` counts those without a copy on the linked nodes, and is
/// `None` until they are counted.
pub fn risk_of_files(unavailable: Option<usize>) -> Option<String> {
    match unavailable {
        Some(0) => None,
        Some(files) => Some(format!("Uploaded files without a copy on the linked nodes: {files}.")),
        None => Some("The copies of uploaded files are still being counted.".into()),
    }
}

/// Why a remaining node has not confirmed a removal.
#[derive(Clone, Copy)]
pub enum Unconfirmed {
    /// It is linked, and has not stored the roster.
    Failed,
    /// It is not linked.
    Away,
}

/// The result of a removal.
pub struct Outcome<'a> {
    /// The node that has run the command.
    pub own: &'a str,
    /// The names of the removed nodes, separated by commas.
    pub names: &'a str,
    /// Whether one of them was a member, and not only invited.
    pub had_members: bool,
    /// What the operator has accepted with `--force`.
    pub risks: Vec<String>,
    pub has_new_authority: bool,
    pub unconfirmed: Vec<(&'a str, Unconfirmed)>,
    /// See [`secrets`].
    pub secrets: Vec<String>,
}

impl Outcome<'_> {
    /// What the command prints.
    pub fn lines(&self) -> Vec<String> {
        let Self { own, names, .. } = self;
        let mut lines: Vec<_> = self.risks.iter().map(|risk| format!("Warning: {risk}")).collect();
        lines.push(format!("Removed from the cluster: {names}."));
        if self.risks.is_empty() && self.had_members {
            lines.push(
                "Its drain has handed over all data. If it has run again since, without a link, keep its \
                 disk: the data of that time is only there."
                    .into(),
            );
        }

        if self.has_new_authority {
            lines.push(format!(
                "{own} has created a new certificate authority. Invite further nodes here. Earlier \
                 invitations are void. A node that hongyan status does not list here has to be invited \
                 again, under its name."
            ));
        }
        for (name, _) in self.unconfirmed.iter().filter(|(_, why)| matches!(why, Unconfirmed::Away)) {
            lines.push(format!(
                "{name} is away. It refuses {names} from its first link with another member on. If a \
                 machine was stolen, block it in the firewall of {name} until then."
            ));
        }

        lines.push(
            "Remove its address from DNS and load balancers. It knew all messages, and these secrets. If \
             it was stolen, replace them:"
                .into(),
        );
        lines.extend(self.secrets.iter().map(|secret| format!("  {secret}")));
        lines
    }

    /// Why the command fails: one sentence for each linked node that still accepts the removed ones.
    pub fn failures(&self) -> Vec<String> {
        let failure = |(name, why): &(&str, Unconfirmed)| match why {
            Unconfirmed::Failed => Some(format!(
                "{name} has not confirmed the removal. See hongyan status, and repeat the command"
            )),
            Unconfirmed::Away => None,
        };
        self.unconfirmed.iter().filter_map(failure).collect()
    }
}

/// Names the secrets that all nodes have.
pub fn secrets(config: &Config, apps: impl IntoIterator<Item = App>) -> Vec<String> {
    let default = App::default();
    let mut secrets = Vec::new();
    for app in apps {
        let key = &app.key;
        secrets.push(format!(
            "the secret of the app {key}, which signs its tokens: hongyan app rotate {key} --overlap 0"
        ));
        if app.webhooks != default.webhooks {
            secrets.push(format!("the webhook settings of the app {key}"));
        }
        if app.oidc != default.oidc {
            secrets.push(format!("the OpenID Connect client secret of the app {key}"));
        }
    }

    let set = hongyan_config::non_default(config).into_iter().filter(|(key, _)| CREDENTIALS.contains(key));
    secrets.extend(set.map(|(key, _)| format!("the credentials in {key}")));
    secrets.push(
        "the key of its HTTPS certificate, and the cluster's key for Web Push: see docs/security.md".into(),
    );
    secrets
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drain_counts_until_the_node_returns_or_fifteen_minutes_have_passed() {
        let link = (NodeId(1), 100);
        let minute = Duration::from_secs(60);
        assert!(is_still_drained(link, minute, &[link]));
        assert!(is_still_drained(link, minute, &[(NodeId(2), 200)]));
        assert!(!is_still_drained(link, minute, &[(NodeId(1), 200)]));
        assert!(!is_still_drained(link, 15 * minute, &[]));
    }

    #[test]
    fn a_mistyped_name_removes_nobody() {
        let others = BTreeMap::from([(NodeId::of("west"), "west".to_owned())]);
        let removed = BTreeSet::from(["gone".to_owned()]);
        let is_invited = |node: &str| node == "new";

        let known = ["west", "gone", "new"].map(String::from);
        assert_eq!(members(&known, &removed, &others, is_invited).unwrap(), ["west"]);

        let mistyped = ["west", "wset"].map(String::from);
        let error = members(&mistyped, &removed, &others, is_invited).unwrap_err().to_string();
        assert!(error.starts_with("the cluster has no node wset."), "{error}");
        assert!(error.ends_with("Other nodes: west"), "{error}");
    }

    #[test]
    fn only_a_drained_and_stopped_node_is_removed_without_a_risk() {
        assert_eq!(risk_of_node("west", false, true), None);
        assert!(risk_of_node("west", true, true).unwrap().contains("is running"));
        assert!(risk_of_node("west", false, false).unwrap().contains("has not reported a drain"));

        assert_eq!(risk_of_files(Some(0)), None);
        assert!(risk_of_files(Some(3)).unwrap().ends_with(": 3."));
        assert!(risk_of_files(None).unwrap().contains("still being counted"));
    }

    #[test]
    fn a_node_that_is_away_does_not_make_a_removal_fail() {
        let outcome = Outcome {
            own: "east",
            names: "west",
            had_members: true,
            risks: vec!["west is running".into()],
            has_new_authority: false,
            unconfirmed: vec![("north", Unconfirmed::Away), ("south", Unconfirmed::Failed)],
            secrets: Vec::new(),
        };

        let lines = outcome.lines();
        assert_eq!(lines[..2], ["Warning: west is running", "Removed from the cluster: west."]);
        assert!(lines[2].starts_with("north is away. It refuses west"), "{lines:?}");
        assert_eq!(
            outcome.failures(),
            ["south has not confirmed the removal. See hongyan status, and repeat the command"]
        );
    }

    #[test]
    fn secrets_are_named_but_not_shown() {
        let mut config = Config::default();
        config.store.url = "postgres://chat:hunter2@localhost/chat".into();
        let app = App { key: "shop".into(), secret: "hunter2".into(), ..App::default() };

        let text = secrets(&config, [app]).join("\n");
        assert!(text.contains("the secret of the app shop"), "{text}");
        assert!(text.contains("the credentials in store.url"), "{text}");
        assert!(!text.contains("hunter2"), "{text}");
    }
}
