//! Collects the files of the chat page and the console (`web/`) and of the browser SDK (`sdk/js/`), for
//! `build.rs` and `hongyan serve --assets`.
//!
//! Some files are joined from others. `RongIMLib.js` is one script because pages use it as soon as it has
//! loaded, and copy it to their own sites. The chat and the SDK are joined so that they load with few round
//! trips.

#[cfg(feature = "compress")]
pub mod compress;
mod emoji;
mod join;
mod scripts;

use sha2::{Digest as _, Sha256};
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

/// The directories in a checkout, and their URL paths.
const DIRECTORIES: [(&str, &str); 2] = [("web", ""), ("sdk/js", "/sdk")];
/// Extensions of the embedded files.
const EXTENSIONS: &[&str] = &["html", "css", "js", "svg", "png", "ico", "json", "webmanifest", "txt"];
/// Files and directories that browsers do not need, and those that npm generates.
const EXCLUDED: &[&str] = &[
    "test",
    "platforms",
    "server",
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
/// Files in which `assets/VERSION/` is replaced with the directory of this version, besides the scripts of
/// the chat.
const VERSIONED: &[&str] = &["/index.html", "/embed.html", "/sw.js"];
/// `RongIMVoice.js` imports its decoder from this address. Pages have copies of that script, so the address
/// cannot change.
const DECODER_ADDRESS: &str = "/sdk/vendor/decode-amr/decode-amr.js";
const DECODER: &str = "export { decode as default, decoder } from '../../amr.js';\n";

/// Contents by URL path.
pub type Files = BTreeMap<String, Vec<u8>>;

/// All that a node serves to browsers.
pub struct Bundle {
    /// A hash of all files except the keywords of emoji, which `--assets` lacks.
    pub version: String,
    /// The files.
    pub files: Files,
}

impl Bundle {
    /// Reads and joins the files of the checkout at `root`.
    pub fn read(root: &Path) -> Result<Self, String> {
        let mut files = Files::new();
        for (directory, prefix) in DIRECTORIES {
            collect(&root.join(directory), prefix, &mut files)?;
        }
        // Browsers get the languages as scripts.
        files.retain(|name, _| !name.starts_with("/texts/"));
        let read = |name: &str| read_text(root, name);
        let chat = scripts::scripts(&read).map_err(|error| format!("cannot join the chat: {error}"))?;

        let is_versioned =
            |name: &str| VERSIONED.contains(&name) || chat.iter().any(|(script, _)| script == name);
        files.extend(chat.iter().map(|(name, text)| (name.clone(), text.clone().into_bytes())));
        for (name, text) in [
            (
                "/sdk/RongIMLib.js",
                rong_im_lib(&root.join("sdk/js")).map_err(|error| format!("sdk/js/{error}")),
            ),
            (DECODER_ADDRESS, Ok(DECODER.to_owned())),
            ("/console/console.css", scripts::style("web/console/main.css", &read)),
            ("/sdk/emoji.json", Ok(emoji::list())),
            ("/page.css", scripts::style("web/page.css", &read)),
        ] {
            let text = text.map_err(|error| format!("cannot create {name}: {error}"))?;
            files.insert(name.to_owned(), text.into_bytes());
        }

        // The version is a hash of all files so far. It is then written into those that name it.
        let listing: String = files.iter().flat_map(|(name, body)| [name.clone(), hash(body)]).collect();
        let version = hash(listing.as_bytes());
        for (_, body) in files.iter_mut().filter(|(name, _)| is_versioned(name)) {
            *body = String::from_utf8_lossy(body)
                .replace("assets/VERSION/", &format!("assets/{version}/"))
                .into();
        }

        #[cfg(feature = "keywords")]
        for (language, keywords) in emoji::keywords() {
            files.insert(format!("/sdk/emoji-{language}.json"), keywords.into_bytes());
        }
        Ok(Self { version, files })
    }
}

/// The files and directories that [`Bundle::read`] reads.
pub fn sources(root: &Path) -> Result<Vec<PathBuf>, String> {
    let mut sources = vec![root.join("sdk/js").join(WRAPPER), root.join("web/tools")];
    for (directory, _) in DIRECTORIES {
        sources.extend(embedded_entries(&root.join(directory))?);
    }
    Ok(sources)
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// The files and subdirectories of `directory` that are embedded.
fn embedded_entries(directory: &Path) -> Result<impl Iterator<Item = PathBuf>, String> {
    let entries = fs::read_dir(directory).map_err(|error| format!("{}: {error}", directory.display()))?;
    Ok(entries.flatten().map(|entry| entry.path()).filter(|path| {
        let name = name_of(path);
        let has_known_extension =
            path.extension().is_some_and(|extension| EXTENSIONS.iter().any(|known| extension == *known));
        !EXCLUDED.contains(&&*name) && !name.starts_with('.') && (has_known_extension || path.is_dir())
    }))
}

/// Adds all files to embed in `directory` and its subdirectories. `prefix` is the URL path of the directory.
fn collect(directory: &Path, prefix: &str, files: &mut Files) -> Result<(), String> {
    for path in embedded_entries(directory)? {
        let name = format!("{prefix}/{}", name_of(&path));
        if path.is_dir() {
            collect(&path, &name, files)?;
        } else {
            files.insert(name, fs::read(&path).map_err(|error| format!("{}: {error}", path.display()))?);
        }
    }
    Ok(())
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

/// A hash of 16 hexadecimal digits.
#[must_use]
pub fn hash(bytes: &[u8]) -> String {
    let first = Sha256::digest(bytes)[..8].try_into().expect("a digest has 32 bytes");
    format!("{:016x}", u64::from_be_bytes(first))
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    /// `sdk/js/test/rongimlib-script.test.js` runs the expected scripts.
    #[test]
    fn modules_are_joined_or_refused_with_file_and_line() {
        let cases: Vec<Value> =
            serde_json::from_str(include_str!("../../../sdk/js/test/rongimlib-join-cases.json")).unwrap();
        let text = |lines: &Value| -> String {
            lines.as_array().unwrap().iter().flat_map(|line| [line.as_str().unwrap(), "\n"]).collect()
        };
        for case in cases {
            let expected = match case["error"].as_str() {
                Some(error) => Err(error.to_owned()),
                None => Ok(text(&case["script"])),
            };
            let joined = super::join::join("main.js", &|name| Ok(text(&case["modules"][name])));
            assert_eq!(joined, expected, "{}", case["name"]);
        }
    }
}
