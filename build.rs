//! Embeds the files of the chat page (`web/`) and the browser SDK (`sdk/js/`) into the binary.
//!
//! Writes `assets.rs`, a list of URL paths and file contents, to `OUT_DIR`. Joins the modules of RongIMLib and the SDK
//! into one script, because pages use it as soon as it has loaded, and copy it to their own sites.

#[path = "sdk/js/tools/join.rs"]
mod join;

use std::{
    env,
    fmt::Write as _,
    fs,
    path::{Path, PathBuf},
};

/// Extensions of the embedded files.
const EXTENSIONS: &[&str] = &["html", "css", "js", "svg", "png", "ico", "json", "webmanifest"];
/// Files and directories that browsers do not need, and the script that npm generates.
const EXCLUDED: &[&str] =
    &["test", "node_modules", "package.json", "package-lock.json", "tsconfig.json", "tools", "RongIMLib.js"];

fn main() {
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    let mut table = String::from("&[\n");
    for (directory, prefix) in [("web", "/"), ("sdk/js", "/sdk/")] {
        println!("cargo:rerun-if-changed={directory}");
        let mut files = Vec::new();
        collect(&root.join(directory), &mut files);
        files.sort();
        for file in files {
            let name = file
                .strip_prefix(root.join(directory))
                .expect("all files are in the directory")
                .to_string_lossy()
                .replace('\\', "/");
            writeln!(table, "    (\"{prefix}{name}\", include_bytes!({file:?})),")
                .expect("writing to a string cannot fail");
        }
    }
    let script = out.join("RongIMLib.js");
    let code = rong_im_lib(&root.join("sdk/js"))
        .unwrap_or_else(|error| panic!("cannot create RongIMLib.js: sdk/js/{error}"));
    fs::write(&script, code).expect("OUT_DIR is writable");
    writeln!(table, "    (\"/sdk/RongIMLib.js\", include_bytes!({script:?})),\n]")
        .expect("writing to a string cannot fail");
    fs::write(out.join("assets.rs"), table).expect("OUT_DIR is writable");
}

/// The text of `RongIMLib.js`.
fn rong_im_lib(sdk: &Path) -> Result<String, String> {
    let read = |name: &str| match fs::read_to_string(sdk.join(name)) {
        Ok(code) => Ok(code.replace("\r\n", "\n")),
        Err(error) => Err(format!("{name}: {error}")),
    };
    Ok(read("tools/wrapper.js")?.replacen("// MODULES\n", &join::join("rongimlib/index.js", &read)?, 1))
}

/// Adds all files to embed in `directory` and its subdirectories.
fn collect(directory: &Path, files: &mut Vec<PathBuf>) {
    let Ok(entries) = fs::read_dir(directory) else { return };
    for path in entries.flatten().map(|entry| entry.path()) {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if EXCLUDED.contains(&&*name) || name.starts_with('.') {
            continue;
        }
        if path.is_dir() {
            collect(&path, files);
        } else if path.extension().is_some_and(|extension| EXTENSIONS.iter().any(|known| extension == *known))
        {
            files.push(path);
        }
    }
}
