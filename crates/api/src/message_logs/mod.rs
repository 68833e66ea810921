//! Hourly message logs: all messages of an app in one hour, as a zip file with one line of JSON per message.
//!
//! No file is stored. A download is generated from the store of the node that gets the request, so it has no
//! message that was recalled or erased, or has expired. The link is signed with the app's secret, and works
//! at every node.

pub(crate) mod calls;
mod line;
mod scan;
mod zip;

pub use scan::Scan;

use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::get,
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use bytes::Bytes;
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
    replica::Refused,
    signature::Purpose,
    store::StoreError,
    time::{DAY, HOUR},
};
use hongyan_hub::{
    Hub, ReadQuota,
    apps::{App, SharedApps},
};
use std::{sync::Arc, time::Duration};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use zip::Zip;

/// How long a link is valid.
const LINK_LIFETIME: Duration = DAY.saturating_mul(3);
/// Downloads that a node serves at a time.
const MAX_DOWNLOADS: usize = 16;
/// Milliseconds per second for which all downloads together may read and compress.
const READ_MILLIS_PER_SECOND: u32 = 500;
/// Pages of a [`Scan`] that are read to find out whether an hour has messages. If that is still open after
/// them, the hour gets a link, although its log may be empty.
const PROBED_PAGES: usize = 200;

/// The message logs of all apps.
pub struct MessageLogs {
    hub: Hub,
    apps: SharedApps,
    /// In minutes east of UTC.
    offset: i32,
    downloads: Arc<Semaphore>,
    quota: Arc<ReadQuota>,
}

impl MessageLogs {
    /// `offset` is the time zone of the logs, in minutes east of UTC.
    #[must_use]
    pub fn new(hub: &Hub, apps: &SharedApps, offset: i32) -> Arc<Self> {
        let downloads = Arc::new(Semaphore::new(MAX_DOWNLOADS));
        let quota = Arc::new(ReadQuota::new(1, READ_MILLIS_PER_SECOND));
        Arc::new(Self { hub: hub.clone(), apps: apps.clone(), offset, downloads, quota })
    }

    /// The path at which the log of the hour from `start` can be downloaded. `None` if it has no messages.
    ///
    /// * `hub`: the caller's hub, so that the reads count towards the caller's quota.
    pub async fn link(&self, hub: &Hub, app: &App, start: Timestamp) -> Result<Option<String>, StoreError> {
        let mut scan = self.scan(&app.key, start).await?;

        // Look for the first message. A page can be empty although later ones are not.
        for _ in 0..PROBED_PAGES {
            let (rest, page) = hub.read(move |view| scan.next(view).map(|page| (scan, page))).await?;
            match page {
                None => return Ok(None),
                Some(messages) if messages.is_empty() => scan = rest,
                Some(_) => break,
            }
        }

        // The token: the start, the expiry, the key of the app, and the signature of these.
        let mut bytes = [start.0.to_be_bytes(), hub.now().plus(LINK_LIFETIME).0.to_be_bytes()].concat();
        bytes.extend_from_slice(app.key.as_bytes());
        let signature = Purpose::MessageLog.sign(app.secret.reveal(), &bytes);
        bytes.extend_from_slice(&signature);
        Ok(Some(format!("/v1/logs/{}/{}.zip", URL_SAFE_NO_PAD.encode(bytes), self.name(start))))
    }

    /// Removes the messages until now from the log of the hour from `start`. They stay in their
    /// conversations.
    pub async fn delete(&self, app: &str, start: Timestamp) -> Result<(), Refused> {
        self.hub
            .set_record(
                Table::DELETED_LOGS,
                &UserKey::of_app(app),
                &start.0.to_string(),
                Some(&self.hub.now()),
            )
            .await
    }

    /// The route of the links.
    pub fn routes(self: &Arc<Self>) -> Router {
        Router::new().route("/v1/logs/{token}/{name}", get(download)).with_state(self.clone())
    }

    /// A scan of the hour from `start`. If the hour's log was deleted, the scan begins at the time of the
    /// deletion.
    async fn scan(&self, app: &Arc<str>, start: Timestamp) -> Result<Scan, StoreError> {
        let deleted = self
            .hub
            .record::<Timestamp>(Table::DELETED_LOGS, &UserKey::of_app(app), &start.0.to_string())
            .await?;
        Ok(Scan::new(app.clone(), deleted.map_or(start, |deleted| deleted.max(start))..start.plus(HOUR)))
    }

    /// The name of an hour in the time zone of the logs, such as `2026013108`.
    fn name(&self, start: Timestamp) -> String {
        hongyan_api_framework::time::datetime(start, self.offset)
            .chars()
            .filter(char::is_ascii_digit)
            .take(10)
            .collect()
    }

    /// The app and the hour of a valid link.
    fn verify(&self, token: &str) -> Option<(Arc<str>, Timestamp)> {
        let bytes = URL_SAFE_NO_PAD.decode(token).ok()?;
        let (signed, signature) = bytes.split_last_chunk::<32>()?;
        let (start, rest) = signed.split_first_chunk()?;
        let (expires, key) = rest.split_first_chunk()?;

        let apps = self.apps.now();
        let app = apps.get(std::str::from_utf8(key).ok()?).filter(|app| !app.disabled)?;
        let is_signed =
            app.secrets().any(|secret| Purpose::MessageLog.verify(secret.reveal(), signed, signature));
        if !is_signed || self.hub.now().0 >= u64::from_be_bytes(*expires) {
            return None;
        }
        Some((app.key.clone(), Timestamp(u64::from_be_bytes(*start))))
    }
}

fn busy(why: &'static str) -> Response {
    (StatusCode::SERVICE_UNAVAILABLE, [(header::RETRY_AFTER, "5")], why).into_response()
}

async fn download(
    State(logs): State<Arc<MessageLogs>>,
    Path((token, _)): Path<(String, String)>,
) -> Response {
    if !logs.hub.is_ready() {
        return busy("the node is starting\n");
    }
    let Some((app, start)) = logs.verify(&token) else {
        return (StatusCode::FORBIDDEN, "the link is invalid or has expired. Call message/history again\n")
            .into_response();
    };

    let Ok(permit) = logs.downloads.clone().try_acquire_owned() else {
        return busy("too many logs are being downloaded\n");
    };
    let Ok(scan) = logs.scan(&app, start).await else { return busy("the store cannot be read\n") };
    if scan.is_empty() {
        return (StatusCode::NOT_FOUND, "the log was deleted\n").into_response();
    }

    let file = Download {
        hub: logs.hub.with_quota(logs.quota.clone()),
        offset: logs.offset,
        scan,
        zip: Zip::new(logs.name(start)),
        _permit: permit,
    };
    let headers = [(header::CONTENT_TYPE, "application/zip"), (header::CACHE_CONTROL, "no-store")];
    (headers, file.into_body()).into_response()
}

/// A zip file that is being sent.
struct Download {
    hub: Hub,
    offset: i32,
    scan: Scan,
    zip: Zip,
    _permit: OwnedSemaphorePermit,
}

impl Download {
    /// After an error, the body ends without its last chunk, so that the client notices it.
    fn into_body(self) -> Body {
        let chunks = futures_util::stream::try_unfold(Some(self), |rest| async move {
            match rest {
                Some(rest) => rest.next().await.map(Some),
                None => Ok(None),
            }
        });
        Body::from_stream(chunks)
    }

    /// The next bytes of the file, and the download with the rest. That is `None` after the last bytes.
    async fn next(mut self) -> Result<(Bytes, Option<Self>), StoreError> {
        loop {
            let hub = self.hub.clone();
            let step = hub.read(move |view| {
                let Some(messages) = self.scan.next(view)? else { return Ok((self.zip.finish(), None)) };
                let mut lines = Vec::new();
                for item in &messages {
                    line::write(&mut lines, item, self.offset);
                }
                Ok((self.zip.write(&lines), Some(self)))
            });

            // A page without messages, or one that the compressor still buffers, gives no bytes. Read on in
            // that case.
            match step.await? {
                (bytes, Some(rest)) if bytes.is_empty() => self = rest,
                (bytes, rest) => return Ok((bytes.into(), rest)),
            }
        }
    }
}
