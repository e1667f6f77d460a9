//! The tracks that follow the one-hour path, and the appendix.
//!
//! Invariant: every lesson is in exactly one of the path, a track and the appendix.

use crate::path;

/// A few lessons that answer one question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Track {
    /// The anchor on the home page.
    pub id: &'static str,
    /// A short name, for where the question does not fit.
    pub name: &'static str,
    /// The title.
    pub question: &'static str,
    /// What the last lesson's takeaways say to it.
    pub answer: &'static str,
    /// The lessons' slugs, in order.
    pub lessons: &'static [&'static str],
}

/// The tracks, in the order in which they are offered.
pub const TRACKS: &[Track] = &[
    Track {
        id: "durable-objects",
        name: "Durable Objects",
        question: "Can a Durable Object replace my lock?",
        answer: "Yes, for data in its own storage, with no external call between the read and the write. The price is one thread for each name.",
        lessons: &["what-is-a-durable-object", "half-a-step", "one-name-one-writer", "one-hot-key"],
    },
    Track {
        id: "outages",
        name: "Outages",
        question: "When one part fails, what goes down with it?",
        answer: "Everything that shares its node or waits for it, which can include your repair tool. You can cut that dependency, split it up or replicate it.",
        lessons: &[
            "the-bootstrap-cycle",
            "partition",
            "blast-radius",
            "where-consensus-is-the-answer",
        ],
    },
    Track {
        id: "your-lock",
        name: "Your lock",
        question: "Is the lock that I run in production safe?",
        answer: "Not by itself. Each of these locks let an old holder keep working, so the store has to reject that holder's write. A holder that has missed a turn must also read again.",
        lessons: &["redlock", "two-leaders", "the-clock-jumps", "renewal-is-not-acquisition"],
    },
    Track {
        id: "your-store",
        name: "Your store",
        question: "Can my database or bucket stop a stale write?",
        answer: "Yes, if each holder claims before reading, the check is atomic with the write and covers all of the lease's data, and your code stops when it fails.",
        lessons: &["the-fence", "somebody-elses-store", "a-file-in-a-bucket"],
    },
    Track {
        id: "debugging-2pc",
        name: "Debugging 2PC",
        question: "I use two-phase commit, so why is the balance wrong?",
        answer: "Two-phase commit only makes one transfer atomic. You still have to reserve the money, decide once, arrange recovery and keep a payment's ID until it aborts.",
        lessons: &[
            "overdraft-by-two-honest-votes",
            "the-decision-you-make-twice",
            "nobody-set-the-alarm",
            "a-transfer-under-a-lease",
        ],
    },
];

/// The tracks that continue the two papers' theses, to which the path's ending leads: a name can
/// replace a lock, and a coordinator per transaction contains a crash.
pub const THESES: [&Track; 2] = [&TRACKS[0], &TRACKS[1]];

/// Details of the two papers. It is listed like a track, but [`suggest`] leaves it out.
pub const APPENDIX: Track = Track {
    id: "appendix",
    name: "Appendix",
    question: "Do the papers' details hold up?",
    answer: "Often only under conditions that their code leaves out.",
    lessons: &["the-lease", "the-fencepost", "the-fence-of-a-coordinator"],
};

impl Track {
    /// Whether this is the [`APPENDIX`].
    pub fn is_appendix(&self) -> bool {
        self.id == APPENDIX.id
    }

    /// The first lesson that is not done.
    pub fn first_unfinished(&self, is_done: impl Fn(&str) -> bool) -> Option<&'static str> {
        self.lessons.iter().copied().find(|slug| !is_done(slug))
    }
}

/// The tracks, and then the appendix.
pub fn all() -> impl Iterator<Item = &'static Track> {
    TRACKS.iter().chain([&APPENDIX])
}

/// The track or appendix that contains a lesson.
pub fn of(slug: &str) -> Option<&'static Track> {
    all().find(|track| track.lessons.contains(&slug))
}

/// The first unfinished track, preferring one in which a lesson is done.
pub fn suggest(is_done: impl Fn(&str) -> bool) -> Option<&'static Track> {
    let unfinished = TRACKS.iter().filter(|track| track.first_unfinished(&is_done).is_some());
    unfinished.min_by_key(|track| !track.lessons.iter().any(|slug| is_done(slug)))
}

/// A lesson's place in its track, in the appendix or on the path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// The number that learners see, counting from 1.
    pub number: usize,
    /// The number of lessons there.
    pub n_lessons: usize,
    /// The previous lesson's slug.
    pub previous: Option<&'static str>,
    /// The next lesson's slug.
    pub next: Option<&'static str>,
}

impl Place {
    /// `None` unless `slug` names a full lesson.
    pub fn of(slug: &str) -> Option<Self> {
        let slugs = of(slug).map_or_else(|| path::lessons().collect(), |it| it.lessons.to_vec());
        let index = slugs.iter().position(|other| *other == slug)?;
        Some(Self {
            number: index + 1,
            n_lessons: slugs.len(),
            previous: slugs[..index].last().copied(),
            next: slugs.get(index + 1).copied(),
        })
    }
}
