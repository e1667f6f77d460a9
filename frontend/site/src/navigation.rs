//! The site map and course outline that every page's header shows.

use lessons::catalogue::Entry;
use lessons::lesson::Lesson;
use lessons::publish;
use serde_json::{Value, json};

/// A top-level link in the header, and its group in the menu.
pub(crate) struct Section {
    pub(crate) title: &'static str,
    /// URLs and labels. The header links to the first.
    pub(crate) links: &'static [(&'static str, &'static str)],
}

pub(crate) const SECTIONS: &[Section] = &[
    Section {
        title: "Course",
        links: &[
            ("/#course", "All lessons"),
            ("/glossary", "Glossary"),
            ("/claims", "What the papers claim"),
            ("/progress", "Your progress"),
        ],
    },
    Section { title: "Sandbox", links: &[("/lab", "Sandbox"), ("/break", "Model checker")] },
    Section {
        title: "Your code",
        links: &[
            ("/examples", "Reference Workers"),
            ("/exercises", "Exercises"),
            ("/in-our-system", "Production recipes"),
            ("/labs", "Connect your client"),
            ("/trial", "Test your lock client"),
            ("/electors", "Kubernetes electors"),
        ],
    },
    Section { title: "Workshop", links: &[("/room", "Workshop room")] },
    Section {
        title: "Docs",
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
}
