//! The OpenAPI document, from which others generate clients.
//!
//! It has to stay true for later versions, which may add members and error codes. So no object of a response
//! forbids other members, and no value of a response is an `enum`.

mod requests;
mod schemas;

use super::{
    auth,
    call::Call,
    error::{Code, Kind, Numbers},
    proof,
    routes::{Calls, route},
    shape::{Described as _, Member, shapes},
};
use schemas::Schemas;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

const INTRODUCTION: &str = "Your back end uses the plain calls below `/api/` to manage users, conversations, \
    messages and chatrooms. Each needs a proof, which your client has to compute for each request: see the \
    security schemes. The other calls are compatible with RongCloud's, and also accept its four headers. Later \
    versions can add members to responses, so a client has to ignore those that it does not know. The page \
    `/docs` of a node also describes other ways to make RongCloud's calls, such as XML responses.";

shapes! {
    /// Why a call has failed.
    Error {
        /// The path of the call.
        "url": String,
        /// The kind of error.
        "code": i64,
        /// For people: which parameter is wrong, and why.
        "errorMessage": String,
        /// The node's clock, in milliseconds since 1970, if a proof was refused for its time.
        "nodeTime": Option<i64>,
    }

    /// Why a plain call has failed.
    PlainError {
        /// The kind of error.
        "error": String,
        /// For people: which field is wrong, and why.
        "message": String,
        /// The node's clock, in milliseconds since 1970, if a proof was refused for its time.
        "nodeTime": Option<i64>,
    }
}

/// The document for these calls.
pub(super) fn document(calls: &Calls) -> Value {
    let mut schemas = Schemas::default();
    let plain_errors = plain_errors(&mut schemas);
    let errors = errors(&mut schemas);

    let mut paths = Map::new();
    for (subject, calls) in calls.subjects() {
        for call in calls {
            let mut operation = operation(call, &mut schemas);
            let possible_errors = if call.is_plain() {
                // Generators make a class of each tag, and both dialects have subjects such as "Users".
                operation["tags"] = json!([format!("Plain {}", subject.to_lowercase())]);
                operation["security"] = json!([requirement(&proof::HEADERS)]);
                &plain_errors
            } else {
                operation["tags"] = json!([subject]);
                &errors
            };
            for ErrorResponse { status, name, .. } in possible_errors {
                operation["responses"][status.to_string()] =
                    json!({"$ref": format!("#/components/responses/{name}")});
            }
            for path in call.paths {
                operation["operationId"] = path.replace('/', "_").into();
                paths.insert(route(path), json!({"post": operation}));
            }
        }
    }

    let scheme =
        |(name, doc)| (name, json!({"type": "apiKey", "in": "header", "name": name, "description": doc}));
    let schemes = proof::HEADERS.into_iter().chain(auth::HEADERS).map(scheme);
    let error_responses = plain_errors.into_iter().chain(errors).map(|error| (error.name, error.response));
    json!({
        "openapi": "3.1.0",
        "info": {"title": "Hongyan server API", "version": env!("CARGO_PKG_VERSION"), "description": INTRODUCTION},
        "security": [requirement(&auth::HEADERS), requirement(&proof::HEADERS)],
        "paths": paths,
        "components": {
            "securitySchemes": schemes.collect::<Value>(),
            "responses": error_responses.collect::<Value>(),
            "schemas": schemas.into_named(),
        },
    })
}

/// Says that a request needs all of these headers.
fn requirement(headers: &[(&str, &str)]) -> Value {
    headers.iter().map(|(name, _)| (*name, json!([]))).collect()
}

/// The description of a call, with its request and its successful response.
fn operation(call: &Call, schemas: &mut Schemas) -> Value {
    let doc = one_line(call.doc);
    let summary = doc.split_once(". ").map_or(&*doc, |(first, _)| first).trim_end_matches('.');

    let mut operation = requests::describe(call, schemas);
    operation["summary"] = summary.into();
    operation["description"] = doc.as_str().into();
    operation["responses"] = json!({"200": success(call, schemas)});
    operation
}

fn success(call: &Call, schemas: &mut Schemas) -> Value {
    let own = (call.response)();
    let (name, members) = if call.is_plain() {
        (class_name(call, "Response"), own)
    } else {
        let name = if own.is_empty() { "Success".into() } else { class_name(call, "Response") };
        (name, [vec![Member::new::<i64>("code", "200 if the call has succeeded.")], own].concat())
    };

    let schema = schemas.add_object(&name, "", &members);
    let example: Value = serde_json::from_str(&call.full_example()).unwrap_or_default();
    json!({"description": "Success", "content": {"application/json": {"schema": schema, "example": example}}})
}

/// The response for an HTTP status of an error. Operations refer to it by its name.
struct ErrorResponse {
    status: u16,
    name: String,
    response: Value,
}

fn plain_errors(schemas: &mut Schemas) -> Vec<ErrorResponse> {
    let content = json!({"application/json": {"schema": schemas.describe(PlainError::SHAPE)}});
    let describe = |kind: Kind| ErrorResponse {
        status: kind.status(),
        name: format!("PlainError{}", kind.status()),
        response: json!({"description": format!("`{}`: {}", kind.name(), kind.meaning()), "content": content}),
    };
    Kind::ALL.map(describe).into()
}

/// The errors of RongCloud's calls. Each response lists the codes that have its status.
fn errors(schemas: &mut Schemas) -> Vec<ErrorResponse> {
    let mut meanings = BTreeMap::<u16, Vec<String>>::new();
    for code in Code::all() {
        let Numbers { number, status, .. } = code.numbers();
        meanings.entry(status).or_default().push(format!("* `{number}`: {}", code.meaning()));
    }
    // One error has the HTTP status 200, which already describes success. The only call that can fail with
    // it, `chatroom/keepalive/remove`, declares the members of the error in its own response.
    meanings.remove(&200);

    let content = json!({"application/json": {"schema": schemas.describe(Error::SHAPE)}});
    let describe = |(status, lines): (u16, Vec<String>)| ErrorResponse {
        status,
        name: format!("Error{status}"),
        response: json!({"description": lines.join("\n"), "content": content}),
    };
    meanings.into_iter().map(describe).collect()
}

/// The name of a class in generated clients, such as `UserGetTokenResponse` for `user/getToken`.
fn class_name(call: &Call, suffix: &str) -> String {
    let mut name = String::new();
    for word in call.paths[0].split(['/', '_']) {
        let mut letters = word.chars();
        name.extend(letters.next().map(|first| first.to_ascii_uppercase()));
        name.extend(letters);
    }
    name + suffix
}

/// The text of a doc comment in one line.
fn one_line(doc: &str) -> String {
    doc.split_whitespace().collect::<Vec<_>>().join(" ")
}
