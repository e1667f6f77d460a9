//! Contract tests for a resource backed by an external store, run against the simulator and a
//! real PostgreSQL. The Worker's tests run the same cases against D1 and R2.
//!
//! The submodules run `fencepost.sql`, and check what the lessons say about PostgreSQL.

mod demo;
mod isolation;
mod postgres;
mod schema;
mod session;
mod two_phase_commit;

use postgres::Postgres;
use protocol::fence::outside::{CREATE, Memory, Statement, StoreResponse};
use protocol::fence::{FenceInput, FenceReply, FenceRules, FencedResource, Read, Write};
use protocol::machine::{Effect, Effects, Machine};
use protocol::rules::{RuleValue, Rules as _};

const CONTRACT: &str = include_str!("contract.txt");

/// Runs the contract cases whose rules contain `store`. `perform` executes a statement for a case.
fn check_contract(store: &str, mut perform: impl FnMut(&str, &Statement) -> StoreResponse) {
    let cases: Vec<&str> = CONTRACT.split("\ncase ").skip(1).collect();
    let store_cases = cases.iter().filter(|case| case.contains(store));
    assert!(store_cases.clone().count() > 3, "cases for {store}");
    for case in store_cases {
        let mut lines = case.lines().filter(|line| !line.is_empty());
        let (name, rules) = (lines.next().expect("a name"), lines.next().expect("rules"));
        let mut resource = FencedResource::restore(None, parse_rules(rules));
        let mut last_version = 0;
        for line in lines {
            let (request, expected) = line.split_once(" -> ").expect("an expected reply");
            let reply =
                run_request(&mut resource, parse_request(request, last_version), |statement| {
                    perform(name, statement)
                });
            let (actual, version) = describe_reply(&reply);
            assert_eq!(actual, expected, "{name}: {line}");
            if !request.ends_with("other") {
                last_version = version.unwrap_or(last_version);
            }
        }
    }
}

/// Parses a case's `rules` line.
fn parse_rules(line: &str) -> FenceRules {
    let mut rules = FenceRules::published();
    for (rule, value) in line.split_whitespace().filter_map(|word| word.split_once('=')) {
        let value = match value {
            "on" => RuleValue::Switch(true),
            "off" => RuleValue::Switch(false),
            word => RuleValue::Choice(word.to_owned()),
        };
        rules.set(rule, &value).expect("a rule of a resource");
    }
    rules
}

/// Parses a request line. `if=read` stands for `last_version`.
fn parse_request(request: &str, last_version: u64) -> FenceInput {
    let key = "k".try_into().expect("a key");
    let words: Vec<&str> = request.split_whitespace().collect();
    let &[_, token, value, ref rest @ ..] = words.as_slice() else {
        return FenceInput::Read(Read { lease: None, token: None, key });
    };
    let write_id = rest.iter().find_map(|word| word.strip_prefix("id="));
    let version = rest.iter().find_map(|word| word.strip_prefix("if="));
    let version = version
        .map(|word| if word == "read" { last_version } else { word.parse().expect("a version") });
    FenceInput::Write(Write {
        write_id: write_id.map(|id| id.try_into().expect("an id")),
        if_version: version.map(|version| version.try_into().expect("in range")),
        ..Write::new(
            "orders".try_into().expect("a lease"),
            token.parse::<u64>().expect("a token").try_into().expect("in range"),
            key,
            value.parse::<i64>().expect("a value").try_into().expect("in range"),
        )
    })
}

/// Runs one request to completion, executing its store statements with `perform`.
fn run_request(
    resource: &mut FencedResource,
    input: FenceInput,
    mut perform: impl FnMut(&Statement) -> StoreResponse,
) -> FenceReply {
    let mut next = Some(input);
    while let Some(mut input) = next.take() {
        if let Some(statement) = FencedResource::store_query(&input) {
            let response = perform(statement);
            input = FencedResource::with_store_response(input, response);
        }
        let mut effects = Effects::<FencedResource>::new();
        resource.step(0, input, &mut effects);
        for effect in effects {
            match effect {
                Effect::Reply(reply) => return reply,
                Effect::Defer(input) => next = Some(input),
                _ => {}
            }
        }
    }
    panic!("the resource did not reply")
}

/// Formats a reply as in `contract.txt`. Also returns the version that the reply reports, if any.
fn describe_reply(reply: &FenceReply) -> (String, Option<u64>) {
    match reply {
        FenceReply::Applied { version } => ("applied".to_owned(), Some(*version)),
        FenceReply::Value { value: Some(value), version, .. } => {
            (value.to_string(), Some(*version))
        }
        FenceReply::Value { value: None, .. } => ("nothing".to_owned(), Some(0)),
        FenceReply::Fenced { .. } => ("fenced".to_owned(), None),
        FenceReply::Changed { .. } => ("changed".to_owned(), None),
        FenceReply::Duplicate { .. } => ("duplicate".to_owned(), None),
        FenceReply::Conflict { .. } => ("conflict".to_owned(), None),
        FenceReply::NoStore { .. } => ("no store".to_owned(), None),
        other => (format!("{other:?}"), None),
    }
}

#[test]
fn simulated_stores_satisfy_the_contract() {
    let mut memory = Memory::default();
    check_contract("store=table", |owner, statement| memory.perform(owner, statement));
    check_contract("store=bucket", |owner, statement| memory.perform(owner, statement));
}

/// The store applies a write, but a database timeout or a crash hides the result from the resource.
#[test]
fn retry_after_a_lost_store_response_is_not_applied_twice() {
    for store in ["table", "bucket"] {
        let mut memory = Memory::default();
        let rules = format!("store={store} guard=at_least check_version=on remember_write_ids=on");
        let mut resource = FencedResource::restore(None, parse_rules(&rules));
        let mut send = |line: &str, store_responds: bool| {
            let reply = run_request(&mut resource, parse_request(line, 0), |statement| {
                let response = memory.perform("ledger", statement);
                if store_responds {
                    response
                } else {
                    StoreResponse::Failed("it took too long".to_owned())
                }
            });
            // Restart the resource, so that it remembers only what it has persisted.
            let record = resource.record().clone();
            resource = FencedResource::restore(Some(record), resource.rules());
            describe_reply(&reply).0
        };
        assert_eq!(send("write 1 10 id=w1", false), "no store");
        assert_eq!(send("write 1 10 id=w1", true), "duplicate");
        assert_eq!(send("write 1 10 id=w1", true), "duplicate");
        assert_eq!(send("write 1 20 id=w2", false), "no store");
        assert_eq!(send("write 1 30 id=w3", true), "applied");
        // It is now unknown whether `w2` was ever applied. Its retry must not overwrite `w3`.
        assert_eq!(send("write 1 20 id=w2", true), "no store");
        assert_eq!(send("read", true), "30");
    }
}

#[test]
fn postgresql_satisfies_the_contract() {
    let mut server = Postgres::start(CREATE);
    check_contract("store=table", |owner, statement| server.perform(owner, statement));
}
