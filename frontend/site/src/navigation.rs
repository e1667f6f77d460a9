//! The site map and course outline that every page's header shows.

use lessons::catalogue::{Entry, Part};
use lessons::lesson::Lesson;
use lessons::publish;
use serde_json::{Value, json};

/// A top-level link in the header, and its group in the menu.
pub(crate) struct Section {
    pub(crate) title: &'static str,
    /// The text of the section's card on the home page, if it has one.
    pub(crate) summary: Option<&'static str>,
    /// URLs and labels. The header links to the first.
    pub(crate) links: &'static [(&'static str, &'static str)],
}

pub(crate) const SECTIONS: &[Section] = &[
    Section {
        title: "Course",
        summary: None,
        links: &[
            ("/#course", "The one-hour path"),
            ("/#lessons", "Optional lessons"),
            ("/glossary", "Glossary"),
            ("/claims", "The two papers"),
            ("/progress", "Your progress"),
        ],
    },
    Section {
        title: "Challenges",
        summary: Some(
            "Break a lease or a two-phase commit move by move. Then pick a fix, and a model \
             checker attacks it.",
        ),
        links: &[("/challenges", "All challenges")],
    },
    Section {
        title: "Sandbox",
        summary: Some(
            "Model your own system and inject faults, or let the model checker find the \
             shortest way to break it.",
        ),
        links: &[("/lab", "Sandbox"), ("/break", "Model checker")],
    },
    Section {
        title: "Build",
        summary: Some(
            "Take it to work: production recipes, coding exercises, reference Workers and tests \
             for your own client.",
        ),
        links: &[
            ("/build", "Overview"),
            ("/in-our-system", "Production recipes"),
            ("/exercises", "Exercises"),
            ("/examples", "Reference Workers"),
            ("/labs", "Connect your client"),
            ("/trial", "Test your lock client"),
            ("/electors", "Kubernetes electors"),
        ],
    },
    Section {
        title: "Workshop",
        summary: Some(
            "Teach your team. You present a lesson, and attendees vote on what happens next.",
        ),
        links: &[("/room", "Workshop room")],
    },
    Section {
        title: "Docs",
        summary: None,
        links: &[
            ("/docs", "All docs"),
            ("/docs/deployment", "Deploy guide"),
            ("/docs/http-api", "API reference"),
            ("/docs/cli#get-the-package", "Get the CLI"),
        ],
    },
];

impl Section {
    pub(crate) fn url(&self) -> &'static str {
        self.links[0].0
    }

    /// Whether the page at `path`, such as `docs/cli`, belongs to this section.
    pub(crate) fn contains(&self, path: &str) -> bool {
        let root = match path.split_once('/') {
            Some(("lessons", _)) => "#course",
            Some((folder, _)) => folder,
            None if path == "schedule" => "exercises",
            None => path,
        };
        self.links.iter().any(|(url, _)| url.strip_prefix('/') == Some(root))
    }
}

/// The lessons, in course order.
#[derive(Default)]
pub(crate) struct Outline {
    pub(crate) catalog: Vec<Entry>,
    /// Each numbered lesson's slug and part 2 variant, for `scripts/site/progress.js`.
    pub(crate) sequence: Value,
}

impl Outline {
    pub(crate) fn new(lessons: &[Lesson]) -> Self {
        let numbered = lessons.iter().filter(|lesson| lesson.entry.is_numbered());
        let sequence = numbered.map(|lesson| {
            json!([lesson.entry.slug, lesson.then.as_ref().map(|part_two| &part_two.variant)])
        });
        Self { catalog: publish::catalogue(lessons), sequence: sequence.collect() }
    }

    /// The lessons of the one-hour path.
    pub(crate) fn path(&self) -> Vec<&Entry> {
        self.catalog.iter().filter(|entry| entry.in_an_hour).collect()
    }

    /// The path's slugs, for `scripts/site/progress.js`.
    pub(crate) fn path_slugs(&self) -> Value {
        self.path().iter().map(|entry| entry.slug.as_str()).collect()
    }

    /// The other numbered lessons, by part.
    pub(crate) fn optional(&self) -> [(Part, Vec<&Entry>); 3] {
        Part::ALL.map(|part| {
            (part, part.lessons(&self.catalog).filter(|entry| !entry.in_an_hour).collect())
        })
    }
}
