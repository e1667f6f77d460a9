//! A mistake in a model, with its place in the file.

use core::fmt;

use serde::{Deserialize, Serialize};

/// A range of bytes in a model's source.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Span {
    /// The offset of its first byte.
    pub start: u32,
    /// The offset after its last byte.
    pub end: u32,
}

impl Span {
    /// Whether it has the byte at `offset`.
    pub fn has(self, offset: u32) -> bool {
        (self.start..self.end).contains(&offset)
    }

    /// Its code, on one line.
    pub fn text(self, source: &str) -> String {
        let code = source.get(self.start as usize..self.end as usize).unwrap_or_default();
        Vec::from_iter(code.lines().map(str::trim)).join(" ")
    }

    /// The line and the column, in characters, at which it starts. Both count from 1.
    pub fn position(self, source: &str) -> (usize, usize) {
        let before = &source[..source.floor_char_boundary(self.start as usize)];
        let line = before.rsplit('\n').next().unwrap_or_default();
        (before.matches('\n').count() + 1, line.trim_start_matches('\u{feff}').chars().count() + 1)
    }
}

/// Why a model can't be compiled, or why one of its functions can't go on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Error {
    /// The code that it is about.
    pub span: Span,
    /// The cause, and what to write instead. Code is in backticks.
    pub message: String,
}

impl Error {
    /// The error for a loop that would never let another client run.
    pub fn endless(span: Span) -> Self {
        let message = "this runs on without a request: await a request or `sleep` in it, or end it";
        Self { span, message: message.to_owned() }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Error {}
