//! Builds a lesson's goals from its `## goal ID: Title` sections.

use super::directive::{CAPTION_CHARS_MAX, Directive, add_label, check_length, set_once};
use super::markdown::Renderer;
use super::page::{GoalText, Page};
use crate::lesson::{Goal, MoveText};
use script::Script;

pub(super) fn read(page: &Page, script: &Script) -> Result<Vec<Goal>, String> {
    let mut goals = Vec::<Goal>::new();
    for (id, text) in &page.goals {
        let goal =
            build(id, text).and_then(|goal| check(&goal, page, script, &goals).map(|()| goal));
        goals.push(goal.map_err(|problem| format!("goal {id}: {problem}"))?.with_job(script));
    }
    Ok(goals)
}

fn build(id: &str, text: &GoalText) -> Result<Goal, String> {
    let mut renderer = Renderer::for_course();
    let mut goal = Goal {
        id: id.to_owned(),
        title: text.title.clone(),
        html: renderer.text_html(&text.text),
        won_html: renderer.text_html(&text.won),
        ..Goal::default()
    };
    let (mut task, mut caption) = (None, None);
    for directive in &text.directives {
        match (directive.name.as_str(), directive.only.0.as_slice(), directive.value.as_str()) {
            ("steps", [variant], _) => {
                (goal.variant, goal.steps) = (variant.clone(), directive.words());
            }
            ("task", [], text) => set_once(&mut task, text, CAPTION_CHARS_MAX)?,
            ("hint", [], text) => set_once(&mut goal.hint, text, CAPTION_CHARS_MAX)?,
            ("code", [], _) => goal.listings = directive.words(),
            ("move", [], _) => add_move(&mut goal.moves, directive.pair()?)?,
            ("caption", [], text) => set_once(&mut caption, text, CAPTION_CHARS_MAX)?,
            ("status", [], _) => add_text(&mut goal.statuses, directive)?,
            ("miss", [], _) => add_text(&mut goal.misses, directive)?,
            ("miss-hint", [], _) => add_text(&mut goal.miss_hints, directive)?,
            ("label", [], _) => add_label(&mut goal.row_labels, directive.pair()?)?,
            (name, ..) => {
                return Err(format!(
                    "@{name}: see docs/writing-a-lesson.md for a goal's directives"
                ));
            }
        }
    }
    (goal.task, goal.caption) = task.zip(caption).ok_or("add @task and @caption")?;
    if text.won.trim().is_empty() {
        return Err("add ### won".to_owned());
    }
    if renderer.problems.is_empty() { Ok(goal) } else { Err(renderer.problems.join("\n")) }
}

/// Adds a directive of the form `ID: TEXT`, which can have several IDs.
fn add_text(texts: &mut Vec<(String, String)>, directive: &Directive) -> Result<(), String> {
    let (name, (ids, text)) = (&directive.name, directive.pair()?);
    check_length(text, CAPTION_CHARS_MAX).map_err(|problem| format!("@{name} {ids}: {problem}"))?;
    for id in ids.split(' ') {
        if texts.iter().any(|(other, _)| other == id) {
            return Err(format!("@{name} {id} appears twice"));
        }
        texts.push((id.to_owned(), text.to_owned()));
    }
    Ok(())
}

fn add_move(moves: &mut Vec<MoveText>, (id, text): (&str, &str)) -> Result<(), String> {
    if moves.iter().any(|other| other.id == id) {
        return Err(format!("@move {id} appears twice"));
    }
    let (label, detail) = text.split_once(" | ").unwrap_or((text, ""));
    moves.push(MoveText { id: id.to_owned(), label: label.to_owned(), detail: detail.to_owned() });
    Ok(())
}

fn check_hints(goal: &Goal) -> Result<(), String> {
    let unknown = goal.miss_hints.iter().find(|(id, _)| goal.misses.iter().all(|it| it.0 != *id));
    unknown.map_or(Ok(()), |(id, _)| Err(format!("add @miss {id}, or remove its hint")))
}

fn check(goal: &Goal, page: &Page, script: &Script, others: &[Goal]) -> Result<(), String> {
    check_hints(goal)?;
    if let Some(id) = goal.listings.iter().find(|id| !page.listings.contains_key(*id)) {
        return Err(format!("add `## code {id}: Title`"));
    }
    if script.steps.iter().any(|step| step.id == goal.id) {
        return Err("a step has the same ID".to_owned());
    }
    let steps: Vec<_> = script.steps_of(&goal.variant).map(|step| step.id.clone()).collect();
    let is_variant = script.variants.iter().any(|variant| variant.id == goal.variant);
    if !is_variant || !steps.windows(goal.steps.len().max(1)).any(|run| run == goal.steps) {
        return Err("write @steps [VARIANT] with consecutive steps of that variant".to_owned());
    }
    let overlaps = |other: &&Goal| goal.steps.iter().any(|id| other.replaces(&goal.variant, id));
    others.iter().find(overlaps).map_or(Ok(()), |it| Err(format!("it overlaps goal {}", it.id)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::Source;
    use script::parse;

    #[test]
    fn a_malformed_goal_is_rejected() {
        let source = Source::read("two-accounts-one-decision").unwrap();
        for (from, to, problem) in [
            ("[repaired] ask vote\n", "[repaired] ask tell\n", "consecutive steps"),
            ("[repaired] ask vote\n", "[typo] ask vote\n", "consecutive steps"),
            ("[repaired] ask vote\n", "[repaired] ask vote tell\n", "it overlaps"),
            ("goal phase-one", "goal ask", "the same ID"),
            ("@task", "@tsak", "a goal's directives"),
            ("@task", "Task:", "add @task"),
            ("### won", "", "add ### won"),
            ("@miss stored", "@miss no-debit", "@miss no-debit appears twice"),
            ("@miss stored", "@miss-hint typo", "add @miss typo"),
            ("@miss stored:", "@move a: A\n@move a:", "@move a appears twice"),
            ("@miss stored:", "@code typo\n@miss stored:", "## code typo"),
        ] {
            let page = Page::parse(&source.markdown.replace(from, to)).unwrap();
            let found = read(&page, &parse(&source.script).unwrap()).unwrap_err();
            assert!(found.contains(problem), "{found}");
        }
    }
}
