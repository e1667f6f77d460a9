//! Compares the text in `lessons/challenges` with the models.

use std::collections::BTreeSet;

use lessons::challenge::ChangeKind;
use lessons::publish::Course;
use model_checker::challenge::{SLUGS, fixes};

use super::support::attempt;
use super::verdicts::EXPECTED;

/// Every line of code that the page shows.
fn shown_code(slug: &str, fix: Option<&str>) -> BTreeSet<String> {
    let view = attempt(slug, fix, &[]).view();
    view.actors
        .into_iter()
        .chain(view.services)
        .flat_map(|actor| actor.code)
        .map(|line| line.text)
        .collect()
}

/// A diff shows one client's line, and the other clients' lines differ only in the amount.
fn without_amount(line: &str) -> String {
    line.chars().filter(|c| !c.is_ascii_digit() && !"+-".contains(*c)).collect()
}

#[test]
fn the_text_describes_the_models() {
    let challenges = Course::load().unwrap().challenges;
    assert_eq!(challenges.iter().map(|text| &text.summary.slug).collect::<Vec<_>>(), SLUGS);
    let lessons: BTreeSet<_> = challenges.iter().map(|text| &text.summary.lesson).collect();
    assert_eq!(lessons.len(), SLUGS.len(), "a lesson ends with at most one challenge");
    for challenge in &challenges {
        let slug = &challenge.summary.slug;
        let ids: Vec<_> = challenge.fixes.iter().map(|fix| &fix.id).collect();
        assert_eq!(ids, fixes(slug).unwrap(), "{slug}");
        assert_eq!(challenge.right_fix, EXPECTED[challenge.number - 1].2, "{slug}");
        for fix in &challenge.fixes {
            let added = fix.change.iter().filter(|line| line.kind == ChangeKind::Added);
            let added: Vec<_> = added.map(|line| without_amount(&line.text)).collect();
            assert!(!added.is_empty(), "{slug} {}", fix.id);
            // The TTL is on the diagram.
            for line in fix.change.iter().filter(|line| !line.text.starts_with("ttl")) {
                let code = shown_code(slug, (line.kind == ChangeKind::Added).then_some(&fix.id));
                let is_shown = line.text.starts_with("//") || code.contains(&line.text);
                assert!(is_shown, "{slug} {}: the page lacks `{}`", fix.id, line.text);
            }
            for line in shown_code(slug, Some(&fix.id)).difference(&shown_code(slug, None)) {
                assert!(added.contains(&without_amount(line)), "{slug} {}: add `{line}`", fix.id);
            }
        }
    }
}

#[test]
fn the_first_challenge_on_the_path_uses_the_names_of_the_lesson_before_it() {
    let lesson = include_str!("../../../../lessons/course/before-the-first-write/text.md");
    let code = shown_code("renew-your-way-in", None);
    for name in
        ["lock.acquire(TTL)", "old = ", "ledger.write(old", "lock.release(token)", "highest"]
    {
        assert!(lesson.contains(name) && code.iter().any(|line| line.contains(name)), "{name}");
    }
}
