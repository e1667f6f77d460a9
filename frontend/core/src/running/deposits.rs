//! Two clients that keep depositing into one balance. They alternate line by line.
//!
//! Invariant: a run is called harmless only at rest, when no client has a read that it could still
//! write from.

mod report;
mod scene;
mod schedule;
pub(super) mod search;

use lessons::client::Outcome;
use protocol::ids::ObjectKind;
use protocol::trace::TraceKind;

use super::conditions::Conditions;
use super::moves::{Cue, object};
use super::player::Plan;
use super::system::{Effect, Model, Repeat};
use super::{Actor, Design, Gap, Guard, Move};
use crate::playback::Code;
use crate::program::{Call, LONG_PAUSE, Line, Program, RENEWAL_MS, Response, TTL_MS, Target};

const CLIENTS: [Actor; 2] = [Actor::A, Actor::B];
pub(super) const AMOUNTS: [i64; 2] = [5, 20];

#[derive(Clone, Debug)]
pub(super) struct Deposits {
    guard: Guard,
    program: Program,
    clients: [Client; 2],
    conditions: Conditions,
    balance: i64,
    /// The lock's holder, according to the lock service.
    holder: Option<Actor>,
    /// What is left of the holder's TTL.
    left_ms: u64,
    /// The client that runs next if both can.
    turn: Actor,
    /// The lines that have run since the lock was granted or renewed.
    n_unrenewed: usize,
    story: Story,
    pub(super) verdict: Option<Verdict>,
}

#[derive(Clone, Debug)]
struct Client {
    call: Call,
    n_finished: usize,
    /// Whether the ledger has applied this call's deposit.
    has_landed: bool,
    /// Whether a fault has affected this call.
    is_disturbed: bool,
    /// Stands for a backoff: the client does not retry while that would fail again.
    obstacle: Option<Obstacle>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Obstacle {
    LockHeld,
    Unavailable,
}

/// What has happened since the system was last at rest.
#[derive(Clone, Debug, Default)]
struct Story {
    opening_balance: i64,
    cues: Vec<Cue>,
    /// Each fault, with its gap if it is a pause.
    faults: Vec<Option<Gap>>,
    /// The client whose lock expired although it was not paused, as when it waits for a crashed ledger.
    lapse: Option<Actor>,
    /// The client whose lock last expired.
    expired: Option<Actor>,
    /// Whether the run has stopped to say that one client has overtaken the other.
    has_prompted: bool,
}

/// Why the run stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Damage(Damage),
    Blocked(Actor, Safeguard),
    /// The other client has finished a deposit while this one was paused or partitioned.
    Overtaken(Actor),
    /// Neither client can run until a fault ends.
    Stalled,
    Survived,
}

/// A client's write that erased `lost` dollars, or repeated its own deposit, or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Damage {
    client: Actor,
    lost: i64,
    is_repeat: bool,
    /// Whether the client held the lock as it wrote.
    had_lock: bool,
}

/// What kept a request from taking effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Safeguard {
    Fence { line: Line, token: u64, highest: u64 },
    Version,
    LockCheck,
    Key,
}

impl Client {
    fn new(program: &Program, actor: Actor, n_finished: usize) -> Self {
        let target = match program.position(Line::Acquire) {
            Some(_) => Target::new(object(ObjectKind::Resource, "ledger"), "balance")
                .with_lock(object(ObjectKind::Lease, "lock"), TTL_MS),
            None => Target::new(object(ObjectKind::Shard, "ledger"), "balance"),
        };
        let key = format!("{}{}", actor.id().to_lowercase(), n_finished + 1);
        let call = Call::new(program.clone(), target, actor.id(), AMOUNTS[actor.index()], &key);
        Self { call, n_finished, has_landed: false, is_disturbed: false, obstacle: None }
    }

    fn line(&self) -> Line {
        self.call.line().expect("a finished call is replaced")
    }

    fn is_at_rest(&self) -> bool {
        self.call.position() == 0 && !self.is_disturbed
    }
}

impl Deposits {
    pub(super) fn new(guard: Guard, has_keys: bool, balance: i64) -> Self {
        let program = guard.program(has_keys);
        Self {
            guard,
            clients: CLIENTS.map(|actor| Client::new(&program, actor, 0)),
            program,
            conditions: Conditions::default(),
            balance,
            holder: None,
            left_ms: 0,
            turn: Actor::A,
            n_unrenewed: 0,
            story: Story { opening_balance: balance, ..Story::default() },
            verdict: None,
        }
    }

    fn design(&self) -> Design {
        self.with_guard(self.guard)
    }

    fn with_guard(&self, guard: Guard) -> Design {
        Design::Deposits { guard, has_keys: self.program.sends_key }
    }

    fn client(&self, actor: Actor) -> &Client {
        &self.clients[actor.index()]
    }

    /// Whether the client is in the middle of a call, and not paused.
    fn is_working(&self, actor: Actor) -> bool {
        self.client(actor).call.position() > 0 && !self.conditions.is_halted(actor)
    }

    /// The Durable Objects. A partition cuts a client off from the first.
    fn services(&self) -> &'static [Actor] {
        if self.guard == Guard::OneObject {
            &[Actor::Ledger]
        } else {
            &[Actor::Lock, Actor::Ledger]
        }
    }

    /// Takes the effect of a client's line.
    fn run_line(&mut self, actor: Actor, effect: Effect<'_>) -> Option<Verdict> {
        let line = self.client(actor).line();
        self.story.cues.push(Cue::Line(actor, line));
        (self.turn, self.n_unrenewed) = (actor.peer(), self.n_unrenewed + 1);
        let verdicts = effect.events.iter().map(|event| self.observe(actor, line, &event.kind));
        let verdict = verdicts.fold(None, Option::or);

        let (client, outcome) = (&mut self.clients[actor.index()], effect.outcome?);
        let response = Response::from(outcome);
        client.call.receive(response);
        match (outcome, line, response) {
            (Outcome::Silence, ..) => {
                self.conditions.end(Move::LoseResponse(actor));
                client.is_disturbed = true;
            }
            (.., Response::Missing) => {
                (client.obstacle, client.is_disturbed) = (Some(Obstacle::Unavailable), true);
            }
            (_, Line::Acquire, Response::Rejected) => client.obstacle = Some(Obstacle::LockHeld),
            (.., Response::Rejected) => client.is_disturbed = true,
            (_, Line::Release, _) => {}
            _ => client.obstacle = None,
        }
        if client.call.line().is_some() {
            return verdict;
        }
        *client = Client::new(&self.program, actor, client.n_finished + 1);
        let is_news = !self.conditions.is_reachable(actor.peer())
            && !std::mem::replace(&mut self.story.has_prompted, true);
        verdict.or(is_news.then_some(Verdict::Overtaken(actor.peer())))
    }

    /// Takes one event of a line. The log also shows what a lost response would have said.
    fn observe(&mut self, actor: Actor, line: Line, event: &TraceKind) -> Option<Verdict> {
        use TraceKind::*;
        let blocked = |safeguard| Some(Verdict::Blocked(actor, safeguard));
        match event {
            LeaseGranted { ttl_ms, .. } => {
                (self.holder, self.left_ms, self.n_unrenewed) = (Some(actor), *ttl_ms, 0);
                None
            }
            LeaseReleased { .. } => {
                self.holder = None;
                None
            }
            WriteApplied { value, .. } => self.land(actor, *value),
            OperationApplied { .. } => self.land(actor, self.balance + AMOUNTS[actor.index()]),
            WriteRefused { .. } if Code::of(event) == Code::Changed => blocked(Safeguard::Version),
            WriteRefused { presented, high_water_mark, .. }
            | ClaimRefused { presented, high_water_mark, .. } => {
                let (token, highest) = (presented.get(), high_water_mark.get());
                blocked(Safeguard::Fence { line, token, highest })
            }
            RenewalRefused { .. } => blocked(Safeguard::LockCheck),
            WriteRepeated { .. } | OperationRepeated { .. } => blocked(Safeguard::Key),
            _ => None,
        }
    }

    /// The ledger has stored `balance` for this client. The first damage ends a run, so the old
    /// balance is correct.
    fn land(&mut self, client: Actor, balance: i64) -> Option<Verdict> {
        let lost = self.balance + AMOUNTS[client.index()] - balance;
        let is_repeat = std::mem::replace(&mut self.clients[client.index()].has_landed, true);
        self.balance = balance;
        let damage = Damage { client, lost, is_repeat, had_lock: self.holder == Some(client) };
        (lost != 0 || is_repeat).then_some(Verdict::Damage(damage))
    }

    /// Whether the client's watchdog fires again before its lock expires.
    fn has_timer_ahead(&self, actor: Actor) -> bool {
        self.holder == Some(actor) && self.allows(Move::Renew(actor)) && self.left_ms > RENEWAL_MS
    }

    fn renew(&mut self, actor: Actor, effect: Effect<'_>) {
        self.n_unrenewed = 0;
        if effect.outcome.map(Response::from) == Some(Response::Accepted) {
            self.left_ms = TTL_MS;
        } else if self.has_timer_ahead(actor) {
            self.left_ms -= RENEWAL_MS;
        }
    }

    fn expire(&mut self) {
        let Some(holder) = self.holder.take().filter(|_| !self.is_damaged()) else { return };
        let is_lapse = self.is_working(holder);
        self.story.expired = Some(holder);
        if is_lapse {
            // Only a pause can repeat this in a replay.
            self.story.lapse = Some(holder);
            self.note_fault(Move::Halt(holder));
        }
        self.story.cues.push(Cue::Move(Move::Expire));
        self.story.cues.extend(is_lapse.then_some(Cue::Move(Move::Recover(holder))));
    }

    fn note_fault(&mut self, fault: Move) {
        let paused = CLIENTS.into_iter().find(|client| fault == Move::Halt(*client));
        let gap = paused.map(|actor| Gap { actor, before: self.client(actor).call.position() });
        if let Some(actor) = paused {
            self.clients[actor.index()].is_disturbed = true;
        }
        self.story.cues.push(Cue::Move(fault));
        self.story.faults.push(gap);
        self.story.has_prompted = false;
    }

    fn repair(&mut self, repair: Move, actor: Actor) {
        self.story.cues.push(Cue::Move(repair));
        if actor.is_client() {
            self.turn = actor;
        }
        for client in &mut self.clients {
            client.obstacle.take_if(|obstacle| *obstacle == Obstacle::Unavailable);
        }
    }
}

impl Model for Deposits {
    fn conditions(&self) -> &Conditions {
        &self.conditions
    }

    fn allows(&self, next: Move) -> bool {
        let is_up = |actor: Actor| !self.conditions.is_halted(actor);
        match next {
            Move::Run(actor) => actor.is_client() && is_up(actor),
            Move::Renew(actor) => {
                self.allows(Move::Run(actor)) && self.client(actor).call.renewal().is_some()
            }
            Move::Expire => self.holder.is_some() && is_up(Actor::Lock),
            Move::Halt(actor) | Move::Recover(actor) => {
                actor.is_client() || self.services().contains(&actor)
            }
            Move::LoseResponse(actor) | Move::Partition(actor) | Move::Heal(actor) => {
                actor.is_client()
            }
            _ => false,
        }
    }

    fn next(&self) -> Option<Move> {
        schedule::next(self)
    }

    fn halt_at(&self, Gap { actor, before }: Gap) -> Option<Move> {
        let is_there = self.client(actor).call.position() == before;
        is_there.then(|| schedule::due_renewal(self).unwrap_or(Move::Halt(actor)))
    }

    fn repeat(&self, cue: Cue) -> Repeat {
        schedule::repeat(self, cue)
    }

    fn commands(&self, next: Move) -> Vec<String> {
        let service = self.services()[0].id();
        let partition = |client: Actor| format!("unreachable {service} from={client}");
        match next {
            Move::Run(actor) => {
                let client = self.client(actor);
                let loses =
                    client.line().updates() && self.conditions.has(Move::LoseResponse(actor));
                let fault = loses.then(|| format!("drop reply to {actor}"));
                fault.into_iter().chain(client.call.request()).collect()
            }
            Move::Renew(actor) => {
                let wait = self.has_timer_ahead(actor).then(|| format!("wait {RENEWAL_MS}ms"));
                wait.into_iter().chain(self.client(actor).call.renewal()).collect()
            }
            Move::Expire if self.holder.is_some_and(|it| self.conditions.is_halted(it)) => {
                vec![LONG_PAUSE.to_owned()]
            }
            Move::Expire => vec!["wait until lock expires".to_owned()],
            Move::Halt(actor) if actor.is_client() => vec![format!("pause {actor}")],
            Move::Recover(actor) if actor.is_client() => vec![format!("resume {actor}")],
            Move::Halt(actor) => vec![format!("crash {} at now and stay down", actor.id())],
            Move::Recover(actor) => vec![format!("restart {}", actor.id())],
            Move::Partition(actor) => vec![partition(actor)],
            // `heal` clears all of an object's faults.
            Move::Heal(actor) => {
                let other =
                    Some(actor.peer()).filter(|it| self.conditions.has(Move::Partition(*it)));
                [format!("heal {service}")].into_iter().chain(other.map(partition)).collect()
            }
            _ => Vec::new(),
        }
    }

    fn apply(&mut self, done: Move, effect: Effect<'_>) -> Option<String> {
        if let Some(opening_balance) = self.balance_at_rest() {
            self.story = Story { opening_balance, ..Story::default() };
        }
        self.conditions.apply(done);
        // In a saved record, the lock can expire after the verdict.
        let mut verdict = self.verdict.filter(|it| done == Move::Expire && *it != Verdict::Stalled);
        match done {
            Move::Run(actor) => verdict = self.run_line(actor, effect),
            Move::Renew(actor) => self.renew(actor, effect),
            Move::Expire => self.expire(),
            Move::Recover(actor) | Move::Heal(actor) => self.repair(done, actor),
            fault => self.note_fault(fault),
        }
        self.verdict = verdict.or_else(|| match self.balance_at_rest() {
            Some(_) => (!self.story.faults.is_empty()).then_some(Verdict::Survived),
            None => self.next().is_none().then_some(Verdict::Stalled),
        });
        None
    }

    fn has_verdict(&self) -> bool {
        self.verdict.is_some()
    }

    fn is_damaged(&self) -> bool {
        matches!(self.verdict, Some(Verdict::Damage(_)))
    }

    fn balance_at_rest(&self) -> Option<i64> {
        let is_at_rest = self.conditions.is_clear()
            && self.holder.is_none()
            && self.clients.iter().all(Client::is_at_rest);
        is_at_rest.then_some(self.balance)
    }

    fn story(&self) -> Plan {
        let plan = Plan::new(self.design(), self.story.cues.clone());
        Plan { balance: self.story.opening_balance, ..plan }
    }
}
