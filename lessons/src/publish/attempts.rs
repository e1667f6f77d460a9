//! Builds the runs of repairs and what-ifs, from `attempts.txt` and `## attempts`.

use super::page::Page;
use super::talk_text::Kind;
use super::{focus, maps, simulate};
use crate::lesson::{Attempts, Lesson};
use script::parse;

pub(super) fn read(
    lesson: &Lesson,
    page: &Page,
    script: Option<&str>,
) -> Result<Option<Attempts>, String> {
    match script {
        Some(script) => build(lesson, page, script).map(Some),
        None if page.attempts.is_empty() => Ok(None),
        None => Err("add attempts.txt to the lesson's folder".to_owned()),
    }
}

fn build(lesson: &Lesson, page: &Page, text: &str) -> Result<Attempts, String> {
    let questions = lesson.steps.iter().flat_map(|step| &step.predictions);
    let what_ifs = page.talk.sections().iter().filter_map(|section| match &section.kind {
        Kind::WhatIf(id) => Some(id.clone()),
        _ => None,
    });
    let ids: Vec<_> = questions
        .filter(|question| question.is_repair())
        .flat_map(|question| {
            (0..question.options.len()).map(|index| Attempts::variant(&question.id, index))
        })
        .chain(what_ifs)
        .collect();
    let script = parse(text).map_err(|error| error.to_string())?;
    if let Some(variant) = script.variants.iter().find(|it| !ids.contains(&it.id)) {
        return Err(format!("variant {} is not one of {}", variant.id, ids.join(", ")));
    }
    let problems = simulate::problems("script", Ok(script.clone()));
    if !problems.is_empty() {
        return Err(problems.join("\n"));
    }
    // A repair runs on the map of the design that has just failed.
    let lesson_script = parse(&lesson.script).map_err(|error| error.to_string())?;
    let map = maps::read(page, &lesson_script)?.into_iter().next().map(|(_, map)| map);
    let maps: Vec<_> = ids.into_iter().filter_map(|id| Some((id, map.clone()?))).collect();
    let mut steps = focus::build(&script, &[])?;
    focus::apply_to_all(&mut steps, &page.attempts, &maps)?;
    steps.iter_mut().for_each(|step| step.hides_epochs = !page.front_matter.shows_epochs);
    focus::check_listings(&steps, page)?;
    Ok(Attempts { script: text.to_owned(), steps })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::{Source, lesson};

    #[test]
    fn an_attempt_must_belong_to_a_repair_and_end_as_it_asserts() {
        let source = Source::read("the-paused-holder").unwrap();
        let (mut lesson, page) = (lesson(&source).unwrap(), Page::of(&source).unwrap());
        focus::add(&mut lesson, &page).unwrap();
        for (from, to, problem) in [
            ("a-first-fenced", "stale-write-5", "stale-write-5 is not one of"),
            (
                "  [a-first] B write",
                "  [a-first] B read ledger balance token=none\n  [a-first] B write",
                "no_lost_update",
            ),
        ] {
            let found = build(&lesson, &page, &source.attempts.as_ref().unwrap().replace(from, to))
                .unwrap_err();
            assert!(found.contains(problem), "{found}");
        }
    }
}
