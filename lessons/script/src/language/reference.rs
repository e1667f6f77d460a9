//! An example of each kind of script line, for the sandbox's help and the manual.

/// Sections of example lines with descriptions. In this order, the lines parse as one script.
///
/// A command's description names no node, because the sandbox uses the open scenario's names.
pub const REFERENCE: [(&str, &[(&str, &str)]); 7] = [
    (
        "Declarations",
        &[
            ("title \"Two at once\"", "Sets the scenario's title."),
            ("clients A B", "Declares the clients."),
            (
                "lease orders",
                "Declares a lock service named orders. The kinds that this table omits are \
                 shard, acceptor, apiserver and database.",
            ),
            ("server redis", "Declares a lock server, like Redis with SET NX."),
            ("resource ledger", "Declares a fenced resource."),
            ("provider stripe", "Declares a third party's API, which takes no fencing tokens."),
            (
                "cache sessions",
                "Declares a cache, like Redis. Only a model's function can call it.",
            ),
            ("account alice bob", "Declares two participants for two-phase commit."),
            ("transaction rent", "Declares the coordinator of one transfer."),
            (
                "rules ledger repaired guard=at_least",
                "Starts from the fixed rules (repaired) or the paper's (published), and then \
                 changes one. This guard rejects older tokens.",
            ),
            (
                "values status=unpaid,paid",
                "Names the values of the key status. Until it is written, it counts as the first.",
            ),
            ("step one \"A acquires\"", "Starts a step, which runs on one press of Next."),
        ],
    ),
    (
        "Client requests",
        &[
            (
                "A acquire orders ttl=2s",
                "Asks the lock service for a 2-second lease. The client can then renew \
                 or release it, or await its turn in the queue.",
            ),
            ("A read ledger balance", "Reads the key balance. The client remembers the value."),
            ("A write ledger balance=A.balance+20", "Writes the value that it read, plus 20."),
            (
                "A claim ledger",
                "Shows the client's fencing token to the resource, which then rejects older ones.",
            ),
            (
                "A write ledger balance=5 id=w1 if=read",
                "Writes with an idempotency key, and only if the value is unchanged since \
                 the client's read.",
            ),
            (
                "A lock redis ttl=30s",
                "Takes a lock server's lock, which has no token. To release it, use unlock.",
            ),
            (
                "A charge stripe amount=49 id=invoice-7",
                "Charges $49 at a provider, which remembers the optional idempotency key for \
                 24 hours.",
            ),
            ("A call stripe send-receipt", "Performs any other effect at a provider."),
            ("A count stripe send-receipt", "Looks up how often that effect has happened."),
            ("A create stripe amount=49", "Creates a draft of a charge, and gets its ID."),
            ("A confirm stripe draft=1", "Performs the draft's effect, at most once."),
            (
                "A confirm stripe draft=1 settlement=fails",
                "The draft is processing for 10 minutes, and then fails or succeeds.",
            ),
            ("A retrieve stripe draft=1", "Looks up the draft's status."),
            ("A select ledger", "Reads the resource's row."),
            (
                "A modify ledger change=delete",
                "Changes the resource's row in one atomic statement.",
            ),
            ("A open alice balance=100", "Opens an account with $100."),
            (
                "start A run rent alice-30 bob+30",
                "Starts a $30 transfer between two accounts, without waiting for its response.",
            ),
            ("A next", "Takes the next step of the client's job. To run the rest, use continue."),
            ("finish A", "Waits for the response to a request that began with start."),
        ],
    ),
    (
        "Client faults",
        &[
            ("pause A", "Pauses the client, as a long garbage collection would."),
            ("crash A", "Crashes a client that has a job, which then starts over."),
            ("resume A", "Ends the pause."),
            ("clock A -1h", "Sets its clock back by an hour. An offset of 0 resets it."),
            (
                "drop request from A",
                "Loses its next request. You can also duplicate it, or delay it by a duration.",
            ),
            ("drop reply to A", "Runs its next request, but loses its response."),
            (
                "hold request from A",
                "Holds its next request in the network, so the client times out.",
            ),
            ("deliver request from A", "Delivers its oldest held request, however late."),
            (
                "drop held request from A",
                "Loses that request, which ends any transaction that it has kept open.",
            ),
        ],
    ),
    (
        "Object faults",
        &[
            (
                "crash orders at now",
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
                "Fails the next call to the object. To clear its faults, use heal.",
            ),
            (
                "evict sessions user:1",
                "Drops a cache's key, as Redis does when it is short of memory.",
            ),
            ("clock orders +10s", "Sets the object's clock ahead by 10 seconds."),
            (
                "alarm orders suppress",
                "Suspends the object's alarm. You can also resume or fire it.",
            ),
        ],
    ),
    (
        "Messages between objects",
        &[
            ("delivery manual", "Holds every message until you deliver it, or run delivery auto."),
            (
                "hold rent prepare to=alice",
                "Holds the coordinator's PREPARE to one account. You can also drop, duplicate or \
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
                "Waits for a duration in ms, s, min, h or d. With time held, the wait is skipped.",
            ),
            ("wait until orders expires", "Waits for the lease to expire."),
            ("wait until rent.phase=done_commit", "Waits until an object has stored this value."),
        ],
    ),
    (
        "Assertions",
        &[
            ("A acquire orders ttl=2s", "Any request can be followed by a check of its response."),
            ("-> granted token=1", "Checks the response to the line above."),
            ("expect ledger.balance=120", "Checks a stored value."),
            (
                "expect broken no_lost_update",
                "Checks that an invariant is violated. The opposites are expect holds and \
                 expect all invariants hold.",
            ),
            (
                "rule \"One charge\" stripe.charged <= $49",
                "States your own rule, which must hold after every event. A broken rule is the \
                 run's verdict.",
            ),
            (
                "rule \"No money is lost\" alice.balance + bob.balance = 200 at end",
                "States a rule that must hold at the end of the run.",
            ),
            (
                "rule \"Paid means charged\" ledger.charged = $49 if ledger.status = paid",
                "States a rule that applies only while its condition is true.",
            ),
            ("note \"B takes over\"", "Adds a note to the diagram and the event log."),
        ],
    ),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Command, parse};

    #[test]
    fn examples_parse_and_cover_every_command() {
        let lines = REFERENCE.iter().flat_map(|(_, lines)| *lines).map(|(line, _)| *line);
        let model = "model\nimport { clients, sleep } from 'fencepost';\n\
            clients({ A: () => sleep(1) });\nend model\nstep one";
        let text = lines.collect::<Vec<_>>().join("\n").replace("step one", model);
        let script = parse(&text).unwrap_or_else(|error| panic!("{error}"));
        let commands: Vec<_> = script.steps[0].lines.iter().map(|line| &line.command).collect();
        let assert_has = |matches: fn(&Command) -> bool| {
            assert!(commands.iter().any(|command| matches(command)), "{text}");
        };
        // This match is exhaustive so that a new command fails to compile until it is listed here.
        // Add an example to `REFERENCE` too.
        for command in &commands {
            match command {
                Command::Client { .. }
                | Command::Job(..)
                | Command::Finish(_)
                | Command::Pause(_)
                | Command::Resume(_)
                | Command::SetClock(..)
                | Command::Message(..)
                | Command::DeliverRequest(..)
                | Command::DropHeldRequest(..)
                | Command::Evict(..)
                | Command::Object(..)
                | Command::Wait(_)
                | Command::WaitExpiry(_)
                | Command::WaitField { .. }
                | Command::Delivery(_)
                | Command::Expect(_)
                | Command::Note(_) => {}
            }
        }
        assert_has(|command| matches!(command, Command::Job(..)));
        assert_has(|command| matches!(command, Command::Finish(_)));
        assert_has(|command| matches!(command, Command::SetClock(..)));
        assert_has(|command| matches!(command, Command::WaitField { .. }));
        assert_has(|command| matches!(command, Command::Note(_)));
    }
}
