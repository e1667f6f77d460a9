//! Runs the recipe's test for another system's token check, against SQL stand-ins for such systems.

use crate::postgres::Postgres;
use crate::printed::recipe;
use crate::session::Session;

const AT_LEAST: &str = "records.token <= excluded.token";
const STRICTLY_HIGHER: &str = "records.token < excluded.token";
const AS_TEXT: &str = "records.token::text <= excluded.token::text";
const UNCHECKED: &str = "true";

/// The printed test: each write's token, and whether that write must succeed.
fn printed_steps() -> Vec<(u32, bool)> {
    let lines = recipe("A nightly job").lines().filter(|line| line.contains(". Write "));
    let parse = |line: &str| {
        let (_, rest) = line.split_once("with token ").expect("a token");
        let (token, outcome) = rest.split_once(". ").expect("an outcome");
        (token.parse().expect("a number"), outcome.starts_with("It must succeed"))
    };
    lines.map(parse).collect()
}

/// Returns whether a store that checks `condition` accepts the write.
fn write(store: &mut Session, condition: &str, record: &str, token: u32) -> bool {
    let upsert = format!(
        "INSERT INTO records VALUES ('{record}', {token})
         ON CONFLICT (id) DO UPDATE SET token = excluded.token WHERE {condition};"
    );
    store.query(&upsert) == "INSERT 0 1"
}

fn passes(store: &mut Session, condition: &str, steps: &[(u32, bool)]) -> bool {
    store.query("DELETE FROM records;");
    steps.iter().all(|&(token, succeeds)| write(store, condition, "scratch", token) == succeeds)
}

#[test]
fn only_a_store_that_accepts_equal_tokens_and_compares_numbers_passes() {
    let server = Postgres::start("CREATE TABLE records (id text PRIMARY KEY, token bigint)");
    let mut store = server.connect();
    assert!(passes(&mut store, AT_LEAST, &printed_steps()));
    for condition in [STRICTLY_HIGHER, AS_TEXT, UNCHECKED] {
        assert!(!passes(&mut store, condition, &printed_steps()), "{condition}");
    }

    // Testing only that token 1 fails after token 2 would accept two unusable stores.
    for condition in [STRICTLY_HIGHER, AS_TEXT] {
        assert!(passes(&mut store, condition, &[(2, true), (1, false)]));
    }
    assert!(
        passes(&mut store, STRICTLY_HIGHER, &[(2, true), (2, false)]),
        "no write after a claim"
    );
    assert!(passes(&mut store, AS_TEXT, &[(999, true), (1004, false)]), "the new holder is fenced");

    // A check per record protects neither an unclaimed record nor a deleted one.
    assert!(write(&mut store, AT_LEAST, "claimed", 2));
    assert!(!write(&mut store, AT_LEAST, "claimed", 1));
    assert!(write(&mut store, AT_LEAST, "unclaimed", 1));
    store.query("DELETE FROM records;");
    assert!(write(&mut store, AT_LEAST, "claimed", 1));
}
