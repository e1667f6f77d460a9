//! Operations on one object: reads, acquires and fenced writes.
//!
//! An untraced lab is compared with the paper's TypeScript, and a traced lab with the same code
//! plus an event log.

use anyhow::Result;

use crate::bench::labs::Labs;
use crate::bench::load::{Client, Target, fixed};

const READ: &str = r#"{"key":"balance"}"#;
const ACQUIRE: &str = r#"{"holder":"A","ttl_ms":60000}"#;
/// A traced lab looks up each token's holder once, and a token that was never granted every time.
/// So these writes use the token that [`Labs`] acquired, as a real client would.
const WRITE: &str = r#"{"lease":"orders","token":1,"key":"balance","value":{n}}"#;
const IDEMPOTENT_WRITE: &str =
    r#"{"lease":"orders","token":1,"key":"balance","value":{n},"write_id":"w{n}"}"#;
const BASELINE_ACQUIRE: &str = r#"{"candidate":"A","ttlMs":60000}"#;
/// The baseline accepts each token only once.
const BASELINE_WRITE: &str = r#"{"key":"balance","token":{n},"value":{n}}"#;

pub(super) fn targets(ours: &str, baseline: &str, n_clients: usize) -> Result<Vec<Target>> {
    let untraced = Labs::create(ours, false, "published", n_clients)?;
    let traced = Labs::create(ours, true, "published", n_clients)?;
    let repaired = Labs::create(ours, true, "repaired", n_clients)?;
    let target = |name, group, clients, expected| Target {
        name,
        group,
        clients,
        expected,
        is_baseline: false,
        needs_restart: false,
    };
    let typescript = |name, group, operation: &str, body: &str, expected| {
        let client = |n| Client::new(format!("{baseline}/bench-{n}/{operation}"), body);
        let clients = fixed((0..n_clients).map(client).collect());
        Target { is_baseline: true, ..target(name, group, clients, expected) }
    };
    let baseline_acquire = |name, operation| {
        typescript(name, "acquire", operation, BASELINE_ACQUIRE, r#""granted":true"#)
    };
    let baseline_write =
        |name, operation| typescript(name, "write", operation, BASELINE_WRITE, "applied");
    let acquire = |name, labs: &Labs| {
        target(name, "acquire", labs.clients("leases", "acquire", ACQUIRE), r#""granted""#)
    };
    let write = |name, labs: &Labs, body| {
        target(name, "write", labs.clients("resources", "write", body), r#""applied""#)
    };
    let readers = untraced.clients("resources", "read", READ);
    Ok(vec![
        typescript("a no-op object · TypeScript", "floor", "nothing", "{}", "nothing"),
        target("a read, which stores nothing · tracing off", "floor", readers, "value"),
        baseline_acquire("acquire · the paper's TypeScript", "acquire"),
        acquire("acquire · tracing off", &untraced),
        baseline_acquire("acquire · TypeScript with an event log", "acquire-and-tell"),
        acquire("acquire · tracing on", &traced),
        baseline_write("fenced write · the paper's TypeScript", "write"),
        write("fenced write · tracing off", &untraced, WRITE),
        baseline_write("fenced write · TypeScript with an event log", "write-and-tell"),
        write("fenced write · tracing on", &traced, WRITE),
        write("claimed write, idempotency key · repaired, tracing on", &repaired, IDEMPOTENT_WRITE),
    ])
}
