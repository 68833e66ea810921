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
    let entries =
        ["crates", "crates/features", "tools"].map(|folder| fs::read_dir(root().join(folder)).unwrap());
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
            && ["crates/", "src/", "tests/", "scripts/", "sdk/", "docs/", "tools/"]
                .iter()
                .any(|top| text.starts_with(top))
    };
    let paths: Vec<_> = quoted.filter(is_path).collect();
    assert!(!paths.is_empty());
    let missing: Vec<_> = paths.iter().filter(|path| !root().join(path).exists()).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// The Rust files below a folder, without those of tests.
fn sources(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let is_test = |path: &Path| {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let parent = fs::read_to_string(folder.join("mod.rs")).unwrap_or_default();
        name == "tests" || parent.contains(&format!("#[cfg(test)]\nmod {name};"))
    };
    paths
        .filter(|path| !is_test(path))
        .flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] })
        .collect()
}

/// The names that follow `root` in the paths of some code. `crate::{a::{b, c}, d}` has `a` and `d`.
fn names_below(root: &str, code: &str) -> Vec<String> {
    let mut names = Vec::new();
    for rest in code.split(root).skip(1) {
        let mut depth = 0;
        let mut is_first = true;
        for part in rest.split_inclusive(|letter: char| !letter.is_alphanumeric() && letter != '_') {
            let name = part.trim_end_matches(|letter: char| !letter.is_alphanumeric());
            if is_first && !name.is_empty() {
                names.push(name.to_owned());
                is_first = false;
            }
            match part.chars().last() {
                Some('{') => depth += 1,
                Some('}') => depth -= 1,
                Some(',') => is_first = depth == 1,
                _ => {}
            }
            if depth <= 0 {
                break;
            }
        }
    }
    names
}

/// What the files in a folder below `src/` use of their crate's root.
fn imports(folder: &Path) -> Vec<String> {
    let of_file = |file: PathBuf| {
        let text = fs::read_to_string(&file).unwrap();
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        let code: String = code.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
        let depth =
            file.strip_prefix(folder).unwrap().iter().count() + usize::from(!file.ends_with("mod.rs"));
        [names_below("crate::", &code), names_below(&"super::".repeat(depth), &code)].concat()
    };
    sources(folder).into_iter().flat_map(of_file).collect()
}

#[test]
fn the_folders_of_a_crate_form_no_circle() {
    assert_eq!(names_below("crate::", "use crate::{a::{b, c}, d}; crate::e::f(g, h)"), ["a", "d", "e"]);
    for folder in crates().chain([root().to_owned()]) {
        let paths = fs::read_dir(folder.join("src")).unwrap().map(|entry| entry.unwrap().path());
        let mut left: BTreeMap<_, _> = paths
            .filter(|path| path.is_dir())
            .map(|path| (path.file_name().unwrap().to_str().unwrap().to_owned(), imports(&path)))
            .collect();
        while let Some(lowest) =
            left.keys().find(|name| left[*name].iter().all(|used| used == *name || !left.contains_key(used)))
        {
            left.remove(&lowest.clone());
        }
        assert!(left.is_empty(), "{}: there is a circle among {:?}", folder.display(), left.keys());
    }
}
