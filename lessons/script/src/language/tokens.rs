//! Splits a script line into tokens.
//!
//! Invariant: no token is ignored. A leftover token is an error, so a misspelled option cannot
//! silently change what a script does.

use std::collections::VecDeque;

use protocol::ids::Label;

use super::ScriptError;

const INNER_QUOTE: &str =
    r#"write a quotation mark inside quoted text twice, as in "The ""safe"" lock""#;

/// Where a line is, which determines where a missing declaration must go.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Setup,
    Step,
    /// Outside a script, as in the sandbox's command line.
    CommandLine,
}

/// The unconsumed tokens of one line.
#[derive(Clone)]
pub(super) struct Tokens<'a> {
    /// The line number, for errors.
    pub(super) number: usize,
    pub(super) place: Place,
    /// The text of the whole script, for errors. Empty outside a script.
    pub(super) script: &'a str,
    /// In a job, the variables that its earlier lines have set.
    pub(super) variables: Option<Vec<Label>>,
    text: &'a str,
    tokens: VecDeque<String>,
}

impl<'a> Tokens<'a> {
    /// Splits `text` at whitespace, up to any comment. Text in double quotes is one token, or the
    /// value of an option. Within it, two quotes stand for one.
    pub(super) fn new(number: usize, text: &'a str) -> Result<Self, ScriptError> {
        let (place, tokens) = (Place::CommandLine, VecDeque::new());
        let mut line = Self { number, place, script: "", variables: None, text, tokens };
        let mut token: Option<String> = None;
        let mut is_quoted = false;
        let mut chars = text.chars().peekable();
        while let Some(c) = chars.next() {
            match c {
                '"' if is_quoted && chars.next_if_eq(&'"').is_some() => {
                    token.get_or_insert_default().push('"');
                }
                '"' => {
                    let is_at_edge = match is_quoted {
                        true => chars.peek().is_none_or(|next| next.is_whitespace()),
                        false => token.as_ref().is_none_or(|start| start.ends_with('=')),
                    };
                    if !is_at_edge {
                        return Err(line.error(INNER_QUOTE));
                    }
                    is_quoted = !is_quoted;
                    token.get_or_insert_default();
                }
                '#' if !is_quoted && token.is_none() => break,
                c if c.is_whitespace() && !is_quoted => line.tokens.extend(token.take()),
                c => token.get_or_insert_default().push(c),
            }
        }
        line.tokens.extend(token);
        if is_quoted { Err(line.error("close the quotation mark")) } else { Ok(line) }
    }

    /// Whether all tokens have been consumed.
    pub(super) fn is_empty(&self) -> bool {
        self.tokens.is_empty()
    }

    /// Returns the next token without consuming it.
    pub(super) fn peek(&self) -> Option<&str> {
        self.tokens.front().map(String::as_str)
    }

    /// Returns the token after the next one.
    pub(super) fn peek_second(&self) -> Option<&str> {
        self.tokens.get(1).map(String::as_str)
    }

    /// The remaining tokens, with a space between them.
    pub(super) fn rest(&self) -> String {
        Vec::from_iter(self.tokens.iter().map(String::as_str)).join(" ")
    }

    /// Like [`Self::rest`], but consumes them.
    pub(super) fn take_rest(&mut self) -> String {
        Vec::from(std::mem::take(&mut self.tokens)).join(" ")
    }

    /// Consumes `keyword`, and what follows it up to `end` or the end of the line. Returns the latter.
    pub(super) fn clause(&mut self, keyword: &str, end: &str) -> Option<String> {
        let start = self.tokens.iter().position(|token| token == keyword)?;
        let length = self.tokens.iter().skip(start).take_while(|token| *token != end).count();
        Some(Vec::from_iter(self.tokens.drain(start..start + length).skip(1)).join(" "))
    }

    /// Consumes the next token. If there is none, the error reads "add {expected}".
    pub(super) fn next(&mut self, expected: &str) -> Result<String, ScriptError> {
        self.tokens.pop_front().ok_or_else(|| self.error(format!("add {expected}")))
    }

    /// Consumes the next token if it equals `token`.
    pub(super) fn take(&mut self, token: &str) -> bool {
        let found = self.peek() == Some(token);
        if found {
            self.tokens.pop_front();
        }
        found
    }

    /// Consumes the next tokens if they equal `tokens`.
    pub(super) fn take_all(&mut self, tokens: &[&str]) -> bool {
        let found =
            self.tokens.iter().map(String::as_str).take(tokens.len()).eq(tokens.iter().copied());
        if found {
            self.tokens.drain(..tokens.len());
        }
        found
    }

    /// Consumes `token` from any position. Returns whether it was present.
    pub(super) fn flag(&mut self, token: &str) -> bool {
        let index = self.tokens.iter().position(|candidate| candidate == token);
        index.and_then(|index| self.tokens.remove(index)).is_some()
    }

    /// Consumes `name=value` from any position, and returns the value.
    pub(super) fn named(&mut self, name: &str) -> Option<String> {
        let value = |token: &String| token.strip_prefix(name)?.strip_prefix('=').map(str::to_owned);
        let index = self.tokens.iter().position(|token| value(token).is_some())?;
        value(&self.tokens.remove(index)?)
    }

    /// Consumes all remaining tokens as `name=value` pairs.
    pub(super) fn pairs(&mut self, example: &str) -> Result<Vec<(String, String)>, ScriptError> {
        let tokens = std::mem::take(&mut self.tokens);
        let pair = |token: String| match token.split_once('=') {
            Some((name, value)) => Ok((name.to_owned(), value.to_owned())),
            None => Err(self.error(format!("{token:?} should look like {example}"))),
        };
        tokens.into_iter().map(pair).collect()
    }

    /// Fails if any token is left over.
    pub(super) fn finish(&self) -> Result<(), ScriptError> {
        match self.peek() {
            None => Ok(()),
            Some(token) => Err(self.error(format!("{token:?} is not expected here: remove it"))),
        }
    }

    /// Creates an error for this line.
    pub(super) fn error(&self, problem: impl Into<String>) -> ScriptError {
        ScriptError {
            line: self.number,
            text: self.text.trim().to_owned(),
            problem: problem.into(),
        }
    }
}
