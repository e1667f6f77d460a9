use super::*;
use crate::machine::scripted::{events_of, restore_and_step};
use crate::rules::{RuleValue, Rules};
use crate::table::Tabled;

fn without(rule: &str) -> FenceRules {
    let mut rules = FenceRules::repaired();
    rules.set(rule, &RuleValue::Switch(false)).expect("a rule of the fence");
    rules
}

fn guarded(guard: Guard) -> FenceRules {
    FenceRules { guard, ..FenceRules::repaired() }
}

fn number<T: TryFrom<u64, Error: core::fmt::Debug>>(text: &str) -> T {
    text.parse::<u64>().expect("a number").try_into().expect("a number in range")
}

/// Parses an input: `claim 1 after=1`, `write 1 k=5 id=w1 seq=1 if=3`, `read 1 k` or `read - k`.
/// `land` stores the oldest deferred write, `land-last` the newest, and `crash` drops them all.
/// A prefix names another lease: `other/claim 1`.
fn input(text: &str, pending: &mut Vec<Write>) -> Option<FenceInput> {
    let (lease, rest) = text.split_once('/').unwrap_or(("orders", text));
    let lease = Name::try_from(lease).expect("a lease");
    let args: Vec<_> = rest.split_whitespace().collect();
    let option = |name: &str| args.iter().find_map(|arg| arg.strip_prefix(name)?.strip_prefix('='));
    Some(match args[0] {
        "claim" => {
            let (token, after_loss) = (number(args[1]), option("after").map(number));
            FenceInput::Claim(Claim { lease, token, after_loss })
        }
        "write" => {
            let (key, value) = args[2].split_once('=').expect("a key and a value");
            let value = value.parse::<i64>().expect("a number").try_into().expect("in range");
            FenceInput::Write(Write {
                write_id: option("id").map(|id| Label::try_from(id).expect("an id")),
                seq: option("seq").map(number),
                if_version: option("if").map(number),
                ..Write::new(lease, number(args[1]), key.try_into().expect("a key"), value)
            })
        }
        "read" => FenceInput::Read(Read {
            lease: Some(lease),
            token: (args[1] != "-").then(|| number(args[1])),
            key: args[2].try_into().expect("a key"),
        }),
        "land" => FenceInput::StorePayload(pending.remove(0)),
        "land-last" => FenceInput::StorePayload(pending.pop().expect("a deferred input")),
        "crash" => {
            pending.clear();
            return None;
        }
        other => panic!("unknown command: {other}"),
    })
}

fn format_reply(reply: &FenceReply) -> String {
    match reply {
        FenceReply::Claimed { token } => format!("claimed {token}"),
        FenceReply::Applied { version } => format!("applied {version}"),
        FenceReply::Duplicate { first } => {
            format!("duplicate of {} by {}", first.version, first.token)
        }
        FenceReply::Fenced { presented, high_water_mark } => {
            format!("fenced {presented} by {high_water_mark}")
        }
        FenceReply::NotClaimed { presented, claimed } => {
            format!("not claimed {presented}, but {claimed}")
        }
        FenceReply::Changed { version } => format!("changed to version {version}"),
        FenceReply::TooManyIds { ids_max } => format!("no more than {ids_max} ids"),
        FenceReply::Gap { expected } => format!("gap, send {expected}"),
        FenceReply::Value { value, version, token } => {
            let value = value.map_or("nothing".to_owned(), |value| value.to_string());
            format!("{value}, version {version} by {token}")
        }
        FenceReply::Conflict { write_id } => format!("conflict {write_id}"),
        FenceReply::NoStore { reason } => format!("no store: {reason}"),
        FenceReply::StorageLost { n_losses } => format!("storage lost {n_losses}"),
        FenceReply::Full { keys_max } => format!("full at {keys_max}"),
        other => panic!("a response about the row: {other:?}"),
    }
}

/// Runs `input => reply` lines. The state machine restarts from its persisted record before each
/// line.
fn check(rules: FenceRules, script: &str) -> FenceRecord {
    let mut record = FenceRecord::default();
    let mut pending = Vec::new();
    for line in script.trim().lines().map(str::trim) {
        let (command, expected) = line.split_once(" => ").unwrap_or((line, ""));
        if let Some(n_losses) = command.strip_prefix("loss ") {
            record = FencedResource::after_loss(rules, n_losses.parse().expect("a number"));
            continue;
        }
        let Some(input) = input(command, &mut pending) else { continue };
        let (reply, deferred) = restore_and_step::<FencedResource>(&mut record, rules, 0, input);
        for input in deferred {
            let FenceInput::StorePayload(write) = input else { panic!("deferred: {input:?}") };
            pending.push(write);
        }
        assert_eq!(reply.as_ref().map_or_else(String::new, format_reply), expected, "{line}");
    }
    record
}

/// Lists the last line's event kinds, each with the rule that caused it.
fn events(rules: FenceRules, script: &str) -> String {
    let (before, last) = script.trim().rsplit_once('\n').unwrap_or(("", script.trim()));
    let record = if before.is_empty() { <_>::default() } else { check(rules, before) };
    let input = input(last.trim(), &mut Vec::new()).expect("an input");
    events_of::<FencedResource>(record, rules, 0, input)
}

/// Writes with tokens 1, 2 and 3 against a high-water mark of 2.
#[test]
fn each_guard_compares_the_token_with_the_high_water_mark() {
    let cases = [
        (Guard::None, ["applied 2", "applied 2", "applied 2"]),
        (Guard::AtLeast, ["fenced 1 by 2", "applied 2", "applied 2"]),
        (Guard::Strict, ["fenced 1 by 2", "fenced 2 by 2", "applied 2"]),
    ];
    for (guard, expected) in cases {
        for (token, reply) in (1..).zip(expected) {
            let script = format!("write 2 k=20 => applied 1\nwrite {token} k=7 => {reply}");
            check(guarded(guard), &script);
        }
    }
    let claimed = ["fenced 1 by 2", "applied 1", "not claimed 3, but 2"];
    for (token, reply) in (1..).zip(claimed) {
        let script = format!("claim 2 => claimed 2\nwrite {token} k=7 => {reply}");
        check(FenceRules::repaired(), &script);
    }
}

#[test]
fn c1_only_a_claim_stops_a_stale_write_that_arrives_first() {
    for guard in [Guard::None, Guard::AtLeast, Guard::Strict] {
        check(
            FenceRules { fence_reads: false, ..guarded(guard) },
            "read 1 k => nothing, version 0 by 0
             read 2 k => nothing, version 0 by 0
             write 1 k=10 => applied 1
             write 2 k=20 => applied 2",
        );
    }
    check(
        FenceRules::repaired(),
        "claim 1 => claimed 1
         read 1 k => nothing, version 0 by 0
         claim 2 => claimed 2
         read 2 k => nothing, version 0 by 0
         write 1 k=10 => fenced 1 by 2
         write 2 k=20 => applied 1
         claim 1 => fenced 1 by 2
         claim 2 => claimed 2
         write 2 k=21 => applied 2
         write 3 k=30 => not claimed 3, but 2",
    );
    // A claim raises the high-water mark under the `at_least` guard too.
    check(guarded(Guard::AtLeast), "claim 2 => claimed 2\nwrite 1 k=10 => fenced 1 by 2");
}

#[test]
fn c2_retried_write_is_reported_as_a_duplicate() {
    let lost = |reply: &str| {
        format!("claim 5 => claimed 5\nwrite 5 k=1 id=w => applied 1\nwrite 5 k=1 id=w => {reply}")
    };
    check(FenceRules::repaired(), &lost("duplicate of 1 by 5"));
    check(without("remember_write_ids"), &lost("applied 2"));
    // The paper's guard rejects a retry of an applied write as stale.
    let published = FenceRules { atomic_write: true, ..FenceRules::published() };
    check(published, "write 5 k=1 id=w => applied 1\nwrite 5 k=1 id=w => fenced 5 by 5");
    check(published, "write 5 k=1 id=w => applied 1\nwrite 6 k=1 id=w => applied 2");
    // A retry gets the original result even if its grant has since been fenced off.
    check(
        FenceRules::repaired(),
        "claim 1 => claimed 1
         write 1 k=1 id=w => applied 1
         claim 2 => claimed 2
         write 1 k=1 id=w => duplicate of 1 by 1
         write 2 k=2 id=w => conflict w
         write 2 j=1 id=w => conflict w
         write 1 k=1 id=v => fenced 1 by 2",
    );
}

#[test]
fn c3_writes_of_one_grant_keep_their_order() {
    let overtaken = "write 6 k=6 => applied 1\nwrite 5 k=5 => fenced 5 by 6";
    check(guarded(Guard::Strict), overtaken);
    check(
        FenceRules::repaired(),
        "claim 1 => claimed 1
         write 1 k=2 seq=2 => gap, send 1
         write 1 k=1 seq=1 => applied 1
         write 1 j=2 seq=2 => applied 1
         write 1 k=1 seq=1 => gap, send 3
         write 1 k=9 => applied 2
         claim 1 => claimed 1
         write 1 k=3 seq=3 => applied 3
         claim 2 => claimed 2
         write 2 k=4 seq=4 => gap, send 1
         write 2 k=4 seq=1 => applied 4",
    );
    check(without("check_sequence"), "claim 1 => claimed 1\nwrite 1 k=2 seq=2 => applied 1");
    // Without claims too, each grant numbers its writes from 1.
    check(
        guarded(Guard::AtLeast),
        "write 1 k=1 seq=1 => applied 1
         write 1 k=2 seq=2 => applied 2
         write 2 k=3 seq=1 => applied 3
         write 2 k=4 seq=2 => applied 4
         claim 2 => claimed 2
         write 2 k=5 seq=3 => applied 5",
    );
    // Token 0 never raises the high-water mark, but its writes are still sequenced.
    check(
        guarded(Guard::AtLeast),
        "write 0 k=1 seq=1 => applied 1
         write 0 k=1 seq=1 => gap, send 2",
    );
}

#[test]
fn c4_non_atomic_write_lets_a_stale_value_land() {
    let published = FenceRules::published();
    let record = check(
        published,
        "write 5 k=5 id=w
         write 6 k=6
         land-last => applied 1
         land => applied 2",
    );
    assert_eq!(
        record.values["k"],
        Stored { value: 5, token: 5, version: 2 },
        "the older value wins"
    );
    assert_eq!(record.marks["key/k"].high_water_mark, 6, "the newer token set the mark");
    // A crash between the two halves raises the mark and stores nothing. The retry is rejected.
    let record = check(published, "write 5 k=5\ncrash\nwrite 5 k=5 => fenced 5 by 5");
    assert!(record.values.is_empty());
    // With only `atomic_write` off, an older write lands after a newer claim.
    check(
        without("atomic_write"),
        "claim 1 => claimed 1
         write 1 k=1
         claim 2 => claimed 2
         read 2 k => nothing, version 0 by 0
         land => applied 1
         read 2 k => 1, version 1 by 1",
    );
    check(FenceRules::repaired(), "claim 5 => claimed 5\nwrite 5 k=5 => applied 1\ncrash");
}

#[test]
fn c5_per_lease_fence_covers_every_key() {
    let other_key = |reply: &str| format!("write 2 k=2 => applied 1\nwrite 1 j=1 => {reply}");
    let per_key = FenceRules { fence_per_lease: false, ..guarded(Guard::AtLeast) };
    check(per_key, &other_key("applied 1"));
    check(guarded(Guard::AtLeast), &other_key("fenced 1 by 2"));
    check(
        without("fence_per_lease"),
        "claim 1 => claimed 1
         claim 2 => claimed 2
         write 2 k=2 => applied 1
         write 1 k=1 => fenced 1 by 2
         write 1 j=1 => applied 1",
    );
    check(
        FenceRules::repaired(),
        "claim 2 => claimed 2
         write 2 k=2 => applied 1
         write 1 j=1 => fenced 1 by 2",
    );
}

#[test]
fn c6_each_lease_has_its_own_fence() {
    check(
        FenceRules::repaired(),
        "orders/claim 7 => claimed 7
         stock/claim 2 => claimed 2
         orders/write 7 a=1 => applied 1
         stock/write 2 b=1 => applied 1
         stock/write 7 b=1 => not claimed 7, but 2",
    );
}

#[test]
fn c7_the_guard_does_not_fail_open() {
    let write = |token: &str| {
        let text = format!(r#"{{"lease":"orders","token":{token},"key":"k","value":1}}"#);
        serde_json::from_str::<Write>(&text)
    };
    assert!(write("5").is_ok());
    for token in ["\"5\"", "null", "5.5", "-1", "1e400", "9007199254740992", "true", "\"zzz\""] {
        assert!(write(token).is_err(), "{token}");
    }
    let no_token = r#"{"lease":"orders","key":"k","value":1}"#;
    assert!(serde_json::from_str::<Write>(no_token).is_err());
    // Token 0 means "unclaimed", so it never counts as a claim.
    check(
        FenceRules::repaired(),
        "write 0 k=1 => not claimed 0, but 0
         claim 0 => claimed 0
         write 0 k=1 => not claimed 0, but 0
         write 1 k=1 => not claimed 1, but 0",
    );
    check(guarded(Guard::Strict), "write 0 k=1 => fenced 0 by 0");
}

#[test]
fn c8_reads_are_fenced() {
    let deposed = |reply: &str| format!("claim 2 => claimed 2\nread 1 k => {reply}");
    check(FenceRules::repaired(), &deposed("fenced 1 by 2"));
    check(without("fence_reads"), &deposed("nothing, version 0 by 0"));
    check(
        FenceRules::repaired(),
        "claim 2 => claimed 2
         write 2 k=5 => applied 1
         read 2 k => 5, version 1 by 2
         read - k => 5, version 1 by 2
         read 2 j => nothing, version 0 by 0",
    );
}

#[test]
fn w3_read_by_a_new_holder_acts_as_a_claim() {
    let read = "claim 1 => claimed 1
                write 1 k=100 => applied 1
                read 2 k => 100, version 1 by 1";
    for guard in [Guard::AtLeast, Guard::Claimed] {
        let late = "\nwrite 1 k=130 => fenced 1 by 2\nwrite 2 k=101 => applied 2";
        check(guarded(guard), &format!("{read}{late}"));
    }
    let lost = "\nwrite 1 k=130 => applied 2\nclaim 2 => claimed 2\nwrite 2 k=101 => applied 3";
    check(without("fence_reads"), &format!("{read}{lost}"));
    // With the paper's guard, a read does not claim, or the reader's own write would be rejected.
    check(guarded(Guard::Strict), "read 1 k => nothing, version 0 by 0\nwrite 1 k=5 => applied 1");
}

#[test]
fn e1_conditional_write_requires_the_current_version() {
    let changed = "claim 1 => claimed 1
                   write 1 k=100 if=0 => applied 1
                   claim 2 => claimed 2
                   write 2 k=120 if=1 id=w => applied 2
                   write 2 k=120 if=1 id=w => duplicate of 2 by 2
                   claim 3 => claimed 3";
    let (stale, nonexistent) = ("\nwrite 3 k=95 if=1 => ", "\nwrite 3 k=95 if=9 => ");
    let rejected = format!("{stale}changed to version 2{nonexistent}changed to version 2");
    check(FenceRules::repaired(), &format!("{changed}{rejected}\nwrite 3 k=95 if=2 => applied 3"));
    check(without("check_version"), &format!("{changed}{stale}applied 3"));
}

#[test]
fn keys_and_fences_are_bounded() {
    let mut script = "claim 1 => claimed 1".to_owned();
    for n in 0..KEYS_MAX {
        script += &format!("\nwrite 1 k{n}=1 => applied 1");
    }
    script += "\nwrite 1 one-more=1 => full at 64\nwrite 1 k0=2 => applied 2";
    assert_eq!(check(FenceRules::repaired(), &script).values.len(), KEYS_MAX);

    // Two new keys are admitted concurrently, but only one fits.
    let mut script = "claim 1 => claimed 1".to_owned();
    for n in 1..KEYS_MAX {
        script += &format!("\nwrite 1 k{n}=1\nland => applied 1");
    }
    script += "\nwrite 1 a=1\nwrite 1 b=1\nland => applied 1\nland => full at 64";
    assert_eq!(check(without("atomic_write"), &script).values.len(), KEYS_MAX);

    let mut script = String::new();
    for n in 0..SCOPES_MAX {
        script += &format!("l{n}/claim 1 => claimed 1\n");
    }
    script += "one-more/claim 1 => full at 64\nl0/claim 2 => claimed 2";
    assert_eq!(check(FenceRules::repaired(), &script).marks.len(), SCOPES_MAX);
    script += "\none-more/write 1 k=1 => full at 64";
    check(guarded(Guard::AtLeast), &script);
}

#[test]
fn write_ids_are_bounded_and_the_oldest_is_evicted() {
    let mut script = "claim 1 => claimed 1".to_owned();
    for n in 1..=WRITES_MAX + 1 {
        script += &format!("\nwrite 1 k={n} id=w{n} => applied {n}");
    }
    script += "\nwrite 1 k=2 id=w2 => duplicate of 2 by 1";
    script += "\nwrite 1 k=1 id=w1 => applied 66";
    assert_eq!(check(FenceRules::repaired(), &script).writes.len(), WRITES_MAX);
}

#[test]
fn every_event_names_the_rule_that_decided() {
    let claimed = "claim 2 => claimed 2\nwrite 2 k=5 id=w seq=1 => applied 1";
    let cases = [
        ("claim 3", "claimed by guard"),
        ("claim 1", "claim_refused by guard"),
        ("write 2 k=6", "write_applied by guard"),
        ("write 1 k=6", "write_refused by guard"),
        ("write 3 k=6", "write_refused by guard"),
        ("write 2 k=6 seq=9", "write_refused by check_sequence"),
        ("write 2 k=5 id=w", "write_repeated by remember_write_ids"),
        ("write 2 k=6 id=w", "write_conflicted by remember_write_ids"),
        ("read 1 k", "read_refused by fence_reads"),
        ("read 2 k", "value_read by nothing"),
    ];
    for (last, expected) in cases {
        let found = events(FenceRules::repaired(), &format!("{claimed}\n{last}"));
        assert_eq!(found, expected, "{last}");
    }
    assert_eq!(events(FenceRules::published(), "write 1 k=1"), "write_admitted by atomic_write");
}

#[test]
fn tick_is_a_no_op() {
    let mut machine = FencedResource::restore(None, FenceRules::repaired());
    let mut effects = Vec::new();
    machine.step(1_000, FencedResource::tick(), &mut effects);
    assert_eq!((effects, machine.next_deadline()), (vec![], None));
}

#[test]
fn record_round_trips_through_rows_and_json() {
    let record = check(
        FenceRules::repaired(),
        "orders/claim 3 => claimed 3
         stock/claim 9007199254740991 => claimed 9007199254740991
         orders/write 3 a=-9007199254740991 id=w1 seq=1 => applied 1
         orders/write 3 a=7 id=w2 seq=2 => applied 2
         stock/write 9007199254740991 b=0 id=w3 => applied 1",
    );
    assert_eq!((record.marks.len(), record.values.len(), record.writes.len()), (2, 2, 3));
    assert_eq!(FenceRecord::from_rows(&record.to_rows()), Some(record.clone()));
    let json = serde_json::to_string(&record).expect("a serializable record");
    assert_eq!(serde_json::from_str::<FenceRecord>(&json).expect("a round trip"), record);
    for (rows, table) in record.to_rows().iter().zip(FenceRecord::SCHEMA) {
        assert!(rows.iter().all(|row| row.len() == table.columns.len()), "{}", table.name);
    }
    let empty = FenceRecord::default().to_rows();
    assert_eq!(FenceRecord::from_rows(&empty), None, "nothing stored");
    assert_eq!(FenceRecord::from_rows(&[]), None);
}

#[test]
fn rules_are_set_by_name() {
    let choice = |choice: &str| RuleValue::Choice(choice.to_owned());
    for (name, guard) in [
        ("none", Guard::None),
        ("at_least", Guard::AtLeast),
        ("strict", Guard::Strict),
        ("claimed", Guard::Claimed),
    ] {
        let mut rules = FenceRules::published();
        assert_eq!(rules.set("guard", &choice(name)), Ok(()));
        assert_eq!((rules.guard, guard.as_str()), (guard, name));
    }
    let mut rules = FenceRules::published();
    for (rule, value) in FenceRules::repaired().entries() {
        assert_eq!(rules.set(rule, &value), Ok(()));
    }
    assert_eq!(rules, FenceRules::repaired());
    for (rule, value) in [
        ("guard", choice("paranoid")),
        ("guard", RuleValue::Switch(true)),
        ("atomic_write", choice("yes")),
        ("atomic", RuleValue::Switch(true)),
    ] {
        assert!(rules.set(rule, &value).is_err(), "{rule} {value}");
    }
    assert_eq!(rules, FenceRules::repaired(), "a rejected update changes nothing");
}

#[test]
fn fc27_storage_loss_requires_a_new_claim() {
    let claimed = "claim 2 => claimed 2\nwrite 2 k=20 => applied 1\nread 2 k => 20, version 1 by 2";
    check(
        FenceRules::repaired(),
        &format!(
            "{claimed}
             loss 1
             write 1 k=7 => storage lost 1
             claim 1 => storage lost 1
             read 2 k => storage lost 1
             claim 2 => storage lost 1
             claim 3 after=1 => claimed 3
             claim 2 after=1 => fenced 2 by 3
             read 3 k => nothing, version 1000000000 by 0
             write 3 k=7 if=1 => changed to version 1000000000
             write 3 k=7 if=1000000000 => applied 1000000001
             loss 2
             claim 4 after=1 => storage lost 2
             claim 4 after=2 => claimed 4
             write 4 k=8 => applied 2000000001"
        ),
    );
    check(without("notice_lost_storage"), &format!("{claimed}\nloss 1\nclaim 1 => claimed 1"));
}
