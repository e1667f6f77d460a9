//! One entry of the list of faults.

use lessons::driver::Driver;
use lessons::runner::{RunError, Runner};
use lessons::script::parse_command;
use protocol::ids::NodeId;
use protocol::rules::RulesUpdate;

use crate::playback::verdict::Promise;
use crate::wording::plain;

/// A fault with its setup, as script commands.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Experiment {
    /// An imperative, with objects' names in backticks.
    pub title: String,
    pub description: String,
    /// `None` if the commands inject no fault.
    pub(super) promise: Option<Promise>,
    /// Each command, with the response that the later ones depend on.
    pub(super) commands: Vec<(String, Option<&'static str>)>,
    /// The clients and objects that the script may not declare yet.
    pub(super) nodes: Vec<NodeId>,
    /// The coordinators that the commands so far have used.
    pub(super) coordinators: Vec<String>,
    /// The clients that are paused after the commands so far.
    pub(super) paused: Vec<NodeId>,
    /// Whether the commands so far have given the ledger its first value.
    pub(super) has_opened_ledger: bool,
}

impl Experiment {
    /// Appends a command.
    pub(super) fn push(&mut self, command: String) {
        self.commands.push((command, None));
    }

    /// Appends a client's request. A paused client resumes first.
    pub(super) fn send(&mut self, client: &NodeId, request: String) {
        self.resume(client);
        self.nodes.push(client.clone());
        self.push(format!("{} {request}", client.name()));
    }

    /// Appends a request without whose `response` the client would not continue.
    pub(super) fn require(&mut self, client: &NodeId, request: String, response: &'static str) {
        self.send(client, request);
        if let Some((_, expected)) = self.commands.last_mut() {
            *expected = Some(response);
        }
    }

    /// Appends a request whose response is lost, and its retry.
    pub(super) fn send_and_retry(&mut self, client: &NodeId, request: String) {
        self.push(format!("drop reply to {}", client.name()));
        self.send(client, request.clone());
        self.send(client, request);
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
            self.push(format!("resume {}", client.name()));
        }
    }

    /// Lets the messages between objects arrive, so that the next experiment starts after them.
    pub(super) fn settle(&mut self) {
        self.push("wait 300ms".to_owned());
    }

    /// Names the outcome that the commands lead to, and the entry's text.
    pub(super) fn promising(
        self,
        promise: Promise,
        title: impl Into<String>,
        description: impl Into<String>,
    ) -> Self {
        Self {
            promise: Some(promise),
            title: title.into(),
            description: description.into(),
            ..self
        }
    }

    /// Declares the missing nodes, and runs the commands as one step.
    pub async fn run<D: Driver + 'static>(self, runner: &mut Runner<D>) -> Result<(), RunError> {
        let failed = |problem| RunError { line: 0, command: self.title.clone(), problem };
        for node in self.nodes {
            if !super::lab::is_declared(&runner.script().cast, node.name()) {
                runner.declare(node, RulesUpdate::default()).await.map_err(failed)?;
            }
        }
        let mut commands = Vec::new();
        for (text, expected) in &self.commands {
            let command = parse_command(&runner.script().cast, text);
            commands.push((command.map_err(|error| failed(error.problem))?, *expected));
        }
        runner.run_experiment_for(self.promise.map(Into::into), &plain(&self.title), commands).await
    }
}
