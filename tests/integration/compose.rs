//! `compose.yaml` and the `Dockerfile` use existing variables, commands and directories.

use hongyan_config::{self as config, Config, Sources};
use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs, io,
    path::Path,
    process::{Command, Output},
};

const REGIONS: [&str; 3] = ["eu", "us", "ap"];

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

/// The lines of a service, without their first four spaces.
fn service(name: &str) -> Vec<String> {
    let text = read("compose.yaml");
    let lines = text.lines().skip_while(|line| *line != format!("  {name}:")).skip(1);
    let lines = lines.take_while(|line| line.is_empty() || line.starts_with("    "));
    let lines: Vec<_> = lines.map(|line| line.get(4..).unwrap_or_default().to_owned()).collect();
    assert!(!lines.is_empty(), "no service {name}");
    lines
}

/// The lines below a key of a service.
fn below(service: &[String], key: &str) -> Vec<String> {
    let lines = service.iter().skip_while(|line| **line != format!("{key}:")).skip(1);
    let lines = lines.take_while(|line| line.starts_with("  "));
    lines.map(|line| line.trim_start().to_owned()).collect()
}

/// The variables that the image sets.
fn image() -> BTreeMap<String, String> {
    let text = read("Dockerfile");
    let words = text.split_whitespace().filter(|word| word.starts_with("HONGYAN_"));
    let pairs = words.filter_map(|word| word.split_once('='));
    let set: BTreeMap<_, _> = pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    assert_eq!(set["HONGYAN_DATA"], "/data");
    // The Dockerfile contains HONGYAN_NODE only in a comment.
    set.into_iter().filter(|(name, _)| name != "HONGYAN_NODE").collect()
}

/// The configuration of a service.
fn configuration(region: &str) -> Config {
    let mut variables = image();
    for line in below(&service(region), "environment") {
        let (name, value) = line.split_once(": ").unwrap();
        let value = match value.strip_prefix("${HONGYAN_APPS:?") {
            Some(_) => "my-app:s3cr3t-example",
            None => value.trim_matches('"'),
        };
        variables.insert(name.into(), value.into());
    }
    let environment = variables.into_iter().map(|(name, value)| (OsString::from(name), value.into()));
    config::load(&Sources { environment: environment.collect(), ..Sources::default() }).unwrap().config
}

#[test]
fn the_configurations_are_valid_and_name_all_nodes() {
    let configs = REGIONS.map(configuration);
    let addresses = configs.each_ref().map(|config| config.mesh.advertise.clone());
    for (config, region) in configs.iter().zip(REGIONS) {
        assert_eq!((config.node.clone(), config.region.as_str()), (format!("{region}-1"), region));
        assert_eq!((&config.apps, config.dev_login_on()), (&configs[0].apps, false));
        assert_eq!(config.mesh.seeds, addresses, "all nodes have to start a new cluster");
        let port = config.mesh.listen.unwrap().port();
        assert_eq!(
            config.mesh.advertise,
            format!("{region}:{port}"),
            "containers reach each other by service name"
        );
        let service = service(region);
        let page = config.mesh.public_url.strip_prefix("http://localhost:").unwrap();
        assert_eq!(below(&service, "ports"), [format!("- \"127.0.0.1:{page}:{}\"", config.listen.port())]);
        let (data, certs) = (config.data.display(), config.mesh.certs.display());
        let own_certs = format!("target: {certs} read_only: true volume: subpath: {}", config.node);
        let volumes = format!("- {region}:{data} - type: volume source: certs {own_certs}");
        assert_eq!(below(&service, "volumes").join(" "), volumes);
        let grace = service.iter().find_map(|line| line.strip_prefix("stop_grace_period: ")).unwrap();
        let grace: u64 = grace.trim_end_matches('s').parse().unwrap();
        assert!(
            grace > config.sessions.drain_timeout.as_secs() + 5,
            "the container would be killed during a drain"
        );
    }
    let pages: std::collections::BTreeSet<_> = configs.iter().map(|config| &config.mesh.public_url).collect();
    assert_eq!(pages.len(), 3);
}

#[test]
fn the_script_creates_the_certificates_of_all_nodes_and_keeps_the_private_key() {
    let script = below(&service("certs"), "command");
    assert_eq!(script[0], "- |");
    // The image's user can write to /data and /certs only.
    assert_eq!(below(&service("certs"), "volumes"), ["- authority:/data", "- certs:/certs"]);
    let directory = tempfile::tempdir().unwrap();
    let place = |name: &str| directory.path().join(name).display().to_string();
    let script = script[1..].join("\n").replace("$$", "$");
    let script = script.replace("/data", &place("data")).replace("/certs", &place("certs"));
    for name in ["data", "certs"] {
        fs::create_dir(directory.path().join(name)).unwrap();
    }
    let programs = Path::new(env!("CARGO_BIN_EXE_hongyan")).parent().unwrap();
    let path = format!("{}:/usr/bin:/bin", programs.display());
    let run = || -> Output {
        Command::new("/bin/sh").args(["-euc", &script]).env_clear().env("PATH", &path).output().unwrap()
    };
    let first = run();
    assert!(first.status.success(), "{first:?}");
    let read = |name: &str| fs::read(directory.path().join("certs").join(name)).unwrap();
    let names = |directory: &Path| -> Vec<String> {
        let name = |entry: io::Result<fs::DirEntry>| entry.unwrap().file_name().into_string().unwrap();
        let mut names: Vec<_> = fs::read_dir(directory).unwrap().map(name).collect();
        names.sort();
        names
    };
    assert_eq!(names(&directory.path().join("certs")), ["ap-1", "eu-1", "us-1"]);
    for region in REGIONS {
        let node = configuration(region).node;
        let mut wanted = ["ca.pem".to_owned(), format!("{node}.key"), format!("{node}.pem")];
        wanted.sort();
        assert_eq!(names(&directory.path().join("certs").join(&node)), wanted);
    }
    let before = (read("eu-1/ca.pem"), read("eu-1/eu-1.pem"));
    let again = run();
    assert!(again.status.success(), "{again:?}");
    assert_eq!((read("eu-1/ca.pem"), read("eu-1/eu-1.pem")), before, "the next start changes nothing");
}

#[test]
fn the_image_contains_the_mounted_directories() {
    let dockerfile = read("Dockerfile");
    let made = dockerfile.lines().find(|line| line.contains("install --directory")).unwrap();
    for region in REGIONS {
        let config = configuration(region);
        for directory in [config.data, config.mesh.certs] {
            assert!(
                made.split(' ').any(|word| Path::new(word) == directory),
                "{} of {region} would be owned by root",
                directory.display()
            );
        }
    }
    let text = read("compose.yaml");
    let declared: Vec<_> = text.split_once("\nvolumes:\n").unwrap().1.lines().map(str::trim).collect();
    assert_eq!(declared, ["authority:", "certs:", "eu:", "us:", "ap:"]);
}
