use super::*;

fn fault(json: &str) -> Fault {
    serde_json::from_str(json).unwrap_or_else(|error| panic!("{json}: {error}"))
}

#[test]
fn faults_are_summarized_and_validated() {
    let delay = "`slow_store` needs `delay_ms` from 0 to 60000";
    let cases = [
        (r#"{"message":"*","action":"unreachable"}"#, "unreachable: *", None),
        (
            r#"{"message":"acquire","from":"A","action":"unreachable","times":2}"#,
            "unreachable: acquire from A, 2 times",
            None,
        ),
        (
            r#"{"message":"write","action":"slow_store","delay_ms":10000}"#,
            "slow store: write, 10000 ms",
            None,
        ),
        (
            r#"{"message":"write","action":"slow_store","delay_ms":60001}"#,
            "slow store: write, 60001 ms",
            Some(delay),
        ),
        (r#"{"message":"write","action":"slow_store"}"#, "slow store: write, 0 ms", Some(delay)),
        (
            r#"{"message":"*","action":"unreachable","delay_ms":1}"#,
            "unreachable: *",
            Some("`delay_ms` applies only to `slow_store` and `delay`"),
        ),
        (
            r#"{"message":"prepare","to":"b","action":"drop","times":1}"#,
            "drop: prepare to b, once",
            None,
        ),
        (
            r#"{"message":"commit","reply":true,"action":"delay","delay_ms":250}"#,
            "delay: reply to commit, 250 ms",
            None,
        ),
        (
            r#"{"message":"prepare","action":"delay"}"#,
            "delay: prepare, 0 ms",
            Some("`delay` needs `delay_ms` from 0 to 60000"),
        ),
        (
            r#"{"message":"prepare","from":"t","action":"hold"}"#,
            "hold: prepare from t",
            Some("`from` does not apply to outgoing messages: use `to`"),
        ),
        (
            r#"{"message":"*","reply":true,"action":"unreachable"}"#,
            "unreachable: reply to *",
            Some("`to` and `reply` apply only to `hold`, `drop`, `delay` and `duplicate`"),
        ),
        (
            r#"{"message":"*","action":"unreachable","times":0}"#,
            "unreachable: *, 0 times",
            Some("`times` must be at least 1"),
        ),
    ];
    for (json, summary, problem) in cases {
        let fault = fault(json);
        // Each fault is valid for one of these kinds, unless its fields contradict each other.
        let kinds =
            [ObjectKind::Resource, ObjectKind::Transaction, ObjectKind::Account, ObjectKind::Lease];
        let problems = kinds.map(|kind| fault.problem(kind));
        let found = if problems.contains(&None) { None } else { problems[0].as_deref() };
        assert_eq!((fault.summary().as_str(), found), (summary, problem), "{json}");
    }
}

#[test]
fn a_fault_that_could_never_trigger_is_rejected() {
    let messages = Message::sent_by(ObjectKind::Transaction).join("`, `");
    let cases = [
        (
            ObjectKind::Account,
            r#""commit""#,
            r#"is "commit", which a transaction sends: use `vote`"#,
        ),
        (
            ObjectKind::Transaction,
            r#""vote""#,
            r#"is "vote", which an account sends: use `prepare`"#,
        ),
        (
            ObjectKind::Transaction,
            r#""run""#,
            &format!(r#"`message` is "run": use `{messages}` or `*` for all"#),
        ),
        (ObjectKind::Account, r#""promise""#, r#"is "promise", which an acceptor sends"#),
        (
            ObjectKind::Transaction,
            r#""commit","reply":true"#,
            "which an account answers: use `inquire`",
        ),
        (
            ObjectKind::Account,
            r#""inquire","reply":true"#,
            "which a transaction answers: use `prepare`",
        ),
        (ObjectKind::Lease, r#""acquire""#, "this lease sends no messages to hold"),
        (ObjectKind::Shard, r#""*""#, "this shard sends no messages to hold"),
    ];
    for (kind, message, problem) in cases {
        let fault = fault(&format!(r#"{{"message":{message},"action":"hold"}}"#));
        let found = fault.problem(kind).unwrap_or_else(|| panic!("{message} at {kind:?}"));
        assert!(found.contains(problem), "{found}");
    }
    let slow = fault(r#"{"message":"*","action":"slow_store","delay_ms":1}"#);
    assert!(slow.problem(ObjectKind::Lease).is_some() && slow.problem(ObjectKind::Shard).is_none());
    for kind in [ObjectKind::Account, ObjectKind::Transaction] {
        for message in Message::sent_by(kind).iter().chain([&"*"]) {
            let fault = fault(&format!(r#"{{"message":"{message}","action":"drop"}}"#));
            assert_eq!(fault.problem(kind), None);
        }
    }
}

#[test]
fn a_fault_matches_operation_and_sender() {
    let a = Label::try_from("A").expect("a name");
    let b = Label::try_from("B").expect("a name");
    let from_a = fault(r#"{"message":"acquire","from":"A","action":"unreachable"}"#);
    let from_any = fault(r#"{"message":"*","action":"unreachable"}"#);
    let cases = [
        (&from_a, "acquire", Some(&a), true),
        (&from_a, "acquire", Some(&b), false),
        (&from_a, "acquire", None, false),
        (&from_a, "renew", Some(&a), false),
        (&from_any, "renew", Some(&b), true),
        (&from_any, "write", None, true),
    ];
    for (fault, operation, from, expected) in cases {
        let found = fault.matches(FaultAction::Unreachable, operation, from);
        assert_eq!(found, expected, "{operation} from {from:?}");
        assert!(!fault.matches(FaultAction::SlowStore, operation, from));
    }
}

#[test]
fn control_bodies_reject_invalid_fields_and_values() {
    assert!(serde_json::from_str::<Crash>(r#"{"at":"now"}"#).is_ok());
    assert!(serde_json::from_str::<Crash>(r#"{"at":"later"}"#).is_err());
    assert!(serde_json::from_str::<Crash>(r#"{"at":"now","down":true}"#).is_err());
    assert!(serde_json::from_str::<Clock>(r#"{"offset_ms":-31536000000}"#).is_ok());
    assert!(serde_json::from_str::<Clock>(r#"{"offset_ms":31536000001}"#).is_err());
    assert!(serde_json::from_str::<Alarm>(r#"{"action":"ring"}"#).is_err());
    assert!(serde_json::from_str::<Fault>(r#"{"message":"*"}"#).is_err());
    let rules = r#"{"preset":"published","set":{"guard":"strict","fence_reads":true}}"#;
    assert!(serde_json::from_str::<RulesUpdate>(rules).is_ok());
    assert!(serde_json::from_str::<RulesUpdate>(r#"{"rules":{}}"#).is_err());
}

#[test]
fn controls_and_replies_round_trip_through_json() {
    let controls = [
        r#"{"control":"rules","body":{"preset":"repaired"}}"#,
        r#"{"control":"crash","body":{"at":"before_persist","stay_down":true}}"#,
        r#"{"control":"restart"}"#,
        r#"{"control":"clock","body":{"offset_ms":-5}}"#,
        r#"{"control":"faults","body":[{"message":"*","action":"unreachable"}]}"#,
        r#"{"control":"add_fault","body":{"message":"*","action":"unreachable"}}"#,
        r#"{"control":"alarm","body":{"action":"suppress"}}"#,
    ];
    for json in controls {
        let control: Control = serde_json::from_str(json).expect(json);
        assert_eq!(serde_json::to_string(&control).expect("JSON"), json);
    }
    let reply = ControlReply::Restarted { incarnation: 2 };
    let json = serde_json::to_string(&reply).expect("JSON");
    assert_eq!(json, r#"{"outcome":"restarted","incarnation":2}"#);
}
