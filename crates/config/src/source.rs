//! Parses the configuration file, environment variables and arguments.

use super::{
    App, Origin, Problem,
    former::{self, FormerKey},
    keys::{KEYS, Key, similar},
    load::Setting,
    secret_files,
    typed::lookalike,
};
use crate::{
    app_settings,
    sign_in::from_table,
    webhooks::{OnFailure, Settings},
};
use serde::Deserialize as _;
use std::{ffi::OsString, ops::Range, path::Path};
use toml::{
    Spanned, Value,
    de::{DeTable, DeValue},
};

const PREFIX: &str = "HONGYAN_";
/// Variables without a key of the same name. `HONGYAN_LOG` is short for `HONGYAN_LOG_FILTER`.
const SPECIAL: [&str; 3] = ["HONGYAN_CONFIG", "HONGYAN_APPS", "HONGYAN_LOG"];

/// A value and its origin.
pub(super) struct Entry {
    pub(super) key: String,
    pub(super) value: Value,
    pub(super) origin: Origin,
}

/// The content of a source.
#[derive(Default)]
pub(super) struct Parsed {
    pub(super) entries: Vec<Entry>,
    /// `None` if the source does not configure apps.
    pub(super) apps: Option<Vec<(App, Origin)>>,
    /// The keys of the apps that name their `policy`.
    pub(super) with_policy: Vec<String>,
    /// The former keys of the apps.
    pub(super) former: Vec<FormerKey>,
    pub(super) problems: Vec<Problem>,
}

/// Parses the configuration file.
pub(super) fn file(path: &Path) -> Parsed {
    let at_line = |line| Origin::File { path: path.to_owned(), line };
    let mut parsed = Parsed::default();
    let text = match hongyan_pem::read_text(path) {
        Ok(text) => text,
        Err(e) => {
            parsed.problems.push(Problem::of_source(at_line(0), e.to_string()));
            return parsed;
        }
    };

    let origin_of = |span: Range<usize>| at_line(line_number(&text, span.start));
    let (table, errors) = DeTable::parse_recoverable(&text);
    if !errors.is_empty() {
        // The parser guesses values after a syntax error, so they are not validated.
        for error in &errors {
            let Some(span) = error.span() else {
                parsed.problems.push(Problem::of_source(at_line(0), error.message().trim()));
                continue;
            };
            // Further errors of a line are usually consequences of the first one.
            let why = syntax_error(error, text.get(span.start..).unwrap_or_default());
            let problem = Problem::of_source(origin_of(span), why);
            if parsed.problems.last().is_none_or(|last| last.origin != problem.origin) {
                parsed.problems.push(problem);
            }
        }
        return parsed;
    }

    // Apps are parsed as a whole. Any other table is flattened into keys such as `limits.content`.
    for (name, value) in table.into_inner() {
        let span = name.span();
        let name = name.get_ref().to_string();
        match value.get_ref() {
            DeValue::Array(list) if name == "apps" => {
                let apps = list.iter().filter_map(|item| app(item, &origin_of, &mut parsed)).collect();
                parsed.apps = Some(apps);
            }
            _ if name == "apps" => {
                let why = "must be a list of tables. Write each app below its own [[apps]]";
                parsed.problems.push(Problem::new(name, None, why).with_origin(origin_of(span)));
            }
            DeValue::Table(table) if !table.is_empty() && Key::find(&name).is_none() => {
                for (key, value) in table.clone() {
                    let full_name = format!("{name}.{}", key.get_ref());
                    parsed.add(full_name, value, origin_of(key.span()));
                }
            }
            // A known table without keys.
            DeValue::Table(_) if KEYS.iter().any(|key| key.name.starts_with(&format!("{name}."))) => {}
            _ => parsed.add(name, value, origin_of(span)),
        }
    }
    parsed
}

/// Describes an error at the start of `rest`. The error's `Display` would quote the line, and with it secrets.
fn syntax_error(error: &toml::de::Error, rest: &str) -> String {
    let cause = match rest.chars().next().and_then(lookalike) {
        Some(name) => format!("the line contains {name}. Type it again with ASCII characters"),
        None => error.message().trim().to_owned(),
    };
    format!("{cause}. Settings have the form key = 1 or key = \"text\"")
}

impl Parsed {
    fn add(&mut self, key: String, value: Spanned<DeValue<'_>>, origin: Origin) {
        match to_value(value) {
            Ok(value) => self.entries.push(Entry { key, value, origin }),
            Err(why) => self.problems.push(Problem::new(key, None, why).with_origin(origin)),
        }
    }
}

fn to_value(value: Spanned<DeValue<'_>>) -> Result<Value, String> {
    Value::deserialize(toml::de::ValueDeserializer::from(value)).map_err(|e| e.message().to_owned())
}

/// The line that contains the byte at `offset`.
fn line_number(text: &str, offset: usize) -> usize {
    1 + text.bytes().take(offset).filter(|&b| b == b'\n').count()
}

/// Parses an `[[apps]]` table. Adds its former keys, unknown fields and wrong types to `parsed`.
fn app(
    item: &Spanned<DeValue<'_>>,
    origin_of: &impl Fn(Range<usize>) -> Origin,
    parsed: &mut Parsed,
) -> Option<(App, Origin)> {
    let origin = origin_of(item.span());
    let DeValue::Table(fields) = item.get_ref() else {
        let why = "must be a table with key and secret";
        parsed.problems.push(Problem::new("apps", None, why).with_origin(origin));
        return None;
    };

    let mut app = App::default();
    let mut former_keys = Vec::new();
    let mut names_policy = false;
    let before = parsed.problems.len();
    for (name, value) in fields {
        let field: &str = name.get_ref().as_ref();
        names_policy |= field == "policy";

        let result = to_value(value.clone()).and_then(|value| {
            let (former, rest) = former::split(field, value, origin_of(name.span()));
            if let Some(why) = former.as_ref().and_then(FormerKey::refusal) {
                return Err(why.into());
            }
            former_keys.extend(former);
            rest.map_or(Ok(()), |value| set_field(&mut app, field, value))
        });
        if let Err(why) = result {
            let problem = Problem::new(format!("apps.{field}"), None, why);
            parsed.problems.push(problem.with_origin(origin_of(name.span())));
        }
    }

    parsed.former.extend(former_keys.into_iter().map(|key| FormerKey { app: Some(app.key.clone()), ..key }));
    if names_policy {
        parsed.with_policy.push(app.key.clone());
    }
    // Without this, a misspelt field would also be reported as missing.
    (parsed.problems.len() == before).then_some((app, origin))
}

/// Sets a field of an app. The error says what is wrong with the name or the value.
fn set_field(app: &mut App, field: &str, value: Value) -> Result<(), String> {
    match (field, app_settings::normalised(field, value)) {
        ("key", Value::String(text)) => app.key = text,
        ("secret", Value::String(text)) => app.secret = text,
        ("name", Value::String(text)) => app.name = text,
        ("key" | "secret" | "name", _) => return Err("must be a string in quotes".into()),

        ("disabled", Value::Boolean(is_disabled)) => app.disabled = is_disabled,
        ("link_previews", Value::Boolean(is_on)) => app.link_previews = is_on,
        ("disabled" | "link_previews", _) => return Err("must be true or false".into()),

        // The message of the decoder would repeat the value, and a URL can contain a secret.
        ("webhooks", Value::String(_)) => {
            return Err("must be a table such as { messages = \"https://example.com/hook\" }".into());
        }
        ("webhooks", value) => {
            let names_failure = value.get("before_send_failure").is_some();
            app.webhooks = Settings::deserialize(value).map_err(|error| error.message().to_owned())?;

            // `pass` promises no protection, so a file that lists all keys can have it.
            let asks_refusal = names_failure && app.webhooks.before_send_failure == OnFailure::Refuse;
            if let Some((field, why)) = app.webhooks.missing_check(asks_refusal) {
                return Err(format!("{field} {why}"));
            }
        }
        ("oidc", value) => app.oidc = from_table(value)?,
        ("profile", value) => app.profile = from_table(value)?,
        ("contacts", value) => app.contacts = from_table(value)?,
        ("calls", value) => app.calls = from_table(value)?,
        ("rules", value) => {
            app.rules = value.try_into().map_err(|error: toml::de::Error| error.message().to_owned())?;
        }
        ("policy", value) => {
            app.policy = value.try_into().map_err(|_| "must be \"public\" or \"trusted\"")?;
        }
        ("masks", value) => {
            app.masks =
                value.try_into().map_err(|_| "must be a text such as \"phone,email\", or a list of texts")?;
        }
        ("reports", value) => {
            app.reports = value.try_into().map_err(|_| "must be true, false or \"auto\"")?;
        }

        (unknown, _) => {
            let fields = app_settings::fields();
            return Err(match similar(unknown, fields.iter().copied()) {
                Some(known) => format!("unknown key, did you mean apps.{known}?"),
                None => format!("unknown key. The keys of an app are {}", fields.join(", ")),
            });
        }
    }
    Ok(())
}

/// Parses the environment variables with the prefix `HONGYAN_`.
pub(super) fn environment(all_variables: &[(OsString, OsString)]) -> Parsed {
    let named = all_variables.iter().filter_map(|(name, value)| Some((name.to_str()?, value)));
    let mut variables: Vec<_> = named.filter(|(name, _)| name.starts_with(PREFIX)).collect();
    // HONGYAN_LOG comes first, because HONGYAN_LOG_FILTER overrides it.
    variables.sort_unstable_by_key(|(name, _)| (*name != "HONGYAN_LOG", *name));

    let mut parsed = Parsed::default();
    for &(name, value) in &variables {
        let origin = Origin::Variable(name.to_owned());
        let Some(value) = value.to_str() else {
            parsed.problems.push(Problem::of_source(origin, "is not UTF-8"));
            continue;
        };

        // A variable such as HONGYAN_STORE_URL_FILE names a file with the value of HONGYAN_STORE_URL.
        match secret_files::target(name) {
            Some(target) if !value.is_empty() => match secret_files::read(name, value, &variables) {
                Ok(content) => add_variable(&mut parsed, target, &content, origin),
                Err(problem) => parsed.problems.push(problem),
            },
            _ => add_variable(&mut parsed, name, value, origin),
        }
    }
    parsed
}

/// Adds what a variable sets, or a problem if its name is unknown.
fn add_variable(parsed: &mut Parsed, name: &str, value: &str, origin: Origin) {
    // `${NAME:-}` in a compose file sets an empty variable.
    if value.is_empty() {
        return;
    }

    let key = match name {
        "HONGYAN_LOG" => Key::find("log.filter"),
        _ => KEYS.iter().find(|key| key.variable() == name),
    };
    if let Some(key) = key {
        parsed.entries.push(Entry { key: key.name.to_owned(), value: key.kind.parse(value), origin });
    } else if let Some(key) = former::of_variable(name) {
        parsed.entries.push(Entry { key: key.to_owned(), value: value.into(), origin });
    } else if name == "HONGYAN_APPS" {
        let (apps, problems) = app_list(value, &origin);
        parsed.apps = Some(apps);
        parsed.problems.extend(problems);
    } else if !SPECIAL.contains(&name) && !is_kubernetes_variable(name) {
        parsed.problems.push(Problem::of_source(origin, unknown_variable(name)));
    }
}

fn unknown_variable(name: &str) -> String {
    let known: Vec<_> = KEYS.iter().map(Key::variable).collect();
    match similar(name, known.iter().map(String::as_str).chain(SPECIAL)) {
        Some(known) => format!("unknown variable, did you mean {known}?"),
        None => "unknown variable".into(),
    }
}

/// Parses apps in the format `key:secret,key2:secret2`.
fn app_list(text: &str, origin: &Origin) -> (Vec<(App, Origin)>, Vec<Problem>) {
    let mut apps = Vec::new();
    let mut problems = Vec::new();
    for (number, part) in text.split(',').map(str::trim).enumerate() {
        match part.split_once(':') {
            Some((key, secret)) => {
                let app = App { key: key.into(), secret: secret.into(), ..App::default() };
                apps.push((app, origin.clone()));
            }
            None => {
                // The message must not contain the text, which can be a secret.
                let why = "must have the format key:secret,key2:secret2";
                problems.push(Problem::new(format!("apps[{number}]"), None, why).with_origin(origin.clone()));
            }
        }
    }
    (apps, problems)
}

/// Whether Kubernetes has set this variable. It does so in every pod for services whose names begin with
/// `hongyan`, for example `HONGYAN_SERVICE_HOST`, `HONGYAN_PORT` and `HONGYAN_EAST_PORT_8080_TCP_ADDR`.
fn is_kubernetes_variable(name: &str) -> bool {
    let is_port_number = |rest: &str| rest.is_empty() || rest.starts_with(|c: char| c.is_ascii_digit());
    name.ends_with("_SERVICE_HOST")
        || name.contains("_SERVICE_PORT")
        || name.ends_with("_PORT")
        || name.split_once("_PORT_").is_some_and(|(_, rest)| is_port_number(rest))
}

/// Parses the settings of the command line.
pub(super) fn flags(settings: &[Setting]) -> Parsed {
    let entry = |setting: &Setting| Entry {
        key: setting.key.clone(),
        value: match Key::find(&setting.key) {
            Some(key) => key.kind.parse(&setting.value),
            None => Value::String(setting.value.clone()),
        },
        origin: Origin::Flag(setting.flag.clone()),
    };
    Parsed { entries: settings.iter().map(entry).collect(), ..Parsed::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_can_set_each_field_of_an_app() {
        let mut expected = App::default();
        // A file that names `before_send_failure` needs this URL.
        expected.webhooks.before_send = "https://example.com/check".into();

        let mut app = App::default();
        for (field, value) in toml::Table::try_from(&expected).unwrap() {
            assert_eq!(set_field(&mut app, &field, value), Ok(()), "{field}");
        }
        assert_eq!(app, expected);
    }

    #[test]
    fn a_syntax_error_names_its_line_and_shows_no_value() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("c.toml");
        for line in [
            "listen = 127.0.0.1:8080",
            "secret = hunter2",
            "secret = “hunter2”",
            "secret = \"hunter2",
            "secret: \"hunter2\"",
            "store.url = postgres://me:hunter2#x@db/chat",
            "messages = example.com/hook?token=hunter2",
            "Authorization = Bearer hunter2",
        ] {
            std::fs::write(&path, format!("region = \"eu\"\n{line}\n")).unwrap();
            let problems: String = file(&path).problems.iter().map(ToString::to_string).collect();
            assert!(problems.contains("c.toml:2: "), "{problems}");
            assert!(problems.contains("key = \"text\""), "{problems}");
            assert!(!problems.contains("hunter2"), "{problems}");
            assert_eq!(problems.contains("a typographic quote"), line.contains('“'), "{problems}");
        }
    }
}
