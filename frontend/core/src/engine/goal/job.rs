//! The learner steps clients through their function, and injects faults, to do some damage.
//!
//! The function is in the lab's script, so the runner interprets it, and the log has each client's place.
//! A goal only has [terms](terms::Terms), which say what the learner may do.

mod board;
mod result;
mod terms;
#[cfg(test)]
mod tests;

use lessons::lesson::Goal;
use script::job::Response;
use script::{Command, JobCommand};

use super::{Choice, Lab, Standing};
use crate::engine::job::Place;
use crate::engine::job::controller::{Action, TTL_MS, outlasting_ms, wait};
use result::Facts;
use terms::{Delay, Losses, Terms};

const A: usize = 0;
const B: usize = 1;
const NAMES: [&str; 2] = ["A", "B"];
const THREE_DAYS_MS: u64 = 3 * 24 * 3_600_000;
/// More than the rest of a failed attempt and a whole retry.
const RETRY_STEPS_MAX: usize = 10;

pub(super) struct JobGame {
    /// The ID of its step.
    id: String,
    terms: Terms,
    clients: [Client; 2],
    /// Each request so far, in order.
    sent: Vec<Sent>,
    /// The latest move.
    latest: Option<Choice>,
    /// The call whose request or response the learner has dropped.
    lost: Option<String>,
    has_waited: bool,
    facts: Facts,
}

#[derive(Clone)]
struct Client {
    /// The name of its next call. `None` once its job has ended.
    call: Option<String>,
    /// Whether it is past the first step of an attempt.
    is_working: bool,
    is_paused: bool,
}

struct Sent {
    client: usize,
    call: String,
    response: Response,
}

impl JobGame {
    /// `None` unless the goal's clients run a model's function.
    pub(super) fn new(goal: &Goal) -> Option<Self> {
        let call = Some(goal.first_call.clone()?);
        let client = Client { call, is_working: false, is_paused: false };
        Some(Self {
            id: goal.id.clone(),
            terms: Terms::of(&goal.id)?,
            clients: [client.clone(), client],
            sent: Vec::new(),
            latest: None,
            lost: None,
            has_waited: false,
            facts: Facts::default(),
        })
    }

    fn next_call(&self, client: usize) -> Option<&str> {
        self.clients[client].call.as_deref()
    }

    fn has_begun(&self, client: usize) -> bool {
        self.sent.iter().any(|it| it.client == client)
    }

    /// The position of the client's first such call that succeeded.
    fn when(&self, client: usize, call: &str) -> Option<usize> {
        let own = (client, call, Response::Accepted);
        self.sent.iter().position(|it| (it.client, it.call.as_str(), it.response) == own)
    }

    /// Whether A is in the middle of its job, and its lease has had no time to expire.
    fn is_held_by_a(&self) -> bool {
        self.clients[A].is_working && !self.has_waited
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        if self.latest.replace(choice.clone()).is_none() {
            lab.run(&self.scripted_calls(lab).join("\n")).await?;
        }
        match *choice {
            Choice::Run(client) => self.run(client, lab).await,
            Choice::Expire => self.delay(lab).await,
            _ => {
                let is_reply = *choice == Choice::LoseReply;
                let action = if is_reply { Action::LoseResponse } else { Action::LoseRequest };
                self.lost.clone_from(&self.clients[A].call);
                self.send(A, action, lab).await
            }
        }
    }

    /// The commands by which the steps that the goal replaces give the clients their arguments.
    fn scripted_calls(&self, lab: &impl Lab) -> Vec<String> {
        let (script, variant) = lab.script();
        let steps = script.steps_of(variant).filter(|step| step.id == self.id);
        let commands = steps.flat_map(|step| &step.lines).map(|line| &line.command);
        let begins = commands.filter(|it| matches!(it, Command::Job(_, JobCommand::Begin(_))));
        begins.map(Command::to_string).collect()
    }

    async fn run(&mut self, client: usize, lab: &mut impl Lab) -> Result<(), String> {
        if std::mem::take(&mut self.clients[client].is_paused) {
            self.act(client, Action::Resume, lab).await?;
        }
        // A lone client leaves nothing to choose once its one fault is spent.
        let runs_on = self.terms.losses == Losses::OfLoneClient && self.lost.is_some();
        for _ in 0..RETRY_STEPS_MAX {
            self.send(client, Action::Step, lab).await?;
            if !runs_on || self.is_over() {
                break;
            }
        }
        // A race's script ends with a free lock.
        if self.terms.victim.is_some()
            && self.result().is_some_and(|it| it.standing == Standing::Won)
        {
            self.act(B, Action::Step, lab).await?;
        }
        Ok(())
    }

    async fn send(
        &mut self,
        client: usize,
        action: Action,
        lab: &mut impl Lab,
    ) -> Result<(), String> {
        let call = self.next_call(client).unwrap_or_default().to_owned();
        let response = self.act(client, action, lab).await?;
        self.sent.push(Sent { client, call, response });
        Ok(())
    }

    /// Reads the clients' places and the facts from the log afterward. Returns any request's response.
    async fn act(
        &mut self,
        client: usize,
        action: Action,
        lab: &mut impl Lab,
    ) -> Result<Response, String> {
        let response = lab.run(&action.commands(NAMES[client]).join("\n")).await?;
        let (log, (script, variant)) = (lab.log().await?, lab.script());
        for (own, name) in self.clients.iter_mut().zip(NAMES) {
            let Some(interpreter) = script.interpreter(variant, name) else { continue };
            let Place { next, is_working, .. } = Place::after(interpreter, log.iter());
            (own.call, own.is_working) = (next.map(|(_, call)| call), is_working);
        }
        self.facts = Facts::of(&log, script, variant);
        Ok(response)
    }

    async fn delay(&mut self, lab: &mut impl Lab) -> Result<(), String> {
        let (paused, ms) = match self.terms.delay {
            Delay::Days => ([A, B].map(|it| self.clients[it].is_working), THREE_DAYS_MS),
            Delay::Pause => ([true, false], outlasting_ms(TTL_MS)),
        };
        for client in [A, B].into_iter().filter(|it| paused[*it]) {
            self.clients[client].is_paused = true;
            self.act(client, Action::Pause, lab).await?;
        }
        self.has_waited = true;
        lab.run(&wait(ms)).await.map(drop)
    }
}
