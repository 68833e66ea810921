//! Names the breaks of this release that concern an installation which has not been upgraded yet.
//! `docs/upgrade.md` lists all of them.
//!
//! Only the running node knows the stored apps and the sensitive words: opening its store would upgrade it.
//!
//! Invariant: a break is left out only if a setting is known to rule it out.

use crate::cli::{http, operator, status};
use hongyan_admin::answers::AppSettings;
use hongyan_config::{App, Config, Loaded, app_settings::AppSetting, contacts::Mode, former::FormerKey};
use hongyan_core::text::normalise;
use hongyan_hub::apps::{advice, differing_settings};
use hongyan_support::note;
use hongyan_words::Pattern;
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
    /// The app with its secrets, if the cluster is known to store it.
    stored: Option<App>,
}

/// Prints nothing for a new or an upgraded installation.
pub(super) fn print_breaks(loaded: &Loaded, configured: &[App]) {
    let config = &loaded.config;
    if !needs_upgrade(config) {
        return;
    }

    let [major, minor] = RELEASE;
    note!("\nBefore you upgrade this node to {major}.{minor}:");

    let former = loaded.former_keys();
    let apps = running_apps(config).unwrap_or_else(|error| {
        note!("* This list lacks the apps of the cluster, and can have needless rows, because {error}.");
        let old_app = |app: &App| OldApp {
            key: app.key.clone(),
            settings: Known::of_former_keys(&former, Some(&app.key)),
            ..OldApp::default()
        };
        configured.iter().map(old_app).collect()
    });

    let node = Known::of_former_keys(&former, None);
    let has_default_acks = !loaded.origins.contains_key("replication.acks");
    for text in node_breaks(config, &node, has_default_acks) {
        note!("* {text}.");
    }
    for app in &apps {
        let breaks = app_breaks(config, &node, app).into_iter().map(String::from);
        let idle = app.stored.iter().flat_map(|stored| idle_values(config, stored, configured));
        for text in breaks.chain(idle) {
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
    let stored = shown.is_stored.then(|| stored_app(config, &key)).transpose()?;
    let settings = shown.settings.into_iter().map(|setting| {
        let text = setting.value.as_str().map_or_else(|| setting.value.to_string(), String::from);
        (setting.name, text)
    });

    // A disabled app does not list its words.
    let listed = operator::run::<Words>(config, "words.list", &arguments).ok();
    let words = listed.map(|listed| listed.words.into_iter().map(|row| row.word).collect());
    Ok(OldApp { key, settings: Known(settings.collect()), words, stored })
}

fn stored_app(config: &Config, key: &str) -> anyhow::Result<App> {
    let shown: AppSettings = operator::run(config, "apps.secrets", &json!({ "app": key }))?;
    let mut app = App { key: shown.key, secret: shown.secret.unwrap_or_default(), ..App::default() };
    for setting in shown.settings {
        // The earlier release also has former settings.
        if let Ok(known) = AppSetting::find(&setting.name) {
            known.set(&mut app, serde_json::from_value(setting.value).ok()).map_err(anyhow::Error::msg)?;
        }
    }
    Ok(app)
}

/// The values of a stored app that have no effect, for which `status` fails after the upgrade.
fn idle_values(config: &Config, stored: &App, configured: &[App]) -> Vec<String> {
    let protection = stored.idle_protection(Mode::of(config));
    let mut texts = Vec::from_iter(protection.map(|why| format!("{why}. Correct it with hongyan app set")));
    let Some(file) = configured.iter().find(|file| file.key == stored.key) else { return texts };

    let secret = (file.secret != stored.secret).then_some("secret");
    for name in secret.into_iter().chain(differing_settings(file, stored)) {
        texts.push(format!(
            "{name} in this node's files has no effect, because the cluster stores another value. {}",
            advice(file, name)
        ));
    }
    texts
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
    let has_word = |is_such: &dyn Fn(&str) -> bool| {
        words.as_ref().is_none_or(|words| words.iter().any(|word| is_such(&normalise(word))))
    };
    // With `api.whole_words`, release 0.6 has bounds only between these letters.
    let is_latin = |c: char| matches!(c, 'a'..='z' | '\u{c0}'..='\u{2af}' | '\u{1e00}'..='\u{1eff}');
    let is_new_bound = |c: char| !node.is("api.whole_words", "true") || !is_latin(c);

    concerning([
        (
            !settings.is("api_edition", "2"),
            "the server API has only edition 2, in which the result 1 of friend/check does not mean a friend. \
             Adapt the back end, and set api_edition=2 on the old release",
        ),
        (
            has_word(&|word| Pattern::of(word).bounds().any(is_new_bound)),
            "sensitive words match only whole words and numbers, also in Cyrillic, Arabic and other scripts \
             with spaces. Add *word* for each that has to match inside others",
        ),
        (
            has_word(&|word| Pattern::of(word).stem != word),
            "a single * at an end of a sensitive word is a wildcard, so f* matches friday. Remove the words \
             in which it stands for itself",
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
             Set webhooks.before_send_failure to refuse, or write pass into each file that has the app",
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
        OldApp { key: "shop".into(), settings: known(&[&safe, changed].concat()), words, stored: None }
    }

    #[test]
    fn each_break_of_an_app_is_named_only_if_it_can_concern_the_app() {
        let breaks = |app: &OldApp| app_breaks(&Config::default(), &Known::default(), app);
        assert_eq!(breaks(&app(&[], &["加微信", "ควาย"])), [""; 0]);

        for (app, named) in [
            (app(&[("api_edition", "0")], &[]), "friend/check"),
            (app(&[], &["spam"]), "whole words"),
            (app(&[], &["*spam*"]), "wildcard"),
            (app(&[("files_end_with_messages", "false")], &[]), "ends with its message"),
            (app(&[("webhooks.before_send", "https://example.com")], &[]), "before_send_failure"),
            (app(&[("webhooks.unread", "https://example.com")], &[]), "each sender"),
            (app(&[("oidc.issuer", "https://example.com")], &[]), "30 days"),
            (app(&[("policy", "trusted")], &[]), "1 GiB"),
        ] {
            let breaks = breaks(&app);
            assert!(matches!(breaks[..], [text] if text.contains(named)), "{named}: {breaks:?}");
        }
        assert_eq!(breaks(&OldApp::default()).len(), 8, "nothing is known");
    }

    #[test]
    fn whole_words_rules_out_the_break_only_for_latin_words() {
        let node = known(&[("api.whole_words", "true")]);
        let count = |word| app_breaks(&Config::default(), &node, &app(&[], &[word])).len();
        assert_eq!(["ass", "Café", "f***"].map(count), [0; 3]);
        assert_eq!(["13800138000", "Сука", "كلب", "f*"].map(count), [1; 4]);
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
