//! Says why the transfers have stopped, and what to try next.

use protocol::transaction::Decision;

use crate::playback::Tone;
use crate::running::design::TOTAL;
use crate::running::moves::Cue;
use crate::running::plan::Plan;
use crate::running::scene::{Control, Report};
use crate::running::transfers::progress::Leg;
use crate::running::transfers::{AMOUNT, OVERSPEND, PARTICIPANTS, Transfers, Verdict};

use crate::running::{Actor, Entry, Move, Outcome, Press, System};
use crate::wording::{decision_name, dollars, lost_or_created};

const CONSENSUS: (&str, &str) =
    ("See how consensus avoids the wait", "/lessons/where-consensus-is-the-answer");

impl Transfers {
    pub(super) fn report(&self, verdict: Verdict, system: &System) -> Report {
        Report { entry: self.outcome(verdict).map(Entry::Outcome), ..self.explain(verdict, system) }
    }

    fn outcome(&self, verdict: Verdict) -> Option<Outcome> {
        match verdict {
            Verdict::Waiting => self.transfer.with(Leg::InDoubt).map(|_| Outcome::InDoubt),
            Verdict::Spent(_) => Some(Outcome::Blocked),
            Verdict::GaveUp(_) => None,
            Verdict::Split => Some(Outcome::WrongGuess),
            Verdict::Done(_) if self.transfer.with(Leg::GaveUp).is_some() => {
                Some(Outcome::LuckyGuess)
            }
            Verdict::Done(Decision::Commit) => {
                self.transfer.has_met_fault.then_some(Outcome::Committed)
            }
            Verdict::Done(Decision::Abort) => Some(Outcome::Aborted),
        }
    }

    fn explain(&self, verdict: Verdict, system: &System) -> Report {
        let report = match verdict {
            Verdict::Done(decision) => return self.done(decision),
            Verdict::Split => return self.split(),
            Verdict::Waiting => self.waiting(),
            Verdict::Spent(spender) => {
                let available = self.transfer.available(spender);
                let side = if spender == self.transfer.payer() { "outgoing" } else { "incoming" };
                let headline = format!("{spender} can't spend {}.", dollars(available + OVERSPEND));
                let text = format!(
                    "This is a second transfer, with its own coordinator. {spender} votes no: only \
                     {} is available while the {side} {} is in doubt.",
                    dollars(available),
                    dollars(AMOUNT)
                );
                Report::new(Tone::Warning, headline, text)
            }
            Verdict::GaveUp(participant) => {
                let text = format!(
                    "An operator who can't read the coordinator's log forces {participant} to abort."
                );
                let result = match self.transfer.decision {
                    Some(Decision::Commit) => "The log says COMMIT, so this guess is wrong.",
                    _ => "Such a heuristic decision is a guess.",
                };
                Report::new(
                    Tone::Warning,
                    format!("{participant} gives up, and aborts alone."),
                    text,
                )
                .and(result)
            }
        };
        system.with_repairs(Report { offers: self.probes(system), ..report })
    }

    /// What a participant in doubt can try.
    fn probes(&self, system: &System) -> Vec<Control> {
        let Some(stuck) = self.transfer.with(Leg::InDoubt) else { return Vec::new() };
        // Only the participant that will end up with the money is worse off for the wait.
        let payer = self.transfer.payer();
        let owner =
            if self.transfer.decision == Some(Decision::Commit) { payer.peer() } else { payer };
        let label =
            format!("Let {owner} spend {}", dollars(self.transfer.available(owner) + OVERSPEND));
        let (spend, give_up) = (Move::Spend(owner), Move::GiveUp(stuck));
        let all =
            [(spend, Control::new(label, Press::Make(spend))), (give_up, Control::of(give_up))];
        all.into_iter().filter(|(probe, _)| system.allows(*probe)).map(|(_, it)| it).collect()
    }

    /// The coordinator is down.
    fn without_coordinator(&self) -> Report {
        let Some(stuck) = self.transfer.with(Leg::InDoubt) else {
            let text = "The coordinator is down, but no participant is waiting for its decision. \
             To freeze money, crash it between a yes vote and the delivery of the decision.";
            return Report::new(Tone::Fault, "No money is stuck.", text);
        };
        let other = stuck.peer();
        let (voters, aside) = match self.transfer.leg(other) {
            Leg::InDoubt => ("Alice and Bob".to_owned(), String::new()),
            _ => (
                stuck.to_string(),
                format!(
                    " In this version of the protocol, {stuck} can't ask {other} for the decision."
                ),
            ),
        };
        let text = format!(
            "{voters} voted yes but got no decision, and can't safely commit or abort alone.{aside} \
             If the coordinator never returns, an operator has to step in."
        );
        let headline = format!("{} is stuck in doubt.", dollars(AMOUNT));
        Report { link: Some(CONSENSUS), ..Report::new(Tone::Warning, headline, text) }
    }

    fn waiting(&self) -> Report {
        let transfer = &self.transfer;
        let Some(decision) = transfer.decision.filter(|_| !self.is_coordinator_down()) else {
            return self
                .without_coordinator()
                .and_all(PARTICIPANTS.map(|it| self.further_fault(it)));
        };
        let stuck = transfer.with(Leg::InDoubt);
        let tone = if stuck.is_some() { Tone::Warning } else { Tone::Fault };
        let unacked = PARTICIPANTS.into_iter().find(|it| !transfer.has_acked[it.index()]);
        let absent = stuck.or(unacked).unwrap_or(Actor::Bob);
        let name = decision_name(decision);
        let text = format!(
            "{} {absent} is out of reach, so the coordinator will resend {name} until {absent} \
             acknowledges it.",
            self.reason(decision)
        );
        let headline = format!("The decision is {name}, but {absent} hasn't confirmed it.");
        let guesser = transfer.with(Leg::GaveUp).filter(|_| decision == Decision::Commit);
        let guess = guesser.map(|it| format!("{it} has already aborted alone, and can't commit."));
        Report { awaited: Some(Move::Recover(absent)), ..Report::new(tone, headline, text) }
            .and_all([guess, self.further_fault(absent.peer())])
    }

    /// Why the coordinator decided as it did.
    fn reason(&self, decision: Decision) -> String {
        let transfer = &self.transfer;
        match (decision, transfer.unreached, transfer.voters.first()) {
            (Decision::Commit, ..) => "Both yes votes had arrived.".to_owned(),
            _ if transfer.has_lost_votes => {
                "The coordinator restarted without a decision in its log, so it aborted.".to_owned()
            }
            (_, Some(unreached), _) => {
                format!("The PREPARE to {unreached} failed, which counts as a no vote.")
            }
            (_, None, Some(voter)) => {
                format!("{}'s vote was missing at the timeout.", voter.peer())
            }
            (_, None, None) => "Both votes were missing at the timeout.".to_owned(),
        }
    }

    /// Names a participant's fault, in a report that is about another one.
    fn further_fault(&self, participant: Actor) -> Option<String> {
        let fault = if self.conditions.is_halted(participant) { "down" } else { "cut off" };
        (!self.conditions.is_reachable(participant))
            .then(|| format!("Meanwhile, {participant} is {fault}."))
    }

    fn done(&self, decision: Decision) -> Report {
        let (transfer, payer) = (&self.transfer, self.transfer.payer());
        if let Some(guesser) = transfer.with(Leg::GaveUp) {
            let guessers = match transfer.leg(guesser.peer()) {
                Leg::GaveUp => "Alice and Bob both".to_owned(),
                _ => guesser.to_string(),
            };
            let plan = Outcome::WrongGuess.plan(guesser);
            let text = format!(
                "{guessers} guessed ABORT, and the coordinator happened to abort too. But a crash \
                 just after COMMIT looks the same to {guesser}."
            );
            return Report {
                offers: vec![
                    Control::new("Show the unlucky run", Press::Replay(plan)).primary_if(true),
                ],
                ..Report::new(Tone::Warning, "No harm, but only by luck.", text)
            };
        }
        let paid = format!("{payer} paid {} {}.", payer.peer(), dollars(AMOUNT));
        if !transfer.has_met_fault {
            let text = "The fault ended before this transfer began, so it had no effect.";
            return Report::new(Tone::Plain, paid, text);
        }
        let (headline, text) = match (decision, transfer.crashed_in_doubt) {
            (Decision::Abort, _) => {
                ("The transfer aborted, and no money moved.".to_owned(), self.reason(decision))
            }
            (_, Some(crashed)) => (
                paid,
                format!(
                    "{crashed} had stored the yes vote before the crash, and committed after the restart."
                ),
            ),
            _ => (
                paid,
                "The coordinator resends its logged COMMIT until both acknowledge it, so a fault \
                 can only delay it. That holds provided that storage survives and no participant \
                 decides alone."
                    .to_owned(),
            ),
        };
        Report::new(Tone::Protection, headline, text)
    }

    fn split(&self) -> Report {
        let total: i64 = self.transfer.balances.iter().sum();
        let (headline, text) = match self.transfer.with(Leg::Told) {
            Some(told) => (
                format!(
                    "{} was {}: the total is {} instead of {}.",
                    dollars((total - TOTAL).abs()),
                    lost_or_created(total - TOTAL),
                    dollars(total),
                    dollars(TOTAL)
                ),
                format!(
                    "The log says COMMIT, so {told} committed. But an operator who couldn't read \
                     that log forced {} to abort: a heuristic decision.",
                    told.peer()
                ),
            ),
            None => (
                "A committed payment never happened.".to_owned(),
                "The log says COMMIT, but an operator forced both participants to abort."
                    .to_owned(),
            ),
        };
        let mut plan = Plan { before: Some(headline.clone()), ..self.story() };
        plan.cues.retain(|cue| !matches!(cue, Cue::Move(Move::GiveUp(_))));
        plan.cues.extend(self.conditions.repairs().map(Cue::Move));
        Report {
            link: Some(CONSENSUS),
            offers: vec![
                Control::new("Fix it by waiting for the coordinator", Press::Replay(plan))
                    .primary_if(true),
            ],
            ..Report::new(Tone::Harm, headline, text)
        }
    }
}
