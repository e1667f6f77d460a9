//! Applies a lesson's `## screen` sections to one of its short versions.

use crate::lesson::{Lesson, Notes};
use crate::publish::directive::Directive;
use crate::publish::page::Page;
use crate::publish::{focus, talk};
use script::{Script, VariantFilter};

/// Removes the other variants from a filter. Returns whether it still applies to any.
pub(super) fn narrow(VariantFilter(variants): &mut VariantFilter, kept: &[String]) -> bool {
    let is_for_all = variants.is_empty();
    variants.retain(|variant| kept.contains(variant));
    is_for_all || !variants.is_empty()
}

/// Replaces the steps' titles and texts.
pub(super) fn reword(page: &Page, script: &mut Script, lesson: &mut Lesson) -> Result<(), String> {
    for (step, prose) in script.steps.iter_mut().zip(&mut lesson.steps) {
        let Some(screen) = page.talk.screen(&step.id) else { continue };
        if !screen.title.is_empty() {
            (step.title, prose.title) = (screen.title.clone(), screen.title.clone());
        }
        if !screen.part("text").is_empty() {
            (prose.html, prose.variant_html) = (talk::html(screen.part("text"))?, Vec::new());
        }
    }
    Ok(())
}

/// Adds the short version's focus. A screen's directive replaces its step's directives of that name.
pub(super) fn add_focus(page: &Page, script: &Script, lesson: &mut Lesson) -> Result<(), String> {
    let mut short = Page { steps: Default::default(), goals: Default::default(), ..page.clone() };
    let variants: Vec<_> = script.variants.iter().map(|variant| variant.id.clone()).collect();
    short.front_matter.endings.clear();
    short.directives.retain_mut(|directive| narrow(&mut directive.only, &variants));
    for step in &script.steps {
        let mut text = page.steps.get(&step.id).cloned().unwrap_or_default();
        if let Some(screen) = page.talk.screen(&step.id) {
            text.directives.retain(|directive| !screen.has(&directive.name));
            text.directives.extend_from_slice(&screen.directives);
        }
        text.directives.retain_mut(|directive| narrow(&mut directive.only, &step.only.0));
        short.steps.insert(step.id.clone(), text);
    }
    // The map can have boxes for nodes that this version lacks.
    let own = short.steps.values().flat_map(|step| &step.directives);
    if !own.chain(&short.directives).any(|Directive { name, .. }| name == "map") {
        short.map = None;
    }
    // An invariant may apply only to steps that this version drops.
    let invariants = std::mem::take(&mut short.front_matter.invariants);
    focus::add(lesson, &short)?;
    lesson.invariants = invariants;
    for step in &mut lesson.focus {
        let Some(screen) = page.talk.screen(&step.step) else { continue };
        let text = [screen.text(), screen.part(&format!("in {}", step.variant))].join("\n\n");
        let (html, revealed_html) = (talk::html(&text)?, talk::html(screen.part("revealed"))?);
        step.notes = (!html.is_empty()).then_some(Notes { html, revealed_html });
    }
    Ok(())
}
