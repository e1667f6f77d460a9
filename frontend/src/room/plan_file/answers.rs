//! Turns a question's `answer` and `correct` lines into its choices.
//!
//! A `correct` line marks the answer that it repeats. If it repeats none, it adds an answer.

use protocol::room::plan::{CHOICES_MAX, Choices};

use super::{at_line, quote};

pub(super) struct AnswerLine {
    pub(super) number: usize,
    pub(super) text: String,
    pub(super) is_correct: bool,
}

pub(super) fn choices(lines: &[AnswerLine]) -> Result<Choices, String> {
    let (correct, listed): (Vec<_>, Vec<_>) = lines.iter().partition(|line| line.is_correct);
    if let [first, second, ..] = correct[..] {
        let problem = format!(
            "The question already has a correct answer, on line {}. Use `answer`.",
            first.number
        );
        return Err(at_line(second.number, &problem));
    }
    // Before the search for duplicates, which takes quadratic time.
    if let Some(extra) = listed.get(CHOICES_MAX) {
        let problem = format!(
            "A question needs 2 to {CHOICES_MAX} answers, and this one has {}.",
            listed.len()
        );
        return Err(at_line(extra.number, &problem));
    }
    for (index, line) in listed.iter().enumerate() {
        if let Some(first) = listed[..index].iter().find(|first| is_same(&first.text, &line.text)) {
            let problem = format!(
                "{} repeats the answer on line {}. Remove one, or use `correct` to mark it.",
                quote(&line.text),
                first.number
            );
            return Err(at_line(line.number, &problem));
        }
    }
    let mut answers: Vec<_> = listed.iter().map(|line| line.text.clone()).collect();
    let Some(correct) = correct.first() else { return Ok(Choices { answers, correct: None }) };
    let index = match repeated_answer(&answers, &correct.text) {
        Some(index) => index,
        None => {
            let index = listed.iter().filter(|line| line.number < correct.number).count();
            check_is_not_a_position(&answers, index, &correct.text)
                .map_err(|problem| at_line(correct.number, &problem))?;
            answers.insert(index, correct.text.clone());
            index
        }
    };
    Ok(Choices { answers, correct: index.try_into().ok() })
}

/// The lines that [`choices`] reads back as the same choices.
pub(super) fn write(Choices { answers, correct }: &Choices) -> Vec<String> {
    let mut lines: Vec<_> = answers.iter().map(|answer| format!("answer: {answer}")).collect();
    let correct = correct.and_then(|index| answers.get(usize::from(index)));
    lines.extend(correct.map(|answer| format!("correct: {answer}")));
    lines
}

/// Whether two answers look the same on screen, where runs of whitespace collapse.
pub(crate) fn is_same(a: &str, b: &str) -> bool {
    a.split_whitespace().eq(b.split_whitespace())
}

/// The answer that `text` repeats exactly, or else the only one that it repeats apart from case,
/// quotation marks and a final period.
fn repeated_answer(answers: &[String], text: &str) -> Option<usize> {
    let fold = |text: &str| text.trim_matches(['"', '“', '”']).trim_end_matches('.').to_lowercase();
    let similar: Vec<_> =
        (0..answers.len()).filter(|index| is_same(&fold(&answers[*index]), &fold(text))).collect();
    let exact = answers.iter().position(|answer| is_same(answer, text));
    // With one listed answer, the difference is what the question asks about.
    exact.or(similar.first().copied().filter(|_| similar.len() == 1 && answers.len() > 1))
}

/// Rejects a `text` such as `B` or `2` that could mean either a new answer at `index`, or the
/// position of a listed one.
fn check_is_not_a_position(answers: &[String], index: usize, text: &str) -> Result<(), String> {
    let Some(label) = Label::parse(text) else { return Ok(()) };
    let Some(meant) = answers.get(label.index()) else { return Ok(()) };
    // In a list such as A, B, C or 0, 1, 2, the label is one of the values.
    let is_peer = |other: &Label| other.is_letter == label.is_letter;
    let peers = |answers: &[String]| {
        let labels = answers.iter().filter_map(|answer| Label::parse(answer));
        labels.filter(is_peer).map(|peer| peer.value).collect::<Vec<_>>()
    };
    let (before, after) = (peers(&answers[..index]), peers(&answers[index..]));
    let is_between = 0 < index && index < answers.len();
    let is_in_order = before.iter().all(|value| *value < label.value)
        && after.iter().all(|value| *value > label.value);
    if before.len() + after.len() > 0 && (is_between || is_in_order) {
        return Ok(());
    }
    Err(format!(
        "{} could be an answer, or the position of one. Repeat the answer's text, as in \
         `correct: {meant}`, or add the line `answer: {text}`.",
        quote(text)
    ))
}

/// A lone letter or whole number, such as `b`, `(2)` or `answer C`.
struct Label {
    is_letter: bool,
    /// The number, or the letter's position in the alphabet, starting at 1.
    value: usize,
}

impl Label {
    fn parse(text: &str) -> Option<Self> {
        let text = text.to_lowercase();
        let prefixed = ["answer ", "option "].iter().find_map(|prefix| text.strip_prefix(prefix));
        let text = prefixed.unwrap_or(&text).trim_start_matches(['(', '#']);
        let text = text.trim_end_matches([')', '.']);
        match *text.as_bytes() {
            [letter @ b'a'..=b'z'] => {
                Some(Self { is_letter: true, value: usize::from(letter - b'a') + 1 })
            }
            _ => Some(Self { is_letter: false, value: text.parse().ok()? }),
        }
    }

    /// The answer that the label would point to. Both 0 and 1 can mean the first.
    fn index(&self) -> usize {
        self.value.saturating_sub(1)
    }
}
