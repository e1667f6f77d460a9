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
    Counter,
    Provider,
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

const TTL: &str = "ttlMs: number";
const TOKEN: &str = "token: number";
const KEYED: &str = "options?: { key?: string }";
const GUARDED: &str = "options?: UpdateOptions<Columns>";

const LEASE: &[Call] = &[
    call(
        "acquire",
        &[TTL, "options?: { watchdog?: boolean }"],
        "number",
        "Waits for the lease, and returns its fencing token. A watchdog renews it until its release.",
    ),
    call("renew", &[TOKEN, TTL], "void", "Extends the lease. Throws if it has been lost."),
    call("release", &[TOKEN], "void", "Ends the lease, if the token is still current."),
];

const LOCK_SERVER: &[Call] = &[
    call("lock", &[TTL], "void", "Waits for the lock, by repeating `SET key value NX PX ttl`."),
    call("unlock", &[], "void", "Deletes the lock, if it still has this client's value."),
];

const ROW: &[Call] = &[
    call("read", &["options?: { token?: number }"], "Columns", "`SELECT * FROM t WHERE id = …`"),
    call("write", &["values: Partial<Columns>", GUARDED], "void", "`UPDATE t SET a = …, b = …`"),
    call("add", &["amounts: Partial<Columns>", GUARDED], "void", "`UPDATE t SET a = a + …`"),
    call("insert", &["values: Columns"], "void", "`INSERT INTO t …`. Throws if the row exists."),
    call("delete", &[GUARDED], "void", "`DELETE FROM t WHERE id = …`"),
    call("claim", &[TOKEN], "void", "`UPDATE t SET token = … WHERE id = … AND token <= …`"),
];

const COUNTER: &[Call] =
    &[call("add", &["amount: number", KEYED], "number", "Adds atomically, as `INCRBY` does.")];

const PROVIDER: &[Call] = &[
    call("charge", &["amount: number", KEYED], "void", "Charges a card. A key lasts for a day."),
    call(
        "call",
        &["action: string", KEYED],
        "void",
        "Performs any other effect, such as an email.",
    ),
    call("count", &["action?: string"], "number", "Looks up how often an effect has happened."),
    call("create", &["amount: number"], "number", "Creates a draft payment, and returns its ID."),
    call("retrieve", &["id: number"], "Draft", "Looks up a draft's status."),
    call("confirm", &["id: number"], "Draft", "Charges a draft. Throws on a second confirmation."),
];

impl Kind {
    /// Its calls.
    pub fn calls(self) -> &'static [Call] {
        match self {
            Self::Lease => LEASE,
            Self::LockServer => LOCK_SERVER,
            Self::Row => ROW,
            Self::Counter => COUNTER,
            Self::Provider => PROVIDER,
        }
    }

    /// What it stands for.
    pub fn description(self) -> &'static str {
        match self {
            Self::Lease => "A lock with a TTL and a fencing token, which can be renewed.",
            Self::LockServer => "A lock with a TTL and no token, as in Redis.",
            Self::Row => "One row of a database. Each call is one atomic statement.",
            Self::Counter => "A number that is only ever added to.",
            Self::Provider => "A third party's API, which takes no fencing tokens.",
        }
    }

    /// The parameters of the function that declares one.
    pub(crate) fn parameters(self) -> &'static [&'static str] {
        match self {
            Self::Row => &["columns: Columns"],
            Self::Counter => &["value?: number"],
            Self::Lease | Self::LockServer | Self::Provider => &[],
        }
    }

    pub(crate) fn noun(self) -> &'static str {
        match self {
            Self::Lease => "a lease",
            Self::LockServer => "a lock server",
            Self::Row => "a row",
            Self::Counter => "a counter",
            Self::Provider => "a provider",
        }
    }

    pub(crate) fn call(self, name: &str) -> Result<&'static Call, String> {
        self.calls().iter().find(|call| call.name == name).ok_or_else(|| {
            let names = Vec::from_iter(self.calls().iter().map(|call| format!("`{}`", call.name)));
            format!("{} has no call `{name}`: use {}", self.noun(), names.join(", "))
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
    let n_required = names.iter().filter(|name| !name.ends_with('?')).count();
    if (n_required..=names.len()).contains(&n_arguments) {
        return Ok(());
    }
    let amount = if n_arguments < n_required { "few" } else { "many" };
    Err(format!("this has too {amount} arguments: write `{name}({})`", names.join(", ")))
}

/// Another function that a model can import.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "camelCase")]
pub(crate) enum Helper {
    Clients,
    Rule,
    Sleep,
    Assert,
}

impl Helper {
    /// Its signature, with the type that it returns at once.
    pub(crate) fn signature(self) -> Call {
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
            Self::Sleep => call(
                name,
                &["ms: number"],
                "Promise<void>",
                "Works for this long, while the client's locks run down.",
            ),
            Self::Assert => call(
                name,
                &["condition: unknown", "message: string"],
                "asserts condition",
                "States what must be true of the values that a client has seen.",
            ),
        }
    }
}

/// The units of time that a model can import, in ms.
pub(crate) const UNITS: [(&str, i64); 4] =
    [("SECONDS", 1_000), ("MINUTES", 60_000), ("HOURS", 3_600_000), ("DAYS", 86_400_000)];
