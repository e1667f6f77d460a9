//! Compiles lesson Markdown and scripts to JSON at build time.
//!
//! Every step must have prose, every question must have exactly one correct answer that matches the
//! simulator, and every internal link must resolve. Otherwise the problems are reported together
//! and nothing is published.

mod articles;
mod attempts;
mod cases;
mod challenges;
mod check;
mod claims;
mod copy_button;
mod directive;
mod editors;
mod estimates;
mod experiments;
mod fix;
mod focus;
mod front_matter;
mod glossary;
mod goals;
mod listing;
mod maps;
mod markdown;
mod page;
mod plans;
mod question;
mod recipes;
mod review;
mod short;
mod simulate;
mod source;
mod talk;
mod talk_text;

use core::fmt;
use std::collections::BTreeMap;

use crate::article::Article;
use crate::catalog::{Entry, path};
use crate::challenge::Challenge;
use crate::lesson::{Lesson, SourceLink, StepProse, VariantHtml, VariantProse};
use crate::manifest;
use crate::papers::case::Case;
use crate::papers::claim::{Claim, Findings};
use crate::plan::{Estimate, Plan, PresenterGuide};
use script::{Script, Step, Variant, parse};

pub use glossary::GlossaryEntry;
use markdown::Renderer;
use page::Page;
pub use simulate::run_at_reading_pace;
pub use source::{FOLDER, Source};
use talk_text::Kind;

const CLAIMS: &str = include_str!("../claims.toml");
const CASES: &str = include_str!("../cases.toml");
const PLANS: &str = include_str!("../plans.toml");

/// Validation errors, one per line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Problems(pub Vec<String>);

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join("\n"))
    }
}

impl std::error::Error for Problems {}

/// All course content, validated.
#[derive(Clone, Debug)]
pub struct Course {
    /// The lessons, in course order.
    pub lessons: Vec<Lesson>,
    /// The lessons' short versions.
    pub short_versions: Vec<Lesson>,
    /// The challenges, in order.
    pub challenges: Vec<Challenge>,
    /// The articles.
    pub articles: Vec<Article>,
    /// The claims and cases on `/claims`.
    pub findings: Findings,
    /// The workshop plans.
    pub plans: Vec<Plan>,
    /// The plans' slides, and the presenter's notes.
    pub presenter_guide: PresenterGuide,
    /// The terms on `/glossary`, in alphabetical order.
    pub glossary: Vec<GlossaryEntry>,
    /// The comments in the reference Workers that each lesson links to, by slug. Each has the form
    /// `lease: Persistent counter`.
    pub safeguards: BTreeMap<String, Vec<String>>,
}

impl Course {
    /// Parses the content and checks it against the simulator.
    pub fn load() -> Result<Self, Problems> {
        let sources = Source::all()?;
        let (mut lessons, mut short_versions) = (compile(&sources)?, Vec::new());
        let (mut guide, mut safeguards) = (PresenterGuide::default(), BTreeMap::new());
        for (source, lesson) in sources.iter().zip(&mut lessons) {
            let in_lesson = |problem| Problems(vec![format!("{}: {problem}", source.slug)]);
            let page = Page::of(source).map_err(in_lesson)?;
            short_versions.extend(present(lesson, source, &page, &mut guide).map_err(in_lesson)?);
            safeguards.insert(source.slug.to_owned(), page.safeguards);
        }
        let mut challenges = Vec::new();
        for (challenge, notes) in challenges::load(&catalog(&lessons))? {
            guide.notes.insert(challenge.summary.slug.clone(), notes);
            guide.estimates.insert(challenge.summary.slug.clone(), Estimate::CHALLENGE);
            let closing = guide.closings.get(&challenge.summary.lesson).cloned();
            guide.closings.extend(closing.map(|it| (challenge.summary.slug.clone(), it)));
            challenges.push(challenge);
        }
        let articles = articles()?;
        guide.estimates.extend(articles.iter().map(|it| (it.slug.clone(), estimates::article(it))));
        let titles: Vec<&str> = articles.iter().map(|article| article.title.as_str()).collect();
        Ok(Self {
            short_versions,
            findings: Findings { claims: claims(&lessons)?, cases: cases()? },
            plans: plans::read(PLANS, &mut guide, &titles).map_err(Problems)?,
            glossary: glossary::entries(&lessons).map_err(Problems)?,
            presenter_guide: guide,
            safeguards,
            articles,
            challenges,
            lessons,
        })
    }

    /// The JSON files that the front end loads: each file's path and contents.
    pub fn json_files(&self) -> Result<Vec<(String, String)>, Problems> {
        let mut files = vec![("lessons/index.json".to_owned(), json(&catalog(&self.lessons))?)];
        for lesson in self.lessons.iter().chain(&self.short_versions) {
            files.push((format!("lessons/{}.json", lesson.entry.slug), json(lesson)?));
        }
        let summaries: Vec<_> =
            self.challenges.iter().map(|challenge| &challenge.summary).collect();
        files.push(("challenges/index.json".to_owned(), json(&summaries)?));
        for challenge in &self.challenges {
            files.push((format!("challenges/{}.json", challenge.summary.slug), json(challenge)?));
        }
        for article in &self.articles {
            files.push((format!("articles/{}.json", article.slug), json(article)?));
        }
        files.push(("claims.json".to_owned(), json(&self.findings.claims)?));
        files.push(("plans.json".to_owned(), json(&self.plans)?));
        files.push(("presenter-guide.json".to_owned(), json(&self.presenter_guide)?));
        Ok(files)
    }
}

/// Completes a lesson and returns its short versions. Adds them all to the `guide`.
fn present(
    full: &mut Lesson,
    source: &Source,
    page: &Page,
    guide: &mut PresenterGuide,
) -> Result<Vec<Lesson>, String> {
    focus::add(full, page)?;
    full.attempts = attempts::read(full, page, source.attempts.as_deref())
        .map_err(|problem| format!("attempts: {problem}"))?;
    full.editors = editors::read(page, full)?;
    full.what_ifs = talk::what_ifs(page, full)?;
    guide.closings.extend(talk::closing(page, full)?.map(|it| (full.entry.slug.clone(), it)));
    add_to_guide(guide, full, &page.notes)?;
    let mut versions = Vec::new();
    for text in page.talk.sections() {
        let Kind::Short(version) = text.kind else { continue };
        let mut short = short::read(text, page, full)
            .map_err(|problem| format!("## {}: {problem}", version.name()))?;
        short.entry.slug = version.slug(&full.entry.slug);
        short.entry.minutes = add_to_guide(guide, &short, text.part("notes"))?.minutes();
        versions.push(short);
    }
    talk::check_screens(page, &versions)?;
    talk::check_what_ifs(full, &versions)?;
    full.what_ifs = talk::raised_in(full, &full.what_ifs);
    Ok(versions)
}

/// Adds a lesson's notes and the time that it takes in a room. Returns that estimate.
fn add_to_guide(
    guide: &mut PresenterGuide,
    lesson: &Lesson,
    notes: &str,
) -> Result<Estimate, String> {
    let script = parse(&lesson.script).map_err(|error| error.to_string())?;
    let estimate = estimates::lesson(lesson, &script);
    guide.notes.insert(lesson.entry.slug.clone(), page::paragraph(notes));
    guide.estimates.insert(lesson.entry.slug.clone(), estimate);
    Ok(estimate)
}

/// Loads the papers' claims. Each names a lesson that demonstrates it, or explains why none does.
pub fn claims(lessons: &[Lesson]) -> Result<Vec<Claim>, Problems> {
    let claims = claims::read(CLAIMS).map_err(|problem| Problems(vec![problem]))?;
    let problems = claims::problems(&claims, lessons);
    if problems.is_empty() { Ok(claims) } else { Err(Problems(problems)) }
}

/// Loads the case studies.
pub fn cases() -> Result<Vec<Case>, Problems> {
    cases::read(CASES).map_err(|problem| Problems(vec![problem]))
}

/// Renders the articles.
pub fn articles() -> Result<Vec<Article>, Problems> {
    let (mut articles, mut problems) = (Vec::new(), Vec::new());
    for (slug, markdown) in articles::SOURCES {
        let mut renderer = Renderer::for_course();
        match articles::read(slug, markdown, |text| renderer.text_html(text)) {
            Ok(article) => articles.push(article),
            Err(problem) => problems.push(format!("{slug}: {problem}")),
        }
        problems.extend(renderer.problems.into_iter().map(|problem| format!("{slug}: {problem}")));
    }
    if problems.is_empty() { Ok(articles) } else { Err(Problems(problems)) }
}

/// Builds the course index.
pub fn catalog(lessons: &[Lesson]) -> Vec<Entry> {
    lessons.iter().map(|lesson| lesson.entry.clone()).collect()
}

/// Compiles and validates all lessons, in course order.
pub fn lessons() -> Result<Vec<Lesson>, Problems> {
    compile(&Source::all()?)
}

fn compile(sources: &[Source]) -> Result<Vec<Lesson>, Problems> {
    let (mut lessons, mut problems) = (Vec::new(), Vec::new());
    for source in sources {
        match lesson(source) {
            Ok(lesson) => lessons.push(lesson),
            Err(errors) => {
                problems.extend(
                    errors.into_iter().map(|problem| format!("{}: {problem}", source.slug)),
                );
            }
        }
    }
    if problems.is_empty() { Ok(lessons) } else { Err(Problems(problems)) }
}

fn json<T: serde::Serialize>(value: &T) -> Result<String, Problems> {
    serde_json::to_string(value).map_err(|error| Problems(vec![error.to_string()]))
}

/// Compiles and validates one lesson, or returns all of its problems.
pub fn lesson(source: &Source) -> Result<Lesson, Vec<String>> {
    let script = parse(&source.script).map_err(|error| vec![error.to_string()])?;
    let page = Page::of(source).map_err(|error| vec![error])?;
    let mut renderer = Renderer::for_course();
    let mut lesson = assemble(source, &script, &page, &mut renderer);
    lesson.sources = source_links(&page, &mut renderer);
    let takeaways_html = Renderer::new(Vec::new()).html(&page.debrief);
    let goals = goals::read(&page, &script).map_err(|problem| vec![problem])?;
    let played = Lesson { goals, skipped: page.front_matter.skipped.clone(), ..lesson.clone() };
    let editors = Vec::from_iter(page.editors.keys());
    lesson.entry.minutes =
        estimates::reader_minutes(played, script.clone(), &editors, &takeaways_html);
    let mut problems = renderer.problems;
    let cases = cases().map_err(|problems| problems.0)?;
    lesson.cases = cases::look_up(&cases, &page.front_matter.cases, &mut problems);
    problems.extend(check::structure(&script, &page));
    problems.extend(check::behavior(&script, &lesson));
    problems.extend(
        lesson.measure.iter().flat_map(|measure| simulate::problems("measure", parse(measure))),
    );
    if problems.is_empty() { Ok(lesson) } else { Err(problems) }
}

/// The JSON of the models in a lesson's scripts, if it has any.
fn compiled_models(source: &Source) -> Option<String> {
    let scripts = [&source.script].into_iter().chain(&source.attempts).flat_map(|text| parse(text));
    let models = Vec::from_iter(scripts.flat_map(|script| script.compiled_models()));
    serde_json::to_string(&models).ok().filter(|_| !models.is_empty())
}

fn assemble(source: &Source, script: &Script, page: &Page, renderer: &mut Renderer) -> Lesson {
    let front_matter = &page.front_matter;
    let entry = Entry {
        number: manifest::number(source.slug),
        slug: source.slug.to_owned(),
        title: front_matter.title.clone(),
        summary: front_matter.summary.clone(),
        minutes: 0,
        in_an_hour: path::number(source.slug).is_some(),
    };
    Lesson {
        then: front_matter.then.clone(),
        steps: script.steps.iter().map(|step| step_prose(step, page, renderer)).collect(),
        variants: variant_prose(script, page, renderer),
        intro_html: renderer.text_html(&page.intro),
        debrief_html: renderer.text_html(&page.debrief)
            + &fix::section_html(&page.fix, entry.is_story(), renderer),
        entry,
        paper: front_matter.paper.clone(),
        claims: front_matter.claims.clone(),
        script: source.script.clone(),
        models: compiled_models(source),
        measure: source.measure.clone(),
        ..Lesson::default()
    }
}

fn variant_prose(script: &Script, page: &Page, renderer: &mut Renderer) -> Vec<VariantProse> {
    let prose = |Variant { id, title }| {
        let html = renderer.text_html(page.variants.get(&id).map_or("", String::as_str));
        VariantProse { id, title, html }
    };
    script.variants.iter().cloned().map(prose).collect()
}

fn step_prose(step: &Step, page: &Page, renderer: &mut Renderer) -> StepProse {
    let prose = page.steps.get(&step.id).cloned().unwrap_or_default();
    let in_variant = prose.in_variant.iter().map(|(variant, text)| VariantHtml {
        variant: variant.clone(),
        html: renderer.text_html(text),
    });
    StepProse {
        id: step.id.clone(),
        title: step.title.clone(),
        variant_html: in_variant.collect(),
        html: fix::text_html(&prose.text, renderer),
        predictions: prose.questions.iter().map(|question| question.publish(renderer)).collect(),
    }
}

fn source_links(page: &Page, renderer: &mut Renderer) -> Vec<SourceLink> {
    let found = page.sources.iter().filter_map(|(label, target)| {
        let (file, anchor, line) = renderer.source(target)?;
        Some(SourceLink { label: label.clone(), file, anchor, line })
    });
    found.collect()
}
