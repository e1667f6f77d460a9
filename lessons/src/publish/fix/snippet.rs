//! Extracts a snippet from `lessons/snippets`: the body of a class, or a whole SQL file.
//!
//! `worker/tests/snippets.test.mjs` reads the same markers, and runs each snippet with and without
//! its fix.

use crate::html::highlight::JAVASCRIPT;

pub(super) const FILES: [(&str, &str); 3] = [
    ("leases.ts", include_str!("../../../snippets/leases.ts")),
    ("transactions.ts", include_str!("../../../snippets/transactions.ts")),
    ("upsert.sql", include_str!("../../../snippets/upsert.sql")),
];

/// Includes the faulty lines.
const MAX_LINES: usize = 30;
/// The widest line that fits a 390 px phone.
const MAX_COLUMNS: usize = 44;

pub(super) struct Language {
    /// Starts a line comment.
    pub(super) comment: &'static str,
    pub(super) keywords: &'static [&'static str],
}

pub(super) const TYPESCRIPT: Language = Language { comment: "//", keywords: JAVASCRIPT };

const SQL: Language = Language {
    comment: "--",
    keywords: &[
        "AND",
        "CONFLICT",
        "CREATE",
        "DEFAULT",
        "DO",
        "INSERT",
        "INTO",
        "KEY",
        "NOT",
        "NULL",
        "ON",
        "PRIMARY",
        "RETURNING",
        "SET",
        "TABLE",
        "UPDATE",
        "VALUES",
        "WHERE",
    ],
};

pub(super) struct Snippet {
    pub(super) lines: Vec<Line>,
    pub(super) language: Language,
}

pub(super) struct Line {
    /// The text without its marker.
    pub(super) code: String,
    pub(super) kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Unchanged,
    /// Added by the fix: `CODE // fix`.
    Fix,
    /// Removed by the fix: `// was: CODE`.
    Faulty,
    /// Validates the arguments, and is folded on screen.
    Check,
}

impl Line {
    fn parse(text: &str, comment: &str) -> Self {
        let was = format!("{comment} was: ");
        if text.trim_start().starts_with(&was) {
            Self { code: text.replacen(&was, "", 1), kind: Kind::Faulty }
        } else if let Some(code) = text.strip_suffix(&format!(" {comment} fix")) {
            Self { code: code.to_owned(), kind: Kind::Fix }
        } else {
            Self { code: text.to_owned(), kind: Kind::Unchanged }
        }
    }
}

/// Marks each `throw` of an argument error, and the braceless `if` and `for` lines that enclose it.
fn mark_validation(lines: &mut [Line]) {
    let mut in_check = false;
    for line in lines.iter_mut().rev() {
        let code = line.code.trim_start();
        let starts_with = |prefixes: [&str; 2]| prefixes.iter().any(|text| code.starts_with(text));
        let throws = starts_with(["throw new TypeError(", "throw new RangeError("]);
        let encloses = in_check && starts_with(["if (", "for ("]) && code.ends_with(')');
        in_check = line.kind == Kind::Unchanged && (throws || encloses);
        if in_check {
            line.kind = Kind::Check;
        }
    }
}

impl Snippet {
    /// Finds `FILE.ts#CLASS` or `FILE.sql`.
    pub(super) fn find(target: &str) -> Result<Self, String> {
        let (file, class) = target.split_once('#').unwrap_or((target, ""));
        let found = FILES.iter().find(|(name, _)| *name == file);
        let (_, text) = found.ok_or_else(|| format!("there is no snippet file {file}"))?;
        if target.ends_with(".sql") {
            return Self::new(text.lines(), SQL);
        }
        let declaration = format!(" class {class} ");
        let mut lines = text.lines();
        lines
            .find(|line| line.starts_with("export ") && line.contains(&declaration))
            .ok_or_else(|| format!("{file} has no class `{class}`"))?;
        let body = lines.take_while(|line| *line != "}");
        Self::new(body.map(|line| line.strip_prefix("  ").unwrap_or(line)), TYPESCRIPT)
    }

    pub(super) fn new<'a>(
        source: impl Iterator<Item = &'a str>,
        language: Language,
    ) -> Result<Self, String> {
        let comment = language.comment;
        let mut lines: Vec<_> = source.map(|line| Line::parse(line, comment)).collect();
        mark_validation(&mut lines);
        let markers = [format!("{comment} fix"), format!("{comment} was")];
        let has_marker = |line: &&Line| markers.iter().any(|marker| line.code.contains(marker));
        if let Some(line) = lines.iter().find(has_marker) {
            let code = &line.code;
            return Err(format!("write `{code}` as `CODE {comment} fix` or `{comment} was: CODE`"));
        }
        if !lines.iter().any(|line| line.kind == Kind::Fix) {
            return Err(format!("end each line of the fix with `{comment} fix`"));
        }
        if lines.len() > MAX_LINES {
            return Err(format!("shorten the snippet from {} lines to {MAX_LINES}", lines.len()));
        }
        if let Some(line) = lines.iter().find(|line| line.code.chars().count() > MAX_COLUMNS) {
            return Err(format!("shorten `{}` to {MAX_COLUMNS} columns", line.code));
        }
        Ok(Self { lines, language })
    }
}
