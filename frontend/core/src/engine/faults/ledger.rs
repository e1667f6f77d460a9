//! The requests with which a lock's holder updates a resource, and each client's place among them.

use lessons::lesson::Argument;
use protocol::fence::{FencedResource, Guard, Store};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceKind, Verb};
use script::{ClientCommand, Command, JobCommand, Term, Value};

use super::experiment::{SideEffect, Turn};
use super::routine::Routine;
use super::update::{Retry, Update, UpdateId};
use super::{Experiment, Lab};
use crate::engine::job::Operation;
use crate::playback::{Object, Resource, State};

/// The first value of a key that has none.
const OPENING_VALUE: i64 = 100;
pub(super) const DEPOSIT: i64 = 20;
pub(super) const DEBIT: i64 = -5;
/// The parameter of a lesson's function that says what to add.
const AMOUNT: &str = "amount";

/// The key that a resource's card shows, under one lease.
pub(super) struct Ledger<'a> {
    lab: &'a Lab<'a>,
    node: NodeId,
    /// `None` if the experiment must add the resource.
    object: Option<(&'a Object, &'a Resource)>,
    key: &'a str,
    /// A lease authority, an API server or a lock server.
    lease: &'a NodeId,
}

impl<'a> Ledger<'a> {
    /// Returns `None` if the resource would reject a claim.
    pub(super) fn existing(
        lab: &'a Lab<'a>,
        object: &'a Object,
        lease: &'a NodeId,
    ) -> Option<Self> {
        let State::Resource(state) = &object.state else { return None };
        let record = object.record_of::<FencedResource>();
        let awaits_recovery =
            record.is_some_and(|record| record.n_losses > 0 && record.marks.is_empty());
        // The experiments add to their key, which therefore cannot be a state.
        let last = state.last_write.as_ref().filter(|(key, _)| !lab.log.names().is_state(key));
        let key = last.map_or("balance", |(key, _)| key);
        let ledger =
            Self { lab, node: object.node.clone(), object: Some((object, state)), key, lease };
        (!awaits_recovery).then_some(ledger)
    }

    pub(super) fn added(lab: &'a Lab<'a>, lease: &'a NodeId) -> Option<Self> {
        let names = ["ledger", "store", "books"].map(String::from);
        let node = lab.new_object(ObjectKind::Resource, names)?;
        Some(Self { lab, node, object: None, key: "balance", lease })
    }

    fn stored(&self) -> Option<i64> {
        let (_, state) = self.object?;
        state.values.get(self.key).map(|stored| stored.value)
    }

    fn guard(&self) -> Guard {
        self.object.map_or(Guard::AtLeast, |(_, state)| state.guard)
    }

    /// Whether the resource would accept a read and a write with `token`.
    pub(super) fn admits(&self, token: u64) -> bool {
        let Some((object, state)) = self.object else { return true };
        let scopes = [format!("lease/{}", self.lease.name()), format!("key/{}", self.key)];
        let mut fences = scopes.iter().filter_map(|scope| state.marks.get(scope));
        fences.all(|fence| match state.guard {
            Guard::None if !object.is_on("fence_reads") => true,
            Guard::Strict => token > fence.high_water_mark,
            _ => token >= fence.high_water_mark,
        })
    }

    /// Whether the key's first value would use up a token, because each allows only one write.
    pub(super) fn opening_spends_token(&self) -> bool {
        self.guard() == Guard::Strict && self.stored().is_none()
    }

    /// Whether the clients run the code that a lesson shows.
    pub(super) fn is_listed(&self) -> bool {
        self.lab.listed_with(Operation::Write).is_some()
    }

    /// The lesson's code, or else what a correct client does under the resource's rules.
    pub(super) fn routine(&self) -> Routine {
        use Operation::{Acquire, Claim, Read, Release, Write};
        if let Some(listed) = self.lab.listed_with(Write) {
            return listed.clone();
        }
        // An election takes several requests, and happens before the update.
        let locks = self.lease.object_kind() != Some(ObjectKind::Apiserver);
        let claims = self.guard() == Guard::Claimed;
        let stages =
            [(Acquire, locks), (Claim, claims), (Read, true), (Write, true), (Release, locks)];
        // A bucket checks no token, so its clients rely on conditional writes.
        let is_bucket = self.object.is_some_and(|(_, state)| state.store == Store::Bucket);
        let arguments = [(Argument::Token, self.has_tokens()), (Argument::Version, is_bucket)];
        Routine { stages: chosen(stages), arguments: chosen(arguments) }
    }

    fn has_tokens(&self) -> bool {
        self.lease.object_kind() != Some(ObjectKind::Server)
    }

    /// Like [`Self::routine`], for a client that expects to lose responses.
    pub(super) fn retrying_routine(&self) -> Routine {
        let mut routine = self.routine();
        routine.arguments.extend((!self.is_listed()).then_some(Argument::Key));
        routine
    }

    /// An update that adds the client's scripted amount to a balance, or else `amount`. To any other key
    /// it adds 1. It starts at the request `from`.
    pub(super) fn update(
        &self,
        routine: &Routine,
        client: &NodeId,
        amount: i64,
        from: Operation,
        id: &str,
    ) -> Update {
        // A retry can apply it a second time.
        self.adding(routine, client, self.change(client, amount, 2), from, id)
    }

    /// What `client` adds to the key. The clients' code checks no balance, so a debit becomes a deposit
    /// unless the balance covers it `n_times`.
    fn change(&self, client: &NodeId, amount: i64, n_times: i64) -> i64 {
        if !self.lab.log.names().is_money(self.key) {
            return 1;
        }
        let amount = self.scripted_amount(client).unwrap_or(amount);
        let read = self.pending_read(client).filter(|_| n_times == 1);
        let balance = read.or(self.stored()).unwrap_or(OPENING_VALUE);
        if amount < 0 && balance + n_times * amount < 0 { DEPOSIT } else { amount }
    }

    fn adding(
        &self,
        routine: &Routine,
        client: &NodeId,
        change: i64,
        from: Operation,
        id: &str,
    ) -> Update {
        let operand = format!("{}.{}", client.name(), self.key);
        let sum = |read: Option<i64>| read.map(|value| (value + change).to_string());
        // An expression cannot name a client or a key that contains a hyphen.
        let literal = match Value::parse(&operand).as_ref().map(|value| &value.terms[..]) {
            Ok([(_, Term::Read(_, parsed))]) if parsed.as_str() == self.key => None,
            _ if from == Operation::Write => sum(self.pending_read(client)),
            _ => sum(self.stored().or(Some(OPENING_VALUE))),
        };
        let value = literal.unwrap_or_else(|| format!("{operand}{change:+}"));
        self.storing(routine, client, (change, &value), from, id)
    }

    /// A client runs the lesson's function if that is its job. Otherwise it gets plain commands, whose
    /// write stores `value`.
    fn storing(
        &self,
        routine: &Routine,
        client: &NodeId,
        (change, value): (i64, &str),
        from: Operation,
        id: &str,
    ) -> Update {
        let request = |stage: &Operation| {
            (*stage, self.request(*stage, routine, client, (change, value), id))
        };
        let retry = match routine.sends(Argument::Key) {
            false => Retry::Rerun,
            true if self.is_listed() => Retry::RerunWithKey,
            true => Retry::Resend,
        };
        let update = Update::new(client, routine.stages.iter().map(request).collect(), retry);
        match self.lab.job_of(client) {
            Some(job) if from == Operation::Acquire => {
                let (name, function) = (client.name(), job.interpreter.name());
                update.by_job(Some(format!("{name} begin {function} {AMOUNT}={change}")))
            }
            Some(job) if job.is_working => update.by_job(None),
            _ => update,
        }
        .starting_at(from)
    }

    fn request(
        &self,
        stage: Operation,
        routine: &Routine,
        client: &NodeId,
        (change, value): (i64, &str),
        id: &str,
    ) -> Turn {
        let (name, key, lease, ttl_ms) =
            (self.node.name(), self.key, self.lease.name(), self.lab.ttl_ms());
        let when = |is_on: bool, text: &str| if is_on { format!(" {text}") } else { String::new() };
        // A token comes with the name of its lease if the script has several.
        let grant =
            when(self.lab.script.declarations.only_lease().is_none(), &format!("lease={lease}"));
        let token = |is_sent: bool| if is_sent { grant.as_str() } else { " token=none" };
        let [sends_token, sends_key, is_conditional] =
            [Argument::Token, Argument::Key, Argument::Version].map(|it| routine.sends(it));
        let request = match stage {
            Operation::Acquire => {
                return acquisition(client, self.lease, ttl_ms, (!self.is_listed()).then_some(id));
            }
            Operation::Claim => format!("claim {name}{grant}"),
            Operation::Read => {
                format!("read {name} {key}{}", token(sends_token && !self.is_listed()))
            }
            Operation::Renew => format!("renew {lease} ttl={ttl_ms}ms"),
            // An attempt that starts over computes another value, so its key must name the operation.
            Operation::Write | Operation::Add
                if sends_key && self.is_listed() && !is_conditional =>
            {
                format!("apply {name} {key}+={change} id={id}")
            }
            Operation::Write | Operation::Add => {
                let options =
                    when(sends_key, &format!("id={id}")) + &when(is_conditional, "if=read");
                format!("write {name} {key}={value}{}{options}", token(sends_token))
            }
            Operation::Release if self.has_tokens() => format!("release {lease}"),
            Operation::Release => format!("unlock {lease}"),
        };
        Turn::new(format!("{} {request}", client.name()), stage.success())
    }

    /// Runs `update` up to its write. An empty ledger gets its first value on the way.
    pub(super) fn begin(
        &self,
        experiment: &mut Experiment,
        client: &NodeId,
        update: Update,
    ) -> UpdateId {
        let update = experiment.add_update(update);
        if self.stored().is_none() && !std::mem::replace(&mut experiment.has_opened_ledger, true) {
            self.open(experiment, client, update);
        }
        experiment.run_to(update, Operation::Write);
        update
    }

    fn open(&self, experiment: &mut Experiment, client: &NodeId, update: UpdateId) {
        experiment.side_effects.push(SideEffect::OpensLedger(client.clone()));
        if self.object.is_none() {
            experiment.actors.push(self.node.clone());
            let name = self.node.name();
            experiment.push(format!("rules {name} repaired guard=at_least fence_reads=off"));
        }
        let (mut routine, id) = (self.routine(), experiment.next_key());
        routine.arguments.retain(|it| *it != Argument::Version);
        let first = (OPENING_VALUE, &*OPENING_VALUE.to_string());
        if self.is_listed() {
            // The code on screen writes once per call, so the first value needs a call of its own.
            let opening = self.storing(&routine, client, first, Operation::Acquire, &id);
            let opening = experiment.add_update(opening);
            experiment.run_to_end(opening);
        } else {
            experiment.run_to(update, Operation::Read);
            experiment.turns.push(self.request(Operation::Write, &routine, client, first, &id));
        }
    }

    /// The next request of the call that `client` is in, according to the log.
    pub(super) fn next_stage(&self, client: &NodeId) -> Option<Operation> {
        self.lab.job_stage(client).or_else(|| {
            let routine = self.routine();
            let (stage, is_accepted) =
                self.lab.last_request(client, &routine, &[&self.node, self.lease])?;
            routine.after(stage, is_accepted)
        })
    }

    /// Like [`Self::next_stage`], provided that `client` has yet to write, and has what it needs for that.
    pub(super) fn unfinished_stage(&self, client: &NodeId) -> Option<Operation> {
        let lacks_token = !self.has_tokens() && self.guard() != Guard::None;
        self.next_stage(client).filter(|stage| match stage {
            _ if lacks_token => false,
            Operation::Release => false,
            _ if self.lab.job_stage(client).is_some() => true,
            Operation::Write => self.pending_read(client).is_some(),
            _ => self.stored().is_some(),
        })
    }

    /// The amount of the client's nearest scripted update.
    fn scripted_amount(&self, client: &NodeId) -> Option<i64> {
        self.lab.nearest_commands(client).find_map(|command| match command {
            Command::Job(_, JobCommand::Begin(call)) => call.integer(AMOUNT),
            Command::Client {
                action: ClientCommand::Write { resource, key, value, .. }, ..
            } if resource.as_str() == self.node.name() && key.as_str() == self.key => {
                match value.terms[..] {
                    [(false, Term::Read(..)), (true, Term::Number(amount))] => Some(-amount),
                    [(false, Term::Read(..)), (false, Term::Number(amount))] => Some(amount),
                    _ => None,
                }
            }
            _ => None,
        })
    }

    /// Continues the call that `client` began before the experiment, from `stage` through its write.
    pub(super) fn finish(&self, experiment: &mut Experiment, client: &NodeId, stage: Operation) {
        let change = self.change(client, DEBIT, 1);
        let update = self.adding(&self.routine(), client, change, stage, &experiment.next_key());
        let update = experiment.add_update(update);
        experiment.attempt(update);
    }

    /// The value that `client` has read, if it has sent no write since.
    pub(super) fn pending_read(&self, client: &NodeId) -> Option<i64> {
        let mut reads = self.lab.state.client(client)?.reads.iter();
        // A script remembers one value per key, whichever resource it came from.
        let read =
            reads.rfind(|read| read.key == self.key).filter(|read| read.resource == self.node)?;
        let later = self.lab.log.slice(read.index..self.lab.log.len());
        let is_spent = later.filter(|event| event.node == *client).any(|event| match &event.kind {
            TraceKind::RequestSent { to, operation, .. } => {
                *to == self.node && operation == Verb::Write
            }
            TraceKind::ReplyDropped { from } => *from == self.node,
            _ => false,
        });
        read.value.filter(|_| !is_spent)
    }
}

/// The request for a lease or a lock. With the idempotency key `id`, a retry gets the grant whose response
/// was lost.
pub(super) fn acquisition(client: &NodeId, lock: &NodeId, ttl_ms: u64, id: Option<&str>) -> Turn {
    let (client, name) = (client.name(), lock.name());
    let (command, response) = match id {
        _ if lock.object_kind() == Some(ObjectKind::Server) => {
            (format!("{client} lock {name}"), "locked")
        }
        Some(id) => (format!("{client} acquire {name} request={id}"), "granted"),
        None => (format!("{client} acquire {name}"), "granted"),
    };
    Turn { ttl_ms: Some(ttl_ms), ..Turn::new(command, Some(response)) }
}

fn chosen<T>(all: impl IntoIterator<Item = (T, bool)>) -> Vec<T> {
    all.into_iter().filter_map(|(item, is_chosen)| is_chosen.then_some(item)).collect()
}
