//! Copies the files that imported messages link to, and replaces the links.
//!
//! Users have written these links. Every request, also after a redirect, therefore goes to a host that the
//! operator has listed, and must not resolve to a private IP address unless the operator allows that. A file
//! belongs to the sender of its message. A record remembers the copy, so that a link is copied once.

use super::messages::Step;
use crate::batch::{Copying, Mode, Outcome, Settings};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use hongyan_core::{
    files::uses,
    log::Table,
    model::{Content, Message, UserKey, json},
    replica::Request as Write,
};
use hongyan_http_client::{
    Client, Error, Incoming, Options,
    http::{Request, Response, header},
};
use hongyan_hub::Hub;
use hongyan_interfaces::files::{Code, FileError, FileId, FileStore};
use hongyan_support::json_strings;
use http_body_util::BodyExt as _;
use percent_encoding::percent_decode_str;
use sha2::{Digest as _, Sha256};
use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
    time::Duration,
};
use tokio::time::timeout;
use url::Url;

/// Downloads at a time.
const PARALLEL_DOWNLOADS: usize = 8;
const MAX_REDIRECTS: usize = 5;
/// Maximum number of files that are copied for one message.
const MAX_LINKS: usize = 100;
/// Longest name of a host, in bytes.
const MAX_HOST: usize = 253;
/// How long a host may be silent.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a download may take.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(3_600);

/// Why a file was not copied. The text never has the path of the link, which gives access to the file.
#[derive(Clone, Debug)]
enum NotCopied {
    /// It never will be. The message keeps its link.
    Never(String),
    /// A later import may succeed, so the message is not imported now.
    NotNow(String),
}

impl From<FileError> for NotCopied {
    fn from(error: FileError) -> Self {
        match error.code {
            Code::TooLarge | Code::Empty => Self::Never(error.message),
            _ => Self::NotNow(error.message),
        }
    }
}

/// The new link, and whether the file was copied now.
type Copied = Result<(String, bool), NotCopied>;

pub(super) struct Copier<'a> {
    hub: &'a Hub,
    files: &'a dyn FileStore,
    copying: &'a Copying,
    is_dry_run: bool,
    max_content: usize,
    client: Client,
}

/// Whether one of `hosts` is that of a link.
pub(super) fn is_listed(hosts: &[String], url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default();
    let name = url.port().map_or_else(|| host.to_owned(), |port| format!("{host}:{port}"));
    let matches = |listed: &String| match listed.strip_prefix('*') {
        Some(domain) => domain.starts_with('.') && name.ends_with(domain),
        None => *listed == name,
    };
    matches!(url.scheme(), "http" | "https") && hosts.iter().any(matches)
}

/// Passes each string of a content that can be a link to `change`, which can return a replacement. Returns
/// the new content if anything was replaced. The field `content` is skipped, because it is the user's own
/// text.
pub(super) fn replace_links(
    content: &Content,
    mut change: impl FnMut(&str) -> Option<String>,
) -> Option<String> {
    let rewritten = json_strings::rewrite(str::from_utf8(content.json()).ok()?, |found| {
        let is_link =
            !found.is_name && !matches!(found.name, "" | "content") && found.text.starts_with("http");
        Ok::<_, Infallible>(is_link.then(|| change(found.text)).flatten())
    });
    rewritten.unwrap_or_default()
}

/// Counts the links of new messages to each host that is not listed.
pub(super) fn other_hosts(listed: &[String], steps: &[Step]) -> BTreeMap<String, u64> {
    let mut hosts = BTreeMap::new();
    let messages = steps.iter().filter_map(|step| step.message.as_deref());
    let may_have_link =
        |message: &&Message| str::from_utf8(message.content.json()).is_ok_and(|json| json.contains("\"http"));
    for message in messages.filter(may_have_link) {
        replace_links(&message.content, |text| {
            let url = Url::parse(text).ok().filter(|url| !is_listed(listed, url))?;
            let domain = url.domain().filter(|domain| domain.len() <= MAX_HOST)?;
            *hosts.entry(domain.to_owned()).or_default() += 1;
            None
        });
    }
    hosts
}

/// The requests that record which copies a message uses, so that these end with their messages. They are repeated
/// for a message that is stored already, because the earlier run can have ended before them.
pub(super) fn use_records(step: &Step) -> Vec<(UserKey, Write)> {
    let Some(message) = step.message.as_deref().or_else(|| step.stored.as_ref()?.message()) else {
        return Vec::new();
    };
    let mut copies = BTreeSet::new();
    replace_links(&message.content, |link| {
        copies.extend(FileId::in_link(link));
        None
    });
    let revisions = copies.into_iter().flat_map(|id| uses::of_imported(message, id.0));
    revisions.map(|one| (message.from.clone(), Write::Revise(one.key, one.value, one.replaces))).collect()
}

/// The name of the record that remembers the copy of a file.
pub(super) fn record_name(url: &Url) -> String {
    hex::encode(&Sha256::digest(url.as_str())[..16])
}

/// The name of a linked file: the member `name` of the content or of its quoted message, or else the link's
/// parameter `attname`, or else the end of its path.
fn name(message: &Message, link: &str, url: &Url) -> String {
    let content = json::parse(message.content.text()).unwrap_or_default();
    let file = [&content, &content["referMsg"]]
        .into_iter()
        .find(|part| part["fileUrl"] == link || part["sightUrl"] == link);
    let named = file.and_then(|file| file["name"].as_str()).map(Cow::Borrowed);
    let attached = || url.query_pairs().find_map(|(name, value)| (name == "attname").then_some(value));
    let path = percent_decode_str(url.path()).decode_utf8_lossy();
    let name = named.or_else(attached).unwrap_or(path);
    name.rsplit('/').next().unwrap_or_default().into()
}

impl<'a> Copier<'a> {
    pub fn new(hub: &'a Hub, files: &'a dyn FileStore, settings: &'a Settings, max_content: usize) -> Self {
        let allow_hosts = settings.copying.private_hosts.clone();
        let client =
            Client::new(Options { public_only: true, allow_hosts, use_proxy: true, ..Options::default() });
        Self {
            hub,
            files,
            copying: &settings.copying,
            is_dry_run: settings.mode != Mode::Import,
            max_content,
            client,
        }
    }

    /// The links of a message to the listed hosts.
    fn links(&self, message: &Message) -> BTreeMap<String, Url> {
        let mut links = BTreeMap::new();
        replace_links(&message.content, |text| {
            let url = Url::parse(text).ok().filter(|url| is_listed(&self.copying.hosts, url));
            links.extend(url.map(|url| (text.to_owned(), url)));
            None
        });
        links
    }

    /// Copies the files of the messages that are about to be written. Returns the number of new files.
    pub async fn copy_all(&self, steps: &mut [Step]) -> u64 {
        let mut wanted = BTreeMap::new();
        for message in steps.iter().filter_map(|step| step.message.as_deref()) {
            for (text, url) in self.links(message).into_iter().take(MAX_LINKS) {
                let key = (message.from.clone(), text);
                wanted.entry(key).or_insert_with_key(|(_, text)| (name(message, text, &url), url));
            }
        }

        let copies = stream::iter(wanted).map(|((owner, text), (name, url))| async move {
            let copied = self.copy(&owner, &name, url).await;
            ((owner, text), copied)
        });
        let copied: BTreeMap<_, _> = copies.buffer_unordered(PARALLEL_DOWNLOADS).collect().await;
        for step in steps {
            self.apply(step, &copied);
        }
        copied.values().flatten().filter(|(_, is_new)| *is_new).count() as u64
    }

    /// Replaces the links of a message with those of the copies, and notes in its outcome what was not
    /// copied.
    fn apply(&self, step: &mut Step, copied: &BTreeMap<(UserKey, String), Copied>) {
        let Some(message) = &mut step.message else { return };
        let mut links = BTreeMap::new();
        for (text, url) in self.links(message) {
            let host = url.host_str().unwrap_or_default();
            match copied.get(&(message.from.clone(), text.clone())) {
                Some(Ok((link, _))) => drop(links.insert(text, link.clone())),
                Some(Err(NotCopied::Never(why))) => {
                    step.outcome = Outcome::WithoutFile(format!("{host}: {why}"));
                }
                Some(Err(NotCopied::NotNow(why))) => {
                    *step =
                        Outcome::Failed(format!("its file cannot be copied from {host} now: {why}")).into();
                    return;
                }
                None => step.outcome = Outcome::WithoutFile(format!("it has more than {MAX_LINKS} links")),
            }
        }

        let Some(json) = replace_links(&message.content, |text| links.get(text).cloned()) else { return };
        match Content::from_text(&json, self.max_content) {
            Ok(content) => message.content = content,
            Err(error) => step.outcome = Outcome::WithoutFile(format!("with the new one, its {error}")),
        }
    }

    async fn copy(&self, owner: &UserKey, name: &str, url: Url) -> Copied {
        let not_now = |error: &dyn std::fmt::Display| NotCopied::NotNow(error.to_string());
        let record = record_name(&url);
        let known = self
            .hub
            .record::<String>(Table::COPIED_FILES, owner, &record)
            .await
            .map_err(|error| not_now(&error))?;
        // The earlier copy can have ended with the messages that were imported so far.
        if let Some(id) = known.and_then(|id| id.parse().ok())
            && !self.files.info(id).await.is_err_and(|error| error.code == Code::Gone)
        {
            return Ok((self.files.link(id, &self.copying.base), false));
        }
        if self.is_dry_run {
            return Ok((url.into(), true));
        }

        let stored = timeout(DOWNLOAD_TIMEOUT, self.download(owner, name, url)).await;
        let id = stored.map_err(|_| not_now(&"the download takes more than an hour"))??;
        self.hub
            .set_record(Table::COPIED_FILES, owner, &record, Some(&id.to_string()))
            .await
            .map_err(|error| not_now(&error))?;
        Ok((self.files.link(id, &self.copying.base), true))
    }

    async fn download(&self, owner: &UserKey, name: &str, url: Url) -> Result<FileId, NotCopied> {
        let response = self.get(url).await?;
        let size =
            response.headers().get(header::CONTENT_LENGTH).and_then(|size| size.to_str().ok()?.parse().ok());
        let bytes = stream::try_unfold(response.into_body().into_data_stream(), |mut body| async {
            let broken = |why: &dyn std::fmt::Display| {
                FileError::new(Code::WrongLength, format!("the download is incomplete: {why}"))
            };
            let chunk =
                timeout(SILENCE_TIMEOUT, body.next()).await.map_err(|_| broken(&"the host is silent"))?;
            Ok(chunk.transpose().map_err(|error| broken(&error))?.map(|chunk: Bytes| (chunk, body)))
        });
        Ok(self.files.add(owner, name, size, bytes.fuse().boxed()).await?.id)
    }

    /// Requests a file, and follows redirects.
    async fn get(&self, mut url: Url) -> Result<Response<Incoming>, NotCopied> {
        for _ in 0..=MAX_REDIRECTS {
            url = self.allowed_url(url)?;
            let response = self.request(&url).await?;

            let status = response.status().as_u16();
            let location =
                response.headers().get(header::LOCATION).and_then(|to| url.join(to.to_str().ok()?).ok());
            match (status, location) {
                (200, _) => return Ok(response),
                (301..=303 | 307 | 308, Some(location)) => url = location,
                (404 | 410, _) => return Err(NotCopied::Never(format!("the status is {status}"))),
                _ => return Err(NotCopied::NotNow(format!("the status is {status}"))),
            }
        }
        Err(NotCopied::Never(format!("there are more than {MAX_REDIRECTS} redirects")))
    }

    /// The URL to request for a link, if its host is listed. The client allows only HTTPS for public hosts,
    /// so links with `http` are requested with `https`.
    fn allowed_url(&self, mut url: Url) -> Result<Url, NotCopied> {
        if !is_listed(&self.copying.hosts, &url) {
            let host = url.host_str().unwrap_or_default();
            return Err(NotCopied::NotNow(format!("it redirects to {host}, which is not in --files-from")));
        }

        if !is_listed(&self.copying.private_hosts, &url) {
            // Both schemes are special, so this cannot fail.
            let _ = url.set_scheme("https");
        }
        url.set_fragment(None);
        Ok(url)
    }

    async fn request(&self, url: &Url) -> Result<Response<Incoming>, NotCopied> {
        let request = Request::get(url.as_str())
            .body(hongyan_http_client::full(Bytes::new()))
            .map_err(|_| NotCopied::Never("the link is malformed".into()))?;
        self.client.stream(request, SILENCE_TIMEOUT).await.map_err(|error| match error {
            Error::Forbidden(hongyan_http_client::Forbidden::Credentials) => {
                NotCopied::Never(error.to_string())
            }
            Error::Forbidden(_) => NotCopied::NotNow(format!("{error}. See --private-files-from")),
            _ => NotCopied::NotNow(error.to_string()),
        })
    }
}
