//! The reference of the server API: the page `/docs` and the OpenAPI document `/docs/openapi.json`.
//!
//! Both are generated from the declarations of the calls.

use super::{
    auth,
    call::{Call, ParameterDoc},
    error::{Code, Kind, Numbers},
    open_api,
    parameter::Schema,
    proof,
    routes::{Calls, Subject, route},
};
use axum::{Router, http::header, routing::get};
use bytes::Bytes;
use std::{
    fmt::Write as _,
    sync::{Arc, OnceLock},
};

const PLAIN_INTRODUCTION: &str = "Your back end uses these calls to manage users, conversations, messages and \
    chatrooms. The packages for Node.js, PHP and Python have a method for each of them.\n\n\
    OpenAPI document: `/docs/openapi.json`.";

const ABOUT_PLAIN_REQUESTS: &str = "A call is a `POST` request with one JSON object in UTF-8, and returns one. \
    After the status 200, its changes are on disk. An unknown field, a key that is given twice and a value of \
    the wrong type are refused. In `put` and `update`, an omitted field stays as it is, and `null` removes it. \
    Times are milliseconds since 1970. An id is a string, but a whole number is accepted too.\n\n\
    Two headers authenticate each request:";

const ABOUT_PLAIN_ERRORS: &str = "An error has the fields `error` and `message`. A program decides by `error`. \
    `message` is for people, and can change. Every call can be repeated, with a new proof. A repeated \
    `files/upload` stores a second copy. To send only one message, `messages/send` needs a `key`.";

const EXAMPLE: &str = r#"HY_KEY=…       # hongyan app list
HY_SECRET=…    # hongyan app list --show-secret
nonce=$$ time=$(date +%s)
signature=$(printf %s "$HY_SECRET$nonce$time" | openssl dgst -sha1 -r | cut -d' ' -f1)
curl -H "App-Key: $HY_KEY" -H "Nonce: $nonce" -H "Timestamp: $time" -H "Signature: $signature" \
  -d userId=ann -d name=Ann http://127.0.0.1:8080/user/getToken.json"#;

/// The page loads nothing but its own style and logo.
const POLICY: &str = "default-src 'none'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'; \
    frame-ancestors 'none'";

const INTRODUCTION: &str = "These calls are compatible with RongCloud's, for back ends that move from it. Its \
    calls for ultra groups, bots, agents and SMS are not supported, and return the error 404. So do those for \
    profiles, friends and hosted groups until the app's setting `contacts.enabled` is on.\n\n\
    OpenAPI document: `/docs/openapi.json`.";

const ABOUT_REQUESTS: &str = "Calls are `POST` requests. The parameters are a form, a multipart form or a \
    JSON object, and can also be in the query. The character set is UTF-8, unless `Content-Type` names \
    another one, such as `charset=GBK`. ISO-8859-1 and Windows-1252 count as UTF-8. With `.xml` instead \
    of `.json`, the response is XML. When a call returns `\"code\":200`, its changes are on disk.\n\n\
    A list is a repeated parameter (`userId=a&userId=b`, also with `userId[]` or `userId[0]`), or a JSON \
    list. Commas do not separate ids. A parameter that is not a list is refused if it has several values. \
    Empty parameters count as missing. Unknown ones are ignored.\n\n\
    A request is authenticated by `App-Key` and `Hongyan-Proof`, like a plain call, or by these four headers:";

const ABOUT_ERRORS: &str = "An error has the fields `url`, `code` and `errorMessage`, which names the \
    parameter and what is wrong with it. An invalid call changes nothing. After a server error (1000), \
    some of the changes may have been made. Repeating the call is safe, but messages without `msgRandom` \
    can arrive twice.";

/// Parameters that are ignored for the same reason.
pub struct Ignored {
    /// The names of the parameters.
    pub names: &'static [&'static str],
    /// The calls to which RongCloud's SDKs send some of them.
    pub paths: &'static [&'static str],
    /// What happens instead.
    pub why: &'static str,
}

/// What the reference describes.
pub struct Reference {
    /// The calls.
    pub calls: Arc<Calls>,
    /// The parameters without an effect.
    pub ignored: &'static [Ignored],
    /// The section on notices in chatrooms.
    pub notices: &'static str,
}

/// The routes. Each document is generated when it is first requested.
pub fn routes(reference: Reference) -> Router {
    let reference = Arc::new(reference);
    let respond = |media: &'static str, generate: fn(&Reference) -> String| {
        let reference = reference.clone();
        let body = Arc::new(OnceLock::<Bytes>::new());
        let headers = [
            (header::CONTENT_TYPE, media),
            (header::CACHE_CONTROL, "no-cache"),
            (header::CONTENT_SECURITY_POLICY, POLICY),
            (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
            (header::REFERRER_POLICY, "no-referrer"),
        ];
        get(move || async move { (headers, body.get_or_init(|| generate(&reference).into()).clone()) })
    };

    Router::new()
        .route("/docs", respond("text/html; charset=utf-8", |reference| page(reference, "./")))
        .route("/docs/", respond("text/html; charset=utf-8", |reference| page(reference, "../")))
        .route(
            "/docs/openapi.json",
            respond("application/json", |reference| open_api::document(&reference.calls).to_string()),
        )
}

/// The reference page. `root` leads to the node's root, which a proxy can serve below a path.
#[must_use]
pub fn page(reference: &Reference, root: &str) -> String {
    let mut out = format!(
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><title>Hongyan server API</title>\
         <meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\
         <link rel=\"icon\" href=\"{root}logo.svg\"><link rel=\"stylesheet\" href=\"{root}docs.css\">\
         </head><body>",
    );
    let (plain, compatible) = reference.calls.dialects();
    navigation(&mut out, plain, compatible);

    out.push_str("<main id=\"top\"><h1>Server API</h1>");
    plain_basics(&mut out);
    sections(&mut out, plain);

    out.push_str("<h1 id=\"rongcloud\">RongCloud's API</h1>");
    paragraphs(&mut out, INTRODUCTION);
    requests(&mut out);
    errors(&mut out);
    ignored(&mut out, reference.ignored);

    out.push_str("<h2 id=\"notices\">Notices in chatrooms</h2>");
    paragraphs(&mut out, reference.notices);

    sections(&mut out, compatible);
    out.push_str("</main></body></html>");
    out
}

/// The links to all sections.
fn navigation(out: &mut String, plain: &[Subject], compatible: &[Subject]) {
    out.push_str(
        "<nav><a class=\"title\" href=\"#top\">Hongyan server API</a><a href=\"#plain-requests\">Requests</a>\
         <a href=\"#plain-errors\">Errors</a>",
    );
    links(out, plain);

    out.push_str(
        "<a class=\"title\" href=\"#rongcloud\">RongCloud's API</a><a href=\"#requests\">Requests</a>\
         <a href=\"#errors\">Errors</a><a href=\"#ignored\">Ignored parameters</a>\
         <a href=\"#notices\">Notices in chatrooms</a>",
    );
    links(out, compatible);
    out.push_str("</nav>");
}

fn links(out: &mut String, subjects: &[Subject]) {
    for (subject, calls) in subjects {
        write(out, format_args!("<p>{subject}</p>"));
        for call in calls {
            let path = call.paths[0];
            write(out, format_args!("<a href=\"#{path}\">{path}</a>"));
        }
    }
}

fn sections(out: &mut String, subjects: &[Subject]) {
    for (subject, calls) in subjects {
        write(out, format_args!("<h2>{subject}</h2>"));
        for call in calls {
            section(out, call);
        }
    }
}

/// What all plain calls have in common.
fn plain_basics(out: &mut String) {
    paragraphs(out, PLAIN_INTRODUCTION);

    out.push_str("<h2 id=\"plain-requests\">Requests</h2>");
    paragraphs(out, ABOUT_PLAIN_REQUESTS);
    headers(out, &proof::HEADERS);

    out.push_str("<h2 id=\"plain-errors\">Errors</h2>");
    paragraphs(out, ABOUT_PLAIN_ERRORS);
    out.push_str("<table><tr><th>error<th>HTTP status<th>meaning");
    for kind in Kind::ALL {
        let meaning = inline(kind.meaning());
        write(out, format_args!("<tr><td><code>{}</code><td>{}<td>{meaning}", kind.name(), kind.status()));
    }
    out.push_str("</table>");
}

/// The section on the encoding and the authentication of RongCloud's requests.
fn requests(out: &mut String) {
    out.push_str("<h2 id=\"requests\">Requests</h2>");
    paragraphs(out, ABOUT_REQUESTS);
    headers(out, &auth::HEADERS);
    write(out, format_args!("<pre tabindex=\"0\">{}</pre>", escape(EXAMPLE)));
}

fn headers(out: &mut String, all: &[(&str, &str)]) {
    out.push_str("<table>");
    for (name, text) in all {
        write(out, format_args!("<tr><td><code>{name}</code><td>{}", inline(text)));
    }
    out.push_str("</table>");
}

/// The section on errors.
fn errors(out: &mut String) {
    out.push_str("<h2 id=\"errors\">Errors</h2>");
    paragraphs(out, ABOUT_ERRORS);

    out.push_str("<table><tr><th>code<th>HTTP status<th>meaning");
    for code in Code::all() {
        let Numbers { number, status, .. } = code.numbers();
        write(out, format_args!("<tr><td>{number}<td>{status}<td>{}", inline(code.meaning())));
    }
    out.push_str("</table>");
}

/// The section on ignored parameters.
fn ignored(out: &mut String, all: &[Ignored]) {
    out.push_str("<h2 id=\"ignored\">Ignored parameters</h2>");
    paragraphs(out, "RongCloud's SDKs can send these parameters. They are accepted, but have no effect.");
    out.push_str("<table class=\"ignored\"><tr><th>parameters<th>calls<th>reason");
    for ignored in all {
        let paths: Vec<_> =
            ignored.paths.iter().map(|path| format!("<a href=\"#{path}\">{path}</a>")).collect();
        let names = inline(&quoted(ignored.names));
        let why = inline(ignored.why);
        write(out, format_args!("<tr><td>{names}<td>{}<td>{why}", paths.join(", ")));
    }
    out.push_str("</table>");
}

/// The names as a list of code.
fn quoted(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

/// The section of a call.
fn section(out: &mut String, call: &Call) {
    let path = call.paths[0];
    write(out, format_args!("<section id=\"{path}\"><h3><span>POST</span> {}</h3>", route(path)));
    paragraphs(out, call.doc);
    if let [_, others @ ..] = call.paths
        && !others.is_empty()
    {
        let others: Vec<_> = others.iter().map(|path| format!("`{}`", route(path))).collect();
        paragraphs(out, &format!("Also available as {}.", others.join(", ")));
    }

    out.push_str("<table class=\"parameters\"><tr><th>parameter<th>values<th>description");
    for ParameterDoc { name, doc, required, schema } in call.describe() {
        let mark = if required { "<b>required</b>" } else { "" };
        write(out, format_args!("<tr><td><code>{name}</code> {mark}<td>{}<td>", values(schema)));
        out.push_str(&inline(doc));
    }
    write(
        out,
        format_args!(
            "</table><p>Response:</p><pre class=\"response\">{}</pre></section>",
            escape(&call.full_example())
        ),
    );
}

/// Describes the values that a parameter accepts.
fn values(schema: Schema) -> String {
    match schema {
        Schema::Text(max) => format!("text, up to {} bytes", grouped(max as u64)),
        Schema::Characters(max) => format!("text, up to {} characters", grouped(max as u64)),
        Schema::Content => inline("text, up to `limits.content` bytes"),
        Schema::Number(min, max) if max >= u64::from(u32::MAX) => format!("number from {min}"),
        Schema::Number(min, max) => format!("number, {min} to {}", grouped(max)),
        Schema::OneOf([others @ .., last]) => {
            let others: Vec<_> = others.iter().map(ToString::to_string).collect();
            format!("{} or {last}", others.join(", "))
        }
        Schema::OneOf([]) => String::new(),
        Schema::Map => "keys and values".into(),
        Schema::Users(max) => format!("up to {} ids", grouped(max as u64)),
        Schema::Joined(max) => format!("up to {} ids, with commas between them", grouped(max as u64)),
        Schema::Texts(max) => format!("up to {} texts", grouped(max as u64)),
        Schema::Object(_, max) => format!("a JSON object, up to {} bytes", grouped(max as u64)),
        Schema::Objects(_, max) => format!("up to {} objects", grouped(max as u64)),
        Schema::Flag => inline("`true` or `false`"),
        Schema::Word(words) => inline(&format!("one of {}", quoted(words))),
        Schema::Nullable(inner) => format!("{}, or {}", values(inner()), inline("`null`")),
        Schema::ById(value, max) => {
            format!("up to {} ids, each with {}", grouped(max as u64), values(value()))
        }
        Schema::AnyObject => inline("a JSON object, up to `limits.content` bytes"),
    }
}

/// A number with commas between groups of three digits.
fn grouped(number: u64) -> String {
    if number < 1_000 {
        number.to_string()
    } else {
        format!("{},{:03}", grouped(number / 1_000), number % 1_000)
    }
}

fn write(out: &mut String, text: std::fmt::Arguments<'_>) {
    // Writing into a string does not fail.
    let _ = out.write_fmt(text);
}

/// Converts the text of a doc comment. Empty lines separate paragraphs.
fn paragraphs(out: &mut String, text: &str) {
    let lines: Vec<_> = text.lines().map(str::trim).collect();
    for paragraph in lines.split(|line| line.is_empty()).filter(|lines| !lines.is_empty()) {
        write(out, format_args!("<p>{}</p>", inline(&paragraph.join(" "))));
    }
}

/// Converts text between backticks into code.
fn inline(text: &str) -> String {
    let mut out = String::new();
    for (i, part) in text.split('`').enumerate() {
        let part = escape(part.trim_end_matches('\n'));
        if i % 2 == 1 { write(&mut out, format_args!("<code>{part}</code>")) } else { out.push_str(&part) }
    }
    out
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_escaped() {
        assert_eq!(inline("a `<b>` & `c`\n"), "a <code>&lt;b></code> &amp; <code>c</code>");
        let mut out = String::new();
        paragraphs(&mut out, " One\n line.\n\n Two.\n");
        assert_eq!(out, "<p>One line.</p><p>Two.</p>");
        assert_eq!([7, 1_000, 1_234_567].map(grouped), ["7", "1,000", "1,234,567"]);
    }
}
