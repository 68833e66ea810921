//! Which proxy a request uses, according to `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY`.
//!
//! Invariants: a request whose proxy is invalid fails, and never goes out directly. Errors do not contain the
//! value of a variable, which can have a password.

use crate::{Options, address};
use http::{Uri, uri::Scheme};
use hyper_util::client::proxy::matcher::{Intercept, Matcher};

/// The variables for a scheme. The first one that is not empty applies.
const HTTP: [&str; 4] = ["HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy"];
const HTTPS: [&str; 4] = ["HTTPS_PROXY", "https_proxy", "ALL_PROXY", "all_proxy"];
const EXCEPTIONS: [&str; 2] = ["NO_PROXY", "no_proxy"];

/// The variable with this name has no usable URL.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "{0} must be a URL such as http://user:password@proxy.example.com:3128. Percent-encode special \
     characters in the password"
)]
pub(crate) struct InvalidProxy(&'static str);

type Proxy = Result<Option<Intercept>, InvalidProxy>;

pub(crate) struct Proxies {
    http: Proxy,
    https: Proxy,
    exceptions: Vec<Exception>,
}

impl Proxies {
    pub fn from_env() -> Self {
        Self::new(|name| std::env::var_os(name).map(|value| value.to_string_lossy().into_owned()))
    }

    fn new(variable: impl Fn(&str) -> Option<String>) -> Self {
        // The name and the value of the first variable that is not empty.
        let first = |names: &[&'static str]| {
            names
                .iter()
                .find_map(|name| Some((*name, variable(name).filter(|text| !text.trim().is_empty())?)))
        };
        let proxy =
            |names| first(names).map(|(name, url)| parse(url.trim()).ok_or(InvalidProxy(name))).transpose();

        let (_, exceptions) = first(&EXCEPTIONS).unwrap_or_default();
        let exceptions = exceptions.split([',', ';', ' ', '\t', '\n']).filter(|entry| !entry.is_empty());
        Self {
            http: proxy(&HTTP),
            https: proxy(&HTTPS),
            exceptions: exceptions.map(Exception::parse).collect(),
        }
    }

    /// One sentence for each invalid variable that is in effect.
    pub fn problems(&self) -> Vec<String> {
        let invalid = [&self.http, &self.https].into_iter().filter_map(|proxy| proxy.as_ref().err());
        let mut problems: Vec<_> = invalid.map(ToString::to_string).collect();
        problems.dedup();
        problems
    }

    /// The proxy for `url`. `None` if it is reached directly.
    pub fn select(&self, url: &Uri) -> Result<Option<&Intercept>, InvalidProxy> {
        if address::is_loopback(url) || self.exceptions.iter().any(|exception| exception.covers(url)) {
            return Ok(None);
        }
        let proxy = if address::is_https(url) { &self.https } else { &self.http };
        proxy.as_ref().map(Option::as_ref).map_err(|invalid| *invalid)
    }
}

fn parse(url: &str) -> Option<Intercept> {
    // These characters end the password, so a part of it would be taken for the host.
    let (credentials, _) =
        url.split_once("://").map_or(url, |(_, rest)| rest).rsplit_once('@').unwrap_or_default();
    if credentials.contains(['/', '?', '#', '@']) {
        return None;
    }
    // The matcher is the only way to the library's parser. Without exceptions, it returns the proxy for any
    // URL.
    let proxy = Matcher::builder().all(url).build_lossy().intercept(&Uri::from_static("http://any/"))?;
    let is_http = proxy.uri().scheme() == Some(&Scheme::HTTP);
    (is_http && address::check_url(proxy.uri(), &Options::default()).is_ok()).then_some(proxy)
}

/// The host of an entry of `NO_PROXY`, and its port if it has one.
fn split_port(entry: &str) -> (&str, Option<u16>) {
    let Some((host, port)) = entry.rsplit_once(':') else { return (entry, None) };
    let is_bare_ipv6 = host.contains(':') && !host.ends_with(']');
    match port.parse() {
        Ok(port) if !is_bare_ipv6 => (host, Some(port)),
        _ => (entry, None),
    }
}

/// An entry of `NO_PROXY`. The library knows neither ports nor `*.`.
struct Exception {
    /// Intercepts all hosts but those of the entry.
    others: Matcher,
    /// `None`: all ports.
    port: Option<u16>,
}

impl Exception {
    fn parse(entry: &str) -> Self {
        let (host, port) = split_port(entry);
        let host = if host == "*" { host } else { host.trim_matches(['*', '[', ']']) };
        Self { others: Matcher::builder().all("http://any").no(host).build_lossy(), port }
    }

    fn covers(&self, url: &Uri) -> bool {
        self.others.intercept(url).is_none() && self.port.is_none_or(|port| port == address::port(url))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn proxies(variables: &[(&str, &str)]) -> Proxies {
        Proxies::new(|name| variables.iter().find(|(is, _)| *is == name).map(|(_, value)| (*value).into()))
    }

    /// The host and port of the proxy.
    fn selected(variables: &[(&str, &str)], url: &str) -> Result<Option<String>, InvalidProxy> {
        let name = |proxy: &Intercept| proxy.uri().authority().unwrap().to_string();
        proxies(variables).select(&url.parse().unwrap()).map(|proxy| proxy.map(name))
    }

    #[test]
    fn the_first_variable_of_a_scheme_that_is_not_empty_applies() {
        let variables =
            [("HTTPS_PROXY", ""), ("https_proxy", " http://bo:p%40ss@a:1/ "), ("ALL_PROXY", "b:2")];
        assert_eq!(selected(&variables, "https://shop.test"), Ok(Some("a:1".into())));
        assert_eq!(selected(&variables, "http://shop.test"), Ok(Some("b:2".into())));
        assert_eq!(selected(&variables, "http://localhost"), Ok(None));
        assert_eq!(proxies(&variables).problems(), [""; 0]);
    }

    #[test]
    fn an_invalid_proxy_is_an_error_for_its_requests_only() {
        for url in [
            "http://bo:pa^ss@a:1",
            "http://bo:p@ss@a:1",
            "http://bo:12/ss@a:1",
            "http://bo:12#ss@a:1",
            "http://a:port",
            "\"http://a:1\"",
            "https://a:1",
            "socks5://a:1",
            "htp://a:1",
        ] {
            let variables = [("HTTPS_PROXY", url), ("ALL_PROXY", "b:2"), ("NO_PROXY", "corp.test")];
            assert_eq!(selected(&variables, "https://shop.test"), Err(InvalidProxy("HTTPS_PROXY")), "{url}");
            assert_eq!(selected(&variables, "https://corp.test"), Ok(None));
            assert_eq!(selected(&variables, "http://shop.test"), Ok(Some("b:2".into())));
            assert_eq!(proxies(&variables).problems().len(), 1);
        }
    }

    #[test]
    fn exceptions_are_read_in_the_forms_of_other_programs() {
        for (exceptions, url, is_direct) in [
            ("*.corp.test", "https://a.b.corp.test", true),
            ("*.corp.test", "https://corp.test", true),
            ("*.corp.test", "https://notcorp.test", false),
            (".Corp.test.", "https://A.CORP.test.", true),
            ("a.test b.test;c.test,, d.test", "https://c.test", true),
            (",.", "https://a.test", false),
            ("corp.test:8443", "https://corp.test:8443", true),
            ("corp.test:8443", "https://corp.test", false),
            ("corp.test:443", "https://corp.test", true),
            ("*", "https://192.0.2.1", true),
            ("192.0.2.0/24", "https://192.0.2.1", true),
            ("192.0.2.1:443", "https://192.0.2.1", true),
            ("2.1", "https://192.0.2.1", false),
            ("2001:db8::1", "https://[2001:db8::1]", true),
            ("[2001:db8::1]:443", "https://[2001:db8::1]", true),
            ("2001:db8::/32", "https://[2001:db9::1]", false),
        ] {
            let proxy = selected(&[("HTTPS_PROXY", "a:1"), ("no_proxy", exceptions)], url).unwrap();
            assert_eq!(proxy.is_none(), is_direct, "{exceptions} {url}");
        }
    }
}
