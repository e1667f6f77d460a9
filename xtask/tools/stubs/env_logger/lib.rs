//! Replaces worker-build's `RUST_LOG` output. Its progress and its errors are printed as usual.

/// Installs no logger.
pub fn init() {}
