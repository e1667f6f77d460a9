//! Checks the tables of module layers in `docs/frontend.md` against the imports.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use test_support::entries;

const MANUAL: &str = include_str!("../../../../docs/frontend.md");

/// Crate roots, and modules that only tests compile.
const UNLISTED: [&str; 8] =
    ["bin", "fidelity", "golden", "lib", "main", "prerender", "stalls", "test_logs"];

/// The row of each module in `folder`.
fn rows(folder: &str) -> BTreeMap<&'static str, usize> {
    let section = MANUAL.split("\n## ").find(|section| section.starts_with("Modules")).unwrap();
    let link = format!("](../{folder}/");
    let mut rows = BTreeMap::new();
    for (row, line) in section.lines().filter(|line| line.starts_with('|')).enumerate() {
        rows.extend(line.split(&link).skip(1).map(|rest| (identifier(rest), row)));
    }
    rows
}

fn identifier(text: &str) -> &str {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default()
}

/// The top-level modules that a file or folder names, outside its comments and tests.
fn imports(path: &Path) -> BTreeSet<String> {
    if path.file_stem().is_some_and(|stem| stem == "tests") {
        return BTreeSet::new();
    }
    if path.is_dir() {
        return entries(path).iter().flat_map(|entry| imports(entry)).collect();
    }
    let source = fs::read_to_string(path).unwrap();
    let lines = source.lines().take_while(|line| *line != "mod tests {");
    let code: Vec<_> = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
    let mut names = BTreeSet::new();
    for rest in code.join(" ").split("crate::").skip(1) {
        let group = rest.strip_prefix('{').and_then(|group| group.split('}').next());
        let paths = group.map_or(vec![rest], |group| group.split(',').collect());
        names.extend(paths.into_iter().map(|path| identifier(path.trim()).to_owned()));
    }
    names
}

#[test]
fn a_module_imports_only_from_the_rows_below_it() {
    let (mut problems, mut n_imports) = (Vec::new(), 0);
    for folder in ["frontend/src", "frontend/core/src"] {
        let rows = rows(folder);
        for path in entries(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(folder)) {
            let module = path.file_stem().unwrap().to_str().unwrap();
            let Some(own) = rows.get(module) else {
                assert!(UNLISTED.contains(&module), "add {folder}/{module} to docs/frontend.md");
                continue;
            };
            for import in imports(&path).iter().filter(|import| *import != module) {
                n_imports += 1;
                if rows.get(import.as_str()).is_none_or(|row| row <= own) {
                    problems.push(format!("{folder}/{module} imports {import}"));
                }
            }
        }
    }
    assert_eq!(problems, Vec::<String>::new());
    assert!(n_imports > 50, "found only {n_imports} imports");
}
