//! Builds the attacks on a lesson's repairs. Each plays a game against one repair. By default that is
//! the game of the goal that its question follows, whose nodes and captions it then starts with.

use super::directive::{CAPTION_CHARS_MAX, Directive, check_length};
use super::goals::{add_break, add_text, check_hints};
use crate::lesson::{Goal, Lesson, StepFocus};
use script::Script;

pub(super) struct Attack {
    pub(super) goal: Goal,
    /// The names of its nodes, if it has a game of its own.
    own_nodes: Option<Vec<String>>,
}

/// Whether a directive under `## attempts` is for [`read`].
pub(super) fn takes(directive: &Directive) -> bool {
    ["attack", "own-game", "status", "hint", "miss", "miss-hint", "breaks", "holds"]
        .contains(&directive.name.as_str())
}

pub(super) fn read(directives: &[Directive], lesson: &Lesson) -> Result<Vec<Attack>, String> {
    let mut attacks = Vec::new();
    for directive in directives {
        apply(&mut attacks, directive).map_err(|it| format!("@{}: {it}", directive.name))?;
    }
    for Attack { goal, own_nodes } in &mut attacks {
        if own_nodes.is_none() {
            let answered = answered_goal(lesson, &goal.id);
            inherit(goal, answered.ok_or("add the goal that the fixes answer")?);
        }
        check_hints(goal).map_err(|problem| format!("{}: {problem}", goal.id))?;
    }
    Ok(attacks)
}

/// The first goal in the variant that asks for the repair `id`.
fn answered_goal<'a>(lesson: &'a Lesson, id: &str) -> Option<&'a Goal> {
    let (question, _) = id.rsplit_once('-')?;
    let step = lesson.steps.iter().find(|step| step.prediction(question).is_some())?;
    lesson.goals.iter().find(|goal| lesson.has_step(&goal.variant, &step.id))
}

fn apply(attacks: &mut Vec<Attack>, directive: &Directive) -> Result<(), String> {
    let (name, text, only) = (directive.name.as_str(), &directive.value, &directive.only);
    if name == "attack" {
        attacks.extend(only.0.iter().map(|id| Attack {
            goal: Goal { id: id.clone(), variant: id.clone(), ..Goal::default() },
            own_nodes: None,
        }));
    }
    if attacks.is_empty() || only.0.iter().any(|id| attacks.iter().all(|it| it.goal.id != *id)) {
        return Err("list each variant in `@attack [VARIANT] TASK` first".to_owned());
    }
    let caption = || check_length(text, CAPTION_CHARS_MAX).map(|()| text.clone());
    for Attack { goal, own_nodes } in attacks.iter_mut().filter(|it| only.includes(&it.goal.id)) {
        match name {
            "attack" => goal.task = caption()?,
            "own-game" => *own_nodes = Some(directive.words()),
            "hint" => goal.hint = Some(caption()?),
            "holds" => goal.search_result = caption()?,
            "status" => add_text(&mut goal.statuses, directive)?,
            "breaks" => add_break(&mut goal.breaks, directive)?,
            "miss" => add_text(&mut goal.misses, directive)?,
            _ => add_text(&mut goal.miss_hints, directive)?,
        }
    }
    Ok(())
}

/// The first text with an ID is the one that is shown, so the attack's own take precedence. A goal's
/// hints are about its code, and so don't fit an attack that needs a hint of its own.
fn inherit(attack: &mut Goal, goal: &Goal) {
    attack.statuses.extend_from_slice(&goal.statuses);
    attack.misses.extend_from_slice(&goal.misses);
    attack.breaks.extend_from_slice(&goal.breaks);
    if attack.hint.is_none() {
        attack.hint.clone_from(&goal.hint);
        attack.miss_hints.extend_from_slice(&goal.miss_hints);
    }
}

/// The steps in which the attacks are played.
pub(super) fn script(attacks: &[Attack]) -> String {
    let step = |it: &Attack| format!("\n[{id}] step {id} \"An attack\"\n", id = it.goal.id);
    attacks.iter().map(step).collect()
}

/// A step without commands has no nodes of its own.
pub(super) fn add_nodes(
    attacks: &[Attack],
    lesson: &Lesson,
    script: &Script,
    steps: &mut [StepFocus],
) -> Result<(), String> {
    let declared = |name: &String| {
        let node = script.declarations.nodes().find(|node| node.name() == name);
        node.ok_or_else(|| format!("@own-game: the script does not declare {name}"))
    };
    for step in steps {
        let Some(attack) = attacks.iter().find(|it| it.goal.id == step.variant) else { continue };
        if step.step != step.variant {
            return Err(format!("remove the step of {}, which is an attack", step.variant));
        }
        let goal = answered_goal(lesson, &step.variant);
        let is_played =
            |it: &&StepFocus| goal.is_some_and(|goal| goal.replaces(&it.variant, &it.step));
        step.nodes = match &attack.own_nodes {
            Some(names) => names.iter().map(declared).collect::<Result<_, _>>()?,
            None => lesson.focus.iter().filter(is_played).flat_map(|it| it.nodes.clone()).collect(),
        };
    }
    Ok(())
}
