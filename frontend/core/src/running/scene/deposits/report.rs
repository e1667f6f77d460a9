//! Says why the clients have stopped, and what to try next.

use super::place;
use super::search::unlucky_run;
use crate::playback::Tone;
use crate::program::Line;
use crate::recipe::{Guarantee, Recipe};
use crate::running::deposits::{Deposits, Safeguard, Verdict};
use crate::running::moves::Cue;
use crate::running::plan::Plan;
use crate::running::scene::{Control, Rating, Report};
use crate::running::{Actor, Gap, Guard, Move, Press, Settings, System};
use crate::wording::dollars;

impl Deposits {
    pub(super) fn report(&self, verdict: Verdict, system: &System) -> Report {
        let waiting = |headline: String, text: String| {
            system.with_repairs(Report::new(Tone::Fault, headline, text))
        };
        match verdict {
            Verdict::Damage(damage) => self.damage(damage),
            Verdict::Blocked(client, safeguard) => self.blocked(client, safeguard),
            Verdict::Survived => self.survival(),
            Verdict::Stalled => waiting(
                format!("No {} can finish.", self.settings.common_noun()),
                format!("The balance stays at {} until a fault ends.", dollars(self.balance)),
            ),
            Verdict::Overtaken(client) => {
                let state = match self.conditions.is_halted(client) {
                    true => format!("is still paused {}", place(self.client(client).line())),
                    false => format!("still can't reach {}", self.services()[0]),
                };
                let (other, balance) = (client.peer(), dollars(self.balance));
                waiting(
                    format!("{other} has finished a {}.", self.settings.noun(other)),
                    format!("The balance is now {balance}, and {client} {state}."),
                )
            }
        }
    }

    /// The gap of the story's only fault, if that is a pause.
    pub(super) fn only_pause(&self) -> Option<Gap> {
        if let [gap] = self.story.faults[..] { gap } else { None }
    }

    fn blocked(&self, client: Actor, safeguard: Safeguard) -> Report {
        let other = client.peer();
        let (headline, text) = match safeguard {
            Safeguard::Fence { line, token, highest } if self.has_restarted_counter => (
                format!("The ledger rejects {client}'s {}.", line.name()),
                format!(
                    "{client} has token {token}, and the ledger has seen {highest}. But the counter \
                     has restarted, so the lower token may be the newer one."
                ),
            ),
            Safeguard::Fence { line, token, highest } => {
                let request = line.name();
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
                "It stored the key together with the update, so that lands once.".to_owned(),
            ),
        };
        let mut report = self.with_advice(Report::new(Tone::Protection, headline, text));
        if safeguard != Safeguard::Key {
            report.continuation = Some(Control::new(format!("Let {client} retry"), Press::Run));
        }
        report
    }

    fn survival(&self) -> Report {
        let noun = self.settings.common_noun();
        let headline = format!("Every {noun} landed once: {}.", dollars(self.balance));
        if self.fears_storage_loss() {
            let text =
                format!("{headline} But a lock service that loses a lock can grant it twice.");
            return self.with_advice(Report::new(Tone::Warning, "No harm in this run.", text));
        }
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
        match self.unlucky_run(gap) {
            Some(plan) => {
                let Settings { ttl_s, pause_s, .. } = self.settings;
                let risk = format!("A pause {} can also lose an update.", place(line));
                let text = match self.story.expired {
                    None if self.story.cues.contains(&Cue::Elapse) => format!(
                        "{headline} {actor}'s {pause_s} s pause ended within the {ttl_s} s TTL, but \
                         no TTL outlasts every pause. A longer one also keeps a crashed client's \
                         lock for longer."
                    ),
                    None => format!("{actor} resumed before its lock expired. {risk}"),
                    Some(_) => format!(
                        "{actor} went on without the lock, but the updates happened not to overlap. \
                         {risk}"
                    ),
                };
                let label = match plan.settings.pause_s {
                    longer_s if longer_s > pause_s => format!("Show a pause of {longer_s} s"),
                    _ => "Show the unlucky run".to_owned(),
                };
                Report {
                    offers: vec![Control::new(label, Press::Replay(plan))],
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
                    "Pausing {actor} {} is safe{condition}. With only this pause, two updates \
                     survive in every possible order.",
                    place(line)
                );
                self.with_advice(Report::new(Tone::Protection, headline, text))
            }
        }
    }

    /// A run in which a pause in `gap` does harm, with this TTL.
    fn unlucky_run(&self, gap: Gap) -> Option<Plan> {
        Some(Plan { settings: self.settings.with_long_pause(), ..unlucky_run(self.design(), gap)? })
    }

    /// Whether the lock service has lost storage that this design relies on.
    fn fears_storage_loss(&self) -> bool {
        match self.guard {
            Guard::Fencing => self.has_restarted_counter,
            _ => self.story.has(Move::LoseStorage) && Guarantee::of(&self.program).is_none(),
        }
    }

    /// After a storage loss, adds the condition on which fencing depends.
    pub(super) fn with_token_source(&self, mut report: Report) -> Report {
        if self.guard == Guard::Fencing {
            report.text += " Tokens must come from storage as durable as the data, such as a \
                            counter in the ledger's database.";
            report.link = Some(("See the recipe", Recipe::FencedRedisLock.url()));
        }
        report
    }

    /// Adds what one harmless run does not show.
    fn with_advice(&self, mut report: Report) -> Report {
        if self.fears_storage_loss() {
            let plan = self.overtaking(Actor::A, &[Cue::Move(Move::LoseStorage)]);
            let offers = vec![Control::new("Show the unlucky run", Press::Replay(plan))];
            return self.with_token_source(Report { tone: Tone::Warning, offers, ..report });
        }
        report.rating = self
            .only_pause()
            .map(|gap| (gap.before, self.unlucky_run(gap).map_or(Rating::Safe, |_| Rating::Lucky)));
        let Some(guarantee) = Guarantee::of(&self.program) else {
            let mut gaps =
                (0..self.program.lines.len()).map(|before| Gap { actor: Actor::A, before });
            let harmful = gaps.rfind(|gap| self.unlucky_run(*gap).is_some());
            report.prompt = "This design is still unsafe:";
            report.offers.extend(harmful.and_then(|gap| {
                let plan = self.unlucky_run(gap)?;
                Some(Control::new("Show the unlucky run", Press::Replay(plan)))
            }));
            return report;
        };
        report.text = format!("{} {}", report.text, guarantee.choice).trim_start().to_owned();
        report.link = Some(("See the recipe", guarantee.recipe.url()));
        if !self.program.sends_key {
            let plan = self.plan(vec![Cue::Move(Move::LoseResponse(Actor::A))]);
            report.prompt = "Retries are still unsafe:";
            report.offers.push(Control::new("Show a lost response", Press::Replay(plan)));
        }
        report
    }
}
