//! Names the breaks of this release that concern an installation which has not been upgraded yet.
//! `docs/upgrade.md` lists all of them.
//!
//! Only the running node knows the stored apps and the sensitive words: opening its store would upgrade it.
//!
//! Invariant: a break is left out only if a setting is known to rule it out.

use crate::cli::{http, operator, status};
use hongyan_admin::answers::AppSettings;
use hongyan_config::{Config, Loaded, former::FormerKey};
use hongyan_support::note;
use serde::Deserialize;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// The major and the minor version of the release with these breaks.
const RELEASE: [u32; 2] = [0, 7];

/// Settings by their full names, with their values as text.
#[derive(Debug, Default)]
struct Known(BTreeMap<String, String>);

impl Known {
    /// The former keys of an app, or those of the node.
    fn of_former_keys(keys: &[FormerKey], app: Option<&str>) -> Self {
        let own = keys.iter().filter(|key| key.app.as_deref() == app);
        Self(own.map(|key| (key.name.to_owned(), key.value.clone())).collect())
    }

    /// Whether the setting is known to have this value.
    fn is(&self, name: &str, value: &str) -> bool {
        self.0.get(name).is_some_and(|known| known == value)
    }
}

/// An app as the earlier release runs it.
#[derive(Debug, Default)]
struct OldApp {
    key: String,
    settings: Known,
    /// Its sensitive words. `None` if they are unknown.
    words: Option<Vec<String>>,
}

/// Prints nothing for a new or an upgraded installation.
pub(super) fn print_breaks(loaded: &Loaded, configured: &[hongyan_config::App]) {
    let config = &loaded.config;
    if !needs_upgrade(config) {
        return;
    }

    let [major, minor] = RELEASE;
    note!("\nBefore you upgrade this node to {major}.{minor}:");

    let former = loaded.former_keys();
    let apps = running_apps(config).unwrap_or_else(|error| {
        note!("* This list lacks the apps of the cluster, and can have needless rows, because {error}.");
        let old_app = |app: &hongyan_config::App| OldApp {
            key: app.key.clone(),
            settings: Known::of_former_keys(&former, Some(&app.key)),
            words: None,
        };
        configured.iter().map(old_app).collect()
    });

    let node = Known::of_former_keys(&former, None);
    let has_default_acks = !loaded.origins.contains_key("replication.acks");
    for text in node_breaks(config, &node, has_default_acks) {
        note!("* {text}.");
    }
    for app in &apps {
        for text in app_breaks(config, &node, app) {
            note!("* App {}: {text}.", app.key);
        }
    }
    note!("* Other breaks depend on your tokens, pages and scripts. See docs/upgrade.md#to-{major}{minor}\n");
}

/// Whether the store or the running node is from an earlier release.
fn needs_upgrade(config: &Config) -> bool {
    if config.store.url.is_empty() {
        return hongyan_store::is_outdated(&config.store_directory());
    }

    let Some(admin) = config.admin_listen else { return false };
    status::fetch(http::connect_address(admin)).is_ok_and(|status| is_earlier(&status.version))
}

fn is_earlier(version: &str) -> bool {
    let numbers = version.split('.').map_while(|part| part.parse::<u32>().ok());
    numbers.lt(RELEASE)
}

/// Asks the running node for all its apps.
fn running_apps(config: &Config) -> anyhow::Result<Vec<OldApp>> {
    #[derive(Deserialize)]
    struct Keys {
        taken: BTreeSet<String>,
    }

    let Keys { taken } = operator::run(config, "apps.list", &json!({}))?;
    // A key that the node does not know belongs to an app of another node, and is checked there.
    let is_unknown = |error: &anyhow::Error| {
        error.downcast_ref::<hongyan_admin::Error>().is_some_and(|e| e.code == hongyan_admin::Code::NotFound)
    };
    taken
        .into_iter()
        .map(|key| running_app(config, key))
        .filter(|app| !app.as_ref().is_err_and(is_unknown))
        .collect()
}

fn running_app(config: &Config, key: String) -> anyhow::Result<OldApp> {
    #[derive(Deserialize)]
    struct Words {
        words: Vec<Word>,
    }
    #[derive(Deserialize)]
    struct Word {
        word: String,
    }

    let arguments = json!({ "app": key });
    let shown: AppSettings = operator::run(config, "apps.show", &arguments)?;
    let settings = shown.settings.into_iter().map(|setting| {
        let text = setting.value.as_str().map_or_else(|| setting.value.to_string(), String::from);
        (setting.name, text)
    });

    // A disabled app does not list its words.
    let listed = operator::run::<Words>(config, "words.list", &arguments).ok();
    let words = listed.map(|listed| listed.words.into_iter().map(|row| row.word).collect());
    Ok(OldApp { key, settings: Known(settings.collect()), words })
}

fn node_breaks(config: &Config, node: &Known, has_default_acks: bool) -> Vec<&'static str> {
    let has_uploads = config.files.max_size > 0;
    let replicates = config.mesh.listen.is_some() && config.store.url.is_empty();

    concerning([
        (
            has_uploads && !node.is("files.key_scope", "user"),
            "The keys of RongCloud's uploads belong to their user. If receivers call getFileUrl with the \
             sender's key, send them the link instead",
        ),
        (
            config.admin_listen.is_some() && !node.is("admin_require_token", "true"),
            "Changes through the admin address need its token. Run drain, backup and the other commands with \
             the node's user and configuration",
        ),
        (
            replicates && has_default_acks,
            "Senders wait until a second node has their message. To keep the faster and less safe answer, \
             set replication.acks = 0",
        ),
    ])
}

fn app_breaks(config: &Config, node: &Known, app: &OldApp) -> Vec<&'static str> {
    let OldApp { settings, words, .. } = app;
    let may_match_less = |word: &String| {
        let ends = [word.chars().next(), word.chars().next_back()];
        // Chinese, Japanese and Korean words, whose letters begin here, match anywhere as before.
        ends.into_iter().flatten().any(|end| end == '*' || end.is_alphanumeric() && end < '\u{2e80}')
    };
    let has_such_words = words.as_ref().is_none_or(|words| words.iter().any(may_match_less));

    concerning([
        (
            !settings.is("api_edition", "2"),
            "the server API has only edition 2, in which the result 1 of friend/check does not mean a friend. \
             Adapt the back end, and set api_edition=2 on the old release",
        ),
        (
            has_such_words && !node.is("api.whole_words", "true"),
            "sensitive words match only whole words. Add *word* for each that has to match inside others",
        ),
        (
            config.files.max_size > 0 && !settings.is("files_end_with_messages", "true"),
            "the link of a new file ends with its message. Give your site its own copy of a file that it \
             shows elsewhere, and set files_end_with_messages=true on the old release",
        ),
        (
            !settings.is("webhooks.before_send", "")
                && !settings.is("webhooks.before_send_failure", "refuse"),
            "if before_send fails, a configured app refuses the message, and a stored app still lets it pass. \
             Set webhooks.before_send_failure to refuse or pass",
        ),
        (
            !settings.is("webhooks.unread", "") && !settings.is("webhooks.unread_per_sender", "false"),
            "the webhook unread has one event for the back end's messages and one for those of clients, \
             instead of one for each sender",
        ),
        (
            !settings.is("oidc.issuer", "") && config.tokens.lifetime == 0,
            "new logins through the provider end after 30 days, and earlier ones never. Run hongyan user \
             sign-out for people who have left",
        ),
        (
            !settings.is("policy", "public")
                && settings.0.get("rules.daily_writes").is_none_or(|limit| limit == "auto"),
            "a client can store 1 GiB a day. If one needs more, set rules.daily_writes",
        ),
    ])
}

/// The texts whose conditions hold.
fn concerning<const N: usize>(breaks: [(bool, &'static str); N]) -> Vec<&'static str> {
    breaks.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(settings: &[(&str, &str)]) -> Known {
        Known(settings.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect())
    }

    /// An app that has followed all advice of release 0.6, except for these settings.
    fn app(changed: &[(&str, &str)], words: &[&str]) -> OldApp {
        let safe = [
            ("api_edition", "2"),
            ("files_end_with_messages", "true"),
            ("policy", "public"),
            ("webhooks.before_send", ""),
            ("webhooks.unread", ""),
            ("oidc.issuer", ""),
        ];
        let words = Some(words.iter().map(|word| (*word).into()).collect());
        OldApp { key: "shop".into(), settings: known(&[&safe, changed].concat()), words }
    }

    #[test]
    fn each_break_of_an_app_is_named_only_if_it_can_concern_the_app() {
        let breaks = |app: &OldApp| app_breaks(&Config::default(), &Known::default(), app);
        assert_eq!(breaks(&app(&[], &["加微信"])), [""; 0]);

        for (app, named) in [
            (app(&[("api_edition", "0")], &[]), "friend/check"),
            (app(&[], &["spam"]), "whole words"),
            (app(&[("files_end_with_messages", "false")], &[]), "ends with its message"),
            (app(&[("webhooks.before_send", "https://example.com")], &[]), "before_send_failure"),
            (app(&[("webhooks.unread", "https://example.com")], &[]), "each sender"),
            (app(&[("oidc.issuer", "https://example.com")], &[]), "30 days"),
            (app(&[("policy", "trusted")], &[]), "1 GiB"),
        ] {
            let breaks = breaks(&app);
            assert!(matches!(breaks[..], [text] if text.contains(named)), "{named}: {breaks:?}");
        }
        assert_eq!(breaks(&OldApp::default()).len(), 7, "nothing is known");
    }

    #[test]
    fn a_node_that_has_the_new_behaviour_already_has_no_break() {
        let mut config = Config::default();
        config.mesh.listen = Some(([127, 0, 0, 1], 7_400).into());
        assert_eq!(node_breaks(&config, &Known::default(), true).len(), 3);

        let node = known(&[("files.key_scope", "user"), ("admin_require_token", "true")]);
        assert_eq!(node_breaks(&config, &node, false), [""; 0]);
    }

    #[test]
    fn versions_are_compared_by_their_numbers() {
        assert_eq!(["0.6.0", "0.7.0", "0.10.1", "1.0.0"].map(is_earlier), [true, false, false, false]);
    }
}
