//! The dependency gate: what the pure crates may depend on, as an allow-list.
//!
//! An allow-list and not `cargo tree --invert`: that passes for a misspelt name
//! and for crates nobody thought of. `--target all` looks at every platform, so
//! a dependency only for wasm is seen too.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

/// `serde` and what its derive needs at compile time.
const SERDE: &[&str] =
    &["serde", "serde_core", "serde_derive", "proc-macro2", "quote", "syn", "unicode-ident"];

/// `serde_json` and what it needs.
const SERDE_JSON: &[&str] = &["serde_json", "itoa", "memchr", "zmij"];

/// `strum`, which gives the words of enums, and what its derive needs at compile time.
const STRUM: &[&str] = &["strum", "strum_macros", "heck"];

/// Applies a `macro_rules!` macro as a derive. Compile time only.
const MACROS: &[&str] = &["macro_rules_attribute", "macro_rules_attribute-proc_macro", "pastey"];

fn tree(args: &[&str], format: &str) -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
    let cargo = std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned());
    let output = Command::new(cargo)
        .current_dir(root.expect("xtask is below the root"))
        .args(["tree", "--target", "all", "--prefix", "none", "--no-dedupe", "--format", format])
        .args(args)
        .output()
        .expect("cargo can be run");
    assert!(
        output.status.success(),
        "cargo tree failed: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    let lines = String::from_utf8_lossy(&output.stdout).into_owned();
    lines.lines().filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

fn dependencies(package: &str) -> BTreeSet<String> {
    let found = tree(&["--package", package, "--edges", "normal"], "{p}");
    found.iter().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

fn check(package: &str, allowed: &[&[&str]]) {
    let found = dependencies(package);
    assert!(found.contains(package), "cargo tree says nothing of {package}");
    let allowed: BTreeSet<String> =
        allowed.iter().flat_map(|names| names.iter()).map(|name| (*name).to_owned()).collect();
    let extra: Vec<&String> = found.difference(&allowed).collect();
    assert!(
        extra.is_empty(),
        "{package} now depends on {extra:?}. It is pure so that it can be model \
         checked and run anywhere; if the dependency is needed, argue it in the \
         commit and add it to the list here."
    );
}

#[test]
fn protocol_depends_on_serde_and_strum_alone() {
    check("protocol", &[&["protocol"], SERDE, SERDE_JSON, STRUM, MACROS]);
}

#[test]
fn search_adds_nothing() {
    check("search", &[&["search", "protocol"], SERDE, SERDE_JSON, STRUM, MACROS]);
}

#[test]
fn checker_depends_only_on_serde() {
    check("checker", &[&["checker"], SERDE, SERDE_JSON]);
}

#[test]
fn lessons_adds_the_distance_between_words_alone() {
    check("lessons", &[&["lessons", "protocol", "strsim"], SERDE, SERDE_JSON, STRUM, MACROS]);
}

/// What anybody may use, change and give away with ours.
const LICENSES: &[&str] = &[
    "MIT",
    "Apache-2.0",
    "Unicode-3.0",
    "Zlib",
    "Unlicense",
    "BSL-1.0",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "CC0-1.0",
    "Apache-2.0 WITH LLVM-exception",
];

/// Whether one of the choices, with all of its parts, is on the list.
fn is_free(license: &str) -> bool {
    let license = license.replace('/', " OR ").replace(['(', ')'], "");
    license.split(" AND ").all(|part| part.split(" OR ").any(|one| LICENSES.contains(&one.trim())))
}

#[test]
fn all_that_is_shipped_may_be() {
    let refused: Vec<_> = tree(&["--workspace"], "{p} | {l}")
        .into_iter()
        .filter(|package| package.split_once(" | ").is_none_or(|(_, license)| !is_free(license)))
        .collect();
    assert!(refused.is_empty(), "their licences are not on the list: {refused:?}");
}

#[test]
fn all_comes_from_crates_io() {
    let lock = include_str!("../../Cargo.lock");
    let sources: BTreeSet<_> = lock.lines().filter(|line| line.starts_with("source = ")).collect();
    let crates_io = r#"source = "registry+https://github.com/rust-lang/crates.io-index""#;
    assert_eq!(sources, [crates_io].into());
}
