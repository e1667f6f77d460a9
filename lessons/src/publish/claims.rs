//! The papers' claims, held against the lessons that show them.

use serde::Deserialize;

use crate::claim::{Claim, Place, Verdict};
use crate::lesson::Lesson;
use crate::script::{Command, Line, Step, parse};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    claim: Vec<Claim>,
}

/// Every claim, in the order of the file.
pub(super) fn read(text: &str) -> Result<Vec<Claim>, String> {
    let file: File = toml::from_str(text).map_err(|error| format!("claims.toml: {error}"))?;
    Ok(file.claim)
}

/// What is wrong with them: a claim that is shown has a step that can fail, and its lesson says
/// so.
pub(super) fn problems(claims: &[Claim], lessons: &[Lesson]) -> Vec<String> {
    let mut found: Vec<String> = claims.iter().filter_map(|one| problem(one, lessons)).collect();
    for lesson in lessons {
        for id in lesson.claims.iter().filter(|id| !claims.iter().any(|one| one.id == **id)) {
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
    let Some(lesson) = lessons.iter().find(|one| one.entry.slug == *slug) else {
        return Some(format!("{id}: there is no lesson {slug}"));
    };
    if !lesson.claims.contains(id) {
        return Some(format!("{id}: {slug} does not name it"));
    }
    let script = parse(&lesson.script).ok()?;
    let step = script.steps_of(variant).find(|one| one.id == *step);
    match step {
        None => Some(format!("{id}: {slug} has no such step in {variant}")),
        Some(step) if !can_fail(step, variant) => {
            Some(format!("{id}: step {} of {slug} compares nothing", step.id))
        }
        Some(_) => None,
    }
}

/// Whether anything that happens in the step is compared with what the script expects.
fn can_fail(step: &Step, variant: &str) -> bool {
    let compares = |line: &&Line| {
        matches!(line.command, Command::Expect(_) | Command::WaitField { .. })
            || line.replies.iter().any(|reply| reply.only.includes(variant))
    };
    step.lines.iter().filter(|line| line.only.includes(variant)).any(|line| compares(&line))
}
