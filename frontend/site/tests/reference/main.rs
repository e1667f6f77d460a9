//! Keeps the generated sections of the manual in sync with the code.
//!
//! Run these tests with `UPDATE_GOLDEN=1` to rewrite the sections.

use std::fs;
use std::path::Path;

mod api;
mod colors;
mod examples;
mod layers;
mod limits;
mod markdown;
mod rules;
mod script;
mod shell;
mod source;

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
        // Replace the page atomically, because other tests read it concurrently.
        let temporary = path.with_extension("tmp");
        fs::write(&temporary, current).unwrap();
        fs::rename(temporary, path).unwrap();
    } else {
        assert!(stored == current, "docs/{page} is stale: run this test with UPDATE_GOLDEN=1");
    }
}

#[test]
fn the_api_reference_is_current() {
    assert_current("http-api.md", &[("api", api::reference())]);
}

#[test]
fn the_script_reference_is_current() {
    let sections = [
        ("examples", script::examples()),
        ("crash_points", script::crash_points()),
        ("messages", script::messages()),
    ];
    assert_current("script-language.md", &sections);
}

#[test]
fn the_rules_and_invariants_are_current() {
    let sections = [
        ("rules", rules::rules()),
        ("invariants", rules::invariants()),
        ("coverage", rules::coverage()),
    ];
    assert_current("rules-and-invariants.md", &sections);
}

#[test]
fn the_limits_are_current() {
    let sections = [
        ("labs", limits::labs()),
        ("settings", limits::settings()),
        ("requests", limits::requests()),
        ("objects", limits::objects()),
        ("rooms", limits::rooms()),
        ("plans", limits::plans()),
        ("sandbox", limits::sandbox()),
    ];
    assert_current("limits.md", &sections);
}
