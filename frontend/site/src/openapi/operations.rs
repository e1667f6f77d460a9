//! The endpoints of the state machines: one per operation, and one to inspect each kind of object.

use protocol::api::ObjectInfo;
use protocol::ids::ObjectKind;
use protocol::object::Operation;
use serde_json::{Value as Json, json};

use super::{Api, Endpoint};

/// The handwritten documentation of an operation or a control.
pub(super) struct Call {
    pub(super) id: &'static str,
    pub(super) summary: &'static str,
    pub(super) description: &'static str,
    /// See [`Endpoint::outcomes`].
    pub(super) outcomes: &'static str,
    pub(super) example: Json,
}

impl Call {
    pub(super) fn into_endpoint(self, route: &str, body: Json, reply: Json) -> Endpoint {
        let has_fields = self.example != json!({});
        Endpoint::new(route, self.id, self.summary, self.description)
            .body(body, self.example)
            .body_required(has_fields)
            .returns(200, reply)
            .outcomes(self.outcomes)
    }
}

pub(super) fn objects(api: &mut Api) {
    for kind in ObjectKind::ALL {
        let (title, noun, name, description) = section(kind);
        let path = format!("/api/labs/{{lab}}/{}/{{name}}", kind.plural());
        let mut endpoints = Vec::new();
        for &operation in Operation::ALL.iter().filter(|operation| operation.kind() == kind) {
            let (body, reply) = operation.schemas(&mut api.generator);
            let route = format!("POST {path}/{}", operation.as_str());
            let name = match operation {
                Operation::ForceRelease => "reports",
                Operation::Work => "8",
                _ => name,
            };
            let endpoint = describe(operation).into_endpoint(&route, body.into(), reply.into());
            endpoints.push(endpoint.example("{name}", name));
        }
        let inspect = Endpoint::new(
            &format!("GET {path}"),
            &format!("inspect-{}", kind.as_str()),
            &format!("Inspect {noun}"),
            "Returns the object's persisted state, rules and faults.",
        )
        .query(
            "passive",
            json!({ "type": "integer", "minimum": 0, "maximum": 1, "default": 0 }),
            "With 1, the read does not flush pending writes or keep the lab alive.",
        );
        endpoints.push(inspect.returns(200, api.schema::<ObjectInfo>()).example("{name}", name));
        api.section(title, description, endpoints);
    }
}

/// The section's title, the noun for one object, its name in examples, and the introduction.
fn section(kind: ObjectKind) -> (&'static str, &'static str, &'static str, &'static str) {
    match kind {
        ObjectKind::Lease => (
            "Leases",
            "a lease",
            "orders",
            "A lock service grants a lock with a TTL. Each grant has a fencing token.",
        ),
        ObjectKind::Resource => (
            "Fenced resources",
            "a resource",
            "ledger",
            "A resource stores integers by key and one row, and rejects stale fencing tokens.",
        ),
        ObjectKind::Shard => {
            ("Shards", "a shard", "7", "A shard is the single writer for a set of keys.")
        }
        ObjectKind::Account => (
            "Accounts",
            "an account",
            "a",
            "An account holds a balance and is a participant in two-phase commit.",
        ),
        ObjectKind::Transaction => (
            "Transactions",
            "a transaction",
            "t1",
            "Each transaction has its own coordinator. Its name is its idempotency key.",
        ),
        ObjectKind::Server => (
            "Lock servers",
            "a lock server",
            "s1",
            "Lock servers are independent. For a quorum lock, a client locks a majority of them.",
        ),
        ObjectKind::Acceptor => (
            "Acceptors",
            "an acceptor",
            "p1",
            "Acceptors store the participants' votes in Paxos Commit.",
        ),
        ObjectKind::Apiserver => (
            "API servers",
            "an API server",
            "cluster",
            "An API server stores Leases. The one named `kubernetes` backs the Kubernetes API.",
        ),
        ObjectKind::Provider => (
            "Providers",
            "a provider",
            "stripe",
            "A provider plays a third party's API. It takes no fencing tokens, and has no rules.",
        ),
        ObjectKind::Database => (
            "Databases",
            "a database",
            "sql",
            "A database plays PostgreSQL for a model. It takes statements that the model's compiler \
             has parsed.",
        ),
        ObjectKind::Cache => ("Caches", "a cache", "redis", "A cache plays Redis for a model."),
    }
}

fn describe(operation: Operation) -> Call {
    match operation {
        Operation::Acquire => Call {
            id: "acquire",
            summary: "Acquire a lease",
            description: "Grants the lease if it is free. Retry with the same `request_id` to \
             learn the outcome of an earlier attempt.",
            outcomes: "granted refused queued timeout conflict exhausted too_many_ids",
            example: json!({ "holder": "A", "ttl_ms": 600_000, "request_id": "A-1" }),
        },
        Operation::Renew => Call {
            id: "renew",
            summary: "Renew a lease",
            description: "Extends the grant and keeps its token. If more than `ttl_ms` remains, \
             the expiry time does not change. With `renew_proves_grant` off, this call instead \
             behaves like `acquire` and has its outcomes, so a new grant can expire sooner.",
            outcomes: "granted lost",
            example: json!({ "holder": "A", "token": 1, "ttl_ms": 600_000 }),
        },
        Operation::Leave => Call {
            id: "leave",
            summary: "Leave the queue",
            description: "Cancels a request. If it was granted in the meantime, releases the \
             lease.",
            outcomes: "left conflict",
            example: json!({ "holder": "B", "request_id": "B-1" }),
        },
        Operation::Release => Call {
            id: "release",
            summary: "Release a lease",
            description: "Ends the grant. A retry gets the original response.",
            outcomes: "released not_holder",
            example: json!({ "token": 1 }),
        },
        Operation::ForceRelease => Call {
            id: "force-release",
            summary: "Revoke a lease",
            description: "Ends another client's grant and logs the reason.",
            outcomes: "released not_holder",
            example: json!({ "token": 1, "reason": "the holder crashed" }),
        },
        Operation::Claim => Call {
            id: "claim",
            summary: "Claim a resource",
            description: "Raises the high-water mark to your token. Claim before you read or \
             write.",
            outcomes: "claimed fenced storage_lost full",
            example: json!({ "lease": "orders", "token": 1 }),
        },
        Operation::Write => Call {
            id: "write",
            summary: "Write a value",
            description: "Stores a value, unless the token is stale or the key's version has \
             changed.",
            outcomes: "applied duplicate fenced not_claimed changed gap conflict storage_lost \
             no_store full too_many_ids",
            example: json!({
                "lease": "orders", "token": 1, "key": "balance", "value": 95, "write_id": "A-1-1",
                "if_version": 0,
            }),
        },
        Operation::Read => Call {
            id: "read",
            summary: "Read a value",
            description: "Returns a value and its version. A read with a stale token is \
             rejected, and a read with a newer token also claims the resource.",
            outcomes: "value fenced storage_lost no_store full",
            example: json!({ "lease": "orders", "token": 1, "key": "balance" }),
        },
        Operation::Select => Call {
            id: "select-row",
            summary: "Read the row",
            description: "Returns the row's columns, or `null` if the row does not exist. A token \
             must be that of the latest claim.",
            outcomes: "selected fenced not_claimed",
            example: json!({}),
        },
        Operation::Modify => Call {
            id: "modify-row",
            summary: "Change the row",
            description: "Inserts, updates or deletes the row in one atomic statement, whatever \
             the resource's rules are. A token must be that of the latest claim.",
            outcomes: "modified unmatched not_found exists invalid fenced not_claimed",
            example: json!({ "change": { "insert": { "status": "open", "attempts": 0 } } }),
        },
        Operation::Apply => Call {
            id: "apply",
            summary: "Apply an operation",
            description: "Sets or adds to a key, and assigns the operation a sequence number.",
            outcomes: "applied duplicate conflict gap wrong_epoch sealed out_of_range \
             storage_lost full too_many_ids",
            example: json!({
                "op": { "type": "add", "key": "stock", "amount": 7 }, "op_id": "o1",
            }),
        },
        Operation::Work => Call {
            id: "work",
            summary: "Simulate load",
            description: "Increments a key `n` times, keeping the shard busy for each \
             increment. Responds immediately. Use it to explore one object's throughput.",
            outcomes: "begun queued duplicate conflict busy sealed out_of_range full too_many_ids",
            example: json!({ "key": "done", "n": 10, "each_ms": 100 }),
        },
        Operation::Seal => Call {
            id: "seal",
            summary: "Seal a shard",
            description: "Stops accepting operations, cancels unfinished `work` jobs and returns \
             the state to migrate.",
            outcomes: "sealed wrong_epoch storage_lost",
            example: json!({ "map_epoch": 1 }),
        },
        Operation::Open => Call {
            id: "open",
            summary: "Open a shard",
            description: "Starts accepting operations at a map epoch, optionally with migrated \
             state.",
            outcomes: "opened wrong_epoch storage_lost full",
            example: json!({ "map_epoch": 2, "state": { "stock": 7 } }),
        },
        Operation::OpenAccount => Call {
            id: "open-account",
            summary: "Open an account",
            description: "Sets the opening balance. Has no effect on an open account.",
            outcomes: "opened already",
            example: json!({ "balance": 100 }),
        },
        Operation::ClaimAccount => Call {
            id: "claim-account",
            summary: "Claim an account",
            description: "Fences off older grants. Claim before you check what work remains.",
            outcomes: "claimed fenced storage_lost full",
            example: json!({ "lease": "orders", "token": 1 }),
        },
        Operation::ResolveHold => Call {
            id: "resolve-hold",
            summary: "Resolve an in-doubt hold",
            description: "Applies and records a heuristic decision without the coordinator.",
            outcomes: "resolved already conflict unknown",
            example: json!({
                "transaction": "stuck", "decision": "abort", "reason": "coordinator is down",
            }),
        },
        Operation::PrepareHold => Call {
            id: "prepare-hold",
            summary: "Prepare a transaction that you coordinate",
            description: "Asks for a vote. A yes reserves a debit, and the account is then in \
             doubt until you commit or abort. It never inquires.",
            outcomes: "prepared no",
            example: json!({ "transaction": "own", "delta": -30 }),
        },
        Operation::CommitHold => Call {
            id: "commit-hold",
            summary: "Commit a transaction that you coordinate",
            description: "Applies the prepared change, once.",
            outcomes: "applied duplicate aborted unknown stale",
            example: json!({ "transaction": "own" }),
        },
        Operation::AbortHold => Call {
            id: "abort-hold",
            summary: "Abort a transaction that you coordinate",
            description: "Releases the reservation. If there is none, the account stores a \
             tombstone, which rejects a late `prepare`.",
            outcomes: "applied duplicate committed stale",
            example: json!({ "transaction": "other" }),
        },
        Operation::Run => Call {
            id: "run",
            summary: "Run a transaction",
            description: "Transfers money atomically, and responds once the decision is \
             durable. The deltas must be nonzero and sum to 0. A retry returns the outcome.",
            outcomes: "committed aborted in_doubt conflict refused",
            example: json!({
                "legs": [{ "account": "a", "delta": -30 }, { "account": "b", "delta": 30 }],
                "vote_within_ms": 30_000,
            }),
        },
        Operation::Recover => Call {
            id: "recover",
            summary: "Recover a transaction",
            description: "Runs recovery now instead of waiting for the alarm.",
            outcomes: "recovering committed aborted refused",
            example: json!({}),
        },
        Operation::ResolveLeg => Call {
            id: "resolve-leg",
            summary: "Send a heuristic decision",
            description: "Tells one participant to commit or abort. The coordinator's own \
             decision does not change.",
            outcomes: "resolving refused",
            example: json!({
                "account": "a", "decision": "commit", "reason": "customer called",
            }),
        },
        Operation::WriteOff => Call {
            id: "write-off",
            summary: "Write off a participant",
            description: "Stops waiting for a permanently failed participant. Rejected unless \
             the decision has failed to reach that participant.",
            outcomes: "written_off refused",
            example: json!({ "account": "a", "reason": "disk failure" }),
        },
        Operation::Forget => Call {
            id: "forget",
            summary: "Forget a transaction",
            description: "Lets the participants discard a transaction that all have acknowledged.",
            outcomes: "forgotten refused",
            example: json!({}),
        },
        Operation::Lock => Call {
            id: "lock",
            summary: "Lock a server",
            description: "Takes the lock with a unique value that only you know.",
            outcomes: "locked taken",
            example: json!({ "value": "A-1", "ttl_ms": 600_000 }),
        },
        Operation::Unlock => Call {
            id: "unlock",
            summary: "Unlock a server",
            description: "Releases the lock if the value matches.",
            outcomes: "unlocked not_yours",
            example: json!({ "value": "A-1" }),
        },
        Operation::ReadVotes => Call {
            id: "votes",
            summary: "Read accepted votes",
            description: "Returns this acceptor's votes for a transaction. The outcome depends \
             on what a majority has accepted.",
            outcomes: "kept nothing storage_lost",
            example: json!({ "transaction": "t1" }),
        },
        Operation::GetLease => Call {
            id: "get-lease",
            summary: "Get a stored Lease",
            description: "Returns one Lease.",
            outcomes: "found missing",
            example: json!({ "name": "jobs" }),
        },
        Operation::ListLeases => Call {
            id: "list-leases",
            summary: "List stored Leases",
            description: "Returns all Leases, or those in one namespace.",
            outcomes: "listed",
            example: json!({}),
        },
        Operation::PutLease => Call {
            id: "put-lease",
            summary: "Store a Lease",
            description: "Creates a Lease, or updates it with compare-and-swap on `version`.",
            outcomes: "stored exists conflict version_needed full",
            example: json!({
                "name": "jobs", "version": 0, "spec": { "holderIdentity": "a" },
            }),
        },
        Operation::DeleteLease => Call {
            id: "delete-lease",
            summary: "Delete a stored Lease",
            description: "Deletes one Lease.",
            outcomes: "deleted missing conflict",
            example: json!({ "name": "jobs" }),
        },
        Operation::Call => Call {
            id: "call",
            summary: "Perform an effect",
            description: "Performs the effect every time, unless the provider remembers the \
             idempotency key. It forgets a key 24 hours after its first use, by its own clock.",
            outcomes: "applied duplicate conflict full",
            example: json!({ "action": "charge", "amount": 49, "idempotency_key": "invoice-7" }),
        },
        Operation::CreateDraft => Call {
            id: "create-draft",
            summary: "Create a draft",
            description: "Stores an effect without performing it. Each request creates a new draft.",
            outcomes: "created full",
            example: json!({ "action": "charge", "amount": 49 }),
        },
        Operation::ConfirmDraft => Call {
            id: "confirm-draft",
            summary: "Confirm a draft",
            description: "Performs the draft's effect at most once. A draft never expires.",
            outcomes: "applied duplicate processing in_progress unknown full",
            example: json!({ "draft": 1 }),
        },
        Operation::RetrieveDraft => Call {
            id: "retrieve-draft",
            summary: "Look up a draft",
            description: "Returns the draft's status. A delayed confirmation can still arrive \
             afterward.",
            outcomes: "retrieved unknown",
            example: json!({ "draft": 1 }),
        },
        Operation::CountEffects => Call {
            id: "count-effects",
            summary: "Count an action's effects",
            description: "Returns how often the action has happened. A delayed call can still \
             arrive afterward.",
            outcomes: "counted",
            example: json!({ "action": "charge" }),
        },
        Operation::CreateTables => Call {
            id: "create-tables",
            summary: "Create the tables",
            description: "Creates all tables with their first rows, once.",
            outcomes: "created already failed",
            example: json!({
                "schema": { "tables": [{ "name": "stock", "columns": [{ "name": "units", "type": "integer" }] }] },
            }),
        },
        Operation::Begin => Call {
            id: "begin",
            summary: "Begin a transaction",
            description: "Returns the number of a new transaction.",
            outcomes: "started failed",
            example: json!({ "client": "A" }),
        },
        Operation::Query => Call {
            id: "query",
            summary: "Run a SELECT",
            description: "Reads the committed rows, and those of its own transaction.",
            outcomes: "selected waiting failed",
            example: json!({
                "client": "A",
                "statement": { "action": { "select": {} }, "table": "stock", "output": [] },
            }),
        },
        Operation::Execute => Call {
            id: "execute",
            summary: "Run any statement",
            description: "Runs a statement, or goes on with one that has been waiting for a lock.",
            outcomes: "unchanged modified selected waiting failed",
            example: json!({
                "client": "A", "statement": { "action": "delete", "table": "stock" },
            }),
        },
        Operation::Commit => Call {
            id: "commit-transaction",
            summary: "Commit a transaction",
            description: "Makes its writes visible, unless one of its statements has failed.",
            outcomes: "applied failed",
            example: json!({ "client": "A", "transaction": 1 }),
        },
        Operation::Rollback => Call {
            id: "roll-back",
            summary: "Roll a transaction back",
            description: "Undoes its writes, and releases its locks.",
            outcomes: "rolled_back",
            example: json!({ "client": "A", "transaction": 1 }),
        },
        Operation::Disconnect => Call {
            id: "disconnect",
            summary: "Close a client's connections",
            description: "Rolls back the transactions of a client that has crashed or given up.",
            outcomes: "rolled_back",
            example: json!({ "client": "A" }),
        },
        Operation::GetKey => Call {
            id: "get-key",
            summary: "Read a key",
            description: "Returns its value, or null.",
            outcomes: "value",
            example: json!({ "key": "hits" }),
        },
        Operation::SetKey => Call {
            id: "set-key",
            summary: "Write a key",
            description: "Replaces its value and its TTL.",
            outcomes: "applied unchanged full",
            example: json!({ "key": "hits", "value": "1", "ttl_ms": 60_000 }),
        },
        Operation::DeleteKey => Call {
            id: "delete-key",
            summary: "Delete a key",
            description: "Deletes it, or only if it has a given value.",
            outcomes: "applied unchanged",
            example: json!({ "key": "hits" }),
        },
        Operation::IncrementKey => Call {
            id: "increment-key",
            summary: "Add 1 to a key",
            description: "Counts from 0 if the key is missing, and keeps any TTL.",
            outcomes: "applied invalid full",
            example: json!({ "key": "hits" }),
        },
        Operation::ExpireKey => Call {
            id: "expire-key",
            summary: "Give a key a TTL",
            description: "Does nothing if the key is missing.",
            outcomes: "applied unchanged",
            example: json!({ "key": "hits", "ttl_ms": 60_000 }),
        },
        Operation::EvictKey => Call {
            id: "evict-key",
            summary: "Evict a key",
            description: "Drops it, as a cache does when it is short of memory.",
            outcomes: "applied unchanged",
            example: json!({ "key": "hits" }),
        },
    }
}
