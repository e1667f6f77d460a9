//! Replaces the HTTP client with which worker-build downloads missing tools.
//!
//! xtask supplies every tool, so a download is a mistake and fails. Without TLS, the build needs
//! neither OpenSSL nor pkg-config.

use std::io;

/// Stands in for the client, its builders, and its requests.
pub struct Agent;

impl Agent {
    pub fn config_builder() -> Self {
        Self
    }

    pub fn builder() -> Self {
        Self
    }

    pub fn tls_config(self, _: Self) -> Self {
        self
    }

    pub fn provider(self, _: tls::TlsProvider) -> Self {
        self
    }

    pub fn root_certs(self, _: tls::RootCerts) -> Self {
        self
    }

    pub fn build(self) -> Self {
        self
    }

    pub fn new_agent(self) -> Self {
        self
    }

    pub fn get(self, _url: &str) -> Self {
        self
    }

    pub fn call(self) -> io::Result<Response> {
        Err(io::Error::other(
            "this worker-build cannot download tools: run it through `cargo xtask`",
        ))
    }
}

/// Has no values, because every request fails.
pub enum Response {}

impl Response {
    pub fn body_mut(&mut self) -> &mut Self {
        self
    }

    pub fn as_reader(&mut self) -> io::Empty {
        match *self {}
    }
}

pub mod tls {
    pub use super::Agent as TlsConfig;

    pub enum TlsProvider {
        NativeTls,
    }

    pub enum RootCerts {
        PlatformVerifier,
    }
}
