//! Where a request over plain HTTP is sent.

/// The HTTPS URL for a request. It always names one of the `domains`, of which there is at least one.
///
/// * `public_host`: the host of the node's configured URL, whose port is used.
/// * `host`, `target`: the header `Host` of the request, and its path and query.
pub fn location(
    domains: &[String],
    public_host: Option<&str>,
    host: Option<&str>,
    target: Option<&str>,
) -> String {
    let name = host.and_then(|host| host.split(':').next());
    let is_requested = |domain: &&String| name.is_some_and(|name| name.eq_ignore_ascii_case(domain));
    let domain = domains.iter().find(is_requested).unwrap_or(&domains[0]);

    let port = public_host.and_then(|host| host.rfind(':').map(|at| &host[at..])).unwrap_or_default();
    let target = target.filter(|target| target.starts_with('/') && target.is_ascii()).unwrap_or("/");
    format!("https://{domain}{port}{target}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_redirect_keeps_a_known_name_and_never_leads_to_another_site() {
        let domains = ["a.example", "b.example"].map(String::from);
        let to = |host, target| location(&domains, None, Some(host), Some(target));

        assert_eq!(to("B.example:80", "/chat?x=1"), "https://b.example/chat?x=1");
        assert_eq!(to("other.example", "/"), "https://a.example/");
        assert_eq!(to("a.example", "@other.example"), "https://a.example/");
    }

    #[test]
    fn a_redirect_uses_the_public_port() {
        let domains = ["a.example".to_owned()];
        assert_eq!(location(&domains, Some("a.example:8443"), None, None), "https://a.example:8443/");
        assert_eq!(location(&domains, Some("a.example"), None, None), "https://a.example/");
    }
}
