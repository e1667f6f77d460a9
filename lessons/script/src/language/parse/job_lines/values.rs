//! Parses a job's sums and conditions, which name its variables without a client.

use protocol::ids::Label;

use crate::language::parse::name_errors::closest_match;
use crate::language::parse::value_names::value_of_key;
use crate::language::parse::{Parsed, value};
use crate::language::rule::split_comparison;
use crate::language::tokens::Tokens;
use crate::{Declarations, JobCondition, Term, Value, parse_duration};

/// The variable for the held time in seconds, which starts at 1.
pub(super) const NOW: &str = "now";
/// The variable for the client's number, and the idempotency key that is the same in all its attempts.
pub(super) const ME: &str = "me";
/// The variables that every job has.
pub(super) const BUILT_IN: [&str; 2] = [NOW, ME];

/// Parses a sum such as `balance+20` or `sent+12h`. An earlier line must have set each variable.
pub(in crate::language::parse) fn job_value(
    declarations: &Declarations,
    variables: &[Label],
    tokens: &Tokens<'_>,
    text: &str,
) -> Parsed<Value> {
    let known = Vec::from_iter(variables.iter().map(Label::as_str).chain(BUILT_IN));
    let term = |word: &str| {
        if let Ok(number) = word.strip_prefix('$').unwrap_or(word).parse() {
            return Ok(Term::Number(number));
        }
        if word.starts_with(|c: char| c.is_ascii_digit()) {
            let ms = parse_duration(word).ok().filter(|ms| ms.is_multiple_of(1_000));
            let problem =
                || format!("{word:?} is not a whole number, or a number of seconds such as 12h");
            return Ok(Term::Seconds(ms.ok_or_else(problem)?.cast_signed() / 1_000));
        }
        if let Some(name) = Label::try_from(word).ok().filter(|_| known.contains(&word)) {
            return Ok(Term::Variable(name));
        }
        declarations.named_value(word).map(|(_, term)| term).ok_or_else(|| {
            let names = declarations.values.iter().flat_map(|(_, names)| names).map(Label::as_str);
            let all = Vec::from_iter(known.iter().copied().chain(names));
            let unqualified = word.rsplit('.').next().unwrap_or(word);
            match closest_match(unqualified, &all) {
                Some(similar) => format!("{word:?} has no value here: did you mean {similar}?"),
                None => format!(
                    "{word:?} has no value here: read it on an earlier line, or declare it as in \
                     `values status=unpaid,paid`"
                ),
            }
        })
    };
    Value::parse_with(text, &term).map_err(|problem| tokens.error(problem))
}

/// Parses what follows `if`.
pub(super) fn parse_condition(
    declarations: &Declarations,
    text: &str,
    tokens: &Tokens<'_>,
) -> Parsed<JobCondition> {
    let compact = text.replace(' ', "");
    let Some((left, comparison, right)) = split_comparison(&compact) else {
        return Err(tokens.error(
            "after if, write one comparison with =, !=, <, <=, > or >=, as in: if status=paid",
        ));
    };
    let right = value_of_key(declarations, tokens, left, right)?;
    let left = value(declarations, tokens, left)?;
    Ok(JobCondition { text: text.to_owned(), left, comparison, right })
}
