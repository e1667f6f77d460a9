//! Adds what one harmless run does not show.
//!
//! Invariant: a report stays green only if the design holds against every kind of fault in its run.

use strum::IntoEnumIterator as _;

use crate::engine::recipe::Recipe;
use crate::engine::running::deposits::{CLIENTS, Deposits, Safeguard};
use crate::engine::running::guarantee::Guarantee;
use crate::engine::running::scene::{Control, Rating, Report};
use crate::engine::running::{Entry, Fault, Guard, Move, Press};
use crate::playback::Tone;

const RECIPE: &str = "See the recipe";

impl Deposits {
    /// A kind of fault in the story that can break this design. A storage loss that took no lock comes
    /// last.
    pub(super) fn risk(&self) -> Option<Fault> {
        let risks = self.faults().into_iter().filter(|it| !self.design().holds(*it));
        risks.max_by_key(|it| *it != Fault::LostStorage || !self.is_storage_loss_idle())
    }

    /// Whether the story has a storage loss that took no lock, in a design that relies on nothing else
    /// in that storage.
    pub(super) fn is_storage_loss_idle(&self) -> bool {
        matches!(self.guard, Guard::Lock | Guard::Watchdog | Guard::Check)
            && self.story.has(Move::LoseStorage)
            && self.story.was_forgotten == [false; 2]
    }

    /// The cell of the sandbox's table that has the story's faults.
    pub(super) fn cell(&self) -> Option<Entry> {
        let has_pause = CLIENTS.into_iter().any(|it| self.story.has(Move::Halt(it)));
        let fault = match self.faults()[..] {
            [Fault::Pause] if !has_pause => return None,
            [Fault::Pause, Fault::LostStorage] if self.is_storage_loss_idle() => {
                has_pause.then_some(Fault::Pause)?
            }
            [fault] | [Fault::Pause, fault @ Fault::LostStorage] => fault,
            _ => return None,
        };
        Some(Entry::Cell { guard: self.guard, has_keys: self.has_keys, fault })
    }

    pub(super) fn with_advice(&self, report: Report) -> Report {
        let rating = self.only_pause().map(|gap| {
            (
                self.function().listed_at(gap.before),
                self.unlucky_run(gap).map_or(Rating::Safe, |_| Rating::Lucky),
            )
        });
        let report = Report { rating, ..report };
        match self.risk() {
            Some(fault) => self.with_warning(report, fault),
            None => self.with_weakness(self.with_guarantee(report)),
        }
    }

    /// After a storage loss, adds the condition on which fencing depends.
    pub(super) fn with_token_source(&self, report: Report) -> Report {
        if self.guard != Guard::Fencing || !self.has_restarted_counter {
            return report;
        }
        let remedy =
            "Tokens must be as durable as the data, such as a counter in the ledger's own row.";
        Report {
            link: Some((RECIPE, Recipe::FencedRedisLock.url())),
            remedy: Some(remedy),
            ..report
        }
    }

    fn with_warning(&self, report: Report, fault: Fault) -> Report {
        let armed = CLIENTS.into_iter().find(|it| self.conditions.has(Move::LoseResponse(*it)));
        if let (Fault::LostResponse, Some(client)) = (fault, armed) {
            return Report { tone: Tone::Warning, ..report }
                .because(format!("The response to {client}'s next write will be lost."));
        }
        let is_gap_after_check = fault == Fault::Pause && self.guard == Guard::Check;
        let warning = match fault {
            _ if is_gap_after_check => {
                "But a check only catches a pause that comes before it, and one after it still \
                 loses an update."
            }
            Fault::Pause => {
                "But a long pause between the read and the write still loses an update."
            }
            Fault::LostResponse => {
                "But a retry after a lost response can land twice, because it looks like a new request."
            }
            Fault::LostStorage if self.guard == Guard::Fencing => {
                "A counter that restarts after a grant can give two clients the same token."
            }
            Fault::LostStorage => {
                "But if the storage is lost while a client holds the lock, a second client can get it too."
            }
        };
        let label =
            if is_gap_after_check { "Pause A after its check" } else { "Show the unlucky run" };
        let offers = vec![self.offer(label, fault)];
        self.with_token_source(Report { tone: Tone::Warning, offers, ..report }.because(warning))
    }

    /// The advice is about the fix that took effect last.
    fn with_guarantee(&self, report: Report) -> Report {
        let is_about_keys = matches!(self.story.blocked, Some((_, Safeguard::Key)));
        let (advice, recipe) = match Guarantee::of(self.guard).filter(|_| !is_about_keys) {
            Some(Guarantee { advice, recipe }) => (advice, recipe),
            None => {
                let advice = match self.guard {
                    Guard::Lock | Guard::Watchdog | Guard::Check => {
                        "If the request itself is lost, the retry must arrive before the lock \
                         expires."
                    }
                    Guard::Fencing => {
                        "Use both fixes: tokens stop stale writes, and keys stop duplicates."
                    }
                    Guard::CompareAndSwap => {
                        "Use both fixes: compare-and-swap stops stale writes, and keys stop duplicates."
                    }
                    Guard::OneObject => {
                        "Use both fixes: one object prevents stale writes, and keys stop duplicates."
                    }
                };
                (advice, Recipe::IdempotencyKeys)
            }
        };
        Report { link: Some((RECIPE, recipe.url())), entry: self.cell(), ..report }.noting([advice])
    }

    /// Offers the next fault that breaks the design.
    fn with_weakness(&self, report: Report) -> Report {
        let Some(fault) = Fault::iter().find(|it| !self.design().holds(*it)) else {
            return report.noting([match self.design().has_lock() {
                true => "This design survives one pause, one lost message and a lost lock, even together.",
                false => "This design survives one pause together with one lost message, and has no lock to lose.",
            }]);
        };
        let (weakness, label) = match fault {
            Fault::Pause => ("Pauses are still unsafe.", "Show a long pause"),
            Fault::LostResponse => ("Retries are still unsafe.", "Show a lost response"),
            Fault::LostStorage => ("Tokens can still repeat.", "Show a storage loss"),
        };
        Report { offers: vec![self.offer(label, fault)], ..report }.noting([weakness])
    }

    fn offer(&self, label: &str, fault: Fault) -> Control {
        Control::new(label, Press::Replay(self.trial(fault))).primary_if(true)
    }
}
