use super::*;
use crate::machine::scripted::restore_and_step;
use crate::rules::{RuleValue, Rules};
use crate::table::Tabled;

/// Parses a write: `0 a` stores holder `a` based on version 0, and `- a` omits the version.
fn put(text: &str) -> ApiserverInput {
    let (version, holder) = text.split_once(' ').expect("a version and a holder");
    let version = version.parse::<u64>().ok().map(|number| number.try_into().expect("a count"));
    let spec = Box::new(LeaseSpec {
        holder_identity: Some(holder.to_owned()),
        lease_duration_seconds: Some(15),
        ..LeaseSpec::default()
    });
    let (namespace, name) = ("default".to_owned(), "jobs".to_owned());
    let (labels, annotations) = Default::default();
    ApiserverInput::Put(PutLease { namespace, name, version, spec, labels, annotations })
}

fn delete() -> ApiserverInput {
    let (namespace, name) = ("default".to_owned(), "jobs".to_owned());
    ApiserverInput::Delete(DeleteLease { namespace, name, version: None })
}

/// Checks that each reply contains the given text, restarting from the persisted record each time.
fn check(rules: ApiserverRules, script: Vec<(ApiserverInput, &str)>) -> ApiserverRecord {
    let mut record = ApiserverRecord::default();
    for (input, expected) in script {
        let (reply, _) = restore_and_step::<ApiServer>(&mut record, rules, 7, input.clone());
        let reply = serde_json::to_string(&reply.expect("a response")).expect("JSON");
        assert!(reply.contains(expected), "{input:?}: {reply}");
        assert_eq!(ApiserverRecord::from_rows(&record.to_rows()).as_ref(), Some(&record));
    }
    record
}

#[test]
fn update_requires_the_current_version() {
    let record = check(
        ApiserverRules::repaired(),
        vec![
            (put("0 a"), r#""outcome":"stored""#),
            (put("0 b"), "exists"),
            (put("1 b"), r#""version":2"#),
            (put("1 a"), r#""outcome":"conflict","current":2"#),
            (put("- a"), "version_needed"),
        ],
    );
    assert_eq!(record.leases[0].holder(), Some("b"));
}

#[test]
fn without_check_version_concurrent_updates_both_succeed() {
    let mut off = ApiserverRules::repaired();
    off.set("check_version", &RuleValue::Switch(false)).expect("a rule of the server");
    check(off, vec![(put("0 a"), "stored"), (put("1 b"), "stored"), (put("1 c"), "stored")]);
}

#[test]
fn no_op_update_keeps_the_version() {
    let unchanged = vec![(put("0 a"), r#""version":1"#), (put("1 a"), r#""version":1"#)];
    assert_eq!(check(ApiserverRules::repaired(), unchanged).version, 1);
}

/// A version that is used as a fencing token must map back to its leader.
#[test]
fn version_identifies_the_leader_even_after_deletion() {
    let record = check(
        ApiserverRules::repaired(),
        vec![
            (put("0 a"), "stored"),
            (delete(), "deleted"),
            (put("0 b"), r#""version":3"#),
            (put("3 "), r#""version":4"#),
            (put("4 b"), r#""version":5"#),
        ],
    );
    let leader =
        |version| record.leader_at("jobs", version).map(|term| (term.holder.as_str(), term.since));
    assert_eq!((leader(1), leader(2), leader(3)), (Some(("a", 1)), Some(("a", 1)), Some(("b", 3))));
    assert_eq!((leader(5), leader(6), leader(0)), (Some(("b", 5)), None, None));
    assert!(record.leader_at("others", 1).is_none());
}
