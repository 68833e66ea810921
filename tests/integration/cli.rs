//! Arguments, exit codes and output of `hongyan`.

use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::Path,
    process::{Command, Output},
};
use tempfile::TempDir;

/// Runs `hongyan` in `directory` with only these environment variables.
fn hongyan(directory: &TempDir, variables: &[(&str, &str)], arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_hongyan"))
        .current_dir(directory.path())
        .env_clear()
        .envs(variables.iter().copied())
        .args(arguments)
        .output()
        .unwrap()
}

fn out(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn err(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

fn directory(file: &str) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("hongyan.toml"), file).unwrap();
    directory
}

#[test]
fn all_errors_of_file_variables_and_arguments_are_reported_together() {
    let directory = directory("lisen = \"127.0.0.1:1\"\n[limits]\ncontent = 5\n");
    let variables = [("HONGYAN_SESSIONS_PING_INTERVAL", "often"), ("HONGYAN_NOED", "x")];
    for command in ["serve", "check", "token"] {
        let mut arguments = vec!["--config", "hongyan.toml", "--set", "limits.queue=many", command];
        if command == "token" {
            arguments.extend(["--user", "ann"]);
        }
        let output = hongyan(&directory, &variables, &arguments);
        assert_eq!(output.status.code(), Some(2));
        assert_eq!(out(&output), "");
        let lines = [
            "hongyan: 5 problems in the configuration",
            "  lisen (hongyan.toml:1): unknown key, did you mean listen?",
            "  limits.content = 5 (hongyan.toml:3): must be 1024 to 1048576 bytes",
            "  HONGYAN_NOED: unknown variable, did you mean HONGYAN_NODE?",
            "  sessions.ping_interval = \"often\" (HONGYAN_SESSIONS_PING_INTERVAL): must be 1 to 3600 seconds",
            "  limits.queue = \"many\" (--set limits.queue): must be 64 to 1048576 inputs",
        ];
        let text = err(&output);
        assert_eq!(text.lines().count(), lines.len(), "{text}");
        for line in lines {
            assert!(text.lines().any(|l| l == line), "no line {line:?} in\n{text}");
        }
    }
    assert!(!directory.path().join("data").exists());
}

#[test]
fn invalid_arguments_have_exit_code_2_and_help_has_0() {
    let directory = tempfile::tempdir().unwrap();
    for arguments in [&["--nonsense"][..], &["--set", "x"], &["fly"], &["token"]] {
        assert_eq!(hongyan(&directory, &[], arguments).status.code(), Some(2), "{arguments:?}");
    }
    let help = hongyan(&directory, &[], &["--help"]);
    assert_eq!(help.status.code(), Some(0));
    assert!(out(&help).contains("serve") && out(&help).contains("--config <FILE>"));
    let version = hongyan(&directory, &[], &["--version"]);
    assert_eq!(out(&version), format!("hongyan {}\n", env!("CARGO_PKG_VERSION")));
}

#[test]
fn arguments_override_variables_which_override_the_file() {
    let directory = directory("node = \"file\"\nregion = \"file\"\ndata = \"file\"\n");
    let variables =
        [("HONGYAN_CONFIG", "hongyan.toml"), ("HONGYAN_REGION", "variable"), ("HONGYAN_DATA", "variable")];
    let output = hongyan(&directory, &variables, &["check", "--data", "flag"]);
    assert_eq!(output.status.code(), Some(0), "{}", err(&output));
    let text = out(&output);
    for line in [
        "node = \"file\"  (hongyan.toml:1)",
        "region = \"variable\"  (HONGYAN_REGION)",
        "data = \"flag\"  (--data)",
    ] {
        assert!(text.lines().any(|l| l == line), "no line {line:?} in\n{text}");
    }
    assert_eq!(text.lines().count(), 4, "{text}");
}

#[test]
fn dev_login_is_only_allowed_on_a_loopback_address() {
    let directory = tempfile::tempdir().unwrap();
    let output = hongyan(&directory, &[], &["check", "--listen", "0.0.0.0:8080", "--dev-login"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(err(&output).contains("dev_login = true (--dev-login): is only allowed on a loopback address"));
    let output = hongyan(&directory, &[], &["check", "--listen", "0.0.0.0:8080", "--dev-login=false"]);
    assert_eq!(output.status.code(), Some(0), "{}", err(&output));
}

#[test]
fn secrets_that_everybody_can_read_are_reported() {
    let directory = directory("[[apps]]\nkey = \"app1\"\nsecret = \"s3cr3t-example\"\n");
    let set_mode = |name: &str, mode| {
        fs::set_permissions(directory.path().join(name), fs::Permissions::from_mode(mode)).unwrap();
    };
    let check = || hongyan(&directory, &[], &["--config", "hongyan.toml", "check"]);
    for (directory_mode, file_mode, code) in [(0o755, 0o644, 1), (0o700, 0o644, 0), (0o755, 0o640, 0)] {
        set_mode("", directory_mode);
        set_mode("hongyan.toml", file_mode);
        let output = check();
        assert_eq!(output.status.code(), Some(code), "{directory_mode:o} {file_mode:o}: {output:?}");
        assert_eq!(err(&output).contains("chmod o= "), code == 1);
        assert!(!err(&output).contains("s3cr3t"));
    }
}

/// Creates an app. Returns its key.
fn create(directory: &TempDir, arguments: &[&str]) -> String {
    let output = hongyan(directory, &[], &[&["app", "create"][..], arguments].concat());
    assert_eq!(output.status.code(), Some(0), "{}", err(&output));
    let text = out(&output);
    text.lines().next().unwrap().strip_prefix("App key     ").unwrap().to_owned()
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn apps_are_created_in_a_private_file_and_listed_without_secrets() {
    let directory = tempfile::tempdir().unwrap();
    let empty = hongyan(&directory, &[], &["app", "list"]);
    assert_eq!((empty.status.code(), out(&empty).as_str()), (Some(0), ""));
    let first = create(&directory, &["--name", "Shop 雁"]);
    let second = create(&directory, &["--key", "news"]);
    assert_eq!(second, "news");
    let data = directory.path().join("data");
    assert_eq!((mode(&data), mode(&data.join("apps.toml"))), (0o700, 0o600));
    let file: toml::Table = fs::read_to_string(data.join("apps.toml")).unwrap().parse().unwrap();
    let secret = file["apps"][0]["secret"].as_str().unwrap();

    let variables = [("HONGYAN_APPS", "fixed:s3cr3t-example")];
    let list = hongyan(&directory, &variables, &["app", "list"]);
    let text = out(&list);
    assert!(
        text.contains(&first) && text.contains("Shop 雁") && text.contains("news") && text.contains("fixed")
    );
    assert!(!text.contains(secret) && !text.contains("s3cr3t-example"), "{text}");
    let shown = out(&hongyan(&directory, &variables, &["app", "list", "--show-secret"]));
    assert!(shown.contains(secret) && shown.contains("s3cr3t-example"));

    let taken = hongyan(&directory, &variables, &["app", "create", "--key", "news"]);
    assert_eq!(taken.status.code(), Some(1));
    assert!(err(&taken).contains("an app with the key news already exists"));
    let taken = hongyan(&directory, &variables, &["app", "create", "--key", "fixed"]);
    assert_eq!(taken.status.code(), Some(1));
    let wrong = hongyan(&directory, &[], &["app", "create", "--key", "a b"]);
    assert_eq!(wrong.status.code(), Some(2));
    assert!(err(&wrong).contains("app key must be 1 to 64 letters"), "{}", err(&wrong));
}

#[test]
fn standard_output_contains_only_the_token() {
    use hongyan_core::{model::Timestamp, token::verify};
    let directory = tempfile::tempdir().unwrap();
    let none = hongyan(&directory, &[], &["token", "--user", "ann"]);
    assert_eq!(none.status.code(), Some(2));
    assert!(err(&none).contains("hongyan app create"));

    let variables = [("HONGYAN_APPS", "a:s3cr3t-example")];
    let output = hongyan(&directory, &variables, &["token", "--user", "ann", "--days", "1"]);
    assert_eq!(output.status.code(), Some(0), "{}", err(&output));
    let text = out(&output);
    let secret = |key: &str| (key == "a").then(|| "s3cr3t-example".into());
    let claims = verify(text.strip_suffix('\n').unwrap(), Timestamp(1), secret).unwrap();
    assert_eq!((claims.user.app(), claims.user.id()), ("a", "ann"));
    assert_eq!(claims.expires.unwrap().0 - claims.issued.0, 86_400_000_000);

    let lasting = [variables[0], ("HONGYAN_TOKENS_LIFETIME", "2")];
    let text = out(&hongyan(&directory, &lasting, &["token", "--app", "a", "--user", "ann"]));
    let claims = verify(text.trim(), Timestamp(1), secret).unwrap();
    assert_eq!(claims.expires.unwrap().0 - claims.issued.0, 2 * 86_400_000_000);

    for arguments in [["--app", "b", "--user", "ann"], ["--app", "a", "--user", ""]] {
        let output = hongyan(&directory, &variables, &[&["token"][..], &arguments].concat());
        assert_eq!((output.status.code(), out(&output).as_str()), (Some(2), ""));
    }
}

#[test]
fn registering_a_name_needs_a_running_node() {
    let directory = tempfile::tempdir().unwrap();
    let variables = [("HONGYAN_APPS", "a:s3cr3t-example"), ("HONGYAN_LISTEN", "127.0.0.1:1")];
    let output = hongyan(&directory, &variables, &["token", "--user", "ann", "--name", "Ann"]);
    assert_eq!((output.status.code(), out(&output).as_str()), (Some(1), ""));
    assert!(
        err(&output).contains("need a running node, but cannot connect to 127.0.0.1:1"),
        "{}",
        err(&output)
    );
}

#[test]
fn health_fails_without_a_node() {
    let directory = tempfile::tempdir().unwrap();
    let output = hongyan(&directory, &[], &["health", "--admin-listen", "127.0.0.1:1"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(err(&output).contains("no healthy node at 127.0.0.1:1"));
    assert_eq!(hongyan(&directory, &[], &["health", "--admin-listen", "off"]).status.code(), Some(2));
}

#[test]
fn errors_in_apps_toml_are_reported() {
    let directory = tempfile::tempdir().unwrap();
    create(&directory, &[]);
    fs::write(directory.path().join("data/apps.toml"), "[[apps]]\nkey = \"a\"\nsecret = \"short\"\n")
        .unwrap();
    for command in ["serve", "check"] {
        let output = hongyan(&directory, &[], &[command]);
        assert_eq!(output.status.code(), Some(2));
        let text = err(&output);
        assert!(text.contains("apps.secret (./data/apps.toml:1): must be 8 to 128"), "{text}");
        assert!(!text.contains("\"short\""));
    }
}

#[test]
fn certificates_are_not_overwritten_and_names_are_validated() {
    let directory = tempfile::tempdir().unwrap();
    let certs = |arguments: &[&str]| hongyan(&directory, &[], &[&["certs"], arguments].concat());
    let early = certs(&["issue", "--node", "eu-1"]);
    assert_eq!(early.status.code(), Some(1));
    assert!(err(&early).contains("hongyan certs init"), "{}", err(&early));
    assert_eq!(certs(&["init"]).status.code(), Some(0));
    let again = certs(&["init"]);
    assert_eq!(again.status.code(), Some(1));
    assert!(err(&again).contains("ca.pem already exists"), "{}", err(&again));
    assert_eq!(certs(&["issue", "--node", "eu 1"]).status.code(), Some(2));
    let made = certs(&["issue", "--node", "eu-1", "--host", "eu.example.com", "--host", "192.0.2.1"]);
    assert_eq!(made.status.code(), Some(0), "{}", err(&made));
    for (file, mode) in [("ca.key", 0o600), ("eu-1.key", 0o600), ("eu-1.pem", 0o644), ("ca.pem", 0o644)] {
        let path = directory.path().join("certs").join(file);
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, mode, "{file}");
        assert!(out(&made).contains(file) || file.starts_with("ca."), "{}", out(&made));
    }
}
