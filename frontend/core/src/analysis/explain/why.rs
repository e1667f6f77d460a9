//! Answers "Why?" with what led to the result and a sentence or two, and lists the events
//! that show it.
//!
//! It explains the worst news on screen: damage, or else an endless wait, or else a safeguard that acted, or else a participant
//! in doubt. Without any of those, it explains the latest result.

use crate::playback::cause::Cause;
pub use crate::playback::explanation::Answer;
use crate::playback::explanation::{Explanation, diagnosis};
use crate::playback::history::History;
use crate::playback::{Playback, Snapshot, Status};
use crate::wording::list;

mod doubt;
mod progress;
mod safeguard;
mod undetected;

/// Explains what `snapshot` shows. It searches the log, so call it when the user asks.
pub fn answer(log: &Playback, snapshot: &Snapshot) -> Answer {
    let history = History::of_scenario(log, snapshot);
    // A participant can still be in doubt from an earlier scenario.
    let is_drawn =
        |answer: &Answer| answer.events.last().is_some_and(|last| *last >= history.start);
    // After the user's own fault, its doubt is still the subject if no card shows anything else.
    let shown = || snapshot.emphasis.shown();
    let has_acted = log.ends_in_user_action(snapshot.cursor);
    let is_only_label = has_acted && shown().next().is_some() && shown().all(|it| it.is_stuck());
    undetected::explain(history)
        .or_else(|| worst_since(history, snapshot.emphasis.verdict_start))
        .or_else(|| wait(history))
        .or_else(|| safeguard::explain(history))
        .or_else(|| doubt::explain(history).filter(|it| is_only_label || is_drawn(it)))
        .or_else(|| earlier_damage(history))
        .or_else(|| progress::explain(history))
        .unwrap_or_else(|| Answer::new("No request has changed anything yet.".to_owned()))
}

/// The damage from before the user's latest action.
fn earlier_damage(history: History<'_>) -> Option<Answer> {
    let mut answer = worst_since(history, history.start)?;
    let opening = answer.diagnosis.as_mut().or(answer.cause.as_mut());
    opening.unwrap_or(&mut answer.sentence).insert_str(0, "Earlier damage: ");
    Some(answer)
}

/// Explains the worst finding of the last step that has one.
fn worst_since(history: History<'_>, start: usize) -> Option<Answer> {
    let (log, end) = (history.log, history.end());
    let verdict = log.verdict_on(start..end);
    let standing = verdict
        .findings()
        .filter(|it| !verdict.overrules(it) && log.status(it.invariant, end) == Status::Violated);
    let finding = standing.max_by_key(|it| (log.step_position(it.index), it.severity()))?;
    Some(Explanation::of(log, finding, history.start).why(history))
}

/// Explains why a client is waiting.
fn wait(history: History<'_>) -> Option<Answer> {
    let (cause, clients) = Cause::of_wait(history.log, history.start..history.end())?;
    let verb = if clients.len() == 1 { "keeps" } else { "keep" };
    let (sentence, diagnosis) = (
        format!("{} {verb} retrying, with the same result.", list(&clients)),
        diagnosis(&cause, history),
    );
    Some(Answer { diagnosis, sentence, ..Answer::default() }.after(&cause, history))
}

#[cfg(test)]
pub(crate) mod tests;
