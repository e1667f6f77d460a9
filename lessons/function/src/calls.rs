//! The one table of the objects that a model can declare, and of their calls.
//!
//! The compiler checks a call against it, and the [type declarations](crate::typings()) are printed from
//! it. Each call is one request, and names the real statement or command that it stands for.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr, VariantArray};

/// A kind of object. Its name is that of the function that declares one.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Hash,
    Serialize,
    Deserialize,
    EnumString,
    IntoStaticStr,
    VariantArray,
)]
#[strum(serialize_all = "camelCase")]
#[allow(missing_docs, reason = "`Kind::description` has it")]
pub enum Kind {
    Lease,
    LockServer,
    Row,
    Resource,
    Counter,
    Provider,
    Account,
    Database,
    Cache,
}

/// A request that an object takes.
#[derive(Debug, PartialEq, Eq)]
pub struct Call {
    /// The method's name.
    pub name: &'static str,
    /// Each parameter in TypeScript. An optional one has a question mark after its name.
    pub parameters: &'static [&'static str],
    /// The type of its response.
    pub returns: &'static str,
    /// What it does, and what it stands for.
    pub description: &'static str,
}

const fn call(
    name: &'static str,
    parameters: &'static [&'static str],
    returns: &'static str,
    description: &'static str,
) -> Call {
    Call { name, parameters, returns, description }
}

/// The field by which a rule asks whether a row exists.
pub const EXISTS: &str = "exists";

/// The key under which an account's declaration has its opening balance.
pub const BALANCE: &str = "balance";

/// The comparisons that a row's `where` can make, besides equality.
pub const OPERATORS: [&str; 5] = ["not", "lt", "lte", "gt", "gte"];

pub(crate) const TTL: &str = "ttlMs: number";
const TOKEN: &str = "token: number";
const KEY: &str = "name: Key";
const KEYED: &str = "options?: { key?: string }";
const FENCED: &str = "options?: Fence";
const GUARDED: &str = "options?: Fence & { where?: Where<Columns> }";
const CLAIM: &[&str] = &[TOKEN, "options?: ClaimOptions"];
const COUNTED: &str = "options?: CounterOptions";

const LEASE: &[Call] = &[
    call(
        "acquire",
        &[TTL, "options?: AcquireOptions"],
        "number",
        "Waits for the lease, and returns its fencing token.",
    ),
    call(
        "renew",
        &[TOKEN, TTL],
        "number",
        "Extends the lease, and returns its token. Throws `lost` if it has ended.",
    ),
    call("release", &[TOKEN], "boolean", "Ends the lease. Returns false if it had already ended."),
];

const LOCK_SERVER: &[Call] = &[
    call(
        "lock",
        &[TTL, "options?: { wait?: boolean; value?: string }"],
        "void",
        "Waits for the lock, by repeating `SET key value NX PX ttl`.",
    ),
    call(
        "unlock",
        &["options?: { value?: string }"],
        "boolean",
        "Deletes the lock, and returns true, if it still has this client's value.",
    ),
];

const ROW: &[Call] = &[
    call("read", &[FENCED], "Columns", "`SELECT * FROM t WHERE id = …`. Throws `not_found`."),
    call("find", &[FENCED], "Columns | null", "Like `read`, but a missing row is `null`."),
    call(
        "write",
        &["values: Partial<Columns>", GUARDED],
        "Columns",
        "`UPDATE t SET a = …, b = … RETURNING *`. Throws `unmatched` or `not_found`.",
    ),
    call(
        "add",
        &["amounts: Partial<Columns>", GUARDED],
        "Columns",
        "`UPDATE t SET a = a + … RETURNING *`. Throws as `write` does.",
    ),
    call(
        "insert",
        &["values: Partial<Columns>", FENCED],
        "Columns",
        "`INSERT INTO t … RETURNING *`, with the declared values as defaults. Throws `exists`.",
    ),
    call("delete", &[GUARDED], "void", "`DELETE FROM t WHERE id = …`. Throws as `write` does."),
    call(
        "claim",
        CLAIM,
        "void",
        "`UPDATE t SET token = … WHERE id = … AND token <= …`. Throws `fenced`.",
    ),
];

const RESOURCE: &[Call] = &[
    call(
        "read",
        &[KEY, FENCED],
        "{ value: number; version: number }",
        "Reads one key with its version, as etcd's `get` does.",
    ),
    call(
        "write",
        &[KEY, "value: number", "options?: WriteOptions"],
        "void",
        "Writes one key, as etcd's `put` does.",
    ),
    call("claim", CLAIM, "void", "Fences off every lower token, for all keys. Throws `fenced`."),
];

const COUNTER: &[Call] = &[
    call("add", &[KEY, "amount: number", COUNTED], "void", "Adds atomically, as `HINCRBY` does."),
    call("set", &[KEY, "value: number", COUNTED], "void", "Overwrites a value, as `HSET` does."),
];

const PROVIDER: &[Call] = &[
    call("charge", &["amount: number", KEYED], "void", "Charges a card. A key lasts for a day."),
    call(
        "call",
        &["action: string", "options?: { key?: string; amount?: number }"],
        "void",
        "Performs any other effect, such as an email.",
    ),
    call("count", &["action?: string"], "number", "Looks up how often an effect has happened."),
    call(
        "create",
        &["amount?: number", "options?: { action?: string }"],
        "number",
        "Creates a draft payment, like a PaymentIntent, and returns its ID.",
    ),
    call("retrieve", &["id: number"], "Draft", "Looks up a draft's status."),
    call(
        "confirm",
        &["id: number"],
        "Draft",
        "Charges a draft, or leaves it `processing`. A second one throws `duplicate` or `in_progress`.",
    ),
];

const ID: &str = "id: string";

const ACCOUNT: &[Call] = &[
    call(
        "prepare",
        &[ID, "amount: number"],
        "void",
        "Promises to add the amount. A no vote throws its reason, such as `insufficient_funds`.",
    ),
    call("commit", &[ID], "boolean", "Keeps the promise, once. Returns false if there is none."),
    call("abort", &[ID], "boolean", "Cancels the promise for good. Returns false after a commit."),
];

const DATABASE: &[Call] = &[
    call(
        TEMPLATE,
        &["strings: TemplateStringsArray", "...values: Parameter[]"],
        "Rows",
        "Runs one statement, and returns its rows. Their `count` is how many it has found or changed.",
    ),
    call(
        "begin",
        &["body: (tx: Transaction) => Result"],
        "Awaited<Result>",
        "Runs `body` in a transaction, which commits if `body` returns, and rolls back if it throws.",
    ),
];

/// The name of the call that a database is itself: `` sql`…` ``.
pub const TEMPLATE: &str = "";
/// The request that begins a transaction, and returns it.
pub const BEGIN: &str = "BEGIN";
/// The request that commits a transaction.
pub const COMMIT: &str = "COMMIT";
/// The request that rolls a transaction back. It takes the error that has led to it, and returns the
/// one to throw.
pub const ROLLBACK: &str = "ROLLBACK";
const STATEMENT: &[&str] = &["position: number", "values: Parameter[]"];

/// The requests that a database's calls are compiled to. A function can't name them.
pub(crate) const STATEMENTS: &[Call] = &[
    call("SELECT", STATEMENT, "Rows", ""),
    call("INSERT", STATEMENT, "Rows", ""),
    call("UPDATE", STATEMENT, "Rows", ""),
    call("DELETE", STATEMENT, "Rows", ""),
    call(BEGIN, &[], "Transaction", ""),
    call(COMMIT, &[], "void", ""),
    call(ROLLBACK, &["error: unknown"], "unknown", ""),
];

const CACHE_KEY: &str = "key: string";
const CACHE_VALUE: &str = "value: string | number";

const CACHE: &[Call] = &[
    call("get", &[CACHE_KEY], "string | null", "`GET`. Returns `null` if the key is missing."),
    call(
        "set",
        &[CACHE_KEY, CACHE_VALUE, "...flags: SetFlag[]"],
        "\"OK\" | null",
        "`SET`, with `\"EX\", seconds` or `\"PX\", ms`, and `\"NX\"`, which returns `null` if the key exists.",
    ),
    call("del", &[CACHE_KEY], "number", "`DEL`. Returns 1 if the key existed, and otherwise 0."),
    call("incr", &[CACHE_KEY], "number", "`INCR`. A missing key counts as 0, and gets no TTL."),
    call(
        "expire",
        &[CACHE_KEY, "seconds: number", "flag?: \"NX\""],
        "number",
        "`EXPIRE`. Returns 0 if the key is missing or, with `\"NX\"`, already has a TTL.",
    ),
    call(
        "delIfEqual",
        &[CACHE_KEY, CACHE_VALUE],
        "number",
        "Like `del`, but only if the key has this value. In Redis, that takes a Lua script.",
    ),
];

/// The method by which a rule reads a database or a cache.
pub const VALUE: &str = "value";
/// After a key, it makes the field that a rule reads as `redis.hasTtl(key)`.
pub const HAS_TTL: &str = ".hasTtl";

impl Kind {
    /// Its calls.
    pub fn calls(self) -> &'static [Call] {
        match self {
            Self::Lease => LEASE,
            Self::LockServer => LOCK_SERVER,
            Self::Row => ROW,
            Self::Resource => RESOURCE,
            Self::Counter => COUNTER,
            Self::Provider => PROVIDER,
            Self::Account => ACCOUNT,
            Self::Database => DATABASE,
            Self::Cache => CACHE,
        }
    }

    /// What it stands for.
    pub fn description(self) -> &'static str {
        match self {
            Self::Lease => "A lock with a TTL and a fencing token, which can be renewed.",
            Self::LockServer => "A lock with a TTL and no token, as in Redis.",
            Self::Row => "One row of a database. Each call is one atomic statement.",
            Self::Resource => {
                "A store of numbers by key, each with a version for compare-and-swap."
            }
            Self::Counter => "Numbers by key, which a request adds to without reading them.",
            Self::Provider => "A third party's API, which takes no fencing tokens.",
            Self::Account => "A participant in a two-phase commit that your function coordinates.",
            Self::Database => "PostgreSQL at `READ COMMITTED`, through the calls of Postgres.js.",
            Self::Cache => {
                "Redis, through the calls of ioredis. Its keys can expire or be evicted."
            }
        }
    }

    /// The parameters of the function that declares one.
    pub fn parameters(self) -> &'static [&'static str] {
        match self {
            Self::Row => &["columns: Columns", "options?: { exists?: boolean }"],
            Self::Resource => &["values: Record<Key, number>", "options?: { fenced?: boolean }"],
            Self::Counter => &["values: Record<Key, number>"],
            Self::Account => &["balance: number"],
            Self::Database => &["tables: string"],
            Self::Cache => &["values?: Record<string, string | number>"],
            Self::Lease | Self::LockServer | Self::Provider => &[],
        }
    }

    /// What it is, for a message: `a lease`.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Lease => "a lease",
            Self::LockServer => "a lock server",
            Self::Row => "a row",
            Self::Resource => "a resource",
            Self::Counter => "a counter",
            Self::Provider => "a provider",
            Self::Account => "an account",
            Self::Database => "a database",
            Self::Cache => "a cache",
        }
    }

    pub(crate) fn call(self, name: &str) -> Result<&'static Call, String> {
        self.calls().iter().find(|call| call.name == name).ok_or_else(|| {
            let names = Vec::from_iter(self.calls().iter().map(|call| match call.name {
                TEMPLATE => "a template".to_owned(),
                name => format!("`{name}`"),
            }));
            let rest =
                if self == Self::Cache { ", or a `row` for any other atomic change" } else { "" };
            format!("{} has no call `{name}`: use {}{rest}", self.noun(), names.join(", "))
        })
    }
}

impl Call {
    pub(crate) fn check_arity(&self, n_arguments: usize) -> Result<(), String> {
        check_arity(self.name, self.parameters, n_arguments)
    }
}

/// Fails unless a function with these `parameters` takes that many arguments.
pub(crate) fn check_arity(
    name: &str,
    parameters: &[&str],
    n_arguments: usize,
) -> Result<(), String> {
    let names = Vec::from_iter(parameters.iter().filter_map(|it| it.split(':').next()));
    let is_rest = |name: &&str| name.starts_with("...");
    let n_required = names.iter().filter(|name| !name.ends_with('?') && !is_rest(name)).count();
    if n_arguments >= n_required && (n_arguments <= names.len() || names.iter().any(is_rest)) {
        return Ok(());
    }
    let amount = if n_arguments < n_required { "few" } else { "many" };
    Err(format!("this has too {amount} arguments: write `{name}({})`", names.join(", ")))
}

/// Another function that a model can import.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "camelCase")]
#[allow(missing_docs, reason = "`Helper::signature` has it")]
pub enum Helper {
    Clients,
    Rule,
    Faults,
    Sleep,
    Assert,
}

impl Helper {
    /// Its signature, with the type that it returns at once.
    pub fn signature(self) -> Call {
        let name = self.into();
        match self {
            Self::Clients => call(
                name,
                &["functions: Record<string, () => unknown>", "options?: { retry?: boolean }"],
                "void",
                "Declares clients. After an uncaught error or a crash, each runs again, unless `retry` is false.",
            ),
            Self::Rule => call(
                name,
                &["title: string", "holds: () => boolean", "options?: RuleOptions"],
                "void",
                "States what must be true of the stored values.",
            ),
            Self::Faults => call(
                name,
                &["kinds: Fault[]"],
                "void",
                "Names the faults that the search injects, in place of the usual ones.",
            ),
            Self::Sleep => call(
                name,
                &["ms: number"],
                "Promise<void>",
                "Works for this long, while the client's locks run down.",
            ),
            Self::Assert => call(
                name,
                &["condition: unknown", "title: string"],
                "asserts condition",
                "States what must be true of the values that a client has seen.",
            ),
        }
    }
}

/// The units of time that a model can import, in ms.
pub const UNITS: [(&str, i64); 4] =
    [("SECONDS", 1_000), ("MINUTES", 60_000), ("HOURS", 3_600_000), ("DAYS", 86_400_000)];
