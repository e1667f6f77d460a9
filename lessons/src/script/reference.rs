//! An example of each kind of script line, for the sandbox's help and the manual.

/// Sections of example lines with descriptions. In this order, the lines parse as one script.
pub const REFERENCE: [(&str, &[(&str, &str)]); 7] = [
    (
        "Declarations",
        &[
            ("title \"Two at once\"", "Sets the scenario's title."),
            ("clients A B", "Declares the clients."),
            (
                "lease lock",
                "Declares a lock service named lock. The kinds that this table omits are \
                 shard, acceptor and apiserver.",
            ),
            ("server redis", "Declares a lock server, like Redis with SET NX."),
            ("resource ledger", "Declares a fenced resource."),
            ("account alice bob", "Declares two participants for two-phase commit."),
            ("transaction rent", "Declares the coordinator of one transfer."),
            (
                "rules ledger repaired guard=at_least",
                "Starts from the fixed rules (repaired) or the paper's (published), and then \
                 changes one. This guard rejects older tokens.",
            ),
            ("step one \"A acquires\"", "Starts a step, which runs on one press of Next."),
        ],
    ),
    (
        "Client requests",
        &[
            (
                "A acquire lock ttl=2s",
                "Client A asks the lock service for a 2-second lease. It can then renew \
                 or release it, or await its turn in the queue.",
            ),
            (
                "A read ledger balance",
                "A reads the ledger's balance, and remembers it as A.balance.",
            ),
            ("A write ledger balance=A.balance+20", "A writes the balance that it read, plus 20."),
            (
                "A claim ledger",
                "A shows the ledger its fencing token, so the ledger rejects older ones.",
            ),
            (
                "A write ledger balance=5 id=w1 if=read",
                "A writes with an idempotency key, and only if the balance is unchanged since \
                 its read.",
            ),
            (
                "A lock redis ttl=30s",
                "A takes a lock server's lock, which has no token. To release it, use unlock.",
            ),
            ("A open alice balance=100", "A opens Alice's account with $100."),
            (
                "start A run rent alice-30 bob+30",
                "A starts a $30 transfer from Alice to Bob, and doesn't wait for the response.",
            ),
            ("finish A", "A waits for that response."),
        ],
    ),
    (
        "Client faults",
        &[
            ("pause A", "Pauses A's process, as a long garbage collection would."),
            ("resume A", "Ends the pause."),
            ("clock A -1h", "Sets A's clock back by an hour. An offset of 0 resets it."),
            (
                "drop request from A",
                "Loses A's next request. You can also duplicate it, or delay it by a duration.",
            ),
            ("drop reply to A", "Runs A's next request, but loses its response."),
        ],
    ),
    (
        "Object faults",
        &[
            (
                "crash lock at now",
                "Crashes a Durable Object at once. Other crash points are before_persist, \
                 after_persist and after_send.",
            ),
            (
                "crash rent at after_decision and stay down",
                "Crashes a coordinator after it decides, and keeps it down.",
            ),
            ("restart rent", "Restarts a crashed object."),
            (
                "unreachable ledger times=1",
                "Fails the next call to the ledger. To clear its faults, use heal ledger.",
            ),
            ("clock lock +10s", "Sets the object's clock ahead by 10 seconds."),
            ("alarm lock suppress", "Suspends the object's alarm. You can also resume or fire it."),
        ],
    ),
    (
        "Messages between objects",
        &[
            ("delivery manual", "Holds every message until you deliver it, or run delivery auto."),
            (
                "hold rent prepare to=alice",
                "Holds the coordinator's PREPARE to Alice. You can also drop, duplicate or \
                 delay it.",
            ),
            (
                "deliver rent prepare to=alice",
                "Delivers that held message. The alternatives are drop waiting and duplicate \
                 waiting.",
            ),
        ],
    ),
    (
        "Time",
        &[
            (
                "wait 500ms",
                "Waits for a duration in ms, s, min or h. With time held, the wait is skipped.",
            ),
            ("wait until lock expires", "Waits for the lease to expire."),
            ("wait until rent.phase=done_commit", "Waits until an object has stored this value."),
        ],
    ),
    (
        "Assertions",
        &[
            ("A acquire lock ttl=2s", "Any request can be followed by a check of its response."),
            ("-> granted token=1", "Checks the response to the line above."),
            ("expect ledger.balance=120", "Checks a stored value."),
            (
                "expect broken no_lost_update",
                "Checks that an invariant is violated. The opposites are expect holds and \
                 expect all invariants hold.",
            ),
            ("note \"B takes over\"", "Adds a note to the event log."),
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
