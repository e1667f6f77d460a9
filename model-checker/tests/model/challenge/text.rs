//! Compares the text in `lessons/challenges` with the models.

use std::collections::BTreeSet;

use lessons::challenge::ChangeKind;
use lessons::publish::{Course, Source};
use model_checker::challenge::{SLUGS, fixes};
use script::compiler::Compiled;
use script::parse;

use super::support::{attempt, variants};
use super::verdicts::EXPECTED;

/// Every line of code that the page shows, without its indentation.
fn shown_code(slug: &str, fix: Option<&str>) -> BTreeSet<String> {
    let view = attempt(slug, fix, &[]).view();
    view.actors
        .into_iter()
        .chain(view.services)
        .flat_map(|actor| actor.code)
        .map(|line| line.text.trim().to_owned())
        .collect()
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
            let added: Vec<_> = added.map(|line| line.text.trim()).collect();
            assert!(!added.is_empty(), "{slug} {}", fix.id);
            // The TTL is on the diagram.
            for line in fix.change.iter().filter(|line| !line.text.starts_with("const TTL")) {
                let code = shown_code(slug, (line.kind == ChangeKind::Added).then_some(&fix.id));
                let is_shown = line.text.starts_with("//") || code.contains(line.text.trim());
                assert!(is_shown, "{slug} {}: the page lacks `{}`", fix.id, line.text);
            }
            for line in shown_code(slug, Some(&fix.id)).difference(&shown_code(slug, None)) {
                assert!(added.contains(&&**line), "{slug} {}: add `{line}`", fix.id);
            }
        }
    }
}

/// A page has no compiler, so it can run only the models that its challenge's file has.
#[test]
fn a_challenge_is_published_with_exactly_the_models_that_it_runs() {
    for challenge in Course::load().unwrap().challenges {
        let slug = &challenge.summary.slug;
        let published: Vec<Compiled> =
            challenge.models.map_or_default(|json| serde_json::from_str(&json).unwrap());
        let scripts = variants(slug).map(|fix| attempt(slug, fix, &[]).view().replay.script);
        let run = Vec::from_iter(scripts.flat_map(|text| parse(&text).unwrap().compiled_models()));
        assert!(run.iter().all(|model| published.contains(model)), "{slug} lacks a model");
        assert!(published.iter().all(|model| run.contains(model)), "{slug} has an unused model");
    }
}

#[test]
fn a_clients_listing_fits_a_phone() {
    for slug in SLUGS {
        let actors = variants(slug).flat_map(|fix| attempt(slug, fix, &[]).view().actors);
        for line in actors.filter(|actor| actor.is_typescript).flat_map(|actor| actor.code) {
            assert!(line.text.len() <= 40, "{slug}: {}", line.text);
        }
    }
}

#[test]
fn the_first_challenge_on_the_path_uses_the_names_of_the_lesson_before_it() {
    let lesson = Source::read("before-the-first-write").unwrap();
    let lesson = lesson.markdown + &String::from_iter(lesson.models.into_values());
    let code = shown_code("renew-your-way-in", None);
    for name in [
        "lock.acquire(TTL)",
        "old = await ledger.read(",
        "ledger.write(",
        "lock.release(token)",
        "highest",
    ] {
        assert!(lesson.contains(name) && code.iter().any(|line| line.contains(name)), "{name}");
    }
}
