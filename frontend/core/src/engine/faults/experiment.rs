//! One entry of the list of faults.

use protocol::ids::NodeId;
use protocol::rules::RulesUpdate;
use protocol::trace::ExperimentKind;
use script::client::Outcome;
use script::driver::Driver;
use script::runner::{RunError, Runner};
use script::{Declarations, duration_text};

use super::update::{Update, UpdateId};
use crate::engine::command;
use crate::wording::{list, plain};

/// The TTL of a lease that an experiment waits out, on a fast connection.
const SHORT_TTL_MS: u64 = 1_000;

/// A fault with its setup.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Experiment {
    /// An imperative, with objects' names in backticks.
    pub title: String,
    pub description: String,
    /// Whether it only resumes, crashes or restarts a node, which a card has a button for.
    pub is_on_card: bool,
    /// `None` if the commands inject no fault.
    pub(super) experiment_kind: Option<ExperimentKind>,
    pub(super) turns: Vec<Turn>,
    /// The clients' updates, as far as the turns have taken them.
    pub(super) updates: Vec<Update>,
    /// The update whose lease must expire soon after its client pauses.
    pub(super) expiring: Option<UpdateId>,
    /// An idempotency key that no earlier experiment has used.
    pub(super) key: String,
    pub(super) ttl_ms: u64,
    /// Whether objects may be sending messages. If not, a wait for them would only spend held time.
    pub(super) has_messages: bool,
    /// The lab's clients and objects, which the script may not declare yet.
    pub(super) nodes: Vec<NodeId>,
    /// The clients that the commands run, and the objects that they are the first to use.
    pub(super) actors: Vec<NodeId>,
    /// The coordinators that the commands so far have used.
    pub(super) coordinators: Vec<String>,
    /// The clients that are paused after the commands so far.
    pub(super) paused: Vec<NodeId>,
    /// Whether the commands so far have given the ledger its first value.
    pub(super) has_opened_ledger: bool,
    /// What has to happen besides the fault. The description starts with it.
    pub(super) side_effects: Vec<SideEffect>,
}

/// One command.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Turn {
    pub(super) command: String,
    /// The response that the later turns depend on.
    pub(super) required: Option<&'static str>,
    /// Whether a request that gets no response is sent once more. Otherwise the experiment ends there.
    pub(super) may_resend: bool,
    /// The TTL that the command asks for. It is kept apart, because it can depend on the connection.
    pub(super) ttl_ms: Option<u64>,
}

impl Turn {
    pub(super) fn new(command: String, required: Option<&'static str>) -> Self {
        Self { command, required, may_resend: true, ttl_ms: None }
    }

    fn text(&self) -> String {
        match self.ttl_ms {
            Some(ms) => format!("{} ttl={}", self.command, duration_text(ms)),
            None => self.command.clone(),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum SideEffect {
    Resumes(NodeId),
    /// The client runs the rest of its call, or releases its lease.
    EndsCall(NodeId),
    OpensLedger(NodeId),
    TakesLock(NodeId),
}

impl SideEffect {
    fn clause(&self) -> String {
        match self {
            Self::Resumes(client) => format!("{} resumes", client.name()),
            Self::EndsCall(client) => format!("{} ends its current call", client.name()),
            Self::TakesLock(client) => format!("{} takes the lock", client.name()),
            Self::OpensLedger(client) => format!("{} stores a first value", client.name()),
        }
    }
}

impl Experiment {
    /// Appends a command.
    pub(super) fn push(&mut self, command: String) {
        self.turns.push(Turn::new(command, None));
    }

    /// Prepares a client's turn. A paused client resumes first.
    pub(super) fn wake(&mut self, client: &NodeId) {
        if self.paused.contains(client) {
            self.side_effects.push(SideEffect::Resumes(client.clone()));
        }
        self.resume(client);
        self.actors.push(client.clone());
    }

    /// Appends a client's command that is not part of an update.
    pub(super) fn send(&mut self, client: &NodeId, request: String) {
        self.wake(client);
        self.push(format!("{} {request}", client.name()));
    }

    /// Appends a request without whose `response` the client would not continue.
    pub(super) fn require(&mut self, client: &NodeId, request: String, response: &'static str) {
        self.wake(client);
        self.turns.push(Turn::new(format!("{} {request}", client.name()), Some(response)));
    }

    pub(super) fn pause(&mut self, client: &NodeId) {
        if !self.paused.contains(client) {
            self.paused.push(client.clone());
            self.push(format!("pause {}", client.name()));
        }
    }

    pub(super) fn resume(&mut self, client: &NodeId) {
        if self.paused.contains(client) {
            self.paused.retain(|paused| paused != client);
            self.actors.push(client.clone());
            self.push(format!("resume {}", client.name()));
        }
    }

    /// Lets the messages between objects arrive, so that the next experiment starts after them.
    pub(super) fn settle(&mut self) {
        if self.has_messages {
            self.push("wait 300ms".to_owned());
        }
    }

    /// Names the outcome that the commands lead to, and the entry's text.
    pub(super) fn promising(
        self,
        experiment_kind: ExperimentKind,
        title: impl Into<String>,
        description: impl Into<String>,
    ) -> Self {
        let clauses: Vec<_> = self.side_effects.iter().map(SideEffect::clause).collect();
        let first = (!clauses.is_empty()).then(|| format!("First, {}. ", list(&clauses)));
        let description = first.unwrap_or_default() + &description.into();
        Self { experiment_kind: Some(experiment_kind), title: title.into(), description, ..self }
    }

    pub(super) fn on_card(self) -> Self {
        Self { is_on_card: true, ..self }
    }

    /// Declares the missing nodes, and runs the commands as one step.
    pub async fn run<D: Driver + 'static>(
        mut self,
        runner: &mut Runner<D>,
    ) -> Result<(), RunError> {
        let failed = |problem| RunError { line: 0, command: self.title.clone(), problem };
        for node in self.nodes.iter().chain(&self.actors) {
            if !is_declared(&runner.script().declarations, node.name()) {
                runner.declare(node.clone(), RulesUpdate::default()).await.map_err(failed)?;
            }
        }
        // The setup measures the connection.
        runner.ensure_set_up().await?;
        let expiring = self.expiring.filter(|_| !runner.script().holds_time);
        if let Some((turn, n_requests)) = expiring.and_then(|id| self.updates[id].lease()) {
            // The lease outlasts its holder's requests by up to a second.
            let work_ms = runner.experiment_request_ms() * n_requests as u64;
            let ttl_ms = (work_ms + work_ms.min(SHORT_TTL_MS)).next_multiple_of(100);
            self.turns[turn].ttl_ms = Some(ttl_ms.max(SHORT_TTL_MS));
        }
        let (mut turns, declarations) = (self.turns.iter(), runner.script().declarations.clone());
        let (mut parsed, mut required) = (Ok(()), None);
        let mut next = |outcome: Option<&Outcome>| {
            let is_met = required.is_none() || required == outcome.map(Outcome::word);
            let turn = turns.next().filter(|_| is_met)?;
            required = turn.required;
            let command = command::parse(&declarations, &turn.text())
                .map_err(|problem| parsed = Err(problem));
            Some((command.ok()?, turn.required.filter(|_| turn.may_resend)))
        };
        runner
            .run_experiment(self.experiment_kind.map(Into::into), &plain(&self.title), &mut next)
            .await?;
        parsed.map_err(failed)
    }
}

pub(super) fn is_declared(declared: &Declarations, name: &str) -> bool {
    declared.clients.iter().any(|client| client.as_str() == name)
        || declared.objects.iter().any(|object| object.name() == name)
}
