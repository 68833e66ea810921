//! Joins modules into the scripts that browsers load: those of the SDK, the page, the console, the element
//! and `/embed`, the parts of `parts.js`, and the languages of `texts/index.js`.
//!
//! A *part* is a script that the page loads only when it needs it. It has two forms, and `web/tools/head.js`
//! chooses. The *lean* form omits the modules that the page already has. The *whole* form has all its
//! imports, for a page of another version. Its address is the same in all releases.
//!
//! The npm package uses esbuild instead (`sdk/js/tools/element.js`).

use crate::join::{Joined, is_name_character, join_with};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the text of a file, by its path in the repository.
pub type Read<'a> = &'a dyn Fn(&str) -> Result<String, String>;

const PARTS: &str = "web/parts.js";
const LANGUAGES: &str = "web/texts/index.js";
/// What precedes and follows the name of a language in its import.
const BEFORE_LANGUAGE: &str = "import('./";
const AFTER_LANGUAGE: &str = ".json', { with: { type: 'json' } })";
/// Precedes the modules of each script. `ROOT` leads from the script to the directory of `app.js`.
const HEAD: &str = "web/tools/head.js";

/// The scripts that pages name: the URL path, the entry module, and the code between `export` and that module.
const HOSTS: [(&str, &str, &str); 5] = [
    ("/app.js", "web/app.js", "default"),
    ("/preload.js", "web/preload.js", "default"),
    ("/embed.js", "web/embed/main.js", "default"),
    ("/console/console.js", "web/console/main.js", "default"),
    ("/sdk/chat.js", "web/element/element.js", "const { HongyanChat } ="),
];

/// Names of modules.
type Names<'a> = BTreeSet<&'a str>;

/// The URL path and the text of each script.
pub fn scripts(read: Read<'_>) -> Result<Vec<(String, String)>, String> {
    let sources = Sources { read, parts: read(PARTS)?, languages: read(LANGUAGES)? };
    let mut scripts = vec![sdk_script("hongyan.js", read)?, sdk_script("calls.js", read)?];

    let mut hosts = Vec::new();
    for (address, entry, export) in HOSTS {
        let joined = sources.join(entry)?;
        scripts.push(sources.script(address, &joined, &format!("{export} modules['{entry}']"))?);
        hosts.push(joined);
    }

    let mut parts = BTreeMap::new();
    for (name, path) in sources.parts.lines().filter_map(part) {
        parts.insert(name, sources.join(&format!("web/{path}"))?);
    }
    let mut inherited = inherited(&hosts, &parts);
    for (name, path) in sources.parts.lines().filter_map(part) {
        let entry = format!("modules['web/{path}']");
        let lean = lean_part(&parts[name], &inherited.remove(name).unwrap_or_default(), &entry);
        scripts.push((format!("/sdk/chat/lean/{name}.js"), lean));

        let address = format!("/sdk/chat/{name}.js");
        scripts.push(sources.script(&address, &parts[name], &format!("default {entry}"))?);
    }

    for name in sources.languages.lines().filter_map(language) {
        scripts.push(language_script(name, read)?);
    }
    Ok(scripts)
}

/// The URL path and the text of a public module of the SDK, with its imports.
fn sdk_script(entry: &str, read: Read<'_>) -> Result<(String, String), String> {
    let module = |name: &str| {
        let code = read(&format!("sdk/js/{name}"))?;
        Ok(code.replace("await import('./calls.js')", "await import(new URL('calls.js', import.meta.url))"))
    };
    let joined = join_with(entry, &module, compact)?;

    let head = "const modules = {};\nconst moduleUrl = (name) => new URL(name, import.meta.url).href;\n";
    let (code, exports) = (joined.code(), joined.exports.join(", "));
    Ok((format!("/sdk/{entry}"), format!("{head}{code}export const {{ {exports} }} = modules['{entry}'];\n")))
}

/// For each part, the modules that a page has when it loads the part, through whichever host and other parts.
fn inherited<'a>(hosts: &'a [Joined], parts: &'a BTreeMap<&str, Joined>) -> BTreeMap<&'a str, Names<'a>> {
    let mut inherited: BTreeMap<&str, Names<'_>> = BTreeMap::new();
    let mut pending: Vec<_> = hosts.iter().map(|host| (host, Names::new())).collect();

    while let Some((loader, mut present)) = pending.pop() {
        present.extend(loader.modules.iter().map(|module| module.name.as_str()));
        let code = loader.code();
        for (name, part) in parts.iter().filter(|(name, _)| loads(&code, name)) {
            let earlier = inherited.get(name);
            let common = earlier.map_or_else(|| present.clone(), |earlier| earlier & &present);
            if earlier != Some(&common) {
                inherited.insert(*name, common.clone());
                pending.push((part, common));
            }
        }
    }
    inherited
}

/// Whether `code` names a part as `parts.NAME`. A page that reaches it otherwise may need its whole form.
fn loads(code: &str, part: &str) -> bool {
    code.split(&format!("parts.{part}")).skip(1).any(|rest| !rest.starts_with(is_name_character))
}

/// The text of a part without the modules in `inherited`. `entry` is the expression for its entry module.
fn lean_part(part: &Joined, inherited: &Names<'_>, entry: &str) -> String {
    let own = part.modules.iter().filter(|module| !inherited.contains(module.name.as_str()));
    let mut body: String = own.map(|module| module.statement.as_str()).collect();
    body += &format!("return {entry};\n");

    let needs: Vec<_> =
        inherited.iter().filter(|name| body.contains(&format!("modules['{name}']"))).collect();
    format!(
        "export const version = 'assets/VERSION/';\nexport const needs = {needs:?};\n\
        export function run(modules, moduleUrl, importFile, importPart) {{\n{body}}}\n"
    )
}

/// The files from which scripts are joined.
struct Sources<'a> {
    read: Read<'a>,
    /// The text of [`PARTS`].
    parts: String,
    /// The text of [`LANGUAGES`].
    languages: String,
}

impl Sources<'_> {
    fn join(&self, entry: &str) -> Result<Joined, String> {
        join_with(entry, &|name| self.module(name), compact)
    }

    /// The URL path and the text of a script that needs no other. `export` follows that keyword.
    fn script(&self, address: &str, joined: &Joined, export: &str) -> Result<(String, String), String> {
        let depth = address.matches('/').count() - 1;
        let root = format!("./{}", "../".repeat(depth));
        let head = (self.read)(HEAD)?.replace("ROOT", &root);
        let head: String = head.lines().map(|line| compact(line) + "\n").collect();
        Ok((address.to_owned(), format!("{head}{}export {export};\n", joined.code())))
    }

    /// The code of a module for the joiner, which supports neither dynamic imports nor style sheets.
    fn module(&self, name: &str) -> Result<String, String> {
        match name {
            LANGUAGES => {
                let code = self.languages.replace(BEFORE_LANGUAGE, "importFile('texts/");
                Ok(code.replace(AFTER_LANGUAGE, "').then((file) => file.default)"))
            }
            PARTS => {
                let mut code = self.parts.replace("parts[name]()", "importFile('lean/' + name)");
                for (name, path) in self.parts.lines().filter_map(part) {
                    code = code.replace(&format!("import('./{path}')"), &format!("importPart('{name}')"));
                }
                Ok(code)
            }
            _ if name.rsplit('.').next() == Some("css") => {
                let sheet = style(name, self.read)?;
                Ok(format!("const text = {};\nexport default text;\n", literal(&sheet)))
            }
            _ => (self.read)(name),
        }
    }
}

/// Parses the name of the language that a line imports.
fn language(line: &str) -> Option<&str> {
    let (_, rest) = line.split_once(BEFORE_LANGUAGE)?;
    Some(rest.split_once(AFTER_LANGUAGE)?.0)
}

/// The URL path and the text of the part for a language. It is a script, because not all supported browsers
/// import JSON.
fn language_script(name: &str, read: Read<'_>) -> Result<(String, String), String> {
    let table: String = read(&format!("web/texts/{name}.json"))?.lines().map(str::trim).collect();
    Ok((format!("/sdk/chat/texts/{name}.js"), format!("export default {{ default: {table} }};\n")))
}

/// A line without its indentation, its JSDoc, and a comment after its end.
fn compact(mut line: &str) -> String {
    let mut code = String::new();
    while let Some((before, rest)) = line.split_once("/** ")
        && let Some((_, after)) = rest.split_once("*/")
    {
        code += before;
        line = after.trim_start();
    }
    code += line;
    let end = ["; // ", "{ // "].iter().filter_map(|mark| code.find(mark)).min();
    code[..end.map_or(code.len(), |at| at + 1)].trim_start().to_owned()
}

/// Parses the name and the module path of a line such as `name: () => import('./module.js'),`.
fn part(line: &str) -> Option<(&str, &str)> {
    line.trim().strip_suffix("'),")?.split_once(": () => import('./")
}

/// A style sheet without its comments, with each `@import` replaced by its file.
pub fn style(name: &str, read: Read<'_>) -> Result<String, String> {
    let directory = name.rsplit_once('/').map_or("", |(directory, _)| directory);
    let expand = |line: &str| match line.strip_prefix("@import \"").and_then(|rest| rest.strip_suffix("\";"))
    {
        Some(imported) => style(&format!("{directory}/{imported}"), read),
        None if line.is_empty() || (line.starts_with("/*") && line.ends_with("*/")) => Ok(String::new()),
        None => Ok(format!("{line}\n")),
    };
    read(name)?.lines().map(str::trim).map(expand).collect()
}

/// A string of JavaScript in which the joiner finds neither a comment nor a template.
fn literal(text: &str) -> String {
    format!("{text:?}").replace("/*", "/\\*").replace("//", "/\\/").replace('`', "\\x60")
}
