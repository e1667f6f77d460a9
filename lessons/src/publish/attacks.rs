//! Builds the attacks on a lesson's repairs. Each plays the lesson's first goal again, against one
//! repair, so it starts with that goal's nodes, hint and misses.

use super::directive::Directive;
use super::focus::{CAPTION_CHARS_MAX, check_length};
use super::goals::add_miss;
use crate::focus::{Focus, StepFocus};
use crate::goal::Goal;

/// Whether a directive under `## attempts` is for [`read`].
pub(super) fn takes(directive: &Directive) -> bool {
    ["attack", "hint", "miss", "holds"].contains(&directive.name.as_str())
}

pub(super) fn read(directives: &[Directive], lesson: &Focus) -> Result<Vec<Goal>, String> {
    let mut attacks = Vec::new();
    for directive in directives {
        apply(&mut attacks, directive, lesson)
            .map_err(|it| format!("@{}: {it}", directive.name))?;
    }
    Ok(attacks)
}

fn apply(attacks: &mut Vec<Goal>, directive: &Directive, lesson: &Focus) -> Result<(), String> {
    let (name, text, only) = (directive.name.as_str(), &directive.value, &directive.only);
    let goal = lesson.goals.first().ok_or("add the goal that the fixes answer")?;
    if name == "attack" {
        attacks.extend(only.0.iter().map(|id| Goal {
            id: id.clone(),
            variant: id.clone(),
            task: text.clone(),
            hint: goal.hint.clone(),
            misses: goal.misses.clone(),
            ..Goal::default()
        }));
    }
    if attacks.is_empty() || only.0.iter().any(|id| attacks.iter().all(|it| it.id != *id)) {
        return Err("list each variant in `@attack [VARIANT] TASK` first".to_owned());
    }
    let mut selected = attacks.iter_mut().filter(|it| only.includes(&it.id));
    match name {
        "miss" => return selected.try_for_each(|it| add_miss(it, directive.pair()?)),
        "hint" => selected.for_each(|it| it.hint = Some(text.clone())),
        "holds" => selected.for_each(|it| it.search_result.clone_from(text)),
        _ => {}
    }
    check_length(text, CAPTION_CHARS_MAX)
}

/// The steps in which the attacks are played.
pub(super) fn script(attacks: &[Goal]) -> String {
    attacks.iter().map(|Goal { id, .. }| format!("\n[{id}] step {id} \"An attack\"\n")).collect()
}

/// A step without commands has no nodes of its own.
pub(super) fn add_nodes(
    attacks: &[Goal],
    lesson: &Focus,
    steps: &mut [StepFocus],
) -> Result<(), String> {
    let Some(goal) = lesson.goals.first() else { return Ok(()) };
    let played = lesson.steps.iter().filter(|it| goal.replaces(&it.variant, &it.step));
    for step in steps.iter_mut().filter(|step| attacks.iter().any(|it| it.id == step.variant)) {
        if step.step != step.variant {
            return Err(format!("remove the step of {}, which is an attack", step.variant));
        }
        step.nodes = played.clone().flat_map(|it| it.nodes.clone()).collect();
    }
    Ok(())
}
