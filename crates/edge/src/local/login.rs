//! The login by name, for local mode.
//!
//! Anybody can log in as any user, so the configuration must enable this login, which requires a loopback
//! address. The login accepts only requests from this machine, to a loopback name, from the node's own page.
//! Pages of other hosts in the same browser cannot use it, even if their host name resolves to this machine
//! (DNS rebinding). Requests that a reverse proxy has forwarded are refused, because they can come from
//! anywhere.

use crate::{
    Edge,
    address::ClientAddress,
    local::guide::{self, Language},
    protocol::errors::{ClientError, Code},
};
use axum::{
    Json,
    body::Bytes,
    extract::State,
    http::{HeaderMap, Version, header},
    response::{IntoResponse, Response},
};
use hongyan_core::{
    model::UserKey,
    read,
    replica::{Answer, Request},
    token::{self, Claims},
};
use hongyan_support::listen::is_loopback_host;
use serde::Deserialize;
use serde_json::json;
use std::{
    net::IpAddr,
    sync::{Arc, Once},
};

/// Maximum number of users in the list.
const MAX_USERS: usize = 200;

/// `GET /v1/mode`: tells a page how its user can log in.
pub async fn mode(
    State(edge): State<Arc<Edge>>,
    ClientAddress(address): ClientAddress,
    version: Version,
    headers: HeaderMap,
) -> Response {
    let providers = edge.features.sign_in.providers();
    if check(&edge, address, version, &headers).is_err() {
        let proxy = edge.config.dev_login_on() && is_forwarded(version, &headers);
        return Json(json!({ "dev_login": false, "proxy": proxy, "providers": providers })).into_response();
    }
    let app = first_app(&edge).map_or_default(|(key, _)| key.to_string());
    Json(json!({ "dev_login": true, "app": app, "providers": providers })).into_response()
}

#[derive(Deserialize)]
struct Login {
    name: String,
}

/// `POST /v1/dev/login`: registers the user with this name, and returns a token.
pub async fn login(
    State(edge): State<Arc<Edge>>,
    ClientAddress(address): ClientAddress,
    version: Version,
    headers: HeaderMap,
    body: Bytes,
) -> Result<Response, ClientError> {
    check(&edge, address, version, &headers)?;
    let Login { name } = serde_json::from_slice(&body)
        .map_err(|_| ClientError::new(Code::BadFrame, "the body must be {\"name\":\"…\"}"))?;
    let name = name.trim();
    let id = name.to_lowercase();

    let (app, secret) = first_app(&edge).ok_or_else(|| {
        ClientError::new(Code::NotFound, "there is no app; create one with `hongyan app create`")
    })?;
    let user = UserKey::new(&app, &id).map_err(|bad| ClientError::field("the name", bad))?;

    edge.hub.register(&user, Some(name.into()), None).await?;
    if edge.config.sample_group_on() {
        let languages = headers.get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());
        let is_chinese = languages.is_some_and(|languages| languages.starts_with("zh"));
        let language = if is_chinese { Language::Chinese } else { Language::English };
        guide::add_member(&edge.hub, &user, name, language).await;
    }

    let issued = edge.hub.issue_token(&user).await?.issued;
    let token = token::issue(&secret, &Claims { user, issued, expires: None });
    Ok(Json(json!({ "userId": id, "name": name, "token": token })).into_response())
}

/// `GET /v1/dev/users`: lists the users, and whether they are online.
pub async fn users(
    State(edge): State<Arc<Edge>>,
    ClientAddress(address): ClientAddress,
    version: Version,
    headers: HeaderMap,
) -> Result<Response, ClientError> {
    check(&edge, address, version, &headers)?;
    let Some((app, _)) = first_app(&edge) else { return Ok(Json(json!({ "users": [] })).into_response()) };

    let profiles = edge.hub.read(move |view| {
        let profile = |user: UserKey| read::profile(view, &user).map(|profile| (user, profile));
        read::users(view, &app, "", MAX_USERS)?.into_iter().map(profile).collect::<Result<Vec<_>, _>>()
    });
    let profiles = profiles.await?;

    let mut online = Vec::new();
    if let Some((first, _)) = profiles.first() {
        let all = profiles.iter().map(|(user, _)| user.clone()).collect();
        if let Ok(Answer::Online(users)) = edge.hub.call(first.clone(), Request::Online(all)).await {
            online = users;
        }
    }

    let user = |(user, profile): &(UserKey, read::Profile)| {
        let online = online.iter().any(|id| **id == *user.id());
        json!({ "id": user.id(), "name": &*profile.name, "portrait": &*profile.portrait, "online": online })
    };
    Ok(Json(json!({ "users": profiles.iter().map(user).collect::<Vec<_>>() })).into_response())
}

/// Checks that the login is enabled and that the request comes from the node's own page.
fn check(edge: &Edge, address: IpAddr, version: Version, headers: &HeaderMap) -> Result<(), ClientError> {
    let disabled =
        || ClientError::new(Code::NotFound, "the login by name is disabled; open the page with a token");
    if !edge.config.dev_login_on() {
        return Err(disabled());
    }

    if is_forwarded(version, headers) {
        static WARN: Once = Once::new();
        WARN.call_once(|| {
            tracing::warn!(
                "a login by name was refused, because it came through a reverse proxy. To serve other \
                 machines, add an app to a configuration file and set dev_login = false"
            );
        });
        return Err(ClientError::new(
            Code::NotAllowed,
            "the login by name does not work through a reverse proxy; scripts can use `hongyan token`",
        ));
    }

    if is_own_page(address, headers) { Ok(()) } else { Err(disabled()) }
}

/// Whether a reverse proxy has forwarded the request. By default, nginx adds no header that names the client.
/// But it never passes on `Connection: keep-alive`, which every browser sends with HTTP/1.1.
fn is_forwarded(version: Version, headers: &HeaderMap) -> bool {
    const PROXY_HEADERS: [&str; 6] =
        ["forwarded", "via", "x-real-ip", "x-client-ip", "cf-connecting-ip", "true-client-ip"];
    let is_proxy_header = |name: &str| name.starts_with("x-forwarded") || PROXY_HEADERS.contains(&name);
    let has_proxy_header = headers.keys().any(|name| is_proxy_header(name.as_str()));

    let connection = headers.get(header::CONNECTION);
    let is_kept_alive = connection.is_some_and(|value| value.as_bytes().eq_ignore_ascii_case(b"keep-alive"));
    has_proxy_header || version < Version::HTTP_2 && !is_kept_alive
}

/// The key and the secret of the app for logins by name: the first enabled one, by key.
pub(crate) fn first_app(edge: &Edge) -> Option<(Arc<str>, Arc<str>)> {
    let apps = edge.apps.now();
    let app = apps.iter().filter(|app| !app.disabled).min_by(|a, b| a.key.cmp(&b.key))?;
    Some((app.key.clone(), app.secret.reveal().clone()))
}

/// Whether a request comes from this machine, to a loopback name, and not from a page of another host.
fn is_own_page(address: IpAddr, headers: &HeaderMap) -> bool {
    let text = |name| headers.get(name).and_then(|value: &header::HeaderValue| value.to_str().ok());
    let Some(host) = text(header::HOST) else { return false };
    let is_same_origin = text(header::ORIGIN)
        .is_none_or(|origin| origin.split_once("://").is_some_and(|(_, origin_host)| origin_host == host));
    address.to_canonical().is_loopback() && is_loopback_host(host) && is_same_origin
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(pairs: &[(&'static str, &'static str)]) -> HeaderMap {
        pairs
            .iter()
            .map(|(name, value)| (name.parse::<header::HeaderName>().unwrap(), value.parse().unwrap()))
            .collect()
    }

    #[test]
    fn forwarded_requests_are_recognised() {
        let browser = ("connection", "Keep-Alive");
        let is_forwarded_with = |pairs: &[_]| is_forwarded(Version::HTTP_11, &headers(pairs));
        assert!(!is_forwarded_with(&[browser]));
        assert!(!is_forwarded(Version::HTTP_2, &headers(&[])));

        for proxy in [
            ("forwarded", "for=192.0.2.1"),
            ("x-forwarded-proto", "https"),
            ("via", "1.1 proxy"),
            ("x-real-ip", "192.0.2.1"),
        ] {
            assert!(is_forwarded_with(&[browser, proxy]), "{proxy:?}");
            assert!(is_forwarded(Version::HTTP_2, &headers(&[proxy])), "{proxy:?}");
        }
        for connection in ["close", "upgrade"] {
            assert!(is_forwarded_with(&[("connection", connection)]), "{connection}");
        }
        assert!(is_forwarded_with(&[]), "nginx since 1.29.7");
    }

    #[test]
    fn only_the_nodes_own_page_on_this_machine_may_log_in_by_name() {
        let here: IpAddr = "127.0.0.1".parse().unwrap();
        for host in ["127.0.0.1:8080", "localhost:8080", "[::1]:8080", "localhost"] {
            assert!(is_own_page(here, &headers(&[("host", host)])), "{host}");
        }
        let own = [("host", "localhost:8080"), ("origin", "http://localhost:8080")];
        assert!(is_own_page(here, &headers(&own)));
        let foreign = [("host", "localhost:8080"), ("origin", "http://evil.example")];
        assert!(!is_own_page(here, &headers(&foreign)));
        assert!(!is_own_page(here, &headers(&[("host", "rebound.example:8080")])));
        assert!(!is_own_page("192.0.2.1".parse().unwrap(), &headers(&[("host", "localhost:8080")])));
        assert!(!is_own_page(here, &headers(&[])));
    }
}
