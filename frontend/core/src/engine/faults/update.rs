//! Spreads one client's update over an experiment's commands, so that faults can fall in between.
//!
//! The commands are fixed when the experiment is planned. Each states the response that the later ones
//! depend on, so the experiment stops where a client would not have gone on.

use protocol::ids::NodeId;
use script::job::Mishap;

use super::Experiment;
use super::experiment::Turn;
use crate::engine::job::Operation;
use crate::engine::job::controller;

/// The position of an update in its experiment.
pub(super) type UpdateId = usize;

/// One operation, such as a deposit of $20.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Update {
    client: NodeId,
    /// The command that gives the client this call as its job, until that has been planned.
    beginning: Option<String>,
    requests: Vec<(Operation, Turn)>,
    /// How many of the requests precede the client's next one.
    position: usize,
    /// The position of its first acquire among the experiment's turns.
    acquired_at: Option<usize>,
    pub(super) retry: Retry,
}

/// What a client does when its update gets no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Retry {
    /// It releases its lock, and starts over.
    Rerun,
    /// It does the same, and sends the same idempotency key.
    RerunWithKey,
    /// It sends the same request again, with its idempotency key.
    Resend,
}

impl Update {
    /// An update whose requests are plain commands.
    pub(super) fn new(client: &NodeId, requests: Vec<(Operation, Turn)>, retry: Retry) -> Self {
        let client = client.clone();
        Self { client, beginning: None, requests, position: 0, acquired_at: None, retry }
    }

    /// Leaves the requests to the client's function, which `beginning` calls unless it is running.
    pub(super) fn by_job(mut self, beginning: Option<String>) -> Self {
        for (stage, turn) in &mut self.requests {
            *turn = Turn::new(controller::step(self.client.name()), stage.success());
        }
        Self { beginning, ..self }
    }

    /// Skips the requests before `stage`, which the client has already sent.
    pub(super) fn starting_at(self, stage: Operation) -> Self {
        Self { position: self.n_before(stage), ..self }
    }

    fn n_before(&self, stage: Operation) -> usize {
        self.requests.iter().take_while(|(own, _)| *own < stage).count()
    }

    /// Its acquire's turn, and the number of requests that this lease has to last for. The write counts
    /// too, because an empty ledger gets its first value.
    pub(super) fn lease(&self) -> Option<(usize, usize)> {
        Some((self.acquired_at?, self.n_before(Operation::Release)))
    }
}

impl Experiment {
    /// Adds an update, which has no commands until it is run.
    pub(super) fn add_update(&mut self, update: Update) -> UpdateId {
        self.updates.push(update);
        self.updates.len() - 1
    }

    /// An idempotency key for the next update.
    pub(super) fn next_key(&self) -> String {
        match self.updates.len() {
            0 => self.key.clone(),
            n_updates => format!("{}-{n_updates}", self.key),
        }
    }

    /// Appends the update's requests before `stage`, each of which has to succeed.
    pub(super) fn run_to(&mut self, id: UpdateId, stage: Operation) {
        self.wake(&self.updates[id].client.clone());
        while self.updates[id].position < self.updates[id].n_before(stage) {
            self.send_next(id, true);
        }
    }

    /// Appends the update's remaining requests.
    pub(super) fn run_to_end(&mut self, id: UpdateId) {
        while self.updates[id].position < self.updates[id].requests.len() {
            self.send_next(id, true);
        }
    }

    /// Appends the requests up to the one that changes the value, whose response can be any. An earlier
    /// failure ends the attempt, as it does in the client's function.
    pub(super) fn attempt(&mut self, id: UpdateId) {
        let first = self.turns.len();
        self.run_to(id, Operation::Write);
        self.turns[first..].iter_mut().for_each(|turn| turn.may_resend = false);
        self.send_next(id, false);
    }

    /// Loses the response to the next request, which changes the value, and continues with [`Self::retry`].
    pub(super) fn lose_response(&mut self, id: UpdateId) -> &'static str {
        self.push(Mishap::LostResponse.command(self.updates[id].client.name(), false));
        self.attempt(id);
        self.retry(id)
    }

    /// Lets an attempt that has failed try again. Returns how it does, as the end of a sentence.
    pub(super) fn retry(&mut self, id: UpdateId) -> &'static str {
        let Update { position, requests, retry, .. } = &self.updates[id];
        let (retry, position) = (*retry, *position);
        if retry != Retry::Resend
            && requests.get(position).is_some_and(|it| it.0 == Operation::Release)
        {
            self.send_next(id, false);
        }
        self.updates[id].position = if retry == Retry::Resend { position - 1 } else { 0 };
        self.attempt(id);
        match retry {
            Retry::Rerun => "runs its function again",
            Retry::RerunWithKey | Retry::Resend => "retries with the same idempotency key",
        }
    }

    fn send_next(&mut self, id: UpdateId, must_succeed: bool) {
        let update = &mut self.updates[id];
        let Some((stage, turn)) = update.requests.get(update.position).cloned() else { return };
        update.position += 1;
        let (client, beginning) = (update.client.clone(), update.beginning.take());
        self.wake(&client);
        beginning.into_iter().for_each(|command| self.push(command));
        if stage == Operation::Acquire {
            self.updates[id].acquired_at.get_or_insert(self.turns.len());
        }
        self.turns.push(Turn { required: turn.required.filter(|_| must_succeed), ..turn });
    }
}
