//! Keeps the generated sections of the manual in sync with the code.
//!
//! Run these tests with `UPDATE_GOLDEN=1` to rewrite the sections.

use std::fs;
use std::path::Path;

#[path = "reference/api.rs"]
mod api;

/// Compares the named sections of a page in `docs/` with their generated Markdown.
fn assert_current(page: &str, sections: &[(&str, String)]) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs").join(page);
    let stored = fs::read_to_string(&path).unwrap();
    let mut current = stored.clone();
    for (name, markdown) in sections {
        let marker = format!("<!-- generated: {name} -->");
        let start = current.find(&marker).expect(&marker) + marker.len();
        let end = start + current[start..].find("<!-- end generated -->").expect("an end marker");
        current.replace_range(start..end, &format!("\n\n{}\n\n", markdown.trim()));
    }
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        fs::write(path, current).unwrap();
    } else {
        assert!(stored == current, "docs/{page} is stale: run this test with UPDATE_GOLDEN=1");
    }
}

#[test]
fn the_api_reference_is_current() {
    assert_current("http-api.md", &[("api", api::reference())]);
}
