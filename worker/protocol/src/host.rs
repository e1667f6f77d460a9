//! The host wraps a state machine with rules, crashes, a clock, fault injection and an event log.
//!
//! The Worker and the simulator share this code, so crashes, partitions and clock skew behave the
//! same in both. Each input produces a [`Turn`], which lists what to persist and what to do next.
//! The calling code, or *shell*, does the I/O: it writes to storage, aborts the object and sets the
//! alarm.
//!
//! Invariant: a turn's events are persisted atomically with the record that they describe. The
//! exception is a `before_persist` crash, which persists the crash event and discards the step.

use serde::Deserialize as _;
use serde_json::Value as Json;

use crate::control::{Crash, Fault, FaultAction};
use crate::idempotency::Fingerprints;
use crate::ids::{Label, MAX_SAFE_INTEGER, NodeId};
use crate::machine::{Effect, Effects, Machine};
use crate::object::ObjectType;
use crate::trace::{
    CrashPoint, DecidedBy, DeliveryMode, MessageId, Storage, TraceEvent, TraceKind,
};

mod call;
mod control;
mod held_time;
mod network;
mod record;
mod replay;
#[cfg(test)]
mod tests;
mod turn;

use call::mark_unknown;
pub use control::ControlRefused;
pub use network::{Arrival, OUTBOX_MAX, Outgoing, RESEND_MS};
pub use record::HostRecord;
pub use turn::{Envelope, Ticket, Turn, Unavailable};

/// The delay before the second half of a step when an `atomic_…` rule is off, in ms. A `slow_store`
/// fault overrides it.
pub const STORE_DELAY_MS: u64 = 20;

/// A state machine plus the facilities that every Durable Object in a lab shares.
#[derive(Clone, Debug)]
pub struct Host<M: Machine> {
    node: NodeId,
    record: HostRecord<M::Rules>,
    machine: M,
    /// Callers awaiting a response, by the key from `Effect::Await`.
    waiting: Vec<(u64, Ticket)>,
    n_tickets: u64,
    /// The time at which the clock stands, if it is held. It is persisted beside the record.
    held_at_ms: Option<u64>,
}

impl<M: ObjectType> Host<M> {
    /// Restores the host from its durable records.
    pub fn restore(node: NodeId, record: HostRecord<M::Rules>, machine: Option<M::Record>) -> Self {
        let mut machine = M::restore(machine, record.rules);
        // Unreadable in-flight state comes from another release. Discard it, as a crash would.
        if let Ok(memory) = M::Memory::deserialize(crate::json::Reader(&record.memory)) {
            machine.restore_memory(memory);
        }
        Self { node, record, machine, waiting: Vec::new(), n_tickets: 0, held_at_ms: None }
    }

    /// Completes [`Host::restore`] with the persisted [`Machine::fingerprints`].
    #[must_use]
    pub fn with_fingerprints(mut self, fingerprints: Fingerprints) -> Self {
        self.machine.restore_fingerprints(fingerprints);
        self
    }

    /// The host's durable state.
    pub fn record(&self) -> &HostRecord<M::Rules> {
        &self.record
    }

    /// Saves the in-flight state in the record so that it survives idle eviction. A crash clears
    /// the saved state. Returns whether it changed.
    pub fn save_memory(&mut self) -> bool {
        let memory = self.machine.memory();
        let memory = if self.record.crashed || memory == M::Memory::default() {
            Json::Null
        } else {
            serde_json::to_value(memory).expect("map keys are strings or numbers")
        };
        let is_new = memory != self.record.memory;
        self.record.memory = memory;
        is_new
    }

    /// The hosted state machine.
    pub fn machine(&self) -> &M {
        &self.machine
    }

    /// The archive key to look up before handling `input`, if any.
    pub fn archive_key(&self, input: &M::Input) -> Option<String> {
        self.machine.archive_key(input)
    }

    /// The archive key to look up before handling an incoming message, if any.
    pub fn message_archive_key(&self, arrival: &Arrival) -> Option<String> {
        self.machine.archive_key(&M::received(&arrival.from, arrival.body.clone())?)
    }

    /// Loads an archived entry; see [`Turn::archived`].
    pub fn load_archived(&mut self, entry: &str) {
        self.machine.load_archived(entry);
    }

    /// The object's ID in the event log.
    pub fn node(&self) -> &NodeId {
        &self.node
    }

    /// When the alarm must fire, by the real clock; `None` for no alarm.
    pub fn alarm_at_ms(&self) -> Option<u64> {
        if self.record.down {
            return None;
        }
        self.deadline_at_ms().into_iter().chain(self.outbox_alarm_at_ms()).min()
    }

    /// The state machine's next deadline, by the real clock. `None` while its clock is held, its alarm
    /// is suspended or it awaits manually delivered messages. The outbox may still need the alarm.
    pub fn deadline_at_ms(&self) -> Option<u64> {
        self.next_deadline_ms().filter(|_| M::HAS_ALARM && self.held_at_ms.is_none())
    }

    /// The next deadline by the real or held clock, without its skew.
    fn next_deadline_ms(&self) -> Option<u64> {
        if self.record.down || self.record.alarm_suppressed || self.awaits_manual_delivery() {
            return None;
        }
        let deadline_ms = self.machine.next_deadline()?;
        Some(deadline_ms.saturating_add_signed(-self.record.clock_offset_ms))
    }

    fn awaits_manual_delivery(&self) -> bool {
        self.record.delivery == DeliveryMode::Manual && self.machine.waits_for_messages()
    }

    /// Handles a client request. `operation` is its name in the API.
    pub fn request(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        operation: &str,
        input: M::Input,
    ) -> Turn<M> {
        let mut turn = Turn::empty();
        let from = envelope.from.as_ref();
        if self.record.down {
            turn.unavailable = Some(Unavailable::Down);
        } else if self.take_fault(FaultAction::Unreachable, operation, from, &mut turn).is_some() {
            turn.unavailable = Some(Unavailable::Unreachable);
        } else if let Some(fault) =
            self.take_call_fault(FaultAction::Drop, (operation, false), from, &mut turn)
        {
            turn.then = fault.then;
            turn.unavailable = Some(Unavailable::Lost);
        }
        if let Some(why) = turn.unavailable {
            self.log_call_fault(now_ms, envelope, (operation, false), why.into(), &mut turn);
            return turn;
        }
        self.record.lamport = self.record.lamport.max(envelope.lamport);
        self.log_restart(now_ms, &mut turn);
        let n_before_step = turn.events.len();
        let duplicate =
            self.take_call_fault(FaultAction::Duplicate, (operation, false), from, &mut turn);
        let copy = duplicate.map(|_| input.clone());
        self.step(now_ms, envelope.request.as_ref(), input, &mut turn);
        if let Some(input) = copy {
            self.step_duplicate(now_ms, envelope, operation, input, &mut turn);
        }
        if envelope.has_unknown_grant {
            mark_unknown(&mut turn.events);
        }
        if let Some((delay_ms, _)) = &mut turn.deferred {
            let mut faults = Turn::<M>::empty();
            let slow = self.take_fault(FaultAction::SlowStore, operation, from, &mut faults);
            *delay_ms = slow.and_then(|fault| fault.delay_ms).unwrap_or(*delay_ms);
            turn.host_changed |= faults.host_changed;
        }
        self.apply_reply_faults(now_ms, envelope, operation, &mut turn);
        let trigger = (operation, from);
        self.crash_if_triggered(
            now_ms,
            envelope.request.as_ref(),
            trigger,
            n_before_step,
            &mut turn,
        );
        turn
    }

    /// Times out a waiting caller and returns the response to send.
    pub fn time_out(&mut self, now_ms: u64, ticket: Ticket) -> Option<M::Reply> {
        let n_before = self.waiting.len();
        self.waiting.retain(|(_, other)| *other != ticket);
        if self.waiting.len() == n_before {
            return None;
        }
        self.machine.timeout_reply(self.clock_ms(now_ms))
    }

    /// Runs the second half of a step (see [`Turn::deferred`]).
    pub fn deferred(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        input: M::Input,
    ) -> Turn<M> {
        let mut turn = Turn::empty();
        self.step(now_ms, request, input, &mut turn);
        self.crash_at_passed_point(now_ms, request, 0, &mut turn);
        turn
    }

    /// Handles the alarm. `forced` means that it was fired manually.
    pub fn alarm(&mut self, now_ms: u64, forced: bool) -> Turn<M> {
        let mut turn = Turn::empty();
        if self.record.down {
            return turn;
        }
        if (self.record.alarm_suppressed || self.awaits_manual_delivery()) && !forced {
            // Suspending the alarm does not suspend the outbox, which must resume after a crash.
            if !self.record.outbox.is_empty() {
                self.log_restart(now_ms, &mut turn);
            }
            return turn;
        }
        self.fire_alarm(now_ms, forced, &mut turn);
        turn
    }

    fn fire_alarm(&mut self, now_ms: u64, forced: bool, turn: &mut Turn<M>) {
        self.log_restart(now_ms, turn);
        let position = turn.events.len();
        let n_messages = self.record.outbox.len();
        let before = (self.record.lamport, self.record.local_seq);
        self.push(now_ms, None, TraceKind::AlarmFired { forced }, None, turn);
        let input = if forced { M::forced_tick() } else { M::tick() };
        self.step(now_ms, None, input, turn);
        turn.reply = None;
        // Do not log an early or duplicate alarm that changed nothing.
        if !forced && turn.events.len() == position + 1 {
            turn.events.truncate(position);
            (self.record.lamport, self.record.local_seq) = before;
            turn.host_changed = false;
        }
        turn.host_changed |= !turn.events.is_empty() || self.record.outbox.len() != n_messages;
        self.crash_at_passed_point(now_ms, None, position, turn);
    }

    /// The state machine's clock, including injected skew. Its record uses this time.
    pub fn clock_ms(&self, now_ms: u64) -> u64 {
        let time_ms = self.held_at_ms.unwrap_or(now_ms);
        time_ms.saturating_add_signed(self.record.clock_offset_ms).min(MAX_SAFE_INTEGER)
    }

    fn step(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        input: M::Input,
        turn: &mut Turn<M>,
    ) {
        let mut effects = Effects::<M>::new();
        self.machine.step(self.clock_ms(now_ms), input, &mut effects);
        let mut sends = Vec::new();
        for effect in effects {
            match effect {
                Effect::Persist(record) => turn.record = Some(record),
                Effect::Reply(reply) => turn.reply = Some(reply),
                Effect::Log(kind, decision) => {
                    self.detect_crash_point(&kind, turn);
                    // Without an alarm, an unrelated request may find a settlement or an expiry due.
                    let request = request.filter(|_| !kind.facts().is_spontaneous);
                    self.push(now_ms, request, kind, decision, turn);
                }
                Effect::Defer(input) => turn.deferred = Some((STORE_DELAY_MS, input)),
                Effect::DeferFor(ms, input) => turn.deferred = Some((ms, input)),
                Effect::Send { to, message } => sends.push((to, message)),
                Effect::Archive { key, entry } => turn.archived.push((key, entry)),
                Effect::Withdraw => self.withdraw(now_ms, turn),
                Effect::Await(key) => {
                    self.n_tickets += 1;
                    self.waiting.push((key, Ticket(self.n_tickets)));
                    turn.waits = Some(Ticket(self.n_tickets));
                }
                Effect::Answer(key, reply) => {
                    let waiting = std::mem::take(&mut self.waiting);
                    let (matching, others) =
                        waiting.into_iter().partition(|(other, _)| *other == key);
                    self.waiting = others;
                    let matching: Vec<(u64, Ticket)> = matching;
                    turn.answers.extend(matching.into_iter().map(|(_, to)| (to, reply.clone())));
                }
            }
        }
        if let (true, Some(last)) = (turn.record.is_some(), turn.events.last_mut()) {
            last.record = Some(M::to_object_record(self.machine.record()));
        }
        for (to, message) in sends {
            self.send(now_ms, request, to, message, turn);
        }
    }

    /// Appends an event to the turn, unless tracing is off.
    fn push(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        kind: TraceKind,
        decided_by: Option<DecidedBy>,
        turn: &mut Turn<M>,
    ) {
        if !self.record.tracing {
            return;
        }
        turn.host_changed = true;
        self.record.lamport += 1;
        self.record.local_seq += 1;
        turn.events.push(TraceEvent {
            seq: 0,
            at_ms: now_ms,
            node: self.node.clone(),
            lamport: self.record.lamport,
            local_seq: self.record.local_seq,
            request: request.cloned(),
            kind,
            decided_by,
            record: None,
            changes: None,
        });
    }

    /// Records the restart on the first input after an injected crash.
    fn log_restart(&mut self, now_ms: u64, turn: &mut Turn<M>) {
        if !self.record.crashed {
            return;
        }
        self.record.crashed = false;
        self.record.incarnation += 1;
        turn.host_changed = true;
        let incarnation = self.record.incarnation;
        self.push(now_ms, None, TraceKind::Restarted { incarnation }, None, turn);
        if let Some(last) = turn.events.last_mut() {
            last.record = Some(M::to_object_record(self.machine.record()));
        }
        if let Some(input) = M::restarted() {
            self.step(now_ms, None, input, turn);
        }
    }

    /// Crashes if this request matches an armed general crash point, or the step passed one of the
    /// coordinator's.
    fn crash_if_triggered(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        (operation, from): (&str, Option<&Label>),
        n_before_step: usize,
        turn: &mut Turn<M>,
    ) {
        let crash = self.record.crash.as_ref();
        let crash = crash.filter(|crash| !crash.at.is_coordinator_only());
        if let Some(crash) = crash.filter(|crash| crash.matches(operation, from)) {
            turn.passed = Some(crash.at);
        }
        self.crash_at_passed_point(now_ms, request, n_before_step, turn);
    }

    /// Crashes if the step passed the armed crash point.
    fn crash_at_passed_point(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        n_before_step: usize,
        turn: &mut Turn<M>,
    ) {
        let Some(point) = turn.passed.take() else { return };
        let Some(crash) = self.record.crash.take() else { return };
        if point == CrashPoint::BeforePersist {
            // The step is rolled back, so remove its events. Keep the events from before it, such
            // as a restart.
            let n_kept = turn.passed_at.unwrap_or(n_before_step);
            let n_lost = (turn.events.len() - n_kept) as u64;
            self.record.local_seq -= n_lost;
            self.record.lamport -= n_lost;
            turn.events.truncate(n_kept);
            self.record.outbox.retain(|message| !turn.sent.contains(&message.id));
        }
        if point == CrashPoint::AfterSend {
            self.send_before_crash(now_ms, turn);
        } else {
            self.remove_unsent_outcomes(n_before_step, turn);
        }
        self.crash(now_ms, request, crash, turn);
        // Storage loss already discards the step, and the wiped record must be persisted.
        let persists_wiped_record = turn.loses_storage && point == CrashPoint::BeforePersist;
        turn.crash = Some(if persists_wiped_record { CrashPoint::AfterPersist } else { point });
        if point != CrashPoint::AfterSend {
            turn.reply = None;
            turn.answers.clear();
        }
        turn.deferred = None;
        turn.waits = None;
    }

    /// Removes `OutcomeTold` events when a crash prevents the response from being sent.
    fn remove_unsent_outcomes(&mut self, n_before_step: usize, turn: &mut Turn<M>) {
        let mut n_removed = 0;
        let mut kept: Vec<TraceEvent> = Vec::with_capacity(turn.events.len());
        for (index, mut event) in std::mem::take(&mut turn.events).into_iter().enumerate() {
            if index >= n_before_step && matches!(event.kind, TraceKind::OutcomeTold { .. }) {
                n_removed += 1;
                if let (Some(record), Some(last)) = (event.record, kept.last_mut()) {
                    last.record = Some(record);
                }
                continue;
            }
            event.local_seq -= n_removed;
            event.lamport -= n_removed;
            kept.push(event);
        }
        turn.events = kept;
        self.record.local_seq -= n_removed;
        self.record.lamport -= n_removed;
    }

    /// If this event marks the armed crash point, records how the object must crash.
    fn detect_crash_point(&self, kind: &TraceKind, turn: &mut Turn<M>) {
        let Some(crash) = &self.record.crash else { return };
        let n = crash.n.unwrap_or(1);
        let point = match (crash.at, kind) {
            (CrashPoint::AfterPreparing, TraceKind::PreparingRecorded { .. })
            | (CrashPoint::AfterDecision, TraceKind::DecisionRecorded { .. }) => {
                CrashPoint::AfterPersist
            }
            (CrashPoint::BeforeDecision, TraceKind::DecisionRecorded { .. })
            | (CrashPoint::BeforeDone, TraceKind::TransactionDone { .. }) => {
                CrashPoint::BeforePersist
            }
            (CrashPoint::AfterNthVote, TraceKind::VoteReceived { n_votes, .. })
                if *n_votes == n =>
            {
                CrashPoint::AfterPersist
            }
            (CrashPoint::AfterNthAck, TraceKind::AckReceived { n_acked, .. }) if *n_acked == n => {
                CrashPoint::AfterPersist
            }
            _ => return,
        };
        turn.passed = Some(point);
        // Keep the last vote's event: only the decision that followed it is lost.
        turn.passed_at = (crash.at == CrashPoint::BeforeDecision).then_some(turn.events.len());
    }

    /// Marks the object as crashed and logs the crash. The shell performs the actual abort.
    fn crash(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        crash: Crash,
        turn: &mut Turn<M>,
    ) {
        self.record.crash = None;
        self.record.crashed = true;
        self.record.memory = Json::Null;
        self.record.down = crash.stay_down;
        turn.host_changed = true;
        if crash.storage == Some(Storage::Lost) {
            // Waiting messages are lost with the storage, so log them as dropped.
            self.withdraw(now_ms, turn);
        }
        let kind = TraceKind::Crashed {
            at: crash.at,
            stays_down: crash.stay_down,
            incarnation: self.record.incarnation,
            storage: crash.storage,
        };
        self.push(now_ms, request, kind, None, turn);
        if crash.storage == Some(Storage::Lost) {
            self.lose_storage(turn);
        }
    }

    fn lose_storage(&mut self, turn: &mut Turn<M>) {
        self.record.n_losses += 1;
        let wiped = M::after_loss(self.record.rules, self.record.n_losses);
        self.machine = M::restore(Some(wiped.clone()), self.record.rules);
        self.record.outbox.clear();
        if let Some(crashed) = turn.events.last_mut() {
            crashed.record = Some(M::to_object_record(&wiped));
        }
        turn.record = Some(wiped);
        turn.archived.clear();
        turn.loses_storage = true;
    }

    fn take_fault(
        &mut self,
        action: FaultAction,
        operation: &str,
        from: Option<&Label>,
        turn: &mut Turn<M>,
    ) -> Option<Fault> {
        let index = self.record.faults.iter().position(|f| f.matches(action, operation, from))?;
        Some(self.consume_fault(index, turn))
    }

    /// Counts one use of a fault, and removes the fault when its `times` reaches zero.
    fn consume_fault(&mut self, index: usize, turn: &mut Turn<M>) -> Fault {
        let fault = &mut self.record.faults[index];
        let taken = fault.clone();
        if let Some(times) = &mut fault.times {
            *times -= 1;
            turn.host_changed = true;
            if *times == 0 {
                self.record.faults.remove(index);
            }
        }
        taken
    }
}
