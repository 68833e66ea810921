//! Skips tests on machines that lack what they need.
//!
//! Rust's test harness cannot skip a test that has begun: one that returns early counts as passed. [`macro@needs`] therefore looks at
//! the machine when the test is compiled. A test fails if something is missing only when it runs.

use proc_macro::TokenStream;
use std::{env, fs, path::PathBuf, process::Command};

/// Marks a test as ignored, with the reason, if the machine lacks something. Put it above `#[test]`.
///
/// The arguments are `root`, `namespaces`, `postgres`, `patroni`, or the names of other programs, with `_` for `-`. If the variable
/// `TEST_NEED_` + the name in capitals is `1`, the test is not skipped for it. A change of `TEST_TOOLS` compiles the tests again.
///
/// # Panics
/// If an argument is not a name.
#[proc_macro_attribute]
pub fn needs(arguments: TokenStream, test: TokenStream) -> TokenStream {
    // `option_env!` makes Cargo compile the test again when the variable changes.
    let watch = |variable: &str| format!("const _: Option<&str> = option_env!({variable:?});");
    let mut code = watch("TEST_TOOLS") + &watch("USER");
    let mut reasons = Vec::new();
    for name in arguments.to_string().split(',').map(str::trim) {
        let variable = format!("TEST_NEED_{}", name.to_uppercase());
        code += &watch(&variable);
        if !env::var(variable).is_ok_and(|value| value == "1") {
            reasons.extend(missing(name));
        }
    }
    if !reasons.is_empty() {
        code += &format!("#[ignore = {:?}]", reasons.join("; "));
    }
    code.parse::<TokenStream>().expect("the arguments are names").into_iter().chain(test).collect()
}

/// Why the machine does not meet a requirement.
fn missing(name: &str) -> Option<String> {
    let succeeds =
        |script| Command::new("sh").args(["-c", script]).output().is_ok_and(|output| output.status.success());
    match name {
        "root" => (!succeeds(r#"[ "$(id -u)" = 0 ]"#)).then(|| "needs root".into()),
        "namespaces" => (!succeeds("unshare --net ip link set lo up"))
            .then(|| "needs network namespaces (root on Linux)".into()),
        "postgres" => missing("initdb").map(|_| "PostgreSQL is not installed".into()),
        "patroni" => missing("postgres").or_else(|| missing("etcd")).or_else(|| missing_program(name)),
        _ => missing_program(&name.replace('_', "-")),
    }
}

fn missing_program(name: &str) -> Option<String> {
    let path = env::var_os("PATH").unwrap_or_default();
    let versions = fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let debian = versions.map(|version| version.path().join("bin")).chain([PathBuf::from("/usr/sbin")]);
    let is_installed = env::split_paths(&path).chain(debian).any(|directory| directory.join(name).is_file());
    (!is_installed).then(|| format!("{name} is not installed"))
}
