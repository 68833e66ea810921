//! Answers the link of a file: from this node's disk, from that of another node, or with a redirect to the bucket.

use super::{
    Code, FileError, FileId, Files, Result, content,
    record::{Place, Stored},
    routes::{parameter, refusal},
    shares::Payer,
};
use axum::{
    body::Body,
    http::{HeaderName, HeaderValue, Method, StatusCode, header, request::Parts},
    response::Response,
};
use futures_util::{StreamExt as _, stream};
use hongyan_http_server::{connections::Connection, public::Caller};
use std::{
    ops::Range,
    sync::Arc,
    time::{Duration, SystemTime, UNIX_EPOCH},
};

/// How long a browser keeps a file, and a redirect to the bucket, in seconds.
const MAX_AGE: u64 = 86_400;
const REDIRECT_MAX_AGE: u64 = 600;

fn set(response: &mut Response, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_str(value) {
        response.headers_mut().insert(name, value);
    }
}

fn header_text(request: &Parts, name: HeaderName) -> Option<&str> {
    request.headers.get(name)?.to_str().ok()
}

/// What identifies a file in conditional requests.
struct Validators {
    tag: String,
    modified: SystemTime,
    /// `modified` in the format of HTTP.
    date: String,
}

impl Validators {
    fn of(id: FileId, stored: &Stored) -> Self {
        let modified = UNIX_EPOCH + Duration::from_secs(stored.at / 1_000);
        Self { tag: format!("\"{id}\""), modified, date: httpdate::fmt_http_date(modified) }
    }

    /// Whether the client has the file in its cache.
    fn is_cached(&self, request: &Parts) -> bool {
        if let Some(tags) = header_text(request, header::IF_NONE_MATCH) {
            return tags == "*" || tags.contains(&self.tag);
        }

        let since = header_text(request, header::IF_MODIFIED_SINCE)
            .and_then(|since| httpdate::parse_http_date(since).ok());
        since.is_some_and(|since| since >= self.modified)
    }

    /// The range that the client asks for. `None` if it gets the whole file.
    fn range(&self, request: &Parts, size: u64) -> Option<Range<u64>> {
        let is_same = header_text(request, header::IF_RANGE)
            .is_none_or(|known| known == self.tag || known == self.date);
        let range = header_text(request, header::RANGE).filter(|_| is_same)?;
        content::range(range, size)
    }
}

impl Files {
    /// Answers a `GET` or `HEAD` request for a file.
    pub(super) async fn download(self: &Arc<Self>, id: FileId, request: &Parts) -> Result<Response> {
        let stored = self.complete_file(id).await?;
        if self.apps.now().get(stored.owner.app()).is_none_or(|app| app.disabled) {
            return Err(FileError::new(Code::NotAllowed, "the app is unknown or disabled"));
        }

        self.check_owner(&stored).await?;

        let name = match parameter(request, "name") {
            Some(name) => content::name(&name)?,
            None => stored.name.clone(),
        };
        let name = self.harmless_name(&stored, name);
        let is_inline = content::is_inline(&stored.media_type) && parameter(request, "download").is_none();

        let validators = Validators::of(id, &stored);
        if validators.is_cached(request) {
            let mut response = Response::new(Body::empty());
            *response.status_mut() = StatusCode::NOT_MODIFIED;
            return Ok(with_file_headers(response, &stored, &validators));
        }

        if matches!(stored.place, Place::Bucket(_)) && request.method == Method::GET {
            let link =
                self.bucket()?.link(id, &stored.media_type, &name, is_inline, self.now() / 1_000).await;
            return Ok(redirect(link.as_str()));
        }

        let range = validators.range(request, stored.size);
        if range.as_ref().is_some_and(Range::is_empty) {
            return Ok(bad_range(stored.size));
        }

        let mut response = content_response(&stored, range.as_ref(), &content::disposition(&name, is_inline));
        if request.method == Method::GET {
            *response.body_mut() = self.download_body(id, stored.size, range, request).await?;
        }
        Ok(with_file_headers(response, &stored, &validators))
    }

    /// Streams a range of a file of `size` bytes, or all of it.
    async fn download_body(
        self: &Arc<Self>,
        id: FileId,
        size: u64,
        range: Option<Range<u64>>,
        request: &Parts,
    ) -> Result<Body> {
        if let Some(connection) = request.extensions.get::<Arc<Connection>>() {
            connection.expect_large();
        }

        let payer = Payer::address(Caller::of(&request.extensions).address);
        let mut bytes = self.reader(id, size).await?.stream(range.unwrap_or(0..size), payer);

        // A failure of the first chunk is an error with a status. A later one breaks the response off.
        let first = bytes.next().await.transpose()?;
        Ok(Body::from_stream(stream::iter(first.map(Ok)).chain(bytes)))
    }
}

fn redirect(link: &str) -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::FOUND;
    set(&mut response, header::LOCATION, link);
    set(&mut response, header::CACHE_CONTROL, &format!("private, max-age={REDIRECT_MAX_AGE}"));
    response
}

/// Refuses a range that is outside a file of `size` bytes.
fn bad_range(size: u64) -> Response {
    let mut response = refusal(&FileError::new(Code::BadRange, format!("the file has {size} bytes")));
    set(&mut response, header::CONTENT_RANGE, &format!("bytes */{size}"));
    response
}

/// A response that describes a range of a file, or all of it. It has no body yet.
fn content_response(stored: &Stored, range: Option<&Range<u64>>, disposition: &str) -> Response {
    let mut response = Response::new(Body::empty());
    if let Some(Range { start, end }) = range {
        *response.status_mut() = StatusCode::PARTIAL_CONTENT;
        set(&mut response, header::CONTENT_RANGE, &format!("bytes {start}-{}/{}", end - 1, stored.size));
    }

    let length = range.map_or(stored.size, |range| range.end - range.start);
    set(&mut response, header::CONTENT_LENGTH, &length.to_string());
    set(&mut response, header::CONTENT_TYPE, &stored.media_type);
    set(&mut response, header::CONTENT_DISPOSITION, disposition);
    response
}

/// Adds the headers that let browsers cache a file, and keep them from running it.
fn with_file_headers(mut response: Response, stored: &Stored, validators: &Validators) -> Response {
    set(&mut response, header::ETAG, &validators.tag);
    set(&mut response, header::LAST_MODIFIED, &validators.date);
    set(&mut response, header::CACHE_CONTROL, &format!("private, max-age={MAX_AGE}, immutable"));
    set(&mut response, header::ACCEPT_RANGES, "bytes");

    set(&mut response, header::X_CONTENT_TYPE_OPTIONS, "nosniff");
    set(&mut response, header::REFERRER_POLICY, "no-referrer");
    if !content::is_inline(&stored.media_type) {
        set(&mut response, header::CONTENT_SECURITY_POLICY, "default-src 'none'; sandbox");
    }
    response
}
