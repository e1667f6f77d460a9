//! Says what a run of the lock scenario did.

use super::facts::{Facts, Rejection};
use super::{Amounts, LockScenario};
use crate::playback::Playback;
use crate::what_if::Outcome;
use crate::wording::{capitalize, dollars};

impl LockScenario {
    /// A run counts only if both updates have landed, so rejecting every write is no fix.
    pub(in crate::what_if) fn outcome(self, log: &Playback) -> Outcome {
        let facts = Facts::of(log);
        let correct = self.amounts.correct_balance();
        let (is_damaged, balance) = (facts.balance != correct, dollars(facts.balance));
        let text = match is_damaged {
            true => {
                format!(
                    "{}: {balance} instead of {}",
                    damage(&facts, self.amounts),
                    dollars(correct)
                )
            }
            false => format!("Both updates landed: {balance}"),
        };
        Outcome { is_damaged, text }
    }

    pub(in crate::what_if) fn caption(self, log: &Playback) -> String {
        let facts = Facts::of(log);
        let cause = match (self.has_lock(), facts.was_taken_over, facts.has_crashed) {
            (false, ..) => "A has read nothing that could go stale, so its pause is harmless.",
            (_, false, _) => "A resumes before its lock expires, so B has to wait.",
            (.., true) => "The crash erases A's lock, so B gets it too.",
            _ => "A's pause outlasts its lock, so B gets it too.",
        };
        match &effects(&facts)[..] {
            [] => cause.to_owned(),
            effects => format!("{cause} {}.", capitalize(&effects.join("; then "))),
        }
    }
}

/// The damage that the final balance still has. A lost update can erase a duplicate too.
fn damage(facts: &Facts<'_>, amounts: Amounts) -> String {
    let lost = facts.lost.and_then(|write| write.lost_updates().zip(write.books));
    let rest = facts.balance
        - amounts.correct_balance()
        - lost.as_ref().map_or(0, |(_, books)| books.surplus);
    let duplicate = format!("B's {} is applied twice", dollars(amounts.deposit));
    let is_twice = rest == amounts.deposit && facts.duplicate.is_some();
    match lost {
        Some((lost, _)) if rest == 0 => lost,
        Some((lost, _)) if is_twice => format!("{lost}, and {duplicate}"),
        None if is_twice => duplicate,
        _ => "An update is missing".to_owned(),
    }
}

/// What happened to the writes, in order.
fn effects(facts: &Facts<'_>) -> Vec<String> {
    let erasure = facts.lost.and_then(|write| {
        let (writer, victim) = (write.write.writer.as_ref()?, write.lost.first()?.writer.as_ref()?);
        let is_twice = facts.duplicate.is_some_and(|index| index < write.write.index);
        let erased = if is_twice { "both".to_owned() } else { format!("{victim}'s update") };
        Some((write.write.index, format!("{writer}'s write erases {erased}")))
    });
    let at = |index: Option<usize>, text: &str| Some((index?, text.to_owned()));
    let effects = [
        erasure,
        rejections(&facts.rejections),
        at(facts.duplicate, "B's update lands twice, because nothing checks its key"),
        at(facts.recognized_retry, "B's retry is recognized by its key"),
    ];
    let mut effects: Vec<_> = effects.into_iter().flatten().collect();
    effects.sort_unstable();
    effects.into_iter().map(|(_, text)| text).collect()
}

fn rejections(all: &[Rejection]) -> Option<(usize, String)> {
    let first = all.first()?;
    let restarted = all.iter().filter(|rejection| rejection.starts_over);
    let mut clients: Vec<_> = restarted.map(|rejection| &rejection.client).collect();
    clients.dedup();
    let writes =
        if all.len() == 1 { "a write".to_owned() } else { format!("{} writes", all.len()) };
    let what = match clients[..] {
        // Only in a released link, or while a live run is in progress.
        [] => format!("{}'s last write", first.client),
        [client] => format!("{writes}, so {client} starts over"),
        _ => format!("{writes}, so both clients start over"),
    };
    Some((first.index, format!("the database rejects {what}")))
}
