//! The search judges each fix of a double charge, and the provider's stored total judges each play.

use std::assert_matches;

use lessons::html::highlight::{JAVASCRIPT, line_html};
use lessons::lesson::{Attempts, Lesson};
use script::search::{Search, Status};
use script::{JobFault, Script, parse};

use crate::engine::goal::Standing;
use crate::testing::fidelity::plays::ATTACKS;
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

fn attempts() -> Script {
    parse(&lesson().attempts.as_ref().unwrap().script).unwrap()
}

/// The title of the rule that the search breaks, or `None` if all hold.
fn broken_rule(script: &Script, variant: &str, faults: &[JobFault]) -> Option<String> {
    let script = Script { faults: faults.to_vec(), ..script.clone() };
    let found = Search::new(&script, variant).unwrap().advance(usize::MAX).unwrap();
    assert_matches!(found.status, Status::Broken | Status::Holds, "{variant}: {found:?}");
    (found.status == Status::Broken).then_some(found.subject)
}

#[test]
fn the_search_breaks_every_wrong_fix_and_no_right_one() {
    for (id, faults, expected) in [
        ("double-charge", SHORT, [Some(TWICE), Some(NEVER), None]),
        ("expired-key", &JobFault::USUAL, [Some(TWICE), Some(TWICE), None]),
    ] {
        let question = lesson().steps.iter().find_map(|step| step.prediction(id)).unwrap();
        assert_eq!(question.options.len(), expected.len());
        for (index, option) in question.options.iter().enumerate() {
            let variant = Attempts::variant(id, index);
            let broken = broken_rule(&attempts(), &variant, faults);
            assert_eq!(broken.as_deref(), expected[index], "{variant}");
            assert_eq!(broken.is_none(), option.right, "{variant}");
            let has_holds = !lesson().attack(&variant).unwrap().search_result.is_empty();
            assert_eq!(has_holds, option.right, "{variant}");
        }
    }
}

#[test]
fn a_deadline_and_a_look_up_fail_under_a_pause_or_a_late_request() {
    use JobFault::{Crash, KeyExpiry, Pause};
    for variant in ["expired-key-1", "expired-key-2"] {
        let broken = |faults| broken_rule(&attempts(), variant, faults);
        assert_eq!(broken(&[Crash, KeyExpiry]), None, "{variant}");
        assert_eq!(broken(&[Pause, KeyExpiry]).as_deref(), Some(TWICE), "{variant}");
        assert_eq!(broken(NO_PAUSE).as_deref(), Some(TWICE), "{variant}");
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
    assert_eq!(lines(&opened, ""), lines(&attempts(), "expired-key-3"));
    assert_eq!(broken_rule(&opened, "", &[]), None);
    assert!(lesson().debrief_html.contains(&format!("/lab#lesson={SLUG}&amp;variant=stored")));
}

#[test]
fn a_play_wins_exactly_if_the_invoice_is_charged_twice_or_never() {
    for played in ATTACKS.iter().filter(|it| it.has_provider()) {
        for play in &played.plays {
            let (mut run, place) = (played.replay(play), format!("{}: {play:?}", played.goal.id));
            let is_harmed =
                run.has("stripe.charged=98") || run.has("stripe.charged=0 invoice.paid=true");
            assert_eq!(play.board.standing == Standing::Won, is_harmed, "{place}");
            assert!(!play.board.caption.is_empty(), "{place}");
        }
    }
}

#[test]
fn each_listing_is_the_function_that_runs() {
    let own = lesson().focus.iter().map(|step| (lesson().parse_script().unwrap(), step));
    let attacked = lesson().attempts.iter().flat_map(|it| &it.steps).map(|it| (attempts(), it));
    for (script, step) in own.chain(attacked) {
        let code = script.code(&step.variant).unwrap().listing();
        let runs = Vec::from_iter(code.iter().map(|(_, text)| line_html(text, JAVASCRIPT)));
        let shown = lesson().listings_of(step)[0].lines.iter().map(|it| it.html.clone());
        assert_eq!(Vec::from_iter(shown), runs, "{}", step.variant);
    }
}

#[test]
fn the_last_fix_needs_its_check_of_the_payments_status() {
    let source = &attempts().code("expired-key-3").unwrap().source.clone();
    let unchecked = parse(&source.replace(r#"draft.status !== "succeeded""#, "false")).unwrap();
    assert_eq!(broken_rule(&unchecked, "", SHORT), None);
    assert_eq!(broken_rule(&unchecked, "", &[]).as_deref(), Some(NEVER));
}
