//! Keeps other websites away from a local server, which a browser can reach on their behalf.
//!
//! Checking `Origin` stops cross-site requests. Checking `Host` stops DNS rebinding, in which a site
//! points its own name at this computer. A site cannot rebind an IP address or `localhost`.

use core::net::IpAddr;

use worker::Env;
use worker::worker_sys::web_sys::Request;

use crate::http::request::header;
use crate::problem::Problem;
use crate::runtime::settings::{self, Hosting};

pub(super) fn check(request: &Request, env: &Env) -> Result<(), Problem> {
    let hosting = settings::hosting(env);
    if hosting == Hosting::Cloudflare {
        return Ok(());
    }
    // The URL is no substitute for this header: the local runtime lets a client replace the URL.
    let host = header(request, "host")?.unwrap_or_default();
    let server = Server { hosting, public_url: settings::public_url(env) };
    server.check(&host.to_ascii_lowercase(), header(request, "origin")?.as_deref())
}

struct Server {
    hosting: Hosting,
    public_url: Option<String>,
}

impl Server {
    fn check(&self, host: &str, origin: Option<&str>) -> Result<(), Problem> {
        let name = host_name(host);
        let is_own_address = self.hosting == Hosting::Network && name.parse::<IpAddr>().is_ok();
        let is_public = self.public_url.as_deref().is_some_and(|url| host_name(url) == name);
        if !(is_loopback(name) || is_own_address || is_public) {
            return Err(Problem::ForeignHost(format!("for the host name {host:?}")));
        }
        let Some(origin) = origin else { return Ok(()) };
        let is_same_origin = origin.strip_prefix("http://") == Some(host);
        let is_public = self.public_url.as_deref() == Some(origin);
        if is_same_origin || is_public || is_loopback(host_name(origin)) {
            return Ok(());
        }
        Err(Problem::ForeignHost(format!("from a page at {origin:?}")))
    }
}

/// The name or address in an origin or a `Host` header.
fn host_name(origin: &str) -> &str {
    let host = origin.split_once("://").map_or(origin, |(_, host)| host);
    let name = match host.strip_prefix('[') {
        Some(ipv6) => ipv6.split(']').next(),
        None => host.split(':').next(),
    };
    name.unwrap_or_default()
}

fn is_loopback(name: &str) -> bool {
    name.rsplit('.').next() == Some("localhost")
        || name.parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_server_accepts_only_its_own_hosts_and_origins() {
        let servers = [
            Server { hosting: Hosting::Loopback, public_url: None },
            Server { hosting: Hosting::Network, public_url: None },
            Server { hosting: Hosting::Loopback, public_url: Some("https://lab.test".to_owned()) },
        ];
        for (host, origin, expected) in [
            ("127.0.0.1:8787", None, [true; 3]),
            ("[::1]:8787", Some("http://localhost:5173"), [true; 3]),
            ("app.localhost", Some("http://app.localhost"), [true; 3]),
            ("192.0.2.7:8787", Some("http://192.0.2.7:8787"), [false, true, false]),
            ("192.0.2.7:8787", Some("http://192.0.2.8:8787"), [false; 3]),
            ("lab.test:443", Some("https://lab.test"), [false, false, true]),
            ("127.0.0.1:8787", Some("https://lab.test"), [false, false, true]),
            ("127.0.0.1:8787", Some("https://localhost.other.test"), [false; 3]),
            ("127.0.0.1:8787", Some("null"), [false; 3]),
            ("other.test:8787", Some("http://other.test:8787"), [false; 3]),
            ("127.0.0.1.other.test", None, [false; 3]),
            ("", None, [false; 3]),
        ] {
            let accepted = servers.each_ref().map(|server| server.check(host, origin).is_ok());
            assert_eq!(accepted, expected, "{host} {origin:?}");
        }
    }
}
