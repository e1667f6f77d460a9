//! Checks that clients run the code on screen, in scripted steps and in experiments.

use lessons::focus::Focus;
use lessons::listing::Listing;
use lessons::scenarios::SCENARIOS;
use lessons::script::parse_timed;
use protocol::invariant::Invariant;
use protocol::trace::TraceKind;
use serde_json::Value::Null;

use super::run::Run;
use super::verdicts::{lesson, scenario};
use super::witness::{APPLIED, Witness};
use crate::program::Program;
use crate::sweep;
use crate::test_logs::{COURSE, random};

/// The one step whose client skips a line: A starts over without releasing its expired lease. That
/// release would change nothing, and add a second rejection to a diagram about the fence's.
const SKIPPED_RELEASE: &str = "before-the-first-write claimed again: acquire instead of release";

/// The client's function at a one-based step.
fn client_listing<'a>(focus: &'a Focus, variant: &str, step: usize) -> Option<&'a Listing> {
    let mut shown = focus.listings_at(variant, step).into_iter();
    shown.find(|it| it.lines.iter().any(|line| line.operation.is_some()))
}

/// Compares the requests from `start` on with the text of `listing`, without the interpreter.
fn deviations(run: &Run, listing: &Listing, start: usize) -> Vec<String> {
    let mut found = Vec::new();
    let code: String = listing.lines.iter().map(|line| line.html.as_str()).collect();
    let listed: Vec<_> = listing.lines.iter().filter_map(|it| it.operation.as_deref()).collect();
    for index in start..run.log.len() {
        let TraceKind::RequestSent { operation, asked, .. } = &run.log.at(index).kind else {
            continue;
        };
        let has_token = asked.as_ref().and_then(|it| it.token).is_some_and(|it| it.get() > 0);
        let is_token_listed = match operation.as_str() {
            "write" => code.contains("{ token"),
            other => matches!(other, "claim" | "release"),
        };
        if has_token != is_token_listed {
            found.push(format!("the token of {operation}"));
        }
        let expected = next_operation(run, &listed, index);
        if operation != expected {
            found.push(format!("{operation} instead of {expected}"));
        }
    }
    let own = Witness::of(run.log.slice(start..run.log.len()));
    let unkeyed = own.with("write_id", Null).with("op_id", Null);
    let updates = format!("{APPLIED}|write_repeated|operation_repeated");
    let n_expected = if code.contains("id, ") { 0 } else { own.count(&updates) };
    if unkeyed.count(&updates) != n_expected {
        found.push("the idempotency key".to_owned());
    }
    found
}

/// What the client of the event at `index` must send, after its previous request.
fn next_operation<'a>(run: &Run, listed: &[&'a str], index: usize) -> &'a str {
    let first_step = run.log.steps()[0].start;
    let sent = run.log.previous(index, |kind| kind.tag() == "request_sent");
    let Some(sent) = sent.filter(|sent| *sent > first_step) else { return listed[0] };
    let TraceKind::RequestSent { operation, .. } = &run.log.at(sent).kind else { unreachable!() };
    listed.iter().skip_while(|it| *it != operation).nth(1).unwrap_or(&listed[0])
}

#[test]
fn a_scripted_step_sends_only_what_the_listing_says() {
    let (mut found, mut n_steps) = (Vec::new(), 0);
    for (lesson, focus) in COURSE.lessons.iter().zip(&COURSE.focus) {
        let script = lesson.timed_script().unwrap();
        for variant in script.variants.iter().map(|variant| variant.id.as_str()) {
            for (number, step) in (1..).zip(script.steps_of(variant)) {
                let Some(listing) = client_listing(focus, variant, number) else { continue };
                n_steps += 1;
                let run = Run::at(&script, variant, number, 1);
                for deviation in deviations(&run, listing, run.log.steps()[number - 1].start) {
                    found.push(format!("{} {variant} {}: {deviation}", lesson.entry.slug, step.id));
                }
            }
        }
    }
    assert_eq!(found, [SKIPPED_RELEASE]);
    assert!(n_steps > 25, "{n_steps}");
}

#[test]
fn a_client_sends_only_what_the_listing_says() {
    let (next, mut n_steps) = (random(101), 0);
    for (lesson, focus) in COURSE.lessons.iter().zip(&COURSE.focus) {
        let script = lesson.timed_script().unwrap();
        for variant in script.variants.iter().map(|variant| variant.id.as_str()) {
            let n_all = script.steps_of(variant).count();
            // A step is open both before and after it runs.
            for (open, n_run) in (1..=n_all).flat_map(|open| [(open, open - 1), (open, open)]) {
                let Some(listing) = client_listing(focus, variant, open) else { continue };
                assert!(Program::of_listing(listing).is_some(), "{}", listing.id);
                n_steps += 1;
                let step = focus.step(variant, open).map(|step| step.step.as_str());
                for _ in sweep::cases(0..20) {
                    let mut run = Run::at(&script, variant, n_run, next());
                    let mut place = format!("{} {variant} {open} {n_run}", lesson.entry.slug);
                    for _ in 0..4 {
                        let (entries, start) = (run.entries(focus, step), run.log.len());
                        let entry = &entries[next() as usize % entries.len()];
                        place += &format!(" > {}", entry.title);
                        run.try_entry(entry).expect(&place);
                        let found = deviations(&run, listing, start);
                        assert!(found.is_empty(), "{place}: {found:?}");
                    }
                }
            }
        }
    }
    assert!(n_steps > 50, "{n_steps}");
}

#[test]
fn only_code_with_a_key_survives_a_lost_response() {
    for (slug, variant, step, expected) in [
        ("lost-replies", "repaired", "unkeyed", "[wallet: applied twice]"),
        ("lost-replies", "repaired", "keyed", "[wallet: retry not applied twice]"),
        ("lost-replies", "repaired", "twice", "[ledger: retry not applied twice]"),
        ("the-paused-holder", "strict", "wakes", "should be $140. [ledger: +$20 applied twice]"),
    ] {
        lesson(slug, variant, step).choose_at(focus_of(slug), Some(step), "Lose a").says(expected);
    }
}

#[test]
fn damage_that_only_the_lesson_names_stays_as_earlier() {
    for (title, expected) in [
        ("Crash", "[wallet: earlier: refunded twice]"),
        ("Lose a", "Earlier damage: refunded twice."),
    ] {
        let mut run = lesson("lost-replies", "repaired", "unkeyed");
        run.choose_at(focus_of("lost-replies"), Some("unkeyed"), title).says(expected);
    }
}

#[test]
fn code_without_a_token_has_no_stale_token() {
    let slug = "the-paused-holder";
    let mut run = lesson(slug, "unguarded", "works");
    for expected in [
        "B's $20 is lost. The balance should be $115.",
        "A's $20 is lost. The balance should be $130.",
    ] {
        let screen = run.choose_at(focus_of(slug), Some("works"), "Write after the lease expires");
        assert_eq!(screen.says(expected).violated, [Invariant::NoLostUpdate]);
    }
}

fn focus_of(slug: &str) -> &'static Focus {
    &COURSE.focus[COURSE.lessons.iter().position(|it| it.entry.slug == slug).unwrap()]
}

#[test]
fn a_resumed_client_continues_its_call() {
    let slug = "the-paused-holder";
    for (variant, step, expected) in [
        ("unguarded", "others", "[ledger: B's $20 is lost]"),
        ("strict", "others", "[ledger: stale write blocked: $120 is safe]"),
        ("strict", "pause", "95"),
    ] {
        lesson(slug, variant, step)
            .choose_at(focus_of(slug), Some(step), "Resume A")
            .says(expected);
    }
    for (commands, expected) in [
        ("", "is rejected"),
        ("crash ledger at now and stay down", "down"),
        ("resume A\nrules ledger guard=none\nA read ledger balance\npause A", "115"),
    ] {
        let mut run = scenario(&format!("{}{commands}", SCENARIOS[1]));
        run.choose("Resume A").says(expected);
    }
}

#[test]
fn a_resumed_client_writes_the_amount_of_its_next_scripted_write() {
    let slug = "before-the-first-write";
    for variant in ["strict", "claimed", "versions"] {
        let mut run = lesson(slug, variant, "pause");
        run.choose_at(focus_of(slug), Some("pause"), "Resume A").draws(&["A to Ledger: write $40"]);
    }
    let script = parse_timed(
        "clients A B\nlease orders\nresource ledger\nrules ledger published guard=none\n\
         step one \"One\"\nA acquire orders ttl=1h\nA write ledger balance=100\n\
         A read ledger balance\npause A\n\
         step two \"Two\"\nB write ledger balance=1 token=none\nresume A\n\
         A write ledger fees=2\nA write ledger balance=A.balance+7",
    );
    Run::at(&script.unwrap(), "", 1, 1).choose("Resume A").says("107");
}

#[test]
fn a_client_resumes_at_any_line_under_any_lock() {
    for (lock, begun) in [
        ("lease orders", "A acquire orders ttl=1h"),
        ("server redis", "A lock redis ttl=1h\nA read ledger balance"),
    ] {
        let mut run = scenario(&format!(
            "clients A B\n{lock}\nresource ledger\nrules ledger published guard=none\n\
             step one \"One\"\nB write ledger balance=100\n{begun}\npause A"
        ));
        run.choose("Resume A").says("95");
    }
}
