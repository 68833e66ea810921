//! Calls of the server API on behalf of an app. They pass the same router as a back end's calls, so the same
//! rules apply.
//!
//! Here, the type `Call` and the argument `call` are the running operation of the administrator. A call of
//! the server API is an `ApiCall`.

use super::{
    Call, Nothing,
    target::{Limit, Target},
};
use crate::{
    Action,
    answers::{Done, to_json},
    error::{Code, Error, Result},
};
use axum::{
    body::Body,
    http::{Request, StatusCode, header},
};
use hongyan_api_framework::{call::Call as ApiCall, proof, routes};
use hongyan_http_server::public::Caller;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeMap, net::Ipv4Addr};
use tower::ServiceExt as _;

const FORM: &str = "application/x-www-form-urlencoded";
const JSON: &str = "application/json";
/// Largest response in bytes.
const MAX_RESPONSE: usize = 64 << 20;
/// The `type` with which `sensitiveword/list` returns both the blocked and the replaced words.
const ALL_WORDS: u8 = 2;
/// The last segments of the paths of calls that only read.
const READING_VERBS: [&str; 6] = ["get", "list", "query", "info", "unread", "checkOnline"];

impl Call {
    /// Signs and makes a call of the server API. Returns the status and the body of its response.
    async fn request(&self, path: &str, media_type: &str, body: String) -> Result<(StatusCode, String)> {
        let app = self.settings()?;
        let route = routes::route(path);
        let target = proof::Target { method: "POST", route: &route, query: "", app: &app.key };
        let nonce = self.hub.new_id().to_string();
        let validity = proof::Validity::longest(self.hub.now());
        let proof = proof::sign(&app.secret, target, validity, &nonce, body.as_bytes());

        let address = self.by.actor.address.unwrap_or(Ipv4Addr::LOCALHOST.into());
        let request = Request::post(route)
            .header(header::CONTENT_TYPE, media_type)
            .header("app-key", &app.key)
            .header(proof::HEADER, proof)
            .extension(Caller { address, base: self.address() })
            .body(Body::from(body))
            .map_err(|error| Code::Failed.because(error))?;

        let Ok(response) = self.parts.api.clone().oneshot(request).await;
        let status = response.status();
        let bytes = axum::body::to_bytes(response.into_body(), MAX_RESPONSE).await;
        let bytes = bytes
            .map_err(|_| Code::Conflict.because("the call was made, but its response exceeds 64 MiB"))?;
        Ok((status, String::from_utf8_lossy(&bytes).into_owned()))
    }

    /// Makes a call of the server API, and returns the fields of its response.
    pub(super) async fn server_api(&self, path: &str, parameters: &Value) -> Result<Value> {
        let (status, body) = self.request(path, JSON, parameters.to_string()).await?;
        fields(status, &body)
    }
}

/// The fields of a response, or its error.
fn fields(status: StatusCode, body: &str) -> Result<Value> {
    let fields: Value = serde_json::from_str(body).unwrap_or_default();
    let code = match status {
        // The response of a plain call has no `code`.
        StatusCode::OK if fields.get("code").is_none_or(|code| *code == 200) => return Ok(fields),
        StatusCode::BAD_REQUEST => Code::Invalid,
        StatusCode::TOO_MANY_REQUESTS
        | StatusCode::INTERNAL_SERVER_ERROR
        | StatusCode::SERVICE_UNAVAILABLE => Code::Busy,
        _ => Code::Conflict,
    };
    let message = fields["errorMessage"].as_str().or(fields["message"].as_str()).unwrap_or(body);
    Err(Error { reason: fields["error"].as_str().map(String::from), ..code.because(message) })
}

/// Whether a call can change something.
fn is_change(api_call: &ApiCall) -> bool {
    !api_call.paths[0].rsplit_once('/').is_some_and(|(_, verb)| READING_VERBS.contains(&verb))
}

/// All calls of the server API, by subject.
#[derive(Serialize)]
pub(super) struct Catalogue {
    subjects: Vec<Subject>,
}

#[derive(Serialize)]
struct Subject {
    title: &'static str,
    calls: Vec<ListedCall>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListedCall {
    path: &'static str,
    doc: &'static str,
    is_change: bool,
    parameters: Vec<Parameter>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Parameter {
    name: &'static str,
    doc: &'static str,
    required: bool,
    /// Whether a trial gives its value as JSON, see [`Encoded::plain`].
    is_json: bool,
}

fn describe(api_call: &ApiCall) -> ListedCall {
    let parameters = api_call.describe().into_iter().map(|parameter| Parameter {
        name: parameter.name,
        doc: parameter.doc.trim(),
        required: parameter.required,
        is_json: api_call.is_plain() && !parameter.schema.is_text(),
    });
    ListedCall {
        path: api_call.paths[0],
        doc: api_call.doc.trim(),
        is_change: is_change(api_call),
        parameters: parameters.collect(),
    }
}

pub(super) async fn list(call: &Call, _: Nothing) -> Result<Catalogue> {
    // A trial has no file.
    let can_be_tried = |api_call: &&ApiCall| !(api_call.is_plain() && api_call.takes_file);
    let subjects = call.parts.calls.subjects().iter().map(|(title, calls)| Subject {
        title,
        calls: calls.iter().filter(can_be_tried).map(describe).collect(),
    });
    Ok(Catalogue { subjects: subjects.filter(|subject| !subject.calls.is_empty()).collect() })
}

/// A call that an administrator tries out in the console.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Trial {
    path: String,
    #[serde(default)]
    parameters: Vec<(String, String)>,
    /// A body to send instead of `parameters`.
    json: Option<String>,
}

/// The body of a trial's request.
struct Encoded {
    media_type: &'static str,
    body: String,
    /// The same as a JSON object, for the audit log.
    parameters: Value,
}

impl Encoded {
    fn form(pairs: &[(String, String)]) -> Result<Self> {
        let body = url::form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish();
        Ok(Self { media_type: FORM, body, parameters: to_json(by_name(pairs))? })
    }

    /// The body of a plain call. The values of one name are the lines of one field. A field that is not a text
    /// is read as JSON.
    fn plain(api_call: &ApiCall, pairs: &[(String, String)]) -> Self {
        let declared = api_call.describe();
        let field = |(name, lines): (&str, Vec<&str>)| {
            let text = lines.join("\n");
            let is_json = declared.iter().any(|field| field.name == name && !field.schema.is_text());
            let json = if is_json { serde_json::from_str(&text).ok() } else { None };
            // The call itself refuses a text in place of invalid JSON, and names the field.
            (name.to_owned(), json.unwrap_or(Value::String(text)))
        };

        let object: Value = by_name(pairs).into_iter().map(field).collect();
        Self { media_type: JSON, body: object.to_string(), parameters: object }
    }

    fn json(text: &str) -> Result<Self> {
        let object = serde_json::from_str(text).ok().filter(Value::is_object);
        let object = object.ok_or_else(|| Error::field("json", "must be a JSON object"))?;
        // Encoding the object again removes duplicate keys, so that the call and the audit log see the same
        // values.
        Ok(Self { media_type: JSON, body: object.to_string(), parameters: object })
    }
}

fn by_name(pairs: &[(String, String)]) -> BTreeMap<&str, Vec<&str>> {
    let mut values = BTreeMap::<_, Vec<_>>::new();
    for (name, value) in pairs {
        values.entry(name.as_str()).or_default().push(value.as_str());
    }
    values
}

/// The HTTP response to a trial.
#[derive(Serialize)]
pub(super) struct Response {
    status: u16,
    body: String,
}

pub(super) async fn call(call: &Call, trial: Trial) -> Result<Response> {
    let path = trial.path.trim_start_matches('/').trim_end_matches(".json");
    let Some((_, api_call)) = call.parts.calls.find(&routes::route(path)).1 else {
        return Err(Error::field("path", "is no call of the server API"));
    };
    let Encoded { media_type, body, parameters } = match &trial.json {
        Some(text) => Encoded::json(text)?,
        None if api_call.is_plain() => Encoded::plain(api_call, &trial.parameters),
        None => Encoded::form(&trial.parameters)?,
    };

    let target = Target::of_call(path, &parameters).whole(Limit::Change)?;
    let action =
        Action { action: "api.call".into(), app: call.app.clone(), target, is_change: is_change(api_call) };

    // A call that fails is marked in the audit log, but the administrator still gets its response.
    let mut failed_response = None;
    let work = async {
        let (status, body) = call.request(path, media_type, body).await?;
        let outcome = fields(status, &body);
        let response = Response { status: status.as_u16(), body };
        if let Err(error) = outcome {
            failed_response = Some(response);
            return Err(error);
        }
        Ok(response)
    };
    let recorded = call.audit.record(&call.by.actor, action, work).await;
    recorded.or_else(|error| failed_response.ok_or(error))
}

/// A sensitive word. Without a replacement, it blocks a message.
#[derive(Serialize)]
pub(super) struct ListedWord {
    word: Value,
    replacement: Option<String>,
}

pub(super) async fn words(call: &Call, _: Nothing) -> Result<Words<ListedWord>> {
    let listed = call.server_api("sensitiveword/list", &json!({ "type": ALL_WORDS })).await?;
    let words = listed["words"].as_array().into_iter().flatten().map(|row| {
        let replacement = row["replaceWord"].as_str().filter(|text| !text.is_empty());
        ListedWord { word: row["word"].clone(), replacement: replacement.map(String::from) }
    });
    Ok(Words { words: words.collect() })
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Word {
    word: String,
    #[serde(rename(serialize = "replaceWord"), skip_serializing_if = "Option::is_none")]
    replacement: Option<String>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Words<T> {
    words: Vec<T>,
}

pub(super) async fn add_words(call: &Call, words: Words<Word>) -> Result<Done> {
    call.server_api("sensitiveword/batch/add", &to_json(words)?).await?;
    Ok(Done {})
}

pub(super) async fn remove_words(call: &Call, words: Words<String>) -> Result<Done> {
    call.server_api("sensitiveword/batch/delete", &to_json(words)?).await?;
    Ok(Done {})
}
