//! Answers the link of a file: from this node's disk, from that of another node, or with a redirect to the bucket.

use super::{
    Code, FileError, FileId, Files, Result, content,
    record::Place,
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
    time::{Duration, UNIX_EPOCH},
};

/// How long a browser keeps a file, and a redirect to the bucket, in seconds.
const MAX_AGE: u64 = 86_400;
const REDIRECT_MAX_AGE: u64 = 600;

fn set(response: &mut Response, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_str(value) {
        response.headers_mut().insert(name, value);
    }
}

impl Files {
    pub(super) async fn download(self: &Arc<Self>, id: FileId, request: &Parts) -> Result<Response> {
        let stored = self.complete_file(id).await?;
        if self.apps.now().get(stored.owner.app()).is_none_or(|app| app.disabled) {
            return Err(FileError::new(Code::NotAllowed, "the app is unknown or disabled"));
        }
        let get = |name: HeaderName| request.headers.get(name).and_then(|value| value.to_str().ok());
        let name = parameter(request, "name")
            .map_or_else(|| Ok(stored.name.clone()), |name| content::name(&name))?;
        let is_inline = content::is_inline(&stored.media_type) && parameter(request, "download").is_none();
        let disposition = content::disposition(&name, is_inline);
        let tag = format!("\"{id}\"");
        let modified = UNIX_EPOCH + Duration::from_secs(stored.at / 1_000);
        let date = httpdate::fmt_http_date(modified);
        let is_cached = match get(header::IF_NONE_MATCH) {
            Some(tags) => tags == "*" || tags.contains(&tag),
            None => {
                get(header::IF_MODIFIED_SINCE).and_then(|since| httpdate::parse_http_date(since).ok())
                    >= Some(modified)
            }
        };
        let mut response = Response::new(Body::empty());
        if matches!(stored.place, Place::Bucket(_)) && request.method == Method::GET && !is_cached {
            let link =
                self.bucket()?.link(id, &stored.media_type, &name, is_inline, self.now() / 1_000).await;
            *response.status_mut() = StatusCode::FOUND;
            set(&mut response, header::LOCATION, link.as_str());
            set(&mut response, header::CACHE_CONTROL, &format!("private, max-age={REDIRECT_MAX_AGE}"));
            return Ok(response);
        }
        let is_same = get(header::IF_RANGE).is_none_or(|known| known == tag || known == date);
        let range =
            get(header::RANGE).filter(|_| is_same).and_then(|range| content::range(range, stored.size));
        if is_cached {
            *response.status_mut() = StatusCode::NOT_MODIFIED;
        } else if range.as_ref().is_some_and(Range::is_empty) {
            let mut response =
                refusal(&FileError::new(Code::BadRange, format!("the file has {} bytes", stored.size)));
            set(&mut response, header::CONTENT_RANGE, &format!("bytes */{}", stored.size));
            return Ok(response);
        } else {
            if let Some(Range { start, end }) = &range {
                *response.status_mut() = StatusCode::PARTIAL_CONTENT;
                set(
                    &mut response,
                    header::CONTENT_RANGE,
                    &format!("bytes {start}-{}/{}", end - 1, stored.size),
                );
            }
            let range = range.unwrap_or(0..stored.size);
            set(&mut response, header::CONTENT_LENGTH, &(range.end - range.start).to_string());
            set(&mut response, header::CONTENT_TYPE, &stored.media_type);
            set(&mut response, header::CONTENT_DISPOSITION, &disposition);
            if request.method == Method::GET {
                if let Some(connection) = request.extensions.get::<Arc<Connection>>() {
                    connection.expect_large();
                }
                let payer = Payer::address(Caller::of(&request.extensions).address);
                let mut bytes = self.reader(id, stored.size).await?.stream(range, payer);
                // A failure of the first chunk is an error with a status. A later one breaks the response off.
                let first = bytes.next().await.transpose()?;
                *response.body_mut() = Body::from_stream(stream::iter(first.map(Ok)).chain(bytes));
            }
        }
        set(&mut response, header::ETAG, &tag);
        set(&mut response, header::LAST_MODIFIED, &date);
        set(&mut response, header::CACHE_CONTROL, &format!("private, max-age={MAX_AGE}, immutable"));
        set(&mut response, header::ACCEPT_RANGES, "bytes");
        set(&mut response, header::X_CONTENT_TYPE_OPTIONS, "nosniff");
        set(&mut response, header::REFERRER_POLICY, "no-referrer");
        if !content::is_inline(&stored.media_type) {
            set(&mut response, header::CONTENT_SECURITY_POLICY, "default-src 'none'; sandbox");
        }
        Ok(response)
    }
}
