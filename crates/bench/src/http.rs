//! A minimal HTTP client for the local node.
//!
//! It uses HTTP/1.0, so responses are not chunked and end when the connection is closed.

use sha1::{Digest as _, Sha1};
use std::{
    io::{self, Read as _, Write as _},
    net::{SocketAddr, TcpStream},
    time::{Duration, SystemTime, UNIX_EPOCH},
};

const TIMEOUT: Duration = Duration::from_secs(5);
/// Largest response in bytes.
const MAX_RESPONSE: u64 = 1 << 20;

/// A response.
#[derive(Debug)]
pub(super) struct Response {
    /// HTTP status.
    pub(super) status: u16,
    /// The body.
    pub(super) body: String,
}

/// Sends a `GET` request.
///
/// # Errors
/// If there is no valid response within five seconds.
pub(super) fn get(address: SocketAddr, path: &str) -> io::Result<Response> {
    send_within(Some(TIMEOUT), address, &format!("GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n"))
}

/// Sends a `POST` request with a form.
///
/// # Errors
/// See [`get`].
pub(super) fn post(
    address: SocketAddr,
    path: &str,
    headers: &[(&str, &str)],
    form: &[(&str, &str)],
) -> io::Result<Response> {
    post_within(Some(TIMEOUT), address, path, headers, form)
}

/// Like [`post`], but waits longer for the response. `None`: as long as the connection exists.
pub(super) fn post_within(
    timeout: Option<Duration>,
    address: SocketAddr,
    path: &str,
    headers: &[(&str, &str)],
    form: &[(&str, &str)],
) -> io::Result<Response> {
    let field = |&(name, value): &(&str, &str)| format!("{name}={}", percent_encode(value));
    let body = form.iter().map(field).collect::<Vec<_>>().join("&");
    let headers: String = headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
    send_within(
        timeout,
        address,
        &format!(
            "POST {path} HTTP/1.0\r\nHost: {address}\r\n{headers}Content-Type: application/x-www-form-urlencoded\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        ),
    )
}

/// Calls the server API.
///
/// * `app`: app key and secret.
///
/// # Errors
/// See [`get`].
pub(super) fn call(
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
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn send_within(timeout: Option<Duration>, address: SocketAddr, request: &str) -> io::Result<Response> {
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(timeout)?;
    stream.set_write_timeout(Some(TIMEOUT))?;
    stream.write_all(request.as_bytes())?;
    let mut bytes = Vec::new();
    stream.take(MAX_RESPONSE).read_to_end(&mut bytes)?;
    parse(&String::from_utf8_lossy(&bytes))
        .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, "the response is not HTTP"))
}

fn parse(text: &str) -> Option<Response> {
    let (head, body) = text.split_once("\r\n\r\n")?;
    let status = head.strip_prefix("HTTP/1.")?.split(' ').nth(1)?.parse().ok()?;
    Some(Response { status, body: body.to_owned() })
}

/// Encodes a value of an `application/x-www-form-urlencoded` body.
pub(super) fn percent_encode(text: &str) -> String {
    text.bytes()
        .map(|byte| match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' | b'.' => char::from(byte).to_string(),
            _ => format!("%{byte:02X}"),
        })
        .collect()
}
