//! Blocking HTTP requests to a node on this machine, for commands and the load generator.

use crate::Error;
use bytes::Bytes;
use http::{Request, header, request};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use sha1::{Digest as _, Sha1};
use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    time::{Duration, SystemTime, UNIX_EPOCH},
};

const TIMEOUT: Duration = Duration::from_secs(5);
/// Largest response in bytes. A page of an export has several megabytes.
const MAX_RESPONSE: usize = 256 << 20;

/// A response.
#[derive(Debug)]
pub struct Response {
    /// HTTP status.
    pub status: u16,
    /// The body.
    pub body: String,
}

/// The address to connect to a local server that listens on `listen`: loopback instead of `0.0.0.0` or
/// `[::]`.
pub fn connect_address(listen: SocketAddr) -> SocketAddr {
    let ip = match listen.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(ip) if ip.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, listen.port())
}

/// Sends a `GET` request.
///
/// # Errors
/// If there is no valid response within five seconds.
pub fn get(address: SocketAddr, path: &str) -> io::Result<Response> {
    send_within(Some(TIMEOUT), Request::get(format!("http://{address}{path}")), Bytes::new())
}

/// Sends a `POST` request with a form.
pub fn post(
    address: SocketAddr,
    path: &str,
    headers: &[(&str, &str)],
    form: &[(&str, &str)],
) -> io::Result<Response> {
    post_within(Some(TIMEOUT), address, path, headers, form)
}

/// Like [`post`], but waits longer for the response. `None`: as long as the connection exists.
pub fn post_within(
    timeout: Option<Duration>,
    address: SocketAddr,
    path: &str,
    headers: &[(&str, &str)],
    form: &[(&str, &str)],
) -> io::Result<Response> {
    let field = |&(name, value): &(&str, &str)| format!("{name}={}", percent_encode(value));
    let body = form.iter().map(field).collect::<Vec<_>>().join("&");
    let mut request = Request::post(format!("http://{address}{path}"))
        .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
        .header(header::CONTENT_LENGTH, body.len());
    for &(name, value) in headers {
        request = request.header(name, value);
    }
    send_within(timeout, request, body.into())
}

/// Calls the server API as the app with this key and secret.
pub fn call(
    address: SocketAddr,
    (key, secret): (&str, &str),
    path: &str,
    form: &[(&str, &str)],
) -> io::Result<Response> {
    let mut random = [0_u8; 8];
    getrandom::fill(&mut random).map_err(io::Error::other)?;
    let nonce = u64::from_ne_bytes(random).to_string();
    let now = SystemTime::now().duration_since(UNIX_EPOCH).map_err(io::Error::other)?;
    let timestamp = now.as_millis().to_string();
    let signature = signature(secret, &nonce, &timestamp);
    let headers = [("App-Key", key), ("Nonce", &nonce), ("Timestamp", &timestamp), ("Signature", &signature)];
    post(address, path, &headers, form)
}

/// The signature of the server API: hexadecimal SHA-1 of the concatenated secret, nonce and timestamp.
fn signature(secret: &str, nonce: &str, timestamp: &str) -> String {
    let digest = Sha1::new().chain_update(secret).chain_update(nonce).chain_update(timestamp).finalize();
    hex::encode(digest)
}

fn send_within(timeout: Option<Duration>, request: request::Builder, body: Bytes) -> io::Result<Response> {
    let request = request.header(header::CONNECTION, "close").body(body).map_err(io::Error::other)?;
    let response = crate::send_blocking(request, timeout.unwrap_or(Duration::MAX), MAX_RESPONSE)
        .map_err(io::Error::other)?;
    let body = String::from_utf8_lossy(response.body()).into_owned();
    Ok(Response { status: response.status().as_u16(), body })
}

/// Whether a request has failed after the connection was made, so that the server may have received it.
pub fn was_connected(error: &io::Error) -> bool {
    let error = error.get_ref().and_then(|error| error.downcast_ref::<Error>());
    matches!(error, Some(Error::Timeout(_) | Error::TooLarge(_) | Error::Transport(_)))
}

/// Encodes a value of an `application/x-www-form-urlencoded` body.
pub fn percent_encode(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');
    utf8_percent_encode(text, ESCAPED).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends a request to a server that writes `answer` and closes the connection.
    fn answered_with(answer: &'static str) -> io::Result<Response> {
        use std::io::{BufRead as _, BufReader, Write as _};
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert!(BufReader::new(&stream).lines().map_while(Result::ok).any(|line| line.is_empty()));
            stream.write_all(answer.as_bytes()).unwrap();
        });
        get(address, "/")
    }

    #[test]
    fn only_http_responses_are_parsed() {
        let response =
            answered_with("HTTP/1.1 503 Service Unavailable\r\nA: b\r\n\r\ndraining\r\n\r\nx").unwrap();
        assert_eq!((response.status, response.body.as_str()), (503, "draining\r\n\r\nx"));
        assert!(answered_with("SSH-2.0-x\r\n\r\n").is_err());
        assert!(answered_with("").is_err());
    }

    #[test]
    fn the_signature_matches_a_known_value() {
        assert_eq!(
            signature("s3cr3t-example", "14314", "1700000000"),
            "60d37e517e914040b7a60632692ef15dfd7bcd0c"
        );
    }

    #[test]
    fn form_values_are_percent_encoded() {
        assert_eq!(percent_encode("Ann & 雁"), "Ann%20%26%20%E9%9B%81");
    }

    #[test]
    fn unspecified_addresses_are_reached_over_loopback() {
        assert_eq!(connect_address("0.0.0.0:1".parse().unwrap()).to_string(), "127.0.0.1:1");
        assert_eq!(connect_address("[::]:1".parse().unwrap()).to_string(), "[::1]:1");
        assert_eq!(connect_address("192.0.2.1:1".parse().unwrap()).to_string(), "192.0.2.1:1");
    }
}
