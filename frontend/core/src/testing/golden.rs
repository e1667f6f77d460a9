//! Keeps a generated file equal to what the code produces.

use std::path::Path;

/// `file` is relative to the crate.
#[track_caller]
pub(crate) fn assert_current(file: &str, text: &str) {
    test_support::assert_current(Path::new(env!("CARGO_MANIFEST_DIR")).join(file), text);
}
