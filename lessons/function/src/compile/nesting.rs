//! Rejects a source that is too large or too deeply nested, before it is parsed.
//!
//! The parser recurses for each bracket, prefix operator, assignment and nested statement, and a stack
//! overflow corrupts a wasm instance. This scanner counts a superset of those. It must agree with the
//! parser on what is a string or a comment. Only a regular expression could make them differ, so it
//! accepts a slash only where that is certainly a division.

use std::iter::Peekable;
use std::str::CharIndices;

use super::SOURCE_BYTES_MAX;
use crate::{Error, Span};

/// The most brackets that can be open at once.
const BRACKETS_MAX: usize = 32;
/// The most operators and keywords in the statements that are open at once.
const OPERATORS_MAX: usize = 200;

/// The words after which an operand, a type or a statement can follow.
const KEYWORDS: &str = "abstract as asserts async await case class declare default delete do else export \
    extends for function if implements in infer instanceof is keyof module namespace new of readonly return \
    satisfies throw typeof unique void while with yield";

/// The text between a bracket and its match, or the whole file.
#[derive(Default)]
struct Level {
    /// The operators and keywords since the last statement ended.
    n_operators: usize,
    /// Whether it is a template literal's `${…}`.
    is_substitution: bool,
    /// Whether it has the arguments of `Math.floor` or `Math.trunc`.
    can_divide: bool,
}

struct Scanner<'a> {
    source: &'a str,
    chars: Peekable<CharIndices<'a>>,
    levels: Vec<Level>,
    /// The latest tokens, newest last. A string is its first quotation mark.
    recent: [&'a str; 3],
}

pub(super) fn check(source: &str) -> Result<(), Error> {
    if source.len() > SOURCE_BYTES_MAX {
        let message =
            format!("the file has {} bytes: use at most {SOURCE_BYTES_MAX}", source.len());
        return Err(Error { span: Span::default(), message });
    }
    let (chars, levels) = (source.char_indices().peekable(), vec![Level::default()]);
    let mut scanner = Scanner { source, chars, levels, recent: [""; 3] };
    while let Some((start, first)) = scanner.chars.next() {
        let span = Span { start: start as u32, end: (start + first.len_utf8()) as u32 };
        scanner.token(start, first).map_err(|message| Error { span, message })?;
    }
    Ok(())
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_' || c == '$'
}

fn is_keyword(token: &str) -> bool {
    KEYWORDS.split(' ').any(|keyword| keyword == token)
}

impl Scanner<'_> {
    fn take(&mut self, matches: impl Fn(char) -> bool) -> bool {
        self.chars.next_if(|(_, c)| matches(*c)).is_some()
    }

    fn level(&mut self) -> &mut Level {
        self.levels.last_mut().expect("the file's level")
    }

    fn token(&mut self, start: usize, first: char) -> Result<(), String> {
        if first.is_whitespace() || first == '\u{feff}' || first == '/' && self.skip_comment() {
            return Ok(());
        }
        while is_word(first) && self.take(is_word) {}
        let token = &self.source[start..self.chars.peek().map_or(self.source.len(), |it| it.0)];
        // Both of these continue the statement before the semicolon.
        if self.recent[2] == ";" && !matches!(token, "else" | "while") {
            self.level().n_operators = 0;
        }
        match first {
            '"' | '\'' => self.skip_string(first)?,
            '`' => self.skip_template(),
            '(' | '[' | '{' => {
                let can_divide =
                    first == '(' && matches!(self.recent, ["Math", ".", "floor" | "trunc"]);
                self.levels.push(Level { can_divide, ..Level::default() });
            }
            ')' | ']' | '}' if self.levels.len() > 1 => {
                if self.levels.pop().is_some_and(|level| level.is_substitution) && first == '}' {
                    self.skip_template();
                }
            }
            '/' if !self.is_division() => {
                return Err(
                    "a model has only whole numbers, and no regular expressions: to divide, \
                    write `Math.floor(a / b)`"
                        .to_owned(),
                );
            }
            '#' | '\\' => return Err(format!("a model can't use `{first}` outside a string")),
            ',' | '.' | ';' => {}
            _ => self.level().n_operators += usize::from(!is_word(first) || is_keyword(token)),
        }
        self.recent = [self.recent[1], self.recent[2], token];
        self.check_depth()
    }

    fn check_depth(&self) -> Result<(), String> {
        if self.levels.len() > BRACKETS_MAX + 1 {
            return Err(format!(
                "more than {BRACKETS_MAX} brackets are open here: nest less deeply"
            ));
        }
        if self.levels.iter().map(|level| level.n_operators).sum::<usize>() > OPERATORS_MAX {
            return Err(format!(
                "more than {OPERATORS_MAX} operators come before the end of this statement: split it, \
                 and end each statement with a semicolon"
            ));
        }
        Ok(())
    }

    fn is_division(&mut self) -> bool {
        let last = self.recent[2];
        let ends_operand =
            last.starts_with(is_word) && !is_keyword(last) || matches!(last, ")" | "]");
        self.level().can_divide && ends_operand
    }

    /// Returns whether the slash has begun a comment.
    fn skip_comment(&mut self) -> bool {
        if self.take(|c| c == '/') {
            while self.take(|c| !matches!(c, '\n' | '\r' | '\u{2028}' | '\u{2029}')) {}
        } else if self.take(|c| c == '*') {
            while let Some((_, c)) = self.chars.next()
                && !(c == '*' && self.take(|c| c == '/'))
            {}
        } else {
            return false;
        }
        true
    }

    fn skip_string(&mut self, quote: char) -> Result<(), String> {
        loop {
            match self.chars.next().map(|(_, c)| c) {
                Some('\\') if self.take(|c| c == '\r') => _ = self.take(|c| c == '\n'),
                Some('\\') if self.take(|c| c.is_ascii_digit()) => {
                    return Err("a model can't use an octal escape: write `\\u0000`".to_owned());
                }
                Some('\\') => _ = self.chars.next(),
                Some(c) if c == quote => return Ok(()),
                Some('\n' | '\r') | None => {
                    return Err(format!(
                        "this string has no end on its line: close it with {quote}"
                    ));
                }
                Some(_) => {}
            }
        }
    }

    /// Skips a template literal's text, up to its end or its next substitution.
    fn skip_template(&mut self) {
        while let Some((_, c)) = self.chars.next().filter(|(_, c)| *c != '`') {
            if c == '\\' {
                self.chars.next();
            } else if c == '$' && self.take(|c| c == '{') {
                return self.levels.push(Level { is_substitution: true, ..Level::default() });
            }
        }
    }
}
