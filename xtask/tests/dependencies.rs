//! Checks the dependencies of the I/O-free crates, and the license and source of every crate.
//!
//! These tests use allowlists, because a denylist checked with `cargo tree --invert` would miss
//! misspelled names and unexpected crates. `--target all` includes wasm-only dependencies.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

/// `serde` and the compile-time dependencies of its derive macros.
const SERDE: &[&str] =
    &["serde", "serde_core", "serde_derive", "proc-macro2", "quote", "syn", "unicode-ident"];

/// `serde_json` and its dependencies.
const SERDE_JSON: &[&str] = &["serde_json", "itoa", "memchr", "zmij"];

/// `strum`, which converts enums to and from strings, and its compile-time dependencies.
const STRUM: &[&str] = &["strum", "strum_macros", "heck"];

/// Applies a `macro_rules!` macro as a derive. Compile time only.
const MACROS: &[&str] = &["macro_rules_attribute", "macro_rules_attribute-proc_macro", "pastey"];

/// A seeded generator. Without its optional features, it cannot reach a source of entropy.
const SPLITMIX: &[&str] = &["rand_xoshiro", "rand_core"];

/// The tables in which the search of a job stores its states. Their hasher needs no entropy.
const TABLES: &[&str] = &["indexmap", "equivalent", "hashbrown", "rustc-hash"];

fn tree(args: &[&str], format: &str) -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
    let cargo = std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned());
    let output = Command::new(cargo)
        .current_dir(root.expect("xtask is below the root"))
        .args(["tree", "--target", "all", "--prefix", "none", "--no-dedupe", "--format", format])
        .args(args)
        .output()
        .expect("cargo should start");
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
    assert!(found.contains(package), "cargo tree does not list {package}");
    let allowed: BTreeSet<String> =
        allowed.iter().flat_map(|names| names.iter()).map(|name| (*name).to_owned()).collect();
    let extra: Vec<&String> = found.difference(&allowed).collect();
    assert!(
        extra.is_empty(),
        "{package} now depends on {extra:?}. It does no I/O so that it can be model \
         checked and run anywhere; if the dependency is needed, justify it in the \
         commit and add it to the list here."
    );
}

#[test]
fn protocol_depends_only_on_serde_and_strum() {
    check("protocol", &[&["protocol", "sql"], SERDE, SERDE_JSON, STRUM, MACROS]);
}

/// Like [`check`], for a crate that may also have whatever `base` depends on.
fn check_beyond(base: &str, package: &str, allowed: &[&[&str]]) {
    let inherited = dependencies(base);
    let inherited = Vec::from_iter(inherited.iter().map(String::as_str));
    check(package, &[&[&inherited[..], &[package]], allowed].concat());
}

#[test]
fn the_model_checker_adds_no_dependencies_to_script() {
    check_beyond("script", "model-checker", &[]);
}

#[test]
fn room_adds_no_dependencies_to_protocol() {
    check("room", &[&["room", "protocol", "sql"], SERDE, SERDE_JSON, STRUM, MACROS]);
}

#[test]
fn checker_depends_only_on_serde_and_a_seeded_generator() {
    check("checker", &[&["checker"], SERDE, SERDE_JSON, SPLITMIX]);
}

#[test]
fn script_adds_only_tables_to_protocol_and_function() {
    check_beyond("function", "script", &[&["protocol"], SERDE_JSON, MACROS, TABLES]);
}

#[test]
fn the_compiler_adds_only_a_parser_and_strsim() {
    let found = tree(&["--package=function", "--depth=1", "--edges=normal"], "{p}");
    let is_allowed = |name: &str| {
        name.starts_with("oxc_") || ["function", "serde", "sql", "strum", "strsim"].contains(&name)
    };
    assert!(found.iter().all(|line| line.split(' ').next().is_some_and(is_allowed)), "{found:?}");
}

#[test]
fn sql_adds_only_a_parser() {
    check("sql", &[&["sql"], SERDE]);
    let found = tree(&["--package=sql", "--features=parser", "--edges=normal"], "{p}");
    let allowed = [&["sql", "sqlparser", "log"], SERDE].concat();
    let is_allowed = |line: &String| line.split(' ').next().is_some_and(|it| allowed.contains(&it));
    assert!(found.iter().all(is_allowed), "{found:?}");
}

#[test]
fn the_interpreter_needs_no_parser() {
    let found = tree(&["--package=function", "--no-default-features", "--edges=normal"], "{p}");
    let allowed = [&["function", "sql"], SERDE, STRUM].concat();
    let is_allowed = |line: &String| line.split(' ').next().is_some_and(|it| allowed.contains(&it));
    assert!(found.iter().all(is_allowed), "{found:?}");
}

#[test]
fn lessons_adds_no_dependencies_to_script() {
    check_beyond("script", "lessons", &[]);
}

#[test]
fn the_front_ends_core_adds_only_a_url_decoder_and_a_diff() {
    let own =
        &["form_urlencoded", "lessons", "model-checker", "percent-encoding", "room", "similar"];
    check_beyond("script", "frontend-core", &[own]);
}

/// One different feature of `syn` makes cargo compile it and every derive macro a second time.
#[test]
fn xtask_shares_its_macros_with_the_workspace() {
    let fullest_syn = |selection: &str| {
        let found = tree(&[selection, "--edges", "normal,build"], "{p} {f}");
        found.into_iter().filter(|line| line.starts_with("syn ")).max_by_key(String::len)
    };
    let own = fullest_syn("--package=xtask").expect("xtask depends on syn");
    assert_eq!(Some(own), fullest_syn("--workspace"), "update xtask's build dependencies");
}

/// Permissive licenses that allow use, modification and redistribution with this project.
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

/// Whether every `AND` term of an SPDX expression has an allowed `OR` alternative.
fn is_allowed(license: &str) -> bool {
    let license = license.replace('/', " OR ").replace(['(', ')'], "");
    license.split(" AND ").all(|part| part.split(" OR ").any(|id| LICENSES.contains(&id.trim())))
}

#[test]
fn every_dependency_has_an_allowed_license() {
    let rejected: Vec<_> = tree(&["--workspace"], "{p} | {l}")
        .into_iter()
        .filter(|line| line.split_once(" | ").is_none_or(|(_, license)| !is_allowed(license)))
        .collect();
    assert!(rejected.is_empty(), "licenses not on the allowlist: {rejected:?}");
}

#[test]
fn every_dependency_comes_from_crates_io() {
    let lock = include_str!("../../Cargo.lock");
    let sources: BTreeSet<_> = lock.lines().filter(|line| line.starts_with("source = ")).collect();
    let crates_io = r#"source = "registry+https://github.com/rust-lang/crates.io-index""#;
    assert_eq!(sources, [crates_io].into());
}
