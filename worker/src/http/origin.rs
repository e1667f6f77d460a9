//! The origin that a client used, which differs from the request's behind a reverse proxy.
//!
//! Any client can send these headers. That is safe, because the result only goes back to the same
//! client, in a response that is never cached.

use crate::http::fields;

/// Prefers `Forwarded` (RFC 7239), then `X-Forwarded-*`, then the URL. Skips invalid values.
pub(crate) fn client_origin(url: &str, header: &dyn Fn(&str) -> Option<String>) -> String {
    // Each proxy appends its own entry, so the first one describes the client's request.
    let first_hop =
        |name: &str| Some(fields::split(&header(name)?, ',').first()?.to_ascii_lowercase());
    let forwarded = first_hop("forwarded").unwrap_or_default();
    let find = |name: &str, is_valid: fn(&str) -> bool| {
        let standard = fields::parameter(&forwarded, name);
        let candidates = [standard, first_hop(&format!("x-forwarded-{name}"))];
        candidates.into_iter().flatten().find(|value| is_valid(value))
    };
    let (own_scheme, rest) = url.split_once("://").unwrap_or(("http", url));
    let own_host = rest.split('/').next().unwrap_or_default();
    let scheme = find("proto", |scheme| matches!(scheme, "http" | "https"));
    let host = find("host", is_host);
    format!("{}://{}", scheme.as_deref().unwrap_or(own_scheme), host.as_deref().unwrap_or(own_host))
}

fn is_host(host: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b".-_:[]".contains(&byte);
    !host.is_empty() && host.bytes().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_origin_comes_from_the_first_valid_source() {
        for (headers, expected) in [
            ("", "http://inner:8787"),
            ("x-forwarded-proto: https, http", "https://inner:8787"),
            ("x-forwarded-host: a.test:8443, b.test", "http://a.test:8443"),
            ("forwarded: for=x; Proto=HTTPS;host=\"[::1]:9\", host=b.test", "https://[::1]:9"),
            ("forwarded: host=a.test\nx-forwarded-host: b.test", "http://a.test"),
            ("forwarded: host=\nx-forwarded-host: b.test", "http://b.test"),
            ("x-forwarded-host: a\"b\nx-forwarded-proto: ftp", "http://inner:8787"),
        ] {
            let header = |name: &str| {
                let mut values = headers.lines().filter_map(|line| line.split_once(": "));
                values.find(|(key, _)| *key == name).map(|(_, value)| value.to_owned())
            };
            assert_eq!(client_origin("http://inner:8787/api", &header), expected, "{headers}");
        }
    }
}
