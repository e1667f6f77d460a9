//! Shipping a build: the npm package, its Git branch, and deployment to Cloudflare.

pub(crate) mod branch;
pub(crate) mod deploy;
pub(crate) mod package;
