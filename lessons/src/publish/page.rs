//! Splits a lesson's Markdown into its sections. `docs/writing-a-lesson.md` describes the format.

use std::collections::BTreeMap;

use super::directive::Directive;
use super::front_matter::{self, Fields, list};
use super::question;
use super::talk_text::TalkText;
use crate::checklist;
use crate::lesson::{SecondHalf, Skipped};

/// The front matter.
#[derive(Clone, Debug)]
pub(super) struct FrontMatter {
    pub(super) title: String,
    pub(super) summary: String,
    pub(super) paper: Vec<String>,
    pub(super) cases: Vec<String>,
    pub(super) claims: Vec<String>,
    pub(super) then: Option<SecondHalf>,
    pub(super) endings: Vec<SecondHalf>,
    pub(super) skipped: Vec<Skipped>,
    pub(super) invariants: Vec<String>,
    pub(super) shows_epochs: bool,
    pub(super) comparison: Option<String>,
}

/// A parsed lesson file.
#[derive(Clone, Debug)]
pub(super) struct Page {
    pub(super) front_matter: FrontMatter,
    pub(super) intro: String,
    /// The introduction's directives, which apply to every step.
    pub(super) directives: Vec<Directive>,
    /// Each listing's title and text, by ID.
    pub(super) listings: BTreeMap<String, (String, String)>,
    /// The lesson's models, by file name, which a listing can show.
    pub(super) models: BTreeMap<String, String>,
    pub(super) variants: BTreeMap<String, String>,
    pub(super) steps: BTreeMap<String, StepText>,
    pub(super) goals: BTreeMap<String, GoalText>,
    /// The directives of each editor, by the ID of its question.
    pub(super) editors: BTreeMap<String, Vec<Directive>>,
    pub(super) map: Option<MapText>,
    pub(super) designs: Option<MapText>,
    /// The text of `## designs`.
    pub(super) designs_script: String,
    pub(super) debrief: String,
    pub(super) fix: String,
    pub(super) sources: Vec<(String, String)>,
    /// The directives for the runs of repairs.
    pub(super) attempts: Vec<Directive>,
    pub(super) safeguards: Vec<String>,
    /// The presenter's notes.
    pub(super) notes: String,
    pub(super) talk: TalkText,
}

/// One step's prose and questions.
#[derive(Clone, Debug, Default)]
pub(super) struct StepText {
    pub(super) directives: Vec<Directive>,
    pub(super) text: String,
    pub(super) in_variant: BTreeMap<String, String>,
    pub(super) questions: Vec<question::Question>,
}

/// One goal's prose.
#[derive(Clone, Debug, Default)]
pub(super) struct GoalText {
    pub(super) title: String,
    pub(super) directives: Vec<Directive>,
    pub(super) text: String,
    pub(super) won: String,
}

#[derive(Clone, Debug, Default)]
pub(super) struct MapText {
    pub(super) subject: String,
    pub(super) directives: Vec<Directive>,
}

/// The section that the parser is in.
enum Section {
    Intro,
    Code(String),
    Variant(String),
    Step(String),
    StepIn(String, String),
    Question(String),
    Goal(String),
    GoalWon(String),
    Editor(String),
    Map,
    Designs,
    Debrief,
    Fix,
    Sources,
    Attempts,
    Safeguards,
    Notes,
    Talk,
}

impl Page {
    /// A lesson's text, with the models that its listings can show.
    pub(super) fn of(source: &super::Source) -> Result<Self, String> {
        Ok(Self { models: source.models.clone(), ..Self::parse(&source.markdown)? })
    }

    pub(super) fn parse(markdown: &str) -> Result<Self, String> {
        let (fields, body) = front_matter::split(markdown)?;
        let mut page = Self {
            front_matter: FrontMatter::read(fields)?,
            intro: String::new(),
            directives: Vec::new(),
            listings: BTreeMap::new(),
            models: BTreeMap::new(),
            variants: BTreeMap::new(),
            steps: BTreeMap::new(),
            goals: BTreeMap::new(),
            editors: BTreeMap::new(),
            map: None,
            designs: None,
            designs_script: String::new(),
            debrief: String::new(),
            fix: String::new(),
            sources: Vec::new(),
            attempts: Vec::new(),
            safeguards: Vec::new(),
            notes: String::new(),
            talk: TalkText::default(),
        };
        let mut section = Section::Intro;
        for line in body.lines() {
            if let Some(heading) = line.strip_prefix("##") {
                section = page.start_section(&section, heading)?;
            } else if let Some(directive) = Directive::parse(line) {
                page.add_directive(&section, directive)?;
            } else {
                page.add_line(&section, line)?;
            }
        }
        Ok(page)
    }

    fn step(&mut self, id: &str) -> &mut StepText {
        self.steps.entry(id.to_owned()).or_default()
    }

    fn goal(&mut self, id: &str) -> &mut GoalText {
        self.goals.entry(id.to_owned()).or_default()
    }

    fn start_section(&mut self, section: &Section, heading: &str) -> Result<Section, String> {
        use Section::*;
        let words: Vec<_> = heading.split_whitespace().collect();
        Ok(match (words.as_slice(), section) {
            (["variant", id], _) => Variant((*id).to_owned()),
            (["step", id], _) => {
                if self.steps.insert((*id).to_owned(), StepText::default()).is_some() {
                    return Err(format!("step {id} has two sections"));
                }
                Step((*id).to_owned())
            }
            (["code", id, title @ ..], _) if let Some(id) = id.strip_suffix(':') => {
                self.listings.entry(id.to_owned()).or_default().0 = title.join(" ");
                Code(id.to_owned())
            }
            (["goal", id, title @ ..], _) if let Some(id) = id.strip_suffix(':') => {
                self.goal(id).title = title.join(" ");
                Goal(id.to_owned())
            }
            (["#", "won"], Goal(id)) => GoalWon(id.clone()),
            (["editor", id], _) => Editor((*id).to_owned()),
            ([name @ ("map" | "designs"), subject], _) => {
                let (slot, section) = match *name {
                    "map" => (&mut self.map, Map),
                    _ => (&mut self.designs, Designs),
                };
                let text = MapText { subject: (*subject).to_owned(), directives: Vec::new() };
                if slot.replace(text).is_some() {
                    return Err(format!("a lesson has at most one `## {name}`"));
                }
                section
            }
            (["debrief"], _) => Debrief,
            (["fix"], _) => Fix,
            (["sources"], _) => Sources,
            (["safeguards"], _) => Safeguards,
            (["attempts"], _) => Attempts,
            (["notes"], _) => Notes,
            (["#", "in", id], Step(step) | StepIn(step, _) | Question(step)) => {
                StepIn(step.clone(), (*id).to_owned())
            }
            (["#", kind @ .., id], Step(step) | StepIn(step, _) | Question(step))
                if matches!(kind, ["predict" | "repair" | "retired"] | ["retired", "repair"]) =>
            {
                self.step(step).questions.push(question::Question::new(id, kind));
                Question(step.clone())
            }
            (["#", part @ ..], Talk) if self.talk.start_part(part) => Talk,
            _ if self.talk.start_section(&words)? => Talk,
            _ => return Err(format!("##{heading}: see docs/writing-a-lesson.md for the headings")),
        })
    }

    fn add_directive(&mut self, section: &Section, directive: Directive) -> Result<(), String> {
        match section {
            Section::Intro => self.directives.push(directive),
            Section::Step(id) => self.step(id).directives.push(directive),
            Section::Goal(id) => self.goal(id).directives.push(directive),
            Section::Editor(id) => self.editors.entry(id.clone()).or_default().push(directive),
            Section::Debrief if directive.name == "checklist" => {
                for checklist::Item { question, advice } in checklist::ITEMS {
                    self.debrief.extend(["1. **", question, "** ", advice, "\n"]);
                }
            }
            Section::Map => self.map.get_or_insert_default().directives.push(directive),
            Section::Designs => self.designs.get_or_insert_default().directives.push(directive),
            Section::Attempts => self.attempts.push(directive),
            Section::Talk => self.talk.add_directive(directive),
            _ => {
                return Err(format!(
                    "put @{} in the introduction, or below `## step`, `## goal`, `## editor`, `## map`, `## attempts` or `## short`",
                    directive.name
                ));
            }
        }
        Ok(())
    }

    fn add_line(&mut self, section: &Section, line: &str) -> Result<(), String> {
        let text = match section {
            Section::Intro => &mut self.intro,
            Section::Code(id) => &mut self.listings.entry(id.clone()).or_default().1,
            Section::Variant(id) => self.variants.entry(id.clone()).or_default(),
            Section::Step(id) => &mut self.step(id).text,
            Section::StepIn(id, variant) => {
                self.step(id).in_variant.entry(variant.clone()).or_default()
            }
            Section::Question(id) => {
                return self.step(id).questions.last_mut().map_or(Ok(()), |it| it.add_line(line));
            }
            Section::Goal(id) => &mut self.goal(id).text,
            Section::GoalWon(id) => &mut self.goal(id).won,
            Section::Designs => &mut self.designs_script,
            Section::Debrief => &mut self.debrief,
            Section::Fix => &mut self.fix,
            Section::Notes => &mut self.notes,
            Section::Talk => return self.talk.add_line(line),
            Section::Sources
            | Section::Safeguards
            | Section::Attempts
            | Section::Editor(_)
            | Section::Map
                if line.is_empty() =>
            {
                return Ok(());
            }
            Section::Sources => {
                let (label, target) = list_item(line, "the guard: file.rs#admit")?;
                self.sources.push((label.to_owned(), target.to_owned()));
                return Ok(());
            }
            Section::Safeguards => {
                let (module, label) = list_item(line, "lease: Persistent counter")?;
                self.safeguards.push(format!("{module}: {label}"));
                return Ok(());
            }
            Section::Attempts | Section::Editor(_) | Section::Map => {
                return Err(format!("{line}: this section takes only directives"));
            }
        };
        text.extend([line, "\n"]);
        Ok(())
    }
}

/// Splits a line of the form `- NAME: VALUE`.
fn list_item<'a>(line: &'a str, example: &str) -> Result<(&'a str, &'a str), String> {
    let item = line.strip_prefix("- ").and_then(|item| item.split_once(": "));
    item.ok_or_else(|| format!("{line}: write `- {example}`"))
}

/// The language and the code of a text that is one fenced block.
pub(super) fn fenced_block(text: &str) -> Result<(&str, &str), String> {
    let block = text.trim().strip_prefix("```").and_then(|rest| rest.strip_suffix("\n```"));
    Ok(block.and_then(|block| block.split_once('\n')).ok_or("write one fenced code block")?)
}

/// Joins plain text that has one sentence per line.
pub(super) fn paragraph(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl FrontMatter {
    fn read(mut fields: Fields<'_>) -> Result<Self, String> {
        let start = |name: &str, text: String| {
            let (variant, from) = text
                .split_once(" from ")
                .ok_or_else(|| format!("{name}: write VARIANT from STEP"))?;
            Ok::<_, String>(SecondHalf { variant: variant.to_owned(), from: from.to_owned() })
        };
        let then = fields.optional("then").map(|text| start("then", text)).transpose()?;
        let endings = fields.optional("ending").into_iter().flat_map(list);
        let endings = endings.map(|text| start("ending", text)).collect::<Result<_, _>>()?;
        let skipped = fields.optional("skip").into_iter().flat_map(list).map(|text| {
            let (step, variant) = text.split_once(" in ").ok_or("skip: write STEP in VARIANT")?;
            Ok::<_, String>(Skipped { variant: variant.to_owned(), step: step.to_owned() })
        });
        let skipped = skipped.collect::<Result<_, _>>()?;
        let front_matter = Self {
            title: fields.required("title")?,
            summary: fields.required("summary")?,
            paper: list(fields.required("paper")?),
            cases: fields.optional("cases").map(list).unwrap_or_default(),
            claims: list(fields.required("claims")?),
            then,
            endings,
            skipped,
            invariants: fields.optional("invariants").map(list).unwrap_or_default(),
            shows_epochs: fields.flag("epochs")?,
            comparison: fields.optional("comparison"),
        };
        fields.finish().map(|()| front_matter)
    }
}
