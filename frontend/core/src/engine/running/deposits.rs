//! Two clients that keep updating one balance. They alternate line by line.
//!
//! Invariant: a run is called harmless only at rest, when no client has a read that it could still
//! write from.

mod damage;
mod lock;
mod luck;
mod schedule;
mod story;

use protocol::trace::{TraceEvent, TraceKind};
use script::client::Outcome;
use script::job::Response;

use super::conditions::Conditions;
use super::function::Function;
use super::model::{Effect, Model, Repeat};
use super::moves::Cue;
use super::plan::Fix;
use super::{Actor, Design, Gap, Guard, Move, Settings};
use crate::engine::job::Operation;
use crate::engine::job::controller::{Action, wait};
use crate::playback::Code;
pub(super) use damage::Damage;
use lock::Lock;
pub(super) use luck::Luck;
use luck::Read;
pub(super) use story::Failure;
use story::Story;

pub(super) const CLIENTS: [Actor; 2] = [Actor::A, Actor::B];

#[derive(Clone, Debug)]
pub(super) struct Deposits {
    pub guard: Guard,
    pub has_keys: bool,
    clients: [Client; 2],
    pub conditions: Conditions,
    pub balance: i64,
    /// How many of each client's updates the ledger has applied.
    pub n_landed: [usize; 2],
    pub settings: Settings,
    pub lock: Lock,
    /// Whether the lock service has ever lost its storage, after which fencing tokens repeat.
    pub has_restarted_counter: bool,
    highest_token: u64,
    /// The client that runs next if both can.
    turn: Actor,
    has_ended_round: bool,
    pub story: Story,
    pub(super) stop_reason: Option<StopReason>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Client {
    /// The position of its next request in its function, according to the log.
    pub position: usize,
    pub n_finished: usize,
    read: Option<Read>,
    /// Whether this call's token is no higher than an earlier grant's.
    pub has_reused_token: bool,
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

/// Why the run stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StopReason {
    Damage(Damage),
    Blocked(Actor, Safeguard),
    /// The other client has finished a call while this one was paused or partitioned.
    Overtaken(Actor),
    /// Neither client can run until a fault ends.
    Stalled,
    Survived,
}

/// What kept a request from taking effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Safeguard {
    Fence { line: Operation, token: u64, highest: u64 },
    Version,
    LockCheck,
    Key,
}

impl Safeguard {
    fn of(event: &TraceKind, line: Operation) -> Option<Self> {
        use TraceKind::*;
        Some(match event {
            WriteRefused { .. } if Code::of(event) == Code::Changed => Self::Version,
            WriteRefused { presented, high_water_mark, .. }
            | ClaimRefused { presented, high_water_mark, .. } => {
                Self::Fence { line, token: presented.get(), highest: high_water_mark.get() }
            }
            RenewalRefused { .. } => Self::LockCheck,
            WriteRepeated { .. } | OperationRepeated { .. } => Self::Key,
            _ => return None,
        })
    }
}

impl Client {
    fn is_at_rest(&self) -> bool {
        self.position == 0 && !self.is_disturbed
    }
}

impl Deposits {
    pub(super) fn function(&self) -> &'static Function {
        Function::of(self.guard, self.has_keys)
    }

    pub(super) fn new(guard: Guard, has_keys: bool, settings: Settings, balance: i64) -> Self {
        Self {
            guard,
            has_keys,
            clients: Default::default(),
            conditions: Conditions::default(),
            balance,
            settings,
            n_landed: [0; 2],
            lock: Lock::default(),
            has_restarted_counter: false,
            highest_token: 0,
            turn: Actor::A,
            has_ended_round: false,
            story: Story { opening_balance: balance, ..Story::default() },
            stop_reason: None,
        }
    }

    pub(super) fn design(&self) -> Design {
        self.with_guard(self.guard)
    }

    pub(super) fn with_guard(&self, guard: Guard) -> Design {
        Design::Deposits { guard, has_keys: self.has_keys }
    }

    pub(super) fn client(&self, actor: Actor) -> &Client {
        &self.clients[actor.index()]
    }

    /// What the client's next line does.
    pub(super) fn next_line(&self, actor: Actor) -> Operation {
        self.function().operations[self.client(actor).position]
    }

    /// The command that begins the client's next call.
    fn begin(&self, actor: Actor) -> String {
        let mut command = format!("{actor} begin adjust n={}", self.settings.amount(actor));
        if self.design().has_lock() {
            command += &format!(" ttl={}s", self.settings.ttl_s);
        }
        if self.has_keys {
            let number = self.client(actor).n_finished + 1;
            command += &format!(" key={}{number}", actor.id().to_ascii_lowercase());
        }
        command
    }

    /// The client's position after the `events` of its step. `None` if its call has returned.
    fn position_after(&self, actor: Actor, events: &[TraceEvent]) -> Option<usize> {
        let line = events.iter().rev().find_map(|event| match &event.kind {
            TraceKind::JobMoved { state, .. } => Some(state.line),
            _ => None,
        });
        line.map_or(Some(self.client(actor).position), |line| self.function().position(line))
    }

    /// Whether the client is in the middle of a call, and not paused.
    pub(super) fn is_working(&self, actor: Actor) -> bool {
        self.client(actor).position > 0 && !self.conditions.is_halted(actor)
    }

    /// The Durable Objects. A partition cuts a client off from the first.
    pub(super) fn services(&self) -> &'static [Actor] {
        if self.guard == Guard::OneObject {
            &[Actor::Ledger]
        } else {
            &[Actor::Lock, Actor::Ledger]
        }
    }

    /// Whether the client has had its update answered since `before`, or has only had to release.
    pub(super) fn has_progressed(&self, before: &Self, actor: Actor) -> bool {
        let is_blocked =
            matches!(self.stop_reason, Some(StopReason::Blocked(it, _)) if it == actor);
        let has_released = self.client(actor).n_finished > before.client(actor).n_finished
            && !self.conditions.is_halted(Actor::Lock)
            && self.conditions.is_reachable(actor);
        self.n_landed[actor.index()] > before.n_landed[actor.index()]
            || is_blocked && self.story.cues.len() > before.story.cues.len()
            || has_released
    }

    /// Whether the client has just resumed, and the ledger has rejected the token that it had kept.
    pub(super) fn has_resumed_with_stale_token(&self, actor: Actor) -> bool {
        let Some(StopReason::Blocked(client, Safeguard::Fence { line, .. })) = self.stop_reason
        else {
            return false;
        };
        let cues = [Cue::Move(Move::Recover(actor)), Cue::Line(actor, line)];
        client == actor && self.story.cues.ends_with(&cues) && !self.has_restarted_counter
    }

    /// Takes the effect of a client's line.
    fn run_line(&mut self, actor: Actor, effect: Effect<'_>) -> Option<StopReason> {
        let line = self.next_line(actor);
        self.story.cues.push(Cue::Line(actor, line));
        self.turn = actor.peer();
        self.lock.n_unrenewed += 1;
        let reasons = effect.events.iter().map(|event| self.observe(actor, line, &event.kind));
        let reason =
            reasons.fold(None, Option::or).or(Damage::of(actor, effect).map(StopReason::Damage));

        (self.story.cause, self.story.loss) =
            (effect.cause.map(str::to_owned), effect.loss.cloned());

        let outcome = effect.outcome?;
        let response = Response::from(outcome);
        if response == Response::Missing && *outcome != Outcome::Silence {
            self.watch_failure(actor, line);
        }
        self.story.is_release_rejected =
            (line, response) == (Operation::Release, Response::Rejected);
        let position = self.position_after(actor, effect.events);
        let client = &mut self.clients[actor.index()];
        self.story.has_timed_out = *outcome == Outcome::Silence;
        match (outcome, line, response) {
            (Outcome::Silence, ..) => {
                self.conditions.end(Move::LoseResponse(actor));
                client.is_disturbed = true;
            }
            (.., Response::Missing) => {
                (client.obstacle, client.is_disturbed) = (Some(Obstacle::Unavailable), true);
                // A failed acquire only delays a call that has not begun, and an update matters most.
                self.story.failed.take_if(|it| it.line == Operation::Acquire || line.updates());
                let service = match line {
                    Operation::Acquire | Operation::Renew | Operation::Release => Actor::Lock,
                    _ => Actor::Ledger,
                };
                let down = self.conditions.is_halted(service).then_some(service);
                self.story.failed.get_or_insert(Failure { client: actor, line, down });
            }
            (_, Operation::Acquire, Response::Rejected) => {
                client.obstacle = Some(Obstacle::LockHeld)
            }
            (.., Response::Rejected) => client.is_disturbed = true,
            (_, Operation::Release, _) => {}
            _ => client.obstacle = None,
        }
        if let Some(position) = position {
            client.position = position;
            return reason;
        }
        *client = Client { n_finished: client.n_finished + 1, ..Client::default() };
        self.has_ended_round = self.clients.iter().map(|it| it.n_finished).sum::<usize>() % 2 == 0;
        let is_news = !self.conditions.is_reachable(actor.peer())
            && !std::mem::replace(&mut self.story.has_prompted, true);
        reason.or(is_news.then_some(StopReason::Overtaken(actor.peer())))
    }

    /// Takes one event of a line. The log also shows what a lost response would have said.
    fn observe(&mut self, actor: Actor, line: Operation, event: &TraceKind) -> Option<StopReason> {
        use TraceKind::*;

        self.watch_event(actor, event);
        match event {
            LeaseGranted { ttl_ms, .. } => self.lock = Lock::granted(actor, *ttl_ms),
            LeaseRenewed { .. } => self.lock.left_ms = self.settings.ttl_ms(),
            LeaseReleased { .. } => {
                if self.lock.holder != Some(actor) {
                    self.story.false_owner = Some(actor);
                }
                self.lock = Lock::default();
            }
            WriteApplied { value, .. } => self.land(actor, *value),
            OperationApplied { .. } => self.land(actor, self.balance + self.settings.amount(actor)),
            _ => {
                let safeguard = Safeguard::of(event, line)?;
                self.story.blocked = Some((actor, safeguard));
                return Some(StopReason::Blocked(actor, safeguard));
            }
        }

        None
    }

    fn land(&mut self, actor: Actor, balance: i64) {
        self.balance = balance;
        self.n_landed[actor.index()] += 1;
        self.story.has_landed[actor.index()] = true;
    }

    /// Whether the client's watchdog fires again before its lock expires.
    fn has_timer_ahead(&self, actor: Actor) -> bool {
        self.lock.holder == Some(actor)
            && self.allows(Move::Renew(actor))
            && self.lock.left_ms > self.lock.timer_ms
    }

    /// The move in which the holder's pause lasts its time, unless it already has.
    pub(super) fn elapse(&self) -> Option<Move> {
        self.lock.holder.filter(|it| self.conditions.is_halted(*it) && !self.lock.is_pause_over)?;
        Some(if self.settings.pause_ms() < self.lock.left_ms { Move::Wait } else { Move::Expire })
    }

    fn renew(&mut self, actor: Actor, effect: Effect<'_>) {
        if effect.events.iter().any(|event| matches!(event.kind, TraceKind::LeaseRenewed { .. })) {
            self.lock.left_ms = self.settings.ttl_ms();
        } else if self.has_timer_ahead(actor) {
            self.lock.spend(self.lock.timer_ms);
        }
        self.lock.set_timer(self.settings.ttl_ms());
    }

    fn wait(&mut self) {
        self.lock.spend(self.settings.pause_ms());
        self.lock.is_pause_over = true;
        self.story.cues.push(Cue::Elapse);
        self.disturb_both();
    }

    fn expire(&mut self) {
        let Some(holder) = self.lock.holder.filter(|_| !self.is_damaged()) else { return };
        let (is_lapse, is_pause) = (self.is_working(holder), self.elapse() == Some(Move::Expire));
        self.lose_lock(Move::Expire);
        self.story.expired = Some(holder);
        if is_lapse {
            // Only a pause can repeat this in a replay.
            self.story.lapse = Some(holder);
            self.note_fault(Move::Halt(holder));
        }
        self.story.cues.push(if is_pause { Cue::Elapse } else { Cue::Move(Move::Expire) });
        self.story.cues.extend(is_lapse.then_some(Cue::Move(Move::Recover(holder))));
    }

    fn lose_storage(&mut self) {
        self.lose_lock(Move::LoseStorage);
        self.has_restarted_counter = true;
        self.note_fault(Move::LoseStorage);
        self.disturb_both();
    }

    fn lose_lock(&mut self, cause: Move) {
        if let Some(holder) = std::mem::take(&mut self.lock).holder {
            self.story.was_forgotten[holder.index()] = cause == Move::LoseStorage;
        }
    }

    /// Delays the verdict until each client has finished a call.
    fn disturb_both(&mut self) {
        self.clients.iter_mut().for_each(|client| client.is_disturbed = true);
    }

    fn note_fault(&mut self, fault: Move) {
        let paused = CLIENTS.into_iter().find(|client| fault == Move::Halt(*client));
        let gap = paused.map(|actor| Gap { actor, before: self.client(actor).position });
        if let Some(actor) = paused {
            self.clients[actor.index()].is_disturbed = true;
        }
        self.story.cues.push(Cue::Move(fault));
        self.story.faults.push(gap);
        (self.story.has_prompted, self.story.has_landed) = (false, [false; 2]);
    }

    fn repair(&mut self, repair: Move, actor: Actor) {
        if self.lock.holder.map(Move::Recover) == Some(repair) {
            self.lock.is_pause_over = false;
            self.story.early_resumes.push((self.story.cues.len(), actor));
        }
        self.story.cues.push(Cue::Move(repair));
        (self.story.has_prompted, self.story.has_landed) = (false, [false; 2]);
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
            // A watchdog runs from the grant to the release.
            Move::Renew(actor) => {
                self.guard == Guard::Watchdog && actor.is_client() && self.is_working(actor)
            }
            Move::Expire => self.lock.holder.is_some() && is_up(Actor::Lock),
            Move::Wait => self.elapse() == Some(next) && is_up(Actor::Lock),
            // A design without a lock service is spared, and a replay has to show that.
            Move::LoseStorage => is_up(Actor::Lock),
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
        let is_there = self.client(actor).position == before;
        is_there.then(|| schedule::due_renewal(self).unwrap_or(Move::Halt(actor)))
    }

    fn repeat(&self, cue: Cue) -> Repeat {
        schedule::repeat(self, cue)
    }

    fn first_commands(&self) -> Vec<String> {
        CLIENTS.map(|actor| self.begin(actor)).into()
    }

    fn commands(&self, next: Move) -> Vec<String> {
        let service = self.services()[0].id();
        let partition = |client: Actor| format!("unreachable {service} from={client}");
        match next {
            Move::Run(actor) => {
                let loses = self.next_line(actor).updates()
                    && self.conditions.has(Move::LoseResponse(actor));
                if loses { Action::LoseResponse } else { Action::Step }.commands(actor.id())
            }
            // The function's watchdog fires when its time has passed.
            Move::Renew(actor) => {
                vec![wait(if self.has_timer_ahead(actor) { self.lock.timer_ms } else { 0 })]
            }
            _ if self.elapse() == Some(next) => vec![wait(self.settings.pause_ms())],
            Move::LoseStorage if self.design().has_lock() => {
                vec!["crash lock and lose storage".to_owned(), "restart lock".to_owned()]
            }
            Move::Expire => vec!["wait until lock expires".to_owned()],
            Move::Halt(actor) if actor.is_client() => Action::Pause.commands(actor.id()),
            Move::Recover(actor) if actor.is_client() => Action::Resume.commands(actor.id()),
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
        self.has_ended_round = false;
        // In a saved record, the lock can expire after the verdict.
        let mut reason =
            self.stop_reason.filter(|it| done == Move::Expire && *it != StopReason::Stalled);
        let mut next_call = None;
        match done {
            Move::Run(actor) => {
                let n_finished = self.client(actor).n_finished;
                reason = self.run_line(actor, effect);
                next_call = (self.client(actor).n_finished > n_finished).then(|| self.begin(actor));
            }
            Move::Renew(actor) => self.renew(actor, effect),
            Move::Expire => self.expire(),
            Move::Wait => self.wait(),
            Move::LoseStorage => self.lose_storage(),
            Move::Recover(actor) | Move::Heal(actor) => self.repair(done, actor),
            fault => self.note_fault(fault),
        }
        self.stop_reason = reason.or_else(|| match self.balance_at_rest() {
            Some(_) => (!self.story.faults.is_empty()).then_some(StopReason::Survived),
            None => self.next().is_none().then_some(StopReason::Stalled),
        });
        next_call
    }

    fn has_verdict(&self) -> bool {
        self.stop_reason.is_some()
    }

    fn acting_fix(&self) -> Option<Fix> {
        let Some(StopReason::Blocked(_, safeguard)) = self.stop_reason else { return None };
        Some(if safeguard == Safeguard::Key { Fix::Keys } else { Fix::Guard })
    }

    fn is_damaged(&self) -> bool {
        matches!(self.stop_reason, Some(StopReason::Damage(_)))
    }

    fn balance_at_rest(&self) -> Option<i64> {
        let is_at_rest = self.conditions.is_clear()
            && self.lock.holder.is_none()
            && self.clients.iter().all(Client::is_at_rest);
        is_at_rest.then_some(self.balance)
    }

    fn has_ended_round(&self) -> bool {
        self.has_ended_round
    }
}
