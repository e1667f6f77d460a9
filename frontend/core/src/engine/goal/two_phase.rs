//! The learner delivers or drops the messages of one phase of a two-phase commit, in any order.

use protocol::control::OutboxAction;
use protocol::ids::ObjectKind;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;
use script::runner::delivery::{HeldMessage, held_messages};

use super::{Board, Choice, Control, Lab, START, selector, step};
use crate::engine::stage::Act;
use crate::wording::capitalize;

/// No alarm fires by itself, so nothing depends on how fast the learner plays.
const BEGIN: &str = "delivery manual
    alarm tx-1 suppress
    alarm alice suppress
    alarm bob suppress
    start App run tx-1 alice-30 bob+30 within=10min
    wait until tx-1.phase=preparing";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// Ends with the decision.
    One,
    /// Starts with Bob's crash, and cannot be lost.
    Two,
}

pub(super) struct TwoPhase {
    phase: Phase,
    /// Empty before the first move.
    log: Vec<TraceEvent>,
    is_bob_down: bool,
}

impl TwoPhase {
    pub(super) fn new(phase: Phase) -> Self {
        Self { phase, log: Vec::new(), is_bob_down: false }
    }

    fn result(&self) -> Option<Board> {
        self.log.iter().find_map(|event| match (self.phase, &event.kind) {
            (_, TraceKind::DecisionRecorded { decision: Decision::Abort, .. }) => {
                Some(Board::missed("aborted"))
            }
            (Phase::One, TraceKind::DecisionRecorded { .. })
            | (Phase::Two, TraceKind::TransactionDone { .. }) => Some(Board::won()),
            _ => None,
        })
    }

    pub(super) fn board(&self) -> Board {
        let (held, has_begun) = (held_messages(&self.log), !self.log.is_empty());
        let is_quiet = has_begun && held.is_empty();
        let wait = |label| {
            Control::new(label, Choice::Alarm).enabled_if(is_quiet).primary_if(!self.is_bob_down)
        };
        let bob = match self.is_bob_down {
            true => {
                Control::on_card(Act::Restart, "bob", "Bob", Choice::Restart).primary_if(is_quiet)
            }
            false => Control::on_card(Act::Crash, "bob", "Bob", Choice::Crash(1))
                .enabled_if(!has_begun)
                .primary_if(true),
        };
        let deliver = Control::new("Deliver all", Choice::DeliverAll)
            .with_detail("and the responses")
            .enabled_if(!held.is_empty())
            .primary_if(true);
        let (waiting, controls) = match self.phase {
            Phase::One => (
                "The coordinator still lacks a vote, and none is on its way.",
                vec![
                    step(0, "App", "transfer $30").enabled_if(!has_begun),
                    deliver,
                    wait("Wait for the timeout").with_detail("once no message is left"),
                ],
            ),
            Phase::Two => (
                "The coordinator still lacks an ACK, so it will resend COMMIT.",
                vec![bob, deliver, wait("Wait for the resend")],
            ),
        };
        let caption = match self.log.iter().rev().find_map(describe) {
            None => return Board::at(START, controls),
            Some(latest) if is_quiet => format!("{latest} {waiting}"),
            Some(latest) => format!("{latest} Deliver or drop a message."),
        };
        self.result().unwrap_or_else(|| Board { held, ..Board::open(caption, controls) })
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        if *choice == Choice::DeliverAll {
            return self.deliver_all(lab).await;
        }
        let commands = match (choice, self.phase) {
            (Choice::Message(OutboxAction::Deliver, selector), _) => &format!("deliver {selector}"),
            (Choice::Message(_, selector), _) => &format!("drop waiting {selector}"),
            (Choice::Crash(_), _) => "crash bob at now and stay down",
            (Choice::Restart, _) => "restart bob",
            (Choice::Alarm, Phase::One) => {
                "delivery auto\nalarm tx-1 fire\nwait until tx-1.phase=done_abort"
            }
            (Choice::Alarm, Phase::Two) => "alarm tx-1 fire",
            _ => BEGIN,
        };
        lab.run(commands).await?;
        self.is_bob_down =
            matches!(choice, Choice::Crash(_)) || self.is_bob_down && *choice != Choice::Restart;
        self.log = lab.log().await?;
        Ok(())
    }

    /// What the coordinator sends because of the responses stays held, because it starts a phase.
    async fn deliver_all(&mut self, lab: &mut impl Lab) -> Result<(), String> {
        let is_response = |held: &HeldMessage| held.from.object_kind() == Some(ObjectKind::Account);
        for is_due in [|_: &HeldMessage| true, is_response] {
            for held in held_messages(&self.log).into_iter().filter(is_due) {
                lab.run(&format!("deliver {}", selector(&held))).await?;
            }
            self.log = lab.log().await?;
        }
        Ok(())
    }
}

/// What a move has done, if this event says so.
fn describe(event: &TraceEvent) -> Option<String> {
    use TraceKind::*;
    let name = capitalize(event.node.name());
    Some(match &event.kind {
        PreparingRecorded { .. } => "Two PREPAREs are on their way.".to_owned(),
        Prepared { .. } => format!("{name} stores the promise, and votes yes."),
        HoldCommitted { .. } => format!("{name}'s balance changes."),
        MessageDelivered { from, .. } if event.node.name() == "tx-1" => {
            format!("{}'s answer arrives.", capitalize(from.name()))
        }
        MessageDelivered { .. } => format!("{name} recognizes the duplicate."),
        MessageDropped { .. } => "The message is lost.".to_owned(),
        MessageFailed { .. } => "Bob is down, and misses it.".to_owned(),
        Crashed { .. } => format!("{name} is down."),
        Restarted { .. } => format!("{name} is back, with his promise."),
        AlarmFired { .. } => "The coordinator resends COMMIT.".to_owned(),
        _ => return None,
    })
}
