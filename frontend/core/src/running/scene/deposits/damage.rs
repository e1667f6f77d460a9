//! Says what a write has destroyed and why, and offers the fixes.

use strum::IntoEnumIterator as _;

use crate::playback::Tone;
use crate::running::deposits::Damage;
use crate::running::deposits::Deposits;
use crate::running::moves::Cue;
use crate::running::plan::Plan;
use crate::running::scene::{Control, Rating, Report};
use crate::running::{Actor, Design, Guard, Press};
use crate::wording::dollars;

impl Deposits {
    pub(super) fn damage(&self, damage: Damage) -> Report {
        let Damage { client, lost, is_repeat } = damage;
        let amount = self.settings.amount(client);
        let expected = self.balance + lost - if is_repeat { amount } else { 0 };
        let erased = format!("{} is lost", money(client.peer(), lost));
        let repeated = format!("{} landed twice", money(client, amount));
        let (what, text) = match (lost, is_repeat) {
            (0, _) => {
                let text = "got no response, so it retried. Nothing told the ledger that this was";
                (repeated, format!("{client} {text} the same {}.", self.settings.noun(client)))
            }
            (_, false) => (erased, self.cause_of_loss(client)),
            (_, true) => (format!("{erased}, and {repeated}"), self.cause_of_loss(client)),
        };
        let headline = match expected == self.balance {
            true => format!("{what}."),
            false => format!("{what}: {} instead of {}.", dollars(self.balance), dollars(expected)),
        };
        let offer = |(label, plan): (_, Plan)| {
            // Fencing depends on the lock service's storage.
            let is_advised = lost != 0
                && !self.has_restarted_counter
                && plan.design == self.with_guard(Guard::Fencing);
            Control::new(label, Press::Replay(Plan { before: Some(headline.clone()), ..plan }))
                .primary_if(is_advised)
        };
        let report = Report {
            prompt: "Replay your faults with a fix:",
            offers: self.fixes(damage).into_iter().map(offer).collect(),
            rating: self.only_pause().map(|gap| (gap.before, Rating::Harmful)),
            ..Report::new(Tone::Harm, headline, text)
        };
        if lost == 0 { report } else { self.with_token_source(report) }
    }

    fn fixes(&self, Damage { lost, is_repeat, .. }: Damage) -> Vec<(&'static str, Plan)> {
        let with = |design| Plan { design, ..self.story() };
        let mut fixes = Vec::new();
        if lost != 0 {
            let has_long_pause =
                self.story.expired.is_some() && self.story.cues.contains(&Cue::Elapse);
            let longer = self.settings.with_longer_ttl().filter(|_| has_long_pause);
            fixes
                .extend(longer.map(|settings| ("A longer TTL", Plan { settings, ..self.story() })));
            let guards = Guard::iter().filter(|it| ![Guard::Lock, self.guard].contains(it));
            fixes.extend(guards.map(|guard| (guard.title(), with(self.with_guard(guard)))));
        }
        let keyed = Design::Deposits { guard: self.guard, has_keys: true };
        fixes.extend(is_repeat.then(|| ("Idempotency keys", with(keyed))));
        fixes
    }

    fn cause_of_loss(&self, writer: Actor) -> String {
        let read = dollars(self.balance - self.settings.amount(writer));
        // If the writer has held the lock since its read, the write that it erased was the stale one.
        let stale = if self.lock.holder == Some(writer) { writer.peer() } else { writer };
        let cause = match self.guard {
            Guard::Fencing => {
                return "The lock service restarted its counter, so A and B had the same token."
                    .to_owned();
            }
            _ if self.story.was_forgotten[stale.index()] => {
                format!("{stale} kept going after the lock service had forgotten the lock")
            }

            Guard::Watchdog if self.story.lapse != Some(stale) => format!(
                "A watchdog renews the lock during slow work, but it pauses with its process, so \
                 {stale}'s lock expired"
            ),
            Guard::Check => {
                format!("{stale}'s lock expired after its check had passed")
            }
            _ => format!("{stale} kept going after its lock had expired"),
        };
        format!("{cause}. {writer}'s write was based on an outdated read of {read}.")
    }
}

/// `B's $20` or `A's $5 debit`, as the diagram names them.
fn money(client: Actor, amount: i64) -> String {
    format!("{client}'s {}{}", dollars(amount.abs()), if amount < 0 { " debit" } else { "" })
}
