//! Answers the link of a file: from this node's disk, from that of another node, or with a redirect to the
//! bucket.

use super::{
    Code, FileError, FileId, Files, Result,
    bucket::{LINK_LIFETIME, Signing},
    content::{self, Disposition},
    record::{Place, State, Stored},
    routes::{parameter, refusal},
    shares::Payer,
    source::Source,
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

/// Bytes that are read from a bucket at a time.
const BUCKET_READ: u64 = 1 << 20;

/// `Cache-Control` of a file and of a redirect. A browser can use them for this long after a recall.
const CACHING: &str = "private, max-age=60";
/// The [period](Signing::period) of a bucket's URL, in seconds. It must outlast the cached redirect.
const SIGNATURE_PERIOD: u64 = 120;

/// The period of a bucket's URL for a file. A player requests ranges from one URL for as long as it plays.
fn signature_period(media_type: &str) -> u64 {
    let is_played = media_type.starts_with("video/") || media_type.starts_with("audio/");
    if is_played { LINK_LIFETIME } else { SIGNATURE_PERIOD }
}

fn set(response: &mut Response, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_bytes(value.as_bytes()) {
        response.headers_mut().insert(name, value);
    }
}

fn header_text(request: &Parts, name: HeaderName) -> Option<&str> {
    request.headers.get(name)?.to_str().ok()
}

/// How a browser is to offer a file.
struct Presentation {
    name: String,
    disposition: Disposition,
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
        if !is_same {
            return None;
        }
        content::range(header_text(request, header::RANGE)?, size)
    }
}

impl Files {
    /// Answers a `GET` or `HEAD` request for a file.
    pub(super) async fn download(self: &Arc<Self>, id: FileId, request: &Parts) -> Result<Response> {
        let stored = match self.complete_file(id).await {
            Err(error) if error.code == Code::NotFound && !self.hub.is_linked_to_all().await => {
                let why =
                    "this node does not know the file, and cannot reach all other nodes. Try again later";
                return Err(FileError::new(Code::NodeUnreachable, why));
            }
            found => found?,
        };
        if self.apps.now().get(stored.owner.app()).is_none_or(|app| app.disabled) {
            return Err(FileError::new(Code::NotAllowed, "the app is unknown or disabled"));
        }

        self.check_owner(&stored).await?;

        let is_cached = Validators::of(id, &stored).is_cached(request);
        if matches!(stored.place, Place::Bucket(_)) && request.method == Method::GET && !is_cached {
            let Presentation { name, disposition } = self.presentation(&stored, request)?;
            let signing = Signing { now: self.now() / 1_000, period: signature_period(&stored.media_type) };
            let link = self.bucket()?.link(id, &stored.media_type, &name, disposition, signing).await;
            return Ok(redirect(link.as_str()));
        }
        self.respond_with(id, &stored, request, CACHING).await
    }

    /// Answers the request of an administrator of `app`. The bytes pass through this node, so that no further
    /// link to them exists.
    pub(super) async fn download_for_admin(
        self: &Arc<Self>,
        app: &str,
        id: FileId,
        request: &Parts,
    ) -> Result<Response> {
        let stored = self.live(id).await?;
        if stored.owner.app() != app || stored.state != State::Complete {
            return Err(FileError::not_found());
        }
        self.respond_with(id, &stored, request, "no-store").await
    }

    /// The name of a download, and whether the browser may show it.
    fn presentation(&self, stored: &Stored, request: &Parts) -> Result<Presentation> {
        let name = match parameter(request, "name") {
            Some(name) => content::name(&name)?,
            None => stored.name.clone(),
        };
        let is_inline = content::is_inline(&stored.media_type) && parameter(request, "download").is_none();
        let disposition = if is_inline { Disposition::Inline } else { Disposition::Attachment };
        Ok(Presentation { name: self.harmless_name(stored, name), disposition })
    }

    /// Responds with the bytes of a file. `caching` is the value of `Cache-Control`.
    async fn respond_with(
        self: &Arc<Self>,
        id: FileId,
        stored: &Stored,
        request: &Parts,
        caching: &str,
    ) -> Result<Response> {
        let Presentation { name, disposition } = self.presentation(stored, request)?;
        let validators = Validators::of(id, stored);
        if validators.is_cached(request) {
            let mut response = Response::new(Body::empty());
            *response.status_mut() = StatusCode::NOT_MODIFIED;
            return Ok(with_file_headers(response, stored, &validators, caching));
        }

        let range = validators.range(request, stored.size);
        if range.as_ref().is_some_and(Range::is_empty) {
            return Ok(bad_range(stored.size));
        }

        let mut response =
            content_response(stored, range.as_ref(), &content::disposition(&name, disposition));
        if request.method == Method::GET {
            *response.body_mut() = self.download_body(id, stored, range, request).await?;
        }
        Ok(with_file_headers(response, stored, &validators, caching))
    }

    /// Streams a range of a file, or all of it.
    async fn download_body(
        self: &Arc<Self>,
        id: FileId,
        stored: &Stored,
        range: Option<Range<u64>>,
        request: &Parts,
    ) -> Result<Body> {
        if let Some(connection) = request.extensions.get::<Arc<Connection>>() {
            connection.expect_large();
        }

        let payer = Payer::address(Caller::of(&request.extensions).address);
        let mut bytes = self.bytes(id, stored, range.unwrap_or(0..stored.size), payer).await?;

        // A failure of the first chunk is an error with a status. A later one breaks the response off.
        let first = bytes.next().await.transpose()?;
        Ok(Body::from_stream(stream::iter(first.map(Ok)).chain(bytes)))
    }

    /// A range of a complete file, from the disks or from the bucket.
    pub(super) async fn bytes(
        self: &Arc<Self>,
        id: FileId,
        stored: &Stored,
        range: Range<u64>,
        payer: Payer,
    ) -> Result<Source<'static>> {
        if let Place::Disk(_) = stored.place {
            return Ok(self.reader(id, stored.size).await?.stream(range, payer));
        }

        let files = self.clone();
        let stored = stored.clone();
        let end = range.end;
        let read = move |start| {
            let files = files.clone();
            let stored = stored.clone();
            async move {
                let chunk = files.bucket()?.read(id, start, BUCKET_READ.min(end - start));
                Ok(files.in_share(&stored, chunk).await?)
            }
        };
        Ok(stream::iter(range.step_by(BUCKET_READ as usize)).then(read).fuse().boxed())
    }
}

fn redirect(link: &str) -> Response {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::FOUND;
    set(&mut response, header::LOCATION, link);
    set(&mut response, header::CACHE_CONTROL, CACHING);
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
fn with_file_headers(
    mut response: Response,
    stored: &Stored,
    validators: &Validators,
    caching: &str,
) -> Response {
    set(&mut response, header::ETAG, &validators.tag);
    set(&mut response, header::LAST_MODIFIED, &validators.date);
    set(&mut response, header::CACHE_CONTROL, caching);
    set(&mut response, header::ACCEPT_RANGES, "bytes");

    set(&mut response, header::X_CONTENT_TYPE_OPTIONS, "nosniff");
    set(&mut response, header::REFERRER_POLICY, "no-referrer");
    if !content::is_inline(&stored.media_type) {
        set(&mut response, header::CONTENT_SECURITY_POLICY, "default-src 'none'; sandbox");
    }
    response
}
