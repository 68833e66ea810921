//! Joins ES modules into one classic script. The npm package uses esbuild instead (`bundle.js`), but
//! `cargo build` needs no Node.js.
//!
//! Each module becomes a function with its own scope, which runs after those of its imports. Imports and
//! exports begin at the start of a line. What would behave differently than in a module is an error that
//! names file and line: circular imports, `export let`, `export *`, dynamic imports other than
//! `import(new URL(…))`, and `await` at the top level. Lines that contain only a comment are dropped.

use std::collections::HashMap;

/// An entry module with its imports.
pub struct Joined {
    /// Each module follows its imports, so the entry is the last.
    pub modules: Vec<Definition>,
    /// The names that the entry exports.
    pub exports: Vec<String>,
}

/// A module as a part of a script.
pub struct Definition {
    pub name: String,
    /// Adds the module to the object `modules`, unless that has it.
    pub statement: String,
}

impl Joined {
    /// The statements of all modules.
    pub fn code(&self) -> String {
        self.modules.iter().map(|module| module.statement.as_str()).collect()
    }
}

/// Returns statements that fill the object `modules` with `entry` and its imports. `read` returns the code of
/// a module.
pub fn join(entry: &str, read: &dyn Fn(&str) -> Result<String, String>) -> Result<String, String> {
    Ok(join_with(entry, read, str::to_owned)?.code())
}

/// Like [`join`]. Each line that does not begin within a template literal passes through `rewrite`.
pub fn join_with(
    entry: &str,
    read: &dyn Fn(&str) -> Result<String, String>,
    rewrite: fn(&str) -> String,
) -> Result<Joined, String> {
    let mut joiner = Joiner { read, rewrite, exported: HashMap::new(), modules: Vec::new() };
    joiner.add(entry)?;
    let exports = joiner.exported.remove(entry).flatten().unwrap_or_default();
    Ok(Joined { modules: joiner.modules, exports })
}

struct Joiner<'a> {
    read: &'a dyn Fn(&str) -> Result<String, String>,
    rewrite: fn(&str) -> String,
    /// The exports of each module; `None` while its imports are being joined.
    exported: HashMap<String, Option<Vec<String>>>,
    modules: Vec<Definition>,
}

/// A statement that links modules: an import, or the export of a list such as `export { a, b as c };`.
#[derive(Default)]
struct Link {
    is_import: bool,
    /// The name in the exporting module, and the new name.
    pairs: Vec<(String, String)>,
    /// The name after `* as`.
    namespace: Option<String>,
    /// The path after `from`, with its quotes.
    path: Option<String>,
}

/// A line that is neither empty nor a comment.
struct Line<'a> {
    number: usize,
    text: &'a str,
    /// `text` without comments. Empty within a template literal.
    code: String,
}

/// A module while it is being translated into a function.
#[derive(Default)]
struct Module {
    /// The declarations that replace its imports.
    head: String,
    body: String,
    /// For each export: its name, and the expression for its value.
    exports: Vec<(String, String)>,
}

impl Module {
    /// Declares the names that `link` imports from the expression `from`.
    fn import(&mut self, link: &Link, from: &str) {
        if !link.pairs.is_empty() {
            self.head += &format!("const {} = {from};\n", object(&link.pairs));
        }
        if let Some(namespace) = &link.namespace {
            self.head += &format!("const {namespace} = {from};\n");
        }
    }

    /// Exports the names in `link`. They are members of the expression `from`, or else the module's own.
    fn export_list(&mut self, link: Link, from: Option<&str>) {
        let prefix = from.map_or_default(|from| format!("{from}."));
        for (inner, outer) in link.pairs {
            self.exports.push((outer, format!("{prefix}{inner}")));
        }
    }
}

impl Joiner<'_> {
    /// Appends a module to the script, after the modules that it imports.
    fn add(&mut self, name: &str) -> Result<(), String> {
        self.exported.insert(name.to_owned(), None);
        let source = (self.read)(name)?;
        let Module { head, body, exports } = self.translate(name, &source)?;

        let exported = object(&exports);
        let statement =
            format!("modules['{name}'] ??= (function () {{\n{head}{body}return {exported};\n}})();\n");
        self.modules.push(Definition { name: name.to_owned(), statement });
        self.exported.insert(name.to_owned(), Some(exports.into_iter().map(|(outer, _)| outer).collect()));
        Ok(())
    }

    /// Translates the lines of a module, and joins its imports as they appear.
    fn translate(&mut self, name: &str, source: &str) -> Result<Module, String> {
        let mut module = Module::default();
        // A link can span several lines. These are its lines so far.
        let mut statement = String::new();

        for line in code_lines(name, source)? {
            let at = format!("{name}:{}", line.number);
            if statement.is_empty() && !begins_link(&line.code) {
                self.add_line(&mut module, name, &line, &at)?;
                continue;
            }

            statement += &format!("{} ", line.code);
            if line.code.ends_with(';') {
                self.add_link(&mut module, name, &statement, &at)?;
                statement.clear();
            }
        }

        if !statement.is_empty() {
            return Err(format!("{name}: an import or export does not end with a semicolon"));
        }
        Ok(module)
    }

    /// Adds the statement of a [`Link`] to the module `name`. `at` is its file and line, for errors.
    fn add_link(&mut self, module: &mut Module, name: &str, statement: &str, at: &str) -> Result<(), String> {
        let Some(link) = parse_link(statement) else {
            return Err(format!("{at}: this form of import or export is not supported"));
        };
        let from = match &link.path {
            Some(path) => Some(self.load(name, path, &link, at)?),
            None => None,
        };

        if !link.is_import {
            module.export_list(link, from.as_deref());
        } else if let Some(from) = from {
            module.import(&link, &from);
        }
        Ok(())
    }

    /// Adds a line that is not part of a [`Link`] to the module `name`. `at` is its file and line, for
    /// errors.
    fn add_line(&self, module: &mut Module, name: &str, line: &Line<'_>, at: &str) -> Result<(), String> {
        if let Some(why) = unsupported(&line.code) {
            return Err(format!("{at}: {why}"));
        }

        let mut text = line.text;
        if let Some(declaration) = line.code.strip_prefix("export ") {
            let declaration = words(declaration);
            if let ["default", value, ";"] = declaration[..]
                && is_name(value)
            {
                module.exports.push(("default".to_owned(), value.to_owned()));
                return Ok(());
            }

            let names = declared_names(&declaration)
                .ok_or(format!("{at}: only const, function, class and `default NAME` can be exported"))?;
            for declared in names {
                module.exports.push((declared.to_owned(), declared.to_owned()));
            }
            text = &text["export ".len()..];
        }

        let is_in_template = line.code.is_empty();
        if is_in_template {
            module.body += text;
        } else {
            module.body += &(self.rewrite)(text).replace("import.meta.url", &format!("moduleUrl('{name}')"));
        }
        module.body.push('\n');
        Ok(())
    }

    /// Joins the module that `importer` names in `literal`, and returns the expression for it.
    fn load(&mut self, importer: &str, literal: &str, link: &Link, at: &str) -> Result<String, String> {
        let path = literal.trim_matches(['\'', '"']);
        if !path.starts_with("./") && !path.starts_with("../") {
            return Err(format!("{at}: only relative paths can be imported"));
        }

        let imported = resolve(importer, path);
        if !self.exported.contains_key(&imported) {
            self.add(&imported)?;
        }

        let Some(names) = &self.exported[&imported] else {
            return Err(format!("{at}: the import of {imported} is circular"));
        };
        match link.pairs.iter().find(|(inner, _)| !names.contains(inner)) {
            Some((missing, _)) => Err(format!("{at}: {imported} does not export {missing}")),
            None => Ok(format!("modules['{imported}']")),
        }
    }
}

/// The name of the module at a `path` that is relative to the module `importer`.
fn resolve(importer: &str, path: &str) -> String {
    let mut parts: Vec<_> = importer.split('/').collect();
    parts.pop();
    for part in path.split('/') {
        match part {
            "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => parts.truncate(parts.len() - 1),
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

/// An object literal or a destructuring pattern, such as `{ a, b: c }`.
fn object(pairs: &[(String, String)]) -> String {
    let field =
        |(key, value): &(String, String)| if key == value { key.clone() } else { format!("{key}: {value}") };
    format!("{{ {} }}", pairs.iter().map(field).collect::<Vec<_>>().join(", "))
}

/// The lines of the module `name`, without those that are empty or only a comment.
fn code_lines<'a>(name: &str, source: &'a str) -> Result<Vec<Line<'a>>, String> {
    let mut lines = Vec::new();
    let mut in_comment = false;
    let mut in_template = false;

    for (index, mut text) in source.lines().enumerate() {
        if !in_template {
            if in_comment || (text.trim_start().starts_with("/*") && !text.contains("*/")) {
                in_comment = !text.contains("*/");
                text = text.split_once("*/").map_or("", |(_, rest)| rest);
            }
            if without_comments(text).is_empty() {
                continue;
            }
        }

        // An odd number of backticks begins or ends a template literal, whose lines have to stay as they are.
        let code = if in_template { String::new() } else { without_comments(text) };
        let uncommented = if in_template { text } else { &code };
        let backticks = uncommented.replace("\\`", "").matches('`').count();
        in_template ^= backticks % 2 == 1;
        lines.push(Line { number: index + 1, text, code });
    }

    if in_template {
        return Err(format!(
            "{name}: a backtick has no partner; in strings and regular expressions, write \\x60"
        ));
    }
    Ok(lines)
}

fn without_comments(mut text: &str) -> String {
    // With this space, ` //` also matches a comment at the start of the line.
    let mut code = String::from(" ");
    while let Some((before, rest)) = text.split_once("/*")
        && let Some((_, after)) = rest.split_once("*/")
    {
        code += before;
        text = after;
    }
    code += text;
    let end = code.find(" //").unwrap_or(code.len()).max(1);
    code[1..end].trim_end().to_owned()
}

/// Splits code at spaces and around punctuation.
fn words(code: &str) -> Vec<&str> {
    let is_punctuation = |character| "{}(),;*=".contains(character);
    let pieces = code.split_whitespace().flat_map(|word| word.split_inclusive(is_punctuation));
    let split = pieces.flat_map(|piece| {
        let (word, punctuation) = piece.split_at(piece.len() - usize::from(piece.ends_with(is_punctuation)));
        [word, punctuation]
    });
    split.filter(|word| !word.is_empty()).collect()
}

pub fn is_name_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_' || character == '$'
}

fn is_name(word: &str) -> bool {
    word.starts_with(|first: char| !first.is_ascii_digit()) && word.chars().all(is_name_character)
}

fn begins_link(code: &str) -> bool {
    code.strip_prefix("import").is_some_and(|rest| rest.starts_with([' ', '{', '\'', '"', '*']))
        || code.strip_prefix("export").is_some_and(|rest| rest.trim_start().starts_with(['{', '*']))
}

/// Why a line cannot be part of a classic script.
fn unsupported(code: &str) -> Option<&'static str> {
    let is_keyword = |at: usize| !code[..at].ends_with(|before| is_name_character(before) || before == '.');
    if code
        .match_indices("import(")
        .any(|(at, _)| is_keyword(at) && !code[at..].starts_with("import(new URL("))
    {
        Some("dynamic imports are not supported")
    } else if code.replace("import.meta.url", "").contains("import.meta") {
        Some("of import.meta, only url is supported")
    } else if !code.starts_with(' ') && words(code).contains(&"await") && !code.contains("async") {
        Some("await is not supported at the top level")
    } else {
        None
    }
}

/// Parses a whole statement, up to its semicolon. `None` if its form is not supported.
fn parse_link(statement: &str) -> Option<Link> {
    let words = words(statement);
    let [keyword, after_keyword @ .., ";"] = &words[..] else { return None };
    let is_import = *keyword == "import";

    let (mut bindings, path) = match after_keyword {
        [path] if is_import => (&[][..], Some(*path)),
        [bindings @ .., "from", path] => (bindings, Some(*path)),
        _ if is_import => return None,
        _ => (after_keyword, None),
    };
    let mut link = Link { is_import, path: path.map(str::to_owned), ..Link::default() };

    // A default import comes first. A comma separates it from further bindings.
    if is_import && bindings.first().is_some_and(|first| is_name(first)) {
        link.pairs.push(("default".to_owned(), bindings[0].to_owned()));
        bindings = bindings.get(2..).unwrap_or_default();
    }

    match bindings {
        [] => {}
        ["*", "as", namespace] if is_import => link.namespace = Some((*namespace).to_owned()),
        ["{", list @ .., "}"] => link.pairs.extend(parse_pairs(list)?),
        _ => return None,
    }
    link.pairs.iter().all(|(inner, outer)| is_name(inner) && is_name(outer)).then_some(link)
}

/// Parses the words of a list such as `a, b as c` into [`Link::pairs`].
fn parse_pairs(list: &[&str]) -> Option<Vec<(String, String)>> {
    let mut pairs = Vec::new();
    for item in list.split(|word| *word == ",") {
        match *item {
            [] => {}
            [name] => pairs.push((name.to_owned(), name.to_owned())),
            [inner, "as", outer] => pairs.push((inner.to_owned(), outer.to_owned())),
            _ => return None,
        }
    }
    Some(pairs)
}

/// The names that the words after `export` declare. `None`: not supported.
fn declared_names<'a>(declaration: &[&'a str]) -> Option<Vec<&'a str>> {
    let words: Vec<_> = declaration.iter().copied().filter(|word| !["async", "*"].contains(word)).collect();
    let names = match &words[..] {
        ["const", "{", rest @ ..] => {
            let end = rest.iter().position(|word| *word == "}")?;
            rest[..end].iter().copied().filter(|word| *word != ",").collect()
        }
        ["const" | "function" | "class", name, ..] => vec![*name],
        _ => return None,
    };
    names.iter().all(|name| is_name(name)).then_some(names)
}
