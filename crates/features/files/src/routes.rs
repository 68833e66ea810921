//! HTTP for clients: `/v1/uploads` and `/v1/files`. `docs/files.md` lists the requests.
//!
//! A client begins an upload, sends each part to a signed link, and finishes the upload. Paths outside `/v1/`
//! belong to RongCloud's upload script, which `vendor` answers.

use super::{
    Code, FileError, FileId, FileInfo, Files, Result,
    policy::Sender,
    record::{State, Stored},
    source::{self, Source},
    vendor,
};
use axum::{
    Json, Router,
    extract::Request,
    http::{HeaderMap, HeaderValue, Method, StatusCode, header, request::Parts},
    response::{IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use futures_util::StreamExt as _;
use hongyan_core::{
    model::UserKey,
    rights::{Action, Rights, Rule},
    token::Claims,
};
use hongyan_http_server::authorization::credentials;
use hongyan_http_server::public::{AllowsOrigin, Caller};
use hongyan_interfaces::files::PREFIX;
use serde::Deserialize;
use serde_json::{Value, json};
use std::sync::Arc;

/// Most links to missing parts in one response.
const MAX_PART_LINKS: usize = 100;
/// Files in a list, by default and at most.
const DEFAULT_LISTED: usize = 100;
const MAX_LISTED: usize = 1_000;
/// Largest JSON body, in bytes.
const MAX_JSON: usize = 8_192;

/// Whether [`Files::router`] answers this request.
#[must_use]
pub fn handles(request: &Request) -> bool {
    let path = request.uri().path();
    path.starts_with("/v1/files")
        || path.starts_with("/v1/uploads")
        || vendor::handles(request.method(), path, request.headers())
}

#[derive(Deserialize)]
struct NewUpload {
    #[serde(default)]
    name: String,
    size: u64,
    /// The first bytes of the file, in base64.
    head: Option<String>,
}

impl Files {
    /// Answers the requests that [`handles`] selects.
    pub fn router(self: &Arc<Self>, allows: AllowsOrigin) -> Router {
        let files = self.clone();
        Router::new().fallback(move |request: Request| {
            let files = files.clone();
            let allows = allows.clone();
            async move { files.respond(request, allows).await }
        })
    }

    async fn respond(self: Arc<Self>, request: Request, allows: AllowsOrigin) -> Response {
        let (request, body) = request.into_parts();
        let mut body = source::of_body(body);

        let outcome = if request.method == Method::OPTIONS {
            Ok(preflight())
        } else {
            self.route(&request, &mut body).await
        };
        let mut response = match outcome {
            Ok(response) => response,
            Err(error) => {
                let (_, code) = error.code.http();
                self.metrics.files_refused.with_label_values(&[code]).inc();
                source::discard(&request, &mut body).await;
                refusal(&error)
            }
        };

        let headers = response.headers_mut();
        add_cors_headers(headers, &request, &allows);
        headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
        response
    }

    async fn route(self: &Arc<Self>, request: &Parts, body: &mut Source<'static>) -> Result<Response> {
        let Some(path) = request.uri.path().strip_prefix("/v1/") else {
            return Ok(Json(self.vendor_upload(request, body).await?).into_response());
        };
        let path: Vec<&str> = path.split('/').collect();
        let answer = match (request.method.as_str(), &path[..]) {
            ("GET" | "HEAD", ["files", id]) => return self.download(id.parse()?, request).await,
            ("PUT", ["uploads", id, "parts", number]) => {
                let number = number.parse().map_err(|_| FileError::not_found())?;
                self.receive_part(id.parse()?, number, request, body).await?
            }
            (method, path) => self.route_user(method, path, request, body).await?,
        };
        Ok(Json(answer).into_response())
    }

    /// The requests that need a user token.
    async fn route_user(
        &self,
        method: &str,
        path: &[&str],
        request: &Parts,
        body: &mut Source<'static>,
    ) -> Result<Value> {
        // The token is checked only by the routes that await this.
        let user = async { self.uploading_caller(request).await.map(|(claims, _)| claims.user) };

        match (method, path) {
            ("POST", ["uploads"]) => {
                // Refuses a bad token before the body is read.
                user.await?;
                self.begin_upload(request, body).await
            }
            ("GET", ["uploads", id]) => {
                let (id, stored) = self.own_upload(&user.await?, id).await?;
                self.progress(id, &stored, &self.missing(id, &stored).await?)
            }
            ("POST", ["uploads", id, "finish"]) => {
                let (id, stored) = self.own_upload(&user.await?, id).await?;
                Ok(self.describe(&self.finish(id, &stored).await?.info(id), request))
            }
            ("DELETE", ["uploads" | "files", id]) => {
                let user = user.await?;
                self.delete(id.parse()?, |owner| *owner == user).await?;
                Ok(json!({}))
            }
            ("GET", ["files"]) => {
                // The list has the links of files that were sent to private chats and groups.
                let (claims, rights) = self.caller(request).await?;
                let may_list = rights.check(Action::ReadMailbox);
                may_list.map_err(|why| FileError::new(Code::OutOfScope, why.to_string()))?;
                self.list(&claims.user, request).await
            }
            ("POST", ["uploads", "token"]) => self.issue_upload_token(request).await,
            ("GET", ["uploads"]) => {
                let user = user.await?;
                let key = parameter(request, "key").unwrap_or_default();
                let file = self.file_of_key(&user, &key).await?;
                Ok(self.describe(&file, request))
            }
            _ => Err(FileError::not_found()),
        }
    }

    /// Gives the caller a token for RongCloud's upload script.
    async fn issue_upload_token(&self, request: &Parts) -> Result<Value> {
        let (Claims { user, issued, .. }, rights) = self.uploading_caller(request).await?;
        if rights.is_guest() {
            let why = "guests get no upload token, because it would not count for their address";
            return Err(FileError::new(Code::OutOfScope, why));
        }

        let address = Caller::of(&request.extensions).address;
        let token = self.upload_token_until(&user, issued, rights.ends(), address).await?;
        Ok(json!({ "token": token.token, "expires": token.expires.millis() }))
    }

    async fn begin_upload(&self, request: &Parts, body: &mut Source<'static>) -> Result<Value> {
        let invalid = |why| FileError::new(Code::BadRequest, why);
        let NewUpload { name, size, head } = serde_json::from_slice(&collect(body, MAX_JSON).await?)
            .map_err(|_| invalid("the body must be JSON with a text `name` and a whole number `size`"))?;
        let head = STANDARD.decode(head.unwrap_or_default()).map_err(|_| invalid("`head` must be base64"))?;

        // The user may have been banned or erased while the body arrived.
        let (Claims { user, .. }, rights) = self.uploading_caller(request).await?;
        self.check_size(size)?;
        self.check_head(&user, Sender::Client, &head, size)?;
        let name = self.name_from_client(user.app(), &name)?;
        // The user's abandoned uploads are removed if they keep this one from fitting the daily limit.
        if rights.policy().daily_uploads.is_some() {
            self.abandon_earlier_attempts(&user, &name, size).await?;
            self.make_room(&user, Some(size), rights.policy()).await?;
        }
        // Guests, whose tokens anybody can get, also share a limit per address. The user's own limits are
        // checked first, so that an upload that they refuse does not count for the address.
        if rights.is_guest() {
            self.check_limits(&user, size, rights.policy())?;
            let address = Caller::of(&request.extensions).address;
            self.guests.add(user.app(), address, rights.policy(), size, self.disk.now())?;
        }

        let (id, stored) = self.begin(user, &name, size, rights.policy()).await?;
        let missing: Vec<u16> = (1..=stored.parts()).collect();
        self.progress(id, &stored, &missing)
    }

    /// The caller of a route that needs the right to upload.
    async fn uploading_caller(&self, request: &Parts) -> Result<(Claims, Rights)> {
        let (claims, rights) = self.caller(request).await?;
        rights.check(Action::Upload)?;
        Ok((claims, rights))
    }

    async fn caller(&self, request: &Parts) -> Result<(Claims, Rights)> {
        let missing =
            || FileError::new(Code::BadToken, "the header `Authorization: Bearer TOKEN` is missing");
        self.claims(credentials(&request.headers, "Bearer").ok_or_else(missing)?).await
    }

    /// An upload of `user`. Asking for it counts as progress, so it is not abandoned.
    async fn own_upload(&self, user: &UserKey, id: &str) -> Result<(FileId, Stored)> {
        let id = id.parse()?;
        let stored = self.upload(id).await?;
        if stored.owner != *user {
            return Err(FileError::not_found());
        }
        if stored.hidden.is_some() {
            return Err(FileError::gone());
        }
        self.index.lock().set_active(id, self.now());
        Ok((id, stored))
    }

    /// The state of an upload for its client, with links for the first of the `missing` parts.
    fn progress(&self, id: FileId, stored: &Stored, missing: &[u16]) -> Result<Value> {
        let mut parts = Vec::new();
        for &number in missing.iter().take(MAX_PART_LINKS) {
            let part = stored.part(number);
            let url = self.part_link(id, stored, number)?;
            parts.push(json!({ "offset": part.start, "size": part.len, "url": url }));
        }

        let missing_bytes: u64 = missing.iter().map(|number| stored.part(*number).len).sum();
        let received = stored.size.saturating_sub(missing_bytes);
        Ok(json!({ "id": id.to_string(), "received": received, "parts": parts }))
    }

    async fn receive_part(
        &self,
        id: FileId,
        number: u16,
        request: &Parts,
        body: &mut Source<'static>,
    ) -> Result<Value> {
        let stored = self.upload(id).await?;
        let expires = parameter(request, "expires").and_then(|expires| expires.parse().ok()).unwrap_or(0);
        let signature = parameter(request, "signature").unwrap_or_default();
        self.check_part_link(&stored.owner, id, number, expires, &signature)?;

        let len = stored.part(number).len;
        if source::length(request).is_some_and(|announced| announced != len) {
            return Err(FileError::wrong_length(len));
        }

        self.index.lock().set_active(id, self.now());
        let mut body = source::processed(request, body);

        // The first part can show that the type is forbidden, which saves the client from sending the rest.
        let has_more_to_send = number == 1 && stored.parts() > 1 && stored.state == State::Uploading;
        let checked = if has_more_to_send {
            self.check_stream(&stored.owner, Sender::Client, &mut body, stored.size).await
        } else {
            Ok(body.boxed())
        };
        let mut body = match checked {
            Err(error) if error.code == Code::Policy(Rule::AnyFile) => {
                return self.or_remove(id, Err(error)).await;
            }
            checked => checked?,
        };

        self.put_part(id, &stored, number, &mut body).await?;
        self.index.lock().set_active(id, self.now());
        Ok(json!({}))
    }

    async fn list(&self, user: &UserKey, request: &Parts) -> Result<Value> {
        let invalid = || {
            FileError::new(
                Code::BadRequest,
                format!("limit must be 1 to {MAX_LISTED}, and after the `next` of a page"),
            )
        };
        let after =
            parameter(request, "after").map(|id| id.parse::<FileId>()).transpose().map_err(|_| invalid())?;
        let limit = parameter(request, "limit").map_or(Some(DEFAULT_LISTED), |limit| limit.parse().ok());
        let limit = limit.filter(|limit| (1..=MAX_LISTED).contains(limit)).ok_or_else(invalid)?;

        let page = self.of_user(user, after, limit).await?;
        let files: Vec<Value> = page.files.iter().map(|file| self.describe(file, request)).collect();
        Ok(json!({ "files": files, "next": page.next.map(|id| id.to_string()) }))
    }

    /// A file for clients. `path` is for those that know the address of the service better than a node behind
    /// a proxy does.
    fn describe(&self, file: &FileInfo, request: &Parts) -> Value {
        json!({
            "url": self.link(file.id, &base(request)),
            "path": self.config.public_url.is_empty().then(|| file.id.path()),
            "name": file.name,
            "size": file.size,
            "type": file.media_type,
            "at": file.at,
        })
    }
}

/// The address at which the sender of a request reaches this node.
pub(super) fn base(request: &Parts) -> String {
    Caller::of(&request.extensions).base.to_string()
}

/// A parameter of the query.
pub(super) fn parameter(request: &Parts, name: &str) -> Option<String> {
    let mut pairs = url::form_urlencoded::parse(request.uri.query()?.as_bytes());
    pairs.find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

/// A small body.
pub(super) async fn collect(body: &mut Source<'_>, max: usize) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    while let Some(chunk) = body.next().await {
        bytes.extend_from_slice(&chunk?);
        if bytes.len() > max {
            return Err(FileError::new(
                Code::BadRequest,
                format!("the body or one of its fields exceeds {max} bytes"),
            ));
        }
    }
    Ok(bytes)
}

/// The response for an error. `error` repeats `msg` for RongCloud's upload script.
pub(super) fn refusal(error: &FileError) -> Response {
    let (status, code) = error.code.http();
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let mut body = json!({ "code": code, "msg": error.message, "error": error.message });
    if let Some(wait) = error.retry_after {
        body["retry_after"] = (wait.as_millis() as u64).into();
    }
    (status, Json(body)).into_response()
}

/// Lets pages read a response: any page for the link to a file, and those of allowed origins for the rest.
fn add_cors_headers(headers: &mut HeaderMap, request: &Parts, allows: &AllowsOrigin) {
    let is_link =
        request.uri.path().starts_with(PREFIX) && matches!(request.method, Method::GET | Method::HEAD);
    if is_link {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
        let exposed = "accept-ranges, content-disposition, content-range, etag";
        headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(exposed));
        return;
    }

    if let Some(origin) = request.headers.get(header::ORIGIN)
        && allows(origin, request)
    {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
        headers.insert(header::VARY, HeaderValue::from_static("origin"));
    }
}

fn preflight() -> Response {
    let headers = [
        (header::ACCESS_CONTROL_ALLOW_METHODS, "GET, HEAD, POST, PUT, DELETE"),
        (header::ACCESS_CONTROL_ALLOW_HEADERS, "*, authorization, content-type, range"),
        (header::ACCESS_CONTROL_MAX_AGE, "86400"),
    ];
    (StatusCode::NO_CONTENT, headers).into_response()
}
