//! The registry of object kinds and their operations, shared by the HTTP API, scripts, the
//! simulator and the front end.

use serde::de::DeserializeSeed;
use serde::{Deserialize, Deserializer, Serialize};

pub use crate::advice::{ResponderState, detail};
use crate::apiserver::{
    ApiServer, ApiserverInput, ApiserverReply, DeleteLease, GetLease, ListLeases, PutLease,
    name_error,
};
use crate::cache::{Cache, CacheInput, CacheKey, DeleteKey, ExpireKey, SetKey};
use crate::database::{
    Begin, CreateTables, Database, DatabaseInput, Disconnect, EndTransaction, Execute,
};
use crate::fence::{Claim, FenceInput, FencedResource, Modify, Read, Select, Write};
use crate::ids::{FencingToken, Name, NodeId, ObjectKind, VoteWithinMs};
use crate::lease::{Acquire, ForceRelease, LeaseAuthority, LeaseInput, Leave, Release, Renew};
use crate::machine::Machine;
use crate::provider::{
    ConfirmDraft, CountEffects, CreateDraft, Provider, ProviderCall, ProviderInput, RetrieveDraft,
};
use crate::rules::{BadRule, Preset, RuleValue, Rules, RulesUpdate};
use crate::server::{Lock, LockServer, ServerInput, Unlock};
use crate::shard::{Apply, Open, Seal, ShardCoordinator, ShardInput, Work};
use crate::table::{Rows, TableSchema, Tabled};
use crate::trace::{Code, TraceKind};
use crate::transaction::acceptor::{Acceptor, AcceptorInput, ReadVotes};
use crate::transaction::account::{
    Account, AccountInput, EndHold, OpenAccount, PrepareHold, ResolveHold,
};
use crate::transaction::coordinator::{
    ForgetTxn, Recover, ResolveLeg, Run, TxnCoordinator, TxnInput, WriteOff,
};
use crate::transaction::{Acceptors, Decision, REASON_LENGTH_MAX};

mod summary;
#[cfg(test)]
mod tests;

/// Converts a state machine's own types to and from the wire types that all kinds share:
/// [`Request`], [`Reply`] and [`ObjectRecord`].
pub trait ObjectType: Machine {
    /// Converts a request to an input; `None` if the request is for another kind of object.
    fn input(request: Request) -> Option<Self::Input>;
    /// Wraps a response in the shared wire type.
    fn reply(reply: Self::Reply) -> Reply;
    /// Wraps a record for the event log.
    fn to_object_record(record: &Self::Record) -> ObjectRecord;
    /// Unwraps a logged record; `None` if it belongs to another kind of object.
    fn record_of(record: &ObjectRecord) -> Option<&Self::Record>;
}

/// Generates the shared wire types from the list below. An operation is written as
/// `Name(Body) = "last path segment" => state machine input`.
macro_rules! objects {
    ($($(#[$note:meta])* $kind:ident: $machine:ident {
        $($operation:ident($body:ident) = $word:literal => $input:expr,)+
    })+) => {
        /// One request to an object: `POST /api/labs/{lab}/{kind}s/{name}/{operation}`.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
        #[serde(untagged)]
        pub enum Request {
            $($(#[doc = concat!("`", $word, "`, to `", stringify!($machine), "`.")]
            $operation($body),)+)+
        }

        /// The type of a request, without its body.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Operation {
            $($(#[doc = concat!("`", $word, "`, of `", stringify!($machine), "`.")]
            $operation,)+)+
        }

        impl Request {
            /// The request's operation.
            pub const fn operation(&self) -> Operation {
                match self {
                    $($(Self::$operation(_) => Operation::$operation,)+)+
                }
            }
        }

        impl Operation {
            /// Every operation, grouped by kind of object.
            pub const ALL: &[Self] = &[$($(Self::$operation,)+)+];

            /// The kind of object that handles this operation.
            pub const fn kind(self) -> ObjectKind {
                match self {
                    $($(Self::$operation => ObjectKind::$kind,)+)+
                }
            }

            /// The last segment of the operation's path.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $($(Self::$operation => $word,)+)+
                }
            }
        }

        #[cfg(feature = "schema")]
        impl Operation {
            /// The JSON Schemas of the request and response bodies.
            pub fn schemas(
                self,
                generator: &mut schemars::SchemaGenerator,
            ) -> (schemars::Schema, schemars::Schema) {
                let body = match self {
                    $($(Self::$operation => generator.subschema_for::<$body>(),)+)+
                };
                let reply = match self.kind() {
                    $(ObjectKind::$kind => generator.subschema_for::<<$machine as Machine>::Reply>(),)+
                };
                (body, reply)
            }
        }

        /// Deserializes a body as a request for this operation.
        impl<'de> DeserializeSeed<'de> for Operation {
            type Value = Request;

            fn deserialize<D: Deserializer<'de>>(self, body: D) -> Result<Request, D::Error> {
                Ok(match self {
                    $($(Self::$operation => Request::$operation($body::deserialize(body)?),)+)+
                })
            }
        }

        /// A response from any kind of object.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
        #[serde(untagged)]
        pub enum Reply {
            $(#[doc = concat!("From `", stringify!($machine), "`.")]
            $kind(<$machine as Machine>::Reply),)+
        }

        impl Reply {
            /// The `outcome` field of the JSON body.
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
            /// The record's rows, by table.
            pub fn tables(&self) -> Vec<(&'static TableSchema, Rows)> {
                match self {
                    $(Self::$kind(record) => tables(record),)+
                }
            }

            /// Builds a record of the same kind as this one from `rows`.
            pub(crate) fn with_rows(&self, rows: &[Rows]) -> Self {
                match self {
                    $(Self::$kind(_) => {
                        Self::$kind(<$machine as Machine>::Record::from_rows(rows).unwrap_or_default())
                    })+
                }
            }
        }

        $(impl ObjectType for $machine {
            fn input(request: Request) -> Option<Self::Input> {
                match request {
                    $(Request::$operation(body) => {
                        let input: fn($body) -> Self::Input = $input;
                        Some(input(body))
                    })+
                    _ => None,
                }
            }

            fn reply(reply: Self::Reply) -> Reply {
                Reply::$kind(reply)
            }

            fn to_object_record(record: &Self::Record) -> ObjectRecord {
                ObjectRecord::$kind(record.clone())
            }

            fn record_of(record: &ObjectRecord) -> Option<&Self::Record> {
                if let ObjectRecord::$kind(record) = record { Some(record) } else { None }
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
        Select(Select) = "select" => FenceInput::Select,
        Modify(Modify) = "modify" => FenceInput::Modify,
    }
    Shard: ShardCoordinator {
        Apply(Apply) = "apply" => ShardInput::Apply,
        Work(Work) = "work" => ShardInput::Work,
        Seal(Seal) = "seal" => ShardInput::Seal,
        Open(Open) = "open" => ShardInput::Open,
    }
    Account: Account {
        OpenAccount(OpenAccount) = "open" => AccountInput::Open,
        ClaimAccount(Claim) = "claim" => AccountInput::Claim,
        ResolveHold(ResolveHold) = "resolve" => AccountInput::Resolve,
        PrepareHold(PrepareHold) = "prepare" => AccountInput::Prepare,
        CommitHold(EndHold) = "commit" => |end| AccountInput::Decide(end, Decision::Commit),
        AbortHold(EndHold) = "abort" => |end| AccountInput::Decide(end, Decision::Abort),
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
    Provider: Provider {
        Call(ProviderCall) = "call" => ProviderInput::Call,
        CreateDraft(CreateDraft) = "create" => ProviderInput::Create,
        ConfirmDraft(ConfirmDraft) = "confirm" => ProviderInput::Confirm,
        RetrieveDraft(RetrieveDraft) = "retrieve" => ProviderInput::Retrieve,
        CountEffects(CountEffects) = "count" => ProviderInput::Count,
    }
    Database: Database {
        CreateTables(CreateTables) = "create" => DatabaseInput::Create,
        Begin(Begin) = "begin" => DatabaseInput::Begin,
        Query(Execute) = "query" => DatabaseInput::Execute,
        Execute(Execute) = "execute" => DatabaseInput::Execute,
        Commit(EndTransaction) = "commit" => DatabaseInput::Commit,
        Rollback(EndTransaction) = "rollback" => DatabaseInput::Rollback,
        Disconnect(Disconnect) = "disconnect" => DatabaseInput::Disconnect,
    }
    Cache: Cache {
        GetKey(CacheKey) = "get" => CacheInput::Get,
        SetKey(SetKey) = "set" => CacheInput::Set,
        DeleteKey(DeleteKey) = "del" => CacheInput::Delete,
        IncrementKey(CacheKey) = "incr" => CacheInput::Increment,
        ExpireKey(ExpireKey) = "expire" => CacheInput::Expire,
        EvictKey(CacheKey) = "evict" => CacheInput::Evict,
    }
}

/// Evaluates an expression for a kind's state machine type: `with_machine!(kind, M => M::tick())`.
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
            $crate::ids::ObjectKind::Provider => {
                type $machine = $crate::provider::Provider;
                $body
            }
            $crate::ids::ObjectKind::Database => {
                type $machine = $crate::database::Database;
                $body
            }
            $crate::ids::ObjectKind::Cache => {
                type $machine = $crate::cache::Cache;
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

/// Whether this kind of object sets an alarm for its deadlines.
pub fn has_alarm(kind: ObjectKind) -> bool {
    with_machine!(kind, M => M::HAS_ALARM)
}

/// Validates a rule update for this kind of object.
///
/// # Errors
/// Fails on an unknown rule or an invalid value. The error lists the valid ones.
pub fn check_rules(kind: ObjectKind, update: &RulesUpdate) -> Result<(), BadRule> {
    with_machine!(kind, M => <M as Machine>::Rules::repaired().updated(update).map(|_| ()))
}

impl Operation {
    /// Looks up an operation by kind of object and path segment.
    pub fn find(kind: ObjectKind, name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|op| op.kind() == kind && op.as_str() == name)
    }
}

/// The minimum time that a caller waits for a response, in ms.
const RESPONSE_TIMEOUT_MS: u64 = 15_000;

impl Request {
    /// The kind of object that handles this request.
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
                return [namespace, name].into_iter().find_map(|name| name_error(name));
            }
            Self::Acquire(Acquire { wait_ms: Some(_), request_id: None, .. }) => {
                "`wait_ms` needs `request_id`: you poll for the outcome with that ID"
            }
            Self::Write(Write { operation: Some(_), write_id: None, .. }) => {
                "`operation` needs `write_id`: add the write's idempotency key"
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
            Self::Read(Read { token: Some(_), lease: None, .. })
            | Self::Select(Select { token: Some(_), lease: None })
            | Self::Modify(Modify { token: Some(_), lease: None, .. }) => {
                "`token` needs `lease`: name the lease that issued the token"
            }
            Self::Read(Read { lease: Some(_), token: None, .. })
            | Self::Select(Select { lease: Some(_), token: None })
            | Self::Modify(Modify { lease: Some(_), token: None, .. }) => {
                "`lease` needs `token`: add the fencing token of your grant"
            }
            Self::Modify(modify) => return modify.problem(),
            Self::CreateTables(create) => return create.schema.problem(),
            Self::Query(query) if query.statement.is_write() => {
                "this statement writes: send it to `execute`"
            }
            Self::Query(execute) | Self::Execute(execute) => return execute.problem(),
            Self::SetKey(set) => return set.problem(),
            Self::ExpireKey(expire) => return expire.problem(),
            _ => return None,
        };
        Some(problem.to_owned())
    }

    /// The lease and fencing token that the request presents to a resource or a participant.
    pub fn presented_grant(&self) -> Option<(&Name, FencingToken)> {
        match self {
            Self::Claim(Claim { lease, token, .. })
            | Self::ClaimAccount(Claim { lease, token, .. })
            | Self::Write(Write { lease, token, .. })
            | Self::Read(Read { lease: Some(lease), token: Some(token), .. })
            | Self::Select(Select { lease: Some(lease), token: Some(token) })
            | Self::Modify(Modify { lease: Some(lease), token: Some(token), .. })
            | Self::Run(Run { lease: Some(lease), token: Some(token), .. }) => {
                Some((lease, *token))
            }
            _ => None,
        }
    }

    /// The names of the other objects that the request refers to.
    fn names(&self) -> Vec<&Name> {
        match self {
            Self::Claim(claim) | Self::ClaimAccount(claim) => vec![&claim.lease],
            Self::Write(write) => vec![&write.lease],
            Self::Read(Read { lease, .. })
            | Self::Select(Select { lease, .. })
            | Self::Modify(Modify { lease, .. }) => lease.iter().collect(),
            Self::PrepareHold(PrepareHold { transaction, .. })
            | Self::CommitHold(EndHold { transaction })
            | Self::AbortHold(EndHold { transaction }) => vec![transaction],
            Self::Run(run) => {
                let accounts = run.legs.as_slice().iter().map(|leg| &leg.account);
                let acceptors = run.acceptors.as_ref().map_or(&[][..], Acceptors::as_slice);
                accounts.chain(acceptors).chain(&run.lease).collect()
            }
            _ => Vec::new(),
        }
    }

    /// How long the caller waits for a response that depends on a later event, in ms. The timeout
    /// always exceeds the request's vote deadline, so that the caller can learn the decision.
    pub fn response_timeout_ms(&self) -> u64 {
        let within_ms = match self {
            Self::Run(run) => run.vote_within_ms.map_or(0, VoteWithinMs::get),
            _ => 0,
        };
        RESPONSE_TIMEOUT_MS.max(within_ms + RESPONSE_TIMEOUT_MS / 3)
    }
}

impl Reply {
    /// The response's `outcome`.
    pub fn code(&self) -> Code {
        self.outcome().into()
    }

    /// The event that a client logs when it receives this response.
    pub fn received_from(&self, from: NodeId) -> TraceKind {
        let lease_version = match self {
            Self::Apiserver(
                ApiserverReply::Found { lease } | ApiserverReply::Stored { lease, .. },
            ) => Some(lease.version),
            _ => None,
        };
        TraceKind::ReplyReceived {
            from,
            outcome: self.code(),
            summary: self.summary(),
            lease_version,
        }
    }

    /// Parses a JSON response from an object of this kind.
    ///
    /// # Errors
    /// Fails if the text is not a valid response for this kind.
    pub fn read(kind: ObjectKind, text: &str) -> serde_json::Result<Self> {
        with_machine!(kind, M => crate::json::from_str(text).map(M::reply))
    }
}
