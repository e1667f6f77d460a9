//! Every kind of object and everything that can be asked of one, in one list. The API, the
//! scripts, the simulator and the page go by it.

use serde::de::DeserializeSeed;
use serde::{Deserialize, Deserializer, Serialize};

use crate::apiserver::name_problem;
use crate::apiserver::{
    ApiServer, ApiserverInput, ApiserverReply, DeleteLease, GetLease, ListLeases, PutLease,
};
use crate::event::{Asked, TraceKind};
use crate::fence::{Claim, FenceInput, FenceReply, FencedResource, Read, Write};
use crate::ids::{Name, NodeId, ObjectKind, VoteWithinMs};
use crate::lease::{
    Acquire, ForceRelease, LeaseAuthority, LeaseInput, LeaseReply, Leave, Release, Renew,
};
use crate::machine::Machine;
use crate::rules::{BadRule, Preset, RuleValue, Rules, RulesUpdate};
use crate::server::{Lock, LockServer, ServerInput, Unlock};
use crate::shard::{Apply, KeyedWork, Open, Seal, ShardCoordinator, ShardInput, ShardReply, Work};
use crate::table::{Rows, TableSchema, Tabled};
use crate::transaction::acceptor::{Acceptor, AcceptorInput, ReadVotes};
use crate::transaction::account::{Account, AccountInput, AccountReply, OpenAccount, ResolveHold};
use crate::transaction::coordinator::{
    ForgetTxn, Recover, ResolveLeg, Run, TxnCoordinator, TxnInput, TxnReply, WriteOff,
};
use crate::transaction::{Acceptors, REASON_LENGTH_MAX};

/// A machine that others can reach: what is asked of it, what it answers and what it has stored
/// travel as types that every kind shares.
pub trait Addressed: Machine {
    /// The input that a request stands for; `None` when it is for another kind.
    fn input(request: Request) -> Option<Self::Input>;
    /// The reply as it travels.
    fn reply(reply: Self::Reply) -> Reply;
    /// The record as the log shows it.
    fn traced(record: &Self::Record) -> ObjectRecord;
    /// The record that the log shows, if it is one of this machine.
    fn record_of(traced: &ObjectRecord) -> Option<&Self::Record>;
}

/// Makes of the list below what travels. An operation is `Name(Body) = "the last word of its
/// path" => the input that it is to the machine`.
///
/// `; or Body => input` adds a second body with more fields, because a new field in a released
/// struct would break its users. The operation is parsed as that body, then converted with `From`.
macro_rules! objects {
    ($($(#[$note:meta])* $kind:ident: $machine:ident {
        $($operation:ident($body:ident) = $word:literal => $input:expr
            $(; or $extended:ident => $extended_input:expr)?,)+
    })+) => {
        /// One request to an object: `POST /api/labs/{lab}/{kind}s/{name}/{operation}`.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
        #[serde(untagged)]
        pub enum Request {
            $($(#[doc = concat!("`", $word, "`, to `", stringify!($machine), "`.")]
            $operation($body),)+)+
            $($($(#[doc = concat!("`", $word, "`, with its optional fields.")]
            $extended($extended),)?)+)+
        }

        /// What a request asks for, without its particulars.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Operation {
            $($(#[doc = concat!("`", $word, "`, of `", stringify!($machine), "`.")]
            $operation,)+)+
        }

        impl Request {
            /// What it asks for.
            pub const fn operation(&self) -> Operation {
                match self {
                    $($(Self::$operation(_) => Operation::$operation,)+)+
                    $($($(Self::$extended(_) => Operation::$operation,)?)+)+
                }
            }
        }

        impl Operation {
            /// Every operation, by the kind of object that knows it.
            pub const ALL: &[Self] = &[$($(Self::$operation,)+)+];

            /// The kind of object that knows it.
            pub const fn kind(self) -> ObjectKind {
                match self {
                    $($(Self::$operation => ObjectKind::$kind,)+)+
                }
            }

            /// The last word of its path.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $($(Self::$operation => $word,)+)+
                }
            }
        }

        #[cfg(feature = "schema")]
        impl Operation {
            /// What its body and its reply look like.
            pub(crate) fn schemas(
                self,
                generator: &mut schemars::SchemaGenerator,
            ) -> (schemars::Schema, schemars::Schema) {
                let body = match self {
                    $($($(_ if self == Self::$operation => generator.subschema_for::<$extended>(),)?)+)+
                    $($(Self::$operation => generator.subschema_for::<$body>(),)+)+
                };
                let reply = match self.kind() {
                    $(ObjectKind::$kind => generator.subschema_for::<<$machine as Machine>::Reply>(),)+
                };
                (body, reply)
            }
        }

        /// Reads the request that a body stands for.
        impl<'de> DeserializeSeed<'de> for Operation {
            type Value = Request;

            fn deserialize<D: Deserializer<'de>>(self, body: D) -> Result<Request, D::Error> {
                Ok(match self {
                    $($($(_ if self == Self::$operation => $extended::deserialize(body)?.into(),)?)+)+
                    $($(Self::$operation => Request::$operation($body::deserialize(body)?),)+)+
                })
            }
        }

        /// One reply of an object.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
        #[serde(untagged)]
        pub enum Reply {
            $(#[doc = concat!("From `", stringify!($machine), "`.")]
            $kind(<$machine as Machine>::Reply),)+
        }

        impl Reply {
            /// The tag of its JSON body.
            pub fn outcome(&self) -> &'static str {
                match self {
                    $(Self::$kind(reply) => reply.into(),)+
                }
            }
        }

        /// The persisted state of a Durable Object.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub enum ObjectRecord {
            $($(#[$note])*
            #[doc = concat!("The record of `", stringify!($machine), "`.")]
            $kind(<$machine as Machine>::Record),)+
        }

        impl ObjectRecord {
            /// Its rows, by the table that they are stored in.
            pub fn tables(&self) -> Vec<(&'static TableSchema, Rows)> {
                match self {
                    $(Self::$kind(record) => tables(record),)+
                }
            }

            /// The record of an object of the same kind that these rows hold.
            pub(crate) fn of_same_kind(&self, rows: &[Rows]) -> Self {
                match self {
                    $(Self::$kind(_) => {
                        Self::$kind(<$machine as Machine>::Record::from_rows(rows).unwrap_or_default())
                    })+
                }
            }
        }

        $(impl Addressed for $machine {
            fn input(request: Request) -> Option<Self::Input> {
                match request {
                    $(Request::$operation(body) => {
                        let input: fn($body) -> Self::Input = $input;
                        Some(input(body))
                    })+
                    $($(Request::$extended(body) => Some($extended_input(body)),)?)+
                    _ => None,
                }
            }

            fn reply(reply: Self::Reply) -> Reply {
                Reply::$kind(reply)
            }

            fn traced(record: &Self::Record) -> ObjectRecord {
                ObjectRecord::$kind(record.clone())
            }

            fn record_of(traced: &ObjectRecord) -> Option<&Self::Record> {
                if let ObjectRecord::$kind(record) = traced { Some(record) } else { None }
            }
        })+
    };
}

objects! {
    Lease: LeaseAuthority {
        Acquire(Acquire) = "acquire" => LeaseInput::Acquire,
        Renew(Renew) = "renew" => LeaseInput::Renew,
        Leave(Leave) = "leave" => LeaseInput::Leave,
        Release(Release) = "release" => LeaseInput::Release,
        ForceRelease(ForceRelease) = "force-release" => LeaseInput::ForceRelease,
    }
    Resource: FencedResource {
        Claim(Claim) = "claim" => FenceInput::Claim,
        Write(Write) = "write" => FenceInput::Write,
        Read(Read) = "read" => FenceInput::Read,
    }
    Shard: ShardCoordinator {
        Apply(Apply) = "apply" => ShardInput::Apply,
        Work(Work) = "work" => ShardInput::Work; or KeyedWork => ShardInput::KeyedWork,
        Seal(Seal) = "seal" => ShardInput::Seal,
        Open(Open) = "open" => ShardInput::Open,
    }
    Account: Account {
        OpenAccount(OpenAccount) = "open" => AccountInput::Open,
        ClaimAccount(Claim) = "claim" => AccountInput::Claim,
        ResolveHold(ResolveHold) = "resolve" => AccountInput::Resolve,
    }
    Transaction: TxnCoordinator {
        Run(Run) = "run" => TxnInput::Run,
        Recover(Recover) = "recover" => |_| TxnInput::Recover,
        ResolveLeg(ResolveLeg) = "resolve" => TxnInput::Resolve,
        WriteOff(WriteOff) = "write-off" => TxnInput::WriteOff,
        Forget(ForgetTxn) = "forget" => |_| TxnInput::Forget,
    }
    Server: LockServer {
        Lock(Lock) = "lock" => ServerInput::Lock,
        Unlock(Unlock) = "unlock" => ServerInput::Unlock,
    }
    Acceptor: Acceptor {
        ReadVotes(ReadVotes) = "votes" => AcceptorInput::Read,
    }
    Apiserver: ApiServer {
        GetLease(GetLease) = "get" => ApiserverInput::Get,
        ListLeases(ListLeases) = "list" => ApiserverInput::List,
        PutLease(PutLease) = "put" => ApiserverInput::Put,
        DeleteLease(DeleteLease) = "delete" => ApiserverInput::Delete,
    }
}

/// Does something with the machine of a kind: `with_machine!(kind, M => M::tick())`.
macro_rules! with_machine {
    ($kind:expr, $machine:ident => $body:expr) => {
        match $kind {
            $crate::ids::ObjectKind::Lease => {
                type $machine = $crate::lease::LeaseAuthority;
                $body
            }
            $crate::ids::ObjectKind::Resource => {
                type $machine = $crate::fence::FencedResource;
                $body
            }
            $crate::ids::ObjectKind::Shard => {
                type $machine = $crate::shard::ShardCoordinator;
                $body
            }
            $crate::ids::ObjectKind::Account => {
                type $machine = $crate::transaction::account::Account;
                $body
            }
            $crate::ids::ObjectKind::Transaction => {
                type $machine = $crate::transaction::coordinator::TxnCoordinator;
                $body
            }
            $crate::ids::ObjectKind::Server => {
                type $machine = $crate::server::LockServer;
                $body
            }
            $crate::ids::ObjectKind::Acceptor => {
                type $machine = $crate::transaction::acceptor::Acceptor;
                $body
            }
            $crate::ids::ObjectKind::Apiserver => {
                type $machine = $crate::apiserver::ApiServer;
                $body
            }
        }
    };
}
pub(crate) use with_machine;

fn tables<R: Tabled>(record: &R) -> Vec<(&'static TableSchema, Rows)> {
    R::SCHEMA.iter().zip(record.to_rows()).collect()
}

/// The rules that a new object of a kind starts with.
pub fn rules(kind: ObjectKind, preset: Preset) -> Vec<(&'static str, RuleValue)> {
    with_machine!(kind, M => <M as Machine>::Rules::of(preset).entries())
}

/// Whether time alone can make an object of this kind do something.
pub fn has_alarm(kind: ObjectKind) -> bool {
    with_machine!(kind, M => M::HAS_ALARM)
}

/// Whether an object of a kind has the rules that a change names.
///
/// # Errors
/// When it has not; the error names those that it has.
pub fn check_rules(kind: ObjectKind, update: &RulesUpdate) -> Result<(), BadRule> {
    with_machine!(kind, M => <M as Machine>::Rules::repaired().updated(update).map(|_| ()))
}

impl Operation {
    /// The operation of a kind with this word.
    pub fn find(kind: ObjectKind, word: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|one| one.kind() == kind && one.as_str() == word)
    }
}

/// How long a caller waits who names no time, in ms.
const PATIENCE_MS: u64 = 15_000;

impl From<KeyedWork> for Request {
    fn from(work: KeyedWork) -> Self {
        match work {
            KeyedWork { key, n, each_ms, op_id: None } => Self::Work(Work { key, n, each_ms }),
            work => Self::KeyedWork(work),
        }
    }
}

impl Request {
    /// The kind of object that it is for.
    pub const fn kind(&self) -> ObjectKind {
        self.operation().kind()
    }

    /// Returns an error message if the fields are invalid in combination. A field that would be
    /// silently ignored is an error.
    pub fn problem(&self) -> Option<String> {
        if let Some(problem) = self.names().into_iter().find_map(Name::problem) {
            return Some(problem);
        }
        let problem = match self {
            Self::GetLease(GetLease { namespace, name })
            | Self::PutLease(PutLease { namespace, name, .. })
            | Self::DeleteLease(DeleteLease { namespace, name, .. }) => {
                return [namespace, name].into_iter().find_map(|name| name_problem(name));
            }
            Self::Acquire(Acquire { wait_ms: Some(_), request_id: None, .. }) => {
                "`wait_ms` needs `request_id`: you poll for the outcome with that ID"
            }
            Self::ForceRelease(ForceRelease { reason, .. }) => {
                let length = reason.chars().count();
                return (!(1..=REASON_LENGTH_MAX).contains(&length)).then(|| {
                    format!("`reason` has {length} characters: use 1 to {REASON_LENGTH_MAX}")
                });
            }
            Self::Claim(claim) | Self::ClaimAccount(claim) if claim.token.get() == 0 => {
                "`token` is 0, which is never granted: use the token of your grant"
            }
            Self::Apply(Apply { client: None, seq: Some(_), .. }) => {
                "`seq` needs `client`: sequence numbers are per client"
            }
            Self::Apply(Apply { client: Some(_), seq: None, .. }) => {
                "`client` needs `seq`: add the operation's sequence number"
            }
            Self::Run(Run { lease: Some(_), token: None, .. }) => {
                "`lease` needs `token`: add the fencing token of your grant"
            }
            Self::Run(Run { token: Some(_), lease: None, .. }) => {
                "`token` needs `lease`: name the lease that issued the token"
            }
            Self::Run(Run { token: Some(token), .. }) if token.get() == 0 => {
                "`token` is 0, which is never granted: use the token of your grant"
            }
            Self::Run(Run { three_phase: true, acceptors: Some(_), .. }) => {
                "`three_phase` and `acceptors` select different protocols: remove one of them"
            }
            Self::Read(Read { token: Some(_), lease: None, .. }) => {
                "`token` needs `lease`: name the lease that issued the token"
            }
            Self::Read(Read { lease: Some(_), token: None, .. }) => {
                "`lease` needs `token`: add the fencing token of your grant"
            }
            _ => return None,
        };
        Some(problem.to_owned())
    }

    /// The names of other objects in it.
    fn names(&self) -> Vec<&Name> {
        match self {
            Self::Claim(claim) | Self::ClaimAccount(claim) => vec![&claim.lease],
            Self::Write(write) => vec![&write.lease],
            Self::Read(read) => read.lease.iter().collect(),
            Self::Run(run) => {
                let accounts = run.legs.as_slice().iter().map(|leg| &leg.account);
                let acceptors = run.acceptors.as_ref().map_or(&[][..], Acceptors::as_slice);
                accounts.chain(acceptors).chain(&run.lease).collect()
            }
            _ => Vec::new(),
        }
    }

    /// How long its caller waits for an answer that only a later event brings, in ms. Whoever
    /// gives votes ten minutes has to wait as long for what comes of them.
    pub fn patience_ms(&self) -> u64 {
        let within_ms = match self {
            Self::Run(run) => run.vote_within_ms.map_or(0, VoteWithinMs::get),
            _ => 0,
        };
        PATIENCE_MS.max(within_ms + PATIENCE_MS / 3)
    }

    /// What the log says when a client sends this.
    pub fn sent_to(&self, to: NodeId) -> TraceKind {
        TraceKind::RequestSent {
            to,
            operation: self.operation().as_str().to_owned(),
            summary: self.summary(),
            asked: Some(self.asked()),
        }
    }

    /// What it is about, for pictures and explanations.
    fn asked(&self) -> Asked {
        let nothing = Asked::default();
        match self {
            Self::Renew(Renew { token, .. })
            | Self::Release(Release { token })
            | Self::ForceRelease(ForceRelease { token, .. })
            | Self::Claim(Claim { token, .. })
            | Self::ClaimAccount(Claim { token, .. }) => Asked { token: Some(*token), ..nothing },
            Self::Write(Write { token, key, .. }) => {
                Asked { token: Some(*token), key: Some(key.clone()), ..nothing }
            }
            Self::Read(Read { token, key, .. }) => {
                Asked { token: *token, key: Some(key.clone()), ..nothing }
            }
            Self::Apply(apply) => Asked { op: Some(apply.op.clone()), ..nothing },
            Self::Run(run) => Asked { legs: Some(run.legs.clone()), ..nothing },
            _ => nothing,
        }
    }

    /// The label in the diagram: `write balance = 95 · token 33`.
    pub fn summary(&self) -> String {
        match self {
            Self::Acquire(acquire) => format!("acquire for {}", acquire.ttl_ms.in_words()),
            Self::Renew(renew) => format!("renew token {}", renew.token),
            Self::Leave(_) => "leave the queue".to_owned(),
            Self::Release(release) => format!("release token {}", release.token),
            Self::ForceRelease(force) => format!("force release of token {}", force.token),
            Self::Claim(claim) | Self::ClaimAccount(claim) => {
                format!("claim · token {}", claim.token)
            }
            Self::Write(write) => {
                format!("write {} = {} · token {}", write.key, write.value, write.token)
            }
            Self::Read(read) => match read.token {
                Some(token) => format!("read {} · token {token}", read.key),
                None => format!("read {}", read.key),
            },
            Self::Apply(apply) => apply.op.summary(),
            Self::Work(Work { n, each_ms, .. }) | Self::KeyedWork(KeyedWork { n, each_ms, .. }) => {
                format!("{n} operations of {each_ms} ms")
            }
            Self::Seal(seal) => format!("seal for epoch {}", seal.map_epoch),
            Self::Open(open) => format!("open for epoch {}", open.map_epoch),
            Self::OpenAccount(open) => format!("open with ${}", open.balance),
            Self::ResolveHold(resolve) => {
                format!("{} {} manually", resolve.decision, resolve.transaction)
            }
            Self::Run(run) => {
                let legs = run.legs.as_slice().iter();
                let legs: Vec<_> =
                    legs.map(|leg| format!("{} {:+}", leg.account, leg.delta.get())).collect();
                format!("run {}", legs.join(", "))
            }
            Self::WriteOff(write_off) => format!("write off {}", write_off.account),
            Self::Recover(_) => "recover".to_owned(),
            Self::ResolveLeg(resolve) => {
                format!("{} {} manually", resolve.decision, resolve.account)
            }
            Self::Forget(_) => "forget".to_owned(),
            Self::Lock(lock) => format!("lock as {} for {}", lock.value, lock.ttl_ms.in_words()),
            Self::Unlock(unlock) => format!("unlock as {}", unlock.value),
            Self::ReadVotes(read) => format!("votes of {}", read.transaction),
            Self::GetLease(get) => format!("get {}", get.name),
            Self::ListLeases(_) => "list".to_owned(),
            Self::PutLease(put) => {
                let holder = put.spec.holder_identity.as_deref().unwrap_or_default();
                format!("put {}: {holder}", put.name)
            }
            Self::DeleteLease(delete) => format!("delete {}", delete.name),
        }
    }
}

impl Reply {
    /// Reads the reply of an object of this kind.
    ///
    /// # Errors
    /// When it is none.
    pub fn read(kind: ObjectKind, text: &str) -> serde_json::Result<Self> {
        with_machine!(kind, M => crate::json::from_str(text).map(M::reply))
    }

    /// The label in the diagram: `granted · token 34`.
    pub fn summary(&self) -> String {
        match self {
            Self::Lease(LeaseReply::Granted { token, .. }) => format!("granted · token {token}"),
            Self::Lease(LeaseReply::Refused { holder, lock_delay: true, .. }) => {
                format!("refused · lock delay after {holder}")
            }
            Self::Lease(LeaseReply::Refused { holder, .. }) => {
                format!("refused · held by {holder}")
            }
            Self::Lease(LeaseReply::Queued { position }) => format!("queued · position {position}"),
            Self::Lease(
                LeaseReply::Lost { current_token } | LeaseReply::NotHolder { current_token },
            ) => format!("{} · token is {current_token}", self.outcome().replace('_', " ")),
            Self::Resource(FenceReply::Claimed { token })
            | Self::Account(AccountReply::Claimed { token }) => format!("claimed · token {token}"),
            Self::Resource(FenceReply::Fenced { presented, high_water_mark })
            | Self::Account(AccountReply::Fenced { presented, high_water_mark }) => {
                format!("fenced · token {presented}, mark {high_water_mark}")
            }
            Self::Resource(FenceReply::Value { value, .. }) => {
                value.map_or("no value yet".to_owned(), |value| format!("value {value}"))
            }
            Self::Shard(ShardReply::Applied { seq, .. } | ShardReply::Duplicate { seq, .. }) => {
                format!("{} · seq {seq}", self.outcome())
            }
            Self::Apiserver(
                ApiserverReply::Found { lease } | ApiserverReply::Stored { lease, .. },
            ) => {
                let holder = lease.holder().unwrap_or("no leader");
                format!("{} · {holder}, version {}", self.outcome(), lease.version)
            }
            Self::Apiserver(ApiserverReply::Conflict { current }) => {
                format!("conflict · version is {current}")
            }
            Self::Shard(ShardReply::Queued { n_before }) => format!("queued · {n_before} ahead"),
            Self::Shard(ShardReply::OutOfRange { value, .. }) => {
                format!("out of range · value stays {value}")
            }
            Self::Account(
                AccountReply::Opened { balance }
                | AccountReply::Already { balance }
                | AccountReply::Resolved { balance },
            ) => {
                let sign = if *balance < 0 { "-" } else { "" };
                format!("{} · balance {sign}${}", self.outcome(), balance.unsigned_abs())
            }
            Self::Transaction(
                TxnReply::Committed { mixed, .. } | TxnReply::Aborted { mixed, .. },
            ) if !mixed.is_empty() => {
                let names: Vec<_> = mixed.iter().map(Name::as_str).collect();
                format!("{} · except at {}", self.outcome(), names.join(", "))
            }
            Self::Transaction(TxnReply::Aborted { reason, .. }) => {
                format!("aborted · {}", reason.replace('_', " "))
            }
            Self::Transaction(TxnReply::Committed { n_pending, .. }) if *n_pending > 0 => {
                let plural = if *n_pending == 1 { "" } else { "s" };
                format!("committed · {n_pending} ACK{plural} pending")
            }
            _ => self.outcome().replace('_', " "),
        }
    }
}

#[cfg(test)]
mod tests;
