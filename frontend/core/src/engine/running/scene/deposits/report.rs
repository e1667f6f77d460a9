//! Says why the clients have stopped.

use super::place;
use crate::engine::job::Operation;
use crate::engine::running::deposits::{CLIENTS, Deposits, Failure, Luck, Safeguard, StopReason};
use crate::engine::running::moves::Cue;
use crate::engine::running::plan::Plan;
use crate::engine::running::scene::{Control, Need, Rating, Report};
use crate::engine::running::{Actor, Fault, Gap, Move, Press, Settings, System};
use crate::playback::Tone;
use crate::wording::{dollars, list};

const NO_STALE_WRITE: &str = "No write from an outdated read reached the ledger.";

impl Deposits {
    pub(super) fn report(&self, reason: StopReason, system: &System) -> Report {
        match reason {
            StopReason::Damage(damage) => self.damage(damage, system.record.balance),
            StopReason::Blocked(client, safeguard) => self.blocked(client, safeguard),
            StopReason::Survived => self.survival(system.record.balance),
            StopReason::Stalled => self.stalled(),
            StopReason::Overtaken(client) => self.overtaken(client, system.record.balance),
        }
    }

    fn stalled(&self) -> Report {
        let faults: Vec<_> = self.conditions.repairs().map(|it| self.fault_ended_by(it)).collect();
        // Only what the outage itself has prevented belongs among the causes.
        let (outage, other_luck) = match self.story.luck {
            Some(Luck::Outage { .. }) => (self.luck(), None),
            _ => (None, self.luck()),
        };
        let headline = format!("No {} can finish.", self.settings.common_noun());
        Report { need: Some(Need::Repair(CLIENTS.into())), ..Report::new(Tone::Fault, headline) }
            .because(format!("{}.", list(&faults)))
            .because_of(self.leftover_lock())
            .because_of(outage)
            .because(format!("The balance stays at {} until a fault ends.", dollars(self.balance)))
            .noting(other_luck)
    }

    /// The other client has just finished a call.
    fn overtaken(&self, client: Actor, opening_balance: i64) -> Report {
        let (other, balance) = (client.peer(), dollars(self.balance));
        let state = match self.conditions.is_halted(client) {
            true => format!("is still paused {}", place(self.next_line(client))),
            false => format!("still can't reach {}", self.services()[0]),
        };
        let noun = self.settings.noun(other);
        let report = match (self.story.has_landed[other.index()], self.story.is_release_rejected) {
            (true, _) => Report::new(Tone::Fault, format!("{other} has finished a {noun}."))
                .because(format!("The balance is now {balance}, and {client} {state}.")),
            (false, is_rejected) => {
                let headline = match is_rejected {
                    true => format!("{other}'s late release is rejected."),
                    false => format!("{other} has finished its call."),
                };
                Report::new(Tone::Fault, headline)
                    .because(format!(
                        "Its {noun} had already landed, so the balance stays at {balance}."
                    ))
                    .because(format!("{client} {state}."))
            }
        };
        let will_write = (Operation::Renew..=Operation::Write).contains(&self.next_line(client));
        let read = self.outdated_read(client).filter(|_| will_write);
        let unlocked_write =
            self.luck().filter(|_| matches!(self.story.luck, Some(Luck::UnlockedWrite(_))));
        let report = self
            .with_storage_loss(report.because_of(self.accepted_stale_write(other)))
            .because_of(unlocked_write)
            .because_of(self.leftover_lock())
            .because_of(read.map(|read| format!("{client} still remembers {}.", dollars(read))));
        let is_only_update = self.n_landed.iter().sum::<usize>() == 1;
        Report { need: Some(Need::Repair(vec![client])), ..report }
            .noting((!is_only_update).then(|| self.tally(opening_balance, self.n_landed)))
    }

    /// Explains a write that the diagram marks as stale, and that the fence has let through.
    fn accepted_stale_write(&self, client: Actor) -> Option<String> {
        self.story.has_passed_fence_unlocked[client.index()].then(|| {
            format!(
                "{client} wrote after losing its lock, and the ledger accepted that because it had \
                 seen no higher token."
            )
        })
    }

    /// The gap of the story's only fault, if that is a pause.
    pub(super) fn only_pause(&self) -> Option<Gap> {
        let [gap] = self.story.faults[..] else { return None };
        gap.filter(|_| self.faults() == [Fault::Pause])
    }

    fn blocked(&self, client: Actor, safeguard: Safeguard) -> Report {
        let other = client.peer();
        let (headline, check) = match safeguard {
            Safeguard::Fence { line, token, highest } if self.has_restarted_counter => {
                let origin = match self.client(client).has_reused_token {
                    true => format!("The restarted counter gave {client} token {token}"),
                    false => format!("{client} still has token {token}"),
                };
                (
                    format!("The ledger rejects {client}'s {}.", line.name()),
                    format!("{origin}, but the ledger has already seen token {highest}."),
                )
            }
            Safeguard::Fence { line, token, highest } => (
                format!("The ledger rejects {client}'s stale {}.", line.name()),
                format!(
                    "The ledger has already seen {other}'s token {highest}, so {client}'s token \
                     {token} is too old."
                ),
            ),
            Safeguard::Version => (
                format!("The ledger rejects {client}'s outdated write."),
                format!("The balance's version has changed since {client} read it."),
            ),
            Safeguard::LockCheck => (
                format!("{client}'s check finds that its lock is gone."),
                format!("{client} skips its write."),
            ),
            Safeguard::Key => {
                // The diagram has these two names for an idempotency key.
                let alias = if self.design().has_lock() { "" } else { " (the ID)" };
                (
                    format!("The ledger recognizes {client}'s retry."),
                    format!(
                        "{client} resent the same request, and its idempotency key{alias} shows that \
                         it has already landed."
                    ),
                )
            }
        };
        let timeout = format!("This response is lost, so {client} only sees a timeout.");
        let is_write =
            !matches!(safeguard, Safeguard::Key | Safeguard::Fence { line: Operation::Claim, .. });
        let averted = self.outdated_read(client).filter(|_| is_write).map(|read| {
            format!(
                "{client}'s write was based on its read of {}, so it would have erased {}.",
                dollars(read),
                self.updates_of(other, self.n_missed(client))
            )
        });
        // The check has named a reused token already.
        let is_told = self.client(client).has_reused_token
            && matches!(
                (safeguard, self.story.luck),
                (Safeguard::Fence { .. }, Some(Luck::ReusedToken(_)))
            );
        // A warning has to stay in view, so it takes the cause's place.
        let cause = self.story.cause.clone();
        let (opening, cause) = if self.risk().is_some() { (None, cause) } else { (cause, None) };
        let need = (safeguard != Safeguard::Key).then_some(Need::Retry(client));
        let report = Report { need, ..Report::new(Tone::Protection, headline) }
            .because_of(opening)
            .because(check)
            .because_of(self.story.has_timed_out.then_some(timeout))
            .because_of(self.luck().filter(|_| !is_told));
        let mut report = self.with_advice(report).because_of(cause).because_of(averted);
        if report.need.is_none() && !self.conditions.is_clear() {
            report.offers.insert(0, Control::new("Continue this run", Press::Run));
        }
        report
    }

    fn survival(&self, opening_balance: i64) -> Report {
        let noun = self.settings.common_noun();
        let result = format!("Every {noun} landed once: {}.", dollars(self.balance));
        let pause = self.only_pause();
        let unlucky = pause.and_then(|gap| Some((gap, self.unlucky_run(gap)?)));
        let tally = (self.n_landed != [1, 1]).then(|| self.tally(opening_balance, self.n_landed));
        let lucky = Report::new(Tone::Warning, "No harm, but only by luck.").noting([&result]);
        let stale_writes = CLIENTS.into_iter().filter_map(|it| self.accepted_stale_write(it));
        let report = match (unlucky, self.luck()) {
            (Some((gap, plan)), luck) => {
                let why = luck.unwrap_or_else(|| self.why_pause_was_harmless(gap.actor));
                return self.with_unlucky_run(lucky.because(why), gap, plan).noting(tally);
            }
            (None, Some(luck)) => lucky
                .because(luck)
                .because_of(self.why_reuse_was_harmless())
                .because_of(stale_writes),
            (None, None) => Report::new(Tone::Protection, &result)
                .because_of(stale_writes)
                .because_of(self.why_harmless(pause)),
        };
        self.with_advice(report.noting(tally)).because_of(self.failure())
    }

    /// What kept the run from damage, if no safeguard did.
    fn luck(&self) -> Option<String> {
        Some(match self.story.luck? {
            Luck::ReusedToken(token) => {
                format!("The lock service restarted its counter, and issued token {token} again.")
            }
            Luck::MistakenRelease(client) => format!(
                "After its storage loss, the lock service gave {other} the token that {client} still \
                 had, so {client}'s release looked like a duplicate of {other}'s.",
                other = client.peer()
            ),
            Luck::UnlockedWrite(client) => format!(
                "{client} wrote without the lock, which did no harm only because {} hadn't written \
                 since {client}'s read.",
                client.peer()
            ),
            Luck::Outage { client, read, n_missed } => format!(
                "{client} sent a write from its outdated read of {}, and only the ledger's outage \
                 kept it from erasing {}.",
                dollars(read),
                self.updates_of(client.peer(), n_missed)
            ),
        })
    }

    /// `B's deposit`, or `B's 2 deposits`.
    pub(super) fn updates_of(&self, client: Actor, n: usize) -> String {
        let noun = self.settings.noun(client);
        if n == 1 { format!("{client}'s {noun}") } else { format!("{client}'s {n} {noun}s") }
    }

    /// A reused token is a risk, and doesn't yet say why the run was harmless.
    fn why_reuse_was_harmless(&self) -> Option<String> {
        let (Luck::ReusedToken(_) | Luck::MistakenRelease(_)) = self.story.luck? else {
            return None;
        };
        Some(match self.story.blocked {
            Some((client, Safeguard::Fence { token, highest, .. })) => format!(
                "The ledger happened to have seen token {highest}, so it rejected {client}'s token \
                 {token}."
            ),
            _ => NO_STALE_WRITE.to_owned(),
        })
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
        let Some(Failure { client, line, down }) = self.story.failed else {
            let is_outage = |cue: &Cue| {
                matches!(
                    cue,
                    Cue::Move(Move::Partition(_) | Move::Halt(Actor::Lock | Actor::Ledger))
                )
            };
            let text = "The crash or partition ended before a client's call ran into it.";
            return self.story.cues.iter().any(is_outage).then(|| text.to_owned());
        };
        let request = if line == Operation::Renew { "check" } else { line.name() };
        let when =
            down.map_or("during its partition".to_owned(), |it| format!("while {it} was down"));
        Some(match line {
            Operation::Release => {
                format!("{client}'s release failed {when}, after its update was over.")
            }
            _ => format!("{client}'s {request} failed {when}, so {client} tried again."),
        })
    }

    /// `pause` is set if it is the only fault, and its gap is safe.
    fn why_harmless(&self, pause: Option<Gap>) -> Option<String> {
        let pause = pause.map(|gap| (gap.actor, self.function().operations[gap.before]));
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
            (_, Some((client, Operation::Release))) => format!(
                "Pausing {client} before it releases is safe, provided that a release checks the lock's owner."
            ),
            _ if !self.design().has_lock() => return None,
            _ if self.risk().is_none() => {
                "The ledger had nothing to reject in this run, but it would stop a write from an \
                 outdated read."
                    .to_owned()
            }
            (_, Some((client, line))) => format!("Pausing {client} {} is safe.", place(line)),
            (None, None) => NO_STALE_WRITE.to_owned(),
        })
    }

    /// `client` did not write without its lock.
    fn why_pause_was_harmless(&self, client: Actor) -> String {
        let Settings { ttl_s, pause_s, .. } = self.settings;
        match self.story.expired {
            Some(_) => NO_STALE_WRITE.to_owned(),
            None if self.story.cues.contains(&Cue::Elapse) => {
                format!("{client}'s {pause_s} s pause ended within the {ttl_s} s TTL.")
            }
            None => format!("{client} resumed before its lock expired."),
        }
    }

    /// Offers the `plan`, in which a pause in the same gap does harm.
    fn with_unlucky_run(&self, report: Report, Gap { before, .. }: Gap, plan: Plan) -> Report {
        let place = place(self.function().operations[before]);
        let (label, risk) = match plan.settings.pause_s {
            longer_s if longer_s > self.settings.pause_s => (
                format!("Show a pause of {longer_s} s"),
                "But no TTL outlasts every pause, and a longer one also keeps a crashed client's \
                 lock for longer."
                    .to_owned(),
            ),
            _ => (
                "Show the unlucky run".to_owned(),
                format!("With other timing, the same pause {place} can lose an update."),
            ),
        };
        let offers = vec![Control::new(label, Press::Replay(plan)).primary_if(true)];
        Report {
            offers,
            rating: Some((self.function().listed_at(before), Rating::Lucky)),
            ..report
        }
        .because(risk)
    }
}
