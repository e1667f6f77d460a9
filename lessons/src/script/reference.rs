//! An example of each kind of script line, for the sandbox's help and the manual.

/// Sections of example lines with descriptions. In this order, the lines parse as one script.
pub const REFERENCE: [(&str, &[(&str, &str)]); 7] = [
    (
        "Declarations",
        &[
            ("title \"Two at once\"", "the scenario's title"),
            ("clients A B", "declares the clients"),
            (
                "lease orders",
                "also resource, shard, account, transaction, server, acceptor, apiserver",
            ),
            ("server redis", "a lock server, like Redis with SET NX"),
            ("resource ledger", "a fenced resource"),
            ("account alice bob", "2PC participants"),
            ("transaction rent", "a 2PC coordinator for one transfer"),
            (
                "rules ledger repaired guard=at_least",
                "starts from our fixed rules (repaired) or the paper's (published), then \
                 changes single ones: this guard rejects older tokens",
            ),
            ("step one \"A acquires\"", "starts a step, which runs on one press of Next"),
        ],
    ),
    (
        "Client requests",
        &[
            ("A acquire orders ttl=2s", "also renew, release; await polls while queued"),
            ("A lock redis ttl=30s", "a lock server's lock, with no token; also unlock"),
            ("A claim ledger", "fences all older tokens"),
            ("A read ledger balance", "reads a key into A.balance"),
            ("A write ledger balance=A.balance+20", "the value that A read, plus 20"),
            ("A write ledger balance=5 id=w1 if=read", "idempotency key and compare-and-swap"),
            ("A open alice balance=100", "opens an account"),
            ("start A run rent alice-30 bob+30", "sends without waiting for the response"),
            ("finish A", "waits for that response"),
        ],
    ),
    (
        "Client faults",
        &[
            ("pause A", "a process pause"),
            ("resume A", "ends the pause"),
            ("clock A -1h", "skews the clock; 0 resets it"),
            ("drop request from A", "drops the next request; also delay … 2s, duplicate"),
            ("drop reply to A", "the request runs, but its response is lost"),
        ],
    ),
    (
        "Object faults",
        &[
            ("crash orders at now", "also before_persist, after_persist, after_send"),
            ("crash rent at after_decision and stay down", "coordinators have extra crash points"),
            ("restart rent", "restarts a crashed object"),
            ("unreachable ledger times=1", "fails the next call; heal ledger clears faults"),
            ("clock orders +10s", "skews the object's clock"),
            ("alarm orders suppress", "or fire, resume"),
        ],
    ),
    (
        "Messages between objects",
        &[
            ("delivery manual", "holds every message until delivery auto"),
            ("hold rent prepare to=alice", "also drop, delay … 2s, duplicate"),
            ("deliver rent prepare to=alice", "also drop waiting, duplicate waiting"),
        ],
    ),
    (
        "Time",
        &[
            ("wait 500ms", "units: ms, s, min, h; declare time held to skip waits"),
            ("wait until orders expires", "waits for the lease to expire"),
            ("wait until rent.phase=done_commit", "waits for a stored value"),
        ],
    ),
    (
        "Assertions",
        &[
            ("A acquire orders ttl=2s", "any request"),
            ("-> granted token=1", "checks the response to the line above"),
            ("expect ledger.balance=120", "checks a stored value"),
            ("expect broken no_lost_update", "also expect holds, expect all invariants hold"),
            ("note \"B takes over\"", "adds a note to the event log"),
        ],
    ),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::script::{Command, parse};

    #[test]
    fn examples_parse_and_cover_every_command() {
        let lines = REFERENCE.iter().flat_map(|(_, lines)| *lines).map(|(line, _)| *line);
        let text = lines.collect::<Vec<_>>().join("\n");
        let script = parse(&text).unwrap_or_else(|error| panic!("{error}"));
        let commands: Vec<_> = script.steps[0].lines.iter().map(|line| &line.command).collect();
        let assert_has = |matches: fn(&Command) -> bool| {
            assert!(commands.iter().any(|command| matches(command)), "{text}");
        };
        // This match is exhaustive so that a new command fails to compile until it is listed here.
        // Add an example to `REFERENCE` too.
        for command in &commands {
            match command {
                Command::Act { .. }
                | Command::Finish(_)
                | Command::Pause(_)
                | Command::Resume(_)
                | Command::SetClock(..)
                | Command::Message(..)
                | Command::Object(..)
                | Command::Wait(_)
                | Command::WaitExpiry(_)
                | Command::WaitField { .. }
                | Command::Delivery(_)
                | Command::Expect(_)
                | Command::Note(_) => {}
            }
        }
        assert_has(|command| matches!(command, Command::Finish(_)));
        assert_has(|command| matches!(command, Command::SetClock(..)));
        assert_has(|command| matches!(command, Command::WaitField { .. }));
        assert_has(|command| matches!(command, Command::Note(_)));
    }
}
