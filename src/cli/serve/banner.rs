//! What a node in local mode prints when it is ready.

use crate::cli::{
    console,
    output::{self, bold, cyan},
};
use hongyan_config::{App, Config};
use std::net::SocketAddr;

/// In local mode, prints where the node is. The link to the console needs the running node.
pub(super) async fn announce(
    config: &Config,
    apps: &[App],
    address: SocketAddr,
    admin: Option<SocketAddr>,
) -> anyhow::Result<()> {
    if !config.local {
        return Ok(());
    }

    let mut console = None;
    if admin.is_some() {
        let command = command_line(config, "console");
        let config = config.clone();
        console = Some(tokio::task::spawn_blocking(move || console::announcement(&config, &command)).await?);
    }
    Ok(output::line(&banner(config, apps, address, admin, console))?)
}

/// What to type to run a command for this node.
fn command_line(config: &Config, command: &str) -> String {
    if config.data == Config::default().data {
        return format!("hongyan {command}");
    }
    format!("hongyan {command} --data {}", config.data.display())
}

/// The text that is printed at the start in local mode. `console` is the line about the console.
fn banner(
    config: &Config,
    apps: &[App],
    address: SocketAddr,
    admin: Option<SocketAddr>,
    console: Option<String>,
) -> String {
    let scheme = if config.tls_files().is_some() { "https" } else { "http" };
    let host = if address.ip().is_unspecified() { "localhost".to_owned() } else { url_host(address) };
    let key = apps.first().map_or("none", |app| app.key.as_str());
    let login = if config.dev_login_on() {
        "Open it and log in with any name"
    } else {
        "Log in with a token: hongyan token --user NAME"
    };

    let mut lines = vec![
        String::new(),
        format!("  {} {} is ready.", bold("Hongyan"), env!("CARGO_PKG_VERSION")),
        String::new(),
        format!("  Chat page   {}", cyan(&format!("{scheme}://{host}:{}/", address.port()))),
        format!("              {login}"),
        format!("  Server API  {scheme}://{host}:{}/docs", address.port()),
        format!("  App key     {key}"),
        format!("  App secret  run: {}", command_line(config, "app list --show-secret")),
    ];
    lines.extend(console);
    if let Some(admin) = admin {
        lines.push(format!("  Metrics     http://{admin}/metrics"));
    }
    lines.extend([String::new(), "  Press Ctrl-C to stop.".to_owned(), String::new()]);
    lines.join("\n")
}

fn url_host(address: SocketAddr) -> String {
    match address {
        SocketAddr::V4(v4) => v4.ip().to_string(),
        SocketAddr::V6(v6) => format!("[{}]", v6.ip()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_banner_contains_the_address_but_not_the_secret() {
        let app = App { key: "k1".into(), secret: "s3cr3t-example".into(), ..App::default() };
        let config = Config { local: true, ..Config::default() };
        let text = banner(&config, std::slice::from_ref(&app), "127.0.0.1:8080".parse().unwrap(), None, None);
        assert!(
            text.contains("http://127.0.0.1:8080/") && text.contains("k1") && text.contains("with any name")
        );
        assert!(!text.contains("s3cr3t-example"));
        let open = Config { listen: "[::]:8080".parse().unwrap(), ..config };
        let text = banner(&open, &[app], open.listen, open.admin_listen, None);
        assert!(
            text.contains("http://localhost:8080/")
                && text.contains("hongyan token")
                && text.contains(":9090/metrics")
        );
    }

    #[test]
    fn the_banner_names_the_command_that_shows_the_current_secret() {
        let text = |config: Config| banner(&config, &[], config.listen, None, None);
        assert!(text(Config::default()).contains("App secret  run: hongyan app list --show-secret\n"));

        let elsewhere = Config { data: "/srv/chat".into(), ..Config::default() };
        assert!(text(elsewhere).contains("hongyan app list --show-secret --data /srv/chat\n"));
    }
}
