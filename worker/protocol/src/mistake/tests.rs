use std::assert_matches;

use super::*;

/// The warnings for a log. Each line is a node, a request ID and the event's JSON fields.
fn check(lines: &[(&str, &str, &str)]) -> Vec<String> {
    let mut mistakes = Mistakes::default();
    for (index, (node, request, kind)) in lines.iter().enumerate() {
        let seq = index + 1;
        let text = format!(
            r#"{{"seq":{seq},"at_ms":1,"node":"{node}","lamport":1,"local_seq":{seq},"request":"{request}",{kind}}}"#
        );
        mistakes.observe(&serde_json::from_str(&text).expect(&text));
    }
    mistakes
        .found()
        .iter()
        .map(|mistake| format!("{}: {}", mistake.seq, mistake.sentence))
        .collect()
}

fn granted(token: u64, holder: &str) -> String {
    format!(
        r#""kind":"lease_granted","holder":"{holder}","token":{token},"ttl_ms":1,"expires_at_ms":1,"clock_ms":1,"by":"acquire""#
    )
}

fn write(token: u64, value: i64, version: u64) -> String {
    format!(
        r#""kind":"write_applied","lease":"job","token":{token},"key":"n","value":{value},"version":{version}"#
    )
}

fn rejected(token: u64, value: i64, outcome: &str) -> String {
    format!(
        r#""kind":"write_refused","lease":"job","token":{token},"presented":{token},"key":"n","value":{value},"high_water_mark":2,"outcome":"{outcome}""#
    )
}

fn read(token: u64) -> String {
    format!(r#""kind":"value_read","lease":"job","token":{token},"key":"n","version":1"#)
}

const LEDGER: &str = "resource/ledger";
const API: &str = "apiserver/kubernetes";
const JOB: &str = "lease/job";
const LOST_READ: &str =
    r#""kind":"call_disturbed","operation":"read","is_reply":true,"how":"lost""#;
const UNREACHABLE_ACQUIRE: &str =
    r#""kind":"call_disturbed","operation":"acquire","is_reply":false,"how":"unreachable""#;

#[test]
fn two_senders_under_one_grant_get_one_warning() {
    let warnings = |token| {
        let writes = [1, 2, 3].map(|n| write(token, n, n as u64));
        check(&[
            (LEDGER, "pod-1.1.1", &writes[0]),
            (LEDGER, "pod-2.1.1", &writes[1]),
            (LEDGER, "pod-2.1.2", &writes[2]),
        ])
    };
    assert_matches!(&warnings(4)[..], [only] if only.starts_with("2: `pod-1` and `pod-2` both wrote with token 4"));
    assert_eq!(warnings(0), [""; 0]);
}

#[test]
fn each_mistake_produces_its_warning() {
    let assert_warns = |lines: &[(&str, &str, &str)], expected: &str| {
        let found = check(lines);
        assert!(found.len() == 1 && found[0].contains(expected), "{expected}: {found:?}");
    };
    let (a, b) = (granted(1, "A"), granted(2, "B"));
    let grants = [(JOB, "A.1.1", a.as_str()), (JOB, "B.1.1", b.as_str())];
    assert_warns(&[(LEDGER, "A.1.2", &rejected(1, 5, "not_claimed"))], "1: Not stored: claim");
    let late = rejected(1, 5, "fenced");
    assert_warns(&[grants[0], grants[1], (LEDGER, "A.1.2", &late)], "`B` was granted token 2");
    let (first, again) = (write(1, 5, 1), write(1, 5, 2));
    assert_warns(
        &[(LEDGER, "A.1.2", &first), (LEDGER, "A.1.3", &late)],
        "Not stored, but this grant stored the same value at event 1",
    );
    assert_warns(
        &[(LEDGER, "A.1.2", &first), (LEDGER, "A.1.3", &again)],
        "already stored the same value at event 1",
    );
    let newer = write(2, 7, 2);
    assert_warns(
        &[(LEDGER, "A.1.2", &first), (LEDGER, "B.1.3", &newer)],
        "The key was not read with token 2",
    );
    let lost = [
        (LEDGER, "A.1.2", first.as_str()),
        (LEDGER, "B.1.2", &read(2)),
        (LEDGER, "B.1.2", LOST_READ),
        (LEDGER, "B.1.3", &newer),
    ];
    assert_warns(&lost, "The response to a read was lost at event 3");
    assert_warns(&[(JOB, "A.1.1", UNREACHABLE_ACQUIRE)], "did not arrive, and the lease is free");
}

#[test]
fn a_read_counts_only_for_the_writes_that_are_sent_after_it() {
    let delayed = r#""kind":"call_disturbed","operation":"write","is_reply":false,"how":"delayed""#;
    let (first, second) = (write(1, 5, 1), write(2, 7, 2));
    let (first, second) = ((LEDGER, "A.1.1", &*first), (LEDGER, "B.1.2", &*second));
    for read in [&*read(2), r#""kind":"value_read","key":"n","version":1"#] {
        let (sent, read) = ((LEDGER, "B.1.2", delayed), (LEDGER, "B.1.3", read));
        assert!(check(&[first, sent, read, second]).concat().contains("was not read"));
        assert_eq!(check(&[first, read, sent, read, second]), [""; 0]);
    }
}

#[test]
fn a_former_leader_is_reported_once() {
    let (a, b) = (elected("job", "py-a", 1), elected("job", "py-b", 2));
    let (late, newer) = (rejected(1, 5, "fenced"), write(2, 7, 1));
    let lines = [
        (API, "py-a.1.1", a.as_str()),
        (API, "py-b.1.1", b.as_str()),
        (LEDGER, "py-b.1.2", &newer),
        (LEDGER, "py-a.1.2", &late),
        (LEDGER, "py-a.1.3", &late),
    ];
    let expected = "4: A write from former leader `py-a` arrived after `py-b` took over at version 2. The resource rejected it.";
    assert_eq!(check(&lines), [expected]);
}

#[test]
fn a_client_that_recovers_correctly_gets_no_warning() {
    let (first, newer) = (write(1, 5, 1), write(2, 7, 2));
    let claimed = r#""kind":"claimed","lease":"job","token":2"#;
    let plain = r#""kind":"value_read","key":"n","version":1"#;
    let own_read = [
        (LEDGER, "A.1.2", first.as_str()),
        (LEDGER, "B.1.1", claimed),
        (LEDGER, "B.1.2", plain),
        (LEDGER, "B.1.3", &newer),
    ];
    assert_eq!(check(&own_read), [""; 0], "a read without a token counts");
    let (late, granted) = (rejected(1, 5, "fenced"), granted(3, "A"));
    assert_eq!(check(&[(LEDGER, "A.1.2", &late)]).len(), 1);
    assert_eq!(check(&[(LEDGER, "A.1.2", &late), (JOB, "A.1.3", &granted)]), [""; 0]);
    assert_eq!(check(&[(JOB, "A.1.1", UNREACHABLE_ACQUIRE), (JOB, "A.1.2", &granted)]), [""; 0]);
    let duplicated = [(LEDGER, "A.1.2", first.as_str()), (LEDGER, "A.1.2", late.as_str())];
    assert_eq!(check(&duplicated), [""; 0], "the network sent it twice");
}

#[test]
fn an_abandoned_write_is_reported() {
    let (first, granted) = (write(1, 5, 1), granted(2, "A"));
    let lost = r#""kind":"call_disturbed","operation":"write","is_reply":true,"how":"lost""#;
    let prefix = [(LEDGER, "A.1.2", first.as_str()), (LEDGER, "A.1.2", lost)];
    let next = (JOB, "A.1.3", granted.as_str());
    let found = check(&[prefix.as_slice(), &[next]].concat());
    assert!(found.len() == 1 && found[0].starts_with("1: This write was stored"), "{found:?}");
    let again = r#""kind":"write_repeated","write_id":"w","key":"n""#;
    assert_eq!(check(&[prefix.as_slice(), &[(LEDGER, "A.1.4", again), next]].concat()), [""; 0]);
}

#[test]
fn a_correct_round_gets_no_warning() {
    let (first, newer) = (write(1, 5, 1), write(2, 7, 2));
    let round =
        [(LEDGER, "A.1.2", first.as_str()), (LEDGER, "B.1.2", &read(2)), (LEDGER, "B.1.3", &newer)];
    assert_eq!(check(&round), [""; 0]);
    let held = [(JOB, "A.1.1", granted(1, "A")), (JOB, "B.1.1", UNREACHABLE_ACQUIRE.to_owned())];
    let held: Vec<_> = held.iter().map(|(node, id, kind)| (*node, *id, kind.as_str())).collect();
    assert_eq!(check(&held), [""; 0], "another client holds the lease");
}

#[test]
fn warnings_that_depend_on_the_clients_intent_are_conditional() {
    // These could be a fresh heartbeat, or a deliberate second write of the same value.
    for (second, expected) in [
        (write(2, 7, 2), "If the new value depends on the old one"),
        (write(1, 5, 2), "If this was a retry"),
        (rejected(1, 5, "fenced"), "If this was a retry"),
        (rejected(1, 5, "changed"), "If this was a retry"),
        (rejected(1, 6, "gap"), "is not the next one"),
    ] {
        let found = check(&[(LEDGER, "A.1.1", &write(1, 5, 1)), (LEDGER, "A.1.2", &second)]);
        assert!(found.len() == 1 && found[0].contains(expected), "{expected}: {found:?}");
    }
}

#[test]
fn a_fenced_write_does_not_imply_a_newer_holder() {
    for (token, expected) in [(1, "is below"), (2, "equals")] {
        let (grant, write) = (granted(token, "A"), rejected(token, 5, "fenced"));
        let found = check(&[(JOB, "A.1.1", &grant), (LEDGER, "A.1.2", &write)]);
        assert!(found[0].contains(expected) && !found[0].contains("Client"), "{found:?}");
    }
}

/// Two names of the maximum length, and the sender to which both are shortened.
fn longest_names() -> (String, String, String) {
    let prefix = "x".repeat(crate::ids::NAME_LENGTH_MAX - 1);
    (format!("{prefix}a"), format!("{prefix}b"), prefix[..SENDER_LENGTH_MAX].to_owned())
}

#[test]
fn holders_with_a_long_common_prefix_are_distinct() {
    let (a, b, sender) = longest_names();
    let id = format!("{sender}.1.1");
    let count = |events: &[&str], next: &str| {
        let (first, next) = (granted(1, &a), granted(3, next));
        let mut lines = vec![(JOB, id.as_str(), first.as_str())];
        lines.extend(events.iter().map(|event| (LEDGER, id.as_str(), *event)));
        lines.push((JOB, &id, &next));
        check(&lines).len()
    };
    let stored = write(1, crate::ids::Value::MIN, 1);
    let lost = LOST_READ.replace("read", "write");
    assert_eq!((count(&[&stored, &lost], &a), count(&[&stored, &lost], &b)), (1, 0));
    let retried = r#""kind":"write_repeated","write_id":"w","key":"n""#;
    assert_eq!(count(&[&stored, &lost, retried], &a), 0);
    let fenced = rejected(1, 5, "fenced");
    assert_eq!((count(&[&fenced], &a), count(&[&fenced], &b)), (0, 1));
}

fn elected(lease: &str, holder: &str, since: u64) -> String {
    format!(
        r#""kind":"election_stored","lease":"{lease}","holder":"{holder}","version":{since},"since":{since},"lasts_ms":15000,"transitions":0"#
    )
}

#[test]
fn a_former_leader_with_a_long_name_is_detected() {
    let (a, b, prefix) = longest_names();
    let write_as = |sender: &str, token| {
        check(&[
            (API, "p.1.1", &elected("job", &a, 1)),
            (API, "p.1.2", &elected("job", &b, 2)),
            (LEDGER, &format!("{sender}.1.1"), &write(token, 5, 1)),
        ])
    };
    for sender in [&prefix, Label::short_for(&a).unwrap().as_str()] {
        assert!(write_as(sender, 1)[0].contains(&format!("`{a}` arrived after `{b}`")));
    }
    assert_eq!(write_as(&prefix, 2), [""; 0]);
}

#[test]
fn leases_in_different_namespaces_have_separate_leaders() {
    let found = check(&[
        (API, "A.1.1", &elected("job", "A", 1)),
        (API, "B.1.1", &elected("staging/job", "B", 2)),
        (LEDGER, "A.1.2", &write(1, 5, 1)),
    ]);
    assert_eq!(found, [""; 0]);
}
