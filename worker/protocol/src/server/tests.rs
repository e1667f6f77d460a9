use super::*;
use crate::machine::scripted::{events_of, restore_and_step};
use crate::rules::{RuleValue, Rules};

/// Parses an input: `lock A 200` or `unlock A`.
fn input(text: &str) -> ServerInput {
    let args: Vec<_> = text.split(' ').collect();
    let value = Label::try_from(args[1]).expect("a value");
    match args[0] {
        "lock" => {
            let ttl_ms = args[2].parse::<u64>().expect("a number");
            ServerInput::Lock(Lock { value, ttl_ms: ttl_ms.try_into().expect("a time") })
        }
        _ => ServerInput::Unlock(Unlock { value }),
    }
}

fn without_value_check() -> ServerRules {
    let mut rules = ServerRules::repaired();
    rules.set("unlock_proves_value", &RuleValue::Switch(false)).expect("a rule of the server");
    rules
}

/// Runs `time: input => reply` lines, restarting from the persisted record before each.
fn check(rules: ServerRules, script: &str) {
    let mut record = ServerRecord::default();
    for line in script.lines().map(str::trim).filter(|line| !line.is_empty()) {
        let (command, expected) = line.split_once(" => ").expect("a reply");
        let (now_ms, command) = command.split_once(": ").expect("a time");
        let now_ms = now_ms.parse().expect("a time");
        let (reply, _) = restore_and_step::<LockServer>(&mut record, rules, now_ms, input(command));
        let reply = serde_json::to_string(&reply.expect("a response")).expect("JSON");
        assert!(reply.contains(expected), "{line}: {reply}");
        assert_eq!(ServerRecord::from_rows(&record.to_rows()).as_ref(), Some(&record));
    }
}

#[test]
fn first_client_holds_the_lock_until_it_expires() {
    check(
        ServerRules::repaired(),
        r#"
        0: lock A 200 => "locked","ttl_ms":200
        150: lock B 200 => "taken","remaining_ms":50
        150: lock A 200 => "taken","remaining_ms":50
        200: lock B 200 => "locked"
        210: unlock B => "unlocked"
        210: unlock B => "not_yours"
        210: lock A 200 => "locked"
        "#,
    );
}

#[test]
fn late_unlock_does_not_release_another_clients_lock() {
    let late = |reply: &str| {
        format!("0: lock A 200 => locked\n200: lock B 200 => locked\n210: unlock A => {reply}")
    };
    check(ServerRules::repaired(), &late("not_yours"));
    check(without_value_check(), &late("unlocked"));
}

#[test]
fn every_event_names_the_rule_that_decided() {
    let held = Held { value: Label::try_from("B").expect("a value"), expires_at_ms: 300 };
    let record = ServerRecord { held: Some(held) };
    let events =
        |rules, text: &str| events_of::<LockServer>(record.clone(), rules, 250, input(text));
    assert_eq!(events(without_value_check(), "lock A 200"), "lock_refused by first_come");
    assert_eq!(events(without_value_check(), "unlock A"), "unlocked by unlock_proves_value");
    let rejected = "unlock_refused by unlock_proves_value";
    assert_eq!(events(ServerRules::repaired(), "unlock A"), rejected);
}
