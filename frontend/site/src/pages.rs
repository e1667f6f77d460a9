//! The list of pages, apart from the manual, the reference Workers and the exercises.

use std::fs;
use std::path::Path;

use anyhow::Result;
use askama::Template;
use lessons::article::Article;
use lessons::challenge::{Challenge, ChallengeSummary};
use lessons::papers::claim::{Claim, Findings, Verdict};
use lessons::publish::{Course, GlossaryEntry};

use crate::layout::{Kind, Page};
use crate::navigation::{Outline, SECTIONS};
use crate::{inline, lesson};

const HOME_TITLE: &str = "Leases, fencing tokens and two-phase commit";
const HOME_DESCRIPTION: &str = "An interactive course on leases, fencing tokens and two-phase \
     commit. Pause clients, send stale tokens and crash coordinators on Cloudflare Durable Objects.";
const BUILD_DESCRIPTION: &str = "Apply the course to your own code, with production recipes, \
     exercises, reference Workers and tests for your own client.";
const LABS_DESCRIPTION: &str =
    "Acquire a lease from your own code over HTTP, drop its messages, and see where it goes wrong.";
const CLAIMS_DESCRIPTION: &str =
    "Every claim in the two papers, with a verdict and the lesson step that tests it.";
/// What each paper argues, in the order of `PAPERS`.
const THESES: [&str; 2] = [
    "A named Durable Object can replace the election and the lock service that you would otherwise \
     run. It issues rising tokens, but a store outside it must still check them.",
    "Two-phase commit still blocks when its coordinator fails. If each transaction has a Durable \
     Object as its own coordinator, one failure blocks far fewer transactions.",
];
const GLOSSARY_DESCRIPTION: &str =
    "The terms that the course teaches, each linked to the step where you see it happen.";

/// Pages with fixed content: path, title, description and HTML.
const TOOLS: [(&str, &str, &str, &str); 5] = [
    (
        "break",
        "Model checker",
        "Turn off a safety rule, find the fewest steps that make the protocol fail, and \
         replay them on real Durable Objects.",
        include_str!("../templates/model_checker.html"),
    ),
    (
        "lab",
        "Sandbox",
        "Write a function that takes a lock, updates a row or charges a card. A search tries \
         every order and fault as you type, and draws the run that breaks it.",
        include_str!("../templates/sandbox.html"),
    ),
    (
        "progress",
        "Your progress",
        "See your results and the lessons that you have finished, and move your progress to another browser.",
        include_str!("../templates/progress.html"),
    ),
    (
        "schedule",
        "Schedule viewer",
        "Step through the messages, faults and commits that made your solution to an exercise fail.",
        include_str!("../templates/schedule.html"),
    ),
    (
        "room",
        "Workshop",
        "Teach distributed locks and two-phase commit. You cause each failure live, and your \
         audience predicts the result.",
        include_str!("../templates/room.html"),
    ),
];

#[derive(Template)]
#[template(path = "home.html")]
struct Home<'a> {
    outline: &'a Outline,
    challenges: &'a [Challenge],
    diagram_html: String,
}

impl Home<'_> {
    fn challenge_after(&self, lesson: &str) -> Option<&ChallengeSummary> {
        let slug = lessons::catalog::path::challenge_after(lesson)?;
        self.challenges.iter().map(|it| &it.summary).find(|it| it.slug == slug)
    }
}

#[derive(Template)]
#[template(path = "build.html")]
struct Build {
    url: &'static str,
}

#[derive(Template)]
#[template(path = "labs.html")]
struct Labs {
    url: &'static str,
}

#[derive(Template)]
#[template(path = "not_found.html")]
struct NotFound;

#[derive(Template)]
#[template(path = "article.html")]
struct ArticleText<'a> {
    url: String,
    article: &'a Article,
    /// All articles, for the sidebar.
    articles: &'a [Article],
}

impl ArticleText<'_> {
    fn root(&self) -> &str {
        self.article.slug.split('/').next().unwrap_or_default()
    }

    /// The pages `ROOT/NAME` of the article that this page belongs to.
    fn subpages(&self) -> Vec<&Article> {
        let folder = format!("{}/", self.root());
        self.articles.iter().filter(|it| it.slug.starts_with(&folder)).collect()
    }
}

#[derive(Template)]
#[template(path = "claims.html")]
struct Claims<'a> {
    findings: &'a Findings,
}

impl Claims<'_> {
    fn counts(&self) -> [(Verdict, usize); 4] {
        let claims = &self.findings.claims;
        Verdict::ALL.map(|verdict| {
            (verdict, claims.iter().filter(|claim| claim.verdict == verdict).count())
        })
    }

    fn refuted(&self) -> Vec<&Claim> {
        self.findings.claims.iter().filter(|claim| claim.verdict == Verdict::Refuted).collect()
    }

    fn of_paper(&self, paper: &lessons::papers::citation::Paper) -> Vec<&Claim> {
        self.findings.claims.iter().filter(|claim| claim.id.starts_with(paper.id)).collect()
    }
}

#[derive(Template)]
#[template(path = "glossary.html")]
struct Glossary<'a> {
    /// Terms grouped by initial.
    groups: Vec<(char, &'a [GlossaryEntry])>,
}

impl<'a> Glossary<'a> {
    fn new(terms: &'a [GlossaryEntry]) -> Self {
        let initial =
            |term: &GlossaryEntry| term.id.chars().next().unwrap_or('#').to_ascii_uppercase();
        let groups = terms.chunk_by(|a, b| initial(a) == initial(b));
        Self { groups: groups.map(|group| (initial(&group[0]), group)).collect() }
    }
}

/// A prerendered diagram. A new page has none until the test in `frontend/src/prerender.rs` runs.
fn still(root: &Path, name: &str) -> String {
    fs::read_to_string(root.join(format!("frontend/stills/{name}.html"))).unwrap_or_default()
}

pub(crate) fn all(root: &Path, course: &Course, outline: &Outline) -> Result<Vec<Page>> {
    let diagram = |name: &str| still(root, name);
    let home = Home { outline, challenges: &course.challenges, diagram_html: diagram("index") }
        .render()?;
    let claims = Claims { findings: &course.findings }.render()?;
    let glossary = Glossary::new(&course.glossary).render()?;
    let labs = Labs { url: "/labs" }.render()?;
    let mut pages = vec![
        Page::new(Kind::Tool, "labs", "Connect your client", LABS_DESCRIPTION, labs),
        Page::new(Kind::Tool, "404", "Not found", "This page does not exist.", NotFound.render()?),
        crate::deployment::status_page(),
        Page::new(Kind::Home, "index", HOME_TITLE, HOME_DESCRIPTION, home),
        Page::new(
            Kind::Static,
            "build",
            "Build",
            BUILD_DESCRIPTION,
            Build { url: "/build" }.render()?,
        ),
        Page::new(Kind::Static, "claims", "What the papers claim", CLAIMS_DESCRIPTION, claims),
        Page::new(Kind::Static, "glossary", "Glossary", GLOSSARY_DESCRIPTION, glossary),
        Page::new(
            Kind::Embed,
            "embed",
            "Scenario",
            "An interactive scenario from the Fencepost sandbox.",
            include_str!("../templates/embed.html").to_owned(),
        ),
    ];
    for (path, title, description, html) in TOOLS {
        pages.push(Page::new(Kind::Tool, path, title, description, html.to_owned()));
    }
    for article in &course.articles {
        let Article { slug, title, summary, .. } = article;
        let html = ArticleText { url: format!("/{slug}"), article, articles: &course.articles }
            .render()?;
        pages.push(Page::new(Kind::Static, slug, title, summary, html));
    }
    for lesson in &course.lessons {
        let slug = &lesson.entry.slug;
        pages.push(lesson::page(
            lesson,
            &outline.catalog,
            &diagram(&format!("{slug}-begins")),
            &diagram(slug),
        )?);
    }
    Ok(pages)
}
