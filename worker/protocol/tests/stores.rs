//! Contract tests for a resource backed by an external store, run against the simulator and a
//! real PostgreSQL. The Worker's tests run the same cases against D1 and R2.
//!
//! The submodules run the course's SQL and `fencepost.sql` on PostgreSQL.

#[path = "stores/demo.rs"]
mod demo;
#[path = "stores/in_our_system.rs"]
mod in_our_system;
#[path = "stores/lost_replies.rs"]
mod lost_replies;
#[path = "stores/postgres.rs"]
mod postgres;
#[path = "stores/printed.rs"]
mod printed;
#[path = "stores/schema.rs"]
mod schema;
#[path = "stores/session.rs"]
mod session;

use postgres::Postgres;
use protocol::fence::outside::{CREATE, Memory, Said, Statement};
use protocol::fence::{FenceInput, FenceReply, FenceRules, FencedResource, Read, Write};
use protocol::machine::{Effect, Effects, Machine};
use protocol::rules::{RuleValue, Rules as _};

const CONTRACT: &str = include_str!("stores/contract.txt");

/// Runs the cases whose rules contain `store`.
fn check(store: &str, mut perform: impl FnMut(&str, &Statement) -> Said) {
    let cases: Vec<&str> = CONTRACT.split("\ncase ").skip(1).collect();
    let of_store = cases.iter().filter(|case| case.contains(store));
    assert!(of_store.clone().count() > 3, "cases for {store}");
    for case in of_store {
        let mut lines = case.lines().filter(|line| !line.is_empty());
        let (name, rules) = (lines.next().expect("a name"), lines.next().expect("rules"));
        let mut resource = FencedResource::restore(None, rules_of(rules));
        let mut read = 0;
        for line in lines {
            let (asked, expected) = line.split_once(" -> ").expect("an answer");
            let reply =
                ask(&mut resource, input(asked, read), |statement| perform(name, statement));
            let (said, version) = said(&reply);
            assert_eq!(said, expected, "{name}: {line}");
            if !asked.ends_with("other") {
                read = version.unwrap_or(read);
            }
        }
    }
}

fn rules_of(line: &str) -> FenceRules {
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

fn input(asked: &str, read: u64) -> FenceInput {
    let key = "k".try_into().expect("a key");
    let words: Vec<&str> = asked.split_whitespace().collect();
    let &[_, token, value, ref rest @ ..] = words.as_slice() else {
        return FenceInput::Read(Read { lease: None, token: None, key });
    };
    let write_id = rest.iter().find_map(|word| word.strip_prefix("id="));
    let version = rest.iter().find_map(|word| word.strip_prefix("if="));
    let version =
        version.map(|word| if word == "read" { read } else { word.parse().expect("one") });
    FenceInput::Write(Write {
        lease: "orders".try_into().expect("a lease"),
        token: token.parse::<u64>().expect("a token").try_into().expect("in range"),
        key,
        value: value.parse::<i64>().expect("a value").try_into().expect("in range"),
        write_id: write_id.map(|id| id.try_into().expect("an id")),
        seq: None,
        if_version: version.map(|version| version.try_into().expect("in range")),
    })
}

/// One request, with what the store is asked for it.
fn ask(
    resource: &mut FencedResource,
    input: FenceInput,
    mut perform: impl FnMut(&Statement) -> Said,
) -> FenceReply {
    let mut next = Some(input);
    while let Some(mut input) = next.take() {
        if let Some(statement) = FencedResource::asks_store(&input) {
            let said = perform(statement);
            input = FencedResource::hears_store(input, said);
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
    panic!("no answer")
}

/// The answer in the words of the cases, and the version that the caller knows now.
fn said(reply: &FenceReply) -> (String, Option<u64>) {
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
fn the_stores_of_the_simulator_keep_the_contract() {
    let mut memory = Memory::default();
    check("store=table", |owner, statement| memory.perform(owner, statement));
    check("store=bucket", |owner, statement| memory.perform(owner, statement));
}

/// The store has done it, and the object hears nothing: the time-out of a database, or a crash.
#[test]
fn a_write_whose_answer_was_lost_is_recognised() {
    for store in ["table", "bucket"] {
        let mut memory = Memory::default();
        let rules = format!("store={store} guard=at_least check_version=on remember_write_ids=on");
        let mut resource = FencedResource::restore(None, rules_of(&rules));
        let mut tell = |line: &str, is_heard: bool| {
            let reply = ask(&mut resource, input(line, 0), |statement| {
                let said = memory.perform("ledger", statement);
                if is_heard { said } else { Said::Failed("it took too long".to_owned()) }
            });
            // What is known is on disk.
            let left = resource.record().clone();
            resource = FencedResource::restore(Some(left), resource.rules());
            said(&reply).0
        };
        assert_eq!(tell("write 1 10 id=w1", false), "no store");
        assert_eq!(tell("write 1 10 id=w1", true), "duplicate");
        assert_eq!(tell("write 1 10 id=w1", true), "duplicate");
        assert_eq!(tell("write 1 20 id=w2", false), "no store");
        assert_eq!(tell("write 1 30 id=w3", true), "applied");
        // Nobody can say any more whether it was there in between. It does not lie over what is.
        assert_eq!(tell("write 1 20 id=w2", true), "no store");
        assert_eq!(tell("read", true), "30");
    }
}

#[test]
fn the_statement_does_the_same_in_postgresql() {
    let mut server = Postgres::start(CREATE);
    check("store=table", |owner, statement| server.perform(owner, statement));
}
