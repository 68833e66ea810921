//! Embeds the files of the chat page and the console (`web/`) and the browser SDK (`sdk/js/`) into the binary.
//!
//! Writes `assets.rs` to `OUT_DIR`: the version of the files, and each file with its compressed forms. Some files are joined from
//! others. `RongIMLib.js` is one script because pages use it as soon as it has loaded, and copy it to their own sites. The chat is
//! joined so that it loads with few round trips: see `web/tools/scripts.rs`.
//!
//! Each run of this script recompiles the program, so it watches only what it embeds. Cargo watches a directory with all that it
//! contains. `web/` and `sdk/js/` also contain tests and the files of npm, so their entries are watched one by one. A new entry
//! there is noticed through the watched file that names it, which `web/test/embedded.test.js` checks. A file that only the program
//! names is listed here: `docs.css`.

#[path = "sdk/js/tools/join.rs"]
mod join;
#[path = "web/tools/scripts.rs"]
mod scripts;

use sha2::{Digest, Sha256};
use std::{
    collections::BTreeMap,
    env,
    fmt::Write as _,
    fs,
    io::Write as _,
    path::{Path, PathBuf},
};

/// Extensions of the embedded files.
const EXTENSIONS: &[&str] = &["html", "css", "js", "svg", "png", "ico", "json", "webmanifest", "txt"];
/// Files and directories that browsers do not need, and those that npm generates.
const EXCLUDED: &[&str] = &[
    "test",
    "platforms",
    "node_modules",
    "package.json",
    "package-lock.json",
    "tsconfig.json",
    "tools",
    "dist",
    "types",
    "RongIMLib.js",
];
/// The code around the joined modules of `RongIMLib.js`, in `sdk/js`.
const WRAPPER: &str = "tools/wrapper.js";
/// Files in which `assets/VERSION/` is replaced with the directory of this version, besides the scripts of the chat.
const VERSIONED: &[&str] = &["/index.html", "/sw.js"];
/// `RongIMVoice.js` imports its decoder from this address. Pages have copies of that script, so the address cannot change.
const DECODER_ADDRESS: &str = "/sdk/vendor/decode-amr/decode-amr.js";
const DECODER: &str = "export { decode as default, decoder } from '../../amr.js';\n";
/// The highest quality. All files take about 15 s, and are 8 % smaller than with 9, which a first visit on a slow line notices.
const BROTLI_QUALITY: u32 = 11;
/// Base-2 logarithm of the window size. The largest file fits into the window.
const BROTLI_WINDOW: u32 = 20;

/// Contents by URL path.
type Files = BTreeMap<String, Vec<u8>>;

fn main() {
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    let mut files = Files::new();
    for (directory, prefix) in [("web", ""), ("sdk/js", "/sdk")] {
        for entry in embedded_entries(&root.join(directory)) {
            watch(&root, &entry);
        }
        collect(&root.join(directory), prefix, &mut files);
    }
    watch(&root, &root.join("sdk/js").join(WRAPPER));
    watch(&root, &root.join("web/tools"));
    let read = |name: &str| read_text(&root, name);
    let chat = scripts::scripts(&read).unwrap_or_else(|error| panic!("cannot join the chat: {error}"));
    let is_versioned =
        |name: &str| VERSIONED.contains(&name) || chat.iter().any(|(script, _)| script == name);
    files.extend(chat.iter().map(|(name, text)| (name.clone(), text.clone().into_bytes())));
    for (name, text) in [
        ("/sdk/RongIMLib.js", rong_im_lib(&root.join("sdk/js")).map_err(|error| format!("sdk/js/{error}"))),
        (DECODER_ADDRESS, Ok(DECODER.to_owned())),
        ("/console/console.css", scripts::style("web/console/main.css", &read)),
        ("/page.css", scripts::style("web/page.css", &read)),
    ] {
        let text = text.unwrap_or_else(|error| panic!("cannot create {name}: {error}"));
        files.insert(name.to_owned(), text.into_bytes());
    }
    let all: String = files.iter().flat_map(|(name, body)| [name.clone(), hash(body)]).collect();
    let version = hash(all.as_bytes());
    for (_, body) in files.iter_mut().filter(|(name, _)| is_versioned(name)) {
        *body =
            String::from_utf8_lossy(body).replace("assets/VERSION/", &format!("assets/{version}/")).into();
    }
    let code = table(&out, &version, &files);
    let path = out.join("assets.rs");
    if !fs::read(&path).is_ok_and(|old| old == code.as_bytes()) {
        fs::write(path, code).expect("OUT_DIR is writable");
    }
}

/// Makes cargo run this script again if a file changes, or anything in a directory.
fn watch(root: &Path, path: &Path) {
    println!("cargo:rerun-if-changed={}", path.strip_prefix(root).unwrap_or(path).display());
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// The files and subdirectories of `directory` that are embedded.
fn embedded_entries(directory: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(directory).unwrap_or_else(|error| panic!("{}: {error}", directory.display()));
    entries.flatten().map(|entry| entry.path()).filter(|path| {
        let name = name_of(path);
        let has_known_extension =
            path.extension().is_some_and(|extension| EXTENSIONS.iter().any(|known| extension == *known));
        !EXCLUDED.contains(&&*name) && !name.starts_with('.') && (has_known_extension || path.is_dir())
    })
}

/// Adds all files to embed in `directory` and its subdirectories. `prefix` is the URL path of the directory.
fn collect(directory: &Path, prefix: &str, files: &mut Files) {
    for path in embedded_entries(directory) {
        let name = name_of(&path);
        if path.is_dir() {
            collect(&path, &format!("{prefix}/{name}"), files);
        } else {
            let body = fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
            files.insert(format!("{prefix}/{name}"), body);
        }
    }
}

fn read_text(directory: &Path, name: &str) -> Result<String, String> {
    match fs::read_to_string(directory.join(name)) {
        Ok(text) => Ok(text.replace("\r\n", "\n")),
        Err(error) => Err(format!("{name}: {error}")),
    }
}

/// The text of `RongIMLib.js`.
fn rong_im_lib(sdk: &Path) -> Result<String, String> {
    let read = |name: &str| read_text(sdk, name);
    Ok(read(WRAPPER)?.replacen("// MODULES\n", &join::join("rongimlib/index.js", &read)?, 1))
}

/// 16 hexadecimal digits.
fn hash(bytes: &[u8]) -> String {
    let first = Sha256::digest(bytes)[..8].try_into().expect("a digest has 32 bytes");
    format!("{:016x}", u64::from_be_bytes(first))
}

/// The code that `src/assets.rs` includes.
fn table(out: &Path, version: &str, files: &Files) -> String {
    let mut code = format!("const VERSION: &str = {version:?};\nstatic ASSETS: &[Asset] = &[\n");
    for (name, body) in files {
        let hash = hash(body);
        // Files are named by their content, so a later run compresses only what has changed.
        let embed = |form: &str, encode: fn(&[u8]) -> Vec<u8>| {
            let path = out.join(format!("{hash}.{form}"));
            if !path.exists() {
                let part = out.join("unfinished");
                fs::write(&part, encode(body))
                    .and_then(|()| fs::rename(&part, &path))
                    .expect("OUT_DIR is writable");
            }
            format!("include_bytes!(concat!(env!(\"OUT_DIR\"), \"/{hash}.{form}\"))")
        };
        let (plain, brotli, gzip) = (embed("plain", <[u8]>::to_vec), embed("br", brotli), embed("gz", gzip));
        writeln!(
            code,
            "Asset {{ name: {name:?}, hash: {hash:?}, plain: {plain}, brotli: {brotli}, gzip: {gzip} }},"
        )
        .expect("writing to a string cannot fail");
    }
    code + "];\n"
}

fn brotli(bytes: &[u8]) -> Vec<u8> {
    let mut writer = brotli::CompressorWriter::new(Vec::new(), 1 << 16, BROTLI_QUALITY, BROTLI_WINDOW);
    writer.write_all(bytes).expect("writing to memory cannot fail");
    writer.into_inner()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut writer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::best());
    writer.write_all(bytes).and_then(|()| writer.finish()).expect("writing to memory cannot fail")
}
