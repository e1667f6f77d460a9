//! Checks the card lesson's functions with the search, and each play by the provider's stored total.

use std::assert_matches;

use lessons::html::highlight::{JAVASCRIPT, line_html};
use lessons::lesson::Lesson;
use lessons::publish::Source;
use script::search::{Search, Status};
use script::{JobFault, Script, parse};

use crate::engine::goal::Standing;
use crate::testing::fidelity::plays::GOALS;
use crate::testing::test_logs::COURSE;

const SLUG: &str = "charge-a-card-once";
const TWICE: &str = "One charge per invoice";
const NEVER: &str = "Paid means charged";
/// The faults of the lesson's first part, in which no key expires.
const SHORT: &[JobFault] = &[JobFault::Pause, JobFault::LostMessage, JobFault::Crash];
const NO_PAUSE: &[JobFault] = &[JobFault::LostMessage, JobFault::Crash, JobFault::KeyExpiry];

fn lesson() -> &'static Lesson {
    COURSE.lessons.iter().find(|it| it.entry.slug == SLUG).unwrap()
}

fn model(name: &str) -> Script {
    parse(&Source::read(SLUG).unwrap().models[name]).unwrap()
}

/// The title of the rule that the search breaks, or `None` if all hold.
fn broken_rule(script: &Script, variant: &str, faults: &[JobFault]) -> Option<String> {
    let script = Script { faults: faults.to_vec(), ..script.clone() };
    let found = Search::new(&script, variant).unwrap().advance(usize::MAX).unwrap();
    assert_matches!(found.status, Status::Broken | Status::Holds, "{variant}: {found:?}");
    (found.status == Status::Broken).then_some(found.subject)
}

#[test]
fn a_deadline_and_a_look_up_fail_under_a_pause_or_a_late_request() {
    use JobFault::{Crash, KeyExpiry, Pause};
    for file in ["deadline.ts", "looking.ts"] {
        let broken = |faults| broken_rule(&model(file), "", faults);
        assert_eq!(broken(&[Crash, KeyExpiry]), None, "{file}");
        assert_eq!(broken(&[Pause, KeyExpiry]).as_deref(), Some(TWICE), "{file}");
        assert_eq!(broken(NO_PAUSE).as_deref(), Some(TWICE), "{file}");
    }
}

#[test]
fn a_key_needs_no_lock_until_it_expires() {
    let script = lesson().parse_script().unwrap();
    assert_eq!(broken_rule(&script, "keyed", SHORT), None);
    assert_eq!(broken_rule(&script, "keyed", NO_PAUSE).as_deref(), Some(TWICE));
}

#[test]
fn the_job_that_opens_in_the_sandbox_is_the_last_fix() {
    let opened = parse(&lesson().parse_script().unwrap().of_variant("stored").to_string()).unwrap();
    let lines = |script: &Script, variant| script.code(variant).unwrap().source.clone();
    assert_eq!(lines(&opened, ""), lines(&model("stored.ts"), ""));
    assert_eq!(broken_rule(&opened, "", &[]), None);
    assert!(lesson().debrief_html.contains(&format!("/lab#lesson={SLUG}&amp;variant=stored")));
}

#[test]
fn a_play_wins_exactly_if_the_invoice_is_charged_twice_or_never() {
    for played in GOALS.iter().filter(|it| it.has_provider()) {
        for play in &played.plays {
            let (mut run, place) = (played.replay(play), format!("{}: {play:?}", played.goal.id));
            let is_harmed =
                run.has("stripe.charged=98") || run.has("stripe.charged=0 invoice.paid=true");
            assert_eq!(play.board.standing == Standing::Won, is_harmed, "{place}");
        }
    }
}

#[test]
fn each_listing_is_the_function_that_runs() {
    let script = lesson().parse_script().unwrap();
    for step in &lesson().focus {
        let code = script.code(&step.variant).unwrap().listing();
        let runs = Vec::from_iter(code.iter().map(|(_, text)| line_html(text, JAVASCRIPT)));
        let shown = lesson().listings_of(step)[0].lines.iter().map(|it| it.html.clone());
        assert_eq!(Vec::from_iter(shown), runs, "{}", step.variant);
    }
}

#[test]
fn the_last_fix_needs_its_check_of_the_payments_status() {
    let source = &model("stored.ts").code("").unwrap().source.clone();
    let unchecked = parse(&source.replace(r#"draft.status !== "succeeded""#, "false")).unwrap();
    assert_eq!(broken_rule(&unchecked, "", SHORT), None);
    assert_eq!(broken_rule(&unchecked, "", &[]).as_deref(), Some(NEVER));
}
