//! Finds email addresses and links in a folded text, also those that are spelled out, as in
//! `ann (at) example dot com`.
//!
//! The number of labels in a domain is bounded, so that no search reads far beyond its match.

use super::{compiled, extensions};
use regex::{Match, Regex};
use std::{ops::Range, sync::LazyLock};

const LABEL: &str = "[a-z0-9À-ÖØ-öø-ž][a-z0-9À-ÖØ-öø-ž-]*";
const MAILBOX: &str = "[a-z0-9À-ÖØ-öø-ž][a-z0-9À-ÖØ-öø-ž._%+-]*";
/// The end of a word. Chinese can follow without a space, and [`extent`] leaves out the underscore.
const END: &str = r"(?:(?-u:\b)|_)";

const SPELLED_DOT: &str =
    r"(?: ?[(\[{<【] ?(?:dot|punkt|点|\.) ?[)\]}>】] ?| (?:dot|punkt|\.) | ?[点點。] ?)";
/// Spellings of `@` that mean nothing else.
const AT: &str = r"(?:@| @ | ?[(\[{<【] ?(?:at|ät|a|@) ?[)\]}>】] ?| (?:ät|klammeraffe) | ?艾特 ?)";

/// Top-level domains that count even after a spelled dot.
const COMMON: &str = "(?:com|net|org|edu|de|ch|cn|uk)";
/// Those that are rarely words or the extensions of files.
const DISTINCT: &str = "(?:com|net|org|edu|gov|info|biz|io|co|uk|de|at|ch|cn|eu|fr|nl|ru|jp|kr|tw|hk|sg|au|nz|ca|\
                        br|mx|tr|vn|dk|se|cz|ua|xyz|vip|cc|tv|gg|ly|dev|shop|icu)";
/// Those that count only with a path or a subdomain, because a space can be missing after a sentence.
const AMBIGUOUS: &str = "(?:me|it|us|es|be|pl|pt|ai|ee|gl|im|li|app|top|site|online|club|live|blog|pro|tech)";
/// Those that count only with a path, because they also end code and prose: `event.target.id`, `1.Jan.Wien`.
const WORDS: &str =
    "(?:to|so|in|is|no|id|gd|gy|tl|asia|store|studio|link|page|bayern|berlin|hamburg|koeln|london|nyc|wien)";
/// Providers of mailboxes, before which even a plain `at` means `@`.
const PROVIDERS: &str = "(?:gmail|googlemail|hotmail|outlook|yahoo|icloud|proton|protonmail|gmx|web|t-online|foxmail|qq|163|126|sina)";

const SCHEMES: [&str; 3] = ["https://", "http://", "ftp://"];
/// `the dot com bubble` names no site.
const ARTICLES: [&str; 5] = ["the ", "a ", "der ", "den ", "ein "];
/// What follows the English word `at`, besides a number.
const AFTER_AT: &str = "the a an my your our that this what which least first last home work school night about \
                        around";
/// Names of software and in code that look like domains.
const CODE: &str = "asp.net ado.net vb.net socket.io java.io java.net system.io system.net console.info log.info \
                    logger.info logging.info";
/// How calls in code continue, and prose does not.
const CALLS: [&str; 3] = ["()", "('", "(\""];

static EMAIL: LazyLock<Regex> = LazyLock::new(|| compiled(&email_pattern()));
static LINK_START: LazyLock<Regex> = LazyLock::new(|| compiled(&link_pattern()));

pub(super) fn email_pattern() -> String {
    let dot = format!(r"(?:\.|{SPELLED_DOT})");
    let domain = format!(r"{LABEL}(?:{dot}{LABEL}){{0,3}}");
    let after_mailbox = [
        format!(r"{AT}{domain}{SPELLED_DOT}{COMMON}"),
        format!(r"{AT}(?:{LABEL}\.){{1,5}}[a-z]{{2,}}"),
        format!(r" at {domain}{SPELLED_DOT}{COMMON}"),
        format!(r"(?:{AT}| at | @|@ |#){PROVIDERS}{dot}(?:{DISTINCT}|{AMBIGUOUS}|{WORDS})"),
        format!(r"@{PROVIDERS}"),
        r"[0-9] at (?:gmail|hotmail|gmx)".to_owned(),
    ];
    format!("{MAILBOX}(?: (?:dot|punkt) {MAILBOX})?(?:{}){END}", after_mailbox.join("|"))
}

/// Matches the scheme or the host of a link.
pub(super) fn link_pattern() -> String {
    let labels = format!(r"(?:{LABEL}\.){{1,5}}");
    let starts = [
        // A host in another script belongs to the link, unlike the Chinese after a path.
        format!(r"(?:{})(?:[^\s!-~]+|[!-~])", SCHEMES.join("|")),
        format!(r"(?-u:\b)www\.(?:[^\s!-~]+|{LABEL})\.{LABEL}"),
        format!(r"{LABEL}(?:(?:\.|{SPELLED_DOT}){LABEL}){{0,3}}{SPELLED_DOT}{COMMON}{END}"),
        format!(r"{labels}{DISTINCT}{END}"),
        format!(r"{labels}(?:{AMBIGUOUS}|{WORDS})/[a-z0-9@+$]"),
        // With a subdomain and a path, any ending counts. `inkl.MwSt/Versand` and `z.B.Mo/Di` are prose.
        format!(r"(?:{LABEL}\.){{1,4}}(?:{LABEL})?[a-z]{{2}}\.[a-z]{{2,}}/(?-u:\b)"),
        format!(r"{LABEL}\.{LABEL}\.{AMBIGUOUS}{END}"),
    ];
    starts.join("|")
}

pub(super) fn emails(folded: &str) -> Vec<Range<usize>> {
    EMAIL.find_iter(folded).map(extent).collect()
}

/// Where a match is, without the underscore that has ended it.
fn extent(found: Match<'_>) -> Range<usize> {
    found.start()..found.start() + found.as_str().trim_end_matches('_').len()
}

/// The links, in their order. The domains of `emails` are none, and neither is a mention such as `@ann.de`.
pub(super) fn links(folded: &str, emails: &[Range<usize>]) -> Vec<Range<usize>> {
    let mut links = Vec::new();
    let mut at = 0;
    while let Some(found) = LINK_START.find_at(folded, at).map(extent) {
        let head = &folded[found.clone()];
        let has_scheme = SCHEMES.iter().any(|scheme| head.starts_with(scheme));
        let is_clickable = has_scheme || head.starts_with("www.");
        let is_name = folded[..found.start].ends_with('@') || super::overlaps(emails, &found);

        at = found.end;
        let rest = &folded[at..];
        if is_clickable || !(is_prose(head, rest) || is_name || is_code(head, rest)) {
            if is_clickable || head.contains('/') || rest.starts_with(['/', '?', ':', '.']) {
                at += tail_length(rest);
            }
            links.push(found.start..at);
        }
    }
    links
}

/// Whether a domain without a scheme is English prose, such as `the dot com bubble` or `Fine.At 5 then`.
fn is_prose(domain: &str, rest: &str) -> bool {
    if ARTICLES.iter().any(|article| domain.starts_with(article)) {
        return true;
    }

    let Some(words) = rest.strip_prefix(' ').filter(|_| domain.ends_with(".at")) else { return false };
    let next = words.split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
    next.starts_with(|c: char| c.is_ascii_digit()) || AFTER_AT.split(' ').any(|word| word == next)
}

/// Whether a domain without a scheme is code, such as `java.io.File`, `df.info()` or `Node.js/Deno`. `rest` is the
/// text after it.
fn is_code(domain: &str, rest: &str) -> bool {
    if let Some((host, _)) = domain.split_once('/') {
        return extensions::split(host).is_some();
    }

    let is_named =
        |name| domain.strip_suffix(name).is_some_and(|front| front.is_empty() || front.ends_with('.'));
    (CODE.split(' ').any(is_named) && !rest.starts_with('/'))
        || CALLS.iter().any(|call| rest.starts_with(call))
        || (domain.ends_with(".at") && rest.starts_with('('))
}

/// How much of a text continues a link. A bracket that the link has not opened ends it, and punctuation at
/// its end belongs to the sentence.
fn tail_length(rest: &str) -> usize {
    let mut depth = 0_i32;
    let end = rest.find(|c: char| {
        depth += i32::from("([{".contains(c)) - i32::from(")]}".contains(c));
        depth < 0 || "<>\"`".contains(c) || !matches!(c, '!'..='~' | 'À'..='ž')
    });
    rest[..end.unwrap_or(rest.len())].trim_end_matches(|c| ".,;:!?'(*_~".contains(c)).len()
}
