//! Builds each lesson's [`Focus`] from `focus.toml`, `captions.toml` and simulated runs of its script.

use std::collections::BTreeMap;

use protocol::ids::NodeId;
use protocol::invariant::{Checkers, Invariant};
use serde::Deserialize;

use super::captions::{self, Captions};
use super::labels::{self, Labels};
use super::simulate::run_at_reading_pace;
use super::steps::find_steps;
use crate::catalogue::FIRST_LESSON;
use crate::focus::{Focus, INVARIANTS_MAX, StepFocus};
use crate::lesson::Lesson;
use crate::script::{Command, parse};

/// The contents of `focus.toml`.
#[derive(Deserialize)]
struct File {
    #[serde(default)]
    damage: Vec<Damage>,
    /// The steps that start a new scenario, by lesson.
    #[serde(default)]
    scenarios: BTreeMap<String, Vec<String>>,
    /// The steps that are code reviews, by lesson. Each starts a new scenario too.
    #[serde(default)]
    reviews: BTreeMap<String, Vec<String>>,
    /// The lessons whose diagrams show coordinator epochs.
    #[serde(default)]
    epochs: Vec<String>,
    #[serde(default)]
    labels: BTreeMap<String, Labels>,
    /// Each lesson's [`Focus::comparison`].
    #[serde(default)]
    comparisons: BTreeMap<String, String>,
    #[serde(flatten)]
    listed: BTreeMap<String, Vec<Invariant>>,
}

/// A label for damage that no invariant detects.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Damage {
    lesson: String,
    variant: String,
    step: String,
    object: NodeId,
    label: String,
}

/// Returns one focus per lesson, in the same order.
pub(super) fn read(text: &str, captions: &str, lessons: &[Lesson]) -> Result<Vec<Focus>, String> {
    let File { damage, scenarios, reviews, epochs, mut labels, mut comparisons, mut listed } =
        toml::from_str(text).map_err(|error| format!("focus.toml: {error}"))?;
    let mut captions: BTreeMap<String, Captions> =
        toml::from_str(captions).map_err(|error| format!("captions.toml: {error}"))?;
    let mut all = Vec::new();
    for lesson in lessons {
        let slug = &lesson.entry.slug;
        let mut describe = || {
            let mut focus = build(&lesson.script, &listed.remove(slug).unwrap_or_default())?;
            for (table, is_review) in [(&scenarios, false), (&reviews, true)] {
                for id in table.get(slug).into_iter().flatten() {
                    for step in find_steps(&mut focus.steps, id, None)? {
                        (step.starts_scenario, step.is_review) = (true, is_review);
                    }
                }
            }
            labels::add(&mut focus.steps, &labels.remove(slug).unwrap_or_default())?;
            let mut damage = damage.iter().filter(|entry| entry.lesson == *slug);
            damage.try_for_each(|entry| add_damage(&mut focus, entry))?;
            Ok(focus)
        };
        let mut focus =
            describe().map_err(|problem: String| format!("focus.toml: {slug}: {problem}"))?;
        captions::add(&mut focus.steps, &captions.remove(slug).unwrap_or_default())
            .map_err(|problem| format!("captions.toml: {slug}: {problem}"))?;
        focus.steps.iter_mut().for_each(|step| step.hides_epochs = !epochs.contains(slug));
        let comparison = comparisons.remove(slug);
        all.push(Focus { shows_anatomy: slug == FIRST_LESSON, comparison, ..focus });
    }
    let damaged = damage.iter().map(|entry| &entry.lesson);
    let mut named = listed
        .keys()
        .chain(scenarios.keys())
        .chain(reviews.keys())
        .chain(&epochs)
        .chain(labels.keys())
        .chain(comparisons.keys())
        .chain(damaged);
    if let Some(slug) = named.find(|slug| lessons.iter().all(|lesson| lesson.entry.slug != **slug))
    {
        return Err(format!("focus.toml: there is no lesson {slug}"));
    }
    match captions.keys().next() {
        Some(slug) => Err(format!("captions.toml: there is no lesson {slug}")),
        None => Ok(all),
    }
}

fn add_damage(focus: &mut Focus, damage: &Damage) -> Result<(), String> {
    let Damage { variant, step, object, label, .. } = damage;
    let is_used = |one: &StepFocus| one.variant == *variant && one.nodes.contains(object);
    let is_shown = !object.is_client() && focus.steps.iter().any(is_used);
    let found = find_steps(&mut focus.steps, step, Some(variant))?.remove(0);
    if !is_shown {
        return Err(format!("{object} is not an object that variant {variant} uses"));
    }
    if found.damage_labels().any(|(other, _)| other == object) {
        return Err(format!("{object} has two damage labels in step {step} of variant {variant}"));
    }
    let entry = (object.clone(), label.clone());
    match found.damage {
        None => found.damage = Some(entry),
        Some(_) => found.more_damage.push(entry),
    }
    Ok(())
}

fn build(script: &str, invariants: &[Invariant]) -> Result<Focus, String> {
    if invariants.len() > INVARIANTS_MAX {
        return Err(format!("list at most {INVARIANTS_MAX} invariants, not {}", invariants.len()));
    }
    let script = parse(script).map_err(|error| error.to_string())?;
    let (mut steps, mut checked) = (Vec::new(), Vec::new());
    for variant in &script.variants {
        let log = run_at_reading_pace(&script, &variant.id)?;
        for (mut step, scripted) in
            StepFocus::from_log(&variant.id, &log).into_iter().zip(script.steps_of(&variant.id))
        {
            let commands = scripted.lines.iter().filter(|line| line.only.includes(&variant.id));
            let last = commands
                .map(|line| &line.command)
                .rfind(|command| !matches!(command, Command::Expect(_)));
            step.waits = matches!(
                last,
                Some(Command::Wait(_) | Command::WaitExpiry(_) | Command::WaitField { .. })
            );
            steps.push(step);
        }
        let mut checkers = Checkers::new();
        log.iter().for_each(|event| checkers.observe(event));
        checked.extend(checkers.relevant());
    }
    if let Some(unchecked) = invariants.iter().find(|invariant| !checked.contains(invariant)) {
        return Err(format!("{} applies to no event in the lesson", unchecked.keyword()));
    }
    let invariants = invariants.iter().map(|invariant| invariant.keyword().to_owned()).collect();
    Ok(Focus { invariants, steps, ..Focus::default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = r#"variant only "Only"
clients A B
lease orders
resource ledger
step first "A acquires"
  rules ledger repaired
  A acquire orders ttl=1h
step second "B tries"
  B acquire orders ttl=1h
"#;

    #[test]
    fn a_step_involves_the_nodes_that_act_in_it() {
        let steps = build(SCRIPT, &[]).unwrap().steps;
        let names = |step: &StepFocus| step.nodes.iter().map(ToString::to_string).collect();
        let names: Vec<Vec<String>> = steps.iter().map(names).collect();
        assert_eq!(names, [["client/A", "lease/orders"], ["client/B", "lease/orders"]]);
    }

    fn commands_per_step(crash: &str, wake: &str) -> Vec<usize> {
        let script = format!(
            "variant only \"Only\"\nclients A\nlease orders\nstep one \"One\"\n  {crash}\nstep two \"Two\"\n  {wake}\n"
        );
        build(&script, &[]).unwrap().steps.iter().map(|step| step.n_commands).collect()
    }

    #[test]
    fn a_restart_is_a_command_only_if_the_object_stayed_down() {
        assert_eq!(commands_per_step("crash orders", "A acquire orders ttl=1h"), [1, 1]);
        assert_eq!(commands_per_step("crash orders and stay down", "restart orders"), [1, 1]);
    }

    #[test]
    fn damage_needs_a_step_and_an_object_of_the_variant() {
        let mut focus = build(SCRIPT, &[]).unwrap();
        let mut add = |step: &str, object: &str| {
            let damage = Damage {
                lesson: String::new(),
                variant: "only".to_owned(),
                step: step.to_owned(),
                object: NodeId::try_from(object.to_owned()).unwrap(),
                label: "stuck".to_owned(),
            };
            add_damage(&mut focus, &damage)
        };
        assert!(add("third", "lease/orders").unwrap_err().contains("no step third"));
        assert!(add("second", "resource/ledger").unwrap_err().contains("not an object"));
        assert_eq!(add("second", "lease/orders"), Ok(()));
        assert!(add("second", "lease/orders").unwrap_err().contains("two damage labels"));
        assert!(focus.steps[0].damage.is_none() && focus.steps[1].damage.is_some());
    }

    #[test]
    fn invalid_entries_are_rejected() {
        assert!(build(SCRIPT, &[Invariant::OneHolder]).is_ok());
        assert!(build(SCRIPT, &[Invariant::OneHolder; 4]).unwrap_err().contains("at most 3"));
        assert!(build(SCRIPT, &[Invariant::Agreement]).unwrap_err().contains("no event"));
        assert!(read("typo = []", "", &[]).unwrap_err().contains("no lesson typo"));
        assert!(read("scenarios.typo = []", "", &[]).unwrap_err().contains("no lesson typo"));
        assert!(read("reviews.typo = []", "", &[]).unwrap_err().contains("no lesson typo"));
        assert!(read("epochs = ['typo']", "", &[]).unwrap_err().contains("no lesson typo"));
        assert!(read("comparisons.typo = ''", "", &[]).unwrap_err().contains("no lesson typo"));
        assert!(read("", "[typo]", &[]).unwrap_err().contains("no lesson typo"));
        assert!(read("typo = [\"agrement\"]", "", &[]).unwrap_err().contains("agrement"));
    }
}
