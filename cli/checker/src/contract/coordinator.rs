//! The specification of `TransactionCoordinator`, and the participants that it calls.

use std::collections::BTreeMap;
use std::mem;

use serde_json::json;

use crate::call::{Request, Response};
use crate::contract::succeeded;
use crate::monitor::{Check, Monitor, Violation, violated};
use crate::scenario::coordinator::{Leg, TXN_ID};
use crate::time::{Millis, RETRY_WINDOW};

#[derive(Clone, Copy, PartialEq)]
enum Decision {
    Commit,
    Abort,
}

struct Participant {
    leg: Leg,
    has_voted_yes: bool,
    is_settled: bool,
}

pub(super) struct AtomicCommit {
    participants: BTreeMap<&'static str, Participant>,
    /// The decision, and the action that first revealed it.
    decision: Option<(Decision, String)>,
    /// When the first `run` arrived, or a participant last learned the outcome.
    last_progress: Option<Millis>,
    may_abort: bool,
}

impl AtomicCommit {
    pub(super) fn new(legs: &[Leg]) -> Self {
        let participant = |&leg: &Leg| {
            (leg.account, Participant { leg, has_voted_yes: false, is_settled: false })
        };
        let participants = legs.iter().map(participant).collect();
        Self { participants, decision: None, last_progress: None, may_abort: false }
    }

    fn reveal(&mut self, decision: Decision, action: &str) -> Check {
        let (first, earlier) = self.decision.get_or_insert_with(|| (decision, action.to_owned()));
        if *first != decision {
            return violated(
                "Agreement",
                format!("The coordinator {earlier}, and later {action}."),
            );
        }
        let missing = self.participants.iter().find(|(_, participant)| !participant.has_voted_yes);
        match (decision, missing) {
            (Decision::Commit, Some((account, _))) => violated(
                "Validity",
                format!("The coordinator {action}, but account `{account}` has not voted yes."),
            ),
            (Decision::Abort, _) if !self.may_abort => violated(
                "Nontriviality",
                format!("The coordinator {action} without a no vote, a fault or a retry."),
            ),
            _ => Ok(()),
        }
    }
}

impl Monitor for AtomicCommit {
    fn invoke(&mut self, _: usize, _: &Request, now: Millis) {
        self.may_abort |= self.last_progress.is_some();
        self.last_progress.get_or_insert(now);
    }

    fn complete(&mut self, _: usize, response: &Response, _: Millis) -> Check {
        if !succeeded(response, "outcome", &["committed", "aborted"], &["preparing"])? {
            return Ok(());
        }
        let decision = if response.field("outcome") == "committed" {
            Decision::Commit
        } else {
            Decision::Abort
        };
        self.reveal(decision, &format!("returns `{}`", response.label()))
    }

    fn is_final(&self, response: &Response) -> bool {
        matches!(response.field("outcome").as_str(), Some("committed" | "aborted"))
    }

    fn retry_deadline(&self, _: &Request) -> Option<Millis> {
        Some(self.last_progress? + RETRY_WINDOW)
    }

    fn send(&mut self, account: &str, request: &Request) -> Check {
        let Some(Participant { leg, .. }) = self.participants.get(account) else {
            return violated(
                "Interface",
                format!("Account `{account}` is not in this transaction."),
            );
        };
        if request.text("txnId") != TXN_ID {
            return violated("Interface", format!("{request} must have the `txnId` \"{TXN_ID}\"."));
        }
        let action = format!("sends `{}` to account `{account}`", request.method);
        match request.method.as_str() {
            "prepare" if request.integer("delta") == leg.delta => Ok(()),
            "prepare" => {
                violated("Interface", format!("{request} must have the `delta` {}.", leg.delta))
            }
            "commit" => self.reveal(Decision::Commit, &action),
            "abort" => self.reveal(Decision::Abort, &action),
            other => violated("Interface", format!("Participants have no method `{other}`.")),
        }
    }

    fn serve(&mut self, account: &str, request: &Request, now: Millis) -> Response {
        let participant = self.participants.get_mut(account).expect("`send` checked the name");
        if request.method != "prepare" {
            if !mem::replace(&mut participant.is_settled, true) {
                self.last_progress = Some(now);
            }
            let outcome = if request.method == "commit" { "committed" } else { "aborted" };
            return Response::Returned(json!({ "outcome": outcome }));
        }
        let is_yes = !participant.is_settled && participant.leg.no_votes == 0;
        participant.leg.no_votes = participant.leg.no_votes.saturating_sub(1);
        participant.has_voted_yes |= is_yes;
        self.may_abort |= !is_yes;
        Response::Returned(json!({ "vote": if is_yes { "yes" } else { "no" } }))
    }

    fn note_fault(&mut self) {
        self.may_abort = true;
    }

    fn unfinished(&self) -> Option<Violation> {
        let mut participants = self.participants.values();
        let Participant { leg, .. } =
            participants.find(|state| state.has_voted_yes && !state.is_settled)?;
        let detail =
            format!("Account `{}` voted yes and has not learned the outcome.", leg.account);
        Some(Violation { invariant: "No participant left in doubt", detail })
    }
}
