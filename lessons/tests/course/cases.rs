//! Checks that `cases.toml` lists exactly the failure cases, such as `(B1)` or `(FC-05)`, that the
//! repository cites.
#![cfg(feature = "publish")]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lessons::publish;

/// The prefixes of single-letter case numbers.
const CASE_PREFIXES: &str = "ABCEFKNP";

/// Recursively lists the files in `folder` that may cite cases.
fn source_files(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for path in test_support::entries(folder) {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        if path.is_dir() {
            // Skip build output.
            let is_generated = ["target", "node_modules", "dist", "build"].contains(&&*name);
            if !is_generated {
                found.extend(source_files(&path));
            }
        // Skip the case list itself, recorded transcripts, and this file because of its example citations.
        } else if !["cases.toml", "cases.rs", "golden.txt"].contains(&&*name)
            && [".rs", ".md", ".toml", ".mjs", ".txt"]
                .iter()
                .any(|extension| name.ends_with(extension))
        {
            found.push(path);
        }
    }
    found
}

/// Whether `word` is a case number: `FC-05`, `FC-12b`, or a prefix followed by one or two digits.
fn is_case_number(word: &str) -> bool {
    if let Some(report) = word.strip_prefix("FC-") {
        return report.starts_with(|first: char| first.is_ascii_digit());
    }
    let digits = word.strip_prefix(|first: char| CASE_PREFIXES.contains(first)).unwrap_or_default();
    (1..=2).contains(&digits.len())
        // The keys for a clicker's start, and for the editor's next error.
        && !["F5", "F8"].contains(&word)
        && !digits.starts_with('0')
        && digits.bytes().all(|digit| digit.is_ascii_digit())
}

/// Returns the cases that `text` cites. A range such as `K1 to K4` cites all four.
fn cited(text: &str) -> BTreeSet<String> {
    // Keep the claim `C1.blocking`, the code point `U+B7` and the byte `%F9` in one piece.
    let is_separator = |c: char| !c.is_alphanumeric() && !"-_.+%".contains(c);
    let words = text.split(is_separator).map(|word| word.trim_end_matches('.'));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let mut found: BTreeSet<String> =
        words.iter().filter(|word| is_case_number(word)).map(|word| (*word).to_owned()).collect();
    let parts = |word: &str| {
        let (prefix, number) = word.split_at_checked(1).filter(|_| is_case_number(word))?;
        Some((prefix.to_owned(), number.parse::<u32>().ok()?))
    };
    for range in words.windows(3) {
        if let [first, "to", last] = range
            && let (Some((prefix, from)), Some((last_prefix, to))) = (parts(first), parts(last))
            && prefix == last_prefix
        {
            found.extend((from..to).map(|number| format!("{prefix}{number}")));
        }
    }
    found
}

#[test]
fn listed_cases_match_cited_cases() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let cited: BTreeSet<String> = source_files(root)
        .iter()
        .flat_map(|file| cited(&fs::read_to_string(file).unwrap()))
        .collect();
    let cases = publish::cases().unwrap();
    let listed: BTreeSet<String> = cases.iter().map(|case| case.number.clone()).collect();
    assert_eq!(listed.len(), cases.len(), "duplicate case number");
    let missing: Vec<_> = cited.difference(&listed).collect();
    assert!(missing.is_empty(), "cases.toml has no {missing:?}");
    let uncited: Vec<_> = listed.difference(&cited).collect();
    assert!(uncited.is_empty(), "no file cites {uncited:?}");
}

#[test]
fn each_case_summary_is_one_sentence() {
    for case in publish::cases().unwrap() {
        let summary = case.says;
        assert!(summary.ends_with('.') && !summary.contains(". "), "{}: {summary}", case.number);
    }
}

#[test]
fn citation_parser_ignores_lookalikes() {
    let text = "(E9) K7–K8, P8. N2 to N4; FC-93b \"A9\" C1.blocking U+B7 %F9 A-1 B07 AC1 C123";
    let found = cited(text);
    let found: Vec<&str> = found.iter().map(String::as_str).collect();
    assert_eq!(found, ["A9", "E9", "FC-93b", "K7", "K8", "N2", "N3", "N4", "P8"]);
}
