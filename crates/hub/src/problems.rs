//! The problems that `hongyan status` and the console show: what an operator has to solve.
//!
//! Invariant: the code of a kind and the text of a problem never change after a release. Scripts and older
//! nodes compare them.

use serde::{Deserialize, Serialize};

/// The kind of a problem. Its name in JSON, such as `no_link`, is its stable code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// The state machine does not respond in time.
    Overloaded,
    /// The store has failed, and the node stops.
    StoreFailed,
    /// A store is full, or does not respond.
    StoreRefuses,
    /// The database is almost full, or slow.
    Database,
    /// A node cannot finish its start without other nodes.
    Starting,
    /// A webhook fails or is delayed.
    Webhook,
    /// Uploaded files lack a good copy.
    Files,
    /// One of two nodes refuses the other.
    LinkRefused,
    /// A node cannot be reached.
    NoLink,
    /// A linked node does not report its state.
    SilentPeer,
    /// A node lacks many items, or has lacked some for long.
    Behind,
    /// The cluster is running out of epochs.
    Epochs,
    /// The clock of a node is or was wrong.
    Clock,
    /// A repair or a restore has dropped items.
    Incomplete,
    /// A node lacks data of another one for good.
    NodesDiffer,
    /// A file is damaged or lost, or healing has not finished.
    Damaged,
    /// A scheduled backup is late, has failed, lacks data or is damaged.
    Backup,
    /// Push notifications fail or are delayed.
    Push,
    /// The nodes have different apps.
    AppsDiffer,
    /// A setting that must be equal on all nodes is not.
    SettingsDiffer,
    /// A removed node claims the removal of a member.
    AdmitsRemoved,
    /// A certificate is missing, expires, or cannot be renewed.
    Certificate,
    /// A background task has panicked.
    Task,
    /// Somebody has held a periodic job, so its work is not done.
    JobHeld,
    /// A periodic job fails or is late.
    Job,
    /// Another process has the name of a node, which therefore serves nobody.
    NameInUse,
    /// The calls of an app need a relay, and the node has none.
    NoRelay,
    /// The secret or a setting of an app has no effect.
    AppSetting,
    /// A newer node has reported a kind that this version does not know.
    #[serde(other)]
    Other,
}

impl Kind {
    /// What an operator does about problems of this kind.
    #[must_use]
    pub const fn remedy(self) -> &'static str {
        match self {
            Self::Overloaded => "Check the CPU and the disk of the machine. If it lasts, add a node.",
            Self::StoreFailed => "Read the log of the node, and check its disk.",
            Self::StoreRefuses => {
                "Free or add disk space, or check the disk. The node then recovers by itself."
            }
            Self::Database => "Check the size and the load of the database.",
            Self::Starting => "Start the other nodes, and check that they can reach each other.",
            Self::Webhook => {
                "Repair the receiver of the webhook. Then send the events that were set aside again."
            }
            Self::Files => "Bring back the nodes that are away, and check disks and free space.",
            Self::LinkRefused => "Correct the certificate, name, version or clock that the text names.",
            Self::NoLink => {
                "Check that the node runs, and that firewalls admit UDP on the port of mesh.listen."
            }
            Self::SilentPeer => "If it lasts, check the machine of that node, and the network.",
            Self::Behind => {
                "Wait while the backlog shrinks. If it grows, check the link and the disk of the node."
            }
            Self::Epochs => "Keep the names and disks of the nodes.",
            Self::Clock => "Synchronise the clocks of all nodes.",
            Self::Incomplete => "Refill the node from its peers. If no node has the data, accept the loss.",
            Self::NodesDiffer => {
                "Wait until no node has a backlog. Then replace the stores of the nodes that lack data."
            }
            Self::Damaged => "Check the disk. Let the node heal from a peer, or restore a backup.",
            Self::Backup => {
                "Check that the directory of backup.to exists, can be written and has free space. \
                 Delete damaged backups."
            }
            Self::Push => "Check the credentials of the push service, and that the node can reach it.",
            Self::AppsDiffer => "Give all nodes the same configured apps, and the same store.key_file.",
            Self::SettingsDiffer => "Set the same value on all nodes, and restart them.",
            Self::AdmitsRemoved => "Repeat the removal on this node, or restart it.",
            Self::Certificate => {
                "Remove the cause that the text names, or replace the files of the certificate."
            }
            Self::Task => "This is a bug. Report the backtrace in the log of the node.",
            Self::JobHeld => "Release the job, or restart the node.",
            Self::Job => "Remove the cause that the text names. The node tries again by itself.",
            Self::NameInUse => "Let both machines send their data, one after the other. Then keep only one.",
            Self::NoRelay => "Set up a relay, or let the app's calls go directly.",
            Self::AppSetting => "Correct the value that the text names, in the cluster or in the files.",
            Self::Other => "Ask that node for its status, and read its log.",
        }
    }

    /// The entry of the manual that explains them.
    #[must_use]
    pub const fn link(self) -> &'static str {
        match self {
            Self::Overloaded => "docs/operations.md#the-node-is-overloaded",
            Self::StoreFailed | Self::Damaged => "docs/operations.md#data-is-damaged",
            Self::StoreRefuses => "docs/operations.md#the-disk-is-full",
            Self::Database => "docs/operations.md#a-shared-database",
            Self::Starting => "docs/operations.md#the-node-does-not-accept-clients",
            Self::Webhook => "docs/operations.md#a-webhook-fails",
            Self::Files => "docs/operations.md#uploaded-files-lack-a-copy",
            Self::LinkRefused => "docs/operations.md#a-node-is-refused",
            Self::NoLink => "docs/operations.md#a-link-does-not-come-up",
            Self::SilentPeer => "docs/operations.md#a-node-is-lost",
            Self::Behind => "docs/operations.md#a-link-is-slow",
            Self::Epochs => "docs/operations.md#epochs",
            Self::Clock => "docs/operations.md#a-clock-is-wrong",
            Self::Incomplete => "docs/operations.md#a-repair-has-dropped-data",
            Self::NodesDiffer => "docs/operations.md#nodes-differ",
            Self::Backup => "docs/operations.md#a-backup-fails",
            Self::Push => "docs/operations.md#push-notifications-fail",
            Self::AppsDiffer | Self::AppSetting | Self::SettingsDiffer => {
                "docs/operations.md#apps-or-settings-differ"
            }
            Self::AdmitsRemoved => "docs/operations.md#a-removal-is-disputed",
            Self::Certificate => "docs/operations.md#a-certificate-expires",
            Self::Task => "docs/operations.md#a-task-has-failed",
            Self::JobHeld | Self::Job => "docs/operations.md#a-job-fails-or-is-late",
            Self::NameInUse => "docs/operations.md#a-machine-was-cloned",
            Self::NoRelay => "docs/calls.md#set-up-a-relay",
            Self::Other => "docs/operations.md",
        }
    }

    /// A problem of this kind for each text.
    pub fn each(self, texts: impl IntoIterator<Item = String>) -> Vec<Problem> {
        texts.into_iter().map(|text| Problem::new(self, text)).collect()
    }
}

/// Something that an operator has to solve. Its JSON also has the `remedy` and the `link` of its kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Published")]
pub struct Problem {
    /// Also selects the advice of the console.
    pub kind: Kind,
    /// One sentence with the details.
    pub text: String,
    /// For a problem of a link: the name of the node at its other end, or its address if the name is unknown.
    pub peer: Option<String>,
    /// The name of the node that has found the problem, if that is another one.
    pub reporter: Option<String>,
}

impl Problem {
    /// A problem that this node has found.
    #[must_use]
    pub const fn new(kind: Kind, text: String) -> Self {
        Self { kind, text, peer: None, reporter: None }
    }

    /// A problem of this node's link with `peer`.
    #[must_use]
    pub fn of_link(kind: Kind, peer: &str, text: String) -> Self {
        Self { peer: Some(peer.into()), ..Self::new(kind, text) }
    }

    /// How this node shows a problem that `reporter` has found.
    #[must_use]
    pub fn reported_by(self, reporter: &str) -> Self {
        Self { text: format!("{reporter} reports: {}", self.text), reporter: Some(reporter.into()), ..self }
    }
}

/// The JSON of a [`Problem`].
#[derive(Serialize)]
struct Published {
    kind: Kind,
    text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    peer: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reporter: Option<String>,
    remedy: &'static str,
    link: &'static str,
}

impl From<Problem> for Published {
    fn from(Problem { kind, text, peer, reporter }: Problem) -> Self {
        Self { kind, text, peer, reporter, remedy: kind.remedy(), link: kind.link() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::{fs, path::Path};

    const CODES: [(Kind, &str); 29] = [
        (Kind::Overloaded, "overloaded"),
        (Kind::StoreFailed, "store_failed"),
        (Kind::StoreRefuses, "store_refuses"),
        (Kind::Database, "database"),
        (Kind::Starting, "starting"),
        (Kind::Webhook, "webhook"),
        (Kind::Files, "files"),
        (Kind::LinkRefused, "link_refused"),
        (Kind::NoLink, "no_link"),
        (Kind::SilentPeer, "silent_peer"),
        (Kind::Behind, "behind"),
        (Kind::Epochs, "epochs"),
        (Kind::Clock, "clock"),
        (Kind::Incomplete, "incomplete"),
        (Kind::NodesDiffer, "nodes_differ"),
        (Kind::Damaged, "damaged"),
        (Kind::Backup, "backup"),
        (Kind::Push, "push"),
        (Kind::AppsDiffer, "apps_differ"),
        (Kind::AppSetting, "app_setting"),
        (Kind::SettingsDiffer, "settings_differ"),
        (Kind::AdmitsRemoved, "admits_removed"),
        (Kind::Certificate, "certificate"),
        (Kind::Task, "task"),
        (Kind::JobHeld, "job_held"),
        (Kind::Job, "job"),
        (Kind::NameInUse, "name_in_use"),
        (Kind::NoRelay, "no_relay"),
        (Kind::Other, "other"),
    ];

    #[test]
    fn the_released_codes_stay() {
        for (kind, code) in CODES {
            assert_eq!(json!(kind), json!(code));
        }
    }

    #[test]
    fn every_link_names_a_page_and_a_heading_of_the_manual() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let anchor_of = |line: &str| {
            let title = line.strip_prefix('#')?.trim_start_matches(['#', ' ']);
            Some(title.to_lowercase().replace(['.', ','], "").replace(' ', "-"))
        };

        for (kind, _) in CODES {
            let link = kind.link();
            let (page, anchor) = link.split_once('#').unwrap_or((link, ""));
            let text = fs::read_to_string(root.join(page)).expect(link);
            let has_heading = text.lines().filter_map(anchor_of).any(|found| found == anchor);
            assert!(anchor.is_empty() || has_heading, "{link}");
        }
    }

    #[test]
    fn the_json_has_the_released_fields_a_remedy_and_a_link() {
        let problem = Problem::of_link(Kind::NoLink, "ap-1", "no link to ap-1: no answer".into());
        let problem = problem.reported_by("us-1");
        let expected = json!({
            "kind": "no_link",
            "text": "us-1 reports: no link to ap-1: no answer",
            "peer": "ap-1",
            "reporter": "us-1",
            "remedy": Kind::NoLink.remedy(),
            "link": "docs/operations.md#a-link-does-not-come-up",
        });
        assert_eq!(json!(problem), expected);
        assert_eq!(serde_json::from_value::<Problem>(expected).unwrap(), problem);
    }

    #[test]
    fn problems_of_older_and_newer_nodes_can_be_read() {
        for (code, kind) in [("clock", Kind::Clock), ("not_invented_yet", Kind::Other)] {
            let problem: Problem = serde_json::from_value(json!({ "kind": code, "text": "why" })).unwrap();
            assert_eq!(problem, Problem::new(kind, "why".into()));
        }
    }
}
