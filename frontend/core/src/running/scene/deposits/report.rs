//! Says why the clients have stopped.

use super::place;
use crate::playback::Tone;
use crate::program::Line;
use crate::running::deposits::{CLIENTS, Deposits, Safeguard, Verdict};
use crate::running::moves::Cue;
use crate::running::scene::{Control, Rating, Report};
use crate::running::{Actor, Fault, Gap, Move, Press, Settings, System};
use crate::wording::dollars;

impl Deposits {
    pub(super) fn report(&self, verdict: Verdict, system: &System) -> Report {
        let waiting = |headline: String, text: String| {
            system.with_repairs(Report::new(Tone::Fault, headline, text))
        };
        match verdict {
            Verdict::Damage(damage) => self.damage(damage, system.record.balance),
            Verdict::Blocked(client, safeguard) => self.blocked(client, safeguard),
            Verdict::Survived => self.survival(system.record.balance),
            Verdict::Stalled => {
                let faults: Vec<_> =
                    self.conditions.repairs().map(|it| self.fault_ended_by(it)).collect();
                waiting(format!("No {} can finish.", self.settings.common_noun()), faults.join(" "))
                    .and(&format!(
                        "The balance stays at {} until a fault ends.",
                        dollars(self.balance)
                    ))
            }
            Verdict::Overtaken(client) => {
                let state = match self.conditions.is_halted(client) {
                    true => format!("is still paused {}", place(self.client(client).line())),
                    false => format!("still can't reach {}", self.services()[0]),
                };
                let (other, balance) = (client.peer(), dollars(self.balance));
                let is_only_update = self.n_landed.iter().sum::<usize>() == 1;
                let tally =
                    (!is_only_update).then(|| self.tally(system.record.balance, self.n_landed));
                let report = waiting(
                    format!("{other} has finished a {}.", self.settings.noun(other)),
                    format!("The balance is now {balance}, and {client} {state}."),
                );
                self.with_storage_loss(report.and_all([tally]))
            }
        }
    }

    /// The gap of the story's only fault, if that is a pause.
    pub(super) fn only_pause(&self) -> Option<Gap> {
        let [gap] = self.story.faults[..] else { return None };
        gap.filter(|_| self.faults() == [Fault::Pause])
    }

    fn blocked(&self, client: Actor, safeguard: Safeguard) -> Report {
        let other = client.peer();
        let (headline, text) = match safeguard {
            Safeguard::Fence { line, token, highest } if self.has_restarted_counter => {
                let cause = match self.lock.holder == Some(client) {
                    true => {
                        "has a valid new lease, but its token is from the restarted counter, so \
                         the rightful holder is locked out"
                    }
                    false => "has lost its lock, so this rejection happens to be right",
                };
                (
                    format!("The ledger rejects {client}'s {}.", line.name()),
                    format!(
                        "{client} has token {token}, and the ledger has seen {highest}. {client} {cause}."
                    ),
                )
            }
            Safeguard::Fence { line, token, highest } => {
                let request = line.name();
                (
                    format!("The ledger rejects {client}'s stale {request}."),
                    format!(
                        "Before it reads, each holder claims the ledger with its token. {other} \
                         has claimed token {highest}, so {client}'s token {token} is too old, and \
                          it must retry."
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
                format!(
                    "{client} resent its request instead of starting over, and its {} shows that \
                     it has already landed.",
                    // The diagram has these two names for an idempotency key.
                    if self.design().has_lock() {
                        "idempotency key"
                    } else {
                        "idempotency key (the ID)"
                    }
                ),
            ),
        };
        let timeout = self
            .story
            .has_timed_out
            .then(|| format!("This response is lost, so {client} only sees a timeout."));
        let mut report =
            self.with_advice(Report::new(Tone::Protection, headline, text).and_all([timeout]));
        if safeguard != Safeguard::Key {
            report.offers.push(Control::new(format!("Let {client} retry"), Press::Run));
        }
        report
    }

    fn survival(&self, opening_balance: i64) -> Report {
        let noun = self.settings.common_noun();
        let result = format!("Every {noun} landed once: {}.", dollars(self.balance));
        let pause = self.only_pause();
        if let Some(lucky) = pause.and_then(|gap| self.luck(gap, &result)) {
            return lucky;
        }
        let was_exposed =
            self.story.expired.is_some() && pause.is_none() && !self.design().holds(Fault::Pause);
        let report = match was_exposed || self.risk() == Some(Fault::LostStorage) {
            true => Report::new(Tone::Warning, "No harm in this run.", result),
            false => Report::new(Tone::Protection, result, ""),
        };
        let tally = (self.n_landed != [1, 1]).then(|| self.tally(opening_balance, self.n_landed));
        let sentences = [tally, self.failure(), self.why_harmless(pause)];
        self.with_advice(report.and_all(sentences))
    }

    /// Explains the balance.
    pub(super) fn tally(&self, opening_balance: i64, n_updates: [usize; 2]) -> String {
        let [a, b] = CLIENTS.map(|it| match (n_updates[it.index()], self.settings.noun(it)) {
            (1, noun) => format!("1 {noun}"),
            (0, noun) => format!("no {noun}"),
            (n, noun) => format!("{n} separate {noun}s"),
        });
        format!("From {}, A made {a} and B made {b}.", dollars(opening_balance))
    }

    fn failure(&self) -> Option<String> {
        let Some((client, line)) = self.story.failed else {
            let is_outage = |cue: &Cue| {
                matches!(
                    cue,
                    Cue::Move(Move::Partition(_) | Move::Halt(Actor::Lock | Actor::Ledger))
                )
            };
            let text = "The outage ended before it made a line of the code fail.";
            return self.story.cues.iter().any(is_outage).then(|| text.to_owned());
        };
        let request = if line == Line::Renew { "check" } else { line.name() };
        Some(match line {
            Line::Release => {
                format!("{client}'s release failed during the outage, but a lock expires anyway.")
            }
            _ => format!("{client}'s {request} failed during the outage, so {client} tried again."),
        })
    }

    /// `pause` is the only fault, and its gap is safe.
    fn why_harmless(&self, pause: Option<Gap>) -> Option<String> {
        let pause = pause.map(|gap| (gap.actor, self.program.lines[gap.before]));
        Some(match (self.story.blocked, pause) {
            (Some((client, Safeguard::Key)), _) => {
                format!(
                    "When {client} retried after its lost response, the ledger recognized the key."
                )
            }
            (Some((client, Safeguard::LockCheck)), _) => {
                format!("{client}'s check found its lock gone, so {client} started over.")
            }
            (Some((client, _)), _) => format!("The ledger rejected {client}, which started over."),
            (_, Some((client, Line::Release))) => format!(
                "Pausing {client} before it releases is safe, provided that a release checks the lock's owner."
            ),
            _ if !self.design().has_lock() => return None,
            _ if self.risk().is_none() => {
                "The ledger had nothing to reject in this run, but it would stop a stale write."
                    .to_owned()
            }
            (_, Some((client, line))) => format!("Pausing {client} {} is safe.", place(line)),
            (None, None) if self.story.expired.is_none() && !self.has_restarted_counter => {
                "The lock kept the two clients apart this time.".to_owned()
            }
            (None, None) => "This time, no write used an outdated read.".to_owned(),
        })
    }

    /// The report on a harmless pause, if another pause in the same gap does harm.
    fn luck(&self, gap: Gap, result: &str) -> Option<Report> {
        let (plan, Gap { actor, before }) = (self.unlucky_run(gap)?, gap);
        let Settings { ttl_s, pause_s, .. } = self.settings;
        let risk = format!(
            "With other timing, the same pause {} can lose an update.",
            place(self.program.lines[before])
        );
        let text = match self.story.expired {
            None if self.story.cues.contains(&Cue::Elapse) => format!(
                "{result} {actor}'s {pause_s} s pause ended within the {ttl_s} s TTL, but no TTL \
                 outlasts every pause. A longer one also keeps a crashed client's lock for longer."
            ),
            None => format!("{actor} resumed before its lock expired. {risk}"),
            Some(_) => format!(
                "{actor} went on without the lock, but the updates happened not to overlap. {risk}"
            ),
        };
        let label = match plan.settings.pause_s {
            longer_s if longer_s > pause_s => format!("Show a pause of {longer_s} s"),
            _ => "Show the unlucky run".to_owned(),
        };
        Some(Report {
            offers: vec![Control::new(label, Press::Replay(plan)).primary_if(true)],
            rating: Some((before, Rating::Lucky)),
            ..Report::new(Tone::Warning, "No harm, but only by luck.", text)
        })
    }
}
