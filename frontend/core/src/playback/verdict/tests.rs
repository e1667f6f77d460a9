//! Tests for what a write is found to have erased or repeated.

use script::parse;

use crate::analysis::explain::{caption, stake, why};
use crate::playback::{Playback, Tone};
use crate::testing::test_logs::{node, play};

/// Opens an unfenced ledger with $100. In `commands`, `A?` reads, and `A+20` writes from that read.
fn run(commands: &str) -> Playback {
    let line = |command: &str| match command.split_at(1) {
        (client, "?") => format!("{client} read ledger balance token=none\n"),
        (client, rest) if rest.starts_with('=') => {
            format!("{client} write ledger balance{} token=0\n", rest.replace(',', " "))
        }
        (client, change) => {
            format!(
                "{client} write ledger balance={client}.balance{} token=0\n",
                change.replace(',', " ")
            )
        }
    };
    let head = "clients A B C D\nlease orders\nresource ledger\n\
                rules ledger published guard=none atomic_write=on\nstep one \"One\"\n";
    let lines: String = ["D=100"].into_iter().chain(commands.split(' ')).map(line).collect();
    play(parse(&format!("{head}{lines}")).unwrap(), "")
}

/// The ledger's label and its tone, and by how much its balance is wrong.
fn result(commands: &str) -> (Option<(String, Tone)>, i64) {
    let log = run(commands);
    let emphasis = log.snapshot_at(log.len()).emphasis;
    let shown = emphasis.consequence(&node("resource/ledger"));
    let surplus = log.imbalances(log.len()).first().map_or(0, |(_, surplus)| *surplus);
    (shown.map(|shown| (shown.label.clone(), shown.tone)), surplus)
}

#[test]
fn a_label_names_exactly_the_updates_that_are_gone() {
    for (commands, label, tone, surplus) in [
        ("A? B? B+20 A-5", "B's $20 is lost", Tone::Harm, -20),
        ("A? B? B-5 A+20", "B's $5 debit is lost", Tone::Harm, 5),
        ("A? B? B+20 C? C+30 A-5", "$50 is lost", Tone::Harm, -50),
        // C's value contains B's deposit, which is therefore back.
        ("A? B? B+20 C? A-5 C+30", "A's $5 debit is lost", Tone::Harm, 5),
        ("A? B? B+20 B? B-20 A-5", "update overwritten", Tone::Warning, 0),
        ("A? A+20,id=k A? A+20,id=k", "+$20 applied twice", Tone::Harm, 20),
        ("A? A+20,id=k B? B+30 A+20,id=k", "B's $30 is lost", Tone::Harm, -30),
        ("A? B? B+20,id=k B? B+20,id=k A-5", "B's $20 is lost", Tone::Harm, -20),
        ("A? B? B+20 B+20 A-5", "B's $20 is lost", Tone::Harm, -20),
        ("A? A+20,id=k A? B? B+30 A+20,id=k", "$10 is lost", Tone::Harm, -10),
        ("A? A+20,id=k B? B+30 A? A=120,id=k", "$30 is lost", Tone::Harm, -30),
        ("A? B? B+20,id=k A-5 B? B+20,id=k", "written twice", Tone::Warning, 0),
        // A duplicate is damage even if an earlier loss makes up for it.
        ("A? B? B+20 A-5 C? C+20,id=k C? C+20,id=k", "+$20 applied twice", Tone::Harm, 0),
        ("A? B? B+20 A-5 C? C+30", "$20 went missing earlier", Tone::Earlier, -20),
    ] {
        assert_eq!(result(commands), (Some((label.to_owned(), tone)), surplus), "{commands}");
    }
}

#[test]
fn a_client_that_has_seen_no_balance_sets_a_new_one() {
    assert_eq!(result("A? B? B+20 A-5 C=500"), (None, 0));
}

#[test]
fn a_lost_update_rests_on_the_read_and_the_erased_writes() {
    let log = run("A? B? B+20 A-5");
    let super::Damage::Write(write) = &log.verdict(log.len()).headline().unwrap().damage else {
        panic!("no write");
    };
    let tag = |index: usize| log.event(index).unwrap().kind.tag();
    assert_eq!((tag(write.basis.unwrap()), write.lost.len()), ("value_read", 1));
    assert_eq!((tag(write.lost[0].index), write.lost[0].value), ("write_applied", 120));
}

/// Runs `commands` in a step with this ID. Returns the labels, the stake, the caption and "Why?".
fn page_text(step: &str, commands: &[&str]) -> String {
    let head = "clients A B\nresource ledger\nshard wallet\n\
                rules ledger repaired guard=none fence_reads=off\n\
                rules wallet repaired check_map_epoch=off\nB write ledger balance=100";
    let script = format!("{head}\nstep {step} \"Run\"\n{}", commands.join("\n"));
    let log = play(parse(&script).unwrap(), "");
    let snapshot = log.snapshot_at(log.len());
    let labels = snapshot.emphasis.shown().flat_map(|it| [Some(it.label.clone()), it.lost.clone()]);
    let texts = labels.chain([
        stake::stake(&stake::standings(&log, &snapshot, &[]), &snapshot, &[]).map(|it| it.1),
        caption::of_events(&log, log.names(), 0..log.len()),
        Some(why::answer(&log, &snapshot).sentence),
    ]);
    texts.flatten().collect::<Vec<_>>().join(" | ")
}

const PROGRAM: &str = "experiment-program-1";
const DROP: &str = "drop reply to A";
const READ: &str = "A read ledger balance";
const WRITE: &str = "A write ledger balance=A.balance+20";
const ADD: &str = "A apply wallet balance+=20";

#[test]
fn a_retry_that_lands_twice_is_damage_without_a_key() {
    for (commands, expected) in [
        (
            &[READ, DROP, WRITE, READ, WRITE][..],
            "+$20 applied twice | should be $120 | ✕ duplicate write",
        ),
        (&[DROP, ADD, "B apply wallet balance+=5", ADD], "applied twice | ✕ duplicate operation"),
    ] {
        let text = page_text(PROGRAM, commands);
        assert!(text.starts_with(expected) && text.contains("can't recognize a retry"), "{text}");
        assert!(["key", "ID", "not reached"].iter().all(|word| !text.contains(word)), "{text}");
    }
}

#[test]
fn only_an_operation_that_is_stored_twice_is_a_duplicate() {
    for (step, commands) in [
        (PROGRAM, &[READ, WRITE, READ, WRITE, ADD, ADD][..]),
        (PROGRAM, &[READ, DROP, WRITE, WRITE]),
        (PROGRAM, &[DROP, ADD, "crash wallet and lose storage", ADD]),
        (PROGRAM, &[DROP, ADD, "step experiment-program-2 \"Next\"", ADD]),
        ("one", &[DROP, ADD, ADD]),
    ] {
        let text = page_text(step, commands);
        assert!(!text.contains("twice"), "{commands:?}: {text}");
    }
}
