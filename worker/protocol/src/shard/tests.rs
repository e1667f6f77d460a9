use super::*;
use crate::ids::Label;
use crate::machine::scripted::{events_of, restore_and_step};
use crate::rules::{RuleValue, Rules};
use crate::table::Tabled;

fn without(rule: &str) -> ShardRules {
    let mut rules = ShardRules::repaired();
    rules.set(rule, &RuleValue::Switch(false)).expect("a rule of the shard");
    rules
}

fn value(text: &str) -> Value {
    text.parse::<i64>().expect("a number").try_into().expect("a number in range")
}

fn epoch(text: &str) -> Count {
    text.parse::<u64>().expect("a number").try_into().expect("an epoch")
}

/// Parses an input: `put k 5 id=o1 map=1 client=a seq=1`, `add k 5`, `seal 1` or
/// `open 1 k=5 next-of-a=2 known=o1 after=1`. `land` applies the oldest deferred operation,
/// `land-last` the newest, and `crash` drops them all.
fn input(text: &str, pending: &mut Vec<ShardInput>) -> Option<ShardInput> {
    let args: Vec<_> = text.split_whitespace().collect();
    let option = |name: &str| args.iter().find_map(|arg| arg.strip_prefix(name)?.strip_prefix('='));
    let key = |text: &str| Label::try_from(text).expect("a key");
    let apply = |op: Op| {
        let op_id = option("id").map(|id| Label::try_from(id).expect("an id"));
        let client = option("client").map(|name| Label::try_from(name).expect("a client"));
        let (map_epoch, seq) = (option("map").map(epoch), option("seq").map(epoch));
        ShardInput::Apply(Apply { op, op_id, map_epoch, client, seq })
    };
    Some(match args[0] {
        "put" => apply(Op::Put { key: key(args[1]), value: value(args[2]) }),
        "add" => apply(Op::Add { key: key(args[1]), amount: value(args[2]) }),
        "seal" => ShardInput::Seal(Seal { map_epoch: epoch(args[1]) }),
        "open" => {
            let pairs = args[2..].iter().filter_map(|arg| arg.split_once('='));
            let (mut state, mut sequences) = (SortedMap::new(), SortedMap::new());
            for (name, text) in pairs.filter(|(name, _)| *name != "known") {
                match name.strip_prefix("next-of-") {
                    Some(client) => drop(sequences.insert(key(client), epoch(text))),
                    None => drop(state.insert(key(name), value(text))),
                }
            }
            let after_loss = state.remove(&key("after")).map(|n| epoch(&n.to_string()));
            let operations = option("known").into_iter().map(|id| {
                let operation =
                    MovedOperation { seq: 9, summary: "add k + 5".to_owned(), value: Some(5) };
                (key(id), operation)
            });
            let operations = operations.collect();
            ShardInput::Open(Open {
                map_epoch: epoch(args[1]),
                state,
                sequences,
                operations,
                after_loss,
            })
        }
        "land" => pending.remove(0),
        "land-last" => pending.pop().expect("a deferred input"),
        "crash" => {
            pending.clear();
            return None;
        }
        other => panic!("unknown command: {other}"),
    })
}

fn format_reply(reply: &ShardReply) -> String {
    match reply {
        ShardReply::Applied { seq, value } => format!("applied {seq}, now {value}"),
        ShardReply::Duplicate { seq, value: Some(value) } => {
            format!("duplicate of {seq}, then {value}")
        }
        ShardReply::Duplicate { seq, value: None } => format!("duplicate of {seq}"),
        ShardReply::Conflict { op_id } => format!("conflict {op_id}"),
        ShardReply::WrongEpoch { current } => format!("wrong epoch, it is {current}"),
        ShardReply::StorageLost { n_losses } => format!("storage lost {n_losses}"),
        ShardReply::Sealed { map_epoch, seq, state, sequences, .. } => {
            let state: String = state.iter().map(|(key, n)| format!(" {key}={n}")).collect();
            let next = sequences.iter().map(|(client, n)| format!(" next-of-{client}={n}"));
            format!("sealed for {map_epoch} at {seq}{state}{}", next.collect::<String>())
        }
        ShardReply::Begun => "begun".to_owned(),
        ShardReply::Queued { n_before } => format!("queued after {n_before}"),
        ShardReply::Busy { jobs_max } => format!("busy with {jobs_max}"),
        ShardReply::Opened { map_epoch } => format!("opened for {map_epoch}"),
        ShardReply::OutOfRange { value, .. } => format!("out of range, it stays {value}"),
        ShardReply::Gap { expected } => format!("gap, send {expected}"),
        ShardReply::TooManyIds { ids_max } => format!("no more than {ids_max} ids"),
        ShardReply::Full { keys_max } => format!("full at {keys_max}"),
    }
}

/// Runs `input => reply` lines. The state machine restarts from its persisted record before each
/// line.
fn check(rules: ShardRules, script: &str) -> ShardRecord {
    let mut record = ShardRecord::default();
    let mut pending = Vec::new();
    for line in script.trim().lines().map(str::trim) {
        let (command, expected) = line.split_once(" => ").unwrap_or((line, ""));
        if let Some(n_losses) = command.strip_prefix("loss ") {
            record = ShardCoordinator::after_loss(rules, n_losses.parse().expect("a number"));
            continue;
        }
        let Some(input) = input(command, &mut pending) else { continue };
        let (reply, deferred) = restore_and_step::<ShardCoordinator>(&mut record, rules, 0, input);
        pending.extend(deferred);
        assert_eq!(reply.as_ref().map_or_else(String::new, format_reply), expected, "{line}");
    }
    record
}

/// Lists the last line's event kinds, each with the rule that caused it.
fn events(rules: ShardRules, script: &str) -> String {
    let (before, last) = script.trim().rsplit_once('\n').unwrap_or(("", script.trim()));
    let record = if before.is_empty() { <_>::default() } else { check(rules, before) };
    let input = input(last.trim(), &mut Vec::new()).expect("an input");
    events_of::<ShardCoordinator>(record, rules, 0, input)
}

#[test]
fn a1_a_new_shard_needs_no_row() {
    for rules in
        [ShardRules::repaired(), ShardRules { atomic_apply: true, ..ShardRules::published() }]
    {
        check(rules, "add k 5 => applied 1, now 5\nput k 2 => applied 2, now 2");
    }
    assert_eq!(ShardCoordinator::restore(None, ShardRules::repaired()).record().number, 0);
}

#[test]
fn a2_operations_take_effect_in_sequence() {
    let published = check(
        ShardRules::published(),
        "put k 1
         put k 2
         land-last => applied 2, now 2
         land => applied 1, now 1",
    );
    let numbers: Vec<_> = published.log.iter().map(|logged| logged.number).collect();
    assert_eq!(numbers, [2, 1], "the older operation is applied last");
    check(ShardRules::repaired(), "put k 1 => applied 1, now 1\nput k 2 => applied 2, now 2");
}

#[test]
fn a3_sequence_numbers_map_one_to_one_to_operations() {
    let script = "add k 1 id=o\ncrash\nadd k 1 id=o\nland => applied 2, now 1";
    for rules in [ShardRules::published(), without("atomic_apply")] {
        let record = check(rules, script);
        assert_eq!((record.number, record.log.len()), (2, 1), "number 1 has no operation");
    }
    // A rejected operation does not consume a sequence number.
    let too_large = "put k 9007199254740991 => applied 1, now 9007199254740991
                     add k 1 => out of range, it stays 9007199254740991";
    assert_eq!(check(ShardRules::repaired(), too_large).number, 1);
}

#[test]
fn a4_retried_operation_is_applied_once() {
    let retry = |reply: &str| format!("add k 5 id=o => applied 1, now 5\nadd k 5 id=o => {reply}");
    check(ShardRules::repaired(), &retry("duplicate of 1, then 5"));
    check(without("remember_op_ids"), &retry("applied 2, now 10"));
    check(
        ShardRules::repaired(),
        "add k 5 id=o => applied 1, now 5
         add k 6 id=o => conflict o
         put k 5 id=o => conflict o
         add k 5 => applied 2, now 10
         add k 5 => applied 3, now 15",
    );
}

#[test]
fn a5_padded_or_empty_name_is_rejected() {
    use crate::ids::Name;
    assert!(Name::try_from("7").is_ok());
    // " 7" is rejected. "07" and "7" are different names, as they are on the platform.
    assert!(Name::try_from(" 7").is_err() && Name::try_from("").is_err());
}

#[test]
fn a6_two_maps_are_never_served_at_once() {
    check(
        ShardRules::repaired(),
        "add k 5 map=0 => applied 1, now 5
         add k 5 map=1 => wrong epoch, it is 0
         seal 1 => sealed for 1 at 1 k=5
         add k 5 => sealed for 1 at 1
         add k 5 map=1 => sealed for 1 at 1
         seal 1 => sealed for 1 at 1 k=5
         seal 0 => wrong epoch, it is 1
         open 0 => wrong epoch, it is 1
         open 2 k=7 j=1 => opened for 2
         add k 1 map=1 => wrong epoch, it is 2
         add k 1 map=2 => applied 2, now 8",
    );
    let early = "add k 5 map=1 => applied 1, now 5\nadd k 5 map=0 => applied 2, now 10";
    check(without("check_map_epoch"), early);
    // Lower epochs and operations on a sealed shard are rejected under any rules.
    check(
        without("check_map_epoch"),
        "open 2 => opened for 2\nopen 1 => wrong epoch, it is 2\nseal 3 => sealed for 3 at 0\nadd k 1 => sealed for 3 at 0",
    );
}

#[test]
fn a6_duplicate_open_does_not_overwrite_later_writes() {
    check(
        ShardRules::repaired(),
        "open 1 k=5 => opened for 1
         add k 1 map=1 => applied 1, now 6
         open 1 k=5 => opened for 1
         add k 1 map=1 => applied 2, now 7
         open 0 k=9 => wrong epoch, it is 1",
    );
}

#[test]
fn a6_sealed_shard_still_deduplicates_retries() {
    let moved = |reply: &str| {
        format!(
            "add k 5 id=o => applied 1, now 5
             seal 1 => sealed for 1 at 1 k=5
             add k 5 id=p => sealed for 1 at 1
             add k 5 id=o => {reply}"
        )
    };
    check(ShardRules::repaired(), &moved("duplicate of 1, then 5"));
    check(without("remember_op_ids"), &moved("sealed for 1 at 1"));
}

#[test]
fn deferred_operation_can_land_after_a_seal() {
    let script = "add k 5\nseal 1 => sealed for 1 at 1\nland => applied 1, now 5";
    check(ShardRules::published(), script);
}

#[test]
fn keys_are_bounded() {
    let mut script = String::new();
    for n in 1..=KEYS_MAX {
        script += &format!("put k{n} 0 => applied {n}, now 0\n");
    }
    script += "put one-more 0 => full at 64\nadd k1 1 => applied 65, now 1\n";
    script += "open 1 one-more=1 => full at 64\nopen 1 k1=7 => opened for 1";
    assert_eq!(check(ShardRules::repaired(), &script).state.len(), KEYS_MAX);
    // Two new keys are admitted concurrently, but only one fits.
    let mut script = String::new();
    for n in 1..KEYS_MAX {
        script += &format!("put k{n} 0\nland => applied {n}, now 0\n");
    }
    script += "put a 1\nput b 1\nland => applied 64, now 1\nland => full at 64";
    assert_eq!(check(ShardRules::published(), &script).state.len(), KEYS_MAX);
}

#[test]
fn the_log_is_bounded_and_the_oldest_is_evicted() {
    let mut script = String::new();
    for n in 1..=LOG_MAX + 1 {
        script += &format!("add k 1 id=o{n} => applied {n}, now {n}\n");
    }
    script += "add k 1 id=o2 => duplicate of 2, then 2\nadd k 1 id=o1 => applied 66, now 66";
    assert_eq!(check(ShardRules::repaired(), &script).log.len(), LOG_MAX);
}

#[test]
fn every_event_names_the_rule_that_decided() {
    let cases = [
        ("add k 1", "operation_applied by one_writer"),
        ("add k 5 id=o", "operation_repeated by remember_op_ids"),
        ("add k 6 id=o", "operation_conflicted by remember_op_ids"),
        ("add k 1 map=9", "operation_refused by check_map_epoch"),
        ("seal 1", "shard_sealed by sealed"),
        ("open 1", "shard_opened by check_map_epoch"),
        ("open 0", ""),
    ];
    for (last, expected) in cases {
        let script = format!("add k 5 id=o => applied 1, now 5\n{last}");
        assert_eq!(events(ShardRules::repaired(), &script), expected, "{last}");
    }
    let sealed = "seal 1 => sealed for 1 at 0\nadd k 1";
    assert_eq!(events(ShardRules::repaired(), sealed), "operation_refused by sealed");
    let lower = "open 2 => opened for 2\nseal 1";
    assert_eq!(events(ShardRules::repaired(), lower), "operation_refused by check_map_epoch");
    let numbered = "operation_numbered by atomic_apply";
    assert_eq!(events(ShardRules::published(), "add k 1"), numbered);
}

#[test]
fn tick_is_a_no_op() {
    let mut machine = ShardCoordinator::restore(None, ShardRules::repaired());
    let mut effects = Vec::new();
    machine.step(1_000, ShardCoordinator::tick(), &mut effects);
    assert_eq!((effects, machine.next_deadline()), (vec![], None));
}

#[test]
fn record_round_trips_through_rows_and_json() {
    let populated = check(
        ShardRules::repaired(),
        "open 3 b=-7 => opened for 3
         add a 5 id=o1 map=3 => applied 1, now 5
         put b 9007199254740991 map=3 => applied 2, now 9007199254740991
         seal 4 => sealed for 4 at 2 a=5 b=9007199254740991",
    );
    let never_sealed = check(ShardRules::repaired(), "add a 5 => applied 1, now 5");
    for record in [populated, never_sealed, ShardRecord::default()] {
        assert_eq!(ShardRecord::from_rows(&record.to_rows()), Some(record.clone()));
        let json = serde_json::to_string(&record).expect("a serializable record");
        assert_eq!(serde_json::from_str::<ShardRecord>(&json).expect("a round trip"), record);
        for (rows, table) in record.to_rows().iter().zip(ShardRecord::SCHEMA) {
            assert!(rows.iter().all(|row| row.len() == table.columns.len()), "{}", table.name);
        }
    }
    assert_eq!(ShardRecord::from_rows(&[vec![], vec![], vec![]]), None, "nothing stored");
    assert_eq!(ShardRecord::from_rows(&[]), None);
}

#[test]
fn e6_operations_are_applied_in_client_order() {
    let late = "put lamp 0 client=a seq=2 => ";
    let script = format!(
        "{late}gap, send 1
         put lamp 1 client=a seq=1 => applied 1, now 1
         put lamp 1 client=a seq=1 => gap, send 2
         put lamp 7 client=b seq=1 => applied 2, now 7
         {late}applied 3, now 0"
    );
    check(ShardRules::repaired(), &script);
    let off = format!("{late}applied 1, now 0\nput lamp 1 client=a seq=1 => applied 2, now 1");
    check(without("check_sequence"), &off);
}

#[test]
fn client_sequence_numbers_migrate_with_the_keys() {
    let old = "put lamp 1 client=a seq=1 => applied 1, now 1
               seal 1 => sealed for 1 at 1 lamp=1 next-of-a=2";
    check(ShardRules::repaired(), old);
    let new = "seal 0 => sealed for 0 at 0
               open 1 lamp=1 next-of-a=2 => opened for 1
               put lamp 3 client=a seq=3 map=1 => gap, send 2
               put lamp 2 client=a seq=2 map=1 => applied 1, now 2";
    check(ShardRules::repaired(), new);
}

#[test]
fn fc27_shard_serves_nothing_after_storage_loss_until_reopened() {
    check(
        ShardRules::repaired(),
        "add k 5 => applied 1, now 5
         seal 1 => sealed for 1 at 1 k=5
         loss 1
         add k 5 => storage lost 1
         seal 2 => storage lost 1
         open 1 k=5 => storage lost 1
         open 2 k=5 after=1 => opened for 2
         add k 1 map=2 => applied 1000000001, now 6
         loss 2
         open 2 after=1 => storage lost 2",
    );
    check(
        without("notice_lost_storage"),
        "seal 1 => sealed for 1 at 0\nloss 1\nadd k 5 => applied 1, now 5",
    );
}

#[test]
fn fc29_new_shard_deduplicates_migrated_operations() {
    let sealed = check(ShardRules::repaired(), "add k 5 id=o1 => applied 1, now 5");
    assert_eq!(sealed.operations()["o1"].value, Some(5));
    let opened = check(
        ShardRules::repaired(),
        "open 1 k=5 known=o1 => opened for 1
         add k 5 id=o1 map=1 => duplicate of 9, then 5
         add k 5 id=o2 map=1 => applied 1, now 10",
    );
    assert_eq!(opened.operations().len(), 2, "both migrate with the next move");
    assert_eq!(ShardRecord::from_rows(&opened.to_rows()), Some(opened));
}
