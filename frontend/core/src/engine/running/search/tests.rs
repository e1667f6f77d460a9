//! Writes the findings, and checks that the search can fail.

use strum::IntoEnumIterator as _;
use test_support::sweep;

use super::*;
use crate::engine::running::{Gap, Guard, findings};
use crate::testing::golden;

const FENCED: Design = Design::Deposits { guard: Guard::Fencing, has_keys: true };

fn questions() -> Vec<(Design, Scope)> {
    let mut all = Vec::new();
    for design in Design::all() {
        let Design::Deposits { guard, has_keys } = design else { continue };
        let lines = 0..guard.program(has_keys).lines.len();
        let gaps =
            lines.flat_map(|before| CLIENTS.map(|actor| Scope::PauseIn(Gap { actor, before })));
        all.extend(Fault::iter().map(Scope::Any).chain(gaps).map(|scope| (design, scope)));
    }
    all
}

#[test]
fn the_findings_are_what_the_search_finds() {
    let lines = questions().into_iter().map(|(design, scope)| {
        let answer = match counterexample(design, scope) {
            Some(steps) => steps.iter().map(Step::to_string).collect::<Vec<_>>().join(" "),
            None => findings::HOLDS.to_owned(),
        };
        format!("{}{answer}\n", scope.question(design))
    });
    golden::assert_current("src/engine/running/findings.txt", &lines.collect::<String>());
}

/// A report is green if the design holds against each fault of its run.
#[test]
fn sweep_faults_that_a_design_survives_one_by_one_do_not_break_it_together() {
    let designs = Guard::iter().rev().map(|guard| Design::Deposits { guard, has_keys: true });
    for design in sweep::cases(designs) {
        let survived: Vec<_> = Fault::iter().filter(|it| design.holds(*it)).collect();
        assert_eq!(Search::new(design).after(&[], &survived), None, "{design:?}");
    }
}

#[test]
fn an_update_that_can_never_land_is_a_failure() {
    assert_eq!(Search::new(FENCED).after(&[], &[]), None);
    for outage in [Actor::Ledger, Actor::Lock].map(Move::Halt) {
        assert!(Search::new(FENCED).after(&[outage], &[]).unwrap().len() > STEPS_MAX);
    }
}

#[test]
fn a_lost_response_takes_effect_and_a_lost_request_does_not() {
    for (loss, n_grants) in [(Step::DropRequest(Actor::A), 0), (Step::DropResponse(Actor::A), 1)] {
        let log = Search::new(FENCED).replay(&[loss, Step::Move(Move::Run(Actor::A))]).playback();
        assert_eq!(log.events().filter(|it| it.kind.tag() == "lease_granted").count(), n_grants);
    }
}
