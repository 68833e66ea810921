//! Fetches the title, the description and the picture of a linked page for a user who is writing a message.
//! `docs/decisions/link-previews.md` explains the design.
//!
//! `guard` has the client that reaches only public addresses of others, `download` follows redirects and
//! limits what is read, and `page` reads the HTML.
//!
//! Invariants: the caller does not learn why there is no preview. No URL or content is stored or logged. The
//! node decodes no picture.

mod download;
mod guard;
mod metrics;
mod page;

pub use page::fuzz;

use async_trait::async_trait;
use download::{Wanted, download};
use guard::Guard;
use hongyan_config::Config;
use hongyan_core::model::UserId;
use hongyan_http_client::Client;
use hongyan_interfaces::previews::{LinkPreviews, Preview};
use hongyan_support::permits::Permits;
use metrics::{Failure, Metrics};
use page::Page;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::Semaphore,
    time::{Instant, timeout_at},
};
use url::Url;

/// The time for a whole preview: waiting, redirects, the page and its picture.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Previews that a node fetches at a time.
const MAX_CONCURRENT: usize = 16;
/// Previews that a node fetches for one user at a time.
const MAX_CONCURRENT_PER_USER: usize = 2;

/// The previews of one node.
pub struct Previews {
    guard: Guard,
    of_users: Permits<UserId, MAX_CONCURRENT_PER_USER>,
    of_node: Semaphore,
    /// In base64, a picture has to fit into the outbox of a session.
    max_picture: usize,
    metrics: Arc<Metrics>,
}

impl Previews {
    /// Creates the feature and its metrics. It has no background work.
    #[must_use]
    pub fn new(config: &Config, metrics: &hongyan_hub::metrics::Metrics) -> Arc<Self> {
        Arc::new(Self {
            guard: Guard::new(config),
            of_users: Permits::default(),
            of_node: Semaphore::new(MAX_CONCURRENT),
            max_picture: config.limits.outbox / 2,
            metrics: metrics.add(),
        })
    }

    async fn preview(&self, user: UserId, link: &str, peers: &[Arc<str>]) -> Result<Preview, Failure> {
        let deadline = Instant::now() + TIMEOUT;
        let url = Url::parse(link).map_err(|_| Failure::Forbidden)?;
        download::target(&url)?;

        let turn = async { (self.of_users.acquire(user).await, self.of_node.acquire().await) };
        let _permits = timeout_at(deadline, turn).await.map_err(|_| Failure::Busy)?;

        let client = timeout_at(deadline, self.guard.client(peers)).await.map_err(|_| Failure::Busy)??;
        let page = timeout_at(deadline, page_at(&client, url)).await.map_err(|_| Failure::Unreachable)??;

        // A preview is useful without its picture.
        let picture = match page.picture {
            Some(url) => timeout_at(deadline, picture_at(&client, url)).await.ok().flatten(),
            None => None,
        };
        let picture = picture.filter(|bytes| bytes.len() <= self.max_picture);
        Ok(Preview { title: page.title, text: page.text, picture })
    }
}

#[async_trait]
impl LinkPreviews for Previews {
    async fn fetch(&self, user: UserId, link: &str, peers: &[Arc<str>]) -> Option<Preview> {
        let result = self.preview(user, link, peers).await;
        self.metrics.count(result.as_ref().err().copied());
        result.ok()
    }
}

async fn page_at(client: &Client, url: Url) -> Result<Page, Failure> {
    let html = download(client, url, Wanted::Page).await?;
    let read = move || page::read(&html.bytes, &html.content_type, &html.url);
    tokio::task::spawn_blocking(read).await.ok().flatten().ok_or(Failure::Unusable)
}

async fn picture_at(client: &Client, url: Url) -> Option<Vec<u8>> {
    let picture = download(client, url, Wanted::Picture).await.ok()?;
    is_bitmap(&picture.bytes).then_some(picture.bytes)
}

/// Whether a file begins like a JPEG, PNG, GIF or WebP. Other files must not pass through a node.
fn is_bitmap(bytes: &[u8]) -> bool {
    let is_webp = bytes.starts_with(b"RIFF") && bytes.get(8..12) == Some(b"WEBP");
    is_webp || [&b"\xff\xd8\xff"[..], b"\x89PNG\r\n", b"GIF8"].iter().any(|start| bytes.starts_with(start))
}
