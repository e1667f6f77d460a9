use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use protocol::object::Operation;
use protocol::trace::{TraceKind, Verb};
use serde_json::json;

use super::body;
use super::calls::{CallKind, Calls, Progress};
use super::changes::changed_rows;
use super::exchange::{Exchange, Received};
use super::latest::latest;
use super::rows::{Row, rows};
use crate::playback::Playback;
use crate::testing::test_logs::{all_lessons, label, lesson, node, play};

fn rows_of(log: &Playback) -> Vec<Row> {
    let mut calls = Calls::default();
    calls.update(log);
    rows(&calls, &[], false)
}

/// The log as it would be for clients that report no events, such as `curl`.
fn without_clients(log: &Playback) -> Playback {
    Playback::from_events(
        log.preset(),
        log.events().filter(|event| !event.node.is_client()).cloned(),
    )
}

fn transfer() -> Playback {
    let script = "clients A\naccount alice\naccount bob\ntransaction rent\nstep pay \"Pay\"\n\
                  A open alice balance=100\nA open bob balance=100\nA run rent alice-30 bob+30\nwait 100ms\n";
    play(script::parse(script).expect("a script"), "")
}

#[test]
fn rpcs_are_nested_under_their_request_and_paired_with_their_responses() {
    let rows = rows_of(&without_clients(&transfer()));
    let line = |row: &Row| {
        format!("{:?} {} {} {}", row.call.root, row.operation(), row.call.to.name(), row.status())
    };
    assert_eq!(
        rows[2..].iter().map(line).collect::<Vec<_>>(),
        [
            "None run rent Handled",
            "Some(2) PREPARE alice Completed",
            "Some(2) PREPARE bob Completed",
            "Some(2) COMMIT alice Completed",
            "Some(2) COMMIT bob Completed",
        ]
    );
    assert_eq!(rows[2].outcome().as_deref(), Some("committed"));
}

#[test]
fn a_lost_response_is_shown_with_the_write_that_it_committed() {
    let log = lesson("lost-replies", "published");
    let row = rows_of(&log).into_iter().find(|row| row.matches("WRITE lost")).expect("a call");
    assert_eq!((row.status(), row.outcome()), ("Response lost".into(), Some("applied".into())));
    let mut cells = changed_rows(&log, &row.call).into_iter().flat_map(|change| change.cells);
    let value = cells.find(|cell| cell.column == "value").expect("a changed value");
    assert_eq!((value.before, value.after), (Some("100".into()), Some("120".into())));
}

#[test]
fn in_every_lesson_the_calls_agree_with_what_the_clients_saw() {
    let mut wrong = Vec::new();
    for (name, log) in all_lessons() {
        let (rows, inferred) = (rows_of(&log), rows_of(&without_clients(&log)));
        let n_sent =
            log.events().filter(|e| matches!(e.kind, TraceKind::RequestSent { .. })).count();
        let requests = || rows.iter().filter(|row| row.call.kind == CallKind::Request);
        assert_eq!(requests().count(), n_sent, "{name}");
        assert!(rows.iter().all(|row| row.duration().is_none()), "{name} invents a latency");
        for Row { call, .. } in requests().filter(|row| row.call.progress == Progress::Completed) {
            let Some(row) = inferred.iter().find(|row| row.call.key == call.key) else { continue };
            let operations = [&row.call, call].map(|it| it.operation.as_ref().map(Verb::as_str));
            for [found, seen] in [operations, [&row.call, call].map(|it| it.outcome.as_deref())] {
                if found.is_some() && found != seen {
                    wrong.push(format!("{name}: {:?}: {found:?}, not {seen:?}", call.request));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_dot_in_a_transactions_name_does_not_invent_a_client() {
    let script = "clients A\naccount alice\naccount bob\ntransaction order-1.1\nstep pay \"Pay\"\n\
                  A open alice balance=100\nA open bob balance=100\nA run order-1.1 alice-30 bob+30";
    let log = play(script::parse(script).expect("a script"), "");
    assert_eq!(log.snapshot_at(log.len()).clients.len(), 1);
}

#[test]
fn a_call_stays_held_when_only_its_duplicate_fails() {
    let log = lesson("two-accounts-one-decision", "published");
    let failure = log.events().position(|it| matches!(it.kind, TraceKind::MessageFailed { .. }));
    let failure = failure.expect("a failed PREPARE");
    let rows = rows_of(&log.prefix(failure + 1));
    let row = rows.iter().find(|row| row.call.events.contains(&failure)).expect("its call");
    assert_eq!(row.status(), "Held");
}

#[test]
fn the_bar_and_the_list_agree_after_every_response() {
    for (name, log) in all_lessons() {
        let rows = rows_of(&log);
        for (index, event) in log.events().enumerate() {
            let (status, progress) = match &event.kind {
                TraceKind::ReplyReceived { outcome, .. } => (outcome.as_str(), Progress::Completed),
                TraceKind::ReplyDropped { .. } => ("response lost", Progress::ResponseLost),
                TraceKind::RequestDropped { .. } => ("request lost", Progress::RequestLost),
                TraceKind::ReplyFailed { reason, .. } => (reason.as_str(), Progress::Failed),
                _ => continue,
            };
            let bar = latest(&log, index + 1).expect("a request");
            assert!(bar.status.starts_with(status), "{name} at {index}: {bar:?}");
            let row = rows.iter().find(|row| row.call.key == bar.id.as_str()).expect("its call");
            assert_eq!(row.call.progress, progress, "{name} at {index}");
        }
    }
}

#[test]
fn requests_to_different_objects_can_share_an_id() {
    let log = without_clients(&transfer());
    let opened = log.events().filter(|event| matches!(event.kind, TraceKind::AccountOpened { .. }));
    let mut events: Vec<_> = opened.cloned().collect();
    events[1].request = events[0].request.clone();
    let rows = rows_of(&Playback::from_events(log.preset(), events));
    assert_eq!((rows[0].call.to.name(), rows[1].call.to.name()), ("alice", "bob"));
    assert_ne!(rows[0].call.key, rows[1].call.key);
}

#[test]
fn attempts_that_never_reach_the_log_share_one_row() {
    let limited = Received::Http { status: 429, body: "<html>".into(), duration_ms: 7 };
    let attempts = [Received::NetworkError, limited].map(|result| Exchange {
        id: Some(label("A.1.1")),
        to: node("lease/orders"),
        operation: "acquire".into(),
        body: "{}".into(),
        result,
    });
    for (n, status, duration) in [(1, "Network error", None), (2, "429", Some("7 ms"))] {
        let rows = rows(&Calls::default(), &attempts[..n], true);
        let [row] = &rows[..] else { panic!("{rows:?}") };
        assert_eq!((&*row.status(), row.duration().as_deref()), (status, duration));
        assert!(row.has_failed());
    }
}

#[test]
fn an_invalid_body_is_explained() {
    for (text, expected) in [
        ("{\n\"token\": }", "line 2 column 10"),
        (r#"["a",1]"#, "must be a JSON object"),
        (r#"{"lease":"a"}"#, "missing field `token`"),
        (r#"{"lease":"a","token":-1}"#, "Invalid `token`"),
        (r#"{"lease":"a","token":1,"tokn":1}"#, "unknown field `tokn`"),
        (r#"{"lease":"a","token":0}"#, "never granted"),
        (&" ".repeat(70_000), "70000 bytes"),
    ] {
        let error = body::parse(Operation::Claim, text).expect_err(expected);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn an_edited_write_keeps_its_operation() {
    let text =
        r#"{"lease":"a","token":1,"key":"k","value":5,"write_id":"w","operation":"refund 20"}"#;
    let body = body::parse(Operation::Write, text).expect("a valid write");
    assert_eq!(serde_json::to_string(&body).expect("JSON"), text);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn indenting_matches_serde(text in r#"[a"\\{}\[\],: é]{0,12}"#) {
        let value = json!({ "a": [text, {}, [], { "b": null }], "c": text });
        prop_assert_eq!(body::indent(&value.to_string()), format!("{value:#}"));
    }

    #[test]
    fn the_shell_passes_the_body_to_curl_unchanged(text in r#"[x'"\\$` !é\n]{0,12}"#) {
        let print_body = r#"curl() { printf %s "$8"; }; "#.to_owned();
        let script = print_body + &body::curl("url", &text);
        let output = std::process::Command::new("sh").args(["-c", &script]).output()?;
        prop_assert_eq!(output.stdout, text.into_bytes());
    }
}

#[test]
fn a_request_has_its_name_even_if_its_client_logs_nothing() {
    let retry = "clients A\nlease orders\nstep s \"S\"\n\
                 A acquire orders ttl=5s request=r\nA acquire orders ttl=5s request=r";
    let retry = ("a retried acquire".to_owned(), play(script::parse(retry).expect("a script"), ""));
    for (name, log) in all_lessons().into_iter().chain([retry]) {
        let log = without_clients(&log);
        for row in rows_of(&log).iter().filter(|row| row.call.kind == CallKind::Request) {
            let mut events = row.call.events.iter().map(|index| (log.at(*index), log.trip(*index)));
            // An object that crashes logs only the crash.
            let Some((event, Some(trip))) = events.find(|(_, trip)| trip.is_some()) else {
                continue;
            };
            let names = [row.operation(), trip.message.operation.to_string()];
            assert!(!names.contains(&"request".to_owned()), "{name}: {:?}", event.kind);
        }
    }
}

#[test]
fn a_read_that_raises_the_fence_is_listed_as_a_read() {
    let script = "clients A\nlease orders\nresource ledger\nrules ledger fence_reads=on\n\
                  step s \"S\"\nA acquire orders ttl=5s\nA read ledger balance";
    let log = without_clients(&play(script::parse(script).expect("a script"), ""));
    assert!(log.events().any(|event| matches!(event.kind, TraceKind::Claimed { .. })));
    let row = rows_of(&log).pop().expect("a call");
    assert_eq!((row.operation(), row.outcome()), ("read".into(), Some("value".into())));
}
