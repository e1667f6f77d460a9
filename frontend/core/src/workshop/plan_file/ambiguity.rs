//! Finds answers that a teacher may have meant differently from how they would load.

use room::plan::ANSWER_CHARS_MAX;

use super::answers::{Answer, Form};
use super::item::Label;
use super::{at_line, quote};

/// A remark that starts with one of these words may say that its answer is correct.
const APPROVALS: [&str; 6] = ["correct", "right", "true", "t", "this", "answer"];

/// Without a key, an answer that stands out in a list may be meant as the correct one.
pub(super) fn check_emphasis(answers: &[Answer<'_>]) -> Result<(), String> {
    let stands_out = |Answer { line, item }: &&Answer<'_>| {
        let Form::Item(bullet) = line.form else { return false };
        let is_only_bullet =
            answers.iter().filter(|other| other.line.form == line.form).count() == 1;
        let remarks = answers.iter().filter_map(|other| split_remark(other.item.text));
        let remark = split_remark(item.text).map(|(_, remark)| remark);
        let last_word = item.text.rsplit(' ').next().unwrap_or_default();
        item.text.trim_matches('*') != item.text
            || matches!(bullet, Some('*' | '+')) && is_only_bullet
            || starts_with_any(last_word, &["correct"])
            || remark.is_some_and(|remark| starts_with_any(remark, &APPROVALS))
            // Letters suggest a quiz, whose mark can be in any language.
            || remark.is_some() && remarks.count() == 1 && item.label.is_some_and(|it| it.is_letter)
    };
    let [only] = answers.iter().filter(stands_out).collect::<Vec<_>>()[..] else { return Ok(()) };
    let text = split_remark(only.item.text).map_or(only.item.text, |(text, _)| text);
    let problem = format!(
        "{} may be marked as correct. If it is, write `- [x] {}`. Otherwise start each answer with `answer:`.",
        quote(only.item.text),
        text.trim_matches(['*', ' '])
    );
    Err(at_line(only.line.number, &problem))
}

/// Splits off a remark that ends a text, as in `A token (this one)` or `A token - my pick`.
fn split_remark(text: &str) -> Option<(&str, &str)> {
    let bracketed = [(" (", ')'), (" [", ']')]
        .iter()
        .find_map(|(open, close)| text.strip_suffix(*close)?.rsplit_once(open));
    let dashes = [" - ", " – ", " — ", " -- ", " <- ", " <-- ", " ← "];
    bracketed.or_else(|| dashes.iter().find_map(|dash| text.rsplit_once(dash)))
}

/// Whether the first word of `text` is among `words`, in any case.
fn starts_with_any(text: &str, words: &[&str]) -> bool {
    let first = text.split(|c: char| !c.is_alphabetic()).find(|word| !word.is_empty());
    first.is_some_and(|first| words.iter().any(|word| word.eq_ignore_ascii_case(first)))
}

/// A later label inside an answer starts another answer, if no line has that label.
pub(super) fn check_one_per_line(answers: &[Answer<'_>]) -> Result<(), String> {
    for Answer { line, item } in answers {
        let Some(own) = item.label else { continue };
        let is_missing = |label: Label| {
            label.is_letter == own.is_letter
                && (own.value + 1..=2 * answers.len()).contains(&label.value)
                && answers.iter().all(|other| other.item.label != Some(label))
        };
        // After one space, `B.` can also be a client's name at the end of a sentence.
        let follows_gap = |word: &str| {
            [format!("  {word} "), format!("\t{word}")].iter().any(|it| item.text.contains(it))
        };
        let starts_answer = |word: &&str| {
            (word.ends_with(')') || word.ends_with('.') && follows_gap(word))
                && Label::parse(word).is_some_and(is_missing)
        };
        if let Some(label) = item.text.split_whitespace().take(ANSWER_CHARS_MAX).find(starts_answer)
        {
            let text = quote(&line.text);
            let problem =
                format!("{text} has more than one answer. Start a new line at `{label}`.");
            return Err(at_line(line.number, &problem));
        }
    }
    Ok(())
}

/// A list's only question, with answers above and below it, may start another question.
pub(super) fn check_one_question(answers: &[Answer<'_>]) -> Result<(), String> {
    let is_question = |it: &&Answer<'_>| it.item.text.ends_with('?');
    let inner = answers.get(2..answers.len().saturating_sub(2)).unwrap_or_default();
    match inner.iter().find(is_question) {
        Some(Answer { line, item })
            if matches!(line.form, Form::Item(Some(_)))
                && answers.iter().filter(is_question).count() == 1 =>
        {
            let problem = format!(
                "{} could be an answer or the next question. Write `question: {}`, or start each answer with `answer:`.",
                quote(item.text),
                item.text
            );
            Err(at_line(line.number, &problem))
        }
        _ => Ok(()),
    }
}

/// Whether `key` may be `answer` with a typo, or one of several answers on its line.
pub(super) fn may_repeat(key: &str, answer: &str) -> bool {
    let words = || key.split_whitespace().zip(answer.split_whitespace());
    let is_as_long = key.split_whitespace().count() == answer.split_whitespace().count();
    // Short words and numbers differ on purpose, as in `Client A` and `Client B`.
    let is_word =
        |word: &str| (5..30).contains(&word.len()) && word.chars().all(char::is_alphabetic);
    let is_typo = match words().filter(|(a, b)| a != b).collect::<Vec<_>>()[..] {
        [(a, b)] => {
            is_as_long
                && (is_word(a) || is_word(b))
                && a.len().abs_diff(b.len()) <= 1
                && strsim::osa_distance(a, b) == 1
        }
        _ => false,
    };
    let parts: Vec<_> = answer.split(',').map(str::trim).collect();
    is_typo || parts.len() > 2 && parts.contains(&key)
}

/// Without a key, a letter after the question may be one, as in `What stops it? (B)`.
pub(super) fn check_question(text: &str) -> Result<(), String> {
    let last = text.rsplit_once('?').map_or("", |(_, rest)| rest.trim());
    if last.starts_with(['(', '[']) && Label::parse(last).is_some_and(|label| label.is_letter) {
        let last = quote(last);
        return Err(format!(
            "{last} may be the key. If it is, remove it and mark the answer, as in `- [x] A fencing token`."
        ));
    }
    Ok(())
}
