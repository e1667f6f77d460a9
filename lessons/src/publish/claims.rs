//! Loads the papers' claims and validates them against the lessons.

use serde::Deserialize;

use crate::lesson::Lesson;
use crate::papers::claim::{Claim, Place, Verdict};
use script::{Command, Line, Step, parse};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    claim: Vec<Claim>,
}

/// Parses the claims, in file order.
pub(super) fn read(text: &str) -> Result<Vec<Claim>, String> {
    let file: File = toml::from_str(text).map_err(|error| format!("claims.toml: {error}"))?;
    Ok(file.claim)
}

/// Checks that each demonstrated claim points to a step with an assertion, and that the lesson
/// lists the claim.
pub(super) fn problems(claims: &[Claim], lessons: &[Lesson]) -> Vec<String> {
    let mut found: Vec<String> =
        claims.iter().filter_map(|claim| problem(claim, lessons)).collect();
    for lesson in lessons {
        for id in lesson.claims.iter().filter(|id| !claims.iter().any(|claim| claim.id == **id)) {
            found.push(format!("{}: claims.toml has no {id}", lesson.entry.slug));
        }
    }
    found
}

fn problem(claim: &Claim, lessons: &[Lesson]) -> Option<String> {
    let id = &claim.id;
    let is_shown = claim.verdict != Verdict::NotShown;
    let Some(Place { lesson: slug, variant, step }) = &claim.at else {
        return is_shown.then(|| format!("{id}: name lesson, variant and step"));
    };
    if !is_shown {
        return Some(format!("{id}: a not_shown claim cannot name a lesson"));
    }
    let Some(lesson) = lessons.iter().find(|lesson| lesson.entry.slug == *slug) else {
        return Some(format!("{id}: there is no lesson {slug}"));
    };
    if !lesson.claims.contains(id) {
        return Some(format!("{id}: {slug} does not name it"));
    }
    let script = parse(&lesson.script).ok()?;
    let step = script.steps_of(variant).find(|candidate| candidate.id == *step);
    match step {
        None => Some(format!("{id}: {slug} has no such step in {variant}")),
        Some(step) if !has_assertion(step, variant) => {
            Some(format!("{id}: step {} of {slug} compares nothing", step.id))
        }
        Some(_) => None,
    }
}

/// Whether the step has an assertion in this variant.
fn has_assertion(step: &Step, variant: &str) -> bool {
    let is_assertion = |line: &&Line| {
        matches!(line.command, Command::Expect(_) | Command::WaitField { .. })
            || line.replies.iter().any(|reply| reply.only.includes(variant))
    };
    step.lines.iter().filter(|line| line.only.includes(variant)).any(|line| is_assertion(&line))
}
