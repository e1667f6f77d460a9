//! Derives a lesson's short version from its `## short` or `## demo` section.

mod screens;
mod takeaway;

use protocol::ids::NodeId;

use super::markdown::Renderer;
use super::page::Page;
use super::talk_text::{Kind, Section};
use super::{check, estimates, step_prose, talk, variant_prose};
use crate::catalog::short::Version;
use crate::lesson::{Lesson, SecondHalf, VariantHtml};
use script::{Command, Script, VariantFilter, parse};

const VOTES_MAX: usize = 2;

#[derive(Default)]
struct Selection {
    /// Each part's variant, with the steps to keep.
    steps: Vec<(String, Vec<String>)>,
    /// The questions to keep.
    votes: Vec<String>,
    /// Whether the steps are from the demo version's script.
    shares_script: bool,
}

pub(super) fn read(text: &Section, page: &Page, full: &Lesson) -> Result<Lesson, String> {
    if ["introduction", "takeaways", "notes"].iter().any(|part| text.part(part).is_empty()) {
        return Err("add ### introduction, ### takeaways and ### notes".to_owned());
    }
    let selection = Selection::read(text)?;
    let mut script = selection.script(text, page, full)?;
    let mut renderer = Renderer::for_course();
    let mut lesson = Lesson {
        intro_html: renderer.text_html(text.part("introduction")),
        debrief_html: renderer.text_html(text.part("takeaways")),
        steps: script.steps.iter().map(|step| step_prose(step, page, &mut renderer)).collect(),
        variants: variant_prose(&script, page, &mut renderer),
        then: selection.part_two(full),
        entry: full.entry.clone(),
        claims: full.claims.clone(),
        models: full.models.clone(),
        ..Lesson::default()
    };
    selection.drop_questions(&mut script, &mut lesson);
    screens::reword(page, &mut script, &mut lesson)?;
    lesson.script = script.to_string();

    let mut problems = renderer.problems;
    problems.extend(check::behavior(&script, &lesson));
    let texts = [&lesson.intro_html, &lesson.debrief_html];
    if texts.iter().any(|html| estimates::pages(html).n_screens > 1) {
        problems.push("shorten the introduction and the takeaways to one page each".to_owned());
    }
    if !problems.is_empty() {
        return Err(problems.join("\n"));
    }
    screens::add_focus(page, &script, &mut lesson)?;
    lesson.attempts.clone_from(&full.attempts);
    lesson.editors.clone_from(&full.editors);
    lesson.what_ifs = talk::raised_in(&lesson, &full.what_ifs);
    lesson.takeaway = takeaway::read(text, &lesson)?;
    remove_unused_nodes(&mut script, &lesson);
    lesson.script = script.to_string();
    keep_omitted_questions(&mut lesson, full);
    Ok(lesson)
}

/// A stored room can have votes on a step that this version no longer has, and finds their question by
/// its ID.
fn keep_omitted_questions(short: &mut Lesson, full: &Lesson) {
    let omitted = full.steps.iter().filter(|step| short.step(&step.id).is_none());
    let questions: Vec<_> = omitted.flat_map(|step| step.predictions.clone()).collect();
    if let Some(last) = short.steps.last_mut() {
        last.predictions.extend(questions);
    }
}

impl Selection {
    fn read(text: &Section) -> Result<Self, String> {
        let mut selection = Self::default();
        for directive in &text.directives {
            match (directive.name.as_str(), directive.only.0.as_slice()) {
                ("steps", [variant]) => selection.steps.push((variant.clone(), directive.words())),
                ("votes", []) => selection.votes.extend(directive.words()),
                ("demo-script", []) => selection.shares_script = true,
                (name, _) if takeaway::DIRECTIVES.contains(&name) => {}
                (name, _) => {
                    return Err(format!("@{name}: use @steps [VARIANT], @votes or @takeaway"));
                }
            }
        }
        Ok(selection)
    }

    fn keeps(&self, variant: &str, step: &str) -> bool {
        self.steps.iter().any(|(own, steps)| own == variant && steps.iter().any(|it| it == step))
    }

    /// Part 2 starts where the full lesson's does, or else at its first step.
    fn part_two(&self, full: &Lesson) -> Option<SecondHalf> {
        let (variant, steps) = self.steps.get(1)?;
        let start = SecondHalf { variant: variant.clone(), from: steps.first()?.clone() };
        let is_kept =
            |then: &SecondHalf| then.variant == *variant && self.keeps(variant, &then.from);
        full.then.clone().filter(is_kept).or(Some(start))
    }

    /// The selected steps of the version's own script, or else of the lesson's.
    fn script(&self, text: &Section, page: &Page, full: &Lesson) -> Result<Script, String> {
        let extended = || {
            // A part can end with a step that the full lesson lacks.
            let last_steps = self.steps.iter().filter_map(|(_, steps)| steps.last());
            let added = last_steps.filter(|id| full.step(id).is_none()).filter_map(|id| {
                let commands = page.talk.screen(id)?.script().unwrap_or_default();
                Some(format!("\nstep {id} \"{id}\"{commands}\n"))
            });
            full.script.clone() + &added.collect::<String>()
        };
        let source = match self.shares_script {
            true => {
                let demo = page.talk.section(&Kind::Short(Version::Demo)).and_then(Section::script);
                demo.ok_or("@demo-script: add ### script to ## demo")?.to_owned()
            }
            false => text.script().map_or_else(extended, str::to_owned),
        };
        let mut script = parse(&source).map_err(|error| error.to_string())?;
        self.cut(&mut script);
        self.check_names(&script)?;
        Ok(script)
    }

    /// Removes the other steps and variants.
    fn cut(&self, script: &mut Script) {
        let variants: Vec<_> = self.steps.iter().map(|(variant, _)| variant.clone()).collect();
        let narrow = |filter: &mut VariantFilter| screens::narrow(filter, &variants);
        script.variants.retain(|variant| variants.contains(&variant.id));
        script.models.retain_mut(|model| narrow(&mut model.only));
        script.colocations.retain_mut(|machine| narrow(&mut machine.only));
        script.steps.retain_mut(|step| {
            let kept = variants.iter().filter(|variant| self.keeps(variant, &step.id));
            step.only.0 = kept.filter(|variant| step.only.includes(variant)).cloned().collect();
            step.predicts.retain_mut(|question| narrow(&mut question.only));
            !step.only.0.is_empty()
        });
        let steps = script.steps.iter_mut().map(|step| &mut step.lines);
        for lines in steps.chain([&mut script.setup]) {
            lines.retain_mut(|line| {
                line.replies.retain_mut(|reply| narrow(&mut reply.only));
                narrow(&mut line.only)
            });
        }
    }

    fn check_names(&self, script: &Script) -> Result<(), String> {
        for (variant, steps) in &self.steps {
            let exists = script.variants.iter().any(|known| known.id == *variant);
            if !exists || !script.steps_of(variant).map(|step| &step.id).eq(steps) {
                return Err(format!("the script has no variant {variant} with steps {steps:?}"));
            }
        }
        let questions = || script.steps.iter().flat_map(|step| &step.predicts);
        match self.votes.iter().find(|id| questions().all(|question| question.id != **id)) {
            Some(id) => Err(format!("no kept step asks {id}")),
            None if self.votes.len() <= VOTES_MAX => Ok(()),
            None => Err(format!("keep at most {VOTES_MAX} votes, not {}", self.votes.len())),
        }
    }

    /// Replaces each other question with its answer's explanation.
    fn drop_questions(&self, script: &mut Script, lesson: &mut Lesson) {
        for (step, prose) in script.steps.iter_mut().zip(&mut lesson.steps) {
            let text_of = |variant: &String| {
                let dropped = step.prediction(variant).filter(|it| !self.votes.contains(&it.id));
                let right = dropped.and_then(|question| {
                    prose.prediction(&question.id)?.options.iter().find(|option| option.right)
                });
                let mut html = prose.in_variant(variant).unwrap_or_default().to_owned();
                html.extend(right.map(|option| option.explanation_html.as_str()));
                (!html.is_empty()).then(|| VariantHtml { variant: variant.clone(), html })
            };
            prose.variant_html = step.only.0.iter().filter_map(text_of).collect();
            step.predicts.retain(|question| self.votes.contains(&question.id));
        }
    }
}

/// A diagram shows every client, and every object that the setup configures.
fn remove_unused_nodes(script: &mut Script, lesson: &Lesson) {
    let is_used = |node: &NodeId| lesson.focus.iter().any(|step| step.nodes.contains(node));
    script.declarations.clients.retain(|client| is_used(&NodeId::Client(client.clone())));
    script
        .setup
        .retain(|line| !matches!(&line.command, Command::Object(node, _) if !is_used(node)));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::Source;

    const SELECTION: &str = "## short\n@steps [unguarded] works pause others wakes\n\
        @steps [strict] works pause others wakes\n@votes wakes\n\
        ### introduction\nHello.\n### takeaways\nBye.\n### notes\nAsk.\n";

    fn shorten(section: &str) -> Result<Lesson, String> {
        let source = Source::read("the-paused-holder").unwrap();
        let mut full = crate::publish::lesson(&source).unwrap();
        let (rest, _) = source.markdown.split_once("## short").unwrap();
        let page = Page::of(&Source { markdown: format!("{rest}{section}"), ..source })?;
        crate::publish::focus::add(&mut full, &page).unwrap();
        read(&page.talk.sections()[0], &page, &full)
    }

    #[test]
    fn a_dropped_question_leaves_its_explanation() {
        let lesson = shorten(SELECTION).unwrap();
        let script = lesson.parse_script().unwrap();
        let (step, prose) = (script.steps.last().unwrap(), lesson.steps.last().unwrap());
        assert!(step.prediction("unguarded").is_some() && step.prediction("strict").is_none());
        assert!(prose.in_variant("strict").unwrap().contains("$120 is safe"));
        assert_eq!(prose.in_variant("unguarded"), None);
    }

    #[test]
    fn invalid_selections_are_rejected() {
        for (from, to, problem) in [
            ("@votes", "@vote", "use @steps"),
            (" pause", " typo", "no variant unguarded with steps"),
            ("[strict]", "[typo]", "no variant typo"),
            ("@votes wakes", "@votes typo", "no kept step asks typo"),
            ("@votes wakes", "@votes wakes wakes wakes", "at most 2 votes"),
            ("works ", "", "expect ledger.balance=95 but ledger.balance=-5"),
            ("@votes", "@takeaway", "or @run twice"),
            ("@votes", "@takeaway A\n@run [strict] typo: B\n@run", "has no step typo"),
            ("@votes wakes", "@demo-script", "add ### script"),
            ("Ask.", "", "add ### introduction"),
            ("Bye.", &"Bye. ".repeat(200), "one page each"),
        ] {
            let found = shorten(&SELECTION.replace(from, to)).unwrap_err();
            assert!(found.contains(problem), "{problem}: {found}");
        }
    }
}
