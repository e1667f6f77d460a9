//! Everything that can happen, by who tells it.
//!
//! Invariant: no field of a kind is named like one of [`crate::trace::TraceEvent`], since both are
//! written into one JSON object. Where and when it happened is said there.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::program::Told;
use super::{Asked, CrashPoint, DeliveryMode, GrantedBy, MessageId, Storage};
use crate::control::Fault;
use crate::ids::{FencingToken, Label, Name, NodeId, ObjectKind};
use crate::rules::RuleValue;
use crate::transaction::message::{Answer, Vote, Votes};
use crate::transaction::{Decision, Grant, Leg};

/// What happened: a closed list, in the past tense.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "fields are named after the terms of `ids` and of the records")]
pub enum TraceKind {
    // ---- clients -------------------------------------------------------------------
    /// A client sent a request. `summary` is one line: `acquire orders ttl_ms=2000`.
    RequestSent {
        to: NodeId,
        operation: String,
        summary: String,
        /// The same as data. Read it by [`TraceKind::asked`].
        #[serde(default, skip_serializing_if = "Option::is_none")]
        asked: Option<Asked>,
    },
    /// The request was thrown away on its way: it never arrives.
    RequestDropped {
        to: NodeId,
    },
    /// The request waits on its way for this long.
    RequestDelayed {
        to: NodeId,
        delay_ms: u64,
    },
    /// The same request is sent once more by the network.
    RequestDuplicated {
        to: NodeId,
    },
    /// The reply reached the client. `outcome` is the tag of the reply.
    ReplyReceived {
        from: NodeId,
        outcome: String,
        summary: String,
    },
    /// The reply arrived and was thrown away: the client never saw it.
    ReplyDropped {
        from: NodeId,
    },
    /// No reply will come: the object crashed, is down or cannot be reached.
    ReplyFailed {
        from: NodeId,
        reason: String,
    },
    /// The client stopped: a long garbage collection, a suspended laptop.
    ClientPaused,
    /// The client goes on as if no time had passed.
    ClientResumed {
        paused_ms: u64,
    },
    /// The client now believes that it holds a lease until its own deadline.
    BeliefGained {
        lease: NodeId,
        token: FencingToken,
        until_ms: u64,
    },
    /// The client gave up its belief. `reason`: `released`, `lost`, `deadline`.
    BeliefLost {
        lease: NodeId,
        token: FencingToken,
        reason: String,
    },
    /// Most of the lock servers gave the client their lock: it now believes that it holds all.
    MajorityGained {
        /// What it made up for these locks.
        value: Label,
        n_locked: u64,
        n_servers: u64,
        /// Until its own deadline.
        until_ms: u64,
    },
    /// Too few lock servers gave the client their lock, and it gives back what it got.
    MajorityMissed {
        value: Label,
        n_locked: u64,
        n_servers: u64,
    },
    /// The client refused to act, by its own deadline (case FC-03).
    ClientRefrained {
        summary: String,
    },

    // ---- lease authority -----------------------------------------------------------
    LeaseGranted {
        holder: Label,
        #[serde(skip_serializing_if = "Option::is_none")]
        nonce: Option<Label>,
        token: FencingToken,
        ttl_ms: u64,
        /// By the authority's own clock.
        expires_at_ms: u64,
        /// The authority's own clock at the grant.
        clock_ms: u64,
        by: GrantedBy,
    },
    LeaseRenewed {
        holder: Label,
        token: FencingToken,
        expires_at_ms: u64,
        clock_ms: u64,
    },
    LeaseRefused {
        candidate: Label,
        holder: Label,
        remaining_ms: u64,
        /// That holder's grant has lapsed, and its lock delay keeps others out.
        #[serde(default, skip_serializing_if = "core::ops::Not::not")]
        has_lapsed: bool,
    },
    LeaseExpired {
        holder: Label,
        token: FencingToken,
        clock_ms: u64,
    },
    LeaseReleased {
        holder: Label,
        token: FencingToken,
        /// The reason given, when somebody else forced it.
        #[serde(skip_serializing_if = "Option::is_none")]
        forced: Option<String>,
    },
    ReleaseRefused {
        presented: FencingToken,
        current: FencingToken,
    },
    /// A release came again: the first one had worked.
    ReleaseRepeated {
        token: FencingToken,
    },
    /// A grant has lapsed whose holder asked for a pause: nobody is granted before then.
    LockDelayBegun {
        holder: Label,
        /// By the authority's own clock.
        until_ms: u64,
    },
    RenewalRefused {
        presented: FencingToken,
        current: FencingToken,
    },
    WaiterQueued {
        holder: Label,
        position: u64,
        deadline_ms: u64,
    },
    WaiterTimedOut {
        holder: Label,
    },
    /// Somebody has given up waiting, or does not want what it asked for.
    WaiterLeft {
        holder: Label,
    },
    /// A request id came again and got its first reply.
    RequestRepeated {
        request_id: Label,
    },
    /// A request arrived after its own `not_after_ms`.
    RequestExpired {
        holder: Label,
        /// How long the lease was to last.
        ttl_ms: u64,
        not_after_ms: u64,
        clock_ms: u64,
    },
    /// A request id came again with other contents.
    RequestConflicted {
        request_id: Label,
    },
    /// No further token can be issued (case B9).
    TokensExhausted,

    // ---- fenced resource -----------------------------------------------------------
    Claimed {
        lease: Label,
        token: FencingToken,
        /// No lease of this lab has granted such a token. A fence asks no authority, so it counts
        /// all the same.
        #[serde(default, skip_serializing_if = "core::ops::Not::not")]
        is_unknown: bool,
    },
    ClaimRefused {
        lease: Label,
        presented: FencingToken,
        high_water_mark: FencingToken,
    },
    /// The guard let the write in, the payload is not stored yet (`atomic_write` off).
    WriteAdmitted {
        lease: Label,
        token: FencingToken,
        key: Label,
        value: i64,
    },
    WriteApplied {
        lease: Label,
        token: FencingToken,
        key: Label,
        value: i64,
        /// How often this key has been written.
        version: u64,
        #[serde(skip_serializing_if = "Option::is_none")]
        write_id: Option<Label>,
    },
    /// The write id came again: the first result was given once more.
    WriteRepeated {
        write_id: Label,
        key: Label,
    },
    /// The write id came again with another payload.
    WriteConflicted {
        write_id: Label,
        key: Label,
    },
    WriteRefused {
        lease: Label,
        key: Label,
        value: i64,
        presented: FencingToken,
        high_water_mark: FencingToken,
        /// `fenced`, `not_claimed`, `gap` or `changed`.
        outcome: String,
        /// What the key keeps, since the write was refused.
        #[serde(skip_serializing_if = "Option::is_none")]
        kept: Option<i64>,
    },
    ValueRead {
        #[serde(skip_serializing_if = "Option::is_none")]
        lease: Option<Label>,
        #[serde(skip_serializing_if = "Option::is_none")]
        token: Option<FencingToken>,
        key: Label,
        #[serde(skip_serializing_if = "Option::is_none")]
        value: Option<i64>,
        version: u64,
    },
    ReadRefused {
        lease: Label,
        key: Label,
        presented: FencingToken,
        high_water_mark: FencingToken,
    },

    /// A store that is not the object's own could not be asked.
    StoreFailed {
        reason: String,
    },

    // ---- shard coordinator ---------------------------------------------------------
    /// A sequence number was given out, its effect is not stored yet (`atomic_apply` off).
    OperationNumbered {
        number: u64,
        summary: String,
    },
    OperationApplied {
        number: u64,
        /// The key that it changed.
        key: Label,
        summary: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        op_id: Option<Label>,
    },
    OperationRepeated {
        op_id: Label,
        number: u64,
    },
    OperationConflicted {
        op_id: Label,
    },
    /// One client's operations came in another order than it sent them, or one came twice.
    OperationMisplaced {
        client: Label,
        summary: String,
        /// What it was given, and what would have been next.
        position: u64,
        expected: u64,
    },
    /// `wrong_epoch` or `sealed`.
    OperationRefused {
        outcome: String,
        presented_epoch: u64,
        current_epoch: u64,
    },
    /// Work that keeps the shard busy: so many operations of so many ms.
    WorkBegun {
        key: Label,
        n: i64,
        each_ms: u64,
    },
    WorkDone {
        key: Label,
        n: i64,
        took_ms: u64,
    },
    ShardSealed {
        map_epoch: u64,
        number: u64,
    },
    ShardOpened {
        map_epoch: u64,
    },

    // ---- account -------------------------------------------------------------------
    AccountOpened {
        balance: i64,
    },
    /// The account voted Yes and holds its leg until it is told what was decided.
    Prepared {
        transaction: Name,
        leg: u64,
        delta: i64,
        /// What can still be promised.
        available: i64,
        /// The lease under which the money is moved.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        under: Option<Grant>,
    },
    /// The account voted No.
    PrepareRefused {
        transaction: Name,
        leg: u64,
        delta: i64,
        reason: String,
        available: i64,
        /// The lease under which the money was to be moved.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        under: Option<Grant>,
    },
    HoldCommitted {
        transaction: Name,
        delta: i64,
        /// What is in the account now.
        balance: i64,
    },
    HoldAborted {
        transaction: Name,
        delta: i64,
        available: i64,
    },
    /// An abort of something unknown was remembered (N7).
    TombstoneLeft {
        transaction: Name,
    },
    /// A decision was not carried out: the hold is unknown, over, or of a later round.
    DecisionRefused {
        transaction: Name,
        decision: Decision,
        answer: Answer,
    },
    /// An account in doubt asked its coordinator.
    DecisionInquired {
        transaction: Name,
        in_doubt_ms: u64,
    },
    /// Three-phase commit: the account has been told that everybody has said yes.
    Precommitted {
        transaction: Name,
    },
    /// Three-phase commit: the coordinator was silent, and the account has ended it by itself.
    DecidedAlone {
        transaction: Name,
        decision: Decision,
        /// It knew that everybody had said yes, or another account did.
        was_precommitted: bool,
    },
    /// Paxos Commit: an account, or a coordinator after a crash, asks the acceptors.
    BallotBegun {
        /// At an account: which one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
    },
    /// A majority of the acceptors has the votes of this ballot.
    OutcomeLearned {
        /// At an account: of which one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
        decision: Decision,
    },
    /// A person ended a hold.
    HoldResolved {
        transaction: Name,
        decision: Decision,
        reason: String,
    },
    /// What a person decided for a leg and what the coordinator decided are not the same.
    MixedFound {
        /// At the account: which transaction.
        #[serde(skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        /// At the coordinator: which account.
        #[serde(skip_serializing_if = "Option::is_none")]
        account: Option<Name>,
        decision: Decision,
        by_hand: Decision,
    },

    // ---- transaction coordinator ---------------------------------------------------
    PreparingRecorded {
        legs: Vec<Leg>,
        fence: u64,
        /// When the votes must be in; absent when no alarm is set.
        #[serde(skip_serializing_if = "Option::is_none")]
        alarm_at_ms: Option<u64>,
    },
    VoteReceived {
        account: Name,
        vote: Vote,
        n_votes: u64,
        n_legs: u64,
    },
    /// Three-phase commit: everybody has said yes, and is told so next.
    PrecommitRecorded {
        fence: u64,
    },
    /// A vote that nobody waits for.
    VoteIgnored {
        account: Name,
        vote: Vote,
    },
    /// From here on it can be told.
    DecisionRecorded {
        decision: Decision,
        #[serde(skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
        fence: u64,
    },
    /// A caller was told `committed` or `aborted`.
    OutcomeTold {
        outcome: String,
    },
    AckReceived {
        account: Name,
        decision: Decision,
        answer: Answer,
        n_acked: u64,
        n_legs: u64,
    },
    /// Everybody has acknowledged.
    TransactionDone {
        decision: Decision,
    },
    /// The alarm, a person or another caller went on from what is recorded.
    RecoveryStarted {
        phase: String,
        attempt: u64,
        fence: u64,
    },
    /// A participant asked; `decision` is absent when nothing is decided.
    InquiryAnswered {
        account: Name,
        #[serde(skip_serializing_if = "Option::is_none")]
        decision: Option<Decision>,
    },
    /// `conflict` or `refused`.
    RunRefused {
        outcome: String,
        reason: String,
    },
    ResolveSent {
        account: Name,
        decision: Decision,
        reason: String,
    },
    /// A person has ended the wait for a participant that is gone for good.
    WrittenOff {
        account: Name,
        decision: Decision,
        reason: String,
    },
    ForgetRefused {
        reason: String,
    },
    TransactionForgotten,

    // ---- acceptor ------------------------------------------------------------------
    /// It accepts nothing of a lower ballot from now on.
    BallotPromised {
        transaction: Name,
        ballot: u64,
    },
    /// A ballot came after a higher one was promised.
    BallotRefused {
        transaction: Name,
        ballot: u64,
        promised: u64,
    },
    /// It keeps these votes.
    VotesAccepted {
        transaction: Name,
        ballot: u64,
        votes: Votes,
    },

    // ---- lock server ---------------------------------------------------------------
    Locked {
        value: Label,
        ttl_ms: u64,
        /// By the server's own clock.
        expires_at_ms: u64,
    },
    LockRefused {
        value: Label,
        remaining_ms: u64,
    },
    Unlocked {
        /// Of the lock that has ended.
        value: Label,
        /// What the caller had.
        presented: Label,
    },
    UnlockRefused {
        presented: Label,
    },

    // ---- API server ----------------------------------------------------------------
    /// A candidate's word was stored: it leads, or goes on, or has given it back.
    ElectionStored {
        /// By its whole name: `jobs`, `kube-system/jobs`.
        lease: String,
        /// The identity of whoever leads, however long it is.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        holder: Option<String>,
        version: u64,
        /// The version with which it began to lead.
        since: u64,
        /// For how long it may lead from now on, by its own clock.
        lasts_ms: u64,
        /// As the candidates count it.
        transitions: u64,
    },
    /// An update was not made from what is stored.
    ElectionRefused {
        lease: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        candidate: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        leader: Option<String>,
        presented: u64,
        current: u64,
        /// `conflict`, `exists` or `version_needed`.
        outcome: String,
    },
    ElectionDeleted {
        lease: String,
    },

    // ---- messages between objects --------------------------------------------------
    /// The message is in the sender's outbox, durable with the step that sent it.
    MessageSent {
        to: NodeId,
        operation: String,
        summary: String,
        /// The message that it answers.
        #[serde(skip_serializing_if = "Option::is_none")]
        reply_to: Option<MessageId>,
    },
    /// It waits to be delivered by hand, under this number in the sender's outbox.
    MessageHeld {
        to: NodeId,
        number: u64,
    },
    /// It waits this long.
    MessageDelayed {
        to: NodeId,
        delay_ms: u64,
    },
    /// It was thrown away.
    MessageDropped {
        to: NodeId,
        number: u64,
    },
    /// It is sent once more. `number` is that of the second one.
    MessageDuplicated {
        to: NodeId,
        number: u64,
    },
    /// A person let a held message go.
    MessageReleased {
        to: NodeId,
        number: u64,
    },
    /// It could not be delivered, and the sender knows: `down`, `unreachable`, `crashed`.
    MessageFailed {
        to: NodeId,
        reason: String,
    },
    /// It arrived, at this node.
    MessageDelivered {
        from: NodeId,
        operation: String,
    },
    DeliverySet {
        mode: DeliveryMode,
    },

    /// Something happened to a program's call on its way to this object, or to the answer.
    CallDisturbed {
        operation: String,
        is_reply: bool,
        /// `down`, `unreachable`, `lost`, `delayed` or `doubled`.
        how: String,
    },

    // ---- any object ----------------------------------------------------------------
    /// It has lost what it had stored, and cannot judge this any more.
    LossNoticed {
        n_losses: u64,
        /// What it was asked: `claim`, `apply`.
        operation: String,
        /// Under which lease.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lease: Option<Label>,
    },
    /// It will crash when it gets to this point; not before.
    CrashArmed {
        at: CrashPoint,
        stays_down: bool,
    },
    Crashed {
        at: CrashPoint,
        stays_down: bool,
        incarnation: u64,
        /// What became of what it had stored, if anything.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        storage: Option<Storage>,
    },
    Restarted {
        incarnation: u64,
    },
    RulesChanged {
        /// All of them, as they are from now on.
        rules: Vec<(String, RuleValue)>,
        /// Those that are not as they were before.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        changed: Option<Vec<String>>,
    },
    ClockSet {
        offset_ms: i64,
    },
    FaultsSet {
        faults: Vec<String>,
        /// The same as data. Read it by [`TraceKind::faults_in_force`].
        #[serde(default, skip_serializing_if = "Option::is_none")]
        in_force: Option<Vec<Fault>>,
    },
    AlarmSuppressed,
    AlarmResumed,
    /// The alarm rang. `forced` when a person fired it.
    AlarmFired {
        forced: bool,
    },

    // ---- the lab -------------------------------------------------------------------
    LabCreated,
    ObjectAdded {
        object_kind: ObjectKind,
        name: String,
    },
    /// A person's remark or a lesson's step, kept so that a recording explains itself.
    Noted {
        text: String,
        /// The step of a script that begins here. Read it by [`TraceKind::remark`], as `variant`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        step: Option<String>,
        /// The variant in which a script is played.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        variant: Option<String>,
        /// What a client has found out by itself. Read it by [`TraceKind::conclusion`].
        #[serde(default, skip_serializing_if = "Option::is_none")]
        outcome: Option<String>,
        /// How it goes with a program on trial, at its own node.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        program: Option<Told>,
    },
}

impl TraceKind {
    /// Its word in the log: `lease_granted`.
    pub fn tag(&self) -> &'static str {
        self.into()
    }
}
