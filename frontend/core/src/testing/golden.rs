//! Keeps a generated file equal to what the code produces.

use std::path::Path;
use std::{env, fs};

/// `file` is relative to the crate. With `UPDATE_GOLDEN` set, this writes it.
#[track_caller]
pub(crate) fn assert_current(file: &str, text: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    let is_current = fs::read_to_string(&path).is_ok_and(|stored| stored == text);
    if !is_current {
        let may_write = env::var_os("UPDATE_GOLDEN").is_some();
        assert!(may_write, "{file} is outdated: run with UPDATE_GOLDEN=1, and read the diff");
        fs::write(path, text).unwrap();
    }
}
