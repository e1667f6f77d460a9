//! Prints `fencepost.d.ts` from the [table of calls](crate::calls), so that any editor completes a model.

use std::fmt::Write as _;

use strum::VariantArray as _;

use crate::Fault;
use crate::calls::{Call, Helper, Kind, UNITS};

/// The types that the table's signatures name.
const TYPES: &str = r#"  /** What a request throws. Its `code` is `timeout` if the outcome is unknown, or else says why it was rejected. */
  export interface RequestError extends Error {
    readonly code: string;
  }

  export interface AcquireOptions {
    /** If false, the call throws when the lease is taken or the request times out. */
    wait?: boolean;
    /** Renews the lease after each third of its TTL, until its release or the function's next run. */
    watchdog?: boolean;
    /** An idempotency key. */
    key?: string;
    /** How long no client is granted the lease after it has expired. */
    lockDelayMs?: number;
  }

  export interface Fence {
    /** Throws, and changes nothing, if the store has seen a higher fencing token. A row also needs a claim. */
    token?: number;
    /** The lease that granted the token, if the model has several. */
    lease?: Lease;
  }

  export interface ClaimOptions {
    lease?: Lease;
    /** The number of storage losses that the client knows of. */
    afterLoss?: number;
  }

  /** What each column must be, or how it must compare. */
  export type Where<Columns> = {
    [Name in keyof Columns]?: Columns[Name] | Partial<Record<"not" | "lt" | "lte" | "gt" | "gte", Columns[Name]>>;
  };

  export interface WriteOptions extends Fence {
    /** Throws `changed` unless the key still has this version. */
    version?: number;
    /** An idempotency key. */
    key?: string;
    /** What a retry with that key has to repeat, in place of the value. */
    operation?: string;
    /** The write's sequence number within its grant. */
    seq?: number;
  }

  export interface CounterOptions {
    /** An idempotency key. */
    key?: string;
    /** The epoch of the client's shard map. */
    epoch?: number;
    /** The client's sequence number. */
    seq?: number;
  }

  export interface Draft {
    readonly status: "requires_confirmation" | "processing" | "succeeded";
  }

  /** What a rule can read of a provider. Any other field counts the calls of that action. */
  export interface Totals extends Readonly<Record<string, number>> {
    /** How many charges it has made. */
    readonly charges: number;
    /** Their sum, in dollars. */
    readonly charged: number;
  }

  /** What a rule can read of an account. */
  export interface Funds {
    readonly balance: number;
    /** The sum of the debits that it has promised. */
    readonly reserved: number;
    /** The rest of the balance. */
    readonly available: number;
    /** In how many transactions it has voted yes, and awaits the decision. */
    readonly inDoubt: number;
  }

  /** What `${…}` can pass to a statement. A timestamp is one that a statement has returned. */
  export type Parameter = string | number | boolean | null | Date;

  /** A `bigint`, such as a count, is a number here. */
  export interface Rows extends ReadonlyArray<Record<string, any>> {
    readonly count: number;
  }

  /** Runs one statement in its transaction. */
  export type Transaction = (strings: TemplateStringsArray, ...values: Parameter[]) => Promise<Rows>;

  /** What a rule can read of a database. */
  export interface Queries {
    /** The one value that a `SELECT` finds among the committed rows, or `null` if it finds no row. */
    value(query: TemplateStringsArray): any;
  }

  export type SetFlag = "EX" | "PX" | "NX" | number;

  /** What a rule can read of a cache. */
  export interface Keys {
    /** A key's value, or `null` if it is missing. */
    value(key: string): string | null;
    /** Whether a key exists, and will expire. */
    hasTtl(key: string): boolean;
  }

  export interface RuleOptions {
    /** The rule applies only while this is true. */
    when?: () => boolean;
    /** The rule is checked only once every client has ended or is idle. */
    atEnd?: boolean;
  }
"#;

/// The text of `fencepost.d.ts`.
pub fn typings() -> String {
    let mut text = format!(
        "// Generated from the table of calls.\n\ndeclare module \"fencepost\" {{\n{TYPES}"
    );
    let faults = Vec::from_iter(Fault::VARIANTS.iter().map(|fault| format!("\"{fault}\"")));
    let usual = Fault::USUAL.map(|fault| fault.to_string()).join(", ");
    _ = writeln!(text, "\n  /** A model that names none gets {usual}. */");
    _ = writeln!(text, "  export type Fault = {};", faults.join(" | "));
    for kind in Kind::VARIANTS {
        text += &object(*kind);
    }
    for helper in Helper::VARIANTS {
        let Call { name, parameters, returns, description } = helper.signature();
        let parameters = parameters.join(", ");
        _ = writeln!(
            text,
            "\n  /** {description} */\n  export function {name}({parameters}): {returns};"
        );
    }
    for (name, ms) in UNITS {
        _ = writeln!(text, "\n  /** {ms} milliseconds. */\n  export const {name}: number;");
    }
    text + "}\n"
}

/// A kind's interface, and the function that declares an object of that kind.
fn object(kind: Kind) -> String {
    let function: &str = kind.into();
    // A rule reads an object's stored values as its fields.
    let (interface, generics, fields) = match kind {
        // With `boolean` in the bound, `tsc` would take a column that starts as `false` to stay so.
        Kind::Row => (
            "Row<Columns>".to_owned(),
            "<Columns extends Record<string, unknown>>",
            " & Readonly<Columns> & { readonly exists: boolean }",
        ),
        Kind::Resource => (
            "Resource<Key>".to_owned(),
            "<Key extends string>",
            " & Readonly<Record<Key | \"revision\", number>>",
        ),
        Kind::Counter => {
            (format!("{kind:?}<Key>"), "<Key extends string>", " & Readonly<Record<Key, number>>")
        }
        Kind::Provider => (format!("{kind:?}"), "", " & Totals"),
        Kind::Account => (format!("{kind:?}"), "", " & Funds"),
        Kind::Database => (format!("{kind:?}"), "", " & Queries"),
        Kind::Cache => (format!("{kind:?}"), "", " & Keys"),
        Kind::Lease | Kind::LockServer => (format!("{kind:?}"), "", ""),
    };
    let mut text = format!("\n  export interface {interface} {{\n");
    for Call { name, parameters, returns, description } in kind.calls() {
        let parameters = parameters.join(", ");
        let generics = if returns.contains("Result") { "<Result>" } else { "" };
        _ = writeln!(
            text,
            "    /** {description} */\n    {name}{generics}({parameters}): Promise<{returns}>;"
        );
    }
    let (description, parameters) = (kind.description(), kind.parameters().join(", "));
    text + &format!(
        "  }}\n\n  /** {description} */\n  export function {function}{generics}({parameters}): {interface}{fields};\n"
    )
}
