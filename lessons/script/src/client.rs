//! A client's state: the leases it believes it holds, its reads, and its unreported events.
//!
//! Clients send real requests and act on their local state, which may be stale: a paused process
//! is not notified when its lease expires. This module does no I/O. The [`crate::runner`] sends
//! and waits.
//!
//! Invariants:
//!
//! - A client counts a TTL from when it *sent* the request. If its clock runs at the correct rate,
//!   its deadline is never later than the authority's (case B6).
//! - Event numbers start at `boot_ms * 1000`, so they keep increasing across a page reload.

mod election;
mod held;
pub(crate) mod job;
mod quorum;
mod reads;
mod restore;
mod value_names;

use function::{Process, Provenance};
use protocol::fence::FenceReply;
use protocol::host::{Envelope, Unavailable};
use protocol::ids::{FencingToken, Label, Name, NodeId, ObjectKind};
use protocol::lease::LeaseReply;
use protocol::object::{Reply, Request};
use protocol::shard::{MovedOperation, ShardReply};
use protocol::sim::Answer;
use protocol::sorted::SortedMap;
use protocol::trace::{Basis, Code, Marker, MessageId, TraceEvent, TraceKind, ValueNames, Verb};
use protocol::transaction::account::AccountReply;

use crate::job::JobRun;
use crate::{MessageFault, Term};

pub use election::Move;
use election::ObservedLease;
pub use held::{HeldRequest, held_requests};
pub use quorum::Tally;
pub(crate) use reads::KeyRead;
use reads::Reads;

/// The state of one client in a script.
#[derive(Clone, Debug)]
pub struct Client {
    name: Label,
    boot_ms: u64,
    n_messages: u64,
    lamport: u64,
    local_seq: u64,
    beliefs: SortedMap<Name, Belief>,
    /// The last observed state of each Kubernetes-style lease.
    elections: SortedMap<Name, ObservedLease>,
    /// The fencing token of each term as leader that the client has not seen end.
    terms: SortedMap<Name, FencingToken>,
    tokens: SortedMap<Name, FencingToken>,
    last_lease: Option<Name>,
    /// When the client sent the request that won its latest grant of each lease.
    requested_at_ms: SortedMap<Name, u64>,
    /// For each object that reported a storage loss: its loss count, and when the report arrived.
    losses: SortedMap<NodeId, (u64, u64)>,
    /// When the client sent each lease's latest renewal, by its monotonic clock, unless a grant has
    /// followed.
    failed_renewals_ms: SortedMap<Name, u64>,
    reads: Reads,
    sealed: Sealed,
    paused_since_ms: Option<u64>,
    /// The time at which the run holds the client's clocks. Its events keep real timestamps.
    held_ms: Option<u64>,
    /// The held time at which each open request was sent.
    held_at_send_ms: SortedMap<MessageId, u64>,
    /// The client's clock skew.
    clock_offset_ms: i64,
    /// The number of Redlock attempts so far, used to make each lock value unique.
    n_locks: u64,
    job: JobRun,
    /// The states in which this attempt has begun an iteration of a loop.
    iterations: Vec<Process>,
    /// What this attempt has computed its values from. A search doesn't follow that.
    provenance: Option<Provenance>,
    /// The basis of the next request, if the job sends it.
    basis: Option<Box<Basis>>,
    next_fault: Option<MessageFault>,
    unreported: Vec<TraceEvent>,
    value_names: ValueNames,
}

/// The state that a sealed shard hands over to its successor.
#[derive(Clone, Debug, Default)]
pub struct Sealed {
    /// The keys' values.
    pub state: SortedMap<String, i64>,
    /// The `seq` that each client sends next.
    pub sequences: SortedMap<String, u64>,
    /// The shard's recent operations, by idempotency key.
    pub operations: SortedMap<String, MovedOperation>,
}

/// A client's local view of a lease that it holds. It may be stale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Belief {
    /// The kind of object that stores the lease: a lease authority or an API server.
    pub kind: ObjectKind,
    /// The grant's fencing token.
    pub token: FencingToken,
    /// The expiry time by the client's wall clock.
    pub until_ms: u64,
    /// The expiry time by the client's monotonic clock, which cannot be set.
    pub monotonic_until_ms: u64,
}

/// A request that is ready to send.
#[derive(Clone, Debug)]
pub struct Outgoing {
    /// The request's ID, which its reply also carries.
    pub message: MessageId,
    /// The destination.
    pub to: NodeId,
    /// The request body.
    pub request: Request,
    /// Tracing metadata and piggybacked events.
    pub envelope: Envelope,
    /// The network fault to inject, if any.
    pub fault: Option<MessageFault>,
    /// When it was sent.
    pub sent_at_ms: u64,
}

/// The result of a command, as the client observes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The object replied.
    Reply(Reply),
    /// The call failed: `crashed`, `down` or `unreachable`.
    Unavailable(Unavailable),
    /// No response arrived, because the request is lost or held, or its reply is lost.
    Silence,
    /// The result of a local check: `valid`, `expired`, `unknown`, or `follows` in an election.
    Checked(&'static Code),
    /// The gateway has no route to the object.
    NoRoute,
    /// The result of a Redlock attempt.
    Counted {
        /// Whether a majority of the servers granted the lock in time.
        has_majority: bool,
        /// How many servers granted it.
        tally: Tally,
    },
}

impl Outcome {
    /// The outcome's name in scripts.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Reply(reply) => reply.outcome(),
            Self::Unavailable(cause) => cause.as_str(),
            Self::Checked(code) => code.as_str(),
            Self::Silence => "silence",
            Self::NoRoute => "no_route",
            Self::Counted { has_majority: true, .. } => "majority",
            Self::Counted { has_majority: false, .. } => "no_majority",
        }
    }

    /// The outcome's code in the event log.
    pub fn code(&self) -> Code {
        self.word().into()
    }

    /// A one-line description for display.
    pub fn summary(&self) -> String {
        match self {
            Self::Reply(reply) => reply.summary(),
            Self::Unavailable(cause) => format!("no response: {}", cause.as_str()),
            Self::Silence => "no response".to_owned(),
            Self::NoRoute => "no route".to_owned(),
            Self::Checked(word) => format!("by its own clock: {word}"),
            Self::Counted { has_majority: false, tally } if tally.is_majority() => {
                format!("{tally}, but expired")
            }
            Self::Counted { tally, .. } => tally.to_string(),
        }
    }
}

/// See [`Client::nonce`].
pub(crate) fn nonce_of(client: &Label) -> Label {
    Label::try_from(format!("{client}-1")).unwrap_or_else(|_| client.clone())
}

/// The time between a watchdog's renewals.
pub fn renewal_period_ms(ttl_ms: u64) -> u64 {
    ttl_ms.div_ceil(3)
}

impl Client {
    /// Creates a client. `boot_ms` is the current time.
    pub fn new(name: Label, boot_ms: u64) -> Self {
        Self {
            name,
            boot_ms,
            n_messages: 0,
            lamport: 0,
            local_seq: boot_ms * 1_000,
            beliefs: SortedMap::new(),
            elections: SortedMap::new(),
            terms: SortedMap::new(),
            tokens: SortedMap::new(),
            last_lease: None,
            requested_at_ms: SortedMap::new(),
            losses: SortedMap::new(),
            failed_renewals_ms: SortedMap::new(),
            reads: Reads::default(),
            sealed: Sealed::default(),
            paused_since_ms: None,
            held_ms: None,
            held_at_send_ms: SortedMap::new(),
            clock_offset_ms: 0,
            n_locks: 0,
            job: JobRun::default(),
            iterations: Vec::new(),
            provenance: Some(Provenance::default()),
            basis: None,
            next_fault: None,
            unreported: Vec::new(),
            value_names: ValueNames::default(),
        }
    }

    /// The client's name, which it also uses as a lease holder.
    pub fn name(&self) -> &Label {
        &self.name
    }

    /// The client's node ID in the log.
    pub fn node(&self) -> NodeId {
        NodeId::Client(self.name.clone())
    }

    /// Distinguishes processes that share a name. It stays the same across a page reload.
    pub fn nonce(&self) -> Label {
        nonce_of(&self.name)
    }

    /// The client's view of `lease`, if it believes that it holds it.
    pub fn belief(&self, lease: &Name) -> Option<Belief> {
        self.beliefs.get(lease).copied()
    }

    /// The last fencing token granted for `lease`, even if that grant has ended.
    pub fn token(&self, lease: &Name) -> Option<FencingToken> {
        self.tokens.get(lease).copied()
    }

    /// The storage loss count that `object` last reported to this client.
    pub fn loss_of(&self, object: &NodeId) -> Option<u64> {
        self.losses.get(object).map(|(n_losses, _)| *n_losses)
    }

    /// Like [`Self::loss_of`], but only if the client requested its grant of `lease` after that
    /// report. Such a grant is newer than any token that the object lost.
    pub fn known_loss(&self, object: &NodeId, lease: &Name) -> Option<u64> {
        let (n_losses, reported_at_ms) = self.losses.get(object)?;
        let requested_at_ms = self.requested_at_ms.get(lease)?;
        (requested_at_ms >= reported_at_ms).then_some(*n_losses)
    }

    /// Evaluates a script term from this client's tokens and reads.
    pub fn term_value(&self, term: &Term) -> Option<i64> {
        match term {
            Term::Number(number) | Term::Name(_, number) => Some(*number),
            Term::Seconds(_) | Term::Variable(_) => None,
            Term::Token(_) => {
                let token = self.tokens.get(self.last_lease.as_ref()?)?;
                i64::try_from(token.get()).ok()
            }
            Term::Read(_, key) => self.latest_read(key)?.value,
        }
    }

    /// The state that the client received when it last sealed a shard.
    pub fn sealed(&self) -> &Sealed {
        &self.sealed
    }

    /// When the current pause began, or `None` if the client is running.
    pub fn paused_since_ms(&self) -> Option<u64> {
        self.paused_since_ms
    }

    /// Pauses the client. Returns `false` if it was already paused.
    pub fn pause(&mut self, now_ms: u64) -> bool {
        if self.paused_since_ms.is_some() {
            return false;
        }
        self.log_event(now_ms, None, TraceKind::ClientPaused);
        self.paused_since_ms = Some(self.monotonic_ms(now_ms));
        true
    }

    /// Resumes the client with its state unchanged. Returns `false` if it was not paused.
    pub fn resume(&mut self, now_ms: u64) -> bool {
        let Some(since_ms) = self.paused_since_ms.take() else { return false };
        let paused_ms = self.monotonic_ms(now_ms).saturating_sub(since_ms);
        self.log_event(now_ms, None, TraceKind::ClientResumed { paused_ms });
        true
    }

    /// Converts true time to the client's wall clock.
    pub fn clock_ms(&self, now_ms: u64) -> u64 {
        self.skewed(self.monotonic_ms(now_ms))
    }

    fn monotonic_ms(&self, now_ms: u64) -> u64 {
        self.held_ms.unwrap_or(now_ms)
    }

    fn skewed(&self, monotonic_ms: u64) -> u64 {
        monotonic_ms.saturating_add_signed(self.clock_offset_ms)
    }

    /// Holds or advances both of the client's clocks.
    pub(crate) fn hold_time(&mut self, at_ms: u64) {
        self.held_ms = Some(at_ms);
    }

    /// Skews the client's wall clock by `offset_ms`. Zero removes the skew.
    pub fn set_clock(&mut self, now_ms: u64, offset_ms: i64) {
        self.clock_offset_ms = offset_ms;
        self.log_event(now_ms, None, TraceKind::ClockSet { offset_ms });
    }

    /// Logs an outcome that the client determined locally.
    pub fn log_local_outcome(&mut self, now_ms: u64, text: String, outcome: Code) {
        self.log_event(now_ms, None, TraceKind::noted(text, Marker::Check(outcome)));
    }

    /// How long the lease lasts by one of the client's clocks, if the client believes that it holds it.
    pub(crate) fn left_ms(&self, now_ms: u64, lease: &Name, is_monotonic: bool) -> Option<u64> {
        let belief = self.belief(lease)?;
        Some(match is_monotonic {
            true => belief.monotonic_until_ms.saturating_sub(self.monotonic_ms(now_ms)),
            false => belief.until_ms.saturating_sub(self.clock_ms(now_ms)),
        })
    }

    /// How long until a watchdog renews the lease: a third of the TTL after the last renewal, whether
    /// or not that succeeded. `None` unless the client believes that it holds the lease.
    pub(crate) fn renews_in_ms(
        &self,
        now_ms: u64,
        (lease, ttl_ms): (&Name, u64),
        is_monotonic: bool,
    ) -> Option<u64> {
        let period_ms = renewal_period_ms(ttl_ms);
        let due_in_ms =
            self.left_ms(now_ms, lease, is_monotonic)?.saturating_sub(ttl_ms - period_ms);
        let retry_at_ms = self.failed_renewals_ms.get(lease).map_or(0, |at_ms| at_ms + period_ms);
        Some(due_in_ms.max(retry_at_ms.saturating_sub(self.monotonic_ms(now_ms))))
    }

    /// Notes a request that this client has sent, in a run or in a log that is being restored.
    fn note_renewal(&mut self, now_ms: u64, sent: &TraceKind) {
        if let TraceKind::RequestSent {
            to: NodeId::Object(_, lease), operation: Verb::Renew, ..
        } = sent
        {
            self.failed_renewals_ms.insert(lease.clone(), self.monotonic_ms(now_ms));
        }
    }

    /// Checks locally whether the lease is still valid, by the wall clock or, with `is_monotonic`,
    /// by the monotonic clock.
    pub fn check(&mut self, now_ms: u64, lease: &Name, is_monotonic: bool) -> Outcome {
        let Some(left_ms) = self.left_ms(now_ms, lease, is_monotonic) else {
            return Outcome::Checked(&Code::Unknown);
        };
        let clock = if is_monotonic { "stopwatch" } else { "own clock" };
        if left_ms > 0 {
            // Round the remaining time for display.
            let left = match left_ms.div_ceil(1_000) {
                seconds if seconds > 120 => format!("{} min", seconds / 60),
                seconds => format!("{seconds} s"),
            };
            let text =
                format!("by its {clock}, {} holds lease {lease} for another {left}", self.name);
            self.log_local_outcome(now_ms, text, Code::Valid);
            return Outcome::Checked(&Code::Valid);
        }
        let summary = format!("lease {lease} has expired by its {clock}");
        self.log_event(now_ms, None, TraceKind::ClientRefrained { summary });
        self.drop_belief(now_ms, lease, Code::Deadline);
        Outcome::Checked(&Code::Expired)
    }

    /// Sets the fault to inject into the next request.
    pub fn set_fault(&mut self, fault: MessageFault) {
        self.next_fault = Some(fault);
    }

    /// Whether a fault is set for the next request.
    pub fn has_fault(&self) -> bool {
        self.next_fault.is_some()
    }

    /// Prepares a request: assigns its ID, logs it, and attaches the unreported events.
    pub fn send(&mut self, now_ms: u64, to: NodeId, request: Request) -> Outgoing {
        self.n_messages += 1;
        let message = format!("{}.{}.{}", self.name, self.boot_ms, self.n_messages);
        let message = Label::try_from(message).unwrap_or_else(|_| self.name.clone());
        let fault = self.next_fault.take();
        self.held_at_send_ms.extend(self.held_ms.map(|held_ms| (message.clone(), held_ms)));
        let mut event = self.named(request.sent_to(to.clone()), &request, None);
        if let TraceKind::RequestSent { basis, .. } = &mut event {
            *basis = self.basis.take();
        }
        self.note_renewal(now_ms, &event);
        self.log_event(now_ms, Some(&message), event);
        let fault_event = match fault {
            Some(MessageFault::DropRequest) => Some(TraceKind::RequestDropped { to: to.clone() }),
            Some(MessageFault::DelayRequest(delay_ms)) => {
                Some(TraceKind::RequestDelayed { to: to.clone(), delay_ms })
            }
            Some(MessageFault::DuplicateRequest) => {
                Some(TraceKind::RequestDuplicated { to: to.clone() })
            }
            Some(fault @ (MessageFault::HoldRequest | MessageFault::HoldDuplicate)) => {
                Some(held::event(&to, &request, fault))
            }
            Some(MessageFault::DropReply | MessageFault::DelayReply(_)) | None => None,
        };
        if let Some(kind) = fault_event {
            self.log_event(now_ms, Some(&message), kind);
        }
        let envelope = Envelope {
            request: Some(message.clone()),
            from: Some(self.name.clone()),
            lamport: self.lamport,
            events: self.unreported.clone(),
            ..Envelope::default()
        };
        Outgoing { message, to, request, envelope, fault, sent_at_ms: now_ms }
    }

    /// Processes the response to `sent`. `answer` is `None` if the request was dropped or held.
    pub fn receive(&mut self, now_ms: u64, sent: &Outgoing, answer: Option<Answer>) -> Outcome {
        let from = sent.to.clone();
        let message = Some(&sent.message);
        let ttl_start_ms = self.held_at_send_ms.remove(&sent.message).unwrap_or(sent.sent_at_ms);
        match answer {
            None => Outcome::Silence,
            Some(Answer::Unavailable(cause)) => {
                let reason = cause.into();
                self.log_event(now_ms, message, TraceKind::ReplyFailed { from, reason });
                Outcome::Unavailable(cause)
            }
            // The drop is logged, but the client learns nothing, not even the Lamport time.
            Some(Answer::Reply { .. }) if sent.fault == Some(MessageFault::DropReply) => {
                self.log_event(now_ms, message, TraceKind::ReplyDropped { from });
                Outcome::Silence
            }
            Some(Answer::Reply { reply, lamport }) => {
                self.lamport = self.lamport.max(lamport);
                let event = self.named(reply.received_from(from), &sent.request, Some(&reply));
                self.log_event(now_ms, message, event);
                self.apply_reply(now_ms, sent, ttl_start_ms, &reply);
                Outcome::Reply(reply)
            }
        }
    }

    /// The events not yet in the lab's log. They remain until [`Client::reported`] is called.
    pub fn unreported(&self) -> &[TraceEvent] {
        &self.unreported
    }

    /// Marks this client's events up to and including `local_seq` as logged.
    pub fn reported(&mut self, local_seq: u64) {
        self.unreported.retain(|event| event.local_seq > local_seq);
    }

    fn apply_reply(&mut self, now_ms: u64, sent: &Outgoing, ttl_start_ms: u64, reply: &Reply) {
        match (reply, &sent.request) {
            (Reply::Lease(reply), _) => {
                if let NodeId::Object(ObjectKind::Lease, lease) = &sent.to {
                    if let LeaseReply::Granted { .. } = reply {
                        self.requested_at_ms.insert(lease.clone(), sent.sent_at_ms);
                    }
                    self.apply_lease_reply(now_ms, lease.clone(), ttl_start_ms, reply);
                }
            }
            (Reply::Apiserver(reply), _) => {
                if let NodeId::Object(_, name) = &sent.to {
                    self.apply_election_reply(now_ms, name, ttl_start_ms, reply);
                }
            }
            (Reply::Resource(FenceReply::Value { value, version, .. }), Request::Read(read)) => {
                self.record_read(&sent.to, &read.key, KeyRead { value: *value, version: *version });
            }
            (
                Reply::Resource(FenceReply::StorageLost { n_losses })
                | Reply::Shard(ShardReply::StorageLost { n_losses })
                | Reply::Account(AccountReply::StorageLost { n_losses }),
                _,
            ) => drop(self.losses.insert(sent.to.clone(), (*n_losses, now_ms))),
            (Reply::Resource(FenceReply::Fenced { presented, .. }), request) => {
                let lease = match request {
                    Request::Claim(claim) => Some(&claim.lease),
                    Request::Write(write) => Some(&write.lease),
                    Request::Read(read) => read.lease.as_ref(),
                    _ => None,
                };
                // A well-behaved client gives up the lease when its current token is fenced.
                let believed = lease.and_then(|lease| Some((lease, self.belief(lease)?.token)));
                if let Some((lease, _)) = believed.filter(|(_, token)| token == presented) {
                    let lease = lease.clone();
                    self.drop_belief(now_ms, &lease, Code::Lost);
                }
            }
            (
                Reply::Shard(ShardReply::Sealed { state, sequences, operations, .. }),
                Request::Seal(_),
            ) => {
                self.sealed = Sealed {
                    state: state.clone(),
                    sequences: sequences.clone(),
                    operations: operations.clone(),
                };
            }
            _ => {}
        }
    }

    fn apply_lease_reply(&mut self, now_ms: u64, lease: Name, sent_at_ms: u64, reply: &LeaseReply) {
        match reply {
            LeaseReply::Granted { token, ttl_ms, .. } => {
                let monotonic_until_ms = sent_at_ms + ttl_ms;
                let until_ms = self.skewed(monotonic_until_ms);
                let kind = ObjectKind::Lease;
                let belief = Belief { kind, token: *token, until_ms, monotonic_until_ms };
                self.beliefs.insert(lease.clone(), belief);
                self.failed_renewals_ms.remove(&lease);
                self.tokens.insert(lease.clone(), *token);
                self.last_lease = Some(lease.clone());
                let lease = NodeId::Object(kind, lease);
                let kind = TraceKind::BeliefGained { lease, token: *token, until_ms };
                self.log_event(now_ms, None, kind);
            }
            LeaseReply::Lost { .. } | LeaseReply::NotHolder { .. } => {
                self.drop_belief(now_ms, &lease, Code::Lost);
            }
            // Another client holds the lease. A rejection that names this client does not mean the
            // lease is lost: the repaired rules also reject an acquire by the current holder.
            LeaseReply::Refused { holder, .. } if *holder != self.name => {
                self.drop_belief(now_ms, &lease, Code::Lost);
            }
            LeaseReply::Released => self.drop_belief(now_ms, &lease, Code::Released),
            _ => {}
        }
    }

    fn drop_belief(&mut self, now_ms: u64, lease: &Name, reason: Code) {
        let Some(belief) = self.beliefs.remove(lease) else { return };
        let lease = NodeId::Object(belief.kind, lease.clone());
        self.log_event(now_ms, None, TraceKind::BeliefLost { lease, token: belief.token, reason });
    }

    pub(crate) fn log_event(&mut self, now_ms: u64, request: Option<&MessageId>, kind: TraceKind) {
        self.count_lock_value(&kind);
        self.lamport += 1;
        self.local_seq += 1;
        self.unreported.push(TraceEvent {
            seq: 0,
            at_ms: now_ms,
            node: self.node(),
            lamport: self.lamport,
            local_seq: self.local_seq,
            request: request.cloned(),
            kind,
            decided_by: None,
            record: None,
            changes: None,
        });
    }
}
