//! Reads a multiple-choice question in Moodle's GIFT format: `::Name:: Question {=Right ~Wrong}`.

use super::quote;

pub(super) struct Question {
    pub(super) text: String,
    /// Each answer, and whether it is correct.
    pub(super) answers: Vec<(String, bool)>,
    /// The answers' feedback.
    pub(super) notes: Vec<String>,
}

/// Whether the answers of a question start in `line`. `next` is the line after it.
pub(super) fn opens(line: &str, next: &str) -> bool {
    let Some((_, answers)) = split_at(line, &['{']) else { return false };
    let answers = Some(answers[1..].trim()).filter(|rest| !rest.is_empty()).unwrap_or(next.trim());
    answers.starts_with(['=', '~']) || truth(answers.trim_end_matches('}')).is_some()
}

pub(super) fn closes(line: &str) -> bool {
    split_at(line, &['}']).is_some()
}

/// Parses a question whose lines have been joined with spaces.
pub(super) fn parse(text: &str) -> Result<Question, String> {
    let unnamed =
        text.strip_prefix("::").and_then(|rest| rest.split_once("::")).map(|(_, rest)| rest);
    let parts = split_at(unnamed.unwrap_or(text), &['{'])
        .and_then(|(before, rest)| Some((before, split_at(&rest[1..], &['}'])?)));
    let (before, (list, after)) =
        parts.ok_or("The answers need a closing `}`, as in `Which? {=Right ~Wrong}`.")?;
    // Answers in the middle of a sentence leave a gap.
    let text = match unescape(&after[1..]) {
        after if after.is_empty() => unescape(before),
        after => format!("{} _____ {after}", unescape(before)),
    };
    let mut question = Question { text, answers: Vec::new(), notes: Vec::new() };
    if let Some(is_true) = truth(list) {
        question.answers = vec![("True".to_owned(), is_true), ("False".to_owned(), !is_true)];
        return Ok(question);
    }
    let mut rest = list.trim();
    while let Some(tail) = rest.strip_prefix(['=', '~']) {
        let (entry, next) = split_at(tail, &['=', '~']).unwrap_or((tail, ""));
        let (answer, feedback) = split_at(entry, &['#']).unwrap_or((entry, ""));
        if answer.trim_start().starts_with('%') {
            return Err(format!(
                "{} has a weight. Mark one answer instead, as in `=Right`.",
                quote(answer.trim())
            ));
        }
        let (answer, feedback) = (unescape(answer), unescape(feedback.trim_start_matches('#')));
        question.notes.extend((!feedback.is_empty()).then(|| format!("{answer}: {feedback}")));
        question.answers.push((answer, rest.starts_with('=')));
        rest = next;
    }
    Ok(question)
}

fn truth(text: &str) -> Option<bool> {
    match text.trim() {
        "T" | "TRUE" => Some(true),
        "F" | "FALSE" => Some(false),
        _ => None,
    }
}

/// Splits before the first of `symbols` that no backslash escapes.
fn split_at<'a>(text: &'a str, symbols: &[char]) -> Option<(&'a str, &'a str)> {
    let (index, _) =
        text.match_indices(symbols).find(|(index, _)| !text[..*index].ends_with('\\'))?;
    Some(text.split_at(index))
}

fn unescape(text: &str) -> String {
    let unescape =
        |text: String, symbol: char| text.replace(&format!("\\{symbol}"), &symbol.to_string());
    "~=#{}:".chars().fold(text.trim().to_owned(), unescape)
}
