//! Builds a lesson's goals from its `## goal ID: Title` sections.

use super::SOURCES;
use super::focus::{CAPTION_CHARS_MAX, add_label, check_length, set_once};
use super::markdown::Renderer;
use super::page::{GoalText, Page};
use crate::goal::Goal;
use crate::script::Script;

pub(super) fn read(page: &Page, script: &Script) -> Result<Vec<Goal>, String> {
    let mut goals = Vec::<Goal>::new();
    for (id, text) in &page.goals {
        let goal = build(id, text).and_then(|goal| check(&goal, script, &goals).map(|()| goal));
        goals.push(goal.map_err(|problem| format!("goal {id}: {problem}"))?);
    }
    Ok(goals)
}

fn build(id: &str, text: &GoalText) -> Result<Goal, String> {
    let mut renderer = Renderer::new(SOURCES.iter().map(|source| source.slug).collect());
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
            ("caption", [], text) => set_once(&mut caption, text, CAPTION_CHARS_MAX)?,
            ("miss", [], _) => add_miss(&mut goal, directive.pair()?)?,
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

pub(super) fn add_miss(goal: &mut Goal, (id, text): (&str, &str)) -> Result<(), String> {
    if goal.misses.iter().any(|(other, _)| other == id) {
        return Err(format!("@miss {id} appears twice"));
    }
    check_length(text, CAPTION_CHARS_MAX).map_err(|problem| format!("@miss {id}: {problem}"))?;
    goal.misses.push((id.to_owned(), text.to_owned()));
    Ok(())
}

fn check(goal: &Goal, script: &Script, others: &[Goal]) -> Result<(), String> {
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
    use crate::script::parse;

    #[test]
    fn a_malformed_goal_is_rejected() {
        let source = SOURCES.iter().find(|it| it.slug == "two-accounts-one-decision").unwrap();
        for (from, to, problem) in [
            ("[repaired] ask vote\n", "[repaired] ask tell\n", "consecutive steps"),
            ("[repaired] ask vote\n", "[typo] ask vote\n", "consecutive steps"),
            ("[repaired] ask vote\n", "[repaired] ask vote tell\n", "it overlaps"),
            ("goal phase-one", "goal ask", "the same ID"),
            ("@task", "@tsak", "a goal's directives"),
            ("@task", "Task:", "add @task"),
            ("### won", "", "add ### won"),
        ] {
            let page = Page::parse(&source.markdown.replace(from, to)).unwrap();
            let found = read(&page, &parse(source.script).unwrap()).unwrap_err();
            assert!(found.contains(problem), "{found}");
        }
    }
}
