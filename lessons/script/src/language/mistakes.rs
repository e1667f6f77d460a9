//! A script's errors with their places, for an editor to underline.

use serde::Serialize;

use super::blocks::{Block, blocks};
use super::{lines, parse};
use crate::compiler;

/// One error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Mistake {
    /// The line on which it starts, counted from 1.
    pub line: usize,
    /// The characters before it on that line.
    pub n_before: usize,
    /// Its length in characters, up to the end of that line.
    pub length: usize,
    /// The cause, and what to write instead. Code is in backticks.
    pub message: String,
}

/// Every error in the first model that has any, or else the script's first error.
pub fn mistakes(text: &str) -> Vec<Mistake> {
    let Err(error) = parse(text) else { return Vec::new() };
    let block = blocks(text).take_while(|(number, _)| *number <= error.line).last();
    if let Some((number, Block::Model { heading, source, is_closed: true })) = block
        && let Some(Err(errors)) = compiler::compile(&source)
    {
        let mistake = |function::Error { span, message }| {
            let (line, column) = span.position(&source);
            let code = source.get(span.start as usize..span.end as usize).unwrap_or_default();
            let length = code.lines().next().unwrap_or_default().chars().count();
            Mistake {
                line: line + heading.map_or(0, |_| number),
                n_before: column - 1,
                length,
                message,
            }
        };
        return errors.into_iter().map(mistake).collect();
    }
    let code = lines(text).nth(error.line.saturating_sub(1)).unwrap_or_default();
    let n_before = code.chars().take_while(|it| it.is_whitespace()).count();
    let length = code.trim().chars().count();
    vec![Mistake { line: error.line.max(1), n_before, length, message: error.problem }]
}
