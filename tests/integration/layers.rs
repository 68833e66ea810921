//! The code has the structure that `ARCHITECTURE.md` shows.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

const ARCHITECTURE: &str = include_str!("../../ARCHITECTURE.md");

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The row of each crate in the picture, counted from the top.
fn rows() -> BTreeMap<&'static str, usize> {
    let picture = ARCHITECTURE.split("```").find(|block| block.starts_with("\n+-")).expect("the picture");
    let rows = picture.lines().filter(|line| line.starts_with('|')).enumerate();
    rows.flat_map(|(row, line)| line.split('|').map(move |name| (name.trim(), row))).collect()
}

fn crates() -> impl Iterator<Item = PathBuf> {
    let entries = ["crates", "crates/features"].map(|folder| fs::read_dir(root().join(folder)).unwrap());
    entries
        .into_iter()
        .flatten()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.join("Cargo.toml").exists())
}

#[test]
fn a_crate_uses_only_those_in_lower_rows() {
    let rows = rows();
    let row = |name: &str| *rows.get(name).unwrap_or_else(|| panic!("{name} is not in the picture"));
    let mut checked = 0;
    for folder in crates() {
        let name = folder.file_name().unwrap().to_str().unwrap();
        let manifest: toml::Table = fs::read_to_string(folder.join("Cargo.toml")).unwrap().parse().unwrap();
        let tables = ["dependencies", "dev-dependencies"]
            .map(|kind| manifest.get(kind).and_then(toml::Value::as_table));
        let own_row = row(name);
        for used in tables.into_iter().flatten().flat_map(toml::Table::keys) {
            let Some(used) = used.strip_prefix("hongyan-") else { continue };
            assert!(row(used) > own_row, "{name} uses {used}, which is not in a lower row");
            checked += 1;
        }
    }
    assert!(checked > 0);
}

#[test]
fn the_paths_in_the_guides_for_developers_exist() {
    let guides = [ARCHITECTURE, include_str!("../../CONTRIBUTING.md")];
    let quoted =
        guides.iter().flat_map(|guide| guide.lines()).flat_map(|line| line.split('`').skip(1).step_by(2));
    let is_path = |text: &&str| {
        !text.contains(' ')
            && ["crates/", "src/", "tests/", "scripts/", "sdk/", "docs/"]
                .iter()
                .any(|top| text.starts_with(top))
    };
    let paths: Vec<_> = quoted.filter(is_path).collect();
    assert!(!paths.is_empty());
    let missing: Vec<_> = paths.iter().filter(|path| !root().join(path).exists()).collect();
    assert!(missing.is_empty(), "{missing:?}");
}
