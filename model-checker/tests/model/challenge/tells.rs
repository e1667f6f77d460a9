//! Checks that a player can't find the right fix, or a win, without thinking.

use std::collections::BTreeMap;

use lessons::challenge::{ChangeKind, Fix};
use lessons::publish::Course;

use super::verdicts::EXPECTED;

/// How many more of the ten challenges a shortcut may solve than guessing does.
const ADVANTAGE_MAX: f64 = 1.5;

/// Measures a fix, given its position.
type Measure = fn(usize, &Fix) -> usize;

fn changed(fix: &Fix) -> impl Iterator<Item = &str> {
    fix.change.iter().filter(|line| line.kind != ChangeKind::Context).map(|line| line.text.trim())
}

#[test]
fn no_size_or_position_gives_the_right_fix_away() {
    let challenges = Course::load().unwrap().challenges;
    // The expected number of right fixes for a player who picks one with the highest score.
    let solved = |score: &dyn Fn(usize, &Fix) -> i64| -> f64 {
        let chances = challenges.iter().zip(EXPECTED).map(|(challenge, (.., right))| {
            let scored =
                challenge.fixes.iter().enumerate().map(|(n, fix)| (score(n, fix), &fix.id));
            let highest = scored.clone().max().unwrap().0;
            let picks: Vec<_> = scored.filter(|(score, _)| *score == highest).collect();
            f64::from(picks.iter().any(|(_, id)| *id == right)) / picks.len() as f64
        });
        chances.sum()
    };
    let measures: [(&str, Measure); 6] = [
        ("position", |position, _| position),
        ("second", |position, _| usize::from(position == 1)),
        ("title", |_, fix| fix.title.len()),
        ("lines", |_, fix| fix.change.len()),
        ("changed lines", |_, fix| changed(fix).count()),
        ("changed characters", |_, fix| changed(fix).map(str::len).sum()),
    ];
    for (name, measure) in measures {
        for sign in [1, -1] {
            let n_solved = solved(&|position, fix| sign * measure(position, fix) as i64);
            assert!(n_solved <= solved(&|_, _| 0) + ADVANTAGE_MAX, "{name} × {sign}: {n_solved}");
        }
    }
}

#[test]
fn no_recurring_word_in_a_title_is_always_right_or_always_wrong() {
    let mut verdicts = BTreeMap::<String, Vec<bool>>::new();
    for (challenge, (.., right)) in Course::load().unwrap().challenges.iter().zip(EXPECTED) {
        for fix in &challenge.fixes {
            for word in fix.title.split([' ', ',']).filter(|word| word.len() > 3) {
                verdicts.entry(word.to_lowercase()).or_default().push(fix.id == right);
            }
        }
    }
    verdicts.retain(|_, all| all.len() >= 3 && all.iter().all(|verdict| *verdict == all[0]));
    assert!(verdicts.is_empty(), "{verdicts:?}");
}

#[test]
fn the_first_hint_is_a_short_question() {
    for challenge in Course::load().unwrap().challenges {
        let text: String = challenge.hint_html.split(['<', '>']).step_by(2).collect();
        assert!(text.trim().ends_with('?') && text.len() <= 100, "{text}");
    }
}
