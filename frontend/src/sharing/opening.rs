//! What the workbench begins with: a link, a lesson's scene, a file, or nothing.

use lessons::scenarios::SCENES;
use lessons::script::{Script, parse};

use crate::client::lesson;
use crate::sharing::link::{self, LinkTarget};

/// A scene, and where to begin in it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Opening {
    pub(crate) script: Script,
    pub(crate) variant: String,
    /// So many steps have been played.
    pub(crate) step: usize,
}

/// What the address of the page asks for.
pub(crate) async fn of_address() -> Result<Opening, String> {
    let fragment = web_sys::window().and_then(|window| window.location().hash().ok());
    Opening::of_fragment(&fragment.unwrap_or_default()).await
}

impl Opening {
    pub(crate) async fn of_fragment(fragment: &str) -> Result<Self, String> {
        match link::read(fragment).await? {
            LinkTarget::Nothing => Self::of_text(SCENES[0]),
            LinkTarget::Scenario { text, variant, step } => {
                Ok(Self::of_text(&text)?.at(&variant, step))
            }
            LinkTarget::Lesson { slug, variant, step } => {
                let lesson = lesson::load(slug).await?;
                let mut opening = Self::of_text(&lesson.script)?;
                opening.script.title = lesson.entry.title;
                let place = opening.script.find_step(&variant, &step);
                let (variant, step) = place.map_or((variant.clone(), 0), |(variant, position)| {
                    (variant.to_owned(), position + 1)
                });
                Ok(opening.at(&variant, step))
            }
        }
    }

    /// A script as somebody has written it.
    pub(crate) fn of_text(text: &str) -> Result<Self, String> {
        let script = parse(text).map_err(|error| format!("This script is invalid: {error}."))?;
        let variant = script.default_variant().to_owned();
        Ok(Self { script: without_questions(script), variant, step: 0 })
    }

    /// The same after so many steps in this variant, as far as the script has them.
    fn at(self, variant: &str, step: usize) -> Self {
        let is_known = self.script.variants.iter().any(|one| one.id == variant);
        let variant = if is_known { variant.to_owned() } else { self.variant };
        let step = step.min(self.script.steps_of(&variant).count());
        Self { variant, step, ..self }
    }
}

/// The questions of a lesson stand in its prose, which is not here.
pub(crate) fn without_questions(mut script: Script) -> Script {
    script.steps.iter_mut().for_each(|step| step.predicts.clear());
    script
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_can_ask_for_more_than_the_script_has() {
        let text = "variant a \"A\"\nvariant b \"B\"\nclients A\nstep one \"x\"\nwait 1s\n[b] step two \"y\"\nwait 1s";
        let opening = Opening::of_text(text).expect("a script");
        let place = |variant, step| {
            let at = opening.clone().at(variant, step);
            (at.variant, at.step)
        };
        assert_eq!(place("b", 9), ("b".to_owned(), 2));
        assert_eq!(place("c", 9), ("a".to_owned(), 1));
    }
}
