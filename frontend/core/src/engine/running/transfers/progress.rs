//! How far one transfer has come, according to its events.

use protocol::trace::{TraceEvent, TraceKind, Verb};
use protocol::transaction::Decision;
use protocol::transaction::message::{NoVoteReason, Vote};
use script::runner::delivery::{HeldMessage, held_messages};

use super::{AMOUNT, PARTICIPANTS, TOTAL};
use crate::engine::running::conditions::Conditions;
use crate::engine::running::{Actor, Move};
use crate::playback::verdict::transaction_of;

#[derive(Clone, Debug, Default)]
pub(in crate::engine::running) struct Progress {
    pub number: usize,
    pub opening_balances: [i64; 2],
    pub balances: [i64; 2],
    pub moves: Vec<Move>,
    pub has_begun: bool,
    /// The participants whose yes votes the coordinator has counted.
    pub voters: Vec<Actor>,
    /// Whether each participant's vote has reached the coordinator, which may have crashed on it.
    pub has_vote_arrived: [bool; 2],
    /// The participant whose failed PREPARE counted as a no vote.
    pub unreached: Option<Actor>,
    /// Whether the coordinator crashed while it was undecided. Votes are only in its memory.
    pub has_lost_votes: bool,
    pub decision: Option<Decision>,
    pub has_acked: [bool; 2],
    pub has_inquiry: bool,
    pub is_done: bool,
    /// Whether a fault has been in effect.
    pub is_disturbed: bool,
    /// The same since the transfer began.
    pub has_met_fault: bool,
    /// The participant that last crashed while it was in doubt.
    pub crashed_in_doubt: Option<Actor>,
    legs: [Leg; 2],
    events: Vec<TraceEvent>,
    held: Vec<HeldMessage>,
}

/// A participant's part in a transfer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::engine::running) enum Leg {
    #[default]
    NotPrepared,
    InDoubt,
    /// It has carried out the coordinator's decision.
    Decided,
    GaveUp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::engine::running) enum Message {
    Prepare,
    Vote,
    Decision(Decision),
    Ack,
}

impl Message {
    fn operation(self) -> Verb {
        match self {
            Self::Prepare => Verb::Prepare,
            Self::Vote => Verb::Vote,
            Self::Decision(decision) => decision.into(),
            Self::Ack => Verb::Ack,
        }
    }

    fn is_response(self) -> bool {
        matches!(self, Self::Vote | Self::Ack)
    }

    /// The names of its sender and its recipient.
    fn route(self, tx: &str, participant: Actor) -> (&str, &str) {
        if self.is_response() { (participant.id(), tx) } else { (tx, participant.id()) }
    }

    /// The command that takes the message out of its outbox.
    pub(super) fn command(self, tx: &str, participant: Actor, loses_response: bool) -> String {
        let (from, to) = self.route(tx, participant);
        let verb = if loses_response && self.is_response() { "drop waiting" } else { "deliver" };
        format!("{verb} {from} {} to={to}", self.operation())
    }
}

impl Progress {
    pub(super) fn new(number: usize, balances: [i64; 2]) -> Self {
        Self { number, opening_balances: balances, balances, ..Self::default() }
    }

    pub(super) fn name(&self) -> String {
        format!("tx-{}", self.number)
    }

    /// The name of the transfer that tries to spend this one's money.
    pub(super) fn second_name(&self) -> String {
        format!("u-{}", self.number)
    }

    pub(in crate::engine::running) fn payer(&self) -> Actor {
        if self.opening_balances[0] >= TOTAL / 2 { Actor::Alice } else { Actor::Bob }
    }

    pub(in crate::engine::running) fn leg(&self, participant: Actor) -> Leg {
        self.legs[participant.index()]
    }

    /// A participant whose leg is in this state. The payer comes first.
    pub(in crate::engine::running) fn with(&self, leg: Leg) -> Option<Actor> {
        [self.payer(), self.payer().peer()].into_iter().find(|it| self.leg(*it) == leg)
    }

    pub(in crate::engine::running) fn available(&self, participant: Actor) -> i64 {
        let is_reserved = participant == self.payer() && self.leg(participant) == Leg::InDoubt;
        self.balances[participant.index()] - if is_reserved { AMOUNT } else { 0 }
    }

    /// Whether the client's request is waiting for the decision.
    pub(super) fn is_voting(&self) -> bool {
        self.has_begun && self.decision.is_none() && !self.has_lost_votes
    }

    pub(super) fn is_held(&self, message: Message, participant: Actor) -> bool {
        let tx = self.name();
        let wanted = (&message.operation(), message.route(&tx, participant));
        self.held.iter().any(|it| (&it.operation, (it.from.name(), it.to.name())) == wanted)
    }

    /// `conditions` already include the move. A lost response ends its fault.
    pub(super) fn apply(&mut self, done: Move, events: &[TraceEvent], conditions: &mut Conditions) {
        self.moves.push(done);
        self.is_disturbed |= conditions.repairs().next().is_some();
        self.has_lost_votes |= self.is_voting() && conditions.is_halted(Actor::Coordinator);
        let crashed = PARTICIPANTS.into_iter().find(|it| done == Move::Halt(*it));
        let crashed = crashed.filter(|it| self.leg(*it) == Leg::InDoubt);
        self.crashed_in_doubt = crashed.or(self.crashed_in_doubt);
        let tx = self.name();
        let is_own = |it: &&TraceEvent| transaction_of(it).is_none_or(|name| name.as_str() == tx);
        for event in events.iter().filter(is_own) {
            if let Some(actor) = Actor::of(&event.node) {
                self.observe(actor, &event.kind, conditions);
            }
        }
        self.has_met_fault |= self.has_begun && conditions.repairs().next().is_some();
        self.events.extend_from_slice(events);
        self.held = held_messages(&self.events);
    }

    fn observe(&mut self, actor: Actor, event: &TraceKind, conditions: &mut Conditions) {
        use TraceKind::*;
        let leg = &mut self.legs[actor.index()];
        match event {
            PreparingRecorded { .. } => self.has_begun = true,
            VoteReceived { account, vote, .. } => {
                let voter = PARTICIPANTS.into_iter().find(|it| it.id() == account.as_str());
                match vote {
                    Vote::Yes => self.voters.extend(voter),
                    Vote::No(NoVoteReason::Unreachable) => self.unreached = voter,
                    Vote::No(_) => {}
                }
            }
            DecisionRecorded { decision, .. } => self.decision = Some(*decision),
            MessageDelivered { from, operation } if operation == Verb::Ack => {
                self.has_acked[Actor::of(from).map_or(0, Actor::index)] = true;
            }
            MessageDelivered { from, operation } if operation == Verb::Vote => {
                self.has_vote_arrived[Actor::of(from).map_or(0, Actor::index)] = true;
            }
            TransactionDone { .. } => self.is_done = true,
            Prepared { .. } => *leg = Leg::InDoubt,
            HoldResolved { .. } => *leg = Leg::GaveUp,
            HoldAborted { .. } if *leg == Leg::InDoubt => *leg = Leg::Decided,
            HoldCommitted { balance, .. } => {
                (*leg, self.balances[actor.index()]) = (Leg::Decided, *balance);
            }
            DecisionInquired { .. } => self.has_inquiry = true,
            MessageDropped { .. } => {
                conditions.end(Move::LoseResponse(actor));
                (self.is_disturbed, self.has_met_fault) = (true, true);
            }
            _ => {}
        }
    }
}
