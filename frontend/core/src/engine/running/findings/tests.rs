//! Writes the findings, by searching each design's model and replaying each failure in the running system.

use script::search::{self, FAULTS_MAX, Mishap, Search, Status};
use script::sim_driver::block_on;
use strum::IntoEnumIterator as _;
use test_support::sweep;

use super::*;
use crate::engine::running::deposits::CLIENTS;
use crate::engine::running::function::Function;
use crate::engine::running::system::State;
use crate::engine::running::{Guard, Record, Run};
use crate::testing::golden;

/// A script in which A charges $5 and B deposits $20.
fn script_text(design: Design, faults: &[Fault]) -> String {
    let kinds = faults.iter().map(|fault| match fault {
        Fault::Pause => "pause",
        Fault::LostResponse => "lost-message",
        Fault::LostStorage => "lost-lock",
    });
    design.text(100, &format!("{}\nfaults {}", design.rule(100), Vec::from_iter(kinds).join(" ")))
}

/// The moves of a run in which an update is lost, lands twice, or can never land.
fn failure(text: &str, opening: &[search::Move], faults_max: u8) -> Option<Vec<search::Move>> {
    let script = script::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let mut search = Search::after(&script, "", opening).unwrap().with_faults_max(faults_max);
    match search.advance(usize::MAX).unwrap().status {
        Status::Holds => None,
        Status::Broken | Status::Stuck => Some(search.failure().to_vec()),
        unfinished => panic!("{unfinished:?}\n{text}"),
    }
}

fn counterexample(design: Design, scope: Scope) -> Option<Vec<search::Move>> {
    let any = |faults: &[Fault]| failure(&script_text(design, faults), &[], FAULTS_MAX);
    match scope {
        Scope::Any(Fault::LostStorage) => any(&[Fault::LostStorage, Fault::Pause]),
        Scope::Any(fault) => any(&[fault]),
        Scope::PauseIn(Gap { actor, before }) => {
            let client = u8::try_from(actor.index()).unwrap();
            let mut opening = vec![search::Move::Run(client, None); before];
            // A pause before the first line is only another order of lines.
            opening.extend((before > 0).then_some(search::Move::Pause(0)));
            failure(&script_text(design, &[Fault::Pause]), &opening, 0)
        }
    }
}

/// Repeats a counterexample in the running system, and returns its steps up to the damage.
fn replay(design: Design, found: &[search::Move]) -> String {
    let (mut run, mut steps) = (Run::simulate(&Record::new(design)).unwrap(), Vec::new());
    for next in found {
        let State::Deposits(system) = run.system().state.clone() else { unreachable!() };
        let moves = match *next {
            search::Move::Run(client, loss) => {
                let actor = CLIENTS[usize::from(client)];
                if let Some(loss) = loss {
                    let (name, command) = match loss {
                        Mishap::Timeout => ("request", "drop request from"),
                        Mishap::LostResponse => ("response", "drop reply to"),
                        Mishap::Duplicate => panic!("no design is searched for duplicates"),
                    };
                    block_on(run.execute(format!("{command} {actor}"))).unwrap();
                    steps.push(format!("drop-{name}-{actor}"));
                }
                let resume = system.conditions.is_halted(actor).then_some(Move::Recover(actor));
                resume.into_iter().chain([Move::Run(actor)]).collect()
            }
            search::Move::Pause(0) => {
                CLIENTS.into_iter().filter(|it| system.is_working(*it)).map(Move::Halt).collect()
            }
            search::Move::Wait => vec![Move::Expire],
            search::Move::LoseLock(_) => vec![Move::LoseStorage],
            other => panic!("no design is searched for {other:?}"),
        };
        for next in moves {
            run.advance(next);
            steps.push(next.id());
        }
        if run.system().model().is_damaged() {
            return steps.join(" ");
        }
    }
    panic!("{design:?} fails in the search, but these steps do no damage: {steps:?}")
}

fn questions() -> Vec<(Design, Scope)> {
    let mut all = Vec::new();
    for design in Design::all() {
        let Design::Deposits { guard, has_keys } = design else { continue };
        let lines = 0..Function::of(guard, has_keys).operations.len();
        let gaps =
            lines.flat_map(|before| CLIENTS.map(|actor| Scope::PauseIn(Gap { actor, before })));
        all.extend(Fault::iter().map(Scope::Any).chain(gaps).map(|scope| (design, scope)));
    }
    all
}

#[test]
fn the_findings_are_what_the_search_finds() {
    let lines = questions().into_iter().map(|(design, scope)| {
        let answer = counterexample(design, scope).map(|found| replay(design, &found));
        format!("{}{}\n", scope.question(design), answer.as_deref().unwrap_or(HOLDS))
    });
    golden::assert_current("src/engine/running/findings.txt", &lines.collect::<String>());
}

/// A report is green if the design holds against each fault of its run.
#[test]
fn sweep_faults_that_a_design_survives_one_by_one_do_not_break_it_together() {
    let designs = Guard::iter().rev().map(|guard| Design::Deposits { guard, has_keys: true });
    for design in sweep::cases(designs) {
        let survived: Vec<_> = Fault::iter().filter(|it| design.holds(*it)).collect();
        assert_eq!(failure(&script_text(design, &survived), &[], FAULTS_MAX), None, "{design:?}");
    }
}

#[test]
fn an_update_that_can_never_land_is_a_failure() {
    let fenced = Design::Deposits { guard: Guard::Fencing, has_keys: true };
    let text = script_text(fenced, &[Fault::Pause]);
    assert_eq!(failure(&text, &[], 0), None);
    let fenced_out = text.replace("faults", "A claim ledger token=1000\nfaults");
    assert!(failure(&fenced_out, &[], 0).is_some());
}
