//! Downloads a page or a picture: with HTTPS on port 443, after at most three redirects, and up to a size.
//!
//! A request has no cookies, no credentials and nothing about its user. The caller limits the time.

use crate::{TIMEOUT, metrics::Failure};
use bytes::Bytes;
use flate2::read::GzDecoder;
use hongyan_http_client::{
    Client, Error, Incoming, full,
    http::{HeaderName, Request, Response, StatusCode, Uri, header},
};
use http_body_util::BodyExt as _;
use std::io::Read as _;
use url::{Position, Url};

const MAX_REDIRECTS: usize = 3;
/// The most bytes of a response that are used, both before and after unpacking.
const MAX_BYTES: usize = 512 << 10;

/// Sites give their previews to agents that call themselves a bot. The default would tell the version.
const USER_AGENT: &str = "Mozilla/5.0 (compatible; HongyanBot; link preview)";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Wanted {
    /// HTML. The beginning of a larger page is enough.
    Page,
    /// A whole picture.
    Picture,
}

impl Wanted {
    const fn accept(self) -> &'static str {
        match self {
            Self::Page => "text/html,application/xhtml+xml",
            Self::Picture => "image/jpeg,image/png,image/webp,image/gif",
        }
    }

    /// Pictures often have a wrong type, so their bytes decide.
    fn takes(self, content_type: &str) -> bool {
        self == Self::Picture || self.accept().split(',').any(|name| content_type.starts_with(name))
    }
}

pub struct Download {
    /// The URL after redirects.
    pub url: Url,
    /// The header, in lower case.
    pub content_type: String,
    pub bytes: Vec<u8>,
}

/// What to request for a URL. The client checks its address.
pub fn target(url: &Url) -> Result<Uri, Failure> {
    let has_credentials = !url.username().is_empty() || url.password().is_some();
    if url.scheme() != "https" || url.port_or_known_default() != Some(443) || has_credentials {
        return Err(Failure::Forbidden);
    }
    url[..Position::AfterQuery].parse().map_err(|_| Failure::Forbidden)
}

pub async fn download(client: &Client, mut url: Url, wanted: Wanted) -> Result<Download, Failure> {
    for _ in 0..=MAX_REDIRECTS {
        let response = get(client, &url, wanted).await?;
        if !response.status().is_redirection() {
            return read(response, url, wanted).await;
        }

        let location = response.headers().get(header::LOCATION).ok_or(Failure::Unusable)?;
        url = url.join(&String::from_utf8_lossy(location.as_bytes())).map_err(|_| Failure::Unusable)?;
    }
    Err(Failure::Unusable)
}

async fn get(client: &Client, url: &Url, wanted: Wanted) -> Result<Response<Incoming>, Failure> {
    let request = Request::get(target(url)?)
        .header(header::USER_AGENT, USER_AGENT)
        .header(header::ACCEPT, wanted.accept())
        .header(header::ACCEPT_ENCODING, "gzip")
        .body(full(Bytes::new()))
        .map_err(|_| Failure::Forbidden)?;

    client.stream(request, TIMEOUT).await.map_err(|error| match error {
        Error::Forbidden(_) => Failure::Forbidden,
        Error::Connect(_) | Error::Timeout(_) | Error::TooLarge(_) | Error::Transport(_) => {
            Failure::Unreachable
        }
    })
}

async fn read(response: Response<Incoming>, url: Url, wanted: Wanted) -> Result<Download, Failure> {
    let content_type = lower_header(&response, header::CONTENT_TYPE);
    let encoding = lower_header(&response, header::CONTENT_ENCODING);
    if response.status() != StatusCode::OK || !wanted.takes(&content_type) {
        return Err(Failure::Unusable);
    }

    let mut body = response.into_body();
    let mut received = Vec::new();
    while received.len() <= MAX_BYTES
        && let Some(frame) = body.frame().await
    {
        let frame = frame.map_err(|_| Failure::Unreachable)?;
        received.extend_from_slice(frame.data_ref().map_or(&[], |data| &data[..]));
    }

    Ok(Download { url, content_type, bytes: unpack(received, &encoding, wanted)? })
}

fn lower_header(response: &Response<Incoming>, name: HeaderName) -> String {
    let value = response.headers().get(name);
    value.map_or_default(|value| String::from_utf8_lossy(value.as_bytes()).to_ascii_lowercase())
}

/// At most [`MAX_BYTES`] of a body with this `Content-Encoding`.
fn unpack(received: Vec<u8>, encoding: &str, wanted: Wanted) -> Result<Vec<u8>, Failure> {
    let (mut bytes, is_intact) = match encoding {
        "" | "identity" => (received, true),
        "gzip" | "x-gzip" => {
            let mut bytes = Vec::new();
            let result = GzDecoder::new(&received[..]).take(MAX_BYTES as u64 + 1).read_to_end(&mut bytes);
            (bytes, result.is_ok())
        }
        _ => return Err(Failure::Unusable),
    };

    let is_whole = is_intact && bytes.len() <= MAX_BYTES;
    if wanted == Wanted::Picture && !is_whole {
        return Err(Failure::Unusable);
    }
    bytes.truncate(MAX_BYTES);
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::{Compression, write::GzEncoder};
    use std::io::Write as _;

    fn target_of(link: &str) -> Result<String, Failure> {
        target(&link.parse().unwrap()).map(|uri| uri.to_string())
    }

    fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    }

    #[test]
    fn only_https_on_port_443_without_credentials_is_requested() {
        let links = [
            "http://a.example/",
            "http://a.example:443/",
            "https://a.example:8443/",
            "https://ann@a.example/",
            "https://:secret@a.example/",
            "file:///a",
        ];
        for link in links {
            assert_eq!(target_of(link), Err(Failure::Forbidden), "{link}");
        }
    }

    #[test]
    fn a_request_names_what_a_browser_would() {
        assert_eq!(target_of("https://A.example:443/b?c#d").unwrap(), "https://a.example/b?c");
        assert_eq!(target_of("https://bücher.example/ä").unwrap(), "https://xn--bcher-kva.example/%C3%A4");
        assert_eq!(target_of("https://0x7f.1/").unwrap(), "https://127.0.0.1/");
    }

    #[test]
    fn a_large_page_is_cut_and_a_large_picture_is_refused() {
        let large = vec![b'a'; 2 * MAX_BYTES];
        for (body, encoding) in [(gzip(&large), "gzip"), (large, "")] {
            assert_eq!(unpack(body.clone(), encoding, Wanted::Page).unwrap().len(), MAX_BYTES);
            assert_eq!(unpack(body, encoding, Wanted::Picture), Err(Failure::Unusable));
        }
        assert_eq!(unpack(gzip(b"small"), "gzip", Wanted::Picture).unwrap(), b"small");
    }
}
