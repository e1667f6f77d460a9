//! From Markdown and script to the JSON that the page loads; at build time, natively.
//!
//! Invariant: what is published is whole. Every step of a script has prose, every question
//! exists and has exactly one right answer, that answer is what the simulator does, every
//! link leads somewhere. What is not is reported, all of it at once, and nothing is
//! published.

mod articles;
mod cases;
mod check;
mod claims;
mod experiments;
mod glossary;
mod markdown;
mod page;
mod plans;
mod simulate;

use core::fmt;

use crate::article::Article;
use crate::case::Case;
use crate::catalogue::Entry;
use crate::claim::{Claim, Findings};
use crate::lesson::{Lesson, SourceLink, StepProse, VariantHtml, VariantProse};
use crate::plan::Plan;
use crate::script::{Script, Step, parse};

pub use glossary::GlossaryEntry;
use markdown::Links;
use page::Page;

/// The files of one lesson.
#[derive(Clone, Copy, Debug)]
pub struct Source {
    /// `the-fence`
    pub slug: &'static str,
    /// The prose.
    pub markdown: &'static str,
    /// The script.
    pub script: &'static str,
}

impl Source {
    /// Its place in the course, from 1; 0 if it is in none.
    pub fn number(&self) -> u32 {
        let mut course = SOURCES.iter().filter(|one| !BESIDE_THE_COURSE.contains(&one.slug));
        let place = course.position(|one| one.slug == self.slug);
        place.and_then(|index| u32::try_from(index + 1).ok()).unwrap_or(0)
    }

    /// How long the lesson takes; 0 if its page does not say.
    pub fn minutes(&self) -> u32 {
        Page::parse(self.markdown).map_or(0, |page| page.front.minutes)
    }
}

macro_rules! lessons {
    ($($slug:literal,)+) => {
        /// Every lesson that can be taken, in order.
        pub const SOURCES: &[Source] = &[$(Source {
            slug: $slug,
            markdown: include_str!(concat!("../content/", $slug, ".md")),
            script: include_str!(concat!("../scripts/", $slug, ".txt")),
        },)+];
    };
}

// The order of the course: a lesson's number is its place in this list.
lessons! {
    "the-lease",
    "the-paused-holder",
    "the-fence",
    "the-fencepost",
    "before-the-first-write",
    "renewal-is-not-acquisition",
    "somebody-elses-store",
    "lost-replies",
    "one-name-one-writer",
    "half-a-step",
    "a-file-in-a-bucket",
    "redlock",
    "two-leaders",
    "the-clock-jumps",
    "partition",
    "one-hot-key",
    "the-bootstrap-cycle",
    "two-accounts-one-decision",
    "the-coordinator-dies",
    "the-decision-you-make-twice",
    "nobody-set-the-alarm",
    "overdraft-by-two-honest-votes",
    "blast-radius",
    "where-consensus-is-the-answer",
    "a-transfer-under-a-lease",
    "the-fence-of-a-coordinator",
}

/// Those to which a lesson leads whoever wants to know more. They have no number.
const BESIDE_THE_COURSE: &[&str] = &["the-fence-of-a-coordinator"];

/// Scripts that are played to be counted, by the lesson that does so.
const MEASURES: &[(&str, &str)] = &[
    ("one-hot-key", include_str!("../measures/one-hot-key.txt")),
    ("blast-radius", include_str!("../measures/blast-radius.txt")),
];

/// Texts without a script: name and Markdown.
const ARTICLES: &[(&str, &str)] = &[
    ("in-our-system", include_str!("../articles/in-our-system.md")),
    ("trial", include_str!("../articles/trial.md")),
    ("electors", include_str!("../articles/electors.md")),
];

const CLAIMS: &str = include_str!("../claims.toml");
const CASES: &str = include_str!("../cases.toml");
const PLANS: &str = include_str!("../plans.toml");

/// Everything that is wrong with the lessons, one line each.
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
#[non_exhaustive]
pub struct Course {
    /// The lessons, in course order.
    pub lessons: Vec<Lesson>,
    /// The articles.
    pub articles: Vec<Article>,
    /// The claims and cases on `/claims`.
    pub findings: Findings,
    /// The workshop plans.
    pub plans: Vec<Plan>,
    /// The terms on `/glossary`, in alphabetical order.
    pub glossary: Vec<GlossaryEntry>,
}

impl Course {
    /// Parses the content and checks it against the simulator.
    pub fn load() -> Result<Self, Problems> {
        let lessons = lessons()?;
        let slugs: Vec<&str> = SOURCES.iter().map(|source| source.slug).collect();
        Ok(Self {
            articles: articles()?,
            findings: Findings { claims: claims(&lessons)?, cases: cases()? },
            plans: plans::read(PLANS, &slugs).map_err(Problems)?,
            glossary: glossary::entries(&lessons).map_err(Problems)?,
            lessons,
        })
    }

    /// The JSON files that the front end loads: each file's path and contents.
    pub fn json_files(&self) -> Result<Vec<(String, String)>, Problems> {
        let mut files = vec![("lessons/index.json".to_owned(), json(&catalogue(&self.lessons))?)];
        for lesson in &self.lessons {
            files.push((format!("lessons/{}.json", lesson.entry.slug), json(lesson)?));
        }
        for article in &self.articles {
            files.push((format!("articles/{}.json", article.slug), json(article)?));
        }
        // Kept for programs that read the claims without the cases.
        files.push(("claims.json".to_owned(), json(&self.findings.claims)?));
        files.push(("findings.json".to_owned(), json(&self.findings)?));
        files.push(("plans.json".to_owned(), json(&self.plans)?));
        Ok(files)
    }
}

/// Loads the course and returns [`Course::json_files`].
pub fn all() -> Result<Vec<(String, String)>, Problems> {
    Course::load()?.json_files()
}

/// Every claim of the papers, each with a lesson that shows it or the reason why none does.
pub fn claims(lessons: &[Lesson]) -> Result<Vec<Claim>, Problems> {
    let claims = claims::read(CLAIMS).map_err(|problem| Problems(vec![problem]))?;
    let problems = claims::problems(&claims, lessons);
    if problems.is_empty() { Ok(claims) } else { Err(Problems(problems)) }
}

/// Every case that is cited anywhere.
pub fn cases() -> Result<Vec<Case>, Problems> {
    cases::read(CASES).map_err(|problem| Problems(vec![problem]))
}

/// Every text without a script.
pub fn articles() -> Result<Vec<Article>, Problems> {
    let (mut articles, mut problems) = (Vec::new(), Vec::new());
    for (slug, markdown) in ARTICLES {
        let mut links = Links::new(SOURCES.iter().map(|one| one.slug).collect());
        match articles::read(slug, markdown, &mut links) {
            Ok(article) => articles.push(article),
            Err(problem) => problems.push(format!("{slug}: {problem}")),
        }
        problems.extend(links.problems.into_iter().map(|one| format!("{slug}: {one}")));
    }
    if problems.is_empty() { Ok(articles) } else { Err(Problems(problems)) }
}

/// The whole course, in its order.
pub fn catalogue(lessons: &[Lesson]) -> Vec<Entry> {
    lessons.iter().map(|lesson| lesson.entry.clone()).collect()
}

/// Every lesson, checked, in the order of the course.
pub fn lessons() -> Result<Vec<Lesson>, Problems> {
    let (mut lessons, mut problems) = (Vec::new(), Vec::new());
    for source in SOURCES {
        match lesson(source) {
            Ok(lesson) => lessons.push(lesson),
            Err(found) => {
                problems.extend(found.into_iter().map(|one| format!("{}: {one}", source.slug)));
            }
        }
    }
    if problems.is_empty() { Ok(lessons) } else { Err(Problems(problems)) }
}

fn json<T: serde::Serialize>(value: &T) -> Result<String, Problems> {
    serde_json::to_string(value).map_err(|error| Problems(vec![error.to_string()]))
}

/// One lesson, checked; the error is everything that is wrong with it.
pub fn lesson(source: &Source) -> Result<Lesson, Vec<String>> {
    let script = parse(source.script).map_err(|error| vec![error.to_string()])?;
    let page = Page::parse(source.markdown).map_err(|error| vec![error])?;
    let mut links = Links::new(SOURCES.iter().map(|one| one.slug).collect());
    let mut lesson = assemble(source, &script, &page, &mut links);
    lesson.sources = source_links(&page, &mut links);
    let mut problems = links.problems;
    let cases = cases().map_err(|problems| problems.0)?;
    lesson.cases = cases::chosen(&cases, &page.front.cases, &mut problems);
    problems.extend(check::structure(&script, &page));
    problems.extend(check::behavior(&script, &mut lesson));
    problems
        .extend(lesson.measure.iter().flat_map(|measure| simulate::problems("measure", measure)));
    if problems.is_empty() { Ok(lesson) } else { Err(problems) }
}

fn assemble(source: &Source, script: &Script, page: &Page, links: &mut Links) -> Lesson {
    let front = &page.front;
    let measure = MEASURES.iter().find(|(slug, _)| *slug == source.slug);
    let mut variants = Vec::new();
    for variant in &script.variants {
        let text = page.variants.get(&variant.id).map_or("", String::as_str);
        let (id, title) = (variant.id.clone(), variant.title.clone());
        variants.push(VariantProse { id, title, html: links.text_html(text), live_seconds: 0 });
    }
    Lesson {
        then: front.then.clone(),
        steps: script.steps.iter().map(|step| step_prose(step, page, links)).collect(),
        variants,
        intro_html: links.text_html(&page.intro),
        debrief_html: links.text_html(&page.debrief),
        entry: Entry {
            number: source.number(),
            slug: source.slug.to_owned(),
            title: front.title.clone(),
            part: front.part,
            summary: front.summary.clone(),
            minutes: front.minutes,
            available: true,
            in_an_hour: front.in_an_hour,
        },
        paper: front.paper.clone(),
        cases: Vec::new(),
        claims: front.claims.clone(),
        sources: Vec::new(),
        script: source.script.to_owned(),
        measure: measure.map(|(_, text)| (*text).to_owned()),
    }
}

fn step_prose(step: &Step, page: &Page, links: &mut Links) -> StepProse {
    let prose = page.steps.get(&step.id).cloned().unwrap_or_default();
    let in_variant = prose.in_variant.iter().map(|(variant, text)| VariantHtml {
        variant: variant.clone(),
        html: links.text_html(text),
    });
    StepProse {
        id: step.id.clone(),
        title: step.title.clone(),
        variant_html: in_variant.collect(),
        html: links.text_html(&prose.text),
        predictions: prose.questions.iter().map(|question| question.publish(links)).collect(),
    }
}

fn source_links(page: &Page, links: &mut Links) -> Vec<SourceLink> {
    let found = page.sources.iter().filter_map(|(label, target)| {
        let (file, anchor, line) = links.source(target)?;
        Some(SourceLink { label: label.clone(), file, anchor, line })
    });
    found.collect()
}
