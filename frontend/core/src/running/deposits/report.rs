//! Says why the deposits have stopped, and what to try next.

use strum::IntoEnumIterator as _;

use super::scene::place;
use super::search::unlucky_run;
use super::{AMOUNTS, Damage, Deposits, Safeguard, Verdict};
use crate::playback::Tone;
use crate::program::Line;
use crate::recipe::Guarantee;
use crate::running::moves::Cue;
use crate::running::player::Plan;
use crate::running::scene::{Control, Rating, Report};
use crate::running::system::Model as _;
use crate::running::{Actor, Design, Gap, Guard, Move, Press, System};
use crate::wording::dollars;

impl Deposits {
    pub(super) fn report(&self, verdict: Verdict, system: &System) -> Report {
        let waiting = |headline: String, text: String| Report {
            offers: system.repairs(),
            ..Report::new(Tone::Fault, headline, text)
        };
        match verdict {
            Verdict::Damage(damage) => self.damage(damage),
            Verdict::Blocked(client, safeguard) => self.blocked(client, safeguard),
            Verdict::Survived => self.survival(),
            Verdict::Stalled => waiting(
                "No deposit can finish.".to_owned(),
                format!("The balance stays at {} until a fault ends.", dollars(self.balance)),
            ),
            Verdict::Overtaken(client) => {
                let state = match self.conditions.is_halted(client) {
                    true => format!("is still paused {}", place(self.client(client).line())),
                    false => format!("still can't reach {}", self.services()[0]),
                };
                let (other, balance) = (client.peer(), dollars(self.balance));
                waiting(
                    format!("{other} has finished a deposit."),
                    format!("The balance is now {balance}, and {client} {state}."),
                )
            }
        }
    }

    /// The gap of the story's only fault, if that is a pause.
    fn only_pause(&self) -> Option<Gap> {
        if let [gap] = self.story.faults[..] { gap } else { None }
    }

    fn damage(&self, damage: Damage) -> Report {
        let Damage { client, lost, is_repeat, .. } = damage;
        let amount = AMOUNTS[client.index()];
        let expected = self.balance + lost - if is_repeat { amount } else { 0 };
        let erased = format!("{}'s {} is lost", client.peer(), dollars(lost));
        let repeated = format!("{client}'s {} landed twice", dollars(amount));
        let (what, text) = match (lost, is_repeat) {
            (0, _) => {
                let text = "got no response, so it retried. Nothing told the ledger that this was \
                            the same deposit.";
                (repeated, format!("{client} {text}"))
            }
            (_, false) => (erased, self.cause_of_loss(damage)),
            (_, true) => (format!("{erased}, and {repeated}"), self.cause_of_loss(damage)),
        };
        let headline = match expected == self.balance {
            true => format!("{what}."),
            false => format!("{what}: {} instead of {}.", dollars(self.balance), dollars(expected)),
        };
        let fix = |label, design| {
            let plan = Plan { design, before: Some(headline.clone()), ..self.story() };
            Control::new(label, Press::Replay(plan))
        };
        let guards =
            Guard::iter().filter(|it| lost != 0 && ![Guard::Lock, self.guard].contains(it));
        let mut offers: Vec<_> = guards.map(|it| fix(it.title(), self.with_guard(it))).collect();
        let keyed = Design::Deposits { guard: self.guard, has_keys: true };
        offers.extend(is_repeat.then(|| fix("Idempotency keys", keyed)));
        Report {
            prompt: "Replay your faults with a fix:",
            offers,
            rating: self.only_pause().map(|gap| (gap.before, Rating::Harmful)),
            ..Report::new(Tone::Harm, headline, text)
        }
    }

    fn cause_of_loss(&self, Damage { client: writer, had_lock, .. }: Damage) -> String {
        let read = dollars(self.balance - AMOUNTS[writer.index()]);
        // If the writer has held the lock since its read, the write that it erased was the stale one.
        let stale = if had_lock { writer.peer() } else { writer };
        let cause = match self.guard {
            Guard::Watchdog if self.story.lapse != Some(stale) => format!(
                "A watchdog renews the lock during slow work, but it pauses with its process, so \
                 {stale}'s lock expired"
            ),
            Guard::Check => format!("{stale}'s lock expired after its check had passed"),
            _ => format!("{stale} kept going after its lock had expired"),
        };
        format!("{cause}. {writer}'s write was based on an outdated read of {read}.")
    }

    fn blocked(&self, client: Actor, safeguard: Safeguard) -> Report {
        let other = client.peer();
        let (headline, text) = match safeguard {
            Safeguard::Fence { line, token, highest } => {
                let request = if line == Line::Claim { "claim" } else { "write" };
                (
                    format!("The ledger rejects {client}'s stale {request}."),
                    format!(
                        "Each lease has a higher token, and its holder first claims the ledger with \
                         it. {client} has {token}, but {other} has claimed {highest}."
                    ),
                )
            }
            Safeguard::Version => (
                format!("The ledger rejects {client}'s outdated write."),
                format!("The balance's version has changed since {client} read it."),
            ),
            Safeguard::LockCheck => (
                format!("{client}'s check finds that its lock is gone."),
                format!("{client} skips its write."),
            ),
            Safeguard::Key => (
                format!("The ledger recognizes {client}'s retry."),
                "It stored the key together with the deposit, so that lands once.".to_owned(),
            ),
        };
        let mut report = self.with_advice(Report::new(Tone::Protection, headline, text));
        if safeguard != Safeguard::Key {
            report.continuation = Some(Control::new(format!("Let {client} retry"), Press::Run));
        }
        report
    }

    fn survival(&self) -> Report {
        let headline = format!("Every deposit landed once: {}.", dollars(self.balance));
        let Some(gap) = self.only_pause() else {
            let stale = self.story.expired.filter(|_| Guarantee::of(&self.program).is_none());
            return self.with_advice(match stale {
                Some(stale) => {
                    let risk = "and this ledger would accept a former holder's write";
                    let text = format!("{headline} But {stale}'s lock expired, {risk}.");
                    Report::new(Tone::Warning, "No harm in this run.", text)
                }
                None => Report::new(Tone::Protection, headline, ""),
            });
        };
        let Gap { actor, before } = gap;
        let line = self.program.lines[before];
        match unlucky_run(self.design(), gap) {
            Some(plan) => {
                let luck = match self.story.expired {
                    None => "resumed before its lock expired",
                    Some(_) => "went on without the lock, but the deposits happened not to overlap",
                };
                let text =
                    format!("{actor} {luck}. A pause {} can also lose a deposit.", place(line));
                Report {
                    offers: vec![Control::new("Show the unlucky run", Press::Replay(plan))],
                    rating: Some((before, Rating::Lucky)),
                    ..Report::new(Tone::Warning, "No harm, but only by luck.", text)
                }
            }
            None => {
                let condition = match line {
                    Line::Release => ", provided that a release checks the lock's owner",
                    _ => "",
                };
                let text = format!(
                    "Pausing {actor} {} is safe{condition}. With only this pause, two deposits \
                     survive in every possible order.",
                    place(line)
                );
                self.with_advice(Report::new(Tone::Protection, headline, text))
            }
        }
    }

    /// Adds what one harmless run does not show.
    fn with_advice(&self, mut report: Report) -> Report {
        let design = self.design();
        report.rating = self.only_pause().map(|gap| {
            (gap.before, unlucky_run(design, gap).map_or(Rating::Safe, |_| Rating::Lucky))
        });
        let Some(guarantee) = Guarantee::of(&self.program) else {
            let mut gaps =
                (0..self.program.lines.len()).map(|before| Gap { actor: Actor::A, before });
            let harmful = gaps.rfind(|gap| unlucky_run(design, *gap).is_some());
            report.prompt = "This design is still unsafe:";
            report.offers.extend(harmful.and_then(|gap| {
                let plan = unlucky_run(design, gap)?;
                Some(Control { press: Press::Replay(plan), ..self.pause_at(gap) })
            }));
            return report;
        };
        report.text = format!("{} {}", report.text, guarantee.choice).trim_start().to_owned();
        report.link = Some(("See the recipe", guarantee.recipe.url()));
        if !self.program.sends_key {
            let plan = Plan::new(design, vec![Cue::Move(Move::LoseResponse(Actor::A))]);
            report.prompt = "Retries are still unsafe:";
            report.offers.push(Control::new("Lose a response", Press::Replay(plan)));
        }
        report
    }
}
