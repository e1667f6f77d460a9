use serde_json::json;

use crate::invariant::{Invariant, check};

/// The positions of the lost updates in a log that opens with a value of 100. Each word is a client,
/// its request's number and an event: `A2:sent`, or `A2:95` for an applied write.
fn lost_updates(words: &str) -> Vec<u64> {
    let events = ["Z1:100"].into_iter().chain(words.split(' ')).zip(0..).map(|(word, seq)| {
        let (client, number, what) = (&word[..1], &word[1..2], &word[3..]);
        let kind = match what {
            "sent" => "request_sent",
            "received" => "reply_received",
            "read" => "value_read",
            "admitted" => "write_admitted",
            "delayed" | "lost" => "call_disturbed",
            _ => "write_applied",
        };
        let is_client = matches!(what, "sent" | "received");
        let node = if is_client { format!("client/{client}") } else { "resource/r".to_owned() };
        let event = json!({
            "seq": seq, "at_ms": 0, "node": node, "lamport": 0, "local_seq": seq, "kind": kind,
            "request": format!("{client}.1.{number}"), "to": "resource/r", "from": "resource/r",
            "operation": if what == "lost" { "read" } else { "" }, "summary": "", "outcome": "",
            "how": what, "is_reply": what == "lost", "lease": "l", "token": 1, "key": "k",
            "value": what.parse().unwrap_or(0), "version": seq,
        });
        serde_json::from_value(event).expect(word)
    });
    let violations = check(&events.collect::<Vec<_>>()).into_iter();
    violations.filter(|it| it.invariant == Invariant::NoLostUpdate).map(|it| it.seq).collect()
}

#[test]
fn a_read_does_not_excuse_a_write_that_is_already_in_flight() {
    for start in ["sent", "delayed", "admitted"] {
        for other in ["A", "B"] {
            let log = format!("A1:read A2:{start} A3:95 {other}4:read {other}5:115 A6:read A2:95");
            assert_eq!(lost_updates(&log), [7], "{log}");
        }
    }
}

#[test]
fn a_read_counts_only_once_its_response_has_arrived() {
    for (rest, is_lost) in [
        ("A2:read", false),
        ("A2:read A2:lost", true),
        ("A2:lost A2:read", true),
        ("A2:read A2:lost A2:read", false),
        ("A2:sent A2:read", true),
        ("A2:sent A2:read A3:sent A2:received", true),
        ("A2:sent A2:read A2:received A3:sent", false),
        ("A2:sent A2:read B3:140 A2:read A2:received", true),
    ] {
        let log = format!("A1:sent A1:read A1:received B1:read B2:120 {rest} A3:95");
        assert_eq!(lost_updates(&log).len(), usize::from(is_lost), "{log}");
    }
}

#[test]
fn copies_and_consecutive_writes_lose_nothing() {
    for log in [
        "A1:read A2:sent A3:95 A2:95",
        "A1:read A2:sent A2:95 B1:read A2:95 B2:115",
        "A1:read A2:sent A3:sent A2:95 A3:90",
        "A1:read A2:95 A3:100 A4:95",
        // The client logs its requests, but no responses.
        "A1:sent A1:95 B1:read B2:115 A2:sent A2:read A3:sent A3:110",
        // The client reuses a request ID.
        "A1:read A2:delayed A2:95 B1:read B2:115 A3:read A2:110",
    ] {
        assert_eq!(lost_updates(log), [0_u64; 0], "{log}");
    }
}
