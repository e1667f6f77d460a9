//! Seeded random play.

use std::collections::BTreeSet;

use model_checker::challenge::{SLUGS, View};
use protocol::invariant::{self, Invariant};
use script::runner::delivery::held_messages;

use super::support::{attempt, simulate, variants};
use crate::draw::Rng;

/// Plays random enabled moves until none is left or `n_moves` are played. Returns every view.
pub fn play(slug: &str, fix: Option<&str>, rng: &mut Rng, n_moves: u64) -> Vec<View> {
    let mut views = vec![attempt(slug, fix, &[]).view()];
    for _ in 0..n_moves {
        let last = views.last().unwrap();
        let enabled: Vec<_> = last.choices.iter().filter(|choice| choice.is_enabled).collect();
        if enabled.is_empty() {
            break;
        }
        let next = enabled[rng.below(enabled.len() as u64) as usize].id.clone();
        views.push(attempt(slug, fix, &[last.moves.clone(), vec![next]].concat()).view());
    }
    views
}

/// Calls `check` with random attempts of random lengths, on every challenge and every fix.
fn for_random_attempts(check: impl Fn(&str, &[View])) {
    let mut rng = Rng::new(54);
    for slug in SLUGS {
        for fix in variants(slug) {
            for _ in 0..20 {
                let n_moves = rng.below(24);
                check(slug, &play(slug, fix, &mut rng, n_moves));
            }
        }
    }
}

#[test]
fn the_model_and_the_simulator_agree() {
    for_random_attempts(|slug, views| {
        let mut view = views.last().unwrap().clone();
        if view.actors[0].is_typescript && !view.is_won {
            view.replay.script += "\nstep judged \"The rule\"\n  expect holds stated_rules\n";
        }
        // The script asserts each response and each stored value that the model computed.
        let log = simulate(&view);
        let names_epoch = serde_json::to_string(&log).unwrap().contains("· epoch");
        assert!(view.has_epochs || !names_epoch, "{slug}: {:?}", view.moves);
        if view.is_won {
            return;
        }
        let deliveries = view.choices.iter().filter(|choice| choice.label.starts_with("Deliver"));
        assert_eq!(held_messages(&log).len(), deliveries.count(), "{}", view.replay.script);
        let goal = match slug {
            "get-past-the-fence" | "renew-your-way-in" | "reuse-a-token" => Invariant::NoLostUpdate,
            "overdraw-alice" => Invariant::NoOverdraft,
            // The other goals are narrower than any invariant of the event log.
            _ => return,
        };
        let is_missed = invariant::check(&log).iter().any(|found| found.invariant == goal);
        assert!(!is_missed, "the model missed a win\n{}", view.replay.script);
    });
}

#[test]
fn each_move_appends_one_captioned_step() {
    for_random_attempts(|slug, views| {
        for (before, after) in views.iter().zip(&views[1..]) {
            assert!(after.replay.script.starts_with(&before.replay.script), "{slug}");
            assert!(after.is_won || after.replay.steps.len() == after.moves.len(), "{slug}");
            let step = &after.replay.steps[before.moves.len()];
            assert!(step.description.ends_with('.'), "{slug} {:?}: {step:?}", after.moves);
        }
    });
}

#[test]
fn choices_are_distinct_and_belong_to_visible_actors() {
    for_random_attempts(|slug, views| {
        for view in views {
            let ids: BTreeSet<_> = view.choices.iter().map(|choice| &choice.id).collect();
            let labels: BTreeSet<_> = view.choices.iter().map(|choice| &choice.label).collect();
            assert_eq!([ids.len(), labels.len()], [view.choices.len(); 2], "{:?}", view.choices);
            let is_url_safe = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
            assert!(ids.iter().all(|id| id.chars().all(is_url_safe)), "{ids:?}");
            for id in view.choices.iter().filter_map(|choice| choice.actor.as_ref()) {
                assert!(view.actors.iter().any(|actor| actor.id == *id), "{slug}: {id}");
            }
        }
    });
}

#[test]
fn random_play_rarely_wins() {
    let mut rng = Rng::new(54);
    for slug in SLUGS {
        let is_won = |_: &u32| play(slug, None, &mut rng, 30).last().unwrap().is_won;
        let n_wins = (0..200).filter(is_won).count();
        assert!(n_wins < 40, "{slug}: {n_wins} wins in 200 games");
    }
}
