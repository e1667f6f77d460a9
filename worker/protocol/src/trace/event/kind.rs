//! The event types, grouped by the node that emits them.
//!
//! Invariant: no field shares its name with a field of [`crate::trace::TraceEvent`], because both
//! are flattened into one JSON object.

use serde::Serialize;
use strum::IntoStaticStr;

use super::{
    Basis, Code, CrashPoint, DeliveryMode, GrantedBy, JobState, JobTurn, MessageId, MessageParams,
    Note, RequestParams, Storage, Verb,
};
use crate::control::Fault;
use crate::fence::{Columns, Filter, RowStatement};
use crate::ids::{FencingToken, Label, Name, NodeId, ObjectKind};
use crate::invariant::StatedRule;
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::provider::{DraftStatus, Settlement};
use crate::rules::RuleValue;
use crate::transaction::message::{Answer, Vote, Votes};
use crate::transaction::{Decision, Grant, Leg};

/// Like `DeserializeTagged`, and fills in the fields that an event has only as text.
macro_rules! DeserializeUpgraded {
    ($($item:tt)*) => {
        DeserializeTagged! { @upgrade(super::upgrade::fill_in) $($item)* }
    };
}

/// An event's type and its type-specific fields.
#[macro_rules_derive(DeserializeUpgraded!)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "fields are named after the terms of `ids` and of the records")]
pub enum TraceKind {
    // ---- clients -------------------------------------------------------------------
    /// A client sent a request. `summary` is a one-line description for display.
    RequestSent {
        to: NodeId,
        operation: Verb,
        summary: String,
        /// The request's main parameters. Absent in logs from earlier releases.
        #[serde(rename = "asked", default, deserialize_with = "crate::json::default_if_null")]
        params: Box<RequestParams>,
        /// Present if a function has sent it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        basis: Option<Box<Basis>>,
    },
    /// The network dropped the request.
    RequestDropped {
        to: NodeId,
    },
    /// The network delayed the request.
    RequestDelayed {
        to: NodeId,
        delay_ms: u64,
    },
    /// The network duplicated the request.
    RequestDuplicated {
        to: NodeId,
    },
    /// The network holds the request, so its client times out. If it holds only a duplicate, the
    /// client gets the original's response. `body` is the request's JSON.
    RequestHeld {
        to: NodeId,
        is_duplicate: bool,
        body: String,
    },
    /// The network delivers the request that it has held. No client waits for the response.
    RequestReleased {
        to: NodeId,
    },
    /// The client received the response.
    ReplyReceived {
        from: NodeId,
        outcome: Code,
        summary: String,
        /// The version of the Kubernetes Lease in the response.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lease_version: Option<u64>,
    },
    /// The network dropped the response.
    ReplyDropped {
        from: NodeId,
    },
    /// The request failed because the object crashed, is down or is unreachable.
    ReplyFailed {
        from: NodeId,
        reason: Code,
    },
    /// The client paused, as in a long garbage collection.
    ClientPaused,
    /// The client resumed, unaware that time had passed.
    ClientResumed {
        paused_ms: u64,
    },
    /// The client has taken a step of its job. `condition` is that of the `if` under which it has then
    /// returned, or set out to start over, as its code has it.
    JobMoved {
        turn: JobTurn,
        condition: Option<String>,
        state: Box<JobState>,
    },
    /// The client believes that it holds the lease until `until_ms`, by its own clock.
    BeliefGained {
        lease: NodeId,
        token: FencingToken,
        until_ms: u64,
    },
    /// The client no longer believes that it holds the lease. `reason` is `released`, `lost` or
    /// `deadline`.
    BeliefLost {
        lease: NodeId,
        token: FencingToken,
        reason: Code,
    },
    /// The client locked a majority of the lock servers and believes that it holds the lock.
    MajorityGained {
        /// The unique value that the client chose for this attempt.
        value: Label,
        n_locked: u64,
        n_servers: u64,
        /// The deadline by the client's clock.
        until_ms: u64,
    },
    /// The client did not reach a majority within the TTL, and releases the locks that it acquired.
    MajorityMissed {
        value: Label,
        n_locked: u64,
        n_servers: u64,
    },
    /// The client skipped a request because its lease had expired by its own clock.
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
        /// The expiry time by the authority's clock.
        expires_at_ms: u64,
        /// The time of the grant by the authority's clock.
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
        /// Whether the lease has expired and its lock delay is in progress.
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
        /// The operator's reason, if the release was forced.
        #[serde(skip_serializing_if = "Option::is_none")]
        forced: Option<String>,
    },
    ReleaseRefused {
        presented: FencingToken,
        current: FencingToken,
    },
    /// The authority received a duplicate of a successful release.
    ReleaseRepeated {
        token: FencingToken,
    },
    /// A lease with a lock delay expired. New grants are blocked until `until_ms`.
    LockDelayBegun {
        holder: Label,
        /// The end of the delay by the authority's clock.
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
    /// A client canceled its request for the lease.
    WaiterLeft {
        holder: Label,
    },
    /// A duplicate request received the original response.
    RequestRepeated {
        request_id: Label,
    },
    /// A request arrived after its `not_after_ms` deadline.
    RequestExpired {
        holder: Label,
        /// The requested TTL.
        ttl_ms: u64,
        not_after_ms: u64,
        clock_ms: u64,
    },
    /// A `request_id` was reused for a different request.
    RequestConflicted {
        request_id: Label,
    },
    /// The range of fencing tokens is exhausted.
    TokensExhausted,

    // ---- fenced resource -----------------------------------------------------------
    Claimed {
        lease: Label,
        token: FencingToken,
        /// True if no lease in this lab has a record of the token. The claim still succeeds,
        /// because the fencing check does not consult the lease authority.
        #[serde(default, skip_serializing_if = "core::ops::Not::not")]
        is_unknown: bool,
    },
    ClaimRefused {
        lease: Label,
        presented: FencingToken,
        high_water_mark: FencingToken,
    },
    /// The write passed the fencing check, but its value is not stored yet (`atomic_write` off).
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
        /// The key's new version.
        version: u64,
        #[serde(skip_serializing_if = "Option::is_none")]
        write_id: Option<Label>,
    },
    /// A duplicate write received the original result.
    WriteRepeated {
        write_id: Label,
        key: Label,
    },
    /// A `write_id` was reused for a different write.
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
        outcome: Code,
        /// The key's unchanged value.
        #[serde(skip_serializing_if = "Option::is_none")]
        kept: Option<i64>,
        /// For `gap` and `changed`: the request's sequence number or version, and the one that the
        /// resource required. Absent for an external store, and in logs from earlier releases.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        compared: Option<(u64, u64)>,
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
    /// A client read the row. `columns` is absent if the row does not exist.
    RowSelected {
        statement: Box<RowStatement>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        columns: Option<Columns>,
    },
    /// A client changed the row. `before` is absent for an insert, and `after` for a delete.
    RowModified {
        statement: Box<RowStatement>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        before: Option<Columns>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        after: Option<Columns>,
    },
    /// The resource rejected a `select` or a `modify`.
    RowRejected {
        statement: Box<RowStatement>,
        /// `unmatched`, `not_found`, `exists`, `invalid`, `fenced` or `not_claimed`.
        outcome: Code,
        /// For `unmatched`: the first filter that is false.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        filter: Option<Filter>,
        /// For `fenced`: the high-water mark. For `not_claimed`: the latest claim's token.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        fence: Option<FencingToken>,
        /// For `invalid`: the response's `reason`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
        /// The unchanged row, if it exists.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        columns: Option<Columns>,
    },

    /// A request to an external store failed.
    StoreFailed {
        reason: String,
    },

    // ---- shard coordinator ---------------------------------------------------------
    /// The operation has a sequence number but is not applied yet (`atomic_apply` off).
    OperationNumbered {
        number: u64,
        summary: String,
    },
    OperationApplied {
        number: u64,
        /// The key that changed.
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
    /// A client's operation arrived out of order or twice.
    OperationMisplaced {
        client: Label,
        summary: String,
        /// The operation's `seq`.
        position: u64,
        expected: u64,
    },
    /// The shard rejected an operation with `wrong_epoch` or `sealed`.
    OperationRefused {
        outcome: Code,
        presented_epoch: u64,
        current_epoch: u64,
    },
    /// The shard started a job of `n` operations that take `each_ms` each.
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
    /// The participant voted yes and is in doubt until it learns the decision.
    Prepared {
        transaction: Name,
        leg: u64,
        delta: i64,
        /// The balance that is not reserved.
        available: i64,
        /// The grant under which the transfer runs.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        under: Option<Grant>,
    },
    /// The participant voted no.
    PrepareRefused {
        transaction: Name,
        leg: u64,
        delta: i64,
        reason: Code,
        available: i64,
        /// The grant under which the transfer runs.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        under: Option<Grant>,
    },
    HoldCommitted {
        transaction: Name,
        delta: i64,
        /// The resulting balance.
        balance: i64,
    },
    HoldAborted {
        transaction: Name,
        delta: i64,
        available: i64,
    },
    /// The participant stored a tombstone for an ABORT of an unknown transaction.
    TombstoneLeft {
        transaction: Name,
    },
    /// The participant rejected a decision: the hold is unknown, finished or from a later epoch.
    DecisionRefused {
        transaction: Name,
        decision: Decision,
        answer: Answer,
    },
    /// An in-doubt participant asked the coordinator for the decision.
    DecisionInquired {
        transaction: Name,
        in_doubt_ms: u64,
    },
    /// Three-phase commit: the participant received PRECOMMIT.
    Precommitted {
        transaction: Name,
    },
    /// Three-phase commit: the participant timed out and decided without the coordinator.
    DecidedAlone {
        transaction: Name,
        decision: Decision,
        /// Whether this or another participant had received PRECOMMIT.
        was_precommitted: bool,
    },
    /// Paxos Commit: a participant or a recovering coordinator started a ballot.
    BallotBegun {
        /// The transaction. Present only at a participant.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
    },
    /// A majority of the acceptors accepted this ballot's votes.
    OutcomeLearned {
        /// The transaction. Present only at a participant.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
        decision: Decision,
    },
    /// An operator made a heuristic decision.
    HoldResolved {
        transaction: Name,
        decision: Decision,
        reason: String,
    },
    /// A heuristic decision (`by_hand`) contradicts the coordinator's decision.
    MixedFound {
        /// The transaction. Present only at a participant.
        #[serde(skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        /// The participant. Present only at the coordinator.
        #[serde(skip_serializing_if = "Option::is_none")]
        account: Option<Name>,
        decision: Decision,
        #[serde(rename = "by_hand")]
        heuristic_decision: Decision,
    },

    // ---- transaction coordinator ---------------------------------------------------
    PreparingRecorded {
        legs: Vec<Leg>,
        fence: u64,
        /// The vote deadline. Absent if no alarm is set.
        #[serde(skip_serializing_if = "Option::is_none")]
        alarm_at_ms: Option<u64>,
    },
    VoteReceived {
        account: Name,
        vote: Vote,
        n_votes: u64,
        n_legs: u64,
    },
    /// Three-phase commit: all participants voted yes, and the coordinator logged PRECOMMIT.
    PrecommitRecorded {
        fence: u64,
    },
    /// The coordinator ignored a vote that it was not waiting for.
    VoteIgnored {
        account: Name,
        vote: Vote,
    },
    /// The coordinator logged its decision. This is the commit point.
    DecisionRecorded {
        decision: Decision,
        #[serde(skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
        fence: u64,
    },
    /// The coordinator responded to a client with `committed` or `aborted`.
    OutcomeTold {
        outcome: Code,
    },
    AckReceived {
        account: Name,
        decision: Decision,
        answer: Answer,
        n_acked: u64,
        n_legs: u64,
    },
    /// All participants have acknowledged the decision.
    TransactionDone {
        decision: Decision,
    },
    /// An alarm, an operator or a retry started recovery from the log.
    RecoveryStarted {
        phase: String,
        attempt: u64,
        fence: u64,
    },
    /// The coordinator answered an inquiry. `decision` is absent if there is none.
    InquiryAnswered {
        account: Name,
        #[serde(skip_serializing_if = "Option::is_none")]
        decision: Option<Decision>,
    },
    /// The coordinator rejected `run` with `conflict` or `refused`.
    RunRefused {
        outcome: Code,
        reason: String,
    },
    ResolveSent {
        account: Name,
        decision: Decision,
        reason: String,
    },
    /// An operator wrote off a permanently failed participant.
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
    /// The acceptor promised to reject lower ballots.
    BallotPromised {
        transaction: Name,
        ballot: u64,
    },
    /// The acceptor rejected a ballot because it had promised a higher one.
    BallotRefused {
        transaction: Name,
        ballot: u64,
        promised: u64,
    },
    /// The acceptor persisted these votes.
    VotesAccepted {
        transaction: Name,
        ballot: u64,
        votes: Votes,
    },

    // ---- lock server ---------------------------------------------------------------
    Locked {
        value: Label,
        ttl_ms: u64,
        /// The expiry time by the server's clock.
        expires_at_ms: u64,
    },
    LockRefused {
        value: Label,
        remaining_ms: u64,
    },
    Unlocked {
        /// The value of the released lock.
        value: Label,
        /// The value in the request.
        presented: Label,
    },
    UnlockRefused {
        presented: Label,
    },

    // ---- API server ----------------------------------------------------------------
    /// A candidate acquired, renewed or released a Kubernetes Lease.
    ElectionStored {
        /// The Lease's qualified name, such as `jobs` or `kube-system/jobs`.
        lease: String,
        /// The leader's full identity.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        holder: Option<String>,
        version: u64,
        /// The resource version at which this leader's term began.
        since: u64,
        /// The lease duration, which the leader measures on its own clock.
        lasts_ms: u64,
        /// The number of leader changes, as reported by the candidates.
        transitions: u64,
    },
    /// An update was rejected because it was not based on the stored version.
    ElectionRefused {
        lease: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        candidate: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        leader: Option<String>,
        presented: u64,
        current: u64,
        /// `conflict`, `exists` or `version_needed`.
        outcome: Code,
    },
    ElectionDeleted {
        lease: String,
    },

    // ---- provider ------------------------------------------------------------------
    /// A call, or the first confirmation of `draft`, had its effect.
    EffectPerformed {
        action: Label,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        amount: Option<i64>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        idempotency_key: Option<Label>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        draft: Option<u64>,
        /// How often this action has happened, including this time.
        count: u64,
        /// The sum of this action's amounts, including this one.
        total: i64,
        /// Whether the draft had been processing. The event then belongs to no request.
        #[serde(default, skip_serializing_if = "core::ops::Not::not")]
        is_settlement: bool,
    },
    /// The provider recognized the idempotency key or the draft, and repeated only its response.
    EffectReplayed {
        action: Label,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        amount: Option<i64>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        idempotency_key: Option<Label>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        draft: Option<u64>,
        /// The `count` of the first response.
        count: u64,
    },
    /// The provider rejected a request.
    EffectRefused {
        operation: Verb,
        /// `conflict`, `unknown`, `in_progress` or `full`.
        outcome: Code,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        action: Option<Label>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        amount: Option<i64>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        idempotency_key: Option<Label>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        draft: Option<u64>,
    },
    DraftCreated {
        draft: u64,
        action: Label,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        amount: Option<i64>,
    },
    /// The provider accepted a confirmation, and settles it 10 minutes later.
    DraftProcessing {
        draft: u64,
        settlement: Settlement,
    },
    /// A draft's processing ended without an effect, so it requires confirmation again.
    DraftFailed {
        draft: u64,
    },
    DraftRetrieved {
        draft: u64,
        status: DraftStatus,
    },
    EffectsCounted {
        action: Label,
        count: u64,
    },
    /// An idempotency key expired, 24 hours after its first use.
    KeyForgotten {
        idempotency_key: Label,
    },

    // ---- messages between objects --------------------------------------------------
    /// The sender added a message to its outbox, atomically with its state change.
    MessageSent {
        to: NodeId,
        operation: Verb,
        summary: String,
        /// The message's contents. Absent in logs from earlier releases.
        #[serde(default)]
        params: MessageParams,
        /// The message that this one responds to.
        #[serde(skip_serializing_if = "Option::is_none")]
        reply_to: Option<MessageId>,
    },
    /// The message is held for manual delivery. `number` is its ID in the sender's outbox.
    MessageHeld {
        to: NodeId,
        number: u64,
    },
    /// The network delayed the message.
    MessageDelayed {
        to: NodeId,
        delay_ms: u64,
    },
    /// The network dropped the message.
    MessageDropped {
        to: NodeId,
        number: u64,
    },
    /// The network duplicated the message. `number` is the duplicate's ID.
    MessageDuplicated {
        to: NodeId,
        number: u64,
    },
    /// An operator released a held message.
    MessageReleased {
        to: NodeId,
        number: u64,
    },
    /// Delivery failed and the sender was notified: `down`, `unreachable` or `crashed`.
    MessageFailed {
        to: NodeId,
        reason: Code,
    },
    /// The message arrived at this node.
    MessageDelivered {
        from: NodeId,
        operation: Verb,
    },
    DeliverySet {
        mode: DeliveryMode,
    },

    /// An injected fault affected a client's request to this object, or its response.
    CallDisturbed {
        operation: Verb,
        is_reply: bool,
        /// `down`, `unreachable`, `lost`, `delayed` or `doubled`.
        how: Code,
    },

    // ---- any object ----------------------------------------------------------------
    /// The object cannot handle the request safely because it lost its storage.
    LossNoticed {
        n_losses: u64,
        /// The requested operation, such as `claim` or `apply`.
        operation: Verb,
        /// The lease named in the request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lease: Option<Label>,
    },
    /// The object will crash when it reaches this crash point.
    CrashArmed {
        at: CrashPoint,
        stays_down: bool,
    },
    Crashed {
        at: CrashPoint,
        stays_down: bool,
        incarnation: u64,
        /// Present if the crash also erased the object's storage.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        storage: Option<Storage>,
    },
    Restarted {
        incarnation: u64,
    },
    RulesChanged {
        /// All rules, with their new values.
        rules: Vec<(String, RuleValue)>,
        /// The names of the rules that changed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        changed: Option<Vec<String>>,
    },
    ClockSet {
        offset_ms: i64,
    },
    FaultsSet {
        faults: Vec<String>,
        /// The active faults as structured data. Absent in logs from earlier releases.
        #[serde(default)]
        in_force: Vec<Fault>,
    },
    AlarmSuppressed,
    AlarmResumed,
    /// The alarm fired. `forced` is true if it was fired manually.
    AlarmFired {
        forced: bool,
    },

    // ---- the lab -------------------------------------------------------------------
    LabCreated,
    ObjectAdded {
        object_kind: ObjectKind,
        name: String,
    },
    /// The script states a rule about its stored values.
    RuleStated {
        rule: StatedRule,
    },
    /// The script names the values of a key, in every object.
    ValuesNamed {
        key: Label,
        /// The names of 0, 1 and so on. A key without a value counts as the first.
        names: Vec<Label>,
    },
    /// The script's last step has finished. It is logged only if a rule applies at the end.
    RunEnded,
    /// An annotation, such as a comment or the start of a lesson step.
    Noted(Note),
}

impl TraceKind {
    /// The value of `kind` in the log, such as `lease_granted`.
    pub fn tag(&self) -> &'static str {
        self.into()
    }

    /// Whether a resource or a shard changed a value, or a provider performed an effect.
    pub fn is_update(&self) -> bool {
        matches!(
            self,
            Self::WriteApplied { .. }
                | Self::RowModified { .. }
                | Self::OperationApplied { .. }
                | Self::EffectPerformed { .. }
        )
    }

    /// Whether a draft's processing ended, with or without an effect.
    pub const fn is_settlement(&self) -> bool {
        matches!(self, Self::DraftFailed { .. } | Self::EffectPerformed { is_settlement: true, .. })
    }

    /// The request behind an event about a row; `None` for any other event.
    pub fn row_statement(&self) -> Option<&RowStatement> {
        match self {
            Self::RowSelected { statement, .. }
            | Self::RowModified { statement, .. }
            | Self::RowRejected { statement, .. } => Some(statement),
            _ => None,
        }
    }

    /// The columns that a `RowModified` event has stored, with their new values. `None` for a
    /// delete, and for any other event.
    pub fn stored_columns(&self) -> Option<Columns> {
        let Self::RowModified { statement, after, .. } = self else { return None };
        let (named, mut after) = (statement.change.as_ref()?.operands(), after.clone()?);
        after.retain(|name, _| named.iter().any(|(own, _)| *own == name));
        Some(after)
    }

    /// The parameters of a `RequestSent` event; `None` for any other event.
    pub fn request_params(&self) -> Option<&RequestParams> {
        if let Self::RequestSent { params, .. } = self { Some(params) } else { None }
    }

    /// The contents of a `MessageSent` event's message; `None` for any other event.
    pub const fn message_params(&self) -> Option<&MessageParams> {
        if let Self::MessageSent { params, .. } = self { Some(params) } else { None }
    }

    /// The active faults after a `FaultsSet` event; `None` for any other event.
    pub fn faults_in_force(&self) -> Option<&[Fault]> {
        if let Self::FaultsSet { in_force, .. } = self { Some(in_force) } else { None }
    }
}
