//! The site map and course outline that every page's header shows.

use lessons::catalog::track::{self, Track};
use lessons::catalog::{self, Entry};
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

pub(crate) const BUILD_LINKS: &[(&str, &str)] = &[
    ("/build", "Overview"),
    ("/in-our-system", "Production recipes"),
    ("/examples", "Reference Workers"),
    ("/exercises", "All exercises"),
    ("/labs", "Connect your client"),
    ("/trial", "Test your lock client"),
    ("/electors", "Kubernetes leader election"),
];

/// The heading above this link in the Build section's sidebar.
pub(crate) fn group_starting_at(url: &str) -> Option<&'static str> {
    match url {
        "/in-our-system" => Some("Recipes"),
        "/exercises" => Some("Exercises"),
        "/labs" => Some("Test your client"),
        _ => None,
    }
}

pub(crate) const SECTIONS: &[Section] = &[
    Section {
        title: "Course",
        summary: None,
        links: &[
            ("/#course", "The one-hour path"),
            ("/#lessons", "Tracks"),
            ("/glossary", "Glossary"),
            ("/claims", "What the papers claim"),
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
            "Find out which fix survives which fault. Or write your own job, and let the search \
             break it.",
        ),
        links: &[("/lab", "Sandbox"), ("/break", "Model checker")],
    },
    Section {
        title: "Build",
        summary: Some(
            "Take it to work: production recipes, coding exercises, reference Workers and tests \
             for your own client.",
        ),
        links: BUILD_LINKS,
    },
    Section {
        title: "Workshop",
        summary: Some(
            "Teach your team. You present a lesson, and attendees vote on what happens next.",
        ),
        links: &[("/room", "Workshop")],
    },
    Section {
        title: "Docs",
        summary: None,
        links: &[
            ("/docs", "All docs"),
            ("/docs/deployment", "Deployment"),
            ("/docs/http-api", "HTTP API"),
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
    /// Each lesson's slug and part 2 variant, for `scripts/site/progress.js`.
    pub(crate) sequence: Value,
}

impl Outline {
    pub(crate) fn new(lessons: &[Lesson]) -> Self {
        let sequence = lessons.iter().map(|lesson| {
            json!([lesson.entry.slug, lesson.then.as_ref().map(|part_two| &part_two.variant)])
        });
        Self { catalog: publish::catalog(lessons), sequence: sequence.collect() }
    }

    /// The lessons of the one-hour path.
    pub(crate) fn path(&self) -> Vec<&Entry> {
        catalog::of_path(&self.catalog)
    }

    /// The path's slugs, for `scripts/site/progress.js`.
    pub(crate) fn path_slugs(&self) -> Value {
        self.path().iter().map(|entry| entry.slug.as_str()).collect()
    }

    /// The slugs of each track and of the appendix, for `scripts/site/progress.js`.
    pub(crate) fn track_slugs() -> Value {
        track::all().map(|track| track.lessons).collect()
    }

    /// The tracks and the appendix, each with its lessons and their total minutes.
    pub(crate) fn tracks(&self) -> impl Iterator<Item = (&Track, Vec<&Entry>, u32)> {
        track::all().map(|track| {
            let entries = catalog::of_track(&self.catalog, track);
            let minutes = entries.iter().map(|entry| entry.minutes).sum();
            (track, entries, minutes)
        })
    }
}
