//! The sandbox's initial scenario, from a link, a lesson, a file or the default.

use frontend_core::links;
use frontend_core::running::Run;
use script::{Script, ScriptError};

use crate::browser::history::{self, replace_url};
use crate::browser::storage::sandbox_tab;
use crate::client::lesson;
use crate::sharing::link::{self, Carrier, LinkTarget};

/// The URL fragment of a scenario that is too long for a link, and is in the tab's storage instead.
const IN_THIS_TAB: &str = "#this-tab";

/// A script and the position at which to open it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct InitialScenario {
    /// The script as its author wrote it, with its comments.
    pub(crate) text: String,
    /// Empty if the text has an error.
    pub(crate) script: Script,
    pub(crate) variant: String,
    /// The number of steps to run before the scenario is shown.
    pub(crate) step: usize,
}

/// Loads the scenario that the page's URL fragment specifies.
pub(crate) async fn from_url() -> Result<InitialScenario, String> {
    match history::fragment().as_str() {
        IN_THIS_TAB => {
            let fragment = sandbox_tab::oversized().ok_or(
                "This scenario is too long for a link, so only the tab that it was made in has it. \
                 Export its script there, and import that file.",
            )?;
            InitialScenario::from_fragment(&fragment, Carrier::File).await
        }
        fragment => InitialScenario::from_fragment(fragment, Carrier::Link).await,
    }
}

/// Puts a scenario in the sandbox's URL, so that a reload or a copied URL restores it.
pub(crate) async fn save_in_url(script: &str, variant: &str, step: usize) {
    let Some(fragment) = link::fragment(script, variant, step).await else { return };
    sandbox_tab::set_oversized(fragment.excess.as_ref().map(|_| fragment.text.as_str()));
    match fragment.excess {
        Some(_) => replace_url(&format!("/lab{IN_THIS_TAB}")),
        None => replace_url(&format!("/lab#{}", fragment.text)),
    };
}

impl InitialScenario {
    /// Loads the scenario that a URL fragment specifies. An empty fragment selects the default.
    pub(crate) async fn from_fragment(fragment: &str, carrier: Carrier) -> Result<Self, String> {
        if let Some(script) = generated_script(fragment) {
            return script.map(Self::at_end);
        }
        match link::read(fragment, carrier).await? {
            LinkTarget::Empty => Ok(Self::at_end(script_of_run(links::READY_LOCK)?)),
            LinkTarget::Scenario { text, variant, step } => {
                crate::compiler::load_for(&text).await;
                Ok(Self::from_text(text).at(&variant, step))
            }
            LinkTarget::Lesson { slug, variant, step } => {
                let (slug, step) = links::upgrade::lesson_step(&slug, &step);
                let lesson = lesson::load(slug.to_owned()).await?;
                let mut script = without_predictions(lesson.parse_script().map_err(invalid)?);
                script.title = lesson.entry.title;
                // Each variant has its own model, and the link is for editing one of them.
                if script.models.iter().any(|model| model.only.0.contains(&variant)) {
                    let position = script.steps_of(&variant).position(|it| it.id == step);
                    let opening = Self::at_end(script.of_variant(&variant));
                    let step = position.map_or(opening.step, |position| position + 1);
                    return Ok(opening.at("", step));
                }
                let opening = Self::at_end(script);
                let found = opening.script.find_step(&variant, step);
                let (variant, step) = found.map_or((variant.clone(), 0), |(variant, position)| {
                    (variant.to_owned(), position + 1)
                });
                Ok(opening.at(&variant, step))
            }
        }
    }

    /// Opens a script after the last step of its default variant.
    pub(crate) fn at_end(script: Script) -> Self {
        let variant = script.default_variant().to_owned();
        Self { text: script.to_string(), step: script.steps_of(&variant).count(), script, variant }
    }

    /// Opens a script at the start of its default variant.
    pub(crate) fn from_text(text: String) -> Self {
        // A text field turns every line ending into a line feed.
        let mut text = script::lines(&text).collect::<Vec<_>>().join("\n");
        let written = script::parse(&text).unwrap_or_default();
        let parsed = without_predictions(written.clone());
        let script = links::upgrade::script(parsed.clone());
        // A generated script has no comments or layout that printing it again could lose.
        if script != parsed || written.to_string().trim_end() == text.trim_end() {
            text = script.to_string();
        }
        Self { text, variant: script.default_variant().to_owned(), script, step: 0 }
    }

    pub(crate) fn at_last_step(self) -> Self {
        self.at("", usize::MAX)
    }

    /// Selects a variant and a step. Ignores an unknown variant, and clamps the step.
    fn at(self, variant: &str, step: usize) -> Self {
        let is_known = self.script.variants.iter().any(|known| known.id == variant);
        let variant = if is_known { variant.to_owned() } else { self.variant };
        let step = step.min(self.script.steps_of(&variant).count());
        Self { variant, step, ..self }
    }
}

/// The script of a run. On the sandbox's own page, `run=` opens the running
/// system instead, so `edit=` asks for its script.
fn generated_script(fragment: &str) -> Option<Result<Script, String>> {
    let record = links::param(fragment, "edit").or_else(|| links::run_in(fragment))?;
    Some(script_of_run(&record))
}

fn script_of_run(record: &str) -> Result<Script, String> {
    Ok(Run::simulate(&record.parse()?)?.into_drawn().script())
}

pub(crate) fn parse(text: &str) -> Result<Script, ScriptError> {
    script::parse(text).map(without_predictions)
}

pub(crate) fn invalid(error: ScriptError) -> String {
    format!("This script is invalid: {error}.")
}

/// Removes a script's `predict` directives. Their text is in the lesson, which the sandbox lacks.
fn without_predictions(mut script: Script) -> Script {
    script.steps.iter_mut().for_each(|step| step.predicts.clear());
    script
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_without_moves_becomes_the_round_that_its_page_shows() {
        for record in ["1.lock.100", "1.transfer.100"] {
            let script = script_of_run(record).expect("a record");
            assert!(script.steps.iter().all(|step| !step.lines.is_empty()), "{script}");
        }
    }

    #[test]
    fn unknown_variant_is_ignored_and_step_is_clamped() {
        let text = "variant a \"A\"\nvariant b \"B\"\nclients A\nstep one \"x\"\nwait 1s\n[b] step two \"y\"\nwait 1s";
        let opening = InitialScenario::from_text(text.to_owned());
        let position = |variant, step| {
            let at = opening.clone().at(variant, step);
            (at.variant, at.step)
        };
        assert_eq!(position("b", 9), ("b".to_owned(), 2));
        assert_eq!(position("c", 9), ("a".to_owned(), 1));
    }
}
