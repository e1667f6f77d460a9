//! Builds a lesson's what-ifs and closing advice, and checks that each of its screens is shown.

use super::markdown::Renderer;
use super::page::Page;
use super::talk_text::{Kind, Section};
use crate::lesson::{Closing, Lesson, WhatIf};

const FROM_USAGE: &str = "@from takes a variant and one of its steps";

/// A link would lead the presenter out of the talk, so this knows no lessons to link to.
pub(super) fn html(text: &str) -> Result<String, String> {
    let mut renderer = Renderer::new(Vec::new());
    let html = renderer.html(text);
    if renderer.problems.is_empty() { Ok(html) } else { Err(renderer.problems.join("\n")) }
}

pub(super) fn what_ifs(page: &Page, lesson: &Lesson) -> Result<Vec<WhatIf>, String> {
    let read = |section: &Section| {
        let Kind::WhatIf(id) = &section.kind else { return None };
        Some(what_if(id, section, lesson).map_err(|problem| format!("what-if {id}: {problem}")))
    };
    page.talk.sections().iter().filter_map(read).collect()
}

fn what_if(id: &str, section: &Section, lesson: &Lesson) -> Result<WhatIf, String> {
    if lesson.attempts.iter().flat_map(|it| &it.steps).all(|step| step.variant != id) {
        return Err("add this variant to the lesson's attempts.txt".to_owned());
    }
    if section.title.is_empty() || section.text().is_empty() {
        return Err("add the question after a colon, and its answer below".to_owned());
    }
    let (mut from, mut spoils) = (Vec::new(), Vec::new());
    for directive in &section.directives {
        match (directive.name.as_str(), directive.words().as_slice()) {
            ("from", [variant, step]) => from.push((variant.clone(), step.clone())),
            ("from", _) => return Err(FROM_USAGE.to_owned()),
            ("spoils", slugs) => spoils.extend_from_slice(slugs),
            _ => return Err("this section takes only @from and @spoils".to_owned()),
        }
    }
    let (id, question) = (id.to_owned(), section.title.clone());
    Ok(WhatIf { id, question, answer_html: html(section.text())?, from, spoils })
}

/// Those of a lesson's what-ifs that one of this version's steps raises. The others belong to a story
/// with other tokens or another order.
pub(super) fn raised_in(version: &Lesson, all: &[WhatIf]) -> Vec<WhatIf> {
    let is_raised = |WhatIf { from, .. }: &&WhatIf| {
        from.is_empty() || from.iter().any(|(variant, step)| version.has_step(variant, step))
    };
    all.iter().filter(is_raised).cloned().collect()
}

pub(super) fn closing(page: &Page, lesson: &Lesson) -> Result<Option<Closing>, String> {
    let Some(section) = page.talk.section(&Kind::Closing) else { return Ok(None) };
    let listing = |id: &String| {
        let found = lesson.listings.iter().find(|listing| listing.id == *id);
        found.cloned().ok_or_else(|| format!("closing: add `## code {id}: Title`"))
    };
    let listings = match section.directives.as_slice() {
        [] => Vec::new(),
        [code] if code.name == "code" => {
            code.words().iter().map(listing).collect::<Result<_, _>>()?
        }
        _ => return Err("closing: this section takes only @code".to_owned()),
    };
    Ok(Some(Closing { advice_html: html(section.text())?, listings }))
}

/// A what-if can follow a step of the `full` lesson, or of one of its short `versions`.
pub(super) fn check_what_ifs(full: &Lesson, versions: &[Lesson]) -> Result<(), String> {
    let exists = |(variant, step): &(String, String)| {
        versions.iter().chain([full]).any(|it| it.has_step(variant, step))
    };
    let stray = full.what_ifs.iter().find(|what_if| !what_if.from.iter().all(exists));
    stray.map_or(Ok(()), |it| Err(format!("what-if {}: {FROM_USAGE}", it.id)))
}

/// `versions` are the lesson's short versions.
pub(super) fn check_screens(page: &Page, versions: &[Lesson]) -> Result<(), String> {
    for section in page.talk.sections() {
        let Kind::Screen(step) = &section.kind else { continue };
        if versions.iter().flat_map(|lesson| &lesson.focus).all(|it| it.step != *step) {
            return Err(format!("screen {step}: no short version has this step"));
        }
        let filters = section.directives.iter().flat_map(|directive| &directive.only.0);
        let mut named = filters.map(String::as_str).chain(section.variants());
        if let Some(variant) = named.find(|id| versions.iter().all(|it| !it.has_step(id, step))) {
            return Err(format!("screen {step}: no short version shows it in variant {variant}"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::publish::{Source, lesson, present};

    #[test]
    fn text_that_no_talk_could_show_is_rejected() {
        let source = Source::read("the-paused-holder").unwrap();
        let full = lesson(&source).unwrap();
        for (from, to, problem) in [
            ("## screen pause", "## screen typo", "no short version has this step"),
            ("## screen pause", "## screen others", "appears twice"),
            ("### revealed", "### in typo", "in variant typo"),
            ("### revealed", "### takeaways", "for the headings"),
            ("## what-if stale-write-1", "## what-if typo", "add this variant"),
            ("@from strict wakes", "@from strict repair", "one of its steps"),
            ("@from strict wakes", "@code plain", "takes only @from"),
        ] {
            let page = super::Page::parse(&source.markdown.replace(from, to));
            let page = page.map(|page| super::Page { models: source.models.clone(), ..page });
            let found = page.and_then(|page| {
                present(&mut full.clone(), &source, &page, &mut Default::default())
            });
            let found = found.map(drop).unwrap_err();
            assert!(found.contains(problem), "{problem}: {found}");
        }
    }
}
